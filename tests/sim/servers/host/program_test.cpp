// Unmodified programs as nodes: they see the Linux that they know, and the same run each time.
#include <sys/wait.h>

#include <array>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <thread>

#include "model/algo.hpp"
#include "model/diagnosis_kinds.hpp"
#include "model/system.hpp"
#include "tests/sim/servers/host/rig.hpp"

namespace rejoin::sim::real::program_test {
namespace {

const std::string kLong = "timeline: [{ label: w, at: 40s, wait: true }]";

std::vector<std::string> lines_of_command(const std::string& command) {
  std::vector<std::string> out;
  std::FILE* const pipe = ::popen(command.c_str(), "r");
  REQUIRE(pipe != nullptr);
  std::array<char, 1000> line{};
  while (std::fgets(line.data(), line.size(), pipe) != nullptr) {
    out.emplace_back(line.data());
    if (out.back().ends_with('\n')) out.back().pop_back();
  }
  ::pclose(pipe);
  return out;
}

bool has(const std::vector<std::string>& lines, const std::string& line) {
  return algo::find(lines, line) != lines.end();
}

TEST_CASE("a guest is answered as by the real kernel") {
  SKIP_WITHOUT_TRACING
  const ScenarioFolder folder("conform");
  const ScenarioFolder here("conform-native");
  const std::vector<std::string> expected = lines_of_command(REJOIN_CONFORM " " + here.path());
  REQUIRE(expected.back() == "done");
  Written written;
  (void)folder.run("{ program: \"" REJOIN_CONFORM " {data}\", allow-crashes: true }", kLong, 1,
                   &written);
  // One of its children aborts.
  CHECK(algo::erase_if(written.lines, [](const std::string& line) {
          return line.starts_with(kWarningLine);
        }) == 1);
  for (std::size_t n = 0; n < std::min(expected.size(), written.lines.size()); ++n) {
    CHECK(written.lines[n] == expected[n]);
  }
  CHECK(written.lines.size() == expected.size());
}

TEST_CASE("a program sees the same wherever its scenario lies, and whenever it runs") {
  SKIP_WITHOUT_TRACING
  const std::string script =
      "pwd; ls -li; wc -c program.sh; cat /proc/self/stat /proc/self/maps /proc/uptime; date; "
      "od -An -tx1 -N8 /dev/urandom; env; echo $$; ulimit -a; stat -c %i%Y%U program.sh; hostname; "
      "sleep 1; date +%s.%N; df /data; id; nproc; free; sleep 100\n";
  const auto run = [&script](const std::string& name, std::vector<std::string>& lines) {
    const ScenarioFolder folder(name);
    folder.write("program.sh", script);
    Written written;
    const RunRecord record = folder.run("{ program: sh program.sh }", kLong, 1, &written);
    lines = written.lines;
    return record.digest;
  };
  std::vector<std::string> first;
  std::vector<std::string> second;
  const Hash128 digest = run("here", first);
  CHECK(run("in-quite-another-place", second) == digest);
  CHECK(first == second);
  CHECK(has(first, "/app"));
  CHECK(has(first, "node-1"));
  CHECK(first.size() > 30);
}

TEST_CASE("a power cut takes what was not synced; a killed process leaves it") {
  SKIP_WITHOUT_TRACING
  const ScenarioFolder folder("power");
  folder.write("program.sh",
               "cat /data/kept /data/lost 2>/dev/null\n"
               "echo kept > /data/kept; sync; echo lost > /data/lost; sleep 100\n");
  const auto written_after = [&folder](const std::string& crash) {
    Written written;
    (void)folder.run("{ program: sh program.sh }",
                     "timeline: [{ label: c, at: 2s, crash: " + crash +
                         ", for: 1s }, { label: w, at: 4s, wait: true }]",
                     1, &written);
    return written.lines;
  };
  CHECK(written_after("{ target: node-1, of: process }") ==
        std::vector<std::string>{"kept", "lost"});
  const std::vector<std::string> after = written_after("node-1");
  REQUIRE_FALSE(after.empty());
  CHECK(after.front() == "kept");
}

TEST_CASE("a script is told the name that it was called by, and memory is another device") {
  SKIP_WITHOUT_TRACING
  const ScenarioFolder folder("called");
  folder.write(
      "script",
      "#!/bin/sh\necho ${0##*/}\nstat -c %d /data /data/f /dev/shm /dev/shm/f\nsleep 100\n");
  fs::permissions(folder.path() + "/script", fs::perms::owner_all);
  fs::create_symlink("script", folder.path() + "/other");
  Written written;
  (void)folder.run("{ program: \"sh -c 'touch /data/f /dev/shm/f; exec ./other'\" }",
                   "timeline: [{ label: w, at: 1s, wait: true }]", 1, &written);
  CHECK(written.lines == std::vector<std::string>{"other", "2050", "2050", "26", "26"});
}

TEST_CASE("nodes find each other by name, and nobody else") {
  SKIP_WITHOUT_TRACING
  const ScenarioFolder folder("names");
  folder.write("talk.py", R"(import os, socket, sys, time
me = socket.gethostname()
if me == "node-1":
    with socket.create_server(("", 7000)) as server:
        other, address = server.accept()
        print("from", address[0], other.recv(100).decode(), flush=True)
        other.sendall(b"hello")
        other.close()
        time.sleep(100)
time.sleep(1)
with socket.create_connection(("node-1", 7000)) as stream:
    stream.sendall(me.encode())
    print(stream.recv(100).decode(), stream.recv(100), flush=True)
for where in [("node-1", 7001), ("192.0.2.1", 80), ("127.0.0.1", 7000)]:
    try:
        socket.create_connection(where, timeout=5)
    except OSError as error:
        print(where[0], error.strerror, flush=True)
try:
    socket.getaddrinfo("example.org", 80)
except OSError as error:
    print("no such name", flush=True)
time.sleep(100)
)");
  Written written;
  (void)folder.run("{ program: /usr/bin/python3 talk.py }", kLong, 2, &written);
  for (const char* const line :
       {"from 10.0.0.2 node-2", "hello b''", "node-1 Connection refused",
        "192.0.2.1 Network is unreachable", "127.0.0.1 Connection refused", "no such name"}) {
    CAPTURE(line);
    CHECK(has(written.lines, line));
  }
}

TEST_CASE("a connection hears of a killed process, and nothing of a machine without power") {
  SKIP_WITHOUT_TRACING
  const ScenarioFolder folder("reset");
  folder.write("wait.py", R"(import socket, time
if socket.gethostname() == "node-1":
    server = socket.create_server(("", 7000))
    others = [server.accept()]
    time.sleep(100)
time.sleep(1)
stream = socket.create_connection(("node-1", 7000))
stream.settimeout(10)
try:
    print("heard", stream.recv(1), flush=True)
except OSError as error:
    print("heard", error, flush=True)
time.sleep(100)
)");
  const auto heard_after = [&folder](const std::string& crash) {
    Written written;
    (void)folder.run(
        "{ program: /usr/bin/python3 wait.py }",
        "timeline: [{ label: c, at: 3s, crash: " + crash + "}, { label: w, at: 20s, wait: true }]",
        2, &written);
    return written.lines;
  };
  CHECK(heard_after("{ target: node-1, of: process }") == std::vector<std::string>{"heard b''"});
  CHECK(heard_after("node-1") == std::vector<std::string>{"heard timed out"});
}

TEST_CASE("a program that cannot be what a node is says why") {
  SKIP_WITHOUT_TRACING
  const ScenarioFolder folder("failing");
  const auto failure = [&folder](const std::string& program) {
    return failure_of(folder.run("{ program: " + program + " }", kLong));
  };
  CHECK(failure("\"sh -c 'echo oh no; exit 3'\"") == "node-1: it ended (exit status 3)");
  CHECK(failure("\"sh -c 'kill -SEGV $$'\"")
            .starts_with("node-1: it ended (signal 11, Segmentation fault)"));
  const RunRecord ended = folder.run("{ program: \"sh -c 'echo oh no; exit 3'\" }", kLong);
  CHECK(ended.violations.front().evidence.front().line().ends_with("wrote: oh no"));

  CHECK(failure("sleep 1000, read: \"GET :8080/{key}\"") ==
        "node-1: nobody listens on port 8080 after 30s (`listens-within`); open are none");
  CHECK(failure("sleep 1000, read: \"GET :8080/{key}\", listens-within: 2s") ==
        "node-1: nobody listens on port 8080 after 2s (`listens-within`); open are none");
  folder.write("text.exe", "no program");
  fs::permissions(folder.path() + "/text.exe", fs::perms::owner_all);
  CHECK(failure("./text.exe") ==
        "node-1: it cannot be started: it is neither a program nor a script whose first line names "
        "one, such as #!/bin/sh");
  folder.write("windows.sh", "#!/bin/sh\r\necho a\r\n");
  fs::permissions(folder.path() + "/windows.sh", fs::perms::owner_all);
  CHECK(
      failure("./windows.sh") ==
      "node-1: it cannot be started: its first line names `/bin/sh` and ends as on Windows, with a "
      "carriage return: save it without");
  CHECK(failure("\"sh -c 'exit 0'\"") ==
        "node-1: it ended (exit status 0): a server has to stay, and in the foreground");

  const auto refused = [&folder](const std::string& system) {
    const auto schedule = folder.schedule(system, kLong);
    return schedule ? "" : schedule.error();
  };
  folder.write("text", "");
  CHECK(refused("{ program: ./absent }").find("there is no") != std::string::npos);
  CHECK(refused("{ program: ./text }").find("is not executable: chmod +x") != std::string::npos);
  CHECK(refused("{ program: no-such-program }").find("there is no program `no-such-program`") !=
        std::string::npos);
  CHECK(refused("{ program: sh, read: \"GET 80\" }").find("is no request") != std::string::npos);
  CHECK(refused("{ program: \"sh {adress}\" }").find("nothing is known as {adress}") !=
        std::string::npos);
  const auto says = [&refused](const std::string& more, std::string_view what) {
    CHECK_MESSAGE(refused("{ program: sleep 1000, " + more + " }").find(what) != std::string::npos,
                  more);
  };
  says("needs: \"no-such, of the package such\"",
       "there is no program `no-such`; the scenario needs no-such, of the package such");
  says("needs: \"/no/such.jar, of the package such\"",
       "there is no `/no/such.jar`; the scenario needs");
  says("read: \"GET :80/\"", "`read` has no {key}: all keys would be one");
  says("read: \"GET :80/{ky}{key}\"", "`read` has {ky}, and knows {key} and {value}");
  says("write: \"PUT :80/{key}\"", "`write` has no {value} to write");
  says("client: /usr/bin/python9 ask.py", "for `client`, there is no /usr/bin/python9");
  says("environment: MODE", "`environment` has `MODE`, and no value for it");
  says("processors: 0", "`processors` are 1 to 64");
  says("patience: 1s", "`patience` is 3s or more");
  CHECK(refused("{ program: sleep 1000, needs: ./text }").empty());  // beside the scenario
  says("settings: { fsync: no }", "no command has {fsync}");
}

TEST_CASE("a child process that dies of a fault fails the run, unless the file allows that") {
  SKIP_WITHOUT_TRACING
  const ScenarioFolder folder("child");
  const auto run_script = [&folder](const std::string& script, const std::string& settings = "") {
    folder.write("program.sh", script + "\nsleep 1000\n");
    return folder.run("{ program: sh program.sh" + settings + " }", kLong);
  };
  // With a parent that waits for it, and as an orphan.
  for (const char* const script :
       {"sh -c 'kill -SEGV $$'", "(sh -c 'sleep 1; kill -SEGV $$' &)",
        "/usr/bin/python3 -S -c 'import ctypes; ctypes.string_at(0)'",
        "sh -c 'echo \"[signal SIGSEGV: segmentation violation]\" >&2; exit 2'"}) {
    CAPTURE(script);
    const std::string failure = failure_of(run_script(script));
    CHECK(failure.starts_with("node-1: a child process ("));
    CHECK(failure.find(") died of signal 11, Segmentation fault") != std::string::npos);
  }
  const RunRecord allowed = run_script("sh -c 'kill -SEGV $$'", ", allow-crashes: true");
  CHECK(allowed.verdict == Verdict::pass);
  CHECK(allowed.warnings().size() == 1);
  for (const char* const script :
       {"sh -c 'exit 1'; sh -c 'kill -TERM $$'",
        "sh -c 'echo \"[signal SIGSEGV]\"'; sh -c 'exit 2'",
        "sleep 9 & sleep 1; kill -ABRT $!; sleep 9 & kill -KILL $!; wait"}) {
    const RunRecord record = run_script(script);
    CHECK(record.verdict == Verdict::pass);
    CHECK(record.warnings().empty());
  }
}

TEST_CASE("a program may abort after a disk error, but not die of a segmentation fault") {
  SKIP_WITHOUT_TRACING
  const ScenarioFolder folder("disk-error");
  const auto failure = [&folder](const std::string& reaction, const std::string& settings = "") {
    folder.write("program.sh", "sleep 2; echo x > /data/log; sync /data/log || { " + reaction +
                                   "; }\nsleep 1000\n");
    return failure_of(
        folder.run("{ program: sh program.sh" + settings + " }",
                   "timeline: [{ at: 1s, io-error: node-1, for: 3s }, { at: 5s, wait: true }]"));
  };
  for (const char* const orderly : {"exit 1", "kill -ABRT $$", "sh -c 'kill -ABRT $$'"}) {
    CAPTURE(orderly);
    CHECK(failure(orderly).empty());
  }
  for (const char* const crash :
       {"kill -SEGV $$", "sh -c 'kill -SEGV $$'",
        "echo '[signal SIGSEGV: segmentation violation code=0x1 addr=0x0]' >&2; exit 2"}) {
    CAPTURE(crash);
    CHECK_FALSE(failure(crash).empty());
  }
  CHECK(failure("kill -SEGV $$", ", allow-crashes: true").empty());
}

TEST_CASE("the verdict names a program that ended, and not the step that waited for it") {
  SKIP_WITHOUT_TRACING
  const ScenarioFolder folder("ended");
  const RunRecord record =
      folder.run("{ program: \"sh -c 'exit 1'\" }", "timeline: [{ when: { logged: ready } }]");
  CHECK(record.verdict == Verdict::fail);
  CHECK(
      record.reason.says.starts_with("violated programs-behave: node-1: it ended (exit status 1)"));
}

TEST_CASE("settings fill commands, and another version than the one tried is told of") {
  SKIP_WITHOUT_TRACING
  const ScenarioFolder folder("settings");
  folder.write("say.sh", "echo Version: 1.3\necho \"$#: $*\"\nsleep 1000\n");
  Written written;
  const RunRecord record = folder.run(
      "{ program: \"sh say.sh {more} {none} --to={more}\", tried: \"Version: 1.2.9\", "
      "settings: { more: \"a b\", none: \"\" } }",
      kLong, 1, &written);
  CHECK(has(written.lines, "3: a b --to=a b"));
  REQUIRE(record.warnings().size() == 1);
  CHECK(record.warnings().front().says ==
        "the program is of version 1.3, and what the scenario says was seen with 1.2.9");
}

TEST_CASE("a loop without system calls is ended by force, and the run says that it may differ" *
          doctest::test_suite("extended")) {
  SKIP_WITHOUT_TRACING
  const ScenarioFolder folder("spin");
  Written written;
  const RunRecord record = folder.run("{ program: " REJOIN_CONFORM " spin }", kLong, 1, &written);
  CHECK(has(written.lines, "over"));
  REQUIRE(record.warnings().size() == 1);
  CHECK(record.warnings().front().says.find("may differ: a thread ran for long") !=
        std::string::npos);
}

TEST_CASE("an endless loop of the only thread ends the run" * doctest::test_suite("extended")) {
  SKIP_WITHOUT_TRACING
  const ScenarioFolder folder("endless");
  folder.write("busy.sh", "while :; do :; done\n");
  CHECK(failure_of(folder.run("{ program: sh busy.sh, patience: 3s }", kLong))
            .starts_with("node-1: a thread has computed for 3s without a system call"));
}

TEST_CASE("a process that watches memory which it shares gives way to the other one" *
          doctest::test_suite("extended")) {
  SKIP_WITHOUT_TRACING
  const ScenarioFolder folder("shared");
  folder.write("watch.py", R"(import mmap, os, time
flag = mmap.mmap(-1, 1)
if os.fork() == 0:
    time.sleep(0.005)
    flag[0] = 1
else:
    count = 0  # with it, the state of the loop never repeats
    while not flag[0]: count += 1
    print("over")
time.sleep(100)
)");
  Written written;
  const RunRecord record =
      folder.run("{ program: /usr/bin/python3 watch.py, patience: 8s }", kLong, 1, &written);
  CHECK(has(written.lines, "over"));
  CHECK(record.warnings().size() == 1);
}

TEST_CASE("threads and what is written to files are bounded" * doctest::test_suite("extended")) {
  SKIP_WITHOUT_TRACING
  const ScenarioFolder folder("bounds");
  folder.write("threads.py", R"(import _thread, time
_thread.stack_size(65536)
for _ in range(2010): _thread.start_new_thread(time.sleep, (100,))
time.sleep(100)
)");
  CHECK(failure_of(folder.run("{ program: /usr/bin/python3 threads.py }", kLong)) ==
        "node-1: it has more than 2000 threads and processes");
  folder.write("write.sh", "head -c 20M /dev/zero > /data/file; sleep 100\n");
  CHECK(failure_of(folder.run("{ program: sh write.sh, memory: 16MiB }", kLong))
            .starts_with("node-1: it has written more to files than its `memory`"));
}

TEST_CASE("a machine that cannot read its disk does not start with an empty one") {
  SKIP_WITHOUT_TRACING
  const ScenarioFolder folder("unreadable");
  folder.write("program.sh",
               "cat /data/f 2>/dev/null || echo new; echo kept > /data/f; sync; sleep 100\n");
  Written written;
  (void)folder.run("{ program: sh program.sh }", R"(timeline:
  - { at: 1s, io-error: { target: node-1, of: reads, share: 100% }, for: 2s }
  - { at: 2s, restart: node-1 }
  - { at: 4s, restart: node-1 }
  - { at: 5s, wait: true })",
                   1, &written);
  CHECK(algo::count(written.lines, "new") == 1);
  CHECK(has(written.lines, "kept"));
}

TEST_CASE("a full disk says that it has no free blocks") {
  SKIP_WITHOUT_TRACING
  const ScenarioFolder folder("free");
  folder.write("program.sh", "for n in 1 2 3; do stat -f -c %a /data; sleep 2; done; sleep 100\n");
  Written written;
  (void)folder.run("{ program: sh program.sh }",
                   "timeline: [{ at: 1s, disk-full: node-1, for: 2s }, { at: 5s, wait: true }]", 1,
                   &written);
  CHECK(written.lines == std::vector<std::string>{"16777216", "0", "16777216"});
}

TEST_CASE("a server that has said once that it is ready is asked from then on") {
  SKIP_WITHOUT_TRACING
  const ScenarioFolder folder("ready");
  folder.write("once.py", R"(import socket
server, statuses = socket.create_server(("", 8080)), [200]
while True:
    with server.accept()[0] as client:
        status = 404
        if b"/ready" in client.recv(1000):
            status = statuses.pop() if statuses else 503
        client.sendall(b"HTTP/1.0 %d X\r\n\r\n" % status)
)");
  const RunRecord record = folder.run(
      R"({ program: /usr/bin/python3 once.py, ready: "GET :8080/ready", read: "GET :8080/{key}",
           write: "PUT :8080/{key} {value}" })",
      "timeline: [{ at: 2s, write: { key: a } }, { read: { key: a } }]");
  REQUIRE(record.reads.size() == 1);
  CHECK(record.reads.front().operation.result == ResultKind::not_found);
}

