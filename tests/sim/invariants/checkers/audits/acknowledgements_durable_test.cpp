// Right and wrong histories for acknowledgements-durable.
#include "tests/sim/invariants/checkers/audits/support.hpp"

namespace rejoin::sim::audits_test::acknowledgements_durable_test {

TEST_CASE("acknowledgements-durable counts synced copies, and asks the disk") {
  const std::string name = "acknowledgements-durable";
  check_audit(name, "too-few-copies", [](Story& story, bool is_right) {
    story.begin_write(kWrite, "k", Consistency::quorum).put(1, "k", kWrite).put(2, "k", kWrite);
    sync_disk(story, 1);
    if (is_right) sync_disk(story, 2);
    story.answer(kWrite, ResultKind::ok);
  });
  check_audit(name, "not-synced", [](Story& story, bool is_right) {
    story.begin_write(kWrite, "k").tell(1, fact::SyncRequested{1}).put(1, "k", kWrite);
    story.tell(1, fact::SyncRequested{2}).tell(1, fact::SyncCompleted{is_right ? 2U : 1U});
    story.sync(1).answer(kWrite, ResultKind::ok);
  });
  check_audit(name, "volatile-read", [](Story& story, bool is_right) {
    story.begin_write(kWrite, "k").put(1, "k", kWrite);
    if (is_right) sync_disk(story, 1);
    story.direct_read(request(2, 1), "k", 1, {kWrite});
  });
}

TEST_CASE("acknowledgements-durable goes on after a twin and a restore") {
  check_audit("acknowledgements-durable", "too-few-copies", [](Story& story, bool is_right) {
    story.tell_twin(3, fact::ProcessStarted{}).tell(2, fact::DiskRestored{"old"});
    story.begin_write(kWrite, "k").put(1, "k", kWrite);
    if (is_right) sync_disk(story, 1);
    story.answer(kWrite, ResultKind::ok);
  });
}

TEST_CASE("acknowledgements-durable notices a periodic sync that never comes") {
  check_audit("acknowledgements-durable", "never-synced", [](Story& story, bool is_right) {
    const Aftermath periodic{.syncs_late = true, .sync_period = 5s};
    story.inform(periodic);
    story.begin_write(kWrite, "k").put(1, "k", kWrite).answer(kWrite, ResultKind::ok);
    story.at(is_right ? 4s : 7s).end(periodic);
  });
}

}  // namespace rejoin::sim::audits_test::acknowledgements_durable_test
