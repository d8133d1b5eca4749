// The flags of `rejoin run` that need more than the runner, and the replay of saved failures.
#pragma once

#include <memory>

#include "sim/app/cli/args.hpp"
#include "sim/app/runner/run_extension.hpp"

namespace rejoin::app {

[[nodiscard]] Flags full_run_flags();
[[nodiscard]] std::shared_ptr<RunExtension> read_full_run(Args& args);

}  // namespace rejoin::app
