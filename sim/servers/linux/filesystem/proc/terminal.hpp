// The state of a pseudo-terminal (pty(7)) and its line discipline (termios(3)).
//
// Not here: the open files and their ioctls (terminal_files.cpp).
#pragma once

#include <sys/ioctl.h>
#include <termios.h>

#include <array>
#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include "sim/servers/linux/descriptors/open_file.hpp"

namespace rejoin::sim::real {

// The kernel's struct termios2, which starts with its struct termios.
struct TerminalSettings {
  static constexpr std::size_t kOldSize = 36;

  ::tcflag_t input = ICRNL | IXON;
  ::tcflag_t output = OPOST | ONLCR;
  ::tcflag_t control = B38400 | CS8 | CREAD;
  ::tcflag_t local = ISIG | ICANON | ECHO | ECHOE | ECHOK | ECHOCTL | ECHOKE | IEXTEN;
  ::cc_t discipline = 0;
  std::array<::cc_t, 19> characters = {3, 28, 127, 21, 4, 0, 1, 0, 17, 19, 26, 0, 18, 15, 23, 22};
  ::speed_t input_speed = 38'400;
  ::speed_t output_speed = 38'400;

  // False if it has a flag that the line discipline does not implement.
  [[nodiscard]] bool is_supported() const;
};

struct Terminal {
  static constexpr std::size_t kCapacity = 4'095;  // in each direction

  Linux* os = nullptr;
  std::size_t number = 0;
  TerminalSettings settings{};
  ::winsize window{};
  bool is_locked = true;
  bool is_stopped = false;  // by flow control
  bool has_had_slave = false;
  int session = 0;  // that it controls, or 0
  int foreground = 0;
  OpenFile* master = nullptr;
  std::vector<OpenFile*> slaves{};

  std::string output{};  // for the master
  // For the slaves: complete lines, or in noncanonical mode at most one entry with all the bytes.
  std::deque<std::string> input{};
  std::string line{};  // that is being edited

  [[nodiscard]] bool is_canonical() const { return (settings.local & ICANON) != 0; }
  [[nodiscard]] std::size_t input_bytes() const;
  // A terminal stops controlling a session when its leader ends.
  [[nodiscard]] bool controls(int session_id) const;

  // A byte from the master. False: it is an editing character that is not implemented.
  [[nodiscard]] bool type(char byte);
  // Bytes from a slave, or an echo.
  void print(std::string_view bytes);
  void change_settings(const TerminalSettings& changed);
  void signal_foreground(int signal) const;
  void notify_all() const;

 private:
  [[nodiscard]] bool is(char byte, std::size_t role) const;
  [[nodiscard]] bool is_shown_with_caret(char byte) const;
  void echo(char byte);
  void erase(std::size_t count);
  [[nodiscard]] bool edit(char byte);
};

}  // namespace rejoin::sim::real
