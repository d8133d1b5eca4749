// A replica of one partition that is not its primary, in one epoch. It pulls the primary's log or,
// during an election, reports where its own ends.
#pragma once

#include <optional>

#include "protocols/replication/primary/context.hpp"

namespace rejoin::replication::primary {

class Follower {
 public:
  Follower(Context& context, PartitionId partition, Log& log);

  // Sends its position if that is new and durable.
  void review();
  // `is_heard`: the primary's node has answered lately.
  void on_tick(bool is_heard);
  void on_batch(const Batch& batch);
  [[nodiscard]] NodeId primary() const { return primary_; }

 private:
  [[nodiscard]] EpochOffset end() const { return {log_.last_epoch(), log_.end()}; }
  void fall_behind();
  void send_position(Purpose purpose);
  void on_diverged(EpochOffset common);
  void on_chunk(const Chunk& chunk);

  Context& context_;
  PartitionId partition_;
  Log& log_;
  Epoch epoch_;
  NodeId primary_;
  bool has_news_ = true;
  bool is_apart_ = false;  // it has diverged, and may not undo anything
  bool wants_copy_ = false;
  std::optional<EpochOffset> missed_at_;  // where an empty answer last showed a longer log
  EpochOffset copy_;
  std::vector<Record> copied_;
  std::uint64_t behind_since_;  // a serial: older answers do not show that it has caught up
};

}  // namespace rejoin::replication::primary
