#include "sim/servers/linux/network/tcp/flight.hpp"

#include <algorithm>
#include <cstdlib>
#include <utility>

namespace rejoin::sim::real::tcp {

namespace {

constexpr int kReorderingStepsMax = 8;

Nanoseconds age_of(Timestamp stamp, Nanoseconds now) {
  // Rounding, or a peer whose clock runs fast, can put an echo into the future.
  return std::max(static_cast<std::int32_t>(timestamp_of(now) - stamp), 1) * Nanoseconds{1'000};
}

}  // namespace

void Flight::measure(const Segment& ack, Nanoseconds now) {
  rtt_latest_ = age_of(ack.echo, now);
  if (!std::exchange(has_rtt_, true)) {
    rtt_ = rtt_min_ = rtt_latest_;
    variance_ = rtt_latest_ / 2;
    return;
  }
  variance_ += (std::abs(rtt_ - rtt_latest_) - variance_) / 4;
  rtt_ += (rtt_latest_ - rtt_) / 8;
  rtt_min_ = std::min(rtt_min_, rtt_latest_);
}

Nanoseconds Flight::rto(int backoff) const {
  // Linux applies the minimum to the variance term alone (tcp_rtt_estimator).
  const Nanoseconds base = has_rtt_ ? rtt_ + std::max(kRtoMin, 4 * variance_) : kRtoInitial;
  return std::min(std::min(base, kRtoMax) << std::min(backoff, 10), kRtoMax);
}

std::uint32_t Flight::room() const {
  return window_ - std::min(window_, count() - sacked_ - lost_);
}

void Flight::add(Range range, Nanoseconds now) {
  if (empty()) {
    peak_ = 0;
    // RFC 2861: the window halves for each RTO of idle time.
    const Nanoseconds halvings = std::min<Nanoseconds>((now - last_sent_at_) / rto(), 31);
    window_ = std::max(window_ >> halvings, std::min(window_, kInitialWindow));
  }
  sent_.push_back({.range = range, .at = now, .order = ++last_order_});
  last_sent_at_ = now;
  peak_ = std::max(peak_, count());
}

Range Flight::resend(Sent& sent, Nanoseconds now) {
  mark_lost(sent, false);
  sent.is_resent = true;
  sent.at = last_sent_at_ = now;
  sent.order = ++last_order_;
  return sent.range;
}

Range Flight::resend_lost(Nanoseconds now) {
  std::size_t index = front_;
  while (!sent_[index].is_lost) ++index;
  return resend(sent_[index], now);
}

Range Flight::resend_last(Nanoseconds now) {
  return resend(sent_.back(), now);
}

void Flight::mark_lost(Sent& sent, bool is_lost) {
  if (std::exchange(sent.is_lost, is_lost) != is_lost) lost_ = is_lost ? lost_ + 1 : lost_ - 1;
}

void Flight::on_delivered(Sent& sent, const Segment& ack, Nanoseconds now) {
  mark_lost(sent, false);
  // RFC 3522: an echo from before the retransmission shows that the original arrived.
  const bool is_original =
      sent.is_resent && age_of(ack.echo, now) > age_of(timestamp_of(sent.at), now);
  if (is_original) return undo_recovery();
  if (sent.is_resent) undo_window_ = 0;
  delivered_order_ = std::max(delivered_order_, sent.order);
}

void Flight::on_ack(const Segment& ack, Nanoseconds now) {
  std::uint32_t delivered = 0;
  for (; !empty() && sent_[front_].range.end <= ack.ack; ++front_) {
    if (sent_[front_].is_sacked) {
      --sacked_;
    } else {
      on_delivered(sent_[front_], ack, now);
      ++delivered;
    }
  }
  if (front_ >= count()) {
    sent_.erase(sent_.begin(), sent_.end() - count());
    front_ = 0;
  }
  for (std::size_t i = 0; i < ack.sack_count; ++i) {
    const Range sack = ack.sacks[i];
    auto at = std::partition_point(sent_.end() - count(), sent_.end(),
                                   [&](const Sent& each) { return each.range.begin < sack.begin; });
    for (; at != sent_.end() && at->range.end <= sack.end; ++at) {
      if (std::exchange(at->is_sacked, true)) continue;
      on_delivered(*at, ack, now);
      ++sacked_;
      ++delivered;
    }
  }
  if (delivered == 0) return;
  measure(ack, now);
  if (ack.ack >= recovery_end_) {
    recovery_end_ = 0;
    undo_window_ = 0;
    is_timed_out_ = false;
  }
  if (!is_recovering() || is_timed_out_) grow(delivered);
  if (sacked_ == 0 && !is_recovering()) {
    loss_deadline_ = kNoDeadline;
  } else if (loss_deadline_ == kNoDeadline) {
    detect_losses(now);
  }
}

void Flight::grow(std::uint32_t delivered) {
  if (window_ >= 2 * peak_) return;  // RFC 7661: the sender does not use what it has
  if (window_ < threshold_) {
    window_ = std::min(window_ + delivered, threshold_);
    // RFC 9406: slow start ends when a queue builds up.
    if (window_ >= 16 && rtt_ > 2 * rtt_min_ + 4 * kMs) threshold_ = window_;
    return;
  }
  credit_ += delivered;
  if (credit_ < window_) return;
  credit_ -= window_;
  ++window_;
}

void Flight::detect_losses(Nanoseconds now) {
  const Nanoseconds patience =
      std::max(rtt_, rtt_latest_) + reordering_steps_ * std::max(rtt_ + 4 * variance_, kMs);
  loss_deadline_ = kNoDeadline;
  for (std::size_t i = front_; i < sent_.size(); ++i) {
    Sent& sent = sent_[i];
    if (sent.is_sacked || sent.is_lost || sent.order >= delivered_order_) continue;
    if (sent.at + patience > now) {
      loss_deadline_ = std::min(loss_deadline_, sent.at + patience);
    } else {
      mark_lost(sent, true);
      inform();
    }
  }
}

void Flight::inform() {
  if (is_recovering()) return;
  recovery_end_ = sent_.back().range.end;
  undo_window_ = window_;
  undo_threshold_ = threshold_;
  window_ = threshold_ = std::max(is_reno_ ? window_ / 2 : window_ * 7 / 10, 2U);
  credit_ = 0;
}

void Flight::undo_recovery() {
  if (undo_window_ == 0) return;
  if (!is_timed_out_) reordering_steps_ = std::min(reordering_steps_ + 1, kReorderingStepsMax);
  window_ = std::max(window_, std::exchange(undo_window_, 0));
  threshold_ = undo_threshold_;
  recovery_end_ = 0;
  for (std::size_t i = front_; i < sent_.size(); ++i) mark_lost(sent_[i], false);
}

void Flight::on_timeout() {
  inform();
  recovery_end_ = sent_.back().range.end;
  is_timed_out_ = true;
  window_ = 1;
  loss_deadline_ = kNoDeadline;
  for (std::size_t i = front_; i < sent_.size(); ++i) mark_lost(sent_[i], !sent_[i].is_sacked);
}

void Flight::clear() {
  std::vector<Sent>().swap(sent_);
  front_ = 0;
  sacked_ = lost_ = 0;
  loss_deadline_ = kNoDeadline;
}

}  // namespace rejoin::sim::real::tcp
