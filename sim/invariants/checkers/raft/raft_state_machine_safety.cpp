
#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/raft_shadow.hpp"

namespace rejoin::sim::invariants::raft_state_machine_safety {

namespace {

class RaftStateMachineSafety final : public Invariant {
 public:
  RaftStateMachineSafety()
      : Invariant(fact_set<fact::EntryApplied, fact::SnapshotInstalled, fact::ProcessStarted,
                           fact::ProcessCrashed, fact::ProcessHalted>(),
                  true) {}

  void after(const FactEvent& event, const World& /*world*/) override {
    const NodeId node = event.source.node;
    if (const auto* applied = std::get_if<fact::EntryApplied>(&event.fact)) {
      judge(event, *applied);
    } else if (const auto* snapshot = std::get_if<fact::SnapshotInstalled>(&event.fact)) {
      last_[{node, event.source.twin}][snapshot->group] = {snapshot->index, event.at};
    } else {
      last_.erase({node, event.source.twin});
    }
  }

  [[nodiscard]] std::string why_vacuous() const override { return "no server applied an entry"; }

 private:
  struct Applied {
    Term term;
    std::uint64_t digest = 0;
    NodeId node;
    MonotonicTime at{};
  };
  struct Position {
    LogIndex index;
    MonotonicTime at{};
  };

  void judge(const FactEvent& event, const fact::EntryApplied& fact) {
    count_judgement();
    const NodeId node = event.source.node;
    const std::string index = std::to_string(fact.index.value);
    const std::string term = std::to_string(fact.term.value);
    const auto [at, is_first] = applied_.try_emplace(
        {fact.group, fact.index}, Applied{fact.term, fact.digest, node, event.at});
    const Applied& first = at->second;
    if ((first.term != fact.term || first.digest != fact.digest) && is_new(node, {})) {
      const std::string first_term = std::to_string(first.term.value);
      Evidence evidence;
      evidence.add_event(first.at, first.node, "applies " + index + " of term " + first_term)
          .add_event(event.at, node, "applies another entry " + index + ", of term " + term);
      report(event,
             {.node = node,
              .says = to_name(first.node) + " and " + to_name(node) +
                      " applied different entries at index " + index + ": " +
                      (first.term == fact.term ? "both of term " + term + ", with different content"
                                               : "of term " + first_term + " and of term " + term) +
                      group_suffix(fact.group),
              .evidence = evidence.in_group(fact.group).lines(),
              .code = "different-entries",
              .fields = Details()
                            .add("index", index)
                            .add("term", term)
                            .add("other_node", first.node)
                            .add("other_term", first_term)
                            .take()});
    }
    Position& last = last_[{node, event.source.twin}][fact.group];
    if (fact.index <= last.index && is_new(node, {})) {
      Evidence evidence;
      evidence.add_event(last.at, node, "has applied up to " + std::to_string(last.index.value))
          .add_event(event.at, node, "applies entry " + index);
      report(
          event,
          {.node = node,
           .says = to_name(node) + " applied entry " + index +
                   " although its state already included entry " +
                   std::to_string(last.index.value) + group_suffix(fact.group),
           .evidence = evidence.in_group(fact.group).lines(),
           .code = "out-of-order",
           .fields = Details().add("index", index).add("applied_index", last.index.value).take()});
    }
    last = {fact.index, event.at};
  }

  TreeMap<std::pair<GroupId, LogIndex>, Applied> applied_;
  // In this life, by node and whether it is a twin.
  TreeMap<std::pair<NodeId, bool>, TreeMap<GroupId, Position>> last_;
};

[[maybe_unused]] const bool registered = register_invariant<RaftStateMachineSafety>(
    "raft-state-machine-safety", "all servers apply the same entries, in order",
    "Checked whenever an entry is applied. No other server may have applied a different entry at "
    "that index, and this server must not have applied that index or a later one since it started. "
    "See State Machine Safety in the Raft paper, figure 3.",
    {.example = "timeline:\n"
                "  - { at: 2s, crash: leader, for: 10s }\n"
                "check: [raft-state-machine-safety]",
     .blind_spot = "servers that compute different states from the same entries; "
                   "replica-states-match checks that"});

}  // namespace

}  // namespace rejoin::sim::invariants::raft_state_machine_safety
