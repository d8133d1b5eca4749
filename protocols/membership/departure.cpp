#include "protocols/membership/departure.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"

namespace rejoin {

namespace departure_detail {

namespace {

// Clients and this node's own files may know maps that its log lacks. `etcdutl snapshot restore
// --bump-revision` leaves such a gap for the same reason.
constexpr std::uint64_t kEpochGap = 1'000;

struct Replaced {
  std::vector<ClusterId> clusters;
  REJOIN_FIELDS(clusters)
};

Replaced replaced_by(const ClusterState& state) {
  const auto at = state.registers.find(kFirstOperatorRegister);
  if (at == state.registers.end()) return {};
  return decode<Replaced>(at->second.value).value_or(Replaced{});
}

}  // namespace

}  // namespace departure_detail

std::optional<Departure> departure_of(const ClusterState& state, NodeId node,
                                      Incarnation incarnation) {
  const auto at = state.registers.find(kFirstOperatorRegister + node.value);
  if (at == state.registers.end()) return std::nullopt;
  const std::optional<Departure> departure = decode<Departure>(at->second.value);
  return departure && incarnation <= departure->incarnation ? departure : std::nullopt;
}

std::optional<Departure> final_departure(const ClusterState& state, NodeId node,
                                         Incarnation incarnation) {
  const std::optional<Departure> departure = departure_of(state, node, incarnation);
  if (!departure || !departure->drains || departure->is_drained) return departure;
  const Incarnation first = departure->first.is_none() ? departure->incarnation : departure->first;
  const bool is_latest_disk =
      incarnation >= first && state.highest_incarnation(node) == departure->incarnation;
  return is_latest_disk && state.map->names(node) ? std::nullopt : departure;
}

std::vector<NodeId> departing_members(const ClusterState& state) {
  std::vector<NodeId> out;
  for (auto at = state.registers.upper_bound(kFirstOperatorRegister); at != state.registers.end();
       ++at) {
    const NodeId node(static_cast<std::uint32_t>(at->first - kFirstOperatorRegister));
    const Member* const member = state.find(node);
    if (member != nullptr && departure_of(state, node, member->incarnation)) out.push_back(node);
  }
  return out;
}

std::vector<NodeId> drained_members(const ClusterState& state) {
  std::vector<NodeId> out = departing_members(state);
  algo::erase_if(out, [&state](NodeId node) {
    const auto departure = departure_of(state, node, state.find(node)->incarnation);
    return !departure || !departure->is_drained;
  });
  return out;
}

std::vector<NodeId> departed_nodes(const ClusterState& state) {
  std::vector<NodeId> out;
  for (auto at = state.registers.upper_bound(kFirstOperatorRegister); at != state.registers.end();
       ++at) {
    const NodeId node(static_cast<std::uint32_t>(at->first - kFirstOperatorRegister));
    if (state.find(node) == nullptr &&
        final_departure(state, node, state.highest_incarnation(node)))
      out.push_back(node);
  }
  return out;
}

std::vector<NodeId> staying_members(const ClusterState& state) {
  std::vector<NodeId> out = state.member_ids();
  for (const NodeId node : departing_members(state)) std::erase(out, node);
  return out;
}

command::SetRegisters record_departure(const ClusterState& state, NodeId node,
                                       const Departure& departure) {
  const std::uint64_t key = kFirstOperatorRegister + node.value;
  const auto known = state.registers.find(key);
  command::SetRegisters out;
  out.writes[key] = {.version = known == state.registers.end() ? 0 : known->second.version,
                     .value = encode(departure)};
  return out;
}

void resume_drain(ClusterState& state, NodeId node) {
  const Incarnation highest = state.highest_incarnation(node);
  std::optional<Departure> departure = departure_of(state, node, highest);
  if (!departure) return;
  if (departure->first.is_none()) departure->first = departure->incarnation;
  departure->incarnation = highest.next();
  Register& entry = state.registers[kFirstOperatorRegister + node.value];
  entry = {.version = entry.version + 1, .value = encode(*departure)};
}

bool has_replaced(const ClusterState& state, ClusterId other) {
  return algo::count(departure_detail::replaced_by(state).clusters, other) != 0;
}

ClusterState forced_state(ClusterState state, ClusterId cluster, const Member& self) {
  departure_detail::Replaced replaced = departure_detail::replaced_by(state);
  replaced.clusters.push_back(std::exchange(state.cluster, cluster));
  state.registers.erase(state.registers.lower_bound(kFirstOperatorRegister), state.registers.end());
  state.registers[kFirstOperatorRegister] = {.version = 1, .value = encode(replaced)};
  state.members = {};
  state.members.edit()[self.node] = self;
  const Incarnation highest = std::max(state.highest_incarnation(self.node), self.incarnation);
  state.incarnations.edit()[self.node] = highest;
  state.admissions.clear();
  if (state.map->epoch.is_none()) return state;
  PartitionMap map{.epoch = Epoch(state.map->epoch.value + departure_detail::kEpochGap),
                   .owners = {}};
  map.owners.assign(state.map->partition_count(), {self.node});
  if (!state.map->changed.empty()) map.changed.assign(map.partition_count(), map.epoch);
  state.map = std::make_shared<const PartitionMap>(std::move(map));
  return state;
}

}  // namespace rejoin
