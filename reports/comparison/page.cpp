// The document that the page of a comparison is given: page/src/data.ts says what it must be.
#include <algorithm>

#include "reports/comparison/json_parts.hpp"
#include "reports/comparison/words.hpp"

namespace rejoin::reports {

namespace {

using namespace comparison_json_parts;

std::string unit_of(const std::string& metric) {
  if (metric.ends_with("_ns")) return "ns";
  if (metric.ends_with("bytes")) return "bytes";
  for (const char* const unit : {"reads", "messages", "writes", "keys", "operations"}) {
    if (metric.ends_with(unit)) return unit;
  }
  return "";
}

Json points_json(const ComparisonRecord& record, const Analysis& analysis, std::size_t strategy) {
  Json out = Json::array();
  for (std::size_t cell = 0; cell < record.cells(); ++cell) {
    for (std::uint64_t i = 0; i < record.seeds; ++i) {
      const ComparedRun& run = record.run(strategy, cell, i);
      Json metrics = Json::object();
      for (const std::string& name : analysis.metrics) {
        const auto found = run.metrics.find(name);
        metrics[name] = found == run.metrics.end() ? Json() : number(found->second);
      }
      Json broken = Json::array();
      for (const BrokenInvariant& each : run.broken) {
        broken.push_back(each.invariant + (each.promised ? "!" : ""));
      }
      const std::uint64_t seed = record.first_seed + i;
      out.push_back({{"seed", seed},
                     {"cell", cell},
                     {"verdict", to_name(run.verdict)},
                     {"invalid", run.end == RunEnd::whole ? "" : run.says},
                     {"broken", std::move(broken)},
                     {"metrics", std::move(metrics)},
                     {"command", command_of(record, strategy, cell, seed) + " --open"}});
    }
  }
  return out;
}

// Only what is shown: a page has all of its runs besides.
Json outcome_json(const Outcome& outcome, const Analysis& analysis) {
  std::uint64_t invalid = 0;
  for (const auto& [end, runs] : outcome.failed) invalid += runs;
  Json broken = Json::array();
  for (const BrokenSummary& each : outcome.broken) {
    broken.push_back(
        {{"invariant", each.invariant}, {"runs", each.runs}, {"promised", each.promised}});
  }
  std::map<std::string, MetricSummary> metrics;
  for (const std::string& name : analysis.metrics) {
    const auto found = outcome.metrics.find(name);
    if (found != outcome.metrics.end()) metrics.insert(*found);
  }
  Json copies = Json::array();
  for (const std::uint64_t value : outcome.curve) {
    copies.push_back(static_cast<double>(value) / 1'000);
  }
  return {{"invalid", invalid},
          {"broken", std::move(broken)},
          {"front", outcome.front},
          {"promises", to_name(outcome.promises())},
          {"peak", outcome.peak},
          {"summary", summaries_json(metrics)},
          {"curve", {{"slot_ns", analysis.slot.count()}, {"copies", std::move(copies)}}}};
}

Json strategy_json(const ComparisonRecord& record, const Analysis& analysis, std::size_t at) {
  const StrategySummary& strategy = analysis.strategies[at];
  Json out = {{"name", strategy.name}};
  out["cells"] = Json::array();
  for (std::size_t cell = 0; cell < record.cells(); ++cell) {
    out["cells"].push_back(outcome_json(strategy.in(cell), analysis));
  }
  out["points"] = points_json(record, analysis, at);
  return out;
}

Json metric_json(const ComparisonRecord& record, const std::string& name) {
  const auto help = record.help.find(name);
  const Better better = better_of(name);
  return {{"name", name},
          {"words", metric_words(name)},
          {"better", better == Better::less   ? Json("less")
                     : better == Better::more ? Json("more")
                                              : Json()},
          {"help", help == record.help.end() ? "" : help->second},
          {"unit", unit_of(name)}};
}

Json thresholds_of(const Analysis& analysis) {
  Json out = Json::array();
  for (const ThresholdSummary& each : analysis.thresholds) {
    out.push_back({{"says", threshold_text(*each.threshold)},
                   {"metric", each.threshold->metric},
                   {"strategy", each.strategy},
                   {"cell", each.cell},
                   {"actual", number(each.actual)},
                   {"held", each.held}});
  }
  return out;
}

Json baseline_of(const ComparisonRecord& record, const Analysis& analysis) {
  if (!record.baseline) return {};
  Json figures = Json::array();
  for (const BaselineSummary& each : analysis.baseline) {
    const std::vector<std::string>& shown = analysis.metrics;
    if (std::find(shown.begin(), shown.end(), each.metric) == shown.end()) continue;
    figures.push_back({{"strategy", each.strategy},
                       {"metric", each.metric},
                       {"cell", each.cell},
                       {"before", number(each.before)},
                       {"after", number(each.after)},
                       {"difference", differs(each.difference)},
                       {"low", each.interval ? differs(each.interval->low) : Json()},
                       {"high", each.interval ? differs(each.interval->high) : Json()},
                       {"change", to_name(each.change)}});
  }
  return {{"name", record.baseline->name},
          {"commit", record.baseline->commit},
          {"lacks", analysis.baseline_lacks},
          {"notes", analysis.baseline_notes},
          {"figures", std::move(figures)}};
}

}  // namespace

std::string comparison_page(const ComparisonRecord& record, const Analysis& analysis) {
  Json strategies = Json::array();
  for (std::size_t s = 0; s < record.strategies.size(); ++s) {
    strategies.push_back(strategy_json(record, analysis, s));
  }
  Json metrics = Json::array();
  for (const std::string& name : analysis.metrics) metrics.push_back(metric_json(record, name));
  return dump({{"kind", "comparison"},
               {"rejoin", record.rejoin},
               {"scenario", record.scenario},
               {"file", record.file},
               {"about", record.about},
               {"verdict", analysis.failed ? "fail" : "pass"},
               {"reasons", reasons_of(record, analysis)},
               {"subject", record.subject},
               {"reference", record.strategies[record.reference]},
               {"first_seed", record.first_seed},
               {"seeds", record.seeds},
               {"seeds_asked", record.seeds_asked},
               {"stopped", record.stopped},
               {"vary", vary_json(record)},
               {"cells", cells_json(record)},
               {"strategies", std::move(strategies)},
               {"fits", fits_json(analysis)},
               {"metrics", std::move(metrics)},
               {"thresholds", thresholds_of(analysis)},
               {"baseline", baseline_of(record, analysis)}},
              -1);
}

}  // namespace rejoin::reports
