
#include "model/algo.hpp"
#include "sim/invariants/session_judges.hpp"

namespace rejoin::sim::invariants::writes_follow_reads {

namespace {

class WritesFollowReads final : public SessionOrder {
  bool in_order(const SessionShadow& sessions, const World& world, const Operation& earlier,
                const Operation& later) const override {
    const std::vector<SessionVersion>& seen = sessions.seen_before(later.id);
    return algo::any_of(seen, [&](const SessionVersion& each) {
      return each.version == earlier.id || world.older(earlier.id, each.version);
    });
  }
  std::string how() const override { return "had seen"; }
  bool is_indirect(const SessionShadow& sessions, RequestId earlier,
                   RequestId later) const override {
    return algo::count(sessions.seen_before(later), earlier, &SessionVersion::version) == 0;
  }
  std::string why_vacuous() const override {
    return "no store or read compared a write with a version that its session had read earlier";
  }
};

[[maybe_unused]] const bool registered = register_invariant<WritesFollowReads>(
    "writes-follow-reads",
    "a write takes effect after the versions of the key that its session had read",
    "Checked whenever a store compares a write with a version that the write's session had read "
    "earlier, or with an older version, and on every read that returns several versions. A store "
    "must not replace the write with that version or reject the write in its favour, and a read "
    "must not return the two as concurrent. This applies only if the version is strictly older: it "
    "was acknowledged before the write began, or is in the write's causal context. Otherwise the "
    "two are concurrent and are not checked. This is one of the session guarantees of Terry et al. "
    "1994, applied to each key separately.",
    {.example = "versions: dvv\n"
                "check: [writes-follow-reads]",
     .blind_spot =
         "dependencies between different keys, so it does not establish causal consistency"},
    false, {}, {.yields_to_expected = true});

}  // namespace

}  // namespace rejoin::sim::invariants::writes_follow_reads
