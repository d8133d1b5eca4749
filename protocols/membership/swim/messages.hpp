// The messages of SWIM. Every one of them carries gossip.
#pragma once

#include <cstdint>
#include <vector>

#include "protocols/membership/peers.hpp"

namespace rejoin::membership::swim {

struct Rumor {
  MemberId member{};
  fact::Health health{};
  // SWIM's incarnation number. Only the member raises it, to refute a suspicion.
  std::uint64_t version = 0;
  NodeId accuser{};  // of a suspicion
  REJOIN_FIELDS(member, health, version, accuser)
};

struct SwimPing {
  static constexpr MessageKind kind{Channel::membership, kFirstDetectorId};
  MemberId from{};
  MemberId to{};
  std::uint64_t number = 0;
  bool by_stream = false;  // and so is the answer
  std::vector<Rumor> rumors{};
  REJOIN_FIELDS(from, to, number, by_stream, rumors)
};

// Asks a third member to ping `target`, and to forward the acknowledgement.
struct SwimPingRequest {
  static constexpr MessageKind kind{Channel::membership, kFirstDetectorId + 1};
  MemberId from{};
  MemberId target{};
  std::uint64_t number = 0;
  std::vector<Rumor> rumors{};
  REJOIN_FIELDS(from, target, number, rumors)
};

struct SwimAck {
  static constexpr MessageKind kind{Channel::membership, kFirstDetectorId + 2};
  MemberId from{};
  std::uint64_t number = 0;
  bool is_nack = false;  // Lifeguard: the third member got the request, but no answer to its ping
  std::vector<Rumor> rumors{};
  REJOIN_FIELDS(from, number, is_nack, rumors)
};

struct SwimGossip {
  static constexpr MessageKind kind{Channel::membership, kFirstDetectorId + 3};
  MemberId from{};
  std::vector<Rumor> rumors{};
  REJOIN_FIELDS(from, rumors)
};

// The sender's whole view, except for members that have never been suspected.
struct SwimPushPull {
  static constexpr MessageKind kind{Channel::membership, kFirstDetectorId + 4};
  MemberId from{};
  std::uint64_t number = 0;
  bool is_reply = false;
  std::vector<Rumor> rumors{};
  REJOIN_FIELDS(from, number, is_reply, rumors)
};

}  // namespace rejoin::membership::swim
