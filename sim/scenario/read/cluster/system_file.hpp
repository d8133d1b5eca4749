// `cluster.system: service.yaml` runs the system of another scenario file, with its own nodes and
// clients, through the timeline of this one.
#pragma once

#include <string_view>

#include "sim/scenario/parse/tree.hpp"
#include "sim/scenario/vocabulary.hpp"

namespace rejoin::sim {

// Whether this value of `cluster.system` or --system is the name of a file.
[[nodiscard]] inline bool is_system_file(std::string_view value) {
  return value.ends_with(".yaml") || value.ends_with(".yml");
}

// Takes `cluster`, `client` and `limits.settle` from `other`, and removes the settings of the
// built-in node. `name` is the value that named the other file.
void adopt_system(Tree& file, const Tree& other, const Tree& name, Problems& problems);

// An external system does not report removals, so this replaces each wait for one by a wait of
// `notices-after`. The outage grows by the time that the clients then need, because repair is
// measured only in a pause of the load.
void await_notice_instead_of_removal(Tree& file, Problems& problems);

// Applies `cluster.system: FILE`, of the file or of an override, and adds the files that it has
// read to `files`. Returns the other overrides.
[[nodiscard]] std::vector<Override> use_system_file(Tree& file, std::vector<Override> overrides,
                                                    const Vocabulary& vocabulary,
                                                    std::vector<std::string>& files,
                                                    Problems& problems);

}  // namespace rejoin::sim
