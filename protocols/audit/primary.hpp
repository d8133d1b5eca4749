// The rules of `replicate: primary`, after Kafka's replication protocol (KIP-101, 279, 497, 903 and
// 966). primary.cpp has those of a replica, and controller.cpp those of the controller.
#pragma once

#include <optional>

#include "protocols/node/component.hpp"
#include "protocols/replication/primary/follower.hpp"
#include "protocols/replication/primary/leader.hpp"

namespace rejoin::replication::primary {

void audit_decision(NodeBus& bus, const Versioned& before, const Situation& in,
                    const Leadership& next);

// Checks one input of a primary. It is made before that input, unless only the output is checked.
class LeaderAudit {
 public:
  LeaderAudit(NodeBus& bus, const Leader& leader, const Input& in, NodeId follower = {});

  void check_position(const LogFetch& fetch, const Position& position);
  // Before the output is applied to the log. `proposed` is the last change that the replica sent.
  void check_output(const Output& out, Change& proposed);
  // After the review of a tick, nothing may be overdue.
  void check_tick();

 private:
  // Of one follower, before the input.
  struct Stream {
    Holder holder{};
    Progress::State state{};
    std::uint64_t serial = 0;
    EpochOffset asked{};
    std::optional<Offset> end{};
    std::uint64_t next = 0;
    MonotonicTime waiting_since{};
    MonotonicTime copy_asked{};
  };

  void expect(bool holds, const char* claim) const {
    bus_.audit(holds, claim, [this](Describer& out) { describe(out); });
  }
  void describe(Describer& out) const;
  void check_requests(const Output& out);
  void check_change(const Change& change);
  [[nodiscard]] bool is_held(const Holders& holders, Offset offset) const;
  [[nodiscard]] bool has_lagged(NodeId node) const;

  NodeBus& bus_;
  const Leader& leader_;
  Input in_;
  const Settings& settings_;
  const Log& log_;
  const Holders& in_sync_;
  Stream was_;
};

}  // namespace rejoin::replication::primary
