// Staleness in a line of text.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace rejoin::reports {

// One of eight blocks, by its share of the most; a low line for 0.
[[nodiscard]] std::string spark(std::uint64_t value, std::uint64_t most);

// The most of each so many neighbours; the last ones may be fewer. `count` is 1 or more.
[[nodiscard]] std::vector<std::uint64_t> joined(const std::vector<std::uint64_t>& values,
                                                std::size_t count);

}  // namespace rejoin::reports
