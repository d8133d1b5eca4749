// Requests of clients as a scenario writes them, and what servers answer.
#include <doctest/doctest.h>

#include <string>
#include <utility>
#include <vector>

#include "tests/sim/servers/host/wire_rig.hpp"

namespace rejoin::sim::real::request_forms_test {
namespace {

constexpr const char* kGet = "GET :80/{key}";
constexpr const char* kPut = "PUT :80/{key} {value}";
constexpr const char* kRedisGet = "redis :6379 GET {key}";
constexpr const char* kRedisSet = "redis :6379 SET {key} {value}";

std::string sent(const std::string& text, const std::string& key = "key 1",
                 const FormOptions& options = {}, bool asking = false) {
  const auto form = parsed_form(spec_of_request(text), options);
  const std::vector invocations = {plain_invocation(*form, Intent::write, key)};
  const Sending sending{.route = {.host = "n", .port = form->port(), .asking = asking}};
  return std::get<StreamExchange>(form->begin(invocations, sending)).request;
}

Statuses statuses(std::string_view text, std::string_view defaults = {}) {
  return Statuses::parse(text, Protocol::http, defaults).value();
}

struct Asked {
  std::string form;
  Intent intent = Intent::read;
  FormOptions options{};
  Route route{.host = "n", .port = 80};
  std::string output{};

  [[nodiscard]] std::optional<Reply> reply(std::string_view bytes, StreamState end,
                                           std::size_t piece) const {
    const auto parsed = parsed_form({.request = form, .output = output, .before = {}}, options);
    return reply_to_bytes({plain_invocation(*parsed, intent, "k")}, route, bytes, end, piece);
  }
  // The outcome, which must not depend on how the bytes are split.
  std::string operator()(std::string_view bytes, StreamState end = StreamState::open) const {
    const std::string whole = outcome_of(reply(bytes, end, bytes.size()));
    for (const std::size_t piece : {1U, 2U, 3U, 7U}) {
      CHECK_MESSAGE(outcome_of(reply(bytes, end, piece)) == whole, bytes);
    }
    return whole;
  }
};

std::string moved(int status, const std::string& location) {
  return http_reply(status, "", "Location: " + location + "\r\n");
}

TEST_CASE("a form becomes a request of HTTP") {
  CHECK(sent("GET :8080/kv/{key}?v={value}") ==
        "GET /kv/key%201?v=client-1%2F17 HTTP/1.1\r\nHost: n:8080\r\nConnection: "
        "close\r\nAccept-Encoding: identity\r\n\r\n");
  CHECK(sent("POST :80/set {\"k\":\"{key}\"}") ==
        "POST /set HTTP/1.1\r\nHost: n:80\r\nConnection: close\r\nAccept-Encoding: identity\r\n"
        "Content-Type: application/json\r\nContent-Length: 13\r\n\r\n{\"k\":\"key 1\"}");
}

TEST_CASE("a body gets a fitting Content-Type, and placeholders are escaped for it") {
  struct Case {
    std::string body;
    std::string type;
    std::string filled;
  };
  const std::vector<Case> cases = {
      {"{key} {value}", "text/plain; charset=utf-8", R"(a"&< {value} client-1/17)"},
      {R"({"\"":"{key}"})", "application/json", R"({"\"":"a\"&< {value}"})"},
      {"[{key}, {value}]", "application/json", R"(["a\"&< {value}", "client-1/17"])"},
      {"{\n\"v\": {value}\n}\n", "application/json", "{\n\"v\": \"client-1/17\"\n}"},
      {"k={key}&v={value}", "application/x-www-form-urlencoded",
       "k=a%22%26%3C%20%7Bvalue%7D&v=client-1/17"},
      {"<k>{key}</k>", "application/xml", "<k>a&#34;&#38;&#60; {value}</k>"}};
  for (const Case& each : cases) {
    CHECK(sent("PUT :80/ " + each.body, "a\"&< {value}") ==
          "PUT / HTTP/1.1\r\nHost: n:80\r\nConnection: close\r\nAccept-Encoding: "
          "identity\r\nContent-Type: " +
              each.type + "\r\nContent-Length: " + std::to_string(each.filled.size()) + "\r\n\r\n" +
              each.filled);
  }
}

