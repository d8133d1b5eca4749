// Draws single injections of a nemesis's faults, at times that the caller chooses. The rounds and
// the search around a timeline both get their faults from it.
//
// Invariants:
// 1. Every fault is drawn by draw_steps, and so stays within its class of `tolerates`.
// 2. No fault is aimed at a node that has left, or that has yet to join.
#pragma once

#include <string>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/scenario/draw/dice.hpp"
#include "sim/scenario/draw/draw.hpp"
#include "sim/scenario/draw/steps.hpp"

namespace rejoin::sim {

[[nodiscard]] bool changes_members(const NemesisFault& fault);

// The labels of the steps that inject each fault, by its name.
using FaultLabels = TreeMap<std::string, std::vector<std::string>>;
// The requests of a seed that has only those steps. `remedy` says how to get the other faults.
[[nodiscard]] std::vector<TestRequest> requests_of_seed(const Nemesis& nemesis,
                                                        const FaultLabels& labels,
                                                        const std::string& remedy);

class Striker {
 public:
  using Nodes = TreeSet<NodeId>;

  // Appends the steps to `out`.
  Striker(const Nemesis& nemesis, const Vocabulary& vocabulary, const Schedule& schedule,
          const Variation& variation, std::vector<DrawnStep>& out);

  void begin_round(std::uint32_t round, MonotonicTime at);
  // The rest of this round has no aimed crashes.
  void stop_aiming() { may_aim_ = false; }

  [[nodiscard]] std::size_t below(std::size_t bound);
  [[nodiscard]] Duration between(DurationRange range);

  // Returns the nodes that it hits, as far as they are known before the run.
  Nodes strike(NemesisFault fault, MonotonicTime at, Duration length, const Nodes& wanted = {});
  // For up to five seconds, unless the file gives its length. Does nothing for null.
  void strike_briefly(const NemesisFault* fault, MonotonicTime at);
  // Draws all the faults of `part`, between its `from` and `until`.
  void draw_part(Nemesis part);

  [[nodiscard]] const NemesisDice& dice() const { return dice_; }
  // These two assume that every change of the members takes place.
  [[nodiscard]] const Nodes& members() const { return members_; }
  [[nodiscard]] const Nodes& spares() const { return spares_; }
  [[nodiscard]] const FaultLabels& labels() const { return labels_; }
  [[nodiscard]] MonotonicTime last_fault_end() const { return last_fault_end_; }
  [[nodiscard]] bool has_restart_in_round() const { return has_restart_; }
  [[nodiscard]] bool has_too_many() const { return has_too_many_ || steps_.size() > kDrawnMax; }

 private:
  Tree draw_victims(const Alternatives& choices, const Nodes& allowed, const Nodes& wanted);

  const Nemesis& nemesis_;
  const Vocabulary& vocabulary_;
  const Schedule& schedule_;
  const Variation& variation_;
  NemesisDice dice_;
  std::vector<DrawnStep>& steps_;
  FaultLabels labels_;
  Nodes members_;
  Nodes spares_;
  MonotonicTime last_fault_end_{};
  MonotonicTime long_outage_end_{};
  std::uint32_t round_ = 0;
  int strikes_ = 0;  // in this round
  std::uint64_t draws_ = 0;
  bool has_restart_ = false;
  bool may_aim_ = true;
  bool has_too_many_ = false;
};

}  // namespace rejoin::sim
