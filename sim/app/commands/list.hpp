// What `rejoin list` can show.
#pragma once

#include <string>
#include <string_view>

#include "reports/terminal/page.hpp"
#include "sim/app/cli/command_spec.hpp"
#include "sim/scenario/builtin.hpp"

namespace rejoin::app {

[[nodiscard]] Names listed_kinds();
// Of that kind, `fault` or `faults`; none where there is no such kind.
[[nodiscard]] Names listed_names(std::string_view kind);
// What the name means in each kind that has it, for `rejoin explain`; empty: none has.
[[nodiscard]] std::string meanings_of(std::string_view name);

// ---- list_scenarios.cpp ----
// A row a folder of built-in scenarios.
void put_scenario_folders(reports::Page& page);
// The file as whoever wants to change it needs it: with nothing in others.
[[nodiscard]] std::string copy_of(const sim::BuiltinFile& file);
// All of them, a line each; those of a folder; or, named, one file as a copy of it works.
[[nodiscard]] ExitStatus list_scenarios(const std::string& name);
[[nodiscard]] Names scenario_names();

}  // namespace rejoin::app
