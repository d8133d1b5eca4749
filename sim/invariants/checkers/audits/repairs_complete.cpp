// Checks that a completed repair has transferred everything that its source had.
#include <optional>
#include <tuple>

#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/invariant.hpp"

namespace rejoin::sim::invariants::repairs_complete {

namespace {

class RepairsComplete final : public Invariant {
 public:
  RepairsComplete()
      : Invariant(fact_set<fact::RepairStarted, fact::RepairCompleted, fact::RecordWritten>()) {}

  void after(const FactEvent& event, const World& world) override {
    const NodeId self = event.source.node;
    if (const auto* written = std::get_if<fact::RecordWritten>(&event.fact)) {
      if (written->stored && is_last_write_wins())
        versions_[{self, written->seq, written->origin}] = written->version;
      return;
    }
    if (const auto* started = std::get_if<fact::RepairStarted>(&event.fact)) {
      TreeMap<NodeId, Mark>& marks = began_[{self, started->partition}];
      const auto mark = [&](NodeId id) {
        marks[id] = {world.node(id).starts, world.node(id).durable_seq, event.at};
      };
      mark(self);
      for (const NodeId source : started->sources) mark(source);
      return;
    }
    const auto& done = std::get<fact::RepairCompleted>(event.fact);
    for (const NodeId source : done.pulled_from)
      check(event, done.partition, {source, self}, world);
    for (const NodeId source : done.pushed_to) check(event, done.partition, {self, source}, world);
  }

  [[nodiscard]] std::string why_vacuous() const override {
    return "no repair completed from a source with data";
  }

 private:
  // A node when the repair began.
  struct Mark {
    std::uint32_t starts = 0;
    std::uint64_t durable = 0;
    MonotonicTime at{};
  };
  struct Flow {
    NodeId from;
    NodeId to;
  };

  // Whether the store keeps one value of a key, and chooses it by its version alone.
  [[nodiscard]] bool is_last_write_wins() const {
    if (aftermath().schedule == nullptr) return false;
    const StoreOptions& store = aftermath().schedule->node.store;
    return orders_totally(store.versions) &&
           (store.conflict == "natural" || store.conflict == "lww");
  }

  // Unknown for a record that was stored before the cluster was founded again.
  [[nodiscard]] std::optional<Version> version_of(NodeId node, const ShadowRecord& record) const {
    if (record.origin.client.is_none()) return Version{};  // preloaded
    const auto found = versions_.find({node, record.seq, record.origin});
    if (found == versions_.end()) return std::nullopt;
    return found->second;
  }

  [[nodiscard]] bool is_behind(const ShadowRecord& held, Flow flow, const ShadowRecord& given,
                               const World& world) const {
    if (held.origin == given.origin) return false;
    if (is_last_write_wins()) {
      const std::optional<Version> own = version_of(flow.to, held);
      const std::optional<Version> offered = version_of(flow.from, given);
      if (own && offered && std::tie(*own, held.origin) < std::tie(*offered, given.origin))
        return true;
      // A wrong clock can give the later write the lower version, which the store must reject.
      if (!world.clocks().are_true()) return false;
    }
    return !held.any_origin(
        [&](RequestId own) { return own == given.origin || !world.older(own, given.origin); });
  }

  void check(const FactEvent& event, PartitionId partition, Flow flow, const World& world) {
    TreeMap<NodeId, Mark>& marks = began_[{event.source.node, partition}];
    for (const NodeId id : {flow.from, flow.to}) {
      if (!world.node(id).up || world.node(id).starts != marks[id].starts) return;
    }
    const auto* const places = world.node(flow.from).records.find(partition.value);
    if (places == nullptr || !world.map().takes_writes(flow.to, partition)) return;
    count_judgement();
    const Mark began = marks[flow.from];
    const ShadowNode& receiver = world.node(flow.to);
    for (const ShadowNode::Place& place : *places) {
      const std::optional<ShadowRecord>& given = place.record();
      if (!given || given->erased || given->seq > began.durable) continue;
      const ShadowRecord* const held = place.of->remembered_by(receiver);
      const RequestId origin = given->origin;
      if (held != nullptr && !is_behind(*held, flow, *given, world)) continue;
      const Key& key = place.of->key;
      const auto has_twin = [&](NodeId id) { return world.ledger().had_twin_since(id, began.at); };
      return report(
          event, {.node = flow.to,
                  .key = key,
                  .says = "the repair that began at " + to_seconds_text(began.at) +
                          " completed without bringing the " + version_text(origin, world) +
                          " of " + key + " from " + to_name(flow.from) + " to " + to_name(flow.to),
                  .evidence = Evidence()
                                  .add_held(event.at, flow.from, key, world)
                                  .add_held(event.at, flow.to, key, world)
                                  .lines(),
                  .code = flow.to == event.source.node ? "not-pulled" : "not-pushed",
                  .fields = Details().add("write", to_name(origin)).add("source", flow.from).take(),
                  .subject = {.write = origin},
                  .excuse = has_twin(flow.from) || has_twin(flow.to) ? &excuse::kTwin : nullptr});
    }
  }

  TreeMap<std::pair<NodeId, PartitionId>, TreeMap<NodeId, Mark>> began_;
  // By node, sequence number and write. Each try of a write can have another version, and a node
  // that loses data uses sequence numbers again.
  TreeMap<std::tuple<NodeId, std::uint64_t, RequestId>, Version> versions_;
};

[[maybe_unused]] const bool registered = register_invariant<RepairsComplete>(
    "repairs-complete", "a completed repair has transferred everything that its source had",
    "Checked with `replicate: quorum`, whenever a repair or a pass of anti-entropy completes. The "
    "receiver must hold each record that the sender held durably throughout, or a version that is "
    "not older. So a second mechanism or a later pass cannot hide an omission. With "
    "last-write-wins and `versions: timestamp` or `hlc`, it compares the stored versions, so under "
    "clock skew it reports a record that the repair missed, but not one that lost to a higher "
    "timestamp. Other stores need versions that follow the order of writes. Tombstones must be "
    "kept.",
    {.example = "versions: hlc\n"
                "sync: merkle\n"
                "check: [repairs-complete]",
     .blind_spot = "repairs that never complete, or records that the source lacked too"},
    false, {}, {.needs_audit = true, .names_cause = true});

}  // namespace

}  // namespace rejoin::sim::invariants::repairs_complete
