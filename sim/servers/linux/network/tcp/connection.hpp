// One end of a TCP connection (RFC 9293), with the timers and defaults of Linux 6.1 (tcp(7)).
//
// Invariants:
// 1. It calls nothing but now() and emit(). Its driver collects take_events() and calls on_timer()
//    at deadline(), so no callback can change a connection in the middle of a transition.
// 2. The right edge of an advertised window never moves back.
//
// Not here: addresses, ports and listeners (Tcp), and what system calls return (TcpSocket).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "model/tree_map.hpp"
#include "sim/servers/linux/network/tcp/byte_queue.hpp"
#include "sim/servers/linux/network/tcp/flight.hpp"
#include "sim/servers/linux/network/tcp/segment.hpp"

namespace rejoin::sim::real::tcp {

// The values are those of TCP_INFO and /proc/net/tcp.
enum class State : std::uint8_t {
  established = 1,
  syn_sent,
  syn_received,
  fin_wait_1,
  fin_wait_2,
  time_wait,
  closed,
  close_wait,
  last_ack,
  listen,
  closing,
};

inline constexpr Nanoseconds kTimeWait = 60 * kSecond;
inline constexpr Nanoseconds kAckDelay = 40 * kMs;
inline constexpr int kMssDefault = 536;
inline constexpr int kSynRetries = 6;

// The socket options that affect the protocol. Times are in the units of setsockopt(2).
struct Settings {
  int send_buffer = 16'384;  // both include the kernel's overhead (socket(7))
  int receive_buffer = 131'072;
  bool is_send_buffer_fixed = false;  // the program has set it, which ends autotuning
  bool is_receive_buffer_fixed = false;
  int receive_low_mark = 1;
  int unsent_low_mark = 0;  // 0 is no limit, for this and the next three
  int window_clamp = 0;
  int mss_max = 0;
  int user_timeout_ms = 0;
  bool no_delay = false;
  bool cork = false;
  bool is_reno = false;
  bool has_linear_timeouts = false;
  bool is_urgent_inline = false;
  bool keeps_alive = false;
  int keep_idle_s = 7'200;
  int keep_interval_s = 75;
  int keep_count = 9;
  int syn_retries = 0;    // 0: the default
  int defer_retries = 0;  // TCP_DEFER_ACCEPT, in retransmissions of the SYN-ACK
  int fin_timeout_s = 60;
  std::uint64_t pacing_rate_max = UINT64_MAX;  // bytes a second
  std::uint8_t hop_limit = kUsualHopLimit;
  int hop_limit_min = 0;
  int saves_syn = 0;  // 2: with the header of the link
  int connects_fast =
      0;  // TCP_FASTOPEN_CONNECT. No server gives out a cookie, so it never applies.
  bool acks_at_once = false;  // for the simulator's own clients
};

// For TCP_INFO.
struct Counters {
  std::uint64_t bytes_sent = 0;
  std::uint64_t bytes_resent = 0;
  std::uint64_t bytes_acked = 0;
  std::uint64_t bytes_received = 0;
  std::uint32_t segments_out = 0;
  std::uint32_t segments_in = 0;
  std::uint32_t data_segments_out = 0;
  std::uint32_t data_segments_in = 0;
  std::uint32_t retransmissions = 0;
  Nanoseconds data_sent_at = 0;
  Nanoseconds data_received_at = 0;
  Nanoseconds heard_at = 0;
};

class Connection {
 public:
  // In take_events(), beside the bits of epoll(7): the peer has announced urgent data.
  static constexpr std::uint32_t kUrgentAnnounced = 1U << 24U;

  Connection() = default;
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;
  virtual ~Connection() = default;

  // Call on_settings_changed() after a change.
  Settings settings;
  void on_settings_changed();

  // ---- Opening and closing ----
  void listen() { state_ = State::listen; }
  void connect(Sequence initial, bool is_loopback);
  void accept(Sequence initial, bool is_loopback, const Segment& syn);
  void shut_down_reading();
  void shut_down_writing();
  // The program has closed its socket. The connection goes on as an orphan.
  void close();
  // Closes at once, and sends a reset if the peer knows of the connection.
  void abort(int error);
  // Closes at once, and sends nothing.
  void drop(int error);

