// Counters of what the nodes of a run read from their stores, and keep for replicas that are
// behind. They are in the run's Commons, and no node reads them.
#pragma once

#include <algorithm>
#include <cstdint>

namespace rejoin {

struct StorageUse {
  std::uint64_t read_bytes = 0;      // keys and values, as if no record were cached
  std::uint64_t retained_bytes = 0;  // hints, backlogs and replication logs of running nodes
  std::uint64_t retained_bytes_max = 0;
  // Consensus traffic of partitions: followers' polls, and the heartbeats of their Raft groups.
  std::uint64_t poll_bytes = 0;
  std::uint64_t full_copies = 0;  // that replaced a primary's log or a backlog
};

// One owner's part of StorageUse::retained_bytes.
class RetainedBytes {
 public:
  explicit RetainedBytes(StorageUse& use) : use_(use) {}
  RetainedBytes(const RetainedBytes&) = delete;
  RetainedBytes& operator=(const RetainedBytes&) = delete;
  ~RetainedBytes() { set(0); }

  [[nodiscard]] std::uint64_t get() const { return bytes_; }
  void set(std::uint64_t bytes) {
    use_.retained_bytes += bytes - bytes_;
    use_.retained_bytes_max = std::max(use_.retained_bytes_max, use_.retained_bytes);
    bytes_ = bytes;
  }

 private:
  StorageUse& use_;
  std::uint64_t bytes_ = 0;
};

}  // namespace rejoin
