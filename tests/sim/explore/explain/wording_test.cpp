// A cause depends on the data of a run, and on none of its sentences.
#include <doctest/doctest.h>

#include <filesystem>

#include "model/algo.hpp"
#include "model/text/cause_text.hpp"
#include "model/tree_map.hpp"
#include "sim/explore/explain/explain.hpp"
#include "sim/rerun/recording.hpp"
#include "sim/rerun/run_causes.hpp"
#include "sim/rerun/signature.hpp"
#include "sim/run/vocabulary.hpp"
#include "sim/scenario/scenario.hpp"

namespace rejoin::sim::explaining::wording_test {
namespace {

// The nonsense names a request, a node and a step, to mislead any code that searches it.
void scramble(std::string& text) {
  if (!text.empty())
    text = "twas client-1/2 brillig (step load). node-2 was " + std::to_string(hash64(text));
}

void scramble_fact(Fact& told) {
  const auto replace = [](auto& each) {
    if constexpr (requires { scramble(each.reason); }) scramble(each.reason);
    if constexpr (requires { scramble(each.target); }) scramble(each.target);
    if constexpr (requires { scramble(each.what); }) scramble(each.what);
    if constexpr (requires { scramble(each.text); }) scramble(each.text);
    if constexpr (requires { scramble(each.how); }) {
      if (each.how != "delivered") scramble(each.how);  // This is a keyword of HintEnded.
    }
  };
  std::visit(replace, told);
}

void scramble_record(RunRecord& record) {
  for (Violation& each : record.violations) {
    scramble(each.says);
    for (EvidenceItem& item : each.evidence) scramble(item.text);
  }
  for (FaultRecord& each : record.faults) scramble(each.what);
  for (Transition& each : record.transitions) scramble(each.what);
  for (Outage& each : record.outages) scramble(each.halt);
  for (Diagnosis& each : record.diagnoses) scramble(each.says);
  scramble(record.reason.says);
  scramble(record.recovery);
}

struct ScrambledLog final : CausalLog {
  using CausalLog::CausalLog;
  void on_fact(MonotonicTime at, std::uint64_t event, const FactSource& source,
               const Fact& fact) override {
    Fact copy = fact;
    scramble_fact(copy);
    CausalLog::on_fact(at, event, source, copy);
  }
};

FailureCause without_quotes(FailureCause cause) {
  for (CauseLink& each : cause.links) each.quote.clear();
  cause.step_quotes.clear();
  return cause;
}

TreeMap<std::string, FailureCause> causes_of(const Schedule& schedule, RunRecord record,
                                             const Finisher& finish) {
  add_causes(schedule, {}, record, finish);
  TreeMap<std::string, FailureCause> out;
  for (const auto& [key, cause] : record.cause_details) out[cause.failure] = without_quotes(cause);
  return out;
}

// Returns the kinds of links that it has compared.
TreeSet<LinkKind> check_wording(const std::string& file) {
  INFO(file);
  const Scenario scenario = load_scenario(file, linked_vocabulary()).value();
  Schedule schedule = scenario.materialise(scenario.seed()).value();
  schedule.expect.violates.clear();
  ScrambledLog log(
      schedule, {.preloaded = focus_of(schedule, {}, run(schedule)).keys, .facts_until = kForever});
  Provenance provenance;
  RunOptions options{.provenance = &provenance};
  log.attach(options);
  const RunRecord plain = run(schedule, options);
  RunRecord scrambled = plain;
  scramble_record(scrambled);
  CHECK(signatures_of(scrambled) == signatures_of(plain));
  const auto expected = causes_of(schedule, plain, {});
  CHECK(causes_of(schedule, scrambled, scramble_record) == expected);
  TreeSet<LinkKind> kinds;
  for (const Explanation::Failure& failure : summary_of(scrambled).failures) {
    const FailureCause& cause = expected.at(failure.name);
    const auto& all = scrambled.violations;
    const auto violation = algo::find(all, failure.name, &Violation::invariant);
    const FailureCause found =
        why::diagnose({schedule, scrambled, &log, &provenance, cause.minimal_sets, &told}, failure,
                      violation == all.end() ? nullptr : &*violation);
    CHECK_MESSAGE(without_quotes(found) == cause, cause_text(found));
    for (const CauseLink& each : cause.links) kinds.insert(each.kind);
  }
  return kinds;
}

}  // namespace

TEST_CASE("nonsense in place of every sentence changes no link, confirmation or signature") {
  namespace fs = std::filesystem;
  TreeSet<LinkKind> kinds;
  for (const auto& each : fs::directory_iterator(REJOIN_SOURCE_DIR "/tests/e2e/cluster/causes"))
    kinds.merge(check_wording(each.path().string()));
  for (const auto& each : fs::directory_iterator(REJOIN_SOURCE_DIR "/scenarios/cases")) {
    if (each.path().filename().string().starts_with("why-"))
      kinds.merge(check_wording(each.path().string()));
  }
  CHECK(kinds.size() >= 50);
}

}  // namespace rejoin::sim::explaining::wording_test
