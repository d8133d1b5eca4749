// Facts about this build. They have a file of their own because every commit recompiles it.
#pragma once

#include <string>

namespace rejoin::app {

// Empty if the sources were not in a repository.
[[nodiscard]] std::string build_commit();

// Whether this is the barely optimized program that `./dev run` builds.
[[nodiscard]] bool is_quick_build();

}  // namespace rejoin::app
