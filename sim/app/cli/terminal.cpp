#include "sim/app/cli/terminal.hpp"

#include <fmt/format.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cstdio>
#include <ctime>
#include <utility>

#include "model/printable.hpp"
#include "model/utf8.hpp"
#include "reports/terminal/screen.hpp"
#include "sim/app/cli/heartbeat.hpp"
#include "sim/app/guard.hpp"

namespace rejoin::app {

namespace {

constexpr std::size_t kWidthMin = 60;  // below it, wrapped tables say nothing

std::atomic<double> interrupted_at = -1;  // in seconds; negative until then

// timeout(1) signals the process and then its group, so signals in quick succession count as one.
extern "C" void on_interrupt(int signal) {
  const double now = progress_seconds();
  if (!is_interrupted()) interrupted_at = now;
  if (now - interrupted_at < 1) return;
  std::signal(signal, SIG_DFL);
  std::raise(signal);
}

// Of the terminal as it is now: windows are resized.
std::size_t width_of(int file) {
  constexpr std::size_t kUsual = 80;
  ::winsize size{};
  const bool known = ::ioctl(file, TIOCGWINSZ, &size) == 0 && size.ws_col != 0;
  return known ? size.ws_col : kUsual;
}

}  // namespace

Interruptible::Interruptible() {
  (void)progress_seconds();  // its first call uses dlsym, which a signal handler must not
  struct ::sigaction action {};
  action.sa_handler = on_interrupt;
  ::sigaction(SIGINT, &action, &before_[0]);
  ::sigaction(SIGTERM, &action, &before_[1]);
}
Interruptible::~Interruptible() {
  if (is_interrupted()) return;  // the signal may still be repeated
  ::sigaction(SIGINT, &before_[0], nullptr);
  ::sigaction(SIGTERM, &before_[1], nullptr);
}
bool is_interrupted() {
  return interrupted_at >= 0;
}

std::string clock_text(double seconds) {
  const auto whole = static_cast<std::uint64_t>(std::max(0.0, seconds));
  return fmt::format("{}:{:02}", whole / 60, whole % 60);
}

std::size_t report_width() {
  constexpr std::size_t kElsewhere = 100;
  if (::isatty(STDOUT_FILENO) != 1) return kElsewhere;
  return std::max(width_of(STDOUT_FILENO), kWidthMin);
}

std::string wrapped_for(int file, std::string_view text) {
  if (::isatty(file) != 1) return std::string(text);
  return reports::wrap_long_lines(text, std::max(width_of(file), kWidthMin));
}

double progress_seconds() {
  // The guard is there to keep real time out of results. The coarse clock needs no rdtsc, which
  // faults while a guest runs.
  bool& is_guarded = guarded_dispatch()->under_way;
  const bool was_guarded = std::exchange(is_guarded, false);
  ::timespec now{};
  ::clock_gettime(CLOCK_MONOTONIC_COARSE, &now);
  is_guarded = was_guarded;
  return static_cast<double>(now.tv_sec) + static_cast<double>(now.tv_nsec) / 1e9;
}

ProgressLine::ProgressLine(bool may_draw) : on_(may_draw && ::isatty(STDERR_FILENO) == 1) {}

void ProgressLine::describe(std::string_view line) {
  clear();
  Heartbeat::set_status(line);
}

void ProgressLine::show(std::string line) {
  Heartbeat::set_status(line, on_);
  if (!on_) return;
  // The last column stays free: a terminal may wrap a line that fills it.
  const std::size_t width = std::max<std::size_t>(width_of(STDERR_FILENO), 20) - 1;
  line = escape_line(line);
  if (line.size() > width) line = std::string(utf8_prefix(line, width - 3)) + "...";
  std::fprintf(stderr, "\r\033[K%s", line.c_str());
  std::fflush(stderr);
  shown_ = true;
}

void ProgressLine::clear() {
  Heartbeat::set_status({});
  if (shown_) std::fputs("\r\033[K", stderr);
  shown_ = false;
}

}  // namespace rejoin::app
