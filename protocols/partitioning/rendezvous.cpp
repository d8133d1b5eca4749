// Rendezvous hashing (Thaler and Ravishankar 1998), as ClusterKit computes it: nodes ascending by
// the first four bytes, big-endian, of md5(partition name + node name). A join moves 1/(n+1) of
// the partitions' primaries, all of them to the node that joined.

#include <algorithm>
#include <utility>

#include "model/hash.hpp"
#include "protocols/partitioning/placement.hpp"

namespace rejoin::partitioning::rendezvous {

namespace {

std::vector<std::vector<NodeId>> place(const PlacementInput& input, const Params& /*params*/) {
  const std::size_t copies = std::min<std::size_t>(input.replication, input.members.size());
  std::vector<std::vector<NodeId>> owners(input.partitions);
  std::vector<std::pair<std::uint32_t, NodeId>> ranked(input.members.size());
  std::vector<std::string> names;
  for (const NodeId member : input.members) names.push_back(to_name(member));
  for (std::uint32_t p = 0; p < input.partitions; ++p) {
    std::string both = to_name(PartitionId(p));
    const std::size_t prefix = both.size();
    for (std::size_t i = 0; i < ranked.size(); ++i) {
      ranked[i] = {md5_head(both.erase(prefix).append(names[i])), input.members[i]};
    }
    // Four bytes collide: the node id breaks the tie, so that the order is total.
    const auto end = ranked.begin() + static_cast<std::ptrdiff_t>(copies);
    std::partial_sort(ranked.begin(), end, ranked.end());
    owners[p].reserve(copies);
    for (auto at = ranked.begin(); at != end; ++at) owners[p].push_back(at->second);
  }
  return owners;
}

[[maybe_unused]] const bool registered =
    Placements::add({.name = "rendezvous",
                     .help = "a hash of (partition, node) picks the nodes of each partition; a "
                             "join moves 1/(n+1) of the primaries",
                     .params = {},
                     .place = &place});

}  // namespace

}  // namespace rejoin::partitioning::rendezvous
