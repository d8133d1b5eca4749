// Moving work that is in progress when a fault ends. Messages, disk operations and service times
// get their events when they begin, so the end of a fault has to move those events.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "model/time.hpp"

namespace rejoin::sim {

// The time that the rest of some work takes, when all of it now takes `whole` instead of
// `old_whole`. It is rounded down, and never more than `rest`.
[[nodiscard]] inline Duration rest_at_new_rate(Duration rest, Duration old_whole, Duration whole) {
  if (whole >= old_whole) return rest;
  const auto product = static_cast<__int128>(rest.count()) * whole.count();
  return Duration(static_cast<std::int64_t>(product / old_whole.count()));
}

// A scheduled event: the message or file that it belongs to, and its time.
struct Scheduled {
  std::uint64_t subject = 0;
  MonotonicTime at{};
};

// Receives events ordered by subject and then by time, and changes their times only.
using Retimer = std::function<void(std::vector<Scheduled>&)>;

}  // namespace rejoin::sim
