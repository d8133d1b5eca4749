// Lets the seed choose the machines on which real programs run.
//
// Invariants:
// 1. A setting that the file states is never drawn.
// 2. All draws are recorded in the schedule, and a schedule that was written to a file draws
// nothing.
#pragma once

#include <string_view>
#include "model/schedule.hpp"
#include "sim/scenario/parse/tree.hpp"

namespace rejoin::sim {

void draw_machines(const Tree& file, std::uint64_t seed, Schedule& schedule);

// Whether `nemesis.tolerates` has the class `any-filesystem`, and the file leaves it the choice.
[[nodiscard]] bool draws_filesystem(const Tree& file);

// Whether seeds of this file differ in the setting at that path, such as `disk.sync`.
[[nodiscard]] bool draws_machine_setting(const Tree& file, const Schedule& schedule,
                                         std::string_view path);

}  // namespace rejoin::sim
