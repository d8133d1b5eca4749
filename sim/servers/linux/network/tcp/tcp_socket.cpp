#include "sim/servers/linux/network/tcp/tcp_socket.hpp"

#include <linux/sockios.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/ioctl.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <utility>

#include "sim/servers/linux/kernel/linux.hpp"

namespace rejoin::sim::real {

namespace tcp {
namespace {

// The memory of `buffers` after its first `count` bytes.
Buffers after(Buffers buffers, std::size_t count) {
  for (::iovec& each : buffers.parts) {
    const std::size_t skipped = std::min(count, each.iov_len);
    each = {.iov_base = static_cast<char*>(each.iov_base) + skipped,
            .iov_len = each.iov_len - skipped};
    count -= skipped;
  }
  return buffers;
}

// A call that has moved bytes reports them, in place of an error.
Outcome moved_or(const GuestThread& thread, const Outcome& outcome) {
  if (thread.moved == 0 || outcome.kind == Outcome::Kind::wait) return outcome;
  return static_cast<long>(thread.moved);
}

}  // namespace
}  // namespace tcp

TcpSocket::TcpSocket(Linux& os, std::shared_ptr<ControlBlock> block)
    : InetSocket(os, block->family, SOCK_STREAM, IPPROTO_TCP),
      tcp_(os.network().tcp()),
      block_(std::move(block)) {
  binding_.local.host = IpAddress::any(family());
  block_->owner = this;
  copy_buffer_sizes();
}

TcpSocket::~TcpSocket() {
  block_->owner = nullptr;
  block_->inode = 0;
  stop_listening();
  tcp_.unbind(binding_);
  if (os_.network().is_silent()) return;
  if (options_.lingers && options_.linger_seconds == 0) block_->abort(0);
  block_->close();
  commit();
}

void TcpSocket::on_events(std::uint32_t events) {
  if (const int error = block_->take_error()) error_ = error;
  if ((events & tcp::Connection::kUrgentAnnounced) != 0) signal_owner(SIGURG);
  events &= ~tcp::Connection::kUrgentAnnounced;
  if (events != 0) notify(events);
}

std::uint32_t TcpSocket::readiness() {
  if (is_listening()) return accept_queue_.empty() ? 0U : EPOLLIN | EPOLLRDNORM;
  return block_->readiness() | (error_ != 0 ? EPOLLERR : 0U);
}

Forecast TcpSocket::forecast() {
  if (is_listening()) {
    return accept_queue_.empty() && is_nonblocking() ? Forecast{kOffersEmptyAccept} : Forecast{};
  }
  if (error_ != 0 || !block_->can_write() || block_->has_mark() || block_->is_at_mark() ||
      options_.receive_low_water != 1 || settings().unsent_low_mark != 0 ||
      settings().pacing_rate_max != UINT64_MAX) {
    return {};
  }
  // On this machine, each segment has its effects at once. A client of the simulator that has
  // nothing left to send reacts only to data.
  const bool is_near = block_->peer.is_none();
  if (is_near) {
    const ControlBlock* const other = tcp_.other_end(*block_);
    if (block_->unsent() != 0 || other == nullptr || !other->client || other->unsent() != 0 ||
        (other->readiness() & EPOLLOUT) == 0) {
      return {};
    }
  }
  Forecast out{.calls = kOffersOptions, .unread = block_->readable()};
  if (block_->is_read_shut() && block_->has_received_fin()) out.calls |= kOffersEndOfFile;
  if (!block_->is_read_shut() && is_nonblocking()) out.calls |= kOffersEmptyRead;
  if (block_->send_room() > kShortcutLogBytes)
    out.calls |= is_near ? kOffersLastWrite : kOffersWrite;
  return out;
}

// ---- Names ---------------------------------------------------------------------------------

long TcpSocket::bind(GuestThread& /*thread*/, const SocketAddress& address) {
  const auto local = parse_bind_address(address);
  if (!local) return local.error();
  if (block_->state() != tcp::State::closed || binding_.local.port != 0) return -EINVAL;
  const Endpoint before = std::exchange(binding_.local, *local);
  binding_.sharing = port_sharing();
  if (local->port == 0 && ip_options_.bind_without_port != 0) return 0;
  const long result = tcp_.bind(binding_);
  if (result != 0) binding_.local = before;
  return result;
}

SocketAddress TcpSocket::local_name() const {
  return socket_address(phase_ == Phase::unconnected ? binding_.local : block_->binding.local,
                        family());
}

SocketAddress TcpSocket::peer_name(bool even_if_closed) const {
  const tcp::State state = block_->state();
  const bool is_open = state != tcp::State::closed && state != tcp::State::time_wait &&
                       state != tcp::State::syn_sent;
  if (phase_ == Phase::unconnected || !(is_open || even_if_closed)) return {};
  return socket_address(block_->remote, family());
}

// ---- Listening -----------------------------------------------------------------------------

long TcpSocket::listen(GuestThread& /*thread*/, int backlog) {
  if (phase_ != Phase::unconnected) return -EINVAL;
  backlog_ = static_cast<std::size_t>(backlog);
  if (is_listening()) return 0;
  binding_.sharing = port_sharing();
  long result = binding_.local.port == 0 ? tcp_.bind(binding_) : 0;
  if (result == 0) result = tcp_.listen(*this, binding_);
  if (result == 0) block_->listen();
  return result;
}

void TcpSocket::on_connection(std::shared_ptr<ControlBlock> block) {
  auto socket = std::make_shared<TcpSocket>(os_, std::move(block));
  socket->phase_ = Phase::connected;
  socket->options_ = options_;
  socket->ip_options_ = ip_options_;
  socket->reports_unread_ = reports_unread_;
  socket->copy_buffer_sizes();
  accept_queue_.push_back(std::move(socket));
  notify(EPOLLIN | EPOLLRDNORM);
}

Outcome TcpSocket::accept(GuestThread& thread, std::shared_ptr<Socket>& accepted) {
  if (!is_listening()) return -EINVAL;
  if (accept_queue_.empty()) return wait_to_receive(thread, 0);
  accept_queue_.front()->block_->inode = accept_queue_.front()->inode();
  accepted = std::move(accept_queue_.front());
  accept_queue_.erase(accept_queue_.begin());
  return 0;
}

void TcpSocket::stop_listening() {
  if (!std::exchange(binding_.is_listening, false)) return;
  tcp_.stop_listening(*this);
  for (const auto& each : std::exchange(accept_queue_, {})) each->block_->abort(0);
}

// ---- Connecting and closing ----------------------------------------------------------------

long TcpSocket::start_connecting(const SocketAddress& address) {
  const auto remote = parse_peer_address(address);
  if (!remote) return remote.error();
  os_.network().note_attempt(*remote, false);
  const auto source = os_.network().source_for(remote->host, binding_.local.host);
  const bool is_self = os_.network().is_self(remote->host);
  if (!source || (options_.device == kLoopbackInterface && !is_self)) return -ENETUNREACH;
  block_->binding = {.local = {.host = *source, .port = binding_.local.port},
                     .sharing = port_sharing()};
  block_->remote = *remote;
  block_->inode = inode();
  error_ = 0;
  const long result = tcp_.connect(*block_);
  if (result == 0) phase_ = Phase::connecting;
  return result;
}

// As __inet_stream_connect.
Outcome TcpSocket::connect(GuestThread& thread, const SocketAddress& address) {
  if (family_of(address) < 0) return -EINVAL;
  if (family_of(address) == AF_UNSPEC) {
    disconnect();
    return 0;
  }
  if (phase_ == Phase::connected || is_listening()) return -EISCONN;
  if (!thread.is_again) is_first_connect_ = phase_ == Phase::unconnected;
  if (is_first_connect_ && !thread.is_again) {
    if (const long error = start_connecting(address)) return error;
    if (is_nonblocking()) return -EINPROGRESS;  // even if the handshake is over
  }
  if (block_->is_opening()) {
    const Outcome outcome = wait_to_send(thread, 0);
    if (outcome.kind != Outcome::Kind::result || outcome.value != -EAGAIN) return outcome;
    return is_first_connect_ ? -EINPROGRESS : -EALREADY;
  }
  if (block_->state() == tcp::State::closed) {
    const int error = take_error();
    disconnect();
    return error != 0 ? -error : -ECONNABORTED;
  }
  phase_ = Phase::connected;
  return 0;
}

void TcpSocket::disconnect() {
  stop_listening();
  const std::shared_ptr<ControlBlock> old =
      std::exchange(block_, std::make_shared<ControlBlock>(tcp_, family()));
  block_->settings = old->settings;
  block_->owner = std::exchange(old->owner, nullptr);
  phase_ = Phase::unconnected;
  if (old->state() != tcp::State::time_wait) old->abort(old->remote.port == 0 ? 0 : ECONNRESET);
  if (const int error = old->take_error()) error_ = error;
  tcp_.commit(*old);
  notify(EPOLLIN | EPOLLOUT | EPOLLHUP);
}

// As inet_shutdown.
long TcpSocket::shutdown(int how) {
  const tcp::State state = block_->state();
  if (state == tcp::State::listen || state == tcp::State::syn_sent) {
    if (state == tcp::State::syn_sent || how != SHUT_WR) disconnect();
    return 0;
  }
  if (how != SHUT_WR) block_->shut_down_reading();
  if (how != SHUT_RD) block_->shut_down_writing();
  commit();
  if (state == tcp::State::closed || state == tcp::State::time_wait) return -ENOTCONN;
  phase_ = Phase::connected;
  return 0;
}

// SO_LINGER waits for the acknowledgment of the FIN, even if the socket does not block.
Outcome TcpSocket::linger(GuestThread& thread) {
  if (!options_.lingers || options_.linger_seconds == 0) return 0;
  block_->close();
  commit();
  if (!block_->is_finishing() || thread.has_timed_out) return 0;
  if (options_.linger_seconds > 0) os_.limit_wait(thread, options_.linger_seconds * kSecond);
  await(thread);
  return os_.wait(thread);
}

// ---- Sending -------------------------------------------------------------------------------

long TcpSocket::send_error(GuestThread& thread, int flags) {
  if (thread.moved != 0) return static_cast<long>(thread.moved);
  const int error = take_error();
  return error == 0 || error == EPIPE ? broken(thread, flags) : -error;
}

Outcome TcpSocket::send(GuestThread& thread, const OutgoingMessage& message) {
  const int flags = message.flags;
  if ((flags & MSG_FASTOPEN) != 0) return connect_and_send(thread, message);
  for (const ControlMessage& each : message.control) {
    const bool is_for_unix = each.type == SCM_RIGHTS || each.type == SCM_CREDENTIALS;
    if (each.level == SOL_SOCKET && !is_for_unix) return -EINVAL;  // sock_cmsg_send
  }
  if (block_->is_opening()) return wait_to_send(thread, flags);
  const std::size_t size = size_of(message.data);
  const bool may_wait = !is_nonblocking() && (flags & MSG_DONTWAIT) == 0;
  std::string data;
  do {
    if (error_ != 0 || !block_->can_write()) return send_error(thread, flags);
    const std::size_t count = std::min(size - thread.moved, block_->send_room());
    if (count == 0 && size != 0) return tcp::moved_or(thread, wait_to_send(thread, flags));
    if (!copy_in(thread, message.data, data, thread.moved, count)) {
      return tcp::moved_or(thread, -EFAULT);
    }
    thread.moved += data.size();
    const bool is_last = thread.moved == size || !may_wait;
    block_->write(data, is_last && size != 0 ? flags : flags & ~(MSG_OOB | MSG_MORE));
    commit();
  } while (thread.moved < size && may_wait);
  return static_cast<long>(thread.moved);
}

// ---- Receiving -----------------------------------------------------------------------------

bool TcpSocket::copy_received(GuestThread& thread, const IncomingMessage& message) {
  const bool peeks = (message.flags & MSG_PEEK) != 0;
  const std::string_view data =
      block_->readable(peeks ? thread.moved : 0).substr(0, size_of(message.data) - thread.moved);
  if ((message.flags & MSG_TRUNC) == 0 && !data.empty()) {
    const bool is_copied = thread.moved == 0
                               ? copy_out(thread, message.data, data)
                               : copy_out(thread, tcp::after(message.data, thread.moved), data);
    if (!is_copied) return false;
  }
  thread.moved += data.size();
  if (peeks) return true;
  block_->consume(data.size());
  commit();
  return true;
}

// As tcp_recvmsg_locked.
Outcome TcpSocket::receive(GuestThread& thread, IncomingMessage& message) {
  const int flags = message.flags;
  if ((flags & MSG_ERRQUEUE) != 0) return -EAGAIN;
  if (is_listening()) return -ENOTCONN;
  if ((flags & MSG_OOB) != 0) return receive_urgent(thread, message);
  const std::size_t size = size_of(message.data);
  const auto low_mark = static_cast<std::size_t>(options_.receive_low_water);
  const std::size_t target = (flags & MSG_WAITALL) != 0 ? size : std::min(size, low_mark);
  const auto peeked = [&] { return (flags & MSG_PEEK) != 0 ? thread.moved : 0; };
  const auto is_done = [&] {
    return thread.moved != 0 && (thread.moved >= target || block_->is_at_mark(peeked()));
  };
  // On the loopback interface, reading opens the window and more bytes arrive at once.
  while (!is_done() && block_->unread() > peeked()) {
    const std::size_t before = thread.moved;
    if (size == 0) return 0;
    if (!copy_received(thread, message)) return tcp::moved_or(thread, -EFAULT);
    if (thread.moved == before) break;
  }
  if (thread.moved == 0 && !block_->has_received_fin()) {
    if (error_ != 0) return -take_error();
    if (block_->state() == tcp::State::closed && !block_->is_read_shut()) return -ENOTCONN;
  }
  if (!is_done() && !block_->is_read_shut()) {
    const Outcome outcome = wait_to_receive(thread, flags);
    if (thread.moved == 0 || outcome.kind == Outcome::Kind::wait) return outcome;
  }
  if (reports_unread_) {
    const auto unread =
        std::max<int>(static_cast<int>(block_->unread()), block_->has_received_fin());
    message.control.push_back({.level = SOL_TCP, .type = TCP_CM_INQ, .data = raw_bytes(unread)});
  }
  return static_cast<long>(thread.moved);
}

Outcome TcpSocket::receive_urgent(GuestThread& thread, IncomingMessage& message) {
  const std::optional<int> byte = block_->read_urgent((message.flags & MSG_PEEK) != 0);
  if (!byte || *byte < 0) return byte.value_or(0);
  message.result_flags |= MSG_OOB;
  if (size_of(message.data) == 0) {
    message.result_flags |= MSG_TRUNC;
    return 0;
  }
  if ((message.flags & MSG_TRUNC) != 0) return 1;
  return copy_out(thread, message.data, std::string(1, static_cast<char>(*byte))) ? 1 : -EFAULT;
}

std::size_t TcpSocket::waiting_bytes() const {
  if (options_.oob_inline || !block_->has_mark()) return block_->unread();
  return block_->is_at_mark() ? 0 : block_->readable().size();
}

Outcome TcpSocket::control(GuestThread& thread, unsigned request, std::uint64_t argument) {
  const bool asks_for_queue = request == FIONREAD || request == TIOCOUTQ || request == SIOCOUTQNSD;
  if (asks_for_queue && is_listening()) return -EINVAL;
  if (request != SIOCATMARK && request != SIOCOUTQNSD) {
    return InetSocket::control(thread, request, argument);
  }
  const int value =
      request == SIOCATMARK ? int{block_->is_at_mark()} : static_cast<int>(block_->unsent());
  return thread.memory().put(argument, value) ? 0 : -EFAULT;
}

}  // namespace rejoin::sim::real
