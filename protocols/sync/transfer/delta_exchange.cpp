#include "protocols/sync/transfer/delta_exchange.hpp"

#include <utility>

#include "model/mutant.hpp"

namespace rejoin::sync_detail {

bool DeltaExchange::on_reply(const ExchangeSession& session, DeltaReply reply) {
  if (reply.head.step != step_) return true;  // late
  if (!fits_request(reply)) return false;
  const PartitionId partition = session.partition();
  const auto advance = [&deltas = deltas_, session, reached = reply.reached] {
    deltas.advance(session.partition(), session.source(), reached);
  };
  if (MUTANT("delta-position-before-data")) advance();
  for (std::size_t n = 0; n < reply.items.size(); ++n) {
    const reconcile::Item item = reply.items.at(n);
    const std::optional<Record> mine = context_.store.get(partition, item.key);
    if (!mine || reconcile::fingerprint_of(*mine) != item.fingerprint) differing_.insert(item.key);
  }
  if (context_.bus.is_audited() && !reply.needs_copy &&
      !(reply.records.empty() && differing_.empty())) {
    context_.bus.audit(deltas_.position(partition, session.source()) != reply.reached,
                       "a position is logged after the records that it covers",
                       AUDIT_VALUES(partition, session.source(), reply.reached));
  }
  if (!reply.needs_copy && !session.merge(std::move(reply.records))) return false;
  if (!(reply.needs_copy && MUTANT("delta-copy-not-saved"))) session.on_success(advance);
  session.count_chunk();
  if (reply.needs_copy || reply.reached.offset != reply.until) session.note_progress();
  if (reply.needs_copy) {
    // A node that has most records sends their digests, and gets only the others.
    if (!session.has_most()) ++context_.store.use().full_copies;
    // The copy is read after the position was taken, so it has every change up to there.
    session.fall_back(Means::copy);
  } else if (reply.reached.offset == reply.until) {
    reconcile::Differences found;
    found.different.assign(differing_.begin(), differing_.end());
    session.finish(std::move(found));
  } else {
    ++step_;
    request_.since = reply.reached;
    request_.until = reply.until;
    if (differing_.empty()) advance();  // a long catch-up that is interrupted resumes here
    ask(session);
  }
  return true;
}

bool DeltaExchange::fits_request(const DeltaReply& reply) const {
  if (reply.reached.id == 0 || reply.reached.offset > reply.until) return false;
  if (reply.needs_copy) return reply.records.empty() && reply.items.empty();
  // Each reply ends the catch-up or makes progress, and the end never moves away.
  const bool is_last = reply.reached.offset == reply.until;
  if (reply.reached.offset < request_.since.offset + (is_last ? 0 : 1)) return false;
  if (request_.until && reply.until > *request_.until) return false;
  if (request_.wants_items ? !reply.records.empty() : !reply.items.empty()) return false;
  return reply.items.consistent() && reply.items.ascends() &&
         context_.ascend_within(reply.head.partition, reply.records);
}

}  // namespace rejoin::sync_detail
