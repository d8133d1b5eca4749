// A child process: another program, or a fork of this one.
//
// Invariants:
// 1. The destructor kills and reaps the child, unless it was detached.
// 2. Only the process that started the child does so, not a fork that inherited the object.
//
// Not here: the traced processes of sim/servers/linux. The determinism guard (sim/app/guard.hpp)
// forbids starting a child while an event is dispatched.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <system_error>
#include <vector>

namespace rejoin::os {

inline constexpr int kInherit = -2;
inline constexpr int kDevNull = -3;

struct ProcessOptions {
  std::string executable{};                // default: the first argument, looked up in PATH
  std::vector<std::string> environment{};  // NAME=VALUE, added to that of this process
  std::string directory{};  // if the child cannot enter it, it prints why and exits with 127
  // The standard streams: kInherit, kDevNull or Descriptor::get(). A closed one fails the start.
  int input = kInherit;
  int output = kInherit;
  int errors = kInherit;
  // Ctrl-C does not reach the child, and SIGINT, SIGTERM and SIGPIPE have their default actions.
  bool own_group = false;
  int parent_death_signal = 0;  // the child receives it when this process dies; 0: none
};

struct WaitStatus {
  int code = 0;    // of exit; 0 after a signal
  int signal = 0;  // 0: the process exited

  [[nodiscard]] bool is_success() const { return code == 0 && signal == 0; }
  // `exit status 1` or `signal 6 (Aborted)`. Failure signatures depend on this text.
  [[nodiscard]] std::string text() const;
};

class Subprocess {
 public:
  // Executes a program. No shell reads the arguments.
  Subprocess(std::vector<std::string> arguments, const ProcessOptions& options);
  // Calls `body` in a fork of this process, which then exits. An exception terminates the fork.
  Subprocess(const ProcessOptions& options, const std::function<void()>& body);
  Subprocess(const Subprocess&) = delete;
  Subprocess& operator=(const Subprocess&) = delete;
  ~Subprocess();

  // Why the child could not be started. Its status is then exit status 127.
  [[nodiscard]] const std::error_code& start_error() const { return start_error_; }
  [[nodiscard]] ::pid_t id() const { return id_; }

  WaitStatus wait();
  // None: still running. Time during which this process is stopped does not count.
  std::optional<WaitStatus> wait_for(std::chrono::milliseconds limit);
  // Does nothing once the child has been reaped.
  void signal(int number) const;
  // For own_group: also reaches descendants that have outlived the child.
  void kill_group() const;
  void detach() { owner_ = 0; }

 private:
  void start(const ProcessOptions& options, const std::function<void()>& body);
  void fail_start(int error);
  void reap(int flags);

  ::pid_t id_ = -1;
  ::pid_t owner_ = 0;
  std::optional<WaitStatus> status_;
  std::error_code start_error_;
};

// The processor time of this process, and of its children that have ended.
[[nodiscard]] double processor_seconds();

}  // namespace rejoin::os
