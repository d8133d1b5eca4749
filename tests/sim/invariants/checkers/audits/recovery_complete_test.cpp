// Right and wrong histories for recovery-complete.
#include "tests/sim/invariants/checkers/audits/support.hpp"

namespace rejoin::sim::audits_test::recovery_complete_test {

TEST_CASE("recovery-complete covers records, hints and votes") {
  const std::string name = "recovery-complete";
  check_audit(name, "writes-lost", [](Story& story, bool is_right) {
    story.put_durably({1}, "k", kWrite).crash(1).start(1).recover(1, is_right ? 1 : 0);
  });
  check_audit(name, "records-differ", [](Story& story, bool is_right) {
    story.put_durably({1}, "k", kWrite).crash(1).start(1);
    story.tell(
        1, fact::StoreRecovered{.up_to = 1,
                                .contents = fact::content_hash("k", request(1, is_right ? 1 : 2))});
  });
  check_audit(name, "hint-lost", [](Story& story, bool is_right) {
    story.tell(1, fact::HintStored{NodeId(2), "k", kWrite, 1});
    story.tell(1, fact::HintsDurable{is_right ? 0U : 1U}).tell(1, fact::HintsRecovered{});
  });
  check_audit(name, "vote-lost", [](Story& story, bool is_right) {
    story.tell(1, fact::VoteGranted{kClusterGroup, Term(2), NodeId(3), Incarnation(1)});
    story.tell(1, fact::LogRecovered{kClusterGroup, {}, {}, Term(2), {}, NodeId(is_right ? 3 : 0)});
  });
}

}  // namespace rejoin::sim::audits_test::recovery_complete_test
