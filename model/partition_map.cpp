#include "model/partition_map.hpp"

#include <algorithm>

#include "model/hash.hpp"
#include "model/random.hpp"
#include "model/wire.hpp"

namespace rejoin {

PartitionId partition_of(std::string_view key, std::size_t partition_count) {
  return PartitionId(static_cast<std::uint32_t>(md5_head(key) % partition_count));
}

PartitionId RecentKeys::partition_of(std::string_view key, std::size_t partition_count) {
  Known& known = known_[hash64(key) % known_.size()];
  if (known.key != key || key.empty()) {
    known.key = key;
    known.head = md5_head(key);
  }
  return PartitionId(static_cast<std::uint32_t>(known.head % partition_count));
}

bool PartitionMap::names(NodeId node) const {
  for (PartitionId p(0); p.value < partition_count(); p = p.next()) {
    if (owns(node, p)) return true;
  }
  return false;
}

const Move* PartitionMap::move_of(PartitionId partition) const {
  const auto at = std::partition_point(moves.begin(), moves.end(), [partition](const Move& move) {
    return move.partition < partition;
  });
  return at != moves.end() && at->partition == partition ? &*at : nullptr;
}

bool PartitionMap::takes_writes(NodeId node, PartitionId partition) const {
  if (owns(node, partition)) return true;
  const Move* const move = move_of(partition);
  return move != nullptr && (move->from == node || move->to == node);
}

std::uint64_t fingerprint(const PartitionMap& map) {
  const std::uint64_t owners = hash64(encode(map));
  return map.moves.empty() ? owners : mix(owners, hash64(encode(map.moves)));
}

}  // namespace rejoin
