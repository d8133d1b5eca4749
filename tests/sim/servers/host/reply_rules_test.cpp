// Every kind of reply in every protocol, and the fields by which a request says what one means.
#include <fstream>
#include <string>
#include <vector>

#include "sim/history/json.hpp"
#include "sim/servers/clients/requests/reported_errors.hpp"
#include "sim/servers/clients/wire/encodings.hpp"
#include "tests/sim/servers/host/rig.hpp"
#include "tests/sim/servers/host/wire_rig.hpp"

namespace rejoin::sim::real::reply_rules_test {
namespace {

const std::string kValue = "client-1/17";
const Route kRoute{.host = "n", .port = 80};
const FormOptions kKeys{.s3 = S3Settings{"id", "secret"}};

// The connection is closed after the bytes.
std::string outcome(const RequestSpec& spec, Intent intent, std::string_view bytes,
                    const FormOptions& options = kKeys) {
  const auto form = parsed_form(spec, options);
  return outcome_of(reply_to_bytes({plain_invocation(*form, intent, "k/1")}, kRoute, bytes,
                                   StreamState::closed, 5));
}

std::string outcome(const RequestSpec& spec, Intent intent, const CommandResult& result) {
  const auto form = parsed_form(spec);
  ValueEncoding seen{};
  return outcome_of(
      reply_for(std::vector{plain_invocation(*form, intent, "k/1")}, response_of(result), seen));
}

std::string request_of(const Invocation& invocation) {
  return std::get<StreamExchange>(
             invocation.form->begin(std::vector{invocation}, {.route = kRoute}))
      .request;
}

std::string s3_error(int status, const std::string& code) {
  return http_reply(status, "<?xml version=\"1.0\"?>\n<Error><Code>" + code + "</Code></Error>");
}

RequestSpec reading(std::string output) {
  return {.request = "GET :80/{key}", .output = std::move(output), .before = {}};
}

const wire::ProtoTypes& kv_types() {
  static const auto types = [] {
    const ScenarioFolder folder("proto");
    std::ofstream(folder.path() + "/kv.proto") << R"(syntax = "proto3"; package kv;
      service Store { rpc Call(Request) returns (Reply); }
      message Request { bytes key = 1; string text = 2; int64 number = 3; map<string, bytes> tags = 4; }
      message Reply { bytes value = 1; repeated Request old_items = 2; string error = 3; })";
    return wire::ProtoTypes::from_files({folder.path() + "/kv.proto"}).value();
  }();
  return *types;
}

GrpcExchange grpc_exchange(const Invocation& invocation) {
  return std::get<GrpcExchange>(
      invocation.form->begin(std::vector{invocation}, {.route = kRoute, .types = &kv_types()}));
}

std::string outcome(RequestSpec spec, Intent intent, const wire::GrpcResult& result) {
  spec.request = R"(grpc :80 kv.Store/Call {"key": {key}})";
  const auto form = parsed_form(spec);
  const Invocation invocation = plain_invocation(*form, intent, "k");
  ValueEncoding seen{};
  return outcome_of(
      reply_for(std::vector{invocation}, grpc_exchange(invocation).conclude(result), seen));
}

wire::GrpcResult grpc_status(std::string_view name, std::string message = {}) {
  return {.status = wire::grpc_status_named(name).value(), .message = std::move(message)};
}

// A field of bytes, a string or a message.
std::string field(char number, const std::string& content) {
  return std::string{static_cast<char>(number << 3 | 2), static_cast<char>(content.size())} +
         content;
}

TEST_CASE("each reply over a stream has the outcome that its protocol specifies") {
  struct Row {
    std::string reply;
    std::string read;
    std::string write;
  };
  const std::string whole = http_reply(200, kValue);
  const std::vector<Row> http = {
      {whole, '=' + kValue, "ok"},
      {http_reply(403), "refused", "refused"},  // RFC 9110, 15.5.4
      {http_reply(412), "refused", "refused"},  // 13.1.1: the method is not performed
      {http_reply(409), "refused", "unknown"},  // CouchDB may have written some copies
      {http_reply(500), "refused", "unknown"},
      {http_reply(504), "refused", "unknown"},
      {"", "refused", "unknown"},
      {whole.substr(0, whole.size() - 1), "refused", "unknown"},
      {"\x15\x03\x01 garbage\r\n\r\n", "refused", "unknown"}};
  const auto with = [](std::vector<Row> rows, const std::vector<Row>& more) {
    rows.insert(rows.end(), more.begin(), more.end());
    return rows;
  };
  const std::vector<std::tuple<std::string, std::string, std::vector<Row>>> protocols = {
      {"GET :80/{key}", "PUT :80/{key} {value}",
       with(http, {{http_reply(404), "absent", "refused"}})},
      {"s3 :80 GET b/{key}", "s3 :80 PUT b/{key}",
       with(http, {{s3_error(404, "NoSuchKey"), "absent", "refused"},
                   {s3_error(404, "NoSuchBucket"), "refused", "refused"},
                   {http_reply(404, "no route"), "refused", "refused"},
                   {s3_error(403, "SignatureDoesNotMatch"), "refused", "refused"},
                   {s3_error(409, "ConditionalRequestConflict"), "refused", "unknown"},
                   {s3_error(503, "SlowDown"), "refused", "unknown"}})},
      {"redis :80 GET {key}",
       "redis :80 SET {key} {value} GET",
       {{"$11\r\n" + kValue + "\r\n", '=' + kValue, "ok"},
        {"$-1\r\n", "absent", "ok"},
        {"-READONLY replica\r\n", "refused", "refused"},
        {"-ERR timeout\r\n", "refused", "unknown"},
        {"", "refused", "unknown"},
        {"$11\r\nclient", "refused", "unknown"},
        {"garbage\r\n", "refused", "unknown"}}}};
  for (const auto& [read, write, rows] : protocols) {
    for (const Row& row : rows) {
      CHECK_MESSAGE(outcome(spec_of_request(read), Intent::read, row.reply) == row.read, read,
                    row.reply);
      CHECK_MESSAGE(outcome(spec_of_request(write), Intent::write, row.reply) == row.write, write,
                    row.reply);
    }
  }
  CHECK(outcome(spec_of_request("s3 :80 PUT b/{key}"), Intent::write,
                s3_error(200, "InternalError")) == "unknown");
}

TEST_CASE("each gRPC status and ending has the outcome that gRPC specifies") {
  using Kind = wire::GrpcResult::Kind;
  const RequestSpec plain{.before = {}};
  const auto check = [&](const wire::GrpcResult& result, const std::string& read,
                         const std::string& write) {
    CHECK_MESSAGE(outcome(plain, Intent::read, result) == read, result.status);
    CHECK_MESSAGE(outcome(plain, Intent::write, result) == write, result.status);
  };
  check(grpc_status("OK", field(1, kValue)), '=' + kValue, "ok");
  check(grpc_status("OK"), "absent", "ok");
  check(grpc_status("OK", field(3, "no leader")), "refused", "unknown");
  check(grpc_status("OK", "\x0a\x7f"), "refused", "unknown");
  check(grpc_status("NOT_FOUND"), "absent", "refused");
  for (const char* const name :
       {"INVALID_ARGUMENT", "ALREADY_EXISTS", "PERMISSION_DENIED", "FAILED_PRECONDITION",
        "OUT_OF_RANGE", "UNIMPLEMENTED", "UNAUTHENTICATED"})
    check(grpc_status(name), "refused", "refused");
  for (const char* const name : {"CANCELLED", "UNKNOWN", "DEADLINE_EXCEEDED", "RESOURCE_EXHAUSTED",
                                 "ABORTED", "INTERNAL", "UNAVAILABLE", "DATA_LOSS"})
    check(grpc_status(name), "refused", "unknown");
  check({.status = 99}, "refused", "unknown");
  check({.kind = Kind::unprocessed}, "refused", "refused");
  check({.kind = Kind::interrupted}, "refused", "unknown");
  check({.kind = Kind::malformed}, "refused", "unknown");

  const RequestSpec own{
      .refused_if = {"ABORTED", "/message ~ ^not leader"}, .unknown_if = {"9"}, .before = {}};
  CHECK(outcome(own, Intent::write, grpc_status("OK")) == "ok");
  CHECK(outcome(own, Intent::write, grpc_status("ABORTED")) == "refused");
  CHECK(outcome(own, Intent::write, grpc_status("FAILED_PRECONDITION")) == "unknown");
  CHECK(outcome(own, Intent::write, wire::GrpcResult{.status = 14, .detail = "not leader"}) ==
        "refused");
}

TEST_CASE("gRPC converts placeholders and outputs by the types of their fields") {
  const auto message = [](const std::string& json, ValueEncoding encoding = {}) {
    const auto form = parsed_form(
        {.request = "grpc :80 kv.Store/Call " + json, .encoding = encoding, .before = {}});
    return grpc_exchange(plain_invocation(*form, Intent::write, "7")).call.message;
  };
  CHECK(message(R"({"key": "a/{key}", "text": {value}, "number": {key}})") ==
        field(1, "a/7") + field(2, kValue) + "\x18\x07");
  CHECK(message(R"({"tags": {"{key}": {value}}})") == field(4, field(1, "7") + field(2, kValue)));
  CHECK(message(R"({"key": "YQ=="})") == field(1, "a"));
  CHECK(message(R"({"key": {key:base64}})") == field(1, "7"));
  CHECK(message(R"({"key": {value}})", ValueEncoding::base64) == field(1, kValue));
  CHECK_THROWS_WITH(message(R"({"kee": {key}})"), doctest::Contains("key"));

  const wire::GrpcResult found = grpc_status("OK", field(2, field(1, kValue)));
  for (const ValueEncoding encoding : {ValueEncoding::automatic, ValueEncoding::base64}) {
    const RequestSpec spec{.output = "/oldItems/0/key", .encoding = encoding, .before = {}};
    CHECK(outcome(spec, Intent::read, found) == '=' + kValue);
    CHECK(outcome(spec, Intent::read, grpc_status("OK")) == "absent");
  }
  CHECK_THROWS_WITH(outcome({.output = "/values", .before = {}}, Intent::read, found),
                    doctest::Contains("old_items"));
}

TEST_CASE("only the exit status 0 of a command is certain") {
  const RequestSpec plain{.command = "./kv {key}", .before = {}};
  const RequestSpec own{.command = "./kv {key}",
                        .output = "^Value: (.*)",
                        .null_if = {"2", "stderr ~ no such"},
                        .refused_if = {"3..4"},
                        .before = {}};
  struct Row {
    CommandResult result;
    std::string read, write, own_read;
  };
  for (const Row& row : std::vector<Row>{
           {{.status = 0, .output = kValue}, '=' + kValue, "ok", "refused"},
           {{.status = 0, .output = "hi\nValue: a\nbye"}, "=hi\nValue: a\nbye", "ok", "=a"},
           {{.status = 0}, "absent", "ok", "absent"},
           {{.status = 0, .errors = "no leader"}, "refused", "ok", "refused"},
           {{.status = 1, .errors = "no such key"}, "refused", "unknown", "absent"},
           {{.status = 2}, "refused", "unknown", "absent"},
           {{.status = 1, .output = "Value: a"}, "refused", "unknown", "refused"},
           {{.failure = "signal 9", .output = "Value: a"}, "refused", "unknown", "refused"}}) {
    CAPTURE(row.result.output + row.result.errors);
    CHECK(outcome(plain, Intent::read, row.result) == row.read);
    CHECK(outcome(plain, Intent::write, row.result) == row.write);
    CHECK(outcome(own, Intent::read, row.result) == row.own_read);
  }
  const RequestSpec write{
      .command = "./kv {key}", .output = "^OK$", .refused_if = {"3"}, .before = {}};
  CHECK(outcome(write, Intent::write, CommandResult{.status = 0, .output = "OK"}) == "ok");
  CHECK(outcome(write, Intent::write, CommandResult{.status = 0, .output = "(error) NOT OK"}) ==
        "unknown");
  CHECK(outcome(write, Intent::write, CommandResult{.status = 3}) == "refused");
}

TEST_CASE("no prefix of a JSON reply counts as missing") {
  const std::string whole = R"({"result": {"k/1": "client-1/17"}})";
  FormOptions lenient;
  lenient.not_found.numbers.set(200);
  RequestSpec spec = reading("/result/{key}");
  spec.null_if = {"/result = null"};
  CHECK(outcome(spec, Intent::read, http_reply(200, whole)) == '=' + kValue);
  for (std::size_t size = 0; size < whole.size(); ++size) {
    const std::string reply = http_reply(200, whole.substr(0, size));
    CHECK_MESSAGE(outcome(spec, Intent::read, reply) == "refused", size);
    CHECK_MESSAGE(outcome(spec, Intent::read, reply, lenient) == (size == 0 ? "absent" : "refused"),
                  size);
  }
}

TEST_CASE("an error within a 200 is neither a missing key nor an acknowledgement") {
  const auto read = [](const std::string& body, const char* output = "/result") {
    return outcome(reading(output), Intent::read, http_reply(200, body));
  };
  const auto write = [](const std::string& body) {
    return outcome(spec_of_request("PUT :80/{key} {value}"), Intent::write, http_reply(200, body));
  };
  for (const char* const body :
       {R"({"error": {"code": 7}})", R"({"result": null, "errors": ["busy"]})",
        R"({"result": "", "err": "leader not found"})"}) {
    CHECK_MESSAGE(read(body) == "refused", body);
    CHECK_MESSAGE(read(body, "") == "refused", body);
    CHECK_MESSAGE(write(body) == "unknown", body);
  }
  CHECK(read(R"({"results": [{"error": "busy"}]})", "/results/0/values/0") == "refused");
  CHECK(read(R"({"error": "Key 'k/1' was not found"})") == "absent");
  CHECK(read(R"({"result": "", "error": null})") == "absent");
  CHECK(read(R"({"result": "a", "result": "b", "errors": ["node-2 is down"]})") == "=b");
  CHECK(write(R"({"success": false})") == "unknown");
  CHECK(read(R"({"success": false})") == "mismatch");
  for (const char* const body : {R"({"error": "no lea)", R"( {"error": {"message": null}})",
                                 R"("client-1/)", R"({"ok": false, "message": "no leader"})"}) {
    CHECK_MESSAGE(read(body) == "refused", body);
    CHECK_MESSAGE(read(body, "") == "refused", body);
    CHECK_MESSAGE(write(body) == "unknown", body);
  }
  FormOptions lenient;
  lenient.not_found.numbers.set(200);
  CHECK(outcome(reading("/v"), Intent::read, http_reply(200, R"({"error": "no leader"})"),
                lenient) == "refused");
  for (const char* const body :
       {R"({"ok": true, "errors": ["node-2 is down"]})", R"({"errors": []})", "{'ok': True}"})
    CHECK_MESSAGE(write(body) == "ok", body);
  for (const char* const text : {"not_found", "(nil)", "no such key: k", "key does not exist"})
    CHECK_MESSAGE(says_missing(text, "k"), text);
  for (const char* const text : {"", "shard not found", "database not found", "missing quorum"})
    CHECK_MESSAGE(!says_missing(text, "k"), text);
}

