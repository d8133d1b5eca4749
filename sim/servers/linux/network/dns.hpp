// The name server of a machine. As in a Docker container, it is at 127.0.0.11, and no fault comes
// between it and the machine's programs.
//
// Not here: TCP, which resolvers use only after a truncated answer, and zones other than the
// cluster's own names.
#pragma once

#include <string>
#include <string_view>

#include "sim/servers/linux/network/lan.hpp"

namespace rejoin::sim::real {

inline constexpr Endpoint kNameServer{.host = IpAddress::v4(0x7f00'000b), .port = 53};

struct DnsAnswer {
  std::string message{};       // empty if the datagram is not a query
  std::string unknown_name{};  // whose address was asked for in vain
};

// Answers queries for A and PTR records (RFC 1035). Known names have no records of other types.
[[nodiscard]] DnsAnswer answer_dns(std::string_view query, const Lan& lan);

}  // namespace rejoin::sim::real
