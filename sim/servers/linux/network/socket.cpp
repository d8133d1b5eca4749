#include "sim/servers/linux/network/socket.hpp"

#include <linux/sockios.h>
#include <net/if.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/time.h>

#include <algorithm>
#include <bit>
#include <climits>

#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/network/interfaces.hpp"

namespace rejoin::sim::real {

namespace {

constexpr int kSendBufferMin = 4608;                        // SOCK_MIN_SNDBUF
constexpr int kReceiveBufferMin = 2304;                     // SOCK_MIN_RCVBUF
constexpr int kSendBufferLock = 1, kReceiveBufferLock = 2;  // of SO_BUF_LOCK
constexpr Nanoseconds kSocketTick = 4'000'000;  // timeouts are kept in ticks, with HZ=250

bool SocketOptions::*boolean_socket_option(int name) {
  switch (name) {
    case SO_REUSEADDR:
      return &SocketOptions::reuse_address;
    case SO_REUSEPORT:
      return &SocketOptions::reuse_port;
    case SO_KEEPALIVE:
      return &SocketOptions::keep_alive;
    case SO_OOBINLINE:
      return &SocketOptions::oob_inline;
    case SO_BROADCAST:
      return &SocketOptions::broadcast;
    case SO_DONTROUTE:
      return &SocketOptions::dont_route;
    case SO_NO_CHECK:
      return &SocketOptions::no_checksum;
    case SO_PASSCRED:
      return &SocketOptions::pass_credentials;
    case SO_RXQ_OVFL:
      return &SocketOptions::reports_drops;
    default:
      return nullptr;
  }
}

// The kernel doubles the value to allow for its bookkeeping (socket(7)).
int doubled_buffer_size(int wanted, int minimum) {
  return std::max(2 * (wanted < 0 ? kSocketBufferDefault : std::min(wanted, kSocketBufferDefault)),
                  minimum);
}

long set_socket_timeout(Nanoseconds& timeout, std::string_view value) {
  if (value.size() < sizeof(::timeval)) return -EINVAL;
  const auto time = from_raw_bytes<::timeval>(value);
  if (time.tv_usec < 0 || time.tv_usec >= 1'000'000) return -EDOM;
  if (time.tv_sec < 0) {
    timeout = 0;
  } else if (time.tv_sec >= kNever / kSecond - 1 || (time.tv_sec == 0 && time.tv_usec == 0)) {
    timeout = kNever;
  } else {
    const Nanoseconds ticks = (time.tv_usec * 1'000 + kSocketTick - 1) / kSocketTick;
    timeout = time.tv_sec * kSecond + ticks * kSocketTick;
  }
  return 0;
}

std::string socket_timeout_bytes(Nanoseconds timeout) {
  if (timeout == kNever) timeout = 0;
  return raw_bytes(::timeval{.tv_sec = timeout / kSecond, .tv_usec = timeout % kSecond / 1'000});
}

// Only a privileged process may change a binding that exists (sock_bindtoindex_locked).
long bind_to_device(SocketOptions& options, int index) {
  if (options.device != 0) return -EPERM;
  options.device = index;
  return 0;
}

// As sk_setsockopt in net/core/sock.c.
long set_socket_option(SocketOptions& options, int name, std::string_view value) {
  if (name == SO_BINDTODEVICE) {
    const std::string_view device = value.substr(0, value.find('\0'));
    const int index = interface_index(device);
    return index == 0 && !device.empty() ? -ENODEV : bind_to_device(options, index);
  }
  if (value.size() < sizeof(int)) return -EINVAL;
  const int number = from_raw_bytes<int>(value);
  if (const auto flag = boolean_socket_option(name)) {
    options.*flag = number != 0;
    return 0;
  }
  switch (name) {
    case SO_SNDBUF:
      options.send_buffer = doubled_buffer_size(number, kSendBufferMin);
      options.is_send_buffer_locked = true;
      return 0;
    case SO_RCVBUF:
      options.receive_buffer = doubled_buffer_size(number, kReceiveBufferMin);
      options.is_receive_buffer_locked = true;
      return 0;
    case SO_SNDTIMEO:
    case SO_SNDTIMEO_NEW:
      return set_socket_timeout(options.send_timeout, value);
    case SO_RCVTIMEO:
    case SO_RCVTIMEO_NEW:
      return set_socket_timeout(options.receive_timeout, value);
    case SO_RCVLOWAT:
      options.receive_low_water = number < 0 ? INT_MAX : std::max(number, 1);
      return 0;
    case SO_LINGER:
      if (value.size() < sizeof(::linger)) return -EINVAL;
      options.lingers = number != 0;
      if (options.lingers) options.linger_seconds = from_raw_bytes<::linger>(value).l_linger;
      return 0;
    case SO_TIMESTAMP:
    case SO_TIMESTAMPNS:
      options.timestamp = number != 0 ? name : 0;
      return 0;
    case SO_PRIORITY:
      if (number < 0 || number > 6) return -EPERM;
      options.priority = number;
      return 0;
    case SO_INCOMING_CPU:
      options.incoming_cpu = number;
      return 0;
    case SO_MAX_PACING_RATE:
      options.pacing_rate_max = value.size() >= sizeof(std::uint64_t)
                                    ? from_raw_bytes<std::uint64_t>(value)
                                : number == -1 ? UINT64_MAX
                                               : static_cast<unsigned>(number);
      return 0;
    case SO_BUSY_POLL:
      if (number < 0) return -EINVAL;
      options.busy_poll_us = number;
      return 0;
    case SO_PREFER_BUSY_POLL:
      return number != 0 ? -EPERM : 0;
    case SO_BUSY_POLL_BUDGET:
      return number > 0 ? -EPERM : number < 0 ? -EINVAL : 0;
    case SO_LOCK_FILTER:
      if (options.locks_filter && number == 0) return -EPERM;
      options.locks_filter = number != 0;
      return 0;
    case SO_BUF_LOCK:
      if ((number & ~(kSendBufferLock | kReceiveBufferLock)) != 0) return -EINVAL;
      options.is_send_buffer_locked = (number & kSendBufferLock) != 0;
      options.is_receive_buffer_locked = (number & kReceiveBufferLock) != 0;
      return 0;
    case SO_BINDTOIFINDEX:
      return number < 0 ? -EINVAL : bind_to_device(options, number);
    case SO_DEBUG:
      return number != 0 ? -EACCES : 0;
    case SO_BSDCOMPAT:  // Linux ignores it too
      return 0;
    case SO_SNDBUFFORCE:
    case SO_RCVBUFFORCE:
    case SO_MARK:
      return -EPERM;
    default:
      return -ENOPROTOOPT;
  }
}

}  // namespace

std::optional<int> int_option(std::string_view value) {
  if (value.size() < sizeof(int)) return std::nullopt;
  return from_raw_bytes<int>(value);
}

std::size_t socket_buffer_charge(std::size_t size_bytes) {
  constexpr std::size_t kSkBuff = 256;
  constexpr std::size_t kSharedInfo = 320;
  constexpr std::size_t kSlabMax = 16'384;  // larger packets are kept in pages
  const std::size_t data = (size_bytes + 63) / 64 * 64 + kSharedInfo;
  return kSkBuff + (data <= kSlabMax ? std::bit_ceil(data) : data);
}

long copy_datagram(const GuestThread& thread, std::string_view datagram, IncomingMessage& message) {
  const std::size_t size = std::min(datagram.size(), size_of(message.data));
  if (!copy_out(thread, message.data, datagram.substr(0, size))) return -EFAULT;
  if (size < datagram.size()) message.result_flags |= MSG_TRUNC;
  return static_cast<long>((message.flags & MSG_TRUNC) != 0 ? datagram.size() : size);
}

Socket::Socket(Linux& os, int family, int type, int protocol)
    : OpenFile(os),
      family_(family),
      type_(type),
      protocol_(protocol),
      inode_(os.next_anonymous_inode()) {}

long Socket::set_option(int level, int name, std::string_view value) {
  if (level != SOL_SOCKET) return family_ == AF_UNIX ? -EOPNOTSUPP : -ENOPROTOOPT;
  const long error = set_socket_option(options_, name, value);
  if (error == 0) on_options_changed();
  return error;
}

long Socket::get_option(int level, int name, std::string& value) {
  if (level != SOL_SOCKET) {
    return family_ == AF_UNIX || family_ == AF_INET ? -EOPNOTSUPP : -ENOPROTOOPT;
  }
  const auto bytes = [&value](std::string result) {
    value = std::move(result);
    return 0L;
  };
  const auto number = [&bytes](int result) { return bytes(raw_bytes(result)); };
  if (const auto flag = boolean_socket_option(name)) return number(options_.*flag ? 1 : 0);
  switch (name) {
    case SO_TYPE:
      return number(type_);
    case SO_DOMAIN:
      return number(family_);
    case SO_PROTOCOL:
      return number(protocol_);
    case SO_ERROR:
      return number(take_error());
    case SO_ACCEPTCONN:
      return number(is_listening() ? 1 : 0);
    case SO_SNDBUF:
      return number(options_.send_buffer);
    case SO_RCVBUF:
      return number(options_.receive_buffer);
    case SO_SNDTIMEO:
    case SO_SNDTIMEO_NEW:
      return bytes(socket_timeout_bytes(options_.send_timeout));
    case SO_RCVTIMEO:
    case SO_RCVTIMEO_NEW:
      return bytes(socket_timeout_bytes(options_.receive_timeout));
    case SO_RCVLOWAT:
      return number(options_.receive_low_water);
    case SO_SNDLOWAT:
      return number(1);
    case SO_LINGER:
      return bytes(raw_bytes(
          ::linger{.l_onoff = options_.lingers ? 1 : 0, .l_linger = options_.linger_seconds}));
    case SO_TIMESTAMP:
    case SO_TIMESTAMPNS:
      return number(options_.timestamp == name ? 1 : 0);
    case SO_PRIORITY:
      return number(options_.priority);
    case SO_INCOMING_CPU:
      return number(options_.incoming_cpu);
    case SO_MAX_PACING_RATE:
      if (value.size() >= sizeof(std::uint64_t)) return bytes(raw_bytes(options_.pacing_rate_max));
      return number(static_cast<int>(std::min<std::uint64_t>(options_.pacing_rate_max, UINT_MAX)));
    case SO_BUSY_POLL:
      return number(options_.busy_poll_us);
    case SO_LOCK_FILTER:
      return number(options_.locks_filter ? 1 : 0);
    case SO_BUF_LOCK:
      return number((options_.is_send_buffer_locked ? kSendBufferLock : 0) |
                    (options_.is_receive_buffer_locked ? kReceiveBufferLock : 0));
    case SO_NETNS_COOKIE:  // a machine has one network namespace
      return value.size() != sizeof(std::uint64_t) ? -EINVAL : bytes(raw_bytes(std::uint64_t{1}));
    case SO_BINDTOIFINDEX:
      return number(options_.device);
    case SO_BINDTODEVICE:
      if (options_.device == 0) return bytes({});
      if (value.size() < IFNAMSIZ) return -EINVAL;
      if (interface_name(options_.device).empty()) return -ENODEV;
      return bytes(std::string(interface_name(options_.device)) + '\0');
    case SO_COOKIE:
      return value.size() < sizeof inode_ ? -EINVAL : bytes(raw_bytes(inode_));
    case SO_PEERCRED:  // Unix sockets override it
      return bytes(raw_bytes(::ucred{.pid = 0, .uid = ~0U, .gid = ~0U}));
    case SO_PEERNAME: {
      const SocketAddress peer = peer_name(true);
      if (peer.empty()) return -ENOTCONN;
      return peer.size() < value.size() ? -EINVAL : bytes(peer);
    }
    case SO_DEBUG:
    case SO_BSDCOMPAT:
    case SO_MARK:
    case SO_INCOMING_NAPI_ID:
    case SO_PREFER_BUSY_POLL:
      return number(0);
    default:
      return -ENOPROTOOPT;
  }
}

Outcome Socket::read(GuestThread& thread, const Buffers& to, int flags) {
  if (size_of(to) == 0) return 0;  // unlike recv(2), it leaves a datagram in the queue
  IncomingMessage message{.data = to, .flags = flags};
  return receive(thread, message);
}

Outcome Socket::write(GuestThread& thread, const Buffers& from, int flags) {
  return send(thread, {.data = from, .flags = flags});
}

Outcome Socket::control(GuestThread& thread, unsigned request, std::uint64_t argument) {
  if (request == FIOGETOWN || request == SIOCGPGRP) {
    return thread.memory().put(argument, owner()) ? 0 : -EFAULT;
  }
  if (request == FIOSETOWN || request == SIOCSPGRP) {
    int id = 0;
    if (!thread.memory().read(argument, &id, sizeof id)) return -EFAULT;
    if (id > 0 && os_.find_process(id) == nullptr) return -ESRCH;
    set_owner(id);
    return 0;
  }
  if (request != FIONREAD && request != SIOCOUTQ)
    return control_interface(os_.network(), thread, request, argument);
  if (is_listening()) return -EINVAL;
  const std::size_t count = request == FIONREAD ? waiting_bytes() : unsent_bytes();
  return thread.memory().put(argument, static_cast<int>(count)) ? 0 : -EFAULT;
}

std::string Socket::link_target() const {
  return "socket:[" + std::to_string(inode_) + ']';
}

FileStatus Socket::status() const {
  constexpr std::uint64_t kSockfsDevice = 8;
  return {.mode = S_IFSOCK | 0777, .id = inode_, .device = kSockfsDevice};
}

void Socket::add_timestamp(Nanoseconds wall_time, IncomingMessage& message) const {
  if (options_.timestamp == 0) return;
  const Nanoseconds fraction =
      wall_time % kSecond / (options_.timestamp == SO_TIMESTAMP ? 1'000 : 1);
  message.control.push_back(
      {SOL_SOCKET, options_.timestamp, raw_bytes(wall_time / kSecond) + raw_bytes(fraction)});
}

Outcome Socket::wait_to_receive(GuestThread& thread, int flags) {
  return wait_within(thread, flags, options_.receive_timeout);
}

Outcome Socket::wait_to_send(GuestThread& thread, int flags) {
  return wait_within(thread, flags, options_.send_timeout);
}

Outcome Socket::wait_within(GuestThread& thread, int flags, Nanoseconds timeout) {
  if (is_nonblocking() || (flags & MSG_DONTWAIT) != 0 || timeout == 0 || thread.has_timed_out) {
    return -EAGAIN;
  }
  os_.limit_wait(thread, timeout);
  const Outcome outcome = wait_for(thread, flags);
  // With a timeout, SA_RESTART does not apply (signal(7)).
  return outcome.kind == Outcome::Kind::result && timeout != kNever ? -EINTR : outcome;
}

}  // namespace rejoin::sim::real
