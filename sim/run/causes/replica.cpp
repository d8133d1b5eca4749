#include "sim/run/causes/replica.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "sim/run/causes/values/hops.hpp"

namespace rejoin::sim::why {

namespace {

// Whether the repair that began with `start` could not see the key, because the node lacked it.
bool skips_unknown_key(const CausalLog& log, const Noted& start, const Operation& write) {
  const auto& all = log.options().sync.mechanisms;
  const auto own = algo::find(all, std::get<fact::RepairStarted>(start.fact).mechanism,
                              &SyncOptions::Mechanism::name);
  const KeyHistory* const history = log.world().history_of(write.key);
  const bool was_preloaded = history != nullptr && history->writes.front().id.client.is_none() &&
                             log.node(start.node).wipes.empty();
  return !was_preloaded && !Replica(log, write, start.node, {start.at, start.event}).has_record() &&
         own != all.end() && own->params.has("direction") &&
         own->params.get<std::string>("direction") == "local-keys";
}

}  // namespace

bool outlasts(const Span& down, const Operation& write) {
  return down.from <= write.invoked && down.until && write.returned &&
         *down.until - *write.returned >= 10s;
}

Replica::Replica(const CausalLog& log, const Operation& write, NodeId node, Instant now,
                 bool counts_siblings)
    : log_(log), write_(write), node_(node), now_(now), counts_siblings_(counts_siblings) {
  const auto all = log.copies(write.key).find(node);
  if (all == log.copies(write.key).end()) return;
  const auto& its = all->second;
  const auto after = std::ranges::upper_bound(its, now.event, {},
                                              [](const Copy& copy) { return copy.cause.event; });
  copies_ = {std::ranges::lower_bound(its.begin(), after, write.invoked, {},
                                      [](const Copy& copy) { return copy.cause.at; }),
             after};
  has_record_ = after != its.begin() && !(after - 1)->writes.empty() && !(after - 1)->erased;
}

Links Replica::lack(bool with_repairs) const {
  const Noted* const end = ever_had() ? &copies_[last_holding() + 1].cause : nullptr;
  const Noted* const rejected = last_fact([this](const Noted& noted) {
    return noted.node == node_ && !noted.is_twin && is_any<fact::RecordWritten>(noted.fact);
  });
  if (rejected != nullptr && (end == nullptr || rejected->event > end->event)) {
    const auto& written = std::get<fact::RecordWritten>(rejected->fact);
    const RequestId kept = written.replaced.value_or(RequestId{});
    const bool by_repair = written.cause == fact::WriteCause::repair;
    return tree(
        link(by_repair ? how::Received::by_repair : how::Received::by_write, rejected->at),
        tree(link(Kind::kept_other, rejected->at, kept), preference(log_, write_, kept, false)));
  }
  if (end != nullptr && is_any<fact::RecordWritten>(end->fact))
    return tree(arrival(), overwritten(*end), stale_source(*end));
  Loss loss = end == nullptr ? never_stored() : Loss{tree(arrival(), destroyed(*end)), end->at};
  if (with_repairs && loss.repairable_since)
    append_below(loss.links, unrepaired(*loss.repairable_since));
  if (loss.links.front().is(how::Unsent::not_owner, Kind::not_preloaded))
    append_below(loss.links, gained(log_, node_, partition_, now_.at));
  return loss.links;
}

CauseLink Replica::link(LinkKind kind, std::optional<MonotonicTime> at) const {
  return {.kind = kind,
          .hosts = {host_of(node_)},
          .at = at,
          .partition = partition_,
          .request = cited(write_)};
}

CauseLink Replica::link(LinkKind kind, MonotonicTime at, RequestId other) const {
  CauseLink out = link(kind, at);
  const Operation* const write = log_.world().find_write(other);
  out.request = write == nullptr ? std::nullopt : std::optional(cited(*write));
  return out;
}

CauseLink Replica::during(LinkKind kind, const Span& time) const {
  CauseLink out = link(kind, time.from);
  out.until = time.until;
  return out;
}

// An external system does not say which delete removed a key.
bool Replica::covers(const Copy& copy) const {
  return algo::any_of(copy.writes, [&](RequestId id) {
    // In a counter or a set, another client's update replaces nothing.
    if (write_.kind > OperationKind::remove && id.client != write_.id.client) return false;
    if (counts_siblings_) return id == write_.id || log_.world().seen_by(write_.id, id);
    return id == write_.id || log_.world().older(write_.id, id) ||
           (id.is_none() && copy.erased && write_.kind == OperationKind::remove);
  });
}

// Returns an index into copies_, or its size if the node never had the write.
std::size_t Replica::last_holding() const {
  for (std::size_t i = copies_.size(); i-- > 0;) {
    if (covers(copies_[i])) return i;
  }
  return copies_.size();
}

const Noted* Replica::last_fact(const std::function<bool(const Noted&)>& is) const {
  const Noted* out = nullptr;
  for (const Noted& noted : log_.write(write_.id).facts) {
    if (noted.event <= now_.event && is(noted)) out = &noted;
  }
  return out;
}

// Returns the last span that began by `begun` and lasted until `lasted`, as far as it is known now.
std::optional<Span> Replica::span(const std::vector<Span>& spans, MonotonicTime begun,
                                  MonotonicTime lasted) const {
  std::optional<Span> out;
  for (const Span& each : spans) {
    if (each.from > std::min(begun, now_.at)) break;
    const MonotonicTime until = each.until.value_or(kForever);
    if (until > now_.at) {
      out = Span{.from = each.from, .until = {}};
    } else if (until >= lasted && until != each.from) {
      out = each;
    }
  }
  return out;
}

std::optional<Span> Replica::during_write(const std::vector<Span>& spans) const {
  return span(spans, write_.invoked, write_.returned.value_or(write_.invoked));
}

// ---- The node had the write ----

// Returns the last time that the write, or a newer one, came in a message.
CauseLink Replica::arrival() const {
  for (std::size_t i = last_holding() + 1; i-- > 0;) {
    const Copy& copy = copies_[i];
    const auto* const written = std::get_if<fact::RecordWritten>(&copy.cause.fact);
    if (written == nullptr || written->cause == fact::WriteCause::collection || !covers(copy))
      continue;
    auto kind = written->erased ? how::Had::applied : how::Had::stored;
    if (written->cause == fact::WriteCause::repair) kind = how::Had::repaired;
    if (is_opaque_) kind = how::Had::seen;
    const bool is_it = written->origin.is_none() || algo::count(copy.writes, write_.id) != 0;
    return is_it ? link(kind, copy.cause.at) : link(kind, copy.cause.at, written->origin);
  }
  return link(how::Had::seen);
}

CauseLink Replica::tombstone_fate() const {
  CauseLink out = link(how::Tombstone::never_kept);
  for (std::size_t i = last_holding() + 1; i-- > 0;) {
    const Noted& cause = copies_[i].cause;
    if (is_any<fact::PartitionDropped>(cause.fact)) return link(how::Tombstone::dropped, cause.at);
    const auto* const written = std::get_if<fact::RecordWritten>(&cause.fact);
    if (written == nullptr || !written->erased) continue;
    if (written->cause == fact::WriteCause::collection)
      out = link(how::Tombstone::collected, cause.at);
    break;
  }
  out.settings = {{.path = "tombstones.rule", .alternatives = {"keep"}}};
  return out;
}

CauseLink Replica::holding(LinkKind kind) const {
  CauseLink out = link(kind);
  for (const RequestId id : copies_[last_holding()].writes) {
    if (id == write_.id) return link(kind);
    if (log_.world().older(write_.id, id)) out.request = link(kind, now_.at, id).request;
  }
  return out;
}

Links Replica::forgotten_delete() const {
  return tree(holding(how::Had::applied), tree(tombstone_fate()));
}

Links Replica::overwritten(const Noted& end) const {
  const auto& written = std::get<fact::RecordWritten>(end.fact);
  const bool by_repair = written.cause == fact::WriteCause::repair;
  if (is_opaque_ && written.erased) return tree(link(how::Removal::deleted, end.at));
  if (written.cause == fact::WriteCause::collection)
    return tree(link(how::Removal::collected, end.at));
  CauseLink change = link(how::Replaced::unexplained, end.at, written.origin);
  const Links rule = preference(log_, write_, written.origin, false);
  if (is_opaque_) return tree(change, rule);
  if (by_repair && has_leader_) {
    // It may undo several writes in one event.
    const Copy& last =
        *(std::ranges::upper_bound(copies_, end.event, {},
                                   [](const Copy& each) { return each.cause.event; }) -
          1);
    return tree(last.writes.empty() ? link(how::Removal::undone, end.at)
                                    : link(how::Replaced::by_leader, end.at, last.writes.front()));
  }
  if (by_repair && log_.options().store.versions != VersionScheme::none &&
      log_.mechanism_at(node_, partition_, end.event) == "hook-copy") {
    change.kind = how::Replaced::by_blind_copy;
    change.name = "hook-copy";
    change.settings = {sync_setting(log_.options())};
    return tree(change);
  }
  if (by_repair) change.peers = hint_source(log_, written.origin, node_, end.at);
  if (copies_[last_holding()].erased) {
    change.kind = by_repair ? how::AcceptedOld::by_repair : how::AcceptedOld::by_write;
    return {tombstone_fate(), change};
  }
  change.kind = by_repair ? how::Replaced::by_repair : how::Replaced::by_write;
  return tree(change, rule);
}

// A repair has brought an older value. This explains why another node still had that.
Links Replica::stale_source(const Noted& end) const {
  const auto& written = std::get<fact::RecordWritten>(end.fact);
  const Operation* const older = log_.world().find_write(written.origin);
  if (older == nullptr || has_leader_ || written.cause != fact::WriteCause::repair ||
      !hint_source(log_, older->id, node_, end.at).empty())
    return {};
  const Instant then{end.at, end.event};
  for (const auto& [id, copies] : log_.copies(write_.key)) {
    const Replica other(log_, write_, id, then);
    if (other.has()) continue;
    // A node that got the older value back in the same way is not where that value survived.
    const bool was_overwritten =
        other.ever_had() &&
        is_any<fact::RecordWritten>(other.copies_[other.last_holding() + 1].cause.fact);
    if (was_overwritten || !Replica(log_, *older, id, then).has() ||
        span_at(log_.node(id).down, end.at))
      continue;
    return tree(other.link(Kind::still_held), other.lack(/*with_repairs=*/false));
  }
  return {};
}

Links Replica::destroyed(const Noted& end) const {
  if (is_any<fact::RecordRemoved>(end.fact)) return tree(link(how::Removal::undone, end.at));
  if (is_any<fact::PartitionDropped>(end.fact)) return tree(link(how::Removal::dropped, end.at));
  if (is_any<fact::StoreRecovered>(end.fact))
    return tree(link(is_opaque_ ? Kind::missing_after_restart : Kind::missing_on_disk, end.at));
  // Unsynced data may survive a crash, but not a new disk at the restart.
  const CausalLog::Node& node = log_.node(node_);
  const auto down = span(node.down, end.at, end.at);
  const MonotonicTime back = down ? down->until.value_or(now_.at) : end.at;
  if (algo::count(node.restores, back, &Instant::at) != 0)
    return tree(link(how::Disk::restored, back));
  if (is_any<fact::DiskWiped>(end.fact) || algo::count(node.wipes, back, &Instant::at) != 0) {
    CauseLink wipe = link(how::Disk::wiped, back);
    if (!is_opaque_ && !has_leader_) wipe.settings = {sync_setting(log_.options())};
    return tree(wipe);
  }
  CauseLink crash =
      link(is_any<fact::ProcessHalted>(end.fact) ? how::Unsynced::at_halt : how::Unsynced::at_crash,
           end.at);
  if (const Duration period = log_.options().store.fsync; period != 0ns)
    crash.settings = {{"store.fsync", rejoin::to_text(period), {"always"}}};
  return tree(crash, of_late_sync(log_, end, write_.id));
}

// ---- The write never reached the node ----

Replica::Loss Replica::never_stored() const {
  const std::vector<Span>& outages = log_.node(node_).down;
  const MonotonicTime done = std::min(now_.at, write_.returned.value_or(write_.invoked));
  // The log has followed a preloaded key only if it has its owners.
  if (write_.id.client.is_none() && log_.write(write_.id).owners.empty())
    return {tree({.kind = how::Unknown::no_evidence})};
  if (write_.id.client.is_none()) return {tree(link(Kind::not_preloaded)), done};
  std::optional<Span> down = during_write(outages);
  if (is_opaque_ && down) return {tree(during(Kind::down_without_write, *down)), done};
  if (is_opaque_) return {tree(link(Kind::not_stored, done))};
  if (Links logged = only_in_log(log_, write_, node_, now_); !logged.empty()) return {logged};
  const std::optional<ValueHop> hop = deciding_hop(log_.hops(write_.id, now_.event), node_);
  const ValueEvent* const end = hop ? hop->end() : nullptr;
  if (hop && end == nullptr && !(down && outlasts(*down, write_))) {
    Links out = hop_links(*hop, Kind::in_flight, link(Kind::sent));
    out.back().until = now_.at;
    return {out};
  }
  if (down && !(hop && hop->received != nullptr))
    return {tree(during(Kind::down_during_write, *down)), done};
  if (!hop || end == nullptr) return never_sent(done);
  const LinkKind fate = loss_of(*hop).value_or(fate_on_arrival(*hop));
  down = span(outages, end->at, hop->sent->at);
  if (down && fate == LinkKind(DropReason::host_down))
    return {tree(during(Kind::down_during_write, *down)), end->at};
  return {hop_links(*hop, fate, link(Kind::sent)), end->at};
}

Replica::Loss Replica::never_sent(MonotonicTime done) const {
  if (const std::optional<Span> outside = during_write(log_.node(node_).outside)) {
    CauseLink out = during(Kind::not_member, *outside);
    if (out.at == MonotonicTime{}) out.at.reset();
    if (outside->until) return {tree(out), done};
    return {tree(out, tree(link(Kind::not_repaired)))};
  }
  const CausalLog::Write& write = log_.write(write_.id);
  if (!write.owners.empty() && algo::count(write.owners, node_) == 0) {
    const std::vector<ValueHop> hops = log_.hops(write_.id);
    if (hops.empty() || !owned_at(log_, node_, partition_, hops.back().sent->at))
      return {tree(link(how::Unsent::not_owner, done)), done};
    CauseLink out = link(how::Unsent::old_map, done);
    out.peers = {hops.back().sent->host};
    return {tree(out), done};
  }
  if (!has_leader_)
    return {tree(link(how::Unsent::unexplained, done), tree({.kind = how::Unknown::no_evidence})),
            done};
  if (Links stop = stopped_follower(log_, write_, node_, now_); !stop.empty()) return {stop};
  CauseLink out = during(Kind::not_replicated, {done, now_.at});
  if (!write_.served_by.is_none()) out.peers = {host_of(write_.served_by)};
  return {tree(out), done};
}

// Explains why the node did not store the write of a message that reached it.
how::Arrival Replica::fate_on_arrival(const ValueHop& hop) const {
  if (log_.was_declined(hop)) return how::Arrival::maps_differed;
  if (last_fact([this](const Noted& each) { return each.is_twin && each.node == node_; }) !=
      nullptr)
    return how::Arrival::twin;
  const CausalLog::Node& node = log_.node(node_);
  const MonotonicTime at = hop.end()->at;
  if (span(node.down, at, at)) return how::Arrival::down;
  return span(node.starting, at, at) ? how::Arrival::starting : how::Arrival::ignored;
}

// ---- Nothing brought the write later ----

Links Replica::unrepaired(MonotonicTime since) const {
  if (is_opaque_) return tree(link(Kind::not_stored_since));
  CauseLink nothing = link(Kind::not_repaired);
  if (!has_leader_) nothing.settings = {sync_setting(log_.options())};
  const std::vector<Span>& outside = log_.node(node_).outside;
  if (const std::optional<Span> out = span(outside, now_.at, kForever)) {
    if (out->from == MonotonicTime{}) return {link(how::Absence::never_joined), nothing};
    return tree(link(how::Absence::removed, out->from));
  }
  const Noted* const hint = last_fact([this](const Noted& noted) {
    const auto* const kept = std::get_if<fact::HintStored>(&noted.fact);
    const auto* const ended = std::get_if<fact::HintEnded>(&noted.fact);
    return (kept != nullptr && kept->owner == node_) || (ended != nullptr && ended->owner == node_);
  });
  Links out = hint == nullptr || ever_had() ? Links{} : dropped_hint(log_, *hint);
  Links repair = last_repair(since);
  if (repair.empty()) repair = other_repairs();
  if (!repair.empty()) {
    append(out, repair);
    return out;
  }
  if (out.empty() && hint != nullptr &&
      (is_any<fact::HintStored>(hint->fact) || (hint->at >= since && !ever_had())))
    return fate_of_hint(log_, *hint, node_, now_);
  if (hint == nullptr && !ever_had() && log_.keeps_hints() && during_write(outside) &&
      during_write(log_.node(node_).down))
    out = {link(how::Hint::none)};
  // No pass can repair a node that is down.
  const std::vector<Span>& outages = log_.node(node_).down;
  const std::optional<Span> last = span(outages, now_.at, since);
  const MonotonicTime back = last ? last->until.value_or(kForever) : since;
  append(out, tree(nothing, has_leader_ || back > now_.at
                                ? Links{}
                                : rare_passes(log_.options(), now_.at - back)));
  return out;
}

// A node repairs only a few partitions at a time.
Links Replica::other_repairs() const {
  const std::vector<RepairSpell> spells = repair_spells(log_, node_, now_.at);
  if (has_leader_ || spells.empty() || spells.back().time.until) return {};
  const auto& repairs = log_.node(node_).repairs;
  const auto is_in_spell = [&](const Noted& each) {
    return each.at >= spells.back().time.from && each.event <= now_.event;
  };
  if (repairs.contains(partition_) && algo::any_of(repairs.at(partition_), is_in_spell)) return {};
  CauseLink out = during(Kind::repair_not_begun, {spells.back().time.from, now_.at});
  if (log_.options().sync.gate == GateMode::open)
    out.settings = {{"read-fence", "open", {"fence"}}};
  return tree(out);
}

Links Replica::last_repair(MonotonicTime since) const {
  const auto repairs = log_.node(node_).repairs.find(partition_);
  if (repairs == log_.node(node_).repairs.end()) return {};
  const Noted* start = nullptr;
  const Noted* end = nullptr;
  for (const Noted& noted : repairs->second) {
    if (noted.event > now_.event) break;
    if (is_any<fact::RepairStarted>(noted.fact)) {
      start = &noted;
      end = nullptr;
    } else if (end == nullptr) {
      end = &noted;
    }
  }
  const auto* const failed = end == nullptr ? nullptr : std::get_if<fact::RepairFailed>(&end->fact);
  if (failed != nullptr && has_leader_) {
    CauseLink stop = link(Kind::stopped_following, end->at);
    stop.quote = failed->reason;
    if (failed->code == fact::RepairFailed::Code::diverged)
      stop.settings = {replication_setting(log_, "diverged", {"truncate"})};
    return tree(stop);
  }
  if (start == nullptr || (end != nullptr && end->at < since)) return {};
  CauseLink repair =
      end == nullptr ? link(how::Repair::running, start->at) : link(how::Repair::missed, end->at);
  // A follower may have had several leaders since it fell behind.
  if (!has_leader_) repair.peers = hosts_of(std::get<fact::RepairStarted>(start->fact).sources);
  if (end == nullptr) {
    repair.until = now_.at;
    if (log_.options().sync.gate == GateMode::open)
      repair.settings = {{"read-fence", "open", {"fence"}}};
    const Links copies = full_copies_for(log_, node_, partition_, {start->at, now_.at});
    return tree(repair, copies.empty() ? awaited_snapshot(log_, *start, now_) : copies);
  }
  if (!has_leader_) repair.settings = {sync_setting(log_.options())};
  if (failed != nullptr) {
    repair.kind = how::Repair::failed;
    repair.quote = failed->reason;
    return tree(repair);
  }
  if (repair.peers.empty()) return tree(repair);
  return tree(repair, omission(*start, std::get<fact::RepairCompleted>(end->fact)));
}

// Explains why a completed repair did not bring the write.
Links Replica::omission(const Noted& start, const fact::RepairCompleted& end) const {
  const auto& repair = std::get<fact::RepairStarted>(start.fact);
  Links out = tree({.kind = how::Omission::no_source});
  for (const NodeId id : repair.sources) {
    const Replica source(log_, write_, id, {start.at, start.event});
    if (!source.has()) continue;
    if (!source.has_record()) {
      out = source.forgotten_delete();
      continue;
    }
    CauseLink reason = source.link(how::Omission::incomplete);
    reason.name = repair.mechanism;
    if (algo::count(end.pulled_from, id) != 0) return tree(reason);
    reason.kind = skips_unknown_key(log_, start, write_) ? how::Omission::only_local_keys
                                                         : how::Omission::source_not_used;
    reason.peers = {host_of(node_)};
    out = tree(reason);
  }
  return out;
}

}  // namespace rejoin::sim::why
