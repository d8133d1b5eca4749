#include "sim/explore/shrink/shrinker.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "sim/explore/budget.hpp"
#include "sim/explore/fuzz/saved_code.hpp"
#include "sim/explore/shrink/controls.hpp"
#include "sim/explore/shrink/retries.hpp"
#include "sim/explore/shrink/rounds.hpp"
#include "sim/run/verify/canonical.hpp"

namespace rejoin::sim {

namespace {

// A candidate may take longer than what it was made from, within reason.
constexpr std::uint64_t kEventsFactor = 4;
constexpr std::uint64_t kEventsFree = 100'000;
constexpr std::uint64_t kProgramEventsFree = 500;
// Of so many inexact runs, two have to show the signature.
constexpr int kInexactConfirmations = 12;
constexpr Duration kHastySettle = 10s;
constexpr int kLastRuns = 3;  // They confirm the result, and describe it.

// But for what happens in it.
bool is_same_world(Schedule a, Schedule b) {
  a.timeline.clear();
  b.timeline.clear();
  return encode_schedule(a) == encode_schedule(b);
}

// It goes from the end to the beginning, because later steps depend on earlier ones.
bool remove_chunks(Shrinker& shrinker, const Removal& removal, std::size_t chunk,
                   const RemovalPlan& plan) {
  struct Group {
    Schedule without;
    std::size_t from = 0;  // in the list of elements
    std::size_t end = 0;   // in the list of candidates
  };
  bool changed = false;
  for (std::size_t end = removal.size(shrinker.schedule()); end > 0 && !shrinker.is_over();) {
    std::vector<Schedule> candidates;
    std::vector<Group> groups;
    while (end > 0 && candidates.size() < shrinker.batch()) {
      const std::size_t from = end > chunk ? end - chunk : 0;
      if (auto without = removal.without(shrinker.schedule(), from, end - from)) {
        std::ranges::move(
            plan.candidates ? plan.candidates(*without, chunk) : std::vector{*without},
            std::back_inserter(candidates));
        groups.push_back({*std::move(without), from, candidates.size()});
      }
      end = from;
    }
    const Schedule before = plan.on_necessary ? shrinker.schedule() : Schedule();
    const std::optional<std::size_t> taken = shrinker.take_first(candidates);
    changed = changed || taken.has_value();
    for (const Group& group : groups) {
      if (taken && *taken < group.end) {
        end = std::min(group.from, removal.size(shrinker.schedule()));
        break;
      }
      if (chunk == 1 && plan.on_necessary) plan.on_necessary(before, group.without);
    }
  }
  return changed;
}

}  // namespace

void remove_elements(Shrinker& shrinker, const Removal& removal, const RemovalPlan& plan) {
  const auto size = [&] { return removal.size(shrinker.schedule()); };
  for (std::size_t chunk = std::min(size(), plan.chunk_max); chunk > 0 && !shrinker.is_over();) {
    const bool removed = remove_chunks(shrinker, removal, chunk, plan);
    if (chunk == 1 && !(removed && plan.repeats)) break;
    chunk = std::min(chunk == 1 ? 1 : chunk / 2, size());
  }
}

void relabel(Shrinker& shrinker, const Schedule& original, std::uint64_t seeds) {
  std::optional<Schedule> renamed = relabeled(shrinker.schedule(), original);
  for (std::uint64_t seed = 1; renamed && seed <= seeds && !shrinker.take(renamed); ++seed)
    renamed->seed = seed;
}

Shrinker::Shrinker(Schedule schedule, const Signature& signature, const Vocabulary& vocabulary,
                   Workers& workers, const ShrinkOptions& options)
    : schedule_(std::move(schedule)),
      signature_(signature),
      ground_(schedule_, signature),
      vocabulary_(vocabulary),
      workers_(workers),
      options_(options),
      runs_(workers, signature,
            [this] {
              show_progress();
              return is_out_of_time();
            }),
      runs_programs_(runs_programs(schedule_)),
      has_slow_runs_(runs_programs_ || has_rounds(schedule_)) {
  if (options_.time_max || default_budget(schedule_)) began_ = Clock::now();
  for (Workers* const each : {&workers_, options_.sound}) {
    if (each != nullptr) each->give_up_when([this] { return is_closed(); });
  }
}

Shrinker::~Shrinker() {
  workers_.give_up_when({});
  if (options_.sound != nullptr) options_.sound->give_up_when({});
}

bool Shrinker::begin() {
  const Trial* const given = options_.first_run;
  const bool is_given = given != nullptr && given->shows(signature_);
  if (is_given) latest_ = std::make_shared<Trial>(*given);
  if (!is_given || given->may_differ()) {
    Repetition first = run_until_shown(1, nullptr, TrialDetail::verdict);
    if (first.trial) latest_ = std::make_shared<Trial>(*std::move(first.trial));
    if (!latest_) return false;
  }
  confirmed_ = {.schedule = schedule_, .trial = latest_};
  // A smaller schedule shows just as well whether slow runs repeat.
  if (!has_slow_runs_ && !confirm()) return false;
  recovery_ = recovery_time(schedule_, latest_->began);
  events_max_ = latest_->events * kEventsFactor + kEventsFree;
  if (options_.sound != nullptr && fails_soundly(schedule_).value_or(false))
    std::exchange(options_.sound, nullptr)->give_up_when({});
  if (can_keep_cause()) kinds_ = cause_kinds(runs_.idle_workers(), schedule_, signature_);
  return true;
}

std::optional<Shrunk> Shrinker::finish(Outcome outcome) {
  const bool is_last = is_confirmed();
  schedule_ = confirmed_.schedule;
  latest_ = confirmed_.trial;
  if (!confirm(runs_programs_ ? TrialDetail::full : TrialDetail::verdict) && !confirmed_.detail)
    return std::nullopt;
  return Shrunk{.schedule = confirmed_.schedule,
                .trial = *confirmed_.trial,
                .from = from_,
                .runs = runs_.count(),
                .minimal = outcome == Outcome::minimal && is_last && !is_cut_short_,
                .unstable = outcome == Outcome::unstable,
                .inexact = is_inexact()};
}

// ---- Time ----

bool Shrinker::is_out_of_time() const {
  if (options_.stop && options_.stop()) return true;
  if (!began_) return false;
  const Duration spent = Clock::now() - *began_ + reserve_;
  if (options_.time_max) return spent >= *options_.time_max;
  const std::optional<Duration> budget = default_budget(schedule_);
  return budget && runs_.count() >= kBudgetRunsMin &&
         spent * static_cast<std::int64_t>(batch() * options_.budget_shares) >= *budget;
}

bool Shrinker::is_over() const {
  if (Workers::out_of_memory_count() != 0) return true;  // each further run might, and slowly
  return runs_.count() >= options_.runs_max || workers_.failed() || is_out_of_time();
}

// Whether there is no time even for the runs that confirm a schedule or examine its cause.
bool Shrinker::is_closed() {
  show_progress();
  const bool is_due = (options_.stop && options_.stop()) ||
                      (options_.time_max && Clock::now() - *began_ >= *options_.time_max);
  if (is_due && !closing_) closing_ = limit_of(0ns);
  return closing_ && closing_->is_over_for_reports();
}

void Shrinker::show_progress() const {
  if (options_.on_wait) options_.on_wait(schedule_, runs_.count());
}

// ---- Candidates ----

bool Shrinker::is_allowed(const Schedule& candidate) const {
  return check_schedule(candidate).empty() && ground_.holds(candidate) &&
         keeps_protections(candidate, schedule_) &&
         (!has_slow_runs_ || is_runnable(candidate, vocabulary_));
}

// A run that goes on for ever is not smaller, unless that is the failure.
std::uint64_t Shrinker::events_max(Cost cost) const {
  if (signature_.what == "unbounded" || signature_.what == "hang") return UINT64_MAX;
  if (cost == Cost::bounded) return events_max_;
  return std::min(events_max_, latest_->events + latest_->events / 2 + kProgramEventsFree);
}

std::optional<std::size_t> Shrinker::take_first(std::span<Schedule> candidates, Cost cost) {
  std::vector<std::optional<bool>> allowed(candidates.size());
  const auto may_run = [&](std::size_t i) {
    if (!allowed[i]) allowed[i] = is_allowed(candidates[i]);
    return *allowed[i];
  };
  const std::uint64_t bound = events_max(cost);
  for (std::size_t i = 0, ahead = 0; i < candidates.size() && !is_over(); ++i) {
    if (!may_run(i)) continue;
    for (ahead = std::max(ahead, i); batch() > 1 && ahead < candidates.size(); ++ahead) {
      if (may_run(ahead) && !runs_.foresee(as_run(candidates[ahead]), bound)) break;
    }
    const Clock::time_point started = has_slow_runs_ && began_ ? Clock::now() : Clock::time_point();
    const auto result = runs_.result_of(as_run(candidates[i]), bound);
    if (!result || !result->failure) continue;
    const Duration length = has_slow_runs_ && began_ ? Clock::now() - started : 0ns;
    if (!accepts(candidates[i], *result->failure, cost)) continue;
    schedule_ = std::move(candidates[i]);
    latest_ = result->failure;
    if (haste_ != Haste::on) reserve_ = kLastRuns * length;
    if (options_.progress) options_.progress(schedule_, runs_.count());
    return i;
  }
  return std::nullopt;
}

bool Shrinker::take(std::optional<Schedule> candidate, Cost cost) {
  return candidate && take_first(std::span(&*candidate, 1), cost).has_value();
}

bool Shrinker::accepts(const Schedule& candidate, const Trial& trial, Cost cost) {
  return (cost == Cost::bounded || trial.events < events_max(cost)) &&
         !breaks_command(trial, *confirmed_.trial) &&
         recovery_time(candidate, trial.began) >= recovery_ &&
         is_runnable(candidate, vocabulary_) && is_fair(candidate) &&
         (!checks_each_cause_ || keeps_cause(candidate));
}

std::optional<bool> Shrinker::shows(const Schedule& schedule) {
  const auto result = runs_.result_of(schedule, events_max(Cost::bounded));
  return result ? std::optional(result->failure != nullptr) : std::nullopt;
}

std::vector<Schedule> Shrinker::guesses() {
  return focus_on(runs_.idle_workers(), schedule_, signature_);
}

// ---- Haste ----

Schedule Shrinker::as_run(Schedule candidate) const {
  if (haste_ == Haste::on)
    candidate.limits.settle = std::min(candidate.limits.settle, kHastySettle);
  return candidate;
}

bool Shrinker::waits_out_recovery() const {
  const Duration settle = schedule_.limits.settle;
  MonotonicTime last{};
  for (const auto& [label, time] : latest_->began) last = std::max(last, time);
  // A short wait would leave any run undecided.
  return !is_unknown(signature_) && settle > 2 * kHastySettle &&
         latest_->virtual_end - latest_->setup_time - last >= settle;
}

void Shrinker::run_in_haste(const std::function<void()>& phase) {
  if (haste_ == Haste::misleading || is_inexact() || !waits_out_recovery()) return phase();
  const bool is_first = std::exchange(haste_, Haste::on) == Haste::untried;
  if (is_first && shows(as_run(schedule_)) != true) {
    haste_ = Haste::misleading;
    return phase();
  }
  const auto before = std::pair(schedule_, latest_);
  phase();
  haste_ = Haste::idle;
  if (latest_ == before.second) return;
  std::optional<Trial> trial = runs_.repeat(schedule_, TrialDetail::verdict);
  if (trial && trial->shows(signature_) && !breaks_command(*trial, *confirmed_.trial)) {
    latest_ = std::make_shared<Trial>(*std::move(trial));
    return;
  }
  std::tie(schedule_, latest_) = before;
  haste_ = Haste::misleading;
  phase();
}

// ---- Whether a sound program would pass ----

std::optional<bool> Shrinker::fails_soundly(const Schedule& schedule) const {
  const auto answer = ask(*options_.sound, task_of_candidate(schedule));
  if (!answer) return std::nullopt;
  const Trial trial = trial_of(schedule.seed, *answer);
  return is_unknown(signature_) ? !trial.findings().empty() : trial.failed();
}

// The candidate shows the failure. Other settings that make it fail without any fault are to blame
// themselves.
bool Shrinker::is_fair(const Schedule& candidate) {
  if (options_.sound != nullptr) return fails_soundly(candidate) == false;
  const Schedule control = control_of(schedule_, signature_);
  const Schedule new_control = control_of(candidate, signature_);
  // A command may rely on any earlier step. If it fails without faults, no run shows on which.
  if (is_failed_command(signature_))
    return encode_schedule(control) == encode_schedule(new_control) ||
           (shows(new_control) == false && shows(control) == false);
  if (control.timeline.size() == schedule_.timeline.size()) return true;
  // With a short limit, even the start of the cluster leaves a shortened timeline undecided.
  if (!is_unknown(signature_) && is_same_world(candidate, schedule_)) return true;
  return shows(new_control) == false || shows(control) == true;
}

// ---- The cause ----

// Trial::keys has the signatures of violations.
bool Shrinker::can_keep_cause() const {
  return !runs_programs_ && !is_inexact() && !waits_for_program(signature_) &&
         confirmed_.trial->keys.contains(to_text(signature_));
}

bool Shrinker::keeps_cause(const Schedule& candidate) {
  if (!can_keep_cause()) return true;
  const auto kinds = cause_kinds(runs_.idle_workers(), candidate, signature_);
  if (!kinds_) kinds_ = kinds;
  return kinds == kinds_;
}

// An analysis costs several runs, so only the result of a phase is checked, until one has arrived
// at another bug. That phase is repeated, and every candidate is checked from then on, because the
// other bug stays within reach.
bool Shrinker::run_phase(const std::function<void()>& phase) {
  const auto before = std::tuple(schedule_, confirmed_, latest_);
  const Bytes start = encode_schedule(schedule_);
  const bool is_checked = checks_each_cause_;  // A phase within this one may change that.
  phase();
  if (encode_schedule(schedule_) == start) return false;
  if (is_checked || keeps_cause(schedule_)) return true;
  std::tie(schedule_, confirmed_, latest_) = before;
  checks_each_cause_ = true;
  phase();
  return encode_schedule(schedule_) != start;
}

// ---- Confirmation ----

bool Shrinker::is_confirmed() const {
  return encode_schedule(confirmed_.schedule) == encode_schedule(schedule_);
}

bool Shrinker::confirm(TrialDetail detail) {
  return weight_of(schedule_) > weight_of(confirmed_.schedule) || confirm_any_size(detail);
}

bool Shrinker::confirm_any_size(TrialDetail detail) {
  if (is_confirmed() && (confirmed_.detail == detail || confirmed_.detail == TrialDetail::full))
    return true;
  Repetition again = run_until_shown(2, latest_.get(), detail);
  is_cut_short_ = is_cut_short_ || again.is_cut_short;
  if (again.trial) {
    latest_ = std::make_shared<Trial>(*std::move(again.trial));
    confirmed_ = {schedule_, latest_, detail};
    return true;
  }
  // Chance has no part in an exact run, but it may have in the death of its process.
  if (again.is_cut_short && !is_inexact() && !latest_->digest.empty() && !is_confirmed())
    confirmed_ = {schedule_, latest_};
  schedule_ = confirmed_.schedule;
  latest_ = confirmed_.trial;
  return again.is_cut_short;
}

// `earlier` counts as one of the runs if the next has the same digest. It need not, because the
// runs of candidates have a lower bound on events.
Shrinker::Repetition Shrinker::run_until_shown(int times, const Trial* earlier,
                                               TrialDetail detail) {
  // A real program can be inexact without a warning, for example by executing rdrand.
  const bool is_external = !capabilities_of(schedule_).is_predictable;
  int shown = 0;
  std::string digest;
  for (int run = 0; run < (is_inexact() ? kInexactConfirmations : 2); ++run) {
    std::optional<Trial> trial = runs_.repeat(schedule_, detail);
    if (!trial) return {.is_cut_short = true};
    const bool differs = std::exchange(digest, trial->digest) != trial->digest && run != 0;
    if (trial->may_differ() || (is_external && differs)) runs_.assume_inexact();
    if (run == 0 && earlier != nullptr && (earlier->digest == digest || is_inexact())) ++shown;
    if (!trial->shows(signature_)) {
      if (!is_inexact() && !is_external) return {};
    } else if (++shown >= times) {
      return {.trial = is_inexact() || !differs ? std::move(trial) : std::nullopt};
    }
  }
  return {};
}

}  // namespace rejoin::sim
