// What a run learns from reading the replicas of a system that does not report what it stores.
// Only checkers see these facts: see kAuditFacts in facts.hpp.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "model/fields.hpp"
#include "model/history.hpp"
#include "model/time.hpp"

namespace rejoin {
struct ReplicaReads;  // model/records/copies.hpp
}  // namespace rejoin

namespace rejoin::fact {

// Every written key has been read at every running replica, for the checks of the final state.
struct ReplicasRead {
  std::uint64_t keys = 0;
  std::shared_ptr<const ReplicaReads> reads{};  // never null
  REJOIN_FIELDS(keys)
};

// The node has claimed to be repaired, and has then answered a direct read of a key that the
// claim covers.
struct RepairClaimTested {
  MonotonicTime started{};  // The claim covers the writes from before this start of its process.
  MonotonicTime claimed{};
  std::shared_ptr<const Operation> read{};  // never null
  std::string role{};  // Violation::role at the time of the read, which the fact may follow late
  // If it has gained the key since the claim, this is when it last said that it was no owner.
  std::optional<MonotonicTime> disowned{};
  REJOIN_FIELDS(started, claimed)
};

}  // namespace rejoin::fact
