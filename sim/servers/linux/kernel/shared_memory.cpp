#include "sim/servers/linux/kernel/shared_memory.hpp"

#include <sys/ipc.h>
#include <sys/shm.h>

#include <cerrno>

#include "sim/servers/linux/kernel/ipc_permissions.hpp"
#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/syscalls/table.hpp"

namespace rejoin::sim::real {

namespace {

constexpr std::size_t kSegmentsMax = 4096;  // SHMMNI

}  // namespace

SharedMemory::~SharedMemory() {
  for (const auto& [id, segment] : all_) ::shmdt(segment.here);
}

std::uint64_t SharedMemory::users(const Segment& segment) {
  ::shmid_ds about{};
  return ::shmctl(segment.real, IPC_STAT, &about) == 0 ? about.shm_nattch - 1 : 0;
}

int SharedMemory::find(::key_t key, std::uint64_t size, int flags, int process, Nanoseconds now) {
  for (auto at = all_.begin(); at != all_.end();) (void)segment((at++)->first);
  for (const auto& [id, each] : all_) {
    if (key == IPC_PRIVATE || each.status.shm_perm.__key != key) continue;
    const int error = check_existing(each.status.shm_perm, flags, size <= each.status.shm_segsz);
    return error != 0 ? error : id;
  }
  if (key != IPC_PRIVATE && (flags & IPC_CREAT) == 0) return -ENOENT;
  if (size == 0) return -EINVAL;
  if (all_.size() >= kSegmentsMax) return -ENOSPC;
  if ((flags & SHM_HUGETLB) != 0) return -ENOMEM;  // the machine has reserved no huge pages
  const int real = ::shmget(IPC_PRIVATE, size, IPC_CREAT | SHM_NORESERVE | 0700);
  if (real < 0) return -errno;
  void* const here = ::shmat(real, nullptr, 0);
  // A removed segment can still be attached by its id while it has a user (shmctl(2)).
  ::shmctl(real, IPC_RMID, nullptr);
  if (here == reinterpret_cast<void*>(-1)) return -ENOMEM;
  Segment& made = all_[++last_] = {.real = real, .here = here};
  made.status.shm_perm = new_permissions(key, flags);
  made.status.shm_segsz = size;
  made.status.shm_cpid = process;
  made.status.shm_ctime = now / kSecond;
  return last_;
}

SharedMemory::Segment* SharedMemory::segment(int id) {
  const auto found = all_.find(id);
  if (found == all_.end()) return nullptr;
  Segment& out = found->second;
  if ((out.status.shm_perm.mode & SHM_DEST) == 0 || users(out) != 0) return &out;
  ::shmdt(out.here);
  all_.erase(found);
  return nullptr;
}

namespace shared_memory_calls {
namespace {

Outcome sys_shmget(Linux& os, GuestThread& thread, ::key_t key, std::uint64_t size, int flags) {
  // As with the default vm.overcommit_memory.
  if (size > os.options().memory_bytes && (flags & (IPC_CREAT | SHM_NORESERVE)) == IPC_CREAT) {
    return -ENOMEM;
  }
  return os.shared_memory().find(key, size, flags, thread.process->id, os.wall_now());
}

Outcome sys_shmat(Linux& os, GuestThread& thread, int id, GuestAddress /*address*/, int flags) {
  SharedMemory::Segment* const segment = os.shared_memory().segment(id);
  if (segment == nullptr) return -EINVAL;
  const int access =
      ((flags & SHM_RDONLY) != 0 ? 0400 : 0600) | ((flags & SHM_EXEC) != 0 ? 0100 : 0);
  if (!permits(segment->status.shm_perm, access)) return -EACCES;
  segment->status.shm_atime = os.wall_now() / kSecond;
  segment->status.shm_lpid = thread.process->id;
  auto args = thread.call.args;
  args[0] = static_cast<std::uint64_t>(segment->real);
  thread.process->guest->change_arguments(thread.real, args);
  return Outcome::native();
}

Outcome sys_shmctl(Linux& os, GuestThread& thread, int id, int command, Out<::shmid_ds> buffer) {
  SharedMemory::Segment* const segment = os.shared_memory().segment(id);
  if (command == IPC_INFO || command == SHM_INFO) return -EINVAL;
  if (segment == nullptr) return -EINVAL;
  ::shmid_ds& status = segment->status;
  switch (command) {
    case IPC_RMID:
      status.shm_perm.mode |= SHM_DEST;
      status.shm_perm.__key = IPC_PRIVATE;
      (void)os.shared_memory().segment(id);
      return 0;
    case IPC_STAT:
      if (!permits(status.shm_perm, 0400)) return -EACCES;
      status.shm_nattch = SharedMemory::users(*segment);
      return buffer.put(status);
    case IPC_SET: {
      ::shmid_ds wanted{};
      if (!thread.memory().read(buffer.address, &wanted, sizeof wanted)) return -EFAULT;
      change_permissions(status.shm_perm, wanted.shm_perm);
      status.shm_ctime = os.wall_now() / kSecond;
      return 0;
    }
    case SHM_LOCK:
      status.shm_perm.mode |= SHM_LOCKED;
      return 0;
    case SHM_UNLOCK:
      status.shm_perm.mode &= ~unsigned{SHM_LOCKED};
      return 0;
    default:
      return -EINVAL;
  }
}

constexpr Syscall kRows[] = {
    full<sys_shmget>("shmget", "SHM_HUGETLB fails with ENOMEM: there are no huge pages."),
    full<sys_shmat>("shmat").traced(),
    on_host("shmdt", "It does not update shm_dtime and shm_lpid."),
    partial<sys_shmctl>("shmctl", "The commands that list segments fail with EINVAL."),
};
const bool registered = add_syscalls(kRows);

}  // namespace
}  // namespace shared_memory_calls

}  // namespace rejoin::sim::real
