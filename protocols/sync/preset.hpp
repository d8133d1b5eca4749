// Presets: a name for a composition, such as that of a known system at its defaults. One .cpp each
// in presets/, with one registration. A mechanism of the same name hides the preset.
//
// A preset is named where mechanisms are, and stands for those of its `sync`. Whatever else it says
// (versions, tombstones, levels of clients, ...) goes for what the scenario leaves open.
//
// Not here: the mechanisms (mechanism.hpp), and how its settings are read (sim/scenario).
#pragma once

#include <string_view>

#include "model/registry.hpp"

namespace rejoin {

struct PresetSpec {
  std::string_view name;
  std::string_view help;      // one line: which system, by which parts
  std::string_view details;   // a paragraph: what differs from that system, and sources
  std::string_view settings;  // YAML, as a scenario has it; `sync` is there
  std::string_view caveat{};  // the differences that change verdicts; shown whenever it is used
};

using Presets = Registry<PresetSpec>;

}  // namespace rejoin
