#include <doctest/doctest.h>

#include <algorithm>

#include "model/algo.hpp"
#include "tests/sim/history/atomic_objects.hpp"

namespace rejoin::sim::history::testing::kv_test {

using atomic::request;

namespace {

// Whether the operations outside `done` have a valid order from `value` on. It tries all orders.
bool has_order(const std::vector<Op>& operations, std::uint32_t done, const std::string& value) {
  const auto is_due = [&](std::size_t i) {
    return (done >> i & 1U) == 0 && operations[i].outcome == Outcome::ok;
  };
  bool is_complete = true;
  for (std::size_t i = 0; i < operations.size(); ++i) {
    const Op& op = operations[i];
    is_complete = is_complete && !is_due(i);
    bool may_come = (done >> i & 1U) == 0 && op.outcome != Outcome::failed;
    for (std::size_t k = 0; k < i; ++k) {
      const bool is_own = operations[k].process == op.process && operations[k].end == op.call;
      may_come = may_come && !(is_due(k) && (operations[k].end < op.call || is_own));
    }
    if (!may_come) continue;
    MicroOp step = op.micro_ops.front();
    atomic::Store store{{{Datum(), Datum::text(value)}}};
    store(step);
    if (op.outcome == Outcome::ok && step.output != op.micro_ops.front().output) continue;
    if (has_order(operations, done | 1U << i, std::string(store.values[{}].as_text()))) return true;
  }
  return is_complete;
}

// Texts are short, so that they repeat and can be split in several ways. The outputs are those of
// the order of invocation, but for a few; random intervals then decide whether that matters.
Script random_history(std::uint64_t seed) {
  Turn dice(ClientId(1), 1, seed);
  const std::vector<std::string> texts = {"a", "b", "ab", "c", "d", "ba", "e", "f"};
  const std::uint64_t variety = 2 + dice.below(texts.size() - 1);
  const auto text = [&] { return Datum::text(texts[dice.below(variety)]); };
  const std::uint64_t kinds = 7 + dice.below(5);
  std::vector<Datum> held = {Datum::text("")};
  const auto recent = [&] {
    return held[held.size() - 1 - dice.below(std::min<std::size_t>(held.size(), 3))];
  };
  std::vector<std::uint64_t> free_at(4, 1);
  Script out;
  std::uint64_t now = 1;
  for (std::uint64_t n = 3 + dice.below(6); n > 0; --n) {
    const std::uint64_t kind = dice.below(kinds);
    MicroOp step{.function = "read"};
    if (kind >= 3) step = {.function = kind < 5 ? "write" : "append", .input = text()};
    if (kind >= 7) step = {.function = "cas", .input = Datum::list({recent(), text()})};
    if (kind == 10) step = {.function = "delete"};
    if (step.function == "append" && seed % 4 == 0) step.function = "write";
    atomic::Store store{{{Datum(), dice.below(3) == 0 ? recent() : held.back()}}};
    store(step);
    const Datum value = Datum::text(std::string(store.values[{}].as_text()));
    if (value != held.back()) held.push_back(value);
    const auto process = static_cast<std::uint32_t>(dice.below(free_at.size()));
    now = std::max(now + dice.below(2), free_at[process]);
    const std::uint64_t fate = dice.below(12);
    const Outcome outcome = fate == 0 ? Outcome::failed : fate < 4 ? Outcome::unknown : Outcome::ok;
    if (outcome != Outcome::ok) step.output = {};
    free_at[process] = now + dice.below(4);
    out.history.operations.push_back({.micro_ops = {step},
                                      .outcome = outcome,
                                      .process = process,
                                      .call = now,
                                      .end = free_at[process],
                                      .call_line = out.history.operations.size()});
  }
  return out;
}

void compare_with_all_orders(std::uint64_t first_seed, std::uint64_t seeds) {
  std::uint64_t invalid = 0;
  for (std::uint64_t seed = first_seed; seed < first_seed + seeds; ++seed) {
    CAPTURE(seed);
    const Script script = random_history(seed);
    const Report report = script.check("kv");
    REQUIRE(report.undecided.empty());
    REQUIRE(report.violations.empty() == has_order(script.history.operations, 0, ""));
    if (report.violations.empty()) continue;
    ++invalid;
    const Diagram& diagram = report.violations.front().diagram;
    REQUIRE(algo::count(diagram.items, true, &Diagram::Item::is_culprit) == 1);
    std::vector<Op> witness;
    for (const Diagram::Item& item : diagram.items) {
      witness.push_back(script.history.operations[std::stoul(item.name.substr(5))]);
    }
    REQUIRE_FALSE(has_order(witness, 0, ""));
  }
  CHECK(invalid > seeds / 10);
  CHECK(invalid < seeds / 2);
}

Script two_appends() {
  return Script().ok(0, request("append", R"("a")")).ok(1, request("append", R"("b")"));
}

}  // namespace

TEST_CASE("kv: a read shows each append once, in an order that respects real time") {
  const auto read = [](Script script, std::string_view output) {
    return script.ok(2, request("read"), output).codes("kv");
  };
  CHECK(read(two_appends(), R"(["ab"])") == Codes{});
  CHECK(read(two_appends(), R"(["ba"])") == Codes{"unexplained-read"});
  CHECK(read(two_appends(), R"(["a"])") == Codes{"unexplained-read"});
  CHECK(read(two_appends(), R"(["abb"])") == Codes{"unexplained-read"});
  CHECK(read(two_appends(), R"(["abc"])") == Codes{"unwritten-value"});
  CHECK(read(two_appends(), R"([""])") == Codes{"not-found"});
  CHECK(read(two_appends().unknown(0, request("append", R"("c")")), R"(["abc"])") == Codes{});
  CHECK(read(two_appends().failed(0, request("append", R"("c")")), R"(["abc"])") ==
        Codes{"refused-write-read"});
  for (const char* const nothing : {"[null]", R"([""])"}) CHECK(read({}, nothing) == Codes{});
  CHECK(two_appends().ok(0, request("read"), R"(["xab"])").codes("kv", {{"initial", "x"}}) ==
        Codes{});
}

TEST_CASE("kv: a violation names the append that is missing") {
  Script script = two_appends().ok(2, request("read"), R"(["a"])");
  script.history.has_times = false;
  CHECK(script.check("kv").violations.at(0).says ==
        "Not linearizable: process 2 read `a` from register at line 6, after the append of `b` was "
        "acknowledged at line 4");
}

TEST_CASE("kv: values must be texts") {
  const Workload& workload = *Workloads::find("kv");
  CHECK(problem_of(workload, Script().ok(0, request("append", "1")).history).has_value());
  CHECK(problem_of(workload, Script().ok(0, request("read"), "[[1]]").history).has_value());
}

TEST_CASE("kv: the checker agrees with trying every order, and so does its witness") {
  compare_with_all_orders(0, 2'000);
}

TEST_CASE("kv: the checker agrees with trying every order of many more histories" *
          doctest::test_suite("extended")) {
  compare_with_all_orders(2'000, 100'000);
}

TEST_CASE(
    "kv: a correct store passes with 30 clients on a key, and one that loses an append fails") {
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    CAPTURE(seed);
    const Script script =
        atomic::simulate("kv", {.seed = seed, .count = 30}, atomic::Store{}, {{"key-count", "1"}});
    CHECK(script.codes("kv") == Codes{});
    atomic::Store store;
    int appends = 0;
    const auto lossy = [&](MicroOp& op) {
      if (op.function != "append" || ++appends % 10 != 0) store(op);
    };
    CHECK_FALSE(atomic::simulate("kv", {.seed = seed}, lossy).check("kv").violations.empty());
  }
}

}  // namespace rejoin::sim::history::testing::kv_test
