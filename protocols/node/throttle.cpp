#include "protocols/node/throttle.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "model/check.hpp"

namespace rejoin {

REGISTER_MESSAGE(ThrottleNotice, Purpose::membership);

Duration Throttle::cost_of(std::uint64_t bytes) const {
  return Duration(static_cast<Duration::rep>(std::min<std::uint64_t>(bytes, UINT32_MAX) *
                                             1'000'000'000 / bytes_per_s_));
}

void Throttle::charge(MonotonicTime& debt, std::uint64_t bytes) const {
  // A little unused time carries over, so that round trips do not lower the rate.
  constexpr Duration kBurst = 50ms;
  constexpr Duration kDebtMax = 24h * 365;
  debt = std::clamp(debt, env_.now() - kBurst, env_.now() + kDebtMax) + cost_of(bytes);
}

MonotonicTime Throttle::ready_at(const Waiter& waiter) {
  const Debt& peer = peers_[waiter.peer];
  if (waiter.direction == Direction::send) return std::max(own_.send, peer.receive);
  return std::max({own_.receive, peer.send, requested_ + spacing_});
}

void Throttle::wait(Address peer, Direction direction, std::function<void()> proceed) {
  waiters_.push_back({peer, direction, std::move(proceed)});
  arm();
}

void Throttle::arm() {
  MonotonicTime next = kForever;
  for (const Waiter& each : waiters_) next = std::min(next, ready_at(each));
  if (next != kForever) env_.arm(kTimer, std::max(next, env_.now()));
}

void Throttle::on_timer() {
  const auto next =
      algo::find_if(waiters_, [this](const Waiter& each) { return ready_at(each) <= env_.now(); });
  if (next != waiters_.end()) {
    const Waiter waiter = std::move(*next);
    const auto is_same_queue = [&waiter](const Waiter& each) {
      return each.peer == waiter.peer && each.direction == waiter.direction;
    };
    CHECK_THAT(std::none_of(waiters_.begin(), next, is_same_queue));  // invariant 2
    waiters_.erase(next);
    if (waiter.direction == Direction::receive) requested_ = env_.now();
    waiter.proceed();
  }
  arm();
}

void Throttle::on_send(Address to, std::uint64_t bytes) {
  charge(own_.send, bytes);
  notify(to, bytes);
}

bool Throttle::on_notice(Address from, const ThrottleNotice& notice) {
  const auto after = [this](Duration wait) {
    return env_.now() + std::clamp<Duration>(wait, 0s, 24h);
  };
  peers_[from] = {.send = after(notice.send_wait), .receive = after(notice.receive_wait)};
  if (notice.bytes != 0) {
    charge(own_.receive, notice.bytes);
    spacing_ = cost_of(notice.bytes);
    if (own_.receive > env_.now()) notify(from, 0);
  }
  arm();
  return true;
}

// By stream, so that it arrives before the data.
void Throttle::notify(Address to, std::uint64_t bytes) {
  const auto left = [this](MonotonicTime debt) { return std::max(debt, env_.now()) - env_.now(); };
  env_.send(to, Transport::stream,
            encode_message(ThrottleNotice{bytes, left(own_.send), left(own_.receive)}),
            {.kind = ThrottleNotice::kind, .purpose = Purpose::membership, .identity = ++notices_});
}

}  // namespace rejoin
