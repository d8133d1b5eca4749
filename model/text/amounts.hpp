// Measured amounts for sentences, with at most one decimal.
#pragma once

#include <cstdint>
#include <string>

#include "model/time.hpp"

namespace rejoin {

[[nodiscard]] std::string rounded_duration(Duration duration);  // `673.9ms`
[[nodiscard]] std::string rounded_size(std::uint64_t bytes);    // `1.5 MiB`

}  // namespace rejoin
