#include "model/preload.hpp"

#include <algorithm>

#include "model/partition_map.hpp"
#include "model/sized_value.hpp"

namespace rejoin {

std::uint64_t NumberedKeys::find(std::string_view key) const {
  if (!key.starts_with(prefix)) return count;
  key.remove_prefix(prefix.size());
  if (key.empty() || (key[0] == '0' && key.size() > 1)) return count;
  // Called several times for each operation, and faster than std::from_chars.
  std::uint64_t number = 0;
  for (const char each : key) {
    const auto digit = static_cast<std::uint8_t>(each - '0');
    if (digit > 9 || __builtin_mul_overflow(number, 10U, &number) ||
        __builtin_add_overflow(number, digit, &number)) {
      return count;
    }
  }
  return number < first ? count : std::min(number - first, count);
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
