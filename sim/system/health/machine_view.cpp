#include "sim/system/health/machine_view.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "model/records/node_list.hpp"
#include "model/roles.hpp"
#include "sim/faults/fault.hpp"
#include "sim/kernel/network/network.hpp"
#include "sim/system/running_system.hpp"

namespace rejoin::sim {

MachineView::MachineView(const RunView& run, Kernel& kernel)
    : schedule_(run.schedule),
      world_(run.world),
      kernel_(kernel),
      run_(run),
      round_trip_(usual_round_trip(schedule_, Purpose::consensus)),
      disturbances_(run, kernel) {}

void MachineView::note_client(ClientId client) {
  if (!disturbances_.on_client_active(client)) return;
  core_.reset();
  notify_watcher();
}

void MachineView::notify_watcher() {
  if (watcher_ != nullptr) watcher_->on_disturbed(kernel_.now(), kernel_.events());
  core_.reset();  // The step that caused this may go on to change the machines.
}

void MachineView::after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) {
  if (const auto* invoked = std::get_if<fact::OperationInvoked>(&fact))
    return note_client(invoked->operation.id.client);
  if (const auto* requested = std::get_if<fact::ContextRequested>(&fact))
    return note_client(requested->change.client);
  if (const auto* added = std::get_if<fact::MemberAdded>(&fact)) {
    if (added->on_leader) published_.try_emplace(added->member.address, at);
    return;
  }
  if (const auto* updated = std::get_if<fact::MemberUpdated>(&fact)) {
    if (updated->on_leader) published_.try_emplace(updated->member.address, at);
    return;
  }
  core_.reset();
  if (const auto* injected = std::get_if<fact::FaultInjected>(&fact)) {
    announced_ = *injected;
    disturbances_.before_injection(*injected);
  } else if (const auto* ended = std::get_if<fact::FaultEnded>(&fact)) {
    disturbances_.on_ended(ended->label);
    // A stream retransmits up to this much later, and then delivers all that has queued up.
    spans_.end(ended->label, at + schedule_.network.stream.rto_max);
  } else if (!is_any<fact::MembersApplied>(fact)) {
    disturbances_.on_process(source.node, is_any<fact::ProcessStarted>(fact));
  }
  if (!is_any<fact::FaultInjected, fact::MembersApplied>(fact)) notify_watcher();
}

void MachineView::on_injected(const Step& step, const std::string& /*says*/,
                              const Injection& injection) {
  if (injection.touched == 0) return;
  core_.reset();
  const FaultTraits& traits = announced_.traits;
  is_rolled_back_ |= traits.rolls_back;
  // The shadow state already shows which processes such a fault has killed.
  const bool only_kills =
      traits.is_outage && !traits.ended_by_heal &&
      algo::count(Faults::find(announced_.fault)->claims, Hold::kills, &Claim::hold) != 0;
  if (!traits.is_outage && names_clients(step)) announced_.nodes.clear();
  const bool lasts =
      injection.end && !traits.only_notifies && !traits.ended_by_start && !only_kills;
  disturbances_.on_injected(step, injection, lasts);
  spans_.add(announced_, lasts ? kForever : kernel_.now());
  notify_watcher();
}

bool MachineView::are_connected(Address a, Address b) const {
  return a == b || (!kernel_.network().is_cut(a, b) && !kernel_.network().is_cut(b, a));
}

// Faults leave such a node alone, so it would seem to bridge every partition.
bool MachineView::is_one_shot(NodeId node) const {
  return system_on(schedule_.cluster, node).deployment.is_one_shot;
}

tl::expected<std::vector<NodeId>, const Excuse*> MachineView::unimpaired_nodes(Gray gray) const {
  std::vector<NodeId> out;
  for (const auto& [id, node] : world_.nodes()) {
    if (world_.ledger().had_twin_since(id, {})) return tl::unexpected(&excuse::kTwin);
    if (node.up && !is_one_shot(id)) out.push_back(id);
  }
  for (const auto& [kind, nodes] : disturbances_.obstacles()) {
    using ObstacleKind = Disturbances::Obstacle::Kind;
    if (kind == ObstacleKind::light_loss && gray == Gray::bears_light_loss) continue;
    // No timeout gives a bound under a fault such as loss or a slow disk.
    if (kind != ObstacleKind::pause && (gray == Gray::excuses || nodes.empty()))
      return tl::unexpected(&excuse::kGrayFailure);
    if (nodes.empty()) return tl::unexpected(&excuse::kClientCutOff);
    for (const NodeId node : nodes) std::erase(out, node);
  }
  return out;
}

HealthyCore MachineView::dated(HealthyCore core) const {
  core.disturbed = disturbances_.last_event();
  core.since = disturbances_.since();
  core.healthy_since = disturbances_.healthy_since();
  core.noticed = disturbances_.noticed();
  return core;
}

