// The segments that a sender has in flight: round-trip time (RFC 6298), congestion window
// (RFC 5681), and loss detection by time (RACK, RFC 8985).
//
// Every datagram draws its own latency, so a healthy simulated network reorders far more than a
// real one. Loss is therefore never inferred from a count of duplicate acknowledgments, and the
// reordering window follows the variance of the round-trip time.
//
// Not here: the bytes, and the retransmission timer (Connection).
#pragma once

#include <cstdint>
#include <vector>

#include "sim/servers/linux/network/tcp/segment.hpp"

namespace rejoin::sim::real::tcp {

inline constexpr Nanoseconds kRtoInitial = 1'000 * kMs;
inline constexpr Nanoseconds kRtoMin = 200 * kMs;
inline constexpr Nanoseconds kRtoMax = 120'000 * kMs;
inline constexpr std::uint32_t kInitialWindow = 10;  // segments (RFC 6928)

class Flight {
 public:
  // ---- Round-trip time ----
  // Takes a sample from the timestamp that `ack` echoes.
  void measure(const Segment& ack, Nanoseconds now);
  [[nodiscard]] Nanoseconds rtt() const { return rtt_; }
  [[nodiscard]] Nanoseconds rtt_variance() const { return variance_; }
  [[nodiscard]] Nanoseconds rtt_min() const { return rtt_min_; }
  // After `backoff` timeouts in a row.
  [[nodiscard]] Nanoseconds rto(int backoff = 0) const;

  // ---- Sending ----
  [[nodiscard]] bool empty() const { return count() == 0; }
  [[nodiscard]] std::uint32_t count() const {
    return static_cast<std::uint32_t>(sent_.size() - front_);
  }
  // How many more segments the congestion window allows.
  [[nodiscard]] std::uint32_t room() const;
  void add(Range range, Nanoseconds now);
  // Both return a segment to retransmit, and count it as sent. The first requires lost() != 0.
  [[nodiscard]] Range resend_lost(Nanoseconds now);
  [[nodiscard]] Range resend_last(Nanoseconds now);

  // ---- Events ----
  void on_ack(const Segment& ack, Nanoseconds now);
  void on_timeout();
  // To be called at loss_deadline().
  void detect_losses(Nanoseconds now);
  [[nodiscard]] Nanoseconds loss_deadline() const { return loss_deadline_; }
  void clear();

  // Reno halves the window after a loss, and CUBIC keeps 70%. Both grow it as Reno does, which is
  // also what CUBIC does at short round-trip times (RFC 9438, 4.3).
  void use_reno(bool is_reno) { is_reno_ = is_reno; }

  [[nodiscard]] std::uint32_t window() const { return window_; }
  [[nodiscard]] std::uint32_t threshold() const { return threshold_; }
  [[nodiscard]] std::uint32_t sacked() const { return sacked_; }
  [[nodiscard]] std::uint32_t lost() const { return lost_; }
  [[nodiscard]] bool is_recovering() const { return recovery_end_ != 0; }

 private:
  struct Sent {
    Range range{};
    Nanoseconds at = 0;       // of the last transmission
    std::uint64_t order = 0;  // likewise
    bool is_sacked = false;
    bool is_lost = false;  // and not yet sent again
    bool is_resent = false;
  };

  [[nodiscard]] Range resend(Sent& sent, Nanoseconds now);
  void on_delivered(Sent& sent, const Segment& ack, Nanoseconds now);
  void mark_lost(Sent& sent, bool is_lost);
  void inform();
  void undo_recovery();
  void grow(std::uint32_t delivered);

  std::vector<Sent> sent_;  // from front_ on, by sequence number
  std::size_t front_ = 0;
  std::uint32_t sacked_ = 0;
  std::uint32_t lost_ = 0;
  std::uint64_t last_order_ = 0;
  Nanoseconds last_sent_at_ = 0;

  bool has_rtt_ = false;
  Nanoseconds rtt_ = 0;
  Nanoseconds variance_ = 0;
  Nanoseconds rtt_min_ = 0;
  Nanoseconds rtt_latest_ = 0;

  std::uint64_t delivered_order_ = 0;  // the latest transmission that is known to have arrived
  Nanoseconds loss_deadline_ = kNoDeadline;
  int reordering_steps_ = 1;

  bool is_reno_ = false;
  bool is_timed_out_ = false;  // this recovery began with a timeout, and uses slow start
  std::uint32_t window_ = kInitialWindow;
  std::uint32_t threshold_ = INT32_MAX;
  std::uint32_t credit_ = 0;  // segments delivered since the window last grew
  std::uint32_t peak_ = 0;    // of count(), since the flight was last empty
  Sequence recovery_end_ = 0;
  std::uint32_t undo_window_ = 0;  // 0: the loss was real
  std::uint32_t undo_threshold_ = 0;
};

}  // namespace rejoin::sim::real::tcp
