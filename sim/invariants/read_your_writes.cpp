#include "sim/invariants/session_judges.hpp"

namespace rejoin::sim::invariants::read_your_writes {

namespace {

class ReadYourWrites final : public SessionReads {
  const std::vector<SessionVersion>& had_before(const SessionShadow& sessions,
                                                RequestId read) const override {
    return sessions.written_before(read);
  }
  std::string how() const override { return "had been acknowledged to it"; }
  std::string why_vacuous() const override { return "no session read a key that it had written"; }
};

[[maybe_unused]] const bool registered = register_invariant<ReadYourWrites>(
    "read-your-writes", "a session reads its own write, or a newer or concurrent version",
    "Checked at every answer of a read, for keys that the session had written or deleted with "
    "an acknowledgement before the read began; for a direct read, only if the same node had "
    "answered that write. The answer must not consist of older versions alone, and NOT FOUND "
    "needs a delete that explains it. A session ends when one of its operations times out. A "
    "session guarantee of Terry et al. 1994.");

}  // namespace

}  // namespace rejoin::sim::invariants::read_your_writes
