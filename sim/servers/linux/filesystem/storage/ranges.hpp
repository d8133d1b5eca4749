// A set of byte offsets, kept as disjoint half-open ranges.
#pragma once

#include <cstdint>

#include "model/tree_map.hpp"

namespace rejoin::sim::real {

inline constexpr std::uint64_t kBlockBytes = 4096;
// An offset beyond the end of every file.
inline constexpr std::uint64_t kFileEnd = std::uint64_t{1} << 63U;

struct ByteRange {
  std::uint64_t from = 0;
  std::uint64_t to = kFileEnd;

  [[nodiscard]] bool is_empty() const { return from >= to; }
  // The blocks that it touches, and those that it covers.
  [[nodiscard]] ByteRange outer_blocks() const {
    return {from / kBlockBytes * kBlockBytes, (to + kBlockBytes - 1) / kBlockBytes * kBlockBytes};
  }
  [[nodiscard]] ByteRange inner_blocks() const {
    return {(from + kBlockBytes - 1) / kBlockBytes * kBlockBytes, to / kBlockBytes * kBlockBytes};
  }
};

class Ranges {
 public:
  void add(ByteRange range);
  void remove(ByteRange range);

  [[nodiscard]] std::uint64_t total() const { return total_; }
  // How many bytes of the range are not in the set.
  [[nodiscard]] std::uint64_t missing(ByteRange range) const;
  [[nodiscard]] bool contains(std::uint64_t offset) const { return next(offset).from == offset; }
  // The first run of members at or after `offset`. It is empty, at kFileEnd, if there is none.
  [[nodiscard]] ByteRange next(std::uint64_t offset) const;

 private:
  TreeMap<std::uint64_t, std::uint64_t> starts_;  // by the end of each range
  std::uint64_t total_ = 0;
};

}  // namespace rejoin::sim::real
