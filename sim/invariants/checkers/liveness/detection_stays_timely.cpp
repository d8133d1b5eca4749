// Checks that an outage leaves nothing behind in the failure detector that delays the next verdict.
#include <optional>
#include <string>
#include <vector>

#include "model/algo.hpp"
#include "model/text/amounts.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/health_views.hpp"
#include "sim/invariants/machines.hpp"

namespace rejoin::sim::invariants::detection_stays_timely {

namespace {

class DetectionStaysTimely final : public Invariant {
 public:
  DetectionStaysTimely()
      : Invariant(HealthViews::kFacts |
                  fact_set<fact::ProcessStarted, fact::FaultInjected, fact::MembersApplied>()) {}

  void before(const FactEvent& event, const World& world) override {
    if (aftermath().machines == nullptr) return;
    if (outage_ && aftermath().machines->core().since > outage_->since) outage_.reset();
    review({event.at, event.event});
    if (!outage_ && is_any<fact::ProcessCrashed>(event.fact) && is_at_rest(event.at, world)) {
      outage_ = {.node = event.source.node, .since = event.at};
    } else if (outage_ && disturbs(event)) {
      outage_.reset();
    }
    if (is_any<fact::ProcessStarted, fact::ProcessCrashed, fact::ProcessHalted>(event.fact))
      changed_ = event.at;
    (void)views_.absorb(event.at, event.source.node, event.fact, world);
  }

  void after(const FactEvent& event, const World& world) override {
    if (!outage_) return;
    const fact::MemberInfo* const member = member_named(outage_->node, world);
    if (member != nullptr && views_.entry_of(world.leader(), *member).health != fact::Health::down)
      return;
    outage_->detected_after = event.at - outage_->since;
    first_ ? count_judgement() : void(first_ = outage_);
    outage_.reset();
  }

  void at_end(const World& /*world*/, MonotonicTime at, std::uint64_t event) override {
    if (outage_ && aftermath().machines->core().since <= outage_->since) review({at, event});
  }

  [[nodiscard]] std::string why_vacuous() const override {
    return "the leader did not detect two crashes in an otherwise healthy cluster";
  }

 private:
  struct Outage {
    NodeId node;
    MonotonicTime since;
    Duration detected_after{};
  };

  // The fault that has crashed the node is reported at the same instant. Later faults count only if
  // they restart the bounds.
  [[nodiscard]] bool disturbs(const FactEvent& event) const {
    if (const auto* const fault = std::get_if<fact::FaultInjected>(&event.fact)) {
      return event.at == outage_->since &&
             (!fault->traits.ended_by_start || fault->nodes != std::vector{outage_->node});
    }
    return is_any<fact::ProcessStarted, fact::ProcessCrashed, fact::ProcessHalted>(event.fact);
  }

  // Otherwise suspicions from an earlier fault could make the first detection look fast.
  [[nodiscard]] bool is_at_rest(MonotonicTime now, const World& world) const {
    constexpr Duration kRest = 15s;
    const auto is_well = [&](const fact::MemberInfo& member) {
      return world.node(member.node).up && world.node(member.node).member_since + kRest <= now &&
             views_.entry_of(world.leader(), member).health == fact::Health::alive &&
             aftermath().machines->calm_since(member.node, world.leader()) <= now;
    };
    return world.members().size() >= 3 && !world.leader().is_none() && changed_ + kRest <= now &&
           !aftermath().has_faults() && algo::all_of(world.members(), is_well);
  }

  // A crash can come at any point of a round of checks, and may also need an election.
  void review(FactTime now) {
    if (!outage_ || !first_) return;
    const TimeBound election = aftermath().machines->time_to_lead(std::nullopt);
    const Schedule& schedule = *aftermath().schedule;
    const Duration bound = 2 * first_->detected_after + election.time +
                           schedule.cluster.nodes * schedule.node.membership.interval;
    if (now.at - outage_->since <= bound) return;
    count_judgement(election ? 1 : 0);
    Evidence evidence;
    evidence.add_event(first_->since, first_->node, "crashes")
        .add_event(first_->since + first_->detected_after, first_->node, "is declared down")
        .add_event(outage_->since, outage_->node, "crashes");
    report(now.at, now.event,
           {.says = "the leader had not declared " + to_name(outage_->node) + " down " +
                    rounded_duration(now.at - outage_->since) + " after its crash at " +
                    to_seconds_text(outage_->since) + ", but the crash of " +
                    to_name(first_->node) + " at " + to_seconds_text(first_->since) +
                    " was detected in " + rounded_duration(first_->detected_after),
            .evidence = evidence.lines(),
            .code = "slower-than-first",
            .fields = Details()
                          .add("member", outage_->node)
                          .add("since", outage_->since)
                          .add("within", MonotonicTime(bound))
                          .take(),
            .excuse = election.excuse});
    outage_.reset();
  }

  HealthViews views_;
  std::optional<Outage> first_;
  std::optional<Outage> outage_;  // It has not been detected yet.
  MonotonicTime changed_{};       // A process last started or stopped then.
};

[[maybe_unused]] const bool registered = register_invariant<DetectionStaysTimely>(
    "detection-stays-timely", "a later crash is detected about as quickly as the first",
    "Checked for each crash in a cluster of at least three healthy members, in which no process "
    "has started or stopped for 15 seconds. The leader must declare the node down within twice the "
    "time that the first such crash took, plus an election and one `membership.interval` for each "
    "node. Another fault that could delay the detection ends the comparison for that crash. Unlike "
    "failover-is-timely, it needs "
    "no time limit from the detector.",
    {.example = "timeline:\n"
                "  - { at: 20s, crash: node-3, for: 30s }\n"
                "  - { at: 80s, crash: node-3, for: 1m }\n"
                "check: [detection-stays-timely]",
     .blind_spot = "a detector that is always slow, or outages other than crashes"},
    true);

}  // namespace

}  // namespace rejoin::sim::invariants::detection_stays_timely
