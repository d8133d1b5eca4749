// A replication strategy: how the owners of a partition come to hold the same data. Each has one
// registration in this folder, and a scenario chooses one with `replicate`.
//
// Membership, placement, the store and the client protocol are the same for all of them. A strategy
// adds one component to the node, on Channel::sync. One with a leader also takes over the clients'
// reads and writes, by setting Coordination::requests, and always moves partitions in stages.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "model/registry.hpp"
#include "protocols/membership/cluster_state.hpp"
#include "protocols/partitioning/layout.hpp"
#include "protocols/raft/raft.hpp"
#include "protocols/store/store.hpp"
#include "protocols/sync/coordination.hpp"
#include "protocols/sync/gate.hpp"
#include "protocols/sync/mechanism.hpp"

namespace rejoin {

// The references outlive the component, except for `options`.
struct ReplicationParts {
  NodeId self;
  Env& machine;
  NodeBus& bus;
  const NodeOptions& options;
  const ClusterStateMachine& cluster;
  raft::Raft& raft;
  Store& store;
  Gate& gate;
  Coordination& coordination;
  Layout layout{};
};

// What force-new-cluster has made of a node's disk so far (protocols/assembly/bootstrap.hpp).
struct ForcedCluster {
  NodeId self;
  ClusterState state;  // its map names `self` alone
  ByteView raft_log;
  std::vector<DiskFile> files{};  // to replace, besides the identity and the cluster's snapshot
};

// The replicas of a partition that might lead it, at the end of a run.
struct Candidates {
  bool is_led = false;  // its newest leader still leads

  bool has_voters = false;       // a majority of the voters of its own Raft group is running
  bool is_last_running = false;  // the node that led it last
  std::uint32_t running = 0;     // of its owners
  std::uint32_t safe = 0;        // in sync, or eligible
  std::uint32_t safe_running = 0;
};

// The needs of a partition with a leader, beyond the election of that leader.
struct ServiceNeeds {
  Duration delay{};        // until it stops waiting for a silent replica
  std::size_t owners = 1;  // that must be healthy
  bool detector = false;   // the failure detector has to find the silent replicas first
  bool may_need_operator = false;
  std::uint64_t log_bytes = 0;  // of its log that each replica may keep in its store
};

struct ReplicationSpec {
  std::string_view name;
  std::string_view help;     // one line
  std::string_view details;  // a paragraph
  std::vector<ParamSpec> params{};
  // As those of a MechanismSpec.
  std::vector<std::string_view> promises{};
  std::vector<Condition> conditions{};
  // Why it cannot work with these options, as a sentence; empty if it can. May be null.
  std::string (*refuses)(const NodeOptions& options, const Params& params) = nullptr;
  // `params` is complete. The component is made before Raft starts.
  std::unique_ptr<Component> (*make)(const ReplicationParts& parts, const Params& params) = nullptr;
  // What an initial member has on its disk for this strategy. May be null.
  std::vector<DiskFile> (*founding_files)(NodeId self, const ClusterState& first,
                                          const NodeOptions& options) = nullptr;
  // Makes this node the only replica of every partition, with what it holds. May be null.
  void (*force)(ForcedCluster& cluster) = nullptr;
  bool has_leader = false;
  std::vector<std::string_view> mechanisms{};      // with a leader: the only ones that it can use
  std::vector<std::string_view> models{};          // the workloads that it serves
  void (*preload)(PreloadedDisk& disk) = nullptr;  // as that of a MechanismSpec
  bool has_groups = false;  // each partition is a Raft group, whose log can restore the store
  std::uint64_t replica_bytes = 0;  // memory for one replica of an empty partition
  // How long a leader serves without hearing from the cluster. Null or zero: there is no limit.
  Duration (*lease)(const NodeOptions& options, const Params& params) = nullptr;
  // Whether an operator can appoint a leader. Null means no.
  bool (*allows_promotion)(const Params& params) = nullptr;
  // Whether these settings let the partition have a leader. Null means that it needs none. A
  // majority of the cluster is running.
  bool (*can_lead)(const NodeOptions& options, const Params& params,
                   const Candidates& candidates) = nullptr;
  ServiceNeeds (*needs)(const NodeOptions& options, const Params& params) = nullptr;  // may be null
};

using Replications = Registry<ReplicationSpec>;

// The strategy must be registered.
[[nodiscard]] const ReplicationSpec& replication_of(const NodeOptions& options);
// Complete.
[[nodiscard]] Params replication_params(const NodeOptions& options);
// Why the strategy cannot work with the other options, as a sentence; empty if it can.
[[nodiscard]] std::string replication_problem(const NodeOptions& options);
// The options of partitioning, with what the strategy implies.
[[nodiscard]] PartitioningOptions partitioning_of(const NodeOptions& options);

}  // namespace rejoin
