// The words of `explain`: its flags, and whether its argument is a file or a name.
#pragma once

#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "sim/app/cli/commands.hpp"
#include "sim/app/flags/selection_words.hpp"

namespace rejoin::app {

// As they were given: what they mean is checked here, so that the messages are ours.
struct ExplainWords : SelectionWords {
  std::string failure;
  std::vector<std::string> without;
  std::string weathers;
  std::string jobs;
  std::string format = "text";
  std::vector<std::string> outs;
  bool open = false;
};

void declare_explain(CLI::App& command, ExplainWords& words);
// An ExplainCommand for a file; for a name, which takes no --open, a PrintCommand. The error is
// text for standard error.
[[nodiscard]] tl::expected<Command, std::string> explain_of(ExplainWords& words,
                                                            const CLI::App& command);
[[nodiscard]] std::vector<std::string> explain_out_kinds();

}  // namespace rejoin::app
