#include "sim/hosting/handler/program.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <sstream>
#include <utility>
#include <vector>

namespace rejoin::sim {

namespace {

namespace fs = std::filesystem;

constexpr std::size_t kAnswerMax = std::size_t{64} << 20U;
constexpr std::size_t kLastWords = 4'096;
// Of one command, idle: more than the nodes of most clusters.
constexpr std::size_t kKeptMax = 16;

constexpr std::string_view kNoProcess = "no process can be made for it";
constexpr std::string_view kEndedWell = "it ended (exit status 0)";

// For one that did not answer once: what hangs on one node hangs on the others, too.
constexpr std::chrono::seconds kPatienceAfterHang{1};

bool runs(const fs::path& path) {
  return ::access(path.c_str(), X_OK) == 0;
}

// Whether a program of that name is found where a shell looks for it.
bool is_in_path(const std::string& program) {
  const char* const path = std::getenv("PATH");
  std::istringstream places(path == nullptr ? "/usr/bin:/bin" : path);
  for (std::string place; std::getline(places, place, ':');) {
    if (runs(fs::path(place) / program)) return true;
  }
  return false;
}

// One program and its arguments: the shell need not stay, and the program ends with this process.
bool is_one_program(const std::string& command) {
  std::string program;
  std::istringstream(command) >> program;
  return command.find_first_of(";&|(){}`\n") == std::string::npos &&
         program.find_first_of("=$'\"\\<>") == std::string::npos &&
         (program.find('/') != std::string::npos || is_in_path(program));
}

// Anything else a shell has to look after: what it has started ends with it.
constexpr const char* kGuarded =
    "trap 'kill -9 0' TERM; exec 3<&0; { eval \"$1\"; } <&3 3<&- & exec 3<&-; wait $!";

void wait_at_most(int socket, std::chrono::seconds patience) {
  const ::timeval limit{.tv_sec = patience.count(), .tv_usec = 0};
  ::setsockopt(socket, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
}

// Those that did not answer once, in this process.
std::vector<ProgramOptions>& hung() {
  static std::vector<ProgramOptions> all;
  return all;
}
bool has_hung(const ProgramOptions& options) {
  return std::find(hung().begin(), hung().end(), options) != hung().end();
}

void close_if_open(int& file) {
  if (file >= 0) ::close(file);
  file = -1;
}

[[noreturn]] void become(const ProgramOptions& options, ::pid_t parent, int line, int words) {
  const bool is_one = is_one_program(options.command);
  ::setpgid(0, 0);  // what it starts goes with it
  ::prctl(PR_SET_PDEATHSIG, is_one ? SIGKILL : SIGTERM);
  if (::getppid() != parent) ::_exit(1);
  ::dup2(line, STDIN_FILENO);
  ::dup2(line, STDOUT_FILENO);
  ::dup2(words, STDERR_FILENO);
  for (const int each : {SIGINT, SIGTERM, SIGPIPE}) std::signal(each, SIG_DFL);
  if (!options.folder.empty() && ::chdir(options.folder.c_str()) != 0) {
    ::dprintf(STDERR_FILENO, "%s: %s\n", options.folder.c_str(), std::strerror(errno));
    ::_exit(127);
  }
  if (is_one) ::execl("/bin/sh", "sh", "-c", ("exec " + options.command).c_str(), nullptr);
  ::execl("/bin/sh", "sh", "-c", kGuarded, "sh", options.command.c_str(), nullptr);
  ::_exit(127);
}

std::string ending_of(int status) {
  if (!WIFSIGNALED(status)) return "exit status " + std::to_string(WEXITSTATUS(status));
  const int signal = WTERMSIG(status);
  return "signal " + std::to_string(signal) + ", " + ::strsignal(signal);
}

}  // namespace

Program::Program(ProgramOptions options) : options_(std::move(options)) {
  std::array<int, 2> ends{-1, -1};
  words_ = ::memfd_create("rejoin-program", MFD_CLOEXEC);
  if (words_ < 0 || ::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) return;
  const ::pid_t parent = ::getpid();
  process_ = ::fork();
  if (process_ == 0) become(options_, parent, ends[1], words_);
  ::close(ends[1]);
  line_ = ends[0];
  wait_at_most(line_, options_.patience);
}

Program::~Program() {
  end();
  close_if_open(words_);
}

void Program::end() {
  close_if_open(line_);
  if (process_ <= 0) return;
  ::kill(-process_, SIGKILL);
  ::kill(process_, SIGKILL);  // should it have left its group
  while (::waitpid(process_, nullptr, 0) < 0 && errno == EINTR) {}
  process_ = -1;
}

tl::expected<std::string_view, std::string> Program::ask(std::string_view line) {
  if (process_ <= 0) return tl::unexpected(std::string(kNoProcess));
  if (!is_silent()) {
    if (answer_.empty() && next_byte() == 0) return tl::unexpected(why_dead());
    end();
    return tl::unexpected(std::string("it wrote more than one line for one event"));
  }
  for (std::string_view rest = line; !rest.empty();) {
    const ::ssize_t n = ::send(line_, rest.data(), rest.size(), MSG_NOSIGNAL);
    if (n < 0 && errno == EINTR) continue;
    if (n <= 0) return tl::unexpected(why_dead());
    rest.remove_prefix(static_cast<std::size_t>(n));
  }
  for (std::size_t looked = 0;;) {
    const std::size_t end = answer_.find('\n', looked);
    if (end != std::string::npos) {
      told_ = end + 1;
      return std::string_view(answer_).substr(0, end);
    }
    looked = answer_.size();
    const auto heard = hear();
    if (!heard) return tl::unexpected(heard.error());
    if (*heard == 0) return tl::unexpected(why_dead());
  }
}

tl::expected<LastAnswer, std::string> Program::tell_all(std::string_view text) {
  if (process_ <= 0) return tl::unexpected(std::string(kNoProcess));
  bool is_open = true;
  while (is_open && !text.empty()) {
    // It may write while it still reads: then neither waits for the other.
    ::pollfd ready{.fd = line_, .events = POLLIN | POLLOUT, .revents = 0};
    const int found = ::poll(&ready, 1, static_cast<int>(options_.patience.count()) * 1'000);
    if (found == 0) return tl::unexpected(give_up());
    if (found > 0 && (ready.revents & (POLLIN | POLLHUP)) != 0) {
      const auto heard = hear();
      if (!heard) return tl::unexpected(heard.error());
      is_open = *heard != 0;
    } else if (found > 0) {
      const ::ssize_t n = ::send(line_, text.data(), text.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
      if (n > 0) text.remove_prefix(static_cast<std::size_t>(n));
      is_open = n > 0 || errno == EINTR || errno == EAGAIN;
    }
  }
  ::shutdown(line_, SHUT_WR);
  for (bool more = true; more;) {
    const auto heard = hear();
    if (!heard) return tl::unexpected(heard.error());
    more = *heard != 0;
  }
  const std::string how = why_dead();
  return LastAnswer{.text = std::move(answer_), .is_well = how == kEndedWell, .how = how};
}

// How much more it has written; 0: it has closed its end.
tl::expected<std::size_t, std::string> Program::hear() {
  if (answer_.size() > kAnswerMax) {
    end();
    return tl::unexpected("its answer is longer than " + std::to_string(kAnswerMax >> 20U) +
                          " MiB, and has no end");
  }
  if (has_hung(options_)) wait_at_most(line_, kPatienceAfterHang);
  std::array<char, 16 * 1024> chunk;
  for (;;) {
    const ::ssize_t n = ::recv(line_, chunk.data(), chunk.size(), 0);
    if (n < 0 && errno == EINTR) continue;
    if (n < 0 && (errno == EAGAIN || errno == EWOULDBLOCK)) return tl::unexpected(give_up());
    if (n > 0) answer_.append(chunk.data(), static_cast<std::size_t>(n));
    return n > 0 ? static_cast<std::size_t>(n) : 0;
  }
}

// Its own patience is named, however long this one was given: a run that is repeated says the same.
std::string Program::give_up() {
  end();
  if (!has_hung(options_)) hung().push_back(options_);
  return "it did not answer within " + std::to_string(options_.patience.count()) +
         " s of real time";
}

// 0: it has closed its end; -1: it has written nothing.
int Program::next_byte() const {
  char next = 0;
  return static_cast<int>(::recv(line_, &next, 1, MSG_PEEK | MSG_DONTWAIT));
}

bool Program::is_silent() {
  answer_.erase(0, std::exchange(told_, 0));
  return answer_.empty() && next_byte() < 0;
}

// It has closed its end, and is about to end, or stays without being heard.
std::string Program::why_dead() {
  close_if_open(line_);
  int status = 0;
  constexpr int kLooks = 100;
  constexpr ::useconds_t kPause = 10'000;
  ::pid_t ended = 0;
  for (int look = 0; look < kLooks && ended == 0; ++look) {
    ended = ::waitpid(process_, &status, WNOHANG);
    if (ended == 0) ::usleep(kPause);
  }
  if (ended != process_) {
    end();
    return "it closed its standard output";
  }
  ::kill(-std::exchange(process_, -1), SIGKILL);
  return "it ended (" + ending_of(status) + ")";
}

std::string Program::last_words() const {
  const ::off_t size = words_ < 0 ? 0 : ::lseek(words_, 0, SEEK_END);
  if (size <= 0) return {};
  const auto length = std::min(static_cast<std::size_t>(size), kLastWords);
  std::string out(length, '\0');
  const ::ssize_t n = ::pread(words_, out.data(), length, size - static_cast<::off_t>(length));
  out.resize(n < 0 ? 0 : static_cast<std::size_t>(n));
  const std::size_t first = out.find('\n');
  if (out.size() == kLastWords && first != std::string::npos) out.erase(0, first + 1);
  return out;
}

// The process writes where this file stands: it shares the place.
void Program::forget_words() {
  if (words_ >= 0 && ::ftruncate(words_, 0) == 0) ::lseek(words_, 0, SEEK_SET);
}

// ---- Programs that are kept ----------------------------------------------------------------

namespace {

struct Kept {
  ::pid_t owner = 0;  // a worker that was forked must leave alone what its parent has started
  std::vector<std::unique_ptr<Program>> idle;
};

Kept& kept() {
  static Kept all;
  if (all.owner != ::getpid()) {
    for (std::unique_ptr<Program>& each : all.idle) (void)each.release();
    all.idle.clear();
    all.owner = ::getpid();
  }
  return all;
}

}  // namespace

std::unique_ptr<Program> take_program(const ProgramOptions& options) {
  std::vector<std::unique_ptr<Program>>& idle = kept().idle;
  for (;;) {
    const auto at = std::find_if(idle.begin(), idle.end(),
                                 [&](const auto& each) { return each->options() == options; });
    if (at == idle.end()) return std::make_unique<Program>(options);
    std::unique_ptr<Program> out = std::move(*at);
    idle.erase(at);
    // One that has ended since, or writes what nobody asked for, is none to begin with.
    if (!out->is_silent()) continue;
    out->forget_words();
    return out;
  }
}

void keep_program(std::unique_ptr<Program> program) {
  std::vector<std::unique_ptr<Program>>& idle = kept().idle;
  idle.push_back(std::move(program));
  if (idle.size() > kKeptMax) idle.erase(idle.begin());
}

// ---- Before it is started ------------------------------------------------------------------

std::string problem_of_folder(const std::string& folder) {
  std::error_code error;
  if (folder.starts_with("builtin:")) {
    return "what it runs is beside the file, and this is the copy inside of rejoin: name a file on "
           "disk";
  }
  return fs::is_directory(folder, error) ? "" : "there is no folder " + folder;
}

std::string problem_of_command(const std::string& command, const std::string& folder) {
  std::istringstream in(command);
  std::string program;
  std::string script;
  in >> program >> script;
  if (program.empty()) return "the command is empty";
  // What a shell is to make of it nobody can tell beforehand.
  if (command.find_first_of("=$'\"\\`(){};&|<>*?~") != std::string::npos) return {};
  std::error_code error;
  if (program.find('/') != std::string::npos) {
    const fs::path path = fs::path(folder) / program;
    if (!fs::exists(path, error)) return "there is no " + path.lexically_normal().string();
    if (!runs(path)) {
      return path.lexically_normal().string() +
             " is not executable: chmod +x, or name what runs it";
    }
    return {};
  }
  static const std::vector<std::string> builtins = {"cd", "exec", "export", "test", ":"};
  const bool is_builtin = std::find(builtins.begin(), builtins.end(), program) != builtins.end();
  if (!is_builtin && !is_in_path(program)) {
    const bool is_beside = fs::exists(fs::path(folder) / program, error);
    return "there is no program `" + program + "`" +
           (is_beside ? ": for the file beside the scenario say `./" + program + "`" : "");
  }
  const std::string ending = fs::path(script).extension().string();
  static const std::vector<std::string> scripts = {".py", ".js", ".mjs", ".ts", ".rb", ".lua"};
  const bool is_script = std::find(scripts.begin(), scripts.end(), ending) != scripts.end();
  const fs::path file = fs::path(folder) / script;
  if (is_script && script.front() != '-' && !fs::exists(file, error)) {
    return "there is no " + file.lexically_normal().string();
  }
  return {};
}

}  // namespace rejoin::sim
