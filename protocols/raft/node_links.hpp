// What a host of dynamic groups knows of the other nodes: where they are, and whether they are
// live.
//
// Nodes that share a group send each other one NodeHeartbeat in each interval, however many groups
// they share. Unlike the cluster's failure detector, this works without a leader, between any two
// nodes, and as fast as an election.
#pragma once

#include <algorithm>
#include <cstdint>

#include "model/node_map.hpp"
#include "model/options.hpp"
#include "protocols/raft/core.hpp"

namespace rejoin::raft {

class NodeLinks final : public Liveness {
 public:
  static constexpr int kBeatsPerInterval = 6;

  struct Link {
    Address address;  // none: its first one
    MonotonicTime heard{};
    std::uint32_t process = 0;  // 0: unknown
    bool is_live = false;
    bool shares_group = false;
  };

  explicit NodeLinks(const RaftOptions& options)
      : interval_(kBeatsPerInterval * options.heartbeat),
        silence_(std::max(2 * interval_ + options.heartbeat, options.election.min)) {}

  // Instead of multiples of the heartbeat: a node is down exactly this long after it was heard.
  void set_timeout(Duration timeout) {
    interval_ = timeout / 3;
    silence_ = timeout;
    is_exact_ = true;
  }
  // kForever if it is enough to look once in each interval.
  [[nodiscard]] MonotonicTime next_expiry() const {
    MonotonicTime next = kForever;
    for (const auto& [node, link] : links_) {
      if (is_exact_ && link.is_live) next = std::min(next, link.heard + silence_);
    }
    return next;
  }
  [[nodiscard]] Duration interval() const { return interval_; }
  // A node is not live any more after this long. One lost heartbeat is not enough.
  [[nodiscard]] Duration silence() const { return silence_; }

  [[nodiscard]] bool is_live(NodeId node) const override {
    const Link* const link = links_.find(node);
    return link != nullptr && link->is_live;
  }
  [[nodiscard]] Address address_of(NodeId node) const {
    const Link* const link = links_.find(node);
    return link == nullptr || link->address.is_none() ? Address(node.value) : link->address;
  }
  void set_address(NodeId node, Address address) {
    if (address != address_of(node)) links_[node].address = address;
  }
  [[nodiscard]] NodeMap<Link>& all() { return links_; }

 private:
  Duration interval_;
  Duration silence_;
  bool is_exact_ = false;
  NodeMap<Link> links_;
};

}  // namespace rejoin::raft
