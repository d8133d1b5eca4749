// The bytes that nodes have sent to each other, over time.
#pragma once

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <vector>

#include "model/time.hpp"

namespace rejoin::sim {

class TrafficLog {
 public:
  struct Mark {
    MonotonicTime at{};
    std::uint64_t bytes = 0;  // that were sent before that time
  };

  // Times must not decrease.
  void add(MonotonicTime at, std::uint64_t bytes) {
    if (at >= next_mark_) mark(at);
    total_bytes_ += bytes;
  }

  [[nodiscard]] std::uint64_t total_bytes() const { return total_bytes_; }

  // Returns an exact count for a time at or shortly before this one.
  [[nodiscard]] Mark before(MonotonicTime time) const {
    const auto next = std::ranges::upper_bound(marks_, time, {}, &Mark::at);
    if (next == marks_.begin()) return {time, 0};
    const Mark& last = *std::prev(next);
    if (time < last.at + spacing(last.at)) return last;
    return {time, next == marks_.end() ? total_bytes_ : next->bytes};
  }

 private:
  // It grows with the run, so that a run of days needs little memory.
  [[nodiscard]] static Duration spacing(MonotonicTime at) {
    return std::max<Duration>(100ms, at.time_since_epoch() / 1024);
  }

  void mark(MonotonicTime at) {
    marks_.push_back({at, total_bytes_});
    next_mark_ = at + spacing(at);
  }

  std::vector<Mark> marks_;
  MonotonicTime next_mark_{};
  std::uint64_t total_bytes_ = 0;
};

}  // namespace rejoin::sim
