// The project that is being searched, as git knows it.
#pragma once

#include <string>

namespace rejoin::sim {

struct Project {
  std::string folder{};  // in its repository; empty: git knows of none
  // Twelve digits, then `+` and a hash of the changes if tracked files have any. Empty: unknown.
  std::string commit{};
  std::string subject{};

  // The repository that holds the scenario file, or else that of the current folder. The variable
  // REJOIN_PROJECT_COMMIT overrides both.
  [[nodiscard]] static Project of(const std::string& scenario_file);
  // Whether this commit is a proper ancestor of the other. False if git cannot tell.
  [[nodiscard]] bool is_before(const std::string& other) const;
};

}  // namespace rejoin::sim
