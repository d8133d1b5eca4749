#include "sim/explore/shrink/shrink.hpp"

#include <algorithm>
#include <span>
#include <tuple>
#include <utility>

#include "model/roles.hpp"
#include "sim/explore/budget.hpp"
#include "sim/explore/fuzz/saved_code.hpp"
#include "sim/explore/shrink/controls.hpp"
#include "sim/explore/shrink/drawn_settings.hpp"
#include "sim/explore/shrink/ground.hpp"
#include "sim/explore/shrink/retries.hpp"
#include "sim/explore/shrink/rounds.hpp"
#include "sim/run/run.hpp"
#include "sim/run/verify/canonical.hpp"
#include "sim/scenario/scenario.hpp"

namespace rejoin::sim {

namespace {

// A candidate may take longer than what it was made from, within reason.
constexpr std::uint64_t kEventsFactor = 4;
constexpr std::uint64_t kEventsFree = 100'000;
// Of so many inexact runs, two have to show the signature.
constexpr int kInexactConfirmations = 12;
constexpr std::size_t kFewFaults = 3;
constexpr std::size_t kFewOperations = 10;
constexpr std::uint64_t kOtherSeeds = 24;
constexpr int kLastRuns = 3;  // They confirm the result, and describe it.

// But for what happens in it.
bool is_same_world(Schedule a, Schedule b) {
  a.timeline.clear();
  b.timeline.clear();
  return encode_schedule(a) == encode_schedule(b);
}

class Shrinker {
 public:
  Shrinker(Schedule schedule, const Signature& signature, const Vocabulary& vocabulary,
           Workers& workers, const ShrinkOptions& options)
      : schedule_(std::move(schedule)),
        signature_(signature),
        ground_(schedule_, signature),
        vocabulary_(vocabulary),
        workers_(workers),
        options_(options) {}

  std::optional<Shrunk> run() {
    const ScheduleSize from = size_of(schedule_);
    const Schedule original = schedule_;
    if (!confirm()) return std::nullopt;
    recovery_ = recovery_time(schedule_, confirmed_->trial.began);
    events_max_ = confirmed_->trial.events * kEventsFactor + kEventsFree;
    if (options_.sound != nullptr && fails_soundly(schedule_)) options_.sound = nullptr;
    if (can_keep_cause()) kinds_ = cause_kinds(workers_, schedule_, signature_);
    run_phase([&] {
      if (has_rounds(schedule_)) {
        shrink_rounds();
      } else if (runs_programs(schedule_)) {
        shrink_frugally();
      } else if (from.faults > kFewFaults) {
        reduce_faults();
      }
    });
    run_phase([this] {
      // In times that people read, if that does.
      for (const Duration unit : {Duration(1s), Duration(100ms), Duration(10ms), Duration(1ms)}) {
        if (take_if_it_shows(in_time(schedule_, confirmed_->trial.began, unit))) break;
      }
      take_if_it_shows(timed(schedule_, confirmed_->trial.began));
      take_if_it_shows(unfolded(schedule_));
    });
    bool minimal = false;
    if (options_.features != nullptr) ground_.keep_only(check_name(signature_));
    bool stable = true;
    while (stable && !minimal && !is_over()) {
      bool changed = remove_all();
      changed = run_phase([this] { simplify(); }) || changed;
      changed = changed || run_phase([&] { relabel(original); });
      minimal = !changed && !is_over();
      // What was taken was run once each; chance has no part in a run, but in what ends its process
      // it may have.
      stable = confirm();
    }

    if (stable && minimal && is_confirmed() && !runs_programs(schedule_) && !is_inexact_)
      run_phase([this] { add_margins(); });
    const bool is_it = stable && is_confirmed();
    return Shrunk{.schedule = std::move(confirmed_->schedule),
                  .trial = std::move(confirmed_->trial),
                  .from = from,
                  .runs = runs_,
                  .minimal = minimal && is_it,
                  .unstable = !stable,
                  .inexact = is_inexact_};
  }

