// Shows the packets of the simulated network to people and to their tools.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include "model/system.hpp"
#include "sim/servers/linux/network/network.hpp"
#include "sim/servers/linux/network/tcp/segment.hpp"

namespace rejoin::sim::real {

// `TCP 10.0.0.2:32768 > 10.0.0.1:8080 [P.] 4 B: "GET "`. Empty if the datagram is no IP packet.
[[nodiscard]] std::string describe_packet(std::string_view datagram);

// None if the datagram is no IP packet.
[[nodiscard]] std::optional<PacketInfo> inspect_packet(std::string_view datagram);

// With real IP and TCP headers. `packet` has the addresses.
[[nodiscard]] std::string segment_on_wire(const IpPacket& packet, const tcp::Segment& segment);

// In quotes, with C's escapes, and followed by `...` if it has more than `bytes_max`.
[[nodiscard]] std::string quoted_bytes(std::string_view bytes, std::size_t bytes_max);

// These do nothing without a PacketRequest. A run calls the first before it sends anything.
void begin_capture();
void capture_packet(const IpPacket& packet);

}  // namespace rejoin::sim::real
