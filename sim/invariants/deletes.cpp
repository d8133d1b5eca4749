#include "sim/invariants/deletes.hpp"

#include "model/algo.hpp"
#include "sim/invariants/evidence.hpp"

namespace rejoin::sim {

bool delete_covers(const World& world, VersionScheme versions, RequestId remove,
                   const Operation& value) {
  if (value.id.client == remove.client && value.id.n < remove.n) return true;
  return versions == VersionScheme::dvv && world.seen_by(value.id, remove) && value.returned &&
         !value.is_retried;
}

bool lags_behind_delete(const World& world, const Operation& read, const Operation& remove) {
  if (!read.direct || !world.has_primaries() || world.is_at_non_owner(read)) return false;
  const auto keeps_value = [&](NodeId node) {
    const ShadowRecord* const record = world.stored(node, read.key);
    return record != nullptr && !record->deleted && world.older(record->origin, remove.id) &&
           !world.logs().awaits_apply(node, remove.id);
  };
  const PartitionId partition = world.partition_of_key(read.key);
  if (world.is_led(partition) && keeps_value(world.primary_of(partition))) return false;
  // A loss remains one while the partition has no leader.
  for (const WriteFate& fate :
       world.durability().fates_of(world, *world.history_of(read.key), /*is_over=*/false)) {
    if (fate.write->id == remove.id && fate.state == WriteFate::State::lost) return false;
  }
  const NodeId replica = server_of(read);
  if (!keeps_value(replica)) return true;
  const auto follows_delete = [&](const ShadowNode::Place& place) {
    const auto& record = place.record();
    const Operation* const write = record ? world.find_write(record->origin) : nullptr;
    // A deposed primary stores writes of its own, which are not in the leader's log.
    return write != nullptr && write->returned && write->served_by != replica &&
           write->invoked > remove.returned;
  };
  return algo::none_of(*world.node(replica).records.find(partition.value), follows_delete);
}

}  // namespace rejoin::sim
