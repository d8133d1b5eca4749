// Counts calls of operator new, which a program that links allocations.cpp has from there.
#pragma once

#include <cstdint>
#include <string>

namespace rejoin::test {

struct Allocations {
  std::uint64_t events = 0;
  std::uint64_t count = 0;
};
struct RunAllocations {
  Allocations whole;
  Allocations steady;  // from the second minute up to the read
};

// Of a run in which a cluster takes a hundred writes, and a read three minutes later.
[[nodiscard]] RunAllocations allocations_of(const std::string& mechanism, std::uint32_t nodes);

}  // namespace rejoin::test
