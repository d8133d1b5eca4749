// Right and wrong histories for storage-is-bounded.
#include "tests/sim/invariants/checkers/liveness/support.hpp"

namespace rejoin::sim::audits_test::storage_is_bounded_test {

TEST_CASE("storage-is-bounded needs a Raft log to be compacted") {
  FakeMachines machines;
  check_audit("storage-is-bounded", "raft-log", [&](Story& story, bool is_right) {
    machines.attach(story);
    for (std::uint64_t i = 1; i <= 10; ++i) {
      const LogIndex last(i * 10'000);
      story.at(1s * i).tell(1, fact::Committed{kClusterGroup, Term(1), last});
      if (is_right) story.tell(1, fact::LogCompacted{kClusterGroup, last});
    }
  });
}

TEST_CASE("storage-is-bounded allows a large file that does not grow") {
  FakeMachines machines;
  check_audit("storage-is-bounded", "store-log", [&](Story& story, bool is_right) {
    machines.attach(story);
    for (std::uint64_t i = 1; i <= 10; ++i) {
      machines.files["store.log"] = 10'000'000 + (is_right ? 0 : i);
      story.at(1s * i).write(request(1, i), "k");
    }
  });
}

TEST_CASE("storage-is-bounded bounds a snapshot by the data") {
  FakeMachines machines;
  check_audit("storage-is-bounded", "disk-space", [&](Story& story, bool is_right) {
    machines.attach(story);
    for (std::uint64_t i = 1; i <= 10; ++i) {
      machines.files["store.snapshot"] = i * (is_right ? 100 : 100'000);
      story.at(1s * i).write(request(1, i), "k");
    }
  });
}

TEST_CASE("storage-is-bounded needs tombstones to be collected") {
  FakeMachines machines;
  check_audit("storage-is-bounded", "tombstones", [&](Story& story, bool is_right) {
    StoreOptions& store = machines.schedule.node.store;
    store.tombstones = TombstoneRule::grace;
    store.tombstone_grace = is_right ? 1h : 10s;
    machines.attach(story).remove(kWrite, "k").put(1, "k", kWrite, {.deleted = true});
    story.at(5min).end(machines.aftermath());
  });
}

TEST_CASE("storage-is-bounded allows old hints only for an owner that is away") {
  FakeMachines machines;
  check_audit("storage-is-bounded", "hints", [&](Story& story, bool is_right) {
    Params& hints = machines.hints.emplace();
    hints.set("cap", std::int64_t{10});
    hints.set("compact_after", Size{100});
    hints.set("throttle", Size{0});
    hints.set("retry", Duration(10s));
    machines.attach(story)
        .write(kWrite, "k")
        .tell(1, fact::HintStored{NodeId(is_right ? 3 : 2), "k", kWrite, 1});
    story.at(5min).end(machines.aftermath());
  });
}

}  // namespace rejoin::sim::audits_test::storage_is_bounded_test
