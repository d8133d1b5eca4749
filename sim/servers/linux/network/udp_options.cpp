// The options and control messages of UDP sockets (udp(7), ip(7), ipv6(7)).
#include <netinet/in.h>
#include <netinet/udp.h>

#include <algorithm>

#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/network/interfaces.hpp"
#include "sim/servers/linux/network/udp.hpp"

namespace rejoin::sim::real {

namespace {

constexpr std::size_t kMembershipsMax = 20;  // net.ipv4.igmp_max_memberships

IpAddress ip_address_of(::in_addr address) {
  return IpAddress::v4(ntohl(address.s_addr));
}

IpAddress ip_address_of(const ::in6_addr& address) {
  return from_raw_bytes<IpAddress>(raw_bytes(address));
}

// The index of the interface that has this address, or -1.
int interface_with(const Network& network, const IpAddress& host) {
  if (!network.is_self(host)) return -1;
  return host.is_loopback() ? kLoopbackInterface : kEthernetInterface;
}

bool is_join_option(int level, int name) {
  return name == MCAST_JOIN_GROUP ||
         name == (level == SOL_IP ? IP_ADD_MEMBERSHIP : IPV6_JOIN_GROUP);
}

bool is_leave_option(int level, int name) {
  return name == MCAST_LEAVE_GROUP ||
         name == (level == SOL_IP ? IP_DROP_MEMBERSHIP : IPV6_LEAVE_GROUP);
}

bool is_multicast_interface_option(int level, int name) {
  return name == (level == SOL_IP ? IP_MULTICAST_IF : IPV6_MULTICAST_IF);
}

}  // namespace

// ---- Options -------------------------------------------------------------------------------

long UdpSocket::change_membership(int level, int name, std::string_view value) {
  Membership wanted;
  if (name == MCAST_JOIN_GROUP || name == MCAST_LEAVE_GROUP) {
    if (value.size() < sizeof(::group_req)) return -EINVAL;
    const std::string_view group = value.substr(offsetof(::group_req, gr_group));
    if (level == SOL_IP && family_of(group) != AF_INET) return -EINVAL;
    if (level == SOL_IPV6 && family_of(group) != AF_INET6) return -EADDRNOTAVAIL;
    wanted = {endpoint_of(group, family_of(group)).host, from_raw_bytes<int>(value)};
  } else if (level == SOL_IP) {
    if (value.size() < sizeof(::ip_mreq)) return -EINVAL;
    if (value.size() < sizeof(::ip_mreqn)) value = value.substr(0, sizeof(::ip_mreq));
    const auto request = from_raw_bytes<::ip_mreqn>(value);
    wanted = {ip_address_of(request.imr_multiaddr), request.imr_ifindex};
    if (wanted.interface == 0 && request.imr_address.s_addr != INADDR_ANY) {
      wanted.interface = interface_with(os_.network(), ip_address_of(request.imr_address));
    }
  } else {
    if (value.size() < sizeof(::ipv6_mreq)) return -EINVAL;
    const auto request = from_raw_bytes<::ipv6_mreq>(value);
    wanted = {ip_address_of(request.ipv6mr_multiaddr), static_cast<int>(request.ipv6mr_interface)};
  }
  if (is_leave_option(level, name)) {
    for (auto at = memberships_.begin(); at != memberships_.end(); ++at) {
      if (at->group != wanted.group || (wanted.interface != 0 && *at != wanted)) continue;
      memberships_.erase(at);
      return 0;
    }
    return -EADDRNOTAVAIL;
  }
  if (!wanted.group.is_multicast() || wanted.group.is_v4() != (level == SOL_IP)) return -EINVAL;
  if (wanted.interface == 0) wanted.interface = kEthernetInterface;
  if (interface_name(wanted.interface).empty()) return -ENODEV;
  if (has_joined(wanted)) return -EADDRINUSE;
  if (level == SOL_IP && memberships_.size() >= kMembershipsMax) return -ENOBUFS;
  memberships_.push_back(wanted);
  return 0;
}

long UdpSocket::set_multicast_interface(int level, std::string_view value) {
  if (value.size() < sizeof(int)) return -EINVAL;
  if (level == SOL_IPV6) {
    const int index = from_raw_bytes<int>(value);
    if (index != 0 && interface_name(index).empty()) return -ENODEV;
    multicast_interface6_ = index;
    return 0;
  }
  // The value is an in_addr, an ip_mreq or an ip_mreqn.
  const auto request = from_raw_bytes<::ip_mreqn>(value);
  const IpAddress source =
      ip_address_of(value.size() < sizeof(::ip_mreq) ? request.imr_multiaddr : request.imr_address);
  int index = value.size() < sizeof(::ip_mreqn) ? 0 : request.imr_ifindex;
  if (index == 0 && !source.is_any()) index = interface_with(os_.network(), source);
  if (index != 0 && interface_name(index).empty()) return -EADDRNOTAVAIL;
  multicast_interface_ = index;
  multicast_source_ = source;
  return 0;
}

long UdpSocket::set_option(int level, int name, std::string_view value) {
  if (has_level(level)) {
    if (is_join_option(level, name) || is_leave_option(level, name)) {
      return change_membership(level, name, value);
    }
    if (is_multicast_interface_option(level, name)) return set_multicast_interface(level, value);
  }
  if (level != SOL_UDP) return InetSocket::set_option(level, name, value);
  const auto number = int_option(value);
  if (!number) return -EINVAL;
  if (name != UDP_CORK) return -ENOPROTOOPT;
  is_corked_ = *number != 0;
  if (!is_corked_) push_pending();
  return 0;
}

long UdpSocket::get_option(int level, int name, std::string& value) {
  if (has_level(level) && is_multicast_interface_option(level, name)) {
    value = level == SOL_IP ? raw_bytes(htonl(multicast_source_.v4_number()))
                            : raw_bytes(multicast_interface6_);
    return 0;
  }
  if (level != SOL_UDP) return InetSocket::get_option(level, name, value);
  if (name != UDP_CORK) return -ENOPROTOOPT;
  value = raw_bytes(is_corked_ ? 1 : 0);
  return 0;
}

// ---- Control messages ----------------------------------------------------------------------

// As ip_cmsg_send and ip6_datagram_send_ctl, which skip the levels of other protocols.
long UdpSocket::apply_control(const ControlMessage& control, IpPacket& packet) const {
  const auto set_source = [&](const IpAddress& host, int interface) {
    if (interface != 0 && interface_name(interface).empty()) return -ENODEV;
    if (!host.is_any() && !os_.network().is_self(host))
      return host.is_v4() ? -ENETUNREACH : -EINVAL;
    if (!host.is_any()) packet.from.host = host;
    packet.interface = interface;
    return 0;
  };
  const std::string& data = control.data;
  const auto set_byte = [&data](std::uint8_t& field, int min) {
    const int number = from_raw_bytes<int>(data);
    if (data.size() != sizeof number || number < min || number > 255) return -EINVAL;
    if (number != -1) field = static_cast<std::uint8_t>(number);
    return 0;
  };
  const bool is_v4 = packet.to.host.is_v4();
  if (control.level == SOL_SOCKET) {
    return control.type == SCM_RIGHTS || control.type == SCM_CREDENTIALS ? 0 : -EINVAL;
  }
  if (control.level == SOL_UDP) return -EINVAL;  // no segmentation offload
  if (control.level == SOL_IPV6 && control.type == IPV6_PKTINFO && family() == AF_INET6) {
    if (data.size() < sizeof(::in6_pktinfo)) return -EINVAL;
    const auto info = from_raw_bytes<::in6_pktinfo>(data);
    return set_source(ip_address_of(info.ipi6_addr), static_cast<int>(info.ipi6_ifindex));
  }
  if (control.level != (is_v4 ? SOL_IP : SOL_IPV6)) return 0;
  if (!is_v4) {
    if (control.type == IPV6_HOPLIMIT) return set_byte(packet.hop_limit, -1);
    return control.type == IPV6_TCLASS ? set_byte(packet.traffic_class, -1) : -EINVAL;
  }
  if (control.type == IP_PKTINFO && data.size() == sizeof(::in_pktinfo)) {
    const auto info = from_raw_bytes<::in_pktinfo>(data);
    return set_source(ip_address_of(info.ipi_spec_dst), info.ipi_ifindex);
  }
  if (control.type == IP_TOS && data.size() == 1) {
    packet.traffic_class = from_raw_bytes<std::uint8_t>(data);
    return 0;
  }
  if (control.type == IP_TOS) return set_byte(packet.traffic_class, 0);
  return control.type == IP_TTL ? set_byte(packet.hop_limit, 1) : -EINVAL;
}

// In the kernel's order, which decides what a short buffer loses.
void UdpSocket::add_control(const Datagram& datagram, IncomingMessage& message) const {
  const auto add = [&message](int level, int type, std::string data) {
    message.control.push_back({level, type, std::move(data)});
  };
  const IpPacket& packet = datagram.packet;
  const IpOptions& ip = ip_options_;
  const IpAddress& to = packet.to.host;
  const bool is_unicast = os_.network().is_self(to);
  const int interface = is_unicast ? interface_with(os_.network(), to) : packet.interface;
  add_timestamp(datagram.arrival, message);
  if (options_.reports_drops && datagram.earlier_drops != 0) {
    add(SOL_SOCKET, SO_RXQ_OVFL, raw_bytes(datagram.earlier_drops));
  }
  if (ip.receive_packet_info6 != 0)
    add(SOL_IPV6, IPV6_PKTINFO, raw_bytes(to) + raw_bytes(interface));
  if (!to.is_v4()) {
    if (ip.receive_hops6 != 0) add(SOL_IPV6, IPV6_HOPLIMIT, raw_bytes(int{packet.hop_limit}));
    if (ip.receive_traffic_class6 != 0) {
      add(SOL_IPV6, IPV6_TCLASS, raw_bytes(int{packet.traffic_class}));
    }
    if (ip.receive_destination6 != 0) {
      add(SOL_IPV6, IPV6_ORIGDSTADDR, socket_address(packet.to, AF_INET6));
    }
    return;
  }
  if (ip.receive_packet_info != 0) {
    const IpAddress own =
        interface == kLoopbackInterface ? kLoopback : host_of(os_.network().self());
    add(SOL_IP, IP_PKTINFO,
        raw_bytes(::in_pktinfo{.ipi_ifindex = interface,
                               .ipi_spec_dst = {htonl((is_unicast ? to : own).v4_number())},
                               .ipi_addr = {htonl(to.v4_number())}}));
  }
  if (ip.receive_ttl != 0) add(SOL_IP, IP_TTL, raw_bytes(int{packet.hop_limit}));
  if (ip.receive_tos != 0) add(SOL_IP, IP_TOS, raw_bytes(packet.traffic_class));
  if (ip.receive_destination != 0) add(SOL_IP, IP_ORIGDSTADDR, socket_address(packet.to, AF_INET));
}

}  // namespace rejoin::sim::real
