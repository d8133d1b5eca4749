// Checks that every in-sync replica holds every acknowledged write.

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/invariant.hpp"

namespace rejoin::sim::invariants::in_sync_replicas_complete {

namespace {

class InSyncReplicasComplete final : public Invariant {
 public:
  InSyncReplicasComplete()
      : Invariant(fact_set<fact::InSyncChanged, fact::OperationReturned, fact::ProcessCrashed,
                           fact::ProcessHalted>()) {}

  void after(const FactEvent& event, const World& world) override {
    if (const auto* changed = std::get_if<fact::InSyncChanged>(&event.fact)) {
      on_changed(event, *changed, world);
    } else if (const auto* returned = std::get_if<fact::OperationReturned>(&event.fact)) {
      const Operation& write = returned->operation;
      if (!changes_key(write.kind)) return;
      for (const NodeId node : sets_[world.partition_of_key(write.key)].running)
        check(event, node, write.key, world);
    } else {
      for (auto& [partition, set] : sets_) set.running.erase(event.source.node);
    }
  }

  [[nodiscard]] std::string why_vacuous() const override {
    return "no write was acknowledged by an in-sync set";
  }

 private:
  struct Trusted {
    std::uint64_t version = 0;
    TreeSet<NodeId> running;  // whose current process the newest version names
  };

  void on_changed(const FactEvent& event, const fact::InSyncChanged& changed, const World& world) {
    Trusted& set = sets_[changed.partition];
    if (changed.version < set.version) return;
    set.version = changed.version;
    algo::erase_if(set.running, [&changed](NodeId node) {
      return algo::count(changed.in_sync, node) + algo::count(changed.eligible, node) == 0;
    });
    if (!changed.must_be_complete) return;
    set.running.insert(event.source.node);
    for (const KeyHistory* history : world.histories()) {
      if (history->partition == changed.partition)
        check(event, event.source.node, history->stored->key, world);
    }
  }

  void check(const FactEvent& event, NodeId node, const Key& key, const World& world) {
    count_judgement();
    const ShadowRecord* const held = world.stored(node, key);
    const Operation* const missed = world.missed_write(
        key, held == nullptr ? std::vector<RequestId>() : held->origins(), kForever);
    if (missed == nullptr || !is_new(node, key)) return;
    report(event, {.node = node,
                   .key = key,
                   .says = to_name(node) + " counts as in sync, but lacks the acknowledged " +
                           version_text(missed->id, world) + " of " + key,
                   .evidence = Evidence().add(*missed).add_held(event.at, node, key, world).lines(),
                   .code = "write-missing",
                   .fields = Details().write("write", *missed).take(),
                   .subject = {.write = missed->id}});
  }

  TreeMap<PartitionId, Trusted> sets_;
};

[[maybe_unused]] const bool registered = register_invariant<InSyncReplicasComplete>(
    "in-sync-replicas-complete", "every in-sync replica holds every acknowledged write",
    "Checked with `replicate: primary` and in-sync acks, at each acknowledgement and each change "
    "of the in-sync set. Eligible replicas are checked too, because they may be elected. A replica "
    "that has restarted is checked again once the controller has accepted its new process.",
    {.example = "replicate: { primary: { acks: in-sync } }\n"
                "check: [in-sync-replicas-complete]",
     .blind_spot = "replicas that are neither in sync nor eligible, although an unclean election "
                   "may choose one"});

}  // namespace

}  // namespace rejoin::sim::invariants::in_sync_replicas_complete
