#include "sim/init/requests/reply_rules.hpp"

#include <doctest/doctest.h>

#include "model/listing.hpp"
#include "model/text/strings.hpp"

namespace rejoin::app::derived_rules_test {
namespace {

using Kind = RequestProtocol;

RawReply reply(const std::string& status, const std::string& body, const std::string& errors = "") {
  return {.node = {}, .name = {}, .key = "key-1", .status = status, .body = body, .errors = errors};
}

TEST_CASE("the place of the value is the one that the replies for two keys have in common") {
  struct Case {
    Kind kind;
    std::string first;   // for key-1, whose value is a/1
    std::string second;  // for key-2, whose value is b/2
    std::string place;
  };
  const std::vector<Case> all = {
      {Kind::http, "a/1\n", "b/2\n", " "},
      {Kind::http, R"("a/1")", R"("b/2")", " json"},
      {Kind::http, "612f31", "622f32", " hex"},
      {Kind::http, R"({"key-1":"a/1"})", R"({"key-2":"b/2"})", "/{key} "},
      {Kind::http, R"([{"Value":"YS8x"}])", R"([{"Value":"Yi8y"}])", "/0/Value base64"},
      {Kind::grpc, R"({"kvs":[{"value":"YS8x"}]})", R"({"kvs":[{"value":"Yi8y"}]})",
       "/kvs/0/value "},
      {Kind::http, R"({"last":"a/1","v":"a/1"})", R"({"last":"a/1","v":"b/2"})", "/v "},
      {Kind::http, R"(["a/1","b/2"])", R"(["a/1","b/2"])", "none"},
      {Kind::http, "ok", "ok", "none"},
      {Kind::command, "key-1\na/1\n", "key-2\nb/2\n", R"(^\S+\n(.*)$ )"},
      {Kind::command, "Connected.\nValue: a/1 (v7, 3ms)\n", "Connected.\nValue: b/2 (v12, 1ms)\n",
       R"(^Value: (.*) \(\w+, \w+\)$ )"}};
  for (const auto& [kind, first, second, expected] : all) {
    const std::string status = kind == Kind::command ? "0" : kind == Kind::grpc ? "OK" : "200";
    const auto place = common_place({"key-1", {"a/1"}, {reply("503", ""), reply(status, first)}},
                                    {"key-2", {"b/2"}, {reply(status, second)}}, kind);
    CHECK((place ? place->output + ' ' + place->encoding : "none") == expected);
  }
}

TEST_CASE("a missing key gets a condition only if its reply differs from other errors") {
  struct Case {
    Kind kind;
    std::string output;
    RawReply reply;
    std::string condition;
  };
  const std::vector<Case> all = {
      {Kind::http, "", reply("404", "no"), ""},
      {Kind::http, "", reply("410", ""), "410"},
      {Kind::http, "", reply("500", "Internal Server Error"), ""},
      {Kind::http, "", reply("503", "no leader"), ""},
      {Kind::http, "", reply("500", "Key not found\n"), "reply = Key not found"},
      {Kind::http, "/v", reply("400", R"({"detail":"no such entry: key-1"})"),
       R"(/detail ~ ^no such entry: \S+\s*$)"},
      {Kind::http, "", reply("200", ""), R"(reply ~ \A\z)"},
      {Kind::http, "", reply("200", "(nil)"), R"(reply ~ ^\(nil\)\s*$)"},
      {Kind::http, "/{key}", reply("200", R"({"key-1":""})"), ""},
      {Kind::http, "/v", reply("200", R"({"error":"ENOENT"})"), "/error = ENOENT"},
      {Kind::http, "/v", reply("200", R"({"v":"NOT_FOUND"})"), "/v = NOT_FOUND"},
      {Kind::grpc, "/v", reply("NOT_FOUND", ""), ""},
      {Kind::grpc, "/v", reply("UNKNOWN", R"({"code":2,"message":"key does not exist"})"),
       "/message = key does not exist"},
      {Kind::redis, "", reply("KEYNOTFOUND", "key not found"), "KEYNOTFOUND"},
      {Kind::redis, "", reply("LOADING", "Redis is loading the dataset"), ""},
      {Kind::command, "", reply("0", "\n"), ""},
      {Kind::command, "", reply("3", ""), "3"},
      {Kind::command, "", reply("1", "", "Traceback:\n  get()\nKeyError: 'key-1'\n"),
       R"(stderr ~ ^\s*KeyError: '\S+'\s*$)"},
      {Kind::command, "", reply("1", "", "connection refused"), ""}};
  for (const auto& [kind, output, example, condition] : all)
    CHECK(condition_of_missing({"key-1", {}, {example}}, output, kind) == condition);
}

TEST_CASE("a version may be quoted in the query, in the body or with If-Match") {
  RawReply document = reply("200", R"({"_id":"key-1","size":3,"_rev":"1-9a","v":"a/1"})");
  document.headers = {{"etag", "\"1-9a\""}};
  const auto all = quoting_requests(R"(PUT :1/db/{key} {"v": {value}})",
                                    R"({ request: "GET :1/db/{key}", output: /v })", document);
  std::vector<std::string> forms;
  for (const std::string& each : all) {
    forms.push_back(request_field(each, "request") + request_field(each, "headers") + ' ' +
                    request_field(request_field(each, "before"), "output"));
  }
  CHECK(forms.at(0) == R"(PUT :1/db/{key}?rev={rev} {"v": "{value}"} /_rev)");
  for (const char* const form :
       {R"(PUT :1/db/{key} {"v": "{value}", "_rev": "{rev}"} /_rev)",
        R"(PUT :1/db/{key} {"v": "{value}", "size": {size}} /size)",
        R"(PUT :1/db/{key} {"v": {value}}{ If-Match: "{etag}" } header ETag)"})
    CHECK_MESSAGE(is_any_of(form, forms), join(forms, "\n"));
}

}  // namespace
}  // namespace rejoin::app::derived_rules_test
