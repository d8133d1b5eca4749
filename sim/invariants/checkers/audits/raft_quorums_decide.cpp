// Checks each election, commit, change of voters and read against the configuration in force.
#include <vector>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/raft_shadow.hpp"

namespace rejoin::sim::invariants::raft_quorums_decide {

namespace {

class RaftQuorumsDecide final : public Invariant {
 public:
  RaftQuorumsDecide() : Invariant(RaftShadow::kInterests | fact_set<fact::OperationReturned>()) {}

  void after(const FactEvent& event, const World& world) override {
    const Fact& what = event.fact;
    if (const auto* returned = std::get_if<fact::OperationReturned>(&what))
      return check_read(event, returned->operation, world);
    if (const auto* appended = std::get_if<fact::EntryAppended>(&what)) {
      if (!appended->voters.empty()) check_change(event, *appended, world);
    } else if (const auto* recovered = std::get_if<fact::LogRecovered>(&what)) {
      std::vector<Voting>& known = groups_[recovered->group].configurations;
      if (known.empty() && !recovered->voters.empty())
        known.push_back({.halves = {nodes_of(recovered->voters)}, .is_committed = true});
    } else if (const auto* applied = std::get_if<fact::EntryApplied>(&what)) {
      for (Voting& each : groups_[applied->group].configurations)
        each.is_committed |= each.index == applied->index && each.term == applied->term;
    } else if (const auto* won = std::get_if<fact::BecameLeader>(&what)) {
      check_quorum(event, won->group, won->voters, {"election", won->term.value}, world);
    } else if (const auto* committed = std::get_if<fact::Committed>(&what)) {
      check_quorum(event, committed->group, committed->holders, {"commit", committed->index.value},
                   world);
      if (!committed->holders.empty())
        groups_[committed->group].first_commits.try_emplace(committed->term, event.at);
    }
    logs_.absorb(event);
  }

  [[nodiscard]] std::string why_vacuous() const override { return "no leader was elected"; }

 private:
  using Nodes = std::vector<NodeId>;
  struct Voting {
    LogIndex index{};
    Term term{};
    std::vector<Nodes> halves{};  // one, or the outgoing and the incoming voters
    bool is_committed = false;
  };
  struct Group {
    std::vector<Voting> configurations;
    TreeMap<Term, MonotonicTime> first_commits;
  };
  struct Decision {
    std::string kind;
    std::uint64_t number = 0;  // the term or the index
  };

  static Nodes nodes_of(const std::vector<fact::RaftServer>& servers) {
    Nodes out;
    for (const fact::RaftServer& each : servers) out.push_back(each.node);
    return out;
  }
  static std::size_t common(const Nodes& a, const Nodes& b) {
    return static_cast<std::size_t>(
        algo::count_if(a, [&b](NodeId node) { return algo::count(b, node) != 0; }));
  }
  // The configurations that a twin appends are in no log that this checker knows.
  static const Excuse* excuse_in(const World& world) {
    const auto had_twin = [&world](const auto& each) {
      return world.ledger().had_twin_since(each.first, {});
    };
    return algo::any_of(world.nodes(), had_twin) ? &excuse::kTwin : nullptr;
  }

  // Dissertation 4.1: the last one in the server's log. Null if a crash has made that unknown.
  const Voting* in_force(GroupId group, NodeId node) {
    const ShadowServer* const server = logs_.find(group, node);
    if (server == nullptr) return nullptr;
    const Voting* latest = nullptr;
    for (const Voting& each : groups_[group].configurations) {
      if (each.index > server->log.last()) continue;
      const bool is_compacted = each.index <= server->log.base();
      const std::optional<Term> term = server->log.term_at(each.index);
      if (!is_compacted && !term) return nullptr;
      if ((is_compacted ? each.is_committed : term == each.term) &&
          (latest == nullptr || each.index > latest->index))
        latest = &each;
    }
    return latest;
  }

