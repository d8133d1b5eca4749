// `--sync`, however people type it: `A+B`, `A + B`, `A,B`, `A B`, or twice.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <vector>

namespace rejoin::app {

// `none, merkle + read-repair` as `none` and `merkle+read-repair`.
[[nodiscard]] std::vector<std::string> strategies_in(std::string_view text);

// Of `FILE --sync none merkle` the last word was taken for a file: words that name a mechanism or a
// preset, and no file, are moved out of `files`. With `near`, those too that nearly do.
[[nodiscard]] std::vector<std::string> take_strategies(std::vector<std::string>& files, bool near);

// What is wrong with the names in `A+B`, as text for standard error; empty: nothing.
[[nodiscard]] std::string problem_of_strategy(const std::string& sync);

// `rejoin COMMAND` takes one strategy and was given several: what to type instead, as text for
// standard error.
[[nodiscard]] std::string complain_of_several(const std::string& command, const std::string& file,
                                              const std::vector<std::string>& strategies);

// The one that `rejoin COMMAND` is to use, if any: `words` are those of --sync, if it was given,
// and words that follow it may have been taken for files. The error is text for standard error.
[[nodiscard]] tl::expected<std::optional<std::string>, std::string> strategy_of(
    const std::vector<std::string>& words, bool given, const std::string& command,
    std::vector<std::string>& files);

}  // namespace rejoin::app
