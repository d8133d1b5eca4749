#include "sim/invariants/session_judges.hpp"

namespace rejoin::sim::invariants::monotonic_writes {

namespace {

class MonotonicWrites final : public SessionOrder {
  bool in_order(const SessionShadow& /*sessions*/, const World& /*world*/, const Operation& earlier,
                const Operation& later) const override {
    return earlier.id.client == later.id.client && earlier.session == later.session;
  }
  std::string how() const override { return "wrote"; }
  std::string why_vacuous() const override {
    return "no store or read compared two writes of a session to the same key";
  }
};

[[maybe_unused]] const bool registered = register_invariant<MonotonicWrites>(
    "monotonic-writes",
    "a session's writes to a key take effect in the order in which it made them",
    "Checked whenever a store compares two versions written by the same session, and on every read "
    "that returns several versions. It applies if the earlier write was acknowledged before the "
    "later one began. A store must not replace the later write with the earlier one or reject it "
    "in favour of the earlier one, and a read must not return the two as concurrent. This is one "
    "of the session guarantees of Terry et al. 1994, applied to each key separately.",
    {.example = "versions: hlc\n"
                "client: { write: quorum, read: quorum }\n"
                "check: [monotonic-writes]",
     .blind_spot = "the order of writes to different keys, or of writes from different sessions"},
    false, {}, {.yields_to_expected = true});

}  // namespace

}  // namespace rejoin::sim::invariants::monotonic_writes
