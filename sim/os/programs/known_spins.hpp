// The threads of a cluster that earlier attempts at its run have found spinning.
#pragma once

#include <cstddef>
#include <cstdint>

#include "model/tree_map.hpp"

namespace rejoin::sim {

// A thread that spins without repeating its state can only be stopped at a point that depends on
// real time. So the run starts again, and preempts that thread before it begins to spin.
struct KnownSpins {
  static constexpr std::size_t kMax = 24;
  TreeSet<std::uint64_t> turns{};  // in which an earlier attempt has found a thread spinning
  std::uint64_t turn = 0;          // counts how often any thread of the cluster was resumed
  bool is_exact = true;            // another attempt would have the same turns
  bool must_restart = false;
};

}  // namespace rejoin::sim
