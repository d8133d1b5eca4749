// Draws the r-th of n keys with a probability proportional to r^-exponent, in integer arithmetic.
#pragma once

#include <cstdint>
#include <vector>

namespace rejoin::sim {

class Zipf {
 public:
  Zipf(std::uint64_t keys, std::uint32_t exponent_ppm);

  // From 0. It grows with `random`; `within` chooses among keys that are about equally rare.
  [[nodiscard]] std::uint64_t rank(std::uint64_t random, std::uint64_t within) const;

 private:
  struct Block {
    std::uint64_t end = 0;     // the number of keys in it and all before it
    std::uint64_t weight = 0;  // of those
  };
  std::vector<Block> blocks_;
};

}  // namespace rejoin::sim