 private:
  using Clock = std::chrono::steady_clock;

  // Trial::keys has the signatures of violations.
  [[nodiscard]] bool can_keep_cause() const {
    return !runs_programs(schedule_) && !is_inexact_ && !waits_for_program(signature_) &&
           confirmed_->trial.keys.contains(to_text(signature_));
  }

  bool keeps_cause(const Schedule& candidate) {
    if (!can_keep_cause()) return true;
    const auto kinds = cause_kinds(workers_, candidate, signature_);
    if (!kinds_) kinds_ = kinds;
    return kinds == kinds_;
  }

  // Returns whether the phase has changed the schedule. An analysis costs several runs, so only the
  // result of a phase is checked, until one has arrived at another bug. That phase is repeated, and
  // every candidate is checked from then on, because the other bug stays within reach.
  bool run_phase(const std::function<void()>& phase) {
    const auto before = std::tuple(schedule_, confirmed_, latest_, runs_);
    const Bytes start = encode_schedule(schedule_);
    const bool is_checked = checks_each_cause_;  // A phase within this one may change that.
    phase();
    if (encode_schedule(schedule_) == start) return false;
    if (is_checked || keeps_cause(schedule_)) return true;
    std::tie(schedule_, confirmed_, latest_, runs_) = before;
    checks_each_cause_ = true;
    phase();
    return encode_schedule(schedule_) != start;
  }

  // The shortest fault that fails only just meets its operation, so an unrelated change would make
  // the regression test pass. Other seeds stand in for such changes.
  void add_margins() {
    if (size_of(schedule_).faults > kFewFaults || signature_.what == "hang") return;
    std::uint64_t fewest = misses(schedule_, kOtherSeeds);
    for (std::size_t step = 0; step < schedule_.timeline.size(); ++step) {
      for (const Schedule& wider : with_margins(schedule_, step)) {
        if (fewest == 0 || is_over() || !check_schedule(wider).empty()) continue;
        const std::uint64_t count = misses(wider, fewest);
        if (count < fewest && take_if_it_shows(wider)) fewest = count;
      }
    }
    // With a margin, a step that only adjusted the timing may no longer be needed.
    for (bool changed = !is_confirmed(); changed;) changed = remove_all();
    if (std::optional<Trial> trial = shows_twice(schedule_))
      confirmed_ = {schedule_, *std::move(trial)};
    schedule_ = confirmed_->schedule;
  }

  // In how many other seeds the failure stays away, counting up to `enough`.
  std::uint64_t misses(Schedule candidate, std::uint64_t enough) {
    std::uint64_t count = 0;
    for (std::uint64_t n = 0; n < kOtherSeeds && count < enough && !is_over(); ++n, ++runs_) {
      ++candidate.seed;
      if (!shows_once(candidate)) ++count;
    }
    return count;
  }

  // A run of real programs takes seconds, so this first tries only what usually succeeds: the key
  // of the violation or the end of the timeline, then faults, then other steps, each with one run
  // and no other change.
  void shrink_frugally() {
    const Trial& trial = confirmed_->trial;
    const bool is_focused = focus();
    if (!is_focused && trial.first_violation) {
      take_if_it_shows(cut_after(schedule_, trial.began, *trial.first_violation));
    }
    is_frugal_ = true;
    if (size_of(schedule_).operations > kFewOperations && is_focused)
      remove(removal_of_operations());
    remove(removal_of_faults());
    remove(removals().front());
    is_frugal_ = false;
    if (!confirm()) schedule_ = confirmed_->schedule;
  }

