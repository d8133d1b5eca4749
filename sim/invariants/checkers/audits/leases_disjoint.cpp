// Checks that a leader's lease ends before its successor is elected.

#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/invariant.hpp"
#include "sim/invariants/raft_shadow.hpp"

namespace rejoin::sim::invariants::leases_disjoint {

namespace {

class LeasesDisjoint final : public Invariant {
 public:
  LeasesDisjoint() : Invariant(fact_set<fact::BecameLeader, fact::LeaseHeld>()) {}

  void after(const FactEvent& event, const World& /*world*/) override {
    const NodeId node = event.source.node;
    if (const auto* won = std::get_if<fact::BecameLeader>(&event.fact)) {
      if (won->term > newest_[won->group].term) newest_[won->group] = {won->term, node, event.at};
      return;
    }
    count_judgement();
    const auto& lease = std::get<fact::LeaseHeld>(event.fact);
    const Elected& newest = newest_[lease.group];
    if (newest.term <= lease.term) return;
    report(
        event,
        {.node = node,
         .says = to_name(node) + " still trusted its lease of term " +
                 std::to_string(lease.term.value) + " after " + to_name(newest.node) +
                 " had become leader at " + to_seconds_text(newest.at) + group_suffix(lease.group),
         .evidence = Evidence()
                         .add_event(newest.at, newest.node,
                                    "becomes leader of term " + std::to_string(newest.term.value))
                         .in_group(lease.group)
                         .lines(),
         .code = "overlap",
         .fields = Details().add("term", lease.term.value).add("leader", newest.node).take(),
         .subject = {.since = newest.at - 2 * aftermath().election}});
  }

  [[nodiscard]] std::string why_vacuous() const override { return "no leader held a lease"; }

 private:
  struct Elected {
    Term term;
    NodeId node;
    MonotonicTime at{};
  };
  TreeMap<GroupId, Elected> newest_;
};

[[maybe_unused]] const bool registered = register_invariant<LeasesDisjoint>(
    "leases-disjoint", "a leader's lease ends before its successor is elected",
    "Checked with `replicate: raft`, at every event at which a leader would answer a read without "
    "asking its followers. No client has to read. It holds only while clocks run at about the same "
    "rate. The lease of a primary is checked by primary-reads-fresh.",
    {.example = "replicate: { raft: { reads: lease } }\n"
                "check: [leases-disjoint]",
     .blind_spot = "stale reads that have another cause than overlapping leases; linearizable "
                   "checks the reads themselves"},
    false, {}, {.needs_audit = true, .names_cause = true});

}  // namespace

}  // namespace rejoin::sim::invariants::leases_disjoint
