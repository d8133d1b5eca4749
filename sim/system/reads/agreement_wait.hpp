// Reads every written key at every running replica, until they agree or limits.settle has passed.
//
// Invariants:
// 1. It succeeds when all keys in a row were settled. Until then it repeats only the first key that
//    was not, so a long wait costs few requests.
// 2. After the deadline it reads every key once more, and those reads are the result.
#pragma once

#include <functional>

#include "sim/system/reads/copy_source.hpp"

namespace rejoin::sim {

struct ConvergenceGoal {
  std::function<bool(const KeyState& state)> is_reached;  // for one key
  // No key counts as settled before this holds, except after the deadline.
  std::function<bool()> may_begin;
  // Whether every node lists the owners of every key. Otherwise they do so for the first key, for
  // keys that were not settled, and after the deadline.
  bool compares_all_lists = false;
  // Earlier reads that are still valid. Their keys are not read again.
  decltype(ReplicaReads::by_key) known{};
};

void read_replicas(CopySource& source, ConvergenceGoal goal,
                   const std::function<void(const ReplicaReads& reads)>& done);

// The written keys whose values name their writes, which those of counters and sets do not.
[[nodiscard]] std::vector<Key> keys_to_read(const World& world);

}  // namespace rejoin::sim
