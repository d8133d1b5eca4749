// Follows the reasons that the protocols gave, from one wait to the next.
#include <algorithm>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/raft_shadow.hpp"
#include "sim/run/causes/analyses.hpp"

namespace rejoin::sim::why {

namespace {

using Wait = Provenance::Wait;
using For = fact::Waiting::For;

Timeout timeout_of(const ClientOptions& client) {
  if (client.timeout <= client.try_timeout) return {"client.timeout", client.timeout};
  return {"client.try-timeout", client.try_timeout};
}

std::vector<CitedSetting> lower_levels(const ClientOptions& client) {
  std::vector<CitedSetting> out;
  if (client.write == Consistency::all) out.push_back({"client.write", "all", {"quorum"}});
  if (client.read == Consistency::all) out.push_back({"client.read", "all", {"quorum"}});
  return out;
}

// Returns the settings that made the node wait.
std::vector<CitedSetting> settings_behind(const Case& run, For what) {
  switch (what) {
    case For::replicas:
      return lower_levels(run.schedule.client);
    case For::in_sync:
      return {replication_setting(*run.log, "acks", {"majority"})};
    case For::min_in_sync:
      return {replication_setting(*run.log, "min-in-sync", {"1"})};
    case For::lease:
      return {replication_setting(*run.log, "fence", {"false"})};
    case For::fence:
      return {{.path = "read-fence", .alternatives = {"redirect", "open"}}};
    case For::expiry:
      return {CitedSetting{"client.try-timeout", rejoin::to_text(run.schedule.client.try_timeout)}};
    case For::queue:
      return {limit_setting("host.queue", std::int64_t{run.schedule.host.queue})};
    case For::later_term:
      if (run.schedule.node.raft.pre_vote) return {};
      return {{"raft.pre-vote", "false", {"true"}}};
    case For::candidates:
      return {replication_setting(*run.log, "unclean")};
    case For::last_primary:
      return {replication_setting(*run.log, "failover", {"auto"})};
    default:
      return {};
  }
}

CauseLink wait_link(const Case& run, const Wait& wait) {
  return {.kind = wait.what,
          .hosts = {host_of(wait.node)},
          .peers = hosts_of(wait.on),
          .at = wait.at,
          .partition = wait.partition,
          .count = wait.needed,
          .settings = settings_behind(run, wait.what)};
}

// Whether nothing had ended the wait of an election, repair or move by then.
bool is_open(const Case& run, const Wait& wait, MonotonicTime at) {
  const auto& facts = run.log->facts();
  const auto first = std::ranges::upper_bound(facts, wait.at, {}, &Noted::at);
  return std::none_of(first, std::ranges::upper_bound(first, facts.end(), at, {}, &Noted::at),
                      [&](const Noted& each) {
                        if (const auto* const done = std::get_if<fact::RepairCompleted>(&each.fact))
                          return wait.what == For::sources && each.node == wait.node &&
                                 done->partition == wait.partition;
                        if (const auto* const map = std::get_if<fact::MapApplied>(&each.fact))
                          return wait.what == For::move && map->on_leader;
                        const auto* const primary = std::get_if<fact::BecamePrimary>(&each.fact);
                        const auto* const commit = std::get_if<fact::Committed>(&each.fact);
                        return wait.what < For::sources &&
                               (wait.partition
                                    ? primary != nullptr && primary->partition == wait.partition
                                    : commit != nullptr && commit->group == kClusterGroup);
                      });
}

template <class Predicate>
const Wait* last_wait(const Case& run, MonotonicTime until, Predicate is) {
  const auto& waits = run.provenance->waits;
  const auto found = std::find_if(waits.rbegin(), waits.rend(),
                                  [&](const Wait& each) { return each.at <= until && is(each); });
  return found == waits.rend() ? nullptr : &*found;
}

// The node had stopped following the partition, or was still copying it.
Links catch_up_of(const Case& run, NodeId node, PartitionId partition, MonotonicTime at) {
  const auto& repairs = run.log->node(node).repairs;
  if (!repairs.contains(partition)) return {};
  const auto after = std::ranges::upper_bound(repairs.at(partition), at, {}, &Noted::at);
  if (after == repairs.at(partition).begin()) return {};
  const Noted& last = *(after - 1);
  CauseLink out{
      .kind = Kind::copying, .hosts = {host_of(node)}, .at = last.at, .partition = partition};
  if (const auto* const stop = std::get_if<fact::RepairFailed>(&last.fact);
      stop != nullptr && stop->code == fact::RepairFailed::Code::diverged) {
    out.kind = Kind::not_following;
    out.settings = {replication_setting(*run.log, "diverged", {"truncate"})};
    return tree(out);
  }
  if (!is_any<fact::RepairStarted>(last.fact) || span_at(run.log->node(node).down, at)) return {};
  out.until = at;
  return tree(out);
}

// Explains why the nodes of a wait did not answer.
Links silence_of(const Case& run, const Wait& wait, Period time) {
  const NodeOptions& options = run.schedule.node;
  const Address host =
      wait.what == For::redirect ? client_address(wait.request.client) : host_of(wait.node);
  if (wait.what == For::replicas && wait.on.empty() && !wait.partition)
    return tree({.kind = Kind::too_few_owners, .at = wait.at});
  std::vector<NodeId> silent;
  Links copies;
  for (const NodeId node : wait.what == For::fence ? std::vector{wait.node} : wait.on) {
    const bool needs_data =
        wait.what <= For::min_in_sync || wait.what == For::fence || wait.what >= For::sources;
    const Links copy =
        wait.partition && needs_data ? catch_up_of(run, node, *wait.partition, wait.at) : Links{};
    // A follower also counts as catching up while a fault keeps it from its leader.
    const Links own = copy.empty() ? Links{} : obstacles(run, host, {node}, time);
    const bool is_hindered =
        has_kind(copy, Kind::copying) && reaches_fault(own) && !has_kind(own, Kind::new_disk);
    if (copy.empty() || is_hindered) {
      silent.push_back(node);
    } else {
      append(copies, copy);
    }
  }
  std::optional<Timeout> timeout;
  if (wait.what == For::votes || wait.what == For::quorum)
    timeout = {"raft.election", options.raft.election.min};
  if (wait.what == For::sources) timeout = {"fetch.timeout", options.sync.fetch_timeout};
  if (wait.what <= For::in_sync) {
    timeout = timeout_of(run.schedule.client);
    if (!wait.partition && options.coordinator.timeout < timeout->value)
      timeout = {"coordinator.timeout", options.coordinator.timeout};
  }
  Links out = obstacles(run, host, silent, time);
  if (timeout) out = or_timeout(out, short_timeout(run, host, silent, time.until, *timeout));
  // The controller appoints no node that it considers down, or has just removed.
  for (const NodeId node : wait.what == For::candidates ? silent : std::vector<NodeId>()) {
    if (out.empty()) out = detection(run, {wait.node, node, wait.at});
    if (out.empty()) out = removal(run, node, wait.at);
  }
  append(out, copies);
  return out;
}

// Follows the election that a request waited for.
Links leadership_of(const Case& run, const Wait& wait, Period time) {
  if (wait.request.is_none() || wait.what < For::leader || wait.what > For::start) return {};
  Links out = of_election(run, wait.partition, time, wait.node);
  if (out.empty() && wait.partition && run.record.replicate == "primary")
    out = of_election(run, {}, time, wait.node);
  return out;
}

bool still_leads(const Case& run, NodeId node, MonotonicTime at, GroupId group = kClusterGroup) {
  bool leads = false;
  for (const Noted& each : run.log->facts()) {
    if (each.at > at) break;
    if (each.node != node) continue;
    const auto* const won = std::get_if<fact::BecameLeader>(&each.fact);
    const auto* const lost = std::get_if<fact::LostLeadership>(&each.fact);
    if (won != nullptr && won->group == group) leads = true;
    if ((lost != nullptr && lost->group == group) ||
        is_any<fact::ProcessCrashed, fact::ProcessHalted>(each.fact))
      leads = false;
  }
  return leads &&
         !has_kind(obstacles(run, host_of(node), {node}, {at - 1s, at}), InterferenceKind::paused);
}

// Whether a node that the request never needed has campaigned against a leader that kept its role.
bool is_beside_the_point(const Case& run, const CauseLink& election, const Wait& redirect,
                         MonotonicTime at) {
  const NodeId candidate = node_of(election.hosts.front());
  if (candidate == redirect.node || candidate == redirect.on.front()) return false;
  if (!election.partition) return still_leads(run, leader_at(run, at), at);
  return still_leads(run, redirect.on.front(), at, group_of_partition(*election.partition));
}

Links follow(const Case& run, const Wait& wait, Period time) {
  const NodeOptions& options = run.schedule.node;
  // A campaign or a repair reports its wait when it times out.
  if (wait.request.is_none())
    time.from =
        std::min(time.from, wait.at - (wait.what == For::sources ? options.sync.fetch_timeout
                                                                 : options.raft.election.max));
  Links below = silence_of(run, wait, time);
  const Wait* const next = last_wait(run, time.until, [&](const Wait& each) {
    if (wait.what == For::fence)
      return each.what == For::sources && each.node == wait.node &&
             each.partition == wait.partition;
    return wait.what == For::replicas && each.request == wait.request && each.what >= For::start &&
           algo::count(wait.on, each.node) != 0;
  });
  if (next != nullptr && (next->what != For::sources || is_open(run, *next, time.from))) {
    if (!reaches_fault(below)) below.clear();
    append(below, follow(run, *next, time));
  }
  // If a fault explains the wait, only an election that has lasted adds to that.
  Links election =
      leadership_of(run, wait, {reaches_fault(below) ? time.until : time.from, time.until});
  if (wait.what == For::redirect && !election.empty() &&
      is_beside_the_point(run, election.front(), wait, time.until))
    election.clear();
  // A primary that is cut off campaigns in vain, but the others have a leader that could replace
  // it.
  const NodeId primary = wait.what == For::redirect ? wait.on.front() : wait.node;
  const NodeId controller = leader_at(run, time.until);
  const bool is_replaceable = !election.empty() && !election.front().partition &&
                              election.front().hosts == std::vector{host_of(primary)} &&
                              controller != primary && still_leads(run, controller, time.until);
  if (!election.empty() && !(is_replaceable && wait.what == For::redirect)) {
    Links out = tree(wait_link(run, wait), reaches_fault(below) ? below : Links{}, election);
    if (is_replaceable && wait.what == For::lease && wait.partition)
      append_below(out, no_failover(run, *wait.partition, time, primary));
    return out;
  }
  const bool is_own = reaches_fault(below) && below.front().peers.empty() &&
                      below.front().hosts == std::vector{host_of(wait.node)};
  if (wait.what == For::redirect && below.empty()) {
    // A redirect can lead to a node that does not lead either.
    const Wait* const there = last_wait(run, time.until, [&](const Wait& each) {
      return each.request == wait.request && each.node == wait.on.front();
    });
    if (there != nullptr) below = tree(wait_link(run, *there));
  } else if (wait.partition &&
             (wait.what == For::redirect ||
              (wait.what <= For::in_sync && is_own && time.until - time.from >= 1s))) {
    append(below, no_failover(run, *wait.partition, time, primary));
  } else if (wait.what == For::in_sync && reaches_fault(below)) {
    const auto follower = algo::find_if(wait.on, [&](NodeId node) { return node != wait.node; });
    if (follower != wait.on.end() && !is_own)
      append(below, tree({.kind = Kind::still_in_sync,
                          .settings = {replication_setting(*run.log, "lag", {"2s"})}},
                         still_leads(run, controller, time.until)
                             ? Links{}
                             : of_election(run, {}, {time.until, time.until}, wait.node)));
  } else if (wait.what == For::leader && wait.partition) {
    const auto leaders = run.log->promotions(*wait.partition, {kForever, UINT64_MAX});
    const auto after =
        algo::find_if(leaders, [&](const auto& each) { return each.when.at > wait.at; });
    if (after != leaders.begin())
      below = obstacles(run, host_of(wait.node), {(after - 1)->node}, time);
    // The partition has never had a leader.
    if (after == leaders.begin() && below.empty() && run.record.replicate == "raft" &&
        wait.at.time_since_epoch() <= 2 * options.raft.election.max)
      below =
          tree({.kind = Kind::election_timeout,
                .settings = {{"raft.election", rejoin::to_text(options.raft.election.min) + ".." +
                                                   rejoin::to_text(options.raft.election.max)}}});
  }
  return tree(wait_link(run, wait), below);
}

// Returns the nodes that left a try of the request unanswered until the client gave up on it.
std::vector<NodeId> silent_coordinators(const Case& run,
                                        const std::vector<const Provenance::Message*>& messages,
                                        MonotonicTime until) {
  TreeSet<NodeId> out;
  for (const Provenance::Message* sent : messages) {
    const MonotonicTime due = sent->sent + timeout_of(run.schedule.client).value;
    const auto is_answer = [&](const Provenance::Message* each) {
      return each->from == sent->to && each->sent >= sent->sent && each->ended < due &&
             !each->is_dropped;
    };
    // The client's own timeout cuts its last try short.
    const bool is_late = due - until < until - sent->sent ||
                         span_at(run.log->node(node_of(sent->to)).down, sent->sent);
    if (is_client(sent->from) && is_late && algo::none_of(messages, is_answer))
      out.insert(node_of(sent->to));
  }
  return {out.begin(), out.end()};
}

// Explains what stood between the client and the nodes that it asked.
Links of_tries(const Case& run, Address client, const std::vector<NodeId>& asked,
               std::vector<NodeId> silent, Period time) {
  const Timeout timeout = timeout_of(run.schedule.client);
  // A short delay does not explain that a try timed out.
  algo::erase_if(silent, [&](NodeId node) {
    return algo::all_of(obstacles(run, client, {node}, time), [&](const CauseLink& each) {
      return each.duration && *each.duration * 4 < timeout.value;
    });
  });
  const std::vector<NodeId>& nodes = silent.empty() ? asked : silent;
  Links out = or_timeout(obstacles(run, client, nodes, time),
                         short_timeout(run, client, nodes, time.until, timeout));
  if (silent.empty() || has_kind(out, Kind::short_timeout) || has_kind(out, Kind::timeout_exceeded))
    return out;
  const CitedSetting setting{
      timeout.setting, rejoin::to_text(timeout.value), {rejoin::to_text(timeout.value / 5)}};
  return tree({.kind = Kind::tries_unanswered,
               .hosts = {client},
               .peers = hosts_of(silent),
               .settings = {setting}},
              out);
}

// Whether the partition got a new leader so early that the wait for one explains little.
bool has_ended_early(const Case& run, const Wait& wait, Period time) {
  if (!wait.partition || (wait.what != For::leader && wait.what != For::redirect)) return false;
  return algo::any_of(
      run.log->promotions(*wait.partition, {kForever, UINT64_MAX}), [&](const auto& each) {
        return each.when.at > wait.at && each.when.at - time.from < time.until - each.when.at;
      });
}

CauseLink outcome_link(const Operation& operation, Period time, std::size_t tries) {
  CauseLink out{.kind = how::Outcome::slow,
                .hosts = {client_address(operation.id.client)},
                .at = time.from,
                .request = cited(operation),
                .duration = time.until - time.from,
                .count = tries > 1 ? tries : 0};
  if (is_unserved(operation)) out.kind = how::Outcome::refused;
  if (operation.returned != time.until) out.kind = how::Outcome::timed_out;
  return out;
}

}  // namespace

Links of_election(const Case& run, std::optional<PartitionId> partition, Period time, NodeId node) {
  const auto is_its = [&](const Wait& each) {
    return each.what >= For::votes && each.what < For::sources && each.partition == partition;
  };
  const Wait* wait = last_wait(run, time.until, [&](const Wait& each) {
    return is_its(each) && each.node == node && each.at >= time.from;
  });
  if (wait == nullptr) wait = last_wait(run, time.until, is_its);
  // A candidate that still waits says so again with each timeout.
  if (wait == nullptr || !is_open(run, *wait, time.from) ||
      (wait->what < For::candidates &&
       time.from - wait->at > 2 * run.schedule.node.raft.election.max))
    return {};
  return follow(run, *wait, time);
}

Links of_unrest(const Case& run, Period time) {
  const Wait* const wait = last_wait(run, time.until, [&](const Wait& each) {
    return each.at >= time.from && each.what >= For::votes && each.what <= For::later_term;
  });
  return wait == nullptr ? Links{} : follow(run, *wait, {wait->at, wait->at});
}

Links of_unfinished(const Case& run, MonotonicTime at) {
  const Wait* const last =
      last_wait(run, at, [](const Wait& each) { return each.request.is_none() && each.partition; });
  Links cluster = of_election(run, {}, {at, at});
  if (!cluster.empty() || last == nullptr || !is_open(run, *last, at)) return cluster;
  return last->what < For::sources ? of_election(run, last->partition, {at, at})
                                   : follow(run, *last, {at, at});
}

Links of_operation(const Case& run, const Operation& operation, MonotonicTime symptom) {
  const MonotonicTime end =
      operation.returned.value_or(operation.invoked + run.schedule.client.timeout);
  const Period time{operation.invoked, std::clamp(symptom, operation.invoked, end)};
  const bool reads_first = run.schedule.client.read_first && changes_key(operation.kind);
  const auto is_its = [&](RequestId id) {
    return id.client == operation.id.client &&
           (id.n == operation.id.n || (reads_first && id.n + 1 == operation.id.n));
  };
  std::vector<NodeId> asked;
  std::vector<const Provenance::Message*> messages;
  TreeSet<std::pair<RequestId, NodeId>> served;
  for (const Provenance::Message& each :
       run.provenance->sent_in({reads_first ? MonotonicTime{} : time.from, time.until})) {
    if (!is_its(each.request)) continue;
    messages.push_back(&each);
    if (is_client(each.from)) asked.emplace_back(each.to.value);
    if (each.is_success && is_unserved(operation))
      served.emplace(each.request, NodeId(each.from.value));
  }
  // The last reason of each node that was asked. If a node began to replicate the request, that
  // wait comes first, whatever it said to later tries.
  TreeMap<std::pair<NodeId, bool>, Wait> last;
  TreeMap<NodeId, MonotonicTime> replicating;  // since when
  for (const Wait& each : run.provenance->waits) {
    if (!is_its(each.request) || each.at > time.until ||
        served.contains({each.request, each.node}) || algo::count(asked, each.node) == 0)
      continue;
    last[{each.node, each.what <= For::in_sync}] = each;
    if (each.what <= For::in_sync) replicating.try_emplace(each.node, each.at);
  }
  Links direct = of_tries(run, client_address(operation.id.client), asked,
                          silent_coordinators(run, messages, time.until), time);
  std::multimap<For, Links> chains;
  for (const auto& [node, wait] : last) {
    // After several tries, the replication that finally succeeded may have taken little of the
    // time.
    const bool is_minor = !is_unserved(operation) && end == time.until && asked.size() > 1 &&
                          wait.what <= For::in_sync &&
                          3 * (time.until - replicating.at(wait.node)) < time.until - time.from;
    if (!is_minor && (direct.empty() || !has_ended_early(run, wait, time)))
      chains.emplace(wait.what, follow(run, wait, time));
  }
  const bool comes_first = chains.empty() || has_kind(direct, Kind::short_timeout) ||
                           has_kind(direct, Kind::timeout_exceeded);
  chains.emplace_hint(comes_first ? chains.begin() : chains.end(),
                      comes_first ? For::replicas : For::expiry, std::move(direct));
  const auto best = algo::find_if(
      chains, [&run](const auto& each) { return reaches_fault(with_origins(run, each.second)); });
  // Without a fault, a full queue that rejected the request says more than the way to it.
  const auto plain = chains.contains(For::queue) ? chains.find(For::queue) : chains.begin();
  CauseLink outcome = outcome_link(operation, time, asked.size());
  // The operation went on after the symptom, so these are not its final numbers.
  if (time.until < end) outcome.name = "the check had failed";
  return tree(outcome, (best == chains.end() ? plain : best)->second);
}

}  // namespace rejoin::sim::why
