// An open regular file: its position, and what its flags mean for reads, writes and syncs.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "sim/servers/linux/descriptors/open_file.hpp"
#include "sim/servers/linux/filesystem/storage/contents.hpp"

namespace rejoin::sim::real {

class ContentFile : public OpenFile {
 public:
  using Answer = std::function<void(long)>;

  ContentFile(Linux& os, std::shared_ptr<Contents> contents, int flags);
  ~ContentFile() override;
  ContentFile(const ContentFile&) = delete;
  ContentFile& operator=(const ContentFile&) = delete;

  [[nodiscard]] bool has_readiness() const override { return false; }
  [[nodiscard]] std::size_t waiting_bytes() const override;
  Outcome read(GuestThread& thread, const Buffers& to, int flags) override;
  Outcome write(GuestThread& thread, const Buffers& from, int flags) override;
  Outcome read_at(GuestThread& thread, const Buffers& to, std::int64_t offset, int flags) override;
  Outcome write_at(GuestThread& thread, const Buffers& from, std::int64_t offset,
                   int flags) override;
  long seek(std::int64_t offset, int whence) override;
  Outcome sync(GuestThread& thread, bool data_only) override;
  // It has the same access mode, so that the host checks mmap(2) and mprotect(2).
  [[nodiscard]] int real_file() const override;

  // The same without waiting, for asynchronous I/O. `answer` is called once, perhaps at once.
  void start_write(GuestThread& thread, const Buffers& from, std::int64_t offset, int flags,
                   const Answer& answer);
  void start_sync(ByteRange range, bool data_only, const Answer& answer);
  // sync_file_range(2).
  void start_write_back(ByteRange range, const Answer& answer);

  [[nodiscard]] Contents& contents() const { return *contents_; }
  // The node has copied the host's file in order to change it.
  void set_contents(std::shared_ptr<Contents> contents) { contents_ = std::move(contents); }
  [[nodiscard]] long add_seals(int seals);
  // Checks a new size against RLIMIT_FSIZE. Returns 0, or sends SIGXFSZ and returns -EFBIG.
  [[nodiscard]] long check_size(GuestThread& thread, std::uint64_t size);

 private:
  // Writes to the page cache, and returns the size or a negative errno.
  long write_cached(GuestThread& thread, const Buffers& from, std::int64_t offset, int flags,
                    ByteRange& written);
  [[nodiscard]] bool waits_for_disk(int flags) const;
  [[nodiscard]] bool is_misaligned(const Buffers& buffers, std::uint64_t offset) const;
  // The callback of a sync, which reports the errors that this open file has not seen.
  [[nodiscard]] std::function<void(bool)> reporting(const Answer& answer);

  std::shared_ptr<Contents> contents_;
  std::uint64_t position_ = 0;
  std::shared_ptr<std::uint64_t> errors_seen_;
  mutable int read_only_file_ = -1;
};

}  // namespace rejoin::sim::real
