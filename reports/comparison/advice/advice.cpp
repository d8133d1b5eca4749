#include "reports/comparison/advice/advice.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdlib>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/params.hpp"
#include "model/records/metrics.hpp"
#include "model/tree_map.hpp"
#include "reports/comparison/advice/limits.hpp"
#include "reports/comparison/advice/risk.hpp"
#include "reports/comparison/breakdown.hpp"
#include "reports/comparison/candidate.hpp"
#include "reports/comparison/defeats.hpp"
#include "reports/comparison/parts.hpp"
#include "reports/comparison/words.hpp"

namespace rejoin::reports {

namespace advice {
namespace {

std::string requirement_words(const Requirement& wanted) {
  const std::string words = metric_words(wanted.metric);
  const auto text = [&wanted](const std::optional<std::int64_t>& limit) {
    // A limit reads as it was written: `10m`.
    const bool is_time = limit && is_duration(wanted.metric);
    return is_time ? to_text(ParamValue(Duration(*limit))) : value_text(wanted.metric, limit);
  };
  if (wanted.at_most == 0 && !is_duration(wanted.metric)) return "no " + words;
  if (wanted.metric == "converged_after_ns" && !wanted.at_least) {
    return wanted.at_most ? "convergence within " + text(wanted.at_most) : "convergence";
  }
  if (wanted.metric == "redundant_after_ns" && !wanted.at_least) {
    return "full redundancy within " + text(wanted.at_most);
  }
  if (!wanted.at_least) return words + " of at most " + text(wanted.at_most);
  if (!wanted.at_most) return words + " of at least " + text(wanted.at_least);
  if (wanted.at_least == wanted.at_most) return words + " of " + text(wanted.at_most);
  return words + " from " + text(wanted.at_least) + " to " + text(wanted.at_most);
}

std::string winner_words(const Recommendation& condition) {
  const std::vector<std::string> winners = condition.winners();
  if (winners.empty()) return "none qualifies";
  return join_words(winners) + (winners.size() > 1 ? " (tied)" : "");
}

// Neighbours with the same winners make one range. Only values that were run are named.
std::string by_ranges(const std::vector<Recommendation>& all) {
  std::string out;
  for (auto first = all.begin(); first != all.end();) {
    const std::string winners = winner_words(*first);
    const auto end = std::find_if(first, all.end(), [&winners](const Recommendation& each) {
      return winner_words(each) != winners;
    });
    const std::string& from = first->values.front();
    const std::string& to = std::prev(end)->values.front();
    append_item(out,
                from == to ? fmt::format("{} at {}", winners, from)
                           : fmt::format("{} from {} to {}", winners, from, to),
                "; ");
    first = end;
  }
  return out;
}

// Values by label, with the labels in the order in which they first appear.
using Group = std::pair<std::string, std::vector<std::string>>;
void add_to_group(std::vector<Group>& groups, const std::string& label, std::string value) {
  auto at = algo::find(groups, label, &Group::first);
  if (at == groups.end()) at = groups.insert(at, {label, {}});
  at->second.push_back(std::move(value));
}

std::string condition_words(const Recommendation& condition) {
  return join(condition.values, "/");
}

std::string confirmation_words(const Goal& goal, const RankedCandidate& best) {
  if (!best.full_size_cost || !best.cost) return "not run";
  const std::string cost = value_text(goal.minimize, best.full_size_cost);
  if (*best.full_size_cost == 0) return cost;
  const double ratio = static_cast<double>(*best.cost) / static_cast<double>(*best.full_size_cost);
  return fmt::format("{} ({:+.0f}%)", cost, 100 * (ratio - 1));
}

struct Harm {
  const char* title;
  std::array<const char*, 2> metrics;  // to be added up
};
constexpr Harm kHarms[] = {{"not served", {"failed_operations", ""}},
                           {"stale reads", {"stale_reads", "missing_reads"}},
                           {"lost writes", {"lost_writes", ""}}};

// The column of a limit replaces the one that would show the same metric.
std::vector<Harm> harms_without(const std::vector<Requirement>& limits) {
  std::vector<Harm> out;
  for (Harm harm : kHarms) {
    if (algo::count(limits, harm.metrics.front(), &Requirement::metric) != 0) {
      if (std::string_view(harm.metrics.back()).empty()) continue;
      harm.title = "stale or missing";
    }
    out.push_back(harm);
  }
  return out;
}

// In the worst of the first seeds, because a median would hide a rare loss. Negative if unknown.
std::int64_t worst_count(const ComparisonRecord& record, const RankedCandidate& candidate,
                         const Harm& harm, std::size_t seeds) {
  std::int64_t most = -1;
  for (const RankedCandidate& part : candidate.parts()) {
    for (const ComparedRun& run : runs_of(record, part.strategy, part.cell).first(seeds)) {
      if (!metric_of(run, harm.metrics.front())) continue;
      std::int64_t sum = 0;
      for (const char* metric : harm.metrics) sum += ranked_value(run, metric).value_or(0);
      most = std::max(most, sum);
    }
  }
  return most;
}

// That every candidate has run in every condition.
std::size_t shared_seeds(const ComparisonRecord& record) {
  std::size_t fewest = record.seeds;
  for (const Recommendation& each : record.recommendations.conditions)
    fewest = std::min(fewest, each.candidates.front().common_seeds);
  return fewest;
}

// A zero in the table must not hide what a winner did in its later seeds.
std::string later_harm(const ComparisonRecord& record) {
  std::string out;
  const std::size_t shared = shared_seeds(record);
  for (const Recommendation& condition : record.recommendations.conditions) {
    for (const RankedCandidate& each : condition.candidates) {
      for (const Harm& harm : kHarms) {
        const std::int64_t most = worst_count(record, each, harm, each.seeds);
        if (each.defeat || most <= 0 || worst_count(record, each, harm, shared) != 0) continue;
        append_item(out,
                    fmt::format("{} ({}: {})", name_in_condition(condition, each), harm.title,
                                grouped(most)),
                    "; ");
      }
    }
  }
  return out.empty() ? out
                     : "Later seeds, which not all candidates ran, were worse for " + out + ".";
}

// Replicas that are down cannot differ, so a halt can make any candidate look as if it converged.
std::vector<std::string> halt_warnings(const ComparisonRecord& record) {
  if (record.runs.empty()) return {};
  std::vector<Group> groups;
  for (std::size_t s = 0; s < record.strategies.size(); ++s) {
    const ComparedRun& worst =
        *std::ranges::min_element(runs_of(record, s, {}), {}, [](const ComparedRun& run) {
          return std::pair(!lacks_halted_copy(run), run.details.copies_left);
        });
    if (!lacks_halted_copy(worst)) continue;
    const CostDetails& details = worst.details;
    const std::string nodes =
        join(details.halted, " and ", [](const auto& each) { return each.first; });
    add_to_group(groups,
                 fmt::format("{} halted and never returned, and a run ended with {} of {} copies",
                             nodes, details.copies_left, details.copies_wanted),
                 record.strategies[s]);
  }
  std::vector<std::string> out;
  out.reserve(groups.size());
  for (const auto& [what, names] : groups)
    out.push_back(fmt::format("With {}, {}.", join_words(names), what));
  if (!out.empty())
    out.back() +=
        " The repair of a halted replica was not tested; restart it with `wipe: true` to test "
        "that.";
  return out;
}

// The worst of its incidents.
Promises promises_of(const Analysis& analysis, const RankedCandidate& candidate) {
  Promises out = Promises::none;
  for (const RankedCandidate& part : candidate.parts())
    out = std::max(out, analysis.strategies[part.strategy].in(part.cell).promises());
  return out;
}

// Empty unless costs within 1% were ordered by something else.
std::string tie_words(const Goal& goal, const Recommendation& condition) {
  std::string out;
  TreeSet<std::int64_t> costs;
  for (const RankedCandidate& each : condition.candidates) {
    if (!each.tie_cost) continue;
    costs.insert(*each.tie_cost);
    append_item(out, each.name + " " + value_text("bytes", each.tie_cost));
  }
  if (costs.size() < 2 || goal.minimize == "outage_day_bytes") return {};
  return "a gap under 1% is a tie (repair and upkeep for a day: " + out + ")";
}

// Empty unless the goal counts a part of the traffic, and a loser sends over 5% less in total.
std::string reversal_by_total(const ComparisonRecord& record, const Recommendation& condition) {
  const std::string& metric = record.goal.minimize;
  const bool is_total = metric == "total_day_bytes" || metric == "bytes";
  const bool is_stored = metric.starts_with("disk_") || metric == "retained_peak_bytes";
  const RankedCandidate* const best = condition.best();
  if (best == nullptr || unit_of(metric) != MetricUnit::bytes || is_stored || is_total) return {};
  const auto total = [&record](const RankedCandidate& each) {
    return each.rank == CandidateRank::disqualified
               ? kNever
               : paired_mean(record, each, "total_day_bytes").value_or(kNever);
  };
  const RankedCandidate& least = *std::ranges::min_element(condition.candidates, {}, total);
  if (total(*best) == kNever || total(least) >= total(*best) - total(*best) / 20) return {};
  return fmt::format(
      "The goal counts only a part of the traffic. In total{}, {} sends {:.0f}% less than {}; "
      "`minimize: total-day-bytes` ranks by that.",
      condition.values.empty() ? "" : " with " + condition_words(condition), least.name,
      100 - 100 * static_cast<double>(total(least)) / static_cast<double>(total(*best)),
      best->name);
}

std::string by_winners(const std::vector<Recommendation>& all) {
  std::vector<Group> groups;
  for (const Recommendation& each : all)
    add_to_group(groups, winner_words(each), condition_words(each));
  return join(groups, "; ", [](const Group& each) {
    constexpr std::size_t kNamedMax = 3;  // so that one winner does not crowd out the others
    const auto& [winners, conditions] = each;
    return conditions.size() > kNamedMax
               ? winners + " in " + counted(conditions.size(), "condition")
               : winners + " with " + join(conditions);
  });
}

}  // namespace
}  // namespace advice

std::string goal_sentence(const Goal& goal) {
  const std::vector<std::string> required = texts_of(goal.require, advice::requirement_words);
  return (goal.maximizes ? "Goal: maximize " : "Goal: minimize ") + metric_words(goal.minimize) +
         (required.empty() ? "" : ", with " + join_words(required)) + ".";
}

std::string advice_sentence(const ComparisonRecord& record) {
  const Goal& goal = record.goal;
  const Recommendations& all = record.recommendations;
  std::string closest;
  for (const Recommendation& each : all.conditions) {
    if (all.incidents.empty() || each.best() != nullptr) continue;
    const RankedCandidate& first = each.candidates.front();
    if (first.defeat && first.defeat->kind == Defeat::Kind::invalid_run) continue;
    closest += fmt::format(" Closest{}: {}, which {}.",
                           all.paths.empty() ? "" : " with " + advice::condition_words(each),
                           first.name, harms_of(record, first));
  }
  const std::string risk = risk_clause(record);
  if (!all.paths.empty()) {
    return fmt::format(
        "Best by {}: {}{}.{}", join(all.paths, "/", condition_name),
        all.is_ordered ? advice::by_ranges(all.conditions) : advice::by_winners(all.conditions),
        risk.empty() ? "" : "; but " + risk, closest);
  }
  const Recommendation& only = all.conditions.front();
  const RankedCandidate* const best = only.best();
  if (best == nullptr) return "No candidate qualifies." + closest;
  return fmt::format("Best: {}, at {}{}{}.", advice::winner_words(only),
                     all.scale > 1 && !best->is_refuted() ? "an estimated " : "",
                     value_text(goal.minimize, best->ranked_cost()),
                     risk.empty() ? "" : ", but " + risk);
}

Table advice_table(const ComparisonRecord& record) {
  const Goal& goal = record.goal;
  const Recommendations& all = record.recommendations;
  Table out;
  // Whole paths are too wide.
  for (const std::string& path : all.paths) out.columns.push_back({condition_name(path)});
  out.columns.insert(out.columns.end(),
                     {{"best"},
                      {all.scale > 1 ? "estimate" : metric_words(goal.minimize), Align::right},
                      {"95% interval", Align::right},
                      {"runner-up"},
                      {"its cost", Align::right}});
  if (all.scale > 1) out.columns.insert(out.columns.end() - 2, {"full size (error)", Align::right});
  const auto cost = [&goal](std::optional<std::int64_t> value) {
    return value_text(goal.minimize, value);
  };
  for (const Recommendation& condition : all.conditions) {
    std::vector<Cell>& row = out.rows.emplace_back();
    for (const std::string& value : condition.values) row.push_back({value});
    if (const RankedCandidate* const best = condition.best()) {
      const auto& interval = best->interval;
      row.push_back({best->name, Paint::good});
      row.push_back({cost(best->cost)});
      row.push_back({interval ? cost(interval->low) + ".." + cost(interval->high) : "-"});
      if (all.scale > 1) row.push_back({advice::confirmation_words(goal, *best)});
    } else {
      row.push_back({"none qualifies", Paint::warn});
    }
    if (const RankedCandidate* const second = condition.runner_up()) {
      row.push_back({second->name + (second->rank == CandidateRank::tied ? " (tied)" : "")});
      row.push_back({cost(second->ranked_cost()) + (second->is_refuted() ? " (full size)" : "")});
    }
    row.resize(out.columns.size(), Cell{"-"});
  }
  add_risk_column(record, out);
  return out;
}

std::string costs_sentence(const Recommendations& all) {
  if (all.scale == 1)
    return all.incidents.empty() ? "Costs are medians." : "Costs are means over the incidents.";
  const auto is_refuted = [](const Recommendation& condition) {
    return algo::any_of(condition.candidates, [](const RankedCandidate& each) {
      return each.rank != CandidateRank::disqualified && each.is_refuted();
    });
  };
  return fmt::format(
      "Estimates are medians of runs with 1 in {} keys, scaled up.{}", all.scale,
      algo::any_of(all.conditions, is_refuted)
          ? " One is off by over 25%, so the ranking may be wrong; lower preload.scale."
          : "");
}

std::string condition_name(const std::string& path) {
  constexpr std::string_view kTimeline = "timeline.";
  const std::string last = path.substr(path.rfind('.') + 1);
  if (!path.starts_with(kTimeline)) {
    std::string words = path.starts_with("cluster.") ? last : path;
    std::ranges::replace(words, '.', ' ');
    return words;
  }
  const std::string label =
      path.substr(kTimeline.size(), path.find('.', kTimeline.size()) - kTimeline.size());
  if (last == "after") return "time until " + label;
  return last == "for" || last == label ? label : label + " " + last;
}

Table candidates_table(const ComparisonRecord& record, const Analysis& analysis,
                       std::span<const Recommendation> conditions) {
  const std::vector<std::string>& paths = record.recommendations.paths;
  Table out;
  if (!paths.empty()) out.columns.push_back({join(paths, "/", condition_name)});
  out.columns.insert(out.columns.end(), {{"candidate"},
                                         {record.scale > 1        ? "estimate"
                                          : record.goal.maximizes ? "value"
                                                                  : "cost",
                                          Align::right}});
  if (ranks_by_recovery(record)) out.columns.push_back({"idle", Align::right});
  const std::vector<Requirement> limits = stated_limits(record.goal);
  for (const Requirement& limit : limits) out.columns.push_back(limit_column(limit));
  const std::vector<advice::Harm> harms = advice::harms_without(limits);
  for (const advice::Harm& harm : harms) out.columns.push_back({harm.title, Align::right});
  out.columns.insert(out.columns.end(), {{"guarantees"}, {"result"}});
  const std::size_t seeds = advice::shared_seeds(record);
  for (const Recommendation& condition : conditions) {
    for (const RankedCandidate& each : condition.candidates) {
      std::vector<Cell>& row = out.rows.emplace_back();
      if (!paths.empty()) row.push_back({advice::condition_words(condition)});
      row.push_back({each.name, each.rank <= CandidateRank::tied ? Paint::good : Paint::plain});
      row.push_back({each.cost ? value_text(record.goal.minimize, each.cost) : "not measured"});
      if (ranks_by_recovery(record)) row.push_back(idle_cell(record, each));
      for (const Requirement& limit : limits) row.push_back(limit_cell(record, each, limit));
      for (const advice::Harm& harm : harms) {
        const std::int64_t most = advice::worst_count(record, each, harm, seeds);
        row.push_back({most < 0 ? "-" : grouped(most), most > 0 ? Paint::warn : Paint::plain});
      }
      row.push_back(guarantees_cell(advice::promises_of(analysis, each)));
      row.push_back({std::string(to_name(each.rank))});
    }
  }
  return out;
}

std::string candidates_caption(const ComparisonRecord& record) {
  const std::size_t seeds = advice::shared_seeds(record);
  const std::string which =
      seeds == record.seeds ? "the worst seed"
      : seeds == 1          ? "the first seed, which all candidates ran"
                   : fmt::format("the worst of the {} seeds that all candidates ran", seeds);
  return costs_sentence(record.recommendations) + " Counts are those of " + which + "." +
         (stated_limits(record.goal).empty()
              ? ""
              : " A limit's column has the candidate's worst value.");
}

std::vector<std::string> why_sentences(const ComparisonRecord& record, bool once) {
  const Recommendations& all = record.recommendations;
  std::vector<std::string> out;
  TreeSet<std::string> explained;
  for (const Recommendation& condition : all.conditions) {
    for (const RankedCandidate& each : condition.candidates) {
      for (std::size_t i = 0; i < each.parts().size(); ++i) {
        const RankedCandidate& result = each.parts()[i];
        std::string why = defeat_evidence(record, result);
        if (why.empty() && !all.incidents.empty()) why = defeat_cause(record, condition, result);
        const bool is_told =
            once && !out.empty() && !defeat_cause(record, condition, result).empty();
        if (why.empty() || is_told || (!explained.insert(each.name).second && once)) continue;
        out.push_back(fmt::format("Why ({}{}): {}.", name_in_condition(condition, each),
                                  all.incidents.empty() ? "" : ", " + all.incidents[i], why));
      }
    }
  }
  return out;
}

Cell guarantees_cell(Promises status) {
  if (status == Promises::none) return {"none", Paint::dim};
  if (status == Promises::unchecked) return {"unchecked", Paint::warn};
  if (status == Promises::kept) return {"held", Paint::good};
  return {status == Promises::broken ? "VIOLATED" : "INVALID", Paint::bad};
}

std::vector<std::string> loser_sentences(const ComparisonRecord& record) {
  std::vector<advice::Group> conditions;
  for (const Recommendation& condition : record.recommendations.conditions) {
    std::string reasons = advice::tie_words(record.goal, condition);
    std::vector<advice::Group> losers;
    for (const RankedCandidate& each : condition.candidates) {
      const bool is_in_matrix = !each.incidents.empty() && each.rank == CandidateRank::disqualified;
      if (!each.defeat || is_in_matrix) continue;
      const std::string cause = defeat_cause(record, condition, each);
      std::string words = defeat_words(record.goal, each);
      if (!cause.empty())
        words = fmt::format(
            "{}{})", words.ends_with(')') ? words.substr(0, words.size() - 1) + "; " : words + " (",
            cause);
      advice::add_to_group(losers, words, each.name);
    }
    for (const auto& [reason, names] : losers)
      append_item(reasons, (names.size() > 1 ? "each of " : "") + join_words(names) + " " + reason,
                  "; ");
    if (!reasons.empty())
      advice::add_to_group(conditions, reasons, advice::condition_words(condition));
  }
  std::vector<std::string> out;
  for (const auto& [reasons, all] : conditions) {
    const std::string where = join(all, ", or with ");
    out.push_back(fmt::format("{}: {}.", where.empty() ? "Others" : "With " + where, reasons));
  }
  return out;
}

std::vector<std::string> advice_warnings(const ComparisonRecord& record) {
  std::vector<std::string> out;
  for (const Recommendation& condition : record.recommendations.conditions) {
    std::string reversal = advice::reversal_by_total(record, condition);
    if (out.empty() && !reversal.empty()) out.push_back(std::move(reversal));
  }
  for (std::string& halt : advice::halt_warnings(record)) out.push_back(std::move(halt));
  if (std::string harm = advice::later_harm(record); !harm.empty()) out.push_back(std::move(harm));
  if (!record.distortion.empty())
    out.push_back(fmt::format("The estimates may be far off, because at 1/{} scale {}.",
                              record.scale, record.distortion));
  for (const Recommendation& condition : record.recommendations.conditions) {
    for (const RankedCandidate& each : condition.candidates) {
      // The race confirms as many conditions of a strategy as it takes to settle the doubt.
      const bool is_confirmed =
          record.at_full_size(each.strategy, each.cell) != nullptr ||
          (record.stopped.empty() &&
           algo::count(record.confirmations, each.strategy, &Confirmation::strategy) != 0);
      if (each.doubt.empty() || is_confirmed) continue;
      std::string doubt = fmt::format("The rank of {} is uncertain, because at full size {}.",
                                      each.name, each.doubt);
      if (algo::count(out, doubt) == 0) out.push_back(std::move(doubt));
    }
  }
  std::vector<std::string> overloaded;
  std::string first;
  for (std::size_t s = 0; s < record.strategies.size(); ++s) {
    const auto runs = runs_of(record, s, {});
    const auto run =
        algo::find_if(runs, [](const auto& each) { return !each.details.missed_rate.empty(); });
    if (run == runs.end()) continue;
    if (overloaded.empty()) first = run->details.missed_rate;
    overloaded.push_back(record.strategies[s]);
  }
  if (!overloaded.empty())
    out.push_back(fmt::format("The clients fell behind with {}. For example, {}.",
                              join_words(overloaded), first));
  return out;
}

}  // namespace rejoin::reports
