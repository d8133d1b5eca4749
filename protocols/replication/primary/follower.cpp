#include "protocols/replication/primary/follower.hpp"

#include <algorithm>
#include <utility>

#include "model/check.hpp"
#include "model/mutant.hpp"

namespace rejoin::replication::primary {

Follower::Follower(const Seat& seat, const Input& in, State state)
    : seat_(seat),
      epoch_(in.known.state.epoch),
      primary_(in.known.state.primary.node),
      state_(state),
      behind_since_(in.serial) {
  on_leadership(in);
  // The primary may also be an earlier process of this node.
  if (!primary_.is_none() && primary_ != seat.self) return;
  fall_behind(in);
  state_ = State::voting;
}

void Follower::fall_behind(const Input& in) {
  if (is_behind()) return;
  state_ = State::catching_up;
  behind_since_ = in.serial;
  seat_.output.fell_behind = true;
}

void Follower::on_leadership(const Input& in) {
  if (std::exchange(known_version_, in.known.version) == in.known.version) return;
  const bool is_in_sync = find_holder(in.known.state.in_sync, seat_.self) != nullptr;
  const std::uint64_t before = std::exchange(joins_at_, is_in_sync ? 0 : in.known.version);
  has_news_ = has_news_ || (before != 0 && joins_at_ > before && state_ == State::following);
}

void Follower::review() {
  if (has_news_ || reported_ < seat_.log.durable_end())
    send_position(is_behind() ? Purpose::repair : Purpose::foreground);
}

void Follower::on_tick(const Input& in, bool is_heard) {
  on_leadership(in);
  if (!is_heard) fall_behind(in);
  send_position(is_behind() && is_heard ? Purpose::repair : Purpose::consensus);
}

void Follower::send_position(Purpose purpose) {
  const Log& log = seat_.log;
  if (state_ == State::stopped || primary_ == seat_.self) return;
  // While entries stream in, the log is never durable as a whole.
  const Offset durable = log.durable_end();
  if (!log.is_durable() && (!reported_ || durable <= std::max(*reported_, log.start()))) return;
  CHECK_THAT(state_ != State::voting || reported_.value_or(log.end()) == log.end());  // invariant 2
  has_news_ = false;
  reported_ = durable;
  const Position position{.partition = seat_.partition,
                          .epoch = epoch_,
                          .end = log.position_at(durable),
                          .watermark = log.watermark(),
                          .wants_answer = state_ != State::following,
                          .wants_copy = state_ == State::copying,
                          .copy = copy_,
                          .copied = copied_.size(),
                          .joins_at = joins_at_};
  CHECK_THAT(log.is_durable() ? position.end == end()
                              : position.end.offset <= log.end());  // invariant 1
  // A voter that crashed during a full copy cannot say which entries it had acknowledged.
  const Settings& settings = seat_.settings;
  const bool abstains = settings.acks == Acks::majority && settings.durable_log &&
                        log.last_epoch().is_none() && log.end() != 0;
  if (state_ == State::voting && (settings.failover != Failover::longest_log || abstains)) return;
  seat_.output.position = {primary_, purpose, position};
}

void Follower::on_batch(const Input& in, const Batch& batch) {
  if (batch.epoch != epoch_ || batch.after != end() || state_ == State::stopped ||
      state_ == State::voting)
    return;
  if (batch.chunk) return on_chunk(in, *batch.chunk);
  if (!batch.needs_copy && !batch.diverged && state_ != State::copying)
    return on_entries(in, batch);
  fall_behind(in);
  if (batch.diverged && state_ != State::copying) on_diverged(in, *batch.diverged);
}

void Follower::on_entries(const Input& in, const Batch& batch) {
  Output& out = seat_.output;
  CHECK_THAT(out.append.empty() && batch.after == end());  // invariant 3
  if (!batch.entries.empty() && batch.entries.back().epoch > epoch_) return;
  const bool is_all = seat_.log.end() + batch.entries.size() >= batch.end;
  // An empty answer goes by datagram, so it may have overtaken the entries.
  if (!is_all && (!batch.entries.empty() || std::exchange(missed_at_, end()) == end()))
    fall_behind(in);
  out.append = batch.entries;
  out.commit = batch.watermark;
  if (is_behind()) out.repaired = batch.entries.size();
  if (!is_all || batch.serial < behind_since_ || state_ == State::following) return;
  CHECK_THAT(!out.fell_behind);  // invariant 4
  state_ = State::following;
  out.caught_up = true;
}

// KIP-279. If this log lacks the primary's epoch too, the next position finds an earlier one.
void Follower::on_diverged(const Input& in, EpochOffset common) {
  seat_.output.probes.add("primary: follower has diverged");
  seat_.output.repaired = 0;
  // A former owner to which the partition moves back is a new replica, whose old copy is discarded.
  const Move* const move = in.map.move_of(seat_.partition);
  const bool is_new = move != nullptr && move->to == seat_.self && !move->is_switched;
  if (seat_.settings.diverged == Diverged::stop && !is_new) {
    state_ = State::stopped;
    seat_.output.gave_up = true;
    return;
  }
  Offset cut = std::min(common.offset, seat_.log.end_of(common.epoch).offset);
  if (MUTANT("primary-answer-without-epoch")) cut = common.offset;
  if (seat_.settings.diverged != Diverged::truncate || cut < seat_.log.start()) {
    state_ = State::copying;
  } else {
    seat_.output.truncate = cut;
  }
  reported_.reset();
  has_news_ = true;
}

void Follower::on_chunk(const Input& in, const Chunk& chunk) {
  if (chunk.first == 0 && chunk.copy != copy_) copied_.clear();
  if (chunk.first != copied_.size() || (chunk.first != 0 && chunk.copy != copy_)) return;
  fall_behind(in);
  seat_.output.repaired = chunk.records.size();
  copied_.insert(copied_.end(), chunk.records.begin(), chunk.records.end());
  reported_.reset();
  has_news_ = true;
  state_ = chunk.prefix ? State::catching_up : State::copying;
  copy_ = chunk.prefix ? EpochOffset{} : chunk.copy;
  if (chunk.prefix) seat_.output.install = {*chunk.prefix, std::exchange(copied_, {})};
}

}  // namespace rejoin::replication::primary
