// The system calls that send and receive on sockets (net/socket.c, net/core/scm.c).
#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/syscalls/socket_arguments.hpp"
#include "sim/servers/linux/syscalls/table.hpp"

namespace rejoin::sim::real::socket_message_calls {

namespace {

constexpr std::size_t kControlBytesMax = 20'480;  // net.core.optmem_max
constexpr int kCompatFlag = INT32_MIN;            // MSG_CMSG_COMPAT

GuestAddress address_of(const void* pointer) {
  return reinterpret_cast<GuestAddress>(pointer);
}

bool has_failed(const Outcome& outcome) {
  return outcome.kind != Outcome::Kind::result || outcome.value < 0;
}

tl::expected<Buffers, int> read_header(const GuestThread& thread, GuestAddress address,
                                       ::msghdr& header) {
  if (!thread.memory().read(address, &header, sizeof header)) return tl::unexpected(-EFAULT);
  if (header.msg_name == nullptr) header.msg_namelen = 0;
  if (static_cast<int>(header.msg_namelen) < 0) return tl::unexpected(-EINVAL);
  if (header.msg_iovlen > UIO_MAXIOV) return tl::unexpected(-EMSGSIZE);
  return Buffers::from_vector(thread, address_of(header.msg_iov), header.msg_iovlen);
}

// ---- Sending -------------------------------------------------------------------------------

long read_control(const GuestThread& thread, const ::msghdr& header,
                  std::vector<ControlMessage>& out) {
  if (header.msg_controllen >= kControlBytesMax) return -ENOBUFS;
  std::string bytes(header.msg_controllen, '\0');
  if (!thread.memory().read(address_of(header.msg_control), bytes.data(), bytes.size())) {
    return -EFAULT;
  }
  for (std::size_t at = 0; at + sizeof(::cmsghdr) <= bytes.size();) {
    const std::string_view rest = std::string_view(bytes).substr(at);
    const auto length = from_raw_bytes<std::size_t>(rest);
    if (length < sizeof(::cmsghdr) || length > rest.size()) return -EINVAL;
    out.push_back({.level = from_raw_bytes<int>(rest.substr(offsetof(::cmsghdr, cmsg_level))),
                   .type = from_raw_bytes<int>(rest.substr(offsetof(::cmsghdr, cmsg_type))),
                   .data = std::string(rest.substr(0, length).substr(sizeof(::cmsghdr)))});
    at += CMSG_ALIGN(length);
  }
  return 0;
}

// `is_partial` is set if a stream has taken only a part of the data.
Outcome send_message(GuestThread& thread, Socket& socket, GuestAddress address, int flags,
                     bool& is_partial) {
  ::msghdr header{};
  const auto data = read_header(thread, address, header);
  if (!data) return data.error();
  OutgoingMessage message{.data = *data, .flags = flags};
  if (header.msg_namelen != 0) {
    const auto length = std::min<std::size_t>(header.msg_namelen, sizeof(::sockaddr_storage));
    const long error = read_socket_address(thread, address_of(header.msg_name),
                                           static_cast<int>(length), message.address.emplace());
    if (error != 0) return error;
  }
  if (const long error = read_control(thread, header, message.control)) return error;
  const Outcome outcome = socket.send(thread, message);
  is_partial = outcome.value < static_cast<long>(size_of(*data));
  return outcome;
}

Outcome sys_sendto(Linux& /*os*/, GuestThread& thread, const SocketFd& socket, GuestAddress buffer,
                   std::size_t size, int flags, GuestAddress address, int length) {
  const Buffers data = Buffers::in_guest(buffer, size);
  OutgoingMessage message{.data = data, .flags = flags};
  if (address != 0) {
    const long error = read_socket_address(thread, address, length, message.address.emplace());
    if (error != 0) return error;
  }
  return socket->send(thread, message);
}

Outcome sys_sendmsg(Linux& /*os*/, GuestThread& thread, const SocketFd& socket, GuestAddress header,
                    int flags) {
  if ((flags & kCompatFlag) != 0) return -EINVAL;
  bool is_partial = false;
  return send_message(thread, *socket, header, flags, is_partial);
}

// ---- Receiving -----------------------------------------------------------------------------

// Lays out control messages in a buffer of limited size, as put_cmsg does.
struct ControlBuffer {
  std::size_t capacity = 0;
  std::string bytes{};
  bool is_truncated = false;