  // ---- Sending ----
  // How many bytes write() takes now.
  [[nodiscard]] std::size_t send_room() const;
  // `flags`: MSG_MORE and MSG_OOB.
  void write(std::string_view data, int flags);
  // Sends a partial segment that Nagle's algorithm or a cork holds back.
  void push();
  [[nodiscard]] std::size_t unacknowledged() const;  // SIOCOUTQ
  [[nodiscard]] std::size_t unsent() const;          // SIOCOUTQNSD

  // ---- Receiving ----
  // The bytes that a read returns next, after `skip` bytes. They end at the urgent mark.
  [[nodiscard]] std::string_view readable(std::size_t skip = 0) const;
  // Removes `count` bytes of readable().
  void consume(std::size_t count);
  [[nodiscard]] std::size_t unread() const { return received_.size(); }
  [[nodiscard]] bool is_at_mark(std::size_t skip = 0) const {
    return urgent_at_ != 0 && urgent_at_ == read_next_ + skip;
  }
  // Whether the urgent mark is among the bytes that have arrived.
  [[nodiscard]] bool has_mark() const { return urgent_at_ - read_next_ < received_.size(); }
  // The urgent byte, or a negative errno. None: the connection ended before it arrived.
  [[nodiscard]] std::optional<int> read_urgent(bool peeks);
  // TCP_QUICKACK.
  [[nodiscard]] bool is_interactive() const { return is_interactive_; }
  void set_interactive(bool is_interactive);

  // ---- For the driver ----
  void on_segment(const Segment& segment);
  void on_timer();
  [[nodiscard]] Nanoseconds deadline() const;
  // The readiness bits that may have become true since the last call.
  [[nodiscard]] std::uint32_t take_events() { return std::exchange(events_, 0); }
  // The errno with which the connection has ended, once.
  [[nodiscard]] int take_error() { return std::exchange(error_, 0); }

  // The SYN that opened it, if the listener had TCP_SAVE_SYN, until the program has read it.
  std::optional<Segment> saved_syn;

  // ---- State ----
  [[nodiscard]] State state() const { return state_; }
  // As tcp_poll, without EPOLLERR.
  [[nodiscard]] std::uint32_t readiness() const;
  // A listener has opened it.
  [[nodiscard]] bool is_passive() const { return is_passive_; }
  // As take_error(), but it stays.
  [[nodiscard]] int error() const { return error_; }
  [[nodiscard]] bool is_opening() const {
    return state_ == State::syn_sent || state_ == State::syn_received;
  }
  [[nodiscard]] bool can_write() const {
    return state_ == State::established || state_ == State::close_wait;
  }
  // The connection has a FIN that the peer has not acknowledged.
  [[nodiscard]] bool is_finishing() const {
    return state_ == State::fin_wait_1 || state_ == State::closing || state_ == State::last_ack;
  }
  [[nodiscard]] bool has_received_fin() const { return has_fin_; }
  [[nodiscard]] bool is_read_shut() const { return is_read_shut_; }
  [[nodiscard]] std::size_t mss() const;
  [[nodiscard]] std::size_t receive_mss() const { return receive_mss_; }
  [[nodiscard]] std::size_t send_window() const { return send_edge_ - acked_; }
  [[nodiscard]] int timeouts() const { return timeouts_; }
  [[nodiscard]] int probes() const { return probes_; }
  [[nodiscard]] const Flight& flight() const { return flight_; }
  [[nodiscard]] const Counters& counters() const { return counters_; }

 protected:
  [[nodiscard]] virtual Nanoseconds now() const = 0;
  // `is_fresh`: false for a retransmission, and for data that continues the previous segment.
  virtual void emit(const Segment& segment, bool is_fresh) = 0;

 private:
  // What happens at send_deadline_.
  enum class Timer : std::uint8_t { none, retransmit, loss_probe, persist };

  // connection.cpp
  void open(Sequence initial, bool is_loopback);
  void take_syn(const Segment& syn);
  void send_syn();
  void establish(const Segment& ack);
  void on_syn_sent(const Segment& segment);
  void on_reset(const Segment& segment);
  void on_fin();
  void on_fin_acked();
  void await_fin();
  void finish(State state);
  void on_syn_timeout();
  void on_keepalive();

