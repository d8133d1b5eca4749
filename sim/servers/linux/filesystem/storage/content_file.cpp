#include "sim/servers/linux/filesystem/storage/content_file.hpp"

#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>

#include "sim/servers/linux/filesystem/storage/storage.hpp"
#include "sim/servers/linux/kernel/linux.hpp"

namespace rejoin::sim::real {

ContentFile::ContentFile(Linux& os, std::shared_ptr<Contents> contents, int flags)
    : OpenFile(os), contents_(std::move(contents)) {
  set_flags(flags);
  // An error that nobody has heard of yet is reported to a new open file too (errseq_sample).
  const StoredFile* const stored = contents_->stored();
  errors_seen_ = std::make_shared<std::uint64_t>(stored == nullptr ? 0 : stored->errors_reported);
}

ContentFile::~ContentFile() {
  if (read_only_file_ >= 0) ::close(read_only_file_);
  if (StoredFile* const stored = contents_->stored()) os_.files().storage().on_close(*stored);
}

int ContentFile::real_file() const {
  if (contents_->is_of_host() || (flags() & O_ACCMODE) != O_RDONLY) return contents_->host_file();
  if (read_only_file_ < 0) {
    const std::string path = "/proc/self/fd/" + std::to_string(contents_->host_file());
    read_only_file_ = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  }
  return read_only_file_;
}

std::size_t ContentFile::waiting_bytes() const {
  return contents_->size() - std::min(contents_->size(), position_);
}

long ContentFile::add_seals(int seals) {
  constexpr int kKnown =
      F_SEAL_SEAL | F_SEAL_SHRINK | F_SEAL_GROW | F_SEAL_WRITE | F_SEAL_FUTURE_WRITE;
  if ((flags() & O_ACCMODE) == O_RDONLY) return -EPERM;
  if ((seals & ~kKnown) != 0 || contents_->stored() != nullptr) return -EINVAL;
  if ((contents_->seals & F_SEAL_SEAL) != 0) return -EPERM;
  // The host enforces the seals for mappings.
  if (::fcntl(contents_->host_file(), F_ADD_SEALS, seals) != 0) return -errno;
  contents_->seals |= seals;
  return 0;
}

long ContentFile::check_size(GuestThread& thread, std::uint64_t size) {
  if (size <= limit_of(*thread.process, RLIMIT_FSIZE).rlim_cur) return 0;
  (void)os_.send_signal(thread, SIGXFSZ);
  return -EFBIG;
}

bool ContentFile::is_misaligned(const Buffers& buffers, std::uint64_t offset) const {
  constexpr std::uint64_t kLogicalBlockBytes = 512;
  if ((flags() & O_DIRECT) == 0 || buffers.is_local) return false;
  for (const ::iovec& each : buffers.parts) {
    offset |= reinterpret_cast<std::uint64_t>(each.iov_base) | each.iov_len;
  }
  return offset % kLogicalBlockBytes != 0;
}

// ---- Reading -------------------------------------------------------------------------------

Outcome ContentFile::read(GuestThread& thread, const Buffers& to, int /*flags*/) {
  return read_at(thread, to, kFilePosition, 0);
}

// RWF_NOWAIT is always satisfied, because the whole file is in the page cache.
Outcome ContentFile::read_at(GuestThread& thread, const Buffers& to, std::int64_t offset,
                             int /*flags*/) {
  const std::uint64_t at = offset == kFilePosition ? position_ : static_cast<std::uint64_t>(offset);
  std::string data = contents_->read(at, size_of(to));
  if (!data.empty() && is_misaligned(to, at)) return -EINVAL;
  const StoredFile* const stored = contents_->stored();
  if (stored != nullptr && !os_.files().storage().read_from_disk(*stored, at, data)) return -EIO;
  if (!copy_out(thread, to, data)) return -EFAULT;
  if (offset == kFilePosition) position_ += data.size();
  return static_cast<long>(data.size());
}

long ContentFile::seek(std::int64_t offset, int whence) {
  const std::uint64_t size = contents_->size();
  auto at = static_cast<std::uint64_t>(offset);
  if (whence == SEEK_DATA || whence == SEEK_HOLE) {
    if (at >= size) return -ENXIO;
    const ByteRange data = contents_->next_data(at);
    if (whence == SEEK_DATA && data.from >= size) return -ENXIO;
    at = whence == SEEK_DATA ? data.from : data.from > at ? at : std::min(data.to, size);
  } else if (whence == SEEK_CUR || whence == SEEK_END) {
    at += whence == SEEK_CUR ? position_ : size;
  } else if (whence != SEEK_SET) {
    return -EINVAL;
  }
  if (at > kFileSizeMax) return -EINVAL;
  position_ = at;
  return static_cast<long>(at);
}

// ---- Writing -------------------------------------------------------------------------------

long ContentFile::write_cached(GuestThread& thread, const Buffers& from, std::int64_t offset,
                               int flags, ByteRange& written) {
  // ext4 cannot promise that a buffered write does not block.
  if ((flags & RWF_NOWAIT) != 0 && (this->flags() & O_DIRECT) == 0) return -EOPNOTSUPP;
  if (size_of(from) == 0) return 0;
  std::uint64_t at = offset == kFilePosition ? position_ : static_cast<std::uint64_t>(offset);
  // O_APPEND overrides the offset (pwrite(2), BUGS).
  if ((this->flags() & O_APPEND) != 0 || (flags & RWF_APPEND) != 0) at = contents_->size();
  if (is_misaligned(from, at)) return -EINVAL;
  if (const long error = check_size(thread, at + 1)) return error;
  if (at >= kFileSizeMax) return -EFBIG;
  const std::uint64_t limit =
      std::min<std::uint64_t>(limit_of(*thread.process, RLIMIT_FSIZE).rlim_cur, kFileSizeMax);
  std::string data;
  if (!copy_in(thread, from, data, 0, std::min<std::uint64_t>(limit - at, kMoveMax))) {
    return -EFAULT;
  }
  if (os_.has_sanitizer()) os_.listener().on_sanitized_write(data);
  const long size = contents_->write(at, data, os_.wall_now());
  if (size < 0) return size;
  written = {at, at + static_cast<std::uint64_t>(size)};
  if (offset == kFilePosition) position_ = written.to;
  return size;
}

bool ContentFile::waits_for_disk(int flags) const {
  return contents_->stored() != nullptr &&
         ((this->flags() & (O_DSYNC | O_DIRECT)) != 0 || (flags & (RWF_DSYNC | RWF_SYNC)) != 0);
}

void ContentFile::start_write(GuestThread& thread, const Buffers& from, std::int64_t offset,
                              int flags, const Answer& answer) {
  ByteRange written;
  const long size = write_cached(thread, from, offset, flags, written);
  if (size <= 0 || !waits_for_disk(flags)) return answer(size);
  const Answer with_size = [answer, size](long error) { answer(error != 0 ? error : size); };
  const bool syncs_all = (this->flags() & O_SYNC) == O_SYNC || (flags & RWF_SYNC) != 0;
  if (syncs_all || (this->flags() & O_DSYNC) != 0 || (flags & RWF_DSYNC) != 0) {
    return start_sync(written, !syncs_all, with_size);
  }
  start_write_back(written, with_size);
}

Outcome ContentFile::write(GuestThread& thread, const Buffers& from, int /*flags*/) {
  return write_at(thread, from, kFilePosition, 0);
}

Outcome ContentFile::write_at(GuestThread& thread, const Buffers& from, std::int64_t offset,
                              int flags) {
  if (ByteRange written; !waits_for_disk(flags)) {
    return write_cached(thread, from, offset, flags, written);
  }
  return os_.await_answer(
      thread, [&](const Answer& answer) { start_write(thread, from, offset, flags, answer); });
}

// ---- Syncing -------------------------------------------------------------------------------

std::function<void(bool)> ContentFile::reporting(const Answer& answer) {
  return [contents = contents_, seen = errors_seen_, answer](bool /*is_ok*/) {
    StoredFile* const stored = contents->stored();
    if (stored == nullptr) return answer(0);
    stored->errors_reported = stored->errors;
    answer(std::exchange(*seen, stored->errors) == stored->errors ? 0 : -EIO);
  };
}

void ContentFile::start_sync(ByteRange range, bool data_only, const Answer& answer) {
  StoredFile* const stored = contents_->stored();
  if (stored == nullptr) return answer(0);
  os_.files().storage().sync(*stored, range, data_only, reporting(answer));
}

void ContentFile::start_write_back(ByteRange range, const Answer& answer) {
  StoredFile* const stored = contents_->stored();
  if (stored == nullptr) return answer ? answer(0) : void();
  contents_->collect_stores(range);
  os_.files().storage().start_write_back(*stored, range, answer ? reporting(answer) : nullptr);
}

Outcome ContentFile::sync(GuestThread& thread, bool data_only) {
  return os_.await_answer(thread, [&](const Answer& answer) { start_sync({}, data_only, answer); });
}

}  // namespace rejoin::sim::real
