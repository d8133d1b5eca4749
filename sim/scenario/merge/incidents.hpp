// `incidents`: named variants of a scenario, each written like a file that extends it.
#pragma once

#include <vector>

#include "sim/scenario/parse/tree.hpp"
#include "sim/scenario/vocabulary.hpp"

namespace rejoin::sim {

// Whether a search runs the incident before its seeds, instead of running a campaign for it.
[[nodiscard]] bool is_of_checkup(const Entry& incident);

// Replaces `incidents: standard`, or `standard: true` among other incidents, with the built-in
// ones. If the file removes one that is also `inherited`, the removal stays for the later merge.
void write_out_standard_incidents(Tree& file, const Vocabulary& vocabulary, Problems& problems,
                                  const Tree* inherited = nullptr);

// Checks the form of `incidents`, and merges the one that `incident` names into the file. Both
// fields may come from overrides. Returns the other overrides, which apply on top of the incident.
[[nodiscard]] std::vector<Override> apply_incident(Tree& file,
                                                   const std::vector<Override>& overrides,
                                                   const Vocabulary& vocabulary,
                                                   std::string& chosen_name, Problems& problems);

}  // namespace rejoin::sim
