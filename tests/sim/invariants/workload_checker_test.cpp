#include "sim/invariants/workload_checker.hpp"

#include <doctest/doctest.h>

#include <string>

#include "sim/history/transport.hpp"
#include "sim/invariants/judges.hpp"

namespace rejoin::sim::workload_checker_test {
namespace {

// Client-1 has one echo answered with `answer`.
Judges echoed(const history::Workload& workload, const std::string& answer) {
  Judges judges({.nodes = 1, .partitions = 1, .copies = 1}, {}, {}, {{.workload = &workload}});
  Operation operation;
  operation.id = {ClientId(1), 1};
  operation.kind = OperationKind::transaction;
  operation.key = history::request_key("echo", false);
  operation.value = R"([["echo",null,"a"]])";
  judges.on_fact({}, 1, {}, fact::OperationInvoked{operation});
  operation.returned = MonotonicTime(1s);
  operation.result = ResultKind::ok;
  operation.others = {answer};
  judges.on_fact(MonotonicTime(1s), 2, {}, fact::OperationReturned{operation});
  judges.at_end(MonotonicTime(2s), 3);
  return judges;
}

TEST_CASE("workload-checker: a workload reports under the name of its invariant") {
  const history::Workload& echo = *history::Workloads::find("echo");
  CHECK(Invariants::find(echo.invariant) != nullptr);
  CHECK(echoed(echo, R"(["a"])").violations().empty());
  CHECK(echoed(echo, R"(["a"])").judged().at("echoes-match") == 1);
  CHECK(echoed(echo, R"(["b"])").violations().at(0).invariant == "echoes-match");
  CHECK(echoed(echo, R"(["b"])").violations().at(0).code == "wrong-echo");
  for (const char* const malformed : {"a", "[]", R"(["a","a"])", R"({"a":1})"}) {
    CHECK(echoed(echo, malformed).violations().at(0).code == "malformed-answer");
  }
}

TEST_CASE("workload-checker: a search that ran out of its budget is no pass") {
  history::Workload undecided = *history::Workloads::find("echo");
  undecided.check = [](const history::History& /*history*/, const Params& /*params*/) {
    return history::Report{.checked = 1, .undecided = "the search ran out of memory"};
  };
  const Judges judges = echoed(undecided, R"(["a"])");
  CHECK(judges.violations().empty());
  CHECK(judges.judged().at("echoes-match") == 0);
  CHECK(judges.unjudged().at("echoes-match") ==
        "the result is unknown, because the search ran out of memory");
}

}  // namespace
}  // namespace rejoin::sim::workload_checker_test