TEST_CASE("headers are sent, and a key cannot break out of one") {
  const FormOptions options{
      .headers = *parse_headers("host: h\nX-Key:  {key} \ncontent-type: a/b+json; c=d")};
  CHECK(sent("PUT :80/ {value}", "a\r\nb: c", options) ==
        "PUT / HTTP/1.1\r\nConnection: close\r\nAccept-Encoding: identity\r\nhost: h\r\nX-Key: "
        "a%0D%0Ab:%20c\r\n"
        "content-type: a/b+json; c=d\r\nContent-Length: 13\r\n\r\n\"client-1/17\"");
  CHECK(parsed_form(spec_of_request("GET :80/"), options)->placeholders() ==
        std::vector<std::string>{"key"});
  for (const char* const text : {"A", ": b", "A b: c", "A: b\rC: d", "Content-Length: 1"}) {
    CHECK_MESSAGE(!parse_headers(text), text);
  }
}

TEST_CASE("a form becomes a command of Redis") {
  CHECK(sent(kRedisSet, "{value}") == "*3\r\n$3\r\nSET\r\n$7\r\n{value}\r\n$11\r\nclient-1/17\r\n");
  CHECK(sent("redis :1 X {{key}} {\"k\":\"{key}\"}", "\"") ==
        "*3\r\n$1\r\nX\r\n$3\r\n{\"}\r\n$10\r\n{\"k\":\"\\\"\"}\r\n");
}

TEST_CASE("what is no form is refused with an example") {
  for (const std::string_view text : {"", "GET", "GET 8080/x", "GET :0/x", "get :80/x", "GET :80x",
                                      "redis :6379", "redis GET {key}", "GET :99999/x", "GET /"}) {
    CAPTURE(text);
    const auto parsed = RequestForm::parse("read", spec_of_request(std::string(text)), {});
    REQUIRE_FALSE(parsed.has_value());
    CHECK(parsed.error().find("`redis :6379 GET {key}`") != std::string::npos);
  }
}

TEST_CASE("HTTP responses are framed as RFC 9112 specifies") {
  const Asked get{kGet};
  const std::string ok = "HTTP/1.1 200 OK\r\n";
  const std::string chunked = ok + "Transfer-Encoding:Chunked\r\n\r\n";
  CHECK(get(http_reply(200, "hello\n")) == "=hello");
  CHECK(get(chunked + "3;a=b\r\nhel\r\n2\r\nlo\r\n0\r\nContent-Encoding: x\r\n\r\n") == "=hello");
  CHECK(get(chunked + "0\r\n\r\n") == "=");
  CHECK(get("HTTP/1.0 200 OK\r\n\r\nhello") == "waits");
  CHECK(get("HTTP/1.0 200 OK\r\n\r\nhello", StreamState::closed) == "=hello");
  CHECK(get("HTTP/1.1 200\r\nContent-Length: 1\r\n\r\nx") == "=x");
  CHECK(get(ok + "X-Content-Length: 1\r\nContent-Length:\t2\r\n\r\nxy") == "=xy");
  CHECK(get("HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\n" +
            http_reply(200, "x")) == "=x");
  CHECK(get(http_reply(200, "x", "Content-Encoding: gzip\r\n")) == "refused");
  // These have no body, so the client does not wait for the server to close.
  CHECK(Asked{kPut, Intent::write}("HTTP/1.1 204 No Content\r\n\r\n") == "ok");
  CHECK(Asked{"HEAD :80/", Intent::probe}(ok + "Content-Length: 9\r\n\r\n") == "ok");
}

