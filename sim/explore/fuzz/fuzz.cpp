#include "sim/explore/fuzz/fuzz.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/input_error.hpp"
#include "model/system.hpp"
#include "sim/explore/fuzz/checkup/checkup.hpp"
#include "sim/explore/fuzz/follow_up/follow_up.hpp"
#include "sim/explore/fuzz/saved_failures.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/run/observers/coverage.hpp"
#include "sim/scenario/draw/features/feature_space.hpp"
#include "sim/scenario/parse/tree.hpp"

namespace rejoin::sim {

namespace {

using Clock = std::chrono::steady_clock;

double seconds_since(Clock::time_point time) {
  return std::chrono::duration<double>(Clock::now() - time).count();
}

Work work_of_fuzz(const Scenario& scenario, const FuzzOptions& options) {
  return options.work ? options.work : trial_work(scenario, options.run, options.portray);
}

class Fuzz final : public CampaignListener, public ChunkListener {
 public:
  Fuzz(const Scenario& scenario, const Vocabulary& vocabulary, FuzzPlace& place,
       const FuzzOptions& options)
      : scenario_(scenario),
        vocabulary_(vocabulary),
        findings_(place.findings),
        journal_(place.journal),
        options_(options),
        work_(work_of_fuzz(scenario, options)),
        workers_({.count = options.jobs, .patience = options.patience}, work_),
        aside_({.count = 1, .patience = options.patience}, work_),
        saved_(place.findings, scenario, vocabulary),
        checkup_(scenario, options) {
    CampaignRecord& record = result_.record;
    record.scenario = scenario.name();
    record.file = options.file;
    record.system = options.system;
    record.sync = options.sync;
    record.preset = options.preset;
    record.commit = options.commit;
    record.first_seed = options.seeds.first;
    record.last_seed = options.seeds.last;
    for (const Diagnosis& each : scenario.warnings()) own_warnings_.push_back(each.says);
    const Tree* const nemesis = scenario.tree().find("nemesis");
    has_nemesis_ = nemesis != nullptr && nemesis->text != "none" && !scenario.varies_timeline();
  }

  FuzzResult run() {
    replay_saved();
    run_checkup();
    if (result_.record.stopped.empty() && !options_.runs_seeds)
      result_.record.stopped = "only the checkup was requested";
    if (result_.record.stopped.empty()) run_seeds();
    if (result_.record.stopped.starts_with(kTimeLimitReached) && tally_.ran == 0) {
      result_.record.unfinished =
          "the time limit ended before any seed did; raise --max-time, or run only the checkup "
          "with --runs 0";
    }
    const SeedTally all = checkup_.fill(tally_, result_.record);
    if (const FeatureSpace* const features = scenario_.features()) {
      FeatureCoverage& coverage = result_.record.features;
      coverage.untried = features->pair_names();
      algo::erase_if(coverage.untried, [&coverage](const std::string& pair) {
        return coverage.pairs.contains(pair);
      });
    }
    // The faults of a checkup are those that the nemesis tolerates.
    result_.record.is_nemesis_idle = has_nemesis_ && tally_.ran != 0 && tally_.drawn_faults == 0 &&
                                     all.scope.faulted_runs == tally_.scope.faulted_runs;
    follow_up({scenario_, vocabulary_, options_, findings_, saved_, workers_, aside_}, groups_,
              result_);
    if (no_process()) fail("cannot start a process for the runs");
    if (journal_.failure()) fail(*journal_.failure());
    // What it did not finish, it did not want; unless it could not.
    if (!no_process()) journal_.close(options_.file);
    throw_setup_error(all);
    for (Group& group : groups_) {
      auto& list = is_unknown(group.signature) ? result_.record.undecided : result_.record.groups;
      list.push_back(std::move(group.report));
    }
    std::vector<std::string>& warnings = result_.record.warnings;
    warnings.insert(warnings.begin(), own_warnings_.begin(), own_warnings_.end());
    warnings.insert(warnings.begin(), saved_.warnings().begin(), saved_.warnings().end());
    for (Saved& saved : saved_.replayed())
      result_.record.replayed.push_back(std::move(saved.report));
    if (result_.record.stopped.empty())
      result_.record.unreached = unreached({.phases = all.reached, .messages = all.messages_sent});
    return std::move(result_);
  }

