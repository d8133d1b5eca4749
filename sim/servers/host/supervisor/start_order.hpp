// The first start of a node, as `docker compose up` orders it: the node waits for those of
// `start-after`, and then shows that it is healthy or has completed.
//
// Invariant: a milestone is reached once in a run. A later start, as after a crash, waits for
// nothing.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "model/tree_map.hpp"
#include "sim/kernel/operable.hpp"
#include "sim/servers/host/guest_node.hpp"

namespace rejoin::sim::real {

class Supervisor;

class StartOrder {
 public:
  StartOrder(GuestNode& node, Supervisor& supervisor, std::function<bool()> is_ready)
      : node_(node), supervisor_(supervisor), is_ready_(std::move(is_ready)) {}

  // Calls `start` at once, or in a later event of the node.
  void await_turn(const std::function<void()>& start);
  void on_started();
  void on_completed() { reach(StartCondition::Kind::completed); }
  [[nodiscard]] bool has_completed() const;

  // The stage beyond which the node cannot be yet.
  [[nodiscard]] Operable::Stage stage_max() const;
  // As Operable::setup_problem.
  [[nodiscard]] std::string problem() const;

 private:
  [[nodiscard]] bool has_reached(NodeId node, StartCondition::Kind milestone) const;
  void reach(StartCondition::Kind milestone);
  [[nodiscard]] bool is_health_awaited() const;
  void check_health();

  GuestNode& node_;
  Supervisor& supervisor_;
  const std::function<bool()> is_ready_;
  TreeMap<NodeId, Nanoseconds> seen_;  // when each awaited node had reached its milestone
  std::optional<Nanoseconds> started_;
  std::string health_command_;  // empty: the node is healthy when it is ready
  std::shared_ptr<Errand> last_check_;
};

}  // namespace rejoin::sim::real
