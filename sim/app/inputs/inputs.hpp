// The files that a command reads, and the check that keeps it from overwriting them.
//
// Invariants:
// 1. A command checks each path that it will write before it runs anything or opens an output.
// 2. Paths are compared by the file that they lead to, once missing directories have been created.
// 3. Terminals, pipes and devices have no content to lose, and never conflict.
//
// It does not know the files that the user's code opens by itself, such as imported modules.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/app/cli/load.hpp"

namespace rejoin::app {

class Inputs {
 public:
  Inputs() = default;
  // `role` completes the sentence "`PATH` is ...", here and below.
  explicit Inputs(const std::vector<Job>& jobs, const std::string& role = "the scenario to run") {
    add_jobs(jobs, role);
  }

  // The file need not exist yet. An empty path adds nothing.
  Inputs& add_file(const std::string& path, const std::string& role);
  // Adds the files that the words of a shell command name.
  Inputs& add_command(const std::string& command, const std::string& role);
  // Adds the scenario's file, the files that it extends, and the code that it names.
  Inputs& add_scenario(const sim::Scenario& scenario, const std::string& role);
  Inputs& add_jobs(const std::vector<Job>& jobs, const std::string& role);
  // Adds the saved failures and the state that searches keep in this directory.
  Inputs& add_save_directory(const std::string& directory);

  // Text for standard error if writing to `path`, as `flag` asks, would overwrite an input.
  [[nodiscard]] std::optional<std::string> conflict(std::string_view flag,
                                                    const std::string& path) const;
  // The same for every file that a search may replace in this directory.
  [[nodiscard]] std::optional<std::string> conflict_in_save_directory(
      const std::string& directory) const;

 private:
  // Null if the file is not an input.
  [[nodiscard]] const std::string* role_of(const std::string& path) const;

  TreeMap<std::string, std::string> roles_{{"/proc/self/exe", "this program"}};  // by path
};

}  // namespace rejoin::app
