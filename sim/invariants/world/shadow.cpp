#include "sim/invariants/world/shadow.hpp"

#include "model/algo.hpp"

namespace rejoin::sim {

NodeState ShadowNode::state() const {
  if (starts == 0) return NodeState::unstarted;
  if (!up) return member ? NodeState::dead : NodeState::offline;
  if (!member) return NodeState::evicted;
  return repairing.empty() ? NodeState::alive : NodeState::syncing;
}

std::vector<ShadowNode::Place> ShadowNode::records_of(PartitionId partition) const {
  const std::vector<Place>* const all = records.find(partition.value);
  std::vector<Place> out = all == nullptr ? std::vector<Place>() : *all;
  algo::erase_if(out, [](Place place) { return !place.record(); });
  algo::stable_sort(out, [](Place a, Place b) { return a.of->key < b.of->key; });
  return out;
}

std::string_view role_of(const ShadowNode& node) {
  if (node.renewed) return "renewed";
  return node.starts > 1 ? "restarted" : "unbroken";
}

}  // namespace rejoin::sim
