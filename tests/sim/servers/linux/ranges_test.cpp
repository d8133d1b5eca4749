#include "sim/servers/linux/filesystem/storage/ranges.hpp"

#include <doctest/doctest.h>

#include <bitset>

#include "model/hash.hpp"

namespace rejoin::sim::real::ranges_test {
namespace {

TEST_CASE("a set of ranges agrees with a set of bits") {
  constexpr std::uint64_t kSize = 40;
  Ranges ranges;
  std::bitset<kSize + 1> bits;
  for (std::uint64_t step = 0; step < 2'000; ++step) {
    const std::uint64_t from = mix(step, 1) % kSize;
    const ByteRange range{from, std::min(kSize, from + mix(step, 2) % 12)};
    const bool adds = mix(step, 3) % 2 == 0;
    std::uint64_t missing = 0;
    for (std::uint64_t at = range.from; at < range.to; ++at) {
      missing += bits[at] ? 0U : 1U;
      bits[at] = adds;
    }
    REQUIRE(ranges.missing(range) == missing);
    adds ? ranges.add(range) : ranges.remove(range);
    REQUIRE(ranges.total() == bits.count());
    for (std::uint64_t at = 0; at < kSize; ++at) {
      REQUIRE(ranges.contains(at) == bits[at]);
      if (bits[at]) REQUIRE_FALSE(bits[ranges.next(at).to]);
    }
  }
}

}  // namespace
}  // namespace rejoin::sim::real::ranges_test
