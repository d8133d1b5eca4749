// The mechanism `range`: anti-entropy by range-based set reconciliation.
#include "tests/protocols/sync/comparing.hpp"

namespace rejoin::range_test {
namespace {

using namespace sync_test;
using sync_detail::RangeQuery;

TEST_CASE("range: a returning node fetches only the records that differ") {
  check_returns("range");
}
TEST_CASE("range: records move in the configured direction") {
  check_pushes("range");
}
TEST_CASE("range: the newer version wins on every replica") {
  check_keeps_newer("range");
}
TEST_CASE("range: lost messages are sent again") {
  check_lost_answers("range");
}
TEST_CASE("range: passes make replicas equal, and then move no records") {
  check_passes("range");
}

TEST_CASE("range: requests have the configured buckets, and malformed ones are rejected") {
  Comparing cluster(comparing("range", {{"buckets", "4"}, {"list_below", "8"}}));
  for (int i = 10; i < 18; ++i) cluster.write_on({1, 2, 3}, record("k" + std::to_string(i), 1));
  cluster.away([] {});
  cluster.run_for(1s);
  const RangeQuery good = sent_messages<RangeQuery>(cluster).at(0);
  CHECK(good.request.ranges.modes.size() == 4);
  std::vector<RangeQuery> bad(4, good);
  bad[0].head.partition = PartitionId(9);
  bad[1].request.options.buckets = 0;
  bad[2].request.ranges.bounds.clear();
  bad[3].request.ranges.fingerprints.clear();
  TestNode& source = cluster.node(good.head.source.value);
  for (const RangeQuery& query : bad)
    CHECK_FALSE(source.receive(Address(3), encode_message(query)));
  CHECK(source.receive(Address(3), encode_message(good)));
}

}  // namespace
}  // namespace rejoin::range_test
