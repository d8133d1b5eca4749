// How much a search has checked, in the same table and words for every format.
//
// Shares are of VerdictScope::counted_runs. A seed without counts, such as one that an older
// version stored, is left out of them. The incidents of a checkup are among them.
#pragma once

#include <string>

#include "reports/campaign/wording.hpp"
#include "reports/terminal/page.hpp"

namespace rejoin::reports::campaign_report {

// By invariant: the runs that checked it after a fault took effect. If no fault took effect in any
// run, the runs that checked it at all.
[[nodiscard]] VerdictScope::Runs checked_in(const VerdictScope& scope);

struct CheckedReport {
  std::string caption{};  // says which seeds count; has no final punctuation
  Table table{};          // may have no rows
  std::string line{};     // stands in for the table; may be empty
  Texts notes{};          // uncovered anomalies, withdrawn guarantees and excuses
};
// A brief report has rows only for CampaignRecord::main_checks and a short `check`, and explains a
// withdrawal only if it happened in every seed.
[[nodiscard]] CheckedReport checked_report(const CampaignRecord& record, bool brief);
// Adds the caption and the table, or else the line.
void add_checked_table(Page& page, const CheckedReport& report);

// Warns of periodic repair that hardly ran, and of invariants in `check` that were hardly checked.
[[nodiscard]] Texts coverage_warnings(const CampaignRecord& record);

}  // namespace rejoin::reports::campaign_report
