#include "sim/app/verify/bisect.hpp"

#include <algorithm>
#include <optional>

#include "reports/run/aggregate.hpp"
#include "reports/run/measured_table.hpp"
#include "sim/app/cli/terminal.hpp"
#include "sim/app/guard.hpp"
#include "sim/explore/fuzz/found.hpp"
#include "sim/explore/fuzz/reseeds.hpp"
#include "sim/explore/trial.hpp"

namespace rejoin::app {

namespace {

struct Judged {
  ExitStatus status{};
  std::string why;
};

bool is_inconclusive(const sim::Trial& trial) {
  return trial.verdict == Verdict::vacuous || trial.verdict == Verdict::unknown ||
         trial.breaks("no-schedule") || trial.breaks("step-never-fired") ||
         trial.breaks("unbounded");
}

Judged judged_by_found(const sim::Trial& trial, const sim::Found& found) {
  const std::vector<sim::Signature> shown = trial.findings();
  if (const sim::Signature* const own = found.among(shown))
    return {ExitStatus::not_as_expected, "reproduces " + to_slug(*own)};
  if (is_inconclusive(trial)) return {ExitStatus::not_judged, trial.says};
  // The same bug may break the invariant with another code at another commit.
  if (trial.breaks(found.broke))
    return {ExitStatus::not_judged, "violates " + found.broke + " in a different way"};
  const std::string other =
      trial.failed() ? ", but fails with " + trial.signatures.front().what : "";
  return {ExitStatus::as_expected, "does not reproduce " + found.slug + other};
}

Judged judged_by_verdict(const sim::Trial& trial, bool died) {
  // Whose fault it is that a program dies, a scenario that expects nothing of the kind cannot say.
  if (died || is_inconclusive(trial)) return {ExitStatus::not_judged, trial.says};
  return {trial.failed() ? ExitStatus::not_as_expected : ExitStatus::as_expected, trial.says};
}

// Bad is bad, whatever else there is; what cannot be judged is not good.
ExitStatus worse(ExitStatus one, ExitStatus other) {
  for (const ExitStatus status : {ExitStatus::not_as_expected, ExitStatus::not_judged}) {
    if (one == status || other == status) return status;
  }
  return ExitStatus::as_expected;
}

bool is_measured(const Job& job) {
  return !job.scenario.measurements().all.empty() && !job.scenario.has("found");
}

std::string_view word_of(ExitStatus status) {
  if (status == ExitStatus::as_expected) return "good";
  return status == ExitStatus::not_as_expected ? "bad" : "skip";
}

}  // namespace

BisectVerdict judge_for_bisect(const std::vector<Job>& jobs, const Selection& selection) {
  sim::Workers worker({.count = 1}, sim::trial_work({.expectations = selection.expectations,
                                                     .dispatch = guarded_dispatch()}));
  BisectVerdict out{.status = ExitStatus::as_expected, .died = false, .says = {}};
  for (const Job& job : jobs) {
    const sim::Found found = sim::found_of(job.scenario);
    for (std::uint32_t i = 0; i < job.trials; ++i) {
      const std::uint64_t seed = job.first_seed + i;
      const auto answer = sim::ask(worker, sim::task_of_schedule(job.schedule(seed)));
      if (!answer) return {ExitStatus::own_failure, true, "cannot start a process for the runs\n"};
      const sim::Trial trial = sim::trial_of(seed, *answer);
      out.died = out.died || answer->death.has_value();
      if (is_measured(job) && !answer->death) continue;
      Judged judged = found.slug.empty() ? judged_by_verdict(trial, answer->death.has_value())
                                         : judged_by_found(trial, found);
      // Another commit has other timing.
      if (!found.slug.empty() && judged.status == ExitStatus::as_expected && !selection.seed) {
        const auto check = sim::check_fix(worker, job.scenario, job.schedule(seed),
                                          {trial.events, is_interrupted});
        if (check) judged.why = to_text(*check);
        if (check && check->first_failure) judged.status = ExitStatus::not_as_expected;
        if (check && check->is_inconclusive()) judged.status = ExitStatus::not_judged;
      }
      out.status = worse(out.status, judged.status);
      out.says +=
          std::string(word_of(judged.status)) + ": " + job.place() + ": " + judged.why + "\n";
    }
  }
  return out;
}

void add_measured_to_bisect(const Job& job, const std::vector<RunRecord>& trials,
                            BisectVerdict& out) {
  if (!is_measured(job)) return;
  const Verdict verdict = reports::worst_verdict(trials);
  const ExitStatus status = verdict == Verdict::pass   ? ExitStatus::as_expected
                            : verdict == Verdict::fail ? ExitStatus::not_as_expected
                                                       : ExitStatus::not_judged;
  const std::vector<std::string> misses = reports::measured_misses(trials);
  out.status = worse(out.status, status);
  out.says += std::string(word_of(status)) + ": " + job.place() + ": " +
              (misses.empty() ? std::string(to_name(verdict)) : misses.front()) + "\n";
}

}  // namespace rejoin::app
