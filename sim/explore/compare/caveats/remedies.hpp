// Changes of the built-in store's settings that may remove the harm of a hazard.
//
// These are only guesses. The caller offers one after a rerun has survived with it.
#pragma once

#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "model/comparison_record.hpp"
#include "sim/scenario/scenario.hpp"

namespace rejoin::sim {

inline constexpr char kRemedyMark = '+';

struct Remedy {
  std::string suffix;  // for the name of a hazard, such as `+passes+quorum`
  std::vector<Override> settings;
};

// Each fix that concerns the harm, and then all of them together. An external system has none.
[[nodiscard]] std::vector<Remedy> trial_remedies(const Scenario& scenario,
                                                 const HazardResult& result);
// An empty suffix changes nothing.
[[nodiscard]] tl::expected<Scenario, Diagnostics> with_remedy(const Scenario& scenario,
                                                              const std::string& suffix);

// False if the run may have survived only because it failed more operations than `before`, or had
// fewer guarantees to keep.
[[nodiscard]] bool is_tested_as_hard(const ComparedRun& run, const ComparedRun& before);

// A phrase for the change of design that usually removes such a harm. It may be empty.
[[nodiscard]] std::string usual_remedy(const HazardResult& result);

}  // namespace rejoin::sim
