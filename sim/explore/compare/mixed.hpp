// Comparisons in which some candidates run the built-in node, and others an external system.
#pragma once

#include "sim/explore/compare/plan.hpp"

namespace rejoin::sim::planning {

// Turns these strategies, and the systems that the command has, into candidates.
void mix_candidates(const Words& strategies, CompareRequest& command);

// Replaces each file of --system that has `candidates` by those variants of its system.
void add_variants(CompareRequest& command, const Frontend& frontend);

// False for a path of --set or --vary that is for the other kind of candidate.
[[nodiscard]] bool applies_to(const CompareRequest& command, std::size_t candidate,
                              const std::string& path);

// Next to a system file, a name in --sync means the scenario's candidate of that name, if it has
// one.
void use_sketches(const std::vector<ComparisonQuestion::Candidate>& of_file,
                  CompareRequest& command);

}  // namespace rejoin::sim::planning
