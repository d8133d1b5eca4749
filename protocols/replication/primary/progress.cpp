#include "protocols/replication/primary/progress.hpp"

#include <algorithm>
#include <utility>

#include "model/check.hpp"
#include "model/mutant.hpp"

namespace rejoin::replication::primary {

namespace {

EpochOffset name_of(const FullCopy& copy) {
  const std::vector<EpochOffset>& epochs = copy.prefix.epochs;
  return {epochs.empty() ? Epoch{} : epochs.back().epoch, copy.prefix.end};
}

}  // namespace

Batch& Progress::answer() {
  Output& out = seat_.output;
  out.batches.push_back({holder_.node, is_repair_ ? Purpose::repair : Purpose::foreground,
                         Batch{.partition = seat_.partition,
                               .epoch = epoch_,
                               .after = asked_,
                               .serial = serial_,
                               .watermark = out.commit.value_or(seat_.log.watermark()),
                               .end = seat_.log.durable_end()}});
  return out.batches.back().item;
}

void Progress::enter(State state, std::uint64_t next) {
  state_ = state;
  next_ = next;
  window_ = {};
  if (state != State::copying) copy_.reset();
}

void Progress::acknowledge(MonotonicTime now, State state, std::uint64_t position) {
  window_.on_acknowledged(now, position);
  // Data goes by stream, so it is sent again only if the connection may have been reset.
  const bool is_lost =
      !window_.empty() && now - window_.waiting_since() >= seat_.settings.resend_after;
  if (is_lost) seat_.output.probes.add("primary: entries sent again");
  if (state != state_ || is_lost) return enter(state, position);
  if (window_.empty()) next_ = position;
}

bool Progress::on_position(const Input& in, const LogFetch& fetch, const Position& position,
                           MonotonicTime began) {
  if (fetch.serial <= serial_) return false;
  const Log& log = seat_.log;
  const Offset offset = position.end.offset;
  // A follower that has installed one copy may need the next.
  if (state_ == State::copying && position.end != asked_) {
    repeats_copy_ = position.end != name_of(*copy_);
    enter(State::probing, 0);
  }
  serial_ = fetch.serial;
  heard_ = in.now;
  asked_ = position.end;
  // A follower that was cut off does not know yet that it is behind.
  const bool was_silent =
      offset < log.end() && in.now - std::max(fetched_, began) > seat_.settings.poll + 2 * kTick;
  is_repair_ = fetch.is_repair || was_silent;

  const EpochOffset common = log.end_of(position.end.epoch);
  bool is_diverged = common.epoch != position.end.epoch || common.offset < offset;
  if (MUTANT("primary-no-epochs")) is_diverged = log.end() < offset;
  if (MUTANT("primary-answer-without-epoch")) is_diverged = common.offset < offset;
  const bool is_unrelated = (position.end.epoch.is_none() && offset != 0) ||
                            (common.epoch.is_none() && common.offset != 0);
  // Entries that are in flight need not be in the log any more.
  if (state_ == State::streaming) acknowledge(in.now, state_, offset);
  const Offset needed = state_ == State::streaming ? next_ : offset;
  const bool is_trimmed = !is_diverged && needed < log.start();
  if (position.wants_copy || is_unrelated || is_trimmed) {
    continue_copy(
        in, position,
        is_trimmed && !is_unrelated ? CopyReason::log_too_short : CopyReason::other_history);
    return false;
  }
  if (is_diverged) {
    enter(State::probing, 0);
    answer().diverged = common;
    return false;
  }
  if (state_ != State::streaming) enter(State::streaming, offset);
  repeats_copy_ = false;
  if (offset >= log.end()) {
    caught_up_ = in.now;
  } else if (end_ && offset >= goal_.first) {
    caught_up_ = goal_.second;
  }
  if (!end_ || offset >= goal_.first) goal_ = {log.end(), in.now};
  end_ = offset;
  fetched_ = in.now;
  joins_at_ = position.joins_at;
  return true;
}

bool Progress::is_idle_poll(const LogFetch& fetch, const Position& position) const {
  const Offset end = seat_.log.end();
  const Position idle{
      .partition = seat_.partition, .epoch = epoch_, .end = asked_, .watermark = end};
  return fetch.from == holder_ && fetch.serial > serial_ && position == idle && joins_at_ == 0 &&
         state_ == State::streaming && end_ == end && next_ == end && window_.empty();
}

void Progress::on_idle_poll(std::uint64_t serial, MonotonicTime at) {
  serial_ = serial;
  heard_ = caught_up_ = fetched_ = at;
  goal_ = {asked_.offset, at};
  is_repair_ = false;
}

std::optional<Offset> Progress::buffered_from(const Input& in) const {
  const Settings& settings = seat_.settings;
  if (settings.buffer_bytes == 0 || in.now - heard_ > settings.poll + settings.resend_after)
    return std::nullopt;
  if (state_ != State::copying && state_ != State::streaming) return std::nullopt;
  const Offset from = state_ == State::copying ? copy_->prefix.end : asked_.offset;
  return seat_.log.has_tail_within(from, settings.buffer_bytes) ? std::optional(from)
                                                                : std::nullopt;
}

void Progress::continue_copy(const Input& in, const Position& position, CopyReason reason) {
  end_.reset();
  is_repair_ = true;
  // Redis disconnects a replica at its client-output-buffer-limit, also during a copy.
  const std::uint64_t buffer = seat_.settings.buffer_bytes;
  if (state_ == State::copying && buffer != 0 &&
      seat_.log.appended_bytes() - appended_before_copy_ > buffer) {
    reason = CopyReason::buffer_overflow;
    enter(State::probing, 0);
  }
  if (state_ == State::copying) {
    const bool is_same =
        position.copy == name_of(*copy_) && position.copied < copy_->records.size();
    acknowledge(in.now, State::copying, is_same ? position.copied : 0);
  } else if (state_ != State::awaiting_copy) {
    enter(State::awaiting_copy, 0);
    copy_asked_ = in.now;
    copy_reason_ = reason;
  }
  if (state_ == State::awaiting_copy && in.now - copy_asked_ >= seat_.settings.copy_delay) {
    seat_.output.probes.add("primary: full copy");
    if (!std::exchange(repeats_copy_, false))
      seat_.output.copies.push_back({seat_.partition, holder_.node, copy_reason_});
    enter(State::copying, 0);
    copy_ = std::make_unique<const FullCopy>(seat_.log.copy());
    appended_before_copy_ = seat_.log.appended_bytes();
  }
  if (!send(in) && window_.empty() && !position.wants_copy) answer().needs_copy = true;
}

bool Progress::has_more() const {
  const Log& log = seat_.log;
  if (state_ == State::streaming) return next_ >= log.start() && next_ < log.durable_end();
  return state_ == State::copying && next_ <= copy_->records.size() &&
         copy_->prefix.end <= log.durable_end();
}

// As in Kafka, a follower that writes are waiting for is not throttled.
bool Progress::take_permit(const Input& in) {
  const Settings& settings = seat_.settings;
  if (!settings.is_throttled || !is_repair_) return true;
  if (state_ == State::streaming && settings.acks == Acks::in_sync &&
      next_ >= seat_.log.watermark() &&
      find_holder(in.known.state.in_sync, holder_.node) != nullptr)
    return true;
  return permit_.take([this] { seat_.output.permits_wanted.push_back(holder_.node); });
}

bool Progress::send(const Input& in) {
  if (is_silent(in)) return false;
  const std::uint64_t before = next_;
  while (has_more() && window_.has_room(seat_.settings.chunk_bytes) && take_permit(in)) {
    const std::uint64_t bytes = state_ == State::streaming ? send_entries() : send_chunk();
    window_.on_sent(in.now, next_, bytes);
  }
  return next_ != before;
}

std::uint64_t Progress::send_entries() {
  const Log& log = seat_.log;
  Batch& batch = answer();
  if (next_ != asked_.offset) batch.after = log.position_at(next_);
  batch.entries = log.read(next_, log.durable_end(), seat_.settings.chunk_bytes);
  next_ += batch.entries.size();
  CHECK_THAT(next_ <= log.durable_end());  // invariant 1 of leader.hpp
  std::uint64_t bytes = 0;
  for (const Entry& entry : batch.entries) bytes += entry.record ? size_of(*entry.record) : 0;
  return bytes;
}

std::uint64_t Progress::send_chunk() {
  CHECK_THAT(copy_->prefix.end <= seat_.log.durable_end());  // likewise
  Chunk chunk{.copy = name_of(*copy_), .first = next_};
  std::uint64_t bytes = 0;
  for (; next_ < copy_->records.size() && bytes < seat_.settings.chunk_bytes; ++next_) {
    bytes += size_of(chunk.records.emplace_back(copy_->records[static_cast<std::size_t>(next_)]));
  }
  if (next_ == copy_->records.size()) {
    chunk.prefix = copy_->prefix;
    ++next_;
  }
  answer().chunk = std::move(chunk);
  return bytes;
}

}  // namespace rejoin::replication::primary
