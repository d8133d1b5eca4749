// In a scaled run, a message stands for the traffic of many keys. The network carries all of that.
#pragma once

#include <cstdint>
#include <functional>

#include "model/env.hpp"

namespace rejoin::sim {

struct MessageWeight {
  std::uint64_t bytes = 0;
  // At full size, so much data would have needed further requests, one after the other.
  std::uint64_t extra_round_trips_percent = 0;
};

using MessageWeigher = std::function<MessageWeight(ByteView frame, const Tag& tag)>;

}  // namespace rejoin::sim
