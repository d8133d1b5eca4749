// The signal state of threads and processes. `Signals` operates on it.
#pragma once

#include <array>
#include <csignal>
#include <cstdint>
#include <vector>

namespace rejoin::sim::real {

using SignalSet = std::uint64_t;  // bit n-1 stands for signal n
inline constexpr int kLastSignal = 64;
inline constexpr int kFirstRealTimeSignal = 32;

[[nodiscard]] constexpr SignalSet signal_bit(int signal) {
  return SignalSet{1} << static_cast<unsigned>(signal - 1);
}
inline constexpr SignalSet kUnblockable = signal_bit(SIGKILL) | signal_bit(SIGSTOP);

// The kernel's layout of struct sigaction.
struct SignalAction {
  static constexpr std::uint64_t kDefault = 0;
  static constexpr std::uint64_t kIgnore = 1;

  std::uint64_t handler = kDefault;
  std::uint64_t flags = 0;
  std::uint64_t restorer = 0;
  SignalSet mask = 0;
};
using SignalActions = std::array<SignalAction, kLastSignal + 1>;  // by signal number

// The pending signals of a thread or a process, oldest first.
class SignalQueue {
 public:
  [[nodiscard]] SignalSet set() const { return set_; }
  [[nodiscard]] std::size_t size() const { return all_.size(); }
  // A standard signal that is already pending is dropped.
  void add(const ::siginfo_t& info);
  // The signal must be pending.
  ::siginfo_t take(int signal);
  void discard(SignalSet signals);
  // The pending signal of a POSIX timer, or null.
  [[nodiscard]] ::siginfo_t* of_timer(int id);

  // Real-time signals whose doorbell is pending on the host, which would queue a second one.
  SignalSet rung = 0;

 private:
  std::vector<::siginfo_t> all_;
  SignalSet set_ = 0;
};

}  // namespace rejoin::sim::real
