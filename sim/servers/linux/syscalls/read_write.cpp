// The calls that move bytes: read(2) and write(2) in all their forms, lseek(2), and the copies
// between descriptors.
#include <fcntl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "sim/servers/linux/descriptors/open_file.hpp"
#include "sim/servers/linux/descriptors/transfer.hpp"
#include "sim/servers/linux/filesystem/path_resolution.hpp"
#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/syscalls/table.hpp"

namespace rejoin::sim::real::read_write_calls {

namespace {

enum class Direction : std::uint8_t { read, write };

constexpr int kKnownFlags = RWF_HIPRI | RWF_DSYNC | RWF_SYNC | RWF_NOWAIT | RWF_APPEND;

template <Direction kDirection>
bool allows(const OpenFile& file) {
  return kDirection == Direction::read ? file.is_readable() : file.is_writable();
}

// Pipes and sockets fail with ESPIPE before their access mode is looked at.
bool has_position(OpenFile& file) {
  return file.seek(0, SEEK_CUR) != -ESPIPE;
}

template <Direction kDirection>
Outcome move(GuestThread& thread, OpenFile& file, const Buffers& buffers, int socket_flags) {
  return kDirection == Direction::read ? file.read(thread, buffers, socket_flags)
                                       : file.write(thread, buffers, socket_flags);
}

template <Direction kDirection>
Outcome move_at(GuestThread& thread, OpenFile& file, const Buffers& buffers, std::int64_t offset,
                int flags) {
  if (offset > INT64_MAX - static_cast<std::int64_t>(size_of(buffers))) return -EINVAL;
  return kDirection == Direction::read ? file.read_at(thread, buffers, offset, flags)
                                       : file.write_at(thread, buffers, offset, flags);
}

template <Direction kDirection>
Outcome sys_plain(Linux& /*os*/, GuestThread& thread, const Fd& file, GuestAddress buffer,
                  std::int64_t size) {
  if (!allows<kDirection>(*file)) return -EBADF;
  if (size < 0) return -EFAULT;
  return move<kDirection>(thread, *file, Buffers::in_guest(buffer, static_cast<std::size_t>(size)),
                          0);
}

template <Direction kDirection>
Outcome sys_positional(Linux& /*os*/, GuestThread& thread, const Fd& file, GuestAddress buffer,
                       std::int64_t size, std::int64_t offset) {
  if (offset < 0) return -EINVAL;
  if (!allows<kDirection>(*file)) return has_position(*file) ? -EBADF : -ESPIPE;
  if (size < 0) return -EFAULT;
  return move_at<kDirection>(thread, *file,
                             Buffers::in_guest(buffer, static_cast<std::size_t>(size)), offset, 0);
}

// On x86-64 the low word holds the whole offset, and the kernel does not read the high one.
template <Direction kDirection>
Outcome sys_vector2(Linux& /*os*/, GuestThread& thread, const Fd& file, GuestAddress vector,
                    unsigned count, std::int64_t offset, std::uint64_t /*offset_high*/, int flags) {
  if (offset < kFilePosition) return -EINVAL;
  if (offset != kFilePosition && !has_position(*file)) return -ESPIPE;
  if (!allows<kDirection>(*file)) return -EBADF;
  const auto buffers = Buffers::from_vector(thread, vector, count);
  if (!buffers) return buffers.error();
  if (size_of(*buffers) == 0) return 0;
  if ((flags & ~kKnownFlags) != 0) return -EOPNOTSUPP;
  if (offset != kFilePosition || (flags != 0 && !file->has_readiness())) {
    const Outcome outcome = move_at<kDirection>(thread, *file, *buffers, offset, flags);
    if (offset != kFilePosition || outcome.value != -ESPIPE) return outcome;
  }
  // The other flags have no meaning for a stream, on Linux as well.
  return move<kDirection>(thread, *file, *buffers, (flags & RWF_NOWAIT) != 0 ? MSG_DONTWAIT : 0);
}

template <Direction kDirection>
Outcome sys_vector(Linux& os, GuestThread& thread, const Fd& file, GuestAddress vector,
                   unsigned count) {
  return sys_vector2<kDirection>(os, thread, file, vector, count, kFilePosition, 0, 0);
}

template <Direction kDirection>
Outcome sys_positional_vector(Linux& os, GuestThread& thread, const Fd& file, GuestAddress vector,
                              unsigned count, std::int64_t offset) {
  if (offset < 0) return -EINVAL;
  return sys_vector2<kDirection>(os, thread, file, vector, count, offset, 0, 0);
}

Outcome sys_lseek(Linux& /*os*/, GuestThread& /*thread*/, const Fd& file, std::int64_t offset,
                  int whence) {
  if (whence < 0 || whence > SEEK_HOLE) return -EINVAL;
  return file->seek(offset, whence);
}

// ---- Copies between descriptors ------------------------------------------------------------

// A pointer to an offset that the call advances. With a null pointer, the file's position is used.
struct Offset {
  GuestAddress address = 0;
  std::int64_t value = kFilePosition;

