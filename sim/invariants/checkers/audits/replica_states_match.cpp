// Checks that replicas at the same log position have the same state.
#include <tuple>

#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/invariant.hpp"
#include "sim/invariants/raft_shadow.hpp"
#include "sim/invariants/world/contents.hpp"

namespace rejoin::sim::invariants::replica_states_match {

namespace {

class ReplicaStatesMatch final : public Invariant {
 public:
  ReplicaStatesMatch() : Invariant(fact_set<fact::StateReached, fact::ClusterFounded>()) {}

  void after(const FactEvent& event, const World& world) override {
    const auto* const state = std::get_if<fact::StateReached>(&event.fact);
    // Another cluster uses the same positions again.
    has_ended_ = has_ended_ || state == nullptr;
    if (has_ended_) return;
    const NodeId node = event.source.node;
    const bool is_data = state->of == Of::partition;
    const Seen now{node, event.at, state->digest,
                   is_data ? contents_of(world.node(node), PartitionId(state->id)) : 0};
    const auto [at, is_first] =
        first_.try_emplace({state->of, state->id, state->term, state->index}, now);
    if (is_first) return;
    count_judgement();
    const Seen& first = at->second;
    if (first.digest == now.digest && first.records == now.records) return;
    const std::string what = first.records != now.records ? "records"
                             : is_data                    ? "sessions"
                             : state->of == Of::cluster   ? "metadata"
                                                          : "configurations";
    const GroupId group = is_data ? group_of_partition(PartitionId(state->id))
                                  : std::max(GroupId(state->id), kClusterGroup);
    const std::string position =
        "entry " + std::to_string(state->index) + " of term " + std::to_string(state->term);
    report(event, {.node = node,
                   .says = to_name(node) + " and " +
                           (first.node == node ? "its earlier self" : to_name(first.node)) +
                           " have different " + what + " at " + position +
                           (is_data ? " of " + to_name(PartitionId(state->id))
                                    : group_suffix(GroupId(state->id))),
                   .evidence = Evidence()
                                   .add_event(first.at, first.node, "reaches " + position)
                                   .add_event(event.at, node, "reaches " + position)
                                   .in_group(group)
                                   .lines(),
                   .code = what + "-differ",
                   .fields = Details()
                                 .add("index", state->index)
                                 .add("term", state->term)
                                 .add("other", first.node)
                                 .take()});
  }

  [[nodiscard]] std::string why_vacuous() const override {
    return "no two replicas reached the same position";
  }

 private:
  using Of = fact::StateReached::Of;
  struct Seen {
    NodeId node;
    MonotonicTime at{};
    std::uint64_t digest = 0;
    std::uint64_t records = 0;
  };

  TreeMap<std::tuple<Of, std::uint32_t, std::uint64_t, std::uint64_t>, Seen> first_;
  bool has_ended_ = false;
};

[[maybe_unused]] const bool registered = register_invariant<ReplicaStatesMatch>(
    "replica-states-match", "replicas at the same log position have the same state",
    "Checked whenever a built-in node applies or undoes entries, installs a snapshot or recovers. "
    "It covers the cluster's metadata, the configuration of each Raft group, and the records and "
    "client sessions of each partition that has a leader. Each check takes time in proportion to "
    "the partition. The check ends if a new cluster is founded.",
    {.example = "replicate: raft\n"
                "check: [replica-states-match]",
     .blind_spot = "a replica that lags, or a mistake that every replica makes in the same way"},
    false, {}, {.keeps_history = true, .needs_audit = true, .names_cause = true});

}  // namespace

}  // namespace rejoin::sim::invariants::replica_states_match
