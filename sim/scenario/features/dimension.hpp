// Reads the sections `features` and `knobs`: the settings that each seed draws, and their values.
#pragma once

#include <string>
#include <vector>

#include "sim/scenario/scenario.hpp"
#include "sim/scenario/yaml/tree.hpp"

namespace rejoin::sim {

// At most one of its options is part of a configuration.
struct Dimension {
  struct Option {
    std::string name;  // such as `versions=dvv`
    std::vector<Override> overrides{};
    std::vector<std::string> implied{};  // of a preset: the paths that it sets
    std::uint32_t weight = 1;
    Mark mark{};  // without a source if it comes from a registry
  };
  std::vector<Option> options{};
  bool is_feature = false;      // the search covers its pairs; otherwise it is a knob
  std::uint32_t percent = 100;  // of the seeds that draw it
  std::string plugin{};  // of a plugin's parameter: the path of the plugin, such as `sync.merkle`
};

// In the order in which they are drawn: features, knobs, and the parameters of plugins.
[[nodiscard]] std::vector<Dimension> read_dimensions(const Tree& file, const Vocabulary& vocabulary,
                                                     Problems& problems);

// The paths of all values in a map, below `prefix`.
[[nodiscard]] std::vector<std::string> leaf_paths(const Tree& tree, const std::string& prefix = {});
// Whether `path` is `parent`, or lies below it.
[[nodiscard]] bool is_within_path(const std::string& path, const std::string& parent);

}  // namespace rejoin::sim
