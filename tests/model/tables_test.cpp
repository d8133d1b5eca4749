// FlatMap and NodeMap against std::map; Shared and Commons.
#include <doctest/doctest.h>

#include <map>

#include "model/flat_map.hpp"
#include "model/node_map.hpp"
#include "model/partition_map.hpp"
#include "model/random.hpp"
#include "model/shared.hpp"
#include "model/wire.hpp"

namespace rejoin::tables_test {
namespace {

TEST_CASE("tables by node and by hash hold what a std::map holds") {
  std::map<NodeId, std::uint64_t> oracle;
  NodeMap<std::uint64_t> by_node;
  FlatMap<std::uint64_t> by_hash;
  for (std::uint64_t i = 1; i <= 3'000; ++i) {
    const NodeId node(1 + static_cast<std::uint32_t>(below(draw({.what = i}), 40)));
    // From nearly all nodes to nearly none.
    if (below(draw({.who = 1, .what = i}), 3'000) >= i) {
      oracle[node] = by_node[node] = by_hash[node.value] = i;
    } else {
      oracle.erase(node);
      by_node.erase(node);
      by_hash.erase(node.value);
    }
    REQUIRE(encode(by_node) == encode(oracle));
    REQUIRE(decode<NodeMap<std::uint64_t>>(encode(oracle)) == by_node);
    REQUIRE(by_hash.size() == oracle.size());
    for (NodeId each; each.value < 43; each = each.next()) {
      const std::uint64_t right = oracle.contains(each) ? oracle[each] : 0;
      for (const std::uint64_t* found : {by_node.find(each), by_hash.find(each.value)}) {
        REQUIRE((found == nullptr ? 0 : *found) == right);
      }
    }
  }
}

TEST_CASE("equal tables are held once, and who writes to one changes no other") {
  Commons commons;
  Shared<Bytes> first(Bytes(100, 1));
  Shared<Bytes> second(Bytes(100, 1));
  Shared<Bytes> other(Bytes(100, 2));
  for (Shared<Bytes>* table : {&first, &other, &second}) commons.share(*table);
  CHECK(first->data() == second->data());
  CHECK(*other == Bytes(100, 2));
  second.edit()[0] = 7;
  CHECK(*first == Bytes(100, 1));
  CHECK(second->front() == 7);
  CHECK(encode(second) == encode(*second));
}

TEST_CASE("remembered keys are in the partitions that MD5 gives") {
  RecentKeys recent;
  for (std::size_t i = 0; i < 4'000; ++i) {
    const std::string key = i == 0 ? "" : "key-" + std::to_string(i / 2 % 700);
    REQUIRE(recent.partition_of(key, 61 + i % 3) == partition_of(key, 61 + i % 3));
  }
}

TEST_CASE("a struct of any length is encoded with that length") {
  for (const std::size_t size : {0U, 125U, 126U, 127U, 16'380U, 16'381U, 16'382U, 70'000U}) {
    const PartitionMap map{Epoch(1), std::vector<std::vector<NodeId>>(size)};
    CHECK(encode(std::vector{map, map}) == encode(std::vector{encode(map), encode(map)}));
  }
}

}  // namespace
}  // namespace rejoin::tables_test
