#include "sim/serve/real_env.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "model/hash.hpp"

namespace rejoin::serve {

RealEnv::RealEnv(Loop& loop, Peers& peers, Address self) : loop_(loop), peers_(peers), self_(self) {
  read_clocks();
  // Protocols number some messages by this clock, so it should not go back when a machine reboots.
  offset_ = wall_.time_since_epoch() - now_.time_since_epoch();
  seed_ = mix(mix(static_cast<std::uint64_t>(offset_.count()),
                  static_cast<std::uint64_t>(now_.time_since_epoch().count())),
              self.value);
  read_clocks();
}

RealEnv::~RealEnv() {
  peers_.detach(self_);
}

void RealEnv::read_clocks() {
  now_ = MonotonicTime(std::chrono::steady_clock::now().time_since_epoch() + offset_);
  wall_ = WallTime(std::chrono::system_clock::now().time_since_epoch());
}

void RealEnv::mount(const std::string& directory, bool syncs) {
  disk_ = std::make_unique<RealDisk>(loop_, directory, syncs, [this](const IoDone& done) {
    dispatch([&] { process_->on_io(done); });
  });
}

void RealEnv::run(Process& process, std::function<void(std::string_view)> halted) {
  process_ = &process;
  halted_ = std::move(halted);
  const auto on_message = [this](Address from, ByteView frame) {
    dispatch([&] { process_->on_message(from, frame); });
  };
  const auto on_refused = [this](Address by, MessageKind kind) {
    dispatch([&] { process_->on_refused(by, kind); });
  };
  peers_.attach(self_, {on_message, on_refused});
  dispatch([this] { process_->start(); });
}

void RealEnv::dispatch(const std::function<void()>& event) {
  if (process_ == nullptr) return;
  read_clocks();
  event();
}

void RealEnv::arm(TimerId timer, MonotonicTime deadline) {
  timers_[timer] = loop_.after(std::max(deadline, now_) - now_, [this, timer] {
    timers_.erase(timer);
    dispatch([&] { process_->on_timer(timer); });
  });
}

std::uint64_t RealEnv::random(std::string_view label, std::uint64_t what, std::uint64_t attempt) {
  return mix(mix(seed_, hash64(label)), mix(what, attempt));
}

void RealEnv::halt(std::string_view reason) {
  if (std::exchange(process_, nullptr) != nullptr && halted_) halted_(reason);
}

}  // namespace rejoin::serve
