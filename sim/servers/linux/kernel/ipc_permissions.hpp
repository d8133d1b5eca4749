// Permissions of System V IPC objects (sysvipc(7)). The guest's user creates all of them, so only
// the owner's bits count.
#pragma once

#include <sys/ipc.h>

#include <cerrno>

#include "sim/servers/linux/tracer/guest.hpp"

namespace rejoin::sim::real {

[[nodiscard]] inline ::ipc_perm new_permissions(::key_t key, int flags) {
  ::ipc_perm out{};
  out.__key = key;
  out.uid = out.cuid = out.gid = out.cgid = kGuestUser;
  out.mode = static_cast<unsigned>(flags) & 0777U;
  return out;
}

// `access` has permission bits, for any class of user.
[[nodiscard]] inline bool permits(const ::ipc_perm& object, int access) {
  const auto bits = static_cast<unsigned>(access);
  return ((bits | bits >> 3U | bits >> 6U) & ~(object.mode >> 6U) & 7U) == 0;
}

// IPC_SET.
inline void change_permissions(::ipc_perm& object, const ::ipc_perm& wanted) {
  object.uid = wanted.uid;
  object.gid = wanted.gid;
  object.mode = (object.mode & ~0777U) | (wanted.mode & 0777U);
}

// The error of shmget or semget for a key that exists, or 0.
[[nodiscard]] inline int check_existing(const ::ipc_perm& object, int flags, bool is_large_enough) {
  if ((flags & IPC_CREAT) != 0 && (flags & IPC_EXCL) != 0) return -EEXIST;
  if (!is_large_enough) return -EINVAL;
  return permits(object, flags & 0777) ? 0 : -EACCES;
}

}  // namespace rejoin::sim::real
