// How entries lie in the files of the store, of Raft and of hints. A file is a row of frames:
//
//   length of the body (4 bytes, little-endian), checksum (4 bytes), body (one encoded entry)
//
// The checksum covers which file it is and where the frame begins, besides length and body: a frame
// that is cut short, overwritten, zeroed, of another file or of another place is not mistaken for
// an entry. A body is never empty.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "model/wire.hpp"

namespace rejoin::wal {

enum class FileKind : std::uint8_t { log = 1, snapshot = 2, hints = 3 };

inline constexpr std::size_t kFrameHeadBytes = 8;

// Fills in length and checksum of the last frame of `out`, which begins there at `start`.
void seal_frame(Writer& out, std::size_t start, FileKind kind, std::uint64_t at);

// Appends one frame, which will begin in its file at byte `at`. Its body is encode(entry).
template <class Entry>
void write_frame(Writer& out, FileKind kind, std::uint64_t at, const Entry& entry) {
  const std::size_t start = out.size();
  out.raw(std::array<std::uint8_t, kFrameHeadBytes>{});
  if constexpr (wire_detail::Described<const Entry>) {
    out.put_fields(entry);
  } else {
    out.put(entry);
  }
  seal_frame(out, start, kind, at);
}

// The body of the frame that begins at byte `at`; none when there is no such frame.
[[nodiscard]] std::optional<ByteView> read_frame(FileKind kind, ByteView file, std::size_t at);

}  // namespace rejoin::wal
