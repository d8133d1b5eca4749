// The open files of pseudo-terminals: /dev/ptmx, /dev/pts/N and /dev/tty (pts(4), ioctl_tty(2)).
// Job control is not simulated: a background process that reads its terminal ends the run.
#include <sys/sysmacros.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <utility>

#include "sim/servers/linux/filesystem/proc/special_files.hpp"
#include "sim/servers/linux/filesystem/proc/special_tree.hpp"
#include "sim/servers/linux/filesystem/proc/terminal.hpp"
#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/syscalls/table.hpp"

namespace rejoin::sim::real::special {

namespace {

// The C library's macros need a struct termios2, which its headers lack.
constexpr unsigned kGetSettings2 = 0x802c'542a, kSetSettings2 = 0x402c'542b;

class TerminalFile final : public OpenFile {
 public:
  // The first file of a terminal is its master.
  TerminalFile(Linux& os, std::shared_ptr<Terminal> terminal, const FileStatus& status);
  ~TerminalFile() override;

  [[nodiscard]] std::uint32_t readiness() override;
  Outcome read(GuestThread& thread, const Buffers& to, int flags) override;
  Outcome write(GuestThread& thread, const Buffers& from, int flags) override;
  Outcome control(GuestThread& thread, unsigned request, std::uint64_t argument) override;
  // Only TIOCGPTPEER opens one without a path.
  [[nodiscard]] std::string link_target() const override {
    return "/dev/pts/" + std::to_string(terminal_->number);
  }
  [[nodiscard]] FileStatus status() const override { return status_; }

 private:
  [[nodiscard]] bool is_master() const { return terminal_->master == this; }
  [[nodiscard]] bool is_hung_up() const {
    return is_master() ? terminal_->has_had_slave && terminal_->slaves.empty()
                       : terminal_->master == nullptr;
  }
  [[nodiscard]] std::size_t room() const;
  [[nodiscard]] std::optional<Outcome> await_input(GuestThread& thread, std::size_t size,
                                                   int flags);
  Outcome set_settings(GuestThread& thread, std::uint64_t address, std::size_t size, bool flushes);
  Outcome control_session(GuestThread& thread, unsigned request, std::uint64_t argument);
  Outcome open_peer(GuestThread& thread, int flags);
  void discard_received();

