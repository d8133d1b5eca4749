// Describes the reruns of a comparison: the settings that hold its losers back, and their results
// without them.
#pragma once

#include <string>
#include <vector>

#include "model/comparison_record.hpp"
#include "reports/terminal/page.hpp"

namespace rejoin::reports {

// The metric of a bottleneck that does not end a failure alone: keys that are stale or lost.
inline constexpr const char* kHarmedKeys = "harmed_keys";

// Returns those in the cell of its defeat, or in any of its incidents if it loses by its cost.
[[nodiscard]] std::vector<const Bottleneck*> bottlenecks_of(const ComparisonRecord& record,
                                                            const RankedCandidate& candidate);
// Null if the candidate did not compete again.
[[nodiscard]] const Rematch* rematch_of(const ComparisonRecord& record,
                                        const RankedCandidate& candidate);

// `sync.hinted-handoff.cap=20 drops the hints beyond the cap`.
[[nodiscard]] std::string bottleneck_words(const Bottleneck& bottleneck);
// Joins those behind its defeat. It is empty if no rerun has confirmed a setting.
[[nodiscard]] std::string bottleneck_words(const ComparisonRecord& record,
                                           const RankedCandidate& candidate);

// Whether the winners would be others.
[[nodiscard]] bool changes_winner(const ComparisonRecord& record, const Rematch& rematch);
// `Rerun of hints with ...: it costs 12 KiB, and would win instead of trees.` Those that change the
// winner come first, and with `only_wins` there are no others.
[[nodiscard]] std::vector<std::string> rematch_sentences(const ComparisonRecord& record,
                                                         bool only_wins = false);

// A row for each bottleneck, with the effect that its rerun measured.
[[nodiscard]] Table bottlenecks_table(const ComparisonRecord& record);
// Says how many reruns were made. It is empty if there were none.
[[nodiscard]] std::string reruns_sentence(const ComparisonRecord& record);

}  // namespace rejoin::reports
