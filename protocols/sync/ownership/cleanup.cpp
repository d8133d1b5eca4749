#include "protocols/sync/ownership/cleanup.hpp"

#include <utility>

namespace rejoin::sync_detail {

bool Cleanup::is_former(PartitionId partition) const {
  return keeper_.has_returned() && !context_.map().takes_writes(context_.self, partition);
}

void Cleanup::begin(bool owners_fetch) {
  owners_fetch_ = owners_fetch;
  is_ordered_ = true;
  epoch_ = {};
  on_timer();
}

void Cleanup::on_timer() {
  const PartitionMap& map = context_.map();
  if (keeper_.has_returned() && is_ordered_) {
    // The order also covers a rebalancing that is under way, so it lasts until the map is stable.
    is_ordered_ = epoch_ != map.epoch || !map.moves.empty();
    for (PartitionId p(0); p.value < map.partition_count(); p = p.next()) {
      if (context_.store.record_count(p) != 0) unconfirmed_[p];
    }
  }
  ++round_;
  epoch_ = map.epoch;
  for (const auto& [partition, owners] : std::exchange(unconfirmed_, {})) {
    if (!is_former(partition)) continue;
    if (!map.changed.empty()) {
      release(partition);
      continue;
    }
    if (!owners_fetch_) continue;
    for (const NodeId owner : unconfirmed_[partition] = map.owners_of(partition)) {
      const Member* const member = context_.member(owner);
      if (member == nullptr) continue;
      const FreshnessRequest request{.repair = round_,
                                     .source = owner,
                                     .partition = partition,
                                     .epoch = epoch_,
                                     .number = round_};
      context_.env.send_message(member->address, request, Purpose::repair,
                                identity_of(partition, round_, owner, 0));
    }
  }
  if (is_ordered_ || !unconfirmed_.empty())
    context_.env.arm(kCleanupTimer, context_.env.now() + context_.options.fetch_timeout);
}

bool Cleanup::on_reply(Address /*from*/, const FreshnessReply& reply) {
  const auto at = unconfirmed_.find(reply.partition);
  if (at == unconfirmed_.end() || reply.repair != round_) return false;
  if (reply.state == SourceState::ready && epoch_ == context_.map().epoch)
    std::erase(at->second, reply.source);
  if (!at->second.empty()) return true;
  unconfirmed_.erase(at);
  release(reply.partition);
  return true;
}

void Cleanup::release(PartitionId partition) {
  keeper_.disown(partition);
  released_.insert(partition);
  drop_released();
}

void Cleanup::drop_released() {
  if (!keeper_.is_durable()) return;
  for (const PartitionId partition : std::exchange(released_, {})) {
    if (!is_former(partition)) continue;
    context_.bus.audit(!keeper_.vouches_for(partition),
                       "a node stops vouching for a copy before it drops it",
                       AUDIT_VALUES(partition));
    deltas_.forget_positions(partition);
    context_.store.drop(partition);
  }
}

}  // namespace rejoin::sync_detail
