
#include "model/algo.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/replica_reads.hpp"

namespace rejoin::sim::invariants::acknowledged_writes_survive {

namespace {

class AcknowledgedWritesSurvive final : public ReplicaInvariant {
 public:
  void at_end(const World& world, MonotonicTime at, std::uint64_t event) override {
    if (world.replica_reads() != nullptr) return check_reads_keep_writes(world, {at, event});
    if (!world.shows_stores()) return;
    count_judgement(world.untouched_keys());
    for (const auto& [key, history] : world.keys()) {
      if (history.acknowledged.empty()) continue;
      count_judgement(is_only_probed(key) ? 0 : 1);
      // An excused loss must not hide another of the same key.
      for (const WriteFate& fate : world.durability().fates_of(world, history, /*is_over=*/true)) {
        if (fate.state == WriteFate::State::unavailable) continue;
        const FactTime when = fate.when.value_or(FactTime{at, event});
        const Finding loss = finding(world, at, fate, world.live_owners(history.partition));
        report(when.at, when.event, loss);
        if (loss.excuse == nullptr && rule(loss.subject).excuse == nullptr) break;
      }
    }
  }

  [[nodiscard]] std::string why_vacuous() const override { return "no write was acknowledged"; }

 private:
  static std::string how_lost(const WriteFate& loss, const std::vector<NodeId>& owners) {
    if (!loss.skipped_by.is_none())
      return to_name(loss.skipped_by) + " went on as primary without it";
    if (!loss.hidden_by.is_none())
      return "no live owner had it when the key was written again, and it never came back";
    if (loss.when)
      return "since " + to_seconds_text(loss.when->at) + ", no node that can return has a copy";
    return "at the end the live owners (" + list_text(owners) + ") serve the key without it";
  }

  static Finding finding(const World& world, MonotonicTime at, const WriteFate& loss,
                         const std::vector<NodeId>& owners) {
    const Operation& lost = *loss.write;
    Evidence evidence;
    evidence.add(lost);
    if (loss.when && loss.skipped_by.is_none())
      evidence.add_event(loss.when->at, lost.key,
                         "no node that can return has that version any more");
    if (!loss.hidden_by.is_none()) evidence.add(*world.find_write(loss.hidden_by));
    for (const auto& [node, shadow] : world.nodes()) {
      const ShadowRecord* record = world.stored(node, lost.key);
      const bool owner = algo::find(owners, node) != owners.end();
      if (record == nullptr && !owner) continue;
      std::string what = "stores " + held_text(record, world) + " for " + lost.key;
      if (record != nullptr && record->seq > shadow.durable_seq) what += ", not durably";
      if (!shadow.up)
        what += world.ledger().is_gone(node) ? ", and it cannot return" : ", and it is down";
      if (shadow.up && !owner) what += ", but it does not own the key";
      evidence.add_event(at, node, what).citing_held(record);
    }
    return {.key = lost.key,
            .says = "the " + version_text(lost.id, world) + " of " + lost.key +
                    ", acknowledged to " + to_name(lost.id.client) + " at " +
                    to_seconds_text(*lost.returned) + ", is lost: " + how_lost(loss, owners),
            .evidence = evidence.lines(),
            .code = lost.kind == OperationKind::remove ? "delete-lost" : "write-lost",
            .fields = Details().write("write", lost).add("owners", owners).take(),
            .subject = {.write = lost.id, .until = loss.when},
            .excuse = loss.state == WriteFate::State::held ? &excuse::kConcurrentDelete : nullptr};
  }
};

[[maybe_unused]] const bool registered = register_invariant<AcknowledgedWritesSurvive>(
    "acknowledged-writes-survive", "an acknowledged write is never lost",
    "Checked throughout the run. A write is held while a running owner has it, or a newer or "
    "concurrent version. It is unavailable, which is no violation, while its only copies in "
    "stores, "
    "logs or hints are on other nodes that may return. It is lost once no copy can return, once a "
    "primary that lacks it commits, or if the owners serve the key without it at the end of the "
    "recovery phase. Writes after the loss do not hide it. An operation with an unknown outcome "
    "may "
    "have taken effect. In an external system, a read must confirm a loss during the run. A "
    "deleted "
    "key needs no copy, but if an owner still or again stores the deleted value, another owner "
    "must "
    "have a record of the delete. For unmodified programs, a direct read at some live replica must "
    "return the last acknowledged write of each key at the end.",
    {.example = "versions: hlc\n"
                "client: { write: quorum, read: quorum }\n"
                "check: [acknowledged-writes-survive]",
     .blind_spot = "a write that loses to a concurrent one. Nor does it see stale reads or missing "
                   "copies: one live owner with the write is enough. Add no-stale-read and "
                   "durable-copies for those",
     .rank = Rank::core},
    true, {}, {.finds_lost_writes = true, .reads_replicas = true, .is_main = true});

}  // namespace

}  // namespace rejoin::sim::invariants::acknowledged_writes_survive
