// Comparisons in which some candidates run the built-in node, and others an external system.
#pragma once

#include "sim/explore/compare/plan.hpp"

namespace rejoin::sim::planning {

// Turns these strategies, and the systems that the command has, into candidates.
void mix_candidates(const Words& strategies, CompareRequest& command);

// If there are candidates of both kinds, each drops the settings of the file that are for the other
// kind. It does so by overrides, so that the commands in the report reproduce its runs.
void separate_settings(const Tree& file, CompareRequest& command);

// False for a path of --set or --vary that is for the other kind of candidate.
[[nodiscard]] bool applies_to(const CompareRequest& command, std::size_t candidate,
                              const std::string& path);

}  // namespace rejoin::sim::planning
