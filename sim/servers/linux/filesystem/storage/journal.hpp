// The metadata of a file system: changes that are not durable yet, and the log of those that are.
//
// Invariants:
// 1. A change is atomic.
// 2. A change becomes durable only after every earlier change that it depends on. On ext4, it
//    depends on all of them. Under POSIX, it depends on those that share a key with it.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "model/options.hpp"
#include "model/tree_map.hpp"
#include "sim/kernel/resident.hpp"
#include "sim/servers/linux/filesystem/storage/ranges.hpp"
#include "sim/servers/linux/tracer/guest.hpp"

namespace rejoin::sim::real {

using InodeId = std::uint64_t;
// Orders all writes and metadata changes since the machine was switched on.
using Sequence = std::uint64_t;
inline constexpr Sequence kAllChanges = ~Sequence{0};

// The stored fields of an inode. Times are wall times.
struct Attributes {
  ::mode_t mode = 0;  // with the file type
  ::uid_t user = kGuestUser;
  ::gid_t group = kGuestUser;
  Nanoseconds accessed = 0;
  Nanoseconds modified = 0;
  Nanoseconds changed = 0;
  Nanoseconds created = 0;
  std::string target{};  // of a symbolic link, or the origin of a directory of the host
  TreeMap<std::string, std::string> extended{};  // xattr(7)
};

struct EntryChange {
  InodeId directory = 0;
  std::string name{};
  InodeId inode = 0;  // 0: the name is removed
};

struct MetadataChange {
  enum class Kind : std::uint8_t {
    create,      // with `attributes`. `image` names the file on the disk.
    attributes,  // replaces them
    entries,
    shrink,  // to the size `range.from`
    grow,    // to at least that size
    allocate,
    punch_hole,
    written,     // the blocks of `range` hold data
    write_back,  // the writes to `range` up to `covers` have reached the device
    release,
  };
  Kind kind{};
  InodeId inode = 0;
  ByteRange range{};
  Nanoseconds modified = 0;  // the file's new modification time; 0: unchanged
  Attributes attributes{};
  std::string image{};
  std::vector<EntryChange> entries{};

  // Not logged:
  Sequence sequence = 0;
  Sequence covers = 0;
  Nanoseconds made_at = 0;
  std::vector<std::uint64_t> keys{};
};

class Journal {
 public:
  using Choice = std::function<bool(const MetadataChange&)>;

  explicit Journal(Hardware& hardware);

  [[nodiscard]] bool is_ordered() const { return is_ordered_; }
  [[nodiscard]] const std::vector<MetadataChange>& pending() const { return pending_; }
  void add(MetadataChange change) { pending_.push_back(std::move(change)); }
  // Removes the chosen changes and those that they depend on. They are returned in order.
  [[nodiscard]] std::vector<MetadataChange> take(const Choice& is_chosen);

  // Makes a change durable.
  void log(const MetadataChange& change);
  [[nodiscard]] std::vector<MetadataChange> read_log() const;

 private:
  Hardware& hardware_;
  const bool is_ordered_;
  std::vector<MetadataChange> pending_;
};

}  // namespace rejoin::sim::real
