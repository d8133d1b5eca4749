// Runs the candidates of one shrink in workers, and remembers their results.
//
// Invariants:
// 1. While runs are exact, `result_of` runs each schedule once, unless its bound has cut it
//    off and is then raised. `repeat` always makes a real run.
// 2. A run that was abandoned has no result, and is neither counted nor remembered.
// 3. Results and the count do not depend on the number of workers: a run that `foresee` has started
//    counts only when `result_of` asks for it, with the same bound.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <utility>

#include "model/hash.hpp"
#include "model/tree_map.hpp"
#include "sim/explore/trial.hpp"

namespace rejoin::sim {

class CandidateRuns {
 public:
  struct Result {
    std::shared_ptr<const Trial> failure{};  // null unless the run shows the signature
    bool is_exact = true;
    std::uint64_t events = 0;
  };

  // The workers and the signature outlive it. `gives_up` is asked several times a second during a
  // run, which is abandoned if it is true.
  CandidateRuns(Workers& workers, const Signature& signature, std::function<bool()> gives_up)
      : workers_(workers), signature_(signature), gives_up_(std::move(gives_up)) {}
  ~CandidateRuns() { workers_.abandon(); }
  CandidateRuns(const CandidateRuns&) = delete;
  CandidateRuns& operator=(const CandidateRuns&) = delete;

  // The run ends after `events_max` events. None: it was abandoned.
  [[nodiscard]] std::optional<Result> result_of(const Schedule& schedule, std::uint64_t events_max);
  // Starts the run if it is not known. Returns false if no worker is idle.
  bool foresee(const Schedule& schedule, std::uint64_t events_max);
  // None: it was abandoned.
  [[nodiscard]] std::optional<Trial> repeat(const Schedule& schedule, TrialDetail detail);
  // Returns the workers, with nothing open.
  [[nodiscard]] Workers& idle_workers();

  // From now on, nothing is remembered, and a candidate passes only after kInexactAttempts runs.
  void assume_inexact();
  [[nodiscard]] bool is_inexact() const { return is_inexact_; }
  [[nodiscard]] std::uint64_t count() const { return count_; }

 private:
  struct Known {
    Result result{};
    std::uint64_t events_max = 0;
  };

  // Null if the schedule has to be run.
  [[nodiscard]] const Result* recall(const Hash128& schedule, std::uint64_t events_max) const;
  // Returns the number of the task, which is under way or in `early_`.
  std::uint64_t start(const Schedule& schedule, std::uint64_t events_max);
  // Returns false if it has given up.
  bool wait_until(const std::function<bool()>& is_done);

  Workers& workers_;
  const Signature& signature_;
  std::function<bool()> gives_up_;
  TreeMap<Hash128, Known> known_;                    // by schedule
  TreeMap<std::uint64_t, Result> early_;             // by task, until `result_of` takes them
  TreeMap<std::uint64_t, std::uint64_t> under_way_;  // the seed of each task
  std::uint64_t count_ = 0;
  bool is_inexact_ = false;
};

}  // namespace rejoin::sim
