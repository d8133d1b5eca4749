// The flags of `rejoin fuzz` as sim/app/search needs them, and the parts that other commands use.
#pragma once

#include <optional>
#include <string>

#include "sim/app/cli/shared_flags.hpp"
#include "sim/app/outputs/outputs.hpp"
#include "sim/explore/campaign/engines.hpp"
#include "sim/explore/fuzz/fuzz.hpp"

namespace rejoin::app {

// Of `fuzz --on`.
struct Spread {
  sim::EngineOptions engine{};
  std::uint64_t chunk_size = 0;  // seeds
  std::uint64_t attempts = 0;    // for each chunk
  bool restart = false;
};

struct FuzzCommand : SearchCommand {
  sim::SeedRange seeds{};
  std::optional<sim::Guide> guide{};  // none: sim::default_guide
  OutRequests outputs{};
  std::optional<Spread> spread{};  // none: the seeds run on this machine
  std::string chunk{};             // the file for the tally of one chunk; empty: a whole campaign
  bool verbose = false;
};

[[nodiscard]] sim::FuzzOptions search_options(const SearchCommand& command, const Job& job);

}  // namespace rejoin::app
