// Keeps the nodes of different clusters apart, although they share names and addresses.
//
// etcd puts its cluster id into a header of every request between peers. Here the first cluster
// leaves it out, and the nodes of every later one wrap their messages in an Envelope.
//
// Invariants:
// 1. No component sees a message from a node of another cluster, except for those of joining, which
//    name their cluster themselves. A node with an empty disk belongs to no cluster yet.
// 2. A node of a cluster that this one has replaced by force is told so, and exits, as a member
//    does that etcd's --force-new-cluster has removed.
//
// Clients know nothing of clusters, and may be served by any.
#pragma once

#include <optional>

#include "protocols/node/component.hpp"

namespace rejoin {

class ClusterStateMachine;
class Membership;

namespace fence {
struct Envelope {
  static constexpr MessageKind kind{Channel::node, 33};
  ClusterId cluster;
  Bytes frame;
  REJOIN_FIELDS(cluster, frame)
};
struct ClusterReplaced {
  static constexpr MessageKind kind{Channel::node, 34};
  ClusterId cluster;
  REJOIN_FIELDS(cluster)
};
// Akka's InitJoin: do you belong to a cluster? Only a node that does answers.
struct ClusterProbe {
  static constexpr MessageKind kind{Channel::node, 35};
  std::uint32_t attempt = 0;
  REJOIN_FIELDS(attempt)
};
struct ClusterFound {
  static constexpr MessageKind kind{Channel::node, 36};
  ClusterId cluster;
  REJOIN_FIELDS(cluster)
};
}  // namespace fence

class ClusterFence {
 public:
  // The references outlive it.
  ClusterFence(ClusterId first, Env& env, NodeBus& bus, const Membership& membership,
               const ClusterStateMachine& cluster)
      : first_(first),
        env_(env, Channel::node, "node"),
        bus_(bus),
        membership_(membership),
        cluster_(cluster) {}

  // This node's; none with an empty disk.
  [[nodiscard]] ClusterId cluster() const;
  // The frame to send in place of this one. It is valid until the next call.
  [[nodiscard]] ByteView wrap(Address to, MessageKind kind, ByteView frame);
  // The frame for a component, valid until the next call. None if the fence has dealt with it.
  [[nodiscard]] std::optional<Frame> admit(Address from, const Frame& frame);

 private:
  [[nodiscard]] bool is_foreign(Address from, ClusterId sender);

  ClusterId first_;
  SubEnv env_;
  NodeBus& bus_;
  const Membership& membership_;
  const ClusterStateMachine& cluster_;
  Bytes sent_;
  Bytes received_;
};

}  // namespace rejoin
