// The advisory locks of a machine: the record locks of fcntl(2), which belong to a process or to an
// open file description, and those of flock(2). The two families do not see each other.
#pragma once

#include <sys/sysmacros.h>

#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/servers/linux/descriptors/open_file.hpp"
#include "sim/servers/linux/kernel/thread.hpp"

namespace rejoin::sim::real {

struct FileLock {
  enum class Kind : std::uint8_t { process, description, whole_file };

  Kind kind = Kind::process;
  std::uint64_t owner = 0;  // a process id, or a number for the open file description
  int process = 0;          // that took it
  int type = F_UNLCK;
  std::int64_t first = 0;
  std::int64_t last = INT64_MAX;  // inclusive
};

class FileLocks {
 public:
  struct Key {
    std::uint64_t device = 0;
    std::uint64_t inode = 0;
    // A file keeps its locks when a rename takes it out of /data. The partitions share one range
    // of inode numbers, so only the other devices matter.
    [[nodiscard]] std::pair<std::uint64_t, std::uint64_t> identity() const {
      return {major(device) == 0 ? device : UINT64_MAX, inode};
    }
    auto operator<=>(const Key& other) const { return identity() <=> other.identity(); }
    bool operator==(const Key& other) const { return identity() == other.identity(); }
  };
  struct Request {
    Waiter waiter{};
    FileLock lock{};
  };
  struct OfFile {
    std::vector<FileLock> held{};  // sorted by their first byte
    std::vector<Request> waiting{};
  };

  // The first lock that stands in the way, or null.
  [[nodiscard]] const FileLock* conflict(Key file, const FileLock& wanted) const;
  // Replaces what the owner holds in the range, and wakes the waiters. F_UNLCK releases the range.
  void set(Linux& os, Key file, FileLock lock);
  // Whether waiting for a lock of a process would close a cycle of waiting processes.
  [[nodiscard]] bool would_deadlock(Key file, const FileLock& wanted) const;
  // The waiter is woken at the next change of the file's locks.
  void add_waiter(Key file, const Request& request);
  // The owner of the locks of an open file description. They are released when it is destroyed.
  [[nodiscard]] std::uint64_t owner_for(Linux& os, OpenFile& file);

  // Only files that have locks.
  [[nodiscard]] const TreeMap<Key, OfFile>& all() const { return files_; }

 private:
  TreeMap<Key, OfFile> files_;
  std::uint64_t last_description_ = 0;
};

// F_GETLK, F_SETLK, F_SETLKW and their F_OFD_ forms, for a thread that stands at fcntl(2).
Outcome lock_command(Linux& os, GuestThread& thread, const std::shared_ptr<OpenFile>& file,
                     int command, std::uint64_t address);
// flock(2).
Outcome lock_whole_file(Linux& os, GuestThread& thread, OpenFile& file, int operation);
// A process loses its record locks on a file when it closes any descriptor of it (fcntl(2)).
void release_process_locks(Linux& os, const OpenFile& file, const GuestProcess& process);

}  // namespace rejoin::sim::real
