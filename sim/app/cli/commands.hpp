// The vocabulary that all commands share: exit statuses, the choice of scenarios, and printing.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/release.hpp"
#include "sim/app/commit.hpp"
#include "sim/scenario/scenario.hpp"

namespace rejoin::app {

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

// The scenario files to run, and the changes that flags make to them.
struct Selection {
  std::vector<std::string> files;
  std::optional<std::uint64_t> seed = {};  // instead of the file's
  std::vector<sim::Override> overrides = {};
  std::optional<std::string> sync = {};    // A, or A+B
  std::optional<std::string> system = {};  // instead of the file's
  bool expectations = true;
  // Maelstrom's flags as they can be typed again, each after a space, and the changes that they
  // stand for. These apply before `overrides`.
  std::string maelstrom_flags = {};
  std::vector<sim::Override> maelstrom_overrides = {};
  bool is_compared = false;  // with other strategies, which must all get the same versions
};

// `error: WHAT`, and `  hint: HINT` unless that is empty.
[[nodiscard]] std::string error_text(std::string_view what, std::string_view hint = {});
// ``did you mean `NEAREST`? KIND: a, b, c``.
[[nodiscard]] std::string hint_of(std::string_view name, const std::vector<std::string>& known,
                                  std::string_view kind);
[[nodiscard]] std::string replaced(std::string text, std::string_view from, std::string_view to);
// Replaces each name by its value, in order. A line that uses an empty value is left out.
using TemplateValues = std::vector<std::pair<std::string_view, std::string>>;
[[nodiscard]] std::string filled_template(std::string_view text, const TemplateValues& values);
void print(std::string_view text);        // to standard output
void print_error(std::string_view text);  // to standard error
// Screen lines that print_error() has written.
[[nodiscard]] std::size_t& error_lines();
// Prints to standard error and returns `status`.
[[nodiscard]] ExitStatus fail_with(std::string_view text,
                                   ExitStatus status = ExitStatus::bad_input);
// Standard output is a terminal and NO_COLOR is not set.
[[nodiscard]] bool wants_colour();

}  // namespace rejoin::app
