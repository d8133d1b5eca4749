// The HTTP and Redis clients against servers that run as guests.
#include <string>
#include <vector>

#include "model/algo.hpp"
#include "sim/run/verdict/verdict.hpp"
#include "tests/sim/servers/host/rig.hpp"

namespace rejoin::sim::real::clients_test {
namespace {

// A store on the ports 80 and 81. The test supplies `def answer(port, method, path, text)`.
constexpr const char* kServer = R"(
import _socket, select, time
me, data = _socket.gethostname(), {}
def reply(status, body="", header=""):
    return "HTTP/1.1 %d X\r\n%sContent-Length: %d\r\n\r\n%s" % (status, header, len(body), body)
def store(method, path, text, shape="%s"):
    if method == "GET":
        return reply(200, shape % data[path]) if path in data else reply(404)
    data[path] = text.split("\r\n\r\n")[1]
    return reply(200)
def serve():
    global client
    ports = {_socket.socket(): port for port in (80, 81)}
    for server, port in ports.items():
        server.bind(("", port))
        server.listen()
    while True:
        for server in select.select(list(ports), [], [])[0]:
            client = _socket.socket(fileno=server._accept()[0])
            text = client.recv(9999).decode()
            client.sendall(answer(ports[server], *text.split()[:2], text).encode())
            client.close()
)";

const std::string kHttp = R"(read: "GET :80/{key}", write: "PUT :80/{key} {value}")";
const std::string kWriteThenRead =
    "timeline: [{ at: 2s, write: { key: a, via: node-1 } }, { read: { key: a, via: node-1 } }]\n"
    "check: [linearizable]";

RunRecord run_server(const std::string& answer, const std::string& system = kHttp,
                     const std::string& more = kWriteThenRead, int nodes = 1) {
  const ScenarioFolder folder("clients");
  folder.write("server.py",
               kServer + ("def answer(port, method, path, text):\n" + answer) + "\nserve()\n");
  RunRecord record =
      folder.run("{ program: /usr/bin/python3 -S server.py, " + system + " }", more, nodes);
  CHECK((input_error_of(record) != nullptr || failure_of(record).empty()));
  return record;
}

using Results = std::vector<ResultKind>;
Results results(const RunRecord& record) {
  Results out;
  for (const Operation& each : record.history) out.push_back(each.result);
  return out;
}
const Results kStored = {ResultKind::ok, ResultKind::value};
const Results kRefused = {ResultKind::unavailable, ResultKind::unavailable};

bool logged(const RunRecord& record, const std::string& part) {
  return algo::any_of(record.log,
                      [&](const auto& line) { return line.text.find(part) != std::string::npos; });
}

TEST_CASE("a client follows redirects to another node, port and path, over the network") {
  SKIP_WITHOUT_TRACING
  const std::string answer = R"(
    if me == "node-1": return reply(307, header="Location: http://10.0.0.2:81/old%s\r\n" % path)
    if path.startswith("/old/"): return reply(308, header="Location: ../new%s\r\n" % path[4:])
    return store(method, path, text) if (port, path) == (81, "/new/a") else reply(400))";
  const RunRecord record = run_server(answer, kHttp, kWriteThenRead, 2);
  CHECK(results(record) == kStored);
  CHECK(record.history.back().served_by == NodeId(2));

  const RunRecord cut = run_server(answer, kHttp, R"(timeline:
  - { at: 1s, partition: [[node-1, client-1], [node-2]] }
  - { at: 2s, write: { key: a, via: node-1 }, client: client-1 }
  - { read: { key: a, via: node-1, direct: true }, client: client-1 })",
                                   2);
  CHECK(results(cut) == Results{ResultKind::none, ResultKind::unavailable});
  CHECK(logged(cut, "a direct read was redirected to node-2"));
}

TEST_CASE("a redirect that loops or leaves the cluster is a refusal") {
  SKIP_WITHOUT_TRACING
  const auto to = [](const std::string& host, int nodes) {
    return run_server(
        R"(    return reply(307, header="Location: http://%s/\r\n" % ()" + host + "))", kHttp,
        kWriteThenRead, nodes);
  };
  for (const RunRecord& record : {to("me", 1), to("'node-2' if me == 'node-1' else 'node-1'", 2)}) {
    CHECK(results(record) == kRefused);
    CHECK(logged(record, "too many redirects"));
  }
  const RunRecord outside = to("'node-9'", 1);
  CHECK(results(outside) == kRefused);
  CHECK(logged(outside, "node-9, which is not a node of the cluster"));
}

