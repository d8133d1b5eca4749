// System calls that make files durable, change their size or allocate their blocks.
#include <fcntl.h>
#include <linux/falloc.h>
#include <sys/stat.h>

#include "sim/servers/linux/filesystem/inotify.hpp"
#include "sim/servers/linux/filesystem/storage/content_file.hpp"
#include "sim/servers/linux/filesystem/storage/storage.hpp"
#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/syscalls/table.hpp"

namespace rejoin::sim::real::sync_calls {
namespace {

Outcome sys_fsync(Linux& /*os*/, GuestThread& thread, const Fd& file) {
  return file->sync(thread, false);
}

Outcome sys_fdatasync(Linux& /*os*/, GuestThread& thread, const Fd& file) {
  return file->sync(thread, true);
}

Outcome sync_disk(Linux& os, GuestThread& thread, long error) {
  return os.await_answer(thread, [&](const Linux::Answer& answer) {
    os.files().storage().sync_all([answer, error](bool is_ok) { answer(is_ok ? 0 : error); });
  });
}

Outcome sys_sync(Linux& os, GuestThread& thread) {
  return sync_disk(os, thread, 0);
}

Outcome sys_syncfs(Linux& os, GuestThread& thread, const Fd& file) {
  const bool is_on_disk = file->dentry && file->dentry->inode->mount == Mount::disk;
  return is_on_disk ? sync_disk(os, thread, -EIO) : Outcome(0);
}

Outcome sys_sync_file_range(
    Linux& os, GuestThread& thread, const Fd& file, std::int64_t offset, std::int64_t size,
    Flags<SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER> flags) {
  if (offset < 0 || size < 0 || size > INT64_MAX - offset) return -EINVAL;
  auto* const regular = dynamic_cast<ContentFile*>(&*file);
  if (regular == nullptr) return S_ISDIR(file->status().mode) ? 0 : -ESPIPE;
  if (!flags.has(SYNC_FILE_RANGE_WRITE)) return 0;
  const ByteRange range{static_cast<std::uint64_t>(offset),
                        size == 0 ? kFileEnd : static_cast<std::uint64_t>(offset + size)};
  if (!flags.has(SYNC_FILE_RANGE_WAIT_AFTER)) {
    regular->start_write_back(range, {});
    return 0;
  }
  return os.await_answer(
      thread, [&](const Linux::Answer& answer) { regular->start_write_back(range, answer); });
}

long modified(const OpenFile& file, long error) {
  if (error == 0 && file.dentry) notify_file(*file.dentry, IN_MODIFY);
  return error;
}

Outcome sys_ftruncate(Linux& os, GuestThread& thread, const FdOf<ContentFile>& file,
                      std::int64_t length) {
  if (length < 0 || !file->is_writable()) return -EINVAL;
  const auto size = static_cast<std::uint64_t>(length);
  if (size > file->contents().size()) {
    if (const long error = file->check_size(thread, size)) return error;
  }
  return modified(*file, file->contents().resize(size, os.wall_now()));
}

Outcome sys_fallocate(Linux& os, GuestThread& thread, const Fd& any, int mode, std::int64_t offset,
                      std::int64_t length) {
  if (offset < 0 || length <= 0) return -EINVAL;
  const bool keeps_size = (mode & FALLOC_FL_KEEP_SIZE) != 0;
  const int action = mode & ~FALLOC_FL_KEEP_SIZE;
  const bool punches = action == FALLOC_FL_PUNCH_HOLE;
  if (punches ? !keeps_size : action != 0 && action != FALLOC_FL_ZERO_RANGE) return -EOPNOTSUPP;
  if (!any->is_writable()) return -EBADF;
  auto* const file = dynamic_cast<ContentFile*>(&*any);
  if (file == nullptr) return S_ISFIFO(any->status().mode) ? -ESPIPE : -ENODEV;
  const auto from = static_cast<std::uint64_t>(offset);
  const ByteRange range{from, from + static_cast<std::uint64_t>(length)};
  if (range.to > kFileSizeMax) return -EFBIG;
  Contents& contents = file->contents();
  const bool grows = !keeps_size && range.to > contents.size();
  long error = grows ? file->check_size(thread, range.to) : 0;
  if (error == 0 && !punches) error = contents.allocate(range);
  if (error == 0 && action != 0) error = contents.punch_hole(range, os.wall_now());
  if (error == 0 && action == FALLOC_FL_ZERO_RANGE) error = contents.allocate(range);
  return modified(*file, error == 0 && grows ? contents.resize(range.to, os.wall_now()) : error);
}

Outcome sys_fadvise64(Linux& /*os*/, GuestThread& /*thread*/, const Fd& file, std::int64_t offset,
                      std::int64_t length, int advice) {
  auto* const regular = dynamic_cast<ContentFile*>(&*file);
  if (regular == nullptr && S_ISFIFO(file->status().mode)) return -ESPIPE;
  if (length < 0 || advice < POSIX_FADV_NORMAL || advice > POSIX_FADV_NOREUSE) return -EINVAL;
  if (regular != nullptr && advice == POSIX_FADV_DONTNEED && offset >= 0) {
    const auto from = static_cast<std::uint64_t>(offset);
    const std::uint64_t to = length == 0 ? kFileEnd : from + static_cast<std::uint64_t>(length);
    regular->start_write_back({from, std::min(to, kFileEnd)}, {});
  }
  return 0;
}

Outcome sys_readahead(Linux& /*os*/, GuestThread& /*thread*/, const Fd& file) {
  if ((file->flags() & O_ACCMODE) == O_WRONLY) return -EBADF;
  return S_ISREG(file->status().mode) ? 0 : -EINVAL;
}

constexpr Syscall kRows[] = {
    full<sys_fsync>("fsync"),
    full<sys_fdatasync>("fdatasync"),
    full<sys_sync>("sync"),
    partial<sys_syncfs>("syncfs", "Reports only the errors of its own writes."),
    partial<sys_sync_file_range>("sync_file_range",
                                 "Waits only for the writes that the same call starts."),
    full<sys_ftruncate>("ftruncate"),
    partial<sys_fallocate>("fallocate", "Collapsing and inserting ranges fail with EOPNOTSUPP."),
    partial<sys_fadvise64>("fadvise64",
                           "POSIX_FADV_DONTNEED starts write-back. Files stay in the page cache."),
    full<sys_readahead>("readahead", "Files are always in the page cache."),
    rejected("cachestat", ENOSYS, "Newer than Linux 6.1."),
};
[[maybe_unused]] const bool registered = add_syscalls(kRows);

}  // namespace
}  // namespace rejoin::sim::real::sync_calls
