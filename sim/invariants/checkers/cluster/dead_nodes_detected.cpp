#include "sim/invariants/health_views.hpp"

namespace rejoin::sim::invariants::dead_nodes_detected {

namespace {

class DeadNodesDetected final : public ViewsSettle {
 public:
  using ViewsSettle::ViewsSettle;

  [[nodiscard]] std::string why_vacuous() const override {
    return "no node was down at the end, no view was left, or the faults did not end";
  }

 private:
  [[nodiscard]] std::optional<Disagreement> find(const std::vector<NodeId>& observers,
                                                 const World& world) const override {
    for (const fact::MemberInfo& member : world.members()) {
      if (world.node(member.node).up) continue;
      for (const NodeId observer : observers) {
        if (views().entry_of(observer, member).health == fact::Health::down) continue;
        return Disagreement{
            observer, member,
            "has not declared " + to_name(member.node) + " down, whose process is dead",
            "undetected"};
      }
    }
    return std::nullopt;
  }

  // One that has been removed was detected.
  [[nodiscard]] std::uint64_t cases(const World& world) const override {
    std::uint64_t dead = 0;
    for (const auto& [id, node] : world.nodes())
      dead += !node.up && (node.starts != 0 || node.member) ? 1U : 0U;
    return dead;
  }
};

[[maybe_unused]] const bool registered = register_invariant<DeadNodesDetected>(
    "dead-nodes-detected",
    "at the end, every member whose process is dead has been declared down or removed",
    "Checked in the recovery phase. If the failure detector runs on every member, each running "
    "member must have declared it "
    "down. Otherwise the leader must have. The recovery phase continues until that is so, or until "
    "`within` has passed. "
    "While no majority of the voters runs, a node with an outdated member list is not checked.",
    {.example = "timeline:\n"
                "  - { at: 2s, crash: node-3 }\n"
                "  - { when: { removed: node-3 } }\n"
                "check:\n"
                "  - dead-nodes-detected: { within: 1m }",
     .blind_spot =
         "live nodes that are wrongly declared down; the metric false_positives counts those"},
    true, ViewsSettle::params());

}  // namespace

}  // namespace rejoin::sim::invariants::dead_nodes_detected
