// Estimates the memory that the values of a schedule take during a run.
//
// The estimate errs on the low side, because it decides whether a schedule is rejected.
#pragma once

#include <cstdint>

#include "model/schedule.hpp"

namespace rejoin::sim {

struct ValueMemory {
  std::uint64_t bytes = 0;
  std::uint64_t writes = 0;
  std::uint64_t written_bytes = 0;
  const Step* largest = nullptr;  // the step that writes the most bytes; points into the schedule
};

// `copies`: how many nodes in this process store each key; 0 for an external system. It draws every
// operation of the schedule, unless a cheap upper bound is at most `available_bytes`: then the
// result is empty.
[[nodiscard]] ValueMemory value_memory(const Schedule& schedule, std::uint32_t copies,
                                       std::uint64_t available_bytes);

}  // namespace rejoin::sim
