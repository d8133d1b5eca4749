// The asking side of a catch-up from a source's backlog, from this node's position in it.
#pragma once

#include "model/tree_map.hpp"
#include "protocols/sync/transfer/delta_keeper.hpp"

namespace rejoin::sync_detail {

class DeltaExchange final : public Exchange {
 public:
  DeltaExchange(SyncContext& context, DeltaKeeper& deltas) : context_(context), deltas_(deltas) {}

  void start(const ExchangeSession& session) override {
    request_.since = deltas_.position(session.partition(), session.source());
    request_.wants_items = session.has_most() || session.follows_another();
    request_.chunk_bytes = context_.options.fetch_chunk_bytes;
    ask(session);
  }
  void resend(const ExchangeSession& session) override {
    session.count_round();
    session.send(request_, step_);
  }

  bool on_reply(const ExchangeSession& session, DeltaReply reply);

 private:
  void ask(const ExchangeSession& session) {
    request_.wants_items ? resend(session) : session.await_turn();
  }

  [[nodiscard]] bool fits_request(const DeltaReply& reply) const;

  SyncContext& context_;
  DeltaKeeper& deltas_;
  DeltaRequest request_;
  std::uint32_t step_ = 0;
  TreeSet<Key> differing_;  // listed by the source, and not the same here
};

}  // namespace rejoin::sync_detail
