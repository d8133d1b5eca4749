#include "sim/servers/linux/descriptors/transfer.hpp"

#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <string>
#include <utility>

namespace rejoin::sim::real {

namespace transfer {

constexpr std::size_t kStreamChunk = std::size_t{1} << 18U;
// Bounds the simulator's memory. The calls may return less than they were asked for.
constexpr std::size_t kFileChunk = std::size_t{1} << 26U;

bool has_moved(const Outcome& outcome) {
  return outcome.kind == Outcome::Kind::result && outcome.value > 0;
}

// Reads into `bytes`, and leaves the file's position alone.
Outcome read_chunk(GuestThread& thread, OpenFile& file, std::int64_t offset, std::size_t size,
                   std::string& bytes) {
  // A caller may ask for gigabytes to get the rest of a small file.
  const std::uint64_t file_size = file.status().size;
  const std::uint64_t left = file_size - std::min(file_size, static_cast<std::uint64_t>(offset));
  bytes.resize(std::min(size, file_size == 0 ? kStreamChunk : left));
  const Outcome outcome = file.read_at(thread, Buffers::local(bytes), offset, 0);
  bytes.resize(has_moved(outcome) ? static_cast<std::size_t>(outcome.value) : 0);
  return outcome.value == -ESPIPE || outcome.value == -EISDIR ? Outcome(-EINVAL) : outcome;
}

// A socket takes what fits now. It waits, by its own rules and timeouts, only if nothing fits.
Outcome write_chunk(GuestThread& thread, FileAt to, std::string& bytes) {
  const Buffers buffers = Buffers::local(bytes);
  if (to.offset != kFilePosition) return to.file->write_at(thread, buffers, to.offset, 0);
  if (!to.file->has_readiness()) return to.file->write(thread, buffers, 0);
  const std::size_t moved = std::exchange(thread.moved, 0);
  const int quiet = moved != 0 ? MSG_NOSIGNAL : 0;
  Outcome outcome = to.file->write(thread, buffers, MSG_DONTWAIT | quiet);
  if (outcome.value == -EAGAIN) outcome = to.file->write(thread, buffers, quiet);
  thread.moved = moved;
  return outcome;
}

}  // namespace transfer

Outcome copy_between_files(GuestThread& thread, FileAt from, FileAt to, std::size_t size) {
  const bool uses_position = from.offset == kFilePosition;
  const std::int64_t start = uses_position ? from.file->seek(0, SEEK_CUR) : from.offset;
  if (start < 0) return -EINVAL;
  std::string bytes;
  Outcome outcome = 0;
  if (to.file->has_readiness()) {
    // Like a blocking send(2), the call goes on until all is sent. `moved` survives the waits.
    while (thread.moved < size) {
      const std::size_t chunk = std::min(size - thread.moved, transfer::kStreamChunk);
      outcome = transfer::read_chunk(thread, *from.file,
                                     start + static_cast<std::int64_t>(thread.moved), chunk, bytes);
      if (!bytes.empty()) outcome = transfer::write_chunk(thread, to, bytes);
      if (!transfer::has_moved(outcome)) break;
      thread.moved += static_cast<std::size_t>(outcome.value);
    }
    if (outcome.kind == Outcome::Kind::result && thread.moved != 0) {
      outcome = static_cast<long>(thread.moved);
    }
  } else if (thread.answer) {  // the write has waited for the disk
    outcome = *thread.answer;
  } else {
    outcome = transfer::read_chunk(thread, *from.file, start, std::min(size, transfer::kFileChunk),
                                   bytes);
    if (!bytes.empty()) outcome = transfer::write_chunk(thread, to, bytes);
  }
  if (uses_position && transfer::has_moved(outcome))
    from.file->seek(start + outcome.value, SEEK_SET);
  return outcome;
}

Outcome fill_pipe(GuestThread& thread, FileAt from, PipeEnd& to, std::size_t size, int flags) {
  if (const std::optional<Outcome> outcome = to.await_room(thread, flags)) return *outcome;
  std::string bytes(std::min(size, to.pipe().room()), '\0');
  const Outcome outcome = from.offset == kFilePosition
                              ? from.file->read(thread, Buffers::local(bytes), 0)
                              : from.file->read_at(thread, Buffers::local(bytes), from.offset, 0);
  if (!transfer::has_moved(outcome)) return outcome.value == -EISDIR ? Outcome(-EINVAL) : outcome;
  bytes.resize(static_cast<std::size_t>(outcome.value));
  to.pipe().append(bytes);
  return outcome;
}

Outcome drain_pipe(GuestThread& thread, PipeEnd& from, FileAt to, std::size_t size, int flags) {
  // With an answer, the write is done and has waited for the disk.
  if (!thread.answer) {
    if (const std::optional<Outcome> outcome = from.await_data(thread, flags)) return *outcome;
  }
  std::string bytes = from.pipe().peek(size);
  const Outcome outcome = transfer::write_chunk(thread, to, bytes);
  if (transfer::has_moved(outcome)) {
    from.pipe().consume(std::min(bytes.size(), static_cast<std::size_t>(outcome.value)));
  }
  return outcome;
}

Outcome join_pipes(GuestThread& thread, PipeEnd& from, PipeEnd& to, std::size_t size, int flags,
                   bool keeps) {
  if (&from.pipe() == &to.pipe()) return -EINVAL;
  if (from.is_nonblocking() || to.is_nonblocking()) flags |= MSG_DONTWAIT;
  if (const std::optional<Outcome> outcome = from.await_data(thread, flags)) return *outcome;
  if (const std::optional<Outcome> outcome = to.await_room(thread, flags)) return *outcome;
  const std::string bytes = from.pipe().peek(std::min(size, to.pipe().room()));
  to.pipe().append(bytes);
  if (!keeps) from.pipe().consume(bytes.size());
  return static_cast<long>(bytes.size());
}

}  // namespace rejoin::sim::real
