// Carries messages between real nodes. Each node opens two TCP connections to each peer, so that
// datagrams do not wait behind a stream. A client lives in the process of a node.
//
// A connection starts with kPeerMark and the cluster's id (8 bytes). A message is its sender, its
// receiver and its size (4 bytes each, little-endian), and then its frame.
//
// Invariant: messages on a connection that fails or overflows are lost, and never sent again.
#pragma once

#include <array>
#include <functional>
#include <vector>

#include "model/env.hpp"
#include "model/tree_map.hpp"
#include "sim/serve/loop.hpp"

namespace rejoin::serve {

inline constexpr char kPeerMark = '\x01';

// The `slot`-th client of a node, from 0.
[[nodiscard]] ClientId client_of(NodeId node, std::uint32_t slot, std::size_t nodes);

class Peers {
 public:
  struct Host {
    std::function<void(Address from, ByteView frame)> on_message;
    std::function<void(Address by, MessageKind kind)> on_refused;
  };

  // `nodes` has the endpoint of node-1 first.
  Peers(Loop& loop, NodeId self, ClusterId cluster, std::vector<Endpoint> nodes);

  void attach(Address address, Host host) { hosts_[address] = std::move(host); }
  void detach(Address address) { hosts_.erase(address); }
  // Takes an incoming connection. It is closed if it is of another cluster, or malformed.
  void adopt(const ConnectionPtr& connection);

  struct Route {
    Address from;
    Address to;
  };
  void send(Route route, Transport transport, ByteView frame, const Tag& tag);
  [[nodiscard]] std::uint64_t sent_bytes(Purpose purpose) const {
    return sent_[static_cast<std::size_t>(purpose)];
  }

 private:
  struct Link {
    ConnectionPtr connection;
    Timer dialing;  // until it is connected
    std::vector<std::pair<Address, MessageKind>>
        refusals;  // that senders want, while it is dialing
  };

  [[nodiscard]] NodeId home_of(Address address) const;
  void dial(NodeId node, Link& link);
  void receive(const ConnectionPtr& connection);
  void deliver(Route route, ByteView frame);

  Loop& loop_;
  NodeId self_;
  std::string greeting_;
  std::vector<Endpoint> nodes_;
  TreeMap<Address, Host> hosts_;
  TreeMap<std::pair<NodeId, Transport>, Link> links_;
  std::array<std::uint64_t, kPurposeCount> sent_{};
};

}  // namespace rejoin::serve
