// Jump consistent hash (Lamping and Veach 2014).
#pragma once

#include <cstdint>

namespace rejoin::partitioning::jump {

// A bucket below `buckets`, which is at least 1. One more bucket takes keys from all others, and
// no key moves between those.
[[nodiscard]] std::uint32_t jump_hash(std::uint64_t key, std::uint32_t buckets);

}  // namespace rejoin::partitioning::jump
