
#include "model/algo.hpp"
#include "sim/invariants/evidence.hpp"

namespace rejoin::sim::invariants::rebalance_keeps_copies {

namespace {

class RebalanceKeepsCopies final : public Invariant {
 public:
  RebalanceKeepsCopies() : Invariant(fact_set<fact::MapApplied>()) {}

  void before(const FactEvent& event, const World& world) override {
    const auto* const applied = std::get_if<fact::MapApplied>(&event.fact);
    const PartitionMap& old = world.map();
    if (applied->map == nullptr || old.epoch.is_none() || applied->map->epoch <= old.epoch) return;
    for (const KeyHistory* const history : world.histories()) {
      const std::vector<NodeId>& before = old.owners_of(history->partition);
      const std::vector<NodeId>& after = applied->map->owners_of(history->partition);
      if (before == after) continue;
      for (const std::size_t newest : history->newest) {
        check(event, history->writes[newest], {before, after}, world);
      }
    }
  }

  [[nodiscard]] std::string why_vacuous() const override {
    return "no partition with an acknowledged write changed its owners";
  }

 private:
  struct Owners {
    const std::vector<NodeId>& before;
    const std::vector<NodeId>& after;
  };

  static std::vector<NodeId> holders(const std::vector<NodeId>& owners, const Operation& write,
                                     const World& world) {
    std::vector<NodeId> out;
    for (const NodeId node : owners) {
      const ShadowRecord* const held = world.remembered(node, write.key);
      const auto is_current = [&](RequestId origin) { return !world.older(origin, write.id); };
      const bool has_no_value = held == nullptr || held->deleted;
      if ((has_no_value && write.kind == OperationKind::remove) ||
          (held != nullptr && held->any_origin(is_current)))
        out.push_back(node);
    }
    return out;
  }

  void check(const FactEvent& event, const Operation& write, const Owners& owners,
             const World& world) {
    count_judgement();
    const std::uint32_t promised = write.level == kUnstatedConsistency
                                       ? 1
                                       : replicas_needed(write.level, world.copies_wanted());
    const std::vector<NodeId> had = holders(owners.before, write, world);
    const std::vector<NodeId> have = holders(owners.after, write, world);
    const std::size_t lacking = owners.after.size() - have.size();
    if (lacking + promised <= world.copies_wanted() || lacking <= owners.before.size() - had.size())
      return;
    // Nobody could have copied it from a removed node.
    if (algo::none_of(had, [&world](NodeId node) { return world.node(node).member; })) return;
    if (!is_new({}, write.key)) return;
    const std::string epoch =
        std::to_string(std::get<fact::MapApplied>(event.fact).map->epoch.value);
    Evidence evidence;
    evidence.add(write)
        .add_event(event.at, event.source.node,
                   "applies the map of epoch " + epoch + ", which moves the key from " +
                       list_text(owners.before) + " to " + list_text(owners.after))
        .with_peers(owners.before)
        .with_peers(owners.after);
    for (const NodeId owner : owners.after) evidence.add_held(event.at, owner, write.key, world);
    report(event, {.key = write.key,
                   .says = "the " + version_text(write.id, world) + " of " + write.key +
                           " was acknowledged by " + count_text(promised, "replica") +
                           ", but in the map of epoch " + epoch + " it is on " +
                           std::to_string(have.size()) + " of its " +
                           count_text(owners.after.size(), "owner"),
                   .evidence = evidence.lines(),
                   .code = "copies-dropped",
                   .fields = Details()
                                 .write("write", write)
                                 .add("epoch", epoch)
                                 .add("owners", owners.after)
                                 .add("holders", have)
                                 .take(),
                   .subject = {.write = write.id},
                   .excuse = excuse_for(write, owners, world)});
  }

  static const Excuse* excuse_for(const Operation& write, const Owners& owners,
                                  const World& world) {
    // `join` wipes a node that has never run, and so had nothing to lose.
    const auto has_lost_it = [&](NodeId node) {
      return world.node(node).starts > 1 && world.ledger().lost_data_since(node, write.invoked);
    };
    if (algo::any_of(owners.before, has_lost_it) || algo::any_of(owners.after, has_lost_it))
      return &excuse::kDataLost;
    // A node may have forgotten a key that it saw deleted.
    const bool may_be_deleted = write.kind == OperationKind::write &&
                                world.missed_write(write.key, {}, kForever) == nullptr;
    return may_be_deleted ? &excuse::kConcurrentDelete : nullptr;
  }
};

[[maybe_unused]] const bool registered = register_invariant<RebalanceKeepsCopies>(
    "rebalance-keeps-copies",
    "no change of owners leaves an acknowledged write with fewer copies than its level promised",
    "Checked whenever a new map changes the owners of a key. A write that W of N replicas "
    "acknowledged may be missing from at most N - W of the new owners, so that every read with "
    "R + W > N meets it. Staged rebalancing guarantees this if there are versions and quorums are "
    "not sloppy. Immediate rebalancing does not. "
    "A write is excused if a concurrent delete may have replaced it, or if an owner has lost data "
    "since it began. It is skipped if only removed nodes held it.",
    {.example = "versions: hlc\n"
                "cluster: { nodes: 4, initial-members: 3, rebalance: staged }\n"
                "timeline:\n"
                "  - { write: key-1..key-50 }\n"
                "  - { at: 2s, join: node-4 }\n"
                "check: [rebalance-keeps-copies]",
     .blind_spot = "copies that are lost while the owners stay the same, or writes from before an "
                   "owner lost its disk"});

}  // namespace

}  // namespace rejoin::sim::invariants::rebalance_keeps_copies
