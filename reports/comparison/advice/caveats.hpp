// The limits of a recommendation, as the sentences and the table that all reports show.
#pragma once

#include <string>
#include <vector>

#include "reports/comparison/comparison.hpp"
#include "reports/terminal/page.hpp"

namespace rejoin::reports {

// For each winner, the hazards that harm it, and the cheapest candidate that survives more.
[[nodiscard]] std::vector<std::string> hazard_sentences(const ComparisonRecord& record);
// How the answer depends on the amount of data, and on tombstones.
[[nodiscard]] std::vector<std::string> assumption_sentences(const ComparisonRecord& record);
// It has a row for each hazard of each candidate that those sentences name.
[[nodiscard]] Table hazards_table(const ComparisonRecord& record);
[[nodiscard]] std::string hazard_command(const ComparisonRecord& record,
                                         const AttackedCandidate& candidate,
                                         const HazardResult& result);
[[nodiscard]] const char* outcome_name(HazardResult::Outcome outcome);

}  // namespace rejoin::reports
