// Both ends of `fuzz --on`: what the master asks nodes to run, and what a node does for it.
#pragma once

#include <memory>
#include <string>
#include <tl/expected.hpp>

#include "sim/app/cli/load.hpp"
#include "sim/app/commands/fuzz.hpp"
#include "sim/explore/campaign/master.hpp"
#include "sim/explore/fuzz/fuzz.hpp"

namespace rejoin::app {

struct Remote {
  std::string key;  // the same for commands whose chunks are the same
  sim::ChunkPlan plan;
  std::unique_ptr<sim::BatchEngine> engine;
};

// For a command with `spread`, whose failures go to `folder`. The error is text for standard error.
[[nodiscard]] tl::expected<Remote, std::string> open_remote(const FuzzCommand& command,
                                                            const Job& job,
                                                            const std::string& folder,
                                                            const sim::Project& project);

// For a command with `chunk`. As expected once the file is there, whatever its seeds came to.
[[nodiscard]] ExitStatus write_chunk(const FuzzCommand& command, const Job& job,
                                     sim::FuzzOptions options);

// `0.1.0 1f3a90c2b7d4`, and the planted bug if there is one.
[[nodiscard]] std::string version_words();

}  // namespace rejoin::app
