// A scenario file that is parsed once, and then read with many different overrides.
//
// Invariant: reading one incident takes no longer if the file has many others.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/scenario/parse/tree.hpp"
#include "sim/scenario/scenario.hpp"

namespace rejoin::sim {

class ParsedFile {
 public:
  struct Parts {
    std::string file;
    std::string text;
    Tree tree;                       // It is merged with the files that it extends.
    std::vector<std::string> files;  // as in Scenario::files
    std::vector<std::string> notes;
    bool is_keyed = false;  // Maelstrom workloads were replaced by their keyed forms.
  };
  ParsedFile(Parts parts, const Vocabulary& vocabulary);

  [[nodiscard]] const Parts& parts() const { return parts_; }
  // Returns the tree to apply these overrides to. It may lack the incidents that they do not name.
  [[nodiscard]] Tree tree_for(const std::vector<Override>& overrides) const;

 private:
  Parts parts_;
  Tree shared_;                                  // the tree with an empty map of incidents
  TreeMap<std::string, std::size_t> incidents_;  // positions by name; empty if one is malformed
};

// These are the two halves of load_scenario.
[[nodiscard]] tl::expected<ParsedFile, Diagnostics> parse_scenario(const std::string& file,
                                                                   const Vocabulary& vocabulary);
[[nodiscard]] tl::expected<Scenario, Diagnostics> read_scenario(
    const ParsedFile& parsed, const Vocabulary& vocabulary, const std::vector<Override>& overrides);

}  // namespace rejoin::sim
