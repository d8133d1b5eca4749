// Questions about the present state of a run that no fact answers. The answers come from the
// simulated machines and from what the plugins declare, and never from a node.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "model/history.hpp"
#include "model/ids.hpp"
#include "model/params.hpp"
#include "model/time.hpp"

namespace rejoin::sim {

// A majority of running members that reach each other, while every other node is down, paused, or
// cut off from each of them in at least one direction.
struct HealthyCore {
  std::vector<NodeId> nodes{};  // ascending; empty if there is no such majority
  MonotonicTime disturbed{};    // the last fault, start or stop
  MonotonicTime since{};        // that, or the last admission of one of `nodes`
  bool hears_outsider = false;  // through a one-way cut
  bool has_outsider = false;    // some node that has run is not among `nodes`
};

class Machines {
 public:
  virtual ~Machines() = default;

  [[nodiscard]] virtual const HealthyCore& core() const = 0;
  // These three count from HealthyCore::since. None means that the configuration does not promise
  // it with this core. Without a partition, the leader is that of the cluster.
  [[nodiscard]] virtual std::optional<Duration> time_to_serve(const Operation& operation) const = 0;
  [[nodiscard]] virtual std::optional<Duration> time_to_lead(
      std::optional<PartitionId> partition) const = 0;
  [[nodiscard]] virtual std::optional<Duration> time_to_detect() const = 0;
  // How many tries of the operation that the client is ending went to the core.
  [[nodiscard]] virtual std::size_t tries_at_core(ClientId client) const = 0;

  // The number of failed checks after which a member is down. 0 for other kinds of detector.
  [[nodiscard]] virtual std::uint32_t failure_limit() const = 0;
  // How much of each partition's log a replica may keep in its store.
  [[nodiscard]] virtual std::uint64_t backlog_bytes() const = 0;
  // The parameters of the mechanism that keeps hints. Null if there is none.
  [[nodiscard]] virtual const Params* hint_params() const = 0;
  [[nodiscard]] virtual std::uint64_t disk_space(NodeId node, std::string_view prefix) const = 0;
};

}  // namespace rejoin::sim
