// Checks that a hybrid clock is never behind the records in its node's store.
#include <algorithm>
#include <utility>

#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"

namespace rejoin::sim::invariants::hybrid_clocks_advance {

namespace {

class HybridClocksAdvance final : public Invariant {
 public:
  HybridClocksAdvance() : Invariant(fact_set<fact::RecordWritten, fact::HybridClockSet>()) {}

  void after(const FactEvent& event, const World& world) override {
    const NodeId node = event.source.node;
    Store& store = stores_[node];
    if (const auto* written = std::get_if<fact::RecordWritten>(&event.fact)) {
      if (!written->stored) return;
      store.versions[written->seq] = {written->version, written->origin};
      store.newest = std::max(store.newest, Stamp{written->version, written->origin});
      return;
    }
    const auto& clock = std::get<fact::HybridClockSet>(event.fact);
    if (clock.is_restored) store.newest = newest_held(world.node(node), store, world);
    const auto [version, write] = store.newest;
    if (version == Version{}) return;
    count_judgement();
    if (clock.is_restored ? clock.version >= version : clock.version > version) return;
    const std::string did = clock.is_restored ? "restored its hybrid clock to a time before"
                                              : "stamped a write with a time that is not after";
    report(event, {.node = node,
                   .says = to_name(node) + " " + did + " the " + version_text(write, world) +
                           " in its own store",
                   .evidence = Evidence()
                                   .add_event(event.at, node,
                                              "has stored the " + version_text(write, world))
                                   .citing({write})
                                   .lines(),
                   .code = clock.is_restored ? "not-restored" : "stamp-behind",
                   .fields = Details().add("write", to_name(write)).take()});
  }

  [[nodiscard]] std::string why_vacuous() const override {
    return "no node with versioned records restarted or used a hybrid clock";
  }

 private:
  using Stamp = std::pair<Version, RequestId>;
  struct Store {
    TreeMap<std::uint64_t, Stamp> versions;  // by the sequence number of the change
    Stamp newest;
  };

  static Stamp newest_held(const ShadowNode& node, const Store& store, const World& world) {
    Stamp newest;
    for (const KeyHistory* const history : world.histories()) {
      const ShadowRecord* const held = history->stored->remembered_by(node);
      if (held == nullptr || held->erased) continue;
      const auto known = store.versions.find(held->seq);
      if (known != store.versions.end() && known->second.second == held->origin)
        newest = std::max(newest, known->second);
    }
    return newest;
  }

  TreeMap<NodeId, Store> stores_;
};

[[maybe_unused]] const bool registered = register_invariant<HybridClocksAdvance>(
    "hybrid-clocks-advance",
    "a hybrid clock is ahead of every record in its node's store, also after a restart",
    "Checked whenever a node has read its disk, and whenever it stamps a write with its hybrid "
    "clock (Kulkarni et al. 2014). The simulator knows the versions that the node holds, so it "
    "needs no clock fault to find a mistake, and none excuses one.",
    {.example = "versions: hlc\n"
                "timeline:\n"
                "  - { write: key-1 }\n"
                "  - { after: 1s, restart: node-1 }\n"
                "check: [hybrid-clocks-advance]",
     .blind_spot =
         "writes that a client stamps, or versions that the node has only seen in messages"},
    false, {}, {.needs_audit = true, .names_cause = true});

}  // namespace

}  // namespace rejoin::sim::invariants::hybrid_clocks_advance