  // sending.cpp
  void send(Segment segment, bool is_fresh = false);
  void send_ack(unsigned flags = 0);
  void send_range(Range range, unsigned flags, bool is_fresh);
  void resend(Range range);
  void transmit();
  [[nodiscard]] bool send_next();
  void pace(std::size_t sent_bytes);
  [[nodiscard]] bool holds_partial_segment() const;
  void on_ack(const Segment& segment);
  void set_timer(Timer timer, Nanoseconds after);
  void restart_timer();
  void on_retransmit_timeout();
  void on_persist_timeout();
  [[nodiscard]] Nanoseconds within_user_timeout(Nanoseconds delay) const;
  void report_room();
  void tune_send_buffer();
  [[nodiscard]] std::size_t send_capacity() const;
  [[nodiscard]] bool is_writable() const;
  [[nodiscard]] Sequence queue_end() const { return queue_begin_ + queue_.size(); }

  // receiving.cpp
  void on_data(const Segment& segment);
  void take_in_order(Sequence sequence, std::string_view data);
  void on_urgent(Sequence at);
  void schedule_ack(const Segment& segment, bool is_isolated);
  [[nodiscard]] std::size_t free_window() const;
  [[nodiscard]] bool is_readable() const;
  void tune_receive_buffer(std::size_t consumed);

  State state_ = State::closed;
  bool is_loopback_ = false;
  bool is_passive_ = false;
  bool is_orphan_ = false;
  bool is_read_shut_ = false;
  int known_low_mark_ = 1;  // when the settings last changed
  bool is_write_shut_ = false;
  int error_ = 0;
  std::uint32_t events_ = 0;
  Counters counters_;

  // ---- Sending ----
  Sequence initial_ = 0;
  Sequence acked_ = 0;      // SND.UNA
  Sequence send_next_ = 0;  // SND.NXT
  Sequence send_edge_ = 0;  // SND.UNA + SND.WND
  ByteQueue queue_;         // unacknowledged bytes, sent or not
  Sequence queue_begin_ = 0;
  Sequence push_end_ = 0;     // bytes before this one are not held back
  Sequence partial_end_ = 0;  // of the last segment that was smaller than the MSS
  Sequence urgent_end_ = 0;
  bool expects_more_ = false;  // MSG_MORE
  bool was_full_ = false;      // EPOLLOUT is due when there is room again
  bool starts_message_ = true;
  bool may_ack_late_ = false;  // the peer, for the last segment
  std::size_t mss_ = kMssDefault;
  std::size_t peer_window_max_ = 0;
  Flight flight_;

  // ---- Receiving ----
  Sequence receive_next_ = 0;  // RCV.NXT
  Sequence receive_edge_ = 0;  // RCV.NXT + RCV.WND, as last advertised
  Sequence ack_sent_ = 0;
  ByteQueue received_;
  Sequence read_next_ = 0;                // of the first byte of received_
  TreeMap<Sequence, std::string> early_;  // segments after a gap
  std::array<Range, Segment::kSacksMax> latest_early_{};
  Sequence fin_at_ = 0;  // 0 is none, for this and the next two
  Sequence reset_at_ = 0;
  Sequence urgent_at_ = 0;
  bool is_urgent_read_ = false;
  bool has_fin_ = false;
  bool is_interactive_ = false;  // replies follow requests, and can carry the acknowledgments
  std::size_t receive_mss_ = kMssDefault;
  Timestamp echo_offset_ = 0;  // from our clock to the peer's stamps
  std::size_t consumed_ = 0;   // since consumed_since_
  Nanoseconds consumed_since_ = 0;

  // ---- Timers ----
  Timer timer_ = Timer::none;
  Nanoseconds send_deadline_ = kNoDeadline;
  Nanoseconds ack_deadline_ = kNoDeadline;
  Nanoseconds keepalive_deadline_ = kNoDeadline;
  Nanoseconds fin_deadline_ = kNoDeadline;
  Nanoseconds paced_until_ = kNoDeadline;    // no new data is sent while it is set
  Nanoseconds stalled_since_ = kNoDeadline;  // the first timeout without progress
  int timeouts_ = 0;                         // since then
  int probes_ = 0;                           // without an answer
};

}  // namespace rejoin::sim::real::tcp
