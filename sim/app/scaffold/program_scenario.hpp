// The scenario that `rejoin init --program` writes.
#pragma once

#include <cstdint>
#include <string>

#include "sim/app/scaffold/program_look.hpp"

namespace rejoin::app {

// The promise of the server that the scenario checks.
enum class PromisedConsistency : std::uint8_t { linearizable, eventual };

// A key of `cluster.system` that was neither given nor found.
struct MissingKey {
  std::string key;
  std::string example;
  std::string consequence;  // a clause
};

struct ProgramScenario {
  std::string text{};
  std::vector<MissingKey> missing{};
  std::vector<std::string> untolerated{};  // the classes of fault that it does not draw
};

// `program_folder` is relative to the scenario.
[[nodiscard]] ProgramScenario program_scenario(const TrialRuns& trials, const ProgramLook& look,
                                               PromisedConsistency consistency,
                                               const std::string& program_folder);

}  // namespace rejoin::app
