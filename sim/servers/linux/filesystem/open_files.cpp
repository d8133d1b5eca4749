#include "sim/servers/linux/filesystem/open_files.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <utility>

#include <nlohmann/json.hpp>
#include "model/algo.hpp"
#include "sim/servers/linux/descriptors/pipes.hpp"
#include "sim/servers/linux/filesystem/inotify.hpp"
#include "sim/servers/linux/filesystem/path_resolution.hpp"
#include "sim/servers/linux/filesystem/proc/special_files.hpp"
#include "sim/servers/linux/kernel/linux.hpp"

namespace rejoin::sim::real {

namespace {

constexpr int kUnnamedFile = O_TMPFILE & ~O_DIRECTORY;
constexpr std::int64_t kEndOfDirectory = INT64_MAX;  // EXT4_HTREE_EOF_64BIT

// It names a file and does nothing else with it. The argument type Fd rejects it.
class PathFile final : public OpenFile {
 public:
  PathFile(Linux& os, DentryPtr file, int open_flags)
      : OpenFile(os), hold_(hold_inode(file->inode)) {
    dentry = std::move(file);
    set_flags(open_flags);
  }
  [[nodiscard]] bool has_readiness() const override { return false; }
  [[nodiscard]] FileStatus status() const override { return dentry->inode->status(); }
  [[nodiscard]] std::string link_target() const override { return dentry->link_target(); }
  void leave(const GuestProcess& /*process*/) override {}  // closing it releases no locks