  const std::shared_ptr<Terminal> terminal_;
  const FileStatus status_;
};

TerminalFile::TerminalFile(Linux& os, std::shared_ptr<Terminal> terminal, const FileStatus& status)
    : OpenFile(os), terminal_(std::move(terminal)), status_(status) {
  if (terminal_->master == nullptr) {
    terminal_->master = this;
  } else {
    terminal_->slaves.push_back(this);
    terminal_->has_had_slave = true;
  }
}

TerminalFile::~TerminalFile() {
  std::erase(terminal_->slaves, this);
  if (is_master()) {
    terminal_->master = nullptr;
    if (terminal_->controls(terminal_->session)) {
      // Not at once, because this may be the end of a process, or of the machine.
      os_.set_alarm(os_.now(), [&os = os_, id = terminal_->session] {
        for (const int signal : {SIGHUP, SIGCONT}) {
          GuestProcess* const leader = os.find_process(id);
          if (leader != nullptr && !leader->status) (void)os.send_signal(*leader, signal);
        }
      });
    }
    terminal_->session = 0;
  }
  terminal_->notify_all();
}

std::size_t TerminalFile::room() const {
  if (!is_master() && terminal_->is_stopped) return 0;
  const std::size_t used = is_master() ? terminal_->input_bytes() : terminal_->output.size();
  return Terminal::kCapacity - std::min(used, Terminal::kCapacity);
}

std::uint32_t TerminalFile::readiness() {
  if (!is_master() && is_hung_up()) return kReadable | kWritable | EPOLLERR | EPOLLHUP;
  const bool has_data = is_master() ? !terminal_->output.empty() : !terminal_->input.empty();
  return (has_data ? kReadable : 0U) | (room() != 0 ? kWritable : 0U) |
         (is_hung_up() ? EPOLLHUP : 0U);
}

// Empty if a slave's read can go on. See termios(3), "Canonical and noncanonical mode".
std::optional<Outcome> TerminalFile::await_input(GuestThread& thread, std::size_t size, int flags) {
  const Terminal& terminal = *terminal_;
  if (is_hung_up()) return Outcome(0);
  if (terminal.controls(thread.process->session) && terminal.foreground != thread.process->group) {
    return unsupported(os_, thread, "its terminal, from a background process group");
  }
  const bool is_empty = terminal.input.empty();
  if (terminal.is_canonical())
    return is_empty ? std::optional(wait_for(thread, flags)) : std::nullopt;
  const std::size_t minimum = terminal.settings.characters[VMIN];
  const Nanoseconds timeout = terminal.settings.characters[VTIME] * kSecond / 10;
  if (!is_empty && (terminal.input_bytes() >= std::min(minimum, size) || is_nonblocking() ||
                    thread.has_timed_out)) {
    return std::nullopt;
  }
  if (minimum == 0 && (timeout == 0 || thread.has_timed_out)) return Outcome(0);
  if (minimum == 0) os_.limit_wait(thread, timeout);
  // With a minimum, the timer starts again with each byte.
  if (!is_empty && timeout != 0) thread.deadline = os_.now() + timeout;
  return wait_for(thread, flags);
}

Outcome TerminalFile::read(GuestThread& thread, const Buffers& to, int flags) {
  if (size_of(to) == 0) return 0;
  if (is_master()) {
    if (terminal_->output.empty()) return is_hung_up() ? Outcome(-EIO) : wait_for(thread, flags);
  } else if (const std::optional<Outcome> outcome = await_input(thread, size_of(to), flags)) {
    return *outcome;
  }
  std::string& bytes = is_master() ? terminal_->output : terminal_->input.front();
  const std::size_t size = std::min(size_of(to), bytes.size());
  if (!copy_out(thread, to, std::string_view(bytes).substr(0, size))) return -EFAULT;
  bytes.erase(0, size);
  if (!is_master() && bytes.empty()) terminal_->input.pop_front();
  terminal_->notify_all();
  return static_cast<long>(size);
}

Outcome TerminalFile::write(GuestThread& thread, const Buffers& from, int flags) {
  Outcome outcome = !is_master() && is_hung_up() ? -EIO : 0;
  while (outcome.kind == Outcome::Kind::result && outcome.value == 0 &&
         thread.moved < size_of(from)) {
    std::string data;
    if (room() == 0) {
      outcome = wait_for(thread, flags);
    } else if (!copy_in(thread, from, data, thread.moved, room())) {
      outcome = -EFAULT;
    } else {
      if (!is_master()) terminal_->print(data);
      for (const char byte : is_master() ? std::string_view(data) : std::string_view()) {
        if (!terminal_->type(byte)) return unsupported(os_, thread, "WERASE, LNEXT or REPRINT");
      }
      thread.moved += data.size();
      terminal_->notify_all();
    }
  }
  const bool has_result = outcome.kind == Outcome::Kind::result && thread.moved != 0;
  return has_result ? Outcome(static_cast<long>(thread.moved)) : outcome;
}

void TerminalFile::discard_received() {
  if (is_master()) {
    terminal_->output.clear();
  } else {
    terminal_->input.clear();
    terminal_->line.clear();
  }
  terminal_->notify_all();
}

Outcome TerminalFile::set_settings(GuestThread& thread, std::uint64_t address, std::size_t size,
                                   bool flushes) {
  TerminalSettings settings = terminal_->settings;
  if (!thread.memory().read(address, &settings, size)) return -EFAULT;
  if (!settings.is_supported()) return unsupported(os_, thread, "these terminal settings");
  if (flushes) {
    terminal_->input.clear();
    terminal_->line.clear();
  }
  terminal_->change_settings(settings);
  terminal_->notify_all();
  return 0;
}

std::shared_ptr<Terminal> controlling_terminal(Linux& os, int session) {
  for (const std::weak_ptr<Terminal>& each : os.terminals()) {
    if (auto terminal = each.lock(); terminal && terminal->controls(session)) return terminal;
  }
  return nullptr;
}

// Only a session leader without a terminal can acquire one, and only one that is free.
bool acquire(Terminal& terminal, const GuestProcess& process) {
  if (process.session != process.id || terminal.controls(terminal.session) ||
      controlling_terminal(*terminal.os, process.session)) {
    return false;
  }
  terminal.session = process.session;
  terminal.foreground = process.group;
  return true;
}

Outcome TerminalFile::control_session(GuestThread& thread, unsigned request,
                                      std::uint64_t argument) {
  Terminal& terminal = *terminal_;
  const GuestProcess& process = *thread.process;
  const bool is_own = terminal.controls(process.session);
  if (request == TIOCSCTTY) {
    return (is_own && process.session == process.id) || acquire(terminal, process) ? 0 : -EPERM;
  }
  if (request == TIOCGPGRP || request == TIOCGSID) {
    if (!is_own && !is_master()) return -ENOTTY;
    const int id = request == TIOCGPGRP ? terminal.foreground : terminal.session;
    return thread.memory().put(argument, terminal.controls(terminal.session) ? id : 0) ? 0
                                                                                       : -EFAULT;
  }
  if (!is_own) return -ENOTTY;
  int group = 0;
  if (!thread.memory().read(argument, &group, sizeof group)) return -EFAULT;
  if (group < 0) return -EINVAL;
  for (const auto& [id, other] : os_.processes()) {
    if (other->group != group) continue;
    if (other->session != process.session) return -EPERM;
    terminal.foreground = group;
    return 0;
  }
  return -ESRCH;
}

Outcome TerminalFile::open_peer(GuestThread& thread, int flags) {
  if (!is_master()) return -EIO;
  auto file = open_special(os_, thread, link_target(), flags);
  if (!file) return file.error();
  return os_.add_descriptor(thread, std::move(*file), (flags & O_CLOEXEC) != 0);
}

Outcome TerminalFile::control(GuestThread& thread, unsigned request, std::uint64_t argument) {
  if (!is_master() && is_hung_up()) return -EIO;
  Terminal& terminal = *terminal_;
  const GuestMemory memory = thread.memory();
  const auto result = [](bool is_copied) { return is_copied ? 0 : -EFAULT; };
  int value = 0;
  switch (request) {
    case TCGETS:
      return result(memory.write(argument, &terminal.settings, TerminalSettings::kOldSize));
    case kGetSettings2:
      return result(memory.put(argument, terminal.settings));
    case TCSETS:
    case TCSETSW:
    case TCSETSF:
      return set_settings(thread, argument, TerminalSettings::kOldSize, request == TCSETSF);
    case kSetSettings2:
    case kSetSettings2 + 1:
    case kSetSettings2 + 2:
      return set_settings(thread, argument, sizeof terminal.settings, request == kSetSettings2 + 2);
    case TCFLSH:
      if (argument > TCIOFLUSH) return -EINVAL;
      if (argument != TCOFLUSH) discard_received();  // sent bytes have already arrived
      return 0;
    case TCSBRK:  // tcdrain(3): nothing is ever waiting to be sent
      return 0;
    case TIOCOUTQ:
      return result(memory.put(argument, 0));
    case FIONREAD:
      value = static_cast<int>(is_master() ? terminal.output.size() : terminal.input_bytes());
      return result(memory.put(argument, value));
    case TIOCGWINSZ:
      return result(memory.put(argument, terminal.window));
    case TIOCSWINSZ: {
      const ::winsize old = terminal.window;
      if (!memory.read(argument, &terminal.window, sizeof old)) return -EFAULT;
      if (old.ws_row != terminal.window.ws_row || old.ws_col != terminal.window.ws_col) {
        terminal.signal_foreground(SIGWINCH);
      }
      return 0;
    }
    case TIOCGPTN:
      return is_master() ? result(memory.put(argument, static_cast<int>(terminal.number)))
                         : -ENOTTY;
    case TIOCSPTLCK:
      if (!is_master()) return -ENOTTY;
      if (!memory.read(argument, &value, sizeof value)) return -EFAULT;
      terminal.is_locked = value != 0;
      return 0;
    case TIOCGPTPEER:
      return open_peer(thread, static_cast<int>(argument));
    case TIOCSCTTY:
    case TIOCGPGRP:
    case TIOCSPGRP:
    case TIOCGSID:
      return control_session(thread, request, argument);
    default:
      return -ENOTTY;
  }
}

}  // namespace

bool has_terminal(Linux& os, int number) {
  const auto index = static_cast<std::size_t>(number);
  const auto terminal = index < os.terminals().size() ? os.terminals()[index].lock() : nullptr;
  return terminal && terminal->master != nullptr;
}

OrErrno<std::shared_ptr<OpenFile>> open_terminal(const Subject& subject, const FileStatus& status,
                                                 int flags) {
  Linux& os = *subject.os;
  std::vector<std::weak_ptr<Terminal>>& all = os.terminals();
  std::shared_ptr<Terminal> terminal;
  if (status.special_device == kMultiplexer) {
    terminal = std::make_shared<Terminal>();
    terminal->os = &os;
    while (terminal->number < all.size() && !all[terminal->number].expired()) ++terminal->number;
    all.resize(std::max(all.size(), terminal->number + 1));
    all[terminal->number] = terminal;
  } else if (status.special_device == kOwnTerminal) {
    terminal = controlling_terminal(os, subject.reader->process->session);
    if (!terminal) return tl::unexpected(-ENXIO);
  } else {
    terminal = all[static_cast<std::size_t>(subject.number)].lock();
    if (terminal->is_locked) return tl::unexpected(-EIO);
    if ((flags & O_NOCTTY) == 0 && (flags & O_ACCMODE) != O_WRONLY) {
      acquire(*terminal, *subject.reader->process);
    }
  }
  return std::make_shared<TerminalFile>(os, std::move(terminal), status);
}

}  // namespace rejoin::sim::real::special
