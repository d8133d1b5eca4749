// The data that is in flight to one follower, and how much there may be.
//
// A fixed window would either starve a long link or fill the queue of a slow one, where heartbeats
// would wait behind it. As in TCP Vegas, this one grows while round trips stay close to the
// shortest one, and shrinks when they show a queue.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "model/time.hpp"

namespace rejoin {

class SendWindow {
 public:
  static constexpr std::uint64_t kBytesMax = 16U << 20U;

  // `least_bytes` may always be in flight.
  [[nodiscard]] bool has_room(std::uint64_t least_bytes) const {
    return bytes_ < least_bytes + extra_bytes_;
  }
  // By how much the window has grown.
  [[nodiscard]] std::uint64_t extra_bytes() const { return extra_bytes_; }
  [[nodiscard]] bool empty() const { return sent_.empty(); }
  // The last progress, or when the oldest data was sent if that is later.
  [[nodiscard]] MonotonicTime waiting_since() const { return waiting_since_; }

  // `end` is a position in the stream, and grows with each call.
  void on_sent(MonotonicTime now, std::uint64_t end, std::uint64_t bytes) {
    if (sent_.empty()) waiting_since_ = now;
    sent_.push_back({now, end, bytes});
    bytes_ += bytes;
  }

  void on_acknowledged(MonotonicTime now, std::uint64_t end) {
    const bool is_used = 2 * bytes_ >= extra_bytes_;
    auto each = sent_.begin();
    for (; each != sent_.end() && each->end <= end; ++each) {
      const Duration trip = now - each->at;
      if (!shortest_ || trip > *shortest_ + std::clamp<Duration>(*shortest_, 5ms, 25ms)) {
        extra_bytes_ -= std::min(extra_bytes_, each->bytes / 2);
      } else if (is_used) {
        extra_bytes_ = std::min(extra_bytes_ + each->bytes, kBytesMax);
      }
      shortest_ = std::min(shortest_.value_or(trip), trip);
      bytes_ -= each->bytes;
      waiting_since_ = now;
    }
    sent_.erase(sent_.begin(), each);
  }

 private:
  struct Sent {
    MonotonicTime at{};
    std::uint64_t end = 0;
    std::uint64_t bytes = 0;
  };
  std::vector<Sent> sent_;
  std::uint64_t bytes_ = 0;
  std::uint64_t extra_bytes_ = 0;
  std::optional<Duration> shortest_;
  MonotonicTime waiting_since_{};
};

// A sender's side of Throttle::wait: each permit is good for one message.
class Permit {
 public:
  // If there is none, it calls `ask`, unless it has asked already.
  template <class Ask>
  [[nodiscard]] bool take(Ask ask) {
    const State before = state_;
    state_ = before == State::given ? State::none : State::awaited;
    if (before == State::none) ask();
    return before == State::given;
  }
  void give() { state_ = State::given; }
  [[nodiscard]] bool is_awaited() const { return state_ == State::awaited; }

 private:
  enum class State : std::uint8_t { none, awaited, given };
  State state_ = State::none;
};

}  // namespace rejoin