TEST_CASE("LF alone ends a line of an HTTP header, and stays as it is in the body") {
  const Asked get{kGet};
  CHECK(get("HTTP/1.1 200 OK\nContent-Length: 4\n\na\n\nb") == "=a\n\nb");
  CHECK(get("HTTP/1.1 200\nA: b\r\nContent-Length: 2\n\r\n\nx") == "=\nx");
  CHECK(get("HTTP/1.1 100 Continue\n\nHTTP/1.1 200 OK\n\na\nb", StreamState::closed) == "=a\nb");
  CHECK(get("HTTP/1.1 200 OK\nTransfer-Encoding: chunked\n\n2\r\n\nx\r\n0\r\n\r\n") == "=\nx");
}

TEST_CASE("a truncated or malformed HTTP response is neither a value nor an acknowledgement") {
  const Asked get{kGet};
  const Asked put{kPut, Intent::write};
  const std::string ok = "HTTP/1.1 200 OK\r\n";
  const std::string chunked = ok + "Transfer-Encoding: chunked\r\n\r\n";
  for (const std::string& whole :
       {http_reply(200, "hello"), chunked + "2\r\nhe\r\n3\r\nllo\r\n0\r\n\r\n",
        chunked + "0\r\n\r\n", "HTTP/1.1 100 Continue\r\n\r\n" + http_reply(200)}) {
    for (std::size_t size = 0; size < whole.size(); ++size) {
      const std::string part = whole.substr(0, size);
      CAPTURE(part);
      CHECK(get(part) == "waits");
      CHECK(get(part, StreamState::closed) == "refused");
      CHECK(put(part, StreamState::closed) == "unknown");
    }
  }
  CHECK(get(ok + "\r\nhel", StreamState::reset) == "refused");
  for (const std::string& wrong :
       {chunked + "2\r\nhe\r\nzz\r\n", chunked + "2\r\nhello\r\n0\r\n\r\n",
        ok + "Content-Length: x\r\n\r\n", http_reply(200, "xy", "Content-Length: 1\r\n"),
        std::string("ICY/1.1 200 OK\r\n\r\n"), http_reply(101), http_reply(999)}) {
    CAPTURE(wrong);
    CHECK(get(wrong, StreamState::closed) == "refused");
    CHECK(put(wrong, StreamState::closed) == "unknown");
  }
}

TEST_CASE("by default a write has definitely failed only if its status guarantees it") {
  const Asked put{kPut, Intent::write};
  for (const int status : {200, 201, 204}) CHECK(put(http_reply(status)) == "ok");
  for (const int status : {400, 401, 403, 404, 405, 412, 413, 501, 505}) {
    CHECK_MESSAGE(put(http_reply(status)) == "refused", status);
  }
  for (const int status : {304, 406, 408, 409, 429, 499, 500, 502, 503, 504}) {
    CHECK_MESSAGE(put(http_reply(status)) == "unknown", status);
  }
  const Asked get{kGet};
  for (const int status : {204, 404}) CHECK(get(http_reply(status)) == "absent");
  for (const int status : {202, 400, 503}) CHECK(get(http_reply(status, "x")) == "refused");
}

TEST_CASE("a scenario can say what statuses mean") {
  const FormOptions options{.acknowledged = statuses("200..201, 303"),
                            .not_found = statuses("200 410"),
                            .failed = statuses("default,201\n5xx", kFailedStatuses)};
  const Asked put{kPut, Intent::write, options};
  CHECK(put(moved(303, "/a")) == "ok");
  CHECK(put(http_reply(202)) == "unknown");
  for (const int status : {201, 400, 500, 599}) CHECK(put(http_reply(status)) == "refused");
  const Asked get{kGet, Intent::read, options};
  CHECK(get(http_reply(410)) == "absent");
  CHECK(get(http_reply(404)) == "refused");
  CHECK(get(http_reply(200)) == "absent");
  CHECK(get(http_reply(200, "x")) == "=x");
  for (const char* const text : {"4", "100", "600", "6xx", "404x", "405..404", "400..", "-404"}) {
    CHECK_MESSAGE(!Statuses::parse(text, Protocol::http), text);
  }
}

