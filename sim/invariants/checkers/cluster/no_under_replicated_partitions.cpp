#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/world/stopped_followers.hpp"

namespace rejoin::sim::invariants::no_under_replicated_partitions {

namespace {

// From the moment at which a leader may make a map until all have heard of it.
constexpr Duration kMapTime = 500ms;
// Staged rebalancing that makes no new map for this long is stuck.
constexpr Duration kMoveTime = 10min;

class NoUnderReplicatedPartitions final : public Invariant {
 public:
  explicit NoUnderReplicatedPartitions(const Params& params)
      : Invariant(fact_set<fact::MembersApplied, fact::MapApplied, fact::BecameLeader,
                           fact::Committed, fact::RebalanceRefused, fact::RepairStarted,
                           fact::RepairFailed, fact::FaultInjected>()),
        skips_stranded_(params.get<bool>("skip_stranded")) {}

  void after(const FactEvent& event, const World& world) override {
    if (stopped_.note(event.source.node, event.fact)) return;
    if (const auto* const step = std::get_if<fact::FaultInjected>(&event.fact)) {
      for (const NodeId node : step->nodes) {
        if (step->traits.adds_member) leaving_.erase(node);
        if (step->traits.removes_member) leaving_.insert(node);
      }
    } else if (std::holds_alternative<fact::RebalanceRefused>(event.fact)) {
      refused_ = true;
    } else if (const auto* leader = std::get_if<fact::BecameLeader>(&event.fact)) {
      if (leader->group == kClusterGroup) changed_ = event.at;
    } else if (const auto* committed = std::get_if<fact::Committed>(&event.fact)) {
      if (committed->group != kClusterGroup || committed->term <= settled_) return;
      if (event.source.node != world.leader()) return;
      if (committed->term != world.node(event.source.node).leader_term) return;
      settled_ = committed->term;
      changed_ = event.at;
    } else if (!std::ranges::equal(members_, world.members(), {}, &fact::MemberInfo::node,
                                   &fact::MemberInfo::node) ||
               epoch_ != world.map().epoch) {
      // What a process that has started replays is nothing new.
      members_ = world.members();
      epoch_ = world.map().epoch;
      changed_ = event.at;
      refused_ = false;
    }
  }

  [[nodiscard]] MonotonicTime waits_until(const World& world) const override {
    return world.map().moves.empty() ? MonotonicTime{} : changed_ + kMoveTime;
  }

  void at_end(const World& world, MonotonicTime at, std::uint64_t event) override {
    lacked_ = obstacle(world, at);
    if (!lacked_.empty()) return;
    const std::size_t members = members_with_data(world);
    const std::size_t wanted = std::min<std::size_t>(world.copies_wanted(), members);
    std::size_t lacking = 0;
    PartitionId worst;
    std::size_t fewest = wanted;
    for (std::uint32_t p = 0; p < world.partition_count(); ++p) {
      if (skips_stranded_ && is_stranded(world, PartitionId(p))) continue;
      count_judgement();
      const std::size_t owners = member_owners(world, PartitionId(p)).size();
      if (owners >= wanted) continue;
      ++lacking;
      if (owners >= fewest) continue;
      fewest = owners;
      worst = PartitionId(p);
    }
    lacked_ = "every partition was waiting for its owners";
    if (lacking != 0) tell(world, at, event, {lacking, wanted}, worst);
  }

  [[nodiscard]] bool needs_leader() const override { return true; }
  [[nodiscard]] std::string why_vacuous() const override { return lacked_; }

 private:
  struct Shortage {
    std::size_t partitions = 0;
    std::size_t wanted = 0;
  };

  [[nodiscard]] std::size_t members_with_data(const World& world) const {
    std::size_t members = world.members().size();
    // A member that is on its way out has been given no partitions on purpose.
    TreeSet<NodeId> empty = leaving_;
    empty.insert(aftermath().without_data.begin(), aftermath().without_data.end());
    for (const NodeId node : empty) members -= world.node(node).member ? 1U : 0U;
    return members;
  }

  static std::vector<NodeId> member_owners(const World& world, PartitionId partition) {
    std::vector<NodeId> out;
    for (const NodeId owner : world.map().owners_of(partition)) {
      if (world.node(owner).member) out.push_back(owner);
    }
    return out;
  }

