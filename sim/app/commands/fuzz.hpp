// The flags of `rejoin fuzz` as sim/app/search needs them, and the parts that other commands use.
#pragma once

#include <optional>
#include <string>

#include "sim/app/cli/shared_flags.hpp"
#include "sim/app/outputs/outputs.hpp"
#include "sim/app/search/spread_flags.hpp"
#include "sim/explore/fuzz/fuzz.hpp"

namespace rejoin::app {

struct FuzzCommand : SearchCommand {
  sim::SeedRange seeds{};
  std::optional<sim::Guide> guide{};  // none: sim::default_guide
  OutRequests outputs{};
  std::optional<Spread> spread{};  // none: the seeds run on this machine
  std::string chunk{};             // the file for the tally of one chunk; empty: a whole campaign
  bool verbose = false;
  std::vector<std::string> regressions = {};
  std::string keep_files{};  // a directory; empty: none are kept
  bool runs_checkup = true;
  bool runs_seeds = true;
};

[[nodiscard]] sim::FuzzOptions search_options(const SearchCommand& command, const Job& job);

}  // namespace rejoin::app
