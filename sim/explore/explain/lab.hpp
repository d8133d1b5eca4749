// Where the variants of one schedule are run: in workers, with the answers in the order asked.
//
// Invariants:
// 1. Once it has stopped, every answer that needs a run is an empty one and comes at once. Callers
//    finish their loops, then look at `stopped` before they believe the result.
// 2. A run that was abandoned is neither counted nor remembered.
// 3. One more worker keeps the recording of the original run, and answers all questions about it.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/explore/explain/explain.hpp"
#include "sim/explore/time_limit.hpp"
#include "sim/explore/values/moments.hpp"
#include "sim/rerun/variant.hpp"
#include "sim/rerun/workers.hpp"

namespace rejoin::sim::explaining {

struct EventTold {
  MonotonicTime at{};
  std::string what{};
  REJOIN_FIELDS(at, what)
};

class Lab {
 public:
  // Both outlive it. Runs the schedule as it is.
  Lab(const Schedule& schedule, const ExplainOptions& options);

  [[nodiscard]] const Summary& original() const { return original_; }
  // The failure that all further questions are about.
  void choose(const Explanation::Failure& failure) { failure_ = failure; }
  // Whether a second run of the schedule does the same. That is the run which is recorded.
  [[nodiscard]] bool repeats();

  // Variants that are not reseeded are run once, however often they are asked for.
  [[nodiscard]] std::vector<Explanation::Outcome> outcomes(const std::vector<Variant>& variants);
  [[nodiscard]] Explanation::Outcome without(const Labels& steps);
  // Whether `without` would answer from memory.
  [[nodiscard]] bool knows(const Labels& steps) const { return recall(steps).has_value(); }
  // Leaves these steps out of all variants that are not reseeded, if the run without them fails at
  // the same instant. Returns whether it does.
  bool leave_out(const Labels& late_steps);
  [[nodiscard]] std::vector<EventTold> tell(const std::vector<std::uint64_t>& events);
  [[nodiscard]] Explanation::Chain chain(const Labels& causes,
                                         const std::vector<Labels>& minimal_sets = {});
  // These two are only for an external system.
  [[nodiscard]] MomentSubject moment_subject();
  [[nodiscard]] std::vector<ObservedCopy> probe(const Key& key,
                                                const std::vector<MonotonicTime>& instants);
  [[nodiscard]] Explanation::Contrast contrast(const Variant& twin, const Labels& pinned);

  void announce(std::string doing) { doing_ = std::move(doing); }
  [[nodiscard]] bool stopped() const { return stopped_; }
  // Whether it was the time limit that has stopped it.
  [[nodiscard]] bool is_out_of_time() const { return is_out_of_time_; }
  [[nodiscard]] Duration spent() const { return TimeLimit::Clock::now() - began_; }
  [[nodiscard]] bool has_no_process() const { return workers_.failed() || keeper_.failed(); }
  [[nodiscard]] std::uint64_t runs() const { return runs_; }

 private:
  struct Task;
  struct Reply;
  class Bench;
  [[nodiscard]] static Work work_on(const Schedule& schedule, const ExplainOptions& options);
  [[nodiscard]] std::optional<Explanation::Outcome> recall(const Labels& steps) const;
  [[nodiscard]] TreeSet<std::string> key_of(const Labels& steps) const;
  [[nodiscard]] bool must_stop(bool needs_run);
  // `take` gets the position of each task and its reply, in any order.
  void ask(const std::vector<Task>& tasks, const std::function<void(std::size_t, Reply)>& take);
  [[nodiscard]] Reply ask(const Task& task);
  void locate_crash(std::uint64_t events_max);

  const ExplainOptions& options_;
  const TimeLimit::Clock::time_point began_ = TimeLimit::Clock::now();
  const TimeLimit limit_;
  Workers workers_;
  Workers keeper_;
  bool is_recorded_ = false;  // The keeper has the recording.
  Summary original_;
  Explanation::Failure failure_;
  std::uint64_t survives_ = 0;  // so many events, of a run that crashes; 0: it does not
  TreeMap<TreeSet<std::string>, Explanation::Outcome> known_;  // by the steps that are removed
  Labels left_out_;
  std::string doing_ = "running the scenario";
  std::uint64_t runs_ = 0;
  bool stopped_ = false;
  bool is_out_of_time_ = false;
};

}  // namespace rejoin::sim::explaining
