// --maelstrom, --workload, and the flags of `maelstrom test` (src/maelstrom/core.clj).
//
// --maelstrom and --workload alone run a built-in scenario, with its faults. With --bin or any
// other flag of Maelstrom, every setting that is not given has Maelstrom's default instead.
#pragma once

#include "sim/app/cli/args.hpp"
#include "sim/app/cli/trace.hpp"

namespace rejoin::app {

[[nodiscard]] Flags maelstrom_flags();
// Chooses the workload's scenario if `selection` has no file.
void read_maelstrom(Args& args, Selection& selection);

// --log-stderr, --log-net-send and --log-net-recv, for `run`.
[[nodiscard]] Flags maelstrom_log_flags();
[[nodiscard]] std::optional<TracePrinter::Log> read_maelstrom_log(Args& args);

}  // namespace rejoin::app
