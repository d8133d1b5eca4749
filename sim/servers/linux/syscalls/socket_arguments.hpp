// The argument types that the socket calls share.
#pragma once

#include <algorithm>

#include "sim/servers/linux/network/socket.hpp"
#include "sim/servers/linux/syscalls/arguments.hpp"

namespace rejoin::sim::real {

using SocketFd = FdOf<Socket, ENOTSOCK>;

// Returns 0 or a negative errno.
inline long read_socket_address(const GuestThread& thread, GuestAddress address, int length,
                                SocketAddress& out) {
  if (length < 0 || length > static_cast<int>(sizeof(::sockaddr_storage))) return -EINVAL;
  out.resize(static_cast<std::size_t>(length));
  return thread.memory().read(address, out.data(), out.size()) ? 0 : -EFAULT;
}

// Copies as much of the address as fits, and stores its full length. Returns 0 or a negative errno.
inline long write_socket_address(const GuestThread& thread, const SocketAddress& value,
                                 GuestAddress address, GuestAddress length_address) {
  int room = 0;
  if (!thread.memory().read(length_address, &room, sizeof room)) return -EFAULT;
  if (room < 0) return -EINVAL;
  const std::size_t size = std::min(value.size(), static_cast<std::size_t>(room));
  const bool is_written = thread.memory().write(address, value.data(), size) &&
                          thread.memory().put(length_address, static_cast<int>(value.size()));
  return is_written ? 0 : -EFAULT;
}

}  // namespace rejoin::sim::real
