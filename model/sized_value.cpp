#include "model/sized_value.hpp"

#include <algorithm>
#include <charconv>

namespace rejoin {

std::string sized_value(std::string_view name, std::uint64_t bytes) {
  constexpr std::uint64_t kMarkBytesMax = 14;
  std::string out(name);
  if (bytes <= name.size() + kMarkBytesMax) {
    out.resize(std::max(name.size(), static_cast<std::size_t>(bytes)), '.');
    return out;
  }
  // The mark counts towards the size. Where its number loses a digit, a point fills the gap.
  const std::size_t digits = std::to_string(bytes).size();
  const std::string omitted = std::to_string(bytes - name.size() - digits - 4);
  out.append(digits - omitted.size(), '.').append("[+").append(omitted).append("B]");
  return out;
}

std::uint64_t full_size(ByteView bytes) {
  const std::string_view text(reinterpret_cast<const char*>(bytes.data()), bytes.size());
  const char* const end = text.data() + text.size();
  std::uint64_t size = text.size();
  for (std::size_t at = text.find("[+"); at != text.npos; at = text.find("[+", at + 2)) {
    std::uint32_t omitted = 0;
    const auto [rest, error] = std::from_chars(text.data() + at + 2, end, omitted);
    if (error == std::errc{} && end - rest >= 2 && rest[0] == 'B' && rest[1] == ']') {
      size += omitted;
    }
  }
  return size;
}

}  // namespace rejoin
