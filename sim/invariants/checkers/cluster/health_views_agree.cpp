#include <algorithm>

#include "sim/invariants/health_views.hpp"

namespace rejoin::sim::invariants::health_views_agree {

namespace {

class HealthViewsAgree final : public ViewsSettle {
 public:
  explicit HealthViewsAgree(const Params& params) : ViewsSettle(params, 1min) {}

  [[nodiscard]] std::string why_vacuous() const override {
    return "no failure detector was running at the end, or the faults did not end";
  }

 private:
  [[nodiscard]] std::optional<Disagreement> find(const std::vector<NodeId>& observers,
                                                 const World& world) const override {
    for (const NodeId observer : observers) {
      for (const auto& [node, entry] : views().view_of(observer)) {
        const fact::MemberInfo* const member = member_named(node, world);
        if (member == nullptr || member->incarnation != entry.incarnation) continue;
        // A single health check may be lost at any time.
        if (!views().is_distributed() && entry.health == fact::Health::suspect) continue;
        const std::string opinion =
            "considers " + to_name(node) + " " + std::string(to_name(entry.health));
        if (!world.node(node).up) {
          const NodeId other = observers.front();
          if (views().entry_of(other, *member).health == entry.health) continue;
          return Disagreement{observer, *member, opinion + ", but " + to_name(other) + " does not",
                              "views-differ"};
        }
        const bool takes_part =
            !views().is_distributed() || std::ranges::binary_search(observers, node);
        if (!takes_part || !can_talk(observer, node)) continue;
        return Disagreement{observer, *member, opinion + ", although it is running and reachable",
                            "still-doubted"};
      }
    }
    return first_view_unshared(observers, world);
  }

  // A member that is alive in a view has no entry there, so the loop above cannot see it.
  [[nodiscard]] std::optional<Disagreement> first_view_unshared(
      const std::vector<NodeId>& observers, const World& world) const {
    for (const auto& [node, entry] : views().view_of(observers.front())) {
      const fact::MemberInfo* const member = member_named(node, world);
      if (member == nullptr || member->incarnation != entry.incarnation || world.node(node).up)
        continue;
      for (const NodeId observer : observers) {
        if (views().entry_of(observer, *member).health != fact::Health::alive) continue;
        return Disagreement{observer, *member,
                            "considers " + to_name(node) + " alive, but " +
                                to_name(observers.front()) + " does not",
                            "views-differ"};
      }
    }
    return std::nullopt;
  }

  [[nodiscard]] std::uint64_t cases(const World& world) const override {
    return views().is_used() ? checked_observers(world).size() : 0;
  }
};

[[maybe_unused]] const bool registered = register_invariant<HealthViewsAgree>(
    "health-views-agree", "after the faults have ended, all members agree on who is alive",
    "Checked in the recovery phase. Every running member must be alive in every view, and a dead "
    "member must have the same "
    "health in all of them. With health checks, only the leader has a view. The recovery phase "
    "continues for a minute after the last start, and then until the views agree. They must not "
    "differ for longer than `within`. `membership-agrees` checks "
    "the member lists. "
    "While no majority of the voters runs, a node with an outdated member list is not checked.",
    {.example = "membership: { detector: swim }\n"
                "timeline:\n"
                "  - { crash: node-3 }\n"
                "check:\n"
                "  - health-views-agree: { within: 2m }",
     .blind_spot = "disagreement while the faults last"},
    true, ViewsSettle::params());

}  // namespace

}  // namespace rejoin::sim::invariants::health_views_agree
