// The state that a cluster's machines share: their names and addresses, and the loopback ports of
// those that stand for processes of a single host.
//
// Invariants:
// 1. A loopback port leads to another machine only if exactly one has ever bound it, and the asking
//    one never has. It keeps leading there while that machine is down, so that faults apply.
// 2. Machines that share localhost have disjoint ephemeral ports.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/servers/linux/network/ports.hpp"

namespace rejoin::sim::real {

class Lan {
 public:
  struct Host {
    NodeId node{};
    std::vector<std::string> names{};    // besides that of the node, over which they win
    std::optional<IpAddress> address{};  // besides its usual ones; `names` resolve to it
    bool shares_localhost = false;
  };
  explicit Lan(std::vector<Host> hosts);

  // ---- Names ----
  // As hosts(5).
  [[nodiscard]] std::string hosts_file() const;
  // Names are compared without regard to case.
  [[nodiscard]] std::vector<IpAddress> addresses_of(std::string_view name) const;
  // Empty if no machine has the address.
  [[nodiscard]] std::string name_of(const IpAddress& address) const;
  // The texts that identify one node besides its usual name and address: another name or address,
  // or `:PORT` on a shared localhost.
  [[nodiscard]] TreeMap<std::string, NodeId> other_names() const;

  // ---- Addresses ----
  [[nodiscard]] const Host& host(NodeId node) const;
  // None if no machine has this as its Host::address.
  [[nodiscard]] NodeId node_at(const IpAddress& address) const;

  // ---- Localhost ----
  // `protocol` is IPPROTO_TCP or IPPROTO_UDP.
  void note_bound(NodeId node, int protocol, const PortBinding& binding);
  // The other machine that a loopback endpoint leads to. None: it is the asker's own.
  [[nodiscard]] NodeId owner_of(int protocol, const Endpoint& at, NodeId asker) const;
  [[nodiscard]] PortRange ephemeral_ports(NodeId node) const;

 private:
  struct Claim {
    NodeId node{};
    IpAddress host{};
    bool is_v6_only = false;
    friend bool operator==(const Claim&, const Claim&) = default;
  };

  TreeMap<NodeId, Host> hosts_;
  std::vector<std::pair<IpAddress, std::string>> names_;  // the main name of an address first
  TreeMap<IpAddress, NodeId> extra_addresses_;
  TreeMap<std::pair<int, std::uint16_t>, std::vector<Claim>> claims_;  // by protocol and port
};

}  // namespace rejoin::sim::real
