// A TCP segment, and its encoding. Programs cannot see the wire, so the layout is our own.
//
// Sequence numbers have 64 bits and never wrap. Initial ones are random, so a segment of an earlier
// connection between the same ports never matches a later one.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "sim/servers/linux/tracer/clock_page.hpp"

namespace rejoin::sim::real::tcp {

using Sequence = std::uint64_t;
// Microseconds on the sender's clock, modulo 2^32 (RFC 7323, section 3).
using Timestamp = std::uint32_t;

inline constexpr Nanoseconds kMs = 1'000'000;
inline constexpr Nanoseconds kNoDeadline = INT64_MAX;

[[nodiscard]] inline Timestamp timestamp_of(Nanoseconds time) {
  return static_cast<Timestamp>(time / 1'000);
}

inline constexpr std::uint8_t kUsualHopLimit = 64;

struct Range {
  Sequence begin = 0;
  Sequence end = 0;
};

struct Segment {
  static constexpr unsigned kSyn = 1U << 0U;
  static constexpr unsigned kAck = 1U << 1U;
  static constexpr unsigned kFin = 1U << 2U;
  static constexpr unsigned kReset = 1U << 3U;
  static constexpr unsigned kPush = 1U << 4U;
  static constexpr unsigned kUrgent = 1U << 5U;
  // A keepalive or window probe. Linux marks these with an old sequence number, which here could
  // also be an acknowledgment that was overtaken.
  static constexpr unsigned kProbe = 1U << 6U;
  // Nothing at the sender waits for the acknowledgment, so the receiver sends it when that takes
  // the fewest events.
  static constexpr unsigned kUnhurried = 1U << 7U;
  static constexpr std::size_t kSacksMax = 3;

  unsigned flags = 0;
  Sequence sequence = 0;
  Sequence ack = 0;
  std::uint32_t window = 0;
  Timestamp stamp = 0;
  // The stamp of the last segment that arrived, plus the time since then.
  Timestamp echo = 0;
  std::uint16_t mss = 0;  // with kSyn
  Sequence urgent = 0;    // with kUrgent: the number of the urgent byte
  std::size_t sack_count = 0;
  std::array<Range, kSacksMax> sacks{};  // RFC 2018
  std::string_view data{};
  std::uint8_t hop_limit = kUsualHopLimit;  // of the IP packet; there are no routers

  [[nodiscard]] bool has(unsigned any) const { return (flags & any) != 0; }
  [[nodiscard]] Sequence end() const {
    return sequence + data.size() + (has(kSyn) ? 1U : 0U) + (has(kFin) ? 1U : 0U);
  }
};

[[nodiscard]] std::string encode(const Segment& segment);
// The data of the result points into `bytes`.
[[nodiscard]] std::optional<Segment> decode_segment(std::string_view bytes);
// The answer to a segment that belongs to no connection (RFC 9293, 3.10.7.1).
[[nodiscard]] Segment reset_for(const Segment& segment);

}  // namespace rejoin::sim::real::tcp
