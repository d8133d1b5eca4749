// `rejoin init --program`: what it says of a program is so, and the scenario that it writes runs.
#include "tests/sim/servers/host/rig.hpp"
#include "tests/support/process.hpp"

namespace rejoin::sim::real::init_program_test {
namespace {

// A store in a file that is never synced. Its first argument says how it is asked.
constexpr const char* kServer = R"(
import http.server, json, os, socket, sys, time

how, path, data = sys.argv[1], sys.argv[2], {}

def store(key, value):
    data[key] = value
    with open(path, "a") as log:
        log.write(json.dumps([key, value]) + "\n")

class Store(http.server.BaseHTTPRequestHandler):
    def answer(self, status, body=""):
        self.send_response(status)
        self.end_headers()
        self.wfile.write(body.encode())

    def do_GET(self):
        if not self.path.startswith("/kv/") or self.path not in data:
            return self.answer(404)
        found = data[self.path]
        self.answer(200, json.dumps({"node": {"value": found}}) if how == "json" else found)

    def do_PUT(self):
        if not self.path.startswith("/kv/"):
            return self.answer(405)
        store(self.path, self.rfile.read(int(self.headers["Content-Length"])).decode())
        self.answer(200)

def answer_redis(words):
    if words[0] == "ECHO":
        return "$%d\r\n%s\r\n" % (len(words[1]), words[1])
    if words[0] == "SET":
        store(words[1], words[2])
        return "+OK\r\n"
    if words[0] == "GET" and words[1] in data:
        return "$%d\r\n%s\r\n" % (len(data[words[1]]), data[words[1]])
    return "$-1\r\n" if words[0] == "GET" else "-ERR unknown command\r\n"

if os.path.exists(path):
    for line in open(path):
        try:
            key, value = json.loads(line)
        except ValueError:  # torn by a crash
            continue
        data[key] = value
print("ready to", how)
if how in ("http", "json"):
    http.server.HTTPServer(("", 8080), Store).serve_forever()
server = socket.socket()
server.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
server.bind(("127.0.0.1" if how == "local" else "", 6379))
server.listen()
while True:
    client = server.accept()[0]
    if how != "redis":
        continue
    received = client.recv(4096).decode().split("\r\n")
    if received[0].startswith("*"):
        client.sendall(answer_redis(received[2::2]).encode())
    client.close()
)";

struct Tried {
  test::Finished finished;
  std::string scenario;  // that was written
};

class Tries {
 public:
  Tries() { folder_.write("server.py", kServer); }
  [[nodiscard]] test::Finished run(const std::string& words) const {
    return test::run_program(
        "/bin/bash", {"-c", "cd " + folder_.path() + " && " REJOIN_BINARY_DIR "/rejoin " + words});
  }
  // A crash may leave all unsynced writes on the disk. A run that passes is therefore repeated
  // with another seed.
  [[nodiscard]] test::Finished run_until_it_fails(const std::string& file) const {
    constexpr std::uint64_t kAttempts = 30;
    test::Finished out;
    for (std::uint64_t attempt = 0; attempt < kAttempts; ++attempt) {
      out = run("run " + file + " --seed " + std::to_string(test_seed() + 1000 * attempt));
      if (out.status != 0) break;
    }
    return out;
  }
  // `program`: as a shell takes it.
  [[nodiscard]] Tried init(const std::string& program, const std::string& into) const {
    Tried out{.finished = run("init --program " + program + " " + into), .scenario = {}};
    std::ifstream file(folder_.path() + "/" + into + "/scenario.yaml");
    out.scenario.assign(std::istreambuf_iterator<char>(file), {});
    return out;
  }
  void write(const std::string& name, const std::string& text) const { folder_.write(name, text); }

