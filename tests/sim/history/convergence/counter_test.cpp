#include <doctest/doctest.h>

#include "model/tree_map.hpp"
#include "tests/sim/history/atomic_objects.hpp"

namespace rejoin::sim::history::testing::counter_test {

using atomic::request;

namespace {

const std::string kRead = request("read");

std::string by(std::int64_t delta) {
  return request("increment", std::to_string(delta));
}

std::string sum(std::int64_t value) {
  return "[" + std::to_string(value) + "]";
}

}  // namespace

TEST_CASE("counter: a strict read lies between the lowest and the highest possible sum") {
  const Script script =
      Script().ok(0, by(10)).ok(0, by(-2)).failed(0, by(50)).unknown(1, by(3)).invoke(2, by(-4));
  for (std::int64_t value = 0; value < 15; ++value) {
    const bool fits = value >= 4 && value <= 11;
    // A later increment keeps it from being a final read.
    CHECK(
        Script(script).ok(3, kRead, sum(value)).ok(0, by(1)).codes("counter", {{"reads", "all"}}) ==
        (fits ? Codes{} : Codes{"wrong-sum"}));
  }
  const Violation wrong = Script(script).ok(3, kRead, "[null]").check("counter").violations.at(0);
  CHECK(wrong.says ==
        "a read of the counter by process 3 on line 11 returned nothing, but the increments that "
        "it could have seen add up to between 4 and 11");
  CHECK(wrong.fields.at("least") == "4");
  CHECK(wrong.fields.at("most") == "11");
  CHECK(script.codes("counter") == Codes{"vacuous"});
}

TEST_CASE("counter: with final reads, earlier reads may lag, but may not invent increments") {
  const auto script = [](std::int64_t early, std::int64_t last) {
    return Script().ok(0, by(2)).ok(1, kRead, sum(early)).final_ok(1, kRead, sum(last));
  };
  CHECK(script(0, 2).codes("counter") == Codes{});
  CHECK(script(0, 2).codes("counter", {{"reads", "all"}}) == Codes{"wrong-sum"});
  CHECK(script(3, 2).codes("counter") == Codes{"wrong-sum"});
  CHECK(script(2, 0).codes("counter") == Codes{"wrong-sum"});
  Script unmarked = Script().ok(0, by(2)).ok(1, kRead, "[0]").ok(0, by(1));
  CHECK(unmarked.codes("counter", {{"reads", "final"}}) == Codes{"vacuous"});
  CHECK(unmarked.ok(1, kRead, "[3]").codes("counter", {{"reads", "final"}}) == Codes{});
  CHECK(unmarked.codes("counter") == Codes{"wrong-sum"});
}

TEST_CASE("counter: increments after the last read leave the result unknown") {
  Script script = Script().ok(0, by(2)).ok(1, kRead, "[2]").ok(0, by(1));
  CHECK(script.codes("counter") == Codes{"unknown"});
  CHECK(script.ok(1, kRead, "[3]").codes("counter") == Codes{});
}

TEST_CASE("counter: a final read is exactly one of the possible sums") {
  for (std::uint64_t seed = 0; seed < 60; ++seed) {
    CAPTURE(seed);
    Turn dice(ClientId(1), 1, seed);
    const auto unit = static_cast<std::int64_t>(1 + dice.below(2));
    Script script = Script().ok(0, by(1));
    TreeSet<std::int64_t> sums = {1};
    for (std::uint32_t process = 1; process <= 4; ++process) {
      const std::int64_t delta = unit * (static_cast<std::int64_t>(dice.below(15)) - 7);
      const std::uint64_t fate = dice.below(4);
      script.invoke(process, by(delta));
      if (fate != 3) script.complete(process, static_cast<Outcome>(fate));
      TreeSet<std::int64_t> next = fate == 1 ? TreeSet<std::int64_t>{} : sums;
      for (const std::int64_t each : sums) next.insert(fate == 2 ? each : each + delta);
      sums = next;
    }
    for (std::int64_t value = *sums.begin() - 1; value <= *sums.rbegin() + 1; ++value) {
      Script read = Script(script).final_ok(5, kRead, sum(value));
      for (std::uint32_t process = 1; process <= 4; ++process) {
        if (read.history.operations[process].end == 0) read.complete(process, Outcome::ok);
      }
      REQUIRE(read.codes("counter") == (sums.contains(value) ? Codes{} : Codes{"wrong-sum"}));
    }
  }
}

TEST_CASE("counter: a process sees its own increment, even at the same moment") {
  for (const std::uint32_t reader : {0U, 1U}) {
    Script script = Script().ok(0, by(2)).ok(reader, kRead, "[0]");
    script.history.operations[1].call = script.history.operations[0].end;
    CHECK(script.codes("counter") == (reader == 0 ? Codes{"wrong-sum"} : Codes{}));
  }
}

TEST_CASE("counter: too many possible sums make the result unknown") {
  Script script = Script().ok(0, by(1));
  for (std::int64_t delta = 1, n = 0; n < 10; ++n, delta *= 3) script.unknown(0, by(delta));
  script.final_ok(1, kRead, "[3]");
  CHECK(script.codes("counter") == Codes{"wrong-sum"});
  CHECK(script.codes("counter", {{"max-steps", "100"}}) == Codes{"unknown"});
}

TEST_CASE("counter: sums beyond 64 bits do not wrap around") {
  constexpr std::int64_t kMost = INT64_MAX;
  Script script = Script().ok(0, by(kMost)).ok(0, by(kMost));
  CHECK(Script(script).ok(1, kRead, "[-2]").check("counter").violations.at(0).fields.at("least") ==
        "18446744073709551614");
  script.unknown(0, by(INT64_MIN)).unknown(0, by(INT64_MIN));
  CHECK(Script(script).final_ok(1, kRead, sum(kMost - 1)).codes("counter") == Codes{});
  CHECK(script.final_ok(1, kRead, sum(kMost)).codes("counter") == Codes{"wrong-sum"});
}

TEST_CASE("counter: the generator uses every delta of its range, and a correct counter passes") {
  std::int64_t total = 0;
  TreeSet<std::int64_t> deltas;
  const Script script = atomic::simulate("counter", {}, [&](MicroOp& op) {
    total += op.input.as_integer();
    deltas.insert(op.input.as_integer());
    if (op.function == "read") op.output = Datum::integer(total);
  });
  CHECK(script.codes("counter", {{"reads", "all"}}) == Codes{});
  CHECK(deltas == TreeSet<std::int64_t>{-5, -4, -3, -2, -1, 0, 1, 2, 3, 4});
  const Workload& workload = *Workloads::find("counter");
  CHECK(workload.params_problem(params_of(workload, {{"min-delta", "0"}})) == "");
  for (const char* const bad : {"5", "x", "1.5", "-9223372036854775808"}) {
    CHECK(workload.params_problem(params_of(workload, {{"min-delta", bad}})) != "");
  }
}

TEST_CASE("counter: the last read must be a possible sum, also without final reads") {
  const auto codes_for = [](std::string_view output) {
    Script script;
    script.ok(0, R"([["increment",null,1]])").unknown(1, R"([["increment",null,10]])");
    return script.ok(2, R"([["read",null,null]])", output).codes("counter");
  };
  CHECK(codes_for("[11]") == Codes{});
  CHECK(codes_for("[6]") == Codes{"wrong-sum"});
}

}  // namespace rejoin::sim::history::testing::counter_test
