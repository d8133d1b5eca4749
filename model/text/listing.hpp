// Numbers and names as people read them in a sentence.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace rejoin {

// `1,234,567`.
[[nodiscard]] std::string grouped(std::uint64_t number);
[[nodiscard]] std::string grouped(std::int64_t number);

// `key-1..key-24, key-26, other`: sorted by name and number, runs of three or more joined. At most
// `shown_max` items, then how many there are besides.
[[nodiscard]] std::string name_ranges(const std::vector<std::string>& names,
                                      std::size_t shown_max = 12);

}  // namespace rejoin
