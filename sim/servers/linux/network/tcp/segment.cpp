#include "sim/servers/linux/network/tcp/segment.hpp"

#include <cstring>

namespace rejoin::sim::real::tcp {

namespace {

// In the byte with the number of SACK blocks: an unusual hop limit follows.
constexpr unsigned kHasHopLimit = 0x80;

// Calls `field` with each field after the flags and the number of SACK blocks.
template <class AnySegment, class Field>
void for_each_field(AnySegment& segment, const Field& field) {
  field(segment.sequence);
  field(segment.ack);
  field(segment.window);
  field(segment.stamp);
  field(segment.echo);
  if (segment.has(Segment::kSyn)) field(segment.mss);
  if (segment.has(Segment::kUrgent)) field(segment.urgent);
  for (std::size_t i = 0; i < segment.sack_count; ++i) field(segment.sacks[i]);
}

}  // namespace

std::string encode(const Segment& segment) {
  std::string out;
  out.reserve(sizeof segment + segment.data.size());
  out += static_cast<char>(segment.flags);
  const bool has_hop_limit = segment.hop_limit != kUsualHopLimit;
  out += static_cast<char>(segment.sack_count | (has_hop_limit ? kHasHopLimit : 0));
  if (has_hop_limit) out += static_cast<char>(segment.hop_limit);
  for_each_field(segment, [&out](const auto& value) {
    out.append(reinterpret_cast<const char*>(&value), sizeof value);
  });
  out += segment.data;
  return out;
}

std::optional<Segment> decode_segment(std::string_view bytes) {
  if (bytes.size() < 2) return std::nullopt;
  Segment out{.flags = static_cast<unsigned char>(bytes[0]),
              .sack_count = static_cast<unsigned char>(bytes[1]) & ~kHasHopLimit};
  if (out.sack_count > Segment::kSacksMax) return std::nullopt;
  std::size_t at = 2;
  if ((static_cast<unsigned char>(bytes[1]) & kHasHopLimit) != 0 && at < bytes.size()) {
    out.hop_limit = static_cast<std::uint8_t>(bytes[at++]);
  }
  for_each_field(out, [&](auto& value) {
    if (at + sizeof value <= bytes.size()) std::memcpy(&value, bytes.data() + at, sizeof value);
    at += sizeof value;
  });
  if (at > bytes.size()) return std::nullopt;
  out.data = bytes.substr(at);
  return out;
}

Segment reset_for(const Segment& segment) {
  if (segment.has(Segment::kAck)) return {.flags = Segment::kReset, .sequence = segment.ack};
  return {.flags = Segment::kReset | Segment::kAck, .ack = segment.end()};
}

}  // namespace rejoin::sim::real::tcp
