// What commands that take long share: an end on request, and a line that says how far they are.
#pragma once

#include <csignal>
#include <cstdint>
#include <string>
#include <string_view>

namespace rejoin::app {

// While one lives, SIGINT or SIGTERM asks for an end. Another, a second later, kills the process.
class Interruptible {
 public:
  Interruptible();
  ~Interruptible();
  Interruptible(const Interruptible&) = delete;
  Interruptible& operator=(const Interruptible&) = delete;

 private:
  struct ::sigaction before_[2]{};
};
[[nodiscard]] bool is_interrupted();

// `2:05`.
[[nodiscard]] std::string clock_text(double seconds);

// Columns for what goes to standard output: of the terminal that it is, else 100.
[[nodiscard]] std::size_t report_width();

// If `file` is a terminal, `text` with its long lines wrapped. Elsewhere, tools expect whole lines.
[[nodiscard]] std::string wrapped_for(int file, std::string_view text);

// Real seconds since some point in the past. For progress alone: it works in the midst of a run.
[[nodiscard]] double progress_seconds();

// Says how far the work is. On a terminal, that is one line on standard error, which is written
// over again. Elsewhere, the Heartbeat prints the latest text now and then.
class ProgressLine {
 public:
  // `may_draw` false: other lines are printed meanwhile, so a terminal gets only the Heartbeat's.
  explicit ProgressLine(bool may_draw = true);
  ~ProgressLine() { clear(); }
  ProgressLine(const ProgressLine&) = delete;
  ProgressLine& operator=(const ProgressLine&) = delete;

  void show(std::string line);
  // Names work that cannot report its progress. Only the Heartbeat shows that, if it takes long.
  void describe(std::string_view line);
  void clear();

 private:
  bool on_;
  bool shown_ = false;
};

}  // namespace rejoin::app
