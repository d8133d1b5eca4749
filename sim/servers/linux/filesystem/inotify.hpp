// inotify(7).
//
// Invariant: a watch is in Inode::watches exactly as long as its instance has it.
#pragma once

#include <sys/inotify.h>
#include <deque>
#include "model/tree_map.hpp"
#include "sim/servers/linux/descriptors/anonymous_file.hpp"
#include "sim/servers/linux/filesystem/inode.hpp"

namespace rejoin::sim::real {

class Inotify;

struct InotifyWatch {
  Inotify* instance = nullptr;
  int number = 0;
  std::uint32_t mask = 0;
  std::shared_ptr<Inode> inode;
};

class Inotify final : public AnonymousFile {
 public:
  explicit Inotify(Linux& os) : AnonymousFile(os, "inotify") {}
  Inotify(const Inotify&) = delete;
  Inotify& operator=(const Inotify&) = delete;
  ~Inotify() override;

  // Both return a negative errno on failure.
  int add_watch(const std::shared_ptr<Inode>& inode, std::uint32_t mask);
  int remove_watch(int number);
  void enqueue(int watch, std::uint32_t mask, std::string name = {}, std::uint32_t cookie = 0);

  [[nodiscard]] std::uint32_t readiness() override { return events_.empty() ? 0 : kReadable; }
  Outcome read(GuestThread& thread, const Buffers& to, int flags) override;
  Outcome control(GuestThread& thread, unsigned request, std::uint64_t argument) override;

 private:
  TreeMap<int, InotifyWatch> watches_;
  std::deque<std::string> events_;  // as read(2) returns them
  int last_number_ = 0;
};

// An event of the name, for the watches of its directory.
void notify_directory(const Dentry& entry, std::uint32_t event, std::uint32_t cookie = 0);
// An event for the watches of the inode itself.
void notify_inode(Inode& inode, std::uint32_t event);
// Both.
void notify_file(const Dentry& entry, std::uint32_t event);
void notify_opened(const Dentry& entry);
void notify_closed(const Dentry& entry, bool was_writable);
// Delays IN_DELETE_SELF for as long as a copy of the result exists.
[[nodiscard]] std::shared_ptr<void> hold_inode(const std::shared_ptr<Inode>& inode);
// Ends the watches of an inode that has no name and is not open.
void notify_if_deleted(Inode& inode);

}  // namespace rejoin::sim::real
