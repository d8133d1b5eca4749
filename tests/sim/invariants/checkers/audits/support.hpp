// A test of an audit tells one history twice: as it should be, and with one mistake.
#pragma once

#include "tests/sim/invariants/story.hpp"

namespace rejoin::sim::audits_test {

template <class Tell>
void check_audit(const std::string& name, const std::string& code, Tell tell) {
  for (const bool is_right : {true, false}) {
    CAPTURE(code);
    CAPTURE(is_right);
    Story story({name});
    story.cluster();
    tell(story, is_right);
    CHECK(story.judged(name) > 0);
    REQUIRE(story.violations().size() == (is_right ? 0 : 1));
    if (!is_right) CHECK(story.violations().front().code == code);
  }
}

inline void sync_disk(Story& story, std::uint32_t node) {
  story.tell(node, fact::SyncRequested{1}).tell(node, fact::SyncCompleted{1}).sync(node);
}

inline fact::FaultInjected isolation() {
  return {.fault = "isolate",
          .target = {},
          .label = "cut",
          .lasts = true,
          .nodes = {NodeId(1)},
          .traits = {.ended_by_heal = true, .isolates = true}};
}

inline constexpr RequestId kWrite{ClientId(1), 1};

}  // namespace rejoin::sim::audits_test
