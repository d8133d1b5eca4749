#include "sim/explore/shrink/candidate_runs.hpp"

#include <algorithm>

#include "sim/explore/shrink/shrink.hpp"
#include "sim/run/verify/canonical.hpp"

namespace rejoin::sim {

std::optional<CandidateRuns::Result> CandidateRuns::result_of(const Schedule& schedule,
                                                              std::uint64_t events_max) {
  const Hash128 key = hash128(encode_schedule(schedule));
  if (const Result* const known = recall(key, events_max)) return *known;
  Result out;
  for (int attempt = 0; attempt < (is_inexact_ ? kInexactAttempts : 1) && !out.failure; ++attempt) {
    const std::uint64_t task = start(schedule, events_max);
    if (!wait_until([&] { return early_.contains(task); })) return std::nullopt;
    out = early_.extract(task).mapped();
    ++count_;
  }
  if (!is_inexact_ && out.is_exact) known_[key] = {.result = out, .events_max = events_max};
  return out;
}

bool CandidateRuns::foresee(const Schedule& schedule, std::uint64_t events_max) {
  if (workers_.open() >= workers_.count()) return false;
  if (recall(hash128(encode_schedule(schedule)), events_max) == nullptr)
    start(schedule, events_max);
  return true;
}

std::optional<Trial> CandidateRuns::repeat(const Schedule& schedule, TrialDetail detail) {
  const auto answer = ask(idle_workers(), task_of_candidate(schedule, detail));
  return answer ? std::optional(trial_of(schedule.seed, *answer)) : std::nullopt;
}

Workers& CandidateRuns::idle_workers() {
  (void)wait_until([this] { return under_way_.empty(); });
  return workers_;
}

void CandidateRuns::assume_inexact() {
  is_inexact_ = true;
  known_.clear();
}

const CandidateRuns::Result* CandidateRuns::recall(const Hash128& schedule,
                                                   std::uint64_t events_max) const {
  const auto known = known_.find(schedule);
  if (known == known_.end()) return nullptr;
  const auto& [result, bound] = known->second;
  // A run that its bound has cut off may fail if it goes on.
  return !result.failure && result.events >= bound && events_max > bound ? nullptr : &result;
}

std::uint64_t CandidateRuns::start(const Schedule& schedule, std::uint64_t events_max) {
  Schedule bounded = schedule;
  bounded.limits.events = std::min(bounded.limits.events, events_max);
  Bytes task = task_of_candidate(bounded);
  const std::uint64_t number = hash64(task);
  if (!early_.contains(number) && under_way_.try_emplace(number, schedule.seed).second)
    workers_.submit(number, std::move(task));
  return number;
}

bool CandidateRuns::wait_until(const std::function<bool()>& is_done) {
  while (!is_done()) {
    const std::optional<Workers::Answer> answer = workers_.next(kTick);
    // A signal that stops the command may have reached the programs of this run, too.
    if (workers_.failed() || gives_up_()) {
      workers_.abandon();
      under_way_.clear();
      return false;
    }
    if (!answer) continue;
    Trial trial = trial_of(under_way_.extract(answer->task).mapped(), *answer);
    Result& result = early_[answer->task];
    result.is_exact = !trial.may_differ();
    result.events = trial.events;
    if (trial.shows(signature_)) result.failure = std::make_shared<Trial>(std::move(trial));
  }
  return true;
}

}  // namespace rejoin::sim
