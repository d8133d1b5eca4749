#include "sim/run/timeline/zipf.hpp"

#include <algorithm>
#include <iterator>

#include "model/math.hpp"
#include "model/random.hpp"

namespace rejoin::sim {

// Popular keys have a block each. Later blocks span a 32,768th of their rank, so that a billion
// keys need a few megabytes. A weight is e^(-exponent * ln r), rounded down to a 2^-40th, or to a
// larger unit if the sum could overflow.
Zipf::Zipf(std::uint64_t keys, std::uint32_t exponent_ppm) {
  const std::uint64_t one = std::min<std::uint64_t>(1ULL << 40U, INT64_MAX / keys);
  const std::uint64_t log_of_all = negative_log_q32(0);  // 64 ln 2: of 2^64 as a whole
  for (Block sum; sum.end < keys; blocks_.push_back(sum)) {
    const std::uint64_t size = std::clamp<std::uint64_t>(sum.end >> 15U, 1, keys - sum.end);
    const std::uint64_t log = log_of_all - negative_log_q32(sum.end + size / 2);
    const auto exponent =
        static_cast<std::int64_t>(static_cast<unsigned __int128>(log) * exponent_ppm / 1'000'000);
    sum.end += size;
    sum.weight += std::max<std::uint64_t>(1, times_exp(one * size, -exponent));
  }
}

std::uint64_t Zipf::rank(std::uint64_t random, std::uint64_t within) const {
  const auto block =
      std::ranges::upper_bound(blocks_, below(random, blocks_.back().weight), {}, &Block::weight);
  const std::uint64_t first = block == blocks_.begin() ? 0 : std::prev(block)->end;
  return first + below(within, block->end - first);
}

}  // namespace rejoin::sim
