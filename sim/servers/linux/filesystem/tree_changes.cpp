// The operations of FileSystem that change the tree. Their checks come in the order of fs/namei.c,
// so that a call with several mistakes fails as it does on Linux.
#include <unistd.h>

#include <cerrno>
#include <utility>

#include "sim/servers/linux/filesystem/file_system.hpp"
#include "sim/servers/linux/filesystem/inotify.hpp"

namespace rejoin::sim::real {

namespace {

constexpr std::uint64_t kHardLinksMax = 65'000;  // EXT4_LINK_MAX

int check_creation(const Dentry& directory) {
  // procfs fails the lookup of any name that it does not have.
  const bool is_in_proc =
      directory.inode->mount == Mount::special && directory.path().starts_with("/proc");
  if (directory.is_removed || is_in_proc) return -ENOENT;
  const bool permits = directory.inode->permits(W_OK | X_OK);
  return permits && directory.inode->mount != Mount::special ? 0 : -EACCES;
}

void mark_changed(Inode& inode, Nanoseconds now) {
  inode.attributes = inode.current_attributes();
  inode.attributes.changed = now;
}

void attach_entry(const DentryPtr& entry, const DentryPtr& directory, const std::string& name,
                  Nanoseconds now) {
  Inode& inode = *directory->inode;
  entry->parent = directory;
  entry->name = name;
  inode.entries[name] = entry;
  if (entry->inode->is_directory()) ++inode.links;
  inode.attributes.modified = inode.attributes.changed = now;
  mark_changed(*entry->inode, now);
}

// The caller holds a reference to the entry.
void detach_entry(const Dentry& entry, Nanoseconds now) {
  Inode& inode = *entry.parent->inode;
  if (inode.origin.empty()) {
    inode.entries.erase(entry.name);
  } else {
    inode.entries[entry.name] = nullptr;
  }
  if (entry.inode->is_directory()) --inode.links;
  inode.attributes.modified = inode.attributes.changed = now;
}

void unlink_entry(Dentry& entry, Nanoseconds now) {
  detach_entry(entry, now);
  entry.is_removed = true;
  Inode& inode = *entry.inode;
  inode.links = inode.is_directory() ? 0 : inode.links - 1;
  mark_changed(inode, now);
}

}  // namespace

// Before a change of the entry.
int FileSystem::copy_up(const DentryPtr& entry) {
  return mounts_.is_read_only(*entry->inode) ? -EROFS : import(entry);
}

// Gives Storage an inode that has so far only been read, and the directories above it. Those may
// be read-only, with a volume inside.
int FileSystem::import(const DentryPtr& entry) {
  Inode& inode = *entry->inode;
  const bool is_hosts_file = inode.is_regular() && !inode.contents;
  const bool stays_in_memory = inode.mount != Mount::disk || entry->is_removed;
  if (inode.storage != nullptr || !entry->parent || (stays_in_memory && !is_hosts_file)) return 0;
  std::shared_ptr<Contents> original;
  if (inode.is_regular()) {
    const auto found = contents(entry, false);
    if (!found) return found.error();
    original = *found;
  }
  if (stays_in_memory) {
    inode.contents = Contents::in_memory(original->read(0, original->size()));
  } else {
    if (const int error = import(entry->parent)) return error;
    if (inode.is_directory()) inode.attributes.target = inode.origin;
    const auto copy = storage_.import(
        inode.id, inode.attributes, entry->path(),
        {.directory = entry->parent->inode->id, .name = entry->name, .inode = inode.id},
        original ? original->host_file() : -1);
    if (!copy) return copy.error();
    inode.storage = &storage_;
    if (original) inode.contents = *copy;
  }
  if (!inode.is_directory()) inode.origin.clear();
  if (original) inode.contents->modified = inode.attributes.modified;
  return 0;
}

// ---- Creating ------------------------------------------------------------------------------

OrErrno<std::shared_ptr<Inode>> FileSystem::make_inode(const DentryPtr& directory,
                                                       const std::string& name,
                                                       Attributes attributes, Nanoseconds now) {
  if (const int error = check_creation(*directory)) return tl::unexpected(error);
  if (S_ISCHR(attributes.mode) || S_ISBLK(attributes.mode)) return tl::unexpected(-EPERM);
  if (const int error = copy_up(directory)) return tl::unexpected(error);
  // inode(7): a directory inherits the set-group-ID bit.
  if (S_ISDIR(attributes.mode)) attributes.mode |= directory->inode->attributes.mode & S_ISGID;
  attributes.accessed = attributes.modified = attributes.changed = attributes.created = now;
  auto out = std::make_shared<Inode>();
  out->mount = directory->inode->mount;
  out->partition = mounts_.partition_at(*directory, name);
  out->attributes = std::move(attributes);
  out->links = out->is_directory() ? 2 : 1;
  if (out->mount == Mount::disk) {
    out->id = storage_.next_id();
    auto made = storage_.create(out->id, out->attributes, join_path(directory->path(), name));
    if (!made) return tl::unexpected(made.error());
    out->storage = &storage_;
    if (out->is_regular()) out->contents = std::move(*made);
  } else {
    out->id = ++last_memory_id_;
    out->is_reported = !reported_.empty() && name.ends_with(".jsonl") &&
                       is_at_or_below(directory->path(), reported_);
    if (out->is_regular()) out->contents = Contents::in_memory();
  }
  if (out->contents && out->contents->host_file() < 0) {
    out->links = 0;
    return tl::unexpected(-ENFILE);
  }
  if (out->contents) out->contents->modified = now;
  return out;
}

OrErrno<DentryPtr> FileSystem::create(const DentryPtr& directory, const std::string& name,
                                      ::mode_t mode, Nanoseconds now, const std::string& target) {
  const auto inode = make_inode(directory, name, {.mode = mode, .target = target}, now);
  if (!inode) return tl::unexpected(inode.error());
  auto entry = std::make_shared<Dentry>(Dentry{.inode = *inode});
  attach_entry(entry, directory, name, now);
  if (entry->inode->mount == Mount::disk) {
    storage_.set_entries({{directory->inode->id, name, entry->inode->id}});
  }
  notify_directory(*entry, IN_CREATE);
  return entry;
}

OrErrno<DentryPtr> FileSystem::create_unnamed(const DentryPtr& directory, ::mode_t mode,
                                              Nanoseconds now) {
  const auto inode = make_inode(directory, "#", {.mode = S_IFREG | mode}, now);
  if (!inode) return tl::unexpected(inode.error());
  (*inode)->links = 0;
  return std::make_shared<Dentry>(Dentry{.parent = directory,
                                         .name = '#' + std::to_string((*inode)->id),
                                         .inode = *inode,
                                         .is_removed = true});
}

DentryPtr FileSystem::create_memfd(const std::string& name, Nanoseconds now) {
  auto inode = std::make_shared<Inode>();
  inode->id = ++last_memory_id_;
  inode->mount = Mount::memfd;
  inode->links = 0;
  inode->attributes = {
      .mode = S_IFREG | 0777, .accessed = now, .modified = now, .changed = now, .created = now};
  inode->contents = Contents::in_memory();
  inode->contents->modified = now;
  return std::make_shared<Dentry>(
      Dentry{.parent = root_, .name = "memfd:" + name, .inode = inode, .is_removed = true});
}

int FileSystem::link(const DentryPtr& file, const DentryPtr& directory, const std::string& name,
                     Nanoseconds now) {
  Inode& inode = *file->inode;
  if (mounts_.are_apart(inode, *directory->inode)) return -EXDEV;
  if (const int error = check_creation(*directory)) return error;
  if (inode.is_directory()) return -EPERM;
  if (inode.links == 0 && !inode.is_linkable) return -ENOENT;
  if (inode.links >= kHardLinksMax) return -EMLINK;
  if (const int error = copy_up(file)) return error;
  if (const int error = copy_up(directory)) return error;
  ++inode.links;
  inode.is_linkable = false;
  const auto entry = std::make_shared<Dentry>(Dentry{.inode = file->inode});
  attach_entry(entry, directory, name, now);
  notify_inode(inode, IN_ATTRIB);
  notify_directory(*entry, IN_CREATE);
  if (inode.mount == Mount::disk) storage_.set_entries({{directory->inode->id, name, inode.id}});
  return 0;
}

// ---- Removing and renaming -----------------------------------------------------------------

// The sticky bit never matters: the guest owns every directory in which it may write.
int FileSystem::check_removal(const Dentry& entry, bool is_directory) const {
  const Inode& directory = *entry.parent->inode;
  if (!directory.permits(W_OK | X_OK) || directory.mount == Mount::special) return -EACCES;
  if (entry.inode->is_directory() != is_directory) return is_directory ? -ENOTDIR : -EISDIR;
  if (entry.inode->mount != directory.mount) return -EBUSY;
  const DiskMount* const mount = mounts_.mounted_at(entry);
  if (mount == nullptr || mount->kind == DiskMount::Kind::implicit) return 0;
  // Unlike on Linux, a file that is a volume can be replaced, as servers do with their settings.
  return mount->kind == DiskMount::Kind::volume && !is_directory ? 0 : -EBUSY;
}

int FileSystem::remove(const DentryPtr& entry, bool is_directory, Nanoseconds now) {
  if (const int error = check_removal(*entry, is_directory)) return error;
  if (mounts_.is_read_only(*entry->parent->inode)) return -EROFS;
  if (is_directory && !list(*entry->inode).empty()) return -ENOTEMPTY;
  if (const int error = copy_up(entry->parent)) return error;
  unlink_entry(*entry, now);
  if (!is_directory) notify_inode(*entry->inode, IN_ATTRIB);
  notify_if_deleted(*entry->inode);
  notify_directory(*entry, IN_DELETE);
  if (entry->inode->mount == Mount::disk) {
    storage_.set_entries({{entry->parent->inode->id, entry->name, 0}});
  }
  return 0;
}

int FileSystem::check_rename(const Dentry& from, const Dentry& directory, const Dentry* to,
                             bool exchanges) const {
  const bool moves_directory = from.inode->is_directory();
  if (const int error = check_removal(from, moves_directory)) return error;
  const bool meets_directory = to != nullptr && to->inode->is_directory();
  if (const int error = to == nullptr
                            ? check_creation(directory)
                            : check_removal(*to, exchanges ? meets_directory : moves_directory)) {
    return error;
  }
  // A directory that gets another parent has its `..` rewritten.
  if (from.parent.get() != &directory) {
    if (moves_directory && !from.inode->permits(W_OK)) return -EACCES;
    if (exchanges && meets_directory && !to->inode->permits(W_OK)) return -EACCES;
  }
  return !exchanges && meets_directory && !list(*to->inode).empty() ? -ENOTEMPTY : 0;
}

int FileSystem::rename(const DentryPtr& from, const DentryPtr& directory, const std::string& name,
                       bool exchanges, Nanoseconds now) {
  const DentryPtr to = child(directory, name);
  if (directory->is_within(*from)) return -EINVAL;
  if (to && from->parent->is_within(*to)) return exchanges ? -EINVAL : -ENOTEMPTY;
  if (to && to->inode == from->inode) return 0;
  if (const int error = check_rename(*from, *directory, to.get(), exchanges)) return error;
  if (mounts_.is_read_only(*directory->inode)) return -EROFS;
  for (const DentryPtr& each : {from, exchanges ? to : directory}) {
    if (const int error = copy_up(each)) return error;
  }
  const DentryPtr old_directory = from->parent;
  const std::string old_name = from->name;
  detach_entry(*from, now);
  if (exchanges) {
    detach_entry(*to, now);
    attach_entry(to, old_directory, old_name, now);
  } else if (to) {
    unlink_entry(*to, now);
  }
  attach_entry(from, directory, name, now);
  note_moved({old_directory, old_name, from->inode}, from);
  if (to && !exchanges) notify_inode(*to->inode, IN_ATTRIB);
  notify_inode(*from->inode, IN_MOVE_SELF);
  if (exchanges) {
    note_moved({directory, name, to->inode}, to);
    notify_inode(*to->inode, IN_MOVE_SELF);
  } else if (to) {
    notify_if_deleted(*to->inode);
  }
  if (from->inode->mount == Mount::disk) {
    if (to) storage_.on_replace(from->inode->id);
    storage_.set_entries({{old_directory->inode->id, old_name, exchanges ? to->inode->id : 0},
                          {directory->inode->id, name, from->inode->id}});
  }
  return 0;
}

// ---- Attributes ----------------------------------------------------------------------------

int FileSystem::set_attributes(const DentryPtr& entry, Attributes attributes, Nanoseconds now,
                               std::uint32_t event) {
  if (const int error = copy_up(entry)) return error;
  Inode& inode = *entry->inode;
  if (inode.is_directory()) attributes.target = inode.origin;
  attributes.changed = now;
  inode.attributes = std::move(attributes);
  if (inode.contents) inode.contents->modified = inode.attributes.modified;
  if (inode.storage != nullptr) storage_.set_attributes(inode.id, inode.attributes);
  notify_file(*entry, event);
  return 0;
}

}  // namespace rejoin::sim::real
