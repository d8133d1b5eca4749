// Limits the rate of a node's repair traffic, both out and in (`fetch.throttle`).
//
// It never delays a message, because the timeout of a delayed message would send it again. Instead,
// a protocol waits for a permit before it sends or requests its next chunk. The bytes are charged
// when they are sent, and the two nodes tell each other how long they will need to pay for them.
//
// Invariants:
// 1. A permit is given only when neither end is known to be over its limit.
// 2. Permits for one peer and direction are given in the order of their requests.
// 3. A callback runs as an event of its own, and never inside wait().
#pragma once

#include <algorithm>
#include <deque>
#include <functional>

#include "model/env.hpp"
#include "model/tree_map.hpp"

namespace rejoin {

struct ThrottleNotice {
  static constexpr MessageKind kind{Channel::node, 38};
  std::uint64_t bytes = 0;  // of the data that follows; 0 in an answer
  Duration send_wait{};
  Duration receive_wait{};
  REJOIN_FIELDS(bytes, send_wait, receive_wait)
};

class Throttle {
 public:
  enum class Direction : std::uint8_t { send, receive };
  static constexpr TimerId kTimer{static_cast<std::uint64_t>(Channel::node) << 56U | 2U};

  // `bytes_per_s` is above 0.
  Throttle(Env& env, std::uint64_t bytes_per_s) : env_(env), bytes_per_s_(bytes_per_s) {}

  // A larger chunk would be a burst that delays heartbeats.
  [[nodiscard]] static std::uint64_t chunk_bytes_max(std::uint64_t bytes_per_s) {
    return std::max<std::uint64_t>(bytes_per_s / 20, 1);
  }
  // Calls `proceed` when one more chunk may go to the peer, or be requested from it.
  void wait(Address peer, Direction direction, std::function<void()> proceed);

  // A repair message of this size is about to be sent.
  void on_send(Address to, std::uint64_t bytes);
  [[nodiscard]] bool on_notice(Address from, const ThrottleNotice& notice);
  void on_timer();

 private:
  // When a node will have paid for its traffic so far.
  struct Debt {
    MonotonicTime send{};
    MonotonicTime receive{};
  };
  struct Waiter {
    Address peer;
    Direction direction{};
    std::function<void()> proceed;
  };

  [[nodiscard]] Duration cost_of(std::uint64_t bytes) const;
  [[nodiscard]] MonotonicTime ready_at(const Waiter& waiter);
  void charge(MonotonicTime& debt, std::uint64_t bytes) const;
  void notify(Address to, std::uint64_t bytes);
  void arm();

  Env& env_;
  std::uint64_t bytes_per_s_;
  Debt own_;
  TreeMap<Address, Debt> peers_;
  std::deque<Waiter> waiters_;
  // Requests are spaced by the cost of the last answer, because theirs is not known yet.
  Duration spacing_ = cost_of(chunk_bytes_max(bytes_per_s_));
  MonotonicTime requested_{};
  std::uint64_t notices_ = 0;
};

}  // namespace rejoin
