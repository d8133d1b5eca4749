#include "sim/servers/linux/filesystem/storage/contents.hpp"

#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "model/check.hpp"
#include "model/hash.hpp"
#include "sim/servers/linux/filesystem/storage/storage.hpp"

namespace rejoin::sim::real {

namespace {

thread_local std::string_view host_limit;

}  // namespace

std::string_view Contents::take_host_limit() {
  return std::exchange(host_limit, {});
}

bool Contents::fits_host(std::uint64_t size) const {
  static const ::rlim_t size_max = [] {
    ::rlimit limit{};
    return ::getrlimit(RLIMIT_FSIZE, &limit) == 0 ? limit.rlim_cur : RLIM_INFINITY;
  }();
  if (size > size_max) host_limit = "the size of files (ulimit -f)";
  return file_ >= 0 && size <= size_max;
}

std::shared_ptr<Contents> Contents::in_memory(std::string_view text) {
  auto out = std::make_shared<Contents>(::memfd_create("file", MFD_CLOEXEC | MFD_ALLOW_SEALING));
  if (out->file_ < 0) host_limit = "open files (ulimit -n), of which each file of a node takes one";
  if (!text.empty()) (void)out->write(0, text, 0);
  return out;
}

std::shared_ptr<Contents> Contents::of_host(int file) {
  auto out = std::make_shared<Contents>(file);
  struct ::stat about {};
  if (::fstat(file, &about) == 0) out->size_ = static_cast<std::uint64_t>(about.st_size);
  out->is_of_host_ = true;
  out->add_data(ByteRange{0, out->size_}.outer_blocks());
  return out;
}

Contents::~Contents() {
  if (file_ >= 0) ::close(file_);
}

std::string Contents::read(std::uint64_t offset, std::size_t size) const {
  if (offset >= size_) return {};
  std::string out(std::min<std::uint64_t>(size, size_ - offset), '\0');
  const ::ssize_t got = ::pread(file_, out.data(), out.size(), static_cast<::off_t>(offset));
  out.resize(static_cast<std::size_t>(std::max<::ssize_t>(got, 0)));
  return out;
}

ByteRange Contents::next_data(std::uint64_t offset) {
  collect_stores();
  return is_watched_ && stored_ == nullptr ? ByteRange{offset, kFileEnd} : data_.next(offset);
}

// ---- Space ---------------------------------------------------------------------------------

bool Contents::reserve(ByteRange blocks) {
  const std::uint64_t needed = allocated_.missing(blocks);
  if (needed == 0) return true;
  if (stored_ != nullptr && !storage_->has_room(*stored_, needed)) return false;
  allocated_.add(blocks);
  if (stored_ != nullptr) storage_->count(static_cast<std::int64_t>(needed), 0);
  return true;
}

void Contents::add_data(ByteRange blocks) {
  const std::uint64_t allocated = allocated_.total();
  const std::uint64_t held = data_.total();
  allocated_.add(blocks);
  data_.add(blocks);
  if (stored_ == nullptr) return;
  storage_->count(static_cast<std::int64_t>(allocated_.total() - allocated),
                  static_cast<std::int64_t>(data_.total() - held));
}

void Contents::drop(ByteRange blocks) {
  const std::uint64_t allocated = allocated_.total();
  const std::uint64_t held = data_.total();
  allocated_.remove(blocks);
  data_.remove(blocks);
  if (stored_ == nullptr) return;
  storage_->count(-static_cast<std::int64_t>(allocated - allocated_.total()),
                  -static_cast<std::int64_t>(held - data_.total()));
}

// ---- Changes -------------------------------------------------------------------------------

void Contents::load(std::uint64_t offset, std::string_view data) {
  CHECK_THAT(::pwrite(file_, data.data(), data.size(), static_cast<::off_t>(offset)) ==
             static_cast<::ssize_t>(data.size()));
  size_ = std::max(size_, offset + data.size());
  const ByteRange range{offset, offset + data.size()};
  add_data(range.outer_blocks());
  scan_pages(range, false);
}

void Contents::set_size(std::uint64_t size) {
  CHECK_THAT(::ftruncate(file_, static_cast<::off_t>(size)) == 0);
  size_ = size;
}

long Contents::write(std::uint64_t offset, std::string_view data, Nanoseconds wall) {
  if (!fits_host(offset + data.size())) return -ENFILE;
  if ((seals & (F_SEAL_WRITE | F_SEAL_FUTURE_WRITE)) != 0) return -EPERM;
  if ((seals & F_SEAL_GROW) != 0 && offset + data.size() > size_) return -EPERM;
  const ByteRange blocks = ByteRange{offset, offset + data.size()}.outer_blocks();
  if (!reserve(blocks)) {
    std::uint64_t end = blocks.from;
    while (reserve({end, end + kBlockBytes})) end += kBlockBytes;
    if (end <= offset) return -ENOSPC;
    data = data.substr(0, end - offset);
  }
  collect_stores(blocks);
  const bool grows = offset + data.size() > size_;
  load(offset, data);
  if (stored_ != nullptr) storage_->on_write(*stored_, offset, data, grows, wall);
  modified = wall;
  return static_cast<long>(data.size());
}

long Contents::resize(std::uint64_t size, Nanoseconds wall) {
  if (size > kFileSizeMax) return -EFBIG;
  if (!fits_host(size)) return -ENFILE;
  if (size != size_ && (seals & (size < size_ ? F_SEAL_SHRINK : F_SEAL_GROW)) != 0) return -EPERM;
  const ByteRange tail{std::min(size, size_), kFileEnd};
  const bool shrinks = size <= size_;
  const bool changes = size != size_;
  collect_stores({tail.from, tail.from + 1});
  set_size(size);
  if (shrinks) drop(tail.inner_blocks());
  scan_pages(tail, false);
  modified = wall;
  if (stored_ != nullptr && changes) storage_->on_resize(*stored_, size, shrinks, wall);
  return 0;
}

long Contents::allocate(ByteRange range) {
  if (!reserve(range.outer_blocks())) return -ENOSPC;
  if (stored_ != nullptr) storage_->on_allocate(*stored_, range.outer_blocks());
  return 0;
}

long Contents::punch_hole(ByteRange range, Nanoseconds wall) {
  if ((seals & (F_SEAL_WRITE | F_SEAL_FUTURE_WRITE)) != 0) return -EPERM;
  collect_stores(range);
  if (::fallocate(file_, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE,
                  static_cast<::off_t>(range.from),
                  static_cast<::off_t>(range.to - range.from)) != 0) {
    return -errno;
  }
  drop(range.inner_blocks());
  scan_pages(range, false);
  modified = wall;
  if (stored_ != nullptr) storage_->on_punch_hole(*stored_, range);
  return 0;
}

// ---- Mappings ------------------------------------------------------------------------------

void Contents::watch_mappings() {
  if (is_watched_ || is_of_host_) return;
  is_watched_ = true;
  scan_pages({}, false);
  if (stored_ != nullptr) storage_->on_watched(*stored_);
}

void Contents::collect_stores(ByteRange range) {
  scan_pages(range, true);
}

// A page without a hash is all zeros, so that the result does not depend on which pages the host
// has allocated.
void Contents::scan_pages(ByteRange range, bool reports) {
  if (!is_watched_ || stored_ == nullptr) return;
  range = range.outer_blocks();
  if (!reports) {
    page_hashes_.erase(page_hashes_.lower_bound(range.from), page_hashes_.lower_bound(range.to));
  }
  static const std::string zeros(kBlockBytes, '\0');
  static const std::uint64_t hash_of_zeros = hash64(zeros);
  for (std::uint64_t at = range.from; at < std::min(range.to, size_); at += kBlockBytes) {
    if (!data_.contains(at)) {
      const ::off_t data = ::lseek(file_, static_cast<::off_t>(at), SEEK_DATA);
      if (data < 0 || static_cast<std::uint64_t>(data) >= range.to) return;
      at = static_cast<std::uint64_t>(data) / kBlockBytes * kBlockBytes;
    }
    std::string page = read(at, kBlockBytes);
    const std::size_t size = page.size();
    page.resize(kBlockBytes);
    const std::uint64_t hash = hash64(page);
    const auto known = page_hashes_.find(at);
    if (hash == (known == page_hashes_.end() ? hash_of_zeros : known->second)) continue;
    page_hashes_[at] = hash;
    if (!reports) continue;
    add_data({at, at + kBlockBytes});
    storage_->on_write(*stored_, at, std::string_view(page).substr(0, size), false, modified);
  }
}

}  // namespace rejoin::sim::real
