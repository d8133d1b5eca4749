// Turns the request for a comparison into a scenario for each strategy and cell.
//
// It parses no flags and prints nothing. Every error is text for standard error.
#pragma once

#include <functional>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "model/comparison_record.hpp"
#include "sim/explore/compare/sizing.hpp"
#include "sim/explore/fuzz/campaign.hpp"
#include "sim/rerun/selection.hpp"

namespace rejoin::sim::planning {

using Words = std::vector<std::string>;

// A path of the scenario and the values to try for it.
struct Vary {
  std::string path;
  Words values;
  bool is_from_file = false;
};

struct CompareRequest {
  Selection selection{};                                    // one file; no sync, no seed
  Words strategies{};                                       // A, or A+B; or systems
  std::string flag = "--sync";                              // as ComparisonRecord has it
  std::vector<ComparisonQuestion::Candidate> candidates{};  // one for each strategy, or none
  std::vector<Vary> vary{};
  SeedRange seeds{};
  std::string reference{};          // empty: the first strategy
  Words metrics{};                  // to be shown; empty: the usual ones
  std::string mixed_flags{};        // --sync and --system, if both were given
  std::vector<bool> is_external{};  // by candidate; empty unless there are some of both kinds
  bool needs_all_seeds = false;     // No strategy may drop out of a race.
};

struct LoadedFile {
  std::string file;  // The user can type this name again.
  Scenario scenario;
};

// The services that planning needs from the program that asks for a comparison.
struct Frontend {
  // Loads the selection's one file, without validating any seed.
  std::function<tl::expected<LoadedFile, std::string>(const Selection&)> load;
  // Returns the reasons why a worker cannot run that seed, or an empty string.
  std::function<std::string(const Scenario&, std::uint64_t seed)> validate;
  // Returns the flags that reproduce the selection, each after a space.
  std::function<std::string(const Selection&)> flags;
};

using Scenarios = std::vector<std::vector<Scenario>>;  // by strategy and cell

// Adds the file's `candidates`, unless the request names strategies, and those of the file's
// `conditions` that it neither sets nor varies.
[[nodiscard]] tl::expected<CompareRequest, std::string> with_question(CompareRequest command,
                                                                      const Frontend& frontend);

struct Plan {
  ComparisonRecord record;  // It has no runs, version, commit or fingerprint yet.
  LoadedFile base;          // This is the scenario without the strategies and the varied values.
  std::vector<Scenario> incidents;  // These are the base scenario in each incident of the file.
  Scenarios scenarios{};
  std::vector<std::string> notes{};  // Each is a line for standard error.
};
[[nodiscard]] tl::expected<Plan, std::string> plan_comparison(const CompareRequest& command,
                                                              const Frontend& frontend);

// Fits the runs to the resources, and enters their scale into the plan's record.
[[nodiscard]] tl::expected<ComparisonSize, std::string> choose_size(Plan& plan,
                                                                    const Resources& resources);

}  // namespace rejoin::sim::planning
