// The words of `check`: its flags, and what they mean.
#pragma once

#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "sim/app/cli/commands.hpp"

namespace CLI {
class App;
}

namespace rejoin::app {

// As they were given: what they mean is checked here, so that the messages are ours.
struct CheckWords {
  std::vector<std::string> files;
  std::vector<std::string> checks;
  std::vector<std::string> initials;
  bool nil_unknown = false;
  std::string format = "text";
};

void declare_check(CLI::App& command, CheckWords& words);
// The error is text for standard error.
[[nodiscard]] tl::expected<Command, std::string> check_of(const CheckWords& words);

}  // namespace rejoin::app
