// Templates for the functions of a model: the requests that they make, and what replies mean.
#include "sim/servers/clients/requests/function_forms.hpp"
#include "model/tree_map.hpp"

#include <string>
#include <vector>

#include "model/text/strings.hpp"
#include "tests/sim/servers/host/rig.hpp"
#include "tests/sim/servers/host/wire_rig.hpp"

namespace rejoin::sim::real::function_forms_test {
namespace {

// From lines such as `cas: REQUEST` and `cas.false-if: 412`.
TreeMap<std::string, RequestSpec> specs_of(const std::string& lines) {
  TreeMap<std::string, RequestSpec> out;
  for (const std::string& line : split_at(lines, "\n")) {
    const std::string name = line.substr(0, line.find(": "));
    RequestSpec& spec = out[name.substr(0, name.find('.'))];
    (name.ends_with(".output")       ? spec.output
     : name.ends_with(".null-if")    ? spec.null_if.emplace_back()
     : name.ends_with(".false-if")   ? spec.false_if.emplace_back()
     : name.ends_with(".refused-if") ? spec.refused_if.emplace_back()
                                     : spec.request) = line.substr(name.size() + 2);
  }
  return out;
}

struct Asked {
  std::string functions;
  std::string model;
  std::string ops;

  [[nodiscard]] std::string outcome(std::string_view bytes, std::size_t piece,
                                    std::string* sent = nullptr) const {
    auto forms = FunctionForms::parse(specs_of(functions), {});
    REQUIRE_MESSAGE(forms.has_value(), (forms ? "" : forms.error()));
    const auto invocations = forms->invocations_of(
        {.id = {}, .kind = OperationKind::transaction, .key = model, .value = ops});
    REQUIRE_FALSE(invocations.empty());
    const Route route{.host = "n", .port = 80};
    if (sent != nullptr)
      *sent =
          std::get<StreamExchange>(invocations.front().form->begin(invocations, {.route = route}))
              .request;
    const Reply reply =
        reply_to_bytes(invocations, route, bytes, StreamState::closed, piece).value_or(Reply{});
    if (reply.redirect) return "to " + reply.redirect->host;
    if (!reply.answer) return "unknown";
    return reply.answer->result == ResultKind::ok
               ? FunctionForms::answer_for(invocations, reply.outputs)
               : "refused";
  }
  // The outputs or the outcome, which must not depend on how the bytes are split.
  std::string operator()(std::string_view bytes) const {
    const std::string whole = outcome(bytes, bytes.size());
    CHECK_MESSAGE(outcome(bytes, 1) == whole, bytes);
    return whole;
  }
  [[nodiscard]] std::string sent() const {
    std::string out;
    (void)outcome("", 1, &out);
    return out;
  }
};

std::string bulk(const std::string& text) {
  return '$' + std::to_string(text.size()) + "\r\n" + text + "\r\n";
}

const std::string kCas = R"([["cas",1,[2,3]]])";
const std::string kRead = R"([["read",1,null]])";
const std::string kAppendAndRead = R"([["append",1,5],["read",1,null]])";
const std::string kLists = "append: redis :1 RPUSH {key} {value}\nread: redis :1 LRANGE {key} 0 -1";

TEST_CASE("placeholders stand for the key, the input and its parts") {
  const std::string cas =
      Asked{
          "cas.false-if: 412\n"
          R"(cas: PUT :80/{key}?v={value} {"if":{old},"to":"{new}"})",
          "cas-register", kCas}
          .sent();
  CHECK(cas.starts_with("PUT /1?v=%5B2%2C3%5D "));
  CHECK(cas.ends_with(R"({"if":2,"to":"3"})"));
  CHECK(Asked{"transfer: redis :1 EVAL 'a \"b\"' {from} {to} {amount}", "bank",
              R"([["transfer",null,{"from":1,"to":2,"amount":3}]])"}
            .sent() ==
        "*5\r\n" + bulk("EVAL") + bulk("a \"b\"") + bulk("1") + bulk("2") + bulk("3"));
  const std::string whole = Asked{"txn: POST :80/{model} {ops}", "list-append", kRead}.sent();
  CHECK(whole.starts_with("POST /list-append "));
  CHECK(whole.ends_with("application/json\r\nContent-Length: 17\r\n\r\n" + kRead));
}

TEST_CASE("integers that come back as text are integers, unless the model has texts") {
  const Asked get{"read: GET :80/{key}", "register", kRead};
  for (const char* const body : {"5", "5\n", "\"5\""}) CHECK(get(http_reply(200, body)) == "[5]");
  CHECK(get(http_reply(200, "05")) == R"(["05"])");
  CHECK(get(http_reply(200, R"({"1":["-2","x"]})")) == R"([{"1":[-2,"x"]}])");
  CHECK(get(http_reply(404)) == "[null]");
  CHECK(get(http_reply(200, R"({"error":"no leader"})")) == "refused");
  CHECK(get(http_reply(500, "5")) == "refused");
  CHECK(Asked{"read: GET :80/{key}", "kv", kRead}(http_reply(200, "5")) == R"(["5"])");
  CHECK(Asked{kLists, "list-append", kRead}("*1\r\n" + bulk("5")) == "[[5]]");
  CHECK(Asked{"read: redis :1 MGET {key}\nread.output: /0/a~1b", "register",
              kRead}("*1\r\n" + bulk(R"({"a/b":"5"})")) == "[5]");
}

TEST_CASE("an output that is not found is an input error, and not lost data") {
  Asked get{"read: GET :80/{key}\nread.output: /v", "register", kRead};
  CHECK(get(http_reply(200, R"({"v":null})")) == "[null]");
  CHECK_THROWS_WITH(get(http_reply(200, "{}")), doctest::Contains("add `null-if: /v = null`"));
  get.functions += "\nread.null-if: /v = null";
  CHECK(get(http_reply(200, "{}")) == "[null]");
  CHECK(get(http_reply(200, R"({"v":"1"})")) == "[1]");
  for (const char* const body : {"<p>", R"({"v":)", ""})
    CHECK(get(http_reply(200, body)) == "refused");
}

TEST_CASE("a cas reports a mismatch only for the replies that the scenario names") {
  const std::string put = "cas: PUT :80/{key} {value}\ncas.false-if: ";
  const Asked status{put + "412", "cas-register", kCas};
  CHECK(status(http_reply(200, "done")) == "[null]");
  CHECK(status(http_reply(412)) == "[false]");
  CHECK(status(http_reply(200, "false")) == "[false]");
  CHECK(status(http_reply(400)) == "refused");
  CHECK(status(http_reply(503)) == "unknown");
  const Asked content{put + "/succeeded = null", "cas-register", kCas};
  CHECK(content(http_reply(200, R"({"succeeded":true})")) == "[null]");
  CHECK(content(http_reply(200, "{}")) == "[false]");
  for (const int other : {202, 500}) CHECK(content(http_reply(other, "{}")) == "unknown");
  const Asked omitted{put + "/succeeded = false", "cas-register", kCas};
  CHECK(omitted(http_reply(200, R"({"succeeded":false})")) == "[false]");
  CHECK_THROWS_WITH(omitted(http_reply(200, "{}")), doctest::Contains("`/succeeded = null`"));
  const Asked script{"cas: redis :1 FCALL f 1 {key} {value}\ncas.false-if: reply = 0",
                     "cas-register", kCas};
  CHECK(script(":1\r\n") == "[null]");
  CHECK(script(":0\r\n") == "[false]");
  for (const char* const reply : {"$-1\r\n", "-OOM x\r\n", ":1"}) CHECK(script(reply) == "unknown");
}

TEST_CASE("a change that returns something has the reply as its output") {
  const std::string dequeue = R"([["dequeue",null,null]])";
  const Asked pop{"dequeue: redis :1 LPOP q", "queue", dequeue};
  CHECK(pop(bulk("7")) == "[7]");
  CHECK(pop(bulk("\xfe")) != pop(bulk("\xff")));
  CHECK(pop("$-1\r\n") == "[null]");
  CHECK(pop("-READONLY x\r\n") == "refused");
  CHECK(pop("$1\r\n") == "unknown");
  const Asked post{"dequeue: POST :80/pop\ndequeue.null-if: reply = empty", "queue", dequeue};
  CHECK(post(http_reply(200, "7")) == "[7]");
  for (const std::string& none : {http_reply(204), http_reply(200, "empty")})
    CHECK(post(none) == "[null]");
  CHECK(post(http_reply(500)) == "unknown");
  CHECK_THROWS_WITH((Asked{"commit: POST :80/", "kafka", R"([["commit",null,{"9":1}]])"}("")),
                    doctest::Contains("has no {value}"));
  CHECK(Asked{"send: POST :80/{key} {value}", "kafka",
              R"([["send","9",1]])"}(http_reply(200, "4")) == "[4]");
  CHECK(Asked{kLists, "list-append", R"([["append",1,5]])"}(":3\r\n") == "[null]");
  CHECK(Asked{"increment: redis :1 INCRBY c {value}", "counter",
              R"([["increment",null,-1]])"}(":-1\r\n") == "[null]");
}

TEST_CASE("a transaction in Redis is refused only if Redis has discarded it") {
  const Asked txn{kLists, "list-append", kAppendAndRead};
  CHECK(txn.sent() == "*1\r\n" + bulk("MULTI") + "*3\r\n" + bulk("RPUSH") + bulk("1") + bulk("5") +
                          "*4\r\n" + bulk("LRANGE") + bulk("1") + bulk("0") + bulk("-1") +
                          "*1\r\n" + bulk("EXEC"));
  const std::string queued = "+OK\r\n+QUEUED\r\n+QUEUED\r\n";
  const std::string done = queued + "*2\r\n:2\r\n*2\r\n" + bulk("4") + bulk("5");
  CHECK(txn(done) == "[null,[4,5]]");
  for (std::size_t size = 0; size < done.size(); ++size) {
    CHECK(txn(done.substr(0, size)) == "unknown");
  }
  CHECK(txn("+OK\r\n-READONLY x\r\n+QUEUED\r\n-EXECABORT x\r\n") == "refused");
  CHECK(txn(queued + "*-1\r\n") == "refused");
  CHECK(txn(queued + "-CROSSSLOT x\r\n") == "refused");
  CHECK(txn("+OK\r\n-MOVED 1 a:1\r\n-MOVED 1 a:1\r\n-EXECABORT x\r\n") == "to a");
  CHECK(txn(queued + "*2\r\n:1\r\n-WRONGTYPE x\r\n") == "unknown");
  CHECK(txn(queued + "*2\r\n-MOVED 1 a:1\r\n*0\r\n") == "unknown");
  CHECK(txn(queued + "-ERR timeout\r\n") == "unknown");
  CHECK(txn("-NOPERM multi\r\n:1\r\n*0\r\n-EXECABORT x\r\n") == "unknown");
}

TEST_CASE("one request can carry a whole transaction") {
  const Asked txn{"txn: POST :80/ {ops}\ntxn.output: /out\ntxn.refused-if: /aborted = true",
                  "list-append", kAppendAndRead};
  CHECK(txn(http_reply(200, R"({"out":[null,["5"]]})")) == "[null,[5]]");
  CHECK(txn(http_reply(200, R"({"aborted":true})")) == "refused");
  CHECK(txn(http_reply(500, R"({"aborted":true})")) == "unknown");
  CHECK(Asked{"txn: POST :80/ {ops}", "list-append", kRead}(http_reply(404)) == "refused");
}

TEST_CASE("templates that cannot serve a model are rejected before the run") {
  const ScenarioFolder folder("functions");
  const auto problem = [&folder](const std::string& model, const std::string& system) {
    const auto schedule =
        folder.schedule("{ program: sleep 1000, " + system + " }",
                        "timeline: [{ workload: { model: " + model + ", operations: 1 } }]");
    if (!schedule) return schedule.error();
    const auto complaints = complaints_about(*schedule);
    return complaints.empty() ? "" : complaints.front().what;
  };
  const std::string plain = R"(read: "GET :80/{key}", write: "PUT :80/{key} {value}")";
  const auto cas = [&plain](const std::string& fields) {
    return plain + ", functions: { cas: { " + fields + " } }";
  };
  const std::string put = R"(request: "PUT :80/{key}/{old} {new}")";
  CHECK(problem("cas-register", cas(put + ", false-if: [404, 412]")).empty());
  CHECK(problem("list-append", R"(functions: { txn: "POST :80/ {ops}" })").empty());
  CHECK(problem("list-append", "client: cat").empty());
  const std::vector<std::vector<std::string>> cases = {
      {"cas-register", plain, "needs a request for `cas` under"},
      {"cas-register", cas(put), "needs `false-if`"},
      {"cas-register", cas(R"(request: "PUT :80/{key} {new}")"), "neither {old} nor {value}"},
      {"cas-register", cas(R"(request: "PUT :80/ {value}")"), "has no {key}"},
      {"cas-register", cas(R"(request: "PUT :80/{key} {to}")"), "has {to}, but"},
      {"cas-register", cas(put + ", false-if: no"), "has the condition `no`"},
      {"cas-register", cas(put + ", false-if: 412, null-if: 409"), "cannot have `null-if`"},
      {"cas-register", cas(put + ", false-if: 412, refused-if: [409, 412]"), "two meanings"},
      {"set", R"(functions: { add: { request: "PUT :80/ {value}", false-if: 409 } })",
       "cannot have `false-if`"},
      {"cas-register", cas(put + ", output: a"), "has the output `a`"},
      {"cas-register", cas(put + ", true-if: 200"), "unknown key `true-if`"},
      {"cas-register", cas("false-if: 412"), "needs `request` or `run`"},
      {"cas-register", cas("request: redis :1 X, false-if: 412"), "for other replies, write"},
      {"cas-register", cas("request: redis :1 EVAL 'a b"), "single quotes"},
      {"list-append", plain + R"(, functions: { append: "POST :80/{key} {value}" })",
       "has transactions"},
      {"list-append", "functions: { txn: POST :80/ }", "has no {ops}"},
      {"list-append", "functions: { apend: POST :80/ }", "did you mean `append`?"},
      {"list-append", "functions: POST :80/", "takes a map"}};
  for (const auto& each : cases) {
    const std::string found = problem(each[0], each[1]);
    CHECK_MESSAGE(found.find(each[2]) != std::string::npos, each[1], ": ", found);
  }
}

}  // namespace
}  // namespace rejoin::sim::real::function_forms_test
