// Requests of clients as a scenario writes them, and what servers answer.
#include <doctest/doctest.h>

#include "sim/hosting/real/request_forms.hpp"

namespace rejoin::sim::real::request_forms_test {
namespace {

SystemRequest asking(OperationKind kind) {
  SystemRequest out;
  out.id = {ClientId(1), 17};
  out.kind = kind;
  out.key = "key 1";
  out.value = "client-1/17";
  return out;
}

RequestForm form(std::string_view text, std::string_view value_at = {}) {
  const auto parsed = RequestForm::parse(text, value_at);
  REQUIRE_MESSAGE(parsed.has_value(), text);
  return *parsed;
}

ResultKind result(const RequestForm::Answer& answer) {
  REQUIRE(answer.is_whole);
  REQUIRE(answer.answer.has_value());
  return answer.answer->result;
}

TEST_CASE("a form becomes a request of HTTP") {
  const RequestForm read = form("GET :8080/kv/{key}?v={value}");
  CHECK(read.port() == 8080);
  CHECK(read.bytes_for(asking(OperationKind::read), "node-1") ==
        "GET /kv/key%201?v=client-1%2F17 HTTP/1.1\r\nHost: node-1:8080\r\n"
        "Connection: close\r\n\r\n");
  CHECK(form("POST :80/set {\"k\":\"{key}\"}").bytes_for(asking(OperationKind::write), "n") ==
        "POST /set HTTP/1.1\r\nHost: n:80\r\nConnection: close\r\n"
        "Content-Type: application/json\r\nContent-Length: 13\r\n\r\n{\"k\":\"key 1\"}");
}

TEST_CASE("a form becomes a command of Redis") {
  CHECK(form("redis :6379 SET {key} {value}").bytes_for(asking(OperationKind::write), "") ==
        "*3\r\n$3\r\nSET\r\n$5\r\nkey 1\r\n$11\r\nclient-1/17\r\n");
}

TEST_CASE("what is no form is refused with an example") {
  for (const std::string_view text : {"", "GET", "GET 8080/x", "GET :0/x", "get :80/x", "GET :80x",
                                      "redis :6379", "redis GET {key}", "GET :99999/x"}) {
    CAPTURE(text);
    const auto parsed = RequestForm::parse(text, {});
    REQUIRE_FALSE(parsed.has_value());
    CHECK(parsed.error().find("`GET :8080/kv/{key}`") != std::string::npos);
  }
}

TEST_CASE("an answer of HTTP is read when all of it has come") {
  const RequestForm read = form("GET :8080/{key}");
  const auto of = [&read](std::string_view text, bool ended = false) {
    return read.read(OperationKind::read, text, ended);
  };
  CHECK_FALSE(of("HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nhel").is_whole);
  const auto whole = of("HTTP/1.1 200 OK\r\nContent-Length: 6\r\n\r\nhello\n");
  CHECK(result(whole) == ResultKind::value);
  CHECK(whole.answer->value == "hello");
  const auto chunked =
      of("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nhel\r\n2\r\nlo\r\n0\r\n\r\n");
  CHECK(chunked.answer->value == "hello");
  CHECK_FALSE(of("HTTP/1.0 200 OK\r\n\r\nhel").is_whole);
  CHECK(of("HTTP/1.0 200 OK\r\n\r\nhello", true).answer->value == "hello");
  CHECK(result(of("HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\n\r\n")) == ResultKind::not_found);
  // "Not now" is no lost write.
  CHECK(result(of("HTTP/1.1 503 Busy\r\nContent-Length: 0\r\n\r\n")) == ResultKind::unavailable);
  CHECK(result(of("HTTP/1.1 2", true)) == ResultKind::unavailable);
}

TEST_CASE("of a write that broke off nobody knows whether it took effect") {
  const RequestForm write = form("PUT :8080/{key} {value}");
  const auto of = [&write](std::string_view text, bool ended) {
    return write.read(OperationKind::write, text, ended);
  };
  CHECK(result(of("HTTP/1.1 201 Created\r\nContent-Length: 0\r\n\r\n", false)) == ResultKind::ok);
  CHECK(result(of("HTTP/1.1 409 Conflict\r\nContent-Length: 0\r\n\r\n", false)) ==
        ResultKind::unavailable);
  for (const std::string_view text : {"", "HTTP/1.1 500 Oh\r\nContent-Length: 0\r\n\r\n"}) {
    CHECK(of(text, true).is_whole);
    CHECK_FALSE(of(text, true).answer.has_value());
  }
}

TEST_CASE("the value in a JSON answer is found by its place") {
  const RequestForm read = form("GET :8080/{key}", "/kvs/0/value");
  const auto of = [&read](const std::string& body) {
    return *read.read(OperationKind::read,
                      "HTTP/1.1 200 OK\r\nContent-Length: " + std::to_string(body.size()) +
                          "\r\n\r\n" + body,
                      false)
                .answer;
  };
  CHECK(of(R"({"kvs":[{"value":"x"}]})").value == "x");
  CHECK(of(R"({"kvs":[]})").result == ResultKind::not_found);
  CHECK(of(R"({"kvs":[{"value":null}]})").result == ResultKind::not_found);
  CHECK(of("no json").result == ResultKind::not_found);
}

TEST_CASE("answers of Redis") {
  const RequestForm command = form("redis :6379 GET {key}");
  const auto of = [&command](OperationKind kind, std::string_view text) {
    return command.read(kind, text, false);
  };
  CHECK(of(OperationKind::read, "$5\r\nhello\r\n").answer->value == "hello");
  CHECK_FALSE(of(OperationKind::read, "$5\r\nhel").is_whole);
  CHECK(result(of(OperationKind::read, "$-1\r\n")) == ResultKind::not_found);
  CHECK(result(of(OperationKind::write, "+OK\r\n")) == ResultKind::ok);
  CHECK(result(of(OperationKind::write, "-READONLY You can't write\r\n")) ==
        ResultKind::unavailable);
  CHECK(result(of(OperationKind::read, "HTTP/1.1 400 Bad Request\r\n")) == ResultKind::unavailable);
  CHECK_FALSE(of(OperationKind::write, "HTTP/1.1 400 Bad Request\r\n").answer);
}

}  // namespace
}  // namespace rejoin::sim::real::request_forms_test
