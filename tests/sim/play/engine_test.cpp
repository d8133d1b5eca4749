#include "sim/play/engine.hpp"

#include <doctest/doctest.h>

#include "reports/json.hpp"

namespace rejoin::play::engine_test {
namespace {

using reports::Json;

Json page_of(const std::string& text) {
  const Json setup = {{"file", "own.yaml"},
                      {"text", "format: 1\n" + text},
                      {"changes", Json::array()},
                      {"expect", false}};
  const Json question = {{"ask", "run"}, {"setup", setup}, {"messages", false}};
  Json out = Json::parse(answer(question.dump(), [](std::string_view) {}));
  REQUIRE_MESSAGE(!out.contains("problems"), out.dump());
  return out;
}

// Returns what a node has held of the first key, one answer after the other.
std::string copies_of(const Json& page, std::size_t node) {
  std::string out;
  for (const Json& each : page["stores"][0]["replicas"][node - 1]["held"])
    out += each.value("values", Json::array()).dump();
  return out;
}

}  // namespace

TEST_CASE("the playground has the warnings of the terminal") {
  const Json page = page_of(
      "sync: rejoin-sync\n"
      "timeline: [{ write: key-1 }, { crash: node-3, for: 1s }, { at: 3s, read: key-1 }]\n");
  CHECK(page["warnings"].dump().find("Warning: `rejoin-sync` merges by version") !=
        std::string::npos);
}

TEST_CASE("a page has the sum of a counter, and not its last increment") {
  const Json page = page_of(
      "versions: hlc\nconflict: counter\nclient: { write: all }\n"
      "timeline:\n"
      "  - { increment: { keys: key-1, by: 5 } }\n"
      "  - { increment: { keys: key-1, by: -3 } }\n");
  CHECK(copies_of(page, 2) == R"(["5"]["2"])");
}

TEST_CASE("a node that misses a write still has the preloaded value, until it is wiped") {
  const Json page = page_of(
      "versions: hlc\npreload: { keys: key-1..key-9, value-size: 24B }\n"
      "timeline:\n"
      "  - { at: 1s, crash: node-3 }\n"
      "  - { write: { keys: key-1, via: node-1 } }\n"
      "  - { at: 2s, restart: { target: node-3, wipe: data } }\n");
  const Json& held = page["stores"][0]["replicas"][2]["held"];
  REQUIRE(held.size() == 2);
  CHECK(held[0]["from"] == 0);
  CHECK(held[0]["values"] == page["stores"][0]["replicas"][0]["held"][0]["values"]);
  CHECK(held[1]["from"] == 2'000'000'000);
  CHECK(held[1]["origin"].is_null());
}

TEST_CASE("a write that survives the crash of its process is held throughout the outage") {
  const Json page = page_of(
      "versions: hlc\n"
      "timeline:\n"
      "  - { at: 1s, slow-disk: { target: node-3, factor: 1, extra: 400ms }, for: 1s }\n"
      "  - { write: { keys: key-1, via: node-1 } }\n"
      "  - { at: 1600ms, crash: { target: node-3, of: process }, for: 1s }\n"
      "  - { at: 5s, read: { keys: key-1, via: node-3, direct: true } }\n");
  REQUIRE(page["operations"].back()["value"] == "client-1/1");
  CHECK(copies_of(page, 3) == R"(["client-1/1"])");
}

}  // namespace rejoin::play::engine_test