TEST_CASE("the most specific condition counts, and an error matches only those that name it") {
  RequestSpec spec = reading("/v");
  spec.null_if = {"/error = not_found", "/v = null", "header X-State ~ ^gone$"};
  spec.refused_if = {"409", "/ok = false", "/code = 7"};
  spec.unknown_if = {"/error != null"};
  const auto check = [&spec](int status, const std::string& body, const std::string& read,
                             const std::string& write) {
    CHECK_MESSAGE(outcome(spec, Intent::read, http_reply(status, body)) == read, status, body);
    RequestSpec change = spec;
    change.output.clear();
    change.null_if.clear();
    CHECK_MESSAGE(outcome(change, Intent::write, http_reply(status, body)) == write, status, body);
  };
  check(200, R"({"error": "not_found"})", "absent", "unknown");
  check(500, R"({"error": "not_found"})", "absent", "unknown");
  check(404, R"({"error": "no_database"})", "refused", "unknown");
  check(200, R"({"error": "timeout"})", "refused", "unknown");
  check(200, "{}", "absent", "ok");
  check(500, "{}", "refused", "unknown");
  check(409, R"({"error": "conflict"})", "refused", "refused");
  check(200, R"({"ok": false})", "refused", "refused");
  check(503, R"({"ok": false})", "refused", "unknown");
  check(503, R"({"code": 7})", "refused", "refused");
  check(200, R"({"ok": fal)", "refused", "unknown");
  check(200, "", "refused", "ok");
  check(200, "OK", "refused", "ok");
  check(200, "<p>", "refused", "unknown");
  CHECK(outcome({.request = "GET :80/", .null_if = {"/error = gone"}, .before = {}}, Intent::read,
                http_reply(200, kValue)) == '=' + kValue);
  CHECK(outcome(spec, Intent::read, http_reply(410, "", "x-state: gone\r\n")) == "absent");
}

