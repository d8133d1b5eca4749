#include <doctest/doctest.h>

#include <array>
#include <string>
#include <vector>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "tests/sim/history/transaction_store.hpp"
#include "tests/sim/history/transactions.hpp"

namespace rejoin::sim::history::testing::list_append_test {

const Workload& lists() {
  return *Workloads::find("list-append");
}

Codes codes_of(std::string_view text, std::string_view models = "strict-serializable") {
  return transactions_of(text).codes("list-append", under(models));
}

// The columns of Case::forbidden.
constexpr std::array kModels{"read-uncommitted",
                             "read-committed",
                             "monotonic-atomic-view",
                             "read-atomic",
                             "cursor-stability",
                             "consistent-view",
                             "repeatable-read",
                             "snapshot-isolation",
                             "serializable",
                             "strong-session-read-uncommitted",
                             "strong-session-read-committed",
                             "strong-session-snapshot-isolation",
                             "strong-session-serializable",
                             "strong-read-uncommitted",
                             "strong-read-committed",
                             "strong-snapshot-isolation",
                             "strict-serializable"};

struct Case {
  std::string code;
  std::string_view forbidden;
  std::string_view bad;
  std::string_view good;
  Codes also{};  // other anomalies that the bad history cannot avoid
};

// clang-format off
const std::vector<Case> kCases{
    {"garbage-read", "xxxxxxxxxxxxxxxxx", "x+1; x=[1,2]", "x+1; x+2; x=[1,2]"},
    {"duplicate-elements", "xxxxxxxxxxxxxxxxx", "x+1; x=[1,1]", "x+1; x=[1]"},
    {"G1a", ".xxxxxxxx.xxx.xxx", "! x+1; x=[1]", "? x+1; x=[1]"},
    {"dirty-update", ".xxxxxxxx.xxx.xxx", "! x+1; x+2; x=[1,2]", "! x+1; x+2; x=[2]", {"G1a"}},
    {"G1b", ".xxxxxxxx.xxx.xxx", "x+1 x+2; x=[1]", "x+1 x=[1] x+2; x=[1,2]"},
    {"future-read", ".xxxxxxxx.xxx.xxx", "x=[1] x+1", "x+1 x=[1]"},
    {"incompatible-order", ".xxxxxxxx.xxx.xxx", "x+1; x+2; x=[1,2]; x=[2,1]",
     "x+1; x+2; x=[2]; x=[2,1]"},
    {"incompatible-order", ".xxxxxxxx.xxx.xxx", "x+1 x+2; x+3; x=[2,1,3]",
     "x+1 x+2; x+3; x=[1,2,3]"},
    {"incompatible-order", ".xxxxxxxx.xxx.xxx", "x+1 x+2; x=[2]", "x+1 x+2; x=[]", {"G-single"}},
    {"internal", "...x...xx..xx..xx", "x+1 x=[]", "x=[] x+1 x=[1]"},
    {"lost-update", "....xxxxx..xx..xx", "x=[] x+1; x=null x+2", "x=[] x+1; x=[1] x+2",
     {"G2-item"}},
    {"G0", "xxxxxxxxxxxxxxxxx", "x+1 y+1; x+2 y+2; x=[1,2] y=[2,1]",
     "x+1 y+1; x+2 y+2; x=[2,1] y=[2,1]"},
    {"G1c", ".xxxxxxxx.xxx.xxx", "x+1 y=[1]; y+1 x=[1]", "x+1 y=[]; y+1 x=[1]"},
    {"G-single", ".....xxxx..xx..xx", "x+1; x=[1] y+1; y=[1] x=[]", "x+1; x=[1] y+1; y=[1] x=[1]"},
    {"G-nonadjacent", "......xxx..xx..xx", "x+1; y+1; x=[1] y=[]; x=[] y=[1]",
     "x+1; y+1; x=[1] y=[]; x=[1] y=[1]"},
    {"G2-item", "......x.x...x...x", "x=[] y+1; y=[] x+1", "x=[] y+1; y=[1] x+1"},
    {"G0-process", ".........xxxxxxxx", "@1 x+1 | @1 x+2 | x=[2,1]", "@1 x+1 | @1 x+2 | x=[1,2]"},
    {"G1c-process", "..........xxx.xxx", "@1 x=[1] | @1 x+1", "@1 x=[] | @1 x+1 | @1 x=[1]"},
    {"G-single-process", "...........xx..xx", "@1 x+1 | @1 x=[]", "@1 ? x+1 | @1 x=[] | x=[1]"},
    {"G-nonadjacent-process", "...........xx..xx", "@1 x+1; @2 y+1 | @1 y=[]; @2 x=[]",
     "@1 x+1; @2 y+1 | @1 y=[1]; @2 x=[1]", {"G-single-realtime"}},
    {"G2-item-process", "............x...x", "@1 x+1; x=[] y+1 | @1 y=[]",
     "@1 x+1; x=[] y+1 | @1 y=[1]", {"G-single-realtime"}},
    {"G0-realtime", ".............xxxx", "x+1 | x+2 | x=[2,1]", "x+1; x+2 | x=[2,1]"},
    {"G1c-realtime", "..............xxx", "x=[1] | x+1", "x=[1]; x+1"},
    {"G-single-realtime", "...............xx", "x+1 | x=[]", "x+1; x=[]"},
};
// clang-format on

TEST_CASE("list-append: each model forbids its anomalies, and no others") {
  for (const Case& each : kCases) {
    CAPTURE(each.bad);
    std::string forbidding;
    for (std::size_t i = 0; i < kModels.size(); ++i) {
      const std::string model = kModels[i];
      CAPTURE(model);
      CHECK(codes_of(each.good, model) == Codes{});
      Codes codes = codes_of(each.bad, model);
      for (const std::string& other : each.also) std::erase(codes, other);
      CHECK(codes == (each.forbidden[i] == 'x' ? Codes{each.code} : Codes{}));
      if (each.forbidden[i] == 'x') append_item(forbidding, model, ",");
    }
    for (const Violation& found : transactions_of(each.bad).check("list-append").violations) {
      if (found.code == each.code) CHECK(found.fields.at("rules_out") == forbidding);
    }
  }
}

TEST_CASE("list-append: a fractured read rules out the models with atomic visibility") {
  CHECK(codes_of("x+1 y+1; x=[1] y=[]", "monotonic-atomic-view") == Codes{"fractured-read"});
  CHECK(codes_of("x+1 y+1; y=[] x=[1]", "monotonic-atomic-view") == Codes{});
  CHECK(codes_of("x+1 y+1; x+2; y=[] x=[1,2]", "read-atomic") == Codes{"fractured-read"});
  const Report report = transactions_of("x+1 y+1; y=[] x=[1]").check("list-append");
  CHECK(report.violations.at(0).fields.at("rules_out").starts_with("read-atomic,"));
}

TEST_CASE("list-append: real time completes cycles with several missed writes") {
  const auto read = [](char key) { return std::string("[\"read\",\"") + key + "\",null]"; };
  const auto append = [](char key) { return std::string("[\"append\",\"") + key + "\",1]"; };
  // The last transaction misses the write of a long one, which missed the write of the first.
  Script skew;
  skew.invoke(1, "[" + read('x') + "," + append('y') + "]").ok(2, "[" + append('x') + "]");
  skew.ok(3, "[" + read('y') + "]").complete(1, Outcome::ok);
  CHECK(skew.codes("list-append") == Codes{"G2-item-realtime"});
  CHECK(skew.codes("list-append", under("strong-snapshot-isolation")) == Codes{});
  CHECK(skew.codes("list-append", under("strong-session-serializable")) == Codes{});

  // A long read sees the write of y, which began after the write of x that it missed.
  Script fork;
  fork.invoke(1, "[" + read('x') + "," + read('y') + "]").invoke(2, "[" + append('y') + "]");
  fork.ok(3, "[" + append('x') + "]").ok(4, "[" + read('y') + "]");
  fork.complete(2, Outcome::ok).complete(1, Outcome::ok, "[[],[1]]");
  CHECK(fork.codes("list-append") == Codes{"G-nonadjacent-realtime"});
  CHECK(fork.codes("list-append", under("strong-snapshot-isolation")).size() == 1);
  CHECK(fork.codes("list-append", under("strong-read-committed,serializable")) == Codes{});
}

TEST_CASE("list-append: a transaction of unknown outcome commits whole, at any later time") {
  CHECK(codes_of("? x+1 y+1 | x=[] y=[]") == Codes{});
  CHECK(codes_of("@1 ? x+1 | @1 x+2 | x=[2,1]") == Codes{});
  CHECK(codes_of("? x+1 y+1 | x=[1] y=[]") == Codes{"G-single"});
  CHECK(codes_of("? x+1 y+1 | x=[1] | y=[]") == Codes{"G-single-realtime"});
  CHECK(codes_of("x=[1] | ? x+1") == Codes{"G1c-realtime"});
  // It may have aborted, and read-uncommitted allows reading that.
  constexpr std::string_view cycle = "? x+1 y+1; x+2 y+2; x=[1,2] y=[2,1]";
  CHECK(codes_of(cycle, "read-committed") == Codes{"G0"});
  CHECK(codes_of(cycle, "read-uncommitted") == Codes{});
}

TEST_CASE("list-append: events of one moment are ordered only within a process") {
  for (const std::string_view text : {"@1 x+1 | @1 x=[]", "@1 x+1 | @2 x=[]"}) {
    Script script = transactions_of(text);
    std::vector<Op>& ops = script.history.operations;
    ops[1].call = ops[0].end;
    CHECK(script.codes("list-append") ==
          (ops[0].process == ops[1].process ? Codes{"G-single-process"} : Codes{}));
  }
}

TEST_CASE("list-append: a history without a successful read proves nothing") {
  CHECK(codes_of("x+1; ! x=[]; ? x=[]") == Codes{"vacuous"});
  CHECK(Script().codes("list-append") == Codes{"vacuous"});
}

TEST_CASE("list-append: a violation explains each edge of the shortest cycle") {
  const Report report =
      transactions_of("x+1; x=[1] y+1; y=[1] z+1; z=[1] x=[] | a+1 b+1; a=[1] b=[]")
          .check("list-append", under("serializable"));
  REQUIRE(report.violations.size() == 1);
  const Violation& found = report.violations.front();
  CHECK(found.says ==
        "G-single (one missed write): the transactions line 9 and line 10 must each come before "
        "the other; this rules out serializable");
  REQUIRE(found.diagram.kind == Diagram::Kind::cycle);
  REQUIRE(found.diagram.edges.size() == 2);
  CHECK(found.diagram.items[1].name == "line 10");
  CHECK(found.diagram.edges[0].kind == "wr");
  CHECK(found.diagram.edges[1].kind == "rw");
  CHECK(found.diagram.edges[1].says ==
        "line 10 read key \"b\" as [], and so missed the 1 that line 9 appended");
  REQUIRE(found.evidence.size() == 5);
  CHECK(found.evidence[3].line().ends_with(found.diagram.edges[1].says));
  CHECK(found.evidence[4].line() == "it rules out monotonic-atomic-view, and all stronger models");
}

TEST_CASE("list-append: independent anomalies are all reported") {
  CHECK(codes_of("a+1 b+1; a=[1] b=[]; x+1; y+1; x=[1] y=[]; x=[] y=[1]; p=[] q+1; q=[] p+1") ==
        Codes{"G-single", "G-nonadjacent", "G2-item"});
}

TEST_CASE("list-append: malformed histories and parameters are rejected") {
  const auto problem = [](std::string_view text) {
    return problem_of(lists(), transactions_of(text).history).value_or(Misfit{});
  };
  CHECK(problem("x+1; y+1; ! x+1").operation == 2);
  CHECK(problem("x+1 x+1").what == "1 is written to key \"x\" twice, first on line 1");
  CHECK(problem("x=1").of_output);
  CHECK(problem("x+null").what != "");

  const auto rejection = [](const Settings& settings) {
    return lists().params_problem(params_of(lists(), settings));
  };
  CHECK(rejection({}) == "");
  CHECK(rejection(under("PL-2+, strong-serializable,:PL-SI")) == "");
  CHECK(rejection(under("serializable,causal")).find("`causal`") != std::string::npos);
  CHECK(rejection(under("causal")).find("read-atomic") != std::string::npos);
  CHECK(rejection(under(",")) != "");
  for (const char* name : {"key-count", "min-txn-length", "max-txn-length", "max-writes-per-key"}) {
    CHECK(rejection({{name, "0"}}).starts_with(name));
  }
}

TEST_CASE("list-append: the generator counts up, retires keys and prefers some") {
  const auto generator = lists().generate(params_of(lists()));
  Turn turn(ClientId(1), 1, 1);
  TreeMap<std::int64_t, std::int64_t> writes;
  TreeMap<std::size_t, int> lengths;
  for (int i = 0; i < 2'000; ++i) {
    const std::vector<MicroOp> micro_ops = generator->next(turn);
    ++lengths[micro_ops.size()];
    for (const MicroOp& each : micro_ops) {
      if (each.function == "append") {
        REQUIRE(each.input.as_integer() == ++writes[each.key.as_integer()]);
      }
    }
  }
  CHECK(lengths.size() == 4);
  CHECK(lengths.begin()->first == 1);
  CHECK(writes[0] < 10);  // one write in 1,023 goes to it
  CHECK(writes[9] == 16);
  CHECK(algo::count_if(writes, [](const auto& each) { return each.second < 16; }) <= 10);
  CHECK(algo::all_of(writes, [](const auto& each) { return each.second <= 16; }));
}

TEST_CASE("list-append: stores pass the models that they implement, and fail stronger ones") {
  for (const char* name : {"list-append", "rw-register"}) {
    const Workload& workload = *Workloads::find(name);
    const auto run = [&](Isolation isolation) {
      Script out;
      out.history = TransactionStore(workload, params_of(workload), {isolation, 2'000}).run();
      return out;
    };
    CHECK(run(Isolation::serial).codes(name) == Codes{});
    const Script snapshot = run(Isolation::snapshot);
    CHECK(snapshot.codes(name, under("strong-snapshot-isolation")) == Codes{});
    CHECK(snapshot.codes(name, under("serializable")) == Codes{"G2-item"});
    const Script careless = run(Isolation::no_conflicts);
    CHECK(careless.codes(name, under("strong-read-committed")) == Codes{});
    CHECK(careless.codes(name, under("cursor-stability")) == Codes{"lost-update"});
  }
}

}  // namespace rejoin::sim::history::testing::list_append_test
