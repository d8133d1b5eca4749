// The bytes of a regular file, as running programs see them: its page cache.
//
// Invariants:
// 1. The bytes are in a file of the host, so that guests can map and execute them.
// 2. Storage hears of every change of a file on the disk. Stores through a mapping are found by
//    comparing pages, before anything else changes or syncs these pages.
#pragma once

#include <fcntl.h>

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "model/tree_map.hpp"
#include "sim/servers/linux/filesystem/storage/ranges.hpp"
#include "sim/servers/linux/tracer/clock_page.hpp"

namespace rejoin::sim::real {

class Storage;
class StoredFile;

// The largest file of ext4 with blocks of 4 KiB.
inline constexpr std::uint64_t kFileSizeMax = (std::uint64_t{1} << 44U) - kBlockBytes;

// Functions that return a long return a negative errno on failure.
class Contents {
 public:
  // Names a resource limit of the host that a file has reached since the last call, or is empty.
  // The guest has seen an error that is not its own, so the run must end.
  [[nodiscard]] static std::string_view take_host_limit();
  // For files that no disk holds: tmpfs, memfd_create(2), /proc.
  [[nodiscard]] static std::shared_ptr<Contents> in_memory(std::string_view text = {});
  // Read-only. Takes ownership of the descriptor.
  [[nodiscard]] static std::shared_ptr<Contents> of_host(int file);
  explicit Contents(int file) : file_(file) {}
  Contents(const Contents&) = delete;
  Contents& operator=(const Contents&) = delete;
  ~Contents();

  [[nodiscard]] std::uint64_t size() const { return size_; }
  [[nodiscard]] std::uint64_t allocated_bytes() const { return allocated_.total(); }
  [[nodiscard]] int host_file() const { return file_; }
  [[nodiscard]] bool is_of_host() const { return is_of_host_; }
  // Null unless the file is on the node's disk.
  [[nodiscard]] StoredFile* stored() const { return stored_; }

  [[nodiscard]] std::string read(std::uint64_t offset, std::size_t size) const;
  // The first run of blocks with data at or after `offset`, for SEEK_DATA and SEEK_HOLE.
  [[nodiscard]] ByteRange next_data(std::uint64_t offset);

  // Returns the number of bytes written, which is short if the disk fills up.
  [[nodiscard]] long write(std::uint64_t offset, std::string_view data, Nanoseconds wall);
  [[nodiscard]] long resize(std::uint64_t size, Nanoseconds wall);
  // Neither changes the size.
  [[nodiscard]] long allocate(ByteRange range);
  [[nodiscard]] long punch_hole(ByteRange range, Nanoseconds wall);

  // From now on, programs may store into the file through a shared mapping.
  void watch_mappings();
  // Reports the stores to Storage.
  void collect_stores(ByteRange range = {});

  // The wall time of the last write or resize, which survives with the data. 0: never.
  Nanoseconds modified = 0;
  int seals = F_SEAL_SEAL;

 private:
  friend class Storage;

  [[nodiscard]] bool fits_host(std::uint64_t size) const;
  [[nodiscard]] bool reserve(ByteRange blocks);
  void add_data(ByteRange blocks);
  void drop(ByteRange blocks);
  // Puts bytes into the page cache without making them dirty.
  void load(std::uint64_t offset, std::string_view data);
  void set_size(std::uint64_t size);
  void scan_pages(ByteRange range, bool reports);

  const int file_;
  bool is_of_host_ = false;
  std::uint64_t size_ = 0;
  Ranges allocated_;
  Ranges data_;  // the allocated blocks that were written
  Storage* storage_ = nullptr;
  StoredFile* stored_ = nullptr;
  bool is_watched_ = false;
  TreeMap<std::uint64_t, std::uint64_t> page_hashes_;  // of a watched file, by offset
};

}  // namespace rejoin::sim::real
