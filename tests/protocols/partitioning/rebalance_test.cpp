#include "protocols/partitioning/rebalance.hpp"
#include "model/tree_map.hpp"

#include "protocols/node/move_sources.hpp"
#include "tests/protocols/partitioning/placements.hpp"

namespace rejoin::test::rebalance_test {
namespace {

constexpr NodeId kA{1}, kB{2}, kC{3}, kD{4}, kE{5};
constexpr PartitionId kFirst{0};

// The first partition is to move from C to D.
struct Leader {
  PartitionMap map{.epoch = Epoch(1), .owners = {{kA, kB, kC}}};
  PartitionMap target{.epoch = Epoch(1), .owners = {{kA, kB, kD}}};
  std::vector<NodeId> members = first_nodes(5);
  TreeSet<NodeId> down{};
  TreeMap<NodeId, local::MoveProgress> progress{};
  PartitioningOptions options{};
  Layout layout{};
  std::vector<NodeId> departed{};
  bool has_leaders = false;
  bool is_stranded = false;

  bool step() {
    const RebalanceStep next = next_step(
        {map, target, members, down, progress, layout, options, departed, {}, has_leaders});
    is_stranded = next.stranded.has_value();
    map = next.map.value_or(map);
    return next.map.has_value();
  }
};

}  // namespace

TEST_CASE("a move switches after the copy, and ends after every old owner is fenced") {
  Leader leader;
  REQUIRE(leader.step());
  CHECK(leader.map.moves == std::vector<Move>{{kFirst, kC, kD, false}});
  CHECK(leader.map.owns(kC, kFirst));
  leader.progress[kD].copied[kFirst] = Epoch(1);  // of an earlier move
  CHECK_FALSE(leader.step());
  leader.progress[kD].copied[kFirst] = Epoch(2);
  REQUIRE(leader.step());
  CHECK(leader.map.owners == leader.target.owners);
  CHECK(leader.map.takes_writes(kC, kFirst));
  for (const NodeId node : {kA, kB, kC}) {
    CHECK_FALSE(leader.step());
    leader.progress[node].durable = Epoch(3);
  }
  REQUIRE(leader.step());
  CHECK_FALSE(leader.map.takes_writes(kC, kFirst));
  CHECK_FALSE(leader.step());
}

TEST_CASE("a copy is cancelled when the target changes or a node that it needs is down") {
  Leader leader;
  REQUIRE(leader.step());
  SUBCASE("target") {
    leader.target.owners = {{kA, kB, kE}};
  }
  SUBCASE("receiver") {
    leader.down = {kD};
  }
  SUBCASE("source") {
    leader.down = {kC};
  }
  REQUIRE(leader.step());
  CHECK(leader.map.moves.empty());
  CHECK(leader.map.changed_at(kFirst) == Epoch(3));
  CHECK(leader.step() == leader.down.empty());
}

TEST_CASE("a partition without a majority moves only if its owners have gone for good") {
  Leader leader;
  leader.members = {kA, kD, kE};
  leader.target.owners = {{kA, kD, kE}};
  leader.departed = {kB};
  CHECK_FALSE(leader.step());
  CHECK(leader.is_stranded);
  leader.departed = {kB, kC};
  REQUIRE(leader.step());
  CHECK(leader.map.owners_of(kFirst) == std::vector{kA});
  REQUIRE(leader.step());
  CHECK(leader.map.moves == std::vector<Move>{{kFirst, NodeId(), kD, false}});
}

TEST_CASE("with leaders, a switched move ends although most of its old owners are out") {
  Leader leader;
  leader.members = {kA, kD, kE};
  leader.target.owners = {{kA, kD, kE}};
  leader.map = {Epoch(2), {{kA, kB, kD}}, {{kFirst, kC, kD, true}}, {Epoch(2)}};
  CHECK_FALSE(leader.step());
  leader.has_leaders = true;
  REQUIRE(leader.step());
  CHECK(leader.map.moves.empty());
  REQUIRE(leader.step());
  CHECK(leader.map.moves == std::vector<Move>{{kFirst, kB, kE, false}});
}

TEST_CASE("partitions that have lost a replica move first") {
  Leader leader;
  leader.map.owners.push_back({kA, kB, kE});
  leader.target.owners.push_back({kA, kB, kD});
  leader.members = first_nodes(4);
  leader.options.transfers = 1;
  REQUIRE(leader.step());
  CHECK(leader.map.moves == std::vector<Move>{{PartitionId(1), kE, kD, false}});
}

TEST_CASE("a partition does not move while a majority of its owners is removed") {
  Leader leader;
  leader.members = {kA, kD, kE};
  leader.target.owners = {leader.members};
  CHECK_FALSE(leader.step());
  CHECK(leader.is_stranded);
  leader.members = {kA, kB, kD, kE};
  CHECK(leader.step());
}

TEST_CASE("a copy comes from the owner that leaves, or else from all the others") {
  CHECK(transfer_sources({kA, kB, kC}, kC, first_nodes(4), 3) == std::vector{kC});
  CHECK(transfer_sources({kA, kB, kC}, kC, {kA, kB, kD}, 3) == std::vector{kA, kB});
  CHECK(transfer_sources({kA}, {}, first_nodes(2), 3) == std::vector{kA});
  // A quorum of five is on all three owners.
  CHECK(transfer_sources({kA, kB, kC}, kC, {kA, kD}, 5) == std::vector{kA});
}

TEST_CASE("a replica waits for the node in its own zone rather than crowd another") {
  Leader leader;
  std::vector<Layout::Machine> machines;
  for (const std::uint32_t zone : {1U, 2U, 3U, 1U, 2U})
    machines.push_back({.domains = {0, zone, zone}});
  leader.layout.machines = Shared(std::move(machines));
  leader.members = first_nodes(5);
  leader.target.owners = {{kD, kE, kC}};
  leader.down = {kD};
  CHECK_FALSE(leader.step());
  leader.down.clear();
  REQUIRE(leader.step());
  CHECK(leader.map.moves == std::vector<Move>{{kFirst, kA, kD, false}});
}

}  // namespace rejoin::test::rebalance_test
