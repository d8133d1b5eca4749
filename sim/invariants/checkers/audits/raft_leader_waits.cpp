// Checks that a leader commits an entry of its own term first, and changes one configuration at a
// time.

#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/invariant.hpp"
#include "sim/invariants/raft_shadow.hpp"

namespace rejoin::sim::invariants::raft_leader_waits {

namespace {

class RaftLeaderWaits final : public Invariant {
 public:
  RaftLeaderWaits()
      : Invariant(fact_set<fact::BecameLeader, fact::EntryAppended, fact::Committed>()) {}

  void after(const FactEvent& event, const World& /*world*/) override {
    const NodeId node = event.source.node;
    if (const auto* won = std::get_if<fact::BecameLeader>(&event.fact)) {
      tenures_[{node, won->group}] = {.term = won->term};
    } else if (const auto* entry = std::get_if<fact::EntryAppended>(&event.fact)) {
      on_appended(event, *entry, tenures_[{node, entry->group}]);
    } else if (const auto& commit = std::get<fact::Committed>(event.fact);
               !commit.holders.empty()) {
      count_judgement();
      Tenure& tenure = tenures_[{node, commit.group}];
      tenure.committed = commit.index;
      if (commit.index < tenure.first)
        fail(event, commit.group, "old-term-committed",
             "committed entry " + std::to_string(commit.index.value) +
                 " of an earlier term by counting its copies");
    }
  }

  [[nodiscard]] std::string why_vacuous() const override { return "no leader committed anything"; }

 private:
  struct Tenure {
    Term term{};
    LogIndex first{};
    LogIndex committed{};
    LogIndex last_change{};
  };

  void on_appended(const FactEvent& event, const fact::EntryAppended& entry, Tenure& tenure) {
    if (entry.term != tenure.term) return;
    if (tenure.first.is_none()) tenure.first = entry.index;
    if (entry.voters.empty()) return;
    count_judgement();
    const std::string changed = "changed the configuration in entry " +
                                std::to_string(entry.index.value) + " before it had committed ";
    if (tenure.committed < tenure.first) {
      fail(event, entry.group, "change-before-commit", changed + "an entry of its own term");
    } else if (tenure.committed < tenure.last_change) {
      fail(event, entry.group, "changes-overlap", changed + "the previous change");
    }
    tenure.last_change = entry.index;
  }

  void fail(const FactEvent& event, GroupId group, const char* code, const std::string& did) {
    const NodeId node = event.source.node;
    report(event, {.node = node,
                   .says = "the leader " + to_name(node) + " " + did + group_suffix(group),
                   .evidence = Evidence().add_summary(event.at, node).in_group(group).lines(),
                   .code = code,
                   .fields = Details().add("group", group.value).take()});
  }

  TreeMap<std::pair<NodeId, GroupId>, Tenure> tenures_;
};

[[maybe_unused]] const bool registered = register_invariant<RaftLeaderWaits>(
    "raft-leader-waits",
    "a leader commits an entry of its own term first, and changes one configuration at a time",
    "Checked whenever a leader commits entries or appends a configuration. Breaking these rules "
    "does harm only after further, rare changes of leader, so this finds such a bug much sooner "
    "than the other invariants. See the Raft paper, section 5.4.2, and the dissertation, section "
    "4.1.",
    {.example = "timeline:\n"
                "  - { at: 2s, crash: leader, for: 10s }\n"
                "check: [raft-leader-waits]",
     .blind_spot = "whether a majority has the committed entries; "
                   "raft-acknowledged-entries-survive checks that"},
    false, {}, {.names_cause = true});

}  // namespace

}  // namespace rejoin::sim::invariants::raft_leader_waits
