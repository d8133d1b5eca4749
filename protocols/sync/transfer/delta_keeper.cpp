#include "protocols/sync/transfer/delta_keeper.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "model/mutant.hpp"
#include "model/tree_map.hpp"
#include "protocols/log/recovery.hpp"
#include "protocols/sync/transfer/chunk_room.hpp"

namespace rejoin::sync_detail {

namespace delta_notes {
namespace {

// A position is the note of its partition that has the source's number. No node has the number 0.
constexpr PartitionId kIdPartition{0};
constexpr std::uint64_t kIdNote = 0;
constexpr std::uint64_t kPreloadedId = 1;
// The offset in the id note of the first process on a preloaded disk. For any other it is 0.
constexpr std::uint64_t kContinuesPreload = 1;

Position read(const Store& store, PartitionId partition, std::uint64_t number) {
  const auto& notes = store.notes(partition);
  const auto at = notes.find(number);
  if (at == notes.end()) return {};
  return decode<Position>(as_bytes(at->second)).value_or(Position{});
}

std::uint64_t write(Store& store, PartitionId partition, std::uint64_t number,
                    const Position& position) {
  const Bytes bytes = encode(position);
  return store.put_note(partition, number, std::string(bytes.begin(), bytes.end()));
}

}  // namespace
}  // namespace delta_notes

void DeltaKeeper::preload(PreloadedDisk& disk) {
  disk.notes[{delta_notes::kIdPartition, delta_notes::kIdNote}] =
      encode(Position{.id = delta_notes::kPreloadedId, .offset = 0});
  for (const PartitionId partition : disk.owned) {
    for (const NodeId source : disk.data.map().owners_of(partition)) {
      if (source == disk.self) continue;
      disk.notes[{partition, source.value}] =
          encode(Position{.id = delta_notes::kPreloadedId, .offset = disk.data.sequence()});
    }
  }
}

void DeltaKeeper::on_store_ready() {
  if (!keeps()) return;
  const Store& store = context_.store;
  // Each record has the offset of its last change, so the store can refill the backlogs.
  for (std::uint32_t p = 0; p < context_.gate.partition_count(); ++p) {
    reconcile::Backlog& backlog = backlogs_.emplace_back(backlog_bytes_);
    store.scan(PartitionId(p), "", [&](const Record& record) {
      backlog.add(store.sequence_of(PartitionId(p), record.key), record);
      return true;
    });
    retained_.set(retained_.get() + backlog.size_bytes());
  }
  const Position note = delta_notes::read(store, delta_notes::kIdPartition, delta_notes::kIdNote);
  inherited_ = {.id = note.id, .offset = store.last_sequence()};
  inherits_preload_ = note.offset == delta_notes::kContinuesPreload;
  // A new disk stays empty until a replica asks, because an empty store marks a first start.
  if (inherited_.id != 0) draw_id();
}

void DeltaKeeper::draw_id() {
  id_ = wal::draw_life(context_.env, "replication-id");
  // The draw depends on the clocks, which can repeat after a reboot.
  while (id_ == inherited_.id || id_ == delta_notes::kPreloadedId) ++id_;
  if (MUTANT("delta-id-survives-restart") && inherited_.id != 0) id_ = inherited_.id;
  context_.bus.audit(id_ != inherited_.id, "each process has a replication id of its own",
                     AUDIT_VALUES(id_, inherited_));
  const std::uint64_t mark =
      inherited_.id == delta_notes::kPreloadedId ? delta_notes::kContinuesPreload : 0;
  id_logged_at_ = delta_notes::write(context_.store, delta_notes::kIdPartition,
                                     delta_notes::kIdNote, {.id = id_, .offset = mark});
}

void DeltaKeeper::on_change(PartitionId partition, const Record* after) {
  if (!keeps() || after == nullptr) return;
  reconcile::Backlog& backlog = backlogs_.at(partition.value);
  const std::uint64_t of_others = retained_.get() - backlog.size_bytes();
  backlog.add(context_.store.last_sequence(), *after);
  retained_.set(of_others + backlog.size_bytes());
}

bool DeltaKeeper::is_in_history(const Position& position) const {
  if (position.id == id_) return position.offset <= context_.store.last_sequence();
  if (position.id == 0) return position.offset == 0;
  const bool is_inherited = position.id == inherited_.id ||
                            (inherits_preload_ && position.id == delta_notes::kPreloadedId);
  return is_inherited && position.offset <= inherited_.offset;
}

std::uint64_t DeltaKeeper::answer(const DeltaRequest& request, DeltaReply& reply) {
  if (id_ == 0) draw_id();
  const Store& store = context_.store;
  const PartitionId partition = request.head.partition;
  const reconcile::Backlog& backlog = backlogs_.at(partition.value);
  const std::uint64_t after = request.since.offset;
  const bool has_gap = after < backlog.floor() && !MUTANT("delta-gap-ignored");
  if (!is_in_history(request.since) || has_gap) {
    if (has_gap) context_.bus.probe("delta-log: backlog exceeded");
    if (!has_gap) context_.bus.probe("delta-log: position in a lost history");
    context_.bus.audit(after < backlog.floor() ||
                           (request.since.id == id_
                                ? after > store.last_sequence()
                                : request.since.id != inherited_.id || after > inherited_.offset),
                       "a position within the backlog needs no full copy",
                       AUDIT_VALUES(partition, request.since, backlog.floor(), id_, inherited_));
    reply.needs_copy = true;
    reply.until = backlog.head();
    reply.reached = {.id = id_, .offset = reply.until};
    return std::max(reply.until, id_logged_at_);
  }

  reply.until = std::max(after, std::min(request.until.value_or(backlog.head()), backlog.head()));
  std::uint64_t durable_at = id_logged_at_;
  ChunkRoom room(request.chunk_bytes);
  TreeSet<Key> keys;
  // A key is sent even if it changes again later, because a power loss can undo the later change.
  const auto visit = [&](const Key& key) {
    const std::optional<Record> record = store.get(partition, key);
    if (!record || !keys.insert(key).second) return true;
    durable_at = std::max(durable_at, store.sequence_of(partition, key));
    if (request.wants_items) {
      room.add_item(key);
    } else {
      room.add(*record);
    }
    return !room.full();
  };
  reply.reached = {.id = id_, .offset = backlog.read(after, reply.until, visit)};
  for (const Key& key : keys) {
    std::optional<Record> record = store.get(partition, key);
    if (!record) continue;
    if (request.wants_items) {
      reply.items.push_back({key, reconcile::fingerprint_of(*record)});
    } else {
      reply.records.push_back(*std::move(record));
    }
  }
  return std::max(durable_at, reply.until);
}

Position DeltaKeeper::position(PartitionId partition, NodeId source) const {
  return delta_notes::read(context_.store, partition, source.value);
}

void DeltaKeeper::advance(PartitionId partition, NodeId source, const Position& reached) {
  // Offset 0 is the same in every history, so it needs no id and no write.
  const Position next = reached.offset == 0 ? Position{} : reached;
  if (next == position(partition, source)) return;
  (void)delta_notes::write(context_.store, partition, source.value, next);
}

void DeltaKeeper::forget_positions(PartitionId partition) {
  if (!keeps()) return;
  const auto& notes = context_.store.notes(partition);
  while (!notes.empty() && notes.rbegin()->first != delta_notes::kIdNote) {
    (void)context_.store.put_note(partition, notes.rbegin()->first, {});
  }
}

}  // namespace rejoin::sync_detail
