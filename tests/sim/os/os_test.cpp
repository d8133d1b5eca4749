#include <doctest/doctest.h>
#include <sys/resource.h>
#include <sys/time.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <filesystem>

#include "sim/os/descriptor.hpp"
#include "sim/os/file.hpp"
#include "sim/os/subprocess.hpp"
#include "tests/support/process.hpp"

namespace rejoin::os::os_test {
namespace {

namespace fs = std::filesystem;
using namespace std::chrono_literals;

std::vector<std::string> shell(const std::string& script) {
  return {"sh", "-c", script};
}

// For checks that change the state of a whole process.
bool holds_in_fork(const std::function<bool()>& check) {
  return Subprocess({}, [&] { ::_exit(check() ? 0 : 1); }).wait().is_success();
}

std::ptrdiff_t files_in(const std::string& directory) {
  return std::distance(fs::directory_iterator(directory), fs::directory_iterator());
}

// A pipe ends when every process that has its writer has died.
bool is_at_end(const Descriptor& reader) {
  char byte = 0;
  return reader.read_some(&byte, 1) == 0;
}

TEST_CASE("an atomic write replaces the file and leaves nothing else") {
  const test::Scratch scratch;
  const std::string file = scratch.write("file", "old");
  const std::string content = std::string(100'000, 'x') + '\0' + "end";
  CHECK_FALSE(check_writable(file));
  CHECK(read_or_empty(file) == "old");
  CHECK_FALSE(write_atomically(file, content));
  CHECK(read_or_empty(file) == content);
  CHECK(files_in(scratch.path("")) == 1);
}

TEST_CASE("an atomic write that fails halfway keeps the old content") {
  const test::Scratch scratch;
  const std::string file = scratch.write("file", "old");
  CHECK(holds_in_fork([&] {
    const ::rlimit limit{10, 10};
    std::signal(SIGXFSZ, SIG_IGN);
    ::setrlimit(RLIMIT_FSIZE, &limit);
    return write_atomically(file, std::string(100, 'x')) ==
           "cannot write `" + file + "`: File too large";
  }));
  CHECK(read_or_empty(file) == "old");
  CHECK(files_in(scratch.path("")) == 1);
}

TEST_CASE("file errors name the path and the reason") {
  const test::Scratch scratch;
  const std::string missing = scratch.path("missing/file");
  const std::string error = "cannot write `" + missing + "`: No such file or directory";
  CHECK(write_atomically(missing, "") == error);
  CHECK(check_writable(missing) == error);
  CHECK(check_writable(scratch.path("")).value_or("").ends_with("is a directory"));
  CHECK(read_or_empty(missing).empty());
  CHECK(read_or_empty(scratch.path("")).empty());
}

TEST_CASE("a program is found in PATH, or by a path if it is executable") {
  const test::Scratch scratch;
  const std::string program = scratch.write("rejoin-test-program", "");
  CHECK_FALSE(has_program(program));
  fs::permissions(program, fs::perms::owner_all);
  CHECK(has_program(program));
  CHECK_FALSE(has_program("rejoin-test-program"));
  CHECK(holds_in_fork([&] {
    ::setenv("PATH", (scratch.path("missing") + ":" + scratch.path("")).c_str(), 1);
    return has_program("rejoin-test-program");
  }));
}

TEST_CASE("a child gets its arguments, environment, directory and streams") {
  const test::Scratch scratch;
  scratch.write("here", "content\n");
  const Descriptor output = Descriptor::in_memory();
  const Descriptor errors = Descriptor::in_memory();
  Subprocess child({"sh", "-c", "cat - here; echo \"$0 $HOME\" >&2; exit 3", "a b"},
                   {.environment = {"HOME=elsewhere"},
                    .directory = scratch.path(""),
                    .input = kDevNull,
                    .output = output.get(),
                    .errors = errors.get()});
  CHECK(child.wait().text() == "exit status 3");
  CHECK(output.tail() == "content\n");
  CHECK(errors.tail() == "a b elsewhere\n");
  CHECK(errors.tail(6) == "where\n");
  CHECK(errors.clear());
  CHECK(errors.tail().empty());
}

TEST_CASE("a child that cannot start reports why") {
  Subprocess missing({"rejoin-no-such-program"}, ProcessOptions{});
  CHECK(missing.start_error() == std::errc::no_such_file_or_directory);
  CHECK(missing.wait().code == 127);
  CHECK(Subprocess(shell(":"), {.output = Descriptor().get()}).start_error());
  const test::Scratch scratch;
  const Descriptor errors = Descriptor::in_memory();
  Subprocess lost(shell(":"), {.directory = scratch.path("missing"), .errors = errors.get()});
  CHECK(lost.wait().code == 127);
  CHECK(errors.tail().ends_with("missing: No such file or directory\n"));
}

TEST_CASE("waiting has a time limit, and the destructor kills and reaps") {
  ::pid_t id = 0;
  {
    Subprocess child({"sleep", "600"}, ProcessOptions{});
    id = child.id();
    CHECK_FALSE(child.wait_for(5ms));
  }
  CHECK_FALSE(fs::exists("/proc/" + std::to_string(id)));
  Subprocess child({"sleep", "600"}, ProcessOptions{});
  child.signal(SIGKILL);
  CHECK(child.wait_for(60s).value_or(WaitStatus{}).text() == "signal 9 (Killed)");
}

TEST_CASE("killing a group reaches a grandchild that outlived the child") {
  auto pipe = Descriptor::pipe();
  Subprocess child(shell("sleep 600 &"), {.output = pipe.second.get(), .own_group = true});
  pipe.second.close();
  CHECK(child.wait().is_success());
  child.kill_group();
  CHECK(is_at_end(pipe.first));
}

TEST_CASE("a child with a death signal dies with its parent") {
  auto pipe = Descriptor::pipe();
  Subprocess({}, [&] {
    const Subprocess child({"sleep", "600"},
                           {.output = pipe.second.get(), .parent_death_signal = SIGKILL});
    ::_exit(0);
  }).wait();
  pipe.second.close();
  CHECK(is_at_end(pipe.first));
}

TEST_CASE("a program inherits no descriptor, and a fork does not kill its parent's children") {
  auto pipe = Descriptor::pipe();
  std::optional<Subprocess> child;
  child.emplace(std::vector<std::string>{"sleep", "600"}, ProcessOptions{.own_group = true});
  pipe.second.close();
  CHECK(is_at_end(pipe.first));
  Subprocess({}, [&] {
    child->kill_group();
    child.reset();
  }).wait();
  CHECK_FALSE(child->wait_for(20ms));
}

TEST_CASE("children work with closed standard streams and an ignored SIGCHLD") {
  CHECK(holds_in_fork([] {
    for (const int stream : {0, 1, 2}) ::close(stream);
    std::signal(SIGCHLD, SIG_IGN);
    const Descriptor output = Descriptor::in_memory();
    Subprocess child(shell("cat && echo out; exit 3"), {.input = kDevNull, .output = output.get()});
    return child.wait().code == 3 && output.tail() == "out\n";
  }));
}

TEST_CASE("transfers survive signals, and a lost peer raises no SIGPIPE") {
  CHECK(holds_in_fork([] {
    const Bytes sent(std::size_t{4} << 20U, 7);
    auto ends = Descriptor::socket_pair();
    Subprocess sender({}, [&] {
      ::usleep(20'000);
      (void)ends.second.send_all(sent);
    });
    ends.second.close();
    struct ::sigaction action {};  // without SA_RESTART
    action.sa_handler = [](int) {};
    ::sigaction(SIGALRM, &action, nullptr);
    const ::itimerval often{{0, 1'000}, {0, 1'000}};
    ::setitimer(ITIMER_REAL, &often, nullptr);
    Bytes received(sent.size());
    return ends.first.read_exactly(received.data(), received.size()) && received == sent &&
           sender.wait().is_success() && !ends.first.send_all(sent);
  }));
}

}  // namespace
}  // namespace rejoin::os::os_test
