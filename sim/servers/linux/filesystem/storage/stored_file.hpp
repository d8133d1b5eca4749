// One file on the disk: its durable image, and the writes that have not reached it.
//
// Invariants:
// 1. A write stays pending, with its place in the order of all changes, until it is durable or an
//    I/O error has dropped it.
// 2. The journal's changes of this file are applied before any later write is.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/kernel/disk.hpp"
#include "sim/servers/linux/filesystem/storage/contents.hpp"
#include "sim/servers/linux/filesystem/storage/journal.hpp"

namespace rejoin::sim::real {

// Each part of a file of this size is an image of its own, so that sparse files stay small.
inline constexpr std::uint64_t kImageBytes = Disk::kImageBytes;

// What a power failure may do to the pending writes of one file.
struct PowerFailure {
  std::uint64_t key = 0;          // of the draws
  Sequence metadata_up_to = 0;    // later writes cannot have grown the file or filled a hole
  Sequence overwrites_up_to = 0;  // later writes followed a truncation that was lost
  bool appends_in_order = false;  // the size covers only blocks that were written
  bool tears_pages = false;       // into sectors
  bool is_interrupted = false;    // the size may end at a page inside of a write
  bool leaves_garbage = false;    // in the last sector that was written
};

class StoredFile {
 public:
  StoredFile(Hardware& hardware, Journal& journal, InodeId inode, std::string image)
      : id(inode), name(std::move(image)), hardware_(hardware), journal_(journal) {}

  // ---- Pending writes ----
  void add_write(Sequence sequence, std::uint64_t offset, std::string_view data, bool grows);
  [[nodiscard]] bool is_dirty(ByteRange range = {}) const;
  // Whether making the range durable takes a change of the size or of the block map.
  [[nodiscard]] bool needs_metadata(ByteRange range) const;
  [[nodiscard]] std::uint64_t unsubmitted_bytes() const { return unsubmitted_bytes_; }
  // Marks the writes as sent to the device, and returns their size.
  std::uint64_t submit(ByteRange range);
  // Makes the writes up to `up_to` durable, and the size that they gave the file.
  void persist(ByteRange range, Sequence up_to, Nanoseconds modified);
  // Drops the writes, as Linux marks pages clean after a failed write. Returns their bytes.
  Bytes drop(ByteRange range, Sequence up_to);
  // For a removed file. A sync that is under way still writes what it has submitted.
  void drop_unsubmitted();
  // Whether the page had writes that were dropped. It forgets that.
  [[nodiscard]] bool take_dropped(std::uint64_t page);
  [[nodiscard]] std::uint64_t pending_bytes() const;
  // Returns how many of those bytes reach the disk.
  std::uint64_t lose_power(const PowerFailure& failure);

  // ---- The durable state ----
  // Applies a change of the journal to the image, and to the pending writes before it.
  void apply(const MetadataChange& change);
  // The same for the size and block map alone, when the log is read.
  void replay(const MetadataChange& change);
  [[nodiscard]] std::uint64_t durable_size() const { return size_; }
  [[nodiscard]] Nanoseconds durable_modified() const { return modified_; }
  [[nodiscard]] const Ranges& allocated() const { return allocated_; }
  [[nodiscard]] const Ranges& written() const { return written_; }
  // The name on the disk of the image that holds this offset.
  [[nodiscard]] std::string image_at(std::uint64_t offset) const;

  const InodeId id;
  const std::string name;
  std::shared_ptr<Contents> contents{};  // null once the inode is released
  Sequence inode_changed = 0;            // the last change that fsync(2) must commit
  Sequence layout_changed = 0;           // the last one that fdatasync(2) must commit
  Nanoseconds dirty_since = 0;
  bool was_emptied = false;  // by a truncation, since it was last closed
  // Failed writes, as errseq_t counts them: each open file hears once of those that it has not.
  std::uint64_t errors = 0;
  std::uint64_t errors_reported = 0;  // to any open file

 private:
  struct Write {
    Sequence sequence = 0;
    std::uint64_t offset = 0;
    std::string bytes{};  // within one page
    bool is_submitted = false;
  };
  struct Growth {
    Sequence sequence = 0;
    std::uint64_t size = 0;
  };
  using Pages = TreeMap<std::uint64_t, std::vector<Write>>;

  // Removes the writes up to `up_to`, and returns them in the order of their pages.
  [[nodiscard]] std::vector<Write> take(ByteRange range, Sequence up_to);
  // Without a sync, they have survived a power failure by chance.
  void store(const std::vector<Write>& writes, bool is_sync);
  void commit(const MetadataChange& change);
  void erase(ByteRange range, Sequence before);
  // The size that a power failure leaves, and the write that gave it.
  [[nodiscard]] Growth surviving_size(const PowerFailure& failure) const;

  Hardware& hardware_;
  Journal& journal_;
  Pages dirty_;
  std::vector<Growth> growth_;
  std::uint64_t unsubmitted_bytes_ = 0;
  Ranges dropped_;
  std::uint64_t size_ = 0;
  Nanoseconds modified_ = 0;
  Ranges allocated_;  // by fallocate(2)
  Ranges written_;
};

}  // namespace rejoin::sim::real
