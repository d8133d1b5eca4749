// What tells one search from another: so that none resumes, or replays the failures of, another
// one.
#pragma once

#include <string>
#include <string_view>

#include "model/schedule.hpp"
#include "model/tree_map.hpp"
#include "sim/app/cli/commands.hpp"

namespace rejoin::app {

// Twelve hexadecimal digits.
[[nodiscard]] std::string short_hash(std::string_view bytes);
// By name, of the files beside the scenario that a hosted system or judge names: `python3 node.py`.
[[nodiscard]] TreeMap<std::string, std::string> hashes_of_code(const Schedule& schedule);
// The folder, or one in it: what --sync, --system and --set make of a scenario is another one.
[[nodiscard]] std::string folder_for(const std::string& folder, const Selection& selection);

}  // namespace rejoin::app