TEST_CASE("a Location is resolved as in RFC 3986, 5.4") {
  const Asked get{kGet, Intent::read, {}, {.host = "a", .port = 81, .target = "/b/c/d;p?q"}};
  const std::vector<std::pair<std::string, std::string>> cases = {
      {"g", "a:81/b/c/g"},
      {"g/", "a:81/b/c/g/"},
      {"/g", "a:81/g"},
      {"//g", "g:80/"},
      {"?y", "a:81/b/c/d;p?y"},
      {"#s", "a:81/b/c/d;p?q"},
      {"g?y/../x#s", "a:81/b/c/g?y/../x"},
      {".", "a:81/b/c/"},
      {"..", "a:81/b/"},
      {"../../../g", "a:81/g"},
      {"HTTP://u:p@Node-2:8080/k 1%2F", "node-2:8080/k%201%2F"},
      {"http://[fd00::2]?x", "fd00::2:80/?x"},
      {"http://[fd00::2]:1/", "fd00::2:1/"}};
  for (const auto& [location, to] : cases) CHECK(get(moved(307, location)) == "to " + to);
  for (const char* const location : {"", "https://a/", "http://", "http://a:x/", "g:h"}) {
    CHECK_MESSAGE(get(moved(307, location)) == "refused", location);
  }
}

TEST_CASE("a write is repeated only after a redirect that says it was not made") {
  const Asked put{kPut, Intent::write};
  Asked post{"POST :80/{key} {value}", Intent::write};
  for (const int status : {301, 307, 308}) CHECK(post(moved(status, "/x")) == "to n:80/x");
  CHECK(put(moved(302, "/x")) == "to n:80/x");
  CHECK(put(moved(303, "/x")) == "unknown");
  CHECK(post(moved(302, "/x")) == "unknown");
  CHECK(Asked{kGet}(moved(303, "/x")) == "to n:80/x");
  post.options.failed.numbers.set(302);
  CHECK(post(moved(302, "/x")) == "to n:80/x");
}

