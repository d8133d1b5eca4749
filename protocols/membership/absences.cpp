#include "protocols/membership/absences.hpp"

#include <algorithm>

#include "protocols/node/node_list.hpp"

namespace rejoin {

bool Absences::exceeds_window(NodeId node, MonotonicTime now) const {
  const auto absence = away_.find(node);
  return absence != away_.end() &&
         (absence->second.is_reported || now - absence->second.since >= window_);
}

MonotonicTime Absences::returned(NodeId node) const {
  const auto found = returned_.find(node);
  return found == returned_.end() ? MonotonicTime::min() : found->second;
}

std::vector<NodeId> Absences::report(const ClusterState& cluster, MonotonicTime now) const {
  std::vector<NodeId> out;
  for (const auto& each : away_) {
    const NodeId node = each.first;
    if (!exceeds_window(node, now)) continue;
    const auto names_it = [node](const auto& owners) { return contains(owners, node); };
    if (cluster.find(node) != nullptr || std::ranges::any_of(cluster.map->owners, names_it))
      out.push_back(node);
  }
  return out;
}

void Absences::adopt(const std::vector<NodeId>& report, const ClusterState& cluster,
                     MonotonicTime now) {
  std::erase_if(away_, [&](const auto& each) {
    if (contains(report, each.first) || cluster.find(each.first) == nullptr) return false;
    if (each.second.is_reported) returned_[each.first] = now;
    return true;
  });
  for (const NodeId node : report) {
    begin(node, now);
    away_.at(node).is_reported = true;
  }
}

}  // namespace rejoin
