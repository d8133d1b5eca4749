#include <utility>

#include "sim/invariants/evidence.hpp"

namespace rejoin::sim::invariants::siblings_bounded {

namespace {

class SiblingsBounded final : public Invariant {
 public:
  SiblingsBounded() : Invariant(fact_set<fact::OperationReturned>()) {}

  void after(const FactEvent& event, const World& world) override {
    // As told, a read includes the tombstones that its answer hides.
    const Operation& read = std::get<fact::OperationReturned>(event.told).operation;
    if (!is_answered_read(read) || read.observed.size() < 2) return;
    count_judgement();
    const auto [kept, false_sibling] = comparable(read, world);
    const NodeId server = server_of(read);
    if (kept.n == 0 || !is_new(server, read.key)) return;
    Evidence evidence;
    const std::string why =
        kept == false_sibling
            ? "it is the same version"
            : "the writer of the second had seen the first, or a version that replaced it";
    evidence.add_observed(read, world).add(read);
    report(event,
           {.node = server,
            .key = read.key,
            .says = read_text(read) + " returned " + count_text(read.observed.size(), "version") +
                    " as concurrent, but the " + version_text(false_sibling, world) +
                    " is not concurrent with the " + version_text(kept, world) + ": " + why,
            .evidence = evidence.lines(world.time_digits()),
            .code = kept == false_sibling ? "duplicate" : "not-concurrent",
            .fields = Details()
                          .read(read)
                          .add("older", to_name(false_sibling))
                          .add("newer", to_name(kept))
                          .take()});
  }

  [[nodiscard]] std::string why_vacuous() const override {
    return "no read returned several versions";
  }

 private:
  // (newer, older) or twice the same; none when the answer is an antichain.
  static std::pair<RequestId, RequestId> comparable(const Operation& read, const World& world) {
    for (std::size_t a = 0; a < read.observed.size(); ++a) {
      for (std::size_t b = 0; b < read.observed.size(); ++b) {
        if (a == b) continue;
        const RequestId newer = read.observed[a];
        const RequestId older = read.observed[b];
        if (newer == older || world.seen_by(older, newer)) return {newer, older};
      }
    }
    return {};
  }
};

[[maybe_unused]] const bool registered = register_invariant<SiblingsBounded>(
    "siblings-bounded", "a read returns no more versions than were really concurrent",
    "Checked on every read that returns several versions, including tombstones. The versions must "
    "be distinct. The writer of one must not have read another, or a version that replaced it, "
    "because a write supersedes the versions that its writer read. A blind write is concurrent "
    "with everything in the store, regardless of clocks. Versions that a store keeps but no read "
    "returns are not checked.",
    {.example = "versions: dvv\ncheck: [siblings-bounded]",
     .blind_spot =
         "concurrent versions that were wrongly dropped; conflicts-accounted checks that"});

}  // namespace

}  // namespace rejoin::sim::invariants::siblings_bounded