  void on_begin(std::uint64_t seed) override { journal_.begin(options_.file, seed); }

  bool on_trial(const Trial& trial) override {
    journal_.end(options_.file, trial);
    tally_.add(trial);
    if (options_.on_trial) options_.on_trial(trial);
    if (!trial.findings().empty()) take_failures();
    last_result_ = Clock::now();
    has_late_result_ = limit_.is_over();
    next_seed_ = trial.seed + 1;
    ++ran_here_;
    // A setup that fails in each of the first seeds is unlikely to work in later ones.
    constexpr std::uint64_t kSetupAttempts = 5;
    setup_errors_ += trial.reason == kSetupFailed ? 1U : 0U;
    if (setup_errors_ == kSetupAttempts && tally_.ran == kSetupAttempts) {
      result_.record.stopped = "the setup failed in every seed";
      return false;
    }
    return !stops_at_failures();
  }

  // A failure must not be lost because an earlier seed was too slow for the time limit.
  void on_cut_off(const std::vector<Trial>& behind) override {
    const auto has_findings = [](const Trial& each) { return !each.findings().empty(); };
    if (result_.record.stopped != kTimeLimitReached || algo::none_of(behind, has_findings)) return;
    for (const Trial& trial : behind) {
      result_.record.skipped = trial.seed - options_.seeds.first - tally_.ran;
      if (!on_trial(trial)) break;
    }
    result_.record.stopped = kTimeLimitReached;
  }

  bool on_chunk(const SeedChunk& chunk) override {
    result_.record.skipped = chunk.first - options_.seeds.first - tally_.ran;
    const std::uint64_t found = failed_or_unknown() + chunk.tally.failed_or_unknown();
    if (options_.failures_max != 0 && found >= options_.failures_max) {
      last_chunk_ = chunk;
      return false;
    }
    take(chunk);
    return true;
  }

  bool on_tick() override { return on_wait(tally_.ran); }

  bool on_wait(std::uint64_t done) override {
    return goes_on({.doing = "seeds", .done = done, .all = options_.seeds.count(), .unit = "seed"},
                   seeds_started_);
  }

 private:
  // Shows the progress of the work that began at `since`, and returns whether it may continue.
  bool goes_on(FuzzProgress progress, Clock::time_point since) {
    const bool is_late = limit_.is_over();
    const bool awaits_hang = is_late && awaits_overdue_seed();
    if (options_.on_progress) {
      progress.seconds = seconds_since(since);
      progress.seconds_max = limit_.seconds_from(since);
      if (awaits_hang) {
        progress.awaited_seed = next_seed_;
        progress.seconds_max += std::chrono::duration<double>(options_.hang_wait).count();
      }
      progress.failed = tally_.failing.size();
      for (const Group& group : groups_) {
        if (is_unknown(group.signature)) continue;
        progress.failures[group.report.what] += group.report.count + group.report.incidents.size();
      }
      options_.on_progress(progress);
    }
    if (options_.interrupted()) {
      result_.interrupt();
    } else if (is_late && !awaits_hang) {
      result_.record.stopped = kTimeLimitReached;
    } else if (journal_.failure()) {
      result_.record.stopped = *journal_.failure();
    } else if (const auto trouble = options_.trouble()) {
      result_.record.stopped = *trouble;
    } else {
      return true;
    }
    return false;
  }

  using Group = FoundFailure;
  using Saved = SavedFailures::Replay;

  [[nodiscard]] bool no_process() const { return workers_.failed() || aside_.failed(); }
  void fail(const std::string& why) {
    if (!result_.failure) result_.failure = why;
  }

