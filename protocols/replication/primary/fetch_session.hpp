// Incremental polls, after Kafka's fetch sessions (KIP-227): both nodes remember the positions of
// the last poll, and the next one carries only those that have changed. A digest shows when a lost
// message or a restart has left the two with different positions.
//
// Either end can put a partition to sleep. Polls then still cover it, but spend no time on it.
#pragma once

#include <optional>
#include <vector>

#include "model/tree_map.hpp"
#include "protocols/replication/primary/messages.hpp"

namespace rejoin::replication::primary {

// The positions that one end of a session remembers.
class PolledPositions {
 public:
  // Wakes the partition. False if the position is the known one.
  bool put(const Position& position);
  void erase(PartitionId partition);
  // Both return whether that has changed anything.
  bool put_to_sleep(PartitionId partition) { return awake_.erase(partition) != 0; }
  bool wake(PartitionId partition) {
    return all_.contains(partition) && awake_.insert(partition).second;
  }

  [[nodiscard]] const TreeMap<PartitionId, Position>& all() const { return all_; }
  [[nodiscard]] const TreeSet<PartitionId>& awake() const { return awake_; }
  [[nodiscard]] bool has_sleepers() const { return awake_.size() < all_.size(); }
  [[nodiscard]] std::uint64_t digest() const { return digest_; }

 private:
  TreeMap<PartitionId, Position> all_;
  TreeSet<PartitionId> awake_;
  std::uint64_t digest_ = 0;
};

// The follower's end, for one primary node.
class PollSender {
 public:
  // At each tick, with the positions of all partitions that are awake, in ascending order. Reduces
  // them to the changes. False if nothing needs to be sent yet.
  [[nodiscard]] bool prepare(LogFetch& fetch, MonotonicTime now, Duration interval);
  void on_answer(Prompt prompt);
  [[nodiscard]] PolledPositions& positions() { return sent_; }

 private:
  PolledPositions sent_;
  MonotonicTime sent_at_{};
  bool is_answered_ = false;
  Prompt prompt_ = Prompt::full_poll;
};

// The primary's end, for one follower node.
class PollReceiver {
 public:
  // Restores the positions that the poll left out, except those that sleep. False if the follower
  // must send all of them.
  [[nodiscard]] bool complete(LogFetch& fetch);
  [[nodiscard]] PolledPositions& positions() { return positions_; }

 private:
  PolledPositions positions_;
};

}  // namespace rejoin::replication::primary
