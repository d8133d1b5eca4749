// Recovers the tree at power-on, and reads it. The changes are in tree_changes.cpp.
#include "sim/servers/linux/filesystem/file_system.hpp"

#include <dirent.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "model/algo.hpp"
#include "model/hash.hpp"
#include "model/tree_map.hpp"
#include "sim/servers/linux/filesystem/inotify.hpp"

namespace rejoin::sim::real {

namespace {

void count_links(const DentryPtr& root) {
  const std::vector<DentryPtr> all = entries_from(root);
  for (const DentryPtr& each : all) each->inode->links = each->inode->is_directory() ? 1 : 0;
  for (const DentryPtr& each : all) {
    ++each->inode->links;
    if (each->parent && each->inode->is_directory()) ++each->parent->inode->links;
  }
}

void load_inode(Inode& inode, const StoredInode& stored) {
  inode.attributes = stored.attributes;
  inode.origin = inode.is_directory() ? stored.attributes.target : "";
  inode.contents = stored.contents;
  // The attributes are newer than the last write, and may have a time from utimensat(2).
  if (inode.contents && inode.contents->modified <= inode.attributes.changed) {
    inode.contents->modified = inode.attributes.modified;
  }
}

}  // namespace

FileSystem::FileSystem(const Options& options, Storage& storage)
    : storage_(storage),
      host_(options.app_folder, options.root, options.initial_time),
      seed_(options.seed),
      reported_(options.reported),
      is_image_(!options.root.empty() && options.app_folder.empty()),
      root_(std::make_shared<Dentry>()) {
  add_initial_tree(options);
  assign_partitions(root_);
  count_links(root_);
}

// A directory and its entries refer to each other.
FileSystem::~FileSystem() {
  std::vector<DentryPtr> all = entries_from(root_);
  for (; !all.empty(); all.pop_back()) all.back()->inode->entries.clear();
}

void FileSystem::assign_partitions(const DentryPtr& top) {
  for (const DentryPtr& each : entries_from(top)) {
    if (each->parent) each->inode->partition = mounts_.partition_at(*each->parent, each->name);
  }
}

// ---- Recovery ------------------------------------------------------------------------------

void FileSystem::recover(std::function<void()> done) {
  storage_.recover([this, done = std::move(done)](const TreeMap<InodeId, StoredInode>& stored) {
    rebuild(stored);
    done();
  });
}

void FileSystem::rebuild(const TreeMap<InodeId, StoredInode>& stored) {
  // An initial directory keeps its initial entries, wherever it has been moved.
  const std::vector<DentryPtr> initial = entries_from(root_);
  TreeMap<InodeId, DentryPtr> known;
  for (const DentryPtr& each : initial) known[each->inode->id] = each;

  root_->inode->storage = &storage_;
  for (std::vector<DentryPtr> left = {root_}; !left.empty();) {
    const DentryPtr directory = std::move(left.back());
    left.pop_back();
    Inode& inode = *directory->inode;
    const auto record = stored.find(inode.id);
    if (record == stored.end()) continue;
    if (record->second.attributes.mode != 0) load_inode(inode, record->second);
    for (const auto& [name, id] : record->second.entries) {
      inode.entries[name] = nullptr;
      const auto found = stored.find(id);
      if (found == stored.end() || found->second.attributes.mode == 0) continue;
      DentryPtr& first = known[id];
      if (!first) first = std::make_shared<Dentry>(Dentry{.inode = std::make_shared<Inode>()});
      Inode& file = *first->inode;
      const bool has_name = file.storage != nullptr;
      // Half of a rename may have survived. A directory cannot have two names.
      if (has_name && file.is_directory()) continue;
      file.id = id;
      file.storage = &storage_;
      load_inode(file, found->second);
      const DentryPtr entry = has_name ? std::make_shared<Dentry>(*first) : first;
      if (!has_name && entry->parent) {
        DentryPtr& initial_place = entry->parent->inode->entries[entry->name];
        if (initial_place == entry) initial_place = nullptr;
      }
      entry->parent = directory;
      entry->name = name;
      inode.entries[name] = entry;
      if (file.is_directory()) left.push_back(entry);
      // The times of a directory are not stored with each change of its entries.
      inode.attributes.modified = std::max(inode.attributes.modified, file.attributes.created);
      inode.attributes.changed = std::max(inode.attributes.changed, file.attributes.created);
    }
  }
  for (const DentryPtr& each : initial) {
    const bool is_gone = each->parent && child(each->parent, each->name) != each;
    if (is_gone) each->inode->entries.clear();
  }
  assign_partitions(root_);
  count_links(root_);
}

// ---- Reading -------------------------------------------------------------------------------

DentryPtr FileSystem::child(const DentryPtr& directory, std::string_view name) {
  Inode& inode = *directory->inode;
  if (const auto own = inode.entries.find(name); own != inode.entries.end()) return own->second;
  if (inode.origin.empty()) return nullptr;
  auto found = host_.find(join_path(inode.origin, name));
  if (!found) return nullptr;
  if (found->is_directory()) ++inode.links;
  found->mount = inode.mount;
  found->partition = inode.partition;
  auto entry = std::make_shared<Dentry>(
      Dentry{.parent = directory, .name = std::string(name), .inode = std::move(found)});
  inode.entries.emplace(name, entry);
  return entry;
}

std::vector<DirectoryEntry> FileSystem::list(const Inode& directory) const {
  std::vector<DirectoryEntry> out;
  if (!directory.origin.empty()) out = host_.list(directory.origin);
  algo::erase_if(out, [&](const auto& each) { return directory.entries.contains(each.name); });
  for (const auto& [name, entry] : directory.entries) {
    if (!entry) continue;
    const auto type = static_cast<unsigned char>(IFTODT(entry->inode->attributes.mode));
    out.push_back({.name = name, .id = entry->inode->id, .type = type});
  }
  return out;
}

std::int64_t FileSystem::position_of(std::string_view name) const {
  const std::uint64_t hash = hash64(std::to_string(seed_).append("/").append(name));
  return static_cast<std::int64_t>(hash >> 2U) + 2;
}

std::string FileSystem::host_path(const Inode& file) const {
  return file.is_regular() && !file.origin.empty() ? host_.host_path(file.origin) : "";
}

OrErrno<std::shared_ptr<Contents>> FileSystem::contents(const DentryPtr& file, bool writes) {
  if (const int error = writes ? copy_up(file) : 0) return tl::unexpected(error);
  Inode& inode = *file->inode;
  if (inode.contents) return inode.contents;
  if (auto open = inode.host_contents.lock()) return open;
  if (!inode.is_regular() || inode.origin.empty()) return tl::unexpected(-EACCES);
  auto out = host_.open(inode.origin);
  if (out) inode.host_contents = *out;
  return out;
}

void FileSystem::note_moved(const Dentry& old, const DentryPtr& entry) {
  assign_partitions(entry);
  notify_directory(old, IN_MOVED_FROM, ++last_cookie_);
  notify_directory(*entry, IN_MOVED_TO, last_cookie_);
  for (const DentryPtr& each : entries_from(entry)) {
    if (each->inode->storage != nullptr) storage_.set_path(each->inode->id, each->path());
  }
}

std::vector<DentryPtr> FileSystem::changed() const {
  std::vector<DentryPtr> out = entries_from(root_);
  algo::erase_if(out, [](const DentryPtr& each) { return !each->parent || !each->inode->storage; });
  return out;
}

std::vector<std::string> FileSystem::written() const {
  std::vector<std::string> out;
  for (const DentryPtr& each : entries_from(root_)) {
    const Inode& inode = *each->inode;
    const bool is_own =
        inode.storage != nullptr || (inode.mount == Mount::shared_memory && inode.origin.empty());
    if (inode.is_regular() && is_own) out.push_back(each->path());
  }
  return out;
}

}  // namespace rejoin::sim::real
