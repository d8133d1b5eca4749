// Recognizes output which says that a certificate is not valid at the simulated date.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "model/system.hpp"

namespace rejoin::sim::real {

// A clause in lower case that names the date and its setting. Empty if no line is such a complaint,
// or if the system has no `date`.
[[nodiscard]] std::string date_hint(const std::vector<std::string>& lines,
                                    const SystemOptions& options);
[[nodiscard]] std::string date_hint_of_line(std::string_view line, const SystemOptions& options);

}  // namespace rejoin::sim::real
