// The persistent state of a file system: inodes, directory entries and file contents. It decides
// what a sync makes durable, and what a power failure loses.
//
// Invariants:
// 1. A sync makes durable the writes to its own file and range, and the metadata needed to read
//    them. A sync of a directory makes its entries durable.
// 2. On ext4, metadata goes through one journal, so a sync that has to commit also makes every
//    earlier change of names and attributes durable. Under POSIX it does not.
// 3. Without a sync, data is durable after 30 to 35 s, and metadata after 5 s on ext4 and 30 to
//    35 s under POSIX. Any of it may be durable earlier, in an order that the file system allows.
// 4. A failed write is reported once to every open file, and is not retried.
//
// Not here: what running programs see (FileSystem, Contents); latency and faults (Disk).
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <tl/expected.hpp>
#include <utility>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/servers/linux/filesystem/storage/contents.hpp"
#include "sim/servers/linux/filesystem/storage/journal.hpp"
#include "sim/servers/linux/filesystem/storage/stored_file.hpp"
#include "sim/servers/linux/kernel/thread.hpp"

namespace rejoin::sim::real {

class Linux;

struct StoredInode {
  Attributes attributes{};
  TreeMap<std::string, InodeId> entries{};  // 0: removed, which hides a name of the host
  std::shared_ptr<Contents> contents{};     // of a regular file
};

class Storage {
 public:
  // Gets false if the device has reported an error.
  using Done = std::function<void(bool is_ok)>;
  using Created = tl::expected<std::shared_ptr<Contents>, int>;

  explicit Storage(Hardware& hardware) : hardware_(hardware), journal_(hardware) {}
  Storage(const Storage&) = delete;
  Storage& operator=(const Storage&) = delete;

  // ---- Starting (recovery.cpp) ----
  // Once, at power-on: the durable inodes that can be reached from a directory that was never
  // created here, such as the root. Such a directory has mode 0. Contents are not read yet.
  void recover(const std::function<void(const TreeMap<InodeId, StoredInode>&)>& done);
  // Before programs start: reads every clean page from the disk, so that they see its damage.
  void read_contents(Done done);
  // The same at once, and without read faults.
  void peek_contents();

  // ---- Metadata ----
  // At least 1000 and below 2^62. The ids of other inodes must lie outside of that range.
  [[nodiscard]] InodeId next_id() { return ++last_id_; }
  // A new inode without a name. Returns the contents of a regular file, or a negative errno. Disk
  // faults match their `file` with `path`.
  Created create(InodeId id, const Attributes& attributes, const std::string& path);
  // A copy of a file of the host. It is durable at once. `host_file` is -1 unless it is regular.
  Created import(InodeId id, const Attributes& attributes, const std::string& path,
                 const EntryChange& entry, int host_file);
  void set_attributes(InodeId id, const Attributes& attributes);
  // One atomic step: a link, an unlink or a rename.
  void set_entries(std::vector<EntryChange> changes);
  // The inode has no name and is not open, so its space is free.
  void release(InodeId id);
  // The file has been renamed.
  void set_path(InodeId id, const std::string& path);
  // Rises with every change of a file or a name.
  [[nodiscard]] Sequence changes() const { return sequence_; }
  // Applies the disk's read faults to bytes of the page cache, which may drop any clean page at any
  // time. False: the read fails.
  [[nodiscard]] bool read_from_disk(const StoredFile& file, std::uint64_t offset,
                                    std::string& data);

  // ---- Syncs (write_back.cpp) ----
  void sync(StoredFile& file, ByteRange range, bool data_only, Done done);
  // msync(2). It reports the errors that no open file has reported.
  void sync_mapping(StoredFile& file, ByteRange range, Done done);
  void sync_all(Done done);
  Outcome sync_directory(Linux& os, GuestThread& thread, InodeId id);
  // Sends writes to the device, which does not make them durable: sync_file_range(2), O_DIRECT.
  void start_write_back(StoredFile& file, ByteRange range, Done done = {});
  void on_close(StoredFile& file);
  // The inode is about to be renamed over another one.
  void on_replace(InodeId id);
  // While it is dirty, `write_back` must be called at this interval.
  static constexpr Duration kWriteBackEvery = 5s;
  [[nodiscard]] bool is_dirty() const;
  void write_back();

  // ---- Shared mappings ----
  // A mapping is read-only now, but mprotect(2) can make it writable. Its address is not known yet.
  void note_read_only_mapping(StoredFile& file) { mapped_read_only_.insert(file.id); }
  [[nodiscard]] bool has_read_only_mappings() const { return !mapped_read_only_.empty(); }
  // The file whose contents are in this inode of the host. Null if there is none.
  [[nodiscard]] StoredFile* mapped_file(std::uint64_t host_device, std::uint64_t host_inode) const;

