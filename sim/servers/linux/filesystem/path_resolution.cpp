#include "sim/servers/linux/filesystem/path_resolution.hpp"

#include <fcntl.h>
#include <linux/openat2.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <utility>

#include "sim/servers/linux/filesystem/file_system.hpp"
#include "sim/servers/linux/filesystem/proc/special_files.hpp"
#include "sim/servers/linux/kernel/linux.hpp"

namespace rejoin::sim::real {

namespace {

constexpr int kFollowedLinksMax = 40;  // in one path (path_resolution(7))

void set_special_status(Inode& inode, const FileStatus& status) {
  inode.mount = Mount::special;
  inode.id = status.id;
  inode.attributes = {.mode = status.mode, .user = status.user, .group = status.group};
  inode.special = std::make_shared<FileStatus>(status);
}

// An entry that its directory does not list, and that lives only as long as its user.
DentryPtr special_entry(DentryPtr parent, std::string name, const FileStatus& status) {
  auto inode = std::make_shared<Inode>();
  set_special_status(*inode, status);
  return std::make_shared<Dentry>(
      Dentry{.parent = std::move(parent), .name = std::move(name), .inode = std::move(inode)});
}

// The resolution of one path.
class PathWalk {
 public:
  explicit PathWalk(FileSystem& files) : files_(files), root_(files.root()) {}
  PathWalk(Linux& os, const GuestThread& thread, std::uint64_t restrictions)
      : files_(os.files()),
        os_(&os),
        thread_(&thread),
        restrictions_(restrictions),
        root_(files_.root()) {}

  OrErrno<Place> run(const DentryPtr& start, std::string_view path, LastLink last) {
    if (restricts(RESOLVE_BENEATH | RESOLVE_IN_ROOT)) root_ = start;
    if (restricts(RESOLVE_NO_XDEV))
      device_ = (path.starts_with('/') ? root_ : start)->inode->status().device;
    auto place = walk(start, path, last);
    const bool needs_directory = place && place->has_trailing_slash && last != LastLink::keep;
    if (needs_directory && place->entry && !place->entry->inode->is_directory()) {
      return tl::unexpected(-ENOTDIR);
    }
    return place;
  }

 private:
  [[nodiscard]] bool restricts(std::uint64_t flags) const { return (restrictions_ & flags) != 0; }
  [[nodiscard]] bool leaves_mount(const DentryPtr& entry) const {
    return restricts(RESOLVE_NO_XDEV) && entry && entry->inode->status().device != device_;
  }

  OrErrno<Place> walk(DentryPtr start, std::string_view path, LastLink last) {
    if (path.empty()) return tl::unexpected(-ENOENT);
    if (path.front() == '/') {
      if (restricts(RESOLVE_BENEATH) || leaves_mount(root_)) return tl::unexpected(-EXDEV);
      start = root_;
    }
    Place place{.directory = start, .entry = start};
    const bool has_trailing_slash = path.ends_with('/');
    const bool follows_last =
        last == LastLink::follow || (last == LastLink::follow_before_slash && has_trailing_slash);
    for (std::size_t at = path.find_first_not_of('/'); at != std::string_view::npos;) {
      const std::size_t end = std::min(path.find('/', at), path.size());
      if (!place.entry) return tl::unexpected(-ENOENT);
      place.directory = std::move(place.entry);
      place.name = path.substr(at, end - at);
      place.has_trailing_slash = false;
      auto next = step(place.directory, place.name);
      if (!next) return tl::unexpected(next.error());
      place.entry = std::move(*next);
      at = path.find_first_not_of('/', end);
      const bool follows = follows_last || at != std::string_view::npos;
      if (follows && place.entry && place.entry->inode->is_link()) {
        auto target = follow(place.entry);
        if (!target) return target;
        place = std::move(*target);
      }
      if (leaves_mount(place.entry)) return tl::unexpected(-EXDEV);
    }
    place.has_trailing_slash = place.has_trailing_slash || has_trailing_slash;
    return place;
  }

  // Null if the directory has no such name.
  OrErrno<DentryPtr> step(const DentryPtr& directory, const std::string& name) {
    if (!directory->inode->is_directory()) return tl::unexpected(-ENOTDIR);
    if (!directory->inode->permits(X_OK)) return tl::unexpected(-EACCES);
    if (name == ".") return directory;
    if (name == "..") {
      if (directory != root_) return directory->parent ? directory->parent : directory;
      if (restricts(RESOLVE_BENEATH)) return tl::unexpected(-EXDEV);
      return directory;
    }
    if (name.size() > NAME_MAX) return tl::unexpected(-ENAMETOOLONG);
    DentryPtr entry = files_.child(directory, name);
    const Inode& inode = *(entry ? entry : directory)->inode;
    if (inode.mount != Mount::special || thread_ == nullptr || (entry && inode.special)) {
      return entry;
    }
    const auto status = status_of_special(*os_, *thread_, join_path(directory->path(), name));
    if (!status && status.error() != -ENOENT) return tl::unexpected(status.error());
    if (!status) return entry;
    if (!entry) return special_entry(directory, name, *status);
    set_special_status(*entry->inode, *status);  // a mount point, at its first lookup
    return entry;
  }

