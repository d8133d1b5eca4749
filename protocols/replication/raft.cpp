// One Raft group for each partition, as in CockroachDB and TiKV. The parts are in raft/.
#include <algorithm>

#include "protocols/replication/raft/replicas.hpp"
#include "protocols/replication/replication.hpp"

namespace rejoin::replication::groups::registration {

namespace {

Reads reads_of(const Params& params) {
  const auto& name = params.get<std::string>("reads");
  if (name == "log") return Reads::log;
  return name == "lease" ? Reads::lease : Reads::read_index;
}

std::unique_ptr<Component> make(const ReplicationParts& parts, const Params& params) {
  return std::make_unique<Replicas>(
      parts, Settings{.reads = reads_of(params),
                      .follower_reads = params.get<bool>("follower_reads"),
                      .is_joint = params.get<std::string>("changes") == "joint",
                      .node_timeout = params.get<Duration>("node_timeout")});
}

std::string refuses(const NodeOptions& options, const Params& params) {
  if (params.get<bool>("follower_reads") && reads_of(params) == Reads::log)
    return "follower-reads needs `reads: read-index` or `lease`";
  const Duration timeout = params.get<Duration>("node_timeout");
  if (timeout != Duration::zero() && (timeout < 3ms || timeout > 24h))
    return "node-timeout must be 0s, or from 3ms to 24h";
  if (options.store.fsync != Duration::zero()) {
    return "Raft syncs its log before every acknowledgement, so a period in `store.fsync` would "
           "save nothing; use `always`, and the fault `lost-sync` for a server that defers its "
           "syncs";
  }
  if (!options.raft.check_quorum && reads_of(params) == Reads::lease) {
    return "with `raft.check-quorum: false`, followers would not honor the leader's lease; use "
           "true, or `reads: read-index`";
  }
  if (options.membership.found_after != kNoLimit) {
    return "a cluster that `membership.found-after` founds would have no groups, and would reuse "
           "the identities of the first one's replicas; use `never`";
  }
  if (!options.partitioning.founded_with_map) {
    return "the first map names the first voters of each group, so it needs "
           "`cluster.founded-with-map: true`";
  }
  return {};
}

std::vector<raft::FoundedGroup> founded_groups(NodeId self, const PartitionMap& map) {
  std::vector<raft::FoundedGroup> founded;
  for (std::uint32_t p = 0; p < map.partition_count(); ++p) {
    if (!map.owns(self, PartitionId(p))) continue;
    std::vector<NodeId> voters = map.owners_of(PartitionId(p));
    // Owners are distinct: no ties.
    std::ranges::sort(voters);
    founded.push_back({.group = group_of(PartitionId(p)), .voters = std::move(voters)});
  }
  return founded;
}

std::vector<DiskFile> founding_files(NodeId self, const ClusterState& first,
                                     const NodeOptions& /*options*/) {
  return {
      raft::founding_log_file(founded_groups(self, *first.map), PartitionState::empty_snapshot())};
}

void preload(PreloadedDisk& disk) {
  std::vector<raft::FoundedGroup> founded = founded_groups(disk.self, disk.data.map());
  for (std::size_t i = 0; i < founded.size(); ++i) {
    founded[i].state = PartitionState::preload(disk, disk.owned[i]);
  }
  disk.files.push_back(raft::founding_log_file(founded, {}));
}

void force(ForcedCluster& cluster) {
  // Above the term of any records that the store has kept of a removed replica.
  constexpr Term kNewTerm{1'000'000};
  std::vector<GroupId> groups;
  for (std::uint32_t p = 0; p < cluster.state.map->partition_count(); ++p) {
    groups.push_back(group_of(PartitionId(p)));
  }
  cluster.files.push_back(raft::forced_log_file(
      cluster.raft_log, cluster.self, groups, PartitionState::empty_snapshot(kNewTerm), kNewTerm));
}

std::vector<Condition> conditions() {
  return {{.name = "lease-clocks",
           .says = "with `reads: lease`, the rates of clocks differ by less than 10%",
           .met =
               [](const Terms& terms, const Params& params) {
                 return terms.timers_agree || reads_of(params) != Reads::lease;
               },
           .promises = {"linearizable"}},
          {.name = "honest-disks",
           .says = "no fault that corrupts a disk or loses its syncs",
           .met = [](const Terms& terms, const Params& /*params*/) { return !terms.disks_lie; },
           .promises = {}},
          // A group whose logs are lost stops answering, which linearizability allows.
          {.name = "intact-logs",
           .says = "a majority of each group's voters keeps its logs",
           .met = [](const Terms& terms, const Params& /*params*/) { return terms.keeps_logs; },
           .promises = {"acknowledged-writes-survive", "replicas-converge"}},
          {.name = "leader-available",
           .says = "at the end, a majority of the cluster and of each group's voters is running",
           .met = [](const Terms& terms, const Params& /*params*/) { return terms.can_lead; },
           .promises = {"replicas-converge"}}};
}

[[maybe_unused]] const bool registered = Replications::add(
    {.name = "raft",
     .help = "each partition is a Raft group, whose leader serves its reads and writes",
     .details =
         "A write is acknowledged when a majority has synced it, and a retry takes effect once. "
         "Other nodes redirect to the leader. `read-index` confirms each read by a round of "
         "heartbeats, and `log` commits it like a write. With `lease`, such a round covers all "
         "reads for 90% of the shortest election timeout, which needs clocks whose rates differ "
         "by less than 10%. The `raft` fields apply to every group, except `voters-max` and "
         "`initial`. Leases need `check-quorum`, and groups idle only with both that and "
         "`pre-vote`. Partition "
         "N is group N + 2. A new replica starts as a learner, a leader "
         "that is moved away transfers its leadership, and the old replica is deleted last. A "
         "replica outlasts the eviction of its node, but not the loss of its Raft log; a group "
         "that loses the logs of a majority stays unavailable. An idle group sends nothing. "
         "Instead, nodes that share groups exchange one message every 6 heartbeats, and wake "
         "their groups after `node-timeout`. If that is set, they send three messages within it.",
     .params =
         {param_spec("reads", ParamType::choice, "read-index",
                     "how a leader makes sure that a read is not stale",
                     {"log", "read-index", "lease"}),
          param_spec("follower_reads", ParamType::flag, "false",
                     "a follower asks the leader for a read index and answers the read itself, as "
                     "in etcd"),
          param_spec(
              "changes", ParamType::choice, "single",
              "a move adds a voter and then removes one, or swaps the two by joint consensus",
              {"single", "joint"}),
          param_spec(
              "node_timeout", ParamType::duration, "0s",
              "idle groups wake when a node has been silent this long; 0s means 13 heartbeats")
              .as(ParamSpec::Role::pause)},
     .promises = {"linearizable", "acknowledged-writes-survive", "replicas-converge"},
     .conditions = conditions(),
     .refuses = &refuses,
     .make = &make,
     .founding_files = &founding_files,
     .force = &force,
     .has_leader = true,
     .models = {"register", "cas-register"},
     .preload = &preload,
     .has_groups = true,
     .replica_bytes = 6'000,
     .can_lead = [](const NodeOptions&, const Params&,
                    const Candidates& nodes) { return nodes.has_voters; },
     .needs =
         [](const NodeOptions& options, const Params& params) {
           // Idle groups have to wake first.
           return ServiceNeeds{.delay = 2 * std::max(params.get<Duration>("node_timeout"),
                                                     13 * options.raft.heartbeat)};
         }},
    Rank::core);

}  // namespace

}  // namespace rejoin::replication::groups::registration
