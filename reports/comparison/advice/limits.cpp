#include "reports/comparison/advice/limits.hpp"

#include <algorithm>
#include <span>

#include "model/algo.hpp"
#include "reports/comparison/candidate.hpp"
#include "reports/comparison/parts.hpp"
#include "reports/comparison/words.hpp"

namespace rejoin::reports {

namespace {

// Returns the distance to the nearer bound, which is negative if the value misses the limit.
__int128 margin_to(const Requirement& limit, std::int64_t value) {
  if (value == kNever) return -__int128{kNever};
  const __int128 below_upper = __int128{limit.at_most.value_or(kNever)} - value;
  return limit.at_least ? std::min(below_upper, __int128{value} - *limit.at_least) : below_upper;
}

std::span<const ComparedRun> deciding_runs(const ComparisonRecord& record,
                                           const RankedCandidate& result) {
  const ComparedRun* const full = record.at_full_size(result.strategy, result.cell);
  const bool fails_by_estimate = result.rank == CandidateRank::disqualified && result.defeat &&
                                 !result.defeat->is_at_full_size;
  if (full != nullptr && !fails_by_estimate) return {full, 1};
  return runs_of(record, result.strategy, result.cell);
}

}  // namespace

std::vector<Requirement> stated_limits(const Goal& goal) {
  std::vector<Requirement> out = goal.require;
  algo::erase_if(out, [](const Requirement& each) { return each.is_default; });
  return out;
}

std::optional<std::int64_t> worst_value(const ComparisonRecord& record,
                                        const RankedCandidate& candidate,
                                        const Requirement& limit) {
  MetricValues values;
  for (const RankedCandidate& part : candidate.parts()) {
    for (const ComparedRun& run : deciding_runs(record, part)) {
      if (run.end != RunEnd::skipped) values.push_back(ranked_value(run, limit.metric));
    }
  }
  const std::vector<std::int64_t> measured = sorted_of(values);
  if (measured.empty() || measured.size() < values.size()) return std::nullopt;
  return std::ranges::min(measured, {},
                          [&limit](std::int64_t value) { return margin_to(limit, value); });
}

Table::Column limit_column(const Requirement& limit) {
  return {metric_words(limit.metric), Align::right};
}

Cell limit_cell(const ComparisonRecord& record, const RankedCandidate& candidate,
                const Requirement& limit) {
  const std::optional<std::int64_t> value = worst_value(record, candidate, limit);
  const bool is_met = value && margin_to(limit, *value) >= 0;
  const auto parts = candidate.parts();
  const bool is_only_late =
      value == kNever && limit.at_most && algo::all_of(parts, [&](const RankedCandidate& part) {
        return worst_value(record, part, limit) != kNever ||
               (part.defeat && waits_for_pass(*part.defeat, witness_of(record, part)));
      });
  if (is_only_late) return {"over " + value_text(limit.metric, limit.at_most), Paint::warn};
  return {value_text(limit.metric, value), is_met ? Paint::plain : Paint::warn};
}

}  // namespace rejoin::reports
