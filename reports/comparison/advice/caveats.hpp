// The limits of a recommendation, as the sentences and the table that all reports show.
#pragma once

#include <string>
#include <vector>

#include "reports/comparison/comparison.hpp"
#include "reports/terminal/page.hpp"
#include "reports/terminal/screen.hpp"

namespace rejoin::reports {

inline constexpr const char* kUntestedExpiry =
    "the expiry of hints and tombstones, which needs the built-in store's settings";

// For each winner, the hazards that harm it but not every candidate, the cheapest candidate that
// does better, and the hazards that could not be tested.
[[nodiscard]] std::vector<std::string> hazard_sentences(const ComparisonRecord& record);
// The hazards that harm every qualifying candidate, with their remedies.
[[nodiscard]] std::vector<std::string> shared_hazard_sentences(const ComparisonRecord& record);
// How the answer depends on the amount of data, and on tombstones.
[[nodiscard]] std::vector<std::string> assumption_sentences(const ComparisonRecord& record);
// It has a row for each hazard of each candidate that those sentences name.
[[nodiscard]] Table hazards_table(const ComparisonRecord& record);
[[nodiscard]] std::string hazard_command(const ComparisonRecord& record,
                                         const AttackedCandidate& candidate,
                                         const HazardResult& result);
// `--set versions=hlc`, or an empty string if no rerun has confirmed a remedy.
[[nodiscard]] std::string remedy_flags(const HazardResult& result);
// For each winner, the commands that repeat its worst failure in a search, and in a hazard.
[[nodiscard]] std::vector<NextCommand> risk_commands(const ComparisonRecord& record);

}  // namespace rejoin::reports
