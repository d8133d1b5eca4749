// The flags of `rejoin compare`, and their connection to the planning in sim/explore/compare.
#pragma once

#include <optional>
#include <string>
#include <tl/expected.hpp>

#include "sim/app/outputs/baselines.hpp"
#include "sim/app/outputs/outputs.hpp"
#include "sim/app/search/spread_flags.hpp"
#include "sim/explore/compare/plan.hpp"

namespace rejoin::app::compare_command {

using sim::planning::Vary;

struct CompareCommand : sim::planning::CompareRequest {
  std::uint32_t jobs = 1;
  std::string save_baseline{};  // a name; empty: none is saved
  std::string baseline{};       // a name; empty: none is compared with
  OutRequests outputs{};
  bool verbose = false;
  bool may_confirm = true;  // scaled winners, at full size
  bool runs_hazards = true;
  bool may_rerun = true;           // losers, with other settings
  bool restart = false;            // instead of resuming
  std::optional<Spread> spread{};  // none: the runs are made on this machine
  std::string chunk{};             // the file for the runs of one chunk; empty: a whole comparison
};

// Completes the command from its file. The error is text for standard error.
[[nodiscard]] tl::expected<CompareCommand, std::string> with_question(CompareCommand command);

struct ComparisonPlan {
  ComparisonRecord record;  // as far as it is known before the first run
  ScenarioIdentity identity;
  sim::planning::Scenarios scenarios{};
  sim::ComparisonSize size{};
};
// Prints the notes and warnings of the plan. The error is text for standard error.
[[nodiscard]] tl::expected<ComparisonPlan, std::string> plan_comparison(
    const CompareCommand& command);

}  // namespace rejoin::app::compare_command
