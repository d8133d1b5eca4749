// Reports which replicas of this node are catching up with their leader, and keeps the read fence.
//
// Metrics count a catch-up as a repair, and the recovery phase of a run waits for it. So a replica
// must begin one whenever it may be behind without a prospect of the next entry arriving at once.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocols/replication/replication.hpp"

namespace rejoin::replication {

class CatchUp {
 public:
  // With a read fence, all partitions begin closed.
  CatchUp(const ReplicationParts& parts, std::string name);

  [[nodiscard]] bool is_under_way(PartitionId partition) const {
    return states_[partition.value].started.has_value();
  }
  // False until `finish` was called in this process, or since the last `abandon`.
  [[nodiscard]] bool has_finished(PartitionId partition) const {
    return states_[partition.value].has_finished;
  }
  // Does nothing if one is under way. `leader` may be none.
  void begin(PartitionId partition, NodeId leader);
  // One round trip has brought so many records.
  void count(PartitionId partition, std::uint64_t records);
  // The store has all that was committed when the catch-up began, or else when the process started.
  // A Raft replica has only what was committed when its leader sent fact::CatchUpTargetSet's index.
  void finish(PartitionId partition);
  // The replica will not catch up, or the node no longer has one.
  void abandon(PartitionId partition,
               fact::RepairFailed::Code code = fact::RepairFailed::Code::cancelled);

 private:
  struct State {
    std::optional<MonotonicTime> started{};
    std::uint64_t records = 0;
    std::uint64_t rounds = 0;
    bool has_finished = false;
  };

  Env& env_;
  NodeBus& bus_;
  Gate& gate_;
  std::string name_;
  bool is_fenced_;
  MonotonicTime process_started_;
  std::vector<State> states_;
};

}  // namespace rejoin::replication
