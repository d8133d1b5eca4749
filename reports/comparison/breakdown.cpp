#include "reports/comparison/breakdown.hpp"

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "reports/comparison/advice/limits.hpp"
#include "reports/comparison/candidate.hpp"
#include "reports/comparison/defeats.hpp"
#include "reports/comparison/parts.hpp"
#include "reports/comparison/words.hpp"

namespace rejoin::reports {

namespace {

// A cheap candidate must not look like a good one if it does not do the job.
Cell marked_name(const Recommendation& condition, const RankedCandidate& candidate) {
  const std::string name = name_in_condition(condition, candidate);
  return candidate.rank == CandidateRank::disqualified ? Cell{name + " (disqualified)", Paint::dim}
                                                       : Cell{name};
}

}  // namespace

std::string name_in_condition(const Recommendation& condition, const RankedCandidate& candidate) {
  return candidate.name + (condition.values.empty() ? "" : ", " + join(condition.values, "/"));
}

Cell idle_cell(const ComparisonRecord& record, const RankedCandidate& candidate) {
  MetricValues rates;
  for (const RankedCandidate& part : candidate.parts()) {
    if (const auto rate = typical_value(record, part, "idle_bytes_per_s")) rates.push_back(rate);
  }
  return {rates.empty() ? "-" : value_text("bytes", mean_of(rates)) + "/s", Paint::dim};
}

Table matrix_table(const ComparisonRecord& record) {
  const Recommendations& all = record.recommendations;
  if (all.incidents.empty()) return {};
  Table out{.columns = {{"candidate"}}};
  for (const std::string& name : all.incidents) out.columns.push_back({name});
  const std::vector<Requirement> limits = stated_limits(record.goal);
  for (const Requirement& limit : limits) out.columns.push_back(limit_column(limit));
  out.columns.push_back({record.goal.maximizes ? "value" : "cost", Align::right});
  if (ranks_by_recovery(record)) out.columns.push_back({"idle", Align::right});
  for (const Recommendation& condition : all.conditions) {
    for (const RankedCandidate& each : condition.candidates) {
      std::vector<Cell>& row = out.rows.emplace_back();
      row.push_back({name_in_condition(condition, each),
                     each.rank <= CandidateRank::tied ? Paint::good : Paint::plain});
      for (const RankedCandidate& result : each.incidents)
        row.push_back({harm_words(record, result), result.defeat ? Paint::warn : Paint::plain});
      for (const Requirement& limit : limits) row.push_back(limit_cell(record, each, limit));
      row.push_back({value_text(record.goal.minimize, each.cost),
                     each.rank == CandidateRank::disqualified ? Paint::dim : Paint::plain});
      if (ranks_by_recovery(record)) row.push_back(idle_cell(record, each));
    }
  }
  return out;
}

std::string matrix_caption(const ComparisonRecord& record) {
  return std::string("A cell shows the worst seed. A cost is the ") +
         (record.scale > 1 ? "estimated " : "") + "mean over the incidents.";
}

std::string harms_of(const ComparisonRecord& record, const RankedCandidate& candidate) {
  std::vector<std::string> harms;
  for (std::size_t i = 0; i < candidate.incidents.size(); ++i) {
    const RankedCandidate& result = candidate.incidents[i];
    if (result.defeat)
      harms.push_back(record.recommendations.incidents[i] + " (" + harm_words(record, result) +
                      ")");
  }
  return "fails in " + join_words(harms, "and");
}

Table ledger_table(const ComparisonRecord& record) {
  std::vector<std::pair<Cell, Ledger>> ledgers;
  for (const Recommendation& condition : record.recommendations.conditions) {
    for (const RankedCandidate& each : condition.candidates) {
      if (const auto ledger = ledger_of(record, each))
        ledgers.emplace_back(marked_name(condition, each), *ledger);
    }
  }
  const bool has_service =
      algo::any_of(ledgers, [](const auto& each) { return each.second.service != 0; });
  const auto parts =
      ranks_by_recovery(record)
          ? std::span<const LedgerPart>(kRecoveryParts)
          : std::span(kLedgerParts).first(std::size(kLedgerParts) - (has_service ? 0 : 1));
  Table out{.columns = {{"candidate"}}};
  for (const LedgerPart& part : parts) out.columns.push_back({part.title, Align::right});
  out.columns.push_back({"total", Align::right});
  for (const auto& [name, ledger] : ledgers) {
    std::vector<Cell>& row = out.rows.emplace_back(1, name);
    for (const LedgerPart& part : parts) row.push_back({value_text("bytes", ledger.*part.bytes)});
    row.push_back({value_text("bytes", ledger.total())});
  }
  return out;
}

std::string ledger_title(const ComparisonRecord& record) {
  return "Ledger of " + metric_words(ledger_metric(record));
}

std::string ledger_caveat(const ComparisonRecord& record) {
  std::vector<std::string> names;
  for (std::size_t s = 0; s < record.strategies.size(); ++s) {
    const auto hides = [](const ComparedRun& run) { return run.details.has_hidden_values; };
    if (algo::any_of(runs_of(record, s, {}), hides)) names.push_back(record.strategies[s]);
  }
  if (names.empty() || !ranks_by_recovery(record)) return {};
  return "Some values of " + join_words(names) +
         " were not seen in messages, which may be compressed or encrypted. They count as the "
         "rest.";
}

Table time_table(const ComparisonRecord& record) {
  Table out{.columns = {{"candidate"}}};
  for (const TimePart& part : kTimeParts) out.columns.push_back({part.name, Align::right});
  out.columns.push_back({"total", Align::right});
  const auto text = [](Duration time) { return value_text("converged_after_ns", time.count()); };
  for (const Recommendation& condition : record.recommendations.conditions) {
    for (const RankedCandidate& each : condition.candidates) {
      const std::optional<TimeSplit> split = typical_split(record, each);
      if (!split) continue;
      out.rows.push_back({marked_name(condition, each),
                          {split->has_detection ? text(split->detection) : "unknown"},
                          {text(split->waiting)},
                          {text(split->transfer)},
                          {text(split->total())}});
    }
  }
  return out;
}

std::string time_title(const ComparisonRecord& record) {
  return split_metric(record.goal) == "converged_after_ns" ? "Time to convergence"
                                                           : "Time to full redundancy";
}

std::vector<std::string> time_caveats(const ComparisonRecord& record) {
  const std::string metric = split_metric(record.goal);
  std::vector<std::string> partly;
  std::vector<std::string> unsplit;
  for (const Recommendation& condition : record.recommendations.conditions) {
    for (const RankedCandidate& each : condition.candidates) {
      const std::optional<TimeSplit> split = typical_split(record, each);
      const auto has_time = [&](const RankedCandidate& part) {
        return ranked_value(typical_run(record, part), metric).value_or(kNever) != kNever;
      };
      if (split ? split->has_detection : !algo::all_of(each.parts(), has_time)) continue;
      std::vector<std::string>& names = split ? partly : unsplit;
      if (algo::count(names, each.name) == 0) names.push_back(each.name);
    }
  }
  std::vector<std::string> out;
  if (!partly.empty())
    out.push_back("An external system does not show when it notices a fault, so the waiting of " +
                  join_words(partly) + " includes detection and comparisons.");
  if (!unsplit.empty())
    out.push_back("The recovery time of " + join_words(unsplit) +
                  " is not split, because the repaired values could not be followed in messages.");
  return out;
}

Table traffic_table(const ComparisonRecord& record) {
  const Recommendations& all = record.recommendations;
  std::vector<TrafficPart> parts(std::begin(kTrafficParts), std::end(kTrafficParts));
  parts.push_back({"total", "total_day_bytes"});
  if (metric_names(record).contains("cross_zone_day_bytes"))
    parts.insert(parts.end(),
                 {{"within zones", "same_zone_day_bytes"}, {"between", "cross_zone_day_bytes"}});
  Table out{.columns = {{"candidate"}}};
  for (const TrafficPart& part : parts) out.columns.push_back({part.name, Align::right});
  for (const Recommendation& condition : all.conditions) {
    for (const RankedCandidate& each : condition.candidates) {
      if (!typical_value(record, each, "total_day_bytes")) continue;
      std::vector<Cell>& row = out.rows.emplace_back();
      row.push_back(marked_name(condition, each));
      for (const TrafficPart& part : parts)
        row.push_back({value_text(part.metric, typical_value(record, each, part.metric))});
    }
  }
  return out;
}

}  // namespace rejoin::reports
