#include <doctest/doctest.h>

#include "tests/sim/history/atomic_objects.hpp"

namespace rejoin::sim::history::testing::cas_register_test {

using atomic::request;

TEST_CASE("cas-register: a cas swaps if and only if it finds its old value") {
  const auto after_one = [](std::string_view input, std::string_view result,
                            std::string_view read) {
    return Script()
        .ok(0, request("write", "1"))
        .ok(1, request("cas", input), result)
        .ok(0, request("read"), read)
        .codes("cas-register");
  };
  CHECK(after_one("[1,2]", "", "[2]") == Codes{});
  CHECK(after_one("[1,2]", "[true]", "[1]") == Codes{"unexplained-read"});
  CHECK(after_one("[3,2]", "[true]", "[2]") == Codes{"unwritten-value"});
  CHECK(after_one("[3,2]", "[false]", "[1]") == Codes{});
  CHECK(after_one("[3,2]", "[false]", "[2]") == Codes{"unwritten-value"});
  CHECK(after_one("[1,2]", "[false]", "[1]") == Codes{"unexplained-mismatch"});
}

TEST_CASE(
    "cas-register: a failed cas says nothing, and a write that nobody read explains a false one") {
  const Script one = Script().ok(0, request("write", "1")).ok(0, request("read"), "[1]");
  CHECK(Script(one).failed(1, request("cas", "[1,2]")).codes("cas-register") == Codes{});
  Script script =
      Script(one).unknown(2, request("write", "9")).ok(1, request("cas", "[1,2]"), "[false]");
  CHECK(script.codes("cas-register") == Codes{});
  CHECK(script.ok(0, request("read"), "[1]").codes("cas-register") == Codes{"unexplained-read"});
}

TEST_CASE("cas-register: a cas needs a pair, and returns a boolean or nil") {
  const Workload& workload = *Workloads::find("cas-register");
  CHECK(problem_of(workload, Script().ok(0, request("cas", "[1,2,3]")).history).has_value());
  CHECK(problem_of(workload, Script().ok(0, request("cas", "[1,2]"), "[1]").history).has_value());
}

TEST_CASE("cas-register: a correct store passes, and one that never compares fails") {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    CAPTURE(seed);
    const atomic::Clients clients{.seed = seed, .count = 10, .timeouts_percent = 3 * seed};
    CHECK(atomic::simulate("cas-register", clients, atomic::Store{}).codes("cas-register") ==
          Codes{});
    atomic::Store store;
    const auto blind = [&store](MicroOp& op) {
      if (op.function == "cas") store.values[op.key] = op.input.items()[0];
      store(op);
    };
    const atomic::Clients few{.seed = seed, .operations = 100};
    CHECK_FALSE(
        atomic::simulate("cas-register", few, blind).check("cas-register").violations.empty());
  }
}

}  // namespace rejoin::sim::history::testing::cas_register_test
