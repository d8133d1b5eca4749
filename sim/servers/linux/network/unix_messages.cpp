// Sending and receiving on Unix sockets.
#include <algorithm>

#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/network/unix_socket.hpp"

namespace rejoin::sim::real {

namespace {

constexpr std::size_t kPassedFilesMax = 253;     // SCM_MAX_FD
constexpr std::size_t kStreamChunkMax = 36'544;  // one page of header and 32 KiB of fragments
constexpr std::size_t kUnixDatagramOverhead = 32;
constexpr ::uid_t kOverflowUser = 65'534;

// As __scm_send. An unprivileged process can send only its own credentials.
long parse_unix_control(const GuestThread& thread, const ControlMessage& control,
                        std::vector<std::shared_ptr<OpenFile>>& files, int& process) {
  if (control.level != SOL_SOCKET) return 0;
  const std::string_view data = control.data;
  if (control.type == SCM_RIGHTS) {
    if (files.size() + data.size() / sizeof(int) > kPassedFilesMax) return -EINVAL;
    for (std::size_t at = 0; at + sizeof(int) <= data.size(); at += sizeof(int)) {
      files.push_back(thread.process->files->find(from_raw_bytes<int>(data.substr(at))));
      if (!files.back()) return -EBADF;
    }
    return 0;
  }
  if (control.type != SCM_CREDENTIALS || data.size() != sizeof(::ucred)) return -EINVAL;
  const auto given = from_raw_bytes<::ucred>(data);
  if (given.uid == ~0U || given.gid == ~0U) return -EINVAL;
  process = thread.process->id;
  return given.pid == process && given.uid == kGuestUser && given.gid == kGuestUser ? 0 : -EPERM;
}

// A stream call that has moved some bytes reports them instead of an error.
Outcome progress_or(const GuestThread& thread, Outcome outcome) {
  const bool has_ended = outcome.kind == Outcome::Kind::result;
  return has_ended && thread.moved != 0 ? static_cast<long>(thread.moved) : outcome;
}

// The part of the buffers after the first `skip` bytes.
Buffers buffers_after(Buffers buffers, std::size_t skip) {
  for (::iovec& each : buffers.parts) {
    const std::size_t passed = std::min(skip, each.iov_len);
    each.iov_base =
        reinterpret_cast<void*>(reinterpret_cast<std::uintptr_t>(each.iov_base) + passed);
    each.iov_len -= passed;
    skip -= passed;
  }
  return buffers;
}

}  // namespace

// ---- Sending -------------------------------------------------------------------------------

Outcome UnixSocket::send(GuestThread& thread, const OutgoingMessage& message) {
  Message next;
  if (thread.moved == 0) {
    for (const ControlMessage& each : message.control) {
      if (const long error = parse_unix_control(thread, each, next.files, next.process))
        return error;
    }
  }
  if ((message.flags & MSG_OOB) != 0) return -EOPNOTSUPP;
  if (type() != SOCK_STREAM) return send_datagram(thread, message, next);
  return progress_or(thread, send_stream(thread, message, next));
}

Outcome UnixSocket::send_stream(GuestThread& thread, const OutgoingMessage& message,
                                Message& next) {
  if (message.address && !message.address->empty()) return is_connected_ ? -EISCONN : -EOPNOTSUPP;
  if (!is_connected_) return -ENOTCONN;
  if (thread.is_again && thread.moved == 0 && error_ != 0) return -take_error();
  const auto peer = peer_.lock();
  if (is_write_shut_ || !peer) return thread.moved == 0 ? broken(thread, message.flags) : -EPIPE;
  const auto buffer = static_cast<std::size_t>(options_.send_buffer);
  const std::size_t chunk_max = std::min(buffer / 2 - 64, kStreamChunkMax);
  const int process = next.process;
  for (const std::size_t size = size_of(message.data); thread.moved < size;) {
    if (charged_bytes_ >= buffer) return wait_to_send(thread, message.flags);
    const std::size_t chunk = std::min(chunk_max, size - thread.moved);
    if (!copy_in(thread, message.data, next.data, thread.moved, chunk) ||
        next.data.size() < chunk) {
      return -EFAULT;
    }
    thread.moved += chunk;
    deliver(*peer, std::exchange(next, {.process = process}), thread);
  }
  return 0;
}

Outcome UnixSocket::send_datagram(GuestThread& thread, const OutgoingMessage& message,
                                  Message& next) {
  UnixNames& names = os_.network().unix_names();
  const bool has_address = type() == SOCK_DGRAM && message.address && !message.address->empty();
  if (error_ != 0) return -take_error();
  if (!has_address && !is_connected_) return -ENOTCONN;
  if (options_.pass_credentials) names.autobind(os_, *this);
  const std::size_t size = size_of(message.data);
  const auto buffer = static_cast<std::size_t>(options_.send_buffer);
  if (size > buffer - kUnixDatagramOverhead) return -EMSGSIZE;
  if (is_write_shut_) return -EPIPE;
  if (charged_bytes_ >= buffer) return wait_to_send(thread, message.flags);
  if (!copy_in(thread, message.data, next.data) || next.data.size() < size) return -EFAULT;
  UnixSocket* receiver = peer_.lock().get();
  if (has_address) {
    const auto found = names.find(os_, thread, *message.address, type());
    if (!found) return found.error();
    receiver = *found;
  } else if (receiver == nullptr) {
    is_connected_ = false;
    while (!queue_.empty()) drop_first_message();
    return -ECONNREFUSED;
  }
  if (receiver->is_connected_ && receiver->peer_.lock().get() != this) return -EPERM;
  if (receiver->is_read_shut_) return -EPIPE;
  if (receiver != this && receiver->is_full_for(*this)) {
    return wait_for_room_in(*receiver, thread, message.flags);
  }
  deliver(*receiver, std::move(next), thread);
  return static_cast<long>(size);
}

void UnixSocket::deliver(UnixSocket& receiver, Message message, const GuestThread& thread) {
  if (options_.pass_credentials || receiver.options_.pass_credentials || receiver.is_unaccepted_) {
    message.process = thread.process->id;
  }
  message.charge = socket_buffer_charge(message.data.size());
  message.sender = weak_from_this();
  message.sender_address = name_.address;
  message.time = os_.wall_now();
  charged_bytes_ += message.charge;
  receiver.queue_.push_back(std::move(message));
  receiver.notify(EPOLLIN | EPOLLRDNORM);
}

// ---- Receiving -----------------------------------------------------------------------------

std::size_t UnixSocket::waiting_bytes() const {
  if (type() == SOCK_DGRAM) return queue_.empty() ? 0 : queue_.front().data.size();
  std::size_t out = 0;
  for (const Message& each : queue_) out += each.data.size() - each.consumed;
  return out;
}

void UnixSocket::drop_first_message() {
  // Its files are closed last, because closing one may change this socket.
  const Message first = std::move(queue_.front());
  queue_.pop_front();
  if (const auto sender = first.sender.lock()) {
    sender->charged_bytes_ -= first.charge;
    if (sender->is_writable()) sender->notify(EPOLLOUT | EPOLLWRNORM | EPOLLWRBAND);
  }
  wake_blocked_senders();
}

void UnixSocket::add_credentials(int process, IncomingMessage& message) const {
  if (!options_.pass_credentials) return;
  const ::uid_t user = process != 0 ? kGuestUser : kOverflowUser;
  message.control.push_back(
      {SOL_SOCKET, SCM_CREDENTIALS, raw_bytes(::ucred{.pid = process, .uid = user, .gid = user})});
}

Outcome UnixSocket::receive(GuestThread& thread, IncomingMessage& message) {
  if (!is_connected_ && type() != SOCK_DGRAM) return type() == SOCK_STREAM ? -EINVAL : -ENOTCONN;
  if ((message.flags & MSG_OOB) != 0) return -EOPNOTSUPP;
  if (type() != SOCK_STREAM) return receive_datagram(thread, message);
  return progress_or(thread, receive_stream(thread, message));
}

// A read ends after bytes that carry files, and does not mix the credentials of two senders.
Outcome UnixSocket::receive_stream(GuestThread& thread, IncomingMessage& message) {
  const std::size_t wanted = size_of(message.data);
  const bool is_peek = (message.flags & MSG_PEEK) != 0;
  std::string data;
  std::size_t count = 0;
  bool is_at_boundary = false;
  for (const Message& each : queue_) {
    is_at_boundary = options_.pass_credentials && each.process != queue_.front().process;
    if (is_at_boundary) break;
    data.append(each.data, each.consumed, wanted - thread.moved - data.size());
    ++count;
    is_at_boundary = !each.files.empty();
    if (is_at_boundary || thread.moved + data.size() == wanted) break;
  }
  int process = 0;
  if (count != 0) {
    if (!copy_out(thread, buffers_after(message.data, thread.moved), data)) return -EFAULT;
    thread.moved += data.size();
    process = queue_.front().process;
    message.address = queue_.front().sender_address;
    message.files = queue_[count - 1].files;
  }
  for (std::size_t left = data.size(); !is_peek && count != 0; --count) {
    Message& first = queue_.front();
    const std::size_t taken = std::min(left, first.data.size() - first.consumed);
    left -= taken;
    first.consumed += taken;
    first.files.clear();
    if (first.consumed == first.data.size()) drop_first_message();
  }
  add_credentials(process, message);
  const std::size_t enough =
      (message.flags & MSG_WAITALL) != 0
          ? wanted
          : std::min(wanted, static_cast<std::size_t>(options_.receive_low_water));
  const bool has_enough = thread.moved >= std::max<std::size_t>(enough, 1);
  if (is_at_boundary || has_enough || !queue_.empty()) return 0;
  if (error_ != 0) return -take_error();
  return is_read_shut_ ? Outcome(0) : wait_to_receive(thread, message.flags);
}

Outcome UnixSocket::receive_datagram(GuestThread& thread, IncomingMessage& message) {
  if (error_ != 0) return -take_error();
  if (queue_.empty()) {
    const bool may_block = !is_nonblocking() && (message.flags & MSG_DONTWAIT) == 0;
    if (is_read_shut_ && (may_block || type() == SOCK_SEQPACKET)) return 0;
    return wait_to_receive(thread, message.flags);
  }
  const Message& first = queue_.front();
  const long result = copy_datagram(thread, first.data, message);
  message.address = first.sender_address;
  message.files = first.files;
  add_timestamp(first.time, message);
  add_credentials(first.process, message);
  if ((message.flags & MSG_PEEK) == 0) drop_first_message();
  return result;
}

}  // namespace rejoin::sim::real
