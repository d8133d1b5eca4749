// Both ends of `--on`: what the master asks nodes to run, and what a node does for it.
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

// The command and the seeds that the nodes run.
struct RemoteWork {
  sim::ChunkOrigin origin;
  sim::SeedRange seeds;
  std::string identity;  // whatever else tells it from other work
  std::string command;   // `fuzz`
  std::string file;
  std::string flags;
  const sim::Scenario& scenario;
};

// Its chunks go below `folder`, which exists. The error is text for standard error.
[[nodiscard]] tl::expected<Remote, std::string> open_remote(const Spread& spread,
                                                            const std::string& folder,
                                                            const RemoteWork& work);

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
// The same with a hash of the program.
[[nodiscard]] std::string build_words();
// The files of a hosted system, each with its hash.
[[nodiscard]] std::string code_words(const sim::Scenario& scenario);

}  // namespace rejoin::app
