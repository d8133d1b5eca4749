#include "sim/init/requests/descriptions.hpp"
#include "model/algo.hpp"

#include <doctest/doctest.h>

#include "model/listing.hpp"

namespace rejoin::app::descriptions_test {
namespace {

std::string best_of(const RequestChoices& choices) {
  return join(std::vector{choices.writes, choices.reads, choices.removes}, "\n",
              [](const auto& all) { return all.empty() ? "none" : all.front(); });
}

// As FastAPI generates it, without summaries, titles and responses.
constexpr const char* kFastApi = R"({"openapi":"3.1.0","paths":{
"/health":{"get":{"operationId":"health_health_get"}},
"/cluster/join":{"post":{"operationId":"join_cluster_join_post","requestBody":{"content":{
  "application/json":{"schema":{"$ref":"#/components/schemas/Peer"}}},"required":true}}},
"/peers/{name}":{"get":{"operationId":"peer_peers__name__get","parameters":[
  {"name":"name","in":"path","required":true,"schema":{"type":"string"}}]}},
"/spaces/{space}/entries/{entry_key}":{
  "post":{"operationId":"save_entry_spaces__space__entries__entry_key__post","parameters":[
    {"name":"space","in":"path","required":true,"schema":{"type":"string"}},
    {"name":"entry_key","in":"path","required":true,"schema":{"type":"string"}}],
    "requestBody":{"required":true,"content":{
      "application/json":{"schema":{"$ref":"#/components/schemas/Entry"}}}}},
  "get":{"operationId":"load_entry_spaces__space__entries__entry_key__get","parameters":[
    {"name":"space","in":"path","required":true,"schema":{"type":"string"}},
    {"name":"entry_key","in":"path","required":true,"schema":{"type":"string"}},
    {"name":"level","in":"query","required":false,
     "schema":{"anyOf":[{"type":"string"},{"type":"null"}]}}]}},
"/spaces/{space}/drop":{"post":{"operationId":"drop_entry_spaces__space__drop_post","parameters":[
  {"name":"space","in":"path","required":true,"schema":{"type":"string"}},
  {"name":"key","in":"query","required":true,"schema":{"type":"string"}}]}}},
"components":{"schemas":{
  "Entry":{"properties":{"ttl":{"anyOf":[{"type":"integer"},{"type":"null"}]},
    "owner":{"anyOf":[{"type":"string"},{"type":"null"}]},"content":{"type":"string"}},
    "type":"object","required":["content"]},
  "Peer":{"properties":{"name":{"type":"string"},"address":{"type":"string"}},"type":"object",
    "required":["name","address"]}}}})";

TEST_CASE("the requests of a store rank first in an OpenAPI document") {
  CHECK(is_openapi(kFastApi));
  CHECK(best_of(choices_in_openapi(kFastApi, 80)) ==
        "POST :80/spaces/rejoin/entries/{key} {\"content\": \"{value}\"}\n"
        "GET :80/spaces/rejoin/entries/{key}\nPOST :80/spaces/rejoin/drop?key={key}");
}

TEST_CASE("Swagger's base path, body parameters and other required fields are followed") {
  CHECK(best_of(choices_in_openapi(R"({"swagger":"2.0","basePath":"/v1/","paths":{"/item":{
    "parameters":[{"$ref":"#/parameters/id"}],"delete":{},
    "get":{"parameters":[{"name":"level","in":"query","required":true,"enum":["all","one"]}]},
    "put":{"parameters":[{"in":"body","schema":{"allOf":[{"$ref":"#/definitions/Item"}]}}]}}},
    "parameters":{"id":{"name":"id","in":"query","required":true,"type":"string"}},
    "definitions":{"Item":{"required":["ttl"],"properties":{"ttl":{"type":"integer","default":0},
      "value":{"type":"string"},"parent":{"$ref":"#/definitions/Item"}}}}})",
                                   80)) ==
        "PUT :80/v1/item?id={key} {\"ttl\": 0, \"value\": \"{value}\"}\n"
        "GET :80/v1/item?id={key}&level=all\nDELETE :80/v1/item?id={key}");
}

