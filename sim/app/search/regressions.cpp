#include "sim/app/search/regressions.hpp"

#include <utility>

#include "model/algo.hpp"
#include "model/wire.hpp"
#include "reports/measured/measured.hpp"
#include "reports/run/measured_table.hpp"
#include "reports/shell_word.hpp"
#include "sim/app/cli/shell.hpp"
#include "sim/app/cli/terminal.hpp"
#include "sim/app/commit.hpp"
#include "sim/app/guard.hpp"
#include "sim/explore/fuzz/reseeds.hpp"
#include "sim/explore/fuzz/tally.hpp"
#include "sim/system/system.hpp"

namespace rejoin::app {

namespace regression {
namespace {

struct MeasuredTrial {
  sim::Trial trial{};
  std::vector<std::vector<std::int64_t>> samples{};  // by measurement
  REJOIN_FIELDS(trial, samples)
};

// Its task is a seed, and its reply a MeasuredTrial.
sim::Work measuring_work(const Job& job) {
  return [&job](ByteView task) {
    const std::vector<Measurement>& measurements = job.scenario.measurements().all;
    const bool measures = !measurements.empty();
    MeasuredTrial out;
    out.trial = sim::run_trial(
        job.schedule(decode<std::uint64_t>(task).value()),
        {.dispatch = guarded_dispatch(), .measurements = &measurements, .costs = measures},
        /*setup_may_fail=*/true, measures ? &out.samples : nullptr);
    return encode(out);
  };
}

void fail(sim::Trial& trial, const std::string& what, const std::string& says) {
  trial.signatures = {{.what = what, .role = {}, .shape = {}}};
  trial.broke = {says};
  trial.verdict = Verdict::fail;
}

// As in `rejoin run`, a saved failure that passes may have to pass with other seeds too.
void confirm_fix(const Job& job, sim::Workers& workers, sim::Trial& trial) {
  const Schedule schedule = job.schedule(trial.seed);
  if (!sim::needs_fix_check(job.scenario, schedule.expect.violates)) return;
  const DeclaredDiagnosis result = sim::diagnosis_of(
      sim::check_fix(workers, job.scenario, schedule, {trial.events, is_interrupted}).value());
  const Effect effect = effect_of(result.code);
  if (effect == Effect::failure) fail(trial, result.code, result.says);
  if (!is_gap(effect)) return;
  trial.verdict = Verdict::unknown;
  trial.says = result.says;
  trial.scope.undecided["the fix"] = {result.code, result.says};
}

// `trials` have only their seeds and samples.
void add_missed_measurements(const Job& job, std::vector<RunRecord>& trials,
                             const std::string& command, CampaignRecord& record) {
  reports::add_measured(job.scenario.measurements(), job.schedule(job.first_seed), true, trials);
  const MeasuredTable* const table = reports::measured_of(trials);
  if (table == nullptr) return;
  record.warnings.insert(record.warnings.end(), table->warnings.begin(), table->warnings.end());
  for (const MeasuredRow& row : table->rows) {
    if (row.miss.empty() || algo::count(record.groups, row.miss, &FailureGroup::says) != 0)
      continue;
    const sim::Signature signature{
        .what = "measurement", .role = {}, .shape = row.name + " " + row.target.statistic};
    record.groups.push_back({.slug = sim::to_slug(signature),
                             .what = signature.what,
                             .role = {},
                             .says = row.miss,
                             .first_seed = job.first_seed,
                             .count = trials.size(),
                             .saved = {},
                             .shrunk_to = {},
                             .reproduce = command});
    // The statistic is that of all trials together.
    record.failed += std::exchange(record.passed, 0);
  }
}

}  // namespace
}  // namespace regression

void skip_regression(const Job& job, CampaignRecord& record) {
  record.scope.requests.count({.kind = RequestKind::regression, .name = job.file},
                              Omission{Omission::Cause::run, "stopped-early",
                                       "the search stopped first", "run the command again"});
}

CampaignRecord run_regression(const Job& job) {
  const Schedule first = job.schedule(job.first_seed);
  CampaignRecord record;
  record.scenario = job.title();
  record.file = job.file;
  record.system = sim::system_of(first)->title();
  record.sync = sync_of(first);
  record.is_regression = true;
  record.commit = build_commit();
  record.first_seed = job.first_seed;
  record.last_seed = job.first_seed + (job.trials - 1);

  const TestRequest request{.kind = RequestKind::regression, .name = job.file};
  sim::SeedTally tally;
  sim::Workers worker({.count = 1}, sim::trial_work({.dispatch = guarded_dispatch()}));
  sim::Workers runner({.count = 1}, regression::measuring_work(job));
  const std::size_t measurements = job.scenario.measurements().all.size();
  std::vector<RunRecord> samples;
  for (std::uint32_t n = 0; n < job.trials; ++n) {
    if (is_interrupted()) {
      record.interrupted = true;
      record.stopped = "interrupted";
      break;
    }
    const std::uint64_t seed = job.first_seed + n;
    const auto answer = sim::ask(runner, encode(seed));
    if (!answer) {
      record.broke_off = true;
      record.stopped = "cannot start a process for the runs";
      break;
    }
    auto [trial, own_samples] = answer->death
                                    ? regression::MeasuredTrial{sim::trial_of(seed, *answer->death)}
                                    : decode<regression::MeasuredTrial>(answer->reply).value();
    if (measurements != 0) {
      own_samples.resize(measurements);
      samples.emplace_back().seed = seed;
      samples.back().samples = std::move(own_samples);
    }
    // Each run has to prove something by itself, and the file may say what need not be checked.
    if (trial.verdict == Verdict::vacuous) regression::fail(trial, "vacuous", trial.says);
    if (trial.verdict == Verdict::pass && job.trials == 1)
      regression::confirm_fix(job, worker, trial);
    algo::erase_if(trial.judged, [](const auto& each) { return each.second == 0; });
    trial.served.clear();
    trial.scope.requests.count(request, std::nullopt);
    tally.add(trial);
  }
  tally.fill(record);
  if (record.ran == 0) skip_regression(job, record);
  const std::string command =
      program_words() + " run " + shell_word(job.file) + appended_flags(job.narrow({}));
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
                      .reproduce = command,
                      .code = signature.code,
                      .cause = trial.cause_of(signature)});
    if (!is_interrupted() && signature.what != "vacuous")
      sim::complete_cause(worker, job.schedule(trial.seed), signature, groups.back().cause);
  }
  if (record.ran == job.trials) regression::add_missed_measurements(job, samples, command, record);
  return record;
}

}  // namespace rejoin::app
