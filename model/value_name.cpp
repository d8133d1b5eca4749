#include "model/value_name.hpp"

#include "model/sized_value.hpp"
#include "model/text/byte_runs.hpp"

#include <charconv>
#include <string_view>

namespace rejoin {

std::optional<RequestId> writer_of(const Value& value) {
  constexpr std::string_view kClient = "client-";
  if (!value.starts_with(kClient)) return std::nullopt;
  const char* const end = value.data() + value.size();
  RequestId id;
  const auto client = std::from_chars(value.data() + kClient.size(), end, id.client.value);
  if (client.ec != std::errc{} || client.ptr == end || *client.ptr != '/') return std::nullopt;
  const auto number = std::from_chars(client.ptr + 1, end, id.n);
  const auto length = static_cast<std::size_t>(number.ptr - value.data());
  const bool is_padded =
      length + run_of('.', std::string_view(value).substr(length)) == value.size();
  const bool named = number.ec == std::errc{} && (is_padded || value_size(value) > value.size());
  if (!named || id.is_none()) return std::nullopt;
  return id;
}

}  // namespace rejoin