  explicit operator bool() const { return address != 0; }
  [[nodiscard]] bool is_valid() const { return address == 0 || value >= 0; }
  [[nodiscard]] Outcome advanced(const GuestThread& thread, Outcome outcome) const {
    if (address == 0 || outcome.kind != Outcome::Kind::result || outcome.value <= 0) return outcome;
    return thread.memory().put(address, value + outcome.value) ? outcome : Outcome(-EFAULT);
  }
  int decode(GuestThread& thread, std::size_t index) {
    address = thread.arg(index);
    return address == 0 || thread.memory().read(address, &value, sizeof value) ? 0 : -EFAULT;
  }
};

using SpliceFlags = Flags<SPLICE_F_MOVE | SPLICE_F_NONBLOCK | SPLICE_F_MORE | SPLICE_F_GIFT>;

int wait_flags(SpliceFlags flags) {
  return flags.has(SPLICE_F_NONBLOCK) ? MSG_DONTWAIT : 0;
}

PipeEnd* as_pipe(const Fd& file) {
  return dynamic_cast<PipeEnd*>(&*file);
}

// Files such as an eventfd have no file type, and cannot be spliced.
bool can_splice(const Fd& file) {
  return (file->status().mode & S_IFMT) != 0;
}

Outcome sys_sendfile(Linux& /*os*/, GuestThread& thread, const Fd& to, const Fd& from,
                     Offset offset, std::int64_t count) {
  if (!from->is_readable()) return -EBADF;
  if (offset && !has_position(*from)) return -ESPIPE;
  if (!offset.is_valid() || count < 0 || offset.value > INT64_MAX - count) return -EINVAL;
  if (!to->is_writable()) return -EBADF;
  if (as_pipe(from) != nullptr || !can_splice(from) || !can_splice(to)) return -EINVAL;
  const std::size_t size = std::min(static_cast<std::size_t>(count), kMoveMax);
  const FileAt source{&*from, offset.value};
  if (PipeEnd* const pipe = as_pipe(to)) {
    return size == 0 ? Outcome(0)
                     : offset.advanced(thread, fill_pipe(thread, source, *pipe, size, 0));
  }
  if ((to->flags() & O_APPEND) != 0) return -EINVAL;
  return offset.advanced(thread, copy_between_files(thread, source, {&*to}, size));
}

Outcome sys_splice(Linux& /*os*/, GuestThread& thread, const Fd& from, Offset from_offset,
                   const Fd& to, Offset to_offset, std::size_t size, SpliceFlags flags) {
  if (size == 0) return 0;
  PipeEnd* const source = as_pipe(from);
  PipeEnd* const sink = as_pipe(to);
  if ((source != nullptr && from_offset) || (sink != nullptr && to_offset)) return -ESPIPE;
  if (!from->is_readable() || !to->is_writable()) return -EBADF;
  if (source != nullptr && sink != nullptr) {
    return join_pipes(thread, *source, *sink, size, wait_flags(flags), false);
  }
  if (!can_splice(from) || !can_splice(to) || !from_offset.is_valid() || !to_offset.is_valid() ||
      (from_offset && !has_position(*from)) || (to_offset && !has_position(*to))) {
    return -EINVAL;
  }
  if (sink != nullptr) {
    return from_offset.advanced(
        thread, fill_pipe(thread, {&*from, from_offset.value}, *sink, size, wait_flags(flags)));
  }
  if (source == nullptr || (to->flags() & O_APPEND) != 0) return -EINVAL;
  return to_offset.advanced(
      thread, drain_pipe(thread, *source, {&*to, to_offset.value}, size, wait_flags(flags)));
}

Outcome sys_tee(Linux& /*os*/, GuestThread& thread, const Fd& from, const Fd& to, std::size_t size,
                SpliceFlags flags) {
  if (size == 0) return 0;
  if (!from->is_readable() || !to->is_writable()) return -EBADF;
  PipeEnd* const source = as_pipe(from);
  PipeEnd* const sink = as_pipe(to);
  if (source == nullptr || sink == nullptr) return -EINVAL;
  return join_pipes(thread, *source, *sink, size, wait_flags(flags), true);
}

Outcome sys_vmsplice(Linux& /*os*/, GuestThread& thread, const Fd& file, GuestAddress vector,
                     unsigned count, SpliceFlags flags) {
  const auto buffers = Buffers::from_vector(thread, vector, count);
  if (!buffers) return buffers.error();
  if (size_of(*buffers) == 0) return 0;
  PipeEnd* const end = as_pipe(file);
  if (end == nullptr) return -EBADF;
  if (!end->is_writable()) return end->read(thread, *buffers, wait_flags(flags));
  if (const std::optional<Outcome> outcome = end->await_room(thread, wait_flags(flags))) {
    return *outcome;
  }
  std::string bytes;
  if (!copy_in(thread, *buffers, bytes, 0, end->pipe().room())) return -EFAULT;
  end->pipe().append(bytes);
  return static_cast<long>(bytes.size());
}

Outcome sys_copy_file_range(Linux& os, GuestThread& thread, const Fd& from, Offset from_offset,
                            const Fd& to, Offset to_offset, std::size_t count, Flags<0> /*flags*/) {
  const FileStatus source = from->status();
  const FileStatus sink = to->status();
  if (S_ISDIR(source.mode) || S_ISDIR(sink.mode)) return -EISDIR;
  if (!S_ISREG(source.mode) || !S_ISREG(sink.mode)) return -EINVAL;
  if (!from->is_readable() || !to->is_writable() || (to->flags() & O_APPEND) != 0) return -EBADF;
  if (os.files().mounts().are_apart(*entry_of(*from)->inode, *entry_of(*to)->inode)) return -EXDEV;
  const auto start =
      static_cast<std::uint64_t>(from_offset ? from_offset.value : from->seek(0, SEEK_CUR));
  const auto target =
      static_cast<std::uint64_t>(to_offset ? to_offset.value : to->seek(0, SEEK_CUR));
  if (start + count < start || target + count < target) return -EOVERFLOW;
  if (!from_offset.is_valid() || !to_offset.is_valid()) return -EINVAL;
  const std::size_t size = std::min(count, source.size - std::min(source.size, start));
  // A call that has waited for a synchronous write has already moved the destination's position.
  if (!thread.is_again && source.id == sink.id && target + size > start && target < start + size) {
    return -EINVAL;
  }
  const Outcome outcome =
      copy_between_files(thread, {&*from, from_offset.value}, {&*to, to_offset.value}, size);
  return to_offset.advanced(thread, from_offset.advanced(thread, outcome));
}

constexpr std::string_view kPriorityNote = "RWF_HIPRI is a hint and has no effect.";

constexpr Syscall kRows[] = {
    full<sys_plain<Direction::read>>("read"),
    full<sys_plain<Direction::write>>("write"),
    full<sys_vector<Direction::read>>("readv"),
    full<sys_vector<Direction::write>>("writev"),
    full<sys_positional<Direction::read>>("pread64"),
    full<sys_positional<Direction::write>>("pwrite64"),
    full<sys_positional_vector<Direction::read>>("preadv"),
    full<sys_positional_vector<Direction::write>>("pwritev"),
    full<sys_vector2<Direction::read>>("preadv2", kPriorityNote),
    full<sys_vector2<Direction::write>>("pwritev2", kPriorityNote),
    full<sys_lseek>("lseek"),
    full<sys_sendfile>("sendfile", "One call copies at most 64 MiB to a regular file."),
    partial<sys_splice>("splice",
                        "Copies the bytes, so later changes to a file do not show in the pipe. "
                        "SPLICE_F_MOVE and SPLICE_F_MORE are hints and have no effect."),
    full<sys_tee>("tee"),
    partial<sys_vmsplice>(
        "vmsplice", "Copies the bytes, so later changes to the memory do not show in the pipe."),
    full<sys_copy_file_range>("copy_file_range", "One call copies at most 64 MiB."),
};
const bool registered = add_syscalls(kRows);

}  // namespace

}  // namespace rejoin::sim::real::read_write_calls
