#include "sim/servers/linux/network/interfaces.hpp"

#include <linux/sockios.h>
#include <net/if.h>
#include <net/if_arp.h>

#include <algorithm>
#include <cerrno>

namespace rejoin::sim::real {

namespace {

::sockaddr interface_address(std::uint32_t host) {
  return from_raw_bytes<::sockaddr>(socket_address({.host = IpAddress::v4(host)}, AF_INET));
}

long list_interfaces(const Network& network, GuestThread& thread, std::uint64_t argument) {
  ::ifconf wanted{};
  if (!thread.memory().read(argument, &wanted, sizeof wanted)) return -EFAULT;
  std::string all;
  for (const NetworkInterface& each : interfaces_of(network)) {
    auto entry = from_raw_bytes<::ifreq>(each.name);
    entry.ifr_addr = interface_address(each.v4.v4_number());
    all += raw_bytes(entry);
  }
  if (wanted.ifc_buf != nullptr) {
    const auto room = static_cast<std::size_t>(std::max(wanted.ifc_len, 0));
    all.resize(std::min(all.size(), room / sizeof(::ifreq) * sizeof(::ifreq)));
    const auto address = reinterpret_cast<std::uint64_t>(wanted.ifc_buf);
    if (!thread.memory().write(address, all.data(), all.size())) return -EFAULT;
  }
  return thread.memory().put(argument, static_cast<int>(all.size())) ? 0 : -EFAULT;
}

long describe_interface(const NetworkInterface& interface, unsigned request, ::ifreq& out) {
  switch (request) {
    case SIOCGIFNAME:
      out.ifr_name[interface.name.copy(out.ifr_name, IFNAMSIZ - 1)] = '\0';
      return 0;
    case SIOCGIFINDEX:
      out.ifr_ifindex = interface.index;
      return 0;
    case SIOCGIFFLAGS:
      out.ifr_flags = static_cast<short>(interface.flags & 0xffffU);
      return 0;
    case SIOCGIFMTU:
      out.ifr_mtu = interface.mtu;
      return 0;
    case SIOCGIFMETRIC:
      out.ifr_metric = 0;
      return 0;
    case SIOCGIFTXQLEN:
      out.ifr_qlen = kInterfaceQueueLength;
      return 0;
    case SIOCGIFMAP:
      std::memset(&out.ifr_map, 0, sizeof out.ifr_map);
      return 0;
    case SIOCGIFADDR:
    case SIOCGIFDSTADDR:
      out.ifr_addr = interface_address(interface.v4.v4_number());
      return 0;
    case SIOCGIFNETMASK:
      out.ifr_netmask = interface_address(interface.netmask());
      return 0;
    case SIOCGIFBRDADDR:
      out.ifr_broadaddr = interface_address(interface.broadcast());
      return 0;
    case SIOCGIFHWADDR:
      out.ifr_hwaddr =
          from_raw_bytes<::sockaddr>(raw_bytes(interface.type) + raw_bytes(interface.hardware));
      return 0;
    case SIOCETHTOOL:
      return -EOPNOTSUPP;
    case SIOCSIFNAME:
    case SIOCSIFFLAGS:
    case SIOCSIFMTU:
    case SIOCSIFMETRIC:
    case SIOCSIFTXQLEN:
    case SIOCSIFADDR:
    case SIOCSIFDSTADDR:
    case SIOCSIFNETMASK:
    case SIOCSIFBRDADDR:
    case SIOCSIFHWADDR:
    case SIOCADDMULTI:
    case SIOCDELMULTI:
      return -EPERM;
    default:
      return -ENOTTY;
  }
}

}  // namespace

std::array<NetworkInterface, 2> interfaces_of(const Network& network) {
  constexpr unsigned kLowerUp = 1U << 16U;  // IFF_LOWER_UP
  const NodeId self = network.self();
  return {{{.index = kLoopbackInterface,
            .name = interface_name(kLoopbackInterface),
            .flags = IFF_UP | IFF_LOOPBACK | IFF_RUNNING | kLowerUp,
            .type = ARPHRD_LOOPBACK,
            .mtu = kLoopbackMtu,
            .v4 = kLoopback,
            .v6 = kLoopbackSix,
            .v6_prefix = 128},
           {.index = kEthernetInterface,
            .name = interface_name(kEthernetInterface),
            .flags = IFF_UP | IFF_BROADCAST | IFF_RUNNING | IFF_MULTICAST | kLowerUp,
            .type = ARPHRD_ETHER,
            .mtu = kEthernetMtu,
            .hardware = {0x02, 0, 0x0a, 0, 0, static_cast<std::uint8_t>(self.value)},
            .v4 = host_of(self),
            .v6 = six_of(self),
            .v6_prefix = 64}}};
}

int interface_index(std::string_view name) {
  if (name == interface_name(kLoopbackInterface)) return kLoopbackInterface;
  return name == interface_name(kEthernetInterface) ? kEthernetInterface : 0;
}

std::string_view interface_name(int index) {
  if (index == kLoopbackInterface) return "lo";
  return index == kEthernetInterface ? "eth0" : "";
}

long control_interface(const Network& network, GuestThread& thread, unsigned request,
                       std::uint64_t argument) {
  if (request == SIOCGIFCONF) return list_interfaces(network, thread, argument);
  if (request == SIOCADDRT || request == SIOCDELRT) return -EPERM;
  if (request < SIOCGIFNAME || request > SIOCETHTOOL) return -ENOTTY;
  ::ifreq entry{};
  if (!thread.memory().read(argument, &entry, sizeof entry)) return -EFAULT;
  entry.ifr_name[IFNAMSIZ - 1] = '\0';
  const int index = request == SIOCGIFNAME ? entry.ifr_ifindex : interface_index(entry.ifr_name);
  for (const NetworkInterface& each : interfaces_of(network)) {
    if (each.index != index) continue;
    if (const long error = describe_interface(each, request, entry)) return error;
    return thread.memory().put(argument, entry) ? 0 : -EFAULT;
  }
  return -ENODEV;
}

}  // namespace rejoin::sim::real
