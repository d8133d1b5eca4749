// Connecting and closing Unix sockets.
#include "sim/servers/linux/network/unix_socket.hpp"

#include <algorithm>

#include "sim/servers/linux/kernel/linux.hpp"

namespace rejoin::sim::real {

namespace {

constexpr std::size_t kDatagramQueueMax = 512;  // net.unix.max_dgram_qlen, as systemd sets it

SocketAddress or_unnamed(const SocketAddress& address) {
  return address.empty() ? raw_bytes(::sa_family_t{AF_UNIX}) : address;
}

}  // namespace

UnixSocket::UnixSocket(Linux& os, int type) : Socket(os, AF_UNIX, type, 0) {
  os.network().unix_names().add(*this);
}

// As unix_release_sock. The peer is reset if data was unread or it was never accepted.
UnixSocket::~UnixSocket() {
  os_.network().unix_names().remove(*this);
  for (const auto& each : backlog_) {
    if (const auto client = each->peer_.lock()) client->error_ = ECONNRESET;
  }
  const auto peer = peer_.lock();
  if (peer && type() != SOCK_DGRAM) {
    peer->peer_address_ = name_.address;
    peer->is_read_shut_ = peer->is_write_shut_ = true;
    if (!queue_.empty()) peer->error_ = ECONNRESET;
    peer->notify(peer->readiness() | EPOLLOUT);
  }
  while (!queue_.empty()) drop_first_message();
  wake_blocked_senders();
}

long UnixSocket::bind(GuestThread& thread, const SocketAddress& address) {
  return os_.network().unix_names().bind(os_, thread, *this, address);
}

void UnixSocket::set_peer(UnixSocket& peer) {
  is_connected_ = true;
  peer_ = peer.weak_from_this();
  peer_address_ = peer.name_.address;
}

void UnixSocket::pair_with(UnixSocket& other, const GuestThread& thread) {
  set_peer(other);
  other.set_peer(*this);
  peer_process_ = other.peer_process_ = thread.process->id;
}

long UnixSocket::listen(GuestThread& thread, int backlog) {
  if (type() == SOCK_DGRAM) return -EOPNOTSUPP;
  if (name_.address.empty() || is_connected_) return -EINVAL;
  is_listening_ = true;
  backlog_max_ = static_cast<std::size_t>(backlog);
  peer_process_ = thread.process->id;
  wake_blocked_senders();
  return 0;
}

Outcome UnixSocket::connect(GuestThread& thread, const SocketAddress& address) {
  if (type() == SOCK_DGRAM) return connect_datagram(thread, address);
  UnixNames& names = os_.network().unix_names();
  if (options_.pass_credentials) names.autobind(os_, *this);
  const auto found = names.find(os_, thread, address, type());
  if (!found) return found.error();
  UnixSocket& listener = **found;
  if (!listener.is_listening_ || listener.is_read_shut_) return -ECONNREFUSED;
  if (listener.backlog_.size() > listener.backlog_max_)
    return wait_for_room_in(listener, thread, 0);
  if (is_connected_) return -EISCONN;
  if (is_listening_) return -EINVAL;
  auto server = std::make_shared<UnixSocket>(os_, type());
  server->name_ = listener.name_;
  server->options_.pass_credentials = listener.options_.pass_credentials;
  server->is_unaccepted_ = true;
  pair_with(*server, thread);
  peer_process_ = listener.peer_process_;
  listener.backlog_.push_back(std::move(server));
  listener.notify(EPOLLIN | EPOLLRDNORM);
  notify(EPOLLOUT | EPOLLWRNORM);
  return 0;
}

long UnixSocket::connect_datagram(GuestThread& thread, const SocketAddress& address) {
  const auto before = peer_.lock();
  const bool was_connected = is_connected_;
  if (family_of(address) == AF_UNSPEC) {
    is_connected_ = false;
    peer_.reset();
  } else {
    UnixNames& names = os_.network().unix_names();
    if (options_.pass_credentials) names.autobind(os_, *this);
    const auto found = names.find(os_, thread, address, type());
    if (!found) return found.error();
    if ((*found)->is_connected_ && (*found)->peer_.lock().get() != this) return -EPERM;
    set_peer(**found);
    if (*found == before.get()) return 0;
  }
  if (!was_connected || queue_.empty()) return 0;
  // The former peer's unread messages are lost, and it is told (unix_dgram_disconnected).
  while (!queue_.empty()) drop_first_message();
  if (before && before->peer_.lock().get() == this) {
    before->error_ = ECONNRESET;
    before->notify(EPOLLERR);
  }
  return 0;
}

Outcome UnixSocket::accept(GuestThread& thread, std::shared_ptr<Socket>& accepted) {
  if (type() == SOCK_DGRAM) return -EOPNOTSUPP;
  if (!is_listening_) return -EINVAL;
  if (backlog_.empty()) {
    return is_read_shut_ && !is_nonblocking() ? Outcome(-EINVAL) : wait_to_receive(thread, 0);
  }
  backlog_.front()->options_.pass_credentials = options_.pass_credentials;
  backlog_.front()->is_unaccepted_ = false;
  accepted = std::move(backlog_.front());
  backlog_.pop_front();
  wake_blocked_senders();
  return 0;
}

long UnixSocket::shutdown(int how) {
  is_read_shut_ = is_read_shut_ || how != SHUT_WR;
  is_write_shut_ = is_write_shut_ || how != SHUT_RD;
  notify(readiness() | EPOLLOUT);
  wake_blocked_senders();
  const auto peer = peer_.lock();
  if (!peer || type() == SOCK_DGRAM) return 0;
  peer->is_read_shut_ = peer->is_read_shut_ || is_write_shut_;
  peer->is_write_shut_ = peer->is_write_shut_ || is_read_shut_;
  peer->notify(peer->readiness() | EPOLLOUT);
  return 0;
}

SocketAddress UnixSocket::local_name() const {
  return or_unnamed(name_.address);
}

SocketAddress UnixSocket::peer_name(bool /*even_if_closed*/) const {
  if (!is_connected_) return {};
  const auto peer = peer_.lock();
  return or_unnamed(peer ? peer->name_.address : peer_address_);
}

long UnixSocket::get_option(int level, int name, std::string& value) {
  if (level != SOL_SOCKET || name != SO_PEERCRED || peer_process_ == 0) {
    return Socket::get_option(level, name, value);
  }
  value = raw_bytes(::ucred{.pid = peer_process_, .uid = kGuestUser, .gid = kGuestUser});
  return 0;
}

// The length of the queue does not limit a sender to which the socket is connected.
bool UnixSocket::is_full_for(const UnixSocket& sender) const {
  return queue_.size() > kDatagramQueueMax && peer_.lock().get() != &sender;
}

void UnixSocket::watch_for_room_in(UnixSocket& other) {
  for (const auto& each : other.blocked_senders_) {
    if (each.lock().get() == this) return;
  }
  other.blocked_senders_.push_back(weak_from_this());
}

Outcome UnixSocket::wait_for_room_in(UnixSocket& other, GuestThread& thread, int flags) {
  watch_for_room_in(other);
  return wait_to_send(thread, flags);
}

void UnixSocket::wake_blocked_senders() {
  for (const auto& each : std::exchange(blocked_senders_, {})) {
    if (const auto sender = each.lock()) sender->notify(EPOLLOUT | EPOLLWRNORM);
  }
}

// Three quarters of the buffer must be free (unix_writable).
bool UnixSocket::is_writable() const {
  return !is_listening_ && 4 * charged_bytes_ < static_cast<std::size_t>(options_.send_buffer);
}

std::uint32_t UnixSocket::readiness() {
  std::uint32_t out = error_ != 0 ? EPOLLERR : 0U;
  if (!queue_.empty() || !backlog_.empty() || is_read_shut_) out |= EPOLLIN | EPOLLRDNORM;
  if (is_read_shut_) out |= EPOLLRDHUP;
  const bool is_fresh = type() != SOCK_DGRAM && !is_connected_ && !is_listening_;
  if (is_fresh || (is_read_shut_ && is_write_shut_)) out |= EPOLLHUP;
  const auto peer = type() == SOCK_DGRAM ? peer_.lock() : nullptr;
  if (peer && peer->is_full_for(*this)) {
    watch_for_room_in(*peer);
  } else if (is_writable()) {
    out |= EPOLLOUT | EPOLLWRNORM | EPOLLWRBAND;
  }
  return out;
}

}  // namespace rejoin::sim::real
