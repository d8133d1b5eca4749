#include "reports/comparison/reruns.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/records/metrics.hpp"
#include "reports/comparison/breakdown.hpp"
#include "reports/comparison/defeats.hpp"
#include "reports/comparison/words.hpp"

namespace rejoin::reports {

namespace rerun_words {
namespace {

bool has_cell(const RankedCandidate& candidate, std::size_t strategy, std::size_t cell) {
  return candidate.strategy == strategy &&
         algo::count(candidate.parts(), cell, &RankedCandidate::cell) != 0;
}

std::vector<std::string> assignments(const std::vector<SettingChange>& changes) {
  return texts_of(changes, [](const SettingChange& each) { return each.path + "=" + each.to; });
}

std::string outcome_of(const ComparisonRecord& record, const Rematch& rematch) {
  const std::vector<std::string> before =
      record.recommendations.conditions[rematch.condition].winners();
  std::vector<std::string> others = rematch.winners;
  if (std::erase(others, rematch.result.name) == 0) {
    if (others.empty()) return "; still no candidate qualifies";
    if (changes_winner(record, rematch)) return "; " + join_words(others) + " would win";
    return "; " + join_words(others) + (others.size() > 1 ? " still win" : " still wins");
  }
  if (!others.empty()) return ", and would tie with " + join_words(others);
  return before.empty() ? ", and would qualify and win"
                        : ", and would win instead of " + join_words(before);
}

std::string result_of(const ComparisonRecord& record, const RankedCandidate& result) {
  const Goal& goal = record.goal;
  if (result.rank == CandidateRank::disqualified)
    return result.incidents.empty()
               ? defeat_words(goal, result)
               : defeat_words(goal, result) + " in " +
                     record.recommendations.incidents[static_cast<std::size_t>(
                         algo::find(result.incidents, result.cell, &RankedCandidate::cell) -
                         result.incidents.begin())];
  return (goal.maximizes               ? "reaches "
          : is_duration(goal.minimize) ? "takes "
                                       : "costs ") +
         std::string(record.scale > 1 ? "an estimated " : "") +
         value_text(goal.minimize, result.cost);
}

std::string measurement_of(const Bottleneck& bottleneck, std::int64_t value) {
  if (!bottleneck.invariant.empty()) return value == 0 ? "held" : "violated";
  return value_text(bottleneck.metric, value);
}

}  // namespace
}  // namespace rerun_words

std::vector<const Bottleneck*> bottlenecks_of(const ComparisonRecord& record,
                                              const RankedCandidate& candidate) {
  const bool is_beaten = candidate.defeat && candidate.defeat->kind == Defeat::Kind::cost;
  std::vector<const Bottleneck*> out;
  for (const Bottleneck& each : record.reruns.bottlenecks) {
    if (rerun_words::has_cell(candidate, each.strategy, each.cell) &&
        (is_beaten || each.cell == candidate.cell))
      out.push_back(&each);
  }
  return out;
}

const Rematch* rematch_of(const ComparisonRecord& record, const RankedCandidate& candidate) {
  const std::vector<Rematch>& all = record.reruns.rematches;
  const auto found = algo::find_if(all, [&candidate](const Rematch& each) {
    return rerun_words::has_cell(each.result, candidate.strategy, candidate.cell);
  });
  return found == all.end() ? nullptr : &*found;
}

std::string bottleneck_words(const Bottleneck& bottleneck) {
  const SettingChange& setting = bottleneck.changes.front();
  if (setting.from.empty()) return bottleneck.effect + " " + setting.path + "=" + setting.to;
  return fmt::format("{}{}={} {}", setting.is_default ? "the default " : "", setting.path,
                     setting.from, bottleneck.effect);
}

std::string bottleneck_words(const ComparisonRecord& record, const RankedCandidate& candidate) {
  std::string out;
  const Bottleneck* last = nullptr;
  for (const Bottleneck* const each : bottlenecks_of(record, candidate)) {
    // Later steps are about the defeat of a rerun.
    if (last != nullptr && each->step != last->step && last->metric != kHarmedKeys) break;
    append_item(out, bottleneck_words(*each), each->step == 0 ? ", and " : "; after that, ");
    last = each;
  }
  return out;
}

bool changes_winner(const ComparisonRecord& record, const Rematch& rematch) {
  return !std::ranges::is_permutation(
      rematch.winners, record.recommendations.conditions[rematch.condition].winners());
}

std::vector<std::string> rematch_sentences(const ComparisonRecord& record, bool only_wins) {
  std::vector<std::string> wins;
  std::vector<std::string> others;
  for (const Rematch& each : record.reruns.rematches) {
    const Recommendation& condition = record.recommendations.conditions[each.condition];
    (changes_winner(record, each) ? wins : others)
        .push_back(fmt::format(
            "Rerun ({}): with {}, it {}{}.", name_in_condition(condition, each.result),
            join_words(rerun_words::assignments(each.changes)),
            rerun_words::result_of(record, each.result), rerun_words::outcome_of(record, each)));
  }
  if (!only_wins) wins.insert(wins.end(), others.begin(), others.end());
  return wins;
}

Table bottlenecks_table(const ComparisonRecord& record) {
  const Recommendations& all = record.recommendations;
  Table out{.columns = {{"candidate"},
                        {"change"},
                        {"seed", Align::right},
                        {"measurement"},
                        {"before", Align::right},
                        {"after", Align::right}}};
  for (const Recommendation& condition : all.conditions) {
    for (const RankedCandidate& candidate : condition.candidates) {
      for (std::size_t i = 0; i < candidate.parts().size(); ++i) {
        const std::string name = name_in_condition(condition, candidate) +
                                 (all.incidents.empty() ? "" : ", " + all.incidents[i]);
        for (const Bottleneck* const each : bottlenecks_of(record, candidate.parts()[i])) {
          out.rows.push_back(
              {{name},
               {(each->step == 0 ? "" : "also ") + join(rerun_words::assignments(each->changes))},
               {std::to_string(each->seed)},
               {each->invariant.empty() ? metric_words(each->metric) : each->invariant},
               {rerun_words::measurement_of(*each, each->before)},
               {rerun_words::measurement_of(*each, each->after)}});
        }
      }
    }
  }
  return out;
}

std::string reruns_sentence(const ComparisonRecord& record) {
  const Reruns& reruns = record.reruns;
  if (reruns.runs == 0) return {};
  std::string out = fmt::format(
      "The search for these settings took {}, which --no-reruns skips. Each changes only one "
      "candidate, and runs no hazards.",
      counted(reruns.runs, "more run"));
  if (reruns.bottlenecks.empty())
    out = "No setting had a clear effect in " + counted(reruns.runs, "rerun") + ".";
  if (reruns.skipped_candidates != 0)
    out += " To bound the time, it left out " + counted(reruns.skipped_candidates, "loser") + ".";
  return out;
}

}  // namespace rejoin::reports
