// The mechanism `delta-log`: partial resynchronization from a backlog.
#include "tests/protocols/sync/comparing.hpp"

namespace rejoin::delta_log_test {
namespace {

using namespace sync_test;
using namespace sync_detail;

// Each record of these tests counts as 34 bytes.
Record numbered(int n, std::int64_t version = 1) {
  return record("k" + std::to_string(100 + n), version);
}

// Node 1 is the only source of node 3, which has 40 of its records and a position after them.
struct Follower : Comparing {
  explicit Follower(const std::string& backlog = "1MiB") : Comparing(options(backlog)) {
    write(0, 40);
    (void)follow();
  }
  static Setup options(const std::string& backlog) {
    Setup setup = comparing("delta-log", {{"backlog", backlog}});
    setup.sync.fetch_chunk_bytes = 100;
    return setup;
  }

  void write(int from, int to, std::int64_t version = 1) {
    for (int n = from; n < to; ++n) node(1).write(numbered(n, version));
    run_for(10ms);
  }
  void ask(Transfer transfer = {.means = Means::changes}, MergeRule merge = MergeRule::merge,
           std::uint32_t source = 1) {
    world().sent.clear();
    node(3).forget_facts();
    node(3).sync().repair({.partition = kOnly,
                           .sources = nodes({source}),
                           .rule = SourceRule::first,
                           .merge = merge,
                           .transfer = transfer,
                           .claims = false,
                           .mechanism = "test"});
  }
  // Returns the number of records that were sent.
  std::uint64_t follow(bool is_upkeep = false) {
    ask({.means = Means::changes, .is_upkeep = is_upkeep});
    run_for(1s);
    CHECK(node(3).contents().size() >= node(1).contents().size());
    return node(3).facts<fact::RepairCompleted>().at(0).records;
  }
  [[nodiscard]] bool took_copy() { return world().count(FetchRequest::kind) != 0; }
  void restart(std::uint32_t n) {
    node(n).crash();
    come_back(n);
    run_for(1s);
  }
};

TEST_CASE("delta-log: a returning node gets only the changes since its durable position") {
  Comparing cluster(comparing("delta-log", {{"period", "1s"}}));
  for (int n = 0; n < 40; ++n) cluster.write_on({1, 2, 3}, numbered(n));
  cluster.run_for(2500ms);
  cluster.away([&] {
    cluster.write_on({1, 2}, numbered(1, 2));
    cluster.write_on({1, 2}, numbered(1, 3));
    cluster.write_on({1, 2}, record("k102", 3, true));
    cluster.write_on({1, 2}, record("new", 4));
  });
  cluster.run_for(100ms);
  CHECK(cluster.all_equal());
  CHECK(cluster.node(3).facts<fact::RepairCompleted>().at(0).records == 3);
  // Neither the restart nor the passes after it cause a copy or an echo.
  cluster.run_for(5s);
  CHECK(cluster.world().count(FetchRequest::kind) == 0);
  CHECK(cluster.world().count(PullRequest::kind) == 0);
}

TEST_CASE("delta-log: lost messages are sent again") {
  check_lost_answers("delta-log");
}

TEST_CASE("delta-log: passes make replicas equal, and then send and write nothing") {
  check_passes("delta-log");
  Comparing cluster(comparing("delta-log", {{"period", "1s"}}));
  cluster.write_on({1}, numbered(1));
  cluster.run_for(5s);
  cluster.world().sent.clear();
  const std::uint64_t written = cluster.node(2).store().last_sequence();
  cluster.run_for(5s);
  CHECK(cluster.node(2).store().last_sequence() == written);
  for (const DeltaReply& reply : sent_messages<DeltaReply>(cluster)) CHECK(reply.items.empty());
}

TEST_CASE("delta-log: a replica takes a full copy exactly when the backlog has overflowed") {
  for (const int missed : {10, 11}) {
    Follower cluster("340B");
    CHECK(cluster.took_copy());
    cluster.write(0, missed, 2);
    CHECK(cluster.follow() == (missed == 10 ? 10 : 40));
    CHECK(cluster.took_copy() == (missed == 11));
    CHECK(cluster.node(3).contents() == cluster.node(1).contents());
    CHECK(cluster.follow() == 0);
  }
}

TEST_CASE("delta-log: a pass fetches only the changed records that the replica lacks") {
  Follower cluster;
  cluster.write(0, 20, 2);
  for (int n = 1; n < 19; ++n) cluster.node(3).write(numbered(n, 2));
  CHECK(cluster.follow(true) == 2);
  CHECK(cluster.node(3).contents() == cluster.node(1).contents());
  CHECK(cluster.follow() == 0);
}

TEST_CASE("delta-log: a position survives one restart of the source, but not two") {
  for (const int restarts : {1, 2}) {
    Follower cluster;
    cluster.write(40, 43);
    for (int n = 0; n < restarts; ++n) cluster.restart(1);
    CHECK(cluster.follow() == (restarts == 1 ? 3 : 43));
  }
}

TEST_CASE("delta-log: a restored source continues only from positions that its backup contains") {
  for (const bool is_ahead : {false, true}) {
    Follower cluster;
    const std::string backup = cluster.node(1).file("store.log");
    REQUIRE_FALSE(backup.empty());
    cluster.write(40, 45);
    if (is_ahead) (void)cluster.follow();
    // Without node 3, node 1 cannot get the lost records back, and reuses their offsets.
    cluster.world().drops = [](const Sent& sent) { return sent.to == NodeId(3); };
    cluster.node(1).crash();
    cluster.node(1).put_file({.name = "store.log", .content = Bytes(backup.begin(), backup.end())});
    cluster.come_back(1);
    cluster.run_for(2s);
    cluster.world().drops = [](const Sent&) { return false; };
    cluster.write(50, 60);
    CHECK(cluster.follow() == (is_ahead ? 50 : 10));
    CHECK(cluster.took_copy() == is_ahead);
  }
}

TEST_CASE("delta-log: a wiped source has another history") {
  Follower cluster;
  cluster.node(1).crash();
  cluster.node(1).wipe_disk();
  cluster.come_back(1);
  cluster.run_for(1s);
  cluster.write(40, 90);
  CHECK(cluster.follow() == 90);
  CHECK(cluster.took_copy());
}

TEST_CASE("delta-log: the position does not advance when the records cannot be fetched") {
  for (const std::string backlog : {"1MiB", "34B"}) {
    Follower cluster(backlog);
    cluster.write(40, 50);
    cluster.world().drops = [](const Sent& sent) {
      return sent.kind == PullReply::kind || sent.kind == FetchReply::kind;
    };
    cluster.ask({.means = Means::changes, .is_upkeep = true});
    cluster.run_for(2s);
    cluster.world().drops = [](const Sent&) { return false; };
    CHECK(cluster.follow() >= 10);
  }
}

TEST_CASE("delta-log: a catch-up ends although the source is written to faster than it sends") {
  Follower cluster;
  cluster.write(40, 60);
  cluster.ask();
  for (int n = 60; n < 660; ++n) {
    cluster.node(1).write(numbered(n));
    cluster.run_for(100us);
  }
  CHECK(cluster.node(3).facts<fact::RepairCompleted>().size() == 1);
  (void)cluster.follow();
  CHECK(cluster.node(3).contents() == cluster.node(1).contents());
}

TEST_CASE("delta-log: a copy that overwrites newer records resets the positions") {
  Follower cluster;
  cluster.node(2).write(numbered(0, 0));
  cluster.ask({}, MergeRule::overwrite, 2);
  cluster.run_for(1s);
  REQUIRE(cluster.node(3).contents() != cluster.node(1).contents());
  (void)cluster.follow();
  CHECK(cluster.node(3).contents() == cluster.node(1).contents());
}

TEST_CASE("delta-log: malformed messages are rejected, and change nothing") {
  Follower cluster;
  cluster.write(40, 42);
  cluster.world().drops = [](const Sent& sent) { return sent.kind == DeltaReply::kind; };
  cluster.ask();
  cluster.run_for(20ms);

  std::vector<DeltaRequest> requests(2, sent_messages<DeltaRequest>(cluster).at(0));
  requests[0].head.partition = PartitionId(9);
  requests[1].until = 0;
  for (const DeltaRequest& request : requests) {
    CHECK_FALSE(cluster.node(1).receive(Address(3), encode_message(request)));
  }

  const DeltaReply good = sent_messages<DeltaReply>(cluster).at(0);
  std::vector<DeltaReply> bad(8, good);
  bad[0].state = static_cast<SourceState>(9);
  bad[1].state = SourceState::unable;
  bad[2].needs_copy = true;
  bad[3].reached.id = 0;
  bad[4].reached.offset = good.until + 1;
  bad[5].reached.offset = requests[0].since.offset;
  bad[6].records.push_back(good.records.at(0));
  bad[7].items.push_back({"k", {}});
  const std::uint64_t written = cluster.node(3).store().last_sequence();
  for (const DeltaReply& reply : bad) {
    CHECK_FALSE(cluster.node(3).receive(Address(1), encode_message(reply)));
  }
  CHECK(cluster.node(3).store().last_sequence() == written);
  CHECK(cluster.node(3).receive(Address(1), encode_message(good)));
  CHECK(cluster.node(3).contents().size() == 42);
}

}  // namespace
}  // namespace rejoin::delta_log_test