TEST_CASE("a write with an output is acknowledged only by a reply that has it") {
  for (const char* const output : {"reply", "/ok"}) {
    const RequestSpec spec{.request = "PUT :80/", .output = output, .before = {}};
    const auto body = [output](const std::string& part) {
      return output[0] == '/' ? "{\"ok\":" + part + '}' : part;
    };
    CHECK(outcome(spec, Intent::write, http_reply(200, body("true"))) == "ok");
    CHECK(outcome(spec, Intent::write, http_reply(204)) == "unknown");
    for (const char* const part : {"false", "0", "null", ""})
      CHECK_MESSAGE(outcome(spec, Intent::write, http_reply(200, body(part))) == "unknown", part);
  }
  CHECK(outcome({.request = "redis :1 SETNX k v", .output = "reply", .before = {}}, Intent::write,
                ":0\r\n") == "refused");
}

TEST_CASE("a value is decoded as the request says, or as the first value shows") {
  const std::string base64 = wire::to_base64(kValue);
  CHECK(outcome(reading("/v"), Intent::read, http_reply(200, R"({"v":")" + base64 + "\"}")) ==
        '=' + kValue);
  CHECK(outcome(reading(""), Intent::read, http_reply(200, '"' + kValue + '"')) == '=' + kValue);
  CHECK(outcome(reading("<v>(.*)</v>"), Intent::read, http_reply(200, "<v>a</v>")) == "=a");
  CHECK(outcome(reading("header X-V"), Intent::read, http_reply(200, "", "x-v: a\r\n")) == "=a");
  CHECK(outcome(reading("V: (.*)"), Intent::read, http_reply(200, "V: a\r\nW: b")) == "=a");
  RequestSpec spec = reading("");
  spec.encoding = ValueEncoding::plain;
  CHECK(outcome(spec, Intent::read, http_reply(200, base64)) == '=' + base64);
  spec.encoding = ValueEncoding::hex;
  CHECK(outcome(spec, Intent::read, http_reply(200, "6162")) == "=ab");
  CHECK_THROWS_WITH(outcome(spec, Intent::read, http_reply(200, kValue)),
                    doctest::Contains("`encoding`"));

  // A replica that stores its copy without decoding it has a bug, whichever value comes first.
  const auto form = parsed_form(reading(""));
  for (const auto& [first, second] : {std::pair(base64, kValue), std::pair(kValue, base64)}) {
    ValueEncoding seen{};
    const auto read = [&](const std::string& body) {
      const Response response{
          .meaning = Meaning::success, .is_complete = true, .content = history::Datum::text(body)};
      return outcome_of(
          reply_for(std::vector{plain_invocation(*form, Intent::read, "k")}, response, seen));
    };
    CHECK(read(first) == '=' + kValue);
    CHECK(read(second) != '=' + kValue);
  }
}

