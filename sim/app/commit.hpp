// The commit of this build. It has a header of its own because every commit recompiles commit.cpp.
#pragma once

#include <string>

namespace rejoin::app {

// Empty if the sources were not in a repository.
[[nodiscard]] std::string build_commit();

}  // namespace rejoin::app
