#include <doctest/doctest.h>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "tests/sim/history/atomic_objects.hpp"

namespace rejoin::sim::history::testing::register_test {

using atomic::request;

namespace {

Script two_writes() {
  return Script().ok(0, request("write", "1")).ok(0, request("write", "2"));
}

}  // namespace

TEST_CASE("register: a read returns the latest write, and each mistake has its code") {
  const auto read = [](Script script, std::string_view output) {
    return script.ok(1, request("read"), output).codes("register");
  };
  CHECK(read(two_writes(), "[2]") == Codes{});
  CHECK(read(two_writes(), "[1]") == Codes{"unexplained-read"});
  CHECK(read(two_writes(), "[null]") == Codes{"not-found"});
  CHECK(read(two_writes(), "[7]") == Codes{"unwritten-value"});
  CHECK(read(two_writes(), "[[1,2]]") == Codes{"unexplained-read"});
  CHECK(read(two_writes().failed(2, request("write", "3")), "[3]") == Codes{"refused-write-read"});
  CHECK(read(two_writes().unknown(2, request("write", "3")), "[3]") == Codes{});
  CHECK(read(two_writes().unknown(2, request("write", "3")), "[2]") == Codes{});
  CHECK(read(two_writes().ok(2, request("delete")), "[null]") == Codes{});
  CHECK(read(two_writes().ok(2, request("delete")), "[2]") == Codes{"unexplained-read"});
  CHECK(two_writes().unknown(1, request("read")).codes("register") == Codes{"vacuous"});
}

TEST_CASE("register: a violation has a sentence, evidence, fields and a timeline") {
  Script script = two_writes().ok(1, request("read"), "[1]");
  script.history.has_times = false;
  const Report report = script.check("register");
  CHECK(report.checked == 3);
  const Violation& violation = report.violations.at(0);
  CHECK(violation.says ==
        "Not linearizable: process 1 read `1` from register at line 6, after the write of `2` was "
        "acknowledged at line 4");
  CHECK(violation.evidence.back().line() == "lines 5 to 6, process 1: reads `1`");
  CHECK(violation.fields.at("value") == "1");
  CHECK(violation.diagram.kind == Diagram::Kind::timeline);
  REQUIRE(violation.diagram.items.size() == 3);
  for (const Diagram::Item& item : violation.diagram.items) {
    CHECK(item.is_culprit == (item.name == "line 5"));
  }
}

TEST_CASE("register: the initial value can be set, and only files compare values as text") {
  Script script = Script().ok(0, request("read"), "[0]");
  CHECK(script.codes("register") == Codes{"unwritten-value"});
  CHECK(script.codes("register", {{"initial", "0"}}) == Codes{});
  script.ok(0, request("write", "1")).ok(0, request("read"), R"(["1"])");
  CHECK(script.codes("register", {{"initial", "0"}}) == Codes{});
  script.history.place = History::Place::request;
  CHECK(script.check("register", {{"initial", "0"}}).violations.at(0).fields.at("value") == "1");
}

TEST_CASE("register: keys are independent, and direct reads are left out") {
  Script script = Script().ok(0, R"([["write",1,5]])").ok(0, R"([["read",2,null]])", "[null]");
  CHECK(script.codes("register") == Codes{"vacuous"});
  CHECK(Script(script).ok(0, R"([["read",1,null]])", "[5]").codes("register") == Codes{});
  script.ok(0, R"([["read",1,null]])", "[null]");
  CHECK(script.check("register").violations.at(0).key == "1");
  script.history.operations.back().direct = true;
  CHECK(script.codes("register") == Codes{"vacuous"});
}

TEST_CASE("a history in which no read could have seen a change proves nothing, in every model") {
  const std::string read = R"([["read",1,null]])";
  for (const std::string model :
       {"register", "cas-register", "kv", "multi-register", "rw-register", "list-append"}) {
    CAPTURE(model);
    const bool has_lists = model == "list-append";
    const std::string change = has_lists ? R"([["append",1,5]])" : R"([["write",1,"a"]])";
    Script script = Script().ok(0, read, "[null]").ok(1, change).failed(0, read);
    CHECK(script.codes(model) == Codes{"vacuous"});
    CHECK(script.ok(0, R"([["read",2,null]])", "[null]").codes(model) == Codes{"vacuous"});
    CHECK(script.ok(0, read, has_lists ? "[[5]]" : R"(["a"])").codes(model) == Codes{});
    CHECK(Script().invoke(0, read).ok(1, change).complete(0, Outcome::ok, "[null]").codes(model) ==
          Codes{});
  }
}

TEST_CASE("cas-register: a cas reads only the changes of other operations") {
  const std::string write = R"([["write",1,5]])";
  CHECK(Script().ok(0, write).ok(0, R"([["cas",1,[5,6]]])").codes("cas-register") == Codes{});
  CHECK(Script().ok(0, R"([["cas",1,[null,6]]])").ok(0, write).codes("cas-register") ==
        Codes{"vacuous"});
  const std::string declined = R"([["cas",2,[5,6]]])";
  CHECK(Script()
            .ok(0, write)
            .ok(0, declined, "[false]")
            .ok(0, declined, "[false]")
            .codes("cas-register") == Codes{"vacuous"});
  CHECK(Script().ok(0, request("read"), "[null]").ok(0, request("delete")).codes("register") ==
        Codes{"vacuous"});
}

TEST_CASE(
    "kv: a failure with unknown initial values blames the read that no initial value explains") {
  const Report report = Script()
                            .ok(0, request("append", R"("x")"))
                            .ok(0, request("append", R"("y")"))
                            .ok(0, request("read"), R"(["0xy"])")
                            .ok(0, request("read"), R"(["0x"])")
                            .check("kv", {{"initial", ":unknown"}});
  CHECK(report.violations.at(0).fields.at("value") == "0x");
  CHECK(report.violations.at(0).evidence.back().line() ==
        "no initial value explains more of the history than `0`");
}

TEST_CASE("register: with unknown initial values, each key begins with any one value") {
  const Settings unknown = {{"initial", ":unknown"}};
  const std::string read = R"([["read","a",null]])";
  Script script = Script().ok(0, read, "[1]").ok(0, R"([["read","b",null]])", "[2]");
  CHECK(script.check("register")
            .violations.at(0)
            .evidence.back()
            .line()
            .ends_with("pass --set initial=:unknown"));
  CHECK(script.codes("register", unknown) == Codes{});
  CHECK(Script(script).ok(1, read, "[2]").codes("register", unknown).size() == 1);
  CHECK(script.ok(0, R"([["write","a",3]])").ok(1, read, "[1]").codes("register", unknown) ==
        Codes{"unexplained-read"});
  CHECK(two_writes().ok(1, request("read"), "[7]").codes("register", unknown) ==
        Codes{"unwritten-value"});
}

TEST_CASE("unknown initial values pass exactly the histories that pass with some initial value") {
  const std::vector<std::string> texts = {"", "a", "b", "ab", "ba", "aa"};
  int passed = 0;
  for (std::uint64_t seed = 0; seed < 1'500; ++seed) {
    CAPTURE(seed);
    Turn dice(ClientId(1), 1, seed);
    const auto text = [&] { return Datum::text(texts[dice.below(texts.size())]); };
    Script script;
    for (std::uint32_t n = 1; n <= 4; ++n) {
      const std::vector<MicroOp> steps = {
          {.function = "read", .output = text()},
          {.function = "read", .output = text()},
          {.function = "write", .input = text()},
          {.function = "append", .input = Datum::text(texts[1 + dice.below(2)])},
          {.function = "cas",
           .input = Datum::list({text(), text()}),
           .output = Datum::boolean(dice.below(2) == 0)}};
      Op op{.micro_ops = {steps[dice.below(steps.size())]},
            .outcome = dice.below(4) == 0 ? Outcome::unknown : Outcome::ok,
            .process = n,
            .call = n,
            .end = n + dice.below(3)};
      if (op.outcome != Outcome::ok) op.micro_ops.front().output = {};
      script.history.operations.push_back(op);
    }
    const Workload& model = *Workloads::find("kv");
    const auto passes = [&](const std::string& initial) {
      return check(model, script.history,
                   params_of(model, {{"initial", initial.empty() ? "nil" : initial}}))
          .violations.empty();
    };
    const bool expected = passes("other") || algo::any_of(texts, passes);
    REQUIRE(passes(":unknown") == expected);
    passed += expected ? 1 : 0;
  }
  CHECK(passed > 300);
  CHECK(passed < 1'200);
}

TEST_CASE("register: events of one moment are concurrent, unless they belong to one process") {
  for (const std::uint32_t reader : {0U, 1U}) {
    Script script = Script().ok(0, request("write", "1")).ok(reader, request("read"), "[null]");
    script.history.operations[1].call = script.history.operations[0].end;
    CHECK(script.codes("register") == (reader == 0 ? Codes{"not-found"} : Codes{}));
  }
}

TEST_CASE("register: a search that runs out of memory is neither a pass nor a violation") {
  const Script script = two_writes().ok(1, request("read"), "[2]");
  CHECK(script.codes("register", {{"memory", "8B"}}) == Codes{"unknown"});
}

TEST_CASE("register: the generator writes unique values, and replaces keys") {
  const Settings settings = {{"key-count", "3"}, {"ops-per-key", "20"}};
  const Script script = atomic::simulate("register", {}, atomic::Store{}, settings);
  CHECK(script.codes("register") == Codes{});
  TreeSet<Datum> values;
  TreeMap<Datum, int> operations;
  for (const Op& op : script.history.operations) {
    const MicroOp& each = op.micro_ops.front();
    CHECK(++operations[each.key] <= 20);
    if (each.function == "write") CHECK(values.insert(each.input).second);
  }
  CHECK(operations.size() <= 400 / 18 + 3);
  const Workload& workload = *Workloads::find("register");
  CHECK(workload.params_problem(params_of(workload)) == "");
  CHECK(workload.params_problem(params_of(workload, {{"ops-per-key", "0"}})) != "");
}

TEST_CASE("register: the initial value may be a JSON structure") {
  Script script;
  script.ok(1, R"([["read","k",null]])", R"([{"a":[1,2]}])");
  CHECK(script.codes("register", {{"initial", R"({"a":[1,2]})"}}) == Codes{});
  CHECK(script.codes("register", {{"initial", R"({"a":[1]})"}}) == Codes{"unwritten-value"});
}

}  // namespace rejoin::sim::history::testing::register_test
