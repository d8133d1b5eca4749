// The primary's stream to one follower: what the follower has, and what it is sent next. It is part
// of the pure core of leader.hpp, and follows Kafka's class Replica.
#pragma once

#include <memory>
#include <optional>

#include "protocols/node/send_window.hpp"
#include "protocols/replication/primary/output.hpp"

namespace rejoin::replication::primary {

class Progress {
 public:
  enum class State : std::uint8_t {
    probing,        // it is unknown where the logs agree
    streaming,      // entries follow the last ones sent, without waiting for their acknowledgement
    awaiting_copy,  // for Settings::copy_delay
    copying,        // chunks of a full copy, in the same way
  };

  Progress(const Seat& seat, Epoch epoch, const Holder& holder)
      : seat_(seat), epoch_(epoch), holder_(holder) {}

  // False if the position is out of date, or does not continue the primary's log. `began`: the
  // epoch.
  [[nodiscard]] bool on_position(const Input& in, const LogFetch& fetch, const Position& position,
                                 MonotonicTime began);
  // Whether on_position would only note the time and the serial, as on_idle_poll does.
  [[nodiscard]] bool is_idle_poll(const LogFetch& fetch, const Position& position) const;
  void on_idle_poll(std::uint64_t serial, MonotonicTime at);
  // It has stopped polling, and gets nothing until it is back.
  [[nodiscard]] bool is_silent(const Input& in) const {
    return state_ == State::streaming && in.now - fetched_ > seat_.settings.poll + 2 * kTick;
  }
  // Sends as much as the window allows. True if it has sent anything.
  bool send(const Input& in);
  // A batch without data, which the caller may fill in.
  Batch& answer();
  void on_permit() { permit_.give(); }

  [[nodiscard]] State state() const { return state_; }
  [[nodiscard]] const Holder& holder() const { return holder_; }
  // Up to where its log is known to agree with the primary's.
  [[nodiscard]] std::optional<Offset> end() const { return end_; }
  // The last time at which the primary's log was no longer than this follower's is now.
  [[nodiscard]] MonotonicTime caught_up() const { return caught_up_; }
  [[nodiscard]] MonotonicTime fetched() const { return fetched_; }
  [[nodiscard]] std::uint64_t joins_at() const { return joins_at_; }
  // The first entry that Settings::buffer_bytes keeps for it. None if it is silent, or needs more.
  [[nodiscard]] std::optional<Offset> buffered_from(const Input& in) const;

 private:
  friend class LeaderAudit;

  using CopyReason = fact::FullCopyBegun::Reason;

  void enter(State state, std::uint64_t next);
  void acknowledge(MonotonicTime now, State state, std::uint64_t position);
  void continue_copy(const Input& in, const Position& position, CopyReason reason);
  [[nodiscard]] bool has_more() const;
  [[nodiscard]] bool take_permit(const Input& in);
  // Both return the size.
  std::uint64_t send_entries();
  std::uint64_t send_chunk();

  Seat seat_;
  Epoch epoch_;
  Holder holder_;
  State state_ = State::probing;
  std::uint64_t serial_ = 0;  // of its last position
  EpochOffset asked_;
  bool is_repair_ = false;

  std::optional<Offset> end_;
  MonotonicTime caught_up_{};
  MonotonicTime fetched_{};
  std::uint64_t joins_at_ = 0;
  std::pair<Offset, MonotonicTime> goal_{};  // the end of the primary's log at an earlier fetch

  std::uint64_t next_ = 0;  // an offset of the log, or the number of a record in `copy_`
  SendWindow window_;
  Permit permit_;
  MonotonicTime heard_{};  // its last position, also during a copy
  MonotonicTime copy_asked_{};
  CopyReason copy_reason_{};
  bool repeats_copy_ = false;  // entries that were still in flight have interrupted the last one
  std::uint64_t appended_before_copy_ = 0;
  std::unique_ptr<const FullCopy> copy_;
};

}  // namespace rejoin::replication::primary
