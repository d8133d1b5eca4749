// The names of a machine's Unix sockets: files, and the abstract namespace (unix(7)).
#pragma once

#include <cstdint>
#include <memory>
#include <tl/expected.hpp>

#include "model/tree_map.hpp"
#include "sim/servers/linux/kernel/thread.hpp"
#include "sim/servers/linux/network/address.hpp"

namespace rejoin::sim::real {

class Linux;
class UnixSocket;
struct Inode;

struct UnixName {
  SocketAddress address{};  // as getsockname returns it; empty for an unnamed socket
  // A socket is found by its file, so a rename or a link leads to it too.
  std::shared_ptr<Inode> file{};
};

class UnixNames {
 public:
  void add(UnixSocket& socket);
  void remove(const UnixSocket& socket);
  // By inode number.
  [[nodiscard]] const TreeMap<std::uint64_t, UnixSocket*>& sockets() const { return sockets_; }

  // Binds the socket, and creates its file if the address is a path. Returns a negative errno.
  long bind(Linux& os, GuestThread& thread, UnixSocket& socket, std::string_view address);
  // Gives the socket an abstract name of five hexadecimal digits, unless it has a name.
  void autobind(Linux& os, UnixSocket& socket);
  // The socket of this type that is bound to the address.
  [[nodiscard]] tl::expected<UnixSocket*, int> find(Linux& os, GuestThread& thread,
                                                    std::string_view address, int type) const;

 private:
  [[nodiscard]] UnixSocket* find_abstract(std::string_view address, int type) const;

  TreeMap<std::uint64_t, UnixSocket*> sockets_;
  TreeMap<std::uint64_t, UnixSocket*> bound_;  // without accepted sockets, which share a name
};

}  // namespace rejoin::sim::real
