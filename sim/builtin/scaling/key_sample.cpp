#include "sim/builtin/scaling/key_sample.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

#include "model/algo.hpp"
#include "model/random.hpp"
#include "model/tree_map.hpp"
#include "protocols/replication/replication.hpp"
#include "sim/builtin/layout.hpp"

namespace rejoin::sim {

std::vector<std::uint32_t> owner_groups(const Schedule& schedule) {
  std::vector<std::vector<NodeId>> owners = first_map(schedule).owners;
  TreeMap<std::vector<NodeId>, std::uint32_t> numbers;
  const bool has_leader = replication_of(schedule.node).has_leader;
  for (std::vector<NodeId>& each : owners) {
    if (!has_leader) algo::stable_sort(each);
    numbers[each];
  }
  std::uint32_t next = 0;
  for (auto& [nodes, number] : numbers) number = next++;
  std::vector<std::uint32_t> out;
  out.reserve(owners.size());
  for (const std::vector<NodeId>& each : owners) out.push_back(numbers.at(each));
  return out;
}

SampleByOwners::SampleByOwners(const Schedule& scaled)
    : group_of_(owner_groups(scaled)), by_group_(std::size_t{std::ranges::max(group_of_)} + 1) {
  auto keys = scaled.preload.by_partition(scaled.node.partitioning.partitions);
  std::vector<std::uint32_t> order(keys.size());
  std::iota(order.begin(), order.end(), 0U);
  algo::stable_sort(order, {}, [this](std::uint32_t p) { return group_of_[p]; });
  for (const std::uint32_t p : order) {
    std::vector<std::uint32_t>& group = by_group_[group_of_[p]];
    group.insert(group.end(), keys[p].begin(), keys[p].end());
    if (!keys[p].empty()) by_partition_.push_back(std::move(keys[p]));
  }
  for (std::vector<std::uint32_t>& group : by_group_) {
    if (group.empty()) group.push_back(0);
    algo::stable_sort(group);
  }
}

std::uint32_t SampleByOwners::uniform(std::uint64_t position, std::uint64_t within) const {
  const auto& keys = by_partition_[static_cast<std::size_t>(below(position, by_partition_.size()))];
  return keys[static_cast<std::size_t>(below(within, keys.size()))];
}

std::uint32_t SampleByOwners::standing_for(const NumberedKeys& all, std::uint64_t rank) const {
  const PartitionId partition =
      partition_of(all.at(rank), static_cast<std::uint32_t>(group_of_.size()));
  const auto& keys = by_group_[group_of_[partition.value]];
  return keys[static_cast<std::size_t>(rank * keys.size() / all.count)];
}

}  // namespace rejoin::sim
