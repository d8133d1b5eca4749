#include "sim/run/observers/replica_times.hpp"

#include <algorithm>
#include <iterator>
#include <tuple>
#include <variant>

#include "model/tree_map.hpp"
#include "sim/system/value_source.hpp"

namespace rejoin::sim {

namespace {

RunEvents::HeldCause held_cause_of(fact::WriteCause cause) {
  switch (cause) {
    case fact::WriteCause::foreground:
      return RunEvents::HeldCause::foreground;
    case fact::WriteCause::repair:
      return RunEvents::HeldCause::repair;
    case fact::WriteCause::collection:
      return RunEvents::HeldCause::collection;
  }
  return RunEvents::HeldCause::foreground;
}

bool is_same(const RunEvents::NodeSpan& a, const RunEvents::NodeSpan& b) {
  const auto all = [](const RunEvents::NodeSpan& span) {
    return std::tie(span.what.state, span.what.leader, span.what.keys, span.what.stale_keys,
                    span.what.missing_keys, span.claims);
  };
  return all(a) == all(b);
}

bool holds_data(const std::vector<RunEvents::Held>& held) {
  return !held.empty() && !held.back().origin.is_none();
}

bool holds_the_same(const RunEvents::Held& a, const RunEvents::Held& b) {
  if (a.origin != b.origin || a.deleted != b.deleted) return false;
  return a.contents == b.contents || (a.contents && b.contents && *a.contents == *b.contents);
}

}  // namespace

ReplicaTimes::ReplicaTimes(const World& world, std::size_t spans_max, const ValueSource* copies)
    : world_(world), spans_max_(spans_max), copies_(copies), behind_(world) {
  for (const auto& [id, node] : world.nodes()) {
    spans_.emplace_back();
    join_at_.push_back(2 * spans_max_);
    take_span(MonotonicTime{}, id);
  }
}

void ReplicaTimes::on_fact(MonotonicTime at, const FactSource& source, const Fact& fact) {
  if (source.twin) return;  // what a twin holds or suffers is not its node's
  absorb(at, source, fact);
  behind_.on_fact(source, fact);
  const bool of_node =
      changes_process(fact) ||
      is_any<fact::RecordWritten, fact::RecordRemoved, fact::RepairStarted, fact::RepairCompleted,
             fact::RepairFailed, fact::GateOpened, fact::GateClosed>(fact);
  const bool is_new_view = is_any<fact::MembersApplied, fact::MapApplied>(fact) &&
                           std::exchange(view_, world_.view()) != world_.view();
  const auto* const invoked = std::get_if<fact::OperationInvoked>(&fact);
  const bool is_delete = invoked != nullptr && invoked->operation.kind == OperationKind::remove;
  const auto* const returned = std::get_if<fact::OperationReturned>(&fact);
  const bool is_change = returned != nullptr && returned->operation.kind != OperationKind::read;
  if (is_new_view || is_delete || is_change ||
      is_any<fact::BecameLeader, fact::LostLeadership, fact::ProcessCrashed, fact::ProcessHalted>(
          fact)) {
    for (const auto& [id, node] : world_.nodes()) take_span(at, id);
  } else if (of_node && !source.node.is_none()) {
    take_span(at, source.node);
  }
}

void ReplicaTimes::absorb(MonotonicTime at, const FactSource& source, const Fact& fact) {
  if (const auto* written = std::get_if<fact::RecordWritten>(&fact)) {
    if (!written->stored) return;
    look_at_held(at, source.node, written->key, held_cause_of(written->cause));
    undurable_[source.node].push_back({written->seq, written->key});
  } else if (const auto* removed = std::get_if<fact::RecordRemoved>(&fact)) {
    look_at_held(at, source.node, removed->key, Cause::repair);
    undurable_[source.node].push_back({removed->seq, removed->key});
  } else if (const auto* durable = std::get_if<fact::StoreDurable>(&fact)) {
    make_durable(at, source.node, durable->up_to);
  } else if (const auto* hint = std::get_if<fact::HintStored>(&fact)) {
    store_of(hint->key).hints.push_back({at, source.node, hint->owner, hint->origin});
  } else if (const auto* ended = std::get_if<fact::HintEnded>(&fact)) {
    store_of(ended->key)
        .hints.push_back({at, source.node, ended->owner, ended->origin, ended->how});
  } else if (const auto* invoked = std::get_if<fact::OperationInvoked>(&fact)) {
    // A page can show every key that a client has named.
    const Key& key = invoked->operation.key;
    if (world_.preloaded_write(key) != nullptr) store_of(key);
  } else if (changes_process(fact) && !source.node.is_none()) {
    absorb_process(at, source.node, fact);
  }
  if (!source.node.is_none()) claim(source.node, fact);
}

void ReplicaTimes::absorb_process(MonotonicTime at, NodeId node, const Fact& fact) {
  if (std::holds_alternative<fact::ProcessStarted>(fact)) return;
  // The world has a history for each preloaded key that these facts may have changed.
  if (is_any<fact::DiskWiped, fact::DiskRestored, fact::PartitionDropped, fact::StoreRecovered>(
          fact)) {
    for (; histories_seen_ < world_.histories().size(); ++histories_seen_) {
      const auto& writes = world_.histories()[histories_seen_]->writes;
      if (!writes.empty() && writes.front().id.client.is_none()) store_of(writes.front().key);
    }
  }
  if (const auto* dropped = std::get_if<fact::PartitionDropped>(&fact)) {
    look_at_all_held(at, node, Cause::repair, /*is_running=*/true);
    undurable_[node].push_back({dropped->seq, {}});
    return;
  }
  undurable_[node].clear();
  if (std::holds_alternative<fact::StoreRecovered>(fact)) {
    // Only now is it known which unsynced writes the disk has kept.
    const auto changed = disk_changed_.extract(node);
    look_at_all_held(changed ? changed.mapped() : at, node, Cause::crash, /*is_running=*/true);
    return;
  }
  const auto* const crashed = std::get_if<fact::ProcessCrashed>(&fact);
  if (crashed != nullptr && crashed->lost_power) power_losses_.emplace(node, at);
  // A process that dies before it has read its disk leaves the store as it was.
  if (is_any<fact::DiskWiped, fact::DiskRestored>(fact)) disk_changed_.erase(node);
  disk_changed_.try_emplace(node, at);
  look_at_all_held(at, node, Cause::crash, /*is_running=*/false);
}

// A claim is made by one life of a process, and is of what it owns.
void ReplicaTimes::claim(NodeId node, const Fact& fact) {
  if (!is_any<fact::GateOpened, fact::GateClosed, fact::RepairStarted, fact::RepairCompleted>(
          fact) &&
      !changes_process(fact))
    return;
  Claim& own = claims_[node];
  TreeSet<PartitionId>& claimed = own.partitions;
  const std::size_t before = claimed.size();
  const auto set = [&](PartitionId partition, bool is_claimed) {
    const bool is_change =
        is_claimed ? claimed.insert(partition).second : claimed.erase(partition) != 0;
    if (is_change && partition.value < world_.partition_count() &&
        world_.map().owns(node, partition))
      own.unclaimed += is_claimed ? -1 : 1;
  };
  if (const auto* opened = std::get_if<fact::GateOpened>(&fact)) {
    if (opened->claims_repaired) set(opened->partition, true);
  } else if (const auto* completed = std::get_if<fact::RepairCompleted>(&fact)) {
    if (completed->claims) set(completed->partition, true);
  } else if (const auto* started = std::get_if<fact::RepairStarted>(&fact)) {
    if (started->claims) set(started->partition, false);
  } else if (const auto* closed = std::get_if<fact::GateClosed>(&fact)) {
    set(closed->partition, false);
  } else if (std::holds_alternative<fact::ProcessStarted>(fact) ||
             std::holds_alternative<fact::ProcessCrashed>(fact) ||
             std::holds_alternative<fact::ProcessHalted>(fact)) {
    claimed.clear();
    own.view.reset();
  }
  if (claimed.size() != before) own.state = Claim::State::unproven;
}

// Once a claim has come true, later writes that are still on their way do not make it false.
bool ReplicaTimes::claims(NodeId id, bool is_behind) {
  const ShadowNode& node = world_.node(id);
  Claim& own = claims_[id];
  if (own.state == Claim::State::proven && is_behind) own.state = Claim::State::outdated;
  if (!node.up || !node.member || own.state == Claim::State::outdated) return false;
  if (std::exchange(own.view, world_.view()) != world_.view()) {
    own.owned = own.unclaimed = 0;
    for (std::uint32_t p = 0; p < world_.partition_count(); ++p) {
      if (!world_.map().owns(id, PartitionId(p))) continue;
      ++own.owned;
      if (!own.partitions.contains(PartitionId(p))) ++own.unclaimed;
    }
  }
  if (own.owned == 0 || own.unclaimed != 0) return false;
  if (!is_behind) own.state = Claim::State::proven;
  return true;
}

// ---- Replicas ------------------------------------------------------------------------------

// The owners of a preloaded key have held it from the start.
RunEvents::Store& ReplicaTimes::store_of(const Key& key) {
  if (RunEvents::Store* const* const known = store_of_.find(key)) return **known;
  auto& [own_key, store] = *stores_.try_emplace(key).first;
  store_of_[own_key] = &store;
  store.partition = world_.partition_of_key(own_key);
  const Operation* const write = world_.preloaded_write(own_key);
  if (write == nullptr) return store;
  if (!preloaded_) {
    preloaded_ = std::make_shared<const RunEvents::Contents>(
        RunEvents::Contents{.values = std::vector{shown_value(write->value)}});
  }
  for (const NodeId owner : world_.first_owners(store.partition)) {
    store.replicas[owner].push_back(
        {.origin = write->id, .durable_from = MonotonicTime{}, .contents = preloaded_});
  }
  return store;
}

std::shared_ptr<const RunEvents::Contents> ReplicaTimes::contents_of(
    NodeId node, const Key& key, const std::vector<RunEvents::Held>& before,
    bool is_running) const {
  const ShadowRecord* const stored = world_.stored(node, key);
  RunEvents::Contents out;
  if (is_running && copies_ != nullptr) out.values = copies_->values_at(node, key);
  if (stored == nullptr && (!out.values || out.values->empty())) return nullptr;
  if (stored != nullptr) {
    out.other_count = stored->others.size();
    std::copy_n(stored->others.begin(), std::min(out.other_count, RunEvents::Contents::kOthersMax),
                std::back_inserter(out.others));
  }
  if (out.values) {
    for (Value& each : *out.values) each = shown_value(each);
  } else if (stored != nullptr && copies_ != nullptr) {
    // A disk can only have what its node has held before.
    for (auto each = before.rbegin(); each != before.rend(); ++each) {
      if (each->contents && each->origin == stored->origin &&
          each->contents->others == out.others && each->contents->other_count == out.other_count)
        return each->contents;
    }
  }
  return std::make_shared<const RunEvents::Contents>(std::move(out));
}

void ReplicaTimes::look_at_held(MonotonicTime at, NodeId node, const Key& key, Cause cause,
                                bool is_running) {
  RunEvents::Store& store = store_of(key);
  // No fact has touched such a key yet.
  if (preloaded_ && world_.history_of(key) == nullptr && world_.preloaded_write(key) != nullptr)
    return;
  const ShadowRecord* const stored = world_.stored(node, key);
  if (stored == nullptr && !store.replicas.contains(node)) return;
  std::vector<RunEvents::Held>& held = store.replicas[node];
  if (!held.empty()) at = std::max(at, held.back().from);
  RunEvents::Held next{.from = at,
                       .to = at,
                       .origin = stored == nullptr ? RequestId{} : stored->origin,
                       .deleted = stored != nullptr && stored->deleted,
                       .cause = cause,
                       .durable_from = {},
                       .contents = contents_of(node, key, held, is_running)};
  if (!held.empty() && holds_the_same(held.back(), next)) return;
  // The contents that a crash has left are on the disk.
  if (cause == Cause::crash && next.contents) next.durable_from = at;
  if (!held.empty() && held.back().from == at) held.pop_back();
  if (!held.empty() && holds_the_same(held.back(), next)) {
    if (!held.back().durable_from) held.back().durable_from = next.durable_from;
    return;
  }
  if (!held.empty()) held.back().to = at;
  held.push_back(std::move(next));
}

void ReplicaTimes::look_at_all_held(MonotonicTime at, NodeId node, Cause cause, bool is_running) {
  for (const auto& [key, store] : stores_) look_at_held(at, node, key, cause, is_running);
}

void ReplicaTimes::make_durable(MonotonicTime at, NodeId node, std::uint64_t up_to) {
  std::deque<Undurable>& waiting = undurable_[node];
  for (; !waiting.empty() && waiting.front().seq <= up_to; waiting.pop_front()) {
    RunEvents::Store* const* const store = store_of_.find(waiting.front().key);
    if (store == nullptr) continue;
    const auto replica = (*store)->replicas.find(node);
    if (replica == (*store)->replicas.end()) continue;
    std::vector<RunEvents::Held>& held = replica->second;
    // One that was replaced before it was durable never was what a crash would have left.
    const ShadowRecord* const stored = world_.stored(node, waiting.front().key);
    const bool is_it = stored != nullptr && stored->seq == waiting.front().seq;
    if (is_it && holds_data(held) && !held.back().durable_from) held.back().durable_from = at;
  }
}

// ---- Nodes ---------------------------------------------------------------------------------

void ReplicaTimes::take_span(MonotonicTime at, NodeId id) {
  const ShadowNode& node = world_.node(id);
  const StaleCopies::Counts counts = behind_.of(id);
  RunEvents::NodeSpan next{
      .from = at, .to = at, .what = {}, .claims = claims(id, counts.stale + counts.missing != 0)};
  next.what.node = id;
  next.what.state = node.state();
  next.what.leader = node.leader && (!world_.system().reports_members || world_.leader() == id);
  next.what.keys = node.live_keys;
  next.what.stale_keys = counts.stale;
  next.what.missing_keys = counts.missing;
  std::vector<RunEvents::NodeSpan>& spans = spans_[id.value - 1];
  if (!spans.empty() && is_same(spans.back(), next)) return;
  if (!spans.empty()) spans.back().to = at;
  if (!spans.empty() && spans.back().from == at) {
    spans.pop_back();
    // Without it, the one before may be what there is again.
    if (!spans.empty() && is_same(spans.back(), next)) return;
  }
  spans.push_back(next);
  std::size_t& too_many = join_at_[id.value - 1];
  if (spans.size() < too_many) return;
  joined_ += join(spans, spans_max_);
  // Where what is left differs in more than numbers, another attempt must be worth its time.
  too_many = std::max(2 * spans_max_, 2 * spans.size());
}

void ReplicaTimes::finish(MonotonicTime end) {
  for (std::vector<RunEvents::NodeSpan>& spans : spans_) spans.back().to = end;
  for (auto& [key, store] : stores_) {
    for (auto& [node, held] : store.replicas) {
      if (!held.empty()) held.back().to = end;
    }
  }
}

}  // namespace rejoin::sim
