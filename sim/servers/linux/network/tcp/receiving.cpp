// The receiving half of a connection: reassembly, the window, delayed acknowledgments, and urgent
// data.
#include <sys/epoll.h>

#include <algorithm>
#include <cerrno>

#include "sim/servers/linux/network/tcp/connection.hpp"

namespace rejoin::sim::real::tcp {

namespace {

constexpr std::size_t kReceiveBufferMax = std::size_t{6} << 20U;  // tcp_rmem

}  // namespace

// ---- Segments ------------------------------------------------------------------------------

void Connection::on_data(const Segment& segment) {
  const Sequence data_end = segment.sequence + segment.data.size();
  if (has_fin_ || segment.end() <= receive_next_ || data_end > receive_edge_) return send_ack();
  if (is_read_shut_ && is_write_shut_ && data_end > receive_next_ && !segment.data.empty()) {
    // RFC 1122, 4.2.2.13: nobody will read it.
    emit(reset_for(segment), false);
    return drop(ECONNRESET);
  }
  const bool is_isolated = now() - counters_.data_received_at >= kAckDelay;
  if (!segment.data.empty()) {
    ++counters_.data_segments_in;
    counters_.data_received_at = now();
    receive_mss_ = std::max(receive_mss_, segment.data.size());
  }
  if (segment.has(Segment::kUrgent)) on_urgent(segment.urgent);
  if (segment.has(Segment::kFin)) fin_at_ = data_end;
  if (segment.sequence > receive_next_) {
    early_.try_emplace(segment.sequence, segment.data);
    std::copy_backward(latest_early_.begin(), latest_early_.end() - 1, latest_early_.end());
    latest_early_.front() = {.begin = segment.sequence, .end = segment.end()};
    return send_ack();
  }
  const bool had_gap = !early_.empty();
  const bool had_mark = has_mark();
  take_in_order(segment.sequence, segment.data);
  for (; !early_.empty() && early_.begin()->first <= receive_next_; early_.erase(early_.begin())) {
    take_in_order(early_.begin()->first, early_.begin()->second);
  }
  if (is_readable()) events_ |= EPOLLIN | EPOLLRDNORM;
  if (has_mark() && !had_mark) events_ |= EPOLLIN | EPOLLRDNORM | EPOLLPRI;
  if (fin_at_ == receive_next_) on_fin();
  if (reset_at_ == receive_next_) return on_reset({.sequence = reset_at_});
  if (had_gap || has_fin_) return send_ack();  // RFC 5681, 4.2
  schedule_ack(segment, is_isolated);
}

void Connection::take_in_order(Sequence sequence, std::string_view data) {
  data.remove_prefix(std::min<std::size_t>(receive_next_ - sequence, data.size()));
  received_.push(data);
  receive_next_ += data.size();
  counters_.bytes_received += data.size();
}

// As __tcp_ack_snd_check. The delay in an interactive connection, with Nagle's algorithm at the
// other end, is the well-known stall of 40 ms.
void Connection::schedule_ack(const Segment& segment, bool is_isolated) {
  // A timer costs an event, which pays only if a reply or more data is likely to follow. On the
  // loopback interface an acknowledgment costs none.
  const bool is_due = segment.has(Segment::kUnhurried)
                          ? is_loopback_ || (is_isolated && !is_interactive_)
                          : segment.has(Segment::kPush) && !is_interactive_;
  if (is_due || settings.acks_at_once || receive_next_ - ack_sent_ > receive_mss_) {
    return send_ack();
  }
  ack_deadline_ = std::min(ack_deadline_, now() + kAckDelay);
}

void Connection::set_interactive(bool is_interactive) {
  is_interactive_ = is_interactive;
  if (!is_interactive && ack_deadline_ != kNoDeadline) send_ack();
}

// ---- The window ----------------------------------------------------------------------------

// Half of the free space is for overhead (tcp_adv_win_scale).
std::size_t Connection::free_window() const {
  const auto buffer = static_cast<std::size_t>(settings.receive_buffer);
  const std::size_t window = (buffer - std::min(buffer, received_.size())) / 2;
  if (window < std::min(receive_mss_, buffer / 4)) return 0;  // RFC 9293, 3.8.6.2.2
  const auto clamp = static_cast<std::size_t>(settings.window_clamp);
  return clamp == 0 ? window : std::min(window, clamp);
}

// As tcp_rcv_space_adjust: a window of twice what the program reads in a round trip.
void Connection::tune_receive_buffer(std::size_t consumed) {
  if (settings.is_receive_buffer_fixed) return;
  consumed_ += consumed;
  if (now() - consumed_since_ < flight_.rtt()) return;
  const std::size_t wanted = std::min(4 * std::exchange(consumed_, 0), kReceiveBufferMax);
  settings.receive_buffer = std::max(settings.receive_buffer, static_cast<int>(wanted));
  consumed_since_ = now();
}

// ---- Reading -------------------------------------------------------------------------------

bool Connection::is_readable() const {
  const std::size_t hidden = is_at_mark() && !settings.is_urgent_inline ? 1 : 0;
  if (received_.size() <= hidden) return false;
  // A full buffer cannot reach the low-water mark (tcp_epollin_ready).
  return received_.size() - hidden >= static_cast<std::size_t>(settings.receive_low_mark) ||
         free_window() == 0;
}

std::string_view Connection::readable(std::size_t skip) const {
  std::string_view out = received_.view();
  if (has_mark()) {
    const std::size_t mark = urgent_at_ - read_next_;
    if (skip < mark) {
      out = out.substr(0, mark);
    } else if (!settings.is_urgent_inline) {
      ++skip;
    }
  }
  return out.substr(std::min(skip, out.size()));
}

void Connection::consume(std::size_t count) {
  if (has_mark() && is_at_mark()) {
    if (!settings.is_urgent_inline) ++count;
    if (count != 0) urgent_at_ = 0;
  }
  received_.pop(count);
  read_next_ += count;
  if (is_read_shut_ && (has_fin_ || is_write_shut_)) return;
  tune_receive_buffer(count);
  // As tcp_cleanup_rbuf: announce a window that has at least doubled.
  const std::size_t window = free_window();
  if (window != 0 && window >= 2 * (receive_edge_ - receive_next_)) send_ack();
}

// ---- Urgent data (RFC 6093) ----------------------------------------------------------------

void Connection::on_urgent(Sequence at) {
  if (at < receive_next_ || at <= urgent_at_) return;
  // An earlier urgent byte becomes ordinary data, unless the reader has reached it (tcp_check_urg).
  if (has_mark() && is_at_mark() && !settings.is_urgent_inline) {
    received_.pop(1);
    ++read_next_;
  }
  urgent_at_ = at;
  is_urgent_read_ = false;
  events_ |= kUrgentAnnounced;
}

std::optional<int> Connection::read_urgent(bool peeks) {
  if (settings.is_urgent_inline || urgent_at_ == 0 || is_urgent_read_) return -EINVAL;
  if (state_ == State::closed && !has_fin_) return -ENOTCONN;
  if (!has_mark()) return is_read_shut_ ? std::nullopt : std::optional(-EAGAIN);
  is_urgent_read_ = !peeks;
  return static_cast<unsigned char>(received_.view()[urgent_at_ - read_next_]);
}

}  // namespace rejoin::sim::real::tcp
