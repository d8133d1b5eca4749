#include <doctest/doctest.h>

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
  CHECK(script.codes("register") == Codes{});
  script.ok(0, R"([["read",1,null]])", "[null]");
  CHECK(script.check("register").violations.at(0).key == "1");
  script.history.operations.back().direct = true;
  CHECK(script.codes("register") == Codes{});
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
