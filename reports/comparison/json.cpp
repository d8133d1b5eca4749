// A comparison as JSON: for scripts, for its page (page/src/data.ts), and as a saved baseline.
//
// A value that was never reached is null. A difference in which only one side has a value is "inf"
// or "-inf", because JSON has no infinite numbers.

#include "reports/json.hpp"
#include "model/algo.hpp"
#include "model/json_depth.hpp"
#include "model/records/metrics.hpp"
#include "model/tree_map.hpp"
#include "reports/comparison/advice/advice.hpp"
#include "reports/comparison/advice/caveats.hpp"
#include "reports/comparison/advice/caveats_json.hpp"
#include "reports/comparison/advice/limits.hpp"
#include "reports/comparison/advice/risk.hpp"
#include "reports/comparison/advice/settings.hpp"
#include "reports/comparison/breakdown.hpp"
#include "reports/comparison/candidate.hpp"
#include "reports/comparison/defeats.hpp"
#include "reports/comparison/omissions.hpp"
#include "reports/comparison/parts.hpp"
#include "reports/comparison/reasons_json.hpp"
#include "reports/comparison/reruns.hpp"
#include "reports/comparison/words.hpp"
#include "reports/run/units.hpp"
#include "reports/scope.hpp"

namespace rejoin::reports {

namespace comparison_documents {
namespace {

// The page gets only the metrics that it shows.
enum class Reader : std::uint8_t { script, page };

Json number(const std::optional<std::int64_t>& value) {
  return value && *value != kNever ? Json(*value) : Json();
}

Json differs(const std::optional<std::int64_t>& difference) {
  if (difference == kNever) return "inf";
  if (difference == -kNever) return "-inf";
  return number(difference);
}

Json summary_json(const MetricSummary& summary) {
  const auto& interval = summary.interval;
  return {{"n", summary.n - summary.never},
          {"absent", summary.never},
          {"median", number(summary.median)},
          {"p10", number(summary.p10)},
          {"p90", number(summary.p90)},
          {"p99", number(summary.p99)},
          {"pairs", summary.pairs},
          {"difference", differs(summary.difference)},
          {"low", interval ? differs(interval->low) : Json()},
          {"high", interval ? differs(interval->high) : Json()},
          {"same", summary.difference && summary.same()},
          {"inconclusive", summary.inconclusive()}};
}

Json path_json(const VariedPath& each) {
  return {{"path", each.path}, {"values", each.values}, {"sizes", array_of(each.sizes, or_null)}};
}

Json fit_json(const FitSummary& each) {
  Json out = {{"strategy", each.strategy}, {"metric", each.metric}, {"path", each.path}};
  if (!each.fit) {
    out["refused"] = each.fit.error();
    return out;
  }
  out.update({{"exponent", each.fit->exponent},
              {"low", each.fit->low},
              {"high", each.fit->high},
              {"off", each.fit->off},
              {"left_out", each.fit->left_out}});
  return out;
}

Json cells_json(const ComparisonRecord& record) {
  Json out = Json::array();
  for (std::size_t cell = 0; cell < record.cells(); ++cell) out.push_back(record.name_of(cell));
  return out;
}

Json broken_json(const BrokenSummary& each) {
  return {{"invariant", each.invariant},
          {"runs", each.runs},
          {"promised", each.promised},
          {"first_seed", each.first_seed}};
}

Json run_json(const ComparisonRecord& record, std::size_t strategy, const RunPosition& at) {
  const auto broken = [](const BrokenInvariant& each) {
    return Json{{"invariant", each.invariant}, {"promised", each.promised}};
  };
  const auto lag = [](const StepLag& each) {
    return Json{{"label", each.label}, {"copies", each.copies}};
  };
  return {{"seed", at.seed},
          {"cell", at.cell},
          {"ended", at.run.end != RunEnd::died},
          {"end", to_name(at.run.end)},
          {"verdict", to_name(at.run.verdict)},
          {"says", verdict_in_json(at.run.says)},
          {"digest", at.run.digest},
          {"broken", array_of(at.run.broken, broken)},
          {"halted", at.run.details.halted},
          {"stale_copies", array_of(at.run.lags, lag)},
          {"metrics", object_of(at.run.metrics, number)},
          {"times", object_of(at.run.time_splits, time_json)},
          {"command", command_of(record, strategy, at.cell, at.seed)}};
}

Json strategy_json(const ComparisonRecord& record, const Analysis& analysis, std::size_t s) {
  const StrategySummary& strategy = analysis.strategies[s];
  const auto failed = [&all = strategy.all.failed](RunEnd end) {
    return all.contains(end) ? all.at(end) : 0;
  };
  const auto promises = [](const Outcome& cell) { return to_name(cell.promises()); };
  const auto summaries = [](const Outcome& cell) { return object_of(cell.metrics, summary_json); };
  const auto run = [&](const RunPosition& at) { return run_json(record, s, at); };
  Json requests = Json::array();
  for (std::size_t cell = 0; cell < record.cells(); ++cell)
    requests.push_back(requests_json(requests_in(record, s, cell)));
  return {{"name", strategy.name},
          {"front", strategy.all.front},
          {"front_by_cell", array_of(strategy.cells, &Outcome::front)},
          {"promises", promises(strategy.all)},
          {"promises_by_cell", array_of(strategy.cells, promises)},
          {"requests_by_cell", std::move(requests)},
          {"died", failed(RunEnd::died)},
          {"unbounded", failed(RunEnd::unbounded)},
          {"cut_short", failed(RunEnd::cut_short)},
          {"vacuous", failed(RunEnd::vacuous)},
          {"unknown", failed(RunEnd::unknown)},
          {"broken", array_of(strategy.all.broken, broken_json)},
          {"summary", summaries(strategy.all)},
          {"cells", array_of(strategy.cells, summaries)},
          {"runs", array_of(positions_of(record, s), run)}};
}

Json page_metric(const ComparisonRecord& record, const std::string& name) {
  const auto help = record.help.find(name);
  const Better better = better_of(name);
  return {{"name", name},
          {"words", metric_words(name)},
          {"better", better == Better::less   ? Json("less")
                     : better == Better::more ? Json("more")
                                              : Json()},
          {"help", help == record.help.end() ? "" : help->second},
          {"unit", unit_name(unit_of(name))}};
}

Json page_outcome(const Outcome& outcome, const Analysis& analysis) {
  std::uint64_t invalid = 0;
  for (const auto& [end, runs] : outcome.failed) invalid += runs;
  TreeMap<std::string, MetricSummary> metrics = outcome.metrics;
  algo::erase_if(metrics, [&](const auto& each) { return !analysis.shows(each.first); });
  const Json copies =
      array_of(outcome.fine_curve, [](auto value) { return static_cast<double>(value) / 1'000; });
  return {{"invalid", invalid},
          {"seeds", outcome.runs},
          {"broken", array_of(outcome.broken, broken_json)},
          {"front", outcome.front},
          {"promises", to_name(outcome.promises())},
          {"peak", outcome.peak},
          {"summary", object_of(metrics, summary_json)},
          {"curve", {{"slot_ns", outcome.fine_slot.count()}, {"copies", copies}}}};
}

Json page_strategy(const ComparisonRecord& record, const Analysis& analysis, std::size_t s) {
  Json cells = Json::array();
  for (std::size_t cell = 0; cell < record.cells(); ++cell) {
    cells.push_back(page_outcome(analysis.strategies[s].in(cell), analysis));
  }
  const auto broken = [](const auto& each) { return each.invariant + (each.promised ? "!" : ""); };
  const Json points = array_of(positions_of(record, s), [&](const RunPosition& at) {
    Json metrics = Json::object();
    for (const auto& name : analysis.metrics) metrics[name] = number(metric_of(at.run, name));
    return Json{{"seed", at.seed},
                {"cell", at.cell},
                {"verdict", to_name(at.run.verdict)},
                {"invalid", at.run.end == RunEnd::whole ? "" : at.run.says},
                {"broken", array_of(at.run.broken, broken)},
                {"metrics", std::move(metrics)},
                {"command", command_of(record, s, at.cell, at.seed) + " --open"}};
  });
  return {{"name", record.strategies[s]}, {"cells", cells}, {"points", points}};
}

Json thresholds_json(const ComparisonRecord& record, const Analysis& analysis, Reader reader) {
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
    if (reader == Reader::page) out.back()["says"] = threshold_text(*each.threshold);
  }
  return out;
}

Json changes_json(const ComparisonRecord& record, const Analysis& analysis, Reader reader) {
  if (!record.baseline) return {};
  Json figures = Json::array();
  for (const BaselineSummary& each : analysis.baseline) {
    if (reader == Reader::page && !analysis.shows(each.metric)) continue;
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

Json goal_json(const Goal& goal) {
  const auto requirement = [](const Requirement& each) {
    return Json{{"metric", each.metric},
                {"at_least", number(each.at_least)},
                {"at_most", number(each.at_most)}};
  };
  return {{"minimize", goal.maximizes ? Json() : Json(goal.minimize)},
          {"maximize", goal.maximizes ? Json(goal.minimize) : Json()},
          {"tolerate", goal.tolerate},
          {"require", array_of(goal.require, requirement)}};
}

Json ledger_json(const std::optional<Ledger>& ledger) {
  if (!ledger) return {};
  Json out = Json::object();
  for (const LedgerPart& part : kLedgerParts) out[part.key] = (*ledger).*part.bytes;
  return out;
}

std::string cause_of(const ComparisonRecord& record, const Recommendation& condition,
                     const RankedCandidate& candidate) {
  const std::string clause = defeat_cause(record, condition, candidate);
  return clause.empty() ? defeat_evidence(record, candidate) : clause;
}

// Returns the index of the first seed that has the result shown in the cell.
std::uint64_t shown_seed(const ComparisonRecord& record, const RankedCandidate& result) {
  if (result.defeat) return result.defeat->witness;
  const auto runs = runs_of(record, result.strategy, result.cell);
  const auto halted = algo::find_if(runs, lacks_halted_copy);
  return halted == runs.end() ? 0 : static_cast<std::uint64_t>(halted - runs.begin());
}

Json incidents_json(const ComparisonRecord& record, const Recommendation& condition,
                    const RankedCandidate& candidate) {
  Json out = Json::array();
  for (const RankedCandidate& each : candidate.incidents) {
    const std::uint64_t seed = record.first_seed + shown_seed(record, each);
    const std::string phase = each.defeat ? phase_flag(*each.defeat, witness_of(record, each)) : "";
    out.push_back({{"name", record.recommendations.incidents[out.size()]},
                   {"cell", each.cell},
                   {"result", harm_words(record, each)},
                   {"reason", each.defeat ? Json(to_name(each.defeat->kind)) : Json()},
                   {"cause", cause_of(record, condition, each)},
                   {"evidence", defeat_evidence(record, each)},
                   {"cost", number(each.cost)},
                   {"ledger", ledger_json(ledger_of(record, each))},
                   {"time", time_json(typical_split(record, each))},
                   {"command", command_of(record, each.strategy, each.cell, seed) + phase}});
  }
  return out;
}

// Null unless it is one of the file's candidates.
Json settings_json(const ComparisonRecord& record, const RankedCandidate& candidate) {
  if (record.candidate_settings.empty()) return {};
  Json out = Json::object();
  for (const auto& [path, value] : record.candidate_settings[candidate.strategy]) out[path] = value;
  return out;
}

Json worst_values_json(const ComparisonRecord& record, const RankedCandidate& candidate) {
  Json out = Json::object();
  for (const Requirement& limit : record.goal.require)
    out[limit.metric] = number(worst_value(record, candidate, limit));
  return out;
}

Json recommendations_json(const ComparisonRecord& record, const Recommendations& all) {
  const auto name = [](const RankedCandidate* each) {
    return each == nullptr ? Json() : Json(each->name);
  };
  const auto candidate = [&record](const Recommendation& condition, const RankedCandidate& each) {
    return Json{{"name", each.name},
                {"strategy", record.strategies[each.strategy]},
                {"cell", each.cell},
                {"rank", to_name(each.rank)},
                {"cost", number(each.cost)},
                {"low", each.interval ? number(each.interval->low) : Json()},
                {"high", each.interval ? number(each.interval->high) : Json()},
                {"why", defeat_words(record.goal, each)},
                {"reason", each.defeat ? Json(to_name(each.defeat->kind)) : Json()},
                {"cause", cause_of(record, condition, each)},
                {"evidence", defeat_evidence(record, each)},
                {"ledger", ledger_json(ledger_of(record, each))},
                {"time", time_json(typical_split(record, each))},
                {"bottlenecks", bottlenecks_json(record, each)},
                {"rematch", rematch_json(record, each)},
                {"incidents", incidents_json(record, condition, each)},
                {"settings", settings_json(record, each)},
                {"worst", worst_values_json(record, each)},
                {"seeds", each.seeds},
                {"is_estimate", record.scale > 1},
                {"doubt", each.doubt},
                {"full_size_cost", number(each.full_size_cost)}};
  };
  return array_of(all.conditions, [&](const Recommendation& each) {
    Json condition = Json::object();
    for (std::size_t i = 0; i < all.paths.size(); ++i) condition[all.paths[i]] = each.values[i];
    return Json{
        {"condition", std::move(condition)},
        {"best", name(each.best())},
        {"winners", each.winners()},
        {"risk", or_null(risk_in(record, static_cast<std::size_t>(&each - all.conditions.data())))},
        {"closest",
         name(each.best() != nullptr || all.incidents.empty() ? nullptr : each.candidates.data())},
        {"runner_up", name(each.runner_up())},
        {"candidates", array_of(each.candidates,
                                [&](const RankedCandidate& one) { return candidate(each, one); })}};
  });
}

// For each condition, the parts of each candidate's daily traffic.
Json page_traffic(const ComparisonRecord& record) {
  return array_of(record.recommendations.conditions, [&record](const Recommendation& condition) {
    Json bars = Json::array();
    for (const RankedCandidate& each : condition.candidates) {
      const auto total = typical_value(record, each, "total_day_bytes");
      if (!total) continue;
      Json bar = {{"name", each.name},
                  {"disqualified", each.rank == CandidateRank::disqualified},
                  {"total", *total},
                  {"cross_zone", number(typical_value(record, each, "cross_zone_day_bytes"))}};
      for (const TrafficPart& part : kTrafficParts)
        bar[part.name] = number(typical_value(record, each, part.metric));
      bars.push_back(std::move(bar));
    }
    return Json{{"condition", join(condition.values, "/")}, {"bars", std::move(bars)}};
  });
}

// Null unless the file asks a question.
Json page_question(const ComparisonRecord& record, const Analysis& analysis) {
  const Recommendations& all = record.recommendations;
  if (!record.goal.is_asked) return {};
  const Table table = advice_table(record);
  const Table candidates = candidates_table(record, analysis, all.conditions);
  const auto texts = [](const std::vector<Cell>& row) { return array_of(row, &Cell::text); };
  std::vector<std::vector<std::size_t>> disqualified(record.strategies.size());
  for (const Recommendation& condition : all.conditions) {
    for (const RankedCandidate& each : condition.candidates) {
      if (each.rank != CandidateRank::disqualified) continue;
      for (const RankedCandidate& part : each.parts())
        disqualified[each.strategy].push_back(part.cell);
    }
  }
  std::vector<std::string> warnings = advice_warnings(record);
  for (std::string& each : unmeasured_sentences(record)) warnings.push_back(std::move(each));
  if (std::string caveat = ledger_caveat(record); !caveat.empty())
    warnings.push_back(std::move(caveat));
  std::vector<std::string> reasons = settings_sentences(record);
  for (const auto& more :
       {loser_sentences(record), rematch_sentences(record), hazard_sentences(record),
        shared_hazard_sentences(record), assumption_sentences(record)})
    reasons.insert(reasons.end(), more.begin(), more.end());
  for (const NextCommand& each : risk_commands(record))
    reasons.push_back(each.purpose + " Run: " + each.command);
  return {{"goal", goal_sentence(record.goal)},
          {"answer", advice_sentence(record)},
          {"heads", array_of(table.columns, &Table::Column::title)},
          {"rows", array_of(table.rows, texts)},
          {"costs", costs_sentence(all)},
          {"scale", record.scale},
          {"raced", record.is_raced},
          {"losers", reasons},
          {"candidates",
           {{"heads", array_of(candidates.columns, &Table::Column::title)},
            {"rows", array_of(candidates.rows, texts)},
            {"caption", candidates_caption(record)}}},
          {"ranking", recommendations_json(record, all)},
          {"limits", goal_json(record.goal)["require"]},
          {"metric", record.goal.minimize},
          {"matrix_caption", matrix_caption(record)},
          {"ledger_title", ledger_title(record)},
          {"time_title", time_title(record)},
          {"time_caveats", time_caveats(record)},
          {"whys", why_sentences(record, /*once=*/false)},
          {"warnings", warnings},
          {"traffic", page_traffic(record)},
          {"path_words",
           array_of(record.vary, [](const VariedPath& each) { return condition_name(each.path); })},
          {"disqualified", disqualified},
          {"strategy_words", record.strategy_words},
          {"incident_words", record.incident_words},
          {"settings", record.settings},
          {"command", compare_command(record)}};
}

Json document(const ComparisonRecord& record, const Analysis& analysis, Reader reader) {
  const bool page = reader == Reader::page;
  Json strategies = Json::array();
  for (std::size_t s = 0; s < record.strategies.size(); ++s) {
    strategies.push_back((page ? page_strategy : strategy_json)(record, analysis, s));
  }
  const auto reason = [page](const FailureReason& each) { return page ? each.text : each.in_json; };
  return {{"scenario", record.scenario},
          {"file", record.file},
          {"rejoin", record.rejoin},
          {"commit", record.commit},
          {"fingerprint", record.fingerprint},
          {"verdict", verdict_of(record, analysis)},
          {"simulation_version", kSimulationVersion},
          {"reasons", array_of(reasons_of(record, analysis), reason)},
          {"not_exercised", comparison_omissions(record)},
          {"reference", record.strategies[record.reference]},
          {"first_seed", record.first_seed},
          {"seeds", record.seeds},
          {"seeds_asked", record.seeds_asked},
          {"stopped", record.stopped},
          {"vary", array_of(record.vary, path_json)},
          {"cells", cells_json(record)},
          {"strategies", std::move(strategies)},
          {"fits", array_of(analysis.fits, fit_json)},
          {"thresholds", thresholds_json(record, analysis, reader)},
          {"baseline", changes_json(record, analysis, reader)}};
}

constexpr int kBaselineFormat = 1;

}  // namespace
}  // namespace comparison_documents
namespace docs = comparison_documents;

std::string comparison_json(const ComparisonRecord& record, const Analysis& analysis) {
  Json out = docs::document(record, analysis, docs::Reader::script);
  const Recommendations& all = analysis.recommendations;
  out["scale"] = record.scale;
  out["goal"] = all.conditions.empty() ? Json() : docs::goal_json(record.goal);
  out["ledger_metric"] = ledger_metric(record);
  out["time_metric"] = split_metric(record.goal);
  out["reruns"] = {{"runs", record.reruns.runs},
                   {"skipped_candidates", record.reruns.skipped_candidates}};
  out["unmeasured"] = unmeasured_sentences(record);
  out["recommendations"] = docs::recommendations_json(record, all);
  out["caveats"] = caveats_json(record);
  return report_json(std::move(out), 1);
}

std::string comparison_page(const ComparisonRecord& record, const Analysis& analysis) {
  const auto metric = [&](const std::string& name) { return docs::page_metric(record, name); };
  Json out = docs::document(record, analysis, docs::Reader::page);
  out.update({{"kind", "comparison"},
              {"about", record.about},
              {"subject", record.subject},
              {"question", docs::page_question(record, analysis)},
              {"metrics", array_of(analysis.metrics, metric)}});
  for (const MetricSpec& spec : metric_specs()) out["units"][spec.name] = unit_name(spec.unit);
  for (const auto& strategy : analysis.strategies) add_units(out, strategy.all.metrics);
  return dumped(out) + "\n";
}

namespace baseline_file {
namespace {

// Increases when the definition of a metric is corrected.
constexpr int kMetricsVersion = 4;

// Reads the keys that older files lack, and works out which metrics have been corrected since.
void read_versions(const Json& file, SavedBaseline& out) {
  out.settings_fingerprint = file.value("settings_fingerprint", "");
  const int simulation = out.baseline.simulation_version = file.value("simulation_version", 1);
  const int metrics = file.value("metrics_version", 1);
  const auto add_if = [&out](bool is_outdated, std::initializer_list<const char*> names) {
    std::vector<std::string>& all = out.baseline.outdated_metrics;
    if (is_outdated) all.insert(all.end(), names.begin(), names.end());
  };
  add_if(metrics < 2, {"converged_after_ns"});
  add_if(metrics < 2 || simulation < 9, {"min_copies"});
  add_if(simulation < 9, {"conflicts_lost", "lost_writes", "missing_keys", "missing_reads",
                          "phantom_reads", "stale_reads"});
  add_if(simulation < 15, {"resurrections"});
  add_if(metrics < 3,
         {"operations_per_s", "redundant_after_ns", "repair_latency_p99_ns", "unavailable_ns"});
  add_if(metrics < 4, {"disk_read_bytes", "full_copies"});
}

}  // namespace
}  // namespace baseline_file

std::string baseline_json(const ComparisonRecord& record, const std::string& settings_fingerprint) {
  Json runs = array_of(record.runs, [](const ComparedRun& run) {
    return Json{{"ended", run.end == RunEnd::whole},
                {"digest", run.digest},
                {"metrics", object_of(run.metrics, docs::number)}};
  });
  const Json out = {{"kind", "rejoin-baseline"},
                    {"format", docs::kBaselineFormat},
                    {"metrics_version", baseline_file::kMetricsVersion},
                    {"simulation_version", kSimulationVersion},
                    {"scenario", record.scenario},
                    {"fingerprint", record.fingerprint},
                    {"settings_fingerprint", settings_fingerprint},
                    {"commit", record.commit},
                    {"first_seed", record.first_seed},
                    {"seeds", record.seeds},
                    {"strategies", record.strategies},
                    {"cells", docs::cells_json(record)},
                    {"runs", std::move(runs)}};
  return dumped(out, 1) + "\n";
}

tl::expected<SavedBaseline, std::string> read_baseline(const std::string& text) {
  if (find_deep_json(text)) return tl::unexpected("is " + std::string(kJsonTooDeep));
  SavedBaseline out;
  try {
    const Json file = Json::parse(text);
    if (file.at("kind") != "rejoin-baseline") {
      return tl::unexpected(std::string("is not a rejoin baseline"));
    }
    if (file.at("format") != docs::kBaselineFormat) {
      return tl::unexpected(std::string("has an unsupported format; save it again"));
    }
    baseline_file::read_versions(file, out);
    ComparisonBaseline& baseline = out.baseline;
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
      return tl::unexpected(std::string("is damaged: it has the wrong number of runs"));
    }
  } catch (const Json::exception& error) {
    return tl::unexpected("is damaged: " + std::string(error.what()));
  }
  return out;
}

}  // namespace rejoin::reports
