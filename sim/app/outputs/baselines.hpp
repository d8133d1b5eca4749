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

// The names of those that exist, sorted.
[[nodiscard]] std::vector<std::string> saved_baselines(const std::string& scenario);
// Makes the folder, and sees that it can be written to.
[[nodiscard]] std::optional<std::string> prepare_baseline(const std::string& scenario,
                                                          const std::string& name);
[[nodiscard]] std::optional<std::string> save_baseline(const ComparisonRecord& record,
                                                       const std::string& name);
// Of the same scenario, with some of these strategies, seeds and cells.
[[nodiscard]] tl::expected<ComparisonBaseline, std::string> load_baseline(
    const ComparisonRecord& record, const std::string& name);

}  // namespace rejoin::app
