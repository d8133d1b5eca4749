// What clients and coordinators tell each other.
//
// Invariants:
// 1. Every message carries the request's id; an attempt is one try of the client. Replies repeat
//    what they answer, so that those of an earlier try are told apart.
#pragma once

#include <cstdint>
#include <vector>

#include "model/env.hpp"
#include "model/fields.hpp"
#include "model/history.hpp"
#include "model/ids.hpp"
#include "model/message.hpp"
#include "model/partition_map.hpp"
#include "model/record.hpp"
#include "protocols/node/sending.hpp"

namespace rejoin {

struct ClientRequest {
  static constexpr MessageKind kind{Channel::coordinator, 1};
  RequestId id;
  std::uint32_t attempt = 0;
  OperationKind operation{};
  Key key;
  Value value;
  Consistency level{};
  bool direct = false;  // a read of the receiver's own store
  // When the client asks another coordinator, by its clock. A write or delete that is handled for
  // the first time after that is dropped; the epoch of the clock: never.
  WallTime expires{};
  // Where versions track causality: what the client has read of the key, and so replaces.
  VersionVector context{};
  Version seen{};  // the greatest version that the client has met: a hybrid clock goes on from it
  // If set, the write takes this time instead of the coordinator's: that of its first try.
  WallTime issued{};
  template <class Archive, class Self>
  static void fields(Archive& ar, Self& self) {
    ar REJOIN_EACH_FIELD(id, attempt, operation, key, value, level, direct, expires, context, seen);
    if (!std::is_const_v<Self> || self.issued != WallTime{}) ar REJOIN_EACH_FIELD(issued);
  }
};

struct ClientReply {
  static constexpr MessageKind kind{Channel::client, 1};
  RequestId id{};
  std::uint32_t attempt = 0;
  ResultKind result{};  // none: ask `leader` instead
  Value value{};
  std::vector<RequestId> observed{};
  NodeId served_by{};
  Address leader{};             // none unless result is
  std::vector<Value> others{};  // siblings of `value`
  VersionVector context{};      // of what was read, or of the write that is all that is there
  Version version{};            // of what was read or written
  REJOIN_FIELDS(id, attempt, result, value, observed, served_by, leader, others, context, version)
};

// The node's request queue was full. It will not handle this try, nor a duplicate of it.
struct Overloaded {
  static constexpr MessageKind kind{Channel::client, 5};
  RequestId id;
  std::uint32_t attempt = 0;
  NodeId node;
  REJOIN_FIELDS(id, attempt, node)
};

// Where the node is, by the receiver's member list: asked by a client that another one let wait.
struct LocateRequest {
  static constexpr MessageKind kind{Channel::coordinator, 6};
  NodeId node;
  REJOIN_FIELDS(node)
};
// Only of a member. As old as what the answering node has applied.
struct LocateReply {
  static constexpr MessageKind kind{Channel::client, 2};
  NodeId node;
  Address address;
  REJOIN_FIELDS(node, address)
};

// Who owns what, by the receiver's map: asked by a client that keeps a copy. Until it is answered
// anew, the receiver tells of its next map, once (MapNotice).
struct MapRequest {
  static constexpr MessageKind kind{Channel::coordinator, 13};
  std::uint64_t number = 0;  // of the client's asking, from 1
  REJOIN_FIELDS(number)
};
struct MapReply {
  static constexpr MessageKind kind{Channel::client, 3};
  std::uint64_t number = 0;
  PartitionMap map;
  REJOIN_FIELDS(number, map)
};
// There is a newer map than the one that was sent: a hint, which may be lost.
struct MapNotice {
  static constexpr MessageKind kind{Channel::client, 4};
  Epoch epoch;
  REJOIN_FIELDS(epoch)
};

// The tag names the request, this kind of message and the try: a resend is another draw, the same
// try in another schedule is the same draw. `part` tells apart what one try sends to one host by
// one kind of message.
template <class M>
void send_for_request(Env& env, Address to, const M& message, Purpose purpose = Purpose::foreground,
                      std::uint64_t part = 0) {
  const std::uint64_t request = mix(message.id.client.value, message.id.n);
  send_by_size(env, to, message, purpose, mix(request, M::kind.value + (part << 16U)),
               message.attempt);
}

}  // namespace rejoin