  // Cuts the run after the violation, drops whole rounds, and then reduces faults and keys.
  void shrink_rounds() {
    const Trial trial = confirmed_->trial;
    Schedule cut = without_unfired(schedule_, trial.began);
    if (trial.first_violation)
      cut = cut_after(cut, trial.began, *trial.first_violation).value_or(cut);
    cut = without_idle_steps(cut).value_or(cut);
    latest_ = trial;
    is_frugal_ = true;
    if (!guess(cut)) take_if_it_shows(cut);
    remove(removal_of_rounds());
    remove(removal_of_faults());
    take_if_it_shows(without_idle_steps(schedule_));
    guess(Schedule(schedule_));
    remove(removals().front());
    const auto is_workload = [](const Step& step) {
      return std::holds_alternative<action::Workload>(step.action);
    };
    if (std::ranges::any_of(schedule_.timeline, is_workload) && !is_over()) focus();
    is_frugal_ = false;
    if (!confirm()) schedule_ = confirmed_->schedule;
  }

  bool guess(const Schedule& from) {
    const std::vector<Schedule> all = guesses_of_rounds(from, latest_.keys[to_text(signature_)]);
    return std::ranges::any_of(
        all, [this](const Schedule& each) { return !is_over() && take_if_it_shows(each); });
  }

  // The seed decides what a power loss destroys, so a good guess may need another one.
  bool focus() {
    constexpr std::uint64_t kSeeds = 4;
    if (size_of(schedule_).operations <= kFewOperations) return false;
    const std::vector<Schedule> guesses = focus_on(workers_, schedule_, signature_);
    for (const bool is_small : {true, false}) {
      for (std::uint64_t n = 0; n < kSeeds; ++n) {
        for (Schedule guess : guesses) {
          if (is_over()) return false;
          if ((size_of(guess).operations <= kFewOperations) != is_small) continue;
          guess.seed += n;
          if (take_if_it_shows(std::move(guess))) return true;
        }
      }
    }
    return false;
  }

  // The faults go first, while the whole workload is there to show the failure under other seeds.
  void reduce_faults() {
    is_frugal_ = true;
    do {
      remove(removal_of_faults());
    } while (search_again());
    is_frugal_ = false;
    if (!confirm()) schedule_ = confirmed_->schedule;
    const Trial& trial = confirmed_->trial;
    if (trial.first_violation)
      take_if_it_shows(cut_after(schedule_, trial.began, *trial.first_violation));
  }

  // True if it has found the failure with fewer faults.
  bool search_again() {
    constexpr std::uint64_t kRunsPerFault = 60;
    constexpr std::uint64_t kRunsMax = 600;
    const std::size_t faults = size_of(schedule_).faults;
    if (faults <= kFewFaults) return false;
    const std::uint64_t runs = std::min({kRunsPerFault * faults, kRunsMax, options_.runs_max / 8});
    for (std::uint64_t n = 0; n < runs && !is_over();) {
      std::vector<Schedule> candidates;
      for (; n < runs && candidates.size() < batch(); ++n) {
        const std::size_t kept[] = {1, 2, kFewFaults, faults * 3 / 4};
        Schedule fewer = with_few_faults(schedule_, kept[n % std::size(kept)], n + 1);
        if (size_of(fewer).faults < faults) candidates.push_back(std::move(fewer));
      }
      if (take_first(candidates)) return true;
    }
    return false;
  }

  // A label is part of its step's random draws, so a new one may need another seed.
  void relabel(const Schedule& original) {
    constexpr std::uint64_t kSeedsMax = 20;
    std::optional<Schedule> renamed = relabeled(schedule_, original);
    for (std::uint64_t seed = 1; renamed && seed <= kSeedsMax && !is_over(); ++seed) {
      if (take_if_it_shows(renamed)) return;
      renamed->seed = seed;
    }
  }

  [[nodiscard]] bool is_confirmed() const {
    return confirmed_ && encode_schedule(confirmed_->schedule) == encode_schedule(schedule_);
  }

  // Whether the schedule shows it twice: then it is what there is to go back to. One that became
  // larger on the way to something small (unfolded) is not asked.
  bool confirm() {
    if (is_confirmed()) return true;
    if (confirmed_ && weight_of(schedule_) > weight_of(confirmed_->schedule)) return true;
    std::optional<Trial> trial = shows_twice(schedule_);
    if (!trial) return false;
    confirmed_ = Confirmed{.schedule = schedule_, .trial = *std::move(trial)};
    return true;
  }

