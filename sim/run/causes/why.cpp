#include "sim/run/causes/why.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "model/text/cause_text.hpp"
#include "model/tree_map.hpp"
#include "sim/run/causes/replica.hpp"

namespace rejoin::sim {

namespace why {
namespace {

// Returns the nodes whose copies made the answer.
std::vector<NodeId> copies_read(const CausalLog& log, const Operation& read) {
  const auto& quorums = log.read(read.id).quorums;
  const auto quorum = quorums.find(read.served_by);
  if (read.direct || quorum == quorums.end()) return {read.served_by};
  TreeSet<NodeId> out = quorum->second.heard;
  if (out.size() < replicas_needed(read.level, log.options().partitioning.replication))
    out.insert(read.served_by);
  return {out.begin(), out.end()};
}

// Explains why this node's copy did not make the read return the write.
Links of_copy(const CausalLog& log, const Operation& read, const Operation& missed, NodeId node) {
  const CausalLog::Read& noted = log.read(read.id);
  if (!noted.looks.contains(node)) return tree({.kind = how::Unknown::no_evidence});
  const CausalLog::Look& look = noted.looks.at(node);
  const Replica replica(log, missed, node, look.when);
  if (replica.has() && !replica.has_record() && log.world().system().reports_internals) {
    Links out = replica.forgotten_delete();
    append_below(out, tree(replica.link(Kind::could_not_override)));
    return out;
  }
  if (replica.has()) {
    const RequestId seen = read.observed.empty() ? RequestId{} : read.observed.front();
    const auto answer = read.observed.empty() ? how::Answer::not_found : how::Answer::other_value;
    return tree(replica.holding(how::Had::seen), tree(replica.link(answer, noted.returned.at, seen),
                                                      preference(log, missed, seen, true)));
  }
  if (!look.owners.empty()) {
    CauseLink out =
        replica.link(look.is_incoming ? Kind::first_copy : Kind::not_owner, look.when.at);
    out.peers = hosts_of(look.owners);
    return tree(out);
  }
  const bool is_late = Replica(log, missed, node, noted.returned).has();
  Links out = replica.lack(/*with_repairs=*/!is_late);
  if (is_late) append_below(out, tree(replica.link(Kind::arrived_after_read)));
  return out;
}

// The answer came from a copy that has the missed write, and keeps an older value as its sibling.
Links of_sibling(const CausalLog& log, const Operation& read, const Operation& missed) {
  const CausalLog::Read& noted = log.read(read.id);
  const auto has_write = [&](const auto& look) {
    const Replica replica(log, missed, look.first, look.second.when);
    return replica.has() && replica.has_record();
  };
  const Operation* const seen =
      read.observed.empty() ? nullptr : log.world().find_write(read.observed.front());
  if (seen == nullptr || !tracks_causality(log.options().store.versions) ||
      algo::none_of(noted.looks, has_write))
    return {};
  if (log.world().seen_by(seen->id, missed.id)) {
    const bool was_unseen = algo::all_of(copies_read(log, read), [&](NodeId node) {
      return !noted.looks.contains(node) || !has_write(*noted.looks.find(node));
    });
    return was_unseen ? Links{} : retried_write(log, *seen, missed, noted.returned);
  }
  if (missed.kind != OperationKind::remove) return {};
  return tree({.kind = Kind::blind_delete,
               .at = missed.invoked,
               .request = cited(missed),
               // A timeout ends the session, and the client forgets what it has read.
               .name = missed.session == 0 ? "" : "timeout",
               .settings = {{.path = "client.read-first", .alternatives = {"true"}}}});
}

// A node that has its own link needs no second one as the source of an older value.
Links without_repeated_sources(const Links& links) {
  Links out;
  std::uint32_t deepest = UINT32_MAX;
  for (const CauseLink& each : links) {
    if (each.depth > deepest) continue;
    const bool is_repeated =
        each.is(Kind::still_held) && algo::any_of(links, [&each](const CauseLink& other) {
          return other.depth == 0 && other.hosts == each.hosts && other.request == each.request;
        });
    deepest = is_repeated ? each.depth : UINT32_MAX;
    if (!is_repeated) out.push_back(each);
  }
  return out;
}

// Levels whose replicas need not overlap are part of the cause.
std::vector<CitedSetting> weak_levels(const CausalLog& log, const Operation& read,
                                      const Operation& write) {
  const std::uint32_t copies = log.options().partitioning.replication;
  std::vector<CitedSetting> out;
  for (const auto& [path, level] :
       {std::pair("client.read", read.level), {"client.write", write.level}}) {
    if (2 * replicas_needed(level, copies) <= copies)
      out.push_back({path, std::string(to_name(level)), {"quorum"}});
  }
  return out;
}

// No leader has acknowledged a preloaded write.
Links failover_without(const CausalLog& log, const Operation& write, Instant now) {
  return write.id.client.is_none() ? empty_leader(log, write.key, now)
                                   : lossy_failover(log, write, now);
}

Links with_end(Links links, const CausalLog& log, const Operation& write, Instant now) {
  Links end = last_copies(log, write, now, links);
  // Each owner's own hint is then part of that.
  if (has_kind(end, Kind::only_hints))
    algo::erase_if(links, [](const CauseLink& each) {
      return std::holds_alternative<how::Hint>(each.kind) ||
             each.is(Kind::hint_over_cap, Kind::hint_over_window, Kind::hint_expired);
    });
  // If its last holders are away, that decides the matter, whatever kept it from the others.
  if (!end.empty() && end.back().is(Kind::only_holders, Kind::held_outside)) {
    links.insert(links.begin(), end.back());
    end.pop_back();
  }
  append(links, end);
  return links;
}

Links of_read(const CausalLog& log, const Operation& read, const Operation& missed) {
  const Instant now = log.read(read.id).returned;
  if (!log.world().shows_stores()) return tree({.kind = how::Unknown::stores_hidden});
  if (now.at != read.returned) return tree({.kind = how::Unknown::replay_diverged});
  if (Links out = deposed_leader(log, read, missed); !out.empty()) return out;
  if (Links out = failover_without(log, missed, now); !out.empty()) return out;
  if (Links out = of_sibling(log, read, missed); !out.empty()) return out;
  Links out = old_map(log, missed);
  std::vector<NodeId> nodes{read.served_by};
  if (!read.direct && log.world().system().reports_internals &&
      read.level != kUnstatedConsistency) {
    nodes = copies_read(log, read);
    auto kind = nodes.size() == 1 ? how::Read::one_copy : how::Read::copies;
    if (nodes == std::vector{read.served_by}) kind = how::Read::own_copy;
    out.push_back({.kind = kind,
                   .hosts = {host_of(read.served_by)},
                   .peers = hosts_of(nodes),
                   .at = now.at,
                   .request = cited(read),
                   .settings = weak_levels(log, read, missed)});
  }
  for (const NodeId node : nodes) append(out, of_copy(log, read, missed, node));
  return with_end(without_repeated_sources(out), log, missed, now);
}

// Whether a repair or a hint would have made another copy before the last one was lost.
bool was_too_late(const Links& lack, MonotonicTime lost) {
  return algo::any_of(lack, [lost](const CauseLink& each) {
    return each.at < lost &&
           each.is(how::Repair::running, Kind::repair_not_begun, Kind::hint_over_cap,
                   Kind::hint_over_window, Kind::hint_expired);
  });
}

Links of_owners(const CausalLog& log, const Operation& write, const Violation& violation) {
  const NodeId suspect = violation.node;
  const Instant now{violation.at, violation.event};
  const bool counts_siblings =
      violation.code == "diverged" && tracks_causality(log.options().store.versions);
  constexpr std::size_t kNodesMax = 5;
  if (Links out = failover_without(log, write, now); !out.empty()) return out;
  const PartitionId partition = log.world().partition_of_key(write.key);
  const auto holds = [&](NodeId node) {
    return Replica(log, write, node, now, counts_siblings).has();
  };
  // No repair can bring a write that no member has.
  const bool is_held = algo::any_of(log.copies(write.key), [&](const auto& each) {
    return holds(each.first) && !span_at(log.node(each.first).outside, now.at);
  });
  const bool is_of_node = !suspect.is_none() && !holds(suspect);
  MonotonicTime lost{};
  for (const auto& [id, copies] : log.copies(write.key))
    lost = std::max(lost, Replica(log, write, id, now).lost_at());
  std::vector<Links> lacks;
  for (const auto& [id, node] : log.world().nodes()) {
    const Replica replica(log, write, id, now, counts_siblings);
    const bool owns = log.maps().empty() ? log.world().map().owns(id, partition)
                                         : owned_at(log, id, partition, now.at);
    const bool matters = is_of_node ? id == suspect : replica.ever_had() || owns;
    if (counts_siblings && span_at(log.node(id).down, now.at)) continue;  // It was not compared.
    // Holding nothing is as good as holding a delete.
    const bool is_behind =
        !replica.has() && (write.kind != OperationKind::remove || replica.has_record());
    if (!matters || !is_behind) continue;
    Links lack = replica.lack(/*with_repairs=*/true);
    if (!is_held && (violation.is_final || !was_too_late(lack, lost)))
      lack = replica.lack(/*with_repairs=*/false);
    lacks.push_back(std::move(lack));
  }
  if (lacks.empty()) return {};
  // If a replica has rejected the write, it does not matter that another had yet to get it.
  if (algo::any_of(lacks, [](const Links& each) { return has_kind(each, Kind::kept_other); }))
    algo::erase_if(lacks, [](const Links& each) { return has_kind(each, Kind::in_flight); });
  Links listed;
  for (std::size_t i = 0; i < std::min(lacks.size(), kNodesMax); ++i) append(listed, lacks[i]);
  if (lacks.size() > kNodesMax)
    listed.push_back(
        {.kind = Kind::other_replicas, .request = cited(write), .count = lacks.size() - kNodesMax});
  Links out = old_map(log, write);
  if (out.empty()) out = stranding_move(log, write, now);
  const bool has_end = !out.empty() || lacks.size() > kNodesMax;
  append(out, without_repeated_sources(listed));
  return has_end ? out : with_end(out, log, write, now);
}

}  // namespace
}  // namespace why

std::vector<CauseLink> why_read_missed(const CausalLog& log, const Operation& read,
                                       const Operation& missed) {
  return why::tree(why::opening(missed), why::of_read(log, read, missed));
}

std::vector<CauseLink> why_nodes_lack(const CausalLog& log, const Operation& write,
                                      const Violation& violation) {
  if (!log.world().shows_stores() || !changes_key(write.kind)) return {};
  const why::Links reasons = why::of_owners(log, write, violation);
  if (reasons.empty()) return {};
  CauseLink first = why::opening(write);
  if (write.level == Consistency::one && log.world().system().has_levels)
    first.settings = {{"client.write", "one", {"quorum"}}};
  return why::tree(first, reasons);
}

std::vector<CauseLink> missed_while_down(const Operation& write, NodeId node, const Span& down) {
  if (!why::outlasts(down, write)) return {};
  const CauseLink missed{.kind = PlainKind::down_during_write,
                         .hosts = {why::host_of(node)},
                         .at = down.from,
                         .until = down.until,
                         .request = why::cited(write)};
  const CauseLink unrepaired{
      .kind = PlainKind::not_repaired, .hosts = missed.hosts, .settings = {{"sync", "none"}}};
  return why::tree(why::opening(write), why::tree(missed, {unrepaired}));
}

std::string why_without_log(const Schedule& schedule, const World& world, const Span& down,
                            const Operation& read) {
  if (!read.direct || !world.system().reports_internals || !schedule.node.sync.mechanisms.empty())
    return {};
  if (read.level == kUnstatedConsistency) return {};  // A leader repairs its followers.
  const KeyHistory& history = *world.history_of(read.key);
  const Operation& write = history.writes.front();
  const bool should_have_it =
      world.node(read.served_by).member && world.map().owns(read.served_by, history.partition);
  if (write.id.client.is_none()) return {};
  if (history.writes.size() != 1 || !should_have_it || !why::outlasts(down, write)) return {};
  return cause_text({.links = missed_while_down(write, read.served_by, down)});
}

}  // namespace rejoin::sim
