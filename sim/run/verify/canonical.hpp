// Schedules as bytes: what a program without YAML is given to run, on any machine.
//
// Format: 8 bytes of magic; the format's number, 8 bytes of fingerprint and 8 of checksum, each
// little-endian; then every field of the schedule in order of declaration, encoded as
// model/wire.hpp does, without lengths of structs.
//
// Invariants:
// 1. Canonical: bytes that decode encode to the same bytes again.
// 2. Complete: every member of every struct is encoded, without being listed anywhere.
// 3. Bytes of another format or shape (types and order of members, number of enumerators) are
//    rejected. Member names are not part of the shape.
// 4. Safe: any bytes at all are decoded or refused, with memory in proportion to their number.
//
// Not here: old formats. A schedule that is to last is a scenario file; this is for programs that
// were built from the same sources.
#pragma once

#include <cstdint>
#include <string>
#include <tl/expected.hpp>

#include "model/bytes.hpp"
#include "model/schedule.hpp"

namespace rejoin::sim {

// Raise this when the meaning of the bytes changes but their shape does not, for example when two
// members of the same type swap places.
inline constexpr std::uint32_t kCanonicalFormat = 1;

[[nodiscard]] Bytes encode_schedule(const Schedule& schedule);
// The error is a sentence that says why these bytes are no schedule of this program.
[[nodiscard]] tl::expected<Schedule, std::string> decode_schedule(ByteView bytes);

// The text that the fingerprint hashes: the member types of every struct, and the size of every
// enum.
[[nodiscard]] std::string schedule_shape();

}  // namespace rejoin::sim
