// The vocabulary that all commands share: exit statuses, the choice of scenarios, and printing.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/release.hpp"
#include "reports/terminal/errors.hpp"
#include "sim/app/commit.hpp"
#include "sim/rerun/selection.hpp"
#include "sim/scenario/scenario.hpp"

namespace rejoin::app {

using reports::error_text;
using reports::hint_of;
using reports::replaced;
using sim::Selection;

// Scripts and CI depend on these values.
enum class ExitStatus : int {
  as_expected = 0,
  not_as_expected = 1,  // an invariant broke, an expectation was missed, vacuous, unbounded
  bad_input = 2,        // or usage; nothing was run
  replays_differ = 3,
  own_failure = 4,
  not_judged = 125,   // of `run --bisect`: skip this commit
  interrupted = 130,  // the results so far are reported and saved
};

// Replaces each name by its value, in order. A line that uses an empty value is left out.
using TemplateValues = std::vector<std::pair<std::string_view, std::string>>;
[[nodiscard]] std::string filled_template(std::string_view text, const TemplateValues& values);
void print(std::string_view text);  // to standard output
// On a terminal, these two wrap lines that are too long, except commands and quoted source lines.
void print_wrapped(std::string_view text);  // to standard output
void print_error(std::string_view text);    // to standard error
// Screen lines that print_error() has written.
[[nodiscard]] std::size_t& error_lines();
// Prints to standard error and returns `status`.
[[nodiscard]] ExitStatus fail_with(std::string_view text,
                                   ExitStatus status = ExitStatus::bad_input);
// Standard output is a terminal and NO_COLOR is not set.
[[nodiscard]] bool wants_colour();

}  // namespace rejoin::app
