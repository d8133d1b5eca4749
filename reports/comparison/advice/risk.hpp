// The harm that hazards do to the winners, in few enough words for the line that names them.
#pragma once

#include <cstddef>
#include <string>

#include "model/comparison_record.hpp"
#include "reports/terminal/page.hpp"

namespace rejoin::reports {

// `it loses writes in the hazard fast-clock`. It covers every winner of every condition, and names
// a harm that they share once. It is empty if none is harmed.
[[nodiscard]] std::string risk_clause(const ComparisonRecord& record);
// The same for the winners of one condition, whom it names.
[[nodiscard]] std::string risk_in(const ComparisonRecord& record, std::size_t condition);
// The worst harm, such as `loses writes`, or an empty string.
[[nodiscard]] std::string risk_words(const AttackedCandidate& candidate);
// If a winner has a risk, this adds it to a table with a row for each condition.
void add_risk_column(const ComparisonRecord& record, Table& table);

// Returns the name, and the condition if the candidate was also attacked with other settings.
[[nodiscard]] std::string attacked_label(const ComparisonRecord& record, const Attack& attack,
                                         const AttackedCandidate& candidate);

}  // namespace rejoin::reports
