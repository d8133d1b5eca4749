// Incremental polls, after Kafka's fetch sessions (KIP-227): both nodes remember the positions of
// the last poll, and the next one carries only those that have changed. A digest shows when a lost
// message or a restart has left the two with different positions.
#pragma once

#include <map>
#include <vector>

#include "protocols/replication/primary/messages.hpp"

namespace rejoin::replication::primary {

// The follower's end, for one primary node.
class PollSender {
 public:
  // At each tick, with all positions in ascending order of partition. Reduces them to the changes.
  // False if nothing needs to be sent yet.
  [[nodiscard]] bool prepare(LogFetch& fetch, MonotonicTime now, Duration interval);
  void on_answer(Prompt prompt);

 private:
  std::vector<Position> sent_;
  std::uint64_t digest_ = 0;
  MonotonicTime sent_at_{};
  bool is_answered_ = false;
  Prompt prompt_ = Prompt::full_poll;
};

// The primary's end, for one follower node.
class PollReceiver {
 public:
  // Restores the positions that the poll left out. False if the follower must send all of them.
  [[nodiscard]] bool complete(LogFetch& fetch);

 private:
  std::map<PartitionId, Position> positions_;
  std::uint64_t digest_ = 0;
};

}  // namespace rejoin::replication::primary
