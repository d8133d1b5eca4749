#include <algorithm>

#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"

namespace rejoin::sim::invariants::membership_agrees {

namespace {

class MembershipAgrees final : public Invariant {
 public:
  MembershipAgrees()
      : Invariant(fact_set<fact::MembersApplied, fact::ProcessStarted, fact::ProcessCrashed,
                           fact::ProcessHalted>()) {}

  void after(const FactEvent& event, const World& /*world*/) override {
    if (const auto* applied = std::get_if<fact::MembersApplied>(&event.fact)) {
      Applied& last = applied_[event.source.node] = {event.at, applied->members};
      lists_.share(last.members);
    } else {
      applied_.erase(event.source.node);  // a process knows what it has applied itself
    }
  }

  void at_end(const World& world, MonotonicTime at, std::uint64_t event) override {
    std::vector<NodeId> live;
    for (const auto& [id, node] : world.nodes()) {
      if (node.up && node.member) live.push_back(id);
    }
    if (live.size() < 2) return;
    const std::vector<fact::MemberInfo>& newest = world.members();
    // Only a leader can tell a node, after its restart, which entries of its log are committed.
    const bool can_elect =
        world.voters().has_majority([&world](NodeId id) { return world.node(id).up; });
    for (const NodeId node : live) {
      const auto found = applied_.find(node);
      const bool agrees = found != applied_.end() && *found->second.members == newest;
      if (!agrees && !can_elect && world.voters().lost_majority().empty()) continue;
      count_judgement();
      if (agrees) continue;
      Evidence evidence;
      evidence.add_event(at, "the newest member list", text_of(newest));
      std::string says = "at the end " + to_name(node) + ", a live member, ";
      if (found == applied_.end()) {
        says += "has not applied a member list";
        evidence.add_event(at, node, "has applied none since it started");
      } else {
        says += "lists " + text_of(*found->second.members) + " as members";
        evidence.add_event(found->second.at, node, "applies " + text_of(*found->second.members));
      }
      says += ", but the newest list is " + text_of(newest);
      Details details;
      details.add("expected", text_of(newest));
      if (found != applied_.end()) details.add("members", text_of(*found->second.members));
      report(at, event,
             {.node = node,
              .says = std::move(says),
              .evidence = evidence.lines(),
              .code = found == applied_.end() ? "no-members" : "other-members",
              .fields = details.take()});
    }
  }

  [[nodiscard]] bool needs_leader() const override { return true; }
  [[nodiscard]] std::string why_vacuous() const override {
    return "fewer than two members were up at the end";
  }

 private:
  struct Applied {
    MonotonicTime at{};
    Shared<std::vector<fact::MemberInfo>> members{};
  };

  static std::string text_of(const std::vector<fact::MemberInfo>& members) {
    std::vector<std::string> items;
    for (const fact::MemberInfo& member : members) {
      items.push_back(to_name(member.node) + " (incarnation " +
                      std::to_string(member.incarnation.value) + ")");
    }
    return items.empty() ? "nobody" : list_text(items);
  }

  TreeMap<NodeId, Applied> applied_;  // by this life of the node
  Commons lists_;
};

[[maybe_unused]] const bool registered = register_invariant<MembershipAgrees>(
    "membership-agrees", "at the end, every live member has applied the same member list",
    "Checked at the end of the run if at least two members are up. While a majority of the voters "
    "runs, each of them must have applied "
    "the member list with the highest log index: the same nodes, incarnations and addresses. A "
    "member that has not applied any list since it started violates this invariant. Nodes that are "
    "not members are not checked.",
    {.example = "timeline:\n"
                "  - { at: 2s, crash: leader, for: 10s }\n"
                "check: [membership-agrees]",
     .blind_spot =
         "lists that differed only during the run, or a dead node that every list still contains"},
    true);

}  // namespace

}  // namespace rejoin::sim::invariants::membership_agrees
