#include "protocols/client/map_cache.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/limits.hpp"

namespace rejoin {

namespace {

constexpr std::size_t kOwnersMax = 1'000;  // no cluster has more copies

// Owners of a partition are distinct nodes. None at all is no mistake: nobody may be left.
bool is_usable(const std::vector<NodeId>& owners) {
  if (owners.size() > kOwnersMax) return false;
  std::vector<NodeId> sorted = owners;
  algo::stable_sort(sorted);
  return (sorted.empty() || !sorted.front().is_none()) &&
         std::adjacent_find(sorted.begin(), sorted.end()) == sorted.end();
}

bool is_usable(const PartitionMap& map) {
  return !map.epoch.is_none() && map.partition_count() != 0 &&
         map.partition_count() <= kPartitionsMax &&
         algo::all_of(map.owners,
                      [](const std::vector<NodeId>& owners) { return is_usable(owners); });
}

}  // namespace

MapCache::Taken MapCache::take(const PartitionMap& map) {
  if (!is_usable(map)) return Taken::malformed;
  if (map.epoch <= epoch_) return Taken::old_news;
  epoch_ = map.epoch;
  owners_.clear();
  starts_.assign(1, 0);
  for (const std::vector<NodeId>& owners : map.owners) {
    owners_.insert(owners_.end(), owners.begin(), owners.end());
    starts_.push_back(static_cast<std::uint32_t>(owners_.size()));
  }
  CHECK_THAT(starts_.size() == map.partition_count() + 1 && starts_.back() == owners_.size());
  return Taken::replaced;
}

std::span<const NodeId> MapCache::owners_of(const Key& key) const {
  if (starts_.empty()) return {};
  const std::uint32_t partition = partition_of(key, starts_.size() - 1).value;
  return {owners_.data() + starts_[partition], owners_.data() + starts_[partition + 1]};
}

}  // namespace rejoin
