// Checks each step of staged rebalancing against the stages and invariants of rebalance.hpp.
#include <utility>

#include "model/algo.hpp"
#include "model/records/node_list.hpp"
#include "protocols/partitioning/rebalance.hpp"

namespace rejoin {

void audit_step(NodeBus& bus, const RebalanceInput& in, const PartitionMap& next) {
  const auto is_healthy = [&in](NodeId node) {
    return contains(in.members, node) && !in.down.contains(node);
  };
  const auto copying = algo::count(next.moves, false, &Move::is_switched);
  bus.audit(std::cmp_less_equal(copying, in.options.transfers),
            "at most `cluster.transfers` partitions are copied at once",
            AUDIT_VALUES(copying, in.options.transfers));
  for (PartitionId p(0); p.value < next.partition_count(); p = p.next()) {
    const std::vector<NodeId>& owners = in.map.owners_of(p);
    const std::vector<NodeId>& target = in.target.owners_of(p);
    const Move* const before = in.map.move_of(p);
    const Move* const move = next.move_of(p);
    const Epoch since = in.map.changed_at(p);
    const auto values = [&](Describer& out) {
      out("partition", p)("owners", owners)("target", target)("next owners", next.owners_of(p));
      if (before != nullptr) out("move", *before);
      if (move != nullptr) out("next move", *move);
    };
    const bool is_possible = !in.stalled.contains(p) && algo::all_of(owners, is_healthy) &&
                             algo::all_of(target, is_healthy);
    bus.audit(move == nullptr || move->is_switched ||
                  (is_healthy(move->to) && contains(target, move->to)),
              "a partition is copied only to a live node that should own it", values);
    const auto is_written_off = [&](NodeId node) { return in.map.takes_writes(node, p); };
    if (algo::any_of(in.departed, is_written_off)) continue;
    if (before == nullptr) {
      const auto is_owner = [&owners](NodeId node) { return contains(owners, node); };
      bus.audit(next.owners_of(p) == owners, "owners change only when a copy is complete", values);
      bus.audit(move != nullptr || !is_possible || std::cmp_equal(copying, in.options.transfers) ||
                    algo::all_of(target, is_owner),
                "a move begins as soon as its nodes are live and a transfer is free", values);
    } else if (!before->is_switched) {
      const auto report = in.progress.find(before->to);
      const bool is_copied = report != in.progress.end() && report->second.copied.contains(p) &&
                             report->second.copied.at(p) == since;
      bus.audit(move == nullptr || move->is_switched == is_copied,
                "owners change only when a copy is complete", values);
      bus.audit(move != nullptr || !is_possible || !contains(target, before->to) ||
                    contains(target, before->from),
                "a move is cancelled only if it is unwanted or cannot proceed", values);
    } else if (move == nullptr && !in.has_leaders) {
      for (const NodeId node : in.members) {
        const auto report = in.progress.find(node);
        bus.audit(node == before->to || !in.map.takes_writes(node, p) ||
                      (report != in.progress.end() && report->second.durable >= since),
                  "a move ends only when the old owners have recorded the switch", values);
      }
    }
  }
}

}  // namespace rejoin
