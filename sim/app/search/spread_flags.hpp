// `--on` and the flags that go with it, for `fuzz` and `compare`.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "sim/app/cli/args.hpp"
#include "sim/explore/campaign/engines.hpp"

namespace rejoin::app {

struct Spread {
  sim::EngineOptions engine{};
  std::uint64_t chunk_size = 0;  // seeds or runs; 0: the command chooses
  std::uint64_t attempts = 0;    // for each chunk
  bool restart = false;
};

// `units`: what a chunk consists of, such as `seeds`. The command declares --restart and --chunk.
[[nodiscard]] Flags spread_flags(const std::string& units, const std::string& default_size);
// None without --on.
[[nodiscard]] std::optional<Spread> read_spread(Args& args, std::uint32_t jobs);

}  // namespace rejoin::app
