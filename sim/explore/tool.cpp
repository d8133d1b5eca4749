#include "sim/explore/tool.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <sstream>

#include "model/text/printable.hpp"

namespace rejoin::sim {

namespace {

std::string tool_output(int file) {
  std::string out;
  std::array<char, 4096> block{};
  for (;;) {
    const ::ssize_t n = ::pread(file, block.data(), block.size(), static_cast<::off_t>(out.size()));
    if (n <= 0) return out;
    out.append(block.data(), static_cast<std::size_t>(n));
  }
}

}  // namespace

// Output goes to memory: a pipe would have to be drained, and the disk may be full.
Tool::Tool(std::vector<std::string> words)
    : name_(words.front()),
      out_(::memfd_create("out", MFD_CLOEXEC)),
      errors_(::memfd_create("errors", MFD_CLOEXEC)) {
  std::vector<char*> arguments(words.size() + 1);
  for (std::size_t i = 0; i < words.size(); ++i) arguments[i] = words[i].data();
  if (out_ >= 0 && errors_ >= 0) process_ = ::fork();
  if (process_ < 0) status_ = -1;
  if (process_ != 0) return;
  ::setpgid(0, 0);
  ::prctl(PR_SET_PDEATHSIG, SIGTERM);
  ::dup2(::open("/dev/null", O_RDONLY | O_CLOEXEC), STDIN_FILENO);
  ::dup2(out_, STDOUT_FILENO);
  ::dup2(errors_, STDERR_FILENO);
  ::execvp(name_.c_str(), arguments.data());
  std::perror("it cannot be started");
  ::_exit(127);
}

Tool::~Tool() {
  constexpr int kGraceMilliseconds = 5'000;
  for (const int signal : {SIGTERM, SIGKILL}) {
    if (!status_) ::kill(process_, signal);
    if (ends_within(kGraceMilliseconds)) break;
  }
  ::close(out_);
  ::close(errors_);
}

bool Tool::ends_within(int milliseconds) {
  for (int waited = 0; !status_; ++waited) {
    int status = -1;
    if (::waitpid(process_, &status, WNOHANG) != 0) {
      status_ = status;
    } else if (waited < milliseconds) {
      ::usleep(1'000);
    } else {
      return false;
    }
  }
  return true;
}

tl::expected<std::string, std::string> Tool::result() const {
  if (!status_) return tl::unexpected("`" + name_ + "` does not answer");
  if (*status_ == 0) return tool_output(out_);
  std::string said = standard_error();
  said.erase(said.find_last_not_of('\n') + 1);
  std::ranges::replace(said, '\n', ' ');
  return tl::unexpected("`" + name_ + "` failed" + (said.empty() ? "" : ": " + printable(said)));
}

std::string Tool::standard_error() const {
  return tool_output(errors_);
}

tl::expected<std::string, std::string> call_tool(std::vector<std::string> words,
                                                 std::string* warnings) {
  constexpr int kPatienceMilliseconds = 120'000;
  Tool tool(std::move(words));
  (void)tool.ends_within(kPatienceMilliseconds);
  auto result = tool.result();
  if (result && warnings != nullptr) *warnings = tool.standard_error();
  return result;
}

bool is_in_path(const std::string& name) {
  const char* const path = std::getenv("PATH");
  std::istringstream folders(path == nullptr ? "/bin:/usr/bin" : path);
  for (std::string folder; std::getline(folders, folder, ':');) {
    if (::access(folder.append("/").append(name).c_str(), X_OK) == 0) return true;
  }
  return false;
}

}  // namespace rejoin::sim
