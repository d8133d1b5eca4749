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
    "Checked whenever two versions of one session meet in a store, and at every answer with "
    "several versions. No store may replace the later write by the earlier one, or refuse the "
    "later one because of it, and no read may return both as concurrent. The earlier write "
    "was acknowledged before the later one began. A session guarantee of Terry et al. 1994, "
    "for one key at a time.");

}  // namespace

}  // namespace rejoin::sim::invariants::monotonic_writes
