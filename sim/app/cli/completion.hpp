// Shell completion. The scripts call `rejoin complete-words WORD...`, so candidates always come
// from the commands and plugins of the program that runs.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "sim/app/cli/command_spec.hpp"

namespace rejoin::app {

inline constexpr std::string_view kCompleteWord = "complete-words";

// `words` are those after `rejoin`, up to the cursor; the last one is being typed and may be empty.
// The first line is Completion::paths. Each other line is a whole candidate, a tab and its
// description. Candidates are not filtered by prefix, because shells differ in how they match.
[[nodiscard]] std::string completions(Words words);

// Completers that several flags share.
void complete_commands(Completion& line);
void complete_files(Completion& line);
void complete_directories(Completion& line);
void complete_scenarios(Completion& line);
void complete_strategies(Completion& line);  // `A+B`, and lists of those
void complete_settings(Completion& line);    // `PATH=VALUE`
// The names of `rejoin list KIND`.
[[nodiscard]] Completer complete_listed(std::string kind);

// The scenario that the line names, if it can be read.
[[nodiscard]] std::optional<sim::Scenario> scenario_on(const Completion& line);

}  // namespace rejoin::app