  bool take_if_it_shows(std::optional<Schedule> candidate) {
    return candidate && !is_out_of_time() && take_first(std::span(&*candidate, 1)).has_value();
  }

  // ---- Whether a sound program would pass ----

  [[nodiscard]] bool fails_soundly(const Schedule& schedule) const {
    const auto answer = ask(*options_.sound, task_of_candidate(schedule));
    if (!answer) return false;
    const Trial trial = trial_of(schedule.seed, *answer);
    return is_unknown(signature_) ? !trial.findings().empty() : trial.failed();
  }
  [[nodiscard]] bool shows_once(const Schedule& schedule) {
    const auto answer = ask(workers_, task_of_candidate(bounded(schedule)));
    return answer && trial_of(schedule.seed, *answer).shows(signature_);
  }
  // Of a candidate that shows it. Other settings that make it fail where nothing happens are to
  // blame themselves.
  [[nodiscard]] bool is_fair(const Schedule& candidate) {
    if (options_.sound != nullptr) return !fails_soundly(candidate);
    const Schedule control = control_of(schedule_, signature_);
    const Schedule new_control = control_of(candidate, signature_);
    // A command may rely on any earlier step. If it fails without faults, no run shows on which.
    if (is_failed_command(signature_))
      return encode_schedule(control) == encode_schedule(new_control) ||
             (!shows_once(new_control) && !shows_once(control));
    if (control.timeline.size() == schedule_.timeline.size()) return true;
    // With a short limit, even the start of the cluster leaves a shortened timeline undecided.
    if (!is_unknown(signature_) && is_same_world(candidate, schedule_)) return true;
    return shows_once(control) || !shows_once(new_control);
  }

  [[nodiscard]] bool is_out_of_time() const {
    const std::optional<Duration> budget = default_budget(schedule_);
    if (!options_.time_max && !budget) return false;
    const Duration spent = Clock::now() - began_ + reserve_;
    if (options_.time_max) return spent >= *options_.time_max;
    return runs_ >= kBudgetRunsMin &&
           spent * static_cast<std::int64_t>(batch() * options_.budget_shares) >= *budget;
  }

  [[nodiscard]] bool is_over() const {
    if (is_out_of_time()) return true;
    if (Workers::out_of_memory_count() != 0) return true;  // each further run might, and slowly
    return runs_ >= options_.runs_max || workers_.failed() || (options_.stop && options_.stop());
  }

  bool remove_all() {
    bool changed = false;
    for (const Removal& removal : removals())
      changed = run_phase([&] { remove(removal); }) || changed;
    return changed;
  }

  // Chunks of half the list, then of a quarter, and so on; the whole list first.
  void remove(const Removal& removal) {
    for (std::size_t chunk = removal.size(schedule_); chunk > 0 && !is_over();) {
      const bool removed = remove_chunks(removal, chunk);
      // Once more with single elements, until none can go.
      if (chunk == 1 && !removed) break;
      chunk = std::min(chunk == 1 ? 1 : chunk / 2, removal.size(schedule_));
    }
  }

  // From the end to the beginning: what comes later hangs on what comes before.
  bool remove_chunks(const Removal& removal, std::size_t chunk) {
    bool changed = false;
    std::size_t end = removal.size(schedule_);
    while (end > 0 && !is_over()) {
      std::vector<Schedule> candidates;
      std::vector<std::size_t> begins;
      for (std::size_t at = end; at > 0 && candidates.size() < batch();) {
        const std::size_t from = at > chunk ? at - chunk : 0;
        if (auto candidate = removal.without(schedule_, from, at - from)) {
          std::vector<Schedule> instead;
          if (chunk == 1 && !is_frugal_) instead = made_up_for(*candidate, confirmed_->trial.began);
          instead.insert(instead.begin(), *std::move(candidate));
          for (Schedule& each : instead) {
            candidates.push_back(std::move(each));
            begins.push_back(from);
          }
        }
        at = from;
      }
      if (candidates.empty()) return changed;
      const std::optional<std::size_t> taken = take_first(candidates);
      end = taken ? std::min(begins[*taken], removal.size(schedule_)) : begins.back();
      changed = changed || taken.has_value();
    }
    return changed;
  }

