// open(2), and the open files of the tree: regular files, directories and O_PATH descriptors.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "sim/servers/linux/filesystem/inode.hpp"
#include "sim/servers/linux/filesystem/storage/content_file.hpp"

namespace rejoin::sim::real {

inline constexpr int kLargeFile = 0100000;  // the kernel's O_LARGEFILE, which is 0 in glibc

class RegularFile final : public ContentFile {
 public:
  RegularFile(Linux& os, DentryPtr file, std::shared_ptr<Contents> bytes, int open_flags);
  RegularFile(const RegularFile&) = delete;
  RegularFile& operator=(const RegularFile&) = delete;
  ~RegularFile() override;
  Outcome read_at(GuestThread& thread, const Buffers& to, std::int64_t offset,
                  int options) override;
  Outcome write_at(GuestThread& thread, const Buffers& from, std::int64_t offset,
                   int options) override;
  [[nodiscard]] FileStatus status() const override { return dentry->inode->status(); }
  [[nodiscard]] std::string link_target() const override { return dentry->link_target(); }

  // Of a file that is Inode::is_reported.
  struct Reporting {
    std::string partial_line;
    std::size_t last_write_bytes = 0;
  };
  [[nodiscard]] const Reporting& report_state() const { return reporting_; }

 private:
  Reporting reporting_;
};

class DirectoryFile final : public OpenFile {
 public:
  DirectoryFile(Linux& os, DentryPtr directory, int open_flags);
  DirectoryFile(const DirectoryFile&) = delete;
  DirectoryFile& operator=(const DirectoryFile&) = delete;
  ~DirectoryFile() override;
  [[nodiscard]] bool has_readiness() const override { return false; }
  Outcome read(GuestThread& /*thread*/, const Buffers& /*to*/, int /*flags*/) override {
    return -EISDIR;
  }
  Outcome read_at(GuestThread& /*thread*/, const Buffers& /*to*/, std::int64_t /*offset*/,
                  int /*flags*/) override {
    return -EISDIR;
  }
  long seek(std::int64_t offset, int whence) override;
  Outcome sync(GuestThread& thread, bool data_only) override;
  [[nodiscard]] FileStatus status() const override { return dentry->inode->status(); }
  [[nodiscard]] std::string link_target() const override { return dentry->link_target(); }

  // getdents64(2), or getdents(2) with its older layout.
  long read_entries(const GuestThread& thread, std::uint64_t address, std::size_t size,
                    bool is_old_layout);

 private:
  struct Listed {
    std::int64_t position = 0;
    DirectoryEntry about{};
  };
  void take_listing(const GuestThread& thread);

  // As of the first read after a seek, sorted by position. POSIX leaves open whether a listing has
  // the names that were added since.
  std::vector<Listed> listing_;
  std::int64_t position_ = 0;
};

struct OpenRequest {
  int directory = AT_FDCWD;
  std::string path{};
  int flags = 0;
  ::mode_t mode = 0;
  std::uint64_t restrictions = 0;  // RESOLVE_ flags
};
// Returns the new descriptor. It may wait for the other end of a FIFO.
Outcome open_path(Linux& os, GuestThread& thread, const OpenRequest& request);

// truncate(2), after the check of permissions. Returns 0 or a negative errno.
long truncate_file(Linux& os, const DentryPtr& file, std::uint64_t size);

// The mode without the bits that a write or chown(2) clears.
[[nodiscard]] ::mode_t without_privileges(::mode_t mode);

}  // namespace rejoin::sim::real
