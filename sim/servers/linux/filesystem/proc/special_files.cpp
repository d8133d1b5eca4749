#include "sim/servers/linux/filesystem/proc/special_files.hpp"

#include <dirent.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <optional>
#include <utility>

#include "model/algo.hpp"
#include "model/hash.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "sim/servers/linux/descriptors/pipes.hpp"
#include "sim/servers/linux/descriptors/standard_streams.hpp"
#include "sim/servers/linux/filesystem/path_resolution.hpp"
#include "sim/servers/linux/filesystem/proc/special_tree.hpp"
#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/network/proc_net.hpp"

namespace rejoin::sim::real {

namespace special {

namespace {

// ---- Looking up a path ---------------------------------------------------------------------

constexpr std::string_view kProcessor = "/sys/devices/system/cpu/cpu";

struct Found {
  Subject subject{};
  std::string key{};         // the path as the tables have it
  const Row* row = nullptr;  // null for a directory
};

// Decimal, without a sign or leading zeros. -1 for any other text.
int number_in(std::string_view text) {
  const int out = parse_number<int>(text).value_or(-1);
  return out >= 0 && std::to_string(out) == text ? out : -1;
}

// If `path` starts with `prefix`, removes both it and the rest of that component, and returns the
// latter.
std::optional<std::string_view> take_component(std::string_view& path, std::string_view prefix) {
  if (!path.starts_with(prefix)) return std::nullopt;
  const std::string_view out = path.substr(0, path.find('/', prefix.size())).substr(prefix.size());
  path.remove_prefix(prefix.size() + out.size());
  return out;
}

bool select_task(Subject& subject, int id) {
  Linux& os = *subject.os;
  subject.thread = os.find_thread(id);
  subject.process = subject.thread != nullptr ? subject.thread->process : os.find_process(id);
  return subject.process != nullptr;
}

std::shared_ptr<OpenFile> file_of(const Subject& subject) {
  if (subject.process == nullptr || !subject.process->files) return nullptr;
  return subject.process->files->find(subject.number);
}

// `path` is what follows /proc/PID.
bool match_in_process(Found& found, std::string_view path) {
  Subject& subject = found.subject;
  if (const auto task = take_component(path, "/task/")) {
    const GuestProcess* const process = subject.process;
    if (!select_task(subject, number_in(*task)) || subject.process != process) return false;
    subject.is_task = true;
    if (path.starts_with("/task")) return false;
  }
  found.key = "PID";
  for (const std::string_view directory : {"/fd/", "/fdinfo/", "/net/"}) {
    const auto item = take_component(path, directory);
    if (!item) continue;
    subject.item = *item;
    subject.number = number_in(*item);
    (found.key += directory) += '#';
    const bool exists = directory == "/net/" ? algo::count(proc_net_names(), *item) != 0
                                             : file_of(subject) != nullptr;
    if (!exists) return false;
  }
  found.key += path;
  return true;
}

std::vector<Row> joined(std::span<const Row> rows, std::span<const Row> more) {
  std::vector<Row> out(rows.begin(), rows.end());
  out.insert(out.end(), more.begin(), more.end());
  return out;
}

std::span<const Row> rows_for(const Found& found) {
  const bool is_of_process = found.subject.process != nullptr;
  if (!found.subject.os->options().is_container) {
    return is_of_process ? process_rows() : machine_rows();
  }
  static const std::vector<Row> of_process = joined(process_rows(), container_process_rows());
  static const std::vector<Row> of_machine = joined(machine_rows(), container_machine_rows());
  return is_of_process ? of_process : of_machine;
}

bool is_below(std::string_view path, std::string_view directory) {
  return path.size() > directory.size() && path[directory.size()] == '/' &&
         path.starts_with(directory);
}

// Replaces a name of a Family in the key with `#`.
void match_family(Found& found) {
  for (const Family& family : families()) {
    if (!is_below(found.key, family.directory)) continue;
    std::string_view rest = std::string_view(found.key).substr(family.directory.size());
    const std::vector<std::string> names = family.names(*found.subject.os);
    const auto name = algo::find(names, take_component(rest, "/").value_or(""));
    if (name == names.end()) return;
    found.subject.item = *name;
    found.subject.number = static_cast<int>(name - names.begin());
    found.key = std::string(family.directory) + "/#" + std::string(rest);
    return;
  }
}

std::optional<Found> look_up(Linux& os, const GuestThread& thread, const std::string& path) {
  if (path.find('#') != std::string::npos) return std::nullopt;
  Found found{.subject = {.os = &os, .reader = &thread}, .key = path};
  std::string_view rest = path;
  if (const int id = number_in(take_component(rest, "/proc/").value_or("")); id >= 0) {
    if (!select_task(found.subject, id) || !match_in_process(found, rest)) return std::nullopt;
  } else if (const auto processor = take_component(rest, kProcessor)) {
    found.subject.number = number_in(*processor);
    if (found.subject.number < 0 || found.subject.number >= os.options().processors) {
      return std::nullopt;
    }
    found.key = std::string(kProcessor) + '#' + std::string(rest);
  }
  if (const auto terminal = take_component(rest, "/dev/pts/"); terminal && found.key == path) {
    found.subject.number = number_in(*terminal);
    if (!has_terminal(os, found.subject.number)) return std::nullopt;
    found.key = "/dev/pts/#" + std::string(rest);
  }
  match_family(found);
  for (const Row& row : rows_for(found)) {
    if (row.path == found.key) found.row = &row;
    if (found.row != nullptr || is_below(row.path, found.key)) return found;
  }
  return std::nullopt;
}

std::string text_of(const Found& found) {
  return found.row->text != nullptr ? found.row->text(found.subject)
                                    : std::string(found.row->fixed);
}

// The same for every lookup, and small enough for programs with 32-bit inode numbers.
std::uint64_t inode_of(const std::string& path) {
  return (hash64(path) >> 33U) + 2;
}

FileStatus status_of_found(const Found& found, const std::string& path) {
  const Subject& subject = found.subject;
  const bool is_of_process = subject.process != nullptr;
  const Nanoseconds age =
      is_of_process ? subject.os->now() - subject.process->started : uptime_of(*subject.os);
  const unsigned minor = path.starts_with("/proc")             ? kProcMinor
                         : is_at_or_below(path, kCgroupFolder) ? kCgroupMinor
                         : path.starts_with("/sys")            ? kSysMinor
                                                               : kDevMinor;
  FileStatus out{.mode = S_IFDIR | 0555, .id = inode_of(path), .device = makedev(0, minor)};
  out.modified = out.accessed = out.changed = subject.os->wall_now() - age;
  out.user = out.group = is_of_process ? kGuestUser : 0;
  if (found.row == nullptr) {
    // Programs count their threads by the links of this directory.
    const bool has_threads = subject.process != nullptr && found.key == "PID/task";
    out.links = 2 + (has_threads ? subject.process->threads.size() : 0);
    return out;
  }
  out.mode = found.row->mode;
  if (S_ISCHR(out.mode)) {
    out.special_device = found.row->device;
    if (out.special_device == kFirstSlave) {
      out.special_device = makedev(major(kFirstSlave), static_cast<unsigned>(subject.number));
      out.user = out.group = kGuestUser;
    }
  } else if (found.key == "PID/fd/#") {
    // lsof reads the access mode from the permissions of the link.
    const std::shared_ptr<OpenFile> file = file_of(subject);
    out.mode = S_IFLNK | (file->is_readable() ? 0500U : 0U) | (file->is_writable() ? 0300U : 0U);
    out.size = 64;
  } else if (minor == kSysMinor) {
    out.size = kPageSize;
  }
  return out;
}

// The names that `#` stands for in a directory.
std::vector<std::string> items_of(const Found& directory) {
  const GuestProcess* const process = directory.subject.process;
  if (directory.key == "PID/net") return proc_net_names();
  for (const Family& family : families()) {
    if (family.directory == directory.key) return family.names(*directory.subject.os);
  }
  std::vector<std::string> out;
  if (directory.key == "/dev/pts") {
    for (int n = 0; n < std::ssize(directory.subject.os->terminals()); ++n) {
      if (has_terminal(*directory.subject.os, n)) out.push_back(std::to_string(n));
    }
  } else if (process == nullptr) {
    for (int n = 0; n < directory.subject.os->options().processors; ++n) {
      out.push_back("cpu" + std::to_string(n));
    }
  } else if (directory.key == "PID/task") {
    if (process->threads.empty()) out.push_back(std::to_string(process->id));
    for (const GuestThread* const each : process->threads) out.push_back(std::to_string(each->id));
  } else if (process->files) {
    for (const auto& [number, entry] : process->files->all()) out.push_back(std::to_string(number));
  }
  return out;
}

// ---- Open files ----------------------------------------------------------------------------

// Its text is made anew by each read from the start, so programs can keep the file open.
class TextFile final : public OpenFile {
 public:
  TextFile(Linux& os, std::string path, const FileStatus& status)
      : OpenFile(os), path_(std::move(path)), status_(status) {}

