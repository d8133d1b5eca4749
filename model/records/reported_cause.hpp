// The cause of a failure that a search has found, as `rejoin run` gives it for the same schedule.
#pragma once

#include <optional>
#include <string>

#include "model/fields.hpp"
#include "model/records/cause.hpp"

namespace rejoin {

struct ReportedCause {
  // The sentence of the failure that it explains. Shrinking changes its keys, nodes and times.
  std::string symptom{};
  std::string text{};  // This is empty if the cause is not known.
  std::optional<FailureCause> details{};
  // The run violates the same invariant in another way first, and that violation is the symptom.
  bool is_of_earlier_violation = false;
  friend bool operator==(const ReportedCause&, const ReportedCause&) = default;
  REJOIN_FIELDS(symptom, text, details, is_of_earlier_violation)
};

}  // namespace rejoin
