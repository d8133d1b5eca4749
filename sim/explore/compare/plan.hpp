// Turns the flags of `rejoin compare` into a scenario for each strategy and cell.
#pragma once

#include <optional>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "model/records/comparison_record.hpp"
#include "sim/app/outputs/baselines.hpp"
#include "sim/app/outputs/outputs.hpp"
#include "sim/app/search/spread_flags.hpp"
#include "sim/explore/compare/sizing.hpp"

namespace rejoin::app::compare_command {

// A path of the scenario and the values to try for it.
struct Vary {
  std::string path;
  Words values;
  bool is_from_file = false;
};

struct CompareCommand {
  Selection selection{};                                         // one file; no sync, no seed
  Words strategies{};                                            // A, or A+B; or systems
  std::string flag = "--sync";                                   // as ComparisonRecord has it
  std::vector<sim::ComparisonQuestion::Candidate> candidates{};  // one for each strategy, or none
  std::vector<Vary> vary{};
  sim::SeedRange seeds{};
  std::uint32_t jobs = 1;
  std::string reference{};      // empty: the first strategy
  Words metrics{};              // to be shown; empty: the usual ones
  std::string save_baseline{};  // a name; empty: none is saved
  std::string baseline{};       // a name; empty: none is compared with
  OutRequests outputs{};
  bool verbose = false;
  bool has_seeds = false;           // --seeds was given
  bool may_confirm = true;          // scaled winners, at full size
  bool restart = false;             // instead of resuming
  std::optional<Spread> spread{};   // none: the runs are made on this machine
  std::string chunk{};              // the file for the runs of one chunk; empty: a whole comparison
  std::string mixed_flags{};        // --sync and --system, if both were given
  std::vector<bool> is_external{};  // by candidate; empty unless there are some of both kinds
};

using Scenarios = std::vector<std::vector<sim::Scenario>>;  // by strategy and cell

// The command with the file's `candidates`, unless it names strategies, and with those of the
// file's `conditions` that it neither sets nor varies. The error is text for standard error.
[[nodiscard]] tl::expected<CompareCommand, std::string> with_question(CompareCommand command);

struct ComparisonPlan {
  ComparisonRecord record;  // as far as it is known before the first run
  ScenarioIdentity identity;
  Scenarios scenarios{};
  sim::ComparisonSize size{};
  std::string forecast{};  // a line on time and memory for standard error; empty if it is quick
};
// The error is text for standard error.
[[nodiscard]] tl::expected<ComparisonPlan, std::string> plan_comparison(
    const CompareCommand& command);

}  // namespace rejoin::app::compare_command
