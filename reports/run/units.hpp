// The declared units of metrics, as JSON reports and pages name them.
#pragma once

#include "model/records/metrics.hpp"
#include "reports/json.hpp"

namespace rejoin::reports {

[[nodiscard]] inline std::string_view unit_name(MetricUnit unit) {
  constexpr std::string_view kNames[] = {"ns", "bytes", "share", "number"};
  return kNames[static_cast<std::size_t>(unit)];
}

// Adds the units of the metrics in a map to the data of a page.
void add_units(Json& page, const auto& metrics) {
  for (const auto& [name, value] : metrics) page["units"][name] = unit_name(unit_of(name));
}

}  // namespace rejoin::reports
