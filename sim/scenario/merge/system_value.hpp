// `cluster.system`: what runs on the nodes, and how a file says it.
//
//   system: primary-backup
//   system: { primary-backup: { acks: 2 } }
//   system: { handler: "python3 node.py", retries: true, settings: { acks: 2 } }
#pragma once

#include "sim/scenario/parse/tree.hpp"
#include "sim/scenario/vocabulary.hpp"

namespace rejoin::sim {

// Whether it has a key that says what unmodified programs to run, and so needs no `program`.
[[nodiscard]] bool implies_program(const Tree& system);

// As the last of these: one map, first the name with the first parameter (null: not given), then
// parameters by name. What names no system stays as it is.
[[nodiscard]] Tree flat_system(const Tree& system, const Vocabulary& vocabulary);

// `over` on top of `base`: parameters of the same system merge, another system replaces it.
[[nodiscard]] Tree merge_system(const Tree& base, const Tree& over, const Vocabulary& vocabulary);

}  // namespace rejoin::sim
