#include "sim/hosting/handler/program.hpp"

#include <poll.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>
#include <sstream>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <filesystem>
#include <sstream>
#include <tuple>
#include <utility>
#include <vector>

#include "model/algo.hpp"
#include "sim/hosting/crash_output.hpp"
#include "sim/hosting/exit_diagnosis.hpp"
#include "sim/os/file.hpp"

namespace rejoin::sim {

namespace {

namespace fs = std::filesystem;

constexpr std::size_t kAnswerMax = std::size_t{64} << 20U;
constexpr std::size_t kLastWords = 4'096;
// Of one command, idle: more than the nodes of most clusters.
constexpr std::size_t kKeptMax = 16;

constexpr std::string_view kNoProcess = "cannot start a process for it";

// For one that did not answer once: what hangs on one node hangs on the others, too.
constexpr std::chrono::seconds kPatienceAfterHang{1};

// One program and its arguments: the shell need not stay, and the program ends with this process.
bool is_one_program(const std::string& command) {
  std::string program;
  std::istringstream(command) >> program;
  return command.find_first_of(";&|(){}`\n") == std::string::npos &&
         program.find_first_of("=$'\"\\<>") == std::string::npos &&
         (program.find('/') != std::string::npos || os::has_program(program));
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
  return algo::find(hung(), options) != hung().end();
}

}  // namespace

ProgramOptions ProgramOptions::from(const Params& params) {
  return {.command = params.get<std::string>("command"),
          .folder = params.get<std::string>("folder"),
          .patience = std::chrono::ceil<std::chrono::seconds>(params.get<Duration>("patience"))};
}

Program::Program(ProgramOptions options) : options_(std::move(options)) {
  os::Descriptor theirs;
  std::tie(socket_, theirs) = os::Descriptor::socket_pair();
  const bool is_one = is_one_program(options_.command);
  std::vector<std::string> arguments = {"sh", "-c", "exec " + options_.command};
  if (!is_one) arguments = {"sh", "-c", kGuarded, "sh", options_.command};
  process_.emplace(arguments,
                   os::ProcessOptions{.executable = "/bin/sh",
                                      .directory = options_.folder,
                                      .input = theirs.get(),
                                      .output = theirs.get(),
                                      .errors = errors_.get(),
                                      .own_group = true,
                                      .parent_death_signal = is_one ? SIGKILL : SIGTERM});
  if (process_->start_error()) end();
  wait_at_most(socket_.get(), options_.patience);
}

void Program::end() {
  socket_.close();
  if (process_) process_->kill_group();
  process_.reset();
}

tl::expected<std::string_view, Diagnosis> Program::ask(std::string_view line) {
  if (!process_) return tl::unexpected(Diagnosis{"not-started", std::string(kNoProcess)});
  if (!is_silent()) {
    if (answer_.empty() && next_byte() == 0) return tl::unexpected(why_dead());
    end();
    return tl::unexpected(
        Diagnosis{"invalid-output", std::string("it wrote more than one line for one event")});
  }
  if (!socket_.send_all(as_bytes(line))) return tl::unexpected(why_dead());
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

tl::expected<LastAnswer, Diagnosis> Program::tell_all(std::string_view text) {
  if (!process_) return tl::unexpected(Diagnosis{"not-started", std::string(kNoProcess)});
  bool is_open = true;
  while (is_open && !text.empty()) {
    // It may write while it still reads: then neither waits for the other.
    ::pollfd ready{.fd = socket_.get(), .events = POLLIN | POLLOUT, .revents = 0};
    const int found = ::poll(&ready, 1, static_cast<int>(options_.patience.count()) * 1'000);
    if (found == 0) return tl::unexpected(give_up());
    if (found > 0 && (ready.revents & (POLLIN | POLLHUP)) != 0) {
      const auto heard = hear();
      if (!heard) return tl::unexpected(heard.error());
      is_open = *heard != 0;
    } else if (found > 0) {
      const ::ssize_t n =
          ::send(socket_.get(), text.data(), text.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
      if (n > 0) text.remove_prefix(static_cast<std::size_t>(n));
      is_open = n > 0 || errno == EINTR || errno == EAGAIN;
    }
  }
  ::shutdown(socket_.get(), SHUT_WR);
  for (bool more = true; more;) {
    const auto heard = hear();
    if (!heard) return tl::unexpected(heard.error());
    more = *heard != 0;
  }
  const Diagnosis how = why_dead();
  return LastAnswer{
      .text = std::move(answer_), .is_well = how.field("status") == "0", .how = how.says};
}

// How much more it has written; 0: it has closed its end.
tl::expected<std::size_t, Diagnosis> Program::hear() {
  if (answer_.size() > kAnswerMax) {
    end();
    return tl::unexpected(Diagnosis{
        "invalid-output",
        "its answer is longer than " + std::to_string(kAnswerMax >> 20U) + " MiB, and has no end"});
  }
  if (has_hung(options_)) wait_at_most(socket_.get(), kPatienceAfterHang);
  std::array<char, 16 * 1024> chunk;
  const ::ssize_t n = socket_.read_some(chunk.data(), chunk.size());
  if (n < 0 && errno == EAGAIN) return tl::unexpected(give_up());
  if (n > 0) answer_.append(chunk.data(), static_cast<std::size_t>(n));
  return n > 0 ? static_cast<std::size_t>(n) : 0;
}

// Its own patience is named, however long this one was given: a run that is repeated says the same.
Diagnosis Program::give_up() {
  end();
  if (!has_hung(options_)) hung().push_back(options_);
  const std::string seconds = std::to_string(options_.patience.count());
  return {"no-answer",
          "it did not answer within " + seconds + " s of real time",
          {{"seconds", seconds}}};
}

// 0: it has closed its end; -1: it has written nothing.
int Program::next_byte() const {
  char next = 0;
  return static_cast<int>(::recv(socket_.get(), &next, 1, MSG_PEEK | MSG_DONTWAIT));
}

bool Program::is_silent() {
  answer_.erase(0, std::exchange(told_, 0));
  return answer_.empty() && next_byte() < 0;
}

// It has closed its end, and is about to end, or stays without being heard.
Diagnosis Program::why_dead() {
  socket_.close();
  const auto status = process_->wait_for(std::chrono::seconds(1));
  end();
  if (!status) return {"closed-output", "it closed its standard output"};
  signal_ = status->signal;
  return exit_diagnosis(status->code, status->signal);
}

std::string Program::last_words() const {
  std::string out = errors_.tail(kLastWords);
  const std::size_t first = out.find('\n');
  if (out.size() == kLastWords && first != std::string::npos) out.erase(0, first + 1);
  return out;
}

fact::ProgramFailed Program::with_evidence(fact::ProgramFailed failure) const {
  failure.signal = signal_;
  failure.add_output(last_words());
  return failure;
}

ProgramCrash Program::crash() const {
  constexpr std::size_t kReportBytesMax = std::size_t{1} << 20U;
  CrashOutput output;
  std::istringstream lines(errors_.tail(kReportBytesMax));
  for (std::string line; std::getline(lines, line);) output.read(line);
  return output.finish({});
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
    all.idle.clear();
    all.owner = ::getpid();
  }
  return all;
}

}  // namespace

std::unique_ptr<Program> take_program(const ProgramOptions& options) {
  std::vector<std::unique_ptr<Program>>& idle = kept().idle;
  for (;;) {
    const auto at =
        algo::find_if(idle, [&](const auto& each) { return each->options() == options; });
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
    return "a built-in scenario cannot run local programs; use a scenario file on disk";
  }
  return fs::is_directory(folder, error) ? "" : "there is no directory " + folder;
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
    if (!os::has_program(path)) {
      return path.lexically_normal().string() +
             " is not executable: chmod +x, or put its interpreter before it";
    }
    return {};
  }
  static const std::vector<std::string> builtins = {"cd", "exec", "export", "test", ":"};
  const bool is_builtin = algo::find(builtins, program) != builtins.end();
  if (!is_builtin && !os::has_program(program)) {
    const bool is_beside = fs::exists(fs::path(folder) / program, error);
    return "there is no program `" + program + "`" +
           (is_beside ? ": write `./" + program + "` for the file next to the scenario" : "");
  }
  const std::string ending = fs::path(script).extension().string();
  static const std::vector<std::string> scripts = {".py", ".js", ".mjs", ".ts", ".rb", ".lua"};
  const bool is_script = algo::find(scripts, ending) != scripts.end();
  const fs::path file = fs::path(folder) / script;
  if (is_script && script.front() != '-' && !fs::exists(file, error)) {
    return "there is no " + file.lexically_normal().string();
  }
  return {};
}

}  // namespace rejoin::sim