TEST_CASE("a request has its own headers and encodings, and common headers reach an empty one") {
  const FormOptions options{.headers =
                                *parse_headers("Content-Type: application/json\nA: 1\nB: 1")};
  const auto leave = parsed_form(
      {.request = "POST :80/leave/{node}", .headers = {{"a", "2"}, {"B", "none"}}, .before = {}},
      options);
  CHECK(request_of(plain_invocation(*leave, Intent::probe, "")) ==
        "POST /leave/node-1 HTTP/1.1\r\nHost: n:80\r\nConnection: close\r\nAccept-Encoding: "
        "identity\r\n"
        "Content-Type: application/json\r\na: 2\r\nContent-Length: 0\r\n\r\n");
  const auto put = parsed_form({.request = R"(POST :80/ {"k":{key:hex},"v":{value}})",
                                .encoding = ValueEncoding::base64,
                                .before = {}});
  CHECK(request_of(plain_invocation(*put, Intent::write, "k"))
            .ends_with(R"({"k":"6b","v":"Y2xpZW50LTEvMTc="})"));
}

TEST_CASE("a token is quoted as it came, and is left out if the key is missing") {
  const auto sent = [](const std::string& text, const history::Datum& token,
                       const std::optional<std::string>& fallback = {}) {
    const auto form = parsed_form({.request = text,
                                   .headers = {{"If-Match", "{rev}"}},
                                   .before = {{.request = "GET :80/{key}",
                                               .before = {},
                                               .token = "rev",
                                               .token_default = fallback}}});
    const std::string bytes =
        request_of(form->with_token(plain_invocation(*form, Intent::write, "k"), token));
    const std::size_t header = bytes.find("If-Match: ");
    return bytes.substr(4, bytes.find(" HTTP") - 4) + ' ' +
           bytes.substr(bytes.find("\r\n\r\n") + 4) +
           (header == bytes.npos ? ""
                                 : bytes.substr(header + 9, bytes.find('\r', header) - header - 9));
  };
  using history::Datum;
  CHECK(sent("PUT :80/?r={rev} x", Datum::text("W/\"a %\"")) ==
        "/?r=W%2F%22a%20%25%22 x W/\"a %\"");
  CHECK(sent(R"(PUT :80/ {"c":{rev}})", *history::parse_json(R"({"n1":2})")) ==
        R"(/ {"c":{"n1":2}} {"n1":2})");
  CHECK(sent(R"(PUT :80/ {"c":{rev}})", {}, "0") == R"(/ {"c":0} 0)");
  for (const auto& [text, rest] : std::vector<std::pair<std::string, std::string>>{
           {"/k?rev={rev} x", "/k x"},
           {"/k?rev={rev}&w=2 x", "/k?w=2 x"},
           {"/k?w=2&rev={rev}", "/k?w=2 "},
           {R"(/ {"_rev": "{rev}", "v": 1})", R"(/ { "v": 1})"},
           {R"(/ {"v": 1, "r": {rev}})", R"(/ {"v": 1})"},
           {"/k/r{rev} x", "/k/r x"}})
    CHECK(sent("PUT :80" + text, {}) == rest);
}

