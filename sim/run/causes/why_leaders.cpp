// The causes that lie in a change of a partition's leader or owners, or in its log.
#include "model/algo.hpp"
#include "sim/run/causes/why_parts.hpp"

#include <algorithm>

#include "sim/invariants/evidence.hpp"
#include "sim/invariants/raft_shadow.hpp"
#include "sim/run/causes/replica.hpp"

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

// Returns what became of the copies that could have saved the write in this failover.
Links lost_copies(const CausalLog& log, const Operation& write, const Promotion& failover,
                  Instant now) {
  const Replica successor(log, write, failover.node, failover.when);
  const bool was_missed = !successor.ever_had() && failover.when.at >= write.invoked;
  std::multimap<MonotonicTime, Links> losses;
  for (const auto& [node, copies] : log.copies(write.key)) {
    const Replica replica(log, write, node, now);
    if (!replica.ever_had() || replica.has()) continue;
    Links loss = replica.lack(/*with_repairs=*/false);
    // A node that was down during the election would not have helped with a durable copy either.
    if (was_missed && has_kind(loss, how::Unsynced::at_crash) &&
        span_at(log.node(node).down, failover.when.at))
      continue;
    const MonotonicTime at = loss.at(1).at.value_or(now.at);
    losses.emplace(at, std::move(loss));
  }
  Links out = was_missed ? successor.lack(/*with_repairs=*/false) : Links{};
  for (const auto& [at, loss] : losses) append(out, loss);
  return out;
}

}  // namespace

Links lossy_failover(const CausalLog& log, const Operation& write, Instant now) {
  const PartitionId partition = log.world().partition_of_key(write.key);
  const auto promotions = log.promotions(partition, now);
  const Promotion* const old = tenure_of(write, promotions);
  if (old == nullptr) return {};
  for (const Promotion& each : promotions) {
    const bool is_later =
        std::pair(each.epoch, each.when.event) > std::pair(old->epoch, old->when.event);
    if (!is_later || Replica(log, write, each.node, each.when).has() ||
        Replica(log, write, each.node, now).has())
      continue;
    Kind kind = each.node == old->node ? Kind::lossy_resume : Kind::lossy_failover;
    if (each.when.at < write.invoked) kind = Kind::deposed_writer;
    Links out = tree({.kind = kind,
                      .hosts = {host_of(each.node)},
                      .peers = {host_of(old->node)},
                      .at = each.when.at,
                      .partition = partition,
                      .request = cited(write),
                      .name = title_in(log)});
    append(out, lost_copies(log, write, each, now));
    return out;
  }
  return {};
}

Links empty_leader(const CausalLog& log, const Key& key, Instant now) {
  const PartitionId partition = log.world().partition_of_key(key);
  // Raft leaders restore a wiped store from their own logs.
  if (title_in(log) != "primary") return {};
  Links out;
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
      if (repairs != node.repairs.end() && algo::any_of(repairs->second, refills)) continue;
      const std::vector<Address> hosts{host_of(each.node)};
      out = tree({.kind = Kind::data_wiped, .hosts = hosts, .at = wipe.at},
                 tree({.kind = Kind::empty_leader,
                       .hosts = hosts,
                       .at = each.when.at,
                       .partition = partition,
                       .name = title_in(log)}));
    }
  }
  return out;
}

Links deposed_leader(const CausalLog& log, const Operation& read, const Operation& missed) {
  const auto promotions = log.promotions(log.read(read.id).partition, log.read(read.id).returned);
  const Promotion* const reader = tenure_of(read, promotions);
  const Promotion* const writer = tenure_of(missed, promotions);
  if (read.direct || reader == nullptr || writer == nullptr || reader->epoch >= writer->epoch)
    return {};
  Links out = tree({.kind = Kind::deposed_reader,
                    .hosts = {host_of(writer->node)},
                    .peers = {host_of(reader->node)},
                    .at = writer->when.at,
                    .partition = log.read(read.id).partition,
                    .name = title_in(log)});
  if (reads_by_lease(log))
    append_below(out, tree({.kind = Kind::trusted_lease,
                            .hosts = {host_of(reader->node)},
                            .at = read.invoked,
                            .settings = {replication_setting(log, "reads", {"read-index"})}}));
  return out;
}

std::optional<Span> span_at(const std::vector<Span>& spans, MonotonicTime at) {
  for (const Span& each : spans) {
    if (each.from <= at && each.until.value_or(kForever) > at) return each;
  }
  return std::nullopt;
}

