// The recommendations of a comparison as the sentences and the table that all its reports show.
// Except for goal_sentence, these need at least one condition.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "reports/comparison/comparison.hpp"
#include "reports/terminal/page.hpp"

namespace rejoin::reports {

// `Goal: minimize repair bytes, with no lost writes and convergence.`
[[nodiscard]] std::string goal_sentence(const Goal& goal);
// `Best by outage: hints from 15s to 1m; merkle at 4m.` It ends with the risk of the winners.
[[nodiscard]] std::string advice_sentence(const ComparisonRecord& record);
// A row for each condition: the best candidate, its cost and interval, the runner-up and the risk.
[[nodiscard]] Table advice_table(const ComparisonRecord& record);
// Says whether the costs in that table are medians or scaled estimates.
[[nodiscard]] std::string costs_sentence(const Recommendations& all);
// Why the other candidates lose: a sentence for each condition in which one does.
[[nodiscard]] std::vector<std::string> loser_sentences(const ComparisonRecord& record);
// A row for each candidate in each condition: its cost, and the service that it gave.
[[nodiscard]] Table candidates_table(const ComparisonRecord& record, const Analysis& analysis,
                                     std::span<const Recommendation> conditions);
[[nodiscard]] std::string candidates_caption(const ComparisonRecord& record);
// `Why hints: ...`, for each disqualification of which the cause is known, in the order of rank.
// With `once`, only the first of each candidate.
[[nodiscard]] std::vector<std::string> why_sentences(const ComparisonRecord& record, bool once);
// Reasons to doubt the recommendation.
[[nodiscard]] std::vector<std::string> advice_warnings(const ComparisonRecord& record);
// A varied path in words: `outage` for `timeline.outage.workload.for`.
[[nodiscard]] std::string condition_name(const std::string& path);
[[nodiscard]] Cell guarantees_cell(Promises status);

}  // namespace rejoin::reports
