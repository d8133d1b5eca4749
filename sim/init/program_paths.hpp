// Guesses the URL paths that a server serves, from the files that its command names.
#pragma once

#include <string>
#include <vector>

namespace rejoin::app {

// Each list has the most likely path first, and is short enough to try.
struct ProgramPaths {
  std::vector<std::string> prefixes{};  // that a key may follow: `/v1/objects/`
  std::vector<std::string> probes{};    // that may report readiness: `/healthz`
};

[[nodiscard]] ProgramPaths paths_of_program(const std::string& command);

}  // namespace rejoin::app
