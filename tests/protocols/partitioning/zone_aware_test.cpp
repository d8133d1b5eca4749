#include <bit>
#include <functional>

#include "model/algo.hpp"
#include "model/random.hpp"
#include "model/tree_map.hpp"
#include "tests/protocols/partitioning/placements.hpp"

namespace rejoin::test::zone_aware_test {
namespace {

// Node n is in zone n modulo `zones`.
PlacementInput cluster_of(std::uint32_t nodes, std::uint32_t zones, std::uint32_t partitions) {
  PlacementInput input{.partitions = partitions, .replication = 3, .members = first_nodes(nodes)};
  for (std::uint32_t n = 1; n <= nodes; ++n) {
    input.layout.machines.edit().push_back({.domains = {0, n % zones, 0}});
  }
  return input;
}

// How many replicas the zones have, in descending order.
std::vector<int> spread_of(const std::vector<NodeId>& owners, const Layout& layout) {
  std::vector<int> out(4);
  for (const NodeId node : owners) ++out.at(layout.of(node).zone());
  algo::stable_sort(out, std::greater<>());
  return out;
}

int moves_of(const OwnerLists& before, const OwnerLists& after) {
  int moves = 0;
  for (const auto& [node, count] : gains(before, after)) moves += count;
  return moves;
}

// By trying every layout: the fewest moves among those with the best spread and these loads.
int fewest_moves(const PlacementInput& input, const TreeMap<NodeId, int>& loads) {
  TreeMap<std::vector<int>, OwnerLists> by_spread;
  for (std::uint32_t set = 0; set < 1U << input.members.size(); ++set) {
    if (static_cast<std::uint32_t>(std::popcount(set)) != input.replication) continue;
    std::vector<NodeId> owners;
    for (std::size_t i = 0; i < input.members.size(); ++i) {
      if ((set >> i & 1U) != 0) owners.push_back(input.members[i]);
    }
    by_spread[spread_of(owners, input.layout)].push_back(owners);
  }
  int fewest = 1000;
  OwnerLists chosen;
  const std::function<void()> extend = [&] {
    if (chosen.size() == input.partitions) {
      if (gains({}, chosen) == loads) fewest = std::min(fewest, moves_of(input.previous, chosen));
      return;
    }
    for (const std::vector<NodeId>& owners : by_spread.begin()->second) {
      chosen.push_back(owners);
      extend();
      chosen.pop_back();
    }
  };
  extend();
  return fewest;
}

}  // namespace

TEST_CASE("zone-aware spreads as well and moves as little as any layout that brute force finds") {
  for (std::uint64_t seed = 0; seed < 150; ++seed) {
    CAPTURE(seed);
    std::uint64_t drawn = 0;
    const auto random = [&](std::uint64_t bound) {
      return static_cast<std::uint32_t>(below(draw({.seed = seed, .what = ++drawn}), bound));
    };
    PlacementInput input{.partitions = 3, .replication = 2 + random(3), .members = first_nodes(5)};
    input.layout.seed = seed;
    input.previous = place_by("ring", input);
    for (int n = 0; n < 5; ++n) {
      input.layout.machines.edit().push_back(
          {.capacity = 1 + random(3), .domains = {0, random(4), 0}});
    }
    const OwnerLists owners = place_by("zone-aware", input);
    CHECK(moves_of(input.previous, owners) == fewest_moves(input, gains({}, owners)));
    input.previous = owners;
    CHECK(place_by("zone-aware", input) == owners);
  }
}

TEST_CASE("zone-aware loads nodes by capacity, within what the zones allow") {
  PlacementInput input = cluster_of(7, 3, 600);  // zone 1 has three nodes
  input.layout.machines.edit()[0].capacity = 4;
  input.layout.machines.edit()[2].capacity = 2;
  const TreeMap<NodeId, int> expected = {{NodeId(1), 400}, {NodeId(4), 100}, {NodeId(7), 100},
                                         {NodeId(2), 300}, {NodeId(5), 300}, {NodeId(3), 400},
                                         {NodeId(6), 200}};
  CHECK(gains({}, place_by("zone-aware", input)) == expected);
}

TEST_CASE("zone-aware moves only the share of a node that joins, rounded down") {
  PlacementInput input = cluster_of(13, 3, 256);
  input.members.pop_back();
  input.previous = place_by("zone-aware", input);
  input.members = first_nodes(13);
  CHECK(gains(input.previous, place_by("zone-aware", input)) ==
        TreeMap<NodeId, int>{{NodeId(13), 51}});
}

TEST_CASE("zone-aware gives a node many partners, and every node primaries") {
  const OwnerLists owners = place_by("zone-aware", cluster_of(12, 3, 256));
  TreeSet<NodeId> partners;
  TreeMap<NodeId, int> primaries;
  for (const std::vector<NodeId>& each : owners) {
    ++primaries[each.front()];
    if (algo::count(each, NodeId(1)) != 0) partners.insert(each.begin(), each.end());
  }
  CHECK(partners.size() == 9);
  for (const NodeId node : first_nodes(12)) CHECK(primaries[node] > 10);
}

}  // namespace rejoin::test::zone_aware_test
