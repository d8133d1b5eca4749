// The causes of outages: a partition without a leader, long queues, and saturated ports.
#include <fmt/format.h>
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "model/operator.hpp"
#include "sim/explore/explain/recording.hpp"
#include "sim/faults/fault.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/raft_shadow.hpp"
#include "sim/run/observers/why_leaders.hpp"
#include "sim/run/systems/layout.hpp"

namespace rejoin::sim::explaining {

namespace {

using Message = RunEvents::Message;

// When the last network fault ended. kForever if one has not.
MonotonicTime network_healed(const Recording& run, MonotonicTime until) {
  MonotonicTime out{};
  for (const FaultRecord& fault : run.record.faults) {
    const FaultSpec& spec = *Faults::find(fault.fault);
    if (fault.did == 0 || spec.kind != FaultClass::network || spec.traits.heals) continue;
    if (run.summary.fired.at(fault.label).at > until) continue;
    const auto end = std::ranges::find_if(run.log->facts(), [&](const Recording::Noted& noted) {
      const auto* const ended = std::get_if<fact::FaultEnded>(&noted.fact);
      return ended != nullptr && ended->label == fault.label;
    });
    out = end == run.log->facts().end() ? kForever : std::max(out, end->at);
  }
  return out;
}

// The repair traffic that was in flight, through either of its ports, when the message was sent.
std::uint64_t repair_bytes_ahead(const RunEvents& all, const Message& message) {
  std::uint64_t bytes = 0;
  for (const Message& each : all.messages) {
    if (each.purpose == Purpose::repair && (each.from == message.from || each.to == message.to) &&
        each.serial < message.serial && each.arrived > message.sent)
      bytes += each.bytes;
  }
  return bytes;
}

std::string of_ports(const Recording& run, NodeId evicted, MonotonicTime at) {
  const RunEvents& all = run.pictured;
  const MembershipOptions& checks = run.schedule.node.membership;
  const std::uint64_t bandwidth = run.schedule.network.bandwidth_bytes_per_s;
  if (bandwidth == 0) return {};
  const std::string node = to_name(evicted);
  const Duration window = (checks.interval + checks.timeout) * (checks.failures + 1);
  for (const Message& each : all.messages) {
    if (each.purpose != Purpose::membership || each.sent > at || at - each.sent > window) continue;
    if (all.hosts[each.from] != node && all.hosts[each.to] != node) continue;
    if (each.arrived && *each.arrived - each.sent <= checks.timeout) continue;
    const Duration busy =
        1ms * static_cast<std::int64_t>(repair_bytes_ahead(all, each) * 1000 / bandwidth);
    if (busy < checks.timeout) continue;
    return fmt::format(
        "repair traffic filled the network ports, so health checks missed their timeout of {}. At "
        "{}, {} behind repair data that takes {} to transmit",
        rounded(checks.timeout), to_seconds_text(each.sent), told(all, each), rounded(busy));
  }
  return {};
}

bool is_lost(const RunEvents& all, const Message& message) {
  return !message.arrived && !all.fates[message.fate].starts_with("under way");
}

// `3 of its 5 messages were lost. At 1.002s, node-1 sends ...`. Empty if none was.
template <class Predicate>
std::string of_losses(const RunEvents& all, const std::string& what, Predicate is_relevant) {
  std::size_t sent = 0;
  std::vector<const Message*> lost;
  for (const Message& each : all.messages) {
    if (!is_relevant(each)) continue;
    ++sent;
    if (is_lost(all, each)) lost.push_back(&each);
  }
  if (lost.empty()) return {};
  const std::string count =
      sent == 1 ? fmt::format("none of the {} arrived (1 was sent)", what)
                : fmt::format("{} of the {} {} did not arrive", lost.size(), sent, what);
  return fmt::format("{}. At {}, {}", count, to_seconds_text(lost.back()->sent),
                     told(all, *lost.back()));
}

// The faults of that class that are in force on the host, and that delay it, such as a pause.
std::vector<std::string> delaying_faults(const Recording& run, FaultClass kind,
                                         const std::string& host, MonotonicTime at) {
  std::map<std::string, std::string> in_force;
  for (const Recording::Noted& noted : run.log->facts()) {
    if (noted.at > at) break;
    if (const auto* const ended = std::get_if<fact::FaultEnded>(&noted.fact))
      in_force.erase(ended->label);
    const auto* const fault = std::get_if<fact::FaultInjected>(&noted.fact);
    if (fault == nullptr || !fault->lasts || fault->traits.ended_by_start ||
        Faults::find(fault->fault)->kind != kind ||
        (kind == FaultClass::disk && !fault->traits.delays_io))
      continue;
    const auto effect = std::ranges::find(run.record.faults, fault->label, &FaultRecord::label);
    if (effect != run.record.faults.end() && effect->did != 0 &&
        mentions(list_text(fault->nodes), host))
      in_force[fault->label] = fault->readable;
  }
  std::vector<std::string> out;
  out.reserve(in_force.size());
  for (const auto& [label, what] : in_force)
    out.push_back(fmt::format("{} (step {})", what, label));
  return out;
}

std::string why_slow(const Recording& run, const Message& slow, const std::string& effect,
                     MonotonicTime until) {
  const std::string out =
      effect + ". At " + to_seconds_text(slow.sent) + ", " + told(run.pictured, slow);
  const std::vector<std::string> faults =
      delaying_faults(run, FaultClass::host, run.pictured.hosts[slow.to], slow.sent);
  if (!faults.empty()) return out + " while " + list_text(faults);
  if (std::string load = why_overloaded(run, until); !load.empty()) return load;
  const std::uint64_t bandwidth = run.schedule.network.bandwidth_bytes_per_s;
  if (bandwidth == 0) return out;
  const Duration busy =
      1ms * static_cast<std::int64_t>(repair_bytes_ahead(run.pictured, slow) * 1000 / bandwidth);
  if (2 * busy < slow.arrived.value_or(until) - slow.sent) return out;
  return out + " behind repair data that takes " + rounded(busy) + " to transmit";
}

// The owners that were down or outside the cluster, or had fenced the partition.
std::vector<std::string> absent_owners(const Recording& run, const Operation& failed,
                                       MonotonicTime end) {
  const PartitionId partition = run.log->world().partition_of_key(failed.key);
  std::map<NodeId, MonotonicTime> fenced;
  const bool has_fence =
      run.schedule.node.sync.gate != GateMode::open && failed.kind == OperationKind::read;
  for (const Recording::Noted& noted : run.log->facts()) {
    if (!has_fence || noted.at > end) break;
    const auto* const closed = std::get_if<fact::GateClosed>(&noted.fact);
    const auto* const opened = std::get_if<fact::GateOpened>(&noted.fact);
    if (is_any<fact::ProcessStarted>(noted.fact) ||
        (closed != nullptr && closed->partition == partition))
      fenced[noted.node] = noted.at;
    if (opened != nullptr && opened->partition == partition) fenced.erase(noted.node);
  }
  std::vector<std::string> out;
  for (const NodeId owner :
       failed.direct ? std::vector{failed.via} : run.log->owners_at(partition, end)) {
    const CausalLog::Node& node = run.log->node(owner);
    if (const auto down = why::span_at(node.down, end); down && down->from <= failed.invoked) {
      out.push_back(to_name(owner) + " had been down since " + to_seconds_text(down->from));
    } else if (const auto outside = why::span_at(node.outside, end);
               outside && outside->from <= failed.invoked) {
      out.push_back(to_name(owner) + " had not been a member since " +
                    to_seconds_text(outside->from));
    } else if (fenced.contains(owner)) {
      out.push_back(to_name(owner) + " had not served reads of its partition since " +
                    to_seconds_text(fenced.at(owner)) + ", because of `read-fence`");
    }
  }
  return out;
}

bool may_be_fenced(const Recording& run, const Operation& failed) {
  const Params& params = run.schedule.node.replication.params;
  return run.record.replicate == "primary" && !failed.direct &&
         (!params.has("fence") || params.get<bool>("fence"));
}

// Empty unless the primaries had fenced themselves, because the cluster had lost its majority.
std::string of_fencing(const Recording& run, const Operation& failed, MonotonicTime end) {
  const NodeOptions& options = run.schedule.node;
  if (!may_be_fenced(run, failed)) return {};
  std::size_t members = 0;
  std::vector<NodeId> dead;
  for (std::uint32_t n = 1; n <= run.schedule.cluster.nodes; ++n) {
    const CausalLog::Node& node = run.log->node(NodeId(n));
    if (why::span_at(node.outside, end)) continue;
    ++members;
    const auto down = why::span_at(node.down, end);
    if (down && down->from + 3 * options.raft.election.max <= failed.invoked) dead.emplace_back(n);
  }
  if (dead.empty() || members > options.raft.voters_max || 2 * dead.size() < members) return {};
  return fmt::format(
      "with {} down, the {} voters of the cluster had no majority, and a primary stops serving "
      "without a cluster leader (`fence`)",
      list_text(dead), members);
}

// Empty unless the primaries were fenced because the last cluster leader had stepped down.
std::string of_missing_controller(const Recording& run, const Operation& failed,
                                  MonotonicTime end) {
  const NodeOptions& options = run.schedule.node;
  if (!may_be_fenced(run, failed)) return {};
  NodeId leader;
  std::optional<MonotonicTime> since;
  for (const Recording::Noted& noted : run.log->facts()) {
    if (noted.at > end) break;
    const auto* const won = std::get_if<fact::BecameLeader>(&noted.fact);
    const auto* const lost = std::get_if<fact::LostLeadership>(&noted.fact);
    if (won != nullptr && won->group == kClusterGroup) {
      leader = noted.node;
      since.reset();
    } else if (lost != nullptr && lost->group == kClusterGroup && noted.node == leader) {
      since = noted.at;
    }
  }
  if (!since || *since + 2 * options.raft.election.max > failed.invoked) return {};
  std::vector<std::string> slow_disks;
  for (NodeId node(1); node.value <= run.schedule.cluster.nodes; node = node.next()) {
    for (std::string& fault : delaying_faults(run, FaultClass::disk, to_name(node), *since)) {
      if (std::ranges::count(slow_disks, fault) == 0) slow_disks.push_back(std::move(fault));
    }
  }
  return "the cluster had had no leader since " + to_seconds_text(*since) +
         (slow_disks.empty() ? "" : ", when " + list_text(slow_disks)) +
         ", and a primary stops serving without one (`fence`)";
}

// Empty unless a write with `acks: majority` waited for replicas that were down.
std::string of_missing_acks(const Recording& run, const Operation& failed, CausalLog::Instant now) {
  const Params& params = run.schedule.node.replication.params;
  const auto sets = run.log->in_sync_sets(run.log->world().partition_of_key(failed.key), now);
  if (!changes_key(failed.kind) || sets.empty() || !params.has("acks") ||
      params.get<std::string>("acks") != "majority")
    return {};
  const std::vector<NodeId>& voters = std::get<fact::InSyncChanged>(sets.back().fact).in_sync;
  std::vector<std::string> absent;
  for (const NodeId node : voters) {
    const auto down = why::span_at(run.log->node(node).down, now.at);
    if (down && down->from <= failed.invoked)
      absent.push_back(to_name(node) + " had been down since " + to_seconds_text(down->from));
  }
  if (absent.empty() || 2 * absent.size() < voters.size()) return {};
  return fmt::format("`acks: majority` needs {} of the {} replicas of {}, but {}",
                     voters.size() / 2 + 1, voters.size(), failed.key, list_text(absent));
}

// Empty unless the client reached only one node, which heard nothing from the others meanwhile.
std::string of_deaf_node(const RunEvents& all, const Operation& failed, MonotonicTime end) {
  const auto is_meanwhile = [&](const Message& each) {
    return each.sent >= failed.invoked && each.sent <= end;
  };
  std::set<std::string> asked;
  for (const Message& each : all.messages) {
    if (is_meanwhile(each) && all.hosts[each.from].starts_with("client-") &&
        mentions(all.strings[each.text], to_name(failed.id)))
      asked.insert(all.hosts[each.to]);
  }
  if (asked.size() != 1) return {};
  const auto is_from_peer = [&](const Message& each) {
    return is_meanwhile(each) && asked.contains(all.hosts[each.to]) && each.from != each.to &&
           all.hosts[each.from].starts_with("node-");
  };
  if (std::ranges::any_of(all.messages,
                          [&](const Message& each) { return is_from_peer(each) && each.arrived; }))
    return {};
  const std::string lost = of_losses(all, "messages from other nodes to it", is_from_peer);
  return lost.empty() ? "" : "the client asked only " + *asked.begin() + ", and " + lost;
}

// Empty unless a candidate's request for votes reached the leader that the operation depended on.
std::string of_disruption(const Recording& run, const Operation& failed, MonotonicTime end) {
  const auto& raft = run.schedule.node.raft;
  if (run.record.replicate != "raft" || raft.pre_vote || raft.check_quorum) return {};
  const GroupId group = group_of_partition(run.log->world().partition_of_key(failed.key));
  const Recording::Noted* leader = nullptr;
  const Recording::Noted* candidate = nullptr;
  for (const Recording::Noted& noted : run.log->facts()) {
    if (noted.at > end) break;
    const auto* const won = std::get_if<fact::BecameLeader>(&noted.fact);
    if (won != nullptr && won->group == group && noted.at <= failed.invoked) {
      leader = &noted;
      candidate = nullptr;
    }
    const auto* const vote = std::get_if<fact::VoteGranted>(&noted.fact);
    if (vote != nullptr && vote->group == group && leader != nullptr && candidate == nullptr &&
        vote->term > std::get<fact::BecameLeader>(leader->fact).term)
      candidate = &noted;
  }
  if (candidate == nullptr) return {};
  const RunEvents& all = run.pictured;
  const auto deposes = [&](const Message& each) {
    return each.sent >= candidate->at && each.arrived.value_or(kForever) <= end &&
           all.hosts[each.from] == to_name(candidate->node) &&
           all.hosts[each.to] == to_name(leader->node) &&
           mentions(all.strings[each.text], "RequestVote");
  };
  if (std::ranges::none_of(all.messages, deposes)) return {};
  return fmt::format(
      "{} started an election at {}, which deposed {} as leader of the partition of {}, because "
      "`raft.pre-vote` and `raft.check-quorum` are off",
      to_name(candidate->node), to_seconds_text(candidate->at), to_name(leader->node), failed.key);
}

}  // namespace

// A message counts as arrived when its receiver handles it, so its delay includes the queue.
std::string why_overloaded(const Recording& run, MonotonicTime until) {
  if (run.schedule.host.service == Duration::zero()) return {};
  const MonotonicTime since = network_healed(run, until);
  const RunEvents& all = run.pictured;
  const Duration timeout = run.schedule.client.try_timeout;
  std::int64_t requests = 0;
  std::int64_t late = 0;
  Duration longest{};
  MonotonicTime first = kForever;
  for (const Message& each : all.messages) {
    if (!each.arrived || each.sent < since || each.sent > until ||
        each.purpose != Purpose::foreground)
      continue;
    const Duration delay = *each.arrived - each.sent;
    // If answers are slow too, it may be the network.
    if (all.hosts[each.to].starts_with("client-") && delay > timeout / 2) return {};
    if (!all.hosts[each.from].starts_with("client-")) continue;
    ++requests;
    if (delay <= timeout) continue;
    ++late;
    longest = std::max(longest, delay);
    first = std::min(first, each.sent);
  }
  if (late == 0 || 2 * late < requests) return {};
  const auto operations = std::ranges::count_if(run.record.history, [&](const Operation& each) {
    return each.invoked >= since && each.invoked <= until;
  });
  return fmt::format(
             "from {} on, requests waited in the nodes' queues for up to {}, but a client waits "
             "only {} for each try",
             to_seconds_text(first), rounded(longest), rounded(timeout)) +
         (operations != 0 && 2 * requests >= 3 * operations
              ? fmt::format(
                    ". Retries added to the load: the nodes handled {} requests for {} operations",
                    requests, operations)
              : "");
}

std::string why_unanswered(const Recording& run, const Operation& failed) {
  if (failed.kind == OperationKind::configure) return {};  // it has no replicas
  const MonotonicTime end = failed.returned.value_or(failed.invoked + run.schedule.client.timeout);
  const auto next = std::ranges::upper_bound(run.events, end, {}, &Recording::Event::at);
  const CausalLog::Instant now{end, static_cast<std::uint64_t>(next - run.events.begin())};
  const std::string operation = "the " + std::string(to_name(failed.kind)) + " of " + failed.key +
                                " at " + to_seconds_text(failed.invoked);
  const RunEvents& all = run.pictured;
  const std::string name = to_name(failed.id);
  const auto is_its = [&](const Message& each) {
    return each.sent >= failed.invoked && each.sent <= end &&
           mentions(all.strings[each.text], name);
  };
  const auto has_left_client = [&](const Message& each) {
    return is_its(each) && !is_lost(all, each);
  };
  if (std::ranges::none_of(all.messages, has_left_client))
    return of_losses(all, "requests of " + operation, is_its);
  if (run.log->maps().empty() || run.log->maps().front().first > end)
    return "the cluster had no partition map yet";
  const PartitionId partition = run.log->world().partition_of_key(failed.key);
  const GroupId group = group_of_partition(partition);
  const std::string voters = failed.direct ? "" : lost_majority(run, partition, end);
  if (std::string leader = why::missing_leader(*run.log, failed, now); !leader.empty())
    return leader + (run.record.replicate == "primary" ? lost_cluster_majority(run, end) : voters);
  const std::uint32_t copies = run.schedule.node.partitioning.replication;
  const bool has_leader = failed.level == kUnstatedConsistency;
  const std::size_t owners =
      failed.direct ? 1
                    : run.log->owners_at(run.log->world().partition_of_key(failed.key), end).size();
  const std::size_t needed = failed.direct || run.record.replicate == "primary" ? 1
                             : has_leader                                       ? owners / 2 + 1
                                          : replicas_needed(failed.level, copies);
  std::vector<std::string> absent = absent_owners(run, failed, end);
  if (failed.kind != OperationKind::configure && owners - absent.size() < needed) {
    if (owners < copies && !failed.direct)
      absent.push_back("the map had only " + count_text(owners, "owner") + " for it");
    return operation + " needed " + count_text(needed, "replica") + ", but " + list_text(absent) +
           voters;
  }

  if (std::string fenced = of_fencing(run, failed, end); !fenced.empty()) return fenced;
  if (std::string fenced = of_missing_controller(run, failed, end); !fenced.empty()) return fenced;
  if (std::string acks = of_missing_acks(run, failed, now); !acks.empty()) return acks;

  const Duration timeout =
      std::min(run.schedule.client.try_timeout, run.schedule.node.coordinator.timeout);
  for (const Message& each : all.messages) {
    if (!is_its(each) || is_lost(all, each) ||
        each.arrived.value_or(end) - each.sent <= timeout / 2)
      continue;
    return why_slow(run, each, operation + " exceeded the timeout of " + rounded(timeout), end);
  }
  if (std::string lost = of_losses(all, "messages of " + operation, is_its); !lost.empty())
    return lost;
  const std::vector<NodeId> holders =
      run.log->owners_at(run.log->world().partition_of_key(failed.key), end);
  std::vector<std::string> slow_disks;
  for (const NodeId holder : holders) {
    for (std::string& fault : delaying_faults(run, FaultClass::disk, to_name(holder), end)) {
      if (std::ranges::count(slow_disks, fault) == 0) slow_disks.push_back(std::move(fault));
    }
  }
  const std::string slow_disk =
      slow_disks.empty() || !changes_key(failed.kind) || failed.returned
          ? ""
          : operation + " lost no message, but timed out while " + list_text(slow_disks);
  if (!has_leader) return slow_disk;
  if (std::string deaf = of_deaf_node(all, failed, end); !deaf.empty()) {
    const bool can_retry = run.schedule.client.timeout > run.schedule.client.try_timeout;
    return deaf + (can_retry ? ""
                             : ". It cannot try another node unless `client.timeout` exceeds "
                               "`client.try-timeout`");
  }
  if (std::string election = of_disruption(run, failed, end); !election.empty()) return election;
  if (std::string deposed =
          why_deposed(run, group, {failed.invoked - run.schedule.node.raft.election.max, end});
      !deposed.empty())
    return deposed;
  const std::string replicas = list_text(holders);
  const std::string lost =
      of_losses(all, "messages between the replicas during " + operation, [&](const Message& each) {
        return each.sent >= failed.invoked && each.sent <= end &&
               mentions(replicas, all.hosts[each.from]) && mentions(replicas, all.hosts[each.to]);
      });
  return lost.empty() ? slow_disk : lost;
}

std::string why_failed_over(const Recording& run) {
  std::map<PartitionId, NodeId> leaders;
  std::map<PartitionId, MonotonicTime> elected;
  for (const Recording::Noted& noted : run.log->facts()) {
    const auto* const won = std::get_if<fact::BecamePrimary>(&noted.fact);
    if (won == nullptr) continue;
    const NodeId before = std::exchange(leaders[won->partition], noted.node);
    const MonotonicTime since = std::exchange(elected[won->partition], noted.at);
    if (before.is_none() || before == noted.node) continue;
    std::string out =
        fmt::format("{} took over {} at {} from {}", noted.who, to_name(won->partition),
                    to_seconds_text(noted.at), to_name(before));
    const auto is_ordered = [&noted](const Recording::Noted& each) {
      const auto* const logged = std::get_if<fact::Logged>(&each.fact);
      return each.event == noted.event && logged != nullptr && logged->code == kPromoted;
    };
    if (std::ranges::any_of(run.log->facts(), is_ordered))
      return out + ", because an operator had promoted it";
    if (const auto down = why::span_at(run.log->node(before).down, noted.at))
      return out + ", which had been down since " + to_seconds_text(down->from);
    for (const Span& down : run.log->node(before).down) {
      if (down.from > since && down.until && *down.until <= noted.at)
        return out + ", which had restarted at " + to_seconds_text(*down.until);
    }
    // A leader also hands over to a preferred node, or to a new owner.
    if (std::ranges::count(preferred_nodes(run.schedule), noted.node) != 0 ||
        (!why::span_at(run.log->node(before).outside, noted.at) &&
         std::ranges::count(run.log->owners_at(won->partition, noted.at), before) == 0))
      return out;
    // One run cannot show which of several faults deposed it, so the sentence lists them all.
    std::vector<std::string> faults;
    for (const FaultClass kind : {FaultClass::host, FaultClass::network, FaultClass::disk}) {
      if (kind == FaultClass::disk &&
          run.schedule.node.raft.sync_blocks == NodeOptions().raft.sync_blocks)
        continue;
      for (std::string& fault : delaying_faults(run, kind, to_name(before), noted.at))
        faults.push_back(std::move(fault));
    }
    return faults.empty() ? out : out + ", while " + list_text(faults);
  }
  return {};
}

std::string why_evicted(const Recording& run, NodeId node, MonotonicTime at) {
  for (const Recording::Noted& noted : run.log->facts()) {
    const auto* const order = std::get_if<fact::FaultInjected>(&noted.fact);
    if (noted.at <= at && order != nullptr && order->traits.removes_member &&
        order->nodes == std::vector{node})
      return "step " + order->label + " had asked for the removal of " + to_name(node) + " at " +
             to_seconds_text(noted.at);
  }
  if (const auto down = why::span_at(run.log->node(node).down, at))
    return to_name(node) + " had been down since " + to_seconds_text(down->from) +
           ", and was removed at " + to_seconds_text(at);
  if (std::string ports = of_ports(run, node, at); !ports.empty()) return ports;
  const RunEvents& all = run.pictured;
  const MembershipOptions& checks = run.schedule.node.membership;
  const std::string name = to_name(node);
  return of_losses(all, "latest health messages to and from " + name, [&](const Message& each) {
    return each.purpose == Purpose::membership && each.sent <= at &&
           at - each.sent <= (checks.interval + checks.timeout) * checks.failures &&
           (all.hosts[each.from] == name || all.hosts[each.to] == name);
  });
}

}  // namespace rejoin::sim::explaining