  [[nodiscard]] bool has_readiness() const override { return !is_of_process(); }
  Outcome read(GuestThread& thread, const Buffers& to, int /*flags*/) override {
    return read_at(thread, to, kFilePosition, 0);
  }
  Outcome read_at(GuestThread& thread, const Buffers& to, std::int64_t offset, int flags) override;
  Outcome write(GuestThread& thread, const Buffers& from, int flags) override;
  long seek(std::int64_t offset, int whence) override;
  [[nodiscard]] std::string link_target() const override { return path_; }
  [[nodiscard]] FileStatus status() const override { return status_; }

 private:
  // The mount table can be watched although it lies in the directory of a process.
  [[nodiscard]] bool is_of_process() const {
    return status_.user == kGuestUser && path_.find("/mount") == std::string::npos;
  }

  const std::string path_;
  const FileStatus status_;
  std::optional<std::string> text_;
  std::int64_t position_ = 0;
};

Outcome TextFile::read_at(GuestThread& thread, const Buffers& to, std::int64_t offset, int flags) {
  if ((flags & RWF_NOWAIT) != 0) return -EOPNOTSUPP;
  const auto start = static_cast<std::size_t>(offset == kFilePosition ? position_ : offset);
  if (start == 0 || !text_) {
    const std::optional<Found> found = look_up(os_, thread, path_);
    if (!found) return -ESRCH;
    text_ = text_of(*found);
  }
  const auto part = std::string_view(*text_).substr(std::min(start, text_->size()), size_of(to));
  if (!copy_out(thread, to, part)) return -EFAULT;
  if (offset == kFilePosition) position_ += static_cast<std::int64_t>(part.size());
  return static_cast<long>(part.size());
}

// Only `comm` can be opened for writing. pthread_setname_np(3) names other threads with it.
Outcome TextFile::write(GuestThread& thread, const Buffers& from, int /*flags*/) {
  constexpr std::size_t kNameMax = 15;
  std::string name;
  if (!copy_in(thread, from, name, 0, kNameMax)) return -EFAULT;
  const std::optional<Found> found = look_up(os_, thread, path_);
  if (!found) return -ESRCH;
  const Subject& subject = found->subject;
  if (subject.process != thread.process || subject.thread == nullptr) return -EINVAL;
  subject.thread->name = name.substr(0, name.find('\0'));
  if (subject.thread->id == subject.process->id) subject.process->name = subject.thread->name;
  return static_cast<long>(size_of(from));
}

long TextFile::seek(std::int64_t offset, int whence) {
  const std::int64_t base = whence == SEEK_CUR ? position_ : 0;
  if (whence > SEEK_CUR || offset < -base || offset > INT64_MAX - base) return -EINVAL;
  position_ = base + offset;
  return position_;
}

OrErrno<std::shared_ptr<OpenFile>> open_again(const Subject& subject, int flags) {
  std::shared_ptr<OpenFile> file = file_of(subject);
  if (const auto* const end = dynamic_cast<const PipeEnd*>(file.get())) {
    if ((flags & O_ACCMODE) == O_ACCMODE) return tl::unexpected(-EINVAL);
    return end->open_again(flags);
  }
  // The simulator's own pipes have only one open file each.
  if (dynamic_cast<const StandardStream*>(file.get()) != nullptr) return file;
  if (!S_ISCHR(file->status().mode)) return tl::unexpected(-ENXIO);
  return open_special(*subject.os, *subject.reader, file->link_target(), flags);
}

}  // namespace

}  // namespace special

OrErrno<FileStatus> status_of_special(Linux& os, const GuestThread& thread,
                                      const std::string& path) {
  const auto found = special::look_up(os, thread, path);
  if (!found) return tl::unexpected(-ENOENT);
  return special::status_of_found(*found, path);
}

OrErrno<std::string> read_special_link(Linux& os, const GuestThread& thread,
                                       const std::string& path) {
  const auto found = special::look_up(os, thread, path);
  if (!found) return tl::unexpected(-ENOENT);
  if (found->row == nullptr || !S_ISLNK(found->row->mode)) return tl::unexpected(-EINVAL);
  std::string target = special::text_of(*found);
  if (target.empty()) return tl::unexpected(-ENOENT);
  return target;
}

MagicLink magic_link(Linux& os, const GuestThread& thread, const std::string& path) {
  const auto found = special::look_up(os, thread, path);
  if (!found || found->subject.process == nullptr || found->subject.process->threads.empty()) {
    return {};
  }
  if (found->key == "PID/fd/#") return {.file = special::file_of(found->subject)};
  if (found->key == "PID/cwd") return {.entry = found->subject.process->directory};
  if (found->key == "PID/exe") return {.entry = found->subject.process->executable};
  if (found->key == "PID/root") return {.entry = os.files().root()};
  return {};
}

std::vector<DirectoryEntry> list_special(Linux& os, const GuestThread& thread,
                                         const std::string& path) {
  std::vector<DirectoryEntry> out;
  const auto found = special::look_up(os, thread, path);
  if (!found) return out;
  const auto add = [&](const std::string& name, unsigned char type) {
    out.push_back({.name = name, .id = special::inode_of(path + '/' + name), .type = type});
  };
  TreeSet<std::string_view> listed;
  for (const special::Row& row : special::rows_for(*found)) {
    if (!special::is_below(row.path, found->key)) continue;
    const std::string_view rest = row.path.substr(found->key.size() + 1);
    const std::string_view name = rest.substr(0, rest.find('/'));
    if (!listed.insert(name).second || (name == "task" && found->subject.is_task)) continue;
    const auto type = static_cast<unsigned char>(IFTODT(name == rest ? row.mode : S_IFDIR));
    if (name.ends_with('#')) {
      for (const std::string& each : special::items_of(*found)) add(each, type);
    } else {
      add(std::string(name), type);
    }
  }
  if (path != "/proc") return out;
  for (const auto& [id, process] : os.processes()) {
    add(std::to_string(id), DT_DIR);
  }
  return out;
}

OrErrno<std::shared_ptr<OpenFile>> open_special(Linux& os, const GuestThread& thread,
                                                const std::string& path, int flags) {
  const auto found = special::look_up(os, thread, path);
  if (!found || found->row == nullptr) return tl::unexpected(found ? -EISDIR : -ENOENT);
  if (found->key == "PID/fd/#") return special::open_again(found->subject, flags);
  if ((flags & O_DIRECT) != 0) return tl::unexpected(-EINVAL);
  const FileStatus status = special::status_of_found(*found, path);
  std::shared_ptr<OpenFile> file;
  if (status.special_device >= special::kOwnTerminal) {
    auto terminal = special::open_terminal(found->subject, status, flags);
    if (!terminal) return terminal;
    file = std::move(*terminal);
  } else if (S_ISCHR(status.mode)) {
    file = special::open_memory_device(os, status);
  } else {
    if ((flags & O_ACCMODE) != O_RDONLY && found->key != "PID/comm") return tl::unexpected(-EACCES);
    file = std::make_shared<special::TextFile>(os, path, status);
  }
  file->set_flags(flags & (O_ACCMODE | O_APPEND | O_NONBLOCK | O_SYNC));
  return file;
}

void open_standard_files(Linux& os, Descriptors& files, const StandardFiles& instead) {
  const auto empty_input = [&os] {
    const FileStatus status{.mode = S_IFCHR | 0666,
                            .id = special::inode_of("/dev/null"),
                            .device = makedev(0, kDevMinor),
                            .user = 0,
                            .group = 0,
                            .special_device = special::kNull};
    return special::open_memory_device(os, status);
  };
  files.put(0, {instead.input ? instead.input : empty_input(), false});
  files.put(1, {instead.output ? instead.output : std::make_shared<Lines>(os), false});
  files.put(2, {instead.errors ? instead.errors : std::make_shared<Lines>(os), false});
}

}  // namespace rejoin::sim::real
