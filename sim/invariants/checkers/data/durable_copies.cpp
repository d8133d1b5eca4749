#include "model/algo.hpp"
#include "sim/invariants/key_invariants.hpp"
#include "sim/invariants/world/synced.hpp"

namespace rejoin::sim::invariants::durable_copies {

namespace {

class DurableCopies final : public AcknowledgedKeys {
  static bool has_copy(const World& world, const Key& key, NodeId owner) {
    const ShadowRecord* held = world.stored(owner, key);
    if (held == nullptr) return world.missed_write(key, {}, kForever) == nullptr;
    return holds_durably(world.node(owner), *held, [&](const ShadowRecord& each) {
      return world.missed_write(key, each.origins(), kForever) == nullptr;
    });
  }

  void check(const World& world, const Key& key, const KeyHistory& /*history*/,
             const std::vector<NodeId>& owners, MonotonicTime at, std::uint64_t event) override {
    std::vector<NodeId> without;
    for (const NodeId owner : owners) {
      if (!has_copy(world, key, owner)) without.push_back(owner);
    }
    if (without.empty()) return;
    const auto will_sync = [&](NodeId owner) {
      const ShadowRecord* const held = world.stored(owner, key);
      return aftermath().syncs_late && at < aftermath().sync_deadline(world.node(owner)) &&
             held != nullptr && world.missed_write(key, held->origins(), kForever) == nullptr;
    };
    const bool is_early = algo::all_of(without, will_sync);
    if (!is_early) algo::erase_if(without, will_sync);
    const std::vector<const Operation*> newest = world.newest_acknowledged(key, kForever);
    Evidence evidence;
    for (const Operation* write : newest) evidence.add(*write);
    for (const NodeId owner : owners) {
      const ShadowRecord* held = world.stored(owner, key);
      const bool is_volatile = held != nullptr && held->seq > world.node(owner).durable_seq;
      evidence
          .add_event(at, owner,
                     "stores " + held_text(held, world) + " for " + key +
                         (is_volatile ? ", not durably" : ""))
          .citing_held(held);
    }
    report(at, event,
           {.key = key,
            .says = "at the end the " + version_text(newest.back()->id, world) + " of " + key +
                    ", acknowledged at " + to_seconds_text(*newest.back()->returned) + ", has " +
                    std::to_string(owners.size() - without.size()) + " of " +
                    std::to_string(owners.size()) + " durable copies on live owners: " +
                    list_text(without) + (without.size() == 1 ? " has" : " have") + " none",
            .evidence = evidence.lines(),
            .code = "copies-missing",
            .fields = Details()
                          .write("write", *newest.back())
                          .add("owners", owners)
                          .add("without_copy", without)
                          .take(),
            .excuse = is_early ? &excuse::kSyncNotDue : nullptr});
  }
};

[[maybe_unused]] const bool registered = register_invariant<DurableCopies>(
    "durable-copies", "at the end, each acknowledged key has a durable copy on every live owner",
    "Checked at the end of the run, for each key that has an acknowledged write and a live owner. "
    "Every owner in the newest map that is up and a member must store a durable copy, up to "
    "`cluster.replication` copies. A copy must not be older than any acknowledged version; a copy "
    "that is concurrent with the newest version is accepted. For a deleted key, an owner that "
    "stores nothing also counts as having a copy. With a periodic `store.fsync`, an unsynced copy "
    "is "
    "excused until its sync is due.",
    {.example = "versions: hlc\n"
                "sync: merkle\n"
                "check: [durable-copies]",
     .blind_spot = "copies that were missing only during the run, or that are missing on owners "
                   "that are down"},
    true);

}  // namespace

}  // namespace rejoin::sim::invariants::durable_copies
