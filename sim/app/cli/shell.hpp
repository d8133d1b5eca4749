// Commands as a reader copies them into a shell.
#pragma once

#include <string>
#include <vector>

#include "reports/shell_word.hpp"
#include "sim/app/cli/commands.hpp"

namespace rejoin::app {

using reports::program_words;
using reports::set_program_words;
using reports::shell_word;

// ` --set client.write=one`, or what set it.
[[nodiscard]] std::string set_flag(const sim::Override& set);
// The flags that change what is run: `--sync none --set client.write=one`; may be empty.
[[nodiscard]] std::string flags_of(const Selection& selection);
// The same with a leading space, unless there are none.
[[nodiscard]] std::string appended_flags(const Selection& selection);
// `rejoin run FILE --seed N`, with the flags that repeat the run.
[[nodiscard]] std::string rerun_command(const std::string& file, std::uint64_t seed,
                                        const Selection& selection);

}  // namespace rejoin::app
