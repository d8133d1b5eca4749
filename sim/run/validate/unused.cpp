#include "sim/run/validate/unused.hpp"

#include "protocols/replication/replication.hpp"

namespace rejoin::sim {

void add_unused_settings(const Schedule& schedule, std::vector<std::string>& warnings) {
  const NodeOptions& node = schedule.node;
  const NodeOptions usual;
  const auto warn_if = [&](bool is_set, const std::string& name) {
    if (!is_set) return;
    warnings.push_back("`" + name + "` has no effect with `replicate: " + node.replication.name +
                       "`");
  };
  warn_if(node.partitioning.hooks_on_role_change != usual.partitioning.hooks_on_role_change,
          "cluster.hooks-on-role-change");
  warn_if(node.partitioning.skip_promoted_source != usual.partitioning.skip_promoted_source,
          "cluster.skip-promoted-source");
  warn_if(node.coordinator.timeout != usual.coordinator.timeout, "coordinator.timeout");
  warn_if(node.coordinator.digests, "coordinator.digests");
  warn_if(schedule.client.timestamps != ClientOptions().timestamps, "client.timestamps");
  warn_if(node.sync.fetch_attempts != usual.sync.fetch_attempts, "fetch.attempts");
  warn_if(node.sync.retry_backoff != usual.sync.retry_backoff, "fetch.backoff");
  warn_if(node.sync.fetches_in_flight != usual.sync.fetches_in_flight, "fetch.in-flight");
  warn_if(node.sync.page_items != usual.sync.page_items, "fetch.page");
  warn_if(node.store.tombstone_ack_delay != usual.store.tombstone_ack_delay,
          "tombstones.ack-delay");
  warn_if(node.store.tombstone_grace != usual.store.tombstone_grace, "tombstones.grace");
  warn_if(node.store.tombstone_repair_delay != usual.store.tombstone_repair_delay,
          "tombstones.repair-delay");
  if (!replication_of(node).has_groups) return;
  warn_if(node.sync.fetch_chunk_bytes != usual.sync.fetch_chunk_bytes, "fetch.chunk");
  warn_if(node.sync.fetch_timeout != usual.sync.fetch_timeout, "fetch.timeout");
}

}  // namespace rejoin::sim
