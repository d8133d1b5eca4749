// The saved results of `compare --save-baseline`. Errors are text for standard error.
//
// Invariant: a baseline is replaced as a whole, or stays as it was.
#pragma once

#include <optional>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "model/records/comparison_record.hpp"
#include "reports/comparison/comparison.hpp"
#include "sim/app/cli/commands.hpp"

namespace rejoin::app {

// Identifies the scenario of a baseline, in addition to ComparisonRecord::fingerprint.
struct ScenarioIdentity {
  std::string settings_fingerprint;  // does not depend on the scenario's description
  bool is_shipped = false;           // an upgrade of rejoin may have changed its description
  bool uses_preset = false;          // a new simulation version may have changed its settings
};

// The names of those that exist, sorted.
[[nodiscard]] std::vector<std::string> saved_baselines(const std::string& scenario);
// Makes the folder, and sees that it can be written to.
[[nodiscard]] std::optional<std::string> prepare_baseline(const std::string& scenario,
                                                          const std::string& name);
[[nodiscard]] std::optional<std::string> save_baseline(const ComparisonRecord& record,
                                                       const ScenarioIdentity& identity,
                                                       const std::string& name);
// Accepts a baseline of the same scenario that has some of the record's strategies, seeds and
// configurations. Prints a warning if the scenario cannot be verified.
[[nodiscard]] tl::expected<ComparisonBaseline, std::string> load_baseline(
    const ComparisonRecord& record, const ScenarioIdentity& identity, const std::string& name);

}  // namespace rejoin::app