TEST_CASE("a field that cannot apply to a request is an input error") {
  const ScenarioFolder folder("requests");
  const std::string get = R"(read: "GET :80/{key}")";
  const auto read = [](const std::string& fields) {
    return R"(read: { request: "GET :80/{key}", )" + fields + " }";
  };
  const auto write = [](const std::string& fields) {
    return R"(write: { request: "PUT :80/{key} {value}", )" + fields + " }";
  };
  for (const auto& [system, message] : std::vector<std::pair<std::string, std::string>>{
           {read("output: result"), "has the output `result`"},
           {read("output: '/{kee}'"), "has {kee}"},
           {read("output: '(a'"), "regular expression"},
           {read("null-if: KEYNOTFOUND"), "statuses from 200"},
           {read("null-if: 'stderr ~ a'"), "has the condition"},
           {read("null-if: '/a == 1'"), "has the condition"},
           {read("false-if: 404"), "cannot have `false-if`"},
           {read("null-if: 4xx, refused-if: 409"), "two meanings"},
           {read("headers: { Content-Length: 1 }"), "cannot set Content-Length"},
           {write("null-if: 404"), "cannot have `null-if`"},
           {write("before: { request: 'GET :80/{key}', as: rev }"), "has no {rev}"},
           {write("headers: { A: '{token}' }, before: 'GET :80/{kee}'"), "has {kee}"},
           {"read: { request: 'redis :1 GET {key}', headers: { A: b } }", "Redis has none"},
           {"read: { run: \"sh -c 'cat {key}'\" }", "script of a shell"},
           {"read: { run: \"bash -o pipefail -ec -- 'cat {key}'\" }", "script of a shell"},
           {"read: { run: 'sh get.sh -c {key}' }", "accepted"},
           {"read: 'GET :80/{key}?{env:A}'", "dotenv"},
           {"read: { run: './absent {key}' }", "there is no"},
           {"read: { run: 'cat {kee}' }", "has no {key}"},
           {"read: 's3 :80 GET b/{key}'", "needs the keys"},
           {"read: 'grpc :80 Get {key}'", "needs a service"},
           {"read: 'grpc :80 a.B/Get {key}'", "not a JSON object"},
           {"read: { request: 'grpc :80 a.B/Get {\"k\": {key}}', null-if: 404 }", "gRPC statuses"},
           {"ready: { request: ':80', refused-if: 500 }", "`ready` is a port"},
           {get + ", not-found: KEYNOTFOUND", "statuses from 200"},
           {get + ", proto: kv.proto", "is for gRPC"},
           {get + ", s3: { access-key: a, secret-key: b }", "is for S3"},
           {get + ", tls: { ca: absent.pem }", "`absent.pem` is missing"},
           {read("tls: false") + ", tls: { verify: false }", "applies to none"}}) {
    const auto schedule =
        folder.schedule("{ program: sleep 1000, " + system + " }", "timeline: [{ wait: true }]");
    const std::string found = schedule ? "accepted" : schedule.error();
    CHECK_MESSAGE(found.find(message) != std::string::npos, system, ": ", found);
  }
}

