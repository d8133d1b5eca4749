#include "protocols/sync/ownership/gate_keeper.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "model/check.hpp"

namespace rejoin::sync_detail {

namespace {

// When every clock starts: there was nothing before.
constexpr MonotonicTime kFounded{};

}  // namespace

void GateKeeper::start() {
  holdings_.assign(context_.gate.partition_count(), Holding{});
  process_since_ = context_.env.now();
  if (fenced()) {
    for (std::uint32_t p = 0; p < holdings_.size(); ++p) close(PartitionId(p));
  }
  file_.start();
}

void GateKeeper::on_io(const IoDone& done) {
  const std::optional<Turn> told = file_.on_io(done);
  if (!told) return;
  turn(*told);
  try_arrive();
}

void GateKeeper::on_event(const local::IdentityKnown& event) {
  if (standing_ != Standing::evicted && incarnation_ == event.incarnation) return;
  if (incarnation_.has_value() || standing_ == Standing::evicted) {
    // Another life, whether or not we heard that the last one had ended.
    leave(Turn::admitted);
  }
  incarnation_ = event.incarnation;
  identity_since_ = context_.env.now();
  try_arrive();
}

void GateKeeper::on_event(const local::CaughtUp& event) {
  if (event.group != kClusterGroup) return;
  is_current_ = incarnation_.has_value();
  missed_entries_ = event.missed;
  try_arrive();
}

void GateKeeper::on_event(const local::StoreRecovered& /*event*/) {
  found_entries_ = context_.store.last_sequence();
  try_arrive();
}

void GateKeeper::on_event(const local::Evicted& /*event*/) {
  leave(Turn::evicted);
}

void GateKeeper::on_event(const local::ClusterChanged& event) {
  if (event.old_map != nullptr || event.from_snapshot) {
    bool gained = false;
    for (std::uint32_t p = 0; p < holdings_.size(); ++p) {
      const PartitionId partition(p);
      if (context_.is_owner(partition)) {
        gained |= !holdings_[p].handled;
        continue;
      }
      const bool was_owner =
          event.old_map != nullptr && event.old_map->owns(context_.self, partition);
      holdings_[p].handled = false;
      if (was_owner || !context_.is_incoming(partition)) {
        queue_.abandon(partition, "no longer an owner of the partition");
      }
      if (fenced()) close(partition);
    }
    // The hooks of this change, if any run, come in the same drain, before any timer.
    if (gained && has_returned()) context_.env.arm(kSettleTimer, context_.env.now());
  }
  if (!event.joined.empty() || event.from_snapshot) queue_.on_joined();
  try_arrive();
}

void GateKeeper::on_event(const local::PartitionChanged& event) {
  const PartitionId partition = event.partition;
  if (event.copy_to != context_.self || !context_.knows(partition)) return;
  if (standing_ == Standing::evicted || !context_.is_owner(partition)) return;  // it has moved on
  PartitionNeeded needed{.partition = partition, .sources = {}, .reason = event.reason};
  for (const NodeId source : event.copy_from) {
    if (source != context_.self && context_.member(source) != nullptr) {
      needed.sources.push_back(source);
    }
  }
  // Before the return the return itself handles gates: what we see is what happened meanwhile.
  // A partition that was owned before (its role has changed) keeps its gate.
  if (has_returned() && !holdings_[partition.value].handled) {
    admit(partition, any_repairs_on_change(), context_.env.now());
  }
  for (const auto& mechanism : mechanisms_) mechanism->on_partition_change(needed);
}

// Maps that came without hooks, by a snapshot.
void GateKeeper::on_settle_timer() {
  if (!has_returned()) return;
  std::vector<Owned> gained;
  for (std::uint32_t p = 0; p < holdings_.size(); ++p) {
    if (!context_.is_owner(PartitionId(p)) || holdings_[p].handled) continue;
    gained.push_back({.partition = PartitionId(p), .gained = true});
  }
  if (!gained.empty()) return_with(gained, context_.env.now());
}

void GateKeeper::on_completed(PartitionId partition, MonotonicTime started, bool claims) {
  Holding& holding = holdings_[partition.value];
  holding.claimed = true;
  holding.is_short = !claims;
  if (claims) holding.repaired_since = started;
  has_more_to_vouch_ |= claims && !file_.vouches_for(context_.store.life(), partition);
  if (has_returned() && has_more_to_vouch_) vouch(false);
  if (!fenced() || !has_returned() || !holding.handled) return;
  if (queue_.pending(partition) || context_.gate.is_open(partition)) return;
  open(partition, claims, started);
}

SourceState GateKeeper::state_as_source(PartitionId partition, bool accept_unrepaired) const {
  const Holding& holding = holdings_[partition.value];
  const bool has_nothing_to_repair = holding.claimed && !queue_.pending(partition);
  if (has_nothing_to_repair && !holding.is_short) return SourceState::ready;
  if (!has_nothing_to_repair && !accept_unrepaired) return SourceState::unrepaired;
  return vouches_for(partition) ? SourceState::ready : SourceState::incomplete;
}

void GateKeeper::vouch(bool first) {
  // Repairs complete roughly in order, so the search goes on where it last stopped.
  for (std::size_t n = 0; !first && n < holdings_.size(); ++n) {
    if (context_.is_owner(lacking_) && !vouches_for(lacking_)) return;
    lacking_ =
        lacking_.value + 1 == holdings_.size() ? PartitionId(0) : PartitionId(lacking_.value + 1);
  }
  std::vector<bool> held(holdings_.size());
  for (std::uint32_t p = 0; p < held.size(); ++p)
    held[p] = vouches_for(PartitionId(p)) || context_.is_owner(PartitionId(p));
  has_more_to_vouch_ = false;
  file_.vouch(context_.store.life(), held);
}

void GateKeeper::disown(PartitionId partition) {
  holdings_[partition.value] = {.claimed = true, .is_short = true, .repaired_since = std::nullopt};
  std::vector<bool> held(holdings_.size());
  for (std::uint32_t p = 0; p < held.size(); ++p)
    held[p] = p != partition.value && vouches_for(PartitionId(p));
  file_.vouch(context_.store.life(), held);
}

// A wiped node that takes its old place gains its partitions without a change of the map.
void GateKeeper::refill(const std::vector<Owned>& owned) {
  for (const Owned& each : owned) {
    if (queue_.pending(each.partition) || vouches_for(each.partition)) continue;
    std::vector<NodeId> sources = context_.map().owners_of(each.partition);
    std::erase(sources, context_.self);
    const PartitionNeeded needed{each.partition, std::move(sources), fact::ChangeReason::rejoin};
    for (const auto& mechanism : mechanisms_) mechanism->on_partition_change(needed);
  }
}

// What others acknowledge from now on is missed.
void GateKeeper::leave(Turn how) {
  turn(how);
  is_current_ = false;
  queue_.let_start(false);
  queue_.abandon_all("removed from the cluster");
  for (std::uint32_t p = 0; p < holdings_.size(); ++p) {
    holdings_[p] = Holding{};
    if (fenced()) close(PartitionId(p));
    context_.bus.audit(context_.gate.is_open(PartitionId(p)) != fenced(),
                       "an evicted node serves reads only if it has no fence",
                       AUDIT_VALUES(PartitionId(p), fenced()));
  }
}

void GateKeeper::try_arrive() {
  if (after(standing_, Turn::arrived) == standing_) return;
  if (!file_.is_read() || !context_.store.ready()) return;
  if (!is_current_ || context_.member(context_.self) == nullptr) return;
  const bool is_preloaded = context_.store.options().is_preloaded && process_since_ == kFounded;
  const bool first = standing_ == Standing::founding && (found_entries_ == 0 || is_preloaded);
  // Owners take writes before anybody leads, so nothing else tells who starts late that it is.
  const bool was_there = process_since_ == kFounded && missed_entries_ == 0;
  // What is written while a process runs reaches it: it returns as of its start, or its admission.
  const MonotonicTime since = standing_ == Standing::joining ? identity_since_ : process_since_;
  const bool has_joined = standing_ == Standing::joining;
  turn(Turn::arrived);
  queue_.let_start(true);
  if (first) vouch(true);
  std::vector<Owned> owned;
  for (std::uint32_t p = 0; p < holdings_.size(); ++p) {
    if (context_.is_owner(PartitionId(p))) owned.push_back({.partition = PartitionId(p)});
  }
  if (has_joined && context_.keeps_place) refill(owned);
  if (!first || !was_there) return return_with(owned, since);
  for (const Owned& each : owned) {
    admit(each.partition, queue_.pending(each.partition), kFounded);
  }
}

void GateKeeper::return_with(const std::vector<Owned>& owned, MonotonicTime since) {
  for (const Owned& each : owned) {
    // A hook may have asked for a repair while we were catching up.
    admit(each.partition, any_repairs_on_return(each) || queue_.pending(each.partition), since);
  }
  for (const auto& mechanism : mechanisms_) mechanism->on_return(owned);
}

void GateKeeper::admit(PartitionId partition, bool will_repair, MonotonicTime since) {
  Holding& holding = holdings_[partition.value];
  holding.handled = true;
  holding.is_short = false;
  if (will_repair) {
    holding.claimed = false;
    if (!fenced()) open(partition, false, since);
    return;
  }
  holding.claimed = true;
  open(partition, true, std::max(since, holding.repaired_since.value_or(since)));
}

void GateKeeper::open(PartitionId partition, bool claims_repaired, MonotonicTime since) {
  context_.bus.audit(
      !fenced() || (context_.is_owner(partition) && !queue_.pending(partition)),
      "a fence opens only on an owner with nothing left to repair",
      AUDIT_VALUES(partition, context_.is_owner(partition), queue_.pending(partition)));
  context_.gate.open(partition);
  context_.bus.publish(fact::GateOpened{partition, claims_repaired, since});
}

void GateKeeper::close(PartitionId partition) {
  if (!context_.gate.is_open(partition)) return;
  context_.gate.close(partition);
  context_.bus.publish(fact::GateClosed{partition});
}

bool GateKeeper::any_repairs_on_return(const Owned& owned) const {
  return algo::any_of(
      mechanisms_, [&owned](const auto& mechanism) { return mechanism->repairs_on_return(owned); });
}

bool GateKeeper::any_repairs_on_change() const {
  return algo::any_of(mechanisms_,
                      [](const auto& mechanism) { return mechanism->repairs_on_change(); });
}

}  // namespace rejoin::sync_detail
