#include "sim/servers/linux/network/inet_socket.hpp"

#include <netinet/in.h>

#include <algorithm>
#include <climits>

#include "sim/servers/linux/kernel/linux.hpp"

namespace rejoin::sim::real {

namespace {

constexpr std::size_t kSockaddrSixMin = 24;  // without the scope id (RFC 2133)

struct IpOption {
  enum class Range : std::uint8_t {
    boolean,  // any value; nonzero is stored as 1
    bounded,  // from `min` to `max`
  };
  int level = 0;
  int name = 0;
  int IpOptions::*field = nullptr;
  Range range = Range::boolean;
  int min = 0;
  int max = 0;
  int fallback = 0;               // the meaning of -1
  bool is_for_datagrams = false;  // a stream socket cannot set it
};

constexpr IpOption bounded_ip_option(int level, int name, int IpOptions::*field, int min, int max,
                                     int fallback = 0, bool is_for_datagrams = false) {
  return {level, name, field, IpOption::Range::bounded, min, max, fallback, is_for_datagrams};
}

constexpr IpOption kIpOptions[] = {
    {SOL_IP, IP_FREEBIND, &IpOptions::free_bind},
    {SOL_IP, IP_BIND_ADDRESS_NO_PORT, &IpOptions::bind_without_port},
    {SOL_IP, IP_RECVERR, &IpOptions::receive_errors},
    {SOL_IP, IP_PKTINFO, &IpOptions::receive_packet_info},
    {SOL_IP, IP_RECVTTL, &IpOptions::receive_ttl},
    {SOL_IP, IP_RECVTOS, &IpOptions::receive_tos},
    {SOL_IP, IP_RECVORIGDSTADDR, &IpOptions::receive_destination},
    {SOL_IP, IP_RECVOPTS, &IpOptions::receive_options},
    {SOL_IP, IP_RETOPTS, &IpOptions::return_options},
    {SOL_IP, IP_MULTICAST_LOOP, &IpOptions::multicast_loop},
    bounded_ip_option(SOL_IP, IP_TOS, &IpOptions::tos, 0, 255),
    bounded_ip_option(SOL_IP, IP_TTL, &IpOptions::ttl, -1, 255, kDefaultHopLimit),
    bounded_ip_option(SOL_IP, IP_MTU_DISCOVER, &IpOptions::mtu_discovery, 0, IP_PMTUDISC_OMIT),
    bounded_ip_option(SOL_IP, IP_MULTICAST_TTL, &IpOptions::multicast_ttl, -1, 255, 1, true),
    bounded_ip_option(SOL_IP, IP_MULTICAST_ALL, &IpOptions::multicast_all, 0, 1),
    bounded_ip_option(SOL_IP, IP_MINTTL, &IpOptions::ttl_min, 0, 255),
    {SOL_IP, IP_PASSSEC, &IpOptions::pass_security},
    {.level = SOL_IP,
     .name = IP_RECVFRAGSIZE,
     .field = &IpOptions::receive_fragment_size,
     .is_for_datagrams = true},
    bounded_ip_option(SOL_IPV6, IPV6_MINHOPCOUNT, &IpOptions::hops_min6, 0, 255),
    {SOL_IPV6, IPV6_RECVFRAGSIZE, &IpOptions::receive_fragment_size6},
    {SOL_IPV6, IPV6_RECVHOPOPTS, &IpOptions::receive_hop_options6},
    {SOL_IPV6, IPV6_RECVRTHDR, &IpOptions::receive_routing6},
    {SOL_IPV6, IPV6_RECVDSTOPTS, &IpOptions::receive_destination_options6},
    {SOL_IPV6, IPV6_V6ONLY, &IpOptions::v6_only},
    {SOL_IPV6, IPV6_FREEBIND, &IpOptions::free_bind},
    {SOL_IPV6, IPV6_DONTFRAG, &IpOptions::dont_fragment6},
    {SOL_IPV6, IPV6_RECVERR, &IpOptions::receive_errors6},
    {SOL_IPV6, IPV6_RECVPKTINFO, &IpOptions::receive_packet_info6},
    {SOL_IPV6, IPV6_RECVHOPLIMIT, &IpOptions::receive_hops6},
    {SOL_IPV6, IPV6_RECVTCLASS, &IpOptions::receive_traffic_class6},
    {SOL_IPV6, IPV6_RECVORIGDSTADDR, &IpOptions::receive_destination6},
    {SOL_IPV6, IPV6_MULTICAST_ALL, &IpOptions::multicast_all6},
    bounded_ip_option(SOL_IPV6, IPV6_TCLASS, &IpOptions::traffic_class6, -1, 255),
    bounded_ip_option(SOL_IPV6, IPV6_UNICAST_HOPS, &IpOptions::hops6, -1, 255, kDefaultHopLimit),
    bounded_ip_option(SOL_IPV6, IPV6_MTU_DISCOVER, &IpOptions::mtu_discovery6, 0, IP_PMTUDISC_OMIT),
    bounded_ip_option(SOL_IPV6, IPV6_MULTICAST_HOPS, &IpOptions::multicast_hops6, -1, 255, 1, true),
    bounded_ip_option(SOL_IPV6, IPV6_MULTICAST_LOOP, &IpOptions::multicast_loop6, 0, 1),
};

const IpOption* find_ip_option(int level, int name) {
  for (const IpOption& each : kIpOptions) {
    if (each.level == level && each.name == name) return &each;
  }
  return nullptr;
}

bool is_transparent_option(int level, int name) {
  return name == (level == SOL_IP ? IP_TRANSPARENT : IPV6_TRANSPARENT);
}

}  // namespace

bool InetSocket::has_level(int level) const {
  return level == SOL_IP || (level == SOL_IPV6 && family() == AF_INET6);
}

long InetSocket::set_option(int level, int name, std::string_view value) {
  if (!has_level(level)) return Socket::set_option(level, name, value);
  // At the level SOL_IP, one byte may stand for an int.
  const bool is_byte = level == SOL_IP && value.size() < sizeof(int);
  int number = is_byte ? from_raw_bytes<std::uint8_t>(value) : from_raw_bytes<int>(value);
  if (is_transparent_option(level, name)) return number != 0 ? -EPERM : 0;
  // Packets carry no IP options, so only their removal is possible.
  if (level == SOL_IP && name == IP_OPTIONS && value.empty()) return 0;
  const IpOption* const option = find_ip_option(level, name);
  if (option == nullptr) return -ENOPROTOOPT;
  if (option->is_for_datagrams && type() == SOCK_STREAM) {
    return level == SOL_IP ? -EINVAL : -ENOPROTOOPT;
  }
  if (value.size() < (level == SOL_IP ? 1 : sizeof(int))) return -EINVAL;
  const auto field = option->field;
  if (field == &IpOptions::tos) number &= 0xff;
  if (option->range == IpOption::Range::boolean) {
    number = number != 0 ? 1 : 0;
  } else if (number < option->min || number > option->max) {
    return -EINVAL;
  }
  if (field == &IpOptions::ttl && number == 0) return -EINVAL;
  if (field == &IpOptions::v6_only && endpoint_of(local_name(), family()).port != 0) return -EINVAL;
  if (number == -1) number = option->fallback;
  // TCP keeps the two ECN bits for itself.
  const bool is_class = field == &IpOptions::tos || field == &IpOptions::traffic_class6;
  ip_options_.*field = is_class && type() == SOCK_STREAM ? number & ~3 : number;
  on_options_changed();
  return 0;
}

long InetSocket::get_option(int level, int name, std::string& value) {
  if (!has_level(level)) return Socket::get_option(level, name, value);
  int number = 0;
  if (const IpOption* const option = find_ip_option(level, name)) {
    number = ip_options_.*option->field;
  } else if (name == (level == SOL_IP ? IP_MTU : IPV6_MTU)) {
    const SocketAddress peer = peer_name(false);
    if (peer.empty()) return -ENOTCONN;
    const IpAddress host = endpoint_of(peer, family()).host;
    // An IPv4 packet has at most 65,535 bytes.
    number = os_.network().is_self(host) ? kLoopbackMtu - (host.is_v4() ? 1 : 0) : kEthernetMtu;
  } else if (level == SOL_IP && name == IP_OPTIONS) {
    value.clear();
    return 0;
  } else if (!is_transparent_option(level, name)) {
    return -ENOPROTOOPT;
  }
  const bool is_byte = level == SOL_IP && value.size() < sizeof(int) && number <= UCHAR_MAX;
  value = raw_bytes(number).substr(0, is_byte ? 1 : sizeof(int));
  return 0;
}

// As __inet_bind and __inet6_bind.
tl::expected<Endpoint, int> InetSocket::parse_bind_address(std::string_view address) const {
  if (address.size() < (family() == AF_INET ? sizeof(::sockaddr_in) : kSockaddrSixMin)) {
    return tl::unexpected(-EINVAL);
  }
  const Endpoint out = endpoint_of(address, family());
  const IpAddress& host = out.host;
  const bool is_old_wildcard = family_of(address) == AF_UNSPEC && host == IpAddress::any(AF_INET);
  if (family_of(address) != family() && !is_old_wildcard) return tl::unexpected(-EAFNOSUPPORT);
  if (host.is_v4() ? ip_options_.v6_only != 0 : host.is_multicast() && type() == SOCK_STREAM) {
    return tl::unexpected(-EINVAL);
  }
  if (!host.is_any() && !host.is_multicast() && !host.is_broadcast() &&
      !os_.network().is_self(host) && ip_options_.free_bind == 0) {
    return tl::unexpected(-EADDRNOTAVAIL);
  }
  return out;
}

tl::expected<Endpoint, int> InetSocket::parse_peer_address(std::string_view address) const {
  // An IPv6 datagram socket also takes a sockaddr_in.
  const int wanted = type() == SOCK_DGRAM && family_of(address) == AF_INET ? AF_INET : family();
  if (address.size() < (wanted == AF_INET ? sizeof(::sockaddr_in) : kSockaddrSixMin)) {
    return tl::unexpected(-EINVAL);
  }
  if (family_of(address) != wanted) return tl::unexpected(-EAFNOSUPPORT);
  Endpoint out = endpoint_of(address, wanted);
  if (out.host.is_v4() && ip_options_.v6_only != 0) return tl::unexpected(-ENETUNREACH);
  if (out.host.is_any()) out.host = out.host.is_v4() ? kLoopback : kLoopbackSix;
  return out;
}

PortSharing InetSocket::port_sharing() const {
  return {.is_v6_only = ip_options_.v6_only != 0,
          .reuse_address = options_.reuse_address,
          .reuse_port = options_.reuse_port};
}

}  // namespace rejoin::sim::real