TEST_CASE("a Redis request of several commands succeeds only if all of them do") {
  const RequestSpec waits = spec_of_request("redis :80 SET {key} {value} ; WAIT 2 100");
  CHECK(outcome(waits, Intent::write, "+OK\r\n:2\r\n") == "ok");
  CHECK(outcome(waits, Intent::write, "+OK\r\n:1\r\n") == "unknown");
  CHECK(outcome(waits, Intent::write, "+OK\r\n-ERR unknown command\r\n") == "unknown");
  CHECK(outcome(waits, Intent::write, "+OK\r\n") == "unknown");
  CHECK(outcome(waits, Intent::write, "-READONLY no\r\n-ERR replica\r\n") == "refused");
  CHECK(outcome(waits, Intent::write, "-MOVED 1 m:81\r\n:0\r\n") == "to m:81");
  const RequestSpec syncs = spec_of_request("redis :80 SET {key} {value} ; WAITAOF 1 1 100");
  CHECK(outcome(syncs, Intent::write, "+OK\r\n*2\r\n:1\r\n:1\r\n") == "ok");
  CHECK(outcome(syncs, Intent::write, "+OK\r\n*2\r\n:1\r\n:0\r\n") == "unknown");
  const RequestSpec selects = spec_of_request("redis :80 SELECT 1 ; GET {key}");
  CHECK(outcome(selects, Intent::read, "+OK\r\n$-1\r\n") == "absent");
  CHECK(outcome(selects, Intent::read, "-ERR no such database\r\n$-1\r\n") == "refused");
  const auto quoted = parsed_form(spec_of_request("redis :80 GET ';'"));
  CHECK(request_of(plain_invocation(*quoted, Intent::read, "k")) ==
        "*2\r\n$3\r\nGET\r\n$1\r\n;\r\n");
}

