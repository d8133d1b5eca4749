#include "sim/servers/linux/filesystem/host_view.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <cstdlib>
#include <cstring>
#include <utility>

#include "model/hash.hpp"

namespace rejoin::sim::real {

namespace {

// From 2^62, which keeps it apart from the ids that Storage gives out, to below 2^63.
InodeId id_of_origin(const std::string& origin) {
  constexpr InodeId kRootId = 2;  // as in ext4
  return origin == "/" ? kRootId : (hash64(origin) >> 2U) | (InodeId{1} << 62U);
}

// A package manager gives a file the time in its archive, in whole seconds, and Python validates
// its caches by that time. Caches themselves are generated when the package is installed.
bool keeps_time(std::string_view origin, const struct ::stat& about) {
  if (!S_ISREG(about.st_mode) || about.st_mtim.tv_nsec != 0) return false;
  for (const std::string_view generated : {".pyc", ".cache", ".jsa", "/locale-archive"}) {
    if (origin.ends_with(generated)) return false;
  }
  return origin.starts_with("/usr/") && !origin.starts_with("/usr/local/");
}

// Git records only whether a file is executable. A private file stays private, because servers
// reject keys that others can read.
::mode_t portable_mode(::mode_t mode) {
  if (S_ISLNK(mode)) return S_IFLNK | 0777;
  const ::mode_t rights = S_ISDIR(mode) || (mode & S_IXUSR) != 0 ? 0755 : 0644;
  const bool is_private = !S_ISDIR(mode) && (mode & 077U) == 0;
  return (mode & S_IFMT) | (is_private ? rights & S_IRWXU : rights);
}

// The source of DIRECTORY/__pycache__/NAME.TAG.pyc (PEP 3147). Empty for any other path.
std::string python_source_of(const std::string& origin) {
  constexpr std::string_view kCaches = "/__pycache__/";
  const std::size_t at = origin.rfind(kCaches);
  if (at == std::string::npos || !origin.ends_with(".pyc")) return {};
  const std::size_t name = at + kCaches.size();
  return origin.substr(0, at + 1) + origin.substr(name, origin.find('.', name) - name) + ".py";
}

// A cache records the time of its source (PEP 552). It must agree with the time that the guest
// sees, or each node would compile everything that pip has installed again.
void redate_python_cache(std::string& cache, const struct ::stat& source, Nanoseconds time) {
  std::array<std::uint32_t, 3> header{};  // magic number, flags, time
  if (cache.size() < sizeof header) return;
  std::memcpy(header.data(), cache.data(), sizeof header);
  if (header[1] != 0) return;  // validated by a hash
  const bool is_current = header[2] == static_cast<std::uint32_t>(source.st_mtim.tv_sec);
  header[2] = is_current ? static_cast<std::uint32_t>(time / kSecond) : 0;
  std::memcpy(cache.data(), header.data(), sizeof header);
}

}  // namespace

bool is_at_or_below(std::string_view path, std::string_view directory) {
  return !directory.empty() && path.starts_with(directory) &&
         (path.size() == directory.size() || path[directory.size()] == '/');
}

std::string canonical_host_path(const std::string& path) {
  std::array<char, PATH_MAX> out{};
  return ::realpath(path.c_str(), out.data()) == nullptr ? path : out.data();
}

HostView::HostView(const std::string& app_folder, std::string root, Nanoseconds initial_time)
    : app_folder_as_given_(app_folder.starts_with('/') ? app_folder : ""),
      root_(std::move(root)),
      initial_time_(initial_time) {
  if (!app_folder.empty()) add_mount(std::string(kAppFolder), canonical_host_path(app_folder));
}

const HostView::Mounts::value_type* HostView::mount_of(std::string_view origin) const {
  // A path sorts after the directories above it.
  const auto found = std::find_if(mounts_.rbegin(), mounts_.rend(), [origin](const auto& each) {
    return is_at_or_below(origin, each.first);
  });
  return found == mounts_.rend() ? nullptr : &*found;
}

std::string HostView::host_path(const std::string& origin) const {
  const auto* const mount = mount_of(origin);
  return mount == nullptr ? root_ + origin : mount->second + origin.substr(mount->first.size());
}

// Results of earlier runs, and Python's caches, exist in one checkout and not in another.
bool HostView::is_left_out(std::string_view origin) const {
  if (origin == "/etc/ld.so.preload") return true;  // libraries that no program has asked for
  if (!is_at_or_below(origin, kAppFolder)) return false;
  if (origin.substr(kAppFolder.size()) != "/results" && !origin.ends_with("/__pycache__")) {
    return false;
  }
  return mount_of(origin) != nullptr && !mounts_.contains(std::string(origin));
}

std::shared_ptr<Inode> HostView::initial_inode(const std::string& path, ::mode_t mode) const {
  auto out = std::make_shared<Inode>();
  out->id = id_of_origin(path);
  out->links = S_ISDIR(mode) ? 2 : 1;
  out->attributes = {.mode = mode,
                     .accessed = initial_time_,
                     .modified = initial_time_,
                     .changed = initial_time_,
                     .created = initial_time_};
  return out;
}

std::string HostView::link_target(const std::string& origin) const {
  std::string target(PATH_MAX, '\0');
  const ::ssize_t size = ::readlink(host_path(origin).c_str(), target.data(), target.size());
  target.resize(size < 0 ? 0 : static_cast<std::size_t>(size));
  for (auto each = mounts_.rbegin(); each != mounts_.rend(); ++each) {
    const auto& [mount, tree] = *each;
    if (is_at_or_below(origin, mount) && is_at_or_below(target, tree)) {
      return target.replace(0, tree.size(), mount);
    }
  }
  if (is_at_or_below(origin, kAppFolder) && is_at_or_below(target, app_folder_as_given_)) {
    target.replace(0, app_folder_as_given_.size(), kAppFolder);
  }
  return target;
}

std::shared_ptr<Inode> HostView::find(const std::string& origin) const {
  struct ::stat about {};
  if (is_left_out(origin) || ::lstat(host_path(origin).c_str(), &about) != 0) return nullptr;
  auto out = initial_inode(origin, portable_mode(about.st_mode));
  out->origin = origin;
  if (out->is_regular()) out->host_size = static_cast<std::uint64_t>(about.st_size);
  if (out->is_link()) out->attributes.target = link_target(origin);
  if (keeps_time(origin, about)) out->attributes.modified = about.st_mtim.tv_sec * kSecond;
  return out;
}

OrErrno<std::shared_ptr<Contents>> HostView::open(const std::string& origin) const {
  const int file = ::open(host_path(origin).c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
  if (file < 0) return tl::unexpected(errno == EMFILE ? -ENFILE : -errno);
  const auto contents = Contents::of_host(file);
  const std::string source = python_source_of(origin);
  struct ::stat about {};
  if (source.empty() || ::lstat(host_path(source).c_str(), &about) != 0 ||
      !S_ISREG(about.st_mode) || keeps_time(source, about)) {
    return contents;
  }
  std::string cache = contents->read(0, contents->size());
  redate_python_cache(cache, about, initial_time_);
  return Contents::in_memory(cache);
}

std::vector<DirectoryEntry> HostView::list(const std::string& origin) const {
  std::vector<DirectoryEntry> out;
  ::DIR* const stream = ::opendir(host_path(origin).c_str());
  if (stream == nullptr) return out;
  while (const ::dirent* const each = ::readdir(stream)) {
    const std::string name = each->d_name;
    const std::string path = join_path(origin, name);
    if (name == "." || name == ".." || is_left_out(path)) continue;
    unsigned char type = each->d_type;
    if (type == DT_UNKNOWN) {
      const auto inode = find(path);
      if (!inode) continue;
      type = static_cast<unsigned char>(IFTODT(inode->attributes.mode));
    }
    out.push_back({.name = name, .id = id_of_origin(path), .type = type});
  }
  ::closedir(stream);
  return out;
}

}  // namespace rejoin::sim::real
