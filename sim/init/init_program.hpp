// `rejoin init` with --program, --node, --procfile or --compose: the first scenario for servers
// that exist.
#pragma once

#include "sim/app/cli/args.hpp"
#include "sim/app/cli/commands.hpp"

namespace rejoin::app {

// The flags that describe such servers, and those that only they take.
[[nodiscard]] Flags server_flags();
// The first of them that says what to run. Empty if there is none; the others are rejected then.
[[nodiscard]] std::string server_source(Args& args);
[[nodiscard]] Action read_server_flags(Args& args, const std::string& source);

}  // namespace rejoin::app
