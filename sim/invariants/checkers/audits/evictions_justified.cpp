// Checks the verdicts of failure detectors, and the evictions that follow, against their settings.
#include <algorithm>
#include <optional>

#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/machines.hpp"

namespace rejoin::sim::invariants::evictions_justified {

namespace {

class EvictionsJustified final : public Invariant {
 public:
  EvictionsJustified()
      : Invariant(fact_set<fact::HealthChecked, fact::HealthChanged, fact::EvictionProposed,
                           fact::BecameLeader, fact::MemberRemoved, fact::ProcessStarted>()) {}

  void after(const FactEvent& event, const World& world) override {
    if (aftermath().machines == nullptr) return;
    View& view = views_[event.source.node];
    const Fact& what = event.fact;
    if (const auto* checked = std::get_if<fact::HealthChecked>(&what)) {
      check_verdict(event, *checked, view.members[checked->target]);
    } else if (const auto* changed = std::get_if<fact::HealthChanged>(&what)) {
      view.members[changed->target].set_down(changed->health == fact::Health::down, event.at);
    } else if (const auto* eviction = std::get_if<fact::EvictionProposed>(&what)) {
      check_eviction(event, eviction->node, view, world);
    } else if (const auto* removed = std::get_if<fact::MemberRemoved>(&what)) {
      view.members.erase(removed->node);
    } else if (const auto* won = std::get_if<fact::BecameLeader>(&what)) {
      if (won->group != kClusterGroup) return;
      view.elected = event.at;
      if (aftermath().machines->failure_limit() != 0 && !options().every_member_checks)
        view.members.clear();
    } else {
      view = {};
    }
  }

  [[nodiscard]] std::string why_vacuous() const override {
    return "no member was checked or evicted";
  }

 private:
  struct Member {
    std::uint32_t failures = 0;  // in a row
    std::optional<MonotonicTime> down_since;

    void set_down(bool is_down, MonotonicTime at) {
      down_since = is_down ? std::optional(down_since.value_or(at)) : std::nullopt;
    }
  };
  struct View {
    TreeMap<NodeId, Member> members;
    MonotonicTime elected{};
  };

  [[nodiscard]] const MembershipOptions& options() const {
    return aftermath().schedule->node.membership;
  }

  void check_verdict(const FactEvent& event, const fact::HealthChecked& check, Member& member) {
    member.failures = check.healthy ? 0 : member.failures + 1;
    member.set_down(check.is_down, event.at);
    const std::uint32_t limit = aftermath().machines->failure_limit();
    if (limit == 0) return;
    count_judgement();
    if (check.failures <= member.failures && (!check.is_down || member.failures >= limit)) return;
    fail(event, check.target, "failures-miscounted",
         (check.is_down ? "declared " + to_name(check.target) + " down"
                        : "counted " + count_text(check.failures, "failure") + " of " +
                              to_name(check.target)) +
             " after " + count_text(member.failures, "failed check") + " in a row");
  }

  void check_eviction(const FactEvent& event, NodeId node, View& view, const World& world) {
    count_judgement();
    const std::string did = "proposed to evict " + to_name(node);
    const std::optional<MonotonicTime> since = view.members[node].down_since;
    if (!since) return fail(event, node, "not-down", did + ", which it did not consider down");
    const MonotonicTime from = std::max(*since, view.elected);
    // The leader measures the time with its own clock, which a fault may have sped up.
    const ClockLedger::Errors clocks =
        world.clocks().errors({.nodes = aftermath().schedule->cluster.nodes}, {from, event.at});
    const Duration waited = event.at - from;
    const Duration gain =
        (waited / 1'000'000 + 1ns) * std::max<std::int64_t>(clocks.fastest_ppm, 0);
    if (waited + gain + 1us >= options().remove_after) return;
    fail(event, node, "too-early",
         did + " after " + to_seconds_text(MonotonicTime(waited)) +
             ", which is less than `membership.remove-after`");
  }

  void fail(const FactEvent& event, NodeId member, const char* code, const std::string& did) {
    const NodeId node = event.source.node;
    report(event, {.node = node,
                   .says = to_name(node) + " " + did,
                   .evidence = Evidence().add_event(event.at, node, did).lines(),
                   .code = code,
                   .fields = Details().add("member", member).take()});
  }

  TreeMap<NodeId, View> views_;
};

[[maybe_unused]] const bool registered = register_invariant<EvictionsJustified>(
    "evictions-justified",
    "a member is declared down and evicted only as its failure detector's settings allow",
    "Checked at each health check and each proposed eviction. The `heartbeat` detector may count "
    "only failures in a row, and needs `membership.failures` of them. With any detector, the "
    "leader must have considered the member down for `membership.remove-after` since its election.",
    {.example = "timeline:\n"
                "  - { at: 2s, crash: node-3, for: 1m }\n"
                "check: [evictions-justified]",
     .blind_spot = "whether the member really was unhealthy; no-false-eviction checks that"},
    false, {}, {.needs_audit = true, .names_cause = true});

}  // namespace

}  // namespace rejoin::sim::invariants::evictions_justified
