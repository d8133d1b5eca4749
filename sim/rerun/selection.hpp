// The scenarios that a user has asked for, before they are loaded.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "model/schedule.hpp"
#include "sim/scenario/scenario.hpp"

namespace rejoin::sim {

// Inclusive at both ends.
struct SeedRange {
  std::uint64_t first = 1;
  std::uint64_t last = 1;
  // 0 for what would be 2^64.
  [[nodiscard]] std::uint64_t count() const { return last - first + 1; }
};

// The scenario files to run, and the changes that flags make to them.
struct Selection {
  std::vector<std::string> files;
  std::optional<std::uint64_t> seed = {};  // instead of the file's
  std::vector<Override> overrides = {};
  std::optional<std::string> sync = {};    // A, or A+B
  std::optional<std::string> system = {};  // instead of the file's
  bool expectations = true;
  // Maelstrom's flags as they can be typed again, each after a space, and the changes that they
  // stand for. These apply before `overrides`.
  std::string maelstrom_flags = {};
  std::vector<Override> maelstrom_overrides = {};
  bool is_compared = false;  // with other strategies, which must all get the same versions
};

// For a mechanism that cannot work without versions.
[[nodiscard]] inline Override simplest_versions() {
  return {"versions", "timestamp"};
}

// The mechanisms as --sync takes them: `none`, `rejoin-sync+read-repair`.
[[nodiscard]] std::string sync_of(const Schedule& schedule);

}  // namespace rejoin::sim
