// What `rejoin enumerate` prints: the space before its first schedule runs, then what came of it.
#pragma once

#include <string>

#include "sim/explore/enumerate/enumerate.hpp"

namespace rejoin::app {

// The value of each bound, by its flag; empty where there is no bound.
[[nodiscard]] sim::SpaceFingerprint bounds_by_flag(const sim::SpaceBounds& bounds);

[[nodiscard]] std::string space_text(const sim::Space& space);
[[nodiscard]] std::string enumeration_text(const sim::Space& space, const sim::Enumeration& result);
// Both in one object. `result` is null where the space was only counted.
[[nodiscard]] std::string enumeration_json(const sim::Space& space, const sim::Enumeration* result);

}  // namespace rejoin::app