Links old_map(const CausalLog& log, const Operation& write) {
  const std::optional<Span> removed = span_at(log.node(write.served_by).outside, write.invoked);
  if (!removed || removed->from == MonotonicTime{} ||
      removed->until.value_or(kForever) < write.returned ||
      algo::count(log.write(write.id).owners, write.served_by) == 0)
    return {};
  return tree({.kind = Kind::old_map,
               .hosts = {host_of(write.served_by)},
               .at = removed->from,
               .request = cited(write)});
}

bool owned_at(const CausalLog& log, NodeId node, PartitionId partition, MonotonicTime at) {
  bool out = false;
  for (const auto& [applied, map] : log.maps()) {
    if (applied <= at) out = map->owns(node, partition);
  }
  return out;
}

Links gained(const CausalLog& log, NodeId node, PartitionId partition, MonotonicTime now) {
  Links out;
  bool was_owner = true;
  for (const auto& [at, map] : log.maps()) {
    if (at > now) break;
    const bool is_owner = map->owns(node, partition);
    if (is_owner && !was_owner)
      out =
          tree({.kind = Kind::gained, .hosts = {host_of(node)}, .at = at, .partition = partition});
    was_owner = is_owner;
  }
  return was_owner ? out : Links{};
}

Links stranding_move(const CausalLog& log, const Operation& write, Instant now) {
  const PartitionId partition = log.world().partition_of_key(write.key);
  std::vector<NodeId> holders;
  for (const auto& [node, copies] : log.copies(write.key)) {
    if (Replica(log, write, node, now).has()) holders.push_back(node);
  }
  Links out;
  bool was_owned = false;
  for (const auto& [at, map] : log.maps()) {
    if (at > now.at) break;
    const std::vector<NodeId>& owners = map->owners_of(partition);
    const bool is_owned = std::ranges::find_first_of(owners, holders) != owners.end();
    if (is_owned) out.clear();
    if (!std::exchange(was_owned, is_owned) || is_owned) continue;
    out = tree({.kind = Kind::stranded,
                .hosts = hosts_of(holders),
                .peers = hosts_of(owners),
                .at = at,
                .partition = partition});
  }
  return out;
}

Links only_in_log(const CausalLog& log, const Operation& write, NodeId node, Instant now) {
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
    return {};
  return tree({.kind = Kind::only_in_log,
               .hosts = {host_of(node)},
               .at = entry->second.at,
               .request = cited(write)});
}

Links awaited_snapshot(const CausalLog& log, const Noted& start, Instant now) {
  const CausalLog::Node& node = log.node(start.node);
  const PartitionId partition = std::get<fact::RepairStarted>(start.fact).partition;
  const auto own = node.logs.find(group_of_partition(partition));
  const auto outrun = own == node.logs.end() ? std::nullopt : span_at(own->second.outrun, now.at);
  if (!outrun) return {};
  const auto kept = static_cast<std::int64_t>(log.options().raft.trailing_entries);
  return tree({.kind = Kind::needs_snapshot,
               .hosts = {host_of(start.node)},
               .at = outrun->from,
               .settings = {limit_setting("raft.trailing-entries", kept)}});
}

Links full_copies_for(const CausalLog& log, NodeId follower, PartitionId partition,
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
  const CauseLink copies{.kind = count == 1 ? how::FullCopies::one : how::FullCopies::several,
                         .hosts = {host_of(follower)},
                         .peers = {host_of(last->node)},
                         .at = last->at,
                         .partition = partition,
                         .count = count};
  using enum fact::FullCopyBegun::Reason;
  CauseLink reason{.kind = std::get<fact::FullCopyBegun>(last->fact).reason};
  if (reason.is(log_too_short))
    reason.settings = {mechanism_limit(log.options(), "delta-log", "backlog")};
  if (reason.is(buffer_overflow)) reason.settings = {replication_setting(log, "buffer", {"1GiB"})};
  return tree(copies, {reason});
}

Links stopped_follower(const CausalLog& log, const Operation& write, NodeId node, Instant now) {
  if (write.result == ResultKind::ok) return {};
  for (const auto& [holder, copies] : log.copies(write.key)) {
    const auto repairs = log.node(holder).repairs.find(log.world().partition_of_key(write.key));
    if (holder == node || repairs == log.node(holder).repairs.end() || copies.empty() ||
        algo::count(copies.back().writes, write.id) == 0)
      continue;
    const Noted& last = repairs->second.back();
    const auto* const failed = std::get_if<fact::RepairFailed>(&last.fact);
    if (failed == nullptr || last.at > now.at || failed->code != fact::RepairFailed::Code::diverged)
      continue;
    return tree({.kind = Kind::diverged_follower,
                 .hosts = {host_of(holder)},
                 .at = last.at,
                 .settings = {replication_setting(log, "diverged", {"truncate"})},
                 .quote = failed->reason});
  }
  return {};
}

}  // namespace rejoin::sim::why