tl::expected<HealthyCore, const Excuse*> MachineView::find_core(Gray gray) const {
  if (is_rolled_back_) return tl::unexpected(&excuse::kRolledBack);
  const auto unimpaired = unimpaired_nodes(gray);
  if (!unimpaired) return tl::unexpected(unimpaired.error());
  const std::vector<NodeId>& running = *unimpaired;
  const auto neighbors_of = [&](NodeId node) {
    std::vector<NodeId> out = running;
    algo::erase_if(out, [&](NodeId other) {
      return !are_connected(kernel_.address_of(node), kernel_.address_of(other));
    });
    return out;
  };
  for (const NodeId first : running) {
    const std::vector<NodeId> side = neighbors_of(first);
    HealthyCore out = dated({.nodes = side});
    algo::erase_if(out.nodes, [this](NodeId node) { return !world_.node(node).member; });
    if (!is_majority({schedule_, kernel_, world_}, out.nodes)) continue;
    for (const NodeId node : out.nodes) {
      if (disturbances_.has_cuts() && neighbors_of(node) != side)
        return tl::unexpected(&excuse::kPartialPartition);
      out.since = std::max(out.since, world_.node(node).member_since);
      out.healthy_since = std::max(out.healthy_since, world_.node(node).member_since);
      out.hears_outsider |= algo::any_of(running, [&](NodeId other) {
        return !std::ranges::binary_search(side, other) &&
               !kernel_.network().is_cut(kernel_.address_of(other), kernel_.address_of(node));
      });
    }
    for (const auto& [id, node] : world_.nodes())
      out.has_outsider |=
          (node.starts != 0 || node.member) && !contains(out.nodes, id) && !is_one_shot(id);
    return out;
  }
  return tl::unexpected(&excuse::kNoMajority);
}

const HealthyCore& MachineView::core() const {
  if (disturbances_.review()) core_.reset();
  if (!core_) {
    const auto found = find_core(Gray::excuses);
    core_ = found ? *found : dated({.excuse = found.error()});
    core_without_gray_.reset();
    core_->is_before_faults = !disturbances_.has_had_fault();
  }
  return *core_;
}

const HealthyCore& MachineView::core_without_gray_nodes() const {
  if (core().excuse != &excuse::kGrayFailure) return core();
  if (!core_without_gray_) {
    auto found = find_core(Gray::omits_nodes);
    if (!found) {
      found = find_core(Gray::bears_light_loss);
      if (found) found->lost_tries = disturbances_.lost_tries();
    }
    core_without_gray_ = found.value_or(core());
    core_without_gray_->since = core_without_gray_->healthy_since;
  }
  return *core_without_gray_;
}

TimeBound MachineView::time_to_detect() const {
  TimeBound bound = time_to_elect();
  if (core().has_outsider) add_excuse(bound, &excuse::kNoDetector);
  return bound;
}

TimeBound MachineView::time_to_elect() const {
  // Votes split again and again only with a vanishing probability (Raft dissertation, 9.2).
  constexpr int kElectionRounds = 12;
  const RaftOptions& raft = schedule_.node.raft;
  TimeBound bound{.excuse = core().excuse};
  if (!round_trip_) add_excuse(bound, &excuse::kLossyNetwork);
  // Otherwise a server that cannot hear stays the leader, or deposes each new one (6.2 and 9.6).
  if (core().hears_outsider && !(raft.pre_vote && raft.check_quorum))
    add_excuse(bound, &excuse::kOneWayCut);
  // A node that has moved may be found only at its next request to join: it need not know that it
  // is a voter, and the others may have moved too.
  const MembershipOptions& membership = schedule_.node.membership;
  const bool must_search = algo::any_of(core().nodes, [this](NodeId node) {
    const Address address = kernel_.address_of(node);
    const auto published = published_.find(address);
    return address != Address(node.value) &&
           (published == published_.end() || published->second >= core().since);
  });
  const Duration search =
      must_search ? membership.join_timeout + membership.join_backoff_max : Duration();
  const Duration round =
      raft.election.max +
      2 * (schedule_.disk.sync.max + round_trip_.value_or(0s) + disturbances_.added_round_trip());
  bound.time = search + std::chrono::ceil<std::chrono::milliseconds>(kElectionRounds * round);
  return bound;
}

TimeBound MachineView::time_to_lead(std::optional<PartitionId> /*partition*/) const {
  return time_to_elect();
}

TimeBound MachineView::time_to_serve(const Operation& /*operation*/) const {
  constexpr Duration kWithUnknownTimeouts = 30s;
  TimeBound bound{kWithUnknownTimeouts, core().excuse};
  if (!round_trip_) add_excuse(bound, &excuse::kLossyNetwork);
  return bound;
}

const Excuse* MachineView::why_unreachable(ClientId client, const HealthyCore& from) const {
  const auto is_reached = [&](NodeId node) {
    return are_connected(kernel_.address_of(client), kernel_.address_of(node));
  };
  return algo::all_of(from.nodes, is_reached) ? from.excuse : &excuse::kClientCutOff;
}

NodeId MachineView::node_at(Address address) const {
  // A node that has never moved has its number as its address.
  if (kernel_.address_of(NodeId(address.value)) == address) return NodeId(address.value);
  for (const auto& [id, node] : world_.nodes()) {
    if (kernel_.address_of(id) == address) return id;
  }
  return {};
}

void MachineView::watch(ClientId client, ClientWatcher& watcher) const {
  watcher_ = &watcher;
  run_.running->client(client).watch_tries([this](const Operation& operation, Address target) {
    watcher_->on_try(kernel_.now(), kernel_.events(), operation, node_at(target));
  });
}

MonotonicTime MachineView::calm_since(NodeId one, NodeId other) const {
  const ShadowNode& first = world_.node(one);
  const ShadowNode& second = world_.node(other);
  if (!first.up || !second.up) return kForever;
  return std::max({spans_.last_end(one, other), first.started, second.started,
                   kernel_.disks_slow_until(), kernel_.queues_long_until()});
}

std::uint64_t MachineView::disk_space(NodeId node, std::string_view prefix) const {
  return kernel_.disk_space(kernel_.address_of(node), prefix);
}

}  // namespace rejoin::sim
