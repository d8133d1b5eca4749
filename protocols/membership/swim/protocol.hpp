// SWIM (Das, Gupta and Motivala 2002) with Lifeguard (Dadgar, Phillips and Currey 2018), timed as
// hashicorp/memberlist 0.5 times it.
//
// It differs from memberlist in two ways. Members join and leave through Raft, so gossip carries
// only their health. And it contacts members that are down, which memberlist leaves to Serf.
#pragma once

#include <cstdint>
#include <memory>

#include "protocols/membership/swim/view.hpp"

namespace rejoin::membership::swim {

// The probe interval and timeout are those of MembershipOptions.
struct Options {
  ViewOptions view{};
  bool lifeguard = true;
  std::int64_t awareness_max = 8;  // the largest factor by which a member slows its own probes
  std::size_t indirect_checks = 3;
  bool stream_fallback = true;
  std::size_t gossip_nodes = 3;
  Duration gossip_interval{};
  Duration gossip_to_dead{};
  Duration push_pull{};  // zero: none
  Duration reconnect{};  // zero: none
  bool stagger = true;
};

// The interval grows with the logarithm of the cluster's size above 32 members.
[[nodiscard]] Duration push_pull_interval(Duration base, std::uint64_t members);

[[nodiscard]] std::unique_ptr<DetectorProtocol> make_protocol(DetectorHost host,
                                                              const Options& options);

}  // namespace rejoin::membership::swim
