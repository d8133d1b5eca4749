// What the page offers to change of a scenario: every duration of its steps and its nemesis, the
// parameters of its mechanisms, and the settings that matter most.
//
// Invariant: setting a control to the value that it has changes nothing of the run.
#pragma once

#include <string>
#include <vector>

#include "model/params.hpp"
#include "sim/play/setup.hpp"

namespace rejoin::play {

// Where the value goes in a control's `form`.
inline constexpr std::string_view kHole = "_VALUE_";

struct Control {
  std::string name;
  std::string help = {};
  ParamType type{};
  std::string value;                           // as a file has it
  std::vector<std::string_view> choices = {};  // of ParamType::choice
  // It is set by the override `path=form`. That has more than the hole where an override replaces
  // more than this value: `{ exponential: _VALUE_, floor: 0.2ms }`.
  std::string path;
  std::string form = std::string(kHole);
};

struct ControlGroup {
  std::string section;     // `timeline`, `nemesis`, `sync`, `cluster` or `network`
  std::string title = {};  // a step's label, a fault or a mechanism
  std::string says = {};   // what it does
  std::vector<Control> controls = {};
};

[[nodiscard]] std::vector<ControlGroup> controls_of(const Loaded& loaded);

}  // namespace rejoin::play
