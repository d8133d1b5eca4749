#include <optional>
#include <utility>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"

namespace rejoin::sim::invariants::owner_change_synced {

namespace {

class OwnerChangeSynced final : public Invariant {
 public:
  OwnerChangeSynced()
      : Invariant(fact_set<fact::MapApplied, fact::MembersApplied, fact::ProcessStarted,
                           fact::DiskWiped, fact::DiskRestored, fact::RepairStarted,
                           fact::RepairCompleted, fact::GateOpened>()) {}

  void before(const FactEvent& event, const World& world) override {
    const NodeId node = event.source.node;
    if (const auto* applied = std::get_if<fact::MapApplied>(&event.fact)) {
      if (applied->map != nullptr) apply(event, node, applied->map);
    } else if (const auto* members = std::get_if<fact::MembersApplied>(&event.fact)) {
      apply(event, node, members->members);
    } else if (std::holds_alternative<fact::ProcessStarted>(event.fact)) {
      come_back(event, node);
      for (auto& [place, holding] : holdings_) holding.follows &= place.first != node;
    } else if (const auto* wiped = std::get_if<fact::DiskWiped>(&event.fact)) {
      if (wiped->part != "data") nodes_[node].map = nullptr;
    } else if (is_any<fact::DiskRestored>(event.fact)) {
      nodes_[node].map = nullptr;
    } else if (const auto* started = std::get_if<fact::RepairStarted>(&event.fact)) {
      if (!started->claims) return;
      Holding& holding = holdings_[{node, started->partition}];
      holding.mechanism = started->mechanism;
      holding.started_after = holding.reasons;
      holding.started = event.at;
    } else if (const auto* opened = std::get_if<fact::GateOpened>(&event.fact)) {
      if (world.has_primaries()) holdings_[{node, opened->partition}].follows = true;
    } else if (const auto* completed = std::get_if<fact::RepairCompleted>(&event.fact)) {
      if (completed->claims) complete(event, world, completed->partition);
    }
  }

  // A node that is down now, or no member, is not asked; it is when it is back.
  void at_end(const World& world, MonotonicTime at, std::uint64_t event) override {
    for (const auto& [place, holding] : holdings_) {
      if (!holding.gained) continue;
      const auto& [node, partition] = place;
      const ShadowNode& shadow = world.node(node);
      if (!shadow.up || !shadow.member || !world.map().owns(node, partition)) continue;
      count_judgement();
      if (holding.follows || !is_new(node, {})) continue;
      const std::string epoch = std::to_string(holding.gained->epoch.value);
      Evidence evidence;
      evidence.add_event(holding.gained->at, node,
                         "applies the map of epoch " + epoch + ", in which " + to_name(partition) +
                             " is assigned to it");
      report(at, event,
             {.node = node,
              .says = to_name(node) + " gained " + to_name(partition) + " at " +
                      to_seconds_text(holding.gained->at) + " by the map of epoch " + epoch +
                      ", but has not completed a full repair of it that began after that",
              .evidence = evidence.lines(),
              .code = "not-repaired",
              .fields = Details()
                            .add("partition", partition.value)
                            .add("epoch", epoch)
                            .add("gained", holding.gained->at)
                            .take()});
    }
  }

  [[nodiscard]] bool needs_leader() const override { return true; }
  [[nodiscard]] std::string why_vacuous() const override {
    return "no repair was completed, and no node gained a partition";
  }

 private:
  struct Gain {
    Epoch epoch;
    MonotonicTime at{};
  };
  struct Holding {
    std::optional<Gain> gained;  // not repaired since
    bool follows = false;       // it has caught up with a leader, which comes before it is an owner
    std::uint64_t reasons = 0;  // to repair it
    MonotonicTime last_reason{};
    std::string mechanism;                       // of the repair under way, or the last
    std::uint64_t started_after = 0;             // how many reasons there were when it began
    MonotonicTime started{};                     // when it was seen to
    TreeMap<std::string, std::uint64_t> served;  // by mechanism, reasons until its last repair
  };
  struct Node {
    std::shared_ptr<const PartitionMap> map;
    std::optional<Incarnation> incarnation;
  };

