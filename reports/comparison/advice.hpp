// The recommendations of a comparison as the sentences and the table that all its reports show.
// Except for goal_sentence, these need at least one condition.
#pragma once

#include <string>
#include <vector>

#include "reports/comparison/recommendation.hpp"
#include "reports/terminal/page.hpp"

namespace rejoin::reports {

// `Goal: minimize repair bytes, with no lost writes and convergence.`
[[nodiscard]] std::string goal_sentence(const Goal& goal);
// `Best by timeline.back.after: hints from 15s to 1m; merkle at 4m.`
[[nodiscard]] std::string advice_sentence(const Goal& goal, const Recommendations& all);
// A row for each condition: the best candidate, its cost and interval, and the runner-up.
[[nodiscard]] Table advice_table(const Goal& goal, const Recommendations& all);
// Says whether the costs in that table are medians or scaled estimates.
[[nodiscard]] std::string costs_sentence(const Recommendations& all);
// Why the other candidates lose: a sentence for each condition in which one does.
[[nodiscard]] std::vector<std::string> loser_sentences(const Recommendations& all);

}  // namespace rejoin::reports
