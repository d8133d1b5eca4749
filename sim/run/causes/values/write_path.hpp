// Tells the path of one write through an external system, from the value trace of its run.
//
// Invariants:
// 1. A link says that something happened only if a certain event shows it.
// 2. It says that something did not happen only if other values were seen to take that way, and no
//    value took it unseen (visibility.hpp). Otherwise it says "not seen".
#pragma once

#include <optional>

#include "model/records/value_trace.hpp"
#include "sim/run/causes/diagnose.hpp"
#include "sim/run/causes/links.hpp"

namespace rejoin::sim::why {

struct FollowedWrite {
  const Operation* write = nullptr;
  NodeId node{};  // It answered without the write, or not at all. None if the write is lost.
  const Operation* instead = nullptr;  // the write of the value that was returned, if there was one
  bool was_answered = true;
};

// Returns the write or delete that the failure is about. The record must have its value trace.
[[nodiscard]] std::optional<FollowedWrite> followed_write(const Case& run,
                                                          const Explanation::Failure& failure,
                                                          const Violation* violation,
                                                          MonotonicTime symptom);

// Whether that answer is the write itself, or something that was written after it.
[[nodiscard]] bool is_current(const CopyAnswer& answer, MonotonicTime at, const Operation& write,
                              const RunRecord& record);

// Returns one tree that begins with the write, or no links if the trace adds nothing.
[[nodiscard]] Links path_of(const Case& run, const FollowedWrite& followed, MonotonicTime symptom);

}  // namespace rejoin::sim::why