TEST_CASE("a Redis client follows MOVED and ASK") {
  SKIP_WITHOUT_TRACING
  const RunRecord record = run_server(
      R"(
    words = text.split("\r\n")
    if me == "node-1": return "-MOVED 1 10.0.0.2:80\r\n"
    if me == "node-2": return "-ASK 1 node-3:81\r\n"
    if words[2] != "ASKING" or port != 81: return "-MOVED 1 10.0.0.2:80\r\n"
    if words[5] == "SET": data[words[7]] = words[9]
    return "+OK\r\n" + ("+OK" if words[5] == "SET" else "+" + data[words[7]]) + "\r\n")",
      R"(read: "redis :80 GET {key}", write: "redis :80 SET {key} {value}")", kWriteThenRead, 3);
  CHECK(results(record) == kStored);
}

TEST_CASE("headers and statuses of a scenario reach requests and the ready probe") {
  SKIP_WITHOUT_TRACING
  const std::string answer = R"(
    if "\r\nX-Token: a b\r\nAccept: */*\r\n" not in text: return reply(401)
    if path == "/": return reply(302, header="Location: /ready\r\n")
    return reply(200 if path == "/ready" else 410 if method == "GET" else 503))";
  const RunRecord record =
      run_server(answer, kHttp + R"(, ready: "GET :80/", headers: { X-Token: a b, Accept: "*/*" },
                 not-found: 410, definitely-failed: [default, 503])");
  CHECK(results(record) == Results{ResultKind::unavailable, ResultKind::not_found});
}

TEST_CASE("a write that took effect despite an error status is not blamed on the server") {
  SKIP_WITHOUT_TRACING
  const RunRecord record = run_server(R"(
    stored = store(method, path, text)
    return stored if method == "GET" else reply(408))");
  CHECK(results(record) == Results{ResultKind::none, ResultKind::value});
  CHECK(record.violations.empty());
  CHECK(logged(record, "the outcome of a write is unknown: HTTP/1.1 408 X"));

  // The first try takes effect, and the second one is refused.
  const RunRecord retried = run_server(R"(
    if method == "GET": return store(method, path, text)
    if path in data: return reply(400)
    store(method, path, text)
    return reply(500))",
                                       kHttp + ", retries: true");
  CHECK(results(retried) == Results{ResultKind::none, ResultKind::value});
}

TEST_CASE("a crash in the middle of a body without a length returns no value") {
  SKIP_WITHOUT_TRACING
  const RunRecord record = run_server(R"(
    client.sendall(b"HTTP/1.0 200 OK\r\n\r\nclient-1")
    time.sleep(9))",
                                      kHttp, R"(timeline:
  - { at: 2s, read: a, background: true }
  - { at: 2500ms, crash: { target: node-1, of: process } }
  - { at: 5s, write: a })");
  REQUIRE(record.history.size() == 2);
  CHECK(record.history.front().result != ResultKind::value);
}

TEST_CASE("a value pointer that never matches is an input error, and not lost data") {
  SKIP_WITHOUT_TRACING
  const std::string answer = R"(
    if method == "GET" and path not in data: return reply(200, "{}")
    if path == "/lost": return reply(200)
    return store(method, path, text, '{"v":"%s"}'))";
  const RunRecord wrong = run_server(answer, kHttp + ", value: /value");
  REQUIRE(wrong.violations.size() == 1);
  REQUIRE(input_error_of(wrong) != nullptr);
  CHECK(input_error_of(wrong)->says.ends_with("The value is at `/v`"));

  const std::string loses = "{ write: lost }, { read: lost }]\ncheck: [linearizable]";
  // Another read shows that the pointer is right, the scenario says what `{}` means, or a fault may
  // have lost the key.
  for (const RunRecord& record :
       {run_server(answer, kHttp + ", value: /v",
                   "timeline: [{ at: 2s, read: a }, { write: a }, { read: a }, " + loses),
        run_server(answer, kHttp + ", value: /v",
                   "timeline: [{ at: 2s, write: a }, { restart: node-1 }, { after: 5s, read: a }]\n"
                   "check: [linearizable]"),
        run_server(answer, kHttp + ", value: /v, not-found: 200",
                   "timeline: [{ at: 2s, wait: true }, " + loses)}) {
    CHECK(record.reason.says == "violated linearizable");
  }
}

TEST_CASE("a dollar sign before the key of every request gets a note") {
  SKIP_WITHOUT_TRACING
  const std::string answer = "    return store(method, path, text)";
  const std::string write = R"(write: "PUT :80/${key} {value}", )";
  const std::string note = "`${key}` in `write` sends a `$`: the placeholder is `{key}`";
  const RunRecord both = run_server(answer, write + R"(read: "GET :80/${key}")");
  CHECK(both.verdict == Verdict::pass);
  CHECK(algo::count(both.warnings(), note, &Diagnosis::says) == 1);
}

TEST_CASE("a client program learns that a read is direct") {
  SKIP_WITHOUT_TRACING
  const ScenarioFolder folder("direct");
  Written written;
  (void)folder.run(
      "{ program: sleep 1000, client: \"sh -c 'cat >&2'\" }",
      "timeline: [{ at: 1s, read: a }, { read: { key: a, via: node-1, direct: true } }, "
      "{ write: a }]",
      1, &written);
  written.lines.resize(2);
  CHECK(written.lines ==
        std::vector<std::string>{R"({"id":1,"op":"read","key":"a"})",
                                 R"({"id":2,"op":"read","key":"a","direct":true})"});
}

TEST_CASE("HTTP templates serve a model, and a cas that does not compare is found") {
  SKIP_WITHOUT_TRACING
  const auto verdict = [](const std::string& differs) {
    return run_server(R"(
    path, _, old = path.partition("?")
    if old and )" + differs +
                          R"(: return reply(412)
    return store(method, path, text))",
                      kHttp + R"(, functions: { cas: { request: "PUT :80/{key}?{old} {new}",
                                                       false-if: 412 } })",
                      "timeline: [{ at: 2s, workload: { model: cas-register, operations: 40 } }]\n"
                      "check: [linearizable]");
  };
  CHECK(verdict("data.get(path) != old").verdict == Verdict::pass);
  CHECK(verdict("path not in data").reason.says == "violated linearizable");
}

TEST_CASE("a client program serves transactions, and its wrong answers are reported") {
  SKIP_WITHOUT_TRACING
  const ScenarioFolder folder("transactions");
  const auto answering = [&folder](const std::string& members) {
    folder.write("ask.sed", R"(s/"op":"txn","model":"echo","ops":\[\["echo",null,\(.*\)]]/)" +
                                members + "/\n");
    return folder.run("{ program: sleep 1000, client: sed -u -f ask.sed }",
                      "timeline: [{ at: 1s, workload: { model: echo, operations: 3 } }]\n"
                      "check: [echoes-match]");
  };
  CHECK(answering(R"("result":"ok","outputs":[\1])").verdict == Verdict::pass);
  CHECK(answering(R"("result":"ok")").reason.says == "violated echoes-match");
  const RunRecord huge = answering(R"("result":"ok","outputs":[18446744073709551617])");
  CHECK(huge.history.at(0).others.at(0) == "[18446744073709551617]");
  CHECK(results(answering(R"("result":"refused")")) == Results(3, ResultKind::unavailable));
  for (const char* const wrong : {R"("result":"ok","outputs":[])", R"("result":"ok","output":[\1])",
                                  R"("result":"not-found")"}) {
    CHECK(failure_of(answering(wrong)).find("an array of 1 output") != std::string::npos);
  }
}

TEST_CASE("wrong client settings are rejected before the run") {
  const ScenarioFolder folder("settings-of-clients");
  const auto says = [&folder](const std::string& more, std::string_view what) {
    const auto schedule = folder.schedule("{ program: sleep 1000, " + more + " }", kWriteThenRead);
    REQUIRE_FALSE(schedule.has_value());
    CHECK_MESSAGE(schedule.error().find(what) != std::string::npos, schedule.error());
  };
  says(kHttp + ", value: node/value", "expected a JSON pointer");
  says(kHttp + ", not-found: [404, gone]", "`not-found` has `gone`");
  says(kHttp + ", headers: Accept", "`headers` has `Accept`");
  says(kHttp + ", headers: { A: {key} }", "must be one line of text");
  says(kHttp + ", ready: \":99999999999\"", "`ready` is a port");
  says(R"(read: "redis :1 GET {key}", not-found: 410)", "`not-found` is for HTTP");
}

}  // namespace
}  // namespace rejoin::sim::real::clients_test