TEST_CASE("ASKING directly precedes the main one of several Redis commands") {
  const auto form = parsed_form(spec_of_request("redis :80 READONLY ; GET {key}"));
  const std::vector reads = {plain_invocation(*form, Intent::read, "k")};
  const Route asked{.host = "n", .port = 80, .asking = true};
  CHECK(std::get<StreamExchange>(form->begin(reads, {.route = asked})).request ==
        "*1\r\n$8\r\nREADONLY\r\n*1\r\n$6\r\nASKING\r\n*2\r\n$3\r\nGET\r\n$1\r\nk\r\n");
  CHECK(outcome_of(reply_to_bytes(reads, asked, "+OK\r\n+OK\r\n$-1\r\n", StreamState::open, 3)) ==
        "absent");
}

TEST_CASE("a request is rejected if it has the syntax of a shell or of a list of commands") {
  const SystemOptions system;
  const auto is_valid = [&system](const RequestSpec& spec) {
    return RequestForm::parse("test", spec, {.system = &system}).has_value();
  };
  for (const char* const each :
       {"echo {value}|./put", "./put >/dev/null", "./put 2>&1", "./put <x", "./a && ./b"})
    CHECK_MESSAGE(!is_valid({.command = each, .before = {}}), each);
  for (const char* const each : {"./put '|' \\>", "./put x>1", "./put {peers|{address}:80|;}"})
    CHECK_MESSAGE(is_valid({.command = each, .before = {}}), each);
  CHECK_FALSE(is_valid(spec_of_request("redis :80 READONLY; GET {key}")));
}

