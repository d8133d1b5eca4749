#include "sim/invariants/session_judges.hpp"

namespace rejoin::sim::invariants::read_your_writes {

namespace {

class ReadYourWrites final : public SessionReads {
  const std::vector<SessionVersion>& had_before(const SessionShadow& sessions,
                                                RequestId read) const override {
    return sessions.written_before(read);
  }
  std::string how() const override { return "had been acknowledged to it"; }
  std::string_view name() const override { return "read-your-writes"; }
  std::string why_vacuous() const override { return "no session read a key that it had written"; }
};

[[maybe_unused]] const bool registered = register_invariant<ReadYourWrites>(
    "read-your-writes", "a session reads its own write, or a newer or concurrent version",
    "Checked on every answered read of a key that the session wrote or deleted, if that operation "
    "was acknowledged before the read began. A direct read is checked only against writes that the "
    "same node acknowledged. The read must not return only older versions, and NOT FOUND must be "
    "explained by a delete. A session ends when one of its operations times out. This is one of "
    "the session guarantees of Terry et al. 1994.",
    {.example = "versions: hlc\n"
                "client: { write: quorum, read: quorum }\n"
                "check: [read-your-writes]",
     .blind_spot = "reads that miss the writes of another session, including the same client's "
                   "writes before a timeout",
     .rank = Rank::core},
    false, {}, {.yields_to_expected = true});

}  // namespace

}  // namespace rejoin::sim::invariants::read_your_writes
