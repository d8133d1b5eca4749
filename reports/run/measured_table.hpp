// Shows the measurements that reports/measured has added to the trials of a scenario.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "model/measurement.hpp"
#include "model/run_record.hpp"
#include "reports/terminal/page.hpp"

namespace rejoin::reports {

// Null if the scenario measures nothing.
[[nodiscard]] const MeasuredTable* measured_of(const std::vector<RunRecord>& trials);
// A sentence for each expectation that was missed.
[[nodiscard]] std::vector<std::string> measured_misses(const std::vector<RunRecord>& trials);
// Returns the cause of one of those sentences. It is empty for a single trial.
[[nodiscard]] std::string measured_cause(const std::vector<RunRecord>& trials,
                                         const std::string& miss);

// `430ms`, `97.4%`; `-` for none.
[[nodiscard]] std::string measured_text(std::optional<double> value, Measurement::Unit unit);
// The bounds of an expectation, in the same units.
[[nodiscard]] std::string wanted_text(const Measurement::Target& target, Measurement::Unit unit);
// Several tables become one, with the scenario's name in a row above its results.
[[nodiscard]] Table measured_table(const std::vector<const MeasuredTable*>& tables);
// The lines below it: sources, fitted parameters and warnings.
[[nodiscard]] std::vector<Cell> measured_notes(const std::vector<const MeasuredTable*>& tables);
void put_measured(Page& page, const std::vector<const MeasuredTable*>& tables);

}  // namespace rejoin::reports