  [[nodiscard]] std::uint64_t failed_or_unknown() const {
    return tally_.failed_or_unknown() + checkup_.failed_or_unknown();
  }
  bool stops_at_failures() {
    if (options_.failures_max == 0 || failed_or_unknown() < options_.failures_max) return false;
    const std::uint64_t unknown =
        tally_.unknown + checkup_.record().count(CheckupResult::Outcome::unknown);
    const std::string run = checkup_.failed_or_unknown() == 0 ? "seed" : "run";
    const std::string noun = unknown == 0                     ? "failure"
                             : unknown == failed_or_unknown() ? "undecided " + run
                                                              : "failed or undecided " + run;
    result_.record.stopped = "reached the limit of " + count_text(options_.failures_max, noun);
    return true;
  }

  // The time limit cancels the seeds that are running. That must not hide one that hangs, so the
  // search waits for one that is far slower than the others, for as long as a hang takes to show.
  // A search in which no seed has a result claims nothing about seeds anyway.
  [[nodiscard]] bool awaits_overdue_seed() {
    constexpr int kSlowdownMax = 4;
    if (!last_result_ || has_late_result_) return false;
    const auto ran = static_cast<std::int64_t>(ran_here_);
    const auto mean =
        (*last_result_ - seeds_started_) / ran * std::min<std::int64_t>(options_.jobs, ran);
    if (Clock::now() - *last_result_ <= kSlowdownMax * mean) return false;
    if (!limit_.is_over(options_.hang_wait)) return true;
    const std::string seed = "seed " + std::to_string(next_seed_);
    result_.record.unfinished = seed + " may hang";
    own_warnings_.push_back(seed + " was far slower than the others, and had not ended " +
                            rejoin::to_text(Duration(options_.hang_wait)) +
                            " after the time limit");
    return false;
  }

  // A search with a setup error never passes, but the error must not hide a failure.
  void throw_setup_error(const SeedTally& all) {
    const auto error = algo::find_if(all.warning_codes,
                                     [](const auto& each) { return each.second == kSetupFailed; });
    const auto fails = [](const Saved& saved) {
      return saved.report.outcome != ReplayedFailure::Outcome::mended &&
             saved.report.outcome != ReplayedFailure::Outcome::unknown;
    };
    if (error == all.warning_codes.end() || !algo::all_of(groups_, is_unknown, &Group::signature) ||
        algo::any_of(saved_.replayed(), fails))
      return;
    throw InputError(options_.file + ": " + all.warnings.at(error->first));
  }

  // ---- What was saved before ----

  void replay_saved() {
    std::vector<Findings::Saved> all = Findings::saved_in(options_.shared_folder);
    std::ranges::copy(findings_.saved(), std::back_inserter(all));
    FuzzProgress progress{.doing = "saved failures", .all = all.size(), .unit = "file"};
    const Clock::time_point since = Clock::now();
    const auto stop = [&] { return !goes_on(progress, since); };
    // An interruption waits for the run, whose result is then reported.
    workers_.give_up_when([&] { return stop() && limit_.is_over(); });
    for (const Findings::Saved& saved : all) {
      if (options_.interrupted() || no_process()) break;
      saved_.replay(saved, workers_, stop);
      ++progress.done;
    }
    workers_.give_up_when({});
    result_.record.not_replayed = saved_.skipped();
    for (Saved& saved : saved_.replayed()) {
      const bool fails = saved.report.outcome != ReplayedFailure::Outcome::mended;
      if (fails && options_.reproduce)
        saved.report.reproduce = options_.reproduce(saved.report.file);
    }
  }

  // ---- The checkup and the seeds ----

  void run_checkup() {
    const auto tick = [this, since = Clock::now()](std::uint64_t done, std::uint64_t all) {
      return goes_on({.doing = "checkup", .done = done, .all = all}, since);
    };
    const auto add = [this](const Signature& failure, const Trial& trial, const std::string& name) {
      FailureGroup& report = group_of(failure, trial, name).report;
      report.incidents.push_back(name);
      return report.slug;
    };
    checkup_.run(workers_, {.goes_on = tick, .group = add});
    if (result_.record.stopped.empty()) (void)stops_at_failures();
  }