  [[nodiscard]] bool is_stranded(const World& world, PartitionId partition) const {
    const auto is_out = [&](NodeId id) {
      return (!world.node(id).member && !world.node(id).up) || stopped_.contains(id, partition);
    };
    // A staged move waits for a dead member, which may be its source or its target.
    const auto is_dead = [&world](const auto& member) { return !world.node(member.node).up; };
    const bool has_stages =
        !world.map().changed.empty() || world.has_primaries() || aftermath().stages_moves;
    if (has_stages && algo::any_of(world.members(), is_dead) &&
        member_owners(world, partition).size() < world.copies_wanted())
      return true;
    // A primary that waits for a majority keeps dead replicas in its set, and needs them to change
    // it.
    const fact::InSyncChanged* const set = world.leadership_of(partition);
    if (set != nullptr && !set->in_sync.empty() &&
        2 * algo::count_if(set->in_sync, is_out) >= std::ssize(set->in_sync))
      return true;
    // A Raft group needs its voters, even one that the map has given up.
    const Voters* const voters = world.logs().voters_of(partition);
    if (voters != nullptr &&
        !voters->has_majority([&](NodeId id) { return !id.is_none() && !is_out(id); }))
      return true;
    auto out = algo::count_if(world.map().owners_of(partition), is_out);
    // Without a leader, writes still need a quorum of the owners from before the move.
    const Move* const move = world.map().move_of(partition);
    if (move != nullptr && move->is_switched && !move->from.is_none() && !world.has_primaries())
      out += is_out(move->from) ? 1 : 0;
    return std::cmp_greater_equal(2 * out, world.copies_wanted()) ||
           (out != 0 && world.has_primaries() && !world.is_led(partition));
  }

  // Why nobody could be asked for a map, or may still be making one; empty when nothing is.
  [[nodiscard]] std::string obstacle(const World& world, MonotonicTime at) const {
    const NodeId leader = world.leader();
    if (leader.is_none()) return "there was no leader at the end to move partitions";
    const auto& members = world.members();
    const auto within_reach = algo::count_if(
        members, [&](const auto& m) { return world.node(m.node).up && can_talk(leader, m.node); });
    if (static_cast<std::size_t>(within_reach) * 2 <= members.size()) {
      return "the leader could not reach a majority of the members after all faults had ended";
    }
    if (settled_ != world.node(leader).leader_term) {
      return "the leader had committed nothing in its term, and could not change the map";
    }
    // Its word excuses nothing where there are members enough.
    if (refused_ && members_with_data(world) < world.copies_wanted()) {
      return "the leader refused to spread the partitions over so few members";
    }
    if (at - changed_ < aftermath().rebalance_delay + kMapTime) {
      return "members, leader or owners had changed just before the end";
    }
    return {};
  }

  void tell(const World& world, MonotonicTime at, std::uint64_t event, const Shortage& shortage,
            PartitionId worst) {
    std::vector<NodeId> members;
    for (const fact::MemberInfo& member : world.members()) members.push_back(member.node);
    const std::vector<NodeId> owners = member_owners(world, worst);
    const std::string have = owners.empty() ? "no member" : list_text(owners) + " alone";
    Evidence evidence;
    evidence.add_event(changed_, "the cluster", "last changes its members, leader or owners")
        .add_event(at, "the members", "are " + list_text(members))
        .add_event(at, "the map",
                   "of epoch " + std::to_string(world.map().epoch.value) + " gives " +
                       to_name(worst) + " to " + list_text(world.map().owners_of(worst)));
    report(at, event,
           {.says = "at the end " + count_text(shortage.partitions, "partition") + " of " +
                    std::to_string(world.partition_count()) +
                    (shortage.partitions == 1 ? " belongs" : " belong") + " to fewer than " +
                    std::to_string(shortage.wanted) + " members, although there are " +
                    std::to_string(members.size()) + ": " + to_name(worst) + " to " + have,
            .evidence = evidence.lines(),
            .code = "too-few-owners",
            .fields = Details()
                          .add("partitions", shortage.partitions)
                          .add("wanted", shortage.wanted)
                          .add("members", members)
                          .add("partition", worst.value)
                          .add("owners", owners)
                          .take()});
  }

  bool skips_stranded_;
  std::vector<fact::MemberInfo> members_;  // the newest
  Epoch epoch_;
  Term settled_;          // the last in which a leader has committed: only then may it make a map
  bool refused_ = false;  // to make a map for them
  MonotonicTime changed_{};
  std::string lacked_ = "the run did not finish";
  StoppedFollowers stopped_;
  TreeSet<NodeId> leaving_;
};

[[maybe_unused]] const bool registered = register_invariant<NoUnderReplicatedPartitions>(
    "no-under-replicated-partitions",
    "at the end, every partition has enough owners, and all of them are members",
    "Checked at the end of the run, for each partition. Its owners in the newest map must include "
    "`cluster.replication` members, or all members if there are fewer. Members count whether they "
    "are up or down. The check is skipped if the leader could not change the map: it could not "
    "reach a majority, had committed nothing in its term, or had too few members under `shortage: "
    "refuse`. It is also skipped if the members, the leader or the map changed within "
    "`rebalance-delay` plus half a second of the end. The recovery phase continues while "
    "staged rebalancing makes progress.",
    {.example = "timeline:\n"
                "  - { crash: node-3 }\n"
                "check: [no-under-replicated-partitions]",
     .blind_spot = "whether the owners are up or hold any data; durable-copies checks the data"},
    true,
    {param_spec("skip_stranded", ParamType::flag, "false",
                "skip a partition that may have to wait for owners that are down and out of the "
                "cluster: they are half of its owners or more, or it has no leader. A staged move "
                "may also wait for a member that is down")});

}  // namespace

}  // namespace rejoin::sim::invariants::no_under_replicated_partitions
