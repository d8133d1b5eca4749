// A history of single operations, divided into the independent objects that its keys name.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/history/history.hpp"

namespace rejoin::sim::history::objects {

// In order of invocation. They point into the History.
using Operations = std::vector<const Op*>;

// Violation::key for the key nil.
inline constexpr std::string_view kOnlyKey = "register";

// By Violation::key. Direct reads are left out.
[[nodiscard]] TreeMap<std::string, Operations> by_key(const History& history);

// The form in which values are compared. In a file they are compared as text, so that 1 and "1" are
// one value. In a run, a system must return a value as it was given.
[[nodiscard]] Datum comparable(const History& history, const Datum& value);

// Whether `a` had completed when `b` was invoked. Both are operations of one History.
[[nodiscard]] inline bool completes_before(const Op& a, const Op& b) {
  return a.outcome != Outcome::unknown &&
         (a.end < b.call || (a.end == b.call && a.process == b.process && &a < &b));
}
// Whether `b` was invoked after `a`, and not merely at the same moment.
[[nodiscard]] inline bool begins_before(const Op& a, const Op& b) {
  return a.call < b.call || completes_before(a, b);
}
// Whether `a` had succeeded when `b` was invoked.
[[nodiscard]] inline bool precedes(const Op& a, const Op& b) {
  return a.outcome == Outcome::ok && completes_before(a, b);
}

}  // namespace rejoin::sim::history::objects
