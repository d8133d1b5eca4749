#include "sim/invariants/session_judges.hpp"

namespace rejoin::sim::invariants::monotonic_reads {

namespace {

class MonotonicReads final : public SessionReads {
  const std::vector<SessionVersion>& had_before(const SessionShadow& sessions,
                                                RequestId read) const override {
    return sessions.seen_before(read);
  }
  std::string how() const override { return "had been returned to it"; }
  std::string why_vacuous() const override {
    return "no session read a key of which it had already seen a version";
  }
};

[[maybe_unused]] const bool registered = register_invariant<MonotonicReads>(
    "monotonic-reads", "a session never reads an older version than it has already read",
    "Checked at every answer of a read, for keys of which the session had seen a version "
    "before the read began; for a direct read, only if the same node had returned that "
    "version. The answer must not consist of older versions alone, and NOT FOUND after a "
    "value needs a delete that explains it. Versions that were never acknowledged count, too. "
    "A session ends when one of its operations times out. A session guarantee of Terry et al. "
    "1994.");

}  // namespace

}  // namespace rejoin::sim::invariants::monotonic_reads