 private:
  const ScenarioFolder folder_{"init"};
};

bool has(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

// Hosts that cannot present the fixed processor say so in one line.
std::string without_host_warning(const std::string& errors) {
  return errors.starts_with("warning: this host") ? errors.substr(errors.find('\n') + 1) : errors;
}

TEST_CASE("init says what a server does, and writes a scenario that finds what it forgets" *
          doctest::test_suite("extended")) {
  SKIP_WITHOUT_TRACING
  const Tries tries;
  const Tried tried = tries.init("'python3 server.py http {data}/log'", "");
  CAPTURE(tried.finished.out);
  CHECK(without_host_warning(tried.finished.err).empty());
  REQUIRE(tried.finished.status == 0);
  for (const char* const part : {"8080 (HTTP)", "1 thread", "no file", "no other node",
                                 "ready to http", "rejoin run scenario.yaml"}) {
    CHECK_MESSAGE(has(tried.finished.out, part), part);
  }
  CAPTURE(tried.scenario);
  CHECK(has(tried.scenario, R"(write: "PUT :8080/kv/{key} {value}")"));
  const test::Finished run = tries.run_until_it_fails("scenario.yaml");
  CAPTURE(run.out);
  CHECK(run.status == 1);
  CHECK(without_host_warning(run.err).empty());
  CHECK(has(run.out, "violated linearizable"));

  // A second time it would overwrite it.
  const Tried again = tries.init("'python3 server.py http {data}/log'", "");
  CHECK(again.finished.status == 2);
  CHECK(has(again.finished.err, "`scenario.yaml` already exists"));
  CHECK(again.scenario == tried.scenario);
}

TEST_CASE("init finds how a server is asked, and starts it from where it lies" *
          doctest::test_suite("extended")) {
  SKIP_WITHOUT_TRACING
  const Tries tries;
  const Tried json = tries.init("'python3 server.py json {data}/log'", "json");
  CHECK(has(json.scenario, "output: /node/value"));
  CHECK(has(json.scenario, "folder: ..\n"));
  const Tried redis = tries.init("'python3 server.py redis {data}/log'", "redis");
  CHECK(has(redis.scenario, R"(read: "redis :6379 GET {key}")"));
  for (const char* const file : {"json/scenario.yaml", "redis/scenario.yaml"}) {
    const test::Finished run = tries.run_until_it_fails(file);
    CAPTURE(run.out);
    CHECK(has(run.out, "Not linearizable: "));
  }
}

TEST_CASE("a scenario for a server that nobody knows how to ask names the missing requests" *
          doctest::test_suite("extended")) {
  SKIP_WITHOUT_TRACING
  const Tries tries;
  const Tried tried = tries.init("'python3 server.py silence {data}/log'", "");
  CHECK(tried.finished.status == 1);
  CHECK(has(tried.finished.out, "No common request stored a value"));
  CHECK(has(tried.scenario, "# read: "));
  const test::Finished run =
      tries.run("run scenario.yaml -v --seed " + std::to_string(test_seed()));
  CAPTURE(run.err);
  CHECK(run.status == 2);
  CHECK(has(run.err, "the test needs requests"));
}

TEST_CASE("init says why it can write no scenario for a program, and writes none" *
          doctest::test_suite("extended")) {
  SKIP_WITHOUT_TRACING
  const Tries tries;
  tries.write("plain", "");
  struct Wrong {
    std::string program;
    std::string error;
  };
  const std::vector<Wrong> all = {
      {"./none", "/none"},
      {"no-such-program", "there is no program `no-such-program`"},
      {"./plain", "/plain is not executable: chmod +x"},
      {"'python3 server.py'", "it ended (exit status 1)\n  output:\n"},
      {"'sleep 1'", "ended (exit status 0)"},
      {"'sleep 1000'", "does not listen on a TCP port"},
      {"'python3 server.py local {data}/log' --set cluster.system.localhost=own",
       "listens only on 127.0.0.1:6379"},
      {"'./server {port}'", "nothing is known as {port}"},
  };
  for (const Wrong& wrong : all) {
    const Tried tried = tries.init(wrong.program, "new");
    CHECK(tried.finished.status == 2);
    CHECK_MESSAGE(has(tried.finished.err, wrong.error), tried.finished.err);
    CHECK(tried.finished.err.starts_with("error: --program: "));
    CHECK(tried.scenario.empty());
  }
}

}  // namespace
}  // namespace rejoin::sim::real::init_program_test
