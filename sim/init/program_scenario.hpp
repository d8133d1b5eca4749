// The scenario that `rejoin init` writes for a program or a deployment.
#pragma once

#include <cstdint>
#include <string>

#include "sim/init/program_look.hpp"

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

// `program_folder` is relative to the scenario. `notes` become comments.
[[nodiscard]] ProgramScenario program_scenario(const TrialRuns& trials, const ProgramLook& look,
                                               PromisedConsistency consistency,
                                               const std::string& program_folder,
                                               const std::vector<std::string>& notes);

}  // namespace rejoin::app
