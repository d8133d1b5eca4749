// The sending half of a connection: its buffer, segmentation, acknowledgments and retransmission.
#include <sys/epoll.h>
#include <sys/socket.h>

#include <algorithm>
#include <bit>
#include <cerrno>

#include "sim/servers/linux/network/tcp/connection.hpp"

namespace rejoin::sim::real::tcp {

namespace {

constexpr std::size_t kSendBufferMax = std::size_t{4} << 20U;  // tcp_wmem
// Linux turns a number of retries into the time that they take at the minimal RTO
// (tcp_model_timeout): 15 for tcp_retries2, and 8 for tcp_orphan_retries.
constexpr Nanoseconds kGiveUpAfter = 924'600 * kMs;
constexpr Nanoseconds kOrphanGivesUpAfter = 102'200 * kMs;
constexpr int kProbesMax = 15;
constexpr int kOrphanProbesMax = 8;
constexpr int kLinearTimeoutsMax = 6;  // TCP_THIN_LINEAR_RETRIES

}  // namespace

// ---- The buffer ----------------------------------------------------------------------------

std::size_t Connection::mss() const {
  // tcp_bound_to_half_wnd
  const std::size_t bound =
      peer_window_max_ > kMssDefault ? peer_window_max_ / 2 : peer_window_max_;
  return bound == 0 ? mss_ : std::min(mss_, bound);
}

// Linux adds packet buffers while their total size, with overhead, is below SO_SNDBUF.
std::size_t Connection::send_capacity() const {
  constexpr std::size_t kOverheadBytes = 832;
  const std::size_t each = std::clamp<std::size_t>(peer_window_max_ / 2, mss(), 65'536);
  const auto limit = static_cast<std::size_t>(settings.send_buffer);
  return (limit + each + kOverheadBytes - 1) / (each + kOverheadBytes) * each;
}

// As tcp_sndbuf_expand: room for two congestion windows.
void Connection::tune_send_buffer() {
  if (settings.is_send_buffer_fixed) return;
  const std::size_t each = std::bit_ceil(mss_ + 704) + 256;
  const std::size_t wanted = 2 * each * std::max(kInitialWindow, flight_.window());
  settings.send_buffer =
      std::max(settings.send_buffer, static_cast<int>(std::min(wanted, kSendBufferMax)));
}

std::size_t Connection::send_room() const {
  const std::size_t capacity = send_capacity();
  const std::size_t room = capacity - std::min(capacity, queue_.size());
  const auto mark = static_cast<std::size_t>(static_cast<unsigned>(settings.unsent_low_mark));
  if (mark == 0) return room;
  return unsent() >= mark ? 0 : std::min(room, std::max(mark - unsent(), mss()));
}

// As sk_stream_is_writeable: a third of the buffer is free.
bool Connection::is_writable() const {
  if (queue_.empty()) return true;
  const auto limit = std::min(static_cast<std::size_t>(settings.send_buffer), send_capacity());
  return 3 * queue_.size() <= 2 * limit && send_room() != 0;
}

std::size_t Connection::unacknowledged() const {
  return queue_.size() + (is_finishing() ? 1 : 0);
}

std::size_t Connection::unsent() const {
  return queue_end() + (is_finishing() ? 1 : 0) - send_next_;
}

void Connection::write(std::string_view data, int flags) {
  if (counters_.bytes_received != 0 && now() - counters_.data_received_at < kAckDelay) {
    is_interactive_ = true;
  }
  if (send_next_ == queue_end()) starts_message_ = true;
  queue_.push(data);
  expects_more_ = (flags & MSG_MORE) != 0;
  if ((flags & MSG_OOB) != 0) urgent_end_ = push_end_ = queue_end();
  if (!is_writable()) was_full_ = true;
  transmit();
}

// ---- Segments ------------------------------------------------------------------------------

void Connection::send(Segment segment, bool is_fresh) {
  segment.stamp = timestamp_of(now());
  segment.hop_limit = settings.hop_limit;
  if (state_ == State::syn_sent) {
    segment.window = static_cast<std::uint32_t>(free_window());
  } else {
    receive_edge_ = std::max(receive_edge_, receive_next_ + free_window());
    segment.flags |= Segment::kAck;
    segment.ack = ack_sent_ = receive_next_;
    segment.window = static_cast<std::uint32_t>(receive_edge_ - receive_next_);
    segment.echo = segment.stamp + echo_offset_;
    ack_deadline_ = kNoDeadline;
  }
  if (urgent_end_ > segment.sequence) {
    segment.flags |= Segment::kUrgent;
    segment.urgent = urgent_end_ - 1;
  }
  ++counters_.segments_out;
  emit(segment, is_fresh);
}

void Connection::send_ack(unsigned flags) {
  Segment ack{.flags = flags, .sequence = send_next_};
  for (const Range& each : latest_early_) {
    if (each.end > receive_next_) ack.sacks[ack.sack_count++] = each;
  }
  send(ack);
}

void Connection::send_range(Range range, unsigned flags, bool is_fresh) {
  const Sequence begin = std::max(range.begin, queue_begin_);
  const std::string_view data = queue_.view().substr(begin - queue_begin_, range.end - begin);
  if (!data.empty()) {
    counters_.bytes_sent += data.size();
    ++counters_.data_segments_out;
    counters_.data_sent_at = now();
  }
  if (range.end > queue_end()) flags |= Segment::kFin;
  send({.flags = flags, .sequence = begin, .data = data}, is_fresh);
}

void Connection::resend(Range range) {
  ++counters_.retransmissions;
  counters_.bytes_resent += std::min(range.end, queue_end()) - range.begin;
  send_range(range, Segment::kPush, false);
}

void Connection::push() {
  push_end_ = queue_end();
  transmit();
}

// Nagle's algorithm in Minshall's variant, as tcp_nagle_check.
bool Connection::holds_partial_segment() const {
  if (send_next_ < push_end_) return false;
  return settings.cork || expects_more_ || (!settings.no_delay && partial_end_ > acked_);
}

// As tcp_update_skb_after_send, which lets the initial window pass.
void Connection::pace(std::size_t sent_bytes) {
  const std::uint64_t rate = settings.pacing_rate_max;
  if (rate == 0 || counters_.data_segments_out < kInitialWindow) return;
  const auto delay = static_cast<Nanoseconds>(sent_bytes * std::uint64_t{kSecond} / rate);
  if (delay != 0) paced_until_ = now() + delay;
}

bool Connection::send_next() {
  if (unsent() == 0 || paced_until_ != kNoDeadline) return false;
  const std::size_t waiting = queue_end() - send_next_;
  const std::size_t usable = send_edge_ - std::min(send_edge_, send_next_);
  const std::size_t full = mss();
  const std::size_t size = std::min({waiting, usable, full});
  if (size < std::min(waiting, full)) {
    // RFC 9293, 3.8.6.2.1: an acknowledgment may soon open the window further.
    if (size == 0 || !flight_.empty()) return false;
  } else if (size != 0 && size < full && holds_partial_segment()) {
    return false;
  }
  const bool is_last = size == waiting;
  const Range range{.begin = send_next_,
                    .end = send_next_ + size + (is_last && is_finishing() ? 1 : 0)};
  flight_.add(range, now());
  send_next_ = range.end;
  if (size < full) partial_end_ = range.end;
  unsigned flags = is_last || flight_.room() == 0 || usable < size + full ? Segment::kPush : 0U;
  if (settings.no_delay && is_last && queue_.size() < full && flight_.room() > flight_.count() &&
      usable >= 2 * full && !was_full_) {
    flags |= Segment::kUnhurried;
  }
  may_ack_late_ = queue_.size() <= full;
  send_range(range, flags, std::exchange(starts_message_, false));
  pace(size);
  return true;
}

void Connection::transmit() {
  if (!can_write() && !is_finishing()) return;
  while (flight_.lost() != 0 && flight_.room() != 0) resend(flight_.resend_lost(now()));
  bool has_sent = false;
  while (flight_.room() != 0 && send_next()) has_sent = true;
  if (timer_ == Timer::none || (has_sent && timer_ != Timer::retransmit)) restart_timer();
  report_room();
}

void Connection::report_room() {
  const bool is_full = !is_writable();
  if (std::exchange(was_full_, is_full) && !is_full) events_ |= EPOLLOUT | EPOLLWRNORM;
}

void Connection::on_ack(const Segment& segment) {
  send_edge_ = std::max(send_edge_, segment.ack + segment.window);
  peer_window_max_ = std::max<std::size_t>(peer_window_max_, segment.window);
  flight_.on_ack(segment, now());
  if (segment.ack <= acked_) return;
  counters_.bytes_acked += segment.ack - acked_;
  acked_ = segment.ack;
  const std::size_t count = std::min(acked_, queue_end()) - queue_begin_;
  queue_.pop(count);
  queue_begin_ += count;
  expects_more_ = false;
  timeouts_ = 0;
  stalled_since_ = kNoDeadline;
  set_timer(Timer::none, 0);  // transmit() restarts it
  if (was_full_) tune_send_buffer();
  if (is_finishing() && acked_ > queue_end()) {
    queue_begin_ = acked_;
    on_fin_acked();
  }
}

// ---- Timers --------------------------------------------------------------------------------

void Connection::set_timer(Timer timer, Nanoseconds after) {
  timer_ = timer;
  send_deadline_ = timer == Timer::none ? kNoDeadline : now() + after;
}

void Connection::restart_timer() {
  if (flight_.empty())
    return set_timer(unsent() == 0 ? Timer::none : Timer::persist, flight_.rto());
  if (timer_ == Timer::persist) {
    timeouts_ = 0;
    stalled_since_ = kNoDeadline;
  }
  if (flight_.is_recovering() || flight_.sacked() != 0) {
    return set_timer(Timer::retransmit, flight_.rto());
  }
  // RFC 8985, 7.2. The margin covers the tail of the latency distribution.
  const Nanoseconds margin = 10 * kMs + (may_ack_late_ ? kAckDelay : 0);
  const Nanoseconds probe = 2 * flight_.rtt() + 4 * flight_.rtt_variance() + margin;
  set_timer(Timer::loss_probe, std::min(flight_.count() == 1 ? kRtoMax : probe, flight_.rto()));
}

// Shortens a delay so that it ends with TCP_USER_TIMEOUT. 0: that has expired.
Nanoseconds Connection::within_user_timeout(Nanoseconds delay) const {
  if (settings.user_timeout_ms == 0 || (is_passive_ && is_opening())) return delay;
  return std::clamp<Nanoseconds>(stalled_since_ + settings.user_timeout_ms * kMs - now(), 0, delay);
}

void Connection::on_retransmit_timeout() {
  if (timer_ == Timer::loss_probe) {
    resend(flight_.resend_last(now()));
    return set_timer(Timer::retransmit, flight_.rto());
  }
  stalled_since_ = std::min(stalled_since_, now());
  const bool gives_up =
      settings.user_timeout_ms != 0
          ? within_user_timeout(1) == 0
          : now() - stalled_since_ >= (is_orphan_ ? kOrphanGivesUpAfter : kGiveUpAfter);
  if (gives_up) return drop(ETIMEDOUT);
  ++timeouts_;
  const bool is_thin = settings.has_linear_timeouts && flight_.count() < 4;
  const int backoff = is_thin ? std::max(timeouts_ - kLinearTimeoutsMax, 0) : timeouts_;
  flight_.on_timeout();
  set_timer(Timer::retransmit, within_user_timeout(flight_.rto(backoff)));
  transmit();
}

// As tcp_probe_timer. It also ends the 200 ms for which a cork holds data back.
void Connection::on_persist_timeout() {
  if (paced_until_ != kNoDeadline) return set_timer(Timer::none, 0);  // transmit() restarts it
  if (send_edge_ > send_next_) return push();
  stalled_since_ = std::min(stalled_since_, now());
  const bool is_abandoned =
      is_orphan_ && (flight_.rto(timeouts_) == kRtoMax || probes_ >= kOrphanProbesMax);
  if (is_abandoned || probes_ >= kProbesMax || within_user_timeout(1) == 0) return drop(ETIMEDOUT);
  ++timeouts_;
  ++probes_;
  send_ack(Segment::kProbe);
  set_timer(Timer::persist, within_user_timeout(flight_.rto(timeouts_)));
}

}  // namespace rejoin::sim::real::tcp
