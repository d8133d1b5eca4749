#include <utility>
#include <vector>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/key_invariants.hpp"

namespace rejoin::sim::invariants::conflicts_accounted {

namespace {

class ConflictsAccounted final : public AcknowledgedKeys {
 public:
  ConflictsAccounted() : AcknowledgedKeys(fact_set<fact::ConflictLost, fact::RecordWritten>()) {}

  void after(const FactEvent& event, const World& world) override {
    const NodeId node = event.source.node;
    if (const auto* conflict = std::get_if<fact::ConflictLost>(&event.fact)) {
      told_[{node, conflict->key}].push_back(*conflict);
      confirm(world, node, conflict->key);
    } else if (!told_.empty()) {
      confirm(world, node, std::get<fact::RecordWritten>(event.fact).key);
    }
  }

 private:
  // A node may say of any write that it lost a conflict. There was one when its store had both, and
  // the one that lost was written by who had not seen the other. It tells of the conflict just
  // before it stores what came of it.
  void confirm(const World& world, NodeId node, const Key& key) {
    const auto told = told_.find({node, key});
    if (told == told_.end()) return;
    const ShadowRecord* const held = world.remembered(node, key);
    const auto holds = [held](RequestId id) {
      return held != nullptr && held->any_origin([id](RequestId origin) { return origin == id; });
    };
    algo::erase_if(told->second, [&](const fact::ConflictLost& conflict) {
      const bool both =
          conflict.lost != conflict.kept && holds(conflict.lost) && holds(conflict.kept);
      if (both && !world.seen_by(conflict.kept, conflict.lost)) lost_[key].insert(conflict.lost);
      return both;
    });
    if (told->second.empty()) told_.erase(told);
  }

  void check(const World& world, const Key& key, const KeyHistory& history,
             const std::vector<NodeId>& owners, MonotonicTime at, std::uint64_t event) override {
    const Operation* vanished = nullptr;
    std::uint64_t count = 0;
    for (const std::size_t position : history.acknowledged) {
      const Operation& write = history.writes[position];
      if (is_accounted(world, key, history, write, owners)) continue;
      ++count;
      vanished = &write;  // the last one tells most
    }
    if (vanished == nullptr) return;
    Evidence evidence;
    evidence.add(*vanished);
    for (const NodeId owner : owners) {
      const ShadowRecord* held = world.stored(owner, key);
      if (held != nullptr && world.find_write(held->origin) != nullptr) {
        evidence.add(*world.find_write(held->origin));
      }
      evidence.add_held(at, owner, key, world);
    }
    std::string says = "the " + version_text(vanished->id, world) + " of " + key +
                       ", acknowledged to " + to_name(vanished->id.client) + " at " +
                       to_seconds_text(*vanished->returned) +
                       ", has vanished silently: no live owner (" + list_text(owners) +
                       ") holds it, not all of them hold something newer, and no merge counted it "
                       "as lost";
    if (count > 1)
      says += "; the same is true of " + count_text(count - 1, "other write") + " of this key";
    report(
        at, event,
        {.key = key,
         .says = std::move(says),
         .evidence = evidence.lines(),
         .code = "vanished",
         .fields =
             Details().write("write", *vanished).add("owners", owners).add("count", count).take()});
  }

  [[nodiscard]] bool is_accounted(const World& world, const Key& key, const KeyHistory& history,
                                  const Operation& write, const std::vector<NodeId>& owners) const {
    const auto lost = lost_.find(key);
    if (lost != lost_.end()) {
      // What a counted one had replaced went with it.
      const bool counted = algo::any_of(
          lost->second, [&](RequestId id) { return id == write.id || world.older(write.id, id); });
      if (counted) return true;
    }
    // A leader's log orders concurrent writes too.
    const auto replaces = [&](RequestId id) {
      return world.has_primaries() ? !world.older(id, write.id) : world.older(write.id, id);
    };
    const bool deleted_since = algo::any_of(
        history.deletes, [&](std::size_t d) { return replaces(history.writes[d].id); });
    bool replaced_everywhere = true;
    for (const NodeId owner : owners) {
      const ShadowRecord* held = world.remembered(owner, key);
      if (held == nullptr || (held->erased && world.has_primaries())) {
        // A delete leaves nothing in the end, not even its own tombstone.
        replaced_everywhere &= deleted_since || write.kind == OperationKind::remove;
        continue;
      }
      if (held->any_origin([&](RequestId id) { return id == write.id; })) return true;
      replaced_everywhere &= held->any_origin(replaces);
    }
    return replaced_everywhere;
  }

  TreeMap<std::pair<NodeId, Key>, std::vector<fact::ConflictLost>> told_;  // not confirmed
  TreeMap<Key, TreeSet<RequestId>> lost_;
};

[[maybe_unused]] const bool registered = register_invariant<ConflictsAccounted>(
    "conflicts-accounted", "no acknowledged write vanishes silently",
    "Checked at the end of the run, for each key that has an acknowledged write and a live owner. "
    "Each acknowledged write must meet one of three conditions: a live owner stores it; every live "
    "owner has replaced it with a newer version, or removed it after a delete; or a merge reported "
    "it, or a version that replaced it, as lost (ConflictLost). Such a report counts only if the "
    "store held both writes and the writer of the lost one had not seen the other. Conflict rules "
    "that silently drop concurrent writes, such as last write wins, violate this invariant. With a "
    "partition leader, the "
    "order of its log decides between concurrent writes.",
    {.example = "versions: dvv\n"
                "check: [conflicts-accounted]",
     .blind_spot = "harm from a loss that a merge has reported; the metric conflicts_lost counts "
                   "such writes"},
    true);

}  // namespace

}  // namespace rejoin::sim::invariants::conflicts_accounted
