// Runs without the bug that `rejoin-hunt --bug` has planted.
#pragma once

#include "sim/explore/trial.hpp"

namespace rejoin::app {

// For workers that run without that bug: a shrunk failure must pass there. Empty if none is
// planted.
[[nodiscard]] sim::Work sound_work(const sim::RunOptions& run);

}  // namespace rejoin::app