  void apply(const FactEvent& event, NodeId node, const std::shared_ptr<const PartitionMap>& map) {
    // A process that has started may replay what an earlier one had applied.
    auto before = nodes_[node].map;
    if (before != nullptr && map->epoch <= before->epoch) return;
    nodes_[node].map = map;
    if (founding_ == Epoch{}) founding_ = map->epoch;
    if (before == nullptr) {
      if (map->epoch == founding_) return;
      // It has joined a cluster that had maps before, and knew none.
      auto none = std::make_shared<PartitionMap>();
      none->owners.resize(map->partition_count());
      before = none;
    }
    if (before->partition_count() != map->partition_count()) return;
    for (std::uint32_t p = 0; p < map->partition_count(); ++p) {
      const PartitionId partition(p);
      if (before->owners_of(partition) == map->owners_of(partition)) continue;
      Holding& holding = holdings_[{node, partition}];
      if (!map->owns(node, partition)) {
        holding.gained.reset();
        continue;
      }
      add_reason(event, holding);
      if (!before->owns(node, partition)) holding.gained = {map->epoch, event.at};
    }
  }

  void apply(const FactEvent& event, NodeId node, const std::vector<fact::MemberInfo>& members) {
    const auto own =
        algo::find_if(members, [node](const fact::MemberInfo& m) { return m.node == node; });
    std::optional<Incarnation> now;
    if (own != members.end()) now = own->incarnation;
    if (std::exchange(nodes_[node].incarnation, now) != now) come_back(event, node);
  }

  void come_back(const FactEvent& event, NodeId node) {
    for (auto& [place, holding] : holdings_) {
      if (place.first == node) add_reason(event, holding);
    }
  }

  static void add_reason(const FactEvent& event, Holding& holding) {
    ++holding.reasons;
    holding.last_reason = event.at;
  }

  void complete(const FactEvent& event, const World& world, PartitionId partition) {
    const NodeId node = event.source.node;
    Holding& holding = holdings_[{node, partition}];
    count_judgement();
    if (holding.gained && holding.started >= holding.gained->at) holding.gained.reset();
    if (world.has_primaries()) return;
    const auto [served, is_first] = holding.served.try_emplace(holding.mechanism);
    const std::uint64_t before = std::exchange(served->second, holding.started_after);
    // The first repair of a node's life has its return as a reason, whoever told of that.
    if (is_first || before < holding.started_after || !is_new(node, {})) return;
    Evidence evidence;
    evidence
        .add_event(holding.last_reason, node, "last has a reason to repair " + to_name(partition))
        .add_event(holding.started, node, "repairs it with " + holding.mechanism + " once more")
        .add_event(event.at, node, "completes that repair");
    report(event,
           {.node = node,
            .says = to_name(node) + " has repaired " + to_name(partition) + " by " +
                    holding.mechanism + " twice, although nothing has changed for it since " +
                    to_seconds_text(holding.last_reason) + ", before the first repair",
            .evidence = evidence.lines(),
            .code = "repaired-twice",
            .fields = Details()
                          .add("partition", partition.value)
                          .add("mechanism", holding.mechanism)
                          .add("unchanged_since", holding.last_reason)
                          .take()});
  }

  TreeMap<NodeId, Node> nodes_;
  Epoch founding_;  // of the first map of all
  TreeMap<std::pair<NodeId, PartitionId>, Holding> holdings_;
};

[[maybe_unused]] const bool registered = register_invariant<OwnerChangeSynced>(
    "owner-change-synced", "each change of owners is followed by exactly one completed repair",
    "Checked whenever a repair reports a partition as fully repaired. Since the previous full "
    "repair by the same mechanism on that node, the partition's owners must have changed, or the "
    "node must have restarted or been readmitted. Also checked at the end of the run: each live "
    "member that still owns a partition that it gained must have completed a repair that began "
    "after the gain, regardless of leader changes and restarts. Any map after a node's first can "
    "give it a partition in this sense, and so can the first if the cluster had earlier maps. "
    "Periodic passes report no full repair and are not checked. A mechanism that never repairs "
    "violates this invariant. A follower of a partition's leader may catch up any number of times, "
    "and before the gain.",
    {.example = "versions: hlc\n"
                "sync: rejoin-sync\n"
                "timeline:\n"
                "  - { crash: node-3 }\n"
                "  - { write: key-1 }\n"
                "  - { after: 1m, restart: node-3 }\n"
                "  - { after: 30s, read: { key: key-1, via: node-3, direct: true } }\n"
                "check: [owner-change-synced]",
     .blind_spot = "whether the repair copied the right records; repairs-complete checks that"},
    true);

}  // namespace

}  // namespace rejoin::sim::invariants::owner_change_synced
