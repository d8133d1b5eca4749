#include "sim/servers/linux/network/udp.hpp"

#include <linux/errqueue.h>
#include <netinet/in.h>
#include <netinet/tcp.h>

#include <algorithm>

#include "model/algo.hpp"
#include "model/hash.hpp"
#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/network/dns.hpp"

namespace rejoin::sim::real {

namespace {

constexpr std::size_t kUdpLengthMax = 65'535;
constexpr std::size_t kUdpHeaderBytes = 8;
constexpr std::size_t kIpv4HeaderBytes = 20;
constexpr std::size_t kIpv6HeaderBytes = 40;
constexpr std::size_t kIcmpQuoteMax = 520;  // of the payload, within 576 bytes (RFC 1812, 4.3.2.3)

std::size_t datagram_charge(const IpPacket& packet) {
  constexpr std::size_t kHeadroom = 60;  // for the link, IP and UDP headers
  return socket_buffer_charge(packet.payload.size() + kHeadroom);
}

bool is_group_address(const IpAddress& host) {
  return host.is_multicast() || host.is_broadcast();
}

// Every interface is a member of 224.0.0.1 and ff02::1.
bool is_all_hosts_group(const IpAddress& group) {
  constexpr IpAddress kAllNodes{{0xff, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1}};
  return group == IpAddress::v4(INADDR_ALLHOSTS_GROUP) || group == kAllNodes;
}

}  // namespace

// ---- Names ---------------------------------------------------------------------------------

UdpSocket::UdpSocket(Linux& os, int family) : InetSocket(os, family, SOCK_DGRAM, IPPROTO_UDP) {
  binding_.local.host = IpAddress::any(family);
  os.network().udp().sockets_.push_back(this);
}

UdpSocket::~UdpSocket() {
  unbind();
  std::erase(os_.network().udp().sockets_, this);
}

long UdpSocket::bind_to(const Endpoint& local) {
  const Endpoint before = std::exchange(binding_.local, local);
  const long error = os_.network().udp().ports_.bind(binding_);
  if (error != 0) binding_.local = before;
  if (error == 0) os_.network().lan().note_bound(os_.network().self(), IPPROTO_UDP, binding_);
  return error;
}

void UdpSocket::unbind() {
  os_.network().udp().ports_.erase(binding_);
  binding_.local.port = 0;
}

long UdpSocket::bind(GuestThread& /*thread*/, const SocketAddress& address) {
  const auto local = parse_bind_address(address);
  if (!local) return local.error();
  if (binding_.local.port != 0) return -EINVAL;
  if (const long error = bind_to(*local)) return error;
  has_chosen_host_ = !local->host.is_any();
  has_chosen_port_ = local->port != 0;
  return 0;
}

void UdpSocket::disconnect() {
  peer_.reset();
  if (!has_chosen_host_) binding_.local.host = IpAddress::any(family());
  if (!has_chosen_port_) unbind();
}

Outcome UdpSocket::connect(GuestThread& /*thread*/, const SocketAddress& address) {
  if (family_of(address) == AF_UNSPEC) {
    disconnect();
    return 0;
  }
  if (binding_.local.port == 0 && bind_to(binding_.local) != 0) return -EAGAIN;
  const auto peer = parse_peer_address(address);
  if (!peer) return peer.error();
  IpPacket probe{.from = binding_.local, .to = *peer, .interface = 0};
  const Network& network = os_.network();
  // Programs connect to a public address to learn their own. Only sending to it fails.
  if (!is_group_address(peer->host) && !network.is_self(peer->host) &&
      network.node_at(peer->host).is_none() && binding_.local.host.is_any()) {
    probe.from.host = peer->host.is_v4() ? host_of(network.self()) : six_of(network.self());
  } else if (const long error = route(probe)) {
    return error;
  }
  if (binding_.local.host.is_any()) binding_.local.host = probe.from.host;
  peer_ = *peer;
  return 0;
}

// The shutdown takes effect even if it fails (inet_shutdown).
long UdpSocket::shutdown(int how) {
  is_read_shut_ = is_read_shut_ || how != SHUT_WR;
  is_write_shut_ = is_write_shut_ || how != SHUT_RD;
  notify(readiness());
  return peer_ ? 0 : -ENOTCONN;
}

SocketAddress UdpSocket::local_name() const {
  return socket_address(binding_.local, family());
}

SocketAddress UdpSocket::peer_name(bool /*even_if_closed*/) const {
  return peer_ && peer_->port != 0 ? socket_address(*peer_, family()) : SocketAddress{};
}

std::uint32_t UdpSocket::readiness() {
  std::uint32_t out = EPOLLOUT | EPOLLWRNORM | EPOLLWRBAND;
  if (!queue_.empty() || is_read_shut_) out |= EPOLLIN | EPOLLRDNORM;
  if (is_read_shut_) out |= EPOLLRDHUP;
  if (is_read_shut_ && is_write_shut_) out |= EPOLLHUP;
  if (error_ != 0 || !errors_.empty()) out |= EPOLLERR;
  return out;
}

// ---- Sending -------------------------------------------------------------------------------

// Chooses the source address and the interface, unless the packet has them.
long UdpSocket::route(IpPacket& packet) const {
  const Network& network = os_.network();
  const IpAddress& to = packet.to.host;
  IpAddress& from = packet.from.host;
  if (from != IpAddress{} && from.is_v4() != to.is_v4()) return -ENETUNREACH;
  if (is_group_address(from)) from = {};
  if (packet.interface == 0) packet.interface = options_.device;
  if (!is_group_address(to)) {
    const bool is_local = network.is_self(to);
    if (from.is_loopback() && !is_local && to.is_v4()) return -EINVAL;
    const auto source = network.source_for(to, from);
    if (!source || (packet.interface == kLoopbackInterface && !is_local)) return -ENETUNREACH;
    from = *source;
    packet.interface = is_local ? kLoopbackInterface : kEthernetInterface;
    return 0;
  }
  if (to.is_broadcast() && !options_.broadcast) return -EACCES;
  if (to.is_multicast() && packet.interface == 0) {
    packet.interface = to.is_v4() ? multicast_interface_ : multicast_interface6_;
    if (to.is_v4() && from.is_any()) from = multicast_source_;
  }
  if (packet.interface == 0) {
    const bool is_local = from.is_loopback() || to.is_loopback();
    packet.interface = is_local ? kLoopbackInterface : kEthernetInterface;
  }
  if (!from.is_any()) return 0;
  if (packet.interface == kLoopbackInterface) {
    from = to.is_v4() ? kLoopback : kLoopbackSix;
  } else {
    from = to.is_v4() ? host_of(network.self()) : six_of(network.self());
  }
  return 0;
}

long UdpSocket::address_packet(const OutgoingMessage& message, IpPacket& packet) const {
  std::optional<SocketAddress> address = message.address;
  // IPv4 reads AF_UNSPEC as AF_INET, and IPv6 as the lack of an address.
  if (address && family_of(*address) == AF_UNSPEC) {
    address->front() = AF_INET;
    if (family() == AF_INET6) address.reset();
  }
  if (address) {
    const auto to = parse_peer_address(*address);
    if (!to) return to.error();
    if (to->port == 0) return -EINVAL;
    packet.to = *to;
  } else if (peer_) {
    packet.to = *peer_;
  } else {
    return -EDESTADDRREQ;
  }
  const IpOptions& ip = ip_options_;
  const bool is_v4 = packet.to.host.is_v4();
  const int unicast_hops = is_v4 ? ip.ttl : ip.hops6;
  const int multicast_hops = is_v4 ? ip.multicast_ttl : ip.multicast_hops6;
  packet.protocol = IPPROTO_UDP;
  packet.from = binding_.local;
  packet.hop_limit =
      static_cast<std::uint8_t>(packet.to.host.is_multicast() ? multicast_hops : unicast_hops);
  packet.traffic_class = static_cast<std::uint8_t>(is_v4 ? ip.tos : ip.traffic_class6);
  packet.interface = 0;
  for (const ControlMessage& each : message.control) {
    if (const long error = apply_control(each, packet)) return error;
  }
  return route(packet);
}

std::size_t UdpSocket::payload_max(const IpPacket& packet) const {
  const bool is_v4 = packet.to.host.is_v4();
  const std::size_t fragmented = kUdpLengthMax - kUdpHeaderBytes - (is_v4 ? kIpv4HeaderBytes : 0);
  const int discovery = is_v4 ? ip_options_.mtu_discovery : ip_options_.mtu_discovery6;
  const bool may_fragment = (discovery < IP_PMTUDISC_DO || discovery == IP_PMTUDISC_OMIT) &&
                            (is_v4 || ip_options_.dont_fragment6 == 0);
  if (may_fragment) return fragmented;
  const std::size_t mtu = packet.interface == kLoopbackInterface ? kLoopbackMtu : kEthernetMtu;
  return std::min(fragmented,
                  mtu - kUdpHeaderBytes - (is_v4 ? kIpv4HeaderBytes : kIpv6HeaderBytes));
}

Outcome UdpSocket::send(GuestThread& thread, const OutgoingMessage& message) {
  if (binding_.local.port == 0 && bind_to(binding_.local) != 0) return -EAGAIN;
  const std::size_t size = size_of(message.data);
  if (size > kUdpLengthMax) return -EMSGSIZE;
  if ((message.flags & MSG_OOB) != 0) return -EOPNOTSUPP;
  // A failure discards the pending data.
  IpPacket packet;
  if (pending_) {
    packet = std::move(*pending_);
    pending_.reset();
  } else if (const long error = address_packet(message, packet)) {
    return error;
  }
  if (packet.payload.size() + size > payload_max(packet)) return -EMSGSIZE;
  if (error_ != 0) return -take_error();
  if (is_write_shut_) return -EPIPE;
  std::string data;
  if (!copy_in(thread, message.data, data) || data.size() != size) return -EFAULT;
  packet.payload += data;
  pending_ = std::move(packet);
  if (!is_corked_ && (message.flags & MSG_MORE) == 0) push_pending();
  return static_cast<long>(size);
}

void UdpSocket::push_pending() {
  if (!pending_) return;
  IpPacket packet = std::move(*pending_);
  pending_.reset();
  Network& network = os_.network();
  ++network.udp().counters_.sent;
  const std::string name = "udp :" + std::to_string(packet.to.port);
  const IpAddress to = packet.to.host;
  if (!is_group_address(to)) {
    network.send(std::move(packet), name);
    return network.flush_loopback();
  }
  const bool is_interface_local = !to.is_v4() && (to.bytes[1] & 0xfU) <= 1;  // RFC 4291, 2.7
  if (packet.interface == kEthernetInterface && packet.hop_limit != 0 && !is_interface_local) {
    network.send_to_all(packet, name);
  }
  const bool loops = (to.is_v4() ? ip_options_.multicast_loop : ip_options_.multicast_loop6) != 0;
  if (loops || to.is_broadcast() || packet.interface == kLoopbackInterface) {
    network.udp().on_packet(packet);
  }
}

// ---- Receiving -----------------------------------------------------------------------------

std::size_t UdpSocket::waiting_bytes() const {
  return queue_.empty() ? 0 : queue_.front().packet.payload.size();
}

Outcome UdpSocket::receive(GuestThread& thread, IncomingMessage& message) {
  if ((message.flags & MSG_ERRQUEUE) != 0) return receive_error(thread, message);
  if (error_ != 0) return -take_error();
  if (queue_.empty()) {
    const bool may_block = !is_nonblocking() && (message.flags & MSG_DONTWAIT) == 0;
    return is_read_shut_ && may_block ? Outcome(0) : wait_to_receive(thread, message.flags);
  }
  const Datagram& first = queue_.front();
  const long result = copy_datagram(thread, first.packet.payload, message);
  message.address = socket_address(first.packet.from, family());
  add_control(first, message);
  if ((message.flags & MSG_PEEK) == 0) {
    charged_bytes_ -= datagram_charge(first.packet);
    queue_.pop_front();
  }
  return result;
}

Outcome UdpSocket::receive_error(GuestThread& thread, IncomingMessage& message) {
  if (errors_.empty()) return -EAGAIN;
  const IpPacket report = std::move(errors_.front().packet);
  errors_.pop_front();
  charged_bytes_ -= datagram_charge(report);
  error_ = errors_.empty() ? 0 : ECONNREFUSED;
  message.flags &= ~MSG_TRUNC;
  message.result_flags |= MSG_ERRQUEUE;
  message.address = socket_address(report.from, family());
  // "Destination unreachable: port unreachable" is 3/3 in ICMP and 1/4 in ICMPv6.
  const bool is_v4 = report.from.host.is_v4();
  ::sock_extended_err error{};
  error.ee_errno = ECONNREFUSED;
  error.ee_origin = is_v4 ? SO_EE_ORIGIN_ICMP : SO_EE_ORIGIN_ICMP6;
  error.ee_type = is_v4 ? 3 : 1;
  error.ee_code = is_v4 ? 3 : 4;
  const std::string data = raw_bytes(error) + socket_address({.host = report.from.host}, family());
  message.control.push_back(family() == AF_INET ? ControlMessage{SOL_IP, IP_RECVERR, data}
                                                : ControlMessage{SOL_IPV6, IPV6_RECVERR, data});
  return copy_datagram(thread, report.payload, message);
}

int UdpSocket::score(const Endpoint& local, const Endpoint& remote, int interface) const {
  const Endpoint& own = binding_.local;
  if (own.port != local.port || !own.host.covers(local.host, binding_.sharing.is_v6_only))
    return -1;
  if (peer_ && (peer_->host != remote.host || (peer_->port != 0 && peer_->port != remote.port))) {
    return -1;
  }
  if (options_.device != 0 && options_.device != interface) return -1;
  return (own.host.is_any() ? 0 : 8) + (peer_ ? 4 : 0) + (options_.device != 0 ? 2 : 0) +
         (family() == AF_INET ? 1 : 0);
}

bool UdpSocket::has_joined(const Membership& membership) const {
  return algo::find(memberships_, membership) != memberships_.end();
}

// The datagram that crosses the limit is still accepted (__udp_enqueue_schedule_skb).
void UdpSocket::enqueue(const IpPacket& packet) {
  Udp::Counters& counters = os_.network().udp().counters_;
  if (charged_bytes_ > static_cast<std::size_t>(options_.receive_buffer)) {
    ++drops_;
    ++counters.overflows;
    return;
  }
  ++counters.received;
  charged_bytes_ += datagram_charge(packet);
  queue_.push_back({.packet = packet, .arrival = os_.wall_now(), .earlier_drops = drops_});
  notify(EPOLLIN | EPOLLRDNORM);
}

void UdpSocket::on_port_unreachable(const IpPacket& report) {
  const bool is_queued =
      (report.from.host.is_v4() ? ip_options_.receive_errors : ip_options_.receive_errors6) != 0;
  if (!is_queued && !peer_) return;
  const std::size_t charge = datagram_charge(report);
  if (is_queued && charged_bytes_ + charge < static_cast<std::size_t>(options_.receive_buffer)) {
    charged_bytes_ += charge;
    errors_.push_back({.packet = report});
  }
  error_ = ECONNREFUSED;
  notify(EPOLLERR);
}

// ---- Demultiplexing ------------------------------------------------------------------------

// The newest of the best matches, or with SO_REUSEPORT, one chosen by the sender's address.
UdpSocket* Udp::find(const IpPacket& packet) const {
  const int interface = packet.to.host.is_loopback() ? kLoopbackInterface : kEthernetInterface;
  std::vector<UdpSocket*> best;
  int best_score = 0;
  for (UdpSocket* const each : sockets_) {
    const int score = each->score(packet.to, packet.from, interface);
    if (score < best_score) continue;
    if (score > best_score || !each->options().reuse_port) best.clear();
    best_score = score;
    best.push_back(each);
  }
  if (best.empty()) return nullptr;
  return best[mix(packet.from.port, packet.from.host.v4_number()) % best.size()];
}

void Udp::on_packet(const IpPacket& packet) {
  if (is_group_address(packet.to.host)) return deliver_to_all(packet);
  if (!packet.sender.is_none()) network_.note_attempt(packet.from, true);
  if (UdpSocket* const socket = find(packet)) return socket->enqueue(packet);
  if (packet.to == kNameServer) {
    const DnsAnswer answer = answer_dns(packet.payload, network_.lan());
    if (!answer.unknown_name.empty()) network_.note_unknown_name(answer.unknown_name);
    if (answer.message.empty()) return;
    return network_.send(
        {.protocol = IPPROTO_UDP, .from = packet.to, .to = packet.from, .payload = answer.message},
        "dns");
  }
  ++counters_.without_port;
  network_.send({.protocol = IPPROTO_ICMP,
                 .from = packet.to,
                 .to = packet.from,
                 .payload = packet.payload.substr(0, kIcmpQuoteMax)},
                "port unreachable");
}

// Once any socket has joined a group, the others receive its packets too (IP_MULTICAST_ALL).
void Udp::deliver_to_all(const IpPacket& packet) {
  const IpAddress& to = packet.to.host;
  const UdpSocket::Membership membership{.group = to, .interface = packet.interface};
  bool is_member = is_all_hosts_group(to);
  for (const UdpSocket* const each : sockets_)
    is_member = is_member || each->has_joined(membership);
  for (UdpSocket* const each : sockets_) {
    if (each->score(packet.to, packet.from, packet.interface) < 0) continue;
    const IpOptions& ip = each->ip_options_;
    const bool takes_all = (to.is_v4() ? ip.multicast_all : ip.multicast_all6) != 0;
    if (to.is_broadcast() || (is_member && takes_all) || each->has_joined(membership)) {
      each->enqueue(packet);
    }
  }
}

void Udp::on_port_unreachable(const IpPacket& report) {
  network_.note_attempt(report.from, false);
  UdpSocket* const socket = find(report);
  if (socket != nullptr) socket->on_port_unreachable(report);
}

std::vector<SocketListing> Udp::sockets() const {
  std::vector<SocketListing> out;
  for (const UdpSocket* const each : sockets_) {
    if (each->binding_.local.port == 0) continue;
    out.push_back({.family = each->family(),
                   .state = each->peer_ ? TCP_ESTABLISHED : TCP_CLOSE,
                   .local = each->binding_.local,
                   .remote = each->peer_.value_or(Endpoint{}),
                   .receive_queue = each->charged_bytes_,
                   .inode = each->inode(),
                   .drops = each->drops_});
  }
  return out;
}

std::vector<IpAddress> Udp::groups(int interface) const {
  std::vector<IpAddress> out;
  for (const UdpSocket* const socket : sockets_) {
    for (const UdpSocket::Membership& each : socket->memberships_) {
      if (each.interface == interface) out.push_back(each.group);
    }
  }
  return out;
}

}  // namespace rejoin::sim::real
