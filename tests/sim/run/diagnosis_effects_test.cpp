// Every declared effect reaches the verdict.
#include <doctest/doctest.h>

#include "model/diagnosis_kinds.hpp"
#include "model/facts.hpp"
#include "model/tree_map.hpp"
#include "sim/run/verdict/verdict.hpp"

namespace rejoin::sim::diagnosis_effects_test {
namespace {

const TreeMap<Effect, Verdict> kVerdicts = {{Effect::none, Verdict::pass},
                                            {Effect::vacuous, Verdict::vacuous},
                                            {Effect::unknown, Verdict::unknown},
                                            {Effect::failure, Verdict::fail},
                                            {Effect::input_error, Verdict::fail}};

RunRecord decided(const DiagnosisKind* raised, const std::vector<std::string>& accepted) {
  Schedule schedule;
  schedule.expect.vacuous = accepted;
  RunRecord record;
  record.judged["no-stale-read"] = 1;
  if (raised != nullptr) record.warn({DiagnosisCode(*raised), "any words"});
  judge(schedule, End::settled, /*expectations=*/false, record);
  return record;
}

}  // namespace

TEST_CASE("each diagnosis gives the verdict that it declares, before or after the checks") {
  for (const DiagnosisKind& kind : kDiagnosisKinds) {
    CAPTURE(kind.code);
    CHECK(find_diagnosis_kind(kind.code) == &kind);
    const RunRecord early = decided(&kind, {});
    CHECK(early.verdict == kVerdicts.at(kind.effect));
    CHECK((input_error_of(early) != nullptr) == (kind.effect == Effect::input_error));
    RunRecord late = decided(nullptr, {});
    late.warn({DiagnosisCode(kind), "any words"});
    CHECK(late.verdict == kVerdicts.at(kind.effect));
  }
}

TEST_CASE("`expect.vacuous` accepts a gap by its own code, and never a failure") {
  for (const DiagnosisKind& kind : kDiagnosisKinds) {
    CAPTURE(kind.code);
    const Verdict declared = kVerdicts.at(kind.effect);
    CHECK(decided(&kind, {std::string(kind.code)}).verdict ==
          (is_gap(kind.effect) ? Verdict::pass : declared));
    CHECK(decided(&kind, {"crash", "linearizable"}).verdict == declared);
  }
}

TEST_CASE("a logged warning keeps its code, and a program's own has no effect") {
  const auto [line, warning] = warning_facts({"not-ready", "any words"});
  CHECK(std::get<fact::Logged>(line).text == "rejoin: warning: any words");
  CHECK(declared_diagnosis(std::get<fact::Warned>(warning)) == Diagnosis{"not-ready", "any words"});
  CHECK(effect_of(warning_in("rejoin: warning: mine").value().code) == Effect::none);
  CHECK_FALSE(warning_in("an ordinary line"));
}

}  // namespace rejoin::sim::diagnosis_effects_test
