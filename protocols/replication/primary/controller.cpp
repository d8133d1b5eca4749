#include "protocols/replication/primary/controller.hpp"
#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "protocols/audit/primary.hpp"
#include "protocols/membership/departure.hpp"

#include <algorithm>
#include <utility>

namespace rejoin::replication::primary {

namespace {

// How long the first controller waits for all owners of a partition to register.
constexpr Duration kFoundersWait = 1s;

}  // namespace

void Controller::on_request(const ControllerRequest& request) {
  if (!elected_) return;
  if (request.registration) {
    registrations_[kNodeRegisters + request.from.node.value] = {request.from.boot,
                                                                encode(*request.registration)};
  }
  for (const Change& change : request.changes) {
    if (change.version != context_.leaderships[change.partition.value].version) continue;
    changes_[change.partition] = change;
    due_.insert(change.partition);
  }
  for (const Position& ballot : request.ballots) {
    if (ballot.epoch != context_.leaderships[ballot.partition.value].state.epoch) continue;
    ballots_[ballot.partition][request.from.node] = {request.from, ballot.epoch, ballot.end};
    due_.insert(ballot.partition);
  }
}

void Controller::on_local(const LocalEvent& event) {
  if (const auto* health = std::get_if<local::MemberDown>(&event)) {
    down_.erase(health->node);
    if (health->is_down) down_.insert(health->node);
    is_all_due_ = true;
  } else if (const auto* leader = std::get_if<local::LeaderChanged>(&event)) {
    if (leader->group != kClusterGroup) return;
    elected_ = leader->self ? std::optional(context_.env.now()) : std::nullopt;
    proposed_.reset();
    context_.nominees.clear();
    is_all_due_ = true;
  } else if (const auto* changed = std::get_if<local::RegistersChanged>(&event)) {
    for (const std::uint64_t key : changed->keys) {
      if (key >= kNodeRegisters) is_all_due_ = true;
      if (key < kNodeRegisters && elected_) due_.emplace(static_cast<std::uint32_t>(key));
    }
  } else if (std::holds_alternative<local::ClusterChanged>(event)) {
    is_all_due_ = true;
  }
}

void Controller::on_tick() {
  const auto is_new = [](const Versioned& each) { return each.version == 0; };
  if (!elected_ || !has_new_partitions_) return;
  has_new_partitions_ = algo::any_of(context_.leaderships, is_new);
  is_all_due_ |= has_new_partitions_;
}

void Controller::flush() {
  if (!elected_ || (proposed_ && context_.consensus.applied(kClusterGroup) < *proposed_)) return;
  context_.nominees.clear();
  if (!is_all_due_ && due_.empty() && registrations_.empty()) return;
  const auto partitions = static_cast<std::uint32_t>(context_.map().partition_count());
  if (std::exchange(is_all_due_, false)) {
    for (std::uint32_t p = 0; p < partitions; ++p) due_.emplace(p);
  }
  TreeSet<NodeId> live;
  for (const auto& [node, holder] : context_.registered) {
    if (context_.cluster.state().find(node) != nullptr && !down_.contains(node)) live.insert(node);
  }
  command::SetRegisters command{.writes = std::exchange(registrations_, {})};
  for (const PartitionId partition : std::exchange(due_, {})) {
    if (partition.value < partitions) review(partition, live, command);
  }
  changes_.clear();
  if (command.writes.empty()) return;
  proposed_ =
      context_.consensus.propose(kClusterGroup, encode(ClusterCommand(std::move(command)))).index;
  if (!proposed_) is_all_due_ = true;
}

void Controller::review(PartitionId partition, const TreeSet<NodeId>& live,
                        command::SetRegisters& out) {
  const Versioned& known = context_.leaderships[partition.value];
  const auto change = changes_.find(partition);
  const bool is_asked = change != changes_.end() && change->second.version == known.version;
  std::vector<NodeId> owners = context_.map().owners_of(partition);
  std::ranges::stable_partition(
      owners, [this](NodeId node) { return context_.settings.layout.of(node).is_preferred; });
  // An election must not wait for a replica that has handed over its data and left for good.
  Leadership before = known.state;
  const ClusterState& cluster = context_.cluster.state();
  const auto has_left = [&cluster](const Holder& each) {
    const auto left = final_departure(cluster, each.node, cluster.highest_incarnation(each.node));
    return left && left->drains && cluster.find(each.node) == nullptr;
  };
  algo::erase_if(before.eligible, has_left);
  if (context_.settings.acks != Acks::majority) {
    algo::erase_if(before.in_sync, has_left);
    // A drained owner exits before it can lead if its removal is already in the log.
    for (const NodeId node : context_.drained) {
      if (context_.consensus.configuration(kClusterGroup).find(node) == nullptr)
        std::erase(owners, node);
    }
  }
  const Situation situation{.settings = context_.settings,
                            .owners = owners,
                            .registered = context_.registered,
                            .live = live,
                            .ballots = ballots_[partition],
                            .change = is_asked ? &change->second : nullptr,
                            .is_patient = elected_ > context_.env.now() - kFoundersWait,
                            .leaving = departing_members(cluster)};
  const Leadership next = decide(before, situation);
  if (context_.bus.is_audited())
    audit_decision(context_.bus, {known.version, before}, situation, next);
  if (context_.bus.gives_reasons() && next.primary.node.is_none() && !next.last.is_none()) {
    const bool is_fixed = context_.settings.failover == Failover::none;
    std::vector<NodeId> safe;
    for (const Holder& each : next.in_sync.empty() ? next.eligible : next.in_sync)
      safe.push_back(each.node);
    if (is_fixed || safe.empty()) safe = {next.last};
    context_.bus.publish(
        fact::Waiting{is_fixed ? fact::Waiting::For::last_primary : fact::Waiting::For::candidates,
                      {},
                      partition,
                      safe});
  }
  if (next.last != before.last) context_.nominees.insert(next.last);
  // A new version answers the primary, even if nothing else has changed.
  if (is_asked || next != known.state) out.writes[partition.value] = {known.version, encode(next)};
}

}  // namespace rejoin::replication::primary
