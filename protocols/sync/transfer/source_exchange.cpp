// Connects the sessions of SourceClient with the exchanges of mechanisms.
#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "protocols/sync/transfer/source_client.hpp"

namespace rejoin {

namespace sync_detail {

namespace {

// Sorts the lists. A key that is in several of them differs.
void normalize(reconcile::Differences& found) {
  const auto sort = [](std::vector<Key>& keys) {
    if (!std::ranges::is_sorted(keys)) algo::stable_sort(keys);
    keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
  };
  sort(found.missing_here);
  sort(found.missing_there);
  std::ranges::set_intersection(found.missing_here, found.missing_there,
                                std::back_inserter(found.different));
  sort(found.different);
  const auto differs = [&found](const Key& key) {
    return std::ranges::binary_search(found.different, key);
  };
  algo::erase_if(found.missing_here, differs);
  algo::erase_if(found.missing_there, differs);
}

}  // namespace

ExchangeSession SourceClient::handle_of(const Session& session) {
  return {*this, session.exchange_number, head_of(session, 0)};
}

SourceClient::Session* SourceClient::exchanging(const CompareHead& head, std::uint64_t number) {
  const auto at = sessions_.find({head.repair, head.source});
  return at != sessions_.end() && at->second.exchange_number == number ? &at->second : nullptr;
}

void SourceClient::begin_comparison(Session& session) {
  const std::shared_ptr<Exchange> exchange = providers_(session.how);
  CHECK_THAT(exchange != nullptr);  // a Transfer::method must implement make_exchange
  const ExchangeSession handle(*this, ++exchanges_, head_of(session, 0));
  if (const MonotonicTime ready = exchange->ready_at(handle); ready > context_.env.now())
    return pause(session, ready);
  session.exchange = exchange;
  session.exchange_number = exchanges_;
  exchange->start(handle);
  handle.note_progress();
}

bool SourceClient::deliver(const std::type_info& type, Address from, const CompareHead& head,
                           SourceState state,
                           const std::function<bool(Exchange&, const ExchangeSession&)>& take) {
  if (!context_.knows(head.partition) || !known(state)) return false;
  Session* const session = awaiting(from, head, Phase::comparing);
  if (session == nullptr || session->exchange == nullptr) return true;  // late
  const std::shared_ptr<Exchange> kept = session->exchange;
  Exchange& exchange = *kept;
  if (typeid(exchange) != type) return true;
  if (session->asked != 0 && (!session->open_request || head.step != session->asked)) return true;
  if (state == SourceState::building) {
    progress(*session);  // the source is alive, and will answer
    return true;
  }
  if (!goes_on(*session, state)) return true;
  if (std::exchange(session->open_request, nullptr)) progress(*session);
  return take(exchange, handle_of(*session));
}

}  // namespace sync_detail

void ExchangeSession::ask_with(std::function<void(std::uint32_t step)> send_request) const {
  auto* const session = client_->exchanging(head_, number_);
  if (session == nullptr) return;
  session->open_request = std::move(send_request);
  ++session->asked;
  client_->send_when_allowed(*session);
}

void ExchangeSession::send_with(MessageKind kind, std::uint32_t step,
                                const std::function<Bytes(const ExchangeHead&)>& frame_of) const {
  auto* const session = client_->exchanging(head_, number_);
  if (session == nullptr || !client_->locate(*session)) return;
  const ExchangeHead head = client_->head_of(*session, step);
  client_->context_.env.send(session->address, Transport::stream, frame_of(head),
                             {kind, Purpose::repair, identity_of(head, kind), head.attempt});
}

void ExchangeSession::count_round() const {
  if (client_->exchanging(head_, number_) != nullptr) client_->listener_.on_round(head_.repair);
}

void ExchangeSession::note_progress() const {
  auto* const session = client_->exchanging(head_, number_);
  if (session != nullptr && !session->is_waiting) client_->progress(*session);
}

void ExchangeSession::await_turn() const {
  if (auto* const session = client_->exchanging(head_, number_)) client_->request_records(*session);
}

bool ExchangeSession::follows_another() const {
  const auto* const session = client_->exchanging(head_, number_);
  return session != nullptr && !session->has_had_turn && client_->turns_[repair()].has_begun;
}

bool ExchangeSession::has_most() const {
  const auto* const session = client_->exchanging(head_, number_);
  return session != nullptr && session->question.has_most;
}

void ExchangeSession::count_chunk() const {
  if (auto* const session = client_->exchanging(head_, number_)) ++session->step;
}

void ExchangeSession::on_success(std::function<void()> done) const {
  if (auto* const session = client_->exchanging(head_, number_))
    session->on_success = std::move(done);
}

bool ExchangeSession::merge(std::vector<Record> records) const {
  const sync_detail::SyncContext& context = client_->context_;
  for (const Record& record : records) {
    if (partition_of(record.key, context.gate.partition_count()) != partition() ||
        !well_formed(context.store.rules(), record))
      return false;
  }
  if (auto* const session = client_->exchanging(head_, number_))
    client_->take_records(*session, std::move(records));
  return true;
}

void ExchangeSession::finish(reconcile::Differences found) const {
  sync_detail::normalize(found);
  if (auto* const session = client_->exchanging(head_, number_)) client_->compared(*session, found);
}

void ExchangeSession::give_up() const {
  if (auto* const session = client_->exchanging(head_, number_))
    client_->close(*session, sync_detail::Outcome::unable);
}

void ExchangeSession::fall_back(Means means) const {
  auto* const session = client_->exchanging(head_, number_);
  if (session == nullptr) return;
  session->drop_exchange();
  session->step = 0;
  session->how.method = nullptr;
  session->how.means = means;
  if (means != Means::copy) return client_->begin_comparison(*session);
  // A copy cannot push, and the repair relies on a push having happened.
  if (session->how.push) {
    session->how.means = Means::lists;
    return client_->begin_comparison(*session);
  }
  session->phase = sync_detail::SourceClient::Phase::copying;
  client_->pause(*session, client_->context_.env.now());
}

}  // namespace rejoin
