// Helpers for failure detectors that send their own messages.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "model/random.hpp"
#include "protocols/membership/detector.hpp"

namespace rejoin::membership {

// A member in one of its incarnations.
struct MemberId {
  NodeId node{};
  Incarnation incarnation{};
  friend bool operator==(const MemberId&, const MemberId&) = default;
  REJOIN_FIELDS(node, incarnation)
};

[[nodiscard]] inline bool is_member(const ClusterState& cluster, MemberId id) {
  const Member* const member = cluster.find(id.node);
  return member != nullptr && member->incarnation == id.incarnation;
}

// `index` is below the number of members.
[[nodiscard]] inline const Member& member_at(const ClusterState& cluster, std::uint64_t index) {
  return cluster.members.begin()[static_cast<std::ptrdiff_t>(index)].second;
}

// Up to `count` distinct other members for which `is_eligible` holds, drawn by (label, round). Like
// memberlist's kRandomNodes it gives up after three draws for each member, so it may find too few.
template <class Predicate>
[[nodiscard]] std::vector<Member> draw_members(const DetectorHost& host, std::string_view label,
                                               std::uint64_t round, std::size_t count,
                                               Predicate is_eligible) {
  std::vector<Member> out;
  const std::size_t members = host.cluster.members.size();
  for (std::size_t attempt = 0; attempt < 3 * members && out.size() < count; ++attempt) {
    const Member& member =
        member_at(host.cluster, below(host.env.random(label, round, attempt), members));
    bool is_new = member.node != host.self;
    for (const Member& other : out) is_new = is_new && other.node != member.node;
    if (is_new && is_eligible(member.node)) out.push_back(member);
  }
  return out;
}

// The first multiple of `period` after `phase` that is later than `now`.
[[nodiscard]] inline MonotonicTime next_tick(MonotonicTime now, Duration period, Duration phase) {
  return now + period - (now.time_since_epoch() + period - phase) % period;
}

}  // namespace rejoin::membership
