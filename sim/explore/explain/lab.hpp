// Where the variants of one schedule are run: in workers, with the answers in the order asked.
//
// Invariant: once it has stopped, every answer is an empty one and comes at once. Whoever asks
// finishes its loops, then looks at `stopped` before it believes the result.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "sim/explore/explain/explain.hpp"
#include "sim/explore/explain/variant.hpp"
#include "sim/explore/values/moments.hpp"
#include "sim/explore/workers.hpp"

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
  // Whether a second run of the schedule does the same.
  [[nodiscard]] bool repeats();

  // Variants without fresh weather are run once, however often they are asked for.
  [[nodiscard]] std::vector<Explanation::Outcome> outcomes(const std::vector<Variant>& variants);
  [[nodiscard]] Explanation::Outcome without(const Labels& steps);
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
  [[nodiscard]] bool has_no_process() const { return workers_.failed(); }
  [[nodiscard]] std::uint64_t runs() const { return runs_; }

 private:
  struct Task;
  struct Reply;
  [[nodiscard]] static Reply work(const Schedule& schedule, const ExplainOptions& given,
                                  const Task& task);
  // `take` gets the position of each task and its reply, in any order.
  void ask(const std::vector<Task>& tasks, const std::function<void(std::size_t, Reply)>& take);
  [[nodiscard]] Reply ask(const Task& task);
  void locate_crash(std::uint64_t events_max);

  const ExplainOptions& options_;
  Workers workers_;
  Summary original_;
  Explanation::Failure failure_;
  std::uint64_t survives_ = 0;  // so many events, of a run that crashes; 0: it does not
  std::map<Labels, Explanation::Outcome> known_;
  std::string doing_ = "running the scenario";
  std::uint64_t runs_ = 0;
  bool stopped_ = false;
};

}  // namespace rejoin::sim::explaining
