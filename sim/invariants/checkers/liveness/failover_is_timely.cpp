// Checks that a healthy majority elects its leaders, and finds its silent members, within a bound.
#include <algorithm>
#include <optional>
#include <string>
#include <tuple>
#include <utility>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/health_views.hpp"
#include "sim/invariants/machines.hpp"

namespace rejoin::sim::invariants::failover_is_timely {

namespace {

class FailoverIsTimely final : public Invariant {
 public:
  FailoverIsTimely()
      : Invariant(fact_set<fact::BecameLeader, fact::LostLeadership, fact::BecamePrimary,
                           fact::HealthChecked, fact::HealthChanged, fact::OperationInvoked,
                           fact::OperationAbandoned, fact::ProcessCrashed, fact::ProcessHalted>()) {
  }

  void before(const FactEvent& event, const World& world) override {
    // A leader that stops has already left the core, which does not show that yet.
    if (!is_any<fact::ProcessCrashed, fact::ProcessHalted>(event.fact))
      review({event.at, event.event}, world);
    (void)views_.absorb(event.at, event.source.node, event.fact, world);
    if (const auto* const primary = std::get_if<fact::BecamePrimary>(&event.fact))
      leaderless_.erase(primary->partition);
    const auto* const won = std::get_if<fact::BecameLeader>(&event.fact);
    if (won != nullptr && won->group == kClusterGroup) elected_ = event.at;
  }

  void at_end(const World& world, MonotonicTime at, std::uint64_t event) override {
    review({at, event}, world);
  }

  [[nodiscard]] std::string why_vacuous() const override {
    return "no node was out of action while a majority was healthy";
  }

 private:
  struct Lack {
    const char* code;
    std::string message;
    MonotonicTime since;
    NodeId member{};
    std::optional<PartitionId> partition{};
  };

  void require(FactTime now, const Lack& lack, TimeBound bound) {
    const HealthyCore& core = aftermath().machines->core();
    const MonotonicTime since = std::max(lack.since, core.since);
    if (now.at - since <= bound.time) return;
    if (!bound && !excused_lacks_.emplace(since, lack.member, lack.partition).second) return;
    count_judgement(bound ? 1 : 0);
    std::string message =
        lack.message + " from " + to_seconds_text(since) + " to " + to_seconds_text(now.at);
    Evidence evidence;
    evidence.add_summary(now.at, lack.member);
    if (!core.nodes.empty()) {
      message += ", although " + list_text(core.nodes) + " stayed healthy";
      evidence.add_event(core.since, list_text(core.nodes), "run and reach each other from now on")
          .with_peers(core.nodes);
    }
    Details details;
    if (!lack.member.is_none()) details.add("member", lack.member);
    if (lack.partition) details.add("partition", lack.partition->value);
    report(now.at, now.event,
           {.says = message + ", and the timeouts allow " + rejoin::to_text(bound.time),
            .evidence = evidence.lines(),
            .code = lack.code,
            .fields = details.add("healthy", core.nodes)
                          .add("since", since)
                          .add("within", MonotonicTime(bound.time))
                          .take(),
            .excuse = bound.excuse});
  }

  void review(FactTime now, const World& world) {
    const Machines* const machines = aftermath().machines;
    if (machines == nullptr) return;
    const HealthyCore& core = machines->core();
    if (core.nodes.empty() && !world.leader().is_none()) {
      led_ = now.at;
      return;
    }
    const auto is_healthy = [&core](NodeId node) {
      return std::ranges::binary_search(core.nodes, node);
    };
    if (core.has_outsider && core.since != MonotonicTime{} && is_healthy(world.leader()) &&
        machines->time_to_lead(std::nullopt))
      count_judgement();
    const NodeId leader = world.leader();
    if (!is_healthy(leader))
      return require(now, {"no-leader", "the cluster had no leader", led_},
                     machines->time_to_lead(std::nullopt));
    led_ = now.at;
    // The other bounds are long, and a review of all partitions is not cheap.
    if (now.at < next_review_) return;
    next_review_ = now.at + 500ms;
    for (const fact::MemberInfo& member : world.members()) {
      if (is_healthy(member.node) || views_.entry_of(leader, member).health == fact::Health::down)
        continue;
      require(now,
              {"undetected", "the leader did not declare " + to_name(member.node) + " down",
               std::max(elected_, world.node(member.node).member_since), member.node},
              machines->time_to_detect());
    }
    for (PartitionId p(0); world.has_primaries() && p.value < world.partition_count();
         p = p.next()) {
      // A node that the cluster has evicted goes on leading its Raft groups.
      const NodeId primary = world.primary_of(p);
      const auto is_linked = [&](NodeId node) {
        return !aftermath().is_cut(primary, node) && !aftermath().is_cut(node, primary);
      };
      const bool is_led =
          world.is_led(p) && (is_healthy(primary) ||
                              (world.logs().voters_of(p) != nullptr &&
                               !world.node(primary).member && algo::all_of(core.nodes, is_linked)));
      if (is_led) {
        leaderless_.erase(p);
        continue;
      }
      // The time starts again when an excuse begins or ceases to apply.
      const TimeBound bound = machines->time_to_lead(p);
      auto& [since, excuse] = leaderless_.try_emplace(p, now.at, bound.excuse).first->second;
      if (std::exchange(excuse, bound.excuse) != bound.excuse) since = now.at;
      require(now, {"no-primary", to_name(p) + " had no leader", since, {}, p}, bound);
    }
  }

  HealthViews views_;
  MonotonicTime led_{};  // when the cluster was last seen with a leader
  MonotonicTime elected_{};
  MonotonicTime next_review_{};
  TreeMap<PartitionId, std::pair<MonotonicTime, const Excuse*>> leaderless_;  // since when
  // Each is counted once.
  TreeSet<std::tuple<MonotonicTime, NodeId, std::optional<PartitionId>>> excused_lacks_;
};

[[maybe_unused]] const bool registered = register_invariant<FailoverIsTimely>(
    "failover-is-timely",
    "a healthy majority elects its leaders, and declares silent members down, within their "
    "timeouts",
    "Checked while a majority is healthy, as for majority-serves. The cluster needs a leader among "
    "those nodes within 12 rounds of election. That leader must declare the other members down "
    "within the time that the failure detector's settings imply. Each partition that can elect a "
    "leader among those nodes must do so within the sum of the timeouts that this takes.",
    {.example = "timeline:\n"
                "  - { at: 2s, crash: leader, for: 1m }\n"
                "check: [failover-is-timely]",
     .blind_spot =
         "a failover that is slower than usual but within the bound, or one under a gray failure"},
    true);

}  // namespace

}  // namespace rejoin::sim::invariants::failover_is_timely
