#include <algorithm>

#include "sim/invariants/evidence.hpp"
#include "sim/invariants/replica_reads.hpp"

namespace rejoin::sim::invariants::acknowledged_writes_survive {

namespace {

class AcknowledgedWritesSurvive final : public ReplicaInvariant {
 public:
  void at_end(const World& world, MonotonicTime at, std::uint64_t event) override {
    if (has_replica_reads()) return check_reads_keep_writes(world, {at, event});
    count_judgement(world.untouched_keys());
    for (const auto& [key, history] : world.keys()) {
      if (history.acknowledged.empty()) continue;
      const std::vector<NodeId> owners = world.live_owners(history.partition);
      const std::optional<LostWrite> loss = world.durability().loss_of(world, history, owners);
      if (loss || !owners.empty()) count_judgement();
      if (!loss) continue;
      const FactTime when = loss->when.value_or(FactTime{at, event});
      report(when.at, when.event, finding(world, at, *loss, owners));
    }
  }

  [[nodiscard]] std::string why_vacuous() const override {
    return "no partition with an acknowledged write had a live owner at the end";
  }

 private:
  static std::string how_lost(const LostWrite& loss, const std::vector<NodeId>& owners) {
    if (!loss.skipped_by.is_none()) {
      return to_name(loss.skipped_by) + " became primary without it, and overwrote the key";
    }
    if (loss.hidden_by.is_none()) {
      return "at the end no live owner (" + list_text(owners) +
             ") durably holds it or anything newer";
    }
    return "no live owner had it when the key was written again, and it never came back";
  }

  static Finding finding(const World& world, MonotonicTime at, const LostWrite& loss,
                         const std::vector<NodeId>& owners) {
    const Operation& lost = *loss.write;
    Evidence evidence;
    evidence.add(lost);
    if (loss.when && loss.skipped_by.is_none())
      evidence.add(loss.when->at, lost.key, "no node has that version any more");
    if (!loss.hidden_by.is_none()) evidence.add(*world.find_write(loss.hidden_by));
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
                    to_seconds_text(*lost.returned) + ", is lost: " + how_lost(loss, owners),
            .evidence = evidence.lines(),
            .code = lost.kind == OperationKind::remove ? "delete-lost" : "write-lost",
            .fields = Details().write("write", lost).add("owners", owners).take()};
  }
};

[[maybe_unused]] const bool registered = register_invariant<AcknowledgedWritesSurvive>(
    "acknowledged-writes-survive", "an acknowledged write is never lost",
    "Checked throughout the run. A write is lost when no running node has it, or a newer or "
    "concurrent version, and it never "
    "comes back. It is also lost when a new primary lacks it and overwrites its key. Writes after "
    "the loss do not hide it. An operation with an unknown outcome may have taken effect. In an "
    "external system, a read must confirm such a loss. At the end of the run, a live owner (one "
    "that is up and a member) must durably store the newest acknowledged version of each key, "
    "unless no owner is live. If the voters have lost their majority for good, an evicted node "
    "counts too. A deleted key needs no copy, but if an owner still or again stores "
    "the "
    "deleted value, another owner must have a record of the delete. For unmodified programs, a "
    "direct read at some live replica must return the last acknowledged write of each key at the "
    "end.",
    {.example = "versions: hlc\n"
                "client: { write: quorum, read: quorum }\n"
                "check: [acknowledged-writes-survive]",
     .blind_spot = "a write that loses to a concurrent one. Nor does it see stale reads or missing "
                   "copies: one live owner with the write is enough, even a former primary that "
                   "has stopped following. Add "
                   "no-stale-read and durable-copies for those"},
    true, {}, {.finds_lost_writes = true, .reads_replicas = true});

}  // namespace

}  // namespace rejoin::sim::invariants::acknowledged_writes_survive
