// Decides which faults, starts and stops could delay a recovery, and so restart the time bounds.
//
// Invariants:
// 1. A fault is *minor* while the timeouts bear it together with the other minor ones. It restarts
//    nothing. If it loses messages, it may cost each operation a few tries while it lasts.
// 2. Any other fault that acts on single messages or disk operations is *dormant* until it has
//    affected one.
// 3. A node is *absent* while it is down or paused, or has no link to the majority in either
//    direction. A client is absent until its first operation. Nothing that is confined to absent
//    hosts and their links restarts a bound.
// 4. A *bystander* is a node of the built-in store that neither leads nor owns anything, and that
//    the majority does not need. Its faults restart only the bounds that the settings imply.
// 5. A fault that declares neither its magnitude nor its reach always counts.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/faults/fault.hpp"
#include "sim/system/health/tolerance.hpp"
#include "sim/system/observer.hpp"

namespace rejoin::sim {

// A fault that names clients is not confined to some nodes.
[[nodiscard]] bool names_clients(const Step& step);
// An external system needs a majority of each of its roles.
[[nodiscard]] bool is_majority(const RunView& run, const std::vector<NodeId>& nodes);

class Disturbances {
 public:
  // A fault that keeps nodes out of the healthy majority, or leaves no such majority.
  struct Obstacle {
    enum class Kind : std::uint8_t { pause, gray, light_loss };
    Kind kind{};
    std::vector<NodeId> nodes;  // empty if it is not confined to nodes
  };

  Disturbances(const RunView& run, Kernel& kernel);

  void before_injection(const fact::FaultInjected& fault);
  // `lasts`: it stays in force until on_ended.
  void on_injected(const Step& step, const Injection& injection, bool lasts);
  void on_ended(const std::string& label);
  void on_process(NodeId node, bool has_started);
  // These two return whether a fault has begun to count.
  bool on_client_active(ClientId client);
  bool review();

  [[nodiscard]] std::vector<Obstacle> obstacles() const;
  [[nodiscard]] bool has_cuts() const;
  // The longest time that minor faults have added to a round trip since the last restart.
  [[nodiscard]] Duration added_round_trip() const { return added_round_trip_; }
  // See HealthyCore for these.
  [[nodiscard]] std::uint32_t lost_tries() const { return tolerance_.tries_lost_to(minor_sum()); }
  [[nodiscard]] MonotonicTime last_event() const { return last_event_; }
  [[nodiscard]] MonotonicTime since() const { return since_; }
  [[nodiscard]] MonotonicTime healthy_since() const { return healthy_since_; }
  [[nodiscard]] MonotonicTime noticed() const { return noticed_; }
  [[nodiscard]] bool has_had_fault() const { return has_had_fault_; }

 private:
  enum class State : std::uint8_t { minor, dormant, counts };
  struct Fault {
    fact::FaultInjected fact;
    Injection injection;
    MonotonicTime began{};
    State state = State::counts;
    bool has_reach = false;  // The injection's `hosts` or `affects_link` are all that it affects.
    bool names_clients = false;
    std::optional<MonotonicTime> ended{};
  };

  [[nodiscard]] State state_of(const Fault& fault) const;
  [[nodiscard]] Magnitude minor_sum() const;
  [[nodiscard]] std::vector<NodeId> gray_nodes(const Fault& fault) const;
  // `also` counts as running.
  [[nodiscard]] std::vector<NodeId> present_nodes(NodeId also = {}) const;
  [[nodiscard]] std::vector<NodeId> majority_side(std::vector<NodeId> running) const;
  [[nodiscard]] bool affects(const Fault& fault, const std::vector<NodeId>& nodes) const;
  // Returns `present` without the bystanders among `suspects`.
  [[nodiscard]] std::vector<NodeId> without_bystanders(std::vector<NodeId> present,
                                                       const std::vector<NodeId>& suspects) const;
  void restart_for(const Fault& fault, const std::vector<NodeId>& present);
  void restart(bool also_stated_bounds);

  RunView run_;
  Kernel& kernel_;
  Tolerance tolerance_;
  fact::FaultInjected announced_;
  std::vector<NodeId> present_before_;  // the injection of `announced_`
  std::vector<Fault> in_force_;
  std::vector<Fault> recent_;  // minor faults that have just ended
  TreeSet<ClientId> active_clients_;
  Duration added_round_trip_{};
  MonotonicTime last_event_{};
  MonotonicTime since_{};
  MonotonicTime healthy_since_{};
  MonotonicTime noticed_{};
  bool has_had_fault_ = false;
};

}  // namespace rejoin::sim
