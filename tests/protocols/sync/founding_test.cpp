// The first moments of a founding member: whatever comes between, it repairs what it missed, and
// claims no more than it knows.
#include <vector>

#include "model/algo.hpp"
#include "protocols/sync/ownership/standing.hpp"
#include "tests/protocols/sync/harness.hpp"

namespace rejoin::founding_test {
namespace {

using namespace sync_test;
using namespace sync_detail;

// Node 3 is a founder that nobody hears, or that has not started; the others have a write.
class First {
 public:
  explicit First(GateMode gate = GateMode::fence, const std::string& name = "rejoin-sync",
                 bool starts_with_them = false)
      : cluster(setup(gate, name)) {
    cluster.make_founder(3);
    if (starts_with_them) start();
    cluster.found({1, 2});
    cluster.node(1).write(record("a", 10));
    cluster.node(2).write(record("a", 10));
    cluster.run_for(5s);
  }

  void start(std::uint32_t incarnation = 1) {
    node().forget_facts();
    node().start(cluster.state(), Incarnation{incarnation});
  }
  // It repairs, and before that neither a fence opens nor anything is claimed.
  [[nodiscard]] bool repairs() {
    cluster.run_for(1s);
    const auto completed = node().facts<fact::RepairCompleted>();
    const auto opened = node().facts<fact::GateOpened>();
    return completed.size() == 1 && node().contents().size() == 1 &&
           algo::all_of(opened, [&](const fact::GateOpened& each) {
             return !each.claims_repaired || each.since == completed[0].started;
           });
  }
  TestNode& node() { return cluster.node(3); }

  Cluster cluster;

 private:
  static Setup setup(GateMode gate, const std::string& name) {
    Setup out;
    out.sync.gate = gate;
    out.sync.fetch_timeout = 100ms;
    out.sync.retry_backoff = 10ms;
    if (!name.empty()) out.sync.mechanisms = {mechanism(name)};
    return out;
  }
};

}  // namespace

TEST_CASE("a founder that starts with its cluster claims that nothing was before the founding") {
  for (const GateMode gate : {GateMode::fence, GateMode::open}) {
    First first(gate, "rejoin-sync", true);
    first.node().catch_up();  // a leader is elected at last
    first.cluster.run_for(1s);
    const auto opened = first.node().facts<fact::GateOpened>();
    REQUIRE(opened.size() == 1);
    CHECK(opened[0].claims_repaired);
    CHECK(opened[0].since == MonotonicTime{});
    CHECK(first.node().facts<fact::RepairStarted>().empty());
  }
}

TEST_CASE("a founder that was cut off, or starts late, repairs what it missed") {
  for (const GateMode gate : {GateMode::fence, GateMode::open}) {
    for (const std::string name : {"rejoin-sync", "merkle", "versioned-merge"}) {
      INFO(name);
      First cut_off(gate, name, true);
      cut_off.node().catch_up(1);
      CHECK(cut_off.repairs());
      // When it starts, nobody leads yet; the others have taken writes all the same.
      First late(gate, name);
      late.start();
      late.cluster.run_for(10ms);
      late.node().catch_up();
      CHECK(late.repairs());
    }
  }
}

TEST_CASE("without a mechanism a late founder claims what anyone who returns does") {
  First first(GateMode::open, "");
  const MonotonicTime start = first.cluster.now();
  first.start();
  first.cluster.run_for(10ms);
  first.node().catch_up(1);
  const auto opened = first.node().facts<fact::GateOpened>();
  REQUIRE(opened.size() == 1);
  CHECK(opened[0].claims_repaired);
  CHECK(opened[0].since == start);
}

TEST_CASE("a founder that crashes at any moment before it is a member repairs when it is back") {
  // Reading and writing a file take 100 us each.
  for (Duration up = 0us; up <= 600us; up += 50us) {
    First first;
    first.start();
    first.cluster.run_for(up);
    first.node().crash();
    first.cluster.run_for(1s);
    first.start();
    first.cluster.run_for(10ms);
    first.node().catch_up(1);
    INFO("up for ", up.count(), " ns");
    CHECK(first.repairs());
  }
}

TEST_CASE("a founder that has erased all that it held was here before") {
  Setup setup;
  setup.versions = VersionScheme::none;
  setup.sync.gate = GateMode::fence;
  setup.sync.mechanisms = {mechanism("rejoin-sync")};
  Cluster cluster(setup);
  cluster.found_all();
  cluster.node(3).write(unversioned("a", 1));
  Record gone = unversioned("a", 2);
  gone.deleted = true;
  cluster.node(3).write(gone);
  cluster.run_for(10ms);
  REQUIRE(cluster.node(3).contents().empty());
  cluster.node(3).crash();
  cluster.make_founder(3);  // its disk has lost what was written to `state`
  cluster.node(3).forget_facts();
  cluster.come_back(3);
  cluster.run_for(1s);
  CHECK(cluster.node(3).facts<fact::RepairCompleted>().size() == 1);
}

TEST_CASE("a founder whose disk is wiped before it is a member is a return") {
  First first;
  first.start();
  first.cluster.run_for(1ms);
  first.node().crash();
  first.node().wipe_disk();
  first.start(2);
  first.cluster.run_for(10ms);
  first.node().catch_up();
  CHECK(first.repairs());
}

TEST_CASE("a founder that is removed and admitted again before its disk is read repairs") {
  First first;
  first.start();
  first.node().tell(local::Evicted{});
  SUBCASE("and the disk is read in between") {
    first.cluster.run_for(10ms);
  }
  SUBCASE("and the disk is read at last") {}
  first.node().tell(local::IdentityKnown{NodeId{3}, Incarnation{2}});
  first.node().catch_up();
  CHECK(first.repairs());
}

TEST_CASE("only a founder's own disk makes a founding start, and only who arrives is a member") {
  for (std::size_t s = 0; s < kStandings; ++s) {
    for (std::size_t t = 0; t < kTurns; ++t) {
      const auto from = static_cast<Standing>(s);
      const auto turn = static_cast<Turn>(t);
      const Standing to = after(from, turn);
      INFO("state ", s, ", turn ", t);
      if (turn == Turn::evicted) CHECK(to == Standing::evicted);
      if (turn == Turn::admitted) CHECK(to == Standing::joining);
      if (to == from) continue;
      if (to == Standing::founding) {
        CHECK((from == Standing::reading && turn == Turn::first_start));
      }
      if (to == Standing::member) {
        CHECK(turn == Turn::arrived);
        CHECK(from != Standing::reading);
      }
      // Nothing that the disk says brings back who was removed.
      if (from == Standing::evicted) CHECK(turn == Turn::admitted);
    }
  }
}

}  // namespace rejoin::founding_test
