#include "sim/run/observers/why_leaders.hpp"

#include <algorithm>

#include "sim/invariants/evidence.hpp"
#include "sim/invariants/raft_shadow.hpp"

namespace rejoin::sim::why {

namespace {

using Promotion = CausalLog::Promotion;

std::string title_in(const CausalLog& log) {
  return log.options().replication.name == "primary" ? "primary" : "leader";
}

// The last promotion of the node that answered. Null if it had never led.
const Promotion* tenure_of(const Operation& answered, std::span<const Promotion> promotions) {
  const Promotion* out = nullptr;
  for (const Promotion& each : promotions) {
    if (each.node == answered.served_by && answered.returned && each.when.at <= *answered.returned)
      out = &each;
  }
  return out;
}

bool reads_by_lease(const CausalLog& log) {
  const Params& params = log.options().replication.params;
  return params.has("reads") && params.get<std::string>("reads") == "lease" &&
         !(params.has("follower_reads") && params.get<bool>("follower_reads"));
}

// Empty unless the in-sync set kept the operation from being served.
std::string of_in_sync_set(const CausalLog& log, const Operation& failed, CausalLog::Instant now,
                           bool never_fails_over) {
  const auto sets = log.in_sync_sets(log.world().partition_of_key(failed.key), now);
  if (sets.empty()) return {};
  const auto set_of = [](const CausalLog::Noted& noted) {
    return std::get<fact::InSyncChanged>(noted.fact);
  };
  const bool has_primary = !set_of(sets.back()).primary.is_none();
  const auto trusted = [&](const CausalLog::Noted& noted) {
    const fact::InSyncChanged set = set_of(noted);
    return has_primary || !set.in_sync.empty() ? set.in_sync : set.eligible;
  };
  const std::vector<NodeId> nodes = trusted(sets.back());
  std::size_t first = sets.size() - 1;
  while (first > 0 && trusted(sets[first - 1]) == nodes) --first;
  const std::string shrunk = "the in-sync set of " + failed.key + " had shrunk to " +
                             (nodes.empty() ? "nothing" : list_text(nodes)) + " at " +
                             to_seconds_text(sets[first].at);
  const Params& params = log.options().replication.params;
  const std::int64_t least =
      params.has("min_in_sync") ? params.get<std::int64_t>("min_in_sync") : 1;
  if (has_primary)
    return changes_key(failed.kind) && std::ssize(nodes) < least
               ? shrunk + ", and min-in-sync is " + std::to_string(least)
               : "";
  if (never_fails_over) return {};
  const bool has_limit = params.has("lag_bytes") && params.get<Size>("lag_bytes").bytes != 0;
  std::vector<std::string> reasons;
  for (const NodeId node : nodes) {
    const std::optional<Span> down = span_at(log.node(node).down, now.at);
    if (!down) return {};
    reasons.push_back(to_name(node) + " had been down since " + to_seconds_text(down->from));
  }
  if (log.options().partitioning.replication == 1 && reasons.size() == 1)
    return reasons.front() + ", and holds the only copy (`cluster.replication` is 1)";
  return shrunk + (reasons.empty() ? "" : ", and " + list_text(reasons)) +
         ", so no replica could be elected" + (has_limit ? " (`lag-bytes` admits no other)" : "");
}

}  // namespace

std::optional<ReadDiagnosis::Cause> lossy_failover(const CausalLog& log, const Operation& write,
                                                   CausalLog::Instant now, const Holds& holds) {
  const auto promotions = log.promotions(log.world().partition_of_key(write.key), now);
  const Promotion* const old = tenure_of(write, promotions);
  if (old == nullptr) return std::nullopt;
  for (const Promotion& each : promotions) {
    const bool is_later =
        std::pair(each.epoch, each.when.event) > std::pair(old->epoch, old->when.event);
    if (!is_later || holds(each.node, each.when) || holds(each.node, now)) continue;
    const std::string role = title_in(log) + " at " + to_seconds_text(each.when.at);
    if (each.when.at < write.invoked) {
      return {{write.returned.value_or(write.invoked),
               to_name(old->node) + " acknowledged it, although " + to_name(each.node) +
                   " had replaced it as " + role}};
    }
    return {{each.when.at,
             to_name(each.node) + (each.node == old->node ? " resumed as " : " became ") + role +
                 " without the " + (write.kind == OperationKind::remove ? "delete" : "write")}};
  }
  return std::nullopt;
}

std::string empty_leader(const CausalLog& log, const Key& key, CausalLog::Instant now) {
  const PartitionId partition = log.world().partition_of_key(key);
  // Raft groups have no in-sync set. Their leaders restore a wiped store from their own logs.
  if (log.in_sync_sets(partition, now).empty()) return {};
  std::string out;
  for (const Promotion& each : log.promotions(partition, now)) {
    // A leader that has kept the data undoes what an empty one did before it.
    if (each.has_preloaded_records) out.clear();
    const CausalLog::Node& node = log.node(each.node);
    for (const CausalLog::Instant wipe : node.wipes) {
      if (!out.empty() || wipe.event > each.when.event) break;
      const auto refills = [&](const CausalLog::Noted& noted) {
        return is_any<fact::RepairCompleted>(noted.fact) && noted.event > wipe.event &&
               noted.event < each.when.event;
      };
      const auto repairs = node.repairs.find(partition);
      if (repairs != node.repairs.end() && std::ranges::any_of(repairs->second, refills)) continue;
      out = "the data of " + to_name(each.node) + " was wiped at " + to_seconds_text(wipe.at) +
            ", and it became " + title_in(log) + " at " + to_seconds_text(each.when.at) +
            " before it had copied the partition again";
    }
  }
  return out;
}

std::string deposed_leader(const CausalLog& log, const Operation& read, const Operation& missed) {
  const auto promotions = log.promotions(log.read(read.id).partition, log.read(read.id).returned);
  const Promotion* const reader = tenure_of(read, promotions);
  const Promotion* const writer = tenure_of(missed, promotions);
  if (read.direct || reader == nullptr || writer == nullptr || reader->epoch >= writer->epoch)
    return {};
  return to_name(writer->node) + " had become " + title_in(log) + " at " +
         to_seconds_text(writer->when.at) + ", but the former " + title_in(log) + " " +
         to_name(reader->node) + " answered from its own copy" +
         (reads_by_lease(log) ? ", trusting a lease that it measures by its own clock" : "");
}

std::optional<Span> span_at(const std::vector<Span>& spans, MonotonicTime at) {
  for (const Span& each : spans) {
    if (each.from <= at && each.until.value_or(kForever) > at) return each;
  }
  return std::nullopt;
}

std::optional<ReadDiagnosis::Cause> stranding_move(const CausalLog& log, const Operation& write,
                                                   CausalLog::Instant now, const Holds& holds) {
  const PartitionId partition = log.world().partition_of_key(write.key);
  std::vector<NodeId> holders;
  for (const auto& [node, copies] : log.copies(write.key)) {
    if (holds(node, now)) holders.push_back(node);
  }
  std::optional<ReadDiagnosis::Cause> out;
  bool was_owned = false;
  for (const auto& [at, map] : log.maps()) {
    if (at > now.at) break;
    const std::vector<NodeId>& owners = map->owners_of(partition);
    const bool is_owned = std::ranges::find_first_of(owners, holders) != owners.end();
    if (is_owned) out.reset();
    if (!std::exchange(was_owned, is_owned) || is_owned) continue;
    out = {at, "the map of " + to_seconds_text(at) + " gave " + to_name(partition) + " to " +
                   list_text(owners) + ", which left it only on the former " +
                   (holders.size() == 1 ? "owner " : "owners ") + list_text(holders)};
  }
  return out;
}

std::string missing_leader(const CausalLog& log, const Operation& failed, CausalLog::Instant now) {
  const auto promotions = log.promotions(log.world().partition_of_key(failed.key), now);
  if (promotions.empty() || failed.direct || failed.kind == OperationKind::configure) return {};
  const Params& params = log.options().replication.params;
  const bool never_fails_over =
      params.has("failover") && params.get<std::string>("failover") == "none";
  if (std::string set = of_in_sync_set(log, failed, now, never_fails_over); !set.empty())
    return set;
  const NodeId last = std::ranges::max(promotions, {}, &Promotion::epoch).node;
  for (const Span& down : log.node(last).down) {
    if (down.from > failed.invoked || down.until.value_or(kForever) < now.at) continue;
    return to_name(last) + ", the " + title_in(log) + " of " + failed.key +
           ", had been down since " + to_seconds_text(down.from) +
           (never_fails_over
                ? ", and `failover` is none"
                : ", and no other replica had taken over by " + to_seconds_text(now.at));
  }
  return {};
}

std::string awaited_snapshot(const CausalLog& log, const CausalLog::Noted& start,
                             CausalLog::Instant now) {
  const CausalLog::Node& node = log.node(start.node);
  const PartitionId partition = std::get<fact::RepairStarted>(start.fact).partition;
  const auto own = node.logs.find(group_of_partition(partition));
  const auto outrun = own == node.logs.end() ? std::nullopt : span_at(own->second.outrun, now.at);
  if (!outrun) return {};
  return ": it needed a snapshot from the leader, which had compacted its log at " +
         to_seconds_text(outrun->from);
}

std::string full_copies_for(const CausalLog& log, NodeId follower, PartitionId partition,
                            const Span& time) {
  const auto all = log.node(follower).full_copies.find(partition);
  if (all == log.node(follower).full_copies.end()) return {};
  std::size_t count = 0;
  const CausalLog::Noted* last = nullptr;
  for (const CausalLog::Noted& each : all->second) {
    if (each.at < time.from || each.at > time.until.value_or(kForever)) continue;
    ++count;
    last = &each;
  }
  if (last == nullptr) return {};
  const std::string out = to_name(follower) + " needed " +
                          (count == 1 ? "a full copy" : std::to_string(count) + " full copies") +
                          " of " + to_name(partition) + ". " + last->who +
                          (count == 1 ? " began it at " : " began the last at ") +
                          to_seconds_text(last->at) + ", because ";
  using enum fact::FullCopyBegun::Reason;
  switch (std::get<fact::FullCopyBegun>(last->fact).reason) {
    case other_history:
      return out + "the follower's log was lost, had diverged, or was being replaced";
    case log_too_short:
      return out + "its backlog no longer held the writes that the follower lacked";
    case buffer_overflow:
      return out + "the writes during the previous copy had overflowed `buffer`";
  }
  return {};
}

std::optional<ReadDiagnosis::Cause> stopped_follower(const CausalLog& log, const Operation& write,
                                                     NodeId node, CausalLog::Instant now) {
  if (write.result == ResultKind::ok) return std::nullopt;
  for (const auto& [holder, copies] : log.copies(write.key)) {
    const auto repairs = log.node(holder).repairs.find(log.world().partition_of_key(write.key));
    if (holder == node || repairs == log.node(holder).repairs.end() || copies.empty() ||
        std::ranges::count(copies.back().writes, write.id) == 0)
      continue;
    const CausalLog::Noted& last = repairs->second.back();
    const auto* const failed = std::get_if<fact::RepairFailed>(&last.fact);
    if (failed == nullptr || last.at > now.at || failed->code != fact::RepairFailed::Code::diverged)
      continue;
    return {{last.at,
             to_name(holder) +
                 " keeps the write, which the new primary never had. It stopped following at " +
                 to_seconds_text(last.at) + ", because " + failed->reason}};
  }
  return std::nullopt;
}

}  // namespace rejoin::sim::why
