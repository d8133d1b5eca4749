#include "protocols/sync/tombstones.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "model/algo.hpp"
#include "model/mutant.hpp"
#include "model/random.hpp"
#include "model/tree_map.hpp"
#include "protocols/reconcile/items.hpp"

namespace rejoin::sync_detail {

namespace {

std::uint64_t print_of(const Record& record) {
  return reconcile::fingerprint_of(record).hash.low;
}

}  // namespace

bool TombstoneKeeper::collects() const {
  const StoreOptions& options = context_.store.options();
  return options.tombstones != TombstoneRule::keep && options.tombstones != TombstoneRule::none &&
         options.versions != VersionScheme::none;
}

Duration TombstoneKeeper::delay() const {
  const StoreOptions& options = context_.store.options();
  switch (options.tombstones) {
    case TombstoneRule::keep:
    case TombstoneRule::none:
      return {};
    case TombstoneRule::grace:
      return options.tombstone_grace;
    case TombstoneRule::after_repair:
      return options.tombstone_repair_delay;
    case TombstoneRule::all_ack:
      return options.tombstone_ack_delay;
  }
  return {};
}

// Often enough that what is ripe does not wait for much longer than it had to.
void TombstoneKeeper::schedule() {
  const Duration period = std::clamp<Duration>(delay() / 4, 100ms, 1min);
  next_sweep_ = context_.env.now() + period;
  context_.env.arm(kTombstoneTimer, next_sweep_);
}

void TombstoneKeeper::on_store_ready() {
  if (!collects()) return;
  for (std::uint32_t p = 0; p < context_.gate.partition_count(); ++p) {
    context_.store.scan(PartitionId(p), "", [this, p](const Record& record) {
      on_change(PartitionId(p), record.key, &record);
      return true;
    });
  }
  note_durable();
  schedule();
}

void TombstoneKeeper::on_change(PartitionId partition, const Key& key, const Record* after) {
  if (!collects()) return;
  if (after == nullptr || !is_deleted(*after)) {
    const auto at = held_.find(partition);
    if (at != held_.end()) at->second.erase(key);
    return;
  }
  const auto known = known_.find(key);
  const std::uint64_t print = print_of(*after);
  Tombstone& tombstone = held_[partition][key];
  if (tombstone.print == print) return;
  tombstone = {.print = print, .again = known != known_.end() && known->second == print};
  fresh_.push(context_.store.sequence_of(partition, key),
              {.partition = partition, .key = key, .print = print});
  // Else whoever sweeps later would give it back between two sweeps, and get it back after its own.
  // Not here: the store is in the middle of it.
  if (!tombstone.again) return;
  context_.bus.probe("tombstone: back after its collection");
  again_.emplace_back(partition, key, print);
  context_.env.arm(kTombstoneTimer, context_.env.now());
}

void TombstoneKeeper::on_met(PartitionId partition, NodeId owner, MonotonicTime began) {
  const auto held = held_.find(partition);
  if (held == held_.end()) return;
  for (auto& [key, tombstone] : held->second) {
    if (tombstone.since && (*tombstone.since <= began || MUTANT("sync-repair-before-delete")))
      tombstone.met.try_emplace(owner, began);
  }
}

std::vector<NodeId> TombstoneKeeper::other_owners(PartitionId partition) const {
  if (partition.value >= context_.map().partition_count()) return {};
  std::vector<NodeId> out = context_.map().owners_of(partition);
  std::erase(out, context_.self);
  return out;
}

// Owners that are no members now may come back with the value.
bool TombstoneKeeper::all_met(PartitionId partition, const Tombstone& tombstone) const {
  const std::vector<NodeId> owners = other_owners(partition);
  if (owners.size() + 1 < context_.replication) return false;
  // Even the only owner waits for older writes that are still on their way.
  if (!tombstone.since || context_.env.now() - *tombstone.since < delay()) return false;
  return algo::all_of(owners, [&](NodeId owner) {
    const auto met = tombstone.met.find(owner);
    const bool lacks = met == tombstone.met.end() || context_.member(owner) == nullptr;
    if (lacks) return MUTANT("sync-tombstone-early") && !tombstone.met.empty();
    return context_.env.now() - met->second >= delay();
  });
}

bool TombstoneKeeper::is_ripe(PartitionId partition, const Key& key,
                              const Tombstone& tombstone) const {
  if (tombstone.again) return true;
  const std::optional<Record> record = context_.store.get(partition, key);
  if (!record) return false;
  switch (context_.store.options().tombstones) {
    case TombstoneRule::grace:
      return context_.env.wall_now() - record->version.timestamp >= delay();
    case TombstoneRule::after_repair:
      return all_met(partition, tombstone);
    case TombstoneRule::keep:
    case TombstoneRule::none:
    case TombstoneRule::all_ack:
      return false;
  }
  return false;
}

void TombstoneKeeper::on_sweep_timer() {
  collect_again();
  if (context_.env.now() < next_sweep_) return context_.env.arm(kTombstoneTimer, next_sweep_);
  schedule();
  if (!context_.store.ready()) return;
  const bool by_word = context_.store.options().tombstones == TombstoneRule::all_ack;
  for (const auto& [partition, tombstones] : held_) {
    std::vector<std::pair<Key, std::uint64_t>> ripe;
    for (const auto& [key, tombstone] : tombstones) {
      if (!is_ripe(partition, key, tombstone)) continue;
      context_.bus.audit(tombstone.again ||
                             context_.store.options().tombstones == TombstoneRule::grace ||
                             tombstone.met.size() + 1 >= context_.replication,
                         "a tombstone is collected only when every owner has had it",
                         AUDIT_VALUES(tombstone.met.size(), context_.replication));
      ripe.emplace_back(key, tombstone.print);
    }
    for (const auto& [key, print] : ripe) collect(partition, key, print);
    if (!by_word || !leads(partition)) continue;
    drop_acked(partition, tombstones);
    offer(partition, tombstones);
  }
}

// Who had one of them still was not there when it was told to forget it, and gives it back with
// each comparison until it is told again.
void TombstoneKeeper::collect_again() {
  const bool by_word = context_.store.options().tombstones == TombstoneRule::all_ack;
  TreeMap<PartitionId, TombstoneDrop> drops;
  for (const auto& [partition, key, print] : std::exchange(again_, {})) {
    collect(partition, key, print);
    if (!by_word || !leads(partition)) continue;
    TombstoneDrop& drop = drops[partition];
    drop.partition = partition;
    if (drop.keys.size() == context_.page(kOfferMax))
      continue;  // they come back, and are told then
    drop.keys.push_back(key);
    drop.prints.push_back(print);
  }
  for (auto& [partition, drop] : drops) tell_to_drop(drop);
}

void TombstoneKeeper::tell_to_drop(TombstoneDrop& drop) {
  drop.epoch = context_.map().epoch;
  drop.round = ++rounds_[drop.partition].drops;
  for (const NodeId owner : other_owners(drop.partition)) send(owner, drop, drop.round);
}

void TombstoneKeeper::collect(PartitionId partition, const Key& key, std::uint64_t print) {
  const std::optional<Record> record = context_.store.get(partition, key);
  if (!record || !is_deleted(*record) || print_of(*record) != print) return;
  if (known_.insert_or_assign(key, print).second) known_order_.push_back(key);
  if (known_order_.size() > kKnownMax) {
    known_.erase(known_order_.front());
    known_order_.pop_front();
  }
  context_.store.collect(partition, key);
}

// ---- all-ack: by the word of every owner ---------------------------------------------------

bool TombstoneKeeper::leads(PartitionId partition) const {
  if (partition.value >= context_.map().partition_count()) return false;
  const std::vector<NodeId>& owners = context_.map().owners_of(partition);
  return !owners.empty() && owners.front() == context_.self;
}

template <class M>
void TombstoneKeeper::send(NodeId to, const M& message, std::uint64_t round) {
  const Member* const member = context_.member(to);
  if (member == nullptr) return;
  context_.env.send_message(member->address, Transport::stream, message, Purpose::repair,
                            mix(mix(message.partition.value, round), to.value));
}

// One round at a time; one that some owner did not answer is sent again, as another.
void TombstoneKeeper::offer(PartitionId partition, const Partition& held) {
  const std::vector<NodeId> owners = other_owners(partition);
  if (owners.size() + 1 < context_.replication) return;
  Round& round = rounds_[partition];
  TombstoneOffer offered{.partition = partition, .epoch = context_.map().epoch};
  round.offered.clear();
  for (const auto& [key, tombstone] : held) {
    if (offered.records.size() == context_.page(kOfferMax)) break;
    const std::optional<Record> record = context_.store.get(partition, key);
    const bool durable =
        context_.store.sequence_of(partition, key) <= context_.store.durable_sequence();
    if (!record || tombstone.acked || !durable) continue;
    // The only owner has nobody to wait for.
    if (owners.empty()) held_[partition][key].acked = context_.env.now();
    offered.records.push_back(*record);
    round.offered[key] = tombstone.print;
  }
  if (offered.records.empty()) return;
  offered.round = ++round.number;
  round.silent = {owners.begin(), owners.end()};
  for (const NodeId owner : owners) send(owner, offered, round.number);
}

bool TombstoneKeeper::are_tombstones(PartitionId partition,
                                     const std::vector<Record>& records) const {
  for (const Record& record : records) {
    if (!is_deleted(record) || !well_formed(context_.store.rules(), record)) return false;
  }
  return context_.ascend_within(partition, records);
}

bool TombstoneKeeper::on_offer(Address from, const TombstoneOffer& offer) {
  if (is_client(from) || !context_.knows(offer.partition)) return false;
  if (!are_tombstones(offer.partition, offer.records)) return false;
  if (!context_.store.ready() || context_.map().epoch < offer.epoch) return true;
  if (!context_.is_owner(offer.partition)) return true;  // the asker's map is old
  TombstoneHeld held{.partition = offer.partition, .round = offer.round, .owner = context_.self};
  std::uint64_t seq = 0;
  for (const Record& record : offer.records) {
    const StoreWrite write =
        context_.store.put(offer.partition, record, MergeRule::merge, fact::WriteCause::repair);
    seq = std::max(seq, write.seq);
    const std::optional<Record> mine = context_.store.get(offer.partition, record.key);
    if (mine && is_deleted(*mine) && *mine != record) held.later.push_back(*mine);
  }
  answers_.hold(seq, from, held, mix(mix(held.partition.value, held.round), context_.self.value));
  on_durable();
  return true;
}

void TombstoneKeeper::note_durable() {
  fresh_.release(context_.store.durable_sequence(), [this](const Fresh& fresh) {
    Partition& held = held_[fresh.partition];
    const auto at = held.find(fresh.key);
    if (at != held.end() && at->second.print == fresh.print && !at->second.since) {
      at->second.since = context_.env.now();
    }
  });
}

void TombstoneKeeper::on_durable() {
  note_durable();
  answers_.on_durable();
}

bool TombstoneKeeper::on_held(Address from, const TombstoneHeld& held) {
  const Member* const member = context_.member(held.owner);
  if (!context_.knows(held.partition) || member == nullptr) return false;
  if (member->address != from || !are_tombstones(held.partition, held.later)) return false;
  const auto at = rounds_.find(held.partition);
  if (at == rounds_.end() || at->second.number != held.round) return true;  // late
  Round& round = at->second;
  if (round.silent.erase(held.owner) == 0) return true;
  for (const Record& record : held.later) {
    context_.store.put(held.partition, record, MergeRule::merge, fact::WriteCause::repair);
  }
  if (!round.silent.empty()) return true;
  Partition& tombstones = held_[held.partition];
  for (const auto& [key, print] : round.offered) {
    const auto tombstone = tombstones.find(key);
    if (tombstone == tombstones.end() || tombstone->second.print != print) continue;
    tombstone->second.acked = context_.env.now();
  }
  return true;
}

void TombstoneKeeper::drop_acked(PartitionId partition, const Partition& held) {
  TombstoneDrop drop{.partition = partition};
  for (const auto& [key, tombstone] : held) {
    if (drop.keys.size() == context_.page(kOfferMax)) break;
    if (!tombstone.acked || context_.env.now() - *tombstone.acked < delay()) continue;
    drop.keys.push_back(key);
    drop.prints.push_back(tombstone.print);
  }
  if (drop.keys.empty()) return;
  tell_to_drop(drop);
  for (std::size_t i = 0; i < drop.keys.size(); ++i) {
    collect(partition, drop.keys[i], drop.prints[i]);
  }
}

bool TombstoneKeeper::on_drop(Address from, const TombstoneDrop& drop) {
  if (is_client(from) || !context_.knows(drop.partition)) return false;
  if (drop.keys.size() != drop.prints.size() || drop.keys.size() > kOfferMax) return false;
  if (!context_.store.ready() || context_.map().epoch < drop.epoch) return true;
  for (std::size_t i = 0; i < drop.keys.size(); ++i) {
    collect(drop.partition, drop.keys[i], drop.prints[i]);
  }
  return true;
}

}  // namespace rejoin::sync_detail
