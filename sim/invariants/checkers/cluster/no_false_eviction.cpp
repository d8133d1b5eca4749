#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"

namespace rejoin::sim::invariants::no_false_eviction {

namespace {

class NoFalseEviction final : public Invariant {
 public:
  explicit NoFalseEviction(const Params& params)
      : Invariant(fact_set<fact::MemberRemoved, fact::EntryAppended, fact::FaultInjected,
                           fact::FaultEnded, fact::ProcessStarted, fact::DiskWiped>()),
        grace_(params.get<Duration>("grace")) {}

  void before(const FactEvent& event, const World& world) override {
    if (const auto* appended = std::get_if<fact::EntryAppended>(&event.fact)) {
      if (appended->group == kClusterGroup && !appended->voters.empty()) {
        proposed_[appended->index] = event.at;
      }
    } else if (const auto* injected = std::get_if<fact::FaultInjected>(&event.fact)) {
      if (injected->traits.is_harmless || injected->traits.heals) return;
      if (injected->traits.removes_member) {
        for (const NodeId node : injected->nodes)
          wiped_.emplace(node, world.node(node).incarnation);
        return;
      }
      faults_.push_back({*injected, event.at, injected->lasts ? kForever : event.at});
    } else if (const auto* ended = std::get_if<fact::FaultEnded>(&event.fact)) {
      for (Fault& each : faults_) {
        if (each.fact.label == ended->label) each.until = event.at;
      }
    } else if (is_any<fact::DiskWiped>(event.fact)) {
      wiped_.emplace(event.source.node, world.node(event.source.node).incarnation);
    } else if (is_any<fact::ProcessStarted>(event.fact)) {
      // A crash lasts until its step is ended, even if another step has restarted the node.
      for (Fault& each : faults_) {
        if (!each.fact.traits.ended_by_start || each.until != kForever) continue;
        std::erase(each.fact.nodes, event.source.node);
      }
    } else {
      check(event, std::get<fact::MemberRemoved>(event.fact), world);
    }
  }

  void at_end(const World& world, MonotonicTime /*at*/, std::uint64_t /*event*/) override {
    for (const fact::MemberInfo& member : world.members())
      count_judgement(world.node(member.node).up ? 1 : 0);
  }

  [[nodiscard]] std::string why_vacuous() const override { return "no member was running"; }

 private:
  struct Fault {
    fact::FaultInjected fact;
    MonotonicTime from;
    MonotonicTime until;
  };

  void check(const FactEvent& event, const fact::MemberRemoved& removed, const World& world) {
    if (!seen_.emplace(removed.node, removed.incarnation).second) return;
    count_judgement();
    // The leader decided when it appended the entry, which may have been committed much later.
    const auto entry = proposed_.find(world.node(event.source.node).applied);
    const MonotonicTime decided = entry == proposed_.end() ? event.at : entry->second;
    const MonotonicTime since = decided - std::min(grace_, decided.time_since_epoch());
    const ShadowNode& node = world.node(removed.node);
    if (!node.up || node.incarnation != removed.incarnation) return;
    if (node.started > since || node.member_since > since + (since == MonotonicTime{} ? 1s : 0s))
      return;
    if (wiped_.contains({removed.node, removed.incarnation})) return;
    if (was_impaired(removed.node, since, world)) return;
    Evidence evidence;
    evidence.add_event(node.started, removed.node, "starts, and keeps running")
        .add_event(decided, "the leader", "proposes to remove it")
        .add_event(event.at, event.source.node, "applies the removal");
    report(event, {.node = removed.node,
                   .says = to_name(removed.node) + " was removed at " + to_seconds_text(event.at) +
                           ", although it was running and no fault had impaired it since " +
                           to_seconds_text(since),
                   .evidence = evidence.lines(),
                   .code = "healthy-member-removed",
                   .fields = Details().add("member", removed.node).add("decided", decided).take()});
  }

  // By a fault of its own, or by faults on its links to half of the other running members.
  [[nodiscard]] bool was_impaired(NodeId node, MonotonicTime since, const World& world) const {
    TreeSet<NodeId> peers;
    for (const Fault& each : faults_) {
      if (each.until < since) continue;
      const bool is_named = algo::count(each.fact.nodes, node) != 0;
      if (!each.fact.peers) {
        if (is_named) return true;
        peers.insert(each.fact.nodes.begin(), each.fact.nodes.end());
        continue;
      }
      const std::vector<NodeId>& others = *each.fact.peers;
      if (is_named) peers.insert(others.begin(), others.end());
      if (algo::count(others, node) != 0)
        peers.insert(each.fact.nodes.begin(), each.fact.nodes.end());
    }
    std::size_t others = 0;
    std::size_t impaired = 0;
    for (const fact::MemberInfo& member : world.members()) {
      if (member.node == node || !world.node(member.node).up) continue;
      ++others;
      impaired += peers.count(member.node);
    }
    return impaired != 0 && 2 * impaired >= others;
  }

  Duration grace_;
  std::vector<Fault> faults_;
  TreeMap<LogIndex, MonotonicTime> proposed_;      // changes of the configuration
  TreeSet<std::pair<NodeId, Incarnation>> wiped_;  // or sent away by an operator
  TreeSet<std::pair<NodeId, Incarnation>> seen_;   // removals
};

[[maybe_unused]] const bool registered = register_invariant<NoFalseEviction>(
    "no-false-eviction", "a healthy member is not removed",
    "Checked at each removal. A member is healthy if, for `grace` before the leader's decision, it "
    "was running, no fault targeted it, and faults impaired its links to fewer than half of the "
    "other running members. Faults that name no hosts, such as `partition`, impair all of them. "
    "`duplicate` and the scenario's own `network.loss` excuse nothing. A member that an operator "
    "takes out with `leave` or `remove` is not checked.",
    {.example = "timeline:\n"
                "  - { at: 2s, isolate: follower, for: 10s }\n"
                "check:\n"
                "  - no-false-eviction: { grace: 30s }",
     .blind_spot = "a healthy member that is suspected or declared down, but not removed"},
    false,
    {param_spec("grace", ParamType::duration, "1m",
                "how long a fault or a restart excuses a removal")});

}  // namespace

}  // namespace rejoin::sim::invariants::no_false_eviction
