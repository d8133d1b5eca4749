// Tries what the nodes of a program do together. `write` and `read` must work, and there must be
// several nodes.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/init/trial_runs.hpp"

namespace rejoin::app {

struct ClusterFindings {
  std::string problem{};     // why the nodes are not a cluster, as a clause; empty if they are
  bool misses_keys = false;  // Some node has answered `read` of a written key with NOT FOUND.
  NodeId sole_writer{};      // if only one node has accepted writes
};
// Writes through each node, and reads everything through each node.
[[nodiscard]] ClusterFindings try_cluster(const TrialRuns& trials, const SystemKeys& keys);

// Slows the links between the nodes, and reads written keys and an absent one with `direct-read`,
// or else with `read`. Says which read then took longer, as a clause. Empty if none did.
[[nodiscard]] std::string find_forwarded_read(const TrialRuns& trials, const SystemKeys& keys);

// Restarts the other nodes while node-1 is down. Returns one that then exits, although it can
// restart in a healthy cluster.
[[nodiscard]] NodeId find_impatient_node(const TrialRuns& trials, const SystemKeys& keys);

// Cuts off each group of nodes in turn. Returns the first without which even a new cluster cannot
// write some key, or else nothing.
[[nodiscard]] std::vector<NodeId> find_indispensable(const TrialRuns& trials,
                                                     const SystemKeys& keys,
                                                     std::vector<std::vector<NodeId>> groups);

struct RedisShards {
  std::string direct_read{};  // that replicas answer too
  std::uint32_t copies = 0;
};
// None unless the nodes redirect reads as the shards of the Redis cluster protocol do.
[[nodiscard]] std::optional<RedisShards> try_redis_shards(const TrialRuns& trials,
                                                          const SystemKeys& keys);

struct ComparisonFindings {
  std::string obstacle{};    // why the nodes' own copies cannot be read, as a clause
  std::uint32_t copies = 0;  // of each key, if that is only on some nodes and --set does not say so
};
// Checks replicas-converge.
[[nodiscard]] ComparisonFindings try_comparing(const TrialRuns& trials, const SystemKeys& keys);

}  // namespace rejoin::app
