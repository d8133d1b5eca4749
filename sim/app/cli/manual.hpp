// Manual pages, as man(7) has them: made of what `--help` is made of.
#pragma once

#include <string>
#include <vector>

#include "sim/app/cli/command_help.hpp"

namespace rejoin::app {

// rejoin(1), or the page of a command: rejoin-run(1). `commands` are all that there are.
[[nodiscard]] std::string manual_page(const Usage& usage, const std::vector<Usage>& commands);

}  // namespace rejoin::app
