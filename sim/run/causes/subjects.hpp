// Selects the operations that a failure is about.
#pragma once

#include <string>
#include <vector>

#include "sim/run/causes/diagnose.hpp"

namespace rejoin::sim::why {

struct Subjects {
  Diagnosis missed{};  // This is empty for a violation.
  std::string name{};  // The invariant, the metric or the step that has failed.
  std::vector<const Operation*> operations{};  // The most telling comes first.
  bool is_about_time = false;                  // They were slow or unanswered, and not wrong.
  bool is_of_step = false;  // They did not have the result that their step expects.
  bool is_latency = false;  // Each of them exceeded a limit.
};

[[nodiscard]] Subjects subjects_of(const Case& run, const Explanation::Failure& failure,
                                   const Violation* violation);

// Returns the operation that this field of the violation names, or null.
[[nodiscard]] const Operation* operation_in(const Subjects& subjects, const Violation* violation,
                                            const std::string& field);

}  // namespace rejoin::sim::why
