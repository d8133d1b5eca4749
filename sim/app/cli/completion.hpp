// What a shell offers while a command is typed. Its script asks `rejoin complete-words WORD...`, so
// that names, flags and values come from the registries and the parser of the program that runs.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/app/cli/command_help.hpp"

namespace rejoin::app {

// The hidden command behind every script.
inline constexpr std::string_view kCompleteWord = "complete-words";

// `words` are those after `rejoin`, up to the cursor; the last one is being typed, and may be
// empty. The first line says which paths fit as well: none, scenarios, files or folders. Each other
// line is a word that fits, whole, then a tab and what it means. Words that do not begin as the
// last one does are there, too: shells differ in what they take for a beginning.
[[nodiscard]] std::string completions(const std::vector<Usage>& commands,
                                      std::vector<std::string> words);

// For bash, zsh or fish; empty for any other shell.
[[nodiscard]] std::string completion_script(std::string_view shell);

}  // namespace rejoin::app
