#include "model/sized_value.hpp"

#include <algorithm>
#include <cstring>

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
  constexpr std::ptrdiff_t kMarkBytesMin = 5;
  const std::uint8_t* at = bytes.data();
  const std::uint8_t* const end = at + bytes.size();
  std::uint64_t size = bytes.size();
  while (end - at >= kMarkBytesMin) {
    at = static_cast<const std::uint8_t*>(std::memchr(at, '[', static_cast<std::size_t>(end - at)));
    if (at == nullptr) break;
    if (++at == end || *at != '+') continue;
    std::uint64_t omitted = 0;
    for (++at; at != end && *at >= '0' && *at <= '9' && omitted <= UINT32_MAX; ++at) {
      omitted = omitted * 10 + (*at - unsigned{'0'});
    }
    if (omitted <= UINT32_MAX && end - at >= 2 && at[0] == 'B' && at[1] == ']') size += omitted;
  }
  return size;
}

}  // namespace rejoin
