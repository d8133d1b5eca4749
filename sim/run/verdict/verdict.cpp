#include "sim/run/verdict/verdict.hpp"

#include <utility>

#include "model/algo.hpp"
#include "model/diagnosis_kinds.hpp"
#include "model/roles.hpp"
#include "model/system.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "model/unmet.hpp"
#include "sim/invariants/workload_checker.hpp"
#include "sim/run/verdict/effects.hpp"
#include "sim/run/verdict/expectations.hpp"
#include "sim/run/verdict/precedence.hpp"
#include "sim/system/system.hpp"

namespace rejoin::sim {

namespace {

bool reads(const Schedule& schedule) {
  return algo::any_of(schedule.timeline, [](const Step& step) {
    const auto* const workload = std::get_if<action::Workload>(&step.action);
    if (workload != nullptr) return workload->mix.contains(OperationKind::read);
    const auto* const operate = std::get_if<action::Operate>(&step.action);
    return operate != nullptr && operate->kind == OperationKind::read;
  });
}

// The default placement changes owners at once, which is not obvious from a stale quorum read.
void warn_of_rebalancing(const Schedule& schedule, RunRecord& record) {
  const auto moved = record.metrics.find("partitions_moved");
  if (moved == record.metrics.end() || moved->second == 0 || system_of(schedule)->stages_moves())
    return;
  const bool has_missed = algo::any_of(record.violations, [](const Violation& each) {
    return each.invariant == "no-stale-read" && !each.code.starts_with("direct-") && !each.expected;
  });
  if (!has_missed || schedule.cluster.nodes <= schedule.node.partitioning.replication) return;
  record.warn(
      {"immediate-rebalance",
       "partitions changed owners before their data was copied, so quorums need not overlap; "
       "`cluster.rebalance: staged` prevents that"});
}

// The same stale read of a key, or the loss of the write that the read missed.
bool is_expected_elsewhere(const Violation& violation, const Schedule& schedule,
                           const RunRecord& record) {
  return algo::any_of(record.violations, [&](const Violation& other) {
    const auto write = other.fields.find("write");
    return is_any_of(other.invariant, schedule.expect.violates) && other.key == violation.key &&
           (other.fields.contains("read") ||
            (write != other.fields.end() && violation.fields.contains("missed") &&
             write->second == violation.fields.at("missed")));
  });
}

// The excuses that depend on how the run ended, or on other violations.
const Excuse* late_excuse(const Violation& violation, const Schedule& schedule, End end,
                          const RunRecord& record) {
  if (violation.invariant == "programs-behave") return nullptr;
  if (input_error_of(record) != nullptr) return &excuse::kInputError;
  if (violation.is_final && !has_finished(end)) return &excuse::kRunCutShort;
  const InvariantSpec* const spec = Invariants::find(violation.invariant);
  if (spec == nullptr) return nullptr;
  const bool is_expected = is_any_of(violation.invariant, schedule.expect.violates);
  // Before any progress, nothing suggests that an expected violation would have gone away.
  if (violation.is_final && spec->liveness && !spec->traits.needs_no_recovery &&
      (end == End::recovering || (end == End::cut_short && !is_expected)))
    return &excuse::kStillRecovering;
  if (spec->traits.yields_to_expected && !is_expected &&
      !is_any_of(violation.invariant, schedule.check) &&
      is_expected_elsewhere(violation, schedule, record))
    return &excuse::kExpectedElsewhere;
  return nullptr;
}

void apply_late_excuses(const Schedule& schedule, End end, RunRecord& record) {
  std::vector<Violation> standing;
  for (const Violation& each : record.violations) {
    const Excuse* const excuse = late_excuse(each, schedule, end, record);
    (excuse == nullptr ? standing : record.excused).push_back(each);
    if (excuse == nullptr) continue;
    record.excused.back().excuse = excuse->code;
    count_excuse(excuse->code, 1, record);
    if (excuse == &excuse::kStillRecovering)
      record.scope.undecided.try_emplace(each.invariant, still_recovering(schedule));
  }
  record.violations = std::move(standing);
  const auto is_of_recovery = [](const Diagnosis& each) {
    return each.code == unmet::kCoreDown.code || each.code == unmet::kCoreRemoved.code ||
           each.code == unmet::kCoreUnrepaired.code;
  };
  if ((end == End::recovering || end == End::cut_short) &&
      algo::erase_if(record.diagnoses, is_of_recovery) != 0)
    record.scope.undecided.try_emplace("must-recover", still_recovering(schedule));
}

}  // namespace

std::vector<std::string> invariants_to_check(const Schedule& schedule, bool with_workloads) {
  const auto system = system_of(schedule);
  return invariants_to_check(schedule, *system, system->promises({}), with_workloads);
}

std::vector<std::string> invariants_to_check(const Schedule& schedule, const System& system,
                                             const std::vector<Promise>& promises,
                                             bool with_workloads) {
  TreeSet<std::string> names(schedule.check.begin(), schedule.check.end());
  if (schedule.limits.promises) {
    for (const Promise& promise : promises) {
      if (promise.unmet.empty()) names.insert(promise.invariant);
    }
  } else {
    algo::erase_if(names, [](const std::string& name) { return Invariants::find(name)->liveness; });
  }
  if (claims_repairs(schedule.cluster)) names.emplace("no-stale-read-after-repair");
  if (!names.empty() && reads(schedule)) names.emplace("answers-name-their-writes");
  for (std::string& name : system.always_checked()) names.insert(std::move(name));
  for (const WorkloadUse& use : workloads_of(schedule)) {
    if (with_workloads) names.emplace(use.workload->invariant);
  }
  return {names.begin(), names.end()};
}

std::vector<std::string> required_invariants(const Schedule& schedule) {
  std::vector<std::string> out = schedule.check;
  for (const WorkloadUse& use : workloads_of(schedule)) {
    const std::string_view name = use.workload->invariant;
    if (algo::count(out, name) == 0) out.emplace_back(name);
  }
  return out;
}

const Violation* input_error_of(const RunRecord& record) {
  const auto found = algo::find(record.violations, kInputError, &Violation::code);
  return found == record.violations.end() ? nullptr : &*found;
}

void credit_samples(RunRecord& record) {
  const bool has_none = algo::all_of(record.samples, [](auto& each) { return each.empty(); });
  if (has_none || record.reason.code != "nothing-checked") return;
  record.decide(Verdict::pass, {"measured", "measured; no invariant was checked"});
}

void count_excuse(std::string_view code, std::uint64_t uses, RunRecord& record) {
  VerdictScope::Gap& gap = record.scope.excused[std::string(code)];
  gap.code = code;
  const auto* const known = algo::find(excuse::kAll, code, &Excuse::code);
  gap.why = known == std::end(excuse::kAll) ? "a plugin gave this excuse" : (*known)->why;
  gap.count += uses;
}

void judge(const Schedule& schedule, End end, bool expectations, RunRecord& record) {
  if (end == End::aborted) {
    // The steps and the checks have seen only a part of the run.
    algo::erase_if(record.diagnoses, [](const Diagnosis& each) { return each.is_unmet(); });
    record.scope = {.excused = std::move(record.scope.excused)};
  }
  apply_input_errors(record);
  apply_late_excuses(schedule, end, record);
  if (input_error_of(record) == nullptr) {
    if (expectations) check_expectations(schedule, end, record);
    if (has_finished(end)) note_unfinished_steps(record);
    for (std::string& doubt : system_of(schedule)->doubts())
      record.warn({"doubtful-setting", std::move(doubt)});
    warn_of_rebalancing(schedule, record);
  }
  std::vector<std::string> vacuous;
  if (end != End::aborted) vacuous = apply_gaps(schedule.expect, record);
  RunFindings findings{
      .end = end,
      .violations = record.violations,
      .scope = record.scope,
      .gaps = std::move(vacuous),
      .vacuous = reasons_for_vacuity(schedule, record),
      .has_checked = !record.judged.empty() || (expectations && !schedule.expect.metrics.empty()),
      .may_be_vacuous = schedule.expect.nothing,
      .limits = schedule.limits,
      .expected = schedule.expect.violates};
  findings.unmet = record.unmet();
  Conclusion conclusion = decide(findings);
  if (conclusion.reason.code == "nothing-checked" && schedule.check.empty()) {
    conclusion.reason.says += ", because `check` lists none";
    if (!record.scope.withdrawn.empty())
      conclusion.reason.says += " and faults broke the conditions of the guarantees";
  }
  record.decide(conclusion.verdict, std::move(conclusion.reason));
}

}  // namespace rejoin::sim
