#include "protocols/audit/primary.hpp"

#include <algorithm>

#include "model/algo.hpp"

namespace rejoin::replication::primary {

LeaderAudit::LeaderAudit(NodeBus& bus, const Leader& leader, const Input& in, NodeId follower)
    : bus_(bus),
      leader_(leader),
      in_(in),
      settings_(leader.seat_.settings),
      log_(leader.seat_.log),
      in_sync_(in.known.state.in_sync) {
  const auto known = leader.followers_.find(follower);
  if (known == leader.followers_.end()) return;
  const Progress& stream = known->second;
  was_ = {.holder = stream.holder_,
          .state = stream.state_,
          .serial = stream.serial_,
          .asked = stream.asked_,
          .end = stream.end_,
          .next = stream.next_,
          .waiting_since = stream.window_.waiting_since(),
          .copy_asked = stream.copy_asked_};
}

void LeaderAudit::describe(Describer& out) const {
  std::vector<NodeId> in_sync;
  for (const Holder& each : in_sync_) in_sync.push_back(each.node);
  out("partition", leader_.seat_.partition)("epoch", leader_.epoch_)("log start", log_.start());
  out("log end", log_.end())("watermark", log_.watermark())("in sync", in_sync);
  for (const auto& [node, stream] : leader_.followers_) {
    const std::string name = to_name(node);
    out(name + " end", stream.end_)(name + " next", stream.next_);
    out(name + " caught up", stream.caught_up_);
  }
}

void LeaderAudit::check_position(const LogFetch& fetch, const Position& position) {
  using enum Progress::State;
  const auto known = leader_.followers_.find(fetch.from.node);
  if (known == leader_.followers_.end()) return;
  const Progress& stream = known->second;
  if (position.epoch != leader_.epoch_ || fetch.from.boot < was_.holder.boot ||
      (fetch.from == was_.holder && fetch.serial <= was_.serial))
    return expect(stream.serial_ == was_.serial && stream.end_ == was_.end,
                  "a primary ignores outdated positions");
  if (fetch.from != was_.holder) was_ = {};
  expect(stream.holder_ == fetch.from, "a position belongs to the process that reported it");

  const Offset offset = position.end.offset;
  const bool is_prefix = offset <= log_.end() && log_.position_at(offset) == position.end &&
                         (offset == 0 || !position.end.epoch.is_none());
  expect(stream.state_ == streaming ? is_prefix && stream.end_ == offset
                                    : !stream.end_ || stream.end_ == was_.end,
         "a position counts only if it is a prefix of the primary's log");
  expect(stream.state_ == streaming || !is_prefix || offset < log_.start() || position.wants_copy,
         "a follower within the backlog gets entries instead of a full copy");
  expect(stream.window_.empty() ? !stream.has_more() || stream.permit_.is_awaited()
                                : in_.now - stream.window_.waiting_since() < settings_.resend_after,
         "a primary sends what a follower lacks, and again when it is overdue");
  if (stream.state_ == streaming) {
    expect(
        (stream.caught_up_ == in_.now) == (offset == log_.end()) || stream.goal_.second == in_.now,
        "a follower is caught up when it has the whole log");
    // A former owner starts again from the beginning if it has dropped its copy.
    const bool may_resend = was_.state != streaming || offset < was_.end || was_.next <= offset ||
                            in_.now - was_.waiting_since >= settings_.resend_after;
    for (const auto& [to, purpose, batch] : leader_.seat_.output.batches) {
      expect(may_resend || to != fetch.from.node || batch.entries.empty() ||
                 batch.after.offset >= was_.next,
             "a primary does not repeat entries that are in flight");
    }
  }
  if (was_.state == awaiting_copy && stream.state_ == awaiting_copy)
    expect(
        stream.copy_asked_ == was_.copy_asked && in_.now - was_.copy_asked < settings_.copy_delay,
        "a full copy begins after `copy-delay`");
  if (was_.state == copying && position.end == was_.asked && settings_.buffer_bytes == 0)
    expect(stream.copy_asked_ == was_.copy_asked,
           "a full copy starts over only if its buffer overflows");
}

bool LeaderAudit::is_held(const Holders& holders, Offset offset) const {
  const auto count = algo::count_if(
      holders, [&](const Holder& each) { return leader_.end_of(each.node) >= offset; });
  return settings_.acks == Acks::majority ? 2 * count > std::ssize(holders)
                                          : count == std::ssize(holders);
}

bool LeaderAudit::has_lagged(NodeId node) const {
  if (node == leader_.seat_.self) return false;
  const auto known = leader_.followers_.find(node);
  if (known == leader_.followers_.end()) return in_.now - leader_.began_ > settings_.lag;
  return known->second.end_ != log_.end() &&
         in_.now - std::max(known->second.caught_up_, leader_.began_) > settings_.lag;
}

void LeaderAudit::check_output(const Output& out, Change& proposed) {
  // The controller may have accepted a change that it has not answered yet.
  const bool is_pending = proposed.version == in_.known.version;
  if (out.commit) {
    const Offset commit = *out.commit;
    const bool is_replicated =
        is_held(in_sync_, commit) && (!is_pending || is_held(proposed.in_sync, commit));
    expect(commit <= log_.durable_end() && (settings_.acks == Acks::primary || is_replicated),
           "every in-sync replica holds the log below the watermark");
    expect(settings_.acks != Acks::in_sync || in_sync_.size() >= settings_.min_in_sync,
           "the watermark stands still below `min-in-sync`");
    expect(settings_.acks != Acks::majority || commit > leader_.epoch_start_,
           "a majority commits only entries of the current epoch");
  }
  if (out.change) {
    expect(!is_pending || out.change->in_sync == proposed.in_sync,
           "a primary proposes one change of the in-sync set at a time");
    if (!is_pending) check_change(*out.change);
    proposed = *out.change;
  }
  for (const NodeId node : out.permits_wanted) {
    const Progress& stream = leader_.followers_.at(node);
    expect(settings_.acks != Acks::in_sync || find_holder(in_sync_, node) == nullptr ||
               stream.state_ != Progress::State::streaming || stream.next_ < log_.watermark(),
           "an in-sync follower is not throttled");
  }
  check_requests(out);
}

void LeaderAudit::check_requests(const Output& out) {
  const Offset watermark = out.commit.value_or(log_.watermark());
  const bool has_lease =
      settings_.lease == Duration::zero() || in_.controller_heard >= in_.now - settings_.lease;
  for (const Entry& entry : out.append) {
    if (!entry.record) continue;
    const auto current =
        algo::count_if(in_sync_, [this](const Holder& each) { return !has_lagged(each.node); });
    expect(has_lease && std::cmp_greater_equal(current, settings_.min_in_sync),
           "a primary takes writes only with its lease and `min-in-sync` replicas");
    const RequestId write = entry.record->origin;
    expect(write.n > log_.session_of(write.client).request, "a retried write is appended once");
  }
  const auto is_committed = [&](RequestId write) {
    const Session session = log_.session_of(write.client);
    return session.request != write.n || session.end <= watermark;
  };
  // A log that has forgotten its history appends a retry of a write that its store already shows.
  const bool has_forgotten = log_.end_of(Epoch{}).offset != 0;
  for (const auto& [client, reply] : out.replies) {
    const bool is_write = reply.result == ResultKind::ok;
    expect(is_write ? is_committed(reply.id)
                    : has_forgotten || algo::all_of(reply.observed, is_committed),
           "a primary acknowledges and shows only committed writes");
    expect(is_write || (has_lease && leader_.named_.is_none() && watermark >= leader_.epoch_start_),
           "a primary reads only with its lease, and with all that earlier epochs committed");
  }
}

void LeaderAudit::check_change(const Change& change) {
  std::size_t differences = 0;
  for (const Holder& each : change.in_sync) {
    if (find_holder(in_sync_, each.node) != nullptr) continue;
    ++differences;
    expect(leader_.end_of(each.node) >= std::max(log_.watermark(), leader_.epoch_start_),
           "a replica joins the in-sync set with all that may have been committed");
    expect(!has_lagged(each.node) || settings_.goes_by_size(),
           "a lagging replica does not join the in-sync set");
  }
  for (const Holder& each : in_sync_) {
    if (find_holder(change.in_sync, each.node) != nullptr) continue;
    ++differences;
    const bool is_far = settings_.lag_bytes != 0 &&
                        !log_.has_tail_within(leader_.end_of(each.node), settings_.lag_bytes);
    expect(!leader_.is_assigned(in_, each.node) || is_far ||
               (has_lagged(each.node) && !settings_.goes_by_size()),
           "an owner leaves the in-sync set only if it lags");
  }
  if (settings_.acks == Acks::majority && differences != 0)
    expect(differences == 1 && is_held(change.in_sync, log_.watermark()),
           "voters change one at a time, and a majority keeps the committed log");
}

void LeaderAudit::check_tick() {
  const std::optional<Change>& proposed = leader_.proposed_;
  expect(
      leader_.may_propose_ <= in_.now + kTick &&
          (!proposed || (proposed->version == in_.known.version && leader_.may_propose_ > in_.now)),
      "a change of the in-sync set is repeated until it is answered");
  const Offset next =
      std::max(log_.watermark(), settings_.acks == Acks::majority ? leader_.epoch_start_ : 0) + 1;
  bool is_held_back = settings_.acks != Acks::primary && (!is_held(in_sync_, next) || proposed ||
                                                          in_sync_.size() < settings_.min_in_sync);
  const bool may_change = leader_.may_propose_ <= in_.now && settings_.acks != Acks::majority &&
                          settings_.lag_bytes == 0;
  for (const auto& [node, stream] : leader_.followers_) {
    is_held_back |= settings_.acks == Acks::in_sync && in_.now - stream.caught_up_ < kTick &&
                    stream.end_ < next;
    const bool has_caught_up = stream.end_ >= std::max(log_.watermark(), leader_.epoch_start_) &&
                               !has_lagged(node) && stream.joins_at_ == in_.known.version &&
                               in_.now - stream.fetched_ < kTick;
    expect(!may_change || !has_caught_up || !leader_.is_assigned(in_, node),
           "an owner that has caught up joins the in-sync set");
  }
  for (const Holder& each : in_sync_)
    expect(!may_change || !has_lagged(each.node),
           "a replica that lags for `lag` leaves the in-sync set");
  expect(is_held_back || next > log_.durable_end(),
         "the watermark advances as far as the replicas allow");
  for (const auto& [client, write] : leader_.unanswered_)
    expect(write.end > log_.watermark(), "a committed write is acknowledged at once");
}

void Follower::audit_batch(NodeBus& bus, const Batch& batch) const {
  const Output& out = seat_.output;
  if (out.append.empty() && !out.commit && !out.truncate && !out.install) return;
  bus.audit(
      batch.epoch == epoch_ && batch.after == EpochOffset{seat_.log.last_epoch(), seat_.log.end()},
      "a follower takes only batches of its epoch that continue its log",
      AUDIT_VALUES(batch.after, batch.watermark, batch.diverged, out.commit, out.truncate,
                   seat_.log.end()));
  bus.audit(out.append.empty() || out.commit == batch.watermark,
            "a follower adopts the primary's watermark",
            AUDIT_VALUES(batch.after, batch.watermark, batch.diverged, out.commit, out.truncate,
                         seat_.log.end()));
  bus.audit(
      !out.truncate || (batch.diverged &&
                        out.truncate == std::min(batch.diverged->offset,
                                                 seat_.log.end_of(batch.diverged->epoch).offset)),
      "a follower truncates to the end of the last common epoch",
      AUDIT_VALUES(batch.after, batch.watermark, batch.diverged, out.commit, out.truncate,
                   seat_.log.end()));
}

}  // namespace rejoin::replication::primary
