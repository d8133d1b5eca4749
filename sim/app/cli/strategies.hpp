// `--sync`, however people type it: `A+B`, `A + B`, `A,B`, `A B`, or twice.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/app/cli/args.hpp"

namespace rejoin::app {

// `none, merkle + read-repair` as `none` and `merkle+read-repair`.
[[nodiscard]] std::vector<std::string> strategies_in(std::string_view text);

// Of `FILE --sync none merkle` the last word was taken for a file: words that name a mechanism or a
// preset, and no file, are moved out of `files`. With `near`, those too that nearly do.
[[nodiscard]] std::vector<std::string> take_strategies(std::vector<std::string>& files, bool near);

// What is wrong with the names in `A+B`, as text for standard error; empty: nothing.
[[nodiscard]] std::string problem_of_strategy(const std::string& sync);

// The strategy of --sync, for a command that takes at most one. Takes stray words out of `files`.
[[nodiscard]] std::optional<std::string> read_strategy(Args& args, Words& files);

}  // namespace rejoin::app