TEST_CASE("a sibling without a value hides no other") {
  const auto form = parsed_form(reading("/values/*"));
  const auto reply =
      reply_to_bytes({plain_invocation(*form, Intent::read, "k")}, kRoute,
                     http_reply(200, R"({"values": [null, "client-1/1", "", "client-1/2"]})"),
                     StreamState::closed, 99);
  CHECK(outcome_of(reply) == "=client-1/1");
  CHECK(reply.value_or(Reply()).siblings == std::vector<Value>{"client-1/2"});
}

TEST_CASE("a simple string of Redis may be as long as any value") {
  const std::string value = kValue + std::string(100'000, '.');
  const auto form = parsed_form(spec_of_request("redis :80 GET {key}"));
  CHECK(outcome_of(reply_to_bytes({plain_invocation(*form, Intent::read, "k")}, kRoute,
                                  '+' + value + "\r\n", StreamState::open, 4'096)) == '=' + value);
}

TEST_CASE("a command that prints an error and exits with 0 has not acknowledged its write") {
  RequestSpec spec{.command = "./put {key} {value}", .before = {}};
  const auto printing = [&spec](const char* output, const char* errors) {
    return outcome(spec, Intent::write,
                   CommandResult{.status = 0, .output = output, .errors = errors});
  };
  CHECK(printing("", "Error: the key exists") == "unknown");
  CHECK(printing("---\n- error: not the leader", "") == "unknown");
  CHECK(printing("(error) READONLY", "") == "unknown");
  CHECK(printing("0 errors", "Warning: a password on the command line") == "ok");
  spec.output = "Done";
  CHECK(printing("Done", "error: the first node is down, trying the next") == "ok");
}

}  // namespace
}  // namespace rejoin::sim::real::reply_rules_test
