#include <algorithm>

#include "sim/invariants/session_judges.hpp"

namespace rejoin::sim::invariants::writes_follow_reads {

namespace {

class WritesFollowReads final : public SessionOrder {
  bool in_order(const SessionShadow& sessions, const World& world, const Operation& earlier,
                const Operation& later) const override {
    const std::vector<SessionVersion>& seen = sessions.seen_before(later.id);
    return std::any_of(seen.begin(), seen.end(), [&](const SessionVersion& each) {
      return each.version == earlier.id || world.older(earlier.id, each.version);
    });
  }
  std::string how() const override { return "had seen"; }
  bool is_indirect(const SessionShadow& sessions, RequestId earlier,
                   RequestId later) const override {
    return std::ranges::count(sessions.seen_before(later), earlier, &SessionVersion::version) == 0;
  }
  std::string why_vacuous() const override {
    return "no store or read compared a write with a version that its session had read earlier";
  }
};

[[maybe_unused]] const bool registered = register_invariant<WritesFollowReads>(
    "writes-follow-reads",
    "a write takes effect after the versions of the key that its session had read",
    "Checked whenever a write meets, in a store, a version that its session had read before "
    "it, or an older one, and at every answer with several versions. No store may replace the "
    "write by what was read, or refuse the write because of it, and no read may return both "
    "as concurrent. What was read must really be older: acknowledged before the write began, "
    "or in its context. Otherwise the two are concurrent, and nothing is checked. A session "
    "guarantee of Terry et al. 1994, for one key at a time.");

}  // namespace

}  // namespace rejoin::sim::invariants::writes_follow_reads
