// The files that a node has before its first start: the root, the directories of every container,
// the mounts and volumes, and the texts, in that order.
#include <fcntl.h>

#include <filesystem>
#include <utility>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/servers/linux/filesystem/file_system.hpp"
#include "sim/servers/linux/filesystem/path_resolution.hpp"

namespace rejoin::sim::real {

namespace initial_tree {
namespace {

struct Layer {
  std::string source{};
  std::optional<DiskMount::Kind> kind{};  // none: programs do not see it as a mount
};

std::string normal_path(const std::string& path) {
  std::string out = std::filesystem::path(path).lexically_normal().string();
  if (out.ends_with('/')) out.pop_back();
  return out;
}

// A directory and its entries refer to each other.
void release_below(const DentryPtr& top) {
  for (const DentryPtr& each : entries_from(top)) each->inode->entries.clear();
}

}  // namespace
}  // namespace initial_tree

void FileSystem::add_initial_tree(const Options& options) {
  using Kind = DiskMount::Kind;
  using initial_tree::normal_path;
  root_->inode = host_.initial_inode("/", S_IFDIR | 0755);
  root_->inode->origin = "/";
  add_standard_directories(options);

  TreeMap<std::string, initial_tree::Layer> layers;  // a path sorts after those above it
  for (const auto& [path, source] : options.mounts) {
    layers[normal_path(path)] = {canonical_host_path(source)};
    if (algo::count(options.read_only, path) != 0) layers[normal_path(path)].kind = Kind::read_only;
  }
  for (const auto& [path, volume] : options.volumes) {
    const bool shows_root = volume.shows_root && volume.source.empty();
    layers[normal_path(path)] = {
        shows_root ? source_in_root(path) : canonical_host_path(volume.source), Kind::volume};
  }
  for (const auto& [path, layer] : layers) add_mount(path, layer.source, layer.kind);

  for (const auto& [path, text] : options.texts) {
    const auto old = resolve(*this, path, AT_SYMLINK_NOFOLLOW);
    if (old && mounts_.mounted_at(**old) != nullptr) continue;
    Inode& file = *add_initial(path, S_IFREG | 0644)->inode;
    file.contents = Contents::in_memory(text);
    file.contents->modified = file.attributes.modified;
  }
  if (!options.workdir.empty() && !resolve(*this, options.workdir)) {
    add_initial(normal_path(options.workdir), S_IFDIR | 0755);
  }
}

// The host's path of what the root alone has at `path`, or nothing. The host must not follow the
// links of an image, because an absolute one would lead out of it.
std::string FileSystem::source_in_root(const std::string& path) const {
  FileSystem bare(host_.root(), storage_);
  const auto found = resolve(bare, path);
  return found ? bare.host_.host_path((*found)->inode->origin) : "";
}

FileSystem::FileSystem(std::string root, Storage& storage)
    : storage_(storage), host_({}, std::move(root)), seed_(0), root_(std::make_shared<Dentry>()) {
  root_->inode = host_.initial_inode("/", S_IFDIR | 0755);
  root_->inode->origin = "/";
}

void FileSystem::add_standard_directories(const Options& options) {
  for (const char* const path : {"/proc", "/sys", "/dev"}) {
    add_initial(path, S_IFDIR | 0555)->inode->mount = Mount::special;
  }
  add_initial("/dev/shm", S_IFDIR | 01777)->inode->mount = Mount::shared_memory;
  // The host's temporary files are hidden. An image has prepared some, such as /run/postgresql.
  const auto add_own = [&](const std::string& path, ::mode_t rights) {
    const auto old = resolve(*this, path, AT_SYMLINK_NOFOLLOW);
    const bool shows_old = is_image_ && old && (*old)->inode->is_directory();
    const DentryPtr entry = add_initial(path, S_IFDIR | rights);
    if (shows_old) entry->inode->origin = (*old)->inode->origin;
    return entry;
  };
  add_own("/tmp", 01777);
  add_own("/var/tmp", 01777);
  add_own("/run", 0755);
  for (const std::string& path : options.shown) {
    const auto seen = resolve(*this, path);
    if (path.empty() || (seen && !(*seen)->inode->origin.empty())) continue;
    (seen ? *seen : add_initial(path, S_IFDIR | 0755))->inode->origin = path;
  }
  const DentryPtr data = add_own(std::string(kDataFolder), 0755);
  if (options.mounts_data) {
    mounts_.add({.kind = DiskMount::Kind::implicit, .directory = root_, .name = data->name});
  }
  if (!options.app_folder.empty()) {
    add_initial(std::string(kAppFolder), S_IFDIR | 0755)->inode->origin = kAppFolder;
  }
  if (is_image_)
    add_initial("/etc/mtab", S_IFLNK | 0777)->inode->attributes.target = "/proc/mounts";
}

void FileSystem::add_mount(const std::string& path, const std::string& source,
                           std::optional<DiskMount::Kind> kind) {
  // As mount(2), it follows a link to a directory.
  const auto old = resolve(*this, path);
  if (!source.empty()) host_.add_mount(path, source);
  std::shared_ptr<Inode> file = source.empty() ? nullptr : host_.find(path);
  if (file && file->is_directory()) file = nullptr;
  const bool covers_directory = old && (*old)->inode->is_directory();
  const bool is_public = covers_directory && ((*old)->inode->attributes.mode & S_ISVTX) != 0;
  const DentryPtr entry = add_initial(covers_directory && !file ? (*old)->path() : path,
                                      S_IFDIR | (is_public ? 01777 : 0755));
  if (!entry->parent) return;
  if (file) {
    file->mount = entry->inode->mount;
    entry->inode = std::move(file);
  }
  if (!source.empty()) entry->inode->origin = path;
  if (!kind) return;
  mounts_.add({.kind = *kind,
               .directory = entry->parent,
               .name = entry->name,
               .origin = path,
               .source = source});
}

// Puts an empty file or directory in the place of whatever is at `path`.
DentryPtr FileSystem::add_initial(const std::string& path, ::mode_t mode) {
  const std::size_t slash = path.rfind('/');
  const std::string above = path.substr(0, slash);
  const auto found = resolve(*this, above + '/');
  const DentryPtr parent = found ? *found : add_initial(above, S_IFDIR | 0755);
  const std::string name = path.substr(slash + 1);
  if (name.empty() || name == ".") return parent;
  if (name == "..") return parent->parent ? parent->parent : parent;
  DentryPtr& entry = parent->inode->entries[name];
  if (entry) initial_tree::release_below(entry);
  entry = std::make_shared<Dentry>(
      Dentry{.parent = parent, .name = name, .inode = host_.initial_inode(path, mode)});
  // The disk cannot keep a name in a directory that it does not hold.
  if (parent->inode->mount != Mount::disk) entry->inode->mount = Mount::shared_memory;
  return entry;
}

}  // namespace rejoin::sim::real
