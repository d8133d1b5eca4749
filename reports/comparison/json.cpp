// The JSON of a comparison (sim/manual/reference/output.md documents it), and baselines.
#include <algorithm>
#include <nlohmann/json.hpp>

#include "model/json_depth.hpp"
#include "reports/comparison/comparison.hpp"
#include "reports/comparison/json_parts.hpp"
#include "reports/comparison/words.hpp"

namespace rejoin::reports {

namespace {

using Json = nlohmann::ordered_json;
using comparison_json_parts::cells_json;
using comparison_json_parts::differs;
using comparison_json_parts::dump;
using comparison_json_parts::fits_json;
using comparison_json_parts::number;
using comparison_json_parts::summaries_json;
using comparison_json_parts::vary_json;

Json metrics_json(const ComparedRun& run) {
  Json out = Json::object();
  for (const auto& [name, value] : run.metrics) out[name] = number(value);
  return out;
}

Json broken_json(const StrategySummary& strategy) {
  Json out = Json::array();
  for (const BrokenSummary& each : strategy.all.broken) {
    out.push_back({{"invariant", each.invariant},
                   {"runs", each.runs},
                   {"promised", each.promised},
                   {"first_seed", each.first_seed}});
  }
  return out;
}

Json runs_json(const ComparisonRecord& record, std::size_t strategy) {
  Json out = Json::array();
  for (std::size_t cell = 0; cell < record.cells(); ++cell) {
    for (std::uint64_t i = 0; i < record.seeds; ++i) {
      const ComparedRun& run = record.run(strategy, cell, i);
      const std::uint64_t seed = record.first_seed + i;
      Json broken = Json::array();
      for (const BrokenInvariant& each : run.broken) {
        broken.push_back({{"invariant", each.invariant}, {"promised", each.promised}});
      }
      Json lags = Json::array();
      for (const StepLag& lag : run.lags) {
        lags.push_back({{"label", lag.label}, {"copies", lag.copies}});
      }
      out.push_back({{"seed", seed},
                     {"cell", cell},
                     {"ended", run.end != RunEnd::died},
                     {"end", to_name(run.end)},
                     {"verdict", to_name(run.verdict)},
                     {"says", run.says},
                     {"digest", run.digest},
                     {"broken", std::move(broken)},
                     {"stale_copies", std::move(lags)},
                     {"metrics", metrics_json(run)},
                     {"command", command_of(record, strategy, cell, seed)}});
    }
  }
  return out;
}

Json strategies_json(const ComparisonRecord& record, const Analysis& analysis) {
  Json out = Json::array();
  for (std::size_t s = 0; s < record.strategies.size(); ++s) {
    const StrategySummary& strategy = analysis.strategies[s];
    Json cells = Json::array();
    Json fronts = Json::array();
    Json promises = Json::array();
    for (const Outcome& cell : strategy.cells) {
      cells.push_back(summaries_json(cell.metrics));
      fronts.push_back(cell.front);
      promises.push_back(to_name(cell.promises()));
    }
    const auto failed = [&strategy](RunEnd end) {
      const auto found = strategy.all.failed.find(end);
      return found == strategy.all.failed.end() ? 0 : found->second;
    };
    out.push_back({{"name", strategy.name},
                   {"front", strategy.all.front},
                   {"front_by_cell", std::move(fronts)},
                   {"promises", to_name(strategy.all.promises())},
                   {"promises_by_cell", std::move(promises)},
                   {"died", failed(RunEnd::died)},
                   {"unbounded", failed(RunEnd::unbounded)},
                   {"cut_short", failed(RunEnd::cut_short)},
                   {"vacuous", failed(RunEnd::vacuous)},
                   {"broken", broken_json(strategy)},
                   {"summary", summaries_json(strategy.all.metrics)},
                   {"cells", std::move(cells)},
                   {"runs", runs_json(record, s)}});
  }
  return out;
}

Json thresholds_json(const ComparisonRecord& record, const Analysis& analysis) {
  Json out = Json::array();
  for (const ThresholdSummary& each : analysis.thresholds) {
    out.push_back({{"metric", each.threshold->metric},
                   {"of", to_name(each.threshold->of)},
                   {"at_least", number(each.threshold->at_least)},
                   {"at_most", number(each.threshold->at_most)},
                   {"strategy", each.strategy},
                   {"cell", each.cell},
                   {"cell_name", record.name_of(each.cell)},
                   {"actual", number(each.actual)},
                   {"held", each.held}});
  }
  return out;
}

Json baseline_comparison_json(const ComparisonRecord& record, const Analysis& analysis) {
  if (!record.baseline) return {};
  Json figures = Json::array();
  for (const BaselineSummary& each : analysis.baseline) {
    figures.push_back({{"strategy", each.strategy},
                       {"metric", each.metric},
                       {"cell", each.cell},
                       {"before", number(each.before)},
                       {"after", number(each.after)},
                       {"pairs", each.pairs},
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

std::string comparison_json(const ComparisonRecord& record, const Analysis& analysis) {
  return dump({{"scenario", record.scenario},
               {"file", record.file},
               {"rejoin", record.rejoin},
               {"commit", record.commit},
               {"fingerprint", record.fingerprint},
               {"verdict", analysis.failed ? "fail" : "pass"},
               {"reasons", reasons_of(record, analysis)},
               {"reference", record.strategies[record.reference]},
               {"first_seed", record.first_seed},
               {"seeds", record.seeds},
               {"seeds_asked", record.seeds_asked},
               {"stopped", record.stopped},
               {"vary", vary_json(record)},
               {"cells", cells_json(record)},
               {"strategies", strategies_json(record, analysis)},
               {"fits", fits_json(analysis)},
               {"thresholds", thresholds_json(record, analysis)},
               {"baseline", baseline_comparison_json(record, analysis)}},
              1);
}

// ---- Baselines ---------------------------------------------------------------------------------

namespace {

constexpr int kBaselineFormat = 1;
// Raise it when a metric is measured differently. Files without the key have version 1.
constexpr int kMetricsVersion = 2;

}  // namespace

std::string baseline_json(const ComparisonRecord& record) {
  Json runs = Json::array();
  for (const ComparedRun& run : record.runs) {
    runs.push_back({{"ended", run.end == RunEnd::whole},
                    {"digest", run.digest},
                    {"metrics", metrics_json(run)}});
  }
  return dump({{"kind", "rejoin-baseline"},
               {"format", kBaselineFormat},
               {"metrics_version", kMetricsVersion},
               {"scenario", record.scenario},
               {"fingerprint", record.fingerprint},
               {"commit", record.commit},
               {"first_seed", record.first_seed},
               {"seeds", record.seeds},
               {"strategies", record.strategies},
               {"cells", cells_json(record)},
               {"runs", std::move(runs)}},
              1);
}

tl::expected<SavedBaseline, std::string> read_baseline(const std::string& text) {
  if (find_deep_json(text)) return tl::unexpected("is " + std::string(kJsonTooDeep));
  SavedBaseline out;
  try {
    const Json file = Json::parse(text);
    if (file.at("kind") != "rejoin-baseline") {
      return tl::unexpected(std::string("is no baseline of rejoin"));
    }
    if (file.at("format") != kBaselineFormat) {
      return tl::unexpected(std::string("is of another format; save it anew"));
    }
    ComparisonBaseline& baseline = out.baseline;
    baseline.older_metrics = file.value("metrics_version", 1) < kMetricsVersion;
    file.at("scenario").get_to(out.scenario);
    file.at("fingerprint").get_to(out.fingerprint);
    file.at("commit").get_to(baseline.commit);
    file.at("first_seed").get_to(baseline.first_seed);
    file.at("seeds").get_to(baseline.seeds);
    file.at("strategies").get_to(baseline.strategies);
    file.at("cells").get_to(baseline.cells);
    for (const Json& each : file.at("runs")) {
      ComparedRun& run = baseline.runs.emplace_back();
      run.end = each.at("ended").get<bool>() ? RunEnd::whole : RunEnd::died;
      each.at("digest").get_to(run.digest);
      for (const auto& [name, value] : each.at("metrics").items()) {
        std::optional<std::int64_t>& metric = run.metrics[name];
        if (!value.is_null()) metric = value.get<std::int64_t>();
      }
    }
    // Counts of a damaged file may be anything, so they are not multiplied.
    const std::size_t rows = baseline.strategies.size() * baseline.cells.size();
    if (rows == 0 || baseline.runs.size() % rows != 0 ||
        baseline.runs.size() / rows != baseline.seeds) {
      return tl::unexpected(std::string("is damaged: it does not have as many runs as it says"));
    }
  } catch (const Json::exception& error) {
    return tl::unexpected("is damaged: " + std::string(error.what()));
  }
  return out;
}

}  // namespace rejoin::reports
