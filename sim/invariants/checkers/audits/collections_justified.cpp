// Checks each collection of a tombstone against `tombstones.rule`.
#include <utility>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"

namespace rejoin::sim::invariants::collections_justified {

namespace {

class CollectionsJustified final : public Invariant {
 public:
  CollectionsJustified()
      : Invariant(fact_set<fact::RecordWritten, fact::MapApplied, fact::RepairStarted>()) {}

  void before(const FactEvent& event, const World& world) override {
    if (aftermath().schedule == nullptr) return;
    if (const auto* started = std::get_if<fact::RepairStarted>(&event.fact))
      return note_comparison(event, *started);
    const auto* const written = std::get_if<fact::RecordWritten>(&event.fact);
    if (written == nullptr) return note_owners(event, world);
    if (written->cause == fact::WriteCause::collection) return check(event, *written, world);
    if (options().tombstones == TombstoneRule::keep) return;
    TreeSet<RequestId>& seen = seen_[{event.source.node, written->key}];
    seen.insert(written->origin);
    seen.insert(written->others.begin(), written->others.end());
    if (written->deleted && options().tombstones == TombstoneRule::after_repair)
      compared_[{event.source.node, written->partition}].try_emplace(written->origin);
  }

  [[nodiscard]] std::string why_vacuous() const override { return "no tombstone was collected"; }

 private:
  [[nodiscard]] const StoreOptions& options() const { return aftermath().schedule->node.store; }

  void note_comparison(const FactEvent& event, const fact::RepairStarted& started) {
    for (auto& [remove, peers] : compared_[{event.source.node, started.partition}]) {
      for (const NodeId source : started.sources) peers.try_emplace(source, event.at);
    }
  }

  // A node that acts on an old map cannot know of a new owner.
  void note_owners(const FactEvent& event, const World& world) {
    const auto& next = std::get<fact::MapApplied>(event.fact).map;
    const auto& last = world.node(event.source.node).map;
    if (next == nullptr || last == nullptr) return;
    for (PartitionId p(0); p.value < next->partition_count(); p = p.next()) {
      for (const NodeId owner : next->owners_of(p)) {
        if (!last->owns(owner, p)) gained_[{owner, p}] = event.at;
      }
    }
  }

  [[nodiscard]] Duration delay() const {
    const StoreOptions& store = options();
    if (store.tombstones == TombstoneRule::grace) return store.tombstone_grace;
    if (store.tombstones == TombstoneRule::all_ack) return store.tombstone_ack_delay;
    return store.tombstones == TombstoneRule::after_repair ? store.tombstone_repair_delay
                                                           : kNoLimit;
  }

  void check(const FactEvent& event, const fact::RecordWritten& collected, const World& world) {
    const Operation* const remove = world.find_write(collected.origin);
    const NodeId node = event.source.node;
    if (remove == nullptr) return;
    count_judgement();
    const auto fail = [&](const char* code, const std::string& although, NodeId shown,
                          const Excuse* excuse) {
      report(event,
             {.node = node,
              .key = collected.key,
              .says = to_name(node) + " collected the tombstone of the " +
                      version_text(remove->id, world) + " of " + collected.key + ", although " +
                      although,
              .evidence =
                  Evidence().add(*remove).add_held(event.at, shown, collected.key, world).lines(),
              .code = code,
              .fields = Details().write("delete", *remove).take(),
              .subject = {.write = remove->id},
              .excuse = excuse});
    };
    // The nodes measure the delay with their own clocks.
    if (world.clocks().are_true() && event.at - remove->invoked < delay())
      fail("too-early", "the delay of its rule had not passed", node, nullptr);
    const auto& map = world.node(node).map;
    if (options().tombstones == TombstoneRule::grace || map == nullptr ||
        !map->owns(node, collected.partition))
      return;
    for (const NodeId owner : map->owners_of(collected.partition)) {
      if (gained_[{owner, collected.partition}] >= remove->invoked) continue;
      const auto covers = [&](RequestId id) { return !world.older(id, remove->id); };
      if (algo::none_of(seen_[{owner, collected.key}], covers)) {
        fail("owner-missed-delete", to_name(owner) + ", an owner, had never received it", owner,
             world.ledger().had_twin_since(owner, remove->invoked) ? &excuse::kTwin : nullptr);
      }
      if (options().tombstones != TombstoneRule::after_repair || owner == node) continue;
      const auto& peers = compared_[{node, collected.partition}][remove->id];
      if (!peers.contains(owner) ||
          (world.clocks().are_true() && event.at - peers.at(owner) < delay())) {
        fail("not-compared",
             "it had not compared with " + to_name(owner) + " after the delete and a delay ago",
             owner, nullptr);
      }
    }
  }

  TreeMap<std::pair<NodeId, Key>, TreeSet<RequestId>> seen_;  // by each store, ever
  TreeMap<std::pair<NodeId, PartitionId>, MonotonicTime> gained_;
  // For each tombstone of a replica: when its first comparison with each peer began.
  TreeMap<std::pair<NodeId, PartitionId>, TreeMap<RequestId, TreeMap<NodeId, MonotonicTime>>>
      compared_;
};

[[maybe_unused]] const bool registered = register_invariant<CollectionsJustified>(
    "collections-justified", "a tombstone is collected only when its rule allows that",
    "Checked at each collection. Unless a fault has changed a clock, the delay of "
    "`tombstones.rule` must have passed since the delete. Under `after-repair` and `all-ack`, each "
    "node that has owned the key since the delete must have received it, or a version that is not "
    "older. Under `after-repair`, the delay counts from a comparison with each of them that began "
    "after the tombstone was stored.",
    {.example = "versions: hlc\n"
                "tombstones: { rule: all-ack, ack-delay: 1s }\n"
                "timeline:\n"
                "  - { write: key-1 }\n"
                "  - { delete: key-1 }\n"
                "  - { after: 5s, read: key-1 }\n"
                "check: [collections-justified]",
     .blind_spot = "old values in hints or at former owners, which the rules do not ask"},
    false, {}, {.names_cause = true});

}  // namespace

}  // namespace rejoin::sim::invariants::collections_justified
