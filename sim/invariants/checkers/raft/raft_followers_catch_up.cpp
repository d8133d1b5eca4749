#include <algorithm>
#include <deque>

#include "model/algo.hpp"
#include "sim/invariants/evidence.hpp"

namespace rejoin::sim::invariants::raft_followers_catch_up {

namespace {

// Many heartbeats and round trips: who takes longer for what was committed is not slow but stuck.
constexpr Duration kCatchUpTime = 5s;

class RaftFollowersCatchUp final : public Invariant {
 public:
  RaftFollowersCatchUp()
      : Invariant(fact_set<fact::Committed, fact::FaultInjected, fact::FaultEnded>()) {}

  void before(const FactEvent& event, const World& /*world*/) override {
    const auto* committed = std::get_if<fact::Committed>(&event.fact);
    if (committed == nullptr) {
      disturbed_ = event.at;
    } else if (committed->group == kClusterGroup && committed->index > newest()) {
      recent_.push_back({committed->index, event.at});
      while (recent_.size() > 1 && event.at - recent_[1].at >= kCatchUpTime) recent_.pop_front();
    }
  }

  void at_end(const World& world, MonotonicTime at, std::uint64_t event) override {
    const NodeId leader = world.leader();
    if (leader.is_none()) {
      lacked_ = "there was no leader at the end";
      return;
    }
    for (const fact::MemberInfo& member : world.members()) {
      const ShadowNode& node = world.node(member.node);
      if (member.node == leader || !node.up || !can_talk(leader, member.node)) continue;
      if (node.applied >= world.node(leader).applied) {
        count_judgement();
        continue;
      }
      // The leader sends nothing to a member whose removal it has appended.
      if (!world.voters().has_majority([&world](NodeId id) { return world.node(id).up; })) {
        lacked_ = "no majority of the leader's voters was up at the end";
        continue;
      }
      // It may still be on its way.
      const MonotonicTime since = std::max({behind_since(node.applied), node.started, disturbed_});
      if (at - since < kCatchUpTime) {
        lacked_ =
            "the run ended before the followers had had " + to_text(kCatchUpTime) + " to catch up";
        continue;
      }
      count_judgement();
      tell(at, event, world, node, since);
    }
  }

  [[nodiscard]] bool needs_leader() const override { return true; }
  [[nodiscard]] std::string why_vacuous() const override { return lacked_; }

 private:
  struct Commit {
    LogIndex index;
    MonotonicTime at{};
  };

  [[nodiscard]] LogIndex newest() const {
    return recent_.empty() ? LogIndex() : recent_.back().index;
  }

  // When what comes after `applied` was committed, or, of what is older than our patience, later.
  [[nodiscard]] MonotonicTime behind_since(LogIndex applied) const {
    const auto next =
        algo::find_if(recent_, [&](const Commit& each) { return each.index > applied; });
    return next == recent_.end() ? MonotonicTime{} : next->at;
  }

  void tell(MonotonicTime at, std::uint64_t event, const World& world, const ShadowNode& node,
            MonotonicTime since) {
    const NodeId leader = world.leader();
    const std::string committed = std::to_string(world.node(leader).applied.value);
    const std::string applied = std::to_string(node.applied.value);
    Evidence evidence;
    evidence.add_event(since, node.node, "is up and can reach " + to_name(leader))
        .add_event(at, leader, "leads, and has committed the log up to entry " + committed)
        .add_event(at, node.node, "has applied the log up to entry " + applied);
    report(at, event,
           {.node = node.node,
            .says = "at the end " + to_name(node.node) +
                    ", a live member, has applied the log only up to entry " + applied +
                    ", although " + to_name(leader) +
                    ", which leads and can reach it, has committed entry " + committed,
            .evidence = evidence.in_group(kClusterGroup).lines(),
            .code = "behind",
            .fields = Details()
                          .add("applied_index", applied)
                          .add("committed_index", committed)
                          .add("leader", leader)
                          .take()});
  }

  std::deque<Commit> recent_;  // the last that our patience is over for, and those after it
  MonotonicTime disturbed_{};  // by a fault, or the end of one
  std::string lacked_ =
      "no follower was up and reachable from the leader after all faults had ended";
};

[[maybe_unused]] const bool registered = register_invariant<RaftFollowersCatchUp>(
    "raft-followers-catch-up",
    "at the end, every member that the leader can reach has applied the committed entries",
    "Checked at the end of the run, after all faults have ended, for each follower that is a "
    "member, is up and can exchange messages with the leader. It must have applied the cluster log "
    "up to the leader's commit index. Entries committed in the last 5 s may still be missing, and "
    "a member that started or was cut off in the last 5 s may lack any entry. The check is skipped "
    "if faults last until the end of the run.",
    {.example = "timeline:\n"
                "  - { at: 2s, isolate: follower, for: 10s }\n"
                "check: [raft-followers-catch-up]",
     .blind_spot = "followers that lag during the run, or the logs of the partitions' Raft groups"},
    true);

}  // namespace

}  // namespace rejoin::sim::invariants::raft_followers_catch_up