 private:
  std::shared_ptr<void> hold_;
};

void drop_privileges(Linux& os, const DentryPtr& file) {
  const ::mode_t mode = without_privileges(file->inode->attributes.mode);
  if (mode == file->inode->attributes.mode) return;
  Attributes attributes = file->inode->current_attributes();
  attributes.mode = mode;
  (void)os.files().set_attributes(file, std::move(attributes), os.wall_now());
}

// Both layouts have the inode, the offset and the length first. The older one has the type last.
std::string directory_record(const DirectoryEntry& entry, std::int64_t next, bool is_old_layout) {
  constexpr std::size_t kTypeAt = offsetof(::dirent64, d_type);
  std::string out((kTypeAt + entry.name.size() + 2 + 7) / 8 * 8, '\0');
  const auto length = static_cast<std::uint16_t>(out.size());
  std::memcpy(out.data(), &entry.id, sizeof entry.id);
  std::memcpy(out.data() + offsetof(::dirent64, d_off), &next, sizeof next);
  std::memcpy(out.data() + offsetof(::dirent64, d_reclen), &length, sizeof length);
  out[is_old_layout ? out.size() - 1 : kTypeAt] = static_cast<char>(entry.type);
  entry.name.copy(out.data() + kTypeAt + (is_old_layout ? 0 : 1), entry.name.size());
  return out;
}

// The flags that F_GETFL reports.
int lasting_flags(int flags) {
  return (flags & ~(O_CREAT | O_EXCL | O_NOCTTY | O_TRUNC | O_CLOEXEC)) |
         ((flags & O_PATH) != 0 ? 0 : kLargeFile);
}

int access_of(int flags) {
  const int mode = flags & O_ACCMODE;
  return (mode != O_WRONLY ? R_OK : 0) | (mode != O_RDONLY || (flags & O_TRUNC) != 0 ? W_OK : 0);
}

// may_open in fs/namei.c.
int check_open(const Inode& inode, int flags) {
  if (inode.is_link()) return -ELOOP;
  if (inode.is_directory() && (access_of(flags) & W_OK) != 0) return -EISDIR;
  if (!inode.permits(access_of(flags))) return -EACCES;
  if ((flags & O_NOATIME) != 0 && !inode.is_own()) return -EPERM;
  return 0;
}

// A file that the command names, or a module that is not one of the system's, of which an
// interpreter loads hundreds.
bool is_script(const Dentry& file, const GuestProcess& process) {
  constexpr std::string_view kSuffixes[] = {
      ".py",  ".sh",  ".bash", ".js",  ".mjs",   ".cjs",  ".ts", ".rb",  ".pl",  ".pm",
      ".lua", ".php", ".tcl",  ".jar", ".class", ".beam", ".ex", ".exs", ".clj", ".sql"};
  const auto has_suffix = [&file](std::string_view suffix) { return file.name.ends_with(suffix); };
  const auto names_it = [&file](std::string_view word) {
    return word.substr(word.rfind('/') + 1) == file.name;
  };
  const std::string& origin = file.inode->origin;
  return algo::any_of(process.arguments, names_it) ||
         (!origin.starts_with("/usr/lib/") && !origin.starts_with("/usr/share/") &&
          algo::any_of(kSuffixes, has_suffix));
}

struct OpenTarget {
  DentryPtr entry{};
  bool is_new = false;
};

OrErrno<OpenTarget> find_or_create(Linux& os, const GuestThread& thread,
                                   const OpenRequest& request) {
  const bool creates = (request.flags & O_CREAT) != 0;
  const bool is_exclusive = creates && (request.flags & O_EXCL) != 0;
  LastLink last = (request.flags & O_NOFOLLOW) != 0 ? LastLink::follow_before_slash  //
                                                    : LastLink::follow;
  if (is_exclusive || (creates && request.path.ends_with('/'))) last = LastLink::keep;
  const auto place =
      locate(os, thread, request.directory, request.path, last, request.restrictions);
  if (!place) return tl::unexpected(place.error());
  if (creates && place->has_trailing_slash && place->is_ordinary()) return tl::unexpected(-EISDIR);
  DentryPtr entry = place->entry;
  if (!entry && !creates) return tl::unexpected(-ENOENT);
  if (entry && is_exclusive) return tl::unexpected(-EEXIST);
  if (entry && creates && entry->inode->is_directory()) return tl::unexpected(-EISDIR);
  if (entry && (request.flags & O_DIRECTORY) != 0 && !entry->inode->is_directory()) {
    return tl::unexpected(-ENOTDIR);
  }
  if (entry && (request.flags & kUnnamedFile) == 0) return OpenTarget{.entry = entry};

  const ::mode_t mode = request.mode & ~thread.process->mask;
  const auto made =
      entry ? os.files().create_unnamed(entry, mode, os.wall_now())
            : os.files().create(place->directory, place->name, S_IFREG | mode, os.wall_now());
  if (!made) return tl::unexpected(made.error());
  (*made)->inode->is_linkable = entry && (request.flags & O_EXCL) == 0;
  return OpenTarget{.entry = *made, .is_new = true};
}

OrErrno<std::shared_ptr<OpenFile>> open_entry(Linux& os, const GuestThread& thread,
                                              const OpenTarget& target, int flags) {
  const DentryPtr& entry = target.entry;
  const Inode& inode = *entry->inode;
  if ((flags & O_PATH) != 0) return std::make_shared<PathFile>(os, entry, lasting_flags(flags));
  if (inode.is_directory()) {
    if ((flags & O_DIRECT) != 0) return tl::unexpected(-EINVAL);
    return std::make_shared<DirectoryFile>(os, entry, lasting_flags(flags));
  }
  if (inode.mount == Mount::special) return open_special(os, thread, entry->path(), flags);
  if (!inode.is_regular()) return tl::unexpected(-ENXIO);
  if (inode.executions > 0 && (access_of(flags) & W_OK) != 0) return tl::unexpected(-ETXTBSY);
  // tmpfs has direct I/O only since Linux 6.6.
  if ((flags & O_DIRECT) != 0 && inode.mount != Mount::disk) return tl::unexpected(-EINVAL);
  if ((flags & O_TRUNC) != 0 && !target.is_new) {
    if (const long error = truncate_file(os, entry, 0)) {
      return tl::unexpected(static_cast<int>(error));
    }
  }
  auto contents = os.files().contents(entry, (access_of(flags) & W_OK) != 0);
  if (!contents) return tl::unexpected(contents.error());
  if ((*contents)->stored() != nullptr && (flags & O_TRUNC) == 0)
    os.files().storage().note_opened(*(*contents)->stored());
  if ((*contents)->is_of_host() && is_script(*entry, *thread.process))
    os.listener().on_code_file(entry->path(), (*contents)->host_file());
  auto file = std::make_shared<RegularFile>(os, entry, std::move(*contents), lasting_flags(flags));
  if ((flags & O_TRUNC) != 0 && !target.is_new) notify_file(*entry, IN_MODIFY);
  return file;
}

}  // namespace

::mode_t without_privileges(::mode_t mode) {
  // Without the group's execute bit, the set-group-ID bit grants nothing (inode(7)).
  return mode & ~::mode_t{(mode & S_IXGRP) != 0 ? ::mode_t{S_ISUID | S_ISGID} : ::mode_t{S_ISUID}};
}

long truncate_file(Linux& os, const DentryPtr& file, std::uint64_t size) {
  const auto contents = os.files().contents(file, true);
  if (!contents) return contents.error();
  drop_privileges(os, file);
  return (*contents)->resize(size, os.wall_now());
}

Outcome open_path(Linux& os, GuestThread& thread, const OpenRequest& request) {
  const int flags = request.flags;
  // A call that has waited for a FIFO does not resolve its path again.
  OpenTarget target{.entry = thread.opened ? thread.opened->dentry : nullptr};
  if (!target.entry) {
    // The descriptor is allocated first, so that EMFILE creates and truncates nothing.
    const auto number = static_cast<::rlim_t>(thread.process->files->free_number());
    if (number >= limit_of(*thread.process, RLIMIT_NOFILE).rlim_cur) return -EMFILE;
    const auto found = find_or_create(os, thread, request);
    if (!found) return found.error();
    target = *found;
    const bool is_checked = !target.is_new && (flags & O_PATH) == 0;
    if (const int error = is_checked ? check_open(*target.entry->inode, flags) : 0) return error;
  }
  Inode& inode = *target.entry->inode;
  if (S_ISFIFO(inode.attributes.mode) && inode.mount != Mount::special && (flags & O_PATH) == 0) {
    const Outcome outcome = open_named_pipe(os, thread, inode.pipe, flags);
    const bool is_open = outcome.kind == Outcome::Kind::result && outcome.value >= 0;
    const auto end =
        is_open ? thread.process->files->find(static_cast<int>(outcome.value)) : thread.opened;
    if (end) end->dentry = target.entry;
    return outcome;
  }
  auto file = open_entry(os, thread, target, flags);
  if (!file) return file.error();
  // /proc/PID/fd/N leads to a file without a name here, which gets none from that path.
  const bool is_reopened = target.entry->parent && target.entry->parent->name == "fd";
  if (!(*file)->dentry && !is_reopened) (*file)->dentry = target.entry;
  return os.add_descriptor(thread, std::move(*file), (flags & O_CLOEXEC) != 0);
}

// ---- Regular files -------------------------------------------------------------------------

RegularFile::RegularFile(Linux& os, DentryPtr file, std::shared_ptr<Contents> bytes, int open_flags)
    : ContentFile(os, std::move(bytes), open_flags) {
  dentry = std::move(file);
  if (is_writable()) ++dentry->inode->writers;
  notify_opened(*dentry);
}

RegularFile::~RegularFile() {
  if (is_writable()) --dentry->inode->writers;
  notify_closed(*dentry, is_writable());
}

Outcome RegularFile::read_at(GuestThread& thread, const Buffers& to, std::int64_t offset,
                             int options) {
  Inode& inode = *dentry->inode;
  // The host's file may have been copied to the node's disk since it was opened.
  if (inode.contents && inode.contents.get() != &contents()) set_contents(inode.contents);
  if ((flags() & O_NOATIME) == 0) inode.mark_read(os_.wall_now());
  const Outcome outcome = ContentFile::read_at(thread, to, offset, options);
  if (outcome.value > 0) notify_file(*dentry, IN_ACCESS);
  return outcome;
}

Outcome RegularFile::write_at(GuestThread& thread, const Buffers& from, std::int64_t offset,
                              int options) {
  if (dentry->inode->is_reported) {
    std::string data;
    if (!copy_in(thread, from, data)) return -EFAULT;
    reporting_.last_write_bytes = data.size();
    std::string& line = reporting_.partial_line;
    for (const char c : data) {
      c == '\n' ? os_.listener().on_reported(std::exchange(line, {})) : line.push_back(c);
    }
    // The newline may never come.
    if (line.ends_with('}') && nlohmann::json::accept(line)) {
      os_.listener().on_reported(std::exchange(line, {}));
    }
    return static_cast<long>(data.size());
  }
  drop_privileges(os_, dentry);
  const Outcome outcome = ContentFile::write_at(thread, from, offset, options);
  if (outcome.value > 0) notify_file(*dentry, IN_MODIFY);
  return outcome;
}

// ---- Directories ---------------------------------------------------------------------------

DirectoryFile::DirectoryFile(Linux& os, DentryPtr directory, int open_flags) : OpenFile(os) {
  dentry = std::move(directory);
  set_flags(open_flags);
  notify_opened(*dentry);
}

DirectoryFile::~DirectoryFile() {
  notify_closed(*dentry, false);
}

long DirectoryFile::seek(std::int64_t offset, int whence) {
  if (whence != SEEK_SET && whence != SEEK_CUR && whence != SEEK_END) return -EINVAL;
  if (whence == SEEK_CUR && offset == 0) return position_;
  const std::int64_t base = whence == SEEK_SET   ? 0
                            : whence == SEEK_CUR ? position_
                                                 : kEndOfDirectory;
  if (offset > kEndOfDirectory - base || base + offset < 0) return -EINVAL;
  listing_.clear();
  position_ = base + offset;
  return position_;
}

Outcome DirectoryFile::sync(GuestThread& thread, bool /*data_only*/) {
  const Inode& inode = *dentry->inode;
  if (inode.mount == Mount::disk)
    return os_.files().storage().sync_directory(os_, thread, inode.id);
  return inode.mount == Mount::special ? -EINVAL : 0;
}

void DirectoryFile::take_listing(const GuestThread& thread) {
  const Inode& inode = *dentry->inode;
  const InodeId parent = (dentry->parent ? dentry->parent : dentry)->inode->id;
  listing_ = {{0, {.name = ".", .id = inode.id, .type = DT_DIR}},
              {1, {.name = "..", .id = parent, .type = DT_DIR}}};
  if (inode.mount == Mount::special) {
    for (DirectoryEntry& each : list_special(os_, thread, dentry->path())) {
      if (inode.entries.contains(each.name)) continue;
      listing_.push_back({static_cast<std::int64_t>(listing_.size()), std::move(each)});
    }
  }
  for (DirectoryEntry& each : os_.files().list(inode)) {
    listing_.push_back({os_.files().position_of(each.name), std::move(each)});
  }
  algo::stable_sort(listing_,
                    [](const Listed& a, const Listed& b) { return a.position < b.position; });
}

long DirectoryFile::read_entries(const GuestThread& thread, std::uint64_t address, std::size_t size,
                                 bool is_old_layout) {
  if (dentry->is_removed) return -ENOENT;
  if (listing_.empty()) take_listing(thread);
  Inode& inode = *dentry->inode;
  std::string records;
  std::int64_t position = position_;
  auto at = std::partition_point(listing_.begin(), listing_.end(),
                                 [&](const Listed& each) { return each.position < position; });
  for (; at != listing_.end(); ++at) {
    const std::int64_t next = at + 1 == listing_.end() ? kEndOfDirectory : (at + 1)->position;
    const auto own = inode.entries.find(at->about.name);
    const bool is_listed_elsewhere =
        at->position < 2 || inode.mount == Mount::special || !inode.origin.empty();
    if (own == inode.entries.end() ? is_listed_elsewhere : own->second != nullptr) {
      const std::string record = directory_record(at->about, next, is_old_layout);
      if (records.size() + record.size() > size) break;
      records += record;
    }
    position = next;
  }
  if (records.empty() && at != listing_.end()) return -EINVAL;
  if (!thread.memory().write(address, records.data(), records.size())) return -EFAULT;
  position_ = position;
  notify_file(*dentry, IN_ACCESS);
  if ((flags() & O_NOATIME) == 0) inode.mark_read(os_.wall_now());
  return static_cast<long>(records.size());
}

}  // namespace rejoin::sim::real
