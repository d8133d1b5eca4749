#include "sim/servers/linux/network/unix_names.hpp"

#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <array>
#include <cstdio>

#include "sim/servers/linux/filesystem/path_resolution.hpp"
#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/network/unix_socket.hpp"

namespace rejoin::sim::real {

namespace {

constexpr std::size_t kUnixPathOffset = offsetof(::sockaddr_un, sun_path);

bool is_unix_address(std::string_view address) {
  return family_of(address) == AF_UNIX && address.size() > kUnixPathOffset &&
         address.size() <= sizeof(::sockaddr_un);
}

// Empty for an abstract name.
std::string unix_path_of(std::string_view address) {
  address.remove_prefix(kUnixPathOffset);
  return std::string(address.substr(0, address.find('\0')));
}

SocketAddress unix_address_of(std::string_view name) {
  return raw_bytes(::sa_family_t{AF_UNIX}).append(name);
}

using SocketFile = tl::expected<std::shared_ptr<Inode>, int>;

SocketFile create_socket_file(Linux& os, GuestThread& thread, const std::string& path) {
  const auto entry = create_node(os, thread, AT_FDCWD, path, S_IFSOCK | 0777);
  if (!entry) return tl::unexpected(entry.error() == -EEXIST ? -EADDRINUSE : entry.error());
  return (*entry)->inode;
}

SocketFile find_socket_file(Linux& os, GuestThread& thread, const std::string& path) {
  const auto entry = resolve(os, thread, AT_FDCWD, path);
  if (!entry) return tl::unexpected(entry.error());
  if (!(*entry)->inode->permits(W_OK)) return tl::unexpected(-EACCES);
  return (*entry)->inode;
}

}  // namespace

void UnixNames::add(UnixSocket& socket) {
  sockets_[socket.inode()] = &socket;
}

void UnixNames::remove(const UnixSocket& socket) {
  sockets_.erase(socket.inode());
  bound_.erase(socket.inode());
}

// Each type of socket has its own abstract namespace.
UnixSocket* UnixNames::find_abstract(std::string_view address, int type) const {
  for (const auto& [inode, each] : bound_) {
    if (each->type() == type && each->name_.address == address) return each;
  }
  return nullptr;
}

void UnixNames::autobind(Linux& os, UnixSocket& socket) {
  while (socket.name_.address.empty()) {
    std::array<char, 7> name{};
    (void)std::snprintf(&name[1], 6, "%05x", static_cast<unsigned>(os.random() & 0xf'ffffU));
    const SocketAddress address = unix_address_of({name.data(), 6});
    if (find_abstract(address, socket.type()) != nullptr) continue;
    socket.name_.address = address;
    bound_[socket.inode()] = &socket;
  }
}

long UnixNames::bind(Linux& os, GuestThread& thread, UnixSocket& socket, std::string_view address) {
  if (address == unix_address_of({})) {
    autobind(os, socket);
    return 0;
  }
  if (!is_unix_address(address) || !socket.name_.address.empty()) return -EINVAL;
  if (const std::string path = unix_path_of(address); !path.empty()) {
    const SocketFile file = create_socket_file(os, thread, path);
    if (!file) return file.error();
    socket.name_ = {.address = unix_address_of(path) + '\0', .file = *file};
  } else if (find_abstract(address, socket.type()) == nullptr) {
    socket.name_.address = address;
  } else {
    return -EADDRINUSE;
  }
  bound_[socket.inode()] = &socket;
  return 0;
}

tl::expected<UnixSocket*, int> UnixNames::find(Linux& os, GuestThread& thread,
                                               std::string_view address, int type) const {
  if (!is_unix_address(address)) return tl::unexpected(-EINVAL);
  const std::string path = unix_path_of(address);
  if (path.empty()) {
    if (UnixSocket* const found = find_abstract(address, type)) return found;
    return tl::unexpected(-ECONNREFUSED);
  }
  const SocketFile file = find_socket_file(os, thread, path);
  if (!file) return tl::unexpected(file.error());
  for (const auto& [inode, each] : bound_) {
    if (each->name_.file != *file) continue;
    if (each->type() != type) return tl::unexpected(-EPROTOTYPE);
    return each;
  }
  return tl::unexpected(-ECONNREFUSED);
}

}  // namespace rejoin::sim::real
