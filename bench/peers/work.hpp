// The work that every simulator does, and its tally. rust/work.rs is the same.
// sim/manual/results/speed.md describes it.
#pragma once

#include <cstdint>
#include <cstdlib>
#include <ctime>
#include <iostream>
#include <optional>

namespace peers {

constexpr int kLatencyMs = 10;
constexpr int kPeriodMs = 30;

struct Message {
  std::uint32_t from;
  std::uint32_t to;
  std::uint32_t round;
  std::uint32_t is_answer;
};

// When the timer of a host first fires. Hosts count from 0.
constexpr int first_timer_ms(std::uint32_t host) {
  return kPeriodMs + static_cast<int>(host % 3) * kLatencyMs;
}

class Work {
 public:
  // Takes HOSTS and ROUNDS from the command line; exits with 64 when they are out of range.
  Work(int argc, char** argv)
      : hosts_(argc > 2 ? number(argv[1]) : 0), rounds_(argc > 2 ? number(argv[2]) : 0) {
    if (hosts_ >= 2 && rounds_ >= 1) return;
    std::cerr << "usage: " << argv[0] << " HOSTS ROUNDS (at least 2 and 1)\n";
    std::exit(64);
  }

  [[nodiscard]] std::uint32_t hosts() const { return hosts_; }
  [[nodiscard]] std::uint32_t rounds() const { return rounds_; }

  // Returns the request to send. The first timer starts the stopwatch.
  [[nodiscard]] Message on_timer(std::uint32_t host, std::uint32_t round) {
    if (timers_++ == 0) began_ = std::clock();
    const std::uint32_t hash = ((round * hosts_ + host) * 0x9e3779b1U) >> 8U;
    const std::uint32_t to = (host + 1 + hash % (hosts_ - 1)) % hosts_;
    return {.from = host, .to = to, .round = round, .is_answer = 0};
  }

  // Returns the answer to send, if any. The last answer stops the stopwatch.
  [[nodiscard]] std::optional<Message> on_message(std::uint32_t host, const Message& message) {
    checksum_ += std::uint64_t{host + 1} * (message.from + 1) * (message.round + 1);
    if (message.is_answer != 0) {
      if (++answers_ == std::uint64_t{hosts_} * rounds_) ended_ = std::clock();
      return std::nullopt;
    }
    ++requests_;
    return Message{.from = host, .to = message.from, .round = message.round, .is_answer = 1};
  }

  // The line that `run` reads: processor time in microseconds, then the tally.
  void report() const {
    std::cout << (ended_ - began_) * 1'000'000 / CLOCKS_PER_SEC << ' ' << timers_ << ' '
              << requests_ << ' ' << answers_ << ' ' << checksum_ << std::endl;
  }

 private:
  static std::uint32_t number(const char* text) {
    char* end = nullptr;
    const auto value = std::strtoull(text, &end, 10);
    return *end == '\0' && value <= UINT32_MAX ? static_cast<std::uint32_t>(value) : 0;
  }

  std::uint32_t hosts_;
  std::uint32_t rounds_;
  std::uint64_t timers_ = 0;
  std::uint64_t requests_ = 0;
  std::uint64_t answers_ = 0;
  std::uint64_t checksum_ = 0;
  std::clock_t began_ = 0;
  std::clock_t ended_ = 0;
};

}  // namespace peers
