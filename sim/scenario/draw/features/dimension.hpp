// Reads the sections `features` and `knobs`: the settings that each seed draws, and their values.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/scenario/parse/tree.hpp"
#include "sim/scenario/vocabulary.hpp"

namespace rejoin::sim {

using OptionId = std::pair<std::size_t, std::size_t>;  // a dimension, and one of its options

// At most one of its options is part of a configuration.
struct Dimension {
  struct Option {
    std::string name;  // such as `versions=dvv`
    std::vector<Override> overrides{};
    std::vector<std::string> implied{};  // of a preset: the paths that it sets
    std::uint32_t weight = 1;            // 0 if a pin rules it out
    Mark mark{};                         // without a source if it comes from a registry
    Tree with{};
    Tree without{};
    std::vector<std::vector<OptionId>> needs{};  // one option of each list is drawn with it
    TreeSet<OptionId> excluded{};                // never drawn with it; this is symmetric
    TreeSet<OptionId> shadowed{};  // of a preset: drawn with it only if a pair or `with` asks
  };
  std::string key{};       // by which `with` and `without` name it
  std::uint64_t hash = 0;  // keys its draws
  std::vector<Option> options{};
  bool is_feature = false;      // the search covers its pairs; otherwise it is a knob
  std::uint32_t percent = 100;  // of the seeds that draw it
  std::string plugin{};  // of a plugin's parameter: the path of the plugin, such as `sync.merkle`
};

// In the order in which they are drawn: features, knobs, and the parameters of plugins.
[[nodiscard]] std::vector<Dimension> read_dimensions(const Tree& file, const Vocabulary& vocabulary,
                                                     Problems& problems);

// Of the options that can be drawn, in order.
[[nodiscard]] std::vector<OptionId> option_ids(const std::vector<Dimension>& dimensions);

// Without aliases, and with a dot after each key.
[[nodiscard]] std::string current_path(const std::string& path);
// The paths of all values in a map, below `prefix`.
[[nodiscard]] std::vector<std::string> leaf_paths(const Tree& tree, const std::string& prefix = {});
// Whether `path` is `parent`, or lies below it.
[[nodiscard]] bool is_within_path(const std::string& path, const std::string& parent);

}  // namespace rejoin::sim
