// /proc/PID/mounts, /proc/PID/mountinfo and /proc/diskstats (proc(5)).
#include <sys/sysmacros.h>

#include "sim/servers/linux/descriptors/formatted.hpp"
#include "sim/servers/linux/filesystem/proc/special_tree.hpp"
#include "sim/servers/linux/kernel/linux.hpp"

namespace rejoin::sim::real::special {

namespace mount_files {
namespace {

struct Listed {
  ::dev_t device = 0;
  ::dev_t parent = 0;  // 0: there is none
  std::string path{};
  std::string options{};  // they start with `ro` or `rw`
  std::string type{};
  std::string source{};
};

// As mangle_path in fs/seq_file.c.
std::string escaped(const std::string& path) {
  std::string out;
  for (const char c : path) {
    const bool is_special = c == ' ' || c == '\t' || c == '\n' || c == '\\';
    out += is_special ? formatted("\\%03o", static_cast<unsigned>(c)) : std::string(1, c);
  }
  return out;
}

std::vector<Listed> mounts_of(Linux& os) {
  const ::dev_t root = device_of_partition(0);
  const ::dev_t sys = makedev(0, kSysMinor);
  const ::dev_t dev = makedev(0, kDevMinor);
  const std::string safe = ",nosuid,nodev,noexec,relatime";
  std::vector<Listed> out = {
      {root, 0, "/", "rw,relatime", "ext4", "/dev/" + name_of_partition(0)},
      {makedev(0, kProcMinor), root, "/proc", "rw" + safe, "proc", "proc"},
      {sys, root, "/sys", "ro" + safe, "sysfs", "sysfs"},
      {dev, root, "/dev", "rw,nosuid,relatime", "tmpfs", "tmpfs"},
      {makedev(0, kSharedMemoryMinor), dev, "/dev/shm", "rw,nosuid,nodev,relatime", "tmpfs", "shm"},
  };
  if (os.options().is_container) {
    out.push_back({makedev(0, kCgroupMinor), sys, std::string(kCgroupFolder), "ro" + safe,
                   "cgroup2", "cgroup"});
  }
  const std::vector<DiskMount>& all = os.files().mounts().all();
  for (Partition partition = 1; partition < all.size(); ++partition) {
    const DiskMount& mount = all[partition];
    const DentryPtr top = os.files().child(mount.directory, mount.name);
    if (!top || top->inode->mount != Mount::disk) continue;
    out.push_back({device_of_partition(partition), mount.directory->inode->status().device,
                   escaped(mount.path()),
                   mount.kind == DiskMount::Kind::read_only ? "ro,relatime" : "rw,relatime", "ext4",
                   "/dev/" + name_of_partition(partition)});
  }
  return out;
}

}  // namespace
}  // namespace mount_files

std::string diskstats_text(const Subject& subject) {
  constexpr const char* kCounters = "0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0";
  std::string out = formatted("   8       0 sda %s\n", kCounters);
  for (Partition each = 0; each < subject.os->files().mounts().all().size(); ++each) {
    const ::dev_t device = device_of_partition(each);
    out += formatted("%4u %7u %s %s\n", major(device), minor(device),
                     name_of_partition(each).c_str(), kCounters);
  }
  return out;
}

std::string mounts_text(const Subject& subject) {
  std::string out;
  for (const mount_files::Listed& each : mount_files::mounts_of(*subject.os)) {
    out += each.source + ' ' + each.path + ' ' + each.type + ' ' + each.options + " 0 0\n";
  }
  return out;
}

std::string mountinfo_text(const Subject& subject) {
  std::string out;
  for (const mount_files::Listed& each : mount_files::mounts_of(*subject.os)) {
    out += formatted("%u %u %u:%u / ", mount_id_of(each.device),
                     each.parent == 0 ? 1 : mount_id_of(each.parent), major(each.device),
                     minor(each.device)) +
           each.path + ' ' + each.options + " - " + each.type + ' ' + each.source + ' ' +
           each.options.substr(0, 2) + '\n';
  }
  return out;
}

}  // namespace rejoin::sim::real::special
