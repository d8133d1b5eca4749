// The network interfaces of a machine, `lo` and `eth0`, and the requests of netdevice(7).
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

#include "sim/servers/linux/kernel/thread.hpp"
#include "sim/servers/linux/network/network.hpp"

namespace rejoin::sim::real {

inline constexpr int kInterfaceQueueLength = 1'000;

struct NetworkInterface {
  int index = 0;
  std::string_view name{};
  unsigned flags = 0;
  unsigned short type = 0;  // ARPHRD_ETHER or ARPHRD_LOOPBACK
  int mtu = 0;
  std::array<std::uint8_t, 6> hardware{};
  IpAddress v4{};
  std::uint8_t v4_prefix = 8;  // all nodes and clients are in 10.0.0.0/8
  IpAddress v6{};
  std::uint8_t v6_prefix = 0;

  [[nodiscard]] bool is_loopback() const { return index == kLoopbackInterface; }
  // In host byte order.
  [[nodiscard]] std::uint32_t netmask() const { return ~0U << (32U - v4_prefix); }
  [[nodiscard]] std::uint32_t broadcast() const {
    return is_loopback() ? 0 : v4.v4_number() | ~netmask();
  }
};

[[nodiscard]] std::array<NetworkInterface, 2> interfaces_of(const Network& network);
// 0 and the empty name mean that there is no such interface.
[[nodiscard]] int interface_index(std::string_view name);
[[nodiscard]] std::string_view interface_name(int index);

// ioctl(2) on any socket. An unknown request fails with ENOTTY.
[[nodiscard]] long control_interface(const Network& network, GuestThread& thread, unsigned request,
                                     std::uint64_t argument);

}  // namespace rejoin::sim::real
