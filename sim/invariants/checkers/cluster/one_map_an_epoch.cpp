#include <algorithm>
#include <memory>

#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"

namespace rejoin::sim::invariants::one_map_an_epoch {

namespace {

class OneMapAnEpoch final : public Invariant {
 public:
  OneMapAnEpoch()
      : Invariant(fact_set<fact::MapApplied, fact::RecordWritten, fact::ProcessStarted,
                           fact::ProcessCrashed, fact::ProcessHalted>()) {}

  void after(const FactEvent& event, const World& world) override {
    const NodeId node = event.source.node;
    // Each cluster counts its own epochs.
    if (successions_ != world.clusters().successions()) {
      successions_ = world.clusters().successions();
      maps_.clear();
      current_.clear();
    }
    if (const auto* written = std::get_if<fact::RecordWritten>(&event.fact)) {
      // With a leader, a replica that is being moved away may still apply what was committed.
      if (!world.has_primaries()) judge_write(event, *written);
      return;
    }
    const auto* applied = std::get_if<fact::MapApplied>(&event.fact);
    if (applied == nullptr) {
      current_.erase(node);  // a new life may replay old maps
      return;
    }
    if (applied->map == nullptr) return;
    count_judgement();
    const Epoch epoch = applied->map->epoch;
    const auto [at, is_first] = maps_.try_emplace(epoch, Seen{applied->map, node, event.at});
    // Most nodes share what they have applied.
    const std::shared_ptr<const PartitionMap>& first = at->second.map;
    if (first != applied->map && *first != *applied->map) {
      tell_two_maps(event, at->second, *applied->map);
    }
    const auto current = current_.find(node);
    if (current != current_.end() && epoch < current->second.epoch) {
      tell_backwards(event, current->second, epoch);
    }
    current_[node] = {epoch, event.at, applied->map};
  }

  [[nodiscard]] std::string why_vacuous() const override {
    return "no node applied a partition map";
  }

 private:
  struct Seen {
    std::shared_ptr<const PartitionMap> map;
    NodeId node;
    MonotonicTime at{};
  };
  struct Current {
    Epoch epoch;
    MonotonicTime at{};
    std::shared_ptr<const PartitionMap> map;
  };

  // Who knows better no longer takes what clients write. Who asks may know better still.
  void judge_write(const FactEvent& event, const fact::RecordWritten& written) {
    const NodeId node = event.source.node;
    if (!written.stored || written.cause != fact::WriteCause::foreground) return;
    const auto current = current_.find(node);
    if (current == current_.end()) return;
    const PartitionMap& map = *current->second.map;
    if (written.partition.value >= map.partition_count()) return;
    count_judgement();
    const auto gives = [&](const auto& each) {
      return each.second.map->takes_writes(node, written.partition);
    };
    if (std::any_of(maps_.lower_bound(map.epoch), maps_.end(), gives)) return;
    if (!is_new(node, written.key)) return;
    const std::string epoch = std::to_string(map.epoch.value);
    const std::string partition = to_name(written.partition);
    Evidence evidence;
    evidence
        .add_event(current->second.at, node,
                   "applies the map of epoch " + epoch + ", in which " + partition +
                       " belongs to " + list_text(map.owners_of(written.partition)))
        .add_event(event.at, node,
                   "stores a write of " + written.key + ", which is in that partition");
    report(
        event,
        {.node = node,
         .key = written.key,
         .says = to_name(node) + " accepted a write of " + written.key + " in " + partition +
                 ", which it does not own in the map of epoch " + epoch + " (applied at " +
                 to_seconds_text(current->second.at) + ") or in any later map",
         .evidence = evidence.lines(),
         .code = "write-to-non-owner",
         .fields = Details().add("epoch", epoch).add("partition", written.partition.value).take()});
  }

  void tell_two_maps(const FactEvent& event, const Seen& first, const PartitionMap& second) {
    const NodeId node = event.source.node;
    if (!is_new(node, {})) return;
    const std::string epoch = std::to_string(second.epoch.value);
    const auto& owners = first.map->owners;
    Evidence evidence;
    evidence.add_event(first.at, first.node, "applies a map of epoch " + epoch)
        .add_event(event.at, node, "applies another map of epoch " + epoch);
    for (std::size_t p = 0; p < owners.size() && p < second.owners.size(); ++p) {
      if (owners[p] == second.owners[p]) continue;
      const std::string partition = to_name(PartitionId(static_cast<std::uint32_t>(p)));
      evidence.add_event(event.at, node,
                         "for example, " + partition + " belongs to " +
                             list_text(second.owners[p]) + " here and to " + list_text(owners[p]) +
                             " on " + to_name(first.node));
      break;
    }
    report(event, {.node = node,
                   .says = "epoch " + epoch + " has two maps: " + to_name(first.node) +
                           " applied one at " + to_seconds_text(first.at) + " and " +
                           to_name(node) + " another at " + to_seconds_text(event.at),
                   .evidence = evidence.lines(),
                   .code = "two-maps",
                   .fields = Details().add("epoch", epoch).add("other_node", first.node).take()});
  }

  void tell_backwards(const FactEvent& event, const Current& before, Epoch epoch) {
    const NodeId node = event.source.node;
    if (!is_new(node, {})) return;
    const std::string from = std::to_string(before.epoch.value);
    const std::string to = std::to_string(epoch.value);
    Evidence evidence;
    evidence.add_event(before.at, node, "applies the map of epoch " + from)
        .add_event(event.at, node, "applies the map of epoch " + to);
    report(event, {.node = node,
                   .says = to_name(node) + " went back from the map of epoch " + from +
                           " to that of epoch " + to + " without a restart",
                   .evidence = evidence.lines(),
                   .code = "older-map",
                   .fields = Details().add("epoch", to).add("previous_epoch", from).take()});
  }

  std::uint32_t successions_ = 0;
  TreeMap<Epoch, Seen> maps_;
  TreeMap<NodeId, Current> current_;
};

[[maybe_unused]] const bool registered = register_invariant<OneMapAnEpoch>(
    "one-map-an-epoch",
    "each epoch has one partition map, and no running node acts on an older map",
    "Checked whenever a node applies a partition map. The owners must be identical to those in "
    "every other map applied for the same epoch. The node must not have applied a later epoch "
    "since it started; after a restart it may replay older maps. Also checked whenever a node "
    "stores a client write: the node must own the partition in the last map that it applied, or in "
    "a later map, which a coordinator may have applied first. Writes that a partition's leader has "
    "ordered are not checked.",
    {.example = "versions: hlc\n"
                "cluster: { nodes: 4, initial-members: 3, rebalance: staged }\n"
                "timeline:\n"
                "  - { write: key-1..key-50 }\n"
                "  - { join: node-4 }\n"
                "check: [one-map-an-epoch]",
     .blind_spot = "a node that never receives the newest map, or a map that is unbalanced"});

}  // namespace

}  // namespace rejoin::sim::invariants::one_map_an_epoch
