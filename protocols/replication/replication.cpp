#include "protocols/replication/replication.hpp"

#include "model/algo.hpp"
#include "model/check.hpp"
#include "protocols/versions/conflict.hpp"

namespace rejoin {

const ReplicationSpec& replication_of(const NodeOptions& options) {
  const ReplicationSpec* const spec = Replications::find(options.replication.name);
  CHECK_THAT(spec != nullptr);
  return *spec;
}

Params replication_params(const NodeOptions& options) {
  return with_defaults(options.replication.params, replication_of(options).params);
}

std::string replication_problem(const NodeOptions& options) {
  const ReplicationSpec& spec = replication_of(options);
  const std::string prefix = "`replicate: " + std::string(spec.name) + "` ";
  if (spec.has_leader) {
    const StoreOptions& store = options.store;
    const std::string ordered = prefix + "puts all writes of a key in one order, so ";
    const ConflictSpec* const rule = Conflicts::find(store.conflict);
    if (rule != nullptr && !rule->keeps_latest) {
      return ordered + "there are no concurrent values for `conflict: " + store.conflict + "`";
    }
    if (tracks_causality(store.versions)) {
      return ordered +
             "there are no siblings for `versions: " + std::string(to_name(store.versions)) +
             "` to track; use none, timestamp or hlc";
    }
    for (const SyncOptions::Mechanism& each : options.sync.mechanisms) {
      if (algo::count(spec.mechanisms, each.name) != 0) continue;
      return prefix + "repairs replicas from the leader's log, and `" + each.name +
             "` would change them behind its back; use `sync: none`";
    }
    if (store.tombstones != TombstoneRule::keep && store.tombstones != TombstoneRule::none) {
      return prefix + "has no repair that tombstones could wait for; use the rule keep or none";
    }
    if (options.partitioning.rebalance == Rebalance::immediate) {
      return prefix + "needs `cluster.rebalance: staged`, so that a new owner has the log first";
    }
  }
  if (spec.refuses == nullptr) return {};
  const std::string why = spec.refuses(options, replication_params(options));
  return why.empty() ? why : "replicate: " + std::string(spec.name) + ": " + why;
}

PartitioningOptions partitioning_of(const NodeOptions& options) {
  PartitioningOptions out = options.partitioning;
  if (replication_of(options).has_leader) out.rebalance = Rebalance::staged;
  return out;
}

}  // namespace rejoin
