#include "sim/servers/linux/debug/packets.hpp"

#include <fmt/format.h>
#include <netinet/in.h>
#include <algorithm>
#include "sim/os/programs/captures.hpp"
#include "sim/servers/linux/network/message_names.hpp"
#include "sim/servers/linux/network/tcp/segment.hpp"

namespace rejoin::sim::real {

namespace packets {
namespace {

using tcp::Segment;

struct Flag {
  unsigned own;
  unsigned wire;
  char letter;  // as in tcpdump
};
constexpr Flag kFlags[] = {{Segment::kSyn, 0x02, 'S'},    {Segment::kFin, 0x01, 'F'},
                           {Segment::kReset, 0x04, 'R'},  {Segment::kPush, 0x08, 'P'},
                           {Segment::kUrgent, 0x20, 'U'}, {Segment::kAck, 0x10, '.'}};

std::string endpoint_text(const Endpoint& at) {
  const std::string host = to_text(at.host);
  return fmt::format("{}:{}", at.host.is_v4() ? host : '[' + host + ']', at.port);
}

std::string big_endian(std::uint64_t value, unsigned bytes) {
  std::string out;
  while (bytes-- != 0) out += static_cast<char>(value >> (8 * bytes));
  return out;
}

// RFC 1071.
std::string checksum_of(std::string_view bytes) {
  std::uint64_t sum = 0;
  for (std::size_t i = 0; i < bytes.size(); ++i)
    sum += std::uint64_t{static_cast<unsigned char>(bytes[i])} << (i % 2 == 0 ? 8U : 0U);
  while (sum > 0xffff) sum = (sum & 0xffffU) + (sum >> 16U);
  return big_endian(~sum, 2);
}

// Adds the IP header, and the checksum of the body at `checksum_at`.
std::string in_ip(const IpPacket& packet, unsigned protocol, std::string body,
                  std::size_t checksum_at) {
  const bool is_v4 = packet.to.host.is_v4();
  const std::size_t skipped = is_v4 ? 12 : 0;
  const std::string addresses =
      raw_bytes(packet.from.host).substr(skipped) + raw_bytes(packet.to.host).substr(skipped);
  const std::string pseudo_header =
      protocol == IPPROTO_ICMP ? ""
                               : addresses + big_endian(protocol, 2) + big_endian(body.size(), 2);
  body.replace(checksum_at, 2, checksum_of(pseudo_header + body));
  if (!is_v4) {
    return big_endian(6U << 28U | unsigned{packet.traffic_class} << 20U, 4) +
           big_endian(body.size(), 2) + big_endian(protocol, 1) + big_endian(packet.hop_limit, 1) +
           addresses + body;
  }
  constexpr unsigned kDontFragment = 0x4000;
  std::string header = big_endian(0x4500U | packet.traffic_class, 2) +
                       big_endian(20 + body.size(), 2) + big_endian(kDontFragment, 4) +
                       big_endian(packet.hop_limit, 1) + big_endian(protocol, 1) +
                       big_endian(0, 2) + addresses;
  header.replace(10, 2, checksum_of(header));
  return header + body;
}

std::string ports_of(const IpPacket& packet) {
  return big_endian(packet.from.port, 2) + big_endian(packet.to.port, 2);
}

std::string as_udp(const IpPacket& packet) {
  return in_ip(packet, IPPROTO_UDP,
               ports_of(packet) + big_endian(8 + packet.payload.size(), 2) + big_endian(0, 2) +
                   packet.payload,
               6);
}

// The only ICMP message is "port unreachable", which quotes the datagram.
std::string as_icmp(const IpPacket& packet) {
  const std::string rest =
      big_endian(0, 6) + as_udp({.from = packet.to, .to = packet.from, .payload = packet.payload});
  return packet.to.host.is_v4() ? in_ip(packet, IPPROTO_ICMP, "\x03\x03" + rest, 2)
                                : in_ip(packet, IPPROTO_ICMPV6, "\x01\x04" + rest, 2);
}

std::string as_tcp(const IpPacket& packet, const Segment& segment) {
  constexpr unsigned kWindowScale = 7;
  const bool is_syn = segment.has(Segment::kSyn);
  std::string options;
  if (is_syn) {  // MSS, SACK permitted, window scale
    options = "\x02\x04" + big_endian(segment.mss, 2) + "\x01\x01\x04\x02\x01\x03\x03" +
              big_endian(kWindowScale, 1);
  }
  if (segment.sack_count != 0)
    options += "\x01\x01\x05" + big_endian(2 + 8 * segment.sack_count, 1);
  for (std::size_t i = 0; i < segment.sack_count; ++i)
    options += big_endian(segment.sacks[i].begin, 4) + big_endian(segment.sacks[i].end, 4);
  std::uint64_t flags = (5 + options.size() / 4) << 12U;
  for (const Flag& flag : kFlags) flags |= segment.has(flag.own) ? flag.wire : 0;
  const std::uint32_t window =
      is_syn ? segment.window : (segment.window + (1U << kWindowScale) - 1) >> kWindowScale;
  const std::string header =
      ports_of(packet) + big_endian(segment.sequence - (segment.has(Segment::kProbe) ? 1 : 0), 4) +
      big_endian(segment.has(Segment::kAck) ? segment.ack : 0, 4) + big_endian(flags, 2) +
      big_endian(std::min(window, 0xffffU), 2) + big_endian(0, 2) +
      big_endian(segment.has(Segment::kUrgent) ? segment.urgent + 1 - segment.sequence : 0, 2);
  return in_ip({.from = packet.from, .to = packet.to, .hop_limit = segment.hop_limit}, IPPROTO_TCP,
               header + options + std::string(segment.data), 16);
}

void add_record(PacketRequest& request, const std::string& bytes) {
  constexpr std::uint64_t kPerSecond = 1'000'000'000;
  const auto now = static_cast<std::uint64_t>(request.now().time_since_epoch().count());
  request.file += big_endian(now / kPerSecond, 4) + big_endian(now % kPerSecond, 4) +
                  big_endian(bytes.size(), 4) + big_endian(bytes.size(), 4) + bytes;
}

// A segment within one machine may be larger than an IP packet.
void add_segment(PacketRequest& request, const IpPacket& packet, Segment rest) {
  constexpr std::size_t kDataMax = 65'000;
  while (rest.data.size() > kDataMax) {
    Segment part = rest;
    part.flags &= ~Segment::kFin;
    part.data = rest.data.substr(0, kDataMax);
    add_record(request, as_tcp(packet, part));
    rest.sequence += kDataMax;
    rest.data.remove_prefix(kDataMax);
  }
  add_record(request, as_tcp(packet, rest));
}

}  // namespace
}  // namespace packets

std::string segment_on_wire(const IpPacket& packet, const tcp::Segment& segment) {
  return packets::as_tcp(packet, segment);
}

std::string quoted_bytes(std::string_view bytes, std::size_t bytes_max) {
  constexpr std::string_view kSpecial = "\n\r\t\"\\";
  constexpr std::string_view kEscapes = "nrt\"\\";
  std::string out = "\"";
  for (const char c : bytes.substr(0, bytes_max)) {
    if (const std::size_t special = kSpecial.find(c); special != std::string_view::npos) {
      out += {'\\', kEscapes[special]};
    } else {
      out += c >= ' ' && c <= '~' ? std::string(1, c)
                                  : fmt::format("\\x{:02x}", static_cast<unsigned char>(c));
    }
  }
  return out + (bytes.size() > bytes_max ? "\"..." : "\"");
}

std::string describe_packet(std::string_view datagram) {
  constexpr std::size_t kShownMax = 1'500;
  const std::optional<IpPacket> packet = decode_packet(datagram);
  if (!packet || datagram.front() != 1) return {};
  const std::string route =
      packets::endpoint_text(packet->from) + " > " + packets::endpoint_text(packet->to);
  const auto payload = [](std::string_view data) {
    return data.empty() ? "" : fmt::format(" {} B: {}", data.size(), quoted_bytes(data, kShownMax));
  };
  if (packet->protocol == IPPROTO_UDP) return "UDP " + route + payload(packet->payload);
  if (packet->protocol == IPPROTO_ICMP) return "ICMP " + route;
  const auto segment = tcp::decode_segment(packet->payload);
  if (packet->protocol != IPPROTO_TCP || !segment) return {};
  std::string flags;
  for (const packets::Flag& flag : packets::kFlags) {
    if (segment->has(flag.own)) flags += flag.letter;
  }
  return "TCP " + route + " [" + flags + "]" + payload(segment->data);
}

std::optional<PacketInfo> inspect_packet(std::string_view datagram) {
  const std::optional<IpPacket> packet = decode_packet(datagram);
  if (!packet || datagram.front() != 1) return std::nullopt;
  // An ICMP message only quotes a datagram that nobody took.
  PacketInfo out{.data_offset = datagram.size() -
                                (packet->protocol == IPPROTO_UDP ? packet->payload.size() : 0)};
  const auto segment =
      packet->protocol == IPPROTO_TCP ? tcp::decode_segment(packet->payload) : std::nullopt;
  if (!segment) return out;
  out = {.data_offset = datagram.size() - segment->data.size(),
         .request = name_of_bytes(segment->data),
         .is_segment = true,
         .from_port = packet->from.port,
         .to_port = packet->to.port,
         .sequence = segment->sequence,
         .opens = segment->has(tcp::Segment::kSyn),
         .closes = segment->has(tcp::Segment::kFin),
         .resets = segment->has(tcp::Segment::kReset)};
  if (out.request == "bytes" || segment->data.starts_with("HTTP/")) out.request.clear();
  return out;
}

// pcap-savefile(5), with nanoseconds and LINKTYPE_RAW.
void begin_capture() {
  using packets::big_endian;
  PacketRequest* const request = Capture<PacketRequest>::current();
  if (request == nullptr) return;
  request->file = big_endian(0xa1b2'3c4d, 4) + big_endian(2, 2) + big_endian(4, 2) +
                  big_endian(0, 8) + big_endian(262'144, 4) + big_endian(101, 4);
}

void capture_packet(const IpPacket& packet) {
  PacketRequest* const request = Capture<PacketRequest>::current();
  if (request == nullptr) return;
  if (packet.protocol != IPPROTO_TCP) {
    packets::add_record(*request, packet.protocol == IPPROTO_UDP ? packets::as_udp(packet)
                                                                 : packets::as_icmp(packet));
  } else if (const auto segment = tcp::decode_segment(packet.payload)) {
    packets::add_segment(*request, packet, *segment);
  }
}

}  // namespace rejoin::sim::real
