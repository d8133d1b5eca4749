#include "sim/servers/linux/filesystem/inode.hpp"

#include <sys/sysmacros.h>

#include <algorithm>
#include <vector>

#include "sim/servers/linux/filesystem/mount_table.hpp"

namespace rejoin::sim::real {

namespace {

constexpr std::uint64_t kInodeBlock = 4096;
constexpr std::size_t kInlineTargetMax = 59;  // ext4 keeps a shorter link in the inode

// MariaDB syncs nothing that lies on the same device as /dev/shm.
::dev_t device_of(const Inode& inode) {
  if (inode.mount == Mount::disk) return device_of_partition(inode.partition);
  return makedev(0, inode.mount == Mount::shared_memory ? kSharedMemoryMinor : 1);
}

}  // namespace

Inode::~Inode() {
  if (storage != nullptr && links == 0) storage->release(id);
}

Attributes Inode::current_attributes() const {
  Attributes out = attributes;
  if (contents && contents->modified != out.modified) {
    out.modified = contents->modified;
    out.changed = std::max(out.changed, out.modified);
  }
  return out;
}

FileStatus Inode::status() const {
  if (special) return *special;
  const Attributes current = current_attributes();
  FileStatus out{.mode = current.mode,
                 .id = id,
                 .links = links,
                 .modified = current.modified,
                 .device = device_of(*this),
                 .accessed = current.accessed,
                 .changed = current.changed,
                 .created = current.created,
                 .user = current.user,
                 .group = current.group};
  if (is_directory()) {
    out.size = out.allocated_bytes = kInodeBlock;
    // 1 means that subdirectories are not counted, as with ext4's dir_nlink (ext4(5)).
    if (!origin.empty() && links != 0) out.links = 1;
  } else if (is_link()) {
    out.size = current.target.size();
    out.allocated_bytes = out.size > kInlineTargetMax ? kInodeBlock : 0;
  } else if (contents) {
    out.size = contents->size();
    out.allocated_bytes = contents->allocated_bytes();
  } else {
    out.size = host_size;
    out.allocated_bytes = (host_size + kInodeBlock - 1) / kInodeBlock * kInodeBlock;
  }
  return out;
}

bool Inode::permits(int access) const {
  const unsigned shift = is_own() ? 6 : attributes.group == kGuestUser ? 3 : 0;
  const auto wanted = static_cast<::mode_t>(access);
  return ((attributes.mode >> shift) & wanted) == wanted;
}

void Inode::mark_read(Nanoseconds now) {
  constexpr Nanoseconds kDay = 24 * 3600 * kSecond;
  const Nanoseconds modified = contents ? contents->modified : attributes.modified;
  if (attributes.accessed <= std::max({modified, attributes.changed, now - kDay})) {
    attributes.accessed = now;
  }
}

std::string Dentry::path() const {
  std::vector<const std::string*> names;
  for (const Dentry* at = this; at->parent; at = at->parent.get()) names.push_back(&at->name);
  std::string out;
  for (auto each = names.rbegin(); each != names.rend(); ++each) (out += '/') += **each;
  return out.empty() ? "/" : out;
}

std::string Dentry::link_target() const {
  return is_removed ? path() + " (deleted)" : path();
}

bool Dentry::is_within(const Dentry& other) const {
  const Dentry* at = this;
  while (at != nullptr && at != &other) at = at->parent.get();
  return at != nullptr;
}

std::vector<DentryPtr> entries_from(const DentryPtr& top) {
  std::vector<DentryPtr> out;
  for (std::vector<DentryPtr> left = {top}; !left.empty();) {
    const Inode& inode = *out.emplace_back(std::move(left.back()))->inode;
    left.pop_back();
    for (auto at = inode.entries.rbegin(); at != inode.entries.rend(); ++at) {
      if (at->second) left.push_back(at->second);
    }
  }
  return out;
}

std::string join_path(std::string_view directory, std::string_view name) {
  std::string out(directory);
  if (!out.ends_with('/')) out += '/';
  return out += name;
}

}  // namespace rejoin::sim::real
