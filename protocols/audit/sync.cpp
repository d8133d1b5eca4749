// The invariants of the parts of a SyncManager. Most say that unfinished work waits for something
// that will happen, within the time that the settings allow.
#include <algorithm>

#include "protocols/audit/timers.hpp"
#include "protocols/sync/manager_parts.hpp"

namespace rejoin {

void SyncManager::audit_state(const ArmedTimers& timers) const {
  if (!impl_->context.store.ready()) return;
  impl_->queue.audit(timers);
  impl_->keeper.audit(timers);
  if (impl_->hints && impl_->hints->ready()) impl_->hints->audit(timers);
  impl_->context.bus.audit(
      !impl_->tombstones.collects() || timers.fires_by(sync_detail::kTombstoneTimer),
      "tombstones are swept periodically",
      AUDIT_VALUES(timers.deadline(sync_detail::kTombstoneTimer)));
}

namespace sync_detail {

void RepairQueue::audit(const ArmedTimers& timers) const {
  constexpr int kBackoffsMax = 16;
  NodeBus& bus = context_.bus;
  const SyncOptions& options = context_.options;
  const MonotonicTime now = context_.env.now();
  bus.audit(active_.size() <= options.fetches_in_flight, "concurrent repairs are bounded",
            AUDIT_VALUES(active_.size(), options.fetches_in_flight));
  if (may_start_ && active_.size() < options.fetches_in_flight) {
    for (const auto& [order, wanted] : waiting_) {
      // The slot of a repair that has failed may stay empty during its backoff.
      bus.audit(active_.contains(wanted.request.partition) ||
                    timers.fires_by(kQueueTimer, now + kBackoffsMax * options.retry_backoff),
                "a repair that has a slot starts within the longest backoff",
                AUDIT_VALUES(waiting_.size(), timers.deadline(kQueueTimer)));
    }
  }
  std::size_t questions = 0;
  for (const auto& [partition, repair] : active_) {
    questions += repair.in_flight;
    const bool is_waiting =
        repair.phase == Phase::settling
            ? repair.seq > context_.store.durable_sequence()
            : repair.in_flight != 0 || timers.fires_by(TimerId(kPauseTimers + partition.value),
                                                       now + options.retry_backoff);
    bus.audit(is_waiting, "a repair waits for a source, a retry or the disk",
              AUDIT_VALUES(repair.question.partition, repair.in_flight, repair.seq,
                           context_.store.durable_sequence()));
    bus.audit(context_.is_owner(partition) || context_.is_incoming(partition),
              "a node repairs only its own partitions",
              AUDIT_VALUES(repair.question.partition, context_.map().epoch));
  }
  client_.audit(timers, questions);
}

void SourceClient::audit(const ArmedTimers& timers, std::size_t questions) const {
  NodeBus& bus = context_.bus;
  bus.audit(sessions_.size() == questions, "each session belongs to a repair that waits for it",
            AUDIT_VALUES(sessions_.size(), questions));
  for (const auto& [key, session] : sessions_) {
    const MonotonicTime latest =
        session.paused ? kForever : context_.env.now() + context_.options.fetch_timeout;
    bus.audit((session.is_waiting || timers.fires_by(session.timer, latest)) &&
                  session.attempt < context_.options.fetch_attempts,
              "a silent source is given up after `fetch.attempts` timeouts",
              AUDIT_VALUES(session.source, session.attempt, timers.deadline(session.timer)));
  }
  for (const auto& [repair, turns] : turns_) {
    bus.audit(
        turns.sender.is_none() ? turns.waiting.empty() : sessions_.contains({repair, turns.sender}),
        "a source waits for its turn only behind one that is sending",
        AUDIT_VALUES(turns.sender, turns.waiting));
  }
}

void GateKeeper::audit(const ArmedTimers& timers) const {
  if (!fenced() || timers.fires_by(kSettleTimer)) return;
  for (PartitionId p(0); p.value < holdings_.size(); p = p.next()) {
    const bool may_serve = has_returned() && context_.is_owner(p);
    context_.bus.audit(
        context_.gate.is_open(p) ? may_serve
                                 : !may_serve || !holdings_[p.value].claimed || queue_.pending(p),
        "a fence is open on an owner that has nothing to repair, and only on an owner",
        AUDIT_VALUES(p, context_.gate.is_open(p), may_serve, queue_.pending(p)));
  }
}

void HintReplay::audit(const ArmedTimers& timers) const {
  NodeBus& bus = context_.bus;
  const MonotonicTime now = context_.env.now();
  MonotonicTime due = kForever;
  std::size_t queued = 0;
  std::size_t under_way = 0;
  for (const auto& [owner, line] : lines_) {
    queued += line.waiting.size() + line.lent.size();
    under_way += line.under_way;
    if (line.waiting.empty()) continue;
    due = std::min(due, now + options_.retry);
    if (line.reachable && !line.refused && in_flight_.empty() && !permit_.is_awaited())
      due = std::min(due, std::max(now, may_send_));
  }
  bus.audit(under_way == in_flight_.size() && queued + under_way == log_.hints().size(),
            "each hint is queued or in flight",
            AUDIT_VALUES(queued, under_way, in_flight_.size(), log_.hints().size()));
  bus.audit(under_way <= context_.page(kInFlightMax), "unanswered hints are bounded",
            AUDIT_VALUES(under_way));
  for (const auto& [seq, sent] : in_flight_) due = std::min(due, std::max(now, sent.deadline));
  bus.audit(log_.hints().empty() || timers.fires_by(kHintTimer, due),
            "a hint is sent when its owner is back, and at least once in `retry`",
            AUDIT_VALUES(due, timers.deadline(kHintTimer)));
}

}  // namespace sync_detail

}  // namespace rejoin
