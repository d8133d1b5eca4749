// What is played: a scenario, and what was changed of it, as the flags of `rejoin run` would say
// it.
#pragma once

#include <optional>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "sim/scenario/scenario.hpp"

namespace rejoin::play {

struct Setup {
  std::string file;                      // a built-in scenario, or what `text` is called
  std::optional<std::string> text = {};  // none: that of the built-in one
  // In order. `sync` and `seed` are among them.
  std::vector<sim::Override> changes = {};
  bool expectations = false;
};

struct Loaded {
  sim::Scenario scenario;
  Schedule schedule;  // of the seed that was asked for; it can be run
};

[[nodiscard]] const sim::Vocabulary& vocabulary();

[[nodiscard]] tl::expected<Loaded, sim::Diagnostics> load(const Setup& setup);

// The name under which it is saved, without a folder.
[[nodiscard]] std::string file_name(const Setup& setup);
// A file with the changes in it. Without any it is the text itself, comments included.
[[nodiscard]] std::string file_text(const Setup& setup, const Loaded& loaded);
// What makes the same run in a shell; of a text, once its file is saved.
[[nodiscard]] std::string command_of(const Setup& setup, const Loaded& loaded);

}  // namespace rejoin::play
