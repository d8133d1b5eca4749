// The verdict of every combination of findings, against the table in reference/verdicts.md.
#include "sim/run/verdict/precedence.hpp"

#include <doctest/doctest.h>

#include "model/system.hpp"
#include "model/unmet.hpp"
#include "sim/run/verdict/verdict.hpp"

namespace rejoin::sim::precedence_test {

namespace {

Violation& add_violation(RunFindings& run) {
  return run.violations.emplace_back();
}

}  // namespace

TEST_CASE("the first finding in the table of precedence decides the verdict") {
  struct Row {
    void (*add)(RunFindings& run);
    Verdict verdict;
    std::string_view code;
  };
  const std::vector<Row> table = {
      {[](RunFindings& run) { add_violation(run).code = kInputError; }, Verdict::fail, kInputError},
      {[](RunFindings& run) { add_violation(run).invariant = "no-stale-read"; }, Verdict::fail,
       "violated"},
      {[](RunFindings& run) { run.end = End::out_of_events; }, Verdict::unbounded, "run-limit"},
      {[](RunFindings& run) { run.unmet.push_back(unmet::kHeld.with({"x"})); }, Verdict::fail,
       "invariant-held"},
      {[](RunFindings& run) { run.scope.undecided["x"].code = "settle-limit"; }, Verdict::unknown,
       "settle-limit"},
      {[](RunFindings& run) { run.vacuous.emplace_back("x"); }, Verdict::vacuous, "no-evidence"},
      {[](RunFindings& run) { add_violation(run).expected = true; }, Verdict::pass, "as-expected"},
      {[](RunFindings& run) { add_violation(run).excuse = "twin"; }, Verdict::pass, "held"}};
  for (unsigned subset = 1; subset < 1U << table.size(); ++subset) {
    CAPTURE(subset);
    RunFindings run;
    const Row* first = &table.back();
    for (std::size_t i = table.size(); i-- > 0;) {
      if ((subset >> i & 1U) == 0) continue;
      table[i].add(run);
      first = &table[i];
    }
    const Conclusion conclusion = decide(run);
    CHECK(conclusion.verdict == first->verdict);
    CHECK(conclusion.reason.code == first->code);
  }
}

TEST_CASE("an input error excuses the violations that it causes, but never lets a run pass") {
  RunRecord record;
  record.violations.emplace_back().invariant = "no-stale-read";
  record.violations.emplace_back().invariant = "programs-behave";
  SUBCASE("with one") {
    record.violations.back().code = kInputError;
    judge(Schedule{}, End::settled, /*expectations=*/true, record);
    CHECK(record.scope.excused.at("input-error").count == 1);
    CHECK(record.excused.at(0).invariant == "no-stale-read");
    CHECK(record.reason.code == kInputError);
  }
  SUBCASE("with another failure of a program") {
    record.violations.back().code = "crashed";
    judge(Schedule{}, End::settled, /*expectations=*/true, record);
    CHECK(record.excused.empty());
    CHECK(record.reason.field("invariants") == "no-stale-read, programs-behave");
  }
  CHECK(record.verdict == Verdict::fail);
}

TEST_CASE("a wrong answer to a step fails a run that later reaches a limit") {
  const RunFindings run{.end = End::out_of_time,
                        .unmet = {unmet::kNeverFired.with({"b", ""}),
                                  unmet::kStepResult.with({"a", "value", "not-found"})}};
  CHECK(decide(run).verdict == Verdict::fail);
  CHECK(decide(run).reason.code == "step-result");
}

}  // namespace rejoin::sim::precedence_test
