#include "sim/servers/images/tar.hpp"

#include <archive.h>
#include <archive_entry.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <memory>

#include "model/listing.hpp"
#include "sim/os/descriptor.hpp"
#include "sim/os/file.hpp"
#include "sim/servers/images/digest.hpp"

namespace rejoin::os::images {

namespace {

constexpr std::size_t kTarBlockBytes = 64 * 1024;
constexpr std::size_t kTarEntriesMax = 5'000'000;

// One reader decompresses and another parses, because a layer's digest is that of the bytes between
// them.
class TarReader {
 public:
  TarReader() = default;
  TarReader(const TarReader&) = delete;
  TarReader& operator=(const TarReader&) = delete;

  bool open(const std::string& file) {
    ::archive_read_support_filter_gzip(bytes_.get());
    ::archive_read_support_filter_zstd(bytes_.get());
    ::archive_read_support_format_raw(bytes_.get());
    ::archive_read_support_format_empty(bytes_.get());
    ::archive_read_support_format_tar(tar_.get());
    ::archive_read_support_format_empty(tar_.get());
    if (::archive_read_open_filename(bytes_.get(), file.c_str(), kTarBlockBytes) != ARCHIVE_OK)
      return false;
    ::archive_entry* whole = nullptr;
    const int status = ::archive_read_next_header(bytes_.get(), &whole);
    is_at_end_ = status == ARCHIVE_EOF;
    const auto read = [](::archive*, void* self, const void** block) {
      return static_cast<TarReader*>(self)->next_block(block);
    };
    return status >= ARCHIVE_OK &&
           ::archive_read_open(tar_.get(), this, nullptr, read, nullptr) == ARCHIVE_OK;
  }

  // Null after the last entry.
  Result<::archive_entry*> next() {
    ::archive_entry* entry = nullptr;
    const int status = ::archive_read_next_header(tar_.get(), &entry);
    if (status == ARCHIVE_EOF) return nullptr;
    // A name that is not ASCII gives a warning, and keeps its bytes.
    if (status != ARCHIVE_OK && status != ARCHIVE_WARN) return failure();
    return entry;
  }

  Result<> copy_content(const std::string& path, std::int64_t size_bytes) {
    Descriptor file = Descriptor::open(path, O_WRONLY | O_CREAT | O_EXCL, 0600);
    if (!file) return cache_failed(write_error(path));
    const void* block = nullptr;
    std::size_t size = 0;
    ::la_int64_t offset = 0;  // skips the holes of a sparse file
    int status = ARCHIVE_OK;
    while ((status = ::archive_read_data_block(tar_.get(), &block, &size, &offset)) == ARCHIVE_OK) {
      if (::lseek(file.get(), offset, SEEK_SET) < 0 ||
          !file.write_all(as_bytes({static_cast<const char*>(block), size})))
        return cache_failed(write_error(path));
    }
    if (status != ARCHIVE_EOF) return failure();
    if (::ftruncate(file.get(), size_bytes) != 0 || !file.close())
      return cache_failed(write_error(path));
    return {};
  }

  // The digest includes the padding after the last entry.
  Result<std::string> finish() {
    for (const void* block = nullptr; !is_at_end_;) {
      if (next_block(&block) < 0) return failure();
    }
    return digester_.finish();
  }

  [[nodiscard]] tl::unexpected<std::string> failure() const {
    const char* reason = ::archive_error_string(bytes_.get());
    if (reason == nullptr) reason = ::archive_error_string(tar_.get());
    return damaged(reason == nullptr ? "a tar file cannot be read" : reason);
  }

 private:
  ::la_ssize_t next_block(const void** block) {
    if (is_at_end_) return 0;
    std::size_t size = 0;
    ::la_int64_t offset = 0;
    const int status = ::archive_read_data_block(bytes_.get(), block, &size, &offset);
    is_at_end_ = status == ARCHIVE_EOF;
    if (status != ARCHIVE_OK) return is_at_end_ ? 0 : -1;
    digester_.add({static_cast<const char*>(*block), size});
    return static_cast<::la_ssize_t>(size);
  }

  using Handle = std::unique_ptr<::archive, int (*)(::archive*)>;
  Handle bytes_{::archive_read_new(), ::archive_read_free};
  Handle tar_{::archive_read_new(), ::archive_read_free};
  Digester digester_;
  bool is_at_end_ = false;
};

TarEntry entry_of(::archive_entry* header) {
  const auto text = [](const char* each) { return std::string(each == nullptr ? "" : each); };
  TarEntry out{.kind = TarEntry::Kind::special,
               .name = text(::archive_entry_pathname(header)),
               .target = text(::archive_entry_hardlink(header)),
               .permissions = ::archive_entry_perm(header),
               .modified_seconds = ::archive_entry_mtime(header)};
  const ::mode_t type = ::archive_entry_filetype(header);
  if (!out.target.empty()) {
    out.kind = TarEntry::Kind::hard_link;
  } else if (S_ISLNK(type)) {
    out.kind = TarEntry::Kind::symbolic_link;
    out.target = text(::archive_entry_symlink(header));
  } else if (S_ISDIR(type)) {
    out.kind = TarEntry::Kind::directory;
  } else if (S_ISREG(type)) {
    out.kind = TarEntry::Kind::file;
  }
  return out;
}

}  // namespace

bool is_tar(const std::string& file) {
  TarReader reader;
  return reader.open(file) && reader.next().value_or(nullptr) != nullptr;
}

Result<Tar> read_tar(const std::string& file, const std::string& contents) {
  if (::mkdir(contents.c_str(), 0700) != 0) return cache_failed(write_error(contents));
  TarReader reader;
  if (!reader.open(file)) return reader.failure();
  Tar out;
  while (out.entries.size() < kTarEntriesMax) {
    const auto header = reader.next();
    if (!header) return tl::unexpected(header.error());
    if (*header == nullptr) {
      return reader.finish().map([&out](const std::string& digest) {
        out.digest = digest;
        return std::move(out);
      });
    }
    TarEntry& entry = out.entries.emplace_back(entry_of(*header));
    if (entry.kind != TarEntry::Kind::file) continue;
    entry.content = contents + "/" + std::to_string(out.entries.size());
    const auto copied = reader.copy_content(entry.content, ::archive_entry_size(*header));
    if (!copied) return tl::unexpected(copied.error());
  }
  return tl::unexpected("has a layer with " + grouped(std::uint64_t{kTarEntriesMax}) +
                        " files or more: use a smaller image");
}

}  // namespace rejoin::os::images