  [[nodiscard]] std::size_t room() const { return capacity - bytes.size(); }
  void add(const ControlMessage& message) {
    const std::size_t length = std::min<std::size_t>(CMSG_LEN(message.data.size()), room());
    is_truncated = is_truncated || length < CMSG_LEN(message.data.size());
    if (length < sizeof(::cmsghdr)) return;
    bytes += raw_bytes(length) + raw_bytes(message.level) + raw_bytes(message.type) + message.data;
    bytes.resize(std::min<std::size_t>(CMSG_ALIGN(bytes.size()), capacity));
  }
};

// Files for which the buffer or the descriptor table has no room are closed (unix(7)).
void install_files(Linux& os, GuestThread& thread, const IncomingMessage& message,
                   ControlBuffer& buffer) {
  ControlMessage rights{.level = SOL_SOCKET, .type = SCM_RIGHTS};
  for (const auto& file : message.files) {
    const bool fits = CMSG_LEN(rights.data.size() + sizeof(int)) <= buffer.room();
    const long number =
        fits ? os.add_descriptor(thread, file, (message.flags & MSG_CMSG_CLOEXEC) != 0) : -1;
    if (number < 0) {
      buffer.is_truncated = true;
      break;
    }
    rights.data += raw_bytes(static_cast<int>(number));
  }
  if (!rights.data.empty()) buffer.add(rights);
}

Outcome receive_message(Linux& os, GuestThread& thread, Socket& socket, GuestAddress address,
                        int flags) {
  ::msghdr header{};
  const auto data = read_header(thread, address, header);
  if (!data) return data.error();
  IncomingMessage message{.data = *data, .flags = flags};
  const Outcome outcome = socket.receive(thread, message);
  if (has_failed(outcome)) return outcome;
  ControlBuffer control{.capacity = header.msg_control == nullptr ? 0 : header.msg_controllen};
  for (const ControlMessage& each : message.control) control.add(each);
  install_files(os, thread, message, control);
  const GuestMemory memory = thread.memory();
  if (!memory.write(address_of(header.msg_control), control.bytes.data(), control.bytes.size())) {
    return -EFAULT;
  }
  if (header.msg_name != nullptr) {
    const long error = write_socket_address(thread, message.address, address_of(header.msg_name),
                                            address + offsetof(::msghdr, msg_namelen));
    if (error != 0) return error;
  }
  // msg_flags follows msg_controllen.
  const std::string tail = raw_bytes(control.bytes.size()) +
                           raw_bytes(message.result_flags | (flags & MSG_CMSG_CLOEXEC) |
                                     (control.is_truncated ? MSG_CTRUNC : 0));
  const GuestAddress tail_address = address + offsetof(::msghdr, msg_controllen);
  return memory.write(tail_address, tail.data(), tail.size()) ? outcome : -EFAULT;
}

Outcome sys_recvfrom(Linux& /*os*/, GuestThread& thread, const SocketFd& socket,
                     GuestAddress buffer, std::size_t size, int flags, GuestAddress address,
                     GuestAddress length) {
  const Buffers data = Buffers::in_guest(buffer, size);
  IncomingMessage message{.data = data, .flags = flags};
  const Outcome outcome = socket->receive(thread, message);
  if (has_failed(outcome) || address == 0) return outcome;
  const long error = write_socket_address(thread, message.address, address, length);
  return error != 0 ? error : outcome;
}

Outcome sys_recvmsg(Linux& os, GuestThread& thread, const SocketFd& socket, GuestAddress header,
                    int flags) {
  if ((flags & kCompatFlag) != 0) return -EINVAL;
  return receive_message(os, thread, *socket, header, flags);
}

// ---- Several messages ----------------------------------------------------------------------

// Calls `transfer(address, index, is_last)` for each mmsghdr. While the call waits, the upper half
// of `thread.moved` holds the index, and the lower half the progress within that message.
template <class Transfer>
Outcome transfer_each(GuestThread& thread, GuestAddress vector, unsigned count,
                      const Transfer& transfer) {
  std::size_t done = thread.moved >> 32U;
  thread.moved &= UINT32_MAX;
  for (bool is_last = false; done < count && !is_last; ++done) {
    const GuestAddress address = vector + done * sizeof(::mmsghdr);
    Outcome outcome = transfer(address, done, is_last);
    if (outcome.kind == Outcome::Kind::wait) {
      thread.moved |= done << 32U;
      return outcome;
    }
    if (outcome.value >= 0 && !thread.memory().put(address + offsetof(::mmsghdr, msg_len),
                                                   static_cast<unsigned>(outcome.value))) {
      outcome = -EFAULT;
    }
    if (outcome.value < 0) return done != 0 ? static_cast<long>(done) : outcome;
    thread.moved = 0;
  }
  return static_cast<long>(done);
}

Outcome sys_sendmmsg(Linux& /*os*/, GuestThread& thread, const SocketFd& socket,
                     GuestAddress vector, unsigned count, int flags) {
  if ((flags & kCompatFlag) != 0) return -EINVAL;
  return transfer_each(thread, vector, std::min<unsigned>(count, UIO_MAXIOV),
                       [&](GuestAddress address, std::size_t /*index*/, bool& is_last) {
                         return send_message(thread, *socket, address, flags, is_last);
                       });
}

// The timeout is checked only after each message (recvmmsg(2), BUGS). `thread.answer` keeps the
// time at which the call began.
Outcome sys_recvmmsg(Linux& os, GuestThread& thread, const SocketFd& socket, GuestAddress vector,
                     unsigned count, int flags, Timeout timeout) {
  if ((flags & kCompatFlag) != 0) return -EINVAL;
  if ((flags & MSG_ERRQUEUE) == 0 && (thread.moved >> 32U) == 0) {
    if (const int error = socket->take_error()) return -error;
  }
  const Nanoseconds began = thread.answer.value_or(os.now());
  thread.answer = began;
  const Nanoseconds left = std::max<Nanoseconds>(timeout.value - (os.now() - began), 0);
  const Outcome outcome = transfer_each(
      thread, vector, count, [&](GuestAddress address, std::size_t index, bool& is_last) {
        const bool has_one = (flags & MSG_WAITFORONE) != 0 && index != 0;
        is_last = left == 0;
        const Outcome one = receive_message(
            os, thread, *socket, address, (flags & ~MSG_WAITFORONE) | (has_one ? MSG_DONTWAIT : 0));
        // The next call reports the error.
        if (index != 0 && (one.value == -ECONNREFUSED || one.value == -ECONNRESET)) {
          socket->set_error(static_cast<int>(-one.value));
        }
        return one;
      });
  if (has_failed(outcome) || outcome.value == 0 || thread.arg(4) == 0) return outcome;
  return thread.memory().put(thread.arg(4), timespec_of(left)) ? outcome : -EFAULT;
}

constexpr Syscall kRows[] = {
    partial<sys_sendto>("sendto", "MSG_OOB fails with EOPNOTSUPP on Unix sockets."),
    partial<sys_sendmsg>("sendmsg",
                         "As sendto. Unix sockets that are referenced only by each other's "
                         "SCM_RIGHTS messages are never closed."),
    partial<sys_sendmmsg>("sendmmsg", "As sendmsg."),
    full<sys_recvfrom>("recvfrom"),
    full<sys_recvmsg>("recvmsg", "The error queue holds only UDP's \"port unreachable\" errors."),
    full<sys_recvmmsg>("recvmmsg"),
};
const bool registered = add_syscalls(kRows);

}  // namespace

}  // namespace rejoin::sim::real::socket_message_calls
