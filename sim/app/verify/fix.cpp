#include "sim/app/verify/fix.hpp"

#include "sim/app/guard.hpp"
#include "sim/explore/fuzz/reseeds.hpp"

namespace rejoin::app {

void check_saved_failure(const Job& job, RunRecord& record) {
  if (!sim::needs_fix_check(job.scenario, record)) return;
  sim::Workers workers({.count = 1},
                       sim::trial_work({.expectations = false, .dispatch = guarded_dispatch()}));
  const sim::FixCheck check = sim::check_fix(workers, job.scenario, job.schedule(record.seed), [] {
                                return false;
                              }).value();
  const Diagnosis result{check.first_failure ? "fails-when-reseeded" : "passes-when-reseeded",
                         to_text(check),
                         {{"runs", std::to_string(check.runs)},
                          {"failed_before", std::to_string(check.failed_before)},
                          {"failed_now", std::to_string(check.failed_now)}}};
  if (check.first_failure) {
    record.add_unmet(result);
    record.decide(Verdict::fail, result);
    return;
  }
  record.warnings.insert(record.warnings.begin(), result.says);
  record.diagnoses.push_back(result);
}

}  // namespace rejoin::app
