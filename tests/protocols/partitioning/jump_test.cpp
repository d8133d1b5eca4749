#include "protocols/partitioning/jump.hpp"
#include "model/tree_map.hpp"

#include "tests/protocols/partitioning/placements.hpp"

namespace rejoin::test::jump_test {

// Computed with the PyPI package jump-consistent-hash, which wraps the paper's code.
TEST_CASE("jump hash gives the buckets of the reference implementation") {
  using partitioning::jump::jump_hash;
  CHECK(jump_hash(1, 1) == 0);
  CHECK(jump_hash(42, 57) == 43);
  CHECK(jump_hash(256, 1024) == 520);
  CHECK(jump_hash(0xDEAD10CC, 666) == 361);
}

TEST_CASE("jump moves only the replicas of a node that leaves, wherever its number is") {
  PlacementInput input{.partitions = 2000, .replication = 3, .members = first_nodes(10)};
  const OwnerLists all = place_by("jump", input);
  std::erase(input.members, NodeId(4));
  const TreeMap<NodeId, int> returned = gains(place_by("jump", input), all);
  CHECK(returned.size() == 1);
  CHECK(returned.at(NodeId(4)) == doctest::Approx(600).epsilon(0.1));
}

TEST_CASE("jump finds owners among few members with high numbers") {
  place_by("jump", {.partitions = 8, .replication = 3, .members = {NodeId(1), NodeId(900'000)}});
}

}  // namespace rejoin::test::jump_test