  void simplify() {
    for (bool again = true; again && !is_over();) {
      again = false;
      std::vector<Schedule> all;
      if (options_.features != nullptr)
        all = with_fewer_features(schedule_, *options_.features, vocabulary_);
      std::ranges::move(plainer(schedule_), std::back_inserter(all));
      for (std::size_t at = 0; at < all.size() && !again && !is_over(); at += batch()) {
        const std::size_t count = std::min(batch(), all.size() - at);
        again = take_first(std::span(all).subspan(at, count)).has_value();
      }
    }
  }

  [[nodiscard]] std::size_t batch() const { return workers_.count(); }

  // The first candidate that fails in the same way becomes the schedule. Later ones were run for
  // nothing, and are not counted.
  std::optional<std::size_t> take_first(std::span<Schedule> candidates) {
    std::vector<bool> shows(candidates.size());
    std::vector<Trial> trials(candidates.size());
    const Clock::time_point started = has_long_runs_ ? Clock::now() : began_;
    for (int attempt = 0; attempt < (is_inexact_ ? kInexactAttempts : 1); ++attempt) {
      for (std::size_t i = 0; i < candidates.size() && !shows[i]; ++i) {
        if (!check_schedule(candidates[i]).empty() || !ground_.holds(candidates[i]) ||
            !keeps_protections(candidates[i], schedule_))
          continue;
        workers_.submit(i, task_of_candidate(bounded(candidates[i])));
        if (attempt != 0) ++runs_;
      }
      while (workers_.open() != 0) {
        const std::optional<Workers::Answer> answer = workers_.next(std::chrono::seconds(1));
        if (workers_.failed()) return std::nullopt;
        if (options_.on_wait) options_.on_wait(schedule_, runs_);
        if (!answer) continue;
        const auto i = static_cast<std::size_t>(answer->task);
        const Trial& trial = trials.at(i) = trial_of(schedule_.seed, *answer);
        shows.at(i) = trial.shows(signature_) && !breaks_command(trial, confirmed_->trial) &&
                      recovery_time(candidates[i], trial.began) >= recovery_;
      }
    }
    for (std::size_t i = 0; i < candidates.size(); ++i) {
      ++runs_;
      if (!shows[i] || !is_runnable(candidates[i], vocabulary_) || !is_fair(candidates[i]))
        continue;
      if (checks_each_cause_ && !keeps_cause(candidates[i])) continue;
      schedule_ = std::move(candidates[i]);
      latest_ = std::move(trials[i]);
      if (has_long_runs_) reserve_ = kLastRuns * (Clock::now() - started);
      if (options_.progress) options_.progress(schedule_, runs_);
      return i;
    }
    return std::nullopt;
  }

  // A run that goes on for ever is not smaller; unless that is what is wrong.
  [[nodiscard]] Schedule bounded(const Schedule& candidate) const {
    Schedule out = candidate;
    const bool endless = signature_.what == "unbounded" || signature_.what == "hang";
    if (!endless) out.limits.events = std::min(out.limits.events, events_max_);
    return out;
  }

  // Empty if no process can be made.
  std::vector<Trial> run_at_once(const Schedule& schedule, std::size_t times) {
    std::vector<Trial> out(workers_.failed() ? 0 : std::min(times, batch()));
    for (std::size_t i = 0; i < out.size(); ++i) workers_.submit(i, task_of_candidate(schedule));
    while (workers_.open() != 0 && !workers_.failed()) {
      const std::optional<Workers::Answer> answer = workers_.next(std::chrono::seconds(1));
      if (answer) out.at(static_cast<std::size_t>(answer->task)) = trial_of(schedule.seed, *answer);
    }
    return workers_.failed() ? std::vector<Trial>() : out;
  }

