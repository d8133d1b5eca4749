#include "sim/servers/linux/network/network.hpp"

#include <netinet/in.h>

#include <algorithm>
#include <utility>

#include "sim/servers/linux/debug/packets.hpp"
#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/network/tcp/tcp.hpp"
#include "sim/servers/linux/network/udp.hpp"
#include "sim/servers/linux/network/unix_names.hpp"

namespace rejoin::sim::real {

namespace {

// Precedes the payload in a datagram of the simulated network. It has no padding.
struct IpWireHeader {
  std::uint8_t version = 1;  // also distinguishes packets from Maelstrom's JSON
  std::uint8_t protocol = 0;
  std::uint8_t hop_limit = 0;
  std::uint8_t traffic_class = 0;
  Endpoint from{};
  Endpoint to{};
};
static_assert(sizeof(IpWireHeader) == 40);

constexpr std::size_t kAttemptsMax = 256;

}  // namespace

Network::Network(Machine& machine, std::shared_ptr<Lan> lan, std::uint64_t entropy)
    : machine_(machine),
      lan_(std::move(lan)),
      extra_address_(lan_->host(machine.node()).address),
      entropy_(entropy) {}
Network::~Network() = default;

void Network::attach(Linux& os) {
  os_ = &os;
  unix_names_ = std::make_unique<UnixNames>();
  udp_ = std::make_unique<Udp>(*this, entropy_);
  tcp_ = std::make_unique<Tcp>(os, *this, entropy_);
}

bool Network::is_self(const IpAddress& host) const {
  return host.is_loopback() || host == host_of(self()) || host == six_of(self()) ||
         host == extra_address_;
}

NodeId Network::node_at(const IpAddress& host) const {
  for (const NodeId node : machine_.nodes()) {
    if (host_of(node) == host || six_of(node) == host) return node;
  }
  for (ClientId client(1); client.value <= client_machines_; client = client.next()) {
    const NodeId machine = client_machine(client);
    if (host_of(machine) == host || six_of(machine) == host) return machine;
  }
  return lan_->node_at(host);
}

NodeId Network::next_hop(int protocol, const Endpoint& to) const {
  if (to.host.is_loopback()) return lan_->owner_of(protocol, to, self());
  return is_self(to.host) ? NodeId{} : node_at(to.host);
}

std::optional<IpAddress> Network::source_for(const IpAddress& destination,
                                             const IpAddress& bound) const {
  const bool is_local = is_self(destination);
  if (!is_local && node_at(destination).is_none()) return std::nullopt;
  if (!bound.is_any()) {
    const bool is_usable = is_self(bound) && bound.is_v4() == destination.is_v4() &&
                           (is_local || !bound.is_loopback());
    return is_usable ? std::optional(bound) : std::nullopt;
  }
  if (destination.is_loopback()) return destination.is_v4() ? kLoopback : kLoopbackSix;
  if (extra_address_ && !lan_->node_at(destination).is_none()) return extra_address_;
  return destination.is_v4() ? host_of(self()) : six_of(self());
}

void Network::send(IpPacket packet, std::string_view name) {
  if (is_silent_) return;
  // An ICMP error goes to the UDP socket that caused it.
  if (const NodeId node = next_hop(IPPROTO_UDP, packet.to); !node.is_none())
    return send_to(node, packet, name);
  capture_packet(packet);
  if (!is_self(packet.to.host)) return;
  ++loopback_traffic_.sent_packets;
  loopback_traffic_.sent_bytes += packet.payload.size();
  packet.interface = kLoopbackInterface;
  loopback_.push_back(std::move(packet));
  if (loopback_alarm_ != 0 || is_delivering_) return;
  loopback_alarm_ = os_->set_alarm(os_->now(), [this] {
    loopback_alarm_ = 0;
    flush_loopback();
  });
}

void Network::send_to(NodeId to, const IpPacket& packet, std::string_view name) {
  capture_packet(packet);
  transmit(to, packet, name);
}

void Network::send_to_all(const IpPacket& packet, std::string_view name) {
  if (!is_silent_) capture_packet(packet);
  for (const NodeId node : machine_.nodes()) {
    if (node != self() && !is_silent_) transmit(node, packet, name);
  }
}

void Network::transmit(NodeId to, const IpPacket& packet, std::string_view name) {
  ++ethernet_traffic_.sent_packets;
  ethernet_traffic_.sent_bytes += packet.payload.size();
  const IpWireHeader header{.protocol = packet.protocol,
                            .hop_limit = packet.hop_limit,
                            .traffic_class = packet.traffic_class,
                            .from = packet.from,
                            .to = packet.to};
  machine_.send_datagram(to, name, raw_bytes(header) + packet.payload);
}

void Network::flush_loopback() {
  if (is_delivering_ || is_silent_ || loopback_.empty()) return;
  os_->cancel_alarm(loopback_alarm_);
  is_delivering_ = true;
  while (!loopback_.empty()) {
    const IpPacket packet = std::move(loopback_.front());
    loopback_.pop_front();
    deliver(packet);
  }
  is_delivering_ = false;
}

void Network::on_message(NodeId from, std::string_view body) {
  std::optional<IpPacket> packet = decode_packet(body);
  if (os_ == nullptr || is_silent_ || !packet) return;
  packet->sender = from;
  if (packet->to.host.is_loopback()) packet->interface = kLoopbackInterface;
  deliver(*packet);
}

void Network::note_attempt(const Endpoint& to, bool has_succeeded) {
  if (attempts_.size() < kAttemptsMax || attempts_.contains(to)) attempts_[to] |= has_succeeded;
}

void Network::note_unknown_name(const std::string& name) {
  if (unknown_names_.size() < kAttemptsMax) unknown_names_.insert(name);
}

std::optional<IpPacket> decode_packet(std::string_view body) {
  if (body.size() < sizeof(IpWireHeader)) return std::nullopt;
  const auto header = from_raw_bytes<IpWireHeader>(body);
  return IpPacket{.protocol = header.protocol,
                  .from = header.from,
                  .to = header.to,
                  .payload = std::string(body.substr(sizeof header)),
                  .hop_limit = header.hop_limit,
                  .traffic_class = header.traffic_class,
                  .interface = kEthernetInterface};
}

void Network::deliver(const IpPacket& packet) {
  Traffic& counts = packet.interface == kLoopbackInterface ? loopback_traffic_ : ethernet_traffic_;
  ++counts.received_packets;
  counts.received_bytes += packet.payload.size();
  if (packet.protocol == IPPROTO_TCP) return tcp_->on_packet(packet);
  if (packet.protocol == IPPROTO_ICMP) return udp_->on_port_unreachable(packet);
  udp_->on_packet(packet);
}

}  // namespace rejoin::sim::real