  void run_seeds() {
    seeds_started_ = Clock::now();
    for (const std::uint64_t seed : journal_.unfinished(options_.file)) {
      const bool is_in_range = seed >= options_.seeds.first && seed <= options_.seeds.last;
      if (is_in_range || no_process() || !on_tick()) continue;
      journal_.begin(options_.file, seed);
      CampaignCallbacks left([this](const Trial& trial) { return take_unfinished(trial); },
                             [this] { return on_tick(); });
      (void)run_campaign({.first = seed, .last = seed}, workers_, left);
    }
    if (no_process() || !result_.record.stopped.empty()) return;
    if (options_.elsewhere) {
      run_elsewhere();
    } else {
      run_here(options_.seeds);
    }
    result_.record.seconds = seconds_since(seeds_started_);
  }

  void run_here(const SeedRange& seeds) {
    (void)run_campaign(seeds, workers_, *this, options_.guide);
  }

  void run_elsewhere() {
    std::string& stopped = result_.record.stopped;
    if (!options_.elsewhere(*this) && stopped.empty()) {
      break_off("some chunks could not be merged");
    } else if (tally_.ran == 0 && !last_chunk_ && !stopped.empty() && !result_.interrupted) {
      stopped += ", and no chunk had finished (a smaller --chunk-size gives results sooner)";
    }
    if (!last_chunk_) return;
    if (!stopped.empty()) return take(*last_chunk_);
    // A tally cannot be cut, and the campaign is to end at the seed where one process would.
    const SeedRange seeds{.first = last_chunk_->first, .last = last_chunk_->last};
    const SeedTally before = tally_;
    const std::uint64_t skipped = result_.record.skipped;
    run_here(seeds);
    if (stopped == kTimeLimitReached && tally_.failed_or_unknown() == before.failed_or_unknown()) {
      // The failures of the chunk count, although there was no time to reach them here.
      for (std::uint64_t n = before.ran; n < tally_.ran; ++n)
        last_chunk_->lines.erase(0, last_chunk_->lines.find('\n') + 1);
      tally_ = before;
      result_.record.skipped = skipped;
      take(*last_chunk_);
    }
    if (!stopped.empty()) return;
    break_off("seeds of chunk " + seeds_word(seeds) + " failed on its node, but not here");
    fail(stopped + "; if the code has changed since, --restart runs all chunks again");
  }

  void break_off(const std::string& why) {
    result_.record.stopped = why;
    result_.record.broke_off = true;
  }

  // A seed that is not in the range: its failure counts, the seed does not.
  bool take_unfinished(const Trial& trial) {
    journal_.end(options_.file, trial);
    ++result_.record.left_ran;
    if (trial.failed()) ++result_.record.left_failed;
    if (options_.on_trial) options_.on_trial(trial);
    tally_.add_failures(trial);
    take_failures();
    return true;
  }

  void take(const SeedChunk& chunk) {
    tally_.add(chunk.tally);
    if (options_.on_chunk) options_.on_chunk(chunk);
    take_failures();
  }

  void take_failures() {
    for (const auto& [signature, count, trial] : tally_.failures) {
      FailureGroup& report = group_of(signature, trial, {}).report;
      report.first_seed = trial.seed;
      report.mutant = !trial.variation.empty();
      report.count = count;
    }
  }

  // A new group is saved at once. `incident` is empty if the trial is that of a seed.
  Group& group_of(const Signature& signature, const Trial& trial, const std::string& incident) {
    const auto known = algo::find(groups_, signature, &Group::signature);
    if (known != groups_.end()) return *known;
    const os::Descriptor lock = findings_.lock();
    Group group{.signature = signature,
                .report = {.slug = saved_.place(signature),
                           .what = signature.what,
                           .role = signature.role,
                           .says = trial.says_of(signature),
                           .saved = {},
                           .shrunk_to = {},
                           .reproduce = {},
                           .code = signature.code,
                           .cause = trial.cause_of(signature)},
                .schedule = {},
                .events = trial.events,
                .incident = incident};
    save_as_found(group, trial);
    return groups_.emplace_back(std::move(group));
  }

