// The words that say which scenario is meant, and what is changed of it: most commands have them.
#pragma once

#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "sim/app/cli/commands.hpp"
#include "sim/app/flags/maelstrom_words.hpp"

namespace CLI {
class App;
}

namespace rejoin::app {

// As they were given: what they mean is checked here, so that the messages are ours.
struct SelectionWords {
  std::vector<std::string> files;
  std::string seed;
  std::vector<std::string> sets;
  std::vector<std::string> syncs;
  std::string system;
  MaelstromWords maelstrom;
  bool no_expect = false;
};

void add_sets(CLI::App& command, SelectionWords& words);       // --set
void add_changes(CLI::App& command, SelectionWords& words);    // and --seed, --sync
void add_selection(CLI::App& command, SelectionWords& words);  // all of them

// Takes the files out of `words`. The error is text for standard error.
[[nodiscard]] tl::expected<Selection, std::string> selection_of(SelectionWords& words,
                                                                const CLI::App& command);

}  // namespace rejoin::app
