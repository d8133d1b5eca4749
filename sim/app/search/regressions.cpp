#include "sim/app/search/regressions.hpp"

#include "reports/shell_word.hpp"
#include "sim/app/cli/shell.hpp"
#include "sim/app/cli/terminal.hpp"
#include "sim/app/commit.hpp"
#include "sim/app/guard.hpp"
#include "sim/explore/fuzz/tally.hpp"
#include "sim/run/systems/system.hpp"

namespace rejoin::app {

namespace {

std::optional<Omission> omission_of_regression(const Job& job) {
  if (job.scenario.measurements().all.empty()) return std::nullopt;
  return Omission{Omission::Cause::settings, "measurements-skipped",
                  "a search does not check the limits under `measure`",
                  "give the file to `rejoin run`"};
}

}  // namespace

void skip_regression(const Job& job, CampaignRecord& record) {
  record.scope.requests.count({.kind = RequestKind::regression, .name = job.file},
                              Omission{Omission::Cause::run, "stopped-early",
                                       "the search stopped first", "run the command again"});
}

CampaignRecord run_regression(const Job& job) {
  const Schedule first = job.schedule(job.first_seed);
  CampaignRecord record;
  record.scenario = job.scenario.name();
  record.file = job.file;
  record.system = sim::words_of(first.cluster.system);
  record.sync = sync_of(first);
  record.is_regression = true;
  record.commit = build_commit();
  record.first_seed = job.first_seed;
  record.last_seed = job.first_seed + (job.trials - 1);

  const TestRequest request{.kind = RequestKind::regression, .name = job.file};
  sim::SeedTally tally;
  sim::Workers worker({.count = 1}, sim::trial_work({.dispatch = guarded_dispatch()}));
  for (std::uint32_t n = 0; n < job.trials; ++n) {
    if (is_interrupted()) {
      record.interrupted = true;
      record.stopped = "interrupted";
      break;
    }
    const std::uint64_t seed = job.first_seed + n;
    const auto answer = sim::ask(worker, sim::task_of_candidate(job.schedule(seed)));
    if (!answer) {
      record.broke_off = true;
      record.stopped = "cannot start a process for the runs";
      break;
    }
    sim::Trial trial = sim::trial_of(seed, *answer);
    // Each run has to prove something by itself, and the file may say what need not be checked.
    if (trial.verdict == Verdict::vacuous && job.scenario.measurements().all.empty()) {
      trial.signatures = {{.what = "vacuous", .role = {}, .shape = {}}};
      trial.broke = {trial.says};
      trial.verdict = Verdict::fail;
    }
    std::erase_if(trial.judged, [](const auto& each) { return each.second == 0; });
    trial.served.clear();
    trial.scope.requests.count(request, omission_of_regression(job));
    tally.add(trial);
  }
  tally.fill(record);
  if (record.ran == 0) skip_regression(job, record);
  for (const auto& [signature, count, trial] : tally.failures) {
    auto& groups = sim::is_unknown(signature) ? record.undecided : record.groups;
    groups.push_back({.slug = sim::to_slug(signature),
                      .what = signature.what,
                      .role = signature.role,
                      .says = trial.says_of(signature),
                      .first_seed = trial.seed,
                      .count = count,
                      .saved = {},
                      .shrunk_to = {},
                      .reproduce = program_words() + " run " + shell_word(job.file),
                      .code = signature.code,
                      .cause = trial.cause_of(signature)});
    if (!is_interrupted() && signature.what != "vacuous")
      sim::complete_cause(worker, job.schedule(trial.seed), signature, groups.back().cause);
  }
  return record;
}

}  // namespace rejoin::app
