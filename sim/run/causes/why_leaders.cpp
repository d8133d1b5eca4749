// The causes that lie in a change of a partition's leader, or in its log.
#include "sim/run/causes/why_parts.hpp"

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

}  // namespace

std::optional<Cause> lossy_failover(const CausalLog& log, const Operation& write, Instant now,
                                    const Holds& holds) {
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

std::string empty_leader(const CausalLog& log, const Key& key, Instant now) {
  const PartitionId partition = log.world().partition_of_key(key);
  // Raft leaders restore a wiped store from their own logs.
  if (title_in(log) != "primary") return {};
  std::string out;
  for (const Promotion& each : log.promotions(partition, now)) {
    // A leader that has kept the data undoes what an empty one did before it.
    if (each.has_preloaded_records) out.clear();
    const CausalLog::Node& node = log.node(each.node);
    for (const Instant wipe : node.wipes) {
      if (!out.empty() || wipe.event > each.when.event) break;
      const auto refills = [&](const Noted& noted) {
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

std::optional<Cause> stranding_move(const CausalLog& log, const Operation& write, Instant now,
                                    const Holds& holds) {
  const PartitionId partition = log.world().partition_of_key(write.key);
  std::vector<NodeId> holders;
  for (const auto& [node, copies] : log.copies(write.key)) {
    if (holds(node, now)) holders.push_back(node);
  }
  std::optional<Cause> out;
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

std::optional<Cause> only_in_log(const CausalLog& log, const Operation& write, NodeId node,
                                 Instant now) {
  const auto entry_at = [&](NodeId id) {
    const auto own =
        log.node(id).logs.find(group_of_partition(log.world().partition_of_key(write.key)));
    const LogIndex index = log.write(write.id).entry;
    return own == log.node(id).logs.end() || !own->second.appended.contains(index)
               ? nullptr
               : &own->second.appended.at(index);
  };
  const auto* const entry = entry_at(node);
  const auto* const committed = entry_at(write.served_by);
  if (entry == nullptr || committed == nullptr || entry->first != committed->first ||
      entry->second.event > now.event)
    return std::nullopt;
  return {{entry->second.at, to_name(node) + " appended it to its Raft log at " +
                                 to_seconds_text(entry->second.at) + ", but had not applied it"}};
}

std::string awaited_snapshot(const CausalLog& log, const Noted& start, Instant now) {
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
  const Noted* last = nullptr;
  for (const Noted& each : all->second) {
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

std::optional<Cause> stopped_follower(const CausalLog& log, const Operation& write, NodeId node,
                                      Instant now) {
  if (write.result == ResultKind::ok) return std::nullopt;
  for (const auto& [holder, copies] : log.copies(write.key)) {
    const auto repairs = log.node(holder).repairs.find(log.world().partition_of_key(write.key));
    if (holder == node || repairs == log.node(holder).repairs.end() || copies.empty() ||
        std::ranges::count(copies.back().writes, write.id) == 0)
      continue;
    const Noted& last = repairs->second.back();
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
