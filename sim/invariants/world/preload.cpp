// The preloaded keys of a World. A key gets shadow state only when something happens to it; until
// then it is known to be durable on its first owners, and nowhere else.
#include <utility>
#include <variant>

#include "model/algo.hpp"
#include "sim/invariants/world.hpp"

namespace rejoin::sim {

void VersionOrder::begin_preload(const ClusterShape& shape) {
  preloaded_ = std::make_unique<Preloaded>();
  Preloaded& data = *preloaded_;
  data.keys = shape.preload.keys;
  data.map = shape.preloaded_on;
  data.unshadowed = shape.preload.by_partition(partitions_);
  data.shadows.resize(static_cast<std::size_t>(data.keys.count));
  data.has_shadow.resize(data.shadows.size());
  data.untouched = data.keys.count;
  for (const auto& indexes : data.unshadowed) data.untouched_in.push_back(indexes.size());
  data.write.kind = OperationKind::write;
  data.write.value = shape.preload.value();
  data.write.level = Consistency::all;
  data.write.label = "preload";
  data.write.returned = MonotonicTime{};
  data.write.result = ResultKind::ok;
}

const Operation* VersionOrder::preloaded_write(const Key& key) const {
  const auto index = preloaded_index(key);
  if (!index) return nullptr;
  if (const ShadowKey* const known = preloaded_->shadow_at(*index)) {
    return &known->history->writes.front();
  }
  preloaded_->write.id = preload_origin(*index);
  preloaded_->write.key = key;
  return &preloaded_->write;
}

const Operation* VersionOrder::preloaded_write(RequestId id) const {
  if (id.is_none() || id.n > preloaded_->keys.count) return nullptr;
  if (const KeyHistory* const history = preloaded_history(id)) return &history->writes.front();
  if (std::exchange(preloaded_->write.id, id) != id) {
    preloaded_->write.key = preloaded_->keys.at(id.n - 1);
  }
  return &preloaded_->write;
}

KeyHistory* VersionOrder::preloaded_history(RequestId id) const {
  if (id.is_none() || id.n > preloaded_->keys.count) return nullptr;
  const ShadowKey* const key = preloaded_->shadow_at(static_cast<std::size_t>(id.n - 1));
  return key == nullptr ? nullptr : key->history;
}

// `key` is new.
void VersionOrder::add_preloaded_write(ShadowKey& key, std::uint32_t index) {
  const Operation& write = *preloaded_write(preload_origin(index));
  KeyHistory& history = begin_history(key);
  history.writes.reserve(2);
  history.writes.push_back(write);
  history.orders.push_back({.follows = 0, .acknowledged = 0, .superseding = 0});
  history.acknowledged = history.newest = {0};
  history.replicas_max = copies_;
  --preloaded_->untouched;
  --preloaded_->untouched_in[key.partition.value];
}

void World::count_preloaded() {
  const Preloaded& data = *preloaded();
  for (std::uint32_t p = 0; p < partition_count(); ++p) {
    for (const NodeId owner : data.map->owners[p]) {
      add_node(owner).live_keys += data.unshadowed[p].size();
      add_node(owner).durable_seq = data.keys.count;
    }
  }
}

void World::shadow_preloaded(const Key& name) {
  if (find_key(name) != nullptr || !preloaded_index(name)) return;
  ShadowKey& key = add_key(name);
  for (const NodeId owner : preloaded()->map->owners_of(key.partition)) {
    preload_record(add_node(owner), key, key.history->writes.front().id);
  }
}

void World::shadow_preloaded(PartitionId partition) {
  for (const std::uint32_t index : std::exchange(preloaded()->unshadowed[partition.value], {})) {
    shadow_preloaded(preloaded()->keys.at(index));
  }
}

void World::shadow_affected(const FactSource& source, const Fact& fact) {
  const PartitionMap& first = *preloaded()->map;
  const auto* const recovered = std::get_if<fact::StoreRecovered>(&fact);
  if (const auto* written = std::get_if<fact::RecordWritten>(&fact)) {
    if (written->stored && !source.twin) shadow_preloaded(written->key);
  } else if (const auto* removed = std::get_if<fact::RecordRemoved>(&fact)) {
    shadow_preloaded(removed->key);
  } else if (const auto* invoked = std::get_if<fact::OperationInvoked>(&fact)) {
    if (changes_key(invoked->operation.kind)) shadow_preloaded(invoked->operation.key);
  } else if (const auto* returned = std::get_if<fact::OperationReturned>(&fact)) {
    const Operation& read = returned->operation;
    if (read.result != ResultKind::value && read.result != ResultKind::not_found) return;
    const std::optional<std::uint32_t> index = preloaded()->keys.index_of(read.key);
    if (!index) return;
    const bool is_right = read.result == ResultKind::value && read.others.empty() &&
                          read.value == preloaded()->write.value && read.observed.size() == 1 &&
                          read.observed.front() == preload_origin(*index);
    if (!is_right) shadow_preloaded(read.key);
  } else if (const auto* dropped = std::get_if<fact::PartitionDropped>(&fact)) {
    if (dropped->partition.value < partition_count()) shadow_preloaded(dropped->partition);
  } else if (const auto* applied = std::get_if<fact::MapApplied>(&fact)) {
    if (applied->map == nullptr || applied->map->partition_count() != partition_count()) return;
    for (std::uint32_t p = 0; p < partition_count(); ++p) {
      const auto had_it = [&](NodeId node) { return first.owns(node, PartitionId(p)); };
      if (!algo::all_of(applied->map->owners[p], had_it)) shadow_preloaded(PartitionId(p));
    }
  } else if (is_any<fact::DiskWiped, fact::DiskBackedUp, fact::DiskRestored>(fact) ||
             (recovered != nullptr && recovered->up_to < preloaded()->keys.count)) {
    shadow_preloaded(source.node);
  }
}

void World::shadow_preloaded(NodeId owner) {
  for (std::uint32_t p = 0; untouched_keys() != 0 && p < partition_count(); ++p) {
    if (preloaded()->map->owns(owner, PartitionId(p))) shadow_preloaded(PartitionId(p));
  }
}

}  // namespace rejoin::sim
