#include "sim/run/causes/why.hpp"

#include <algorithm>

#include <set>
#include <span>
#include <utility>

#include "sim/invariants/evidence.hpp"
#include "sim/run/causes/causal_log.hpp"
#include "sim/run/causes/why_parts.hpp"

namespace rejoin::sim {
namespace why {
namespace {

using Copy = CausalLog::Copy;
using Transfer = CausalLog::Transfer;
using Text = std::string;

constexpr const char* kUnknown = "the cause is unknown";
constexpr const char* kNothingSince = "nothing has repaired it since";

Text seconds(MonotonicTime at) {
  return to_seconds_text(at);
}

// The node was down from before the write until any message about it must have arrived or died.
bool is_long(const Span& down, const Operation& write) {
  return down.from <= write.invoked && down.until && write.returned &&
         *down.until - *write.returned >= 10s;
}

// What one node knew of one write, at one instant.
class Replica {
 public:
  Replica(const CausalLog& log, const Operation& write, NodeId node, Instant now)
      : log_(log), write_(write), node_(node), now_(now), name_(to_name(node)) {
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

  [[nodiscard]] bool has() const { return !copies_.empty() && covers(copies_.back()); }
  [[nodiscard]] bool ever_had() const { return last_holding() != copies_.size(); }
  // Of any write of the key; a tombstone is a record.
  [[nodiscard]] bool has_record() const { return has_record_; }

  // `kept no tombstone`, or when it went. The node has had the write, and no record of it.
  [[nodiscard]] Text no_tombstone() const {
    for (std::size_t i = last_holding() + 1; i-- > 0;) {
      const Noted& cause = copies_[i].cause;
      if (is_any<fact::PartitionDropped>(cause.fact))
        return "dropped the tombstone with its copy of the partition at " + seconds(cause.at);
      const auto* const written = std::get_if<fact::RecordWritten>(&cause.fact);
      if (written == nullptr || !written->erased) continue;
      if (written->cause != fact::WriteCause::collection) break;
      return "discarded the tombstone at " + seconds(cause.at);
    }
    return "kept no tombstone";
  }

  // Why it lacks the write, which the text calls `it`. `later`: what could still have brought it.
  struct Lack {
    Cause cause;
    Text later{};
  };
  [[nodiscard]] Lack lack(const Text& it) const {
    const std::size_t held = last_holding();
    const Noted* const rejected = last_fact([this](const Noted& noted) {
      return noted.who == name_ && is_any<fact::RecordWritten>(noted.fact);
    });
    if (held != copies_.size() &&
        (rejected == nullptr || rejected->event <= copies_[held + 1].cause.event))
      return lost(held, it);
    if (rejected == nullptr) return never_stored(it);
    const auto& written = std::get<fact::RecordWritten>(rejected->fact);
    return {{rejected->at,
             (written.cause == fact::WriteCause::repair ? "a repair brought " + it + " to " + name_
                                                        : it + " reached " + name_) +
                 " at " + seconds(rejected->at) + kWhichKept +
                 preferred(written.replaced.value_or(RequestId{}))}};
  }

  // Names a write that won against ours, and says why it did. None: the answer was NOT FOUND.
  [[nodiscard]] Text preferred(const std::optional<RequestId>& won, bool in_read = false) const {
    const RequestId id = won.value_or(RequestId{});
    const Operation* const other = log_.world().find_write(id);
    const bool is_older = log_.world().older(id, write_.id);
    const Text out =
        (won ? named(id) : "NOT FOUND") + (other == nullptr ? ": "
                                           : is_older       ? ", though that is older: "
                                                            : ", which is concurrent with it: ");
    const StoreOptions& store = log_.options().store;
    if (!log_.world().system().reports_internals) return out + kUnknown;
    if (store.versions == VersionScheme::none && in_read)
      return out + "without versions, the coordinator cannot tell which copy is newer";
    if (store.versions == VersionScheme::none)
      return out + "without versions, the last write to arrive wins";
    if (other == nullptr) return out + kUnknown;
    if (orders_totally(store.versions)) return out + later_stamp(log_.write(id), is_older);
    const bool chooses = store.conflict != "natural" && store.conflict != "siblings";
    if (!chooses || log_.world().seen_by(id, write_.id)) return out + kUnknown;
    return out + "neither writer had read the other's value, and the conflict rule `" +
           store.conflict + "` chose that one";
  }

 private:
  // The copy is that of the write, or of a newer one. An external system does not say which delete
  // removed a key.
  [[nodiscard]] bool covers(const Copy& copy) const {
    return std::ranges::any_of(copy.writes, [&](RequestId id) {
      // In a counter or a set, another client's update replaces nothing.
      if (write_.kind > OperationKind::remove && id.client != write_.id.client) return false;
      return id == write_.id || log_.world().older(write_.id, id) ||
             (id.is_none() && copy.erased && write_.kind == OperationKind::remove);
    });
  }

  // An index into copies_; its size if there is none.
  [[nodiscard]] std::size_t last_holding() const {
    for (std::size_t i = copies_.size(); i-- > 0;) {
      if (covers(copies_[i])) return i;
    }
    return copies_.size();
  }

  template <class Predicate>
  [[nodiscard]] const Noted* last_fact(Predicate is) const {
    const Noted* out = nullptr;
    for (const Noted& noted : log_.write(write_.id).facts) {
      if (noted.event <= now_.event && is(noted)) out = &noted;
    }
    return out;
  }

  // The last span that began by `begun` and lasted until `lasted`, as far as it was known by now.
  [[nodiscard]] std::optional<Span> span(const std::vector<Span>& spans, MonotonicTime begun,
                                         MonotonicTime lasted) const {
    std::optional<Span> out;
    for (const Span& each : spans) {
      if (each.from > std::min(begun, now_.at)) break;
      const bool is_open = !each.until || *each.until > now_.at;
      if (is_open) out = Span{.from = each.from, .until = {}};
      if (!is_open && *each.until >= lasted && *each.until != each.from) out = each;
    }
    return out;
  }
  [[nodiscard]] std::optional<Span> during_write(const std::vector<Span>& spans) const {
    return span(spans, write_.invoked, write_.returned.value_or(write_.invoked));
  }

  [[nodiscard]] Text named(RequestId id) const {
    const Operation* const write = log_.world().find_write(id);
    if (write == nullptr) return "a value that no client wrote";
    return (write->kind == OperationKind::remove ? "the delete of " : "the value of ") +
           seconds(write->invoked) + " (step " + write->label + ")";
  }

  [[nodiscard]] Text later_stamp(const CausalLog::Write& other, bool is_older) const {
    const CausalLog::Write& ours = log_.write(write_.id);
    if (ours.version == Version{} || other.version <= ours.version) return kUnknown;
    const Duration behind =
        (other.version.timestamp - ours.version.timestamp) + (ours.stamped - other.stamped);
    if (!is_older || behind == Duration{}) return "that one has the higher version";
    const Text out = "the older one has the later timestamp, because ";
    if (other.stamped > ours.stamped)
      return out + "a delayed or repeated request for it was stamped at " + seconds(other.stamped);
    if (ours.version.writer.is_none() || other.version.writer.is_none())
      return out + "a client stamped one, and another clock the other";
    const bool is_hybrid = log_.options().store.versions == VersionScheme::hlc;
    const Text clock = out + (is_hybrid ? "the hybrid clock of " : "the clock of ") +
                       to_name(ours.version.writer) + ", which stamped ";
    const Text by = behind < 1min ? seconds(MonotonicTime(behind)) : to_rounded_text(behind);
    return ours.version.writer == other.version.writer
               ? clock + "both, was set back by " + by + " in between"
               : clock + "the newer one, was " + by + " behind that of " +
                     to_name(other.version.writer);
  }

  // `node-3 stored it at 5.002s`: the last time that it came in a message, up to copies_[held].
  [[nodiscard]] Text stored(std::size_t held, const Text& it) const {
    for (std::size_t i = held + 1; i-- > 0;) {
      const auto* const written = std::get_if<fact::RecordWritten>(&copies_[i].cause.fact);
      if (written == nullptr || written->cause == fact::WriteCause::collection) continue;
      if (!covers(copies_[i])) continue;
      const auto& writes = copies_[i].writes;
      const bool is_it = written->origin.is_none() || std::ranges::count(writes, write_.id) != 0;
      const Text what = is_it ? it : "the newer " + version_text(written->origin, log_.world());
      const Text when = " at " + seconds(copies_[i].cause.at);
      if (!log_.world().system().reports_internals) return name_ + " had " + what + when;
      if (written->cause == fact::WriteCause::repair)
        return name_ + " got " + what + " by a repair" + when;
      return name_ + (written->erased ? " applied " : " stored ") + what + when;
    }
    return name_ + " had " + it;
  }

  [[nodiscard]] Lack lost(std::size_t held, const Text& it) const {
    const Noted& end = copies_[held + 1].cause;
    const Text had = stored(held, it);
    const Text when = " at " + seconds(end.at);
    if (const auto* const written = std::get_if<fact::RecordWritten>(&end.fact)) {
      const bool by_repair = written->cause == fact::WriteCause::repair;
      if (!log_.world().system().reports_internals) {
        return {{end.at, had + ", but" + when +
                             (written->erased ? " it removed the key: " + Text(kUnknown)
                                              : " it stored " + preferred(written->origin))}};
      }
      if (written->cause == fact::WriteCause::collection)
        return {{end.at, had + ", but discarded it with a tombstone" + when}};
      if (by_repair && write_.level == kUnstatedConsistency)
        return {{end.at, had + ", but" + when + " it went back to its leader's copy, " +
                             named(written->origin)}};
      if (by_repair && log_.options().store.versions != VersionScheme::none &&
          log_.mechanism_at(node_, partition(), end.event) == "hook-copy")
        return {{end.at, had + ", but" + when +
                             " hook-copy, which ignores versions, replaced it with " +
                             named(written->origin)}};
      const Text repair = repair_or_hint(log_, written->origin, node_, end.at);
      if (copies_[held].erased) {
        return {
            {end.at, had + " but " + no_tombstone() + ", so it accepted " + named(written->origin) +
                         (by_repair ? " when " + repair + " brought that" : " when that arrived") +
                         when}};
      }
      return {{end.at, had + ", but" + when + (by_repair ? " " + repair : " another write") +
                           " replaced it with " + preferred(written->origin)}};
    }
    Text how = (is_any<fact::ProcessHalted>(end.fact) ? " and halted" : " and crashed") + when +
               ", before it was durable" + of_late_sync(log_, end, write_.id);
    // Unsynced data may survive a crash, but not a new disk at the restart.
    const CausalLog::Node& node = log_.node(node_);
    const auto down = span(node.down, end.at, end.at);
    const MonotonicTime back = down ? down->until.value_or(now_.at) : end.at;
    if (is_any<fact::DiskWiped>(end.fact) ||
        std::ranges::count(node.wipes, back, &Instant::at) != 0)
      how = ", but its data was wiped at " + seconds(back);
    if (std::ranges::count(node.restores, back, &Instant::at) != 0)
      how = ", but its disk was restored from a backup without it at " + seconds(back);
    if (is_any<fact::RecordRemoved>(end.fact))
      how = ", but undid it" + when + " to follow a leader that lacked it";
    if (is_any<fact::PartitionDropped>(end.fact))
      how = ", but dropped its copy of the partition" + when;
    if (is_any<fact::StoreRecovered>(end.fact)) {
      how = (!log_.world().system().reports_internals
                 ? ", but no longer showed it after the restart"
                 : ", but did not find it on its disk after the restart") +
            when;
    }
    return {{end.at, had + how}, since(end.at)};
  }

  [[nodiscard]] Lack never_stored(const Text& it) const {
    const CausalLog::Node& node = log_.node(node_);
    const MonotonicTime done = std::min(now_.at, write_.returned.value_or(write_.invoked));
    const std::optional<Span> down = during_write(node.down);
    if (!log_.world().system().reports_internals) {
      return {{done, down ? was_down(node_, *down) + ", during the " + noun_of(write_) +
                                ", and has not stored it since"
                          : name_ + " has not stored " + it + "; " + kUnknown +
                                ", because rejoin does not interpret the messages of this system"}};
    }
    if (const auto logged = only_in_log(log_, write_, node_, now_)) return {*logged};
    const Transfer* sent = nullptr;
    bool arrived = false;
    for (const Transfer& each : log_.write(write_.id).transfers) {
      if (each.to != node_ || each.sent.event > now_.event || arrived) continue;
      sent = &each;
      arrived = each.ended.event <= now_.event &&
                (each.fate == Transfer::Fate::arrived || each.fate == Transfer::Fate::declined);
    }
    if (sent != nullptr && !arrived && !(down && is_long(*down, write_)) &&
        (sent->fate == Transfer::Fate::under_way || sent->ended.event > now_.event))
      return {{sent->sent.at, sending(*sent, it) + ", and it was still in flight"}};
    if (down && !arrived) return {{done, never_reached(node_, *down, write_)}, since(done)};
    if (sent != nullptr) return {{sent->ended.at, fate_of(*sent, it)}, since(sent->ended.at)};
    if (const std::optional<Span> out = during_write(node.outside)) {
      const Text from = out->from == MonotonicTime{} ? "" : " from " + seconds(out->from);
      const Text until = out->until ? " until " + seconds(*out->until) : from.empty() ? "" : " on";
      return {{done, name_ + " was not a member of the cluster" + from + until +
                         ", so it was not sent the " + noun_of(write_)},
              since(done, true)};
    }
    const std::vector<NodeId>& owners = log_.write(write_.id).owners;
    const bool owned = owners.empty() || std::ranges::count(owners, node_) != 0;
    if (owned && write_.level == kUnstatedConsistency) {
      if (auto stop = stopped_follower(log_, write_, node_, now_)) return {*stop};
      return {{done, name_ + " had not received " + it + " from the partition's leader"},
              since(done)};
    }
    return {{done, owned ? "no node sent " + it + " to " + name_ + " (" + kUnknown + ")"
                         : name_ + " did not own " + to_name(partition()) + " at the time of the " +
                               noun_of(write_) + ", so it was not sent it"},
            since(done)};
  }

  [[nodiscard]] Text sending(const Transfer& sent, const Text& it) const {
    return to_name(sent.from) + " sent " + it + " to " + name_ + " at " + seconds(sent.sent.at);
  }

  [[nodiscard]] Text fate_of(const Transfer& sent, const Text& it) const {
    const Text out = sending(sent, it);
    const CausalLog::Node& node = log_.node(node_);
    if (sent.fate == Transfer::Fate::declined)
      return out + ", which rejected it because their partition maps differed";
    if (sent.fate == Transfer::Fate::arrived) {
      if (last_fact([this](const Noted& noted) { return noted.who == "twin of " + name_; }))
        return out + ", but another process that runs as " + name_ + " received it";
      if (span(node.down, sent.ended.at, sent.ended.at))
        return out + ", which went down before it had stored it";
      if (span(node.starting, sent.ended.at, sent.ended.at))
        return out + ", which was still starting and did not accept it";
      return out + ", which received it and did not store it (" + kUnknown + ")";
    }
    if (!sent.reason) return out + ", but the message was corrupted";
    switch (*sent.reason) {
      case DropReason::loss:
        return out + ", but the message was lost";
      case DropReason::partition:
        return out + ", but the network between them was cut";
      case DropReason::host_down:
        if (const std::optional<Span> down = span(node.down, sent.ended.at, sent.sent.at))
          return never_reached(node_, *down, write_);
        return out + ", but that node had moved or restarted";
      case DropReason::too_large:
        return out + ", but the network drops messages of that size";
      case DropReason::queue_full:
        return out + ", but a full queue dropped the message";
      case DropReason::reset:
        return out + ", but the connection broke";
    }
    return out;
  }

  [[nodiscard]] PartitionId partition() const { return log_.world().partition_of_key(write_.key); }

  // What could have brought the write after `broke`. `said_outside`: the cause already says that
  // the node was not a member.
  [[nodiscard]] Text since(MonotonicTime broke, bool said_outside = false) const {
    if (!log_.world().system().reports_internals) return ", and has not stored it since";
    const std::vector<Span>& outside = log_.node(node_).outside;
    if (const std::optional<Span> out = span(outside, now_.at, kForever); out && !said_outside) {
      if (out->from == MonotonicTime{})
        return "; it has not joined the cluster yet, and " + Text(kNothingSince);
      return "; it was removed from the cluster at " + seconds(out->from) +
             " and had not rejoined by " + seconds(now_.at);
    }
    if (Text repair = last_repair(broke); !repair.empty()) return repair;
    const Noted* const hint = last_fact([&](const Noted& noted) {
      const auto* const kept = std::get_if<fact::HintStored>(&noted.fact);
      const auto* const ended = std::get_if<fact::HintEnded>(&noted.fact);
      return (kept != nullptr && kept->owner == node_) ||
             (ended != nullptr && ended->owner == node_);
    });
    if (hint != nullptr &&
        (is_any<fact::HintStored>(hint->fact) || (hint->at >= broke && !ever_had())))
      return fate_of_hint(log_, *hint, now_);
    const bool got_no_hint = hint == nullptr && !said_outside && !ever_had() &&
                             during_write(outside) && log_.keeps_hints();
    return (got_no_hint ? "; it was not a member then, so no hint was stored for it" : "") +
           (", and " + Text(kNothingSince));
  }

  // Empty if the node has not repaired the partition since `broke`.
  [[nodiscard]] Text last_repair(MonotonicTime broke) const {
    const auto repairs = log_.node(node_).repairs.find(partition());
    if (repairs == log_.node(node_).repairs.end()) return {};
    const Noted* start = nullptr;
    const Noted* end = nullptr;
    for (const Noted& noted : repairs->second) {
      if (noted.event > now_.event) break;
      if (is_any<fact::RepairStarted>(noted.fact)) start = &noted;
      end = start == &noted ? nullptr : end == nullptr ? &noted : end;
    }
    if (const auto* const stop =
            end == nullptr ? nullptr : std::get_if<fact::RepairFailed>(&end->fact);
        stop != nullptr && write_.level == kUnstatedConsistency)
      return "; it stopped following at " + seconds(end->at) + ", because " + stop->reason;
    if (start == nullptr || (end != nullptr && end->at < broke)) return {};
    // A follower may have had several leaders since it fell behind.
    const std::vector<NodeId> sources = write_.level == kUnstatedConsistency
                                            ? std::vector<NodeId>()
                                            : std::get<fact::RepairStarted>(start->fact).sources;
    const Text repair = "; the repair" + (sources.empty() ? "" : " from " + list_text(sources));
    if (end == nullptr) {
      const Text copies = full_copies_for(log_, node_, partition(), {start->at, now_.at});
      return repair + " that began at " + seconds(start->at) + " had not ended" +
             (copies.empty() ? awaited_snapshot(log_, *start, now_) : sentence(copies));
    }
    const Text ended = repair + " that ended at " + seconds(end->at);
    if (const auto* const failed = std::get_if<fact::RepairFailed>(&end->fact))
      return ended + " failed: " + failed->reason;
    Text reason = ": no source had it when the repair began";
    for (const NodeId id : sources) {
      const Replica source(log_, write_, id, {start->at, start->event});
      if (!source.has()) continue;
      if (!source.has_record()) {
        reason = ": " + to_name(id) + " " + source.no_tombstone();
      } else if (std::ranges::count(std::get<fact::RepairCompleted>(end->fact).pulled_from, id) ==
                 0) {
        reason = ": " + to_name(id) + " had it, but " + why_not_fetched(log_, *start, write_.key);
      } else {
        return ended + " did not bring it: " + to_name(id) + " had it, but `" +
               std::get<fact::RepairStarted>(start->fact).mechanism +
               "` ended its exchange without storing it here";
      }
    }
    return ended + " did not bring it" + (sources.empty() ? "" : reason);
  }

  const CausalLog& log_;
  const Operation& write_;
  NodeId node_;
  Instant now_;
  Text name_;
  std::span<const Copy> copies_;  // from the invocation of the write until now
  bool has_record_ = false;
};

Cause cause_of(const Replica& replica, const Operation& write) {
  return replica.lack(noun_of(write) + " " + to_name(write.id)).cause;
}

// Adds the failover that lost the write, if there was one, and what became of its copies.
bool add_failover(const CausalLog& log, const Operation& write, Instant now, ReadDiagnosis& out) {
  const auto holds = [&](NodeId node, Instant at) { return Replica(log, write, node, at).has(); };
  const std::optional<Cause> failover = lossy_failover(log, write, now, holds);
  if (!failover) return false;
  out = {.summary = opening(write) + "; " + failover->says, .causes = {*failover}};
  std::vector<Cause> losses;
  for (const auto& [node, copies] : log.copies(write.key)) {
    const Replica replica(log, write, node, now);
    if (!replica.ever_had() || replica.has()) continue;
    losses.push_back(replica.lack("it").cause);
    out.causes.push_back(cause_of(replica, write));
  }
  std::ranges::stable_sort(losses, {}, &Cause::at);
  for (const Cause& loss : losses) out.summary += sentence(loss.says);
  if (losses.empty() && failover->says.find("acknowledged") == Text::npos)
    out.summary += ", which " + to_name(write.served_by) + " had acknowledged";
  return true;
}

// The nodes whose copies made the answer.
std::vector<NodeId> copies_read(const CausalLog& log, const Operation& read) {
  const auto& quorums = log.read(read.id).quorums;
  const auto quorum = quorums.find(read.served_by);
  if (read.direct || quorum == quorums.end()) return {read.served_by};
  std::set<NodeId> out = quorum->second.heard;
  if (out.size() < replicas_needed(read.level, log.options().partitioning.replication))
    out.insert(read.served_by);
  return {out.begin(), out.end()};
}

// Why this node's copy did not make the read return the write, which the text calls `it`.
Text of_copy(const CausalLog& log, const Operation& read, const Operation& missed, NodeId node,
             const Text& it, std::vector<Cause>& causes) {
  const CausalLog::Read& noted = log.read(read.id);
  if (!noted.looks.contains(node)) return "the log does not show which copy was read";
  const CausalLog::Look& look = noted.looks.at(node);
  const Replica replica(log, missed, node, look.when);
  if (replica.has() && !replica.has_record() && log.world().system().reports_internals) {
    return to_name(node) + " had applied " +
           (missed.kind == OperationKind::remove ? it : "a newer delete") + " but " +
           replica.no_tombstone() + ", so it could not override the older value";
  }
  if (replica.has()) {
    const auto seen = read.observed.empty() ? std::nullopt : std::optional(read.observed.front());
    return to_name(node) + " had " + it + ", but the answer was " + replica.preferred(seen, true);
  }
  if (look.is_incoming && !look.owners.empty())
    return to_name(node) + " was a new replica of " + to_name(noted.partition) +
           ", whose first copy had not ended";
  if (std::vector<NodeId> owners = look.owners; !owners.empty()) {
    std::stable_sort(owners.begin(), owners.end());
    return to_name(node) + " does not own " + to_name(noted.partition) + " (" + list_text(owners) +
           (owners.size() == 1 ? " does" : " do") + "), so it need not have a current copy";
  }
  causes.push_back(cause_of(replica, missed));
  const Replica::Lack lack = replica.lack(it);
  if (!Replica(log, missed, node, noted.returned).has()) return lack.cause.says + lack.later;
  return lack.cause.says + ", and " + to_name(node) + " got it only after its copy was read";
}

// Empty unless the answer came from a copy that keeps the delete as a sibling of the value.
Text of_unread_value(const CausalLog& log, const Operation& read, const Operation& missed) {
  const CausalLog::Read& noted = log.read(read.id);
  const auto has_delete = [&](const auto& look) {
    const Replica replica(log, missed, look.first, look.second.when);
    return replica.has() && replica.has_record();
  };
  if (missed.kind != OperationKind::remove || !tracks_causality(log.options().store.versions) ||
      read.observed.empty() || log.world().seen_by(read.observed.front(), missed.id) ||
      std::ranges::none_of(noted.looks, has_delete))
    return {};
  return to_name(missed.id.client) +
         " had not read the value, and with version vectors a delete "
         "replaces only what its client has read or written";
}

}  // namespace
}  // namespace why

ReadDiagnosis why_read_missed(const CausalLog& log, const Operation& read,
                              const Operation& missed) {
  if (missed.id.client.is_none())
    return {.summary = why::of_preloaded(log, missed, read.served_by, log.read(read.id).returned)};
  ReadDiagnosis out{.summary = why::opening(missed) + "; "};
  if (!log.world().shows_stores() || log.read(read.id).returned.at != read.returned) {
    out.summary += why::kUnknown;
    out.summary += log.world().shows_stores()
                       ? ", because a replay of the run diverged"
                       : ", because this system does not show what its nodes store";
    return out;
  }
  if (const std::string deposed = why::deposed_leader(log, read, missed); !deposed.empty())
    return {.summary = out.summary + deposed};
  if (why::add_failover(log, missed, log.read(read.id).returned, out)) return out;
  if (const std::string unread = why::of_unread_value(log, read, missed); !unread.empty())
    return {.summary = out.summary + unread};
  if (read.direct || !log.world().system().reports_internals ||
      read.level == kUnstatedConsistency) {
    out.summary += why::of_copy(log, read, missed, read.served_by, "it", out.causes);
    return out;
  }
  const std::vector<NodeId> nodes = why::copies_read(log, read);
  out.summary += to_name(read.served_by) + " coordinated the read and answered from " +
                 (nodes == std::vector<NodeId>{read.served_by}
                      ? "its own copy"
                      : (nodes.size() == 1 ? "the copy of " : "the copies of ") + list_text(nodes));
  for (const NodeId node : nodes) {
    why::add_sentence(out.summary, why::of_copy(log, read, missed, node,
                                                "the " + why::noun_of(missed), out.causes));
  }
  return out;
}

ReadDiagnosis why_nodes_lack(const CausalLog& log, const Operation& write,
                             const Violation& violation) {
  constexpr std::size_t kNodesMax = 5;
  ReadDiagnosis out;
  if (!log.world().shows_stores() || !changes_key(write.kind)) return out;
  const CausalLog::Instant now{violation.at, violation.event};
  if (write.id.client.is_none())
    return {.summary = why::of_preloaded(log, write, violation.node, now)};
  const PartitionId partition = log.world().partition_of_key(write.key);
  if (why::add_failover(log, write, now, out)) return out;
  const auto holds = [&](NodeId node, CausalLog::Instant at) {
    return why::Replica(log, write, node, at).has();
  };
  if (const auto move = why::stranding_move(log, write, now, holds))
    out = {.summary = why::opening(write) + "; " + move->says, .causes = {*move}};
  // No repair can bring a write that nobody has.
  const bool is_held = std::ranges::any_of(
      log.copies(write.key), [&](const auto& each) { return holds(each.first, now); });
  const bool is_of_node = !violation.node.is_none() && !holds(violation.node, now);
  for (const auto& [id, node] : log.world().nodes()) {
    const why::Replica replica(log, write, id, now);
    const bool matters = is_of_node ? id == violation.node
                                    : replica.ever_had() || log.world().map().owns(id, partition);
    // Holding nothing is as good as holding a delete.
    const bool lacks =
        !replica.has() && (write.kind != OperationKind::remove || replica.has_record());
    if (!matters || !lacks || out.causes.size() == kNodesMax) continue;
    const why::Replica::Lack lack = replica.lack("the " + why::noun_of(write));
    if (out.summary.empty()) out.summary = why::opening(write);
    why::add_sentence(out.summary, lack.cause.says + (is_held ? lack.later : ""));
    out.causes.push_back(why::cause_of(replica, write));
  }
  return out;
}

std::string why_without_log(const Schedule& schedule, const World& world, const Span& down,
                            const Operation& read) {
  if (!read.direct || !world.system().reports_internals || !schedule.node.sync.mechanisms.empty())
    return {};
  if (read.level == kUnstatedConsistency) return {};  // a leader repairs its followers
  const KeyHistory& history = *world.history_of(read.key);
  const Operation& write = history.writes.front();
  const bool should_have_it =
      world.node(read.served_by).member && world.map().owns(read.served_by, history.partition);
  if (write.id.client.is_none()) return {};
  if (history.writes.size() != 1 || !should_have_it || !why::is_long(down, write)) return {};
  return why::opening(write) + "; " + why::never_reached(read.served_by, down, write) + ", and " +
         why::kNothingSince;
}

}  // namespace rejoin::sim
