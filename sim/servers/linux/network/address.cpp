#include "sim/servers/linux/network/address.hpp"
#include "model/system.hpp"

#include <arpa/inet.h>
#include <netinet/in.h>

namespace rejoin::sim::real {

IpAddress IpAddress::any(int family) {
  return family == AF_INET ? v4(INADDR_ANY) : IpAddress{};
}

std::uint32_t IpAddress::v4_number() const {
  std::uint32_t out = 0;
  std::memcpy(&out, bytes.data() + 12, sizeof out);
  return ntohl(out);
}

bool IpAddress::is_v4() const {
  return *this == v4(v4_number());
}

bool IpAddress::is_any() const {
  return *this == IpAddress{} || *this == v4(INADDR_ANY);
}

bool IpAddress::is_loopback() const {
  return is_v4() ? bytes[12] == IN_LOOPBACKNET : *this == kLoopbackSix;
}

bool IpAddress::is_multicast() const {
  return is_v4() ? bytes[12] >> 4U == 0xe : bytes[0] == 0xff;
}

bool IpAddress::is_broadcast() const {
  return *this == v4(INADDR_BROADCAST) || *this == v4(0x0aff'ffff) || *this == v4(0x7fff'ffff);
}

bool IpAddress::covers(const IpAddress& destination, bool is_v6_only) const {
  if (!is_any()) return *this == destination;
  return is_v4() ? destination.is_v4() : !(is_v6_only && destination.is_v4());
}

IpAddress host_of(NodeId node) {
  return IpAddress::v4(ip_bits_of(node));
}

IpAddress host_of(ClientId client) {
  return IpAddress::v4(0x0a01'0000U | client.value);
}

IpAddress six_of(NodeId node) {
  IpAddress out{{0xfd}};
  out.bytes[13] = is_client_machine(node) ? 2 : 0;
  out.bytes[14] = static_cast<std::uint8_t>(node.value >> 8U);
  out.bytes[15] = static_cast<std::uint8_t>(node.value);
  return out;
}

std::string to_text(const IpAddress& address) {
  std::array<char, INET6_ADDRSTRLEN> out{};
  const bool is_v4 = address.is_v4();
  return ::inet_ntop(is_v4 ? AF_INET : AF_INET6, address.bytes.data() + (is_v4 ? 12 : 0),
                     out.data(), out.size());
}

std::optional<IpAddress> parse_ip_address(const std::string& text) {
  IpAddress out = IpAddress::any(AF_INET);
  if (::inet_pton(AF_INET, text.c_str(), out.bytes.data() + 12) == 1) return out;
  if (::inet_pton(AF_INET6, text.c_str(), out.bytes.data()) == 1) return out;
  return std::nullopt;
}

int family_of(std::string_view address) {
  return address.size() < sizeof(::sa_family_t) ? -1 : from_raw_bytes<::sa_family_t>(address);
}

SocketAddress socket_address(const Endpoint& endpoint, int family) {
  if (family == AF_INET) {
    ::sockaddr_in out{};
    out.sin_family = AF_INET;
    out.sin_port = htons(endpoint.port);
    out.sin_addr.s_addr = htonl(endpoint.host.v4_number());
    return raw_bytes(out);
  }
  ::sockaddr_in6 out{};
  out.sin6_family = AF_INET6;
  out.sin6_port = htons(endpoint.port);
  std::memcpy(&out.sin6_addr, endpoint.host.bytes.data(), sizeof out.sin6_addr);
  return raw_bytes(out);
}

Endpoint endpoint_of(std::string_view address, int family) {
  if (family == AF_INET) {
    const auto in = from_raw_bytes<::sockaddr_in>(address);
    return {.host = IpAddress::v4(ntohl(in.sin_addr.s_addr)), .port = ntohs(in.sin_port)};
  }
  const auto in = from_raw_bytes<::sockaddr_in6>(address);
  Endpoint out{.port = ntohs(in.sin6_port)};
  std::memcpy(out.host.bytes.data(), &in.sin6_addr, sizeof in.sin6_addr);
  return out;
}

}  // namespace rejoin::sim::real
