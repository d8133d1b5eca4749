// The commands are written like those in the documentation of the stores that the cases name.
#include "sim/init/requests/examples.hpp"

#include <doctest/doctest.h>

#include "model/listing.hpp"
#include "model/text/strings.hpp"

namespace rejoin::app::examples_test {
namespace {

using Texts = std::vector<std::string>;

Examples read(const Texts& commands) {
  const auto examples = read_examples(commands, {}, "localhost");
  REQUIRE_MESSAGE(examples, (examples ? "" : examples.error()));
  return *examples;
}

std::string settings_of(const Texts& commands) {
  return join(read(commands).settings, "\n",
              [](const sim::Override& each) { return each.path + '=' + each.value; });
}

TEST_CASE("the first reading of a write has the key and the value in their places") {
  const std::vector<std::pair<std::string, std::string>> all = {
      {"$ curl -L http://127.0.0.1:12380/my-key -XPUT -d hello", "PUT :12380/{key} {value}"},
      {"curl \\\n  --request PUT \\\n  --data 'hello consul' \\\n  "
       "http://127.0.0.1:8500/v1/kv/foo\n",
       "PUT :8500/v1/kv/{key} {value}"},
      {"curl --request PUT --data @contents http://127.0.0.1:8500/v1/kv/my-key",
       "PUT :8500/v1/kv/{key} {value}"},
      {R"(curl http://127.0.0.1:2379/v2/keys/message -XPUT -d value="Hello" | jq .)",
       "PUT :2379/v2/keys/{key} value={value}"},
      {R"(curl -L http://localhost:2379/v3/kv/put -X POST -d '{"key": "Zm9v", "value": "YmFy"}')",
       R"(POST :2379/v3/kv/put {"key": "{key:base64}", "value": "{value:base64}"})"},
      {R"(curl -XPOST localhost:11000/key -d '{"user1": "batman"}')",
       R"(POST :11000/key {"{key}": "{value}"})"},
      {R"(curl -sX PUT localhost:5984/albums/6e12 -d "{\"title\":\"There is Nothing\",\"year\":1999}")",
       R"(PUT :5984/albums/{key} {"title": "{value}", "year": 1999})"},
      {"curl 'http://localhost:8080/set?key=a&value=b&ttl=5'",
       "GET :8080/set?key={key}&value={value}&ttl=5"},
      {"curl -G localhost/put --data-urlencode 'k=a b' --data-urlencode v=c",
       "GET :80/put?k={key}&v={value}"},
      {"curl http://127.0.0.1:7379/SET/hello/world", "GET :7379/SET/{key}/{value}"},
      {R"(curl --json '{"item":{"name":"a","data":"b"},"tags":[]}' '[::1]:81/items')",
       R"(POST :81/items {"item": {"name": "{key}", "data": "{value}"}, "tags": []})"},
      {"curl -T notes.txt localhost:81/files/notes.txt", "PUT :81/files/{key} {value}"},
      {"curl -XPUT -H 'content-type: text/plain' -d vroom localhost:8098/buckets/cars/keys/viper",
       R"({ request: "PUT :8098/buckets/cars/keys/{key} {value}", )"
       R"(headers: { Content-Type: text/plain } })"}};
  for (const auto& [command, request] : all) CHECK(read({command}).choices.writes.at(0) == request);
}

TEST_CASE("commands come in any order, and a word that they share is the key") {
  const RequestChoices choices =
      read({"curl -X DELETE localhost:81/pets/tom", "curl localhost:81/pets/tom",
            R"(curl localhost:81/pets -d '{"colour": "grey", "pet": "tom"}')"})
          .choices;
  CHECK(choices.writes.at(0) == R"(POST :81/pets {"colour": "{value}", "pet": "{key}"})");
  CHECK(choices.reads.at(0) == "GET :81/pets/{key}");
  CHECK(choices.removes.at(0) == "DELETE :81/pets/{key}");
}

TEST_CASE("credentials, TLS and a command that creates the database become settings") {
  CHECK(settings_of({"curl -X PUT http://admin:p%40ss@127.0.0.1:5984/db",
                     "curl -u admin:p@ss -X PUT 127.0.0.1:5984/db/a -d b"}) ==
        "cluster.setup=[{ run: \"curl -fsS -X PUT -H 'Authorization: Basic YWRtaW46cEBzcw==' "
        "http://localhost:5984/db\", retries: 30 }]\n"
        "cluster.system.headers=\"Authorization: Basic YWRtaW46cEBzcw==\"");
  CHECK(settings_of({"curl --cacert ca.crt -E c.crt --key c.key https://a:1/k -d v"}) ==
        "cluster.system.tls={ ca: ca.crt, cert: c.crt, key: c.key }");
  CHECK(settings_of({"curl -k --cacert ca.crt https://a:1/k -d v"}) ==
        "cluster.system.tls={ verify: false }");
}

TEST_CASE("a command that cannot be followed is rejected with the reason") {
  const std::vector<std::pair<std::string, std::string>> all = {
      {"curl -sI localhost/k", "`-I` is not supported"},
      {"curl -F a=b -d c localhost/k", "`-F` cannot be combined"},
      {"curl --digest -u a:b localhost/k", "`--digest` is not supported"},
      {"curl localhost/k -d", "`-d` needs a value"},
      {"curl -d a", "no URL"},
      {"curl localhost/a localhost/b", "second URL"},
      {"curl ftp://localhost/a", "not an http or https URL"},
      {"curl localhost:99999/a", "not an http or https URL"},
      {"curl $HOST/a", "needs a shell"},
      {"curl localhost/set?k=a&v=b", "quotes around its URL"},
      {"curl 'localhost/a", "closing '"},
      {"curl -X PUT localhost/a", "a key and a value"},
      {"http PUT :8080/a", "does not start with `curl`"},
      {"", "does not start with `curl`"}};
  for (const auto& [command, reason] : all) {
    const auto examples = read_examples({command}, {}, "localhost");
    REQUIRE_MESSAGE(!examples, command);
    CHECK_MESSAGE(examples.error().find(reason) != std::string::npos, examples.error());
  }
}

TEST_CASE("reads and removes are derived from a write") {
  const std::vector<std::array<std::string, 3>> all = {
      {"PUT :1/kv/{key}?ttl=5 value={value}", "GET :1/kv/{key}", "DELETE :1/kv/{key}"},
      {R"(POST :1/key {"{key}": {value}})", "GET :1/key/{key}", "DELETE :1/key/{key}"},
      {"GET :1/SET/{key}/{value}", "GET :1/Get/{key}", "GET :1/Del/{key}"},
      {R"(POST :1/kv/set {"k": {key}, "v": {value}})", "GET :1/kv/get?k={key}",
       R"(POST :1/kv/del {"k": "{key}"})"},
      {R"(POST :1/v3/kv/put {"key": "{key:base64}", "value": "{value:base64}"})",
       R"(POST :1/v3/kv/range {"key": "{key:base64}"})",
       R"(POST :1/v3/kv/deleterange {"key": "{key:base64}"})"},
      {"s3 :1 PUT own/{key} {value}", "s3 :1 GET own/{key}", "s3 :1 DELETE own/{key}"},
      {"redis :1 SET {key} {value}", "redis :1 GET {key}", "redis :1 DEL {key}"},
      {R"({ run: "ctl --at {address} put {key} {value}" })",
       R"({ run: "ctl --at {address} get {key}" })", R"({ run: "ctl --at {address} rm {key}" })"}};
  for (const auto& [write, read, remove] : all) {
    const Texts reads = related_requests(write, Purpose::read);
    const Texts removes = related_requests(write, Purpose::remove);
    CHECK_MESSAGE(is_any_of(read, reads), join(reads, "\n"));
    CHECK_MESSAGE(is_any_of(remove, removes), join(removes, "\n"));
  }
}

}  // namespace
}  // namespace rejoin::app::examples_test
