// Moving bytes from one open file to another: sendfile(2), splice(2) and their kin.
//
// Invariants:
// 1. A source gives up only the bytes that the destination has taken, so none is lost when the
//    destination takes less, fails or waits.
// 2. The callers have checked the access modes.
#pragma once

#include <cstddef>
#include <cstdint>

#include "sim/servers/linux/descriptors/open_file.hpp"
#include "sim/servers/linux/descriptors/pipes.hpp"

namespace rejoin::sim::real {

// One side of a transfer. With kFilePosition, the file's own position is used and advanced.
struct FileAt {
  OpenFile* file = nullptr;
  std::int64_t offset = kFilePosition;
};

// `flags` may hold MSG_DONTWAIT, which concerns only the pipes.

// The source has a position, and the destination is not a pipe.
Outcome copy_between_files(GuestThread& thread, FileAt from, FileAt to, std::size_t size);
Outcome fill_pipe(GuestThread& thread, FileAt from, PipeEnd& to, std::size_t size, int flags);
Outcome drain_pipe(GuestThread& thread, PipeEnd& from, FileAt to, std::size_t size, int flags);
// `keeps`: the bytes also stay in the source, as for tee(2).
Outcome join_pipes(GuestThread& thread, PipeEnd& from, PipeEnd& to, std::size_t size, int flags,
                   bool keeps);

}  // namespace rejoin::sim::real
