// The state of one shrink: the smallest schedule so far, the rules by which a candidate replaces
// it, and the time that is left. The order of the candidates is up to its callers, shrink.cpp and
// frugal.cpp.
//
// Invariants:
// 1. Outside run_in_haste, a run of schedule() has shown the signature. latest() is its trial.
// 2. A candidate is taken only if all its control runs have ended.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>

#include "sim/explore/shrink/candidate_runs.hpp"
#include "sim/explore/shrink/ground.hpp"
#include "sim/explore/shrink/shrink.hpp"
#include "sim/explore/time_limit.hpp"

namespace rejoin::sim {

class Shrinker {
 public:
  // The references outlive it.
  Shrinker(Schedule schedule, const Signature& signature, const Vocabulary& vocabulary,
           Workers& workers, const ShrinkOptions& options);
  ~Shrinker();
  Shrinker(const Shrinker&) = delete;
  Shrinker& operator=(const Shrinker&) = delete;

  // Returns whether the original shows the signature. Nothing else may be called unless it does.
  [[nodiscard]] bool begin();
  enum class Outcome : std::uint8_t { minimal, stopped, unstable };
  // Returns the last schedule that was confirmed. None: the original has failed only once.
  [[nodiscard]] std::optional<Shrunk> finish(Outcome outcome);

  [[nodiscard]] const Schedule& schedule() const { return schedule_; }
  [[nodiscard]] const Trial& latest() const { return *latest_; }
  [[nodiscard]] const Signature& signature() const { return signature_; }
  [[nodiscard]] const Vocabulary& vocabulary() const { return vocabulary_; }
  [[nodiscard]] const ShrinkOptions& options() const { return options_; }
  [[nodiscard]] bool is_inexact() const { return runs_.is_inexact(); }
  // So many candidates keep the workers busy.
  [[nodiscard]] std::size_t batch() const { return workers_.count(); }
  // Whether a bound on runs or time has been reached.
  [[nodiscard]] bool is_over() const;

  // With `no_higher`, a candidate must not take much longer than the schedule that it replaces.
  enum class Cost : std::uint8_t { bounded, no_higher };
  // The first candidate that fails in the same way becomes the schedule. Returns its position.
  std::optional<std::size_t> take_first(std::span<Schedule> candidates, Cost cost = Cost::bounded);
  bool take(std::optional<Schedule> candidate, Cost cost = Cost::bounded);
  // Whether it can be run, and asks no more of the system than the original.
  [[nodiscard]] bool is_allowed(const Schedule& candidate) const;
  // None: there was no time for the run.
  [[nodiscard]] std::optional<bool> shows(const Schedule& schedule);
  // The guesses of focus.hpp.
  [[nodiscard]] std::vector<Schedule> guesses();

  // Returns whether the phase has changed the schedule, and sees to it that the cause stays.
  bool run_phase(const std::function<void()>& phase);
  // Runs a phase whose candidates wait only briefly for the cluster to recover, if the failure
  // would otherwise take the whole of `limits.settle`. A correct system may need that time, so the
  // result of the phase gets it. If that passes, this phase is repeated with it, as are all later
  // ones.
  void run_in_haste(const std::function<void()>& phase);
  // The candidates may lose all guarantees except the one that was violated.
  void keep_only_violated_guarantee() { ground_.keep_only(check_name(signature_)); }

  // Returns whether the schedule shows the signature twice. If it does, it is the one to go back
  // to; otherwise this goes back. A schedule that has grown on its way to a small one is not run.
  bool confirm(TrialDetail detail = TrialDetail::verdict);
  // Like `confirm`, but the schedule may have grown.
  bool confirm_any_size(TrialDetail detail = TrialDetail::verdict);
  [[nodiscard]] bool is_confirmed() const;
  [[nodiscard]] const Trial& confirmed_trial() const { return *confirmed_.trial; }

 private:
  using Clock = TimeLimit::Clock;
  struct Confirmed {
    Schedule schedule{};
    std::shared_ptr<const Trial> trial{};
    std::optional<TrialDetail> detail{};  // of its second run; none: it has had only one
  };
  struct Repetition {
    std::optional<Trial> trial{};
    bool is_cut_short = false;
  };

  [[nodiscard]] Schedule as_run(Schedule candidate) const;
  [[nodiscard]] bool waits_out_recovery() const;
  [[nodiscard]] std::uint64_t events_max(Cost cost) const;
  [[nodiscard]] bool accepts(const Schedule& candidate, const Trial& trial, Cost cost);
  [[nodiscard]] bool is_fair(const Schedule& candidate);
  [[nodiscard]] std::optional<bool> fails_soundly(const Schedule& schedule) const;
  [[nodiscard]] bool can_keep_cause() const;
  [[nodiscard]] bool keeps_cause(const Schedule& candidate);
  [[nodiscard]] Repetition run_until_shown(int times, const Trial* earlier, TrialDetail detail);

  [[nodiscard]] bool is_out_of_time() const;
  [[nodiscard]] bool is_closed();
  void show_progress() const;

  Schedule schedule_;
  std::shared_ptr<const Trial> latest_;
  Confirmed confirmed_;
  const ScheduleSize from_ = size_of(schedule_);
  const Signature& signature_;
  Ground ground_;
  const Vocabulary& vocabulary_;
  Workers& workers_;
  ShrinkOptions options_;
  CandidateRuns runs_;
  const bool runs_programs_;
  const bool has_slow_runs_;
  std::uint64_t events_max_ = 0;
  std::optional<Duration> recovery_;  // of the original schedule
  // The playground has no clock, and needs none without a limit.
  std::optional<Clock::time_point> began_;
  Duration reserve_{};                          // of the budget, for the last runs
  std::optional<TimeLimit> closing_;            // It begins when `stop` is first true.
  std::optional<std::vector<LinkKind>> kinds_;  // These define the cause that is to be kept.
  bool checks_each_cause_ = false;
  enum class Haste : std::uint8_t { untried, idle, on, misleading };
  Haste haste_ = Haste::untried;
  bool is_cut_short_ = false;  // There was no time to confirm the schedule.
};

// Tries to remove chunks of half the list, then of a quarter, and so on; the whole list first.
struct RemovalPlan {
  // Returns the candidates to try for a schedule that lacks one chunk, which is the argument.
  std::function<std::vector<Schedule>(Schedule without, std::size_t chunk)> candidates{};
  // Called for each single element of which no candidate was taken.
  std::function<void(const Schedule& with, const Schedule& without)> on_necessary{};
  std::size_t chunk_max = SIZE_MAX;
  bool repeats = true;  // Single elements are tried again until none can go.
};
void remove_elements(Shrinker& shrinker, const Removal& removal, const RemovalPlan& plan = {});

// Renames the steps whose labels no longer fit. A label is part of its step's random draws, so this
// tries up to that many seeds.
void relabel(Shrinker& shrinker, const Schedule& original, std::uint64_t seeds);

}  // namespace rejoin::sim
