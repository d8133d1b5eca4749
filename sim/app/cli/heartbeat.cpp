#include "sim/app/cli/heartbeat.hpp"

#include <poll.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <new>
#include <thread>
#include <utility>

#include "model/params.hpp"
#include "model/printable.hpp"
#include "model/utf8.hpp"
#include "sim/app/cli/commands.hpp"
#include "sim/app/cli/terminal.hpp"

namespace rejoin::app {

namespace heartbeat {
namespace {

// The memory that both processes share. The command never waits for the reader.
struct Board {
  std::atomic<unsigned> version;  // It is odd while the text changes.
  std::atomic<unsigned> drawings;
  std::array<std::atomic<char>, 512> text;  // ends with a zero

  void write(std::string_view line) {
    line = utf8_prefix(line, text.size() - 1);
    ++version;
    for (std::size_t i = 0; i < line.size(); ++i) text[i].store(line[i], std::memory_order_release);
    text[line.size()] = 0;
    ++version;
  }

  // The result is empty if the text changed during each attempt.
  [[nodiscard]] std::string read() const {
    constexpr int kAttemptsMax = 100;
    for (int attempt = 0; attempt < kAttemptsMax; ++attempt, std::this_thread::yield()) {
      const unsigned before = version;
      std::string out;
      while (out.size() < text.size() && text[out.size()] != 0) out += text[out.size()];
      if (before % 2 == 0 && version == before) return out;
    }
    return {};
  }
};

Board* board = nullptr;

bool is_output_held_up() {
  ::pollfd output{.fd = STDOUT_FILENO, .events = POLLOUT, .revents = 0};
  return ::poll(&output, 1, 0) == 0;
}

[[noreturn]] void beat(std::string_view activity, std::chrono::milliseconds interval) {
  // The command may take a while to wind up after these.
  std::signal(SIGINT, SIG_IGN);
  std::signal(SIGTERM, SIG_IGN);
  const bool is_terminal = ::isatty(STDERR_FILENO) == 1;
  const double began = progress_seconds();
  for (unsigned drawings = 0;;) {
    std::this_thread::sleep_for(interval);
    if (std::exchange(drawings, board->drawings) != drawings || is_output_held_up()) continue;
    const std::string status = board->read();
    const std::string line = std::string(is_terminal ? "\r\033[K" : "") + "[" +
                             clock_text(progress_seconds() - began) + "] " +
                             escape_line(status.empty() ? activity : status) + "\n";
    std::fputs(line.c_str(), stderr);
  }
}

}  // namespace
}  // namespace heartbeat

Heartbeat::Heartbeat(std::string_view activity, std::chrono::milliseconds interval) {
  void* const memory = ::mmap(nullptr, sizeof(heartbeat::Board), PROT_READ | PROT_WRITE,
                              MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  // The work matters more than its progress, so it goes on without the memory or the process.
  if (memory == MAP_FAILED) return;
  heartbeat::board = new (memory) heartbeat::Board{};
  current_ = this;
  process_.emplace(os::ProcessOptions{.input = os::kDevNull, .parent_death_signal = SIGKILL},
                   [&] { heartbeat::beat(activity, interval); });
}

Heartbeat::~Heartbeat() {
  current_ = nullptr;
  if (heartbeat::board != nullptr)
    ::munmap(std::exchange(heartbeat::board, nullptr), sizeof(heartbeat::Board));
}

void Heartbeat::set_status(std::string_view text, bool is_drawn) {
  if (heartbeat::board == nullptr) return;
  heartbeat::board->write(text);
  if (is_drawn) ++heartbeat::board->drawings;
}

void Heartbeat::stop() {
  if (current_ != nullptr) current_->process_.reset();
}

tl::expected<std::chrono::milliseconds, std::string> heartbeat_interval() {
  const char* const setting = std::getenv("REJOIN_PROGRESS");
  const std::string text = setting == nullptr || *setting == '\0' ? "15s" : setting;
  if (text == "off") return 0ms;
  const auto interval = parse_duration(text);
  if (interval && *interval >= 1ms) return std::chrono::floor<std::chrono::milliseconds>(*interval);
  return tl::unexpected(error_text("REJOIN_PROGRESS: `" + printable(text) + "` is not valid",
                                   "the time between lines of progress, such as 1m, or `off`"));
}

}  // namespace rejoin::app
