// Explains why a leader was replaced, why it was not, and why its successor could lack writes.

#include "model/algo.hpp"
#include "sim/faults/fault.hpp"
#include "sim/run/causes/analyses.hpp"
#include "sim/run/causes/replica.hpp"

namespace rejoin::sim::why {

namespace {

// A primary is appointed by the cluster's leader, whereas a Raft group elects its own leader.
bool has_controller(const Case& run) {
  return run.record.replicate == "primary";
}

// Returns since when the node had been neither in sync nor eligible, when it was last appointed.
std::optional<MonotonicTime> out_of_sync_since(const Case& run, NodeId node, PartitionId partition,
                                               MonotonicTime until) {
  std::optional<MonotonicTime> since;
  std::optional<MonotonicTime> at_election;
  std::uint64_t version = 0;
  NodeId primary;
  for_each_fact<fact::InSyncChanged>(run, until, [&](const Noted& noted, const auto& set) {
    if (set.partition != partition || set.version <= version) return;
    version = set.version;
    if (std::exchange(primary, set.primary) != node && primary == node) at_election = since;
    if (algo::count(set.in_sync, node) + algo::count(set.eligible, node) != 0) {
      since.reset();
    } else if (!since) {
      since = noted.at;
    }
  });
  return at_election;
}

// An operator had just made the node the primary.
Links promotion_order(const Case& run, NodeId node, MonotonicTime at) {
  constexpr Duration kOrderTime = 10s;
  for (const FaultRecord& each : run.record.faults) {
    if (!Faults::find(each.fault)->traits.promotes || algo::count(each.nodes, node) == 0 ||
        each.at > at || each.at + kOrderTime < at)
      continue;
    CauseLink order{.kind = Kind::promoted, .hosts = {host_of(node)}, .at = each.at};
    run.blame(order, each.label);
    return tree(order);
  }
  return {};
}

}  // namespace

Links no_failover(const Case& run, PartitionId partition, Period time, NodeId suspect) {
  NodeId leader;
  for (const CausalLog::Promotion& each : run.log->promotions(partition, {kForever, UINT64_MAX})) {
    if (each.when.at > time.until) break;
    // A successor that came late in that time does not change why the wait was long.
    if (each.when.at > time.from && !leader.is_none()) {
      time.until = each.when.at;
      break;
    }
    leader = each.node;
  }
  // A leader that already had a successor is no reason for a missing failover.
  if (leader.is_none() || (!suspect.is_none() && leader != suspect)) return {};
  const NodeOptions& options = run.schedule.node;
  const CauseLink link{.kind = Kind::no_failover,
                       .hosts = {host_of(leader)},
                       .at = time.from,
                       .until = time.until,
                       .partition = partition};
  const DurationRange election = options.raft.election;
  const auto range_text = [election](int divisor) {
    return rejoin::to_text(election.min / divisor) + ".." + rejoin::to_text(election.max / divisor);
  };
  const std::optional<Span> down = span_at(run.log->node(leader).down, time.until);
  const Links timeout =
      down && time.from - down->from < election.max
          ? tree({.kind = Kind::election_timeout,
                  .settings = {{"raft.election", range_text(1), {range_text(5)}}}})
          : Links{};
  if (!has_controller(run)) return tree(link, timeout);
  if (CitedSetting rule = replication_setting(*run.log, "failover", {"auto"}); rule.value == "none")
    return tree({.kind = fact::Waiting::For::last_primary,
                 .peers = link.hosts,
                 .settings = {std::move(rule)}});
  const NodeId controller = leader_at(run, time.until);
  if (controller == leader)
    return tree(link, tree({.kind = Kind::leads_cluster, .hosts = link.hosts}), timeout);
  Links reasons = nondetection(run, {controller, leader, time.until});
  if (reasons.empty()) return tree(link, nondetection(run, {controller, leader, time.from}));
  reasons.front().at.reset();  // The link above gives that time.
  return tree(link, reasons);
}

Links loss_of_role(const Case& run, std::optional<PartitionId> partition, const HealthView& view) {
  const bool is_appointed = partition && has_controller(run);
  if (is_appointed) {
    Links out = detection(run, {leader_at(run, view.at), view.target, view.at});
    append(out, promotion_order(run, view.observer, view.at));
    if (!out.empty()) return out;
  }
  if (span_at(run.log->node(view.target).outside, view.at))
    return removal(run, view.target, view.at);
  const DurationRange election = run.schedule.node.raft.election;
  const Address host = host_of(view.observer);
  const Period before{view.at - 3 * election.max - (is_appointed ? 2s : 0s), view.at};
  Links out =
      obstacles(run, host, {view.target}, before, is_appointed ? Traffic::health : Traffic::data);
  if (const CitedSetting resume = replication_setting(*run.log, "resume");
      is_appointed && resume.value == "false" &&
      (has_kind(out, how::Down::for_a_time) || has_kind(out, how::Down::restarted)))
    out.push_back({.kind = Kind::replaced_on_restart, .settings = {resume}});
  if (is_appointed) return out;
  out = or_timeout(
      out, short_timeout(run, host, {view.target}, view.at, {"raft.election", election.min}));
  return out.empty() && !partition ? of_unrest(run, before) : out;
}

Links unsafe_election(const Case& run, const CauseLink& failover) {
  if (!has_controller(run) || !failover.at || !failover.partition) return {};
  const NodeId node = node_of(failover.hosts.front());
  if (Links order = promotion_order(run, node, *failover.at); !order.empty()) return order;
  const CitedSetting unclean = replication_setting(*run.log, "unclean", {"false"});
  const CitedSetting acks = replication_setting(*run.log, "acks", {"in-sync", "majority"});
  const auto since = out_of_sync_since(run, node, *failover.partition, *failover.at);
  if (since && unclean.value == "true")
    return tree({.kind = Kind::unclean_election,
                 .hosts = failover.hosts,
                 .at = since,
                 .partition = failover.partition,
                 .settings = {unclean}});
  const bool was_acknowledged_early = failover.is(Kind::lossy_failover, Kind::deposed_writer);
  if (acks.value != "primary" || !was_acknowledged_early || !failover.request) return {};
  // The setting plays no part if the successor had the write, or would never have been sent it.
  const Operation* const write = run.log->world().find_write(failover.request->id);
  if (write == nullptr || !owned_at(*run.log, node, *failover.partition, write->invoked) ||
      Replica(*run.log, *write, node, {kForever, UINT64_MAX}).ever_had())
    return {};
  return tree({.kind = Kind::asynchronous, .settings = {acks}});
}

}  // namespace rejoin::sim::why