TEST_CASE("the value in a JSON answer is found by its place") {
  Asked get{.form = kGet, .output = "/kvs/0/value"};
  CHECK(get(http_reply(200, R"({"kvs":[{"value":"x"}]})")) == "=x");
  CHECK(get(http_reply(200, R"({"kvs":[{"value":null}]})")) == "absent");
  for (const char* const body : {R"({"kvs":[]})", R"({"kvs":[{"value":{}}]})"}) {
    CHECK(get(http_reply(200, body)) == "mismatch");
  }
  const auto mismatch = [&get](const std::string& body) {
    return get.reply(http_reply(200, body), StreamState::open, 1'000'000)->mismatch;
  };
  CHECK(mismatch(R"({"a/b":["x","client-1/17"]})").says.ends_with("The value is at `/a~1b/1`"));
  CHECK_THROWS_WITH(mismatch("client-1/17"), doctest::Contains("drop `output`"));
  CHECK(mismatch(std::string(900, '[') + std::string(900, ']')).says.size() < 300);
  CHECK_THROWS_WITH(mismatch(std::string(100'000, '[') + std::string(100'000, ']')),
                    doctest::Contains("nested more than"));
  get.options.not_found.numbers.set(200);
  CHECK(get(http_reply(200, R"({"kvs":[]})")) == "absent");
}

TEST_CASE("answers of Redis") {
  const Asked get{kRedisGet};
  const Asked set{kRedisSet, Intent::write};
  for (const char* const reply : {"$2\r\nhi\r\n", "+hi\r\n", "*1\r\n$2\r\nhi\r\n"}) {
    CHECK(get(reply) == "=hi");
  }
  for (const char* const reply : {"$-1\r\n", "*-1\r\n", "*0\r\n", "*1\r\n$-1\r\n"}) {
    CHECK(get(reply) == "absent");
  }
  CHECK(get("$5\r\nhel") == "waits");
  CHECK(get("*1000\r\n:1\r\n") == "waits");
  CHECK(get("*9223372036854775807\r\n:1\r\n") == "refused");
  CHECK(get(":1\r\n") == "refused");
  CHECK(set("+OK\r\n") == "ok");
  for (const char* const reply : {"", "+OK", "$5\r\nhel", "$1\r\nhel\r\n", "$x\r\n", "$-2\r\n",
                                  "$9223372036854775807\r\n", "HTTP/1.1 400 Bad Request\r\n"}) {
    CAPTURE(reply);
    CHECK(get(reply, StreamState::closed) == "refused");
    CHECK(set(reply, StreamState::closed) == "unknown");
  }
  const Asked probe{"redis :6379 INFO", Intent::probe};
  CHECK(probe("$1\r\nx\r\n") == "ok");
  CHECK(probe("-LOADING wait\r\n") == "refused");
}

TEST_CASE("only Redis errors that are known to have no effect are definite") {
  const Asked set{kRedisSet, Intent::write};
  for (const std::string error : {"READONLY x", "LOADING x", "OOM x", "NOREPLICAS x", "MISCONF x",
                                  "CLUSTERDOWN x", "TRYAGAIN x", "ERR unknown command 'x'"}) {
    CHECK_MESSAGE(set('-' + error + "\r\n") == "refused", error);
  }
  for (const std::string error : {"ERR timeout", "TIMEOUT x", "IOERR x", "UNBLOCKED x", "OOMX"}) {
    CHECK_MESSAGE(set('-' + error + "\r\n") == "unknown", error);
    CHECK(Asked{kRedisGet}('-' + error + "\r\n") == "refused");
  }
  const Asked script{"redis :6379 FCALL f 1 {key} {value}", Intent::write};
  CHECK(script("-WRONGTYPE x\r\n") == "unknown");
  CHECK(script("-LOADING x\r\n") == "refused");
}

TEST_CASE("a Redis reply that says not written is no acknowledgement") {
  struct Case {
    std::string command;
    std::string reply;
    std::string outcome;
  };
  const std::vector<Case> cases = {
      {"SET k v NX", "$-1", "refused"},     {"SET k v xx", "$-1", "refused"},
      {"SET k v GET", "$-1", "ok"},         {"SET k v GET", "$1\r\nx", "ok"},
      {"SET k v NX GET", "$-1", "ok"},      {"SET k v NX GET", "$1\r\nx", "refused"},
      {"SET k v XX GET", "$-1", "refused"}, {"SET k v XX GET", "$1\r\nx", "ok"},
      {"SETNX k v", ":0", "refused"},       {"SETNX k v", ":1", "ok"},
      {"HSETNX h k v", ":0", "refused"},    {"HSET h k v", ":0", "ok"},
      {"GETSET k v", "$-1", "ok"},          {"DEL k", ":0", "ok"},
      {"FCALL f 1 k v", ":0", "unknown"},   {"FCALL f 1 k v", "$-1", "unknown"},
      {"SET k v", "+QUEUED", "unknown"},    {"LINSERT k AFTER a v", ":-1", "unknown"}};
  for (const Case& each : cases) {
    const Asked write{"redis :1 " + each.command, Intent::write};
    CHECK_MESSAGE(write(each.reply + "\r\n") == each.outcome, each.command);
  }
}

TEST_CASE("MOVED and ASK name the next node, and ASKING precedes the command there") {
  Asked set{kRedisSet, Intent::write};
  CHECK(set("-MOVED 3999 10.0.0.2:6380\r\n") == "to 10.0.0.2:6380");
  CHECK(set("-MOVED 3999 :6380\r\n") == "to n:6380");
  CHECK(set("-ASK 3999 fd00::2:6380\r\n") == "ask fd00::2:6380");
  CHECK(set("-MOVED 3999 10.0.0.2:0\r\n") == "refused");
  set.route.asking = true;
  CHECK(sent(kRedisGet, "k", {}, true) == "*1\r\n$6\r\nASKING\r\n*2\r\n$3\r\nGET\r\n$1\r\nk\r\n");
  CHECK(set("+OK\r\n") == "waits");
  CHECK(set("+OK\r\n+OK\r\n") == "ok");
  CHECK(set("+OK\r\n-MOVED 1 a:1\r\n") == "to a:1");
}

}  // namespace
}  // namespace rejoin::sim::real::request_forms_test
