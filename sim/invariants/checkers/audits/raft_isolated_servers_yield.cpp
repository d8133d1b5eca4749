// Checks that an isolated server neither keeps leading nor keeps raising its term.
#include <string>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/invariant.hpp"

namespace rejoin::sim::invariants::raft_isolated_servers_yield {

namespace {

class RaftIsolatedServersYield final : public Invariant {
 public:
  RaftIsolatedServersYield()
      : Invariant(fact_set<fact::FaultInjected, fact::FaultEnded, fact::VoteGranted>()) {}

  void before(const FactEvent& event, const World& world) override {
    const Fact& what = event.fact;
    const NodeId node = event.source.node;
    if (const auto* fault = std::get_if<fact::FaultInjected>(&what)) {
      on_fault(event, *fault, world);
    } else if (const auto* ended = std::get_if<fact::FaultEnded>(&what)) {
      others_.erase(ended->label);
      if (const auto over = isolated_.extract(ended->label))
        check_leader(event, over.mapped(), world);
    } else if (const auto& vote = std::get<fact::VoteGranted>(what);
               vote.group == kClusterGroup && vote.candidate == node) {
      check_candidate(event, world);
    }
  }

  [[nodiscard]] std::string why_vacuous() const override {
    return "no node was isolated for long enough";
  }

 private:
  struct Isolation {
    NodeId node{};
    MonotonicTime since{};
    std::uint32_t elections = 0;
    bool is_disturbed = false;  // another fault may have stopped its timers
  };

  void on_fault(const FactEvent& event, const fact::FaultInjected& fault, const World& world) {
    for (const auto& [label, each] : isolated_) {
      if (fault.traits.heals) check_leader(event, each, world);
    }
    if (fault.traits.heals || fault.traits.changes_address) isolated_.clear();
    if (fault.traits.isolates && fault.nodes.size() == 1 && world.system().reports_members) {
      isolated_[fault.label] = {.node = fault.nodes.front(), .since = event.at};
    } else if (fault.lasts && !fault.traits.ended_by_heal) {
      others_[fault.label] = fault.nodes;
    }
    for (auto& [label, each] : isolated_) {
      for (const auto& [other, nodes] : others_)
        each.is_disturbed |= algo::count(nodes, each.node) != 0;
    }
  }

  void check_leader(const FactEvent& event, const Isolation& over, const World& world) {
    if (event.at - over.since < 4 * aftermath().election + 2s) return;
    count_judgement();
    if (!world.node(over.node).leader) return;
    report(event,
           {.node = over.node,
            .says = to_name(over.node) +
                    " still considered itself the leader, although it had been isolated since " +
                    to_seconds_text(over.since),
            .evidence = Evidence().add_summary(event.at, over.node).in_group(kClusterGroup).lines(),
            .code = "still-leading",
            .fields = Details().add("isolated", over.since).take(),
            .excuse = world.voters().is_alone(over.node) ? &excuse::kSoleVoter
                      : over.is_disturbed                ? &excuse::kDelayed
                                                         : nullptr});
  }

  void check_candidate(const FactEvent& event, const World& world) {
    // Messages that were in flight, and a transfer of leadership, can each start one.
    constexpr std::uint32_t kElectionsMax = 4;
    for (auto& [label, each] : isolated_) {
      if (each.node != event.source.node) continue;
      count_judgement();
      if (++each.elections <= kElectionsMax) continue;
      report(
          event,
          {.node = each.node,
           .says = to_name(each.node) + " has raised its term " +
                   count_text(each.elections, "time") + " since it was isolated at " +
                   to_seconds_text(each.since),
           .evidence = Evidence().add_summary(event.at, each.node).in_group(kClusterGroup).lines(),
           .code = "term-inflated",
           .fields = Details().add("isolated", each.since).take(),
           .excuse = world.voters().is_alone(each.node) ? &excuse::kSoleVoter : nullptr});
    }
  }

  TreeMap<std::string, Isolation> isolated_;          // by the label of the fault
  TreeMap<std::string, std::vector<NodeId>> others_;  // likewise
};

[[maybe_unused]] const bool registered = register_invariant<RaftIsolatedServersYield>(
    "raft-isolated-servers-yield",
    "an isolated server neither keeps leading nor keeps raising its term",
    "Checked for the cluster's Raft group while `isolate` cuts off one node. The node may start at "
    "most four elections. If the fault lasts for four election timeouts and 2 s, and no other "
    "fault affects the node, it must not lead when the fault ends. It needs `raft.pre-vote` and "
    "`raft.check-quorum`. See the Raft dissertation, sections 6.2 and 9.6.",
    {.example = "timeline:\n"
                "  - { at: 2s, isolate: follower, for: 10s }\n"
                "check: [raft-isolated-servers-yield]",
     .blind_spot = "servers that another fault, such as `partition`, cuts off, or the partitions' "
                   "Raft groups"},
    false, {}, {.names_cause = true});

}  // namespace

}  // namespace rejoin::sim::invariants::raft_isolated_servers_yield
