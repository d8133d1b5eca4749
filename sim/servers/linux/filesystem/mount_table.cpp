#include "sim/servers/linux/filesystem/mount_table.hpp"

#include <sys/sysmacros.h>

#include <array>
#include <utility>

#include "model/algo.hpp"

namespace rejoin::sim::real {

namespace mount_table {
namespace {

// A SCSI disk has numbers for 15 partitions. Further ones get those of BLOCK_EXT_MAJOR.
constexpr unsigned kDiskMajor = 8, kExtendedMajor = 259, kPartitionsOfDisk = 15;

// Null directories, as that of the root, match nothing.
auto find(const std::vector<DiskMount>& mounts, const Dentry* directory, std::string_view name) {
  return algo::find_if(mounts, [&](const DiskMount& each) {
    return each.directory && each.directory.get() == directory && each.name == name;
  });
}

}  // namespace
}  // namespace mount_table

std::string DiskMount::path() const {
  return directory ? join_path(directory->path(), name) : "/";
}

Partition MountTable::add(DiskMount mount) {
  const auto index = static_cast<Partition>(
      mount_table::find(mounts_, mount.directory.get(), mount.name) - mounts_.cbegin());
  (index == mounts_.size() ? mounts_.emplace_back() : mounts_[index]) = std::move(mount);
  return index;
}

Partition MountTable::partition_at(const Dentry& directory, std::string_view name) const {
  const auto found = mount_table::find(mounts_, &directory, name);
  return found == mounts_.end() ? directory.inode->partition
                                : static_cast<Partition>(found - mounts_.begin());
}

const DiskMount* MountTable::mounted_at(const Dentry& entry) const {
  const auto found = mount_table::find(mounts_, entry.parent.get(), entry.name);
  return found == mounts_.end() || entry.is_removed ? nullptr : &*found;
}

bool MountTable::is_read_only(const Inode& inode) const {
  return mounts_[inode.partition].kind == DiskMount::Kind::read_only;
}

bool MountTable::are_apart(const Inode& one, const Inode& other) const {
  const auto boundary = [this](const Inode& inode) {
    return mounts_[inode.partition].kind == DiskMount::Kind::implicit ? 0 : inode.partition;
  };
  return one.mount != other.mount || boundary(one) != boundary(other);
}

::dev_t device_of_partition(Partition partition) {
  using mount_table::kPartitionsOfDisk;
  return partition < kPartitionsOfDisk
             ? makedev(mount_table::kDiskMajor, partition + 1)
             : makedev(mount_table::kExtendedMajor, partition - kPartitionsOfDisk);
}

std::string name_of_partition(Partition partition) {
  return "sda" + std::to_string(partition + 1);
}

unsigned mount_id_of(::dev_t device) {
  constexpr unsigned kUnlistedId = 14;
  constexpr unsigned kRootId = 21;
  constexpr std::array kMinors = {kProcMinor, kSysMinor, kDevMinor, kSharedMemoryMinor,
                                  kCgroupMinor};
  if (major(device) == 0) {
    const auto index = static_cast<unsigned>(algo::find(kMinors, minor(device)) - kMinors.begin());
    return index == kMinors.size() ? kUnlistedId : kRootId + 1 + index;
  }
  const Partition partition = major(device) == mount_table::kDiskMajor
                                  ? minor(device) - 1
                                  : minor(device) + mount_table::kPartitionsOfDisk;
  return kRootId + (partition == 0 ? 0 : partition + unsigned{kMinors.size()});
}

}  // namespace rejoin::sim::real
