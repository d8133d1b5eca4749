// IP addresses and endpoints, and their conversion to and from the sockaddr structures.
#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <cstring>
#include <optional>
#include <string>
#include <string_view>

#include "model/system.hpp"

namespace rejoin::sim::real {

// An IPv6 address, or an IPv4 address in its mapped form ::ffff:a.b.c.d. The default is `::`.
struct IpAddress {
  std::array<std::uint8_t, 16> bytes{};

  // `number` is in host byte order.
  [[nodiscard]] static constexpr IpAddress v4(std::uint32_t number) {
    IpAddress out;
    out.bytes[10] = out.bytes[11] = 0xff;
    for (unsigned n = 0; n < 4; ++n) out.bytes[15 - n] = static_cast<std::uint8_t>(number >> 8 * n);
    return out;
  }
  // The wildcard address of AF_INET or AF_INET6.
  [[nodiscard]] static IpAddress any(int family);

  // The last 32 bits, in host byte order.
  [[nodiscard]] std::uint32_t v4_number() const;
  [[nodiscard]] bool is_v4() const;
  [[nodiscard]] bool is_any() const;       // 0.0.0.0 or ::
  [[nodiscard]] bool is_loopback() const;  // 127.0.0.0/8 or ::1
  [[nodiscard]] bool is_multicast() const;
  [[nodiscard]] bool is_broadcast() const;  // 255.255.255.255, or that of an interface's subnet
  // True if this address, to which a socket is bound, receives packets for `destination`.
  [[nodiscard]] bool covers(const IpAddress& destination, bool is_v6_only) const;

  friend auto operator<=>(const IpAddress&, const IpAddress&) = default;
};

struct Endpoint {
  IpAddress host{};
  std::uint16_t port = 0;  // in host byte order

  friend auto operator<=>(const Endpoint&, const Endpoint&) = default;
};

inline constexpr IpAddress kLoopback = IpAddress::v4(0x7f00'0001);
inline constexpr IpAddress kLoopbackSix{{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1}};

[[nodiscard]] IpAddress host_of(NodeId node);      // 10.0.0.3
[[nodiscard]] IpAddress host_of(ClientId client);  // 10.1.0.3
[[nodiscard]] IpAddress six_of(NodeId node);       // fd00::3
[[nodiscard]] std::string to_text(const IpAddress& address);
[[nodiscard]] std::optional<IpAddress> parse_ip_address(const std::string& text);

// The bytes of a sockaddr, with the length that the guest gave or will receive.
using SocketAddress = std::string;

// The sa_family field, or -1 if the address is too short to have one.
[[nodiscard]] int family_of(std::string_view address);
// A sockaddr_in or a sockaddr_in6.
[[nodiscard]] SocketAddress socket_address(const Endpoint& endpoint, int family);
// Reads `address` as a sockaddr of `family`, whose length the caller has checked.
[[nodiscard]] Endpoint endpoint_of(std::string_view address, int family);

// The bytes of a structure without padding.
template <class T>
[[nodiscard]] std::string raw_bytes(const T& value) {
  return {reinterpret_cast<const char*>(&value), sizeof value};
}
// The structure at the start of `bytes`. Missing bytes are zero.
template <class T>
[[nodiscard]] T from_raw_bytes(std::string_view bytes) {
  T out{};
  bytes.copy(reinterpret_cast<char*>(&out), sizeof out);
  return out;
}

}  // namespace rejoin::sim::real
