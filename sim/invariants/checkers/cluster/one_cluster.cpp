
#include "model/algo.hpp"
#include "sim/invariants/evidence.hpp"

namespace rejoin::sim::invariants::one_cluster {

namespace {

class OneCluster final : public Invariant {
 public:
  // ClusterFounded keeps the invariant from systems that cannot report it.
  OneCluster() : Invariant(fact_set<fact::OperationReturned, fact::ClusterFounded>()) {}

  void after(const FactEvent& event, const World& world) override {
    const auto* const returned = std::get_if<fact::OperationReturned>(&event.fact);
    if (returned == nullptr) return;
    const Operation& operation = returned->operation;
    if (operation.direct || (operation.result != ResultKind::ok && !is_answered_read(operation))) {
      return;
    }
    const Service now{world.clusters().of(operation.served_by), operation.served_by, event.at};
    if (now.cluster.is_none()) return;
    count_judgement();
    const auto own = algo::find(first_, now.cluster, &Service::cluster);
    if (own == first_.end()) return first_.push_back(now);
    // A cluster that began to serve later is a successor, unless this one has gone on serving.
    const auto other = own + 1;
    if (other == first_.end() || operation.invoked <= other->at || !is_new({}, {})) return;
    Evidence evidence = births({now.node, other->node}, world);
    evidence.add_event(own->at, own->node, "serves the first operation of its cluster")
        .add_event(other->at, other->node, "serves the first operation of another cluster")
        .add(operation);
    report(event, {.says = "two clusters served clients at the same time: that of " +
                           to_name(other->node) + " from " + to_seconds_text(other->at) +
                           " on, and that of " + to_name(now.node) + " both before and at " +
                           to_seconds_text(event.at),
                   .evidence = evidence.lines(),
                   .code = "both-served",
                   .fields = Details().add("nodes", std::vector{now.node, other->node}).take()});
  }

  void at_end(const World& world, MonotonicTime at, std::uint64_t event) override {
    const Clusters& clusters = world.clusters();
    std::vector<NodeId> leaders;  // one for each cluster
    for (const auto& entry : world.nodes()) {
      const NodeId node = entry.first;
      if (!entry.second.up) continue;
      count_judgement();
      const auto is_peer = [&](NodeId other) { return clusters.of(other) == clusters.of(node); };
      if (clusters.leads(node) && algo::none_of(leaders, is_peer)) leaders.push_back(node);
    }
    if (leaders.size() < 2) return;
    Evidence evidence = births(leaders, world);
    for (const NodeId leader : leaders) {
      std::vector<NodeId> nodes;
      for (const auto& [id, node] : world.nodes()) {
        if (node.up && clusters.of(id) == clusters.of(leader)) nodes.push_back(id);
      }
      evidence.add_event(at, leader, "leads a cluster of " + list_text(nodes)).with_peers(nodes);
    }
    report(at, event,
           {.says = "at the end " + std::to_string(leaders.size()) +
                    " separate clusters are running, led by " + list_text(leaders),
            .evidence = evidence.lines(),
            .code = "both-running",
            .fields = Details().add("nodes", leaders).take()});
  }

  [[nodiscard]] std::string why_vacuous() const override { return "no node was up at the end"; }

 private:
  struct Service {
    ClusterId cluster;
    NodeId node;
    MonotonicTime at{};
  };

  static Evidence births(const std::vector<NodeId>& nodes, const World& world) {
    Evidence evidence;
    for (const NodeId node : nodes) {
      const Clusters::Birth* const birth = world.clusters().birth_of(world.clusters().of(node));
      if (birth == nullptr) continue;
      evidence.add_event(birth->at, birth->founder,
                         birth->is_forced ? "is forced to be the only member of a new cluster"
                                          : "has reached no cluster, and founds one");
    }
    return evidence;
  }

  std::vector<Service> first_;  // the first operation that each cluster served, oldest first
};

[[maybe_unused]] const bool registered = register_invariant<OneCluster>(
    "one-cluster", "the nodes do not split into two clusters",
    "Checked whenever an operation succeeds, and at the end of the run. A cluster must not serve "
    "an operation that was invoked after another cluster had taken over the serving of clients, "
    "and at the end only one cluster may have a leader. Direct reads do not count. It is checked "
    "automatically in scenarios with `force-new-cluster` or `membership.found-after`. The other "
    "invariants follow the first cluster, or the last one that an operator forced, and treat the "
    "nodes of any other as non-members; those of client histories see the operations of all.",
    {.example = "timeline:\n"
                "  - { crash: [node-2, node-3] }\n"
                "  - { after: 1m, force-new-cluster: node-1 }\n"
                "check: [one-cluster]",
     .blind_spot =
         "two leaders within one cluster; raft-election-safety checks each term for that"});

}  // namespace

}  // namespace rejoin::sim::invariants::one_cluster
