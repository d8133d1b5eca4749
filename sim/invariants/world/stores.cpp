#include "sim/invariants/world/stores.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"

namespace rejoin::sim {

namespace {

void put(ShadowNode& node, ShadowNode::Place place, const std::optional<ShadowRecord>& record) {
  std::optional<ShadowRecord>& held = place.record();
  node.live_keys -= held && !held->deleted ? 1U : 0U;
  held = record;
  node.live_keys += held && !held->deleted ? 1U : 0U;
}

void change(ShadowNode& node, std::uint64_t seq, ShadowNode::Place place,
            const std::optional<ShadowRecord>& record) {
  if (seq > node.durable_seq) {
    ShadowNode::Change& last = node.changes.emplace_back();
    last.seq = seq;
    last.place = place;
    last.before = place.record();
    last.after = record;
    ++node.volatile_changes;
  }
  put(node, place, record);
}

auto first_volatile(ShadowNode& node) {
  return node.changes.end() - static_cast<std::ptrdiff_t>(node.volatile_changes);
}

std::vector<ShadowNode::Change> take_volatile(ShadowNode& node) {
  std::vector<ShadowNode::Change> out(first_volatile(node), node.changes.end());
  node.changes.resize(node.changes.size() - std::exchange(node.volatile_changes, 0));
  return out;
}

}  // namespace

void ShadowStores::absorb_record(ShadowNode& node, ShadowKey& key,
                                 const fact::RecordWritten& written) {
  shows_stores_ = true;
  ShadowNode::Place place{.of = &key};
  for (const ShadowKey::Holder& holder : key.holders) {
    if (holder.node == &node && holder.partition == written.partition) break;
    ++place.holder;
  }
  if (place.holder == key.holders.size()) {
    key.holders.push_back({.node = &node, .partition = written.partition, .record = {}});
    node.records[written.partition.value].push_back(place);
  }
  change(node, written.seq, place,
         ShadowRecord{.origin = written.origin,
                      .deleted = written.deleted || written.erased,
                      .erased = written.erased,
                      .seq = written.seq,
                      .others = written.others});
}

void ShadowStores::preload_record(ShadowNode& node, ShadowKey& key, RequestId origin) const {
  const ShadowRecord record{.origin = origin, .seq = 1};
  const ShadowNode::Place place{.of = &key, .holder = key.holders.size()};
  key.holders.push_back({.node = &node, .partition = key.partition, .record = record});
  node.records[key.partition.value].push_back(place);
  if (keeps_changes_) {
    node.changes.push_front({.seq = 1, .place = place, .before = {}, .after = record});
  }
}

void ShadowStores::make_durable(ShadowNode& node, std::uint64_t up_to) const {
  node.durable_seq = std::max(node.durable_seq, up_to);
  if (node.volatile_changes != 0 && node.changes.back().seq <= node.durable_seq)
    node.volatile_changes = 0;
  while (node.volatile_changes != 0 && first_volatile(node)->seq <= node.durable_seq)
    --node.volatile_changes;
  if (!keeps_changes_) node.changes.erase(node.changes.begin(), first_volatile(node));
}

void ShadowStores::remove_record(ShadowNode& node, ShadowKey& key, std::uint64_t seq) {
  const auto holder = algo::find(key.holders, &node, &ShadowKey::Holder::node);
  if (holder == key.holders.end()) return;
  change(node, seq, {.of = &key, .holder = static_cast<std::size_t>(holder - key.holders.begin())},
         std::nullopt);
}

void ShadowStores::drop(ShadowNode& node, const fact::PartitionDropped& dropped) {
  for (const ShadowNode::Place place : node.records_of(dropped.partition)) {
    std::optional<ShadowRecord> left = place.record();
    // It knew of a delete; if an older value comes back now, that is a resurrection.
    left->erased = true;
    if (!left->deleted) left.reset();
    change(node, dropped.seq, place, left);
  }
}

void ShadowStores::crash(ShadowNode& node) {
  // A second crash before the disk was read leaves the tail as uncertain as it was.
  if (node.volatile_changes == 0) return;
  node.torn = take_volatile(node);
  for (auto at = node.torn.rbegin(); at != node.torn.rend(); ++at) put(node, at->place, at->before);
}

void ShadowStores::wipe(ShadowNode& node, const fact::DiskWiped& wiped) {
  node.renewed = true;
  if (wiped.part == "consensus") return;
  node.records.for_each([&node](std::uint64_t, const std::vector<ShadowNode::Place>& places) {
    for (const ShadowNode::Place place : places) put(node, place, std::nullopt);
  });
  // Each file is gone or not: how far its data goes the node says when it has read its disk.
  if (wiped.part == "half") {
    node.torn.insert(node.torn.begin(), node.changes.begin(), first_volatile(node));
  } else {
    node.torn.clear();
  }
  node.changes.clear();
  node.volatile_changes = 0;
  node.durable_seq = 0;
}

void ShadowStores::back_up(ShadowNode& node, const std::string& name, ClusterId cluster) {
  Backup backup{.name = name,
                .node = node.node,
                .cluster = cluster,
                .durable_seq = node.durable_seq,
                .changes = {node.changes.begin(), first_volatile(node)},
                .torn = node.torn};
  node.records.for_each([&backup](std::uint64_t, const std::vector<ShadowNode::Place>& places) {
    for (const ShadowNode::Place place : places) {
      backup.records.push_back({.place = place, .before = {}, .after = place.record()});
    }
  });
  // As in a crash.
  if (node.volatile_changes != 0) backup.torn.assign(first_volatile(node), node.changes.end());
  for (std::size_t i = node.volatile_changes; i-- > 0;) {
    backup.records.push_back(
        {.place = backup.torn[i].place, .before = {}, .after = backup.torn[i].before});
  }
  backups_.push_back(std::move(backup));
}

// How far the copy goes exactly, the node says when it has read it (StoreRecovered).
std::optional<ClusterId> ShadowStores::restore(ShadowNode& node, const std::string& name) const {
  std::optional<ClusterId> cluster;
  wipe(node, {.part = "all"});
  for (const Backup& backup : backups_) {
    if (backup.node != node.node || backup.name != name) continue;
    for (const ShadowNode::Change& each : backup.records) put(node, each.place, each.after);
    node.changes.assign(backup.changes.begin(), backup.changes.end());
    node.torn = backup.torn;
    node.durable_seq = backup.durable_seq;
    cluster = backup.cluster;
  }
  return cluster;
}

void ShadowStores::recover(ShadowNode& node, std::uint64_t up_to) {
  const std::vector<ShadowNode::Change> since_start = take_volatile(node);
  for (; !node.changes.empty() && node.changes.back().seq > up_to; node.changes.pop_back()) {
    put(node, node.changes.back().place, node.changes.back().before);
  }
  for (ShadowNode::Change& torn : std::exchange(node.torn, {})) {
    if (torn.seq > up_to) break;
    put(node, torn.place, torn.after);
    node.changes.push_back(std::move(torn));
  }
  node.changes.insert(node.changes.end(), since_start.begin(), since_start.end());
  node.volatile_changes = since_start.size();
  node.durable_seq = up_to;
}

}  // namespace rejoin::sim
