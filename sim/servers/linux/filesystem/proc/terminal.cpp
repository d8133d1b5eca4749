#include "sim/servers/linux/filesystem/proc/terminal.hpp"

#include <csignal>
#include <utility>

#include "sim/servers/linux/kernel/linux.hpp"

namespace rejoin::sim::real {

bool TerminalSettings::is_supported() const {
  return (input & (IUCLC | PARMRK)) == 0 && (output & (OLCUC | ONOCR | XTABS)) == 0 &&
         (local & (ECHOPRT | TOSTOP | EXTPROC)) == 0;
}

std::size_t Terminal::input_bytes() const {
  std::size_t out = 0;
  for (const std::string& each : input) out += each.size();
  return out;
}

bool Terminal::controls(int session_id) const {
  const GuestProcess* const leader = os->find_process(session);
  return session == session_id && leader != nullptr && !leader->status;
}

bool Terminal::is(char byte, std::size_t role) const {
  return byte != 0 && static_cast<::cc_t>(byte) == settings.characters[role];
}

bool Terminal::is_shown_with_caret(char byte) const {
  const bool is_control = static_cast<unsigned char>(byte) < ' ' || byte == '\x7f';
  return (settings.local & ECHOCTL) != 0 && is_control && byte != '\t' && byte != '\n';
}

void Terminal::print(std::string_view bytes) {
  const ::tcflag_t flags = (settings.output & OPOST) != 0 ? settings.output : 0;
  for (const char byte : bytes) {
    if (byte == '\n' && (flags & ONLCR) != 0) output += '\r';
    output += byte == '\r' && (flags & OCRNL) != 0 ? '\n' : byte;
  }
}

void Terminal::echo(char byte) {
  const bool echoes_newline = byte == '\n' && is_canonical() && (settings.local & ECHONL) != 0;
  if (((settings.local & ECHO) == 0 && !echoes_newline) || output.size() > 2 * kCapacity) return;
  print(is_shown_with_caret(byte) ? std::string{'^', static_cast<char>(byte ^ 0x40)}
                                  : std::string{byte});
}

void Terminal::erase(std::size_t count) {
  for (; count != 0 && !line.empty(); --count) {
    if ((settings.local & ECHO) != 0)
      print(is_shown_with_caret(line.back()) ? "\b \b\b \b" : "\b \b");
    line.pop_back();
  }
}

bool Terminal::edit(char byte) {
  const bool is_extended = (settings.local & IEXTEN) != 0;
  if (is_extended && (is(byte, VWERASE) || is(byte, VLNEXT) || is(byte, VREPRINT))) return false;
  if (is(byte, VERASE) || is(byte, VKILL)) {
    erase(is(byte, VERASE) ? 1 : line.size());
    return true;
  }
  const bool ends_line = byte == '\n' || is(byte, VEOL) || (is_extended && is(byte, VEOL2));
  if (!is(byte, VEOF)) {
    echo(byte);
    if (ends_line || line.size() < kCapacity) line += byte;
  }
  if (ends_line || is(byte, VEOF)) input.push_back(std::exchange(line, {}));
  return true;
}

bool Terminal::type(char byte) {
  if ((settings.input & ISTRIP) != 0) byte = static_cast<char>(byte & 0x7f);
  if ((settings.input & IXON) != 0) {
    if (is(byte, VSTOP) || is(byte, VSTART) || (settings.input & IXANY) != 0) {
      is_stopped = is(byte, VSTOP);
    }
    if (is(byte, VSTOP) || is(byte, VSTART)) return true;
  }
  if ((settings.local & ISIG) != 0 && (is(byte, VINTR) || is(byte, VQUIT) || is(byte, VSUSP))) {
    if ((settings.local & NOFLSH) == 0) {
      input.clear();
      line.clear();
    }
    echo(byte);
    const int other = is(byte, VQUIT) ? SIGQUIT : SIGTSTP;
    signal_foreground(is(byte, VINTR) ? SIGINT : other);
    return true;
  }
  if (byte == '\r' && (settings.input & IGNCR) != 0) return true;
  if (byte == '\r' && (settings.input & ICRNL) != 0) {
    byte = '\n';
  } else if (byte == '\n' && (settings.input & INLCR) != 0) {
    byte = '\r';
  }
  if (is_canonical()) return edit(byte);
  echo(byte);
  if (input.empty()) input.emplace_back();
  input.back() += byte;
  return true;
}

void Terminal::change_settings(const TerminalSettings& changed) {
  const bool was_canonical = is_canonical();
  settings = changed;
  if ((settings.input & IXON) == 0) is_stopped = false;
  if (!was_canonical || is_canonical()) return;
  std::string all;
  for (const std::string& each : std::exchange(input, {})) all += each;
  all += std::exchange(line, {});
  if (!all.empty()) input.push_back(std::move(all));
}

void Terminal::signal_foreground(int signal) const {
  if (controls(session)) signal_group(*os, foreground, signal);
}

void Terminal::notify_all() const {
  if (master != nullptr) master->notify(master->readiness());
  for (OpenFile* const each : slaves) each->notify(each->readiness());
}

}  // namespace rejoin::sim::real