// Real processes with this word in their command.
int processes_with(const std::string& word) {
  int out = 0;
  for (const auto& entry : fs::directory_iterator("/proc")) {
    std::ifstream in(entry.path() / "cmdline");
    const std::string text((std::istreambuf_iterator<char>(in)), {});
    if (text.find(word) != std::string::npos) ++out;
  }
  return out;
}

TEST_CASE("what a run has started ends with it, also when it is killed") {
  SKIP_WITHOUT_TRACING
  const std::string word = "guest-of-" + std::to_string(::getpid());
  const ScenarioFolder folder("killed");
  folder.write("busy.sh", "while :; do :; done\n");
  const ::pid_t runner = ::fork();
  if (runner == 0) {
    (void)folder.run("{ program: sh busy.sh " + word + " }", kLong);
    ::_exit(0);
  }
  using namespace std::chrono_literals;
  const auto wait_until = [](const auto& is_so) {
    for (int tries = 0; tries < 1000 && !is_so(); ++tries) std::this_thread::sleep_for(10ms);
    return is_so();
  };
  CHECK(wait_until([&word] { return processes_with(word) > 0; }));
  ::kill(runner, SIGKILL);
  ::waitpid(runner, nullptr, 0);
  CHECK(wait_until([&word] { return processes_with(word) == 0; }));
}

}  // namespace
}  // namespace rejoin::sim::real::program_test
