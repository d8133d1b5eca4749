// A replica of one partition that is not its primary, in one epoch, as a pure core (output.hpp).
//
// Invariants:
// 1. It reports only durable positions.
// 2. Its log does not change during an election, so its ballot stays true.
// 3. It appends only at the end of its log, and no entry of an epoch later than its own.
// 4. It has caught up only by an answer to a position that it sent after it fell behind.
#pragma once

#include <optional>
#include <vector>

#include "protocols/replication/primary/output.hpp"

namespace rejoin::replication::primary {

class Follower {
 public:
  enum class State : std::uint8_t {
    voting,    // there is no primary to follow
    starting,  // no primary has confirmed its log since the process started
    following,
    catching_up,  // from the primary's log
    copying,      // it needs a full copy, or is receiving one
    stopped,      // it has diverged, and may not undo anything
  };

  // `state` is starting, following or catching_up, as the last epoch has left the replica.
  Follower(const Seat& seat, const Input& in, State state);

  // Sends its position if that is new.
  void review();
  // The leadership may have changed within the epoch.
  void on_leadership(const Input& in);
  // `is_heard`: the primary's node has answered lately.
  void on_tick(const Input& in, bool is_heard);
  void on_batch(const Input& in, const Batch& batch);
  // After on_batch, and before its output is applied.
  void audit_batch(NodeBus& bus, const Batch& batch) const;

  [[nodiscard]] State state() const { return state_; }
  // None during an election.
  [[nodiscard]] NodeId primary() const { return primary_; }

 private:
  [[nodiscard]] EpochOffset end() const { return {seat_.log.last_epoch(), seat_.log.end()}; }
  [[nodiscard]] bool is_behind() const {
    return state_ != State::starting && state_ != State::following;
  }
  void fall_behind(const Input& in);
  void send_position(Purpose purpose);
  void on_entries(const Input& in, const Batch& batch);
  void on_diverged(const Input& in, EpochOffset common);
  void on_chunk(const Input& in, const Chunk& chunk);

  Seat seat_;
  Epoch epoch_;
  NodeId primary_;
  State state_;
  bool has_news_ = true;
  std::uint64_t joins_at_ = 0;  // as in Position
  // The last end that it has reported, if it has only appended since.
  std::optional<Offset> reported_;
  std::optional<EpochOffset> missed_at_;  // where an empty answer last showed a longer log
  EpochOffset copy_;
  std::vector<Record> copied_;
  std::uint64_t behind_since_;                  // a serial, for invariant 4
  std::optional<std::uint64_t> known_version_;  // of the leadership
};

}  // namespace rejoin::replication::primary
