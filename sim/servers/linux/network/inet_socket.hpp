// The base class of TCP and UDP sockets: the options of ip(7) and ipv6(7), and the checks of
// addresses that both protocols make.
#pragma once

#include <cstdint>
#include <tl/expected.hpp>

#include "sim/servers/linux/network/network.hpp"
#include "sim/servers/linux/network/ports.hpp"
#include "sim/servers/linux/network/socket.hpp"

namespace rejoin::sim::real {

// An accepted TCP socket starts with a copy of its listener's.
struct IpOptions {
  int v6_only = 0;
  int free_bind = 0;
  int bind_without_port = 0;  // IP_BIND_ADDRESS_NO_PORT
  int tos = 0;
  int ttl = kDefaultHopLimit;
  int mtu_discovery = 1;
  int receive_errors = 0;
  int receive_packet_info = 0;
  int receive_ttl = 0;
  int receive_tos = 0;
  int receive_destination = 0;
  int receive_options = 0;  // packets never have IP options
  int return_options = 0;
  int multicast_ttl = 1;
  int multicast_loop = 1;
  int multicast_all = 1;
  int traffic_class6 = 0;
  int hops6 = kDefaultHopLimit;
  int mtu_discovery6 = 1;
  int dont_fragment6 = 0;
  int receive_errors6 = 0;
  int receive_packet_info6 = 0;
  int receive_hops6 = 0;
  int receive_traffic_class6 = 0;
  int receive_destination6 = 0;
  int multicast_hops6 = 1;
  int multicast_loop6 = 1;
  int multicast_all6 = 1;
  int ttl_min = 0;  // only TCP checks these two
  int hops_min6 = 0;
  // Packets are never fragmented, and have no security label or extension header.
  int receive_fragment_size = 0;
  int receive_fragment_size6 = 0;
  int pass_security = 0;
  int receive_hop_options6 = 0;
  int receive_routing6 = 0;
  int receive_destination_options6 = 0;
};

class InetSocket : public Socket {
 public:
  using Socket::Socket;

  long set_option(int level, int name, std::string_view value) override;
  long get_option(int level, int name, std::string& value) override;

 protected:
  // True for SOL_IP, and for SOL_IPV6 on an IPv6 socket.
  [[nodiscard]] bool has_level(int level) const;
  // Checks the length and family, V6ONLY, and that the host is local. The port may be 0. No port
  // is privileged, as in a Docker container (net.ipv4.ip_unprivileged_port_start is 0).
  [[nodiscard]] tl::expected<Endpoint, int> parse_bind_address(std::string_view address) const;
  // For connect and sendto. Checks the length and family and V6ONLY, and replaces a wildcard host
  // with the loopback address. The caller handles AF_UNSPEC first.
  [[nodiscard]] tl::expected<Endpoint, int> parse_peer_address(std::string_view address) const;
  // V6ONLY, SO_REUSEADDR and SO_REUSEPORT as they are now.
  [[nodiscard]] PortSharing port_sharing() const;

  IpOptions ip_options_{};
};

}  // namespace rejoin::sim::real
