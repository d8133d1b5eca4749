#include <algorithm>

#include "sim/invariants/key_invariants.hpp"

namespace rejoin::sim::invariants::acknowledged_writes_survive {

namespace {

class AcknowledgedWritesSurvive final : public AcknowledgedKeys {
  void check(const World& world, const Key& /*key*/, const KeyHistory& history,
             const std::vector<NodeId>& owners, MonotonicTime at, std::uint64_t event) override {
    if (const Operation* lost = lost_write(world, history, owners)) {
      report(at, event, finding(world, at, *lost, owners));
    }
  }

  // The newest acknowledged write that no live owner holds, nor anything that may replace it: a
  // version that is not older, or the absence that a delete, newer or concurrent, leaves behind.
  // Or the newest delete, when older values are all that is left.
  static const Operation* lost_write(const World& world, const KeyHistory& history,
                                     const std::vector<NodeId>& owners) {
    for (const std::size_t newest : history.newest) {
      const Operation* const write = &history.writes[newest];
      if (write->kind == OperationKind::remove) {
        if (!world.delete_survives(history, *write, owners)) return write;
        continue;
      }
      const auto& operations = history.writes;
      const bool deleted =
          std::any_of(history.deletes.begin(), history.deletes.end(),
                      [&](std::size_t d) { return !world.older(operations[d].id, write->id); });
      const bool held = std::any_of(owners.begin(), owners.end(), [&](NodeId owner) {
        const ShadowRecord* record = history.stored->remembered_by(world.node(owner));
        if (record == nullptr || record->erased || record->seq > world.node(owner).durable_seq)
          return false;
        return record->any_origin([&](RequestId origin) {
          return world.find_write(origin) != nullptr && !world.older(origin, write->id);
        });
      });
      if (!held && !deleted) return write;
    }
    return nullptr;
  }

  static Finding finding(const World& world, MonotonicTime at, const Operation& lost,
                         const std::vector<NodeId>& owners) {
    Evidence evidence;
    evidence.add(lost);
    for (const auto& [node, shadow] : world.nodes()) {
      const ShadowRecord* record = world.stored(node, lost.key);
      const bool owner = std::find(owners.begin(), owners.end(), node) != owners.end();
      if (record == nullptr && !owner) continue;
      std::string what = "stores " + held_text(record, world) + " for " + lost.key;
      if (record != nullptr && record->seq > shadow.durable_seq) what += ", not durably";
      if (!shadow.up) what += ", and it is down";
      if (shadow.up && !owner) what += ", but it does not own the key";
      evidence.add(at, to_name(node), what);
    }
    return {.key = lost.key,
            .says = "the " + version_text(lost.id, world) + " of " + lost.key +
                    ", acknowledged to " + to_name(lost.id.client) + " at " +
                    to_seconds_text(*lost.returned) + ", is lost: at the end no live owner (" +
                    list_text(owners) + ") durably holds it or anything newer",
            .evidence = evidence.lines(),
            .code = lost.kind == OperationKind::remove ? "delete-lost" : "write-lost",
            .fields = Details().write("write", lost).add("owners", owners).take()};
  }
};

[[maybe_unused]] const bool registered = register_invariant<AcknowledgedWritesSurvive>(
    "acknowledged-writes-survive", "the newest acknowledged version of a key is never lost",
    "Checked at the end of the run, for each key that has an acknowledged write and a live owner "
    "(an owner that is up and a member). At least one live owner must durably store the newest "
    "acknowledged version, or a newer or concurrent one. If several versions are newest, this "
    "applies to each. A deleted key needs no copy, but if an owner still or again stores the "
    "deleted value, another owner must have a record of the delete.",
    true);

}  // namespace

}  // namespace rejoin::sim::invariants::acknowledged_writes_survive
