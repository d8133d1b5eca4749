// The states of a connection: handshake, close, reset and keepalive.
#include "sim/servers/linux/network/tcp/connection.hpp"

#include <sys/epoll.h>

#include <algorithm>
#include <cerrno>

namespace rejoin::sim::real::tcp {

namespace {

constexpr std::size_t kLoopbackMss = 65'483;
// Leaves room for the simulator's own headers in a datagram of 1500 bytes.
constexpr std::size_t kEthernetMss = 1'368;
constexpr int kSynAckRetries = 5;

constexpr std::uint32_t kStateChange =
    EPOLLIN | EPOLLRDNORM | EPOLLOUT | EPOLLWRNORM | EPOLLRDHUP | EPOLLHUP;

}  // namespace

// ---- Opening -------------------------------------------------------------------------------

void Connection::open(Sequence initial, bool is_loopback) {
  is_loopback_ = is_loopback;
  is_read_shut_ = is_write_shut_ = false;
  initial_ = acked_ = initial;
  send_next_ = send_edge_ = queue_begin_ = initial + 1;
  mss_ = is_loopback ? kLoopbackMss : kEthernetMss;
  if (settings.mss_max != 0) {
    constexpr std::size_t kTimestampOptionBytes = 12;
    mss_ = std::min(mss_, static_cast<std::size_t>(settings.mss_max) - kTimestampOptionBytes);
  }
  stalled_since_ = now();
  set_timer(Timer::retransmit, within_user_timeout(kRtoInitial));
}

void Connection::connect(Sequence initial, bool is_loopback) {
  open(initial, is_loopback);
  state_ = State::syn_sent;
  send_syn();
}

void Connection::accept(Sequence initial, bool is_loopback, const Segment& syn) {
  is_passive_ = true;
  open(initial, is_loopback);
  state_ = State::syn_received;
  take_syn(syn);
  if (settings.saves_syn != 0) saved_syn = syn;
  send_syn();
}

void Connection::take_syn(const Segment& syn) {
  receive_next_ = receive_edge_ = read_next_ = syn.sequence + 1;
  mss_ = std::min<std::size_t>(mss_, syn.mss);
  echo_offset_ = syn.stamp - timestamp_of(now());
}

void Connection::send_syn() {
  send({.flags = Segment::kSyn, .sequence = initial_, .mss = static_cast<std::uint16_t>(mss_)});
}

void Connection::establish(const Segment& ack) {
  state_ = State::established;
  acked_ = send_next_;
  send_edge_ = acked_ + ack.window;
  peer_window_max_ = ack.window;
  flight_.measure(ack, now());
  set_timer(Timer::none, 0);
  stalled_since_ = kNoDeadline;
  timeouts_ = 0;
  counters_.heard_at = counters_.data_sent_at = counters_.data_received_at = now();
  counters_.bytes_acked = is_passive_ ? 0 : 1;
  consumed_since_ = now();
  tune_send_buffer();
  on_settings_changed();
  events_ |= EPOLLOUT | EPOLLWRNORM;
}

// RFC 9293, 3.10.7.3.
void Connection::on_syn_sent(const Segment& segment) {
  const bool has_ack = segment.has(Segment::kAck);
  if (has_ack && segment.ack != send_next_) {
    if (!segment.has(Segment::kReset)) emit(reset_for(segment), false);
    return;
  }
  if (segment.has(Segment::kReset)) {
    if (has_ack) drop(ECONNREFUSED);
    return;
  }
  if (!segment.has(Segment::kSyn)) return;
  take_syn(segment);
  if (!has_ack) {  // both ends connect at once
    state_ = State::syn_received;
    return send_syn();
  }
  establish(segment);
  send_ack();
}

void Connection::on_syn_timeout() {
  int retries = is_passive_ ? kSynAckRetries : kSynRetries;
  if (settings.syn_retries != 0) retries = settings.syn_retries;
  if (is_passive_) retries = std::max(retries, settings.defer_retries);
  if (timeouts_ >= retries || within_user_timeout(1) == 0) return drop(ETIMEDOUT);
  ++timeouts_;
  ++counters_.retransmissions;
  send_syn();
  set_timer(Timer::retransmit, within_user_timeout(flight_.rto(timeouts_)));
}

// ---- Segments ------------------------------------------------------------------------------

// RFC 9293, 3.10.7.4.
void Connection::on_segment(const Segment& segment) {
  if (segment.hop_limit < settings.hop_limit_min) return;  // RFC 5082
  ++counters_.segments_in;
  if (state_ == State::syn_sent) return on_syn_sent(segment);
  if (segment.has(Segment::kReset)) return on_reset(segment);
  const bool is_ours =
      segment.has(Segment::kAck) && segment.ack > initial_ && segment.ack <= send_next_;
  const bool wants_answer = segment.end() != segment.sequence || segment.has(Segment::kProbe);
  if (wants_answer) echo_offset_ = segment.stamp - timestamp_of(now());
  if (state_ == State::syn_received) {
    if (!segment.has(Segment::kAck)) {
      if (segment.end() == receive_next_) send_syn();
      return;
    }
    if (!is_ours) return emit(reset_for(segment), false);
    if (is_passive_ && !wants_answer && timeouts_ < settings.defer_retries) return;
    establish(segment);
  }
  if (!is_ours || segment.has(Segment::kSyn)) {
    // A peer that has lost this connection answers the acknowledgment with a reset (RFC 5961, 4).
    if (wants_answer) send_ack();
    return;
  }
  counters_.heard_at = now();
  probes_ = 0;
  on_ack(segment);
  if (state_ == State::closed) return;
  if (segment.has(Segment::kProbe)) {
    send_ack();
  } else if (wants_answer) {
    on_data(segment);
  }
  transmit();
}

void Connection::on_reset(const Segment& segment) {
  const bool is_next = segment.sequence == receive_next_;
  if (state_ == State::time_wait) {
    if (is_next) drop(0);
  } else if (is_next || (has_fin_ && segment.sequence + 1 == receive_next_)) {
    drop(state_ == State::close_wait ? EPIPE : ECONNRESET);
  } else if (segment.sequence > receive_next_ && segment.sequence <= receive_edge_ + 1) {
    // It has overtaken data, or the data was lost. In that case the challenge (RFC 5961, 3.2)
    // brings a reset with the right number.
    reset_at_ = segment.sequence;
    send_ack();
  }
}

// ---- Closing -------------------------------------------------------------------------------

void Connection::shut_down_reading() {
  is_read_shut_ = true;
  events_ |= kStateChange;
}

void Connection::shut_down_writing() {
  is_write_shut_ = true;
  events_ |= kStateChange;
  if (!can_write()) return;
  state_ = state_ == State::established ? State::fin_wait_1 : State::last_ack;
  push();
}

void Connection::close() {
  if (std::exchange(is_orphan_, true)) return;
  is_read_shut_ = true;
  // RFC 2525, 2.17: the peer must learn that data was lost.
  if (is_opening() || state_ == State::listen || !received_.empty()) abort(0);
  received_.clear();
  shut_down_writing();
  if (state_ == State::fin_wait_2) await_fin();
}

void Connection::abort(int error) {
  const bool has_said_all = (state_ == State::closing || state_ == State::last_ack) &&
                            send_next_ > queue_end();  // tcp_need_reset
  const bool is_known = state_ != State::closed && state_ != State::listen &&
                        state_ != State::syn_sent && state_ != State::time_wait;
  if (is_known && !has_said_all) send({.flags = Segment::kReset, .sequence = send_next_});
  drop(error);
}

void Connection::drop(int error) {
  if (state_ == State::time_wait) state_ = State::closed;
  if (state_ == State::closed) return;
  error_ = error;
  if (error_ != 0) events_ |= EPOLLERR;
  finish(State::closed);
}

void Connection::finish(State state) {
  paced_until_ = kNoDeadline;
  state_ = state;
  is_read_shut_ = is_write_shut_ = true;
  send_next_ = acked_ = send_edge_ = std::max(acked_, send_next_);
  queue_.clear();
  queue_begin_ = send_next_;
  flight_.clear();
  early_.clear();
  set_timer(Timer::none, 0);
  ack_deadline_ = keepalive_deadline_ = fin_deadline_ = kNoDeadline;
  events_ |= kStateChange;
}

void Connection::on_fin() {
  has_fin_ = is_read_shut_ = true;
  ++receive_next_;
  ++counters_.bytes_received;
  receive_edge_ = std::max(receive_edge_, receive_next_);
  events_ |= kStateChange;
  if (state_ == State::established) state_ = State::close_wait;
  if (state_ == State::fin_wait_1) state_ = State::closing;
  if (state_ == State::fin_wait_2) finish(State::time_wait);
}

void Connection::on_fin_acked() {
  if (state_ == State::last_ack) return finish(State::closed);
  if (state_ == State::closing) return finish(State::time_wait);
  state_ = State::fin_wait_2;
  events_ |= EPOLLOUT | EPOLLWRNORM;  // for a close that lingers
  if (is_orphan_) await_fin();
}

// An orphan does not wait for the peer's FIN for ever (TCP_LINGER2).
void Connection::await_fin() {
  if (settings.fin_timeout_s < 0) return abort(0);
  keepalive_deadline_ = kNoDeadline;
  fin_deadline_ = now() + settings.fin_timeout_s * kSecond;
}

// ---- Timers --------------------------------------------------------------------------------

void Connection::on_settings_changed() {
  flight_.use_reno(settings.is_reno);
  const bool has_new_low_mark =
      std::exchange(known_low_mark_, settings.receive_low_mark) != settings.receive_low_mark;
  if (state_ == State::closed || state_ == State::listen || state_ == State::time_wait ||
      is_opening()) {
    return;
  }
  if (!settings.keeps_alive) {
    keepalive_deadline_ = kNoDeadline;
  } else if (keepalive_deadline_ == kNoDeadline) {
    keepalive_deadline_ = now() + settings.keep_idle_s * kSecond;
  } else if (probes_ == 0) {
    keepalive_deadline_ = std::min(
        keepalive_deadline_, std::max(now(), counters_.heard_at + settings.keep_idle_s * kSecond));
  }
  // No other option wakes a reader (tcp_set_rcvlowat).
  if (has_new_low_mark && is_readable()) events_ |= EPOLLIN | EPOLLRDNORM;
  report_room();
}

// As tcp_keepalive_timer.
void Connection::on_keepalive() {
  const Nanoseconds idle = settings.keep_idle_s * kSecond;
  const Nanoseconds silence = now() - counters_.heard_at;
  if (unacknowledged() != 0) {  // the other timers watch the peer
    keepalive_deadline_ = now() + idle;
    return;
  }
  if (silence < idle) {
    keepalive_deadline_ = counters_.heard_at + idle;
    return;
  }
  const bool is_dead = settings.user_timeout_ms != 0
                           ? probes_ > 0 && silence >= settings.user_timeout_ms * kMs
                           : probes_ >= settings.keep_count;
  if (is_dead) return abort(ETIMEDOUT);
  ++probes_;
  send_ack(Segment::kProbe);
  keepalive_deadline_ = now() + settings.keep_interval_s * kSecond;
}

Nanoseconds Connection::deadline() const {
  return std::min({send_deadline_, ack_deadline_, keepalive_deadline_, fin_deadline_, paced_until_,
                   flight_.loss_deadline()});
}

void Connection::on_timer() {
  const Nanoseconds time = now();
  if (fin_deadline_ <= time) return drop(0);
  if (flight_.loss_deadline() <= time) {
    flight_.detect_losses(time);
    transmit();
  }
  if (paced_until_ <= time) {
    paced_until_ = kNoDeadline;
    transmit();
  }
  if (send_deadline_ <= time) {
    if (is_opening()) {
      on_syn_timeout();
    } else if (timer_ == Timer::persist) {
      on_persist_timeout();
    } else {
      on_retransmit_timeout();
    }
  }
  if (ack_deadline_ <= time) {
    is_interactive_ = false;
    send_ack();
  }
  if (keepalive_deadline_ <= time) on_keepalive();
}

std::uint32_t Connection::readiness() const {
  std::uint32_t out = 0;
  if ((is_read_shut_ && is_write_shut_) || state_ == State::closed) out |= EPOLLHUP;
  if (is_read_shut_) out |= EPOLLIN | EPOLLRDNORM | EPOLLRDHUP;
  if (is_opening()) return out;
  if (is_readable()) out |= EPOLLIN | EPOLLRDNORM;
  if (is_write_shut_ || is_writable()) out |= EPOLLOUT | EPOLLWRNORM;
  if (has_mark() && !is_urgent_read_) out |= EPOLLPRI;
  return out;
}

}  // namespace rejoin::sim::real::tcp
