// A match at the end of a segment or a write stays uncertain until the next bytes decide it. The
// events that were made of it then become certain, or are withdrawn.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "model/algo.hpp"
#include "sim/hosting/trace/value_finder.hpp"
#include "sim/system/values.hpp"

namespace rejoin::sim {

struct OpenMatch {
  std::uint64_t begin = 0;  // in the stream or the file
  std::vector<std::size_t> events{};

  // Decides it by the match that the same place has now, unless that is open too. Returns whether
  // that match has its events already.
  bool decide(const ValueMatch& match, ValueLog& log) {
    const auto is_of_it = [&](std::size_t each) { return log.write_of(each) == match.write; };
    const bool has_events = algo::any_of(events, is_of_it);
    if (match.is_open) return has_events;
    for (const std::size_t each : std::exchange(events, {})) {
      if (match.is_certain) is_of_it(each) ? log.confirm(each) : log.withdraw(each);
    }
    return has_events;
  }
};

}  // namespace rejoin::sim
