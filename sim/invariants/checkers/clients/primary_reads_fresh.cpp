// Reads from a partition's primary are fresh, except in the cases that its settings allow.
#include <algorithm>
#include <optional>
#include <vector>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/world/repeated_writes.hpp"

namespace rejoin::sim::invariants::primary_reads_fresh {
namespace {

// One node's time as the primary of a partition.
struct Tenure {
  NodeId node;
  std::uint64_t epoch = 0;
  std::uint64_t began = 0;  // World::order
  LogIndex appointed;       // the cluster's log names it primary at this index or before
};

class PrimaryReadsFresh final : public Invariant {
 public:
  PrimaryReadsFresh()
      : Invariant(fact_set<fact::OperationReturned, fact::BecamePrimary, fact::EntryApplied,
                           fact::SnapshotInstalled, fact::BecameLeader, fact::LostLeadership,
                           fact::ProcessCrashed, fact::ProcessHalted, fact::FaultInjected,
                           fact::FaultEnded, fact::RecordWritten>()) {}

  void after(const FactEvent& event, const World& world) override {
    const NodeId node = event.source.node;
    if (repeated_.note(node, event.fact, world)) return;
    if (const auto* returned = std::get_if<fact::OperationReturned>(&event.fact)) {
      if (is_answered_read(returned->operation) && !returned->operation.direct)
        check(event, returned->operation, world);
    } else if (const auto* primary = std::get_if<fact::BecamePrimary>(&event.fact)) {
      tenures_[primary->partition].push_back(
          {node, primary->epoch, world.order(), world.node(node).applied});
    } else if (is_any<fact::EntryApplied, fact::SnapshotInstalled>(event.fact)) {
      last_applied_[node] = world.order();
    } else {
      steady_since_ = event.at;
      const auto* const fault = std::get_if<fact::FaultInjected>(&event.fact);
      if (fault != nullptr && fault->lasts && !fault->traits.is_outage)
        delaying_.insert(fault->label);
      const auto* const ended = std::get_if<fact::FaultEnded>(&event.fact);
      if (ended != nullptr && delaying_.erase(ended->label) != 0) delayed_until_ = event.at + 1min;
    }
  }

  [[nodiscard]] std::string why_vacuous() const override { return "no primary answered a read"; }

 private:
  void check(const FactEvent& event, const Operation& read, const World& world) {
    if (tenures_.empty()) return;
    count_judgement();
    const Operation* const missed = world.missed_by(read);
    if (missed == nullptr) return;
    std::optional<Finding> found = blame(read, *missed, world);
    if (!found) return;
    // A violation that may be admitted must not take the place of one that never is.
    if (found->premise.empty()) found->node = read.served_by;
    found->key = read.key;
    found->says = read_text(read) + " returned " + returned_text(read, world) + " instead of the " +
                  version_text(missed->id, world) + ": " + to_name(read.served_by) + " " +
                  found->says;
    found->evidence = Evidence().add_observed(read, world).add(*missed).add(read).lines();
    found->fields = Details().read(read).write("missed", *missed).take();
    found->subject = {.write = missed->id};
    // An answer does not say which of two twins gave it.
    if (world.ledger().had_twin_since(read.served_by, read.invoked) ||
        world.ledger().had_twin_since(missed->served_by, missed->invoked))
      found->excuse = &excuse::kTwin;
    report(event, *std::move(found));
  }

  // None if the stale read is allowed.
  [[nodiscard]] std::optional<Finding> blame(const Operation& read, const Operation& missed,
                                             const World& world) {
    const NodeId server = read.served_by;
    const std::uint64_t invoked = world.invocation(read);
    const std::vector<Tenure>& all = tenures_[world.partition_of_key(read.key)];
    const auto own = std::ranges::find(all.rbegin(), all.rend(), server, &Tenure::node);
    if (own == all.rend()) return Finding{.says = "was never primary", .code = "not-primary"};
    // If it was appointed again during the read, it may have answered before that.
    if (own->began > invoked && algo::count(all, server, &Tenure::node) > 1) return std::nullopt;
    if (!read.observed.empty() && repeated_.contains(read.observed.front())) {
      return Finding{.says = "had applied an acknowledged write again",
                     .code = "after-failover",
                     .premise = "acknowledged-writes-survive"};
    }
    if (missed.served_by == server && world.invocation(missed) > own->began) {
      return Finding{.says = "had acknowledged it as primary of the same epoch",
                     .code = "own-write"};
    }
    const auto successor = algo::find_if(
        all, [&](const Tenure& each) { return each.epoch > own->epoch && each.began < invoked; });
    if (successor == all.end()) {
      return Finding{.says = "was the newest primary",
                     .code = "after-failover",
                     .premise = "acknowledged-writes-survive"};
    }
    const ShadowNode& node = world.node(server);
    if (node.applied >= successor->appointed && last_applied_[server] < invoked &&
        node.started < read.invoked) {
      return Finding{.says = "knew that " + to_name(successor->node) + " had replaced it",
                     .code = "deposed"};
    }
    if (!is_lease_over(read, world)) return std::nullopt;
    // Faults other than outages may slow a clock, or deliver a heartbeat much later.
    const bool is_delayed = !delaying_.empty() || read.invoked < delayed_until_;
    return Finding{.says = "had been cut off for longer than its lease",
                   .code = "not-fenced",
                   .excuse = is_delayed ? &excuse::kDelayed : nullptr};
  }

  [[nodiscard]] bool is_lease_over(const Operation& read, const World& world) const {
    const Duration lease = aftermath().lease;
    if (lease == Duration::zero() || read.invoked <= steady_since_ + 2 * lease) return false;
    return algo::none_of(world.nodes(), [&](const auto& each) {
      return each.second.leader &&
             (each.first == read.served_by || !aftermath().is_cut(each.first, read.served_by));
    });
  }

  TreeMap<PartitionId, std::vector<Tenure>> tenures_;
  TreeMap<NodeId, std::uint64_t> last_applied_;  // World::order
  MonotonicTime steady_since_{};                 // of the network and of the cluster's leaders
  TreeSet<std::string> delaying_;                // the labels of such faults, while they last
  MonotonicTime delayed_until_{};
  RepeatedWrites repeated_;
};

[[maybe_unused]] const bool registered = register_invariant<PrimaryReadsFresh>(
    "primary-reads-fresh", "a primary returns stale data only where its settings allow that",
    "Checked on every read that a partition's primary answers. It must show the writes that were "
    "acknowledged before it began. A deposed primary may miss its successors' writes until it "
    "learns of them, but with `fence` not once an outage has cut it off from the controller for "
    "two leases, unless another kind of fault was in force in the last minute. If this invariant "
    "is only a guarantee, and acknowledged-writes-survive is not "
    "guaranteed, a new primary may miss its predecessors' writes.",
    {.example = "replicate: primary\n"
                "check: [primary-reads-fresh]",
     .blind_spot =
         "direct reads, or stale reads that the settings allow; linearizable is stricter"},
    false, {}, {.yields_to_expected = true, .survives_twin = true});

}  // namespace
}  // namespace rejoin::sim::invariants::primary_reads_fresh