  // ---- Events of the machine ----
  void on_flushed(std::uint64_t token, IoStatus status, Flushed result);
  void on_io(std::uint64_t token, IoStatus status, ByteView data);
  void on_programs_killed();
  void on_power_off(bool is_clean);
  // The machine is being destroyed. Closing its files must not reach the disk.
  void freeze() { is_frozen_ = true; }

  // ---- Space ----
  struct Space {
    std::uint64_t total_blocks = 0;
    std::uint64_t free_blocks = 0;
  };
  [[nodiscard]] Space space() const;
  // The size of all data, which the simulator keeps in real memory.
  [[nodiscard]] std::uint64_t held_bytes() const { return held_bytes_; }
  // Whether the running programs have met a full or failing disk.
  [[nodiscard]] bool has_failed() const { return has_failed_; }
  void note_opened(const StoredFile& file);
  // A sentence for each read that a fault has affected since the last call.
  [[nodiscard]] std::vector<std::string> take_bad_reads() { return std::exchange(bad_reads_, {}); }

 private:
  friend class Contents;

  struct Request {
    std::function<void(IoStatus, Flushed)> on_flushed{};
    std::function<void(IoStatus, ByteView)> on_io{};
  };

  // ---- For Contents ----
  [[nodiscard]] bool has_room(const StoredFile& file, std::uint64_t bytes);
  void count(std::int64_t allocated_bytes, std::int64_t held_bytes);
  void on_write(StoredFile& file, std::uint64_t offset, std::string_view data, bool grows,
                Nanoseconds wall);
  void on_resize(StoredFile& file, std::uint64_t size, bool shrinks, Nanoseconds wall);
  void on_allocate(StoredFile& file, ByteRange blocks);
  void on_punch_hole(StoredFile& file, ByteRange range);
  void on_watched(StoredFile& file);

  [[nodiscard]] Nanoseconds now() const { return hardware_.now().time_since_epoch().count(); }
  [[nodiscard]] StoredFile* find(InodeId id) const;
  StoredFile& add_file(InodeId id, const std::string& image);
  [[nodiscard]] bool attach_contents(StoredFile& file);
  void add_change(MetadataChange change);
  void change_layout(StoredFile& file, MetadataChange change);
  // Makes the chosen changes durable, with those that they depend on.
  void commit(const Journal::Choice& is_chosen);
  void commit_later(const Journal::Choice& is_chosen, Done done);
  void flush(std::string_view name, std::uint64_t bytes,
             std::function<void(IoStatus, Flushed)> on_flushed, Done done);
  // Handles a flush of data that the device did not simply write. True if the data is gone.
  bool settle_fault(StoredFile& file, ByteRange range, Sequence up_to, IoStatus status,
                    Flushed result);
  void report_losses(const TreeMap<InodeId, std::uint64_t>& lost_bytes);
  void collect_stores();
  void load_image(StoredFile& file, std::uint64_t start, ByteView image);
  [[nodiscard]] std::vector<std::pair<InodeId, std::uint64_t>> images_to_load() const;
  void read_images(std::vector<std::pair<InodeId, std::uint64_t>> images, Done done);

  Hardware& hardware_;
  Journal journal_;
  Sequence sequence_ = 0;
  Sequence committed_ = 0;  // on ext4, all metadata up to here is durable
  InodeId last_id_ = 1000;
  TreeMap<InodeId, std::unique_ptr<StoredFile>> files_;
  TreeSet<InodeId> directories_;
  TreeMap<InodeId, InodeId> parents_;                          // of inodes other than regular files
  TreeMap<std::pair<InodeId, std::string>, InodeId> entries_;  // as running programs see them
  TreeSet<InodeId> dirty_;                                     // may also hold clean files
  TreeSet<InodeId> watched_;
  TreeSet<InodeId> mapped_read_only_;
  Nanoseconds stores_collected_ = 0;
  TreeMap<std::uint64_t, Request> requests_;
  std::uint64_t last_token_ = 0;
  std::uint64_t used_bytes_ = 0;
  std::uint64_t held_bytes_ = 0;
  bool has_failed_ = false;
  std::vector<std::string> bad_reads_;
  bool is_frozen_ = false;
};

// The journal key of an inode's own fields.
[[nodiscard]] std::uint64_t inode_key(InodeId id);

}  // namespace rejoin::sim::real
