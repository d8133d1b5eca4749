
#include "model/algo.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/world/synced.hpp"

namespace rejoin::sim::invariants::last_copy_survives {

namespace {

class LastCopySurvives final : public Invariant {
 public:
  LastCopySurvives() : Invariant(fact_set<fact::PartitionDropped, fact::RecordWritten>()) {}

  void before(const FactEvent& event, const World& world) override {
    if (const auto* dropped = std::get_if<fact::PartitionDropped>(&event.fact)) {
      for (const auto place : world.node(event.source.node).records_of(dropped->partition)) {
        judge(event, place.of->key, *place.record(), "dropped " + to_name(dropped->partition),
              world);
      }
      return;
    }
    const auto& written = std::get<fact::RecordWritten>(event.fact);
    if (!written.stored || !written.replaced) return;
    const ShadowRecord* held = world.stored(event.source.node, written.key);
    // By a newer version it is replaced, not lost; by a concurrent one it is a conflict.
    if (held == nullptr || !world.older(written.origin, held->origin)) return;
    judge(event, written.key, *held,
          (written.erased ? "erased it for the older " : "overwrote it with the older ") +
              version_text(written.origin, world),
          world);
  }

  [[nodiscard]] std::string why_vacuous() const override {
    return "no store gave up a durable copy of an acknowledged write";
  }

 private:
  void judge(const FactEvent& event, const Key& key, const ShadowRecord& record,
             const std::string& what, const World& world) {
    const NodeId node = event.source.node;
    if (record.deleted || record.seq > world.node(node).durable_seq) return;
    const Operation* write = world.find_write(record.origin);
    if (write == nullptr || !write->returned) return;
    count_judgement();
    if (!is_last(world, key, node, *write) || !is_new(node, key)) return;
    Evidence evidence;
    evidence.add(*write).add_event(event.at, node, what);
    if (const auto* const older = std::get_if<fact::RecordWritten>(&event.fact))
      evidence.citing({older->origin});
    for (const auto& [id, shadow] : world.nodes()) {
      if (id == node) continue;
      const ShadowRecord* held = world.stored(id, key);
      std::string line = "stores " + held_text(held, world) + " for " + key;
      if (held != nullptr && held->seq > shadow.durable_seq) line += ", not durably";
      if (!shadow.up) line += ", and it is down";
      evidence.add_event(event.at, id, line).citing_held(held);
    }
    report(event, {.node = node,
                   .key = key,
                   .says = to_name(node) + " held the last durable copy of the " +
                           version_text(write->id, world) + " of " + key + ", acknowledged at " +
                           to_seconds_text(*write->returned) + ", and " + what,
                   .evidence = evidence.lines(),
                   .code = std::holds_alternative<fact::PartitionDropped>(event.fact)
                               ? "dropped"
                               : "replaced-by-older",
                   .fields = Details().write("write", *write).take()});
  }

  // Nobody else has it, or anything newer, on a disk, that of a node which is down included; and
  // no delete may explain that.
  static bool is_last(const World& world, const Key& key, NodeId node, const Operation& write) {
    const KeyHistory& history = world.keys().at(key);
    const bool deleted = algo::any_of(history.deletes, [&](std::size_t d) {
      return !world.older(history.writes[d].id, write.id);
    });
    if (deleted) return false;
    return algo::none_of(world.nodes(), [&](const auto& each) {
      const ShadowRecord* held = world.stored(each.first, key);
      if (each.first == node || held == nullptr) return false;
      return holds_durably(each.second, *held, [&](const ShadowRecord& copy) {
        // A leader's log orders concurrent writes too.
        if (world.has_primaries() && !world.older(copy.origin, write.id)) return true;
        return copy.any_origin(
            [&](RequestId origin) { return origin == write.id || world.older(write.id, origin); });
      });
    });
  }
};

[[maybe_unused]] const bool registered = register_invariant<LastCopySurvives>(
    "last-copy-survives", "no node drops the last durable copy of an acknowledged write",
    "Checked whenever a store drops a partition that contains durable copies of acknowledged "
    "writes, or replaces such a copy with an older version or an older delete. Another node, "
    "whether up or down, must durably store the same or a newer version, unless the key has a "
    "later or concurrent delete. Disk wipes are not checked, because they are injected faults "
    "rather than decisions of the node.",
    {.example = "versions: hlc\n"
                "cluster: { nodes: 4, initial-members: 3, rebalance: staged }\n"
                "timeline:\n"
                "  - { write: key-1..key-50 }\n"
                "  - { at: 2s, join: node-4 }\n"
                "  - { after: 10s, cleanup: nodes }\n"
                "check: [last-copy-survives]",
     .blind_spot = "copies that a fault destroys, or the loss of any copy but the last"});

}  // namespace

}  // namespace rejoin::sim::invariants::last_copy_survives
