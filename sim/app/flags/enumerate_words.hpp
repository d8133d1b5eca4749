// The words of `enumerate`: its flags, and what they mean.
#pragma once

#include <map>
#include <string>
#include <tl/expected.hpp>

#include "sim/app/cli/commands.hpp"
#include "sim/app/flags/explore_words.hpp"
#include "sim/app/flags/selection_words.hpp"

namespace rejoin::app {

// As they were given: what they mean is checked here, so that the messages are ours.
struct EnumerateWords {
  ExploreWords search;
  std::map<std::string, std::string> values;  // by flag
  std::map<std::string, bool> switches;
};

void declare_enumerate(CLI::App& command, SelectionWords& selection, EnumerateWords& words);
// The error is text for standard error.
[[nodiscard]] tl::expected<Command, std::string> enumerate_of(const CLI::App& command,
                                                              SelectionWords& selection,
                                                              const EnumerateWords& words);

}  // namespace rejoin::app
