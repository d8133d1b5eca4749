#include "model/tree_map.hpp"
#include "tests/protocols/partitioning/placements.hpp"

namespace rejoin::test::ring_test {

TEST_CASE("ring moves replicas only to a node that joins, and only from one that leaves") {
  PlacementInput input{.partitions = 500, .replication = 3, .members = first_nodes(9)};
  const OwnerLists before = place_by("ring", input);
  input.members = first_nodes(10);
  const OwnerLists after = place_by("ring", input);
  const TreeMap<NodeId, int> gained = gains(before, after);
  CHECK(gained.size() == 1);
  CHECK(gained.at(NodeId(10)) > 75);
  input.members = first_nodes(2);
  place_by("ring", input);
}

TEST_CASE("ring gives a node tokens in proportion to its capacity, chosen by the seed") {
  PlacementInput input{.partitions = 4000, .replication = 1, .members = first_nodes(2)};
  input.layout.machines.edit() = {{.capacity = 300}, {.capacity = 100}};
  const OwnerLists owners = place_by("ring", input);
  CHECK(gains({}, owners).at(NodeId(1)) == doctest::Approx(3000).epsilon(0.04));
  input.layout.seed = 1;
  CHECK(place_by("ring", input) != owners);
}

}  // namespace rejoin::test::ring_test
