// What bounds the space of schedules that `rejoin enumerate` runs (space.hpp).
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "model/ids.hpp"
#include "model/time.hpp"
#include "sim/kernel/boundary.hpp"

namespace rejoin::sim {

enum class Symmetry : std::uint8_t {
  none,
  exact,  // crash points that give the same run count once
  nodes,  // and so do nodes that play the same role, which is an assumption
};

struct SpaceBounds {
  // The most that one schedule adds to the file's: of each kind, and of both together.
  std::uint32_t crashes = 1;
  std::uint32_t reorders = 1;
  std::uint32_t faults = 1;
  std::uint32_t depth = 1;                    // a held message is overtaken by 1 to so many others
  Duration hold = 100ms;                      // and waits for them this long at most
  std::vector<Duration> downs{Duration(1s)};  // each crash is tried with each of these downtimes
  bool process_only = false;                  // crashes leave the machine on
  // The window, both ends included: a virtual time or the label of a step. Empty: no bound.
  std::string from{};
  std::string until{};
  // Each is empty for all.
  std::vector<NodeId> nodes{};
  std::vector<std::string> messages{};  // names and purposes
  std::vector<Boundary> boundaries{};   // of crashes
  Symmetry symmetry = Symmetry::nodes;
};

}  // namespace rejoin::sim
