#include <utility>

#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/health_views.hpp"

namespace rejoin::sim::invariants::departed_stay_departed {

namespace {

class DepartedStayDeparted final : public Invariant {
 public:
  DepartedStayDeparted() : Invariant(HealthViews::kFacts | fact_set<fact::MemberRemoved>()) {}

  void after(const FactEvent& event, const World& world) override {
    const NodeId observer = event.source.node;
    if (const auto* removed = std::get_if<fact::MemberRemoved>(&event.fact)) {
      count_judgement();
      removed_[observer][removed->node] = {removed->incarnation, event.at};
      return;
    }
    // A new process replays the log, and may not have reached the removal yet.
    if (is_any<fact::ProcessCrashed, fact::ProcessHalted>(event.fact)) removed_.erase(observer);
    const auto change = views_.absorb(event.at, observer, event.fact, world);
    const auto* const changed = std::get_if<fact::HealthChanged>(&event.fact);
    if (changed == nullptr || changed->target == observer) return;
    const std::string target = to_name(changed->target);
    if (changed->health == fact::Health::down) return count_judgement();
    if (const auto all = removed_.find(observer); all != removed_.end()) {
      const auto gone = all->second.find(changed->target);
      if (gone != all->second.end() && changed->incarnation <= gone->second.first) {
        return fail(event, gone->second.second, "applied the removal of " + target,
                    "removed-returns");
      }
    }
    if (!change || change->before.health != fact::Health::down) return;
    if (world.node(changed->target).up || changed->version > change->before.version) return;
    fail(event, change->before.since, "declared " + target + " down", "dead-returns",
         ", whose process is dead,");
  }

  [[nodiscard]] std::string why_vacuous() const override {
    return "no member was removed, or declared down by gossip";
  }

 private:
  void fail(const FactEvent& event, MonotonicTime departed, const std::string& what,
            std::string code, const char* aside = "") {
    const auto& changed = std::get<fact::HealthChanged>(event.fact);
    const std::string observer = to_name(event.source.node);
    const std::string health(to_name(changed.health));
    Evidence evidence;
    evidence.add_event(departed, event.source.node, what)
        .add_event(event.at, event.source.node,
                   "considers it " + health + ", at version " + std::to_string(changed.version));
    report(event,
           {.node = event.source.node,
            .says = observer + " " + what + aside + " at " + to_seconds_text(departed) +
                    ", but old gossip makes it " + health + " again",
            .evidence = evidence.lines(),
            .code = std::move(code),
            .fields = Details().add("member", changed.target).add("departed", departed).take()});
  }

  HealthViews views_;
  // By observer and member: the last incarnation whose removal this process applied, and when.
  TreeMap<NodeId, TreeMap<NodeId, std::pair<Incarnation, MonotonicTime>>> removed_;
};

[[maybe_unused]] const bool registered = register_invariant<DepartedStayDeparted>(
    "departed-stay-departed",
    "gossip does not bring back a member that is dead or has been removed",
    "Checked whenever a member's view changes. An incarnation whose removal the member has applied "
    "must not reappear in its view. A dead member that it has declared down must stay down, unless "
    "a newer sign of life arrives that was sent before the death.",
    {.example = "membership: { detector: swim }\n"
                "timeline:\n"
                "  - { at: 2s, crash: node-3 }\n"
                "  - { when: { removed: node-3 } }\n"
                "check: [departed-stay-departed]",
     .blind_spot = "a dead member that is never declared down; dead-nodes-detected checks that"});

}  // namespace

}  // namespace rejoin::sim::invariants::departed_stay_departed
