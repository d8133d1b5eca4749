#include "sim/invariants/session_judges.hpp"

namespace rejoin::sim::invariants::monotonic_reads {

namespace {

class MonotonicReads final : public SessionReads {
  const std::vector<SessionVersion>& had_before(const SessionShadow& sessions,
                                                RequestId read) const override {
    return sessions.seen_before(read);
  }
  std::string how() const override { return "had been returned to it"; }
  std::string_view name() const override { return "monotonic-reads"; }
  std::string why_vacuous() const override {
    return "no session read a key of which it had already seen a version";
  }
};

[[maybe_unused]] const bool registered = register_invariant<MonotonicReads>(
    "monotonic-reads", "a session never reads an older version than it has already read",
    "Checked on every answered read of a key for which the session had already seen a version, "
    "including an unacknowledged one. A direct read is checked only against versions that the same "
    "node returned. The read must not return only older versions, and NOT FOUND after a value must "
    "be explained by a delete. A session ends when one of its operations times out. This is one of "
    "the session guarantees of Terry et al. 1994.",
    {.example = "versions: hlc\n"
                "client: { write: quorum, read: quorum }\n"
                "check: [monotonic-reads]",
     .blind_spot = "a session that keeps reading the same stale value, or that reads an older one "
                   "than another session did"},
    false, {}, {.yields_to_expected = true});

}  // namespace

}  // namespace rejoin::sim::invariants::monotonic_reads
