#include "sim/servers/linux/network/tcp/tcp.hpp"

#include <netinet/in.h>

#include <algorithm>
#include <cerrno>

#include "model/algo.hpp"
#include "model/hash.hpp"
#include "sim/servers/linux/debug/packets.hpp"
#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/network/message_names.hpp"
#include "sim/servers/linux/network/tcp/tcp_socket.hpp"

namespace rejoin::sim::real {

namespace tcp {
namespace {

// What traces and diagrams call a segment.
std::string name_of(const Segment& segment, std::uint16_t port, bool is_fresh) {
  if (segment.has(Segment::kReset)) return segment.sequence == 0 ? "refuse" : "reset";
  if (segment.has(Segment::kSyn)) {
    return segment.has(Segment::kAck) ? "accept" : "connect :" + std::to_string(port);
  }
  if (!segment.data.empty()) return is_fresh ? name_of_bytes(segment.data) : "bytes";
  if (segment.has(Segment::kFin)) return "close";
  return segment.has(Segment::kProbe) ? "keep-alive" : "ack";
}

}  // namespace
}  // namespace tcp

Nanoseconds ControlBlock::now() const {
  return tcp_.os_.now();
}

void ControlBlock::emit(const tcp::Segment& segment, bool is_fresh) {
  tcp_.send({binding.local, remote}, peer, segment, is_fresh);
}

Tcp::Tcp(Linux& os, Network& network, std::uint64_t entropy)
    : os_(os),
      network_(network),
      entropy_(entropy),
      port_cursor_(mix(entropy, 0) >> 32U),
      ports_(network.lan().ephemeral_ports(network.self()), mix(entropy, IPPROTO_TCP)) {}

std::shared_ptr<Socket> Tcp::make_socket(int family) {
  return std::make_shared<TcpSocket>(os_, std::make_shared<ControlBlock>(*this, family));
}

// ---- Ports ---------------------------------------------------------------------------------

long Tcp::bind(PortBinding& binding) {
  expire_time_wait();
  const long result = ports_.bind(binding);
  if (result == 0) bound_.push_back(&binding);
  return result;
}

void Tcp::unbind(const PortBinding& binding) {
  if (std::erase(bound_, &binding) != 0) ports_.erase(binding);
}

long Tcp::listen(TcpSocket& socket, PortBinding& binding) {
  expire_time_wait();
  if (ports_.conflicts(binding)) return -EADDRINUSE;
  binding.is_listening = true;
  listeners_.push_back(&socket);
  network_.lan().note_bound(network_.self(), IPPROTO_TCP, binding);
  return 0;
}

void Tcp::stop_listening(const TcpSocket& socket) {
  std::erase(listeners_, &socket);
  for (auto at = connections_.begin(); at != connections_.end();) {
    ControlBlock& block = *(at++)->second;
    if (block.listener_ != &socket) continue;
    block.drop(0);
    update(block);
  }
}

// As inet_lhash2_lookup: a specific address wins over a wildcard, and IPv4 over IPv6. Sockets with
// SO_REUSEPORT share the connections by a hash of the peer.
TcpSocket* Tcp::listener_at(const Endpoint& at, const Endpoint& from) const {
  TcpSocket* best = nullptr;
  std::uint64_t best_score = 0;
  for (TcpSocket* const each : listeners_) {
    const PortBinding& binding = each->binding();
    if (binding.local.port != at.port ||
        !binding.local.host.covers(at.host, binding.sharing.is_v6_only)) {
      continue;
    }
    const int device = each->options().device;
    const bool is_local = network_.is_self(from.host);
    if (device == kLoopbackInterface ? !is_local : device != 0 && at.host.is_loopback()) continue;
    const std::uint64_t rank =
        (binding.local.host.is_any() ? 1U : 3U) + (each->family() == AF_INET ? 1U : 0U);
    const std::uint64_t hash = mix(mix(from.host.v4_number(), from.port), each->inode());
    const std::uint64_t score = rank << 32U | hash >> 32U;
    if (score > best_score) {
      best = each;
      best_score = score;
    }
  }
  return best;
}

std::optional<Endpoint> Tcp::entrance(std::uint16_t port, bool is_ipv6) const {
  const Lan::Host& self = network_.lan().host(network_.self());
  std::vector<IpAddress> hosts;
  if (self.shares_localhost) hosts.push_back(is_ipv6 ? kLoopbackSix : kLoopback);
  hosts.push_back(is_ipv6 ? six_of(network_.self()) : host_of(network_.self()));
  if (self.address) hosts.push_back(*self.address);
  for (const TcpSocket* const each : listeners_) {
    const IpAddress& bound = each->binding().local.host;
    if (self.shares_localhost && bound.is_loopback()) hosts.push_back(bound);
  }
  for (const IpAddress& host : hosts) {
    const Endpoint from{.host = host.is_loopback() ? host : IpAddress{}};
    if (listener_at({host, port}, from) != nullptr) return Endpoint{host, port};
  }
  return std::nullopt;
}

std::string Tcp::open_ports() const {
  std::vector<std::uint16_t> ports;
  ports.reserve(listeners_.size());
  for (const TcpSocket* const each : listeners_) {
    const std::uint16_t port = each->binding().local.port;
    const auto at = std::lower_bound(ports.begin(), ports.end(), port);
    if (at == ports.end() || *at != port) ports.insert(at, port);
  }
  std::string out;
  for (const std::uint16_t port : ports) out += (out.empty() ? "" : ", ") + std::to_string(port);
  return out.empty() ? "none" : out;
}

std::vector<SocketListing> Tcp::sockets() const {
  std::vector<SocketListing> out;
  out.reserve(listeners_.size() + connections_.size());
  for (const TcpSocket* const each : listeners_) {
    out.push_back({.family = each->family(),
                   .state = static_cast<int>(tcp::State::listen),
                   .local = each->binding().local,
                   .remote = {.host = IpAddress::any(each->family())},
                   .receive_queue = each->queued(),
                   .inode = each->inode()});
  }
  for (const auto& [key, block] : connections_) {
    if (block->client || block->time_wait_end_ <= os_.now()) continue;
    out.push_back({.family = block->family,
                   .state = static_cast<int>(block->state()),
                   .local = key.first,
                   .remote = key.second,
                   .send_queue = block->unacknowledged(),
                   .receive_queue = block->unread(),
                   .inode = block->binding.is_time_wait ? 0 : block->inode});
  }
  return out;
}

// ---- Opening -------------------------------------------------------------------------------

// The simulator's clients connect from inside the machine, with their own addresses.
bool Tcp::is_near(const IpAddress& host) const {
  return network_.node_at(host).is_none() || network_.is_self(host);
}

tcp::Sequence Tcp::initial_sequence() {
  return (mix(entropy_, ++opened_) >> 2U) + 1;
}

// True if a new connection may use these addresses. It replaces one in TIME_WAIT on this machine
// after a second (tcp_tw_reuse = 2), and one that a client opened a whole range of ports ago.
bool Tcp::claim(const Key& key) {
  const auto found = connections_.find(key);
  if (found == connections_.end()) return true;
  ControlBlock& old = *found->second;
  const bool is_old = old.time_wait_end_ <= os_.now() + tcp::kTimeWait - kSecond;
  if (!old.client && (!is_old || !is_near(key.second.host))) return false;
  old.abort(0);
  update(old);
  return true;
}

bool Tcp::choose_port(ControlBlock& block) {
  Endpoint local = block.binding.local;
  for (unsigned tries = 0; tries < ports_.ephemeral().count; ++tries) {
    local.port = ports_.ephemeral().at(++port_cursor_);
    const auto has_port = [&](const PortBinding* each) { return each->local.port == local.port; };
    if (local == block.remote || algo::any_of(bound_, has_port)) continue;
    if (!claim({local, block.remote})) continue;
    block.binding.local = local;
    return true;
  }
  return false;
}

void Tcp::insert(ControlBlock& block) {
  connections_.emplace(Key{block.binding.local, block.remote}, block.shared_from_this());
  if (!block.client) ports_.insert(block.binding);
  block.is_in_table_ = true;
}

long Tcp::connect(ControlBlock& block) {
  expire_time_wait();
  if (block.binding.local.port == 0) {
    if (!choose_port(block)) return -EADDRNOTAVAIL;
  } else if (const auto old = connections_.find({block.binding.local, block.remote});
             old != connections_.end()) {
    // A socket that is bound may always replace TIME_WAIT (tcp_twsk_unique).
    ControlBlock& other = *old->second;
    if (!other.binding.is_time_wait) return -EADDRNOTAVAIL;
    other.drop(0);
    update(other);
  }
  insert(block);
  block.peer = network_.next_hop(IPPROTO_TCP, block.remote);
  block.is_connecting_ = !block.client;
  block.connect(initial_sequence(), block.peer.is_none());
  commit(block);
  return 0;
}

void Tcp::on_syn(TcpSocket& listener, const Key& key, NodeId peer, const tcp::Segment& syn) {
  if (syn.hop_limit < listener.settings().hop_limit_min) return;
  if (listener.is_full()) return;  // the peer tries again (listen(2))
  const auto block = std::make_shared<ControlBlock>(*this, listener.family());
  block->settings = listener.settings();
  block->binding = {.local = key.first, .sharing = listener.binding().sharing};
  block->remote = key.second;
  block->peer = peer;
  block->listener_ = &listener;
  insert(*block);
  block->accept(initial_sequence(), peer.is_none(), syn);
  update(*block);
}

// ---- Segments ------------------------------------------------------------------------------

void Tcp::send(const Key& key, NodeId peer, const tcp::Segment& segment, bool is_fresh) {
  if (network_.is_silent()) return;
  IpPacket packet{.protocol = IPPROTO_TCP,
                  .from = key.first,
                  .to = key.second,
                  .payload = tcp::encode(segment)};
  if (peer.is_none()) {
    capture_packet(packet);
    return near_packets_.push_back(std::move(packet));
  }
  network_.send_to(peer, packet, tcp::name_of(segment, key.second.port, is_fresh));
}

void Tcp::on_packet(const IpPacket& packet) {
  expire_time_wait();
  deliver(packet);
  flush();
}

void Tcp::deliver(const IpPacket& packet) {
  using tcp::Segment;
  const std::optional<Segment> segment = tcp::decode_segment(packet.payload);
  if (!segment) return;
  const Key key{packet.to, packet.from};
  const bool is_syn = segment->has(Segment::kSyn) && !segment->has(Segment::kAck);
  if (const auto found = connections_.find(key); found != connections_.end()) {
    ControlBlock& block = *found->second;
    const bool is_reopened = is_syn && block.binding.is_time_wait;  // RFC 6191
    const bool needs_room = block.listener_ != nullptr && !is_syn && !segment->has(Segment::kReset);
    if (needs_room && block.listener_->is_full()) return;  // tcp_abort_on_overflow = 0
    is_reopened ? block.drop(0) : block.on_segment(*segment);
    update(block);
    if (!is_reopened) return;
  }
  const NodeId peer =
      packet.from.host.is_loopback() ? packet.sender : network_.next_hop(IPPROTO_TCP, packet.from);
  if (TcpSocket* const listener = is_syn ? listener_at(packet.to, packet.from) : nullptr) {
    on_syn(*listener, key, peer, *segment);
  } else if (!segment->has(Segment::kReset)) {
    send(key, peer, tcp::reset_for(*segment), false);
  }
}

std::uint64_t Tcp::reset_connections(NodeId peer) {
  std::uint64_t count = 0;
  for (auto at = connections_.begin(); at != connections_.end();) {
    ControlBlock& block = *(at++)->second;
    if (block.is_opening() || block.binding.is_time_wait) continue;
    if (block.peer != peer && network_.node_at(block.remote.host) != peer) continue;
    block.drop(block.state() == tcp::State::close_wait ? EPIPE : ECONNRESET);
    update(block);
    ++count;
  }
  if (count != 0) (void)os_.set_alarm(os_.now(), [this] { flush(); });
  return count;
}

// ---- Driving -------------------------------------------------------------------------------

const ControlBlock* Tcp::other_end(const ControlBlock& block) const {
  const auto found = connections_.find({block.remote, block.binding.local});
  return found == connections_.end() ? nullptr : found->second.get();
}

void Tcp::commit(ControlBlock& block) {
  if (network_.is_silent()) return;
  update(block);
  flush();
}

// Brings the tables up to date with the state of a connection, which lives until the next flush().
void Tcp::update(ControlBlock& block) {
  if (!std::exchange(block.is_changed_, true)) changed_.push_back(block.shared_from_this());
  const bool is_closed = block.state() == tcp::State::closed;
  if (!block.is_opening() && std::exchange(block.is_connecting_, false)) {
    if (!is_closed) network_.note_attempt(block.remote, true);
    if (block.error() == ECONNREFUSED)
      os_.listener().on_connection_refused(block.peer, block.remote.port);
  }
  if (block.listener_ != nullptr && !block.is_opening()) {
    TcpSocket& listener = *std::exchange(block.listener_, nullptr);
    if (!is_closed) listener.on_connection(block.shared_from_this());
  }
  if (block.state() == tcp::State::time_wait && !std::exchange(block.binding.is_time_wait, true)) {
    block.time_wait_end_ = os_.now() + tcp::kTimeWait;
    time_wait_.push_back(block.shared_from_this());
  }
  if (is_closed && std::exchange(block.is_in_table_, false)) {
    if (!block.client) ports_.erase(block.binding);
    connections_.erase({block.binding.local, block.remote});
  }
}

void Tcp::flush() {
  while (!network_.is_silent()) {
    if (!near_packets_.empty()) {
      const IpPacket packet = std::move(near_packets_.front());
      near_packets_.pop_front();
      deliver(packet);
      continue;
    }
    if (changed_.empty()) return;
    const std::shared_ptr<ControlBlock> block = std::move(changed_.front());
    changed_.pop_front();
    block->is_changed_ = false;
    set_alarm(*block);
    const std::uint32_t events = block->take_events();
    if (events != 0 && block->owner != nullptr) block->owner->on_events(events);
  }
}

// An alarm that has become too early stays: most deadlines move with every segment. One that has
// become unnecessary goes, because it would cost an event.
void Tcp::set_alarm(ControlBlock& block) {
  const Nanoseconds deadline = block.deadline();
  if (deadline != tcp::kNoDeadline && deadline >= block.alarm_at_) return;
  os_.cancel_alarm(block.alarm_);
  block.alarm_at_ = deadline;
  if (deadline == tcp::kNoDeadline) return;
  block.alarm_ = os_.set_alarm(deadline, [this, &block] {
    block.alarm_ = 0;
    block.alarm_at_ = tcp::kNoDeadline;
    block.on_timer();
    commit(block);
  });
}

// TIME_WAIT needs no alarm: its end matters only to the next user of the port.
void Tcp::expire_time_wait() {
  for (; !time_wait_.empty() && time_wait_.front()->time_wait_end_ <= os_.now();
       time_wait_.pop_front()) {
    time_wait_.front()->drop(0);
    update(*time_wait_.front());
  }
}

}  // namespace rejoin::sim::real
