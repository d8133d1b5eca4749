// The cause of a failure that a search has found, as `rejoin run` gives it for the same schedule.
#pragma once

#include <optional>
#include <string>

#include "model/fields.hpp"
#include "model/records/cause.hpp"

namespace rejoin {

struct ReportedCause {
  // The sentence of the failure in the saved file, even if the cause is not known. Shrinking
  // changes its keys, nodes and times.
  std::string symptom{};
  std::string text{};  // This is empty if the cause is not known.
  std::optional<FailureCause> details{};
  friend bool operator==(const ReportedCause&, const ReportedCause&) = default;
  REJOIN_FIELDS(symptom, text, details)
};

}  // namespace rejoin