  OrErrno<Place> follow(const DentryPtr& link) {
    if (++followed_ > kFollowedLinksMax || restricts(RESOLVE_NO_SYMLINKS)) {
      return tl::unexpected(-ELOOP);
    }
    if (link->inode->mount != Mount::special) {
      if (os_ != nullptr) link->inode->mark_read(os_->wall_now());
      return walk(link->parent, link->inode->attributes.target, LastLink::follow);
    }
    const std::string path = link->path();
    const MagicLink magic = magic_link(*os_, *thread_, path);
    if (!magic.file && !magic.entry) {
      const auto target = read_special_link(*os_, *thread_, path);
      if (!target) return tl::unexpected(target.error());
      return walk(link->parent, *target, LastLink::follow);
    }
    if (restricts(RESOLVE_NO_MAGICLINKS)) return tl::unexpected(-ELOOP);
    if (restricts(RESOLVE_BENEATH | RESOLVE_IN_ROOT)) return tl::unexpected(-EXDEV);
    DentryPtr entry = magic.file ? magic.file->dentry : magic.entry;
    // A file without a name, such as a pipe, keeps the path of the link, by which it is opened.
    if (!entry) entry = special_entry(link->parent, link->name, magic.file->status());
    return Place{.directory = link->parent, .entry = std::move(entry)};
  }

  FileSystem& files_;
  Linux* const os_ = nullptr;
  const GuestThread* const thread_ = nullptr;
  const std::uint64_t restrictions_ = 0;
  DentryPtr root_;
  ::dev_t device_ = 0;  // with RESOLVE_NO_XDEV
  int followed_ = 0;
};

OrErrno<DentryPtr> start_of_path(const GuestThread& thread, int directory) {
  if (directory == AT_FDCWD) return thread.process->directory;
  const auto file = thread.process->files->find(directory);
  if (!file) return tl::unexpected(-EBADF);
  return entry_of(*file);
}

LastLink last_link_of(int flags) {
  return (flags & AT_SYMLINK_NOFOLLOW) != 0 ? LastLink::follow_before_slash : LastLink::follow;
}

OrErrno<DentryPtr> existing_entry(const OrErrno<Place>& place) {
  if (!place) return tl::unexpected(place.error());
  if (!place->entry) return tl::unexpected(-ENOENT);
  return place->entry;
}

}  // namespace

OrErrno<Place> locate(Linux& os, const GuestThread& thread, int directory, std::string_view path,
                      LastLink last, std::uint64_t restrictions) {
  if (path.empty()) return tl::unexpected(-ENOENT);
  const bool is_absolute = path.front() == '/' && (restrictions & RESOLVE_IN_ROOT) == 0;
  const auto start = is_absolute ? os.files().root() : start_of_path(thread, directory);
  if (!start) return tl::unexpected(start.error());
  if (!(*start)->inode->is_directory()) return tl::unexpected(-ENOTDIR);
  return PathWalk(os, thread, restrictions).run(*start, path, last);
}

OrErrno<DentryPtr> resolve(Linux& os, const GuestThread& thread, int directory,
                           std::string_view path, int flags) {
  if (path.empty() && (flags & AT_EMPTY_PATH) != 0) return start_of_path(thread, directory);
  return existing_entry(locate(os, thread, directory, path, last_link_of(flags)));
}

OrErrno<DentryPtr> resolve(FileSystem& files, std::string_view path, int flags) {
  return existing_entry(PathWalk(files).run(files.root(), path, last_link_of(flags)));
}

OrErrno<Place> locate_new(Linux& os, const GuestThread& thread, int directory,
                          std::string_view path, bool is_directory) {
  auto place = locate(os, thread, directory, path, LastLink::keep);
  if (!place) return place;
  if (place->entry) return tl::unexpected(-EEXIST);
  if (place->has_trailing_slash && !is_directory) return tl::unexpected(-ENOENT);
  return place;
}

OrErrno<DentryPtr> create_node(Linux& os, const GuestThread& thread, int directory,
                               std::string_view path, ::mode_t mode) {
  const auto place = locate_new(os, thread, directory, path, S_ISDIR(mode));
  if (!place) return tl::unexpected(place.error());
  return os.files().create(place->directory, place->name, mode & ~thread.process->mask,
                           os.wall_now());
}

DentryPtr entry_of(const OpenFile& file) {
  return file.dentry ? file.dentry : special_entry(nullptr, {}, file.status());
}

FileStatus status_of(const OpenFile& file) {
  return file.dentry ? file.dentry->inode->status() : file.status();
}

}  // namespace rejoin::sim::real
