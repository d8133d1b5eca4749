// The mechanism `rateless-iblt`: anti-entropy by coded symbols.
#include "tests/protocols/sync/comparing.hpp"

namespace rejoin::rateless_iblt_test {
namespace {

using namespace sync_test;
using sync_detail::ListAsk;
using sync_detail::SymbolQuery;

// Node 3 returns, and decodes 100 missed writes one symbol at a time.
struct Decoding : Comparing {
  Decoding() : Comparing(comparing("rateless-iblt", {{"batch", "1"}, {"growth", "0%"}})) {
    write_on({1, 2, 3}, record("old", 1));
    away([this] {
      for (int i = 100; i < 200; ++i) write_on({1, 2}, record("k" + std::to_string(i), 1));
    });
    run_for(10ms);
    first = sent_messages<SymbolQuery>(*this).at(0);
  }
  [[nodiscard]] TestNode& source() { return node(first.head.source.value); }
  [[nodiscard]] bool is_repaired() { return !node(3).facts<fact::RepairCompleted>().empty(); }

  SymbolQuery first;
};

TEST_CASE("rateless-iblt: a returning node fetches only the records that differ") {
  check_returns("rateless-iblt");
}
TEST_CASE("rateless-iblt: records move in the configured direction") {
  check_pushes("rateless-iblt");
}
TEST_CASE("rateless-iblt: the newer version wins on every replica") {
  check_keeps_newer("rateless-iblt");
}
TEST_CASE("rateless-iblt: lost messages are sent again") {
  check_lost_answers("rateless-iblt");
}
TEST_CASE("rateless-iblt: passes make replicas equal, and then move no records") {
  check_passes("rateless-iblt");
}

TEST_CASE("rateless-iblt: decoding ends although the source is written to faster than it sends") {
  Decoding cluster;
  for (int i = 0; i < 1000 && !cluster.is_repaired(); ++i) {
    cluster.write_on({1, 2}, record("new" + std::to_string(i), 2));
    cluster.run_for(1ms);
  }
  CHECK(cluster.is_repaired());
  CHECK(cluster.pulled(3) == 100);
  CHECK(cluster.world().count(ListAsk::kind) == 0);
}

TEST_CASE("rateless-iblt: a source that keeps losing its snapshot is compared by lists") {
  for (const int losses : {2, 3}) {
    Decoding cluster;
    for (int i = 0; i < losses; ++i) {
      // A request of another repair replaces the snapshot.
      SymbolQuery other = cluster.first;
      ++other.head.repair;
      REQUIRE(cluster.source().receive(Address(3), encode_message(other)));
      cluster.run_for(20ms);
    }
    cluster.run_for(2s);
    CHECK(cluster.all_equal());
    CHECK(cluster.world().count(ListAsk::kind) == (losses == 3 ? 1 : 0));
  }
}

TEST_CASE("rateless-iblt: a malformed request is rejected") {
  Decoding cluster;
  std::vector<SymbolQuery> bad(2, cluster.first);
  bad[0].head.partition = PartitionId(9);
  bad[1].request.count = UINT32_MAX;
  for (const SymbolQuery& query : bad) {
    CHECK_FALSE(cluster.source().receive(Address(3), encode_message(query)));
  }
}

}  // namespace
}  // namespace rejoin::rateless_iblt_test
