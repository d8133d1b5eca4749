// Helpers of the metamorphic tests, which compare two forms of a scenario instead of knowing a
// result.
#pragma once

#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "model/listing.hpp"
#include "model/tree_map.hpp"
#include "sim/run/run.hpp"
#include "sim/run/vocabulary.hpp"
#include "sim/scenario/scenario.hpp"

namespace rejoin::sim::metamorphic {

inline const Vocabulary& registries() {
  static const Vocabulary all = linked_vocabulary();
  return all;
}

inline Scenario scenario_from(const std::string& text, const std::vector<Override>& changes = {}) {
  const auto scenario = read_scenario("case.yaml", text, registries(), changes);
  if (!scenario) FAIL(to_text(scenario.error().front()));
  return *scenario;
}

inline Schedule schedule_from(const std::string& text, const std::vector<Override>& changes = {},
                              std::uint64_t seed = 1) {
  return scenario_from(text, changes).materialise(seed).value();
}

inline TreeSet<std::string> violated_in(const RunRecord& record) {
  TreeSet<std::string> names;
  for (const Violation& each : record.violations) names.insert(each.invariant);
  return names;
}

// The verdict, the violated invariants, the checks that ran and those that were withdrawn.
inline std::string outcome_of(const RunRecord& record) {
  std::string out = std::string(to_name(record.verdict)) + " [" + join(violated_in(record)) + "]";
  for (const auto& [name, count] : record.judged) out += (count == 0 ? " ?" : " +") + name;
  for (const auto& [name, gap] : record.scope.withdrawn) out += " -" + name;
  return out;
}

}  // namespace rejoin::sim::metamorphic
