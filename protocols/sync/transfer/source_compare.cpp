// The sessions of SourceClient that compare: they find out what differs, pull, and push.
#include <algorithm>
#include <iterator>
#include <utility>

#include "model/check.hpp"
#include "model/sized_value.hpp"
#include "protocols/sync/transfer/source_client.hpp"
#include "protocols/sync/transfer/source_server.hpp"

namespace rejoin::sync_detail {

SourceClient::Session* SourceClient::awaiting(Address from, const CompareHead& head, Phase phase) {
  Session* const session = find({head.repair, head.source}, phase);
  if (session == nullptr || from != session->address) return nullptr;
  // Each round numbers its requests from the start, and they may ask about other keys.
  if (head.attempt / context_.options.fetch_attempts != session->question.round) return nullptr;
  // An exchange has several requests open, and tells late answers itself.
  const bool in_turn = phase == Phase::comparing || head.step == session->step;
  return in_turn && head.partition == session->question.partition ? session : nullptr;
}

// Each step has its own place in tags: digests, lists, pulls and pushes count apart by their kind.
template <class Ask>
void SourceClient::send(Session& session, const Ask& message) {
  if (!locate(session)) return;
  context_.env.send_message(session.address, Transport::stream, message, Purpose::repair,
                            identity_of(message.head, Ask::kind), message.head.attempt);
}

template <class Ask, class Request>
void SourceClient::send_round(Session& session, const std::vector<Request>& requests) {
  if (!requests.empty()) listener_.on_round(session.question.repair);
  for (const Request& request : requests) {
    send(session, Ask{.head = head_of(session, request.number), .request = request});
  }
}

// Sends the requests that are not answered yet.
void SourceClient::send_open(Session& session) {
  if (auto* trees = std::get_if<reconcile::MerkleExchange>(&session.exchange)) {
    send_round<MerkleAsk>(session, trees->resend());
  } else if (auto* lists = std::get_if<reconcile::DigestListExchange>(&session.exchange)) {
    send_round<ListAsk>(session, lists->resend());
  } else if (auto* ranges = std::get_if<reconcile::RangeExchange>(&session.exchange)) {
    send_round<RangeQuery>(session, ranges->resend());
  } else if (auto* symbols = std::get_if<reconcile::SymbolExchange>(&session.exchange)) {
    const reconcile::SymbolRequest request = symbols->request();
    listener_.on_round(session.question.repair);
    send(session, SymbolQuery{.head = head_of(session, request.number), .request = request});
  } else if (auto* following = std::get_if<Following>(&session.exchange)) {
    listener_.on_round(session.question.repair);
    send(session, delta_request(session, *following));
  } else if (session.phase == Phase::pulling) {
    const std::span<const Key> keys = keys_asked(session);
    send(session, PullRequest{.head = head_of(session, session.step),
                              .keys = {keys.begin(), keys.end()},
                              .chunk_bytes = context_.options.fetch_chunk_bytes,
                              .known = session.known});
  } else {
    CHECK_THAT(session.phase == Phase::pushing);
    listener_.on_round(session.question.repair);
    send(session, PushRequest{.head = head_of(session, session.step), .records = session.sent});
  }
}

// ---- What differs ---------------------------------------------------------------------------

void SourceClient::begin_comparison(Session& session) {
  const PartitionId partition = session.question.partition;
  if (session.how.means == Means::trees) {
    CHECK_THAT(trees_.keeps());
    trees_.begin_comparison(partition, context_.env.self(), session.question.repair);
    const MonotonicTime ready = trees_.ready_at(partition);
    if (ready > context_.env.now()) return pause(session, ready);
    const TreeOptions& options = trees_.options();
    auto& exchange = session.exchange.emplace<reconcile::MerkleExchange>(
        session.question.repair, options.shape, options.exchange);
    send_round<MerkleAsk>(session, exchange.start(trees_.replica(partition)));
  } else if (session.how.means == Means::ranges) {
    auto& exchange = session.exchange.emplace<reconcile::RangeExchange>(session.how.ranges);
    send_round<RangeQuery>(session, exchange.start(lists_of(session), context_.options.scale));
  } else if (session.how.means == Means::symbols) {
    session.exchange.emplace<reconcile::SymbolExchange>(lists_of(session), session.how.symbols);
    send_open(session);
  } else if (session.how.means == Means::changes) {
    CHECK_THAT(deltas_.keeps() && session.how.pull && !session.how.push);
    const bool lists = session.question.has_most || turns_[session.question.repair].has_begun;
    session.exchange.emplace<Following>(
        Following{.since = deltas_.position(partition, session.source), .lists = lists});
    if (!lists) return request_records(session);
    send_open(session);
  } else {
    auto& exchange = session.exchange.emplace<reconcile::DigestListExchange>(
        session.question.repair,
        reconcile::DigestListOptions{
            .chunk_items = context_.page(reconcile::DigestListOptions().chunk_items)});
    send_round<ListAsk>(session, exchange.start(lists_of(session)));
  }
  progress(session);
}

// Who does not take equal versions for equal has no fingerprint in common with anybody.
reconcile::OrderedReplica SourceClient::lists_of(const Session& session) const {
  reconcile::OrderedReplica own = ordered_replica(context_, session.question.partition);
  if (!session.how.distrusts_equal) return own;
  return {.first =
              [own](const reconcile::KeyRange& range, std::size_t count) {
                std::vector<reconcile::Item> items = own.first(range, count);
                for (reconcile::Item& item : items) item.fingerprint.hash.high ^= 1;
                return items;
              },
          .page_items = own.page_items};
}

bool SourceClient::on_merkle(Address from, const MerkleTold& told) {
  if (!context_.knows(told.head.partition) || !known(told.state)) return false;
  Session* const session = awaiting(from, told.head, Phase::comparing);
  if (session == nullptr) return true;  // late
  auto* const exchange = std::get_if<reconcile::MerkleExchange>(&session->exchange);
  if (exchange == nullptr) return true;
  if (told.state == SourceState::building) {
    progress(*session);  // it lives, and will answer
    return true;
  }
  if (!goes_on(*session, told.state)) return true;
  const auto next = exchange->on_answer(trees_.replica(told.head.partition), told.answer);
  if (!next) return next.error() == reconcile::Refusal::not_asked;  // late; else no right answer
  send_round<MerkleAsk>(*session, *next);
  progress(*session);
  using enum reconcile::MerkleExchange::Outcome;
  if (exchange->outcome() == other_shape) {
    close(*session, Outcome::unable);
  } else if (exchange->outcome() == done) {
    compared(*session, exchange->result());
  }
  return true;
}

bool SourceClient::on_list(Address from, const ListTold& told) {
  if (!context_.knows(told.head.partition) || !known(told.state)) return false;
  Session* const session = awaiting(from, told.head, Phase::comparing);
  if (session == nullptr) return true;  // late
  auto* const exchange = std::get_if<reconcile::DigestListExchange>(&session->exchange);
  if (exchange == nullptr || !goes_on(*session, told.state)) return true;
  const auto next = exchange->on_answer(lists_of(*session), told.answer);
  if (!next) return next.error() == reconcile::Refusal::not_asked;
  send_round<ListAsk>(*session, *next);
  progress(*session);
  if (exchange->done()) compared(*session, exchange->result());
  return true;
}

bool SourceClient::on_ranges(Address from, const RangeReply& reply) {
  if (!context_.knows(reply.head.partition) || !known(reply.state)) return false;
  Session* const session = awaiting(from, reply.head, Phase::comparing);
  if (session == nullptr) return true;  // late
  auto* const exchange = std::get_if<reconcile::RangeExchange>(&session->exchange);
  if (exchange == nullptr || !goes_on(*session, reply.state)) return true;
  const auto next = exchange->on_answer(lists_of(*session), reply.answer);
  if (!next) return next.error() == reconcile::Refusal::not_asked;
  progress(*session);
  send_round<RangeQuery>(*session, *next);
  if (exchange->done()) compared(*session, exchange->result());
  return true;
}

bool SourceClient::on_symbols(Address from, const SymbolReply& reply) {
  if (!context_.knows(reply.head.partition) || !known(reply.state)) return false;
  Session* const session = awaiting(from, reply.head, Phase::comparing);
  if (session == nullptr) return true;  // late
  auto* const exchange = std::get_if<reconcile::SymbolExchange>(&session->exchange);
  if (exchange == nullptr || !goes_on(*session, reply.state)) return true;
  const auto state = exchange->on_answer(lists_of(*session), reply.answer);
  if (!state) return state.error() == reconcile::Refusal::not_asked;
  progress(*session);
  switch (*state) {
    case reconcile::SymbolExchange::State::open:
      send_open(*session);
      break;
    case reconcile::SymbolExchange::State::done:
      compared(*session, exchange->result());
      break;
    case reconcile::SymbolExchange::State::failed:
      session->how.means = Means::lists;
      begin_comparison(*session);
      break;
  }
  return true;
}

void SourceClient::compared(Session& session, const reconcile::Differences& found) {
  if (session.how.pull) {
    std::merge(found.missing_here.begin(), found.missing_here.end(), found.different.begin(),
               found.different.end(), std::back_inserter(session.wanted));
  }
  if (session.how.push) {
    session.offered.insert(found.missing_there.begin(), found.missing_there.end());
    // What differs is offered when the pull has shown that the source has not got all of it.
    if (!session.how.pull) session.offered.insert(found.different.begin(), found.different.end());
  }
  session.exchange.emplace<std::monostate>();
  pull(session);
}

// ---- Records -------------------------------------------------------------------------------

std::span<const Key> SourceClient::keys_asked(const Session& session) const {
  const std::span<const Key> left = std::span(session.wanted).subspan(session.pulled);
  return left.first(std::min(left.size(), session.keys_max.value_or(context_.scaled(1024))));
}

void SourceClient::pull(Session& session) {
  session.phase = Phase::pulling;
  if (session.pulled == session.wanted.size()) return push(session);
  request_records(session);
}

bool SourceClient::well_formed_pull(const Session& session, const PullReply& reply) const {
  if (!shows_data(reply.state)) return reply.records.empty() && reply.covered == 0;
  const std::span<const Key> keys = keys_asked(session);
  if (reply.covered == 0 || reply.covered > keys.size()) return false;
  auto asked = keys.begin();
  const auto end = asked + static_cast<std::ptrdiff_t>(reply.covered);
  for (const Record& record : reply.records) {
    asked = std::find(asked, end, record.key);
    if (asked == end || !well_formed(context_.store.rules(), record)) return false;
    ++asked;
  }
  return true;
}

bool SourceClient::on_pulled(Address from, const PullReply& reply) {
  if (!context_.knows(reply.head.partition) || !known(reply.state)) return false;
  Session* const session = awaiting(from, reply.head, Phase::pulling);
  if (session == nullptr) return true;  // late
  if (!well_formed_pull(*session, reply)) return false;
  if (!goes_on(*session, reply.state)) return true;
  const auto keys = keys_asked(*session).first(static_cast<std::size_t>(reply.covered));
  session->pulled += keys.size();
  // With large values, most of a long list of keys would be sent again and again.
  session->keys_max = std::min<std::size_t>(2 * keys.size(), context_.page(1024));
  ++session->step;
  take_records(*session, reply.records);
  if (session->how.push) {
    // Merged by now. Whoever holds less than that is told.
    auto record = reply.records.begin();
    for (const Key& key : keys) {
      const bool there = record != reply.records.end() && record->key == key;
      const std::optional<Record> mine = context_.store.get(reply.head.partition, key);
      if (mine && (there ? *mine != *record : !is_known(session->known, *mine)))
        session->offered.insert(key);
      if (there) ++record;
    }
  }
  pull(*session);
  return true;
}

void SourceClient::push(Session& session) {
  end_turn(session);
  session.phase = Phase::pushing;
  session.sent.clear();
  std::uint64_t bytes = 0;
  while (!session.offered.empty() && bytes < context_.options.fetch_chunk_bytes) {
    const Key key = *session.offered.begin();
    session.offered.erase(session.offered.begin());
    std::optional<Record> record = context_.store.get(session.question.partition, key);
    if (!record) continue;
    // What a crash here could take back is nobody else's yet. It differs again next time.
    if (context_.store.sequence_of(session.question.partition, key) >
        context_.store.durable_sequence()) {
      continue;
    }
    bytes += key.size() + value_size(record->value);
    session.sent.push_back(*std::move(record));
  }
  if (session.sent.empty()) return close(session, session.whole);
  request_records(session);
}

bool SourceClient::on_pushed(Address from, const PushReply& reply) {
  if (!context_.knows(reply.head.partition) || !known(reply.state)) return false;
  Session* const session = awaiting(from, reply.head, Phase::pushing);
  if (session == nullptr || !goes_on(*session, reply.state)) return true;
  ++session->step;
  push(*session);
  return true;
}

}  // namespace rejoin::sync_detail