  // Raft 5.2, 5.3 and 6: a joint configuration needs a majority of each half.
  void check_quorum(const FactEvent& event, GroupId group,
                    const std::vector<fact::RaftServer>& servers, const Decision& decision,
                    const World& world) {
    const NodeId leader = event.source.node;
    const Voting* const voting = servers.empty() ? nullptr : in_force(group, leader);
    if (voting == nullptr) return;
    count_judgement();
    const Nodes counted = nodes_of(servers);
    for (const Nodes& half : voting->halves) {
      if (2 * common(counted, half) > half.size()) continue;
      const std::string did = (decision.kind == "commit" ? "committed entry " : "won term ") +
                              std::to_string(decision.number) + " with " + list_text(counted);
      report(event,
             {.node = leader,
              .says = to_name(leader) + " " + did + ", which is no majority of " + list_text(half) +
                      group_suffix(group),
              .evidence = Evidence().add_event(event.at, leader, did).in_group(group).lines(),
              .code = decision.kind + "-without-quorum",
              .fields = Details()
                            .add("counted", counted)
                            .add("voters", half)
                            .add(decision.kind == "election" ? "term" : "index", decision.number)
                            .take(),
              .excuse = excuse_in(world)});
    }
  }

  // Dissertation 4.1 and 4.3: every quorum of a configuration meets every quorum of the next.
  void check_change(const FactEvent& event, const fact::EntryAppended& entry, const World& world) {
    Voting next{entry.index, entry.term, {nodes_of(entry.voters)}};
    if (!entry.outgoing.empty()) next.halves = {entry.outgoing, entry.incoming};
    const NodeId leader = event.source.node;
    if (const Voting* const last = in_force(entry.group, leader)) {
      count_judgement();
      bool overlaps = false;
      for (const Nodes& a : last->halves) {
        for (const Nodes& b : next.halves)
          overlaps |= (a.size() / 2 + 1) + (b.size() / 2 + 1) > a.size() + b.size() - common(a, b);
      }
      const std::string did = "changed the voters from " + list_text(last->halves.back()) + " to " +
                              list_text(next.halves.back());
      if (!overlaps) {
        report(
            event,
            {.node = leader,
             .says = to_name(leader) + " " + did + ", whose majorities need not overlap" +
                     group_suffix(entry.group),
             .evidence = Evidence().add_event(event.at, leader, did).in_group(entry.group).lines(),
             .code = "disjoint-quorums",
             .fields = Details().add("index", entry.index.value).take(),
             .excuse = excuse_in(world)});
      }
    }
    groups_[entry.group].configurations.push_back(std::move(next));
  }

  // Dissertation 6.4. Such an answer is wrong even if nobody has written the key since.
  void check_read(const FactEvent& event, const Operation& read, const World& world) {
    if (!aftermath().logs_first || !is_answered_read(read) || read.direct) return;
    const GroupId group = group_of_partition(world.partition_of_key(read.key));
    const NodeId node = read.served_by;
    const ShadowServer* const server = logs_.find(group, node);
    if (server == nullptr || !server->leads) return;
    count_judgement();
    const auto& commits = groups_[group].first_commits;
    const auto later = commits.upper_bound(server->leads_term);
    if (later == commits.end() || later->second >= read.invoked) return;
    report(event,
           {.node = node,
            .key = read.key,
            .says = to_name(node) + " answered " + read_text(read) + " as the leader of term " +
                    std::to_string(server->leads_term.value) +
                    ", although a later leader had committed before the read began",
            .evidence = Evidence()
                            .add_event(later->second, "term " + std::to_string(later->first.value),
                                       "commits its first entry")
                            .add(read)
                            .in_group(group)
                            .lines(),
            .code = "read-without-quorum",
            .fields = Details().read(read).take(),
            .premise = "linearizable"});
  }

  RaftShadow logs_;
  TreeMap<GroupId, Group> groups_;
};

[[maybe_unused]] const bool registered = register_invariant<RaftQuorumsDecide>(
    "raft-quorums-decide", "a Raft leader is elected, commits and reads only with a quorum",
    "Checked at each election and commit. The servers that the leader counted must be a majority "
    "of the last configuration in its log, and of both halves of a joint one. The majorities of a "
    "new configuration must overlap with those of the one before. A leader may not answer a read "
    "that began after a later leader had committed.",
    {.example = "replicate: { raft: { changes: joint } }\n"
                "check: [raft-quorums-decide]",
     .blind_spot = "whether the counted servers really had voted or synced; raft-election-safety "
                   "and raft-acknowledged-entries-survive check that"},
    false, {}, {.names_cause = true});

}  // namespace

}  // namespace rejoin::sim::invariants::raft_quorums_decide
