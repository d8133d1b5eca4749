// Checks that a replica has caught up with its primary when it joins the in-sync set.
#include <map>
#include <utility>
#include <vector>

#include "model/algo.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/world/repeated_writes.hpp"

namespace rejoin::sim::invariants::admissions_justified {

namespace {

class AdmissionsJustified final : public Invariant {
 public:
  AdmissionsJustified() : Invariant(fact_set<fact::InSyncChanged, fact::RecordWritten>()) {}

  void after(const FactEvent& event, const World& world) override {
    if (repeated_.note(event.source.node, event.fact, world)) return;
    const auto* const set = &std::get<fact::InSyncChanged>(event.fact);
    const NodeId node = event.source.node;
    const PartitionId partition = set->partition;
    if (!set->must_be_complete || set->primary == node || algo::count(set->in_sync, node) == 0)
      return;
    // A node that replays the cluster's log passes through sets that no longer count.
    const fact::InSyncChanged* const newest = world.leadership_of(partition);
    if (newest == nullptr || newest->version != set->version || !world.is_led(partition) ||
        world.primary_of(partition) != set->primary)
      return;
    count_judgement();
    for (const KeyHistory* const history : world.histories()) {
      if (history->partition != partition) continue;
      const Key& key = history->stored->key;
      const ShadowRecord* const led = world.stored(set->primary, key);
      const Operation* const write = led == nullptr ? nullptr : world.find_write(led->origin);
      if (write == nullptr || !write->returned || led->deleted || repeated_.contains(write->id))
        continue;
      const ShadowRecord* const held = world.remembered(node, key);
      if (held != nullptr && !world.older(held->origin, write->id)) continue;
      const auto had_twin = [&](NodeId id) { return world.ledger().had_twin_since(id, {}); };
      return report(
          event,
          {.node = node,
           .key = key,
           .says = to_name(node) + " was admitted to the in-sync set without the acknowledged " +
                   version_text(write->id, world) + " of " + key + ", which its primary has",
           .evidence = Evidence()
                           .add(*write)
                           .add_held(event.at, set->primary, key, world)
                           .add_held(event.at, node, key, world)
                           .lines(),
           .code = "behind-primary",
           .fields = Details().write("write", *write).add("primary", set->primary).take(),
           .subject = {.write = write->id},
           .excuse = had_twin(node) || had_twin(set->primary) ? &excuse::kTwin : nullptr});
    }
  }

  [[nodiscard]] std::string why_vacuous() const override {
    return "no follower joined an in-sync set";
  }

 private:
  RepeatedWrites repeated_;  // Their entries may not be committed yet.
};

[[maybe_unused]] const bool registered = register_invariant<AdmissionsJustified>(
    "admissions-justified",
    "a replica joins the in-sync set only with every acknowledged write that its primary has",
    "Checked with `replicate: primary` and in-sync acks, whenever a follower learns of a new "
    "in-sync set that names its process. It compares the follower with the primary, so unlike "
    "in-sync-replicas-complete it also holds after the partition has lost writes.",
    {.example = "replicate: primary\n"
                "timeline:\n"
                "  - { write: key-1 }\n"
                "  - { crash: node-3, for: 1m }\n"
                "check: [admissions-justified]",
     .blind_spot = "writes that the primary lacks too"},
    false, {}, {.names_cause = true});

}  // namespace

}  // namespace rejoin::sim::invariants::admissions_justified
