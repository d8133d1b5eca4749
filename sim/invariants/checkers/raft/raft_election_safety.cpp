#include <tuple>

#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/raft_shadow.hpp"

namespace rejoin::sim::invariants::raft_election_safety {

namespace {

std::string server_text(NodeId node, Incarnation incarnation) {
  if (incarnation.is_none()) return to_name(node);
  return to_name(node) + " (incarnation " + std::to_string(incarnation.value) + ")";
}

class RaftElectionSafety final : public Invariant {
 public:
  RaftElectionSafety()
      : Invariant(fact_set<fact::BecameLeader, fact::VoteGranted, fact::LogRecovered,
                           fact::PartitionDropped>(),
                  true) {}

  void after(const FactEvent& event, const World& /*world*/) override {
    if (const auto* leader = std::get_if<fact::BecameLeader>(&event.fact)) {
      judge(event, *leader);
      for (const fact::RaftServer& voter : leader->voters)
        judge_counted(event, *leader, voter.node);
    } else if (const auto* vote = std::get_if<fact::VoteGranted>(&event.fact)) {
      judge(event, *vote);
    } else if (const auto* recovered = std::get_if<fact::LogRecovered>(&event.fact)) {
      recovered_.insert({recovered->group, recovered->term, event.source.node, recovered->vote});
    } else if (const auto* dropped = std::get_if<fact::PartitionDropped>(&event.fact)) {
      ++removals_[{group_of_partition(dropped->partition), event.source.node}];
    }
  }

  [[nodiscard]] std::string why_vacuous() const override { return "no server voted"; }

 private:
  struct Leader {
    NodeId node;
    Incarnation incarnation;
    MonotonicTime at{};
    bool twin = false;           // another process with its name
    std::uint32_t removals = 0;  // of a vote: the voter's earlier replicas of the group
  };

  void judge(const FactEvent& event, const fact::BecameLeader& fact) {
    count_judgement();
    const Leader now{event.source.node, event.source.incarnation, event.at, event.source.twin};
    const auto [at, is_first] = leaders_.try_emplace({fact.group, fact.term}, now);
    const Leader& first = at->second;
    if (is_first || (first.node == now.node && first.incarnation == now.incarnation &&
                     first.twin == now.twin)) {
      return;
    }
    if (!is_new(now.node, {})) return;
    const std::string term = std::to_string(fact.term.value);
    Evidence evidence;
    evidence.add_event(first.at, first.node, "becomes leader of term " + term)
        .add_event(now.at, now.node, "becomes leader of term " + term);
    report(event,
           {.node = now.node,
            .says = "term " + term +
                    " has two leaders: " + server_text(first.node, first.incarnation) + " since " +
                    to_seconds_text(first.at) + " and " + server_text(now.node, now.incarnation) +
                    " since " + to_seconds_text(now.at) + group_suffix(fact.group),
            .evidence = evidence.in_group(fact.group).lines(),
            .code = "two-leaders",
            .fields = Details().add("term", term).add("other_node", first.node).take()});
  }

  void judge(const FactEvent& event, const fact::VoteGranted& fact) {
    count_judgement();
    const NodeId voter = event.source.node;
    const Leader candidate{fact.candidate, fact.incarnation, event.at, false,
                           removals_[{fact.group, voter}]};
    const auto [at, is_first] =
        votes_.try_emplace({fact.group, fact.term, voter, event.source.incarnation}, candidate);
    Leader& first = at->second;
    if (first.removals != candidate.removals) first = candidate;
    if (is_first || (first.node == candidate.node && first.incarnation == candidate.incarnation)) {
      return;
    }
    if (!is_new(voter, {})) return;
    const std::string term = std::to_string(fact.term.value);
    const std::string first_name = server_text(first.node, first.incarnation);
    const std::string second_name = server_text(candidate.node, candidate.incarnation);
    Evidence evidence;
    evidence.add_event(first.at, voter, "votes for " + first_name + " in term " + term)
        .add_event(event.at, voter, "votes for " + second_name + " in term " + term);
    report(event, {.node = voter,
                   .says = to_name(voter) + " voted twice in term " + term + ": for " + first_name +
                           " at " + to_seconds_text(first.at) + " and for " + second_name + " at " +
                           to_seconds_text(event.at) + group_suffix(fact.group),
                   .evidence = evidence.in_group(fact.group).lines(),
                   .code = "voted-twice",
                   .fields = Details()
                                 .add("term", term)
                                 .add("first_candidate", first.node)
                                 .add("candidate", candidate.node)
                                 .take()});
  }

  // A vote is told of when it is durable, and only then may its candidate hear of it.
  void judge_counted(const FactEvent& event, const fact::BecameLeader& won, NodeId voter) {
    // It may have read the vote back, after a crash between the disk's answer and its own.
    const NodeId candidate = event.source.node;
    if (recovered_.contains({won.group, won.term, voter, candidate})) return;
    auto vote = votes_.lower_bound({won.group, won.term, voter, Incarnation()});
    for (; vote != votes_.end(); ++vote) {
      const auto& [group, term, node, incarnation] = vote->first;
      if (group != won.group || term != won.term || node != voter) break;
      if (vote->second.node == candidate) return;
    }
    if (!is_new(voter, {})) return;
    const std::string term = "term " + std::to_string(won.term.value);
    Evidence evidence;
    evidence.add_event(event.at, candidate,
                       "becomes leader of " + term + " with the vote of " + to_name(voter) +
                           ", which is not yet durable");
    report(event,
           {.node = voter,
            .says = to_name(voter) + " sent its vote for " + to_name(candidate) + " in " + term +
                    " before the vote was durable, and " + to_name(candidate) + " won with it at " +
                    to_seconds_text(event.at) + group_suffix(won.group),
            .evidence = evidence.in_group(won.group).lines(),
            .code = "vote-before-sync",
            .fields = Details().add("term", won.term.value).add("candidate", candidate).take()});
  }

  TreeMap<std::pair<GroupId, Term>, Leader> leaders_;
  TreeMap<std::tuple<GroupId, Term, NodeId, Incarnation>, Leader> votes_;
  TreeSet<std::tuple<GroupId, Term, NodeId, NodeId>> recovered_;  // votes read from a disk
  TreeMap<std::pair<GroupId, NodeId>, std::uint32_t> removals_;
};

[[maybe_unused]] const bool registered = register_invariant<RaftElectionSafety>(
    "raft-election-safety", "a term has at most one leader, and no server votes twice in it",
    "Checked on each BecameLeader and each durable vote, per group and term. Each incarnation of a "
    "node is a separate server. The votes that elect a leader must be durable before it takes "
    "office, because a server that crashes could otherwise forget its vote and vote again. See "
    "Election Safety in the Raft paper, figures 2 and 3.",
    {.example = "timeline:\n"
                "  - { at: 2s, crash: leader, for: 10s }\n"
                "check: [raft-election-safety]",
     .blind_spot =
         "leaders of different terms that act at the same time, or terms without a leader"});

}  // namespace

}  // namespace rejoin::sim::invariants::raft_election_safety
