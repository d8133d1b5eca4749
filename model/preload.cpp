#include "model/preload.hpp"

#include <charconv>

#include "model/partition_map.hpp"
#include "model/sized_value.hpp"

namespace rejoin {

std::optional<std::uint32_t> NumberedKeys::index_of(std::string_view key) const {
  if (!key.starts_with(prefix)) return std::nullopt;
  key.remove_prefix(prefix.size());
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(key.data(), key.data() + key.size(), number);
  const bool is_number =
      error == std::errc{} && end == key.data() + key.size() && (key[0] != '0' || key.size() == 1);
  if (!is_number || number < first || number - first >= count) return std::nullopt;
  return static_cast<std::uint32_t>(number - first);
}

Value Preload::value() const {
  return sized_value("preload", value_bytes);
}

std::vector<std::vector<std::uint32_t>> Preload::by_partition(std::uint32_t partitions) const {
  std::vector<std::vector<std::uint32_t>> out(partitions);
  for (std::uint32_t index = 0; index < keys.count; ++index) {
    out[partition_of(keys.at(index), partitions).value].push_back(index);
  }
  return out;
}

}  // namespace rejoin
