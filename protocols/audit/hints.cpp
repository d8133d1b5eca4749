// Hinted handoff (Dynamo, section 4.6): a write that an owner does not confirm becomes a hint, and
// the hint is kept exactly until that owner confirms it.
#include "model/algo.hpp"
#include "protocols/audit/node_audit.hpp"
#include "protocols/coordinator/coordinator_impl.hpp"
#include "protocols/node/dispatch.hpp"
#include "protocols/sync/hints/hint_messages.hpp"

namespace rejoin {

void NodeAudit::note_sent_write(Address to, const Frame& frame) {
  if (const auto write = message_in<ReplicaWrite>(frame)) {
    const NodeId owner = member_at(to);
    if (owns(owner, write->record.key) && !hinted_.contains({owner, write->record.key}))
      unconfirmed_[{write->id, owner}] = write->record.key;
  } else if (const auto hint = message_in<sync_detail::HintDelivery>(frame)) {
    const auto known = deliveries_.find(hint->seq);
    if (known == deliveries_.end()) return;
    known->second.life = hint->life;
    node_.bus.audit(!known->second.is_acknowledged, "an acknowledged hint is not sent again",
                    AUDIT_VALUES(hint->target, hint->record.key, hint->seq));
  }
}

void NodeAudit::note_confirmation(const Frame& frame) {
  if (const auto reply = message_in<ReplicaWriteReply>(frame)) {
    if (reply->accepted) unconfirmed_.erase({reply->id, reply->replica});
  } else if (const auto kept = message_in<HintedWriteReply>(frame)) {
    unconfirmed_.erase({kept->id, kept->owner});
  } else if (const auto delivered = message_in<sync_detail::HintDelivered>(frame)) {
    const auto known = deliveries_.find(delivered->seq);
    if (known == deliveries_.end() || known->second.life != delivered->life) return;
    known->second.is_acknowledged |=
        delivered->accepted && member_at(asker_) == known->second.owner;
  }
}

void NodeAudit::on_hinted(NodeId owner, const Key& key) {
  hinted_.emplace(owner, key);
  algo::erase_if(unconfirmed_, [&](const auto& each) {
    return each.first.second == owner && each.second == key;
  });
}

void NodeAudit::on_fact(const Fact& fact) {
  if (const auto* stored = std::get_if<fact::HintStored>(&fact)) {
    on_hinted(stored->owner, stored->key);
    if (owns(stored->owner, stored->key)) deliveries_[stored->seq] = {.owner = stored->owner};
  } else if (const auto* ended = std::get_if<fact::HintEnded>(&fact)) {
    on_hinted(ended->owner, ended->key);
  } else if (is_any<fact::MapApplied, fact::MembersApplied>(fact)) {
    unconfirmed_.clear();
    deliveries_.clear();
  }
}

void NodeAudit::on_hint_ended(std::uint64_t seq, bool is_delivered) {
  const auto known = deliveries_.extract(seq);
  node_.bus.audit(!is_delivered || known.empty() || known.mapped().is_acknowledged,
                  "a hint counts as delivered only when its owner has acknowledged it",
                  AUDIT_VALUES(seq, known.mapped().owner));
}

void NodeAudit::check_missed_writes(const ArmedTimers& timers) {
  hinted_.clear();
  node_.bus.audit(
      unconfirmed_.empty() || timers.fires_by(coordinator_detail::kMissedTimer),
      "a write that an owner has not confirmed becomes a hint",
      AUDIT_VALUES(unconfirmed_.begin()->first.first, unconfirmed_.begin()->first.second));
}

bool NodeAudit::owns(NodeId node, const Key& key) const {
  return map().partition_count() != 0 &&
         map().owns(node, partition_of(key, map().partition_count()));
}

}  // namespace rejoin
