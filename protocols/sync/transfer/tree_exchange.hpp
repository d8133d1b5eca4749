// The asking side of a comparison of the Merkle trees that TreeKeeper keeps.
#pragma once

#include "protocols/sync/transfer/compare_messages.hpp"
#include "protocols/sync/transfer/tree_keeper.hpp"

namespace rejoin::sync_detail {

class TreeExchange final : public Exchange {
 public:
  TreeExchange(TreeKeeper& trees, std::uint64_t repair)
      : trees_(trees), core_(repair, trees.options().shape, trees.options().exchange) {}

  void start(const ExchangeSession& session) override {
    session.send_round<MerkleAsk>(core_.start(trees_.replica(session.partition())));
  }
  void resend(const ExchangeSession& session) override {
    session.send_round<MerkleAsk>(core_.resend());
  }

  bool on_reply(const ExchangeSession& session, const MerkleTold& told) {
    const auto next = core_.on_answer(trees_.replica(session.partition()), told.answer);
    if (!next) return next.error() == reconcile::Refusal::not_asked;
    session.send_round<MerkleAsk>(*next);
    session.note_progress();
    using enum reconcile::MerkleExchange::Outcome;
    if (core_.outcome() == other_shape) session.give_up();
    if (core_.outcome() == done) session.finish(core_.result());
    return true;
  }

 private:
  TreeKeeper& trees_;
  reconcile::MerkleExchange core_;
};

}  // namespace rejoin::sync_detail
