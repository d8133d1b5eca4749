#include "sim/servers/linux/filesystem/export.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "sim/os/descriptor.hpp"
#include "sim/os/programs/file_keeper.hpp"
#include "sim/servers/linux/syscalls/arguments.hpp"

namespace rejoin::sim::real {

namespace {

// Holes stay holes.
bool export_contents(Contents& contents, const std::string& path, ::mode_t mode) {
  constexpr std::uint64_t kPartBytes = std::uint64_t{1} << 20U;
  auto file = os::Descriptor::open(path, O_WRONLY | O_CREAT | O_EXCL, mode);
  if (!file || ::ftruncate(file.get(), static_cast<::off_t>(contents.size())) != 0) return false;
  for (ByteRange run = contents.next_data(0); run.from < contents.size();
       run = contents.next_data(run.to)) {
    if (::lseek(file.get(), static_cast<::off_t>(run.from), SEEK_SET) < 0) return false;
    for (std::uint64_t at = run.from; at < run.to; at += kPartBytes) {
      const std::string part = contents.read(at, std::min(kPartBytes, run.to - at));
      if (!file.write_all({reinterpret_cast<const std::uint8_t*>(part.data()), part.size()})) {
        return false;
      }
    }
  }
  return file.close();
}

// The user can always read the copy. Sockets and FIFOs have no contents, and are left out.
bool export_inode(const Inode& inode, const std::string& path) {
  const ::mode_t permissions = inode.attributes.mode & 0777U;
  if (inode.is_directory()) return ::mkdir(path.c_str(), permissions | S_IRWXU) == 0;
  if (inode.is_link()) return ::symlink(inode.attributes.target.c_str(), path.c_str()) == 0;
  if (!inode.is_regular()) return true;
  const ::timespec time = timespec_of(std::max<Nanoseconds>(inode.status().modified, 0));
  const ::timespec times[] = {time, time};
  return export_contents(*inode.contents, path, permissions | S_IRUSR) &&
         ::utimensat(AT_FDCWD, path.c_str(), times, 0) == 0;
}

}  // namespace

void export_files(const FileSystem& files, const std::string& node) {
  FileKeeper* const keeper = FileKeeper::current();
  if (keeper == nullptr) return;
  const auto fail = [keeper](const std::string& path) {
    keeper->report(path + ": " + std::strerror(errno));
  };
  std::string root = keeper->directory() + '/' + node;
  while (::mkdir(root.c_str(), 0777) != 0) {
    if (errno != EEXIST) return fail(root);
    root += "-twin";
  }
  for (const DentryPtr& entry : files.changed()) {
    if (!entry->parent) continue;
    if (!export_inode(*entry->inode, root + entry->path())) return fail(root + entry->path());
  }
}

void export_disk(Hardware& hardware, const FileSystem::Options& options, const std::string& node) {
  if (FileKeeper::current() == nullptr) return;
  Storage storage(hardware);
  FileSystem files(options, storage);
  files.recover([] {});
  storage.peek_contents();
  export_files(files, node);
}

}  // namespace rejoin::sim::real
