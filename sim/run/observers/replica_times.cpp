#include "sim/run/observers/replica_times.hpp"

#include <algorithm>
#include <tuple>
#include <variant>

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

}  // namespace

ReplicaTimes::ReplicaTimes(const World& world, std::size_t spans_max)
    : world_(world), spans_max_(spans_max), behind_(world) {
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
  } else if (changes_process(fact)) {
    if (source.node.is_none()) return;
    if (const auto* dropped = std::get_if<fact::PartitionDropped>(&fact)) {
      look_at_all_held(at, source.node, Cause::repair);
      undurable_[source.node].push_back({dropped->seq, {}});
    } else {
      // What a process has of its disk is known when it has read it.
      if (!std::holds_alternative<fact::ProcessStarted>(fact)) undurable_[source.node].clear();
      look_at_all_held(at, source.node, Cause::crash);
    }
  }
  if (!source.node.is_none()) claim(source.node, fact);
}

// A claim is made by one life of a process, and is of what it owns.
void ReplicaTimes::claim(NodeId node, const Fact& fact) {
  if (!is_any<fact::GateOpened, fact::GateClosed, fact::RepairStarted, fact::RepairCompleted>(
          fact) &&
      !changes_process(fact))
    return;
  Claim& own = claims_[node];
  std::set<PartitionId>& claimed = own.partitions;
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

void ReplicaTimes::look_at_held(MonotonicTime at, NodeId node, const Key& key, Cause cause) {
  const ShadowRecord* const stored = world_.stored(node, key);
  RunEvents::Store* const* const known = store_of_.find(key);
  if (stored == nullptr && (known == nullptr || !(*known)->replicas.contains(node))) return;
  if (known == nullptr) {
    auto& [own_key, added] = *stores_.try_emplace(key).first;
    store_of_[own_key] = &added;
  }
  RunEvents::Store& store = known != nullptr ? **known : **store_of_.find(key);
  store.partition = world_.partition_of_key(key);
  std::vector<RunEvents::Held>& held = store.replicas[node];
  const bool had = !held.empty();
  const RequestId origin = stored == nullptr ? RequestId{} : stored->origin;
  const bool deleted = stored != nullptr && stored->deleted;
  if (had && held.back().origin == origin && held.back().deleted == deleted) return;
  RunEvents::Held next{.from = at,
                       .to = at,
                       .origin = origin,
                       .deleted = deleted,
                       .cause = cause,
                       .durable_from = {}};
  // What is there after a crash, or was read back, is on the disk.
  if (cause == Cause::crash && !origin.is_none()) next.durable_from = at;
  if (had) held.back().to = at;
  if (had && held.back().from == at) {
    held.back() = next;
  } else {
    held.push_back(next);
  }
}

void ReplicaTimes::look_at_all_held(MonotonicTime at, NodeId node, Cause cause) {
  for (const auto& [key, store] : stores_) look_at_held(at, node, key, cause);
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
