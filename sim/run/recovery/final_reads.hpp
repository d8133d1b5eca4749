// Retries the last read of each key if it got no answer, after the recovery phase.
//
// Invariants:
// 1. A retry that is answered joins the history, so every invariant judges it. One that is not
//    stays out, and does not count against the availability of the system.
// 2. Retries come at doubling intervals, until limits.settle has passed.
// 3. If `check` needs final reads, any last read is retried. Otherwise only those of the `read`
//    steps that end the timeline of an external system are, unless they expect a result.
#pragma once

#include <functional>
#include <optional>

#include "model/tree_map.hpp"
#include "sim/run/timeline/timeline.hpp"

namespace rejoin::sim {

class FinalReads {
 public:
  static constexpr const char* kLabel = "final read";  // no step has it: labels have no spaces
  // Dispatches one event. False if the run cannot go on.
  using Advance = std::function<bool()>;
  using Answered = std::function<void(const Operation& invoked, const Operation& returned)>;

  [[nodiscard]] static bool are_retried(const Schedule& schedule);

  FinalReads(const Schedule& schedule, const Kernel& kernel, Timeline& timeline);

  // Sees every fact of the run, and returns whether it is about a retry.
  [[nodiscard]] bool takes(const Fact& fact);
  // False if it was cut short.
  [[nodiscard]] bool retry(const Advance& advance, const Answered& answered);
  [[nodiscard]] bool has_given_up() const { return has_given_up_; }

 private:
  void on_ended(const Operation& operation);

  const Schedule& schedule_;
  const Kernel& kernel_;
  Timeline& timeline_;
  TreeSet<std::string> steps_;  // whose reads are retried
  TreeMap<Key, Operation> last_;
  Operation invoked_;  // the current retry
  Operation ended_;
  bool is_open_ = false;
  bool has_given_up_ = false;
};

}  // namespace rejoin::sim
