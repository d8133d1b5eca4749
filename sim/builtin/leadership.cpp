#include "sim/builtin/leadership.hpp"

#include "model/algo.hpp"
#include "protocols/membership/detector.hpp"
#include "protocols/replication/replication.hpp"

namespace rejoin::sim {

bool can_lead(const Schedule& schedule, const World& world, PartitionId partition) {
  return can_lead(schedule, world, partition,
                  [&world](NodeId node) { return !node.is_none() && world.node(node).up; });
}

bool can_lead(const Schedule& schedule, const World& world, PartitionId partition,
              const std::function<bool(NodeId)>& is_up) {
  const auto rule = replication_of(schedule.node).can_lead;
  if (!world.system().reports_partitions) return true;
  const bool is_led = world.is_led(partition) && is_up(world.primary_of(partition));
  // Without the cluster's leader, no replica is appointed, admitted or told to repair.
  if (!world.voters().has_majority(is_up)) return false;
  if (rule == nullptr) return true;
  // Without a failure detector, the controller waits for a dead replica, or appoints it.
  const DetectorSpec& detector = *Detectors::find(schedule.node.membership.detector);
  const auto is_dead = [&](NodeId id) { return world.node(id).member && !is_up(id); };
  if (detector.make == nullptr && detector.run == nullptr &&
      !replication_of(schedule.node).has_groups && !is_led &&
      algo::any_of(world.map().owners_of(partition), is_dead))
    return false;
  const Voters* const voters = world.logs().voters_of(partition);
  Candidates nodes{
      .is_led = is_led,
      .has_voters = voters == nullptr || voters->has_majority(is_up),
      .is_last_running = is_up(world.primary_of(partition)),
      .running = static_cast<std::uint32_t>(algo::count_if(world.live_owners(partition), is_up))};
  if (const fact::InSyncChanged* const sets = world.leadership_of(partition)) {
    const std::vector<NodeId>& safe = sets->in_sync.empty() ? sets->eligible : sets->in_sync;
    nodes.safe = static_cast<std::uint32_t>(safe.size());
    nodes.safe_running = static_cast<std::uint32_t>(algo::count_if(safe, is_up));
  }
  return rule(schedule.node, replication_params(schedule.node), nodes);
}

}  // namespace rejoin::sim
