// Which rejoin this is, for reports and saved failures.
#pragma once

#include <string_view>

namespace rejoin {

inline constexpr std::string_view kVersion = "0.1.0";

}  // namespace rejoin
