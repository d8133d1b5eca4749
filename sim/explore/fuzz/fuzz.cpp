#include "sim/explore/fuzz/fuzz.hpp"

#include <algorithm>
#include <utility>

#include "model/input_error.hpp"
#include "model/system.hpp"
#include "sim/explore/fuzz/checkup/checkup.hpp"
#include "sim/explore/fuzz/reseeds.hpp"
#include "sim/explore/fuzz/saved_failures.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/run/observers/coverage.hpp"
#include "sim/scenario/draw/features/feature_space.hpp"
#include "sim/scenario/draw/machines.hpp"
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
      : vocabulary_(vocabulary),
        features_(scenario.features()),
        findings_(place.findings),
        journal_(place.journal),
        options_(options),
        work_(work_of_fuzz(scenario, options)),
        workers_({.count = options.jobs, .patience = options.patience}, work_),
        aside_({.count = 1, .patience = options.patience}, work_),
        saved_(place.findings, scenario, vocabulary),
        checkup_(scenario, options),
        draws_filesystem_(draws_filesystem(scenario.tree())) {
    CampaignRecord& record = result_.record;
    record.scenario = scenario.name();
    record.file = options.file;
    record.system = options.system;
    record.sync = options.sync;
    record.preset = options.preset;
    record.commit = options.commit;
    record.first_seed = options.seeds.first;
    record.last_seed = options.seeds.last;
    for (const Diagnosis& each : scenario.warnings()) file_warnings_.push_back(each.says);
    const Tree* const nemesis = scenario.tree().find("nemesis");
    has_nemesis_ = nemesis != nullptr && nemesis->text != "none" && !scenario.varies_timeline();
  }

  FuzzResult run() {
    replay_saved();
    started_ = Clock::now();
    run_checkup();
    if (result_.record.stopped.empty()) run_seeds();
    const SeedTally all = checkup_.fill(tally_, result_.record);
    if (features_ != nullptr) {
      FeatureCoverage& coverage = result_.record.features;
      coverage.untried = features_->pair_names();
      std::erase_if(coverage.untried,
                    [&coverage](const std::string& pair) { return coverage.pairs.contains(pair); });
    }
    // The faults of a checkup are those that the nemesis tolerates.
    result_.record.is_nemesis_idle = has_nemesis_ && tally_.ran != 0 && tally_.drawn_faults == 0 &&
                                     all.scope.faulted_runs == tally_.scope.faulted_runs;
    if (options_.shrinks) shrink_all();
    for (Group& each : groups_) {
      if (!each.schedule) continue;
      reseed({each.report.saved, *each.schedule, each.signature, each.events}, each.report.on_ext4);
    }
    if (options_.explains) explain_all();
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
    warnings.insert(warnings.begin(), file_warnings_.begin(), file_warnings_.end());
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
    // A setup that fails in each of the first seeds is unlikely to work in later ones.
    constexpr std::uint64_t kSetupAttempts = 5;
    setup_errors_ += trial.reason == kSetupFailed ? 1U : 0U;
    if (setup_errors_ == kSetupAttempts && tally_.ran == kSetupAttempts) {
      result_.record.stopped = "the setup failed in every seed";
      return false;
    }
    return !stops_at_failures();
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
    return goes_on({.doing = "seeds", .done = done, .all = options_.seeds.count()}, seeds_started_);
  }

 private:
  // Shows the progress of the work that began at `since`, and returns whether it may continue.
  bool goes_on(FuzzProgress progress, Clock::time_point since) {
    if (options_.on_progress) {
      progress.seconds = seconds_since(since);
      if (options_.time_max)
        progress.seconds_max =
            seconds_max() - std::chrono::duration<double>(since - started_).count();
      progress.failed = tally_.failing.size();
      for (const Group& group : groups_) {
        if (is_unknown(group.signature)) continue;
        progress.failures[group.report.what] += group.report.count + group.report.incidents.size();
      }
      options_.on_progress(progress);
    }
    if (options_.interrupted()) {
      interrupt();
    } else if (options_.time_max && Clock::now() - started_ >= *options_.time_max &&
               !awaits_overdue_seed()) {
      result_.record.stopped = "reached the time limit";
    } else if (journal_.failure()) {
      result_.record.stopped = *journal_.failure();
    } else if (const auto trouble = options_.trouble()) {
      result_.record.stopped = *trouble;
    } else {
      return true;
    }
    return false;
  }

  // A way of failing that seeds or the checkup showed.
  struct Group {
    Signature signature;
    FailureGroup report;
    std::optional<Schedule> schedule;  // the smallest that shows it; none: nothing can be saved
    bool minimal = false;              // it is known to be
    std::uint64_t events = 0;          // of a run of that schedule
    std::string incident{};            // of the checkup, if that was the first to show it
  };
  using Saved = SavedFailures::Replay;

  [[nodiscard]] bool no_process() const { return workers_.failed() || aside_.failed(); }
  void fail(const std::string& why) {
    if (!result_.failure) result_.failure = why;
  }
  void interrupt() {
    result_.interrupted = true;
    result_.record.interrupted = true;
    result_.record.stopped = "interrupted";
  }
  [[nodiscard]] double seconds_max() const {
    return options_.time_max ? std::chrono::duration<double>(*options_.time_max).count() : 0;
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

  // The time limit cancels the seeds that are running. That must not hide one that hangs.
  // A search in which no seed has a result claims nothing about seeds anyway.
  [[nodiscard]] bool awaits_overdue_seed() const {
    constexpr int kSlowdownMax = 4;
    if (!last_result_ || *last_result_ - started_ >= options_.time_max) return false;
    const auto mean = (*last_result_ - seeds_started_) / static_cast<std::int64_t>(tally_.ran);
    return Clock::now() - *last_result_ > kSlowdownMax * mean;
  }

  // A search with a setup error never passes, but the error must not hide a failure.
  void throw_setup_error(const SeedTally& all) {
    const auto error = std::ranges::find_if(
        all.warning_codes, [](const auto& each) { return each.second == kSetupFailed; });
    const auto fails = [](const Saved& saved) {
      return saved.report.outcome != ReplayedFailure::Outcome::mended &&
             saved.report.outcome != ReplayedFailure::Outcome::unknown;
    };
    if (error == all.warning_codes.end() ||
        !std::ranges::all_of(groups_, is_unknown, &Group::signature) ||
        std::ranges::any_of(saved_.replayed(), fails))
      return;
    throw InputError(options_.file + ": " + all.warnings.at(error->first));
  }

  // ---- What was saved before ----

  void replay_saved() {
    std::vector<Findings::Saved> all = Findings::saved_in(options_.shared_folder);
    std::ranges::copy(findings_.saved(), std::back_inserter(all));
    for (const Findings::Saved& saved : all) {
      if (options_.interrupted() || no_process()) break;
      saved_.replay(saved, workers_, options_.interrupted);
    }
    result_.record.not_replayed = saved_.skipped();
    for (Saved& saved : saved_.replayed()) {
      const bool fails = saved.report.outcome != ReplayedFailure::Outcome::mended;
      if (fails && options_.reproduce)
        saved.report.reproduce = options_.reproduce(saved.report.file);
    }
  }

  // ---- The checkup and the seeds ----

  void run_checkup() {
    const auto tick = [this](std::uint64_t done, std::uint64_t all) {
      return goes_on({.doing = "checkup", .done = done, .all = all}, started_);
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
      if (is_in_range || options_.interrupted() || no_process()) continue;
      journal_.begin(options_.file, seed);
      CampaignCallbacks left([this](const Trial& trial) { return take_unfinished(trial); },
                             [] { return true; });
      (void)run_campaign({.first = seed, .last = seed}, workers_, left);
    }
    if (no_process()) return;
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
    run_here(seeds);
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
    const auto known = std::ranges::find(groups_, signature, &Group::signature);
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
        point_at(group, before->report.file);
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
    point_at(group, from.folder + "/schedule.yaml");
  }

  void point_at(Group& group, const std::string& file) {
    group.report.saved = file;
    if (options_.reproduce) group.report.reproduce = options_.reproduce(file);
  }

  // ---- Shrinking ----

  void shrink_all() {
    shrinking_since_ = Clock::now();
    std::vector<Group*> groups;
    for (Group& group : groups_) {
      if (group.minimal) group.report.shrunk_to = "the saved file, which is already minimal";
      if (group.schedule && !group.minimal) groups.push_back(&group);
    }
    std::vector<Saved*> rest;
    for (Saved& saved : saved_.replayed()) {
      if (!saved.shows || saved.minimal) continue;
      if (std::ranges::count(groups_, *saved.shows, &Group::signature) == 0) rest.push_back(&saved);
    }
    behind_ = to_shrink_ = groups.size() + rest.size();
    for (Group* group : groups) {
      if (!may_go_on()) return;
      shrink_group(*group);
      --behind_;
    }
    for (Saved* saved : rest) {
      if (!may_go_on()) return;
      shrink_saved(*saved);
      --behind_;
    }
    (void)may_go_on();
  }

  // False: interrupted, now or while the last one was shrunk; or the time is over.
  bool may_go_on() {
    if (options_.interrupted()) interrupt();
    return !result_.interrupted && !no_process() && !is_time_over();
  }
  [[nodiscard]] bool is_time_over() const {
    return options_.time_max && Clock::now() - shrinking_since_ >= *options_.time_max;
  }

  struct Smaller {
    std::string text;  // for reports
    std::string file;  // empty: what is there stays
    std::optional<Schedule> schedule{};
    ReportedCause cause{};
    std::uint64_t events = 0;
  };

  void shrink_group(Group& group) {
    const Saved* before = saved_.still_shown(group.signature);
    const bool is_saved = before != nullptr && before->report.file == group.report.saved;
    const Smaller smaller =
        is_saved
            ? shrunk(*group.schedule, group.signature, before->seed, before->incident)
            : shrunk(*group.schedule, group.signature, group.report.first_seed, group.incident);
    group.report.shrunk_to = smaller.text;
    if (smaller.file.empty()) return;
    point_at(group, smaller.file);
    group.schedule = smaller.schedule;
    group.events = smaller.events;
    group.report.cause = smaller.cause;
  }

  // What an earlier campaign found and had no time to shrink.
  void shrink_saved(Saved& saved) {
    saved_.place(saved);
    const Smaller smaller = shrunk(*saved.schedule, *saved.shows, saved.seed, saved.incident);
    saved.report.shrunk_to = smaller.text;
    if (smaller.file.empty()) return;
    saved.report.file = smaller.file;
    saved.schedule = smaller.schedule;
    saved.report.cause = smaller.cause;
    if (options_.reproduce) saved.report.reproduce = options_.reproduce(smaller.file);
    reseed({smaller.file, *saved.schedule, *saved.shows, smaller.events}, saved.report.on_ext4);
  }

  Smaller shrunk(const Schedule& schedule, const Signature& signature, std::uint64_t seed,
                 const std::string& incident) {
    FuzzProgress progress{.doing = "shrinking " + signature.what,
                          .seconds_max = seconds_max(),
                          .behind = behind_ - 1};
    const auto show = [&](const Schedule&, std::uint64_t runs) {
      progress.done = runs;
      progress.seconds = seconds_since(shrinking_since_);
      if (options_.on_progress) options_.on_progress(progress);
    };
    const auto stop = [this] { return options_.interrupted() || is_time_over(); };
    const auto found = shrink_failure(schedule, signature, vocabulary_, workers_, options_,
                                      {.stop = stop,
                                       .progress = show,
                                       .features = features_,
                                       .time_max = options_.time_max,
                                       .budget_shares = to_shrink_});
    if (!found) return {.text = found.error(), .file = {}};
    Smaller out{.text = to_text(*found), .file = {}};
    const std::size_t weight = weight_of(found->schedule);
    if (!found->minimal && weight >= weight_of(schedule)) return out;
    const os::Descriptor lock = findings_.lock();
    saved_.catch_up(signature, aside_);
    if (const Saved* before = saved_.still_shown(signature)) {
      const std::size_t there = weight_of(*before->schedule);
      if (there < weight || (there == weight && before->minimal)) return out;
    }
    const std::string origin =
        "Found in " + options_.file +
        (incident.empty() ? " with seed " + std::to_string(seed) : " by the incident " + incident) +
        ".";
    FailureOrigin from = provenance_of(options_, signature, seed, {});
    from.incident = incident;
    if (const auto problem =
            save_with_trace(*found, from, origin, vocabulary_, aside_, findings_)) {
      fail(*problem);
    } else {
      out.file = findings_.folder_of(signature) + "/shrunk.yaml";
      out.schedule = found->schedule;
      out.cause = found->trial.cause_of(signature);
      out.events = found->trial.events;
    }
    return out;
  }

  void reseed(const SavedRun& saved, std::optional<Ext4Runs>& on_ext4) {
    on_ext4.reset();
    if (options_.interrupted() || no_process()) return;
    const ReseedOptions options{options_.reseeds, options_.interrupted};
    if (const auto problem = add_reseeded_runs(saved, workers_, findings_, options)) fail(*problem);
    if (!draws_filesystem_) return;
    const auto runs = add_ext4_runs(saved, workers_, findings_, options);
    if (!runs) return fail(runs.error());
    on_ext4 = *runs;
  }

  // This follows shrinking, so that each cause is that of the file which the report names.
  void explain_all() {
    const auto add_cause = [this](const std::optional<Schedule>& schedule,
                                  const Signature& signature, ReportedCause& cause) {
      if (schedule && !options_.interrupted() && !no_process())
        complete_cause(aside_, *schedule, signature, cause);
    };
    for (Group& group : groups_) add_cause(group.schedule, group.signature, group.report.cause);
    for (Saved& saved : saved_.replayed()) {
      const auto same = std::ranges::find_if(groups_, [&saved](const Group& each) {
        return each.report.saved == saved.report.file && each.signature == saved.reported;
      });
      if (same != groups_.end()) {
        saved.report.cause = same->report.cause;
        saved.report.on_ext4 = same->report.on_ext4;
      } else if (saved.reported) {
        add_cause(saved.schedule, *saved.reported, saved.report.cause);
      }
    }
  }

  const Vocabulary& vocabulary_;
  const FeatureSpace* features_;
  Findings& findings_;
  Journal& journal_;
  const FuzzOptions& options_;
  Work work_;
  Workers workers_;
  Workers aside_;                // for draws and portraits, while the others are at work
  Clock::time_point started_{};  // the checkup, and the time limit with it
  Clock::time_point seeds_started_{};
  Clock::time_point shrinking_since_{};
  std::size_t to_shrink_ = 0;
  std::size_t behind_ = 0;  // to be shrunk, with what is being shrunk
  SavedFailures saved_;
  Checkup checkup_;
  bool draws_filesystem_;
  std::vector<Group> groups_;
  SeedTally tally_;
  bool has_nemesis_ = false;
  std::vector<std::string> file_warnings_;
  std::uint64_t setup_errors_ = 0;
  std::optional<SeedChunk> last_chunk_;  // in which failures_max is reached
  FuzzResult result_;
  std::optional<Clock::time_point> last_result_;  // of a seed on this machine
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
  CampaignCallbacks tallier(
      [&](const Trial& trial) {
        tally.add(trial);
        if (options.on_trial) options.on_trial(trial);
        return true;
      },
      [&] { return !options.interrupted(); });
  const CampaignEnd end = run_campaign(options.seeds, workers, tallier, options.guide);
  // An engine signals hosted programs, too. Their deaths are no failures of the seeds.
  if (end != CampaignEnd::all_seeds || options.interrupted()) return std::nullopt;
  return tally;
}

}  // namespace rejoin::sim
