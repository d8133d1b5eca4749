// Follows the reasons that the protocols gave, from one wait to the next.
#include "sim/invariants/evidence.hpp"
#include "sim/run/causes/diagnose.hpp"
#include "sim/run/causes/why_parts.hpp"

namespace rejoin::sim::why {

namespace {

using Wait = Provenance::Wait;
using For = fact::Waiting::For;

std::string wait_text(const Case& run, const Wait& wait) {
  const std::string node = to_name(wait.node);
  const std::string on = list_text(wait.on);
  const std::string group = wait.partition ? to_name(*wait.partition) : "the cluster";
  const std::string steps_down =
      node + " stepped down as leader of " + group + " at " + to_seconds_text(wait.at);
  switch (wait.what) {
    case For::replicas:
      return node + " needed " + count_text(wait.needed, "replica") +
             (on.empty() && !wait.partition ? ", but the map had too few owners" : "");
    case For::in_sync:
      return "the primary " + node + " waited for its whole in-sync set";
    case For::min_in_sync:
      return "the primary " + node + " had fewer replicas in sync than `min-in-sync` (" +
             std::to_string(wait.needed) + ")";
    case For::leader:
      return node + " knew no leader of " + group;
    case For::lease:
      return "the primary " + node + " had stopped serving without a cluster leader (`fence`)";
    case For::handover:
      return node + " was handing over its leadership";
    case For::redirect:
      return node + " answered with a redirect to " + on;
    case For::start:
      return node + " had not finished starting";
    case For::fence:
      return node + " served no reads of " + group + " before its repair (`read-fence`)";
    case For::map:
      return node + " had another partition map";
    case For::expiry:
      return node + " dropped it, because its clock showed that `client.try-timeout` had passed";
    case For::queue:
      return node + " rejected it, because its queue was full (`host.queue`)";
    case For::votes:
      return node + " got no majority of the " + count_text(wait.needed, "voter") + " of " + group;
    case For::quorum:
      return steps_down + ", because it heard no majority";
    case For::later_term:
      return steps_down + ", because " + on + " had a later term" +
             (run.schedule.node.raft.pre_vote ? "" : " (`raft.pre-vote` is off)");
    case For::candidates:
      return "the election of a primary needed " + on +
             ", as no other replica was known to be in sync";
    case For::last_primary:
      return "only " + on + " could be the primary (`failover` is none)";
    case For::sources:
      return "the repair of " + group + " on " + node + " waited for " +
             (on.empty() ? "a source" : on);
    case For::move:
      return "the move of " + group + " needed " + on;
  }
  return {};
}

Chain joined(const Chain& first, const char* by, const Chain& next) {
  if (next.says.empty() || first.says.empty()) return first.says.empty() ? next : first;
  return {first.says + (by == nullptr ? sentence(next.says) : by + next.says),
          first.reaches_fault || next.reaches_fault};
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

Chain follow(const Case& run, const Wait& wait, Period time) {
  const Chain own{wait_text(run, wait)};
  const bool is_request = !wait.request.is_none();
  // A campaign or a repair reports its wait when it times out.
  if (!is_request)
    time.from = std::min(
        time.from, wait.at - (wait.what == For::sources ? run.schedule.node.sync.fetch_timeout
                                                        : run.schedule.node.raft.election.max));
  const Address host =
      wait.what == For::redirect ? client_address(wait.request.client) : Address(wait.node.value);
  Chain below = obstacles(run, host, wait.on, time);
  for (const NodeId node : wait.on) {
    const auto& repairs = run.log->node(node).repairs;
    if (!wait.partition || !repairs.contains(*wait.partition)) continue;
    const Noted& last = repairs.at(*wait.partition).back();
    const auto* const stop = std::get_if<fact::RepairFailed>(&last.fact);
    if (stop != nullptr && stop->code == fact::RepairFailed::Code::diverged && last.at < time.until)
      below = joined(below, ", and ", {last.who + " had stopped following (`diverged: stop`)"});
  }
  const Wait* const next = last_wait(run, time.until, [&](const Wait& each) {
    if (wait.what == For::fence)
      return each.what == For::sources && each.node == wait.node &&
             each.partition == wait.partition;
    return wait.what == For::replicas && each.request == wait.request && each.what >= For::start &&
           std::ranges::count(wait.on, each.node) != 0;
  });
  if (next != nullptr && (next->what != For::sources || is_open(run, *next, time.from)))
    below = joined(below.reaches_fault ? below : Chain{}, ", and ", follow(run, *next, time));
  if (below.reaches_fault) time.from = time.until;  // Only an election that has lasted adds to it.
  Chain election;
  if (is_request && wait.what >= For::leader && wait.what <= For::start) {
    election = of_election(run, wait.partition, time, wait.node);
    if (election.says.empty() && wait.partition && run.record.replicate == "primary")
      election = of_election(run, {}, time, wait.node);
  }
  // A redirect can lead to a node that does not lead either.
  const Wait* const there =
      wait.what != For::redirect ? nullptr : last_wait(run, time.until, [&](const Wait& each) {
        return each.request == wait.request && each.node == wait.on.front();
      });
  if (below.says.empty() && there != nullptr) below = {wait_text(run, *there)};
  if (!election.says.empty() && !below.reaches_fault) return joined(own, nullptr, election);
  const bool is_contrast = wait.what == For::replicas || wait.what == For::redirect;
  return joined(joined(own, is_contrast ? ", but " : ": ", below), nullptr, election);
}

}  // namespace

Chain of_election(const Case& run, std::optional<PartitionId> partition, Period time, NodeId node) {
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

Chain of_unfinished(const Case& run, MonotonicTime at) {
  const Wait* const last =
      last_wait(run, at, [](const Wait& each) { return each.request.is_none() && each.partition; });
  const Chain cluster = of_election(run, {}, {at, at});
  if (!cluster.says.empty() || last == nullptr || !is_open(run, *last, at)) return cluster;
  return last->what < For::sources ? of_election(run, last->partition, {at, at})
                                   : follow(run, *last, {at, at});
}

Chain of_operation(const Case& run, const Operation& operation) {
  const Period time{operation.invoked,
                    operation.returned.value_or(operation.invoked + run.schedule.client.timeout)};
  const bool reads_first = run.schedule.client.read_first && changes_key(operation.kind);
  const auto is_its = [&](RequestId id) {
    return id.client == operation.id.client &&
           (id.n == operation.id.n || (reads_first && id.n + 1 == operation.id.n));
  };
  std::vector<NodeId> asked;
  std::set<std::pair<RequestId, NodeId>> served;
  for (const Provenance::Message& each : run.provenance->messages) {
    if (!is_its(each.request) || each.sent > time.until) continue;
    if (is_client(each.from)) asked.emplace_back(each.to.value);
    if (each.is_success && is_unserved(operation))
      served.emplace(each.request, NodeId(each.from.value));
  }
  // The last reason of each node that was asked. If a node began to replicate the request, that
  // wait comes first, whatever it said to later tries.
  std::map<std::pair<NodeId, bool>, Wait> last;
  for (const Wait& each : run.provenance->waits) {
    if (is_its(each.request) && each.at <= time.until &&
        !served.contains({each.request, each.node}) && std::ranges::count(asked, each.node) != 0)
      last[{each.node, each.what <= For::in_sync}] = each;
  }
  std::multimap<For, Chain> chains;
  for (const auto& [node, wait] : last) chains.emplace(wait.what, follow(run, wait, time));
  chains.emplace(last.empty() ? For::replicas : For::expiry,
                 obstacles(run, client_address(operation.id.client), asked, time));
  const auto best =
      std::ranges::find_if(chains, [](const auto& each) { return each.second.reaches_fault; });
  const std::string outcome =
      !operation.returned
          ? " got no answer within " + to_text(run.schedule.client.timeout) +
                (asked.size() > 1 ? " and " + std::to_string(asked.size()) + " tries" : "")
      : is_unserved(operation) ? " was rejected"
                               : " took " + to_rounded_text(time.until - time.from);
  return joined({"the " + std::string(to_name(operation.kind)) + " of " + operation.key + " at " +
                 to_seconds_text(time.from) + outcome},
                nullptr, (best == chains.end() ? chains.begin() : best)->second);
}

}  // namespace rejoin::sim::why
