// Input that would be read as something else than was meant, or would cost more than its size.
#include <doctest/doctest.h>

#include <string>
#include <utility>
#include <vector>

#include "tests/sim/scenario/support.hpp"

namespace rejoin::sim::misread_input_test {
namespace {

bool has(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}
std::string writes(const std::string& keys) {
  return with_steps("  - label: T0\n    write: " + keys + "\n");
}

TEST_CASE("a thousands separator in a list of keys gets a note") {
  const std::vector<std::pair<std::string, std::string>> all = {
      {"[key-1..key-1,000]", "key-1..key-1000"},
      {"[a, key-1..key-2,500, b]", "key-1..key-2500"},
      {"[key-1..key-1,000,000]", "key-1..key-1000000"},
      {"[key-1,000]", "key-1000"}};
  for (const auto& [typed, meant] : all) {
    CAPTURE(typed);
    const auto scenario = read(writes(typed));
    REQUIRE(scenario.has_value());
    REQUIRE(scenario->notes().size() == 1);
    CHECK(has(scenario->notes()[0], "Did you mean `" + meant + "`?"));
  }
  for (const std::string plain :
       {"[100,200,300]", "[key-1, \"000\"]", "[key-1,key-2]", "[a,100]"}) {
    CAPTURE(plain);
    CHECK(read(writes(plain))->notes().empty());
  }
}

TEST_CASE("a thousands separator in a range outside a list is rejected with the whole number") {
  for (const std::string typed : {"key-1..key-1,000", "{ keys: key-1..key-1,000 }"}) {
    CHECK_MESSAGE(has(complaints(writes(typed)), "did you mean `key-1..key-1000`?"), typed);
  }
}

TEST_CASE("a size in bits is converted to bytes, never corrected to the same number of them") {
  const std::vector<std::pair<std::string, std::string>> all = {
      {"1Gb", "did you mean `125MB`?"},
      {"1 Gbit/s", "did you mean `125MB`?"},
      {"1Gbps", "did you mean `125MB`?"},
      {"1 gigabit", "did you mean `125MB`?"},
      {"100Mb", "did you mean `12500kB`?"},
      {"8Kib", "did you mean `1KiB`?"},
      {"1,5 Gb", "divide a number of bits by 8"},
      {"1gb", "`125MB` for bits, or `1GB` for bytes"},
      {"10G", "`1250MB` for bits, or `10GB` for bytes"},
      {"1 GB", "did you mean `1GB`?"}};
  for (const auto& [typed, hint] : all) {
    const std::string told = complaints(with_timeline("network:\n  bandwidth: " + typed));
    CHECK_MESSAGE(has(told, hint), told);
  }
  CHECK(has(complaints(with_timeline("disk: { capacity: 10G }")), "did you mean `10GiB`?"));
  CHECK(has(
      complaints(with_steps("  - workload: { keys: k, operations: 1, value-size: 1Kb..4Kb }\n")),
      "`Kb` means bits"));
}

TEST_CASE("aliases cannot exceed the bounds on depth and size") {
  const std::string open(20, '[');
  const std::string close(20, ']');
  CHECK(has(complaints(with_timeline("x-a: &a " + open + close + "\nx-b: " + open + "*a" + close)),
            "nested more than 32 deep, aliases expanded"));
  std::string aliases;
  for (int i = 0; i < 1'100; ++i) aliases += "*a, ";
  CHECK(has(complaints(
                with_timeline("x-a: &a " + std::string(50'000, 'a') + "\nx-b: [" + aliases + "a]")),
            "more than 50 MB of text, aliases expanded"));
}

TEST_CASE("a diagnostic is short and inert, and its caret stays below its place") {
  CHECK(complaints(with_timeline("? " + std::string(20'000, 'a') + "\n: 1")).size() < 1'500);
  const std::string told = complaints(with_timeline("raft: { x-a: \"\xc2\x9b\", \"b\\n\\e\": 1 }"));
  CHECK(has(told, "unknown key `b\\x0a\\x1b`"));
  CHECK(has(told,
            "| raft: { x-a: \"\\u009b\", \"b\\n\\e\": 1 }\n    | " + std::string(23, ' ') + "^"));
}

}  // namespace
}  // namespace rejoin::sim::misread_input_test
