#include <doctest/doctest.h>

#include "model/algo.hpp"
#include "tests/sim/history/atomic_objects.hpp"

namespace rejoin::sim::history::testing::set_test {

using atomic::request;

namespace {

const std::string kRead = request("read");
const Settings kAll = {{"reads", "all"}};
const Settings kFinal = {{"reads", "final"}};

Script two_adds() {
  return Script().ok(0, request("add", "1")).ok(1, request("add", "2"));
}

// The rules for `reads: all`, one element and one operation at a time.
bool is_valid(const std::vector<Op>& operations) {
  for (const Op& read : operations) {
    if (read.outcome != Outcome::ok || read.micro_ops[0].function != "read") continue;
    for (std::int64_t n = 0; n < 4; ++n) {
      bool may = false;
      bool must = false;
      bool is_discarded = false;
      for (const Op& op : operations) {
        const MicroOp& change = op.micro_ops[0];
        if (change.input != Datum::integer(n) || op.outcome == Outcome::failed ||
            op.call > read.end)
          continue;
        (change.function == "add" ? may : is_discarded) = true;
        must =
            must || (change.function == "add" && op.outcome == Outcome::ok && op.end < read.call);
      }
      const bool has = algo::count(read.micro_ops[0].output.items(), Datum::integer(n)) != 0;
      if (has ? !may : must && !is_discarded) return false;
    }
  }
  return true;
}

}  // namespace

TEST_CASE("set: a strict read has what was acknowledged before it, and only what was added") {
  CHECK(two_adds().ok(2, kRead, "[[2,1]]").codes("set") == Codes{});
  CHECK(two_adds().ok(2, kRead, "[[1]]").codes("set") == Codes{"element-lost"});
  CHECK(two_adds().ok(2, kRead, "[null]").codes("set") == Codes{"element-lost"});
  CHECK(two_adds().ok(0, request("discard", "2")).ok(2, kRead, "[[1]]").codes("set") == Codes{});
  CHECK(two_adds().failed(0, request("discard", "2")).ok(2, kRead, "[[1]]").codes("set") ==
        Codes{"element-lost"});
  CHECK(two_adds().codes("set") == Codes{"vacuous"});
  const Violation lost = two_adds().ok(2, kRead, "[[1]]").check("set").violations.at(0);
  CHECK(lost.says ==
        "a read of the set by process 2 on line 6 returned [1], which lacks 2, although its "
        "addition was acknowledged on line 4");
  CHECK(lost.fields.at("element") == "2");
  CHECK(lost.fields.at("elements") == "1");
}

TEST_CASE("set: an element that nobody added is wrong in every mode") {
  for (const Settings& mode : {kAll, kFinal}) {
    const auto codes = [&mode](Script script) {
      return script.ok(2, kRead, "[[1,2,3]]").final_ok(2, kRead, "[[1,2,3]]").codes("set", mode);
    };
    CHECK(codes(two_adds()) == Codes{"element-never-added"});
    CHECK(codes(two_adds().failed(0, request("add", "3"))) == Codes{"element-never-added"});
    CHECK(codes(two_adds().unknown(0, request("add", "3"))) == Codes{});
    CHECK(two_adds().ok(2, kRead, "[[1,2,3]]").ok(0, request("add", "3")).codes("set", mode) ==
          Codes{"element-never-added"});
  }
}

TEST_CASE("set: with final reads, earlier reads may be stale, but every final read is complete") {
  Script script = two_adds().ok(2, kRead, "[[1]]").final_ok(2, kRead, "[[1,2]]");
  CHECK(script.codes("set") == Codes{});
  CHECK(script.check("set").notes.at(0).starts_with("1 element appeared late"));
  CHECK(script.codes("set", kAll) == Codes{"element-lost"});
  CHECK(script.final_ok(3, kRead, "[[2]]").final_ok(4, kRead, "[[1,2]]").codes("set") ==
        Codes{"element-lost"});
  Script unmarked = two_adds().ok(2, kRead, "[[]]").ok(0, request("add", "3"));
  CHECK(unmarked.codes("set", kFinal) == Codes{"vacuous"});
  CHECK(unmarked.ok(2, kRead, "[[1,2,3]]").codes("set", kFinal) == Codes{});
  CHECK(unmarked.codes("set") == Codes{"element-lost"});
  CHECK(unmarked.ok(2, kRead, "[[1,2]]").codes("set", kFinal) == Codes{"element-lost"});
}

TEST_CASE("set: an element whose add timed out is lost only if a read had it") {
  Script script = two_adds().unknown(0, request("add", "3"));
  CHECK(Script(script).final_ok(2, kRead, "[[1,2]]").codes("set") == Codes{});
  CHECK(script.ok(1, kRead, "[[3]]").final_ok(2, kRead, "[[1,2]]").codes("set") ==
        Codes{"element-lost"});
}

TEST_CASE("set: without a successful final read of each key, a history does not pass") {
  Script script =
      two_adds().ok(2, kRead, "[[1,2]]").invoke(3, kRead, true).complete(3, Outcome::failed);
  CHECK(script.codes("set") == Codes{"vacuous"});
  CHECK(script.check("set").why_unchecked == "no final read of the set succeeded");
  CHECK(script.final_ok(2, kRead, "[[1,2]]").codes("set") == Codes{"unknown"});
  CHECK(script.check("set").undecided == "no final read succeeded for process 3");
  CHECK(script.final_ok(3, kRead, "[[1,2]]").codes("set") == Codes{});
  CHECK(script.ok(0, R"([["add",7,1]])").codes("set") == Codes{"unknown"});
  CHECK(Script().unknown(0, request("add", "1")).final_ok(1, kRead, "[[]]").codes("set") ==
        Codes{"vacuous"});
}

TEST_CASE("set: additions after the last read of a set leave the result unknown") {
  Script script = two_adds().ok(2, kRead, "[[1,2]]").ok(0, request("add", "3")).failed(2, kRead);
  CHECK(script.codes("set") == Codes{"unknown"});
  CHECK(script.check("set").undecided ==
        "1 acknowledged change of the set came after its last read");
  CHECK(script.codes("set", kAll) == Codes{});
  CHECK(script.ok(2, kRead, "[[1,2,3]]").codes("set") == Codes{});
  CHECK(script.unknown(0, request("add", "4")).failed(0, request("add", "5")).codes("set") ==
        Codes{});
  CHECK(script.ok(0, R"([["add",7,1]])").codes("set") == Codes{"unknown"});
  CHECK(Script()
            .invoke(2, kRead)
            .ok(0, request("add", "1"))
            .complete(2, Outcome::ok, "[[]]")
            .codes("set") == Codes{"unknown"});
  CHECK(two_adds().final_ok(2, kRead, "[[1,2]]").ok(0, request("add", "3")).codes("set") ==
        Codes{"unknown"});
}

TEST_CASE("set: duplicates and elements that overlap the final read are noted") {
  const Script script = two_adds()
                            .invoke(0, request("add", "3"))
                            .final_ok(2, kRead, "[[1,2,2]]")
                            .complete(0, Outcome::ok);
  CHECK(script.codes("set") == Codes{});
  CHECK(script.check("set").notes.size() == 2);
}

TEST_CASE("set: a process sees its own add, even at the same moment") {
  for (const std::uint32_t reader : {0U, 1U}) {
    Script script = two_adds().ok(reader, kRead, "[[1]]");
    script.history.operations[2].call = script.history.operations[1].end;
    CHECK(script.codes("set") == (reader == 1 ? Codes{"element-lost"} : Codes{}));
  }
}

TEST_CASE("set: the stable latency ends with the invocation of the last read that missed it") {
  // The elements are acknowledged at 2s, 4s and 6s. The last read without 2 begins at 9s.
  const Report report = two_adds()
                            .ok(0, request("add", "3"))
                            .ok(2, kRead, "[[1,2,3]]")
                            .ok(3, kRead, "[[1,3]]")
                            .final_ok(2, kRead, "[[1,2,3]]")
                            .check("set");
  CHECK(report.metrics.at("stable_latency_p50_ns") == 0);
  for (const std::string name : {"p95", "p99", "max"}) {
    CHECK(report.metrics.at("stable_latency_" + name + "_ns") == 5'000'000'000);
  }
}

TEST_CASE("set: the checker agrees with its rules on random histories") {
  int invalid = 0;
  for (std::uint64_t seed = 0; seed < 1'000; ++seed) {
    CAPTURE(seed);
    Turn dice(ClientId(1), 1, seed);
    Script script;
    std::vector<Datum> added;
    for (std::uint32_t n = 1; n <= 8; ++n) {
      const std::uint64_t kind = dice.below(6);
      MicroOp step{.function = kind == 0 ? "discard" : "add",
                   .input = Datum::integer(static_cast<std::int64_t>(dice.below(4)))};
      if (step.function == "add" && dice.below(4) != 0) added.push_back(step.input);
      if (kind > 3) step = {.function = "read", .output = Datum::set(added)};
      const Outcome outcome =
          dice.below(4) != 0 ? Outcome::ok : static_cast<Outcome>(dice.below(3));
      script.history.operations.push_back({.micro_ops = {step},
                                           .outcome = outcome,
                                           .process = n,
                                           .call = n,
                                           .end = n + dice.below(4)});
    }
    const bool passes = script.check("set").violations.empty();
    REQUIRE(passes == is_valid(script.history.operations));
    invalid += passes ? 0 : 1;
  }
  CHECK(invalid > 100);
  CHECK(invalid < 900);
}

TEST_CASE("set: the generator adds the integers from 0, and a correct set passes") {
  std::vector<Datum> elements;
  const Script script = atomic::simulate("set", {}, [&elements](MicroOp& op) {
    if (op.function == "add") elements.push_back(op.input);
    if (op.function == "read") op.output = Datum::list(elements);
  });
  CHECK(script.codes("set", kAll) == Codes{});
  std::int64_t next = 0;
  for (const Op& op : script.history.operations) {
    if (op.micro_ops[0].function == "add") CHECK(op.micro_ops[0].input.as_integer() == next++);
  }
  const auto generator = Workloads::find("set")->generate({});
  Turn turn(ClientId(1), 1, 0);
  CHECK(generator->next_final(turn, 0).at(0).function == "read");
  CHECK(generator->next_final(turn, 1).empty());
}

TEST_CASE("set: an element that was read must not vanish from the last read") {
  Script script;
  script.unknown(1, R"([["add",null,2]])").ok(2, R"([["read",null,null]])", "[[2]]");
  CHECK(script.codes("set") == Codes{});
  CHECK(script.ok(2, R"([["read",null,null]])", "[[]]").codes("set") == Codes{"element-lost"});
}

TEST_CASE("set: reads that precede every change prove nothing") {
  Script script;
  script.ok(1, R"([["read",null,null]])", "[[]]").ok(1, R"([["add",null,2]])");
  CHECK(script.codes("set") == Codes{"vacuous"});
}

}  // namespace rejoin::sim::history::testing::set_test