  std::optional<Trial> shows_twice(const Schedule& schedule) {
    // A real program can be inexact without a warning, for example by executing rdrand.
    const bool is_external = !capabilities_of(schedule).is_predictable;
    // The caller has seen the original fail, and a second run of all its rounds would be costly.
    int shown = has_long_runs_ && !confirmed_ ? 1 : 0;
    std::string digest;
    std::vector<Trial> trials;
    for (int run = 0; run < (is_inexact_ ? kInexactConfirmations : 2); ++run) {
      if (trials.empty()) trials = run_at_once(schedule, runs_programs(schedule) ? 2 : 1);
      if (trials.empty()) return std::nullopt;
      const Trial trial = std::move(trials.back());
      trials.pop_back();
      const bool differs = std::exchange(digest, trial.digest) != trial.digest && run != 0;
      is_inexact_ = is_inexact_ || trial.may_differ() || (is_external && differs);
      if (!trial.shows(signature_)) {
        if (!is_inexact_ && !is_external) return std::nullopt;
      } else if (++shown == 2) {
        return is_inexact_ || !differs ? std::optional(trial) : std::nullopt;
      }
    }
    return std::nullopt;
  }

  struct Confirmed {
    Schedule schedule;
    Trial trial;
  };

  Schedule schedule_;
  std::optional<Confirmed> confirmed_;
  Trial latest_;  // of the last candidate that was taken
  const Signature& signature_;
  Ground ground_;
  const Vocabulary& vocabulary_;
  Workers& workers_;
  ShrinkOptions options_;
  std::uint64_t runs_ = 0;
  std::uint64_t events_max_ = 0;
  std::optional<Duration> recovery_;  // of the original schedule
  // The playground has no clock, and needs none without a limit.
  const Clock::time_point began_ =
      options_.time_max || default_budget(schedule_) ? Clock::now() : Clock::time_point();
  const bool has_long_runs_ = has_rounds(schedule_);
  Duration reserve_{};                          // of the budget, for kLastRuns
  std::optional<std::vector<LinkKind>> kinds_;  // These define the cause that is to be kept.
  bool checks_each_cause_ = false;
  bool is_frugal_ = false;
  bool is_inexact_ = false;  // runs of one schedule can differ
};

// The parts that decide what a run does; where a step was written does not.
Bytes essence(Schedule schedule) {
  schedule.file.clear();
  schedule.about.clear();
  schedule.requests.clear();
  schedule.expect.nothing = false;  // of `found`, which is written around it
  for (Step& step : schedule.timeline) step.where.clear();
  for (auto& [name, bound] : schedule.expect.metrics) bound.where.clear();
  return encode_schedule(schedule);
}

}  // namespace

std::string to_text(const Shrunk& shrunk) {
  return to_text(size_of(shrunk.schedule)) + " (from " + to_text(shrunk.from) + "), " +
         std::to_string(shrunk.runs) + " runs" +
         (shrunk.inexact ? ", by signature, as runs do not repeat exactly" : "") +
         (shrunk.unstable  ? ", unstable: smaller ones do not show it every time"
          : shrunk.minimal ? ""
                           : "; shrinking stopped early");
}

bool is_runnable(const Schedule& schedule, const Vocabulary& vocabulary) {
  if (!check_schedule(schedule).empty()) return false;
  const auto scenario =
      read_scenario("shrunk.yaml", to_short_yaml(schedule, vocabulary), vocabulary);
  if (!scenario) return false;
  const auto read = scenario->materialise(schedule.seed);
  return read && essence(*read) == essence(schedule);
}

std::optional<Shrunk> shrink(const Schedule& schedule, const Signature& signature,
                             const Vocabulary& vocabulary, Workers& workers,
                             const ShrinkOptions& options) {
  return Shrinker(schedule, signature, vocabulary, workers, options).run();
}

}  // namespace rejoin::sim
