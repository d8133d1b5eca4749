// What followers, primaries and the controller say to each other. One message covers any number of
// partitions. Each may be lost, duplicated or late.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "protocols/replication/primary/leadership.hpp"

namespace rejoin::replication::primary {

// The durable end of a follower's log. It acknowledges all entries before it, and asks for the
// next.
struct Position {
  PartitionId partition{};
  Epoch epoch{};  // of the leadership
  EpochOffset end{};
  Offset watermark = 0;
  bool wants_answer = false;  // even if there is no entry to send
  bool wants_copy = false;
  EpochOffset copy{};        // the end of the full copy that it is receiving
  std::uint64_t copied = 0;  // its records so far
  // The version of the leadership that it knows, if that leaves it out of the in-sync set. It keeps
  // its log until it sees a later one, so only a change of this version may add it.
  std::uint64_t joins_at = 0;
  friend bool operator==(const Position&, const Position&) = default;
  template <class Archive, class Self>
  static void fields(Archive& ar, Self& self) {
    ar REJOIN_EACH_FIELD(partition, epoch, end, watermark, wants_answer, wants_copy, copy, copied);
    if (!std::is_const_v<Self> || self.joins_at != 0) ar REJOIN_EACH_FIELD(joins_at);
  }
};

// Makes a periodic fetch incremental (fetch_session.hpp).
struct SessionUpdate {
  std::uint64_t digest = 0;  // of all positions, including those that are left out
  bool is_full = false;
  std::vector<PartitionId> dropped{};
  REJOIN_FIELDS(digest, is_full, dropped)
};

struct LogFetch {
  static constexpr MessageKind kind{Channel::sync, 64};
  Holder from{};
  std::uint64_t serial = 0;  // grows with the sender's time
  bool is_periodic = false;
  bool is_repair = false;
  std::vector<Position> positions{};
  std::optional<SessionUpdate> session{};
  template <class Archive, class Self>
  static void fields(Archive& ar, Self& self) {
    ar REJOIN_EACH_FIELD(from, serial, is_periodic, is_repair, positions);
    if (!std::is_const_v<Self> || self.session.has_value()) ar REJOIN_EACH_FIELD(session);
  }
};

// A part of a full copy. The last one has the prefix.
struct Chunk {
  EpochOffset copy{};
  std::uint64_t first = 0;
  std::vector<Record> records{};
  std::optional<Prefix> prefix{};
  REJOIN_FIELDS(copy, first, records, prefix)
};

struct Batch {
  PartitionId partition{};
  Epoch epoch{};
  EpochOffset after{};  // the end of the log that it continues
  std::uint64_t serial = 0;
  Offset watermark = 0;
  Offset end = 0;  // of the primary's log
  std::vector<Entry> entries{};
  std::optional<EpochOffset> diverged{};  // Log::end_of the follower's last epoch
  bool needs_copy = false;                // which will come later
  std::optional<Chunk> chunk{};
  REJOIN_FIELDS(partition, epoch, after, serial, watermark, end, entries, diverged, needs_copy,
                chunk)
};

// The request of the primary for the next poll of the follower.
enum class Prompt : std::uint8_t { none, poll, full_poll };

struct LogBatches {
  static constexpr MessageKind kind{Channel::sync, 65};
  NodeId from{};
  std::vector<Batch> batches{};
  Prompt prompt = Prompt::none;
  template <class Archive, class Self>
  static void fields(Archive& ar, Self& self) {
    ar REJOIN_EACH_FIELD(from, batches);
    if (!std::is_const_v<Self> || self.prompt != Prompt::none) ar REJOIN_EACH_FIELD(prompt);
  }
};

// The value of a node's register.
struct Registration {
  std::uint64_t nonce = 0;  // of the process
  std::uint64_t disk = 0;
  REJOIN_FIELDS(nonce, disk)
};

struct ControllerRequest {
  static constexpr MessageKind kind{Channel::sync, 66};
  Holder from{};  // with a registration: the last boot that the sender knows of
  std::optional<Registration> registration{};
  std::vector<Change> changes{};
  std::vector<Position> ballots{};
  REJOIN_FIELDS(from, registration, changes, ballots)
};

}  // namespace rejoin::replication::primary
