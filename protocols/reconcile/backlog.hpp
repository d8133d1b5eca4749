// The most recent changes to one partition, in the order of the store's log and bounded in bytes,
// like the replication backlog of Redis.
//
// Invariants:
// 1. It holds exactly the changes that were added with an offset above floor().
// 2. Their sizes add up to at most the capacity. The oldest are dropped first.
//
// A change counts with the size of its record, but only the key is kept: a replica needs the
// current record of a key, which the store has.
#pragma once

#include <cstdint>
#include <functional>

#include "model/record.hpp"
#include "model/tree_map.hpp"

namespace rejoin::reconcile {

// The size of a record in a backlog: its key, its values, and 24 bytes of metadata for each value.
[[nodiscard]] std::uint64_t change_bytes(const Record& record);

class Backlog {
 public:
  explicit Backlog(std::uint64_t capacity_bytes) : capacity_bytes_(capacity_bytes) {}

  // Offsets are unique and above 0. They may have gaps, and may be added in any order.
  void add(std::uint64_t offset, const Record& record);

  // The offset of the newest change that was dropped, or 0.
  [[nodiscard]] std::uint64_t floor() const { return floor_; }
  [[nodiscard]] std::uint64_t size_bytes() const { return used_bytes_; }
  // The offset of the newest change, or 0.
  [[nodiscard]] std::uint64_t head() const;

  // Visits the changes with after < offset <= until in order, and returns the offset that it
  // reached: `until`, or that of the change for which `visit` returned false.
  std::uint64_t read(std::uint64_t after, std::uint64_t until,
                     const std::function<bool(const Key&)>& visit) const;

 private:
  struct Change {
    Key key;
    std::uint64_t size_bytes = 0;
  };

  std::uint64_t capacity_bytes_;
  std::uint64_t used_bytes_ = 0;
  std::uint64_t floor_ = 0;
  TreeMap<std::uint64_t, Change> changes_;
};

}  // namespace rejoin::reconcile
