// The system calls that create, name, connect and configure sockets (net/socket.c).
#include <linux/netlink.h>
#include <netinet/in.h>

#include <array>

#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/network/netlink.hpp"
#include "sim/servers/linux/network/tcp/tcp.hpp"
#include "sim/servers/linux/network/udp.hpp"
#include "sim/servers/linux/network/unix_socket.hpp"
#include "sim/servers/linux/syscalls/socket_arguments.hpp"
#include "sim/servers/linux/syscalls/table.hpp"

namespace rejoin::sim::real::socket_calls {

namespace {

constexpr int kSocketFlags = SOCK_NONBLOCK | SOCK_CLOEXEC;
constexpr int kOptionBytesMax = 4096;  // no option is longer

using NewSocket = tl::expected<std::shared_ptr<Socket>, int>;

NewSocket make_inet_socket(Linux& os, int family, int type, int protocol) {
  constexpr int kProtocolEnd = 263;  // IPPROTO_MAX
  if (protocol < 0 || protocol >= kProtocolEnd) return tl::unexpected(-EINVAL);
  switch (type) {
    case SOCK_STREAM:
      if (protocol != 0 && protocol != IPPROTO_TCP) return tl::unexpected(-EPROTONOSUPPORT);
      return os.network().tcp().make_socket(family);
    case SOCK_DGRAM:
      if (protocol == 0 || protocol == IPPROTO_UDP) {
        return std::make_shared<UdpSocket>(os, family);
      }
      // No group is in net.ipv4.ping_group_range.
      if (protocol == (family == AF_INET ? int{IPPROTO_ICMP} : int{IPPROTO_ICMPV6})) {
        return tl::unexpected(-EACCES);
      }
      return tl::unexpected(-EPROTONOSUPPORT);
    case SOCK_RAW:
      return tl::unexpected(protocol == 0 ? -EPROTONOSUPPORT : -EPERM);
    default:
      return tl::unexpected(-ESOCKTNOSUPPORT);
  }
}

NewSocket make_socket(Linux& os, int family, int type_and_flags, int protocol) {
  const int type = type_and_flags & ~kSocketFlags;
  if (type < 0 || type > SOCK_PACKET) return tl::unexpected(-EINVAL);
  switch (family) {
    case AF_INET:
    case AF_INET6:
      return make_inet_socket(os, family, type, protocol);
    case AF_UNIX:
      if (protocol != 0 && protocol != PF_UNIX) return tl::unexpected(-EPROTONOSUPPORT);
      if (type != SOCK_STREAM && type != SOCK_DGRAM && type != SOCK_SEQPACKET && type != SOCK_RAW) {
        return tl::unexpected(-ESOCKTNOSUPPORT);
      }
      return std::make_shared<UnixSocket>(os, type == SOCK_RAW ? SOCK_DGRAM : type);
    case AF_NETLINK:
      if (type != SOCK_RAW && type != SOCK_DGRAM) return tl::unexpected(-ESOCKTNOSUPPORT);
      if (protocol != NETLINK_ROUTE) return tl::unexpected(-EPROTONOSUPPORT);
      return make_route_socket(os, type);
    case AF_PACKET:
      return tl::unexpected(-EPERM);
    default:
      return tl::unexpected(-EAFNOSUPPORT);
  }
}

long install(Linux& os, GuestThread& thread, std::shared_ptr<Socket> socket, int flags) {
  socket->set_flags(O_RDWR | (flags & SOCK_NONBLOCK));
  return os.add_descriptor(thread, std::move(socket), (flags & SOCK_CLOEXEC) != 0);
}

bool is_below_limit(const GuestThread& thread, int descriptor) {
  return static_cast<::rlim_t>(descriptor) < limit_of(*thread.process, RLIMIT_NOFILE).rlim_cur;
}

Outcome sys_socket(Linux& os, GuestThread& thread, int family, int type, int protocol) {
  const NewSocket socket = make_socket(os, family, type, protocol);
  return socket ? install(os, thread, *socket, type) : socket.error();
}

Outcome sys_socketpair(Linux& os, GuestThread& thread, int family, int type, int protocol,
                       Out<std::array<int, 2>> out) {
  const Descriptors& files = *thread.process->files;
  const std::array<int, 2> numbers{files.free_number(), files.free_number(files.free_number() + 1)};
  if (!is_below_limit(thread, numbers[1])) return -EMFILE;
  if (const long error = out.put(numbers)) return error;
  const NewSocket first = make_socket(os, family, type, protocol);
  if (!first) return first.error();
  if (family != AF_UNIX) return -EOPNOTSUPP;
  const auto second = std::make_shared<UnixSocket>(os, (*first)->type());
  second->pair_with(dynamic_cast<UnixSocket&>(**first), thread);
  (void)install(os, thread, *first, type);
  (void)install(os, thread, second, type);
  return 0;
}

Outcome sys_bind(Linux& /*os*/, GuestThread& thread, const SocketFd& socket, GuestAddress address,
                 int length) {
  SocketAddress name;
  if (const long error = read_socket_address(thread, address, length, name)) return error;
  return socket->bind(thread, name);
}

Outcome sys_connect(Linux& /*os*/, GuestThread& thread, const SocketFd& socket,
                    GuestAddress address, int length) {
  SocketAddress name;
  if (const long error = read_socket_address(thread, address, length, name)) return error;
  return family_of(name) < 0 ? Outcome(-EINVAL) : socket->connect(thread, name);
}

Outcome sys_listen(Linux& /*os*/, GuestThread& thread, const SocketFd& socket, int backlog) {
  return socket->listen(thread, backlog < 0 ? kBacklogMax : std::min(backlog, kBacklogMax));
}

Outcome sys_accept4(Linux& os, GuestThread& thread, const SocketFd& socket, GuestAddress address,
                    GuestAddress length, Flags<kSocketFlags> flags) {
  // Checked first, so that the connection stays in the queue.
  if (!is_below_limit(thread, thread.process->files->free_number())) return -EMFILE;
  std::shared_ptr<Socket> accepted;
  const Outcome outcome = socket->accept(thread, accepted);
  if (!accepted) return outcome;
  if (address != 0) {
    const SocketAddress peer = accepted->peer_name(true);
    if (const long error = write_socket_address(thread, peer, address, length)) return error;
  }
  return install(os, thread, std::move(accepted), flags.value);
}

Outcome sys_accept(Linux& os, GuestThread& thread, const SocketFd& socket, GuestAddress address,
                   GuestAddress length) {
  return sys_accept4(os, thread, socket, address, length, {});
}

Outcome sys_shutdown(Linux& /*os*/, GuestThread& /*thread*/, const SocketFd& socket, int how) {
  return how < SHUT_RD || how > SHUT_RDWR ? -EINVAL : socket->shutdown(how);
}

Outcome sys_getsockname(Linux& /*os*/, GuestThread& thread, const SocketFd& socket,
                        GuestAddress address, GuestAddress length) {
  return write_socket_address(thread, socket->local_name(), address, length);
}

Outcome sys_getpeername(Linux& /*os*/, GuestThread& thread, const SocketFd& socket,
                        GuestAddress address, GuestAddress length) {
  const SocketAddress peer = socket->peer_name(false);
  return peer.empty() ? -ENOTCONN : write_socket_address(thread, peer, address, length);
}

Outcome sys_setsockopt(Linux& /*os*/, GuestThread& thread, const SocketFd& socket, int level,
                       int name, GuestAddress address, int length) {
  if (length < 0) return -EINVAL;
  std::string value(static_cast<std::size_t>(std::min(length, kOptionBytesMax)), '\0');
  if (!thread.memory().read(address, value.data(), value.size())) return -EFAULT;
  return socket->set_option(level, name, value);
}

Outcome sys_getsockopt(Linux& /*os*/, GuestThread& thread, const SocketFd& socket, int level,
                       int name, GuestAddress address, In<int> length) {
  if (*length < 0) return -EINVAL;
  const auto room = static_cast<std::size_t>(std::min(*length, kOptionBytesMax));
  std::string value(room, '\0');
  if (const long error = socket->get_option(level, name, value)) return error;
  const std::size_t size = std::min(value.size(), room);
  const bool is_written = thread.memory().write(address, value.data(), size) &&
                          thread.memory().put(thread.arg(4), static_cast<int>(size));
  return is_written ? 0 : -EFAULT;
}

constexpr Syscall kRows[] = {
    partial<sys_socket>("socket",
                        "TCP and UDP over IPv4 and IPv6, Unix sockets, and "
                        "NETLINK_ROUTE. Other families and protocols, such as SCTP, fail as in a "
                        "kernel without them. Raw, packet and ping sockets are not permitted."),
    full<sys_socketpair>("socketpair"),
    full<sys_bind>("bind", "Ports below 1024 need no privilege, as in a Docker container."),
    full<sys_connect>("connect",
                      "Only the cluster's nodes are reachable. A UDP socket can connect to any "
                      "address, but sending outside the cluster fails with ENETUNREACH."),
    full<sys_listen>("listen"),
    full<sys_accept>("accept"),
    full<sys_accept4>("accept4"),
    full<sys_shutdown>("shutdown"),
    full<sys_getsockname>("getsockname"),
    full<sys_getpeername>("getpeername"),
    partial<sys_setsockopt>(
        "setsockopt",
        "Socket filters, SO_ZEROCOPY, SO_TIMESTAMPING, SO_PEEK_OFF, IP options, IPv6 extension "
        "headers, multicast source filters, UDP offloads and SOL_NETLINK fail with ENOPROTOOPT. "
        "SO_PRIORITY, SO_INCOMING_CPU, SO_BUSY_POLL, SO_DONTROUTE, SO_NO_CHECK, and on TCP sockets "
        "SO_TIMESTAMP and SO_TIMESTAMPNS, are stored and have no effect. TCP Fast Open always "
        "falls "
        "back to the usual handshake, as with Linux's default settings."),
    partial<sys_getsockopt>("getsockopt", "The same options as setsockopt."),
};
const bool registered = add_syscalls(kRows);

}  // namespace

}  // namespace rejoin::sim::real::socket_calls