TEST_CASE("a text of the wrong shape describes nothing") {
  for (const std::string& text :
       {std::string("<html>"), std::string("[1, [2], {}, [3, 4, 5]]"), std::string(2000, '['),
        std::string(R"({"paths":{"/a":{"$ref":"#/paths/~1a"},"/b":3,"/c":{"get":{"parameters":7,
          "requestBody":{"$ref":"#/loop"}}}},"servers":[1],"loop":{"$ref":"#/loop"}})")}) {
    CHECK_FALSE(is_openapi(text));
    for (const auto choices_of : {choices_in_openapi, choices_in_grpc, choices_in_redis})
      CHECK(best_of(choices_of(text, 80)) == "none\nnone\nnone");
  }
}

TEST_CASE("the key-value methods rank first among the services of etcd") {
  CHECK(best_of(choices_in_grpc(R"([
    {"method":"etcdserverpb.Auth/UserAdd","request":{"name":"string","password":"string"}},
    {"method":"etcdserverpb.Auth/UserGet","request":{"name":"string"}},
    {"method":"etcdserverpb.Auth/UserDelete","request":{"name":"string"}},
    {"method":"etcdserverpb.KV/Txn","request":{"compare":[{"key":"bytes","value":"bytes"}]}},
    {"method":"etcdserverpb.KV/DeleteRange","request":{"key":"bytes","range_end":"bytes"}},
    {"method":"etcdserverpb.KV/Range","request":{"key":"bytes","range_end":"bytes"}},
    {"method":"etcdserverpb.KV/Put","request":{"key":"bytes","value":"bytes","lease":"int64"}}])",
                                1)) ==
        "grpc :1 etcdserverpb.KV/Put {\"key\": \"{key}\", \"value\": \"{value}\"}\n"
        "grpc :1 etcdserverpb.KV/Range {\"key\": \"{key}\"}\n"
        "grpc :1 etcdserverpb.KV/DeleteRange {\"key\": \"{key}\"}");
}

TEST_CASE("Redis commands are chosen by name, flags and arity") {
  // From Redis 7.0.
  const std::string hashes = R"([["hset",-4,["write","denyoom","fast"],1,1,1],
    ["lset",4,["write","denyoom"],1,1,1],["setnx",3,["write","denyoom","fast"],1,1,1],
    ["config",-2,[],0,0,0],["hget",3,["readonly","fast"],1,1,1],["getdel",2,["write","fast"],1,1,1],
    ["getrange",4,["readonly"],1,1,1],["hdel",-3,["write","fast"],1,1,1])";
  CHECK(best_of(choices_in_redis(hashes + R"(,["del",-2,["write"],1,-1,1],
    ["get",2,["readonly","fast"],1,1,1],["set",-3,["write","denyoom"],1,1,1]])",
                                 1)) ==
        "redis :1 SET {key} {value}\nredis :1 GET {key}\nredis :1 DEL {key}");
  CHECK(best_of(choices_in_redis(hashes + ']', 1)) ==
        "redis :1 HSET {key} value {value}\nredis :1 HGET {key} value\nredis :1 HDEL {key} value");
  CHECK(best_of(choices_in_redis(R"([["dm.put",-4,[]],["dm.get",3,[]],["get",2,["write"]]])", 1)) ==
        "redis :1 DM.PUT rejoin {key} {value}\nredis :1 DM.GET rejoin {key}\nnone");
}

TEST_CASE("gRPC methods without a known verb are chosen by their fields") {
  const RequestChoices found = choices_in_grpc(R"([
    {"method": "a.Shelf/Stash", "request": {"label": "string", "payload": "bytes"}, "response": {}},
    {"method": "a.Shelf/Peek", "request": {"label": "string"}, "response": {"payload": "bytes"}},
    {"method": "a.Shelf/Evict", "request": {"label": "string"}, "response": {"found": "bool"}}])",
                                               1);
  CHECK(found.writes.at(0) == R"(grpc :1 a.Shelf/Stash {"label": "{key}", "payload": "{value}"})");
  CHECK(found.reads == std::vector<std::string>{R"(grpc :1 a.Shelf/Peek {"label": "{key}"})"});
  CHECK(algo::count(found.removes, R"(grpc :1 a.Shelf/Evict {"label": "{key}"})") == 1);
}

}  // namespace
}  // namespace rejoin::app::descriptions_test
