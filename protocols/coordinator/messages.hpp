// What coordinators and replicas tell each other.
//
// Invariants:
// 1. Messages name the request and its attempt, as those of clients do (client/messages.hpp).
// 2. Messages between nodes carry the epoch of the sender's partition map: the receiver judges
//    ownership by its own map unless the sender's is newer.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "protocols/client/messages.hpp"

namespace rejoin {

// `record` holds the write `id`; where versions track causality, all else that its coordinator
// holds of the key, too.
struct ReplicaWrite {
  static constexpr MessageKind kind{Channel::coordinator, 2};
  RequestId id;
  std::uint32_t attempt = 0;
  Epoch epoch;  // of the coordinator's map
  Record record;
  std::vector<NodeId> owners;  // of the key, by that map
  Version version{};           // of the write
  REJOIN_FIELDS(id, attempt, epoch, record, owners, version)
};

struct ReplicaWriteReply {
  static constexpr MessageKind kind{Channel::coordinator, 3};
  RequestId id;
  std::uint32_t attempt = 0;
  NodeId replica;
  bool accepted = false;  // it, or a newer version, is durable at the replica
  Version version;        // of the write that is answered
  REJOIN_FIELDS(id, attempt, replica, accepted, version)
};

struct ReplicaRead {
  static constexpr MessageKind kind{Channel::coordinator, 4};
  RequestId id;
  std::uint32_t attempt = 0;
  Epoch epoch;
  Key key;
  bool wants_digest = false;
  template <class Archive, class Self>
  static void fields(Archive& ar, Self& self) {
    ar REJOIN_EACH_FIELD(id, attempt, epoch, key);
    if (!std::is_const_v<Self> || self.wants_digest) ar REJOIN_EACH_FIELD(wants_digest);
  }
};

struct ReplicaReadReply {
  static constexpr MessageKind kind{Channel::coordinator, 5};
  RequestId id;
  std::uint32_t attempt = 0;
  NodeId replica;
  bool accepted = false;  // false: fenced, or no owner
  // What the replica holds; none when it knows nothing of the key. Tombstones are records.
  std::optional<Record> record;
  std::uint64_t digest = 0;  // if not 0, it stands for the record
  template <class Archive, class Self>
  static void fields(Archive& ar, Self& self) {
    ar REJOIN_EACH_FIELD(id, attempt, replica, accepted, record);
    if (!std::is_const_v<Self> || self.digest != 0) ar REJOIN_EACH_FIELD(digest);
  }
};

// ---- What sync mechanisms add (protocols/sync/coordination.hpp) ------------------------------

// What the read `id` came to, for a replica that had answered it with something else. `round`: the
// answers that came late had made more of it so many times.
struct ReplicaRepair {
  static constexpr MessageKind kind{Channel::coordinator, 7};
  RequestId id;
  std::uint32_t attempt = 0;
  std::uint32_t round = 0;
  Epoch epoch;
  Record record;
  REJOIN_FIELDS(id, attempt, round, epoch, record)
};

struct ReplicaRepairReply {
  static constexpr MessageKind kind{Channel::coordinator, 8};
  RequestId id;
  std::uint32_t attempt = 0;
  std::uint32_t round = 0;
  NodeId replica;
  bool accepted = false;  // it, or a newer version, is durable at the replica
  REJOIN_FIELDS(id, attempt, round, replica, accepted)
};

// Asks a replica that the read itself did not ask, to see whether it differs.
struct RepairRead {
  static constexpr MessageKind kind{Channel::coordinator, 9};
  RequestId id;
  std::uint32_t attempt = 0;
  Epoch epoch;
  Key key;
  REJOIN_FIELDS(id, attempt, epoch, key)
};

struct RepairReadReply {
  static constexpr MessageKind kind{Channel::coordinator, 10};
  RequestId id;
  std::uint32_t attempt = 0;
  NodeId replica;
  bool accepted = false;
  std::optional<Record> record;
  REJOIN_FIELDS(id, attempt, replica, accepted, record)
};

// To a member that is no owner: to be kept as a hint for `owner`, which is down (a sloppy quorum).
struct HintedWrite {
  static constexpr MessageKind kind{Channel::coordinator, 11};
  RequestId id;
  std::uint32_t attempt = 0;
  NodeId owner;
  Record record;
  Version version{};  // of the write
  REJOIN_FIELDS(id, attempt, owner, record, version)
};

// The hint is durable; there is no answer when it was not taken.
struct HintedWriteReply {
  static constexpr MessageKind kind{Channel::coordinator, 12};
  RequestId id;
  std::uint32_t attempt = 0;
  NodeId owner;
  NodeId fallback;  // who keeps it
  Version version{};
  REJOIN_FIELDS(id, attempt, owner, fallback, version)
};

}  // namespace rejoin
