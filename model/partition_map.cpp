#include "model/partition_map.hpp"

#include <algorithm>

#include "model/hash.hpp"
#include "model/random.hpp"
#include "model/wire.hpp"

namespace rejoin {

namespace {

// The client, the coordinator and the checkers ask for the same key, one after the other.
std::uint32_t head_of(std::string_view key) {
  thread_local std::array<char, 32> last{};
  thread_local std::size_t size = 0;
  thread_local std::uint32_t head = 0;
  if (key.empty() || key.size() > last.size()) return md5_head(key);
  if (key != std::string_view(last.data(), size)) {
    size = key.copy(last.data(), last.size());
    head = md5_head(key);
  }
  return head;
}

}  // namespace

PartitionId partition_of(std::string_view key, std::size_t partition_count) {
  return PartitionId(static_cast<std::uint32_t>(head_of(key) % partition_count));
}

PartitionId RecentKeys::partition_of(std::string_view key, std::size_t partition_count) {
  Known& known = known_[hash64(key) % known_.size()];
  if (known.key != key || key.empty()) {
    known.key = key;
    known.head = head_of(key);
  }
  return PartitionId(static_cast<std::uint32_t>(known.head % partition_count));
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
