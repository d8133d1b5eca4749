// The line that a long command prints now and then, so that nobody takes it for hung.
//
// A process of its own prints it, because the command may be in the midst of a run or a check that
// never returns to the caller. A thread would not do: workers and guests are forks of the command.
//
// Invariants:
// 1. It never changes what the command does, and it never outlives the command.
// 2. It is silent while ProgressLine draws on a terminal, and while a pager holds up the output.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <tl/expected.hpp>

#include "sim/os/subprocess.hpp"

namespace rejoin::app {

// There is one at a time.
class Heartbeat {
 public:
  // `activity` is shown unless set_status says more, and must outlive it.
  Heartbeat(std::string_view activity, std::chrono::milliseconds interval);
  ~Heartbeat();
  Heartbeat(const Heartbeat&) = delete;
  Heartbeat& operator=(const Heartbeat&) = delete;

  // Sets the text of the next lines, or restores the activity if it is empty. It has no effect
  // without a Heartbeat. `is_drawn`: the text has just appeared on the terminal.
  static void set_status(std::string_view text, bool is_drawn = false);
  // Ends the lines for good, before this process executes another program.
  static void stop();

 private:
  static inline Heartbeat* current_ = nullptr;
  std::optional<os::Subprocess> process_;
};

// The interval that REJOIN_PROGRESS sets, or 15 seconds. It is zero for `off`, and the error is
// text for standard error.
[[nodiscard]] tl::expected<std::chrono::milliseconds, std::string> heartbeat_interval();

}  // namespace rejoin::app
