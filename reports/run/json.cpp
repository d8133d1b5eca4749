// The JSON report. Its shape is a promise to scripts: nothing in it is renamed.
// sim/manual/reference/output.md documents it.

#include <functional>

#include "model/check.hpp"
#include "model/release.hpp"
#include "model/text/cause_text.hpp"
#include "reports/cause/json.hpp"
#include "reports/diagram.hpp"
#include "reports/json.hpp"
#include "reports/run/aggregate.hpp"
#include "reports/run/measured_table.hpp"
#include "reports/run/outcomes.hpp"
#include "reports/run/report.hpp"
#include "reports/run/units.hpp"
#include "reports/scope.hpp"
#include "reports/terminal/page.hpp"

namespace rejoin::reports {

namespace {

Json violation_json(const RunRecord& record, const Violation& violation) {
  return with_diagram({{"invariant", violation.invariant},
                       {"at_ns", ns(violation.at)},
                       {"event", violation.event},
                       {"node", or_null(violation.node)},
                       {"key", or_null(violation.key)},
                       {"expected", violation.expected},
                       {"says", violation.says},
                       {"evidence", violation.evidence.texts()},
                       {"seed", record.seed},
                       {"code", violation.code},
                       {"fields", violation.fields}},
                      violation);
}

Json excused_json(const RunRecord& record, const Violation& violation) {
  Json out = violation_json(record, violation);
  out["excuse"] = violation.excuse;
  return out;
}

Json diagnosis_json(const RunRecord& record, const Diagnosis& diagnosis) {
  return {{"code", diagnosis.code},
          {"effect", to_name(effect_of(diagnosis.code))},
          {"fields", diagnosis.fields},
          {"says", diagnosis.says},
          {"seed", record.seed}};
}

Json transition_json(const RunRecord& record, const Transition& step) {
  Json nodes = Json::object();
  for (const NodeSnapshot& node : step.nodes) {
    nodes[to_name(node.node)] = {{"state", to_name(node.state)},
                                 {"keys", node.keys},
                                 {"stale_keys", node.stale_keys},
                                 {"missing_keys", node.missing_keys},
                                 {"leader", node.leader}};
    if (node.primary) nodes[to_name(node.node)]["primary"] = true;
  }
  return {{"at_ns", ns(step.at)},
          {"completed_ns", ns(step.completed)},
          {"label", step.label},
          {"what", step.what},
          {"nodes", std::move(nodes)},
          {"seed", record.seed},
          {"lost_writes", step.lost_writes},
          {"unavailable_writes", step.unavailable_writes}};
}

Json read_json(const RunRecord& record, const ReadRecord& read) {
  const Operation& op = read.operation;
  return {{"at_ns", ns(op.invoked)},
          {"key", op.key},
          {"via", or_null(op.via.is_none() ? op.served_by : op.via)},
          {"result", result_name(op)},
          {"stale", read.stale},
          {"at_non_owner", read.is_at_non_owner},
          {"returned_ns", or_null(op.returned)},
          {"value", op.result == ResultKind::value ? Json(op.value) : Json()},
          {"expected_value", or_null(read.expected_value)},
          {"why", or_null(read.why)},
          {"label", op.label},
          {"direct", op.direct},
          {"client", to_name(op.id.client)},
          {"seed", record.seed}};
}

Json fault_json(const RunRecord& record, const FaultRecord& fault) {
  Json out{{"label", fault.label},     {"fault", fault.fault},
           {"touched", fault.touched}, {"unit", plural_of(fault.unit)},
           {"did", fault.did},         {"of", plural_of(fault.of)},
           {"seed", record.seed}};
  if (!fault.unfinished.empty()) out["unfinished"] = fault.unfinished;
  return out;
}

Json metrics_json(const std::vector<RunRecord>& trials) {
  if (trials.size() == 1) return object_of(trials.front().metrics, or_null);
  return object_of(spreads(trials), [](const Spread& spread) {
    const auto known = [&spread](auto value) { return spread.count == 0 ? Json() : Json(value); };
    return Json{{"count", spread.count},      {"absent", spread.absent},
                {"mean", known(spread.mean)}, {"min", known(spread.min)},
                {"p50", known(spread.p50)},   {"p90", known(spread.p90)},
                {"p99", known(spread.p99)},   {"max", known(spread.max)}};
  });
}

Json measured_json(const MeasuredRow& row) {
  using Unit = Measurement::Unit;
  const double scale = row.unit == Unit::share || row.unit == Unit::number ? kSampleOne : 1;
  const auto number = [scale](std::optional<double> value) {
    return value ? Json(*value / scale) : Json();
  };
  return {{"name", row.name},
          {"statistic", row.target.statistic},
          {"unit", unit_name(row.unit)},
          {"samples", row.samples},
          {"value", number(row.value)},
          {"interval", row.interval ? array_of(*row.interval, number) : Json()},
          {"expected", number(row.target.value)},
          {"at_least", number(row.target.at_least)},
          {"at_most", number(row.target.at_most)},
          {"predicted", number(row.predicted)},
          {"met", row.miss.empty()}};
}

Json purposes_json(const std::array<std::uint64_t, kPurposeCount>& sums) {
  Json out = Json::object();
  for (std::size_t p = 0; p < kPurposeCount; ++p) {
    out[std::string(to_name(static_cast<Purpose>(p)))] = sums[p];
  }
  return out;
}

// Lists of several trials follow each other in order of seed; each item names its seed.
Json file_json(const std::vector<RunRecord>& trials) {
  CHECK_THAT(!trials.empty());
  const std::vector<const RunRecord*> ordered = in_seed_order(trials);
  const RunRecord& first = *ordered.front();
  const TrialSums sums = sums_of(trials);
  const auto all = [&ordered](auto list, const auto& convert) {
    Json items = Json::array();
    for (const RunRecord* trial : ordered) {
      for (const auto& item : std::invoke(list, trial)) items.push_back(convert(*trial, item));
    }
    return items;
  };
  const auto sentence = [](const RunRecord& /*trial*/, const Diagnosis& each) { return each.says; };
  Json out = {{"scenario", first.scenario},
              {"file", first.file},
              {"seed", first.seed},
              {"trials", trials.size()},
              {"verdict", to_name(worst_verdict(trials))},
              {"digest", to_hex(digest_of(trials))},
              {"virtual_ns", sums.virtual_ns},
              {"wall_ns", sums.wall_ns},
              {"events", sums.events},
              {"messages", sums.messages},
              {"bytes", sums.bytes}};
  out["violations"] = all(&RunRecord::violations, violation_json);
  out["excused"] = all(&RunRecord::excused, excused_json);
  out["unmet"] = all(&RunRecord::unmet, sentence);
  for (const std::string& miss : measured_misses(trials)) {
    if (trials.size() > 1) out["unmet"].push_back(miss);
  }
  out["simulation_version"] = kSimulationVersion;
  out["scope"] = ScopeReport{sums.judged, sums.scope, trials.size()}.json();
  out["judged"] = sums.judged;
  out["unjudged"] = sums.unjudged;
  out["injected"] = sums.injected;
  out["faults"] = all(&RunRecord::faults, fault_json);
  out["transitions"] = all(&RunRecord::transitions, transition_json);
  out["incidents"] = all(&RunRecord::incidents, transition_json);
  const RunRecord& featured = featured_trial(trials);
  out["causes"] = object_of(featured.cause_details, cause_text);
  for (const std::string& miss : measured_misses(trials)) {
    if (trials.size() > 1) out["causes"][miss] = measured_cause(trials, miss);
  }
  out["cause_details"] = object_of(featured.cause_details, cause_json);
  out["cause_seed"] = featured.seed;
  out["confirmed"] = Json::object();
  for (const auto& [name, cause] : featured.cause_details) {
    if (!cause.minimal_sets.empty()) out["confirmed"][name] = cause.minimal_sets;
  }
  out["reads"] = all(&RunRecord::reads, read_json);
  out["metrics"] = metrics_json(trials);
  out["unmeasured"] = featured.cost_details.unmeasured;
  out["warnings"] = all(&RunRecord::warnings, sentence);
  out["warning_details"] = all(&RunRecord::warnings, diagnosis_json);
  out["unmet_details"] = all(&RunRecord::unmet, diagnosis_json);
  if (const MeasuredTable* const table = measured_of(trials)) {
    out["measurements"] = array_of(table->rows, measured_json);
    out["published"] = table->source.empty()
                           ? Json()
                           : Json{{"source", table->source}, {"fitted", or_null(table->fitted)}};
    for (const std::string& warning : table->warnings) out["warnings"].push_back(warning);
  }
  // Of a single run: what its programs wrote last.
  if (trials.size() == 1 && !first.log.empty()) {
    out["log"] = array_of(first.log, [](const LogLine& line) {
      return Json{{"at_ns", ns(line.at)}, {"node", to_name(line.node)}, {"text", line.text}};
    });
  }
  out["runs"] = array_of(ordered, [](const RunRecord* trial) {
    return Json{{"seed", trial->seed},
                {"verdict", to_name(trial->verdict)},
                {"says", verdict_in_json(trial->reason.says)},
                {"code", trial->reason.code},
                {"fields", trial->reason.fields},
                {"digest", to_hex(trial->digest)}};
  });
  out["messages_by_purpose"] = purposes_json(sums.messages_by_purpose);
  out["bytes_by_purpose"] = purposes_json(sums.bytes_by_purpose);
  if (!first.system.empty()) {
    out["cluster"] = {{"nodes", first.nodes}, {"system", first.system}};
    return out;
  }
  out["cluster"] = {{"nodes", first.nodes},
                    {"partitions", first.partitions},
                    {"replication", first.replication},
                    {"profile", first.profile},
                    {"sync", first.sync},
                    {"versions", first.versions}};
  if (!first.replicate.empty()) out["cluster"]["replicate"] = first.replicate;
  return out;
}

}  // namespace

std::string json_report(const std::vector<RunRecord>& trials) {
  return report_json(file_json(trials));
}

std::string json_report_of_files(const std::vector<std::vector<RunRecord>>& files) {
  return report_json(array_of(files, file_json));
}

}  // namespace rejoin::reports
