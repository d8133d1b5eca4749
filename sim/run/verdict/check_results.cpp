#include "sim/run/verdict/check_results.hpp"

#include <string>

#include "model/algo.hpp"
#include "model/diagnosis_kinds.hpp"
#include "sim/run/verdict/verdict.hpp"
#include "sim/system/running_system.hpp"

namespace rejoin::sim {

namespace {

void omit_implicit_checks(const Schedule& schedule, RunRecord& record) {
  for (const InvariantSpec& spec : Invariants::all()) {
    if (!spec.traits.is_implicit || algo::count(schedule.check, spec.name) != 0 ||
        algo::count(record.violations, spec.name, &Violation::invariant) != 0)
      continue;
    record.judged.erase(std::string(spec.name));
    record.unjudged.erase(std::string(spec.name));
  }
}

// Most programs have no assertions, which matters only if the scenario asks for them.
void omit_unused_assertions(const Schedule& schedule, const RunningSystem& system,
                            RunRecord& record) {
  const std::string name = "assertions-hold";
  const Instruments* const audit = system.instruments();
  if (audit != nullptr && audit->assertions != 0 && record.judged.contains(name)) {
    record.judged[name] = audit->assertions;
    record.unjudged.erase(name);
  }
  if (algo::count(schedule.check, name) != 0 || record.judged[name] != 0) return;
  record.judged.erase(name);
  record.unjudged.erase(name);
}

}  // namespace

void record_violations(const Judges& judges, RunRecord& record) {
  record.violations = judges.violations();
  record.excused = judges.excused();
  for (const auto& [code, uses] : judges.excuses_used()) count_excuse(code, uses, record);
}

void order_violations(RunRecord& record) {
  if (algo::count(record.violations, "programs-behave", &Violation::invariant) != 0) {
    algo::stable_sort(record.violations, {}, &Violation::at);
  }
}

void record_workload_results(const Judges& judges, RunRecord& record) {
  for (const WorkloadChecker* const checker : judges.workloads()) {
    const history::Report& result = checker->result();
    for (const auto& [name, value] : result.metrics) record.metrics[name] = value;
    for (const std::string& note : result.notes) record.warn({"checker-note", note});
    if (result.partial.empty()) continue;
    record.warn(
        {"checked-in-part", "the history was checked only in part, because " + result.partial});
  }
}

void record_check_scope(const Judges& judges, RunRecord& record) {
  record.judged = judges.judged();
  record.unjudged = judges.unjudged();
  record.scope.undecided = judges.undecided();
  record.scope.bounds_ns = judges.bounds_ns();
}

void adjust_check_scope(const RunView& run, RunRecord& record) {
  omit_unused_assertions(run.schedule, *run.running, record);
  omit_implicit_checks(run.schedule, record);
}

}  // namespace rejoin::sim
