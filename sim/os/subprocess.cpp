#include "sim/os/subprocess.hpp"

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>

#include "sim/os/descriptor.hpp"

namespace rejoin::os {

namespace {

constexpr int kNotStarted = 127;  // as in shells

void redirect(int stream, int to) {
  if (to == kDevNull) ::dup2(Descriptor::open("/dev/null", O_RDWR).get(), stream);
  if (to >= 0) ::dup2(to, stream);
}

[[noreturn]] void run_child(const ProcessOptions& options, ::pid_t parent,
                            const std::function<void()>& body) noexcept {
  if (options.own_group) {
    ::setpgid(0, 0);
    for (const int each : {SIGINT, SIGTERM, SIGPIPE}) std::signal(each, SIG_DFL);
  }
  if (options.parent_death_signal != 0) {
    ::prctl(PR_SET_PDEATHSIG, options.parent_death_signal);
    if (::getppid() != parent) ::_exit(1);  // it died before the prctl
  }
  redirect(STDIN_FILENO, options.input);
  redirect(STDOUT_FILENO, options.output);
  redirect(STDERR_FILENO, options.errors);
  for (const std::string& entry : options.environment) ::putenv(const_cast<char*>(entry.c_str()));
  if (!options.directory.empty() && ::chdir(options.directory.c_str()) != 0) {
    ::dprintf(STDERR_FILENO, "%s: %s\n", options.directory.c_str(), std::strerror(errno));
    ::_exit(kNotStarted);
  }
  body();
  ::_exit(0);
}

}  // namespace

std::string WaitStatus::text() const {
  if (signal == 0) return "exit status " + std::to_string(code);
  return "signal " + std::to_string(signal) + " (" + ::strsignal(signal) + ")";
}

Subprocess::Subprocess(std::vector<std::string> arguments, const ProcessOptions& options) {
  std::vector<char*> argv(arguments.size() + 1);
  for (std::size_t i = 0; i < arguments.size(); ++i) argv[i] = arguments[i].data();
  // A successful exec closes this pipe. After a failed one, the child writes errno to it.
  auto report = Descriptor::pipe();
  if (!report.second) {
    fail_start(errno);
    return;
  }
  start(options, [&] {
    ::execvp(options.executable.empty() ? argv[0] : options.executable.c_str(), argv.data());
    const int error = errno;
    (void)!::write(report.second.get(), &error, sizeof error);
  });
  report.second.close();
  if (int error = 0; report.first.read_exactly(&error, sizeof error)) {
    wait();
    fail_start(error);
  }
}

Subprocess::Subprocess(const ProcessOptions& options, const std::function<void()>& body) {
  start(options, body);
}

Subprocess::~Subprocess() {
  if (owner_ != ::getpid()) return;
  signal(SIGKILL);
  wait();
}

void Subprocess::start(const ProcessOptions& options, const std::function<void()>& body) {
  if (options.input == -1 || options.output == -1 || options.errors == -1) return fail_start(EBADF);
  // An ignored SIGCHLD is inherited, and makes the kernel discard exit statuses.
  struct ::sigaction action {};
  ::sigaction(SIGCHLD, nullptr, &action);
  if (action.sa_handler == SIG_IGN) std::signal(SIGCHLD, SIG_DFL);
  std::fflush(nullptr);  // or a fork could print the buffered output again
  owner_ = ::getpid();
  id_ = ::fork();
  if (id_ == 0) run_child(options, owner_, body);
  if (id_ < 0) fail_start(errno);
}

void Subprocess::fail_start(int error) {
  start_error_.assign(error, std::generic_category());
  status_ = {.code = kNotStarted};
  detach();
}

void Subprocess::reap(int flags) {
  int raw = W_EXITCODE(255, 0);  // stays if other code has reaped the child
  if (status_ || TEMP_FAILURE_RETRY(::waitpid(id_, &raw, flags)) == 0) return;
  status_ = WIFEXITED(raw) ? WaitStatus{WEXITSTATUS(raw), 0} : WaitStatus{0, WTERMSIG(raw)};
}

WaitStatus Subprocess::wait() {
  reap(0);
  return *status_;
}

std::optional<WaitStatus> Subprocess::wait_for(std::chrono::milliseconds limit) {
  for (reap(WNOHANG); !status_ && limit.count() > 0; --limit) {
    ::usleep(1'000);
    reap(WNOHANG);
  }
  return status_;
}

void Subprocess::signal(int number) const {
  if (!status_ && owner_ == ::getpid()) ::kill(id_, number);
}

void Subprocess::kill_group() const {
  if (owner_ == ::getpid()) ::kill(-id_, SIGKILL);
}

double processor_seconds() {
  double sum = 0;
  for (const auto who : {RUSAGE_SELF, RUSAGE_CHILDREN}) {
    ::rusage used{};
    ::getrusage(who, &used);
    sum += static_cast<double>(used.ru_utime.tv_sec + used.ru_stime.tv_sec) +
           static_cast<double>(used.ru_utime.tv_usec + used.ru_stime.tv_usec) / 1e6;
  }
  return sum;
}

}  // namespace rejoin::os
