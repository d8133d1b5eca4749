// The sessions of SourceClient that ask for the changes since this node's position.
#include <utility>

#include "model/mutant.hpp"
#include "protocols/sync/transfer/source_client.hpp"

namespace rejoin::sync_detail {

DeltaRequest SourceClient::delta_request(const Session& session, const Following& following) const {
  return {.head = head_of(session, session.step),
          .since = following.since,
          .until = following.until,
          .wants_items = following.lists,
          .chunk_bytes = context_.options.fetch_chunk_bytes};
}

bool SourceClient::well_formed_delta(const DeltaRequest& request, const DeltaReply& reply) const {
  const bool is_empty = reply.records.empty() && reply.items.empty();
  if (!shows_data(reply.state)) return is_empty && !reply.needs_copy;
  if (reply.reached.id == 0 || reply.reached.offset > reply.until) return false;
  if (reply.needs_copy) return is_empty;
  // Each reply ends the catch-up or makes progress, and the end never moves away.
  const bool is_last = reply.reached.offset == reply.until;
  if (reply.reached.offset < request.since.offset + (is_last ? 0 : 1)) return false;
  if (request.until && reply.until > *request.until) return false;
  if (request.wants_items ? !reply.records.empty() : !reply.items.empty()) return false;
  for (const Record& record : reply.records) {
    if (!well_formed(context_.store.rules(), record)) return false;
  }
  return reply.items.consistent() && reply.items.ascends() &&
         context_.ascend_within(reply.head.partition, reply.records);
}

bool SourceClient::on_delta(Address from, DeltaReply reply) {
  const PartitionId partition = reply.head.partition;
  if (!context_.knows(partition) || !known(reply.state)) return false;
  Session* const session = awaiting(from, reply.head, Phase::comparing);
  auto* const following = session != nullptr && session->following ? &*session->following : nullptr;
  if (following == nullptr || reply.head.step != session->step) return true;  // late
  if (!well_formed_delta(delta_request(*session, *following), reply)) return false;
  if (!goes_on(*session, reply.state)) return true;

  session->reached = reply.reached;
  if (MUTANT("delta-position-before-data"))
    deltas_.advance(partition, session->source, reply.reached);
  if (reply.needs_copy) {
    // A node that has most records sends their digests, and gets only the others.
    if (!session->question.has_most) ++context_.store.use().full_copies;
    // The copy is read after the position was taken, so it has every change up to there.
    session->following.reset();
    session->phase = Phase::copying;
    session->step = session->attempt = 0;
    pause(*session, context_.env.now());
    return true;
  }

  for (std::size_t n = 0; n < reply.items.size(); ++n) {
    const reconcile::Item item = reply.items.at(n);
    const std::optional<Record> mine = context_.store.get(partition, item.key);
    if (!mine || reconcile::fingerprint_of(*mine) != item.fingerprint) {
      following->differing.insert(item.key);
    }
  }
  if (context_.bus.is_audited() && !(reply.records.empty() && following->differing.empty())) {
    context_.bus.audit(deltas_.position(partition, session->source) != reply.reached,
                       "a position is logged after the records that it covers");
  }
  take_records(*session, std::move(reply.records));
  ++session->step;
  if (reply.reached.offset == reply.until) {
    reconcile::Differences found;
    found.different.assign(following->differing.begin(), following->differing.end());
    compared(*session, found);
    return true;
  }
  following->since = reply.reached;
  following->until = reply.until;
  // A long catch-up that is interrupted resumes here.
  if (following->differing.empty()) deltas_.advance(partition, session->source, reply.reached);
  session->attempt = 0;
  following->lists ? send_request(*session) : request_records(*session);
  return true;
}

}  // namespace rejoin::sync_detail
