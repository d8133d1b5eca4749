// Scenarios of the system in fake_store.cpp, and questions about their records.
#pragma once

#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/run/run.hpp"
#include "sim/run/vocabulary.hpp"
#include "sim/scenario/scenario.hpp"

namespace rejoin::sim::fake_store {

inline constexpr const char* kConverge = "replicas-converge";
inline constexpr const char* kSurvive = "acknowledged-writes-survive";
inline constexpr const char* kLoad = "at: 1s, write: key-1..key-6";

using Names = TreeSet<std::string>;

inline Schedule schedule_in(const std::string& yaml, const std::vector<Override>& settings,
                            std::uint64_t seed = 1) {
  const auto scenario = read_scenario("t.yaml", yaml, linked_vocabulary(), settings);
  REQUIRE_MESSAGE(scenario.has_value(), to_text(scenario.error().front()));
  const auto schedule = scenario->materialise(seed);
  REQUIRE_MESSAGE(schedule.has_value(), to_text(schedule.error().front()));
  return *schedule;
}

// Three nodes have both checks of replicas. Each step is the inside of a YAML map.
inline Schedule schedule_of(const std::string& params, const std::vector<std::string>& steps,
                            const std::vector<Override>& settings = {}) {
  std::string yaml = "format: 1\ncluster: { system: { fake: { " + params + " } } }\n";
  yaml += std::string("check: [") + kSurvive + ", " + kConverge + "]\n";
  yaml += "limits: { settle: 10s }\ntimeline:\n";
  for (const std::string& step : steps) yaml += "  - { " + step + " }\n";
  return schedule_in(yaml, settings);
}

inline RunRecord run_of(const std::string& params, const std::vector<std::string>& steps,
                        const std::vector<Override>& settings = {}) {
  return run(schedule_of(params, steps, settings));
}

// Returns `INVARIANT CODE` for each violation, and the node if it has one.
inline Names violations_in(const RunRecord& record) {
  Names out;
  for (const Violation& each : record.violations) {
    out.insert(each.invariant + ' ' + each.code +
               (each.node.is_none() ? "" : ' ' + to_name(each.node)));
  }
  return out;
}

inline Names diagnoses_in(const RunRecord& record) {
  Names out;
  for (const Diagnosis& each : record.diagnoses) out.insert(each.code);
  return out;
}

inline Duration time_of(const RunRecord& record, const std::string& label) {
  const auto row = algo::find(record.transitions, label, &Transition::label);
  REQUIRE(row != record.transitions.end());
  return row->at.time_since_epoch();
}

inline std::uint64_t effects_of(const RunRecord& record, const std::string& fault) {
  std::uint64_t out = 0;
  for (const FaultRecord& each : record.faults) out += each.fault == fault ? each.did : 0;
  return out;
}

}  // namespace rejoin::sim::fake_store
