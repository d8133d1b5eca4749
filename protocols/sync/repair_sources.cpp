// The part of RepairQueue that decides which nodes a repair asks, and which of them must answer.
#include <algorithm>
#include <iterator>
#include <utility>

#include "model/algo.hpp"
#include "model/records/node_list.hpp"
#include "protocols/sync/repair_queue.hpp"

namespace rejoin::sync_detail {

void RepairQueue::add_missing(std::vector<NodeId>& nodes, const std::vector<NodeId>& more) {
  for (const NodeId node : more) {
    if (!contains(nodes, node)) nodes.push_back(node);
  }
}

bool RepairQueue::is_by_majority(const RepairRequest& request) {
  return request.rule == SourceRule::quorum || request.rule == SourceRule::all;
}

// A copy that overwrites cannot keep the newest of several answers, so more sources do not help it.
bool RepairQueue::must_meet_write_quorums(const RepairRequest& request) {
  return request.claims && request.merge != MergeRule::overwrite && is_by_majority(request);
}

// Invariant 7. A write quorum is a majority of all copies, so a majority of the owners that are
// left need not meet it: removed owners may hold the write, and go on acknowledging until they hear
// of it.
std::size_t RepairQueue::needed_without_owners(const RepairRequest& request) const {
  const ClusterState& state = context_.cluster.state();
  if (!must_meet_write_quorums(request)) return 0;
  if (state.members.size() >= state.incarnations.size()) return 0;
  const std::size_t copies = std::min<std::size_t>(context_.replication, state.incarnations.size());
  const std::size_t own = vouches_(request.partition) && !context_.may_be_replaced() ? 1 : 0;
  return copies - std::min<std::size_t>(copies, context_.replication / 2 + own);
}

// Invariant 8. An unrepaired source has what it acknowledged itself. Once owners have changed, a
// write quorum may have consisted of any other nodes, and no node remembers which.
void RepairQueue::ask_every_former_owner(Repair& repair) const {
  if (!context_.may_be_replaced() || context_.map().epoch.value <= 1) return;
  add_missing(repair.next, context_.others());
  repair.target = repair.next.size();
  repair.to_hear = context_.cluster.state().incarnations.size() - 1 - context_.replication / 2;
}

// Invariant 10. This node has what it acknowledged itself, unless it has lost its disk since.
bool RepairQueue::misses_current_owners(const Repair& repair) const {
  if (!must_meet_write_quorums(repair.wanted.request) || !context_.may_be_replaced()) return false;
  const PartitionId partition = repair.question.partition;
  const Incarnation* const own = context_.cluster.state().incarnations->find(context_.self);
  const bool has_forgotten = own != nullptr && own->value > 1 && !vouches_(partition);
  const auto is_unheard = [&](NodeId owner) {
    return owner == context_.self ? has_forgotten && context_.replication > 1
                                  : !contains(repair.heard, owner);
  };
  return std::cmp_greater(algo::count_if(context_.map().owners_of(partition), is_unheard),
                          context_.replication / 2);
}

// The sources that are members. When none is, or a try has failed, the replicas of today are asked
// too: the old owners may be gone for good.
std::vector<NodeId> RepairQueue::candidates(const Wanted& wanted) const {
  std::vector<NodeId> out;
  const std::vector<NodeId>& asked = wanted.request.sources;
  if (asked.empty()) return out;
  std::copy_if(asked.begin(), asked.end(), std::back_inserter(out), [this](NodeId node) {
    return node != context_.self && context_.member(node) != nullptr;
  });
  if ((!out.empty() && wanted.failures == 0) || wanted.request.rule == SourceRule::each) return out;
  for (const NodeId owner : context_.map().owners_of(wanted.request.partition)) {
    if (owner == context_.self || context_.member(owner) == nullptr) continue;
    add_missing(out, {owner});
  }
  return out;
}

}  // namespace rejoin::sync_detail