  // Of what an earlier campaign saved and what was found now, the smaller one stays; but only what
  // still shows it is saved at all.
  void save_as_found(Group& group, const Trial& trial) {
    if (options_.reproduce_seed && trial.variation.empty())
      group.report.reproduce = options_.reproduce_seed(trial.seed);
    if (options_.reproduce_incident && !group.incident.empty())
      group.report.reproduce = options_.reproduce_incident(group.incident);
    if (group.signature.what == "no-schedule") return;
    auto schedule = drawn(aside_, trial.seed, trial.variation);
    if (!schedule) return;  // drawing it is what fails
    schedule->expect = schedule->expect.only_gaps();
    saved_.catch_up(group.signature, aside_);
    if (const Saved* before = saved_.still_shown(group.signature)) {
      if (weight_of(*before->schedule) <= weight_of(*schedule)) {
        group.schedule = before->schedule;
        group.minimal = before->minimal;
        group.report.cause = before->report.cause;
        group.point_at(before->report.file, options_);
        return;
      }
    } else {
      findings_.set_aside(group.signature);
    }
    FailureOrigin from = provenance_of(options_, group.signature, trial.seed, group.report.says);
    from.incident = group.incident;
    from.folder = findings_.folder_of(group.signature);
    from.hashes = trial.hashes;
    const std::string yaml =
        failure_file(*schedule, from, {"The schedule as found, before shrinking."}, {}, nullptr);
    if (const auto problem = findings_.save_schedule(group.signature, yaml)) {
      fail(*problem);
      return;
    }
    saved_.note_saved(group.signature);
    group.schedule = *std::move(schedule);
    group.point_at(from.folder + "/schedule.yaml", options_);
  }

  const Scenario& scenario_;
  const Vocabulary& vocabulary_;
  Findings& findings_;
  Journal& journal_;
  const FuzzOptions& options_;
  Work work_;
  Workers workers_;
  Workers aside_;  // for draws and portraits, while the others are at work
  const TimeLimit limit_{options_.time_max};  // of saved failures, the checkup and the seeds
  Clock::time_point seeds_started_{};
  SavedFailures saved_;
  Checkup checkup_;
  std::vector<Group> groups_;
  SeedTally tally_;
  bool has_nemesis_ = false;
  std::vector<std::string> own_warnings_;  // about the file and the search, not of runs
  std::uint64_t setup_errors_ = 0;
  std::optional<SeedChunk> last_chunk_;  // in which failures_max is reached
  FuzzResult result_;
  std::optional<Clock::time_point> last_result_;  // of a seed on this machine
  bool has_late_result_ = false;                  // That came after the time limit.
  std::uint64_t next_seed_ = 0;                   // after that one
  std::uint64_t ran_here_ = 0;
};

}  // namespace

FuzzResult fuzz(const Scenario& scenario, const Vocabulary& vocabulary, FuzzPlace& place,
                const FuzzOptions& options) {
  return Fuzz(scenario, vocabulary, place, options).run();
}

std::optional<SeedTally> tally_seeds(const Scenario& scenario, const FuzzOptions& options) {
  Workers workers({.count = options.jobs, .patience = options.patience},
                  work_of_fuzz(scenario, options));
  SeedTally tally;
  const Clock::time_point began = Clock::now();
  CampaignCallbacks tallier(
      [&](const Trial& trial) {
        tally.add(trial);
        if (options.on_trial) options.on_trial(trial);
        return true;
      },
      [&] {
        if (options.on_progress) {
          options.on_progress({.doing = "seeds",
                               .done = tally.ran,
                               .all = options.seeds.count(),
                               .seconds = seconds_since(began),
                               .unit = "seed"});
        }
        return !options.interrupted();
      });
  const CampaignEnd end = run_campaign(options.seeds, workers, tallier, options.guide);
  // An engine signals hosted programs, too. Their deaths are no failures of the seeds.
  if (end != CampaignEnd::all_seeds || options.interrupted()) return std::nullopt;
  return tally;
}

}  // namespace rejoin::sim
