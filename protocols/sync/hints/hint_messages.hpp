// What holders of hints and the owners that they are for say to each other.
//
// Invariants:
// 1. An answer repeats the hint's sequence and the life of the log that it is in, so that a hint of
//    another life is never taken for delivered.
#pragma once

#include <cstdint>

#include "model/message.hpp"
#include "model/record.hpp"

namespace rejoin::sync_detail {

struct HintDelivery {
  static constexpr MessageKind kind{Channel::sync, 13};
  std::uint64_t life = 0;
  std::uint64_t seq = 0;
  NodeId target;  // who is to take it
  Record record;
  REJOIN_FIELDS(life, seq, target, record)
};

struct HintDelivered {
  static constexpr MessageKind kind{Channel::sync, 14};
  std::uint64_t life = 0;
  std::uint64_t seq = 0;
  NodeId target;
  bool accepted = false;  // it, or what is newer, is durable there; false: it is no owner
  REJOIN_FIELDS(life, seq, target, accepted)
};

// Asks a silent node whether it is back, before the hints of `owner` are sent to it.
struct HintProbe {
  static constexpr MessageKind kind{Channel::sync, 15};
  NodeId owner;
  std::uint32_t number = 0;
  REJOIN_FIELDS(owner, number)
};

struct HintProbeReply {
  static constexpr MessageKind kind{Channel::sync, 16};
  NodeId owner;
  std::uint32_t number = 0;
  REJOIN_FIELDS(owner, number)
};

}  // namespace rejoin::sync_detail
