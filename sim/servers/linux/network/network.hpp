// The IP layer of a machine. It has the interfaces `lo` and `eth0`, and reaches the other nodes of
// the cluster and nothing else. Each packet between nodes is one datagram of the simulated network,
// which may delay, lose, duplicate or reorder it.
//
// Invariants:
// 1. `send` never calls back into a protocol. Packets for this machine wait in a queue.
// 2. After `silence`, no packet leaves or arrives.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "model/system.hpp"
#include "model/tree_map.hpp"
#include "sim/servers/linux/network/lan.hpp"

namespace rejoin::sim::real {

class Linux;
class Tcp;
class Udp;
class UnixNames;

inline constexpr int kLoopbackInterface = 1;
inline constexpr int kEthernetInterface = 2;
inline constexpr int kLoopbackMtu = 65'536;
inline constexpr int kEthernetMtu = 1'500;
inline constexpr std::uint8_t kDefaultHopLimit = 64;

struct IpPacket {
  std::uint8_t protocol = 0;  // IPPROTO_TCP, IPPROTO_UDP or IPPROTO_ICMP
  Endpoint from{};
  Endpoint to{};
  std::string payload{};  // of any size: fragmentation is not simulated
  std::uint8_t hop_limit = kDefaultHopLimit;
  std::uint8_t traffic_class = 0;
  int interface = kLoopbackInterface;  // on which it arrived
  NodeId sender{};                     // if it arrived from another machine
};

// Of a datagram of the simulated network. Nothing if it is too short.
[[nodiscard]] std::optional<IpPacket> decode_packet(std::string_view body);

class Network {
 public:
  Network(Machine& machine, std::shared_ptr<Lan> lan, std::uint64_t entropy);
  Network(const Network&) = delete;
  Network& operator=(const Network&) = delete;
  ~Network();

  // Creates the protocols: `Tcp(Linux&, Network&, std::uint64_t entropy)` and the others.
  void attach(Linux& os);
  // The machines of client-1 to client-N can be reached, too.
  void add_client_machines(std::uint32_t count) { client_machines_ = count; }
  // The machine has lost power. Its Linux may be destroyed from now on, before this object.
  void silence() { is_silent_ = true; }
  [[nodiscard]] bool is_silent() const { return is_silent_; }

  [[nodiscard]] Tcp& tcp() const { return *tcp_; }
  [[nodiscard]] Udp& udp() const { return *udp_; }
  [[nodiscard]] UnixNames& unix_names() const { return *unix_names_; }

  // ---- Routing ----
  [[nodiscard]] Lan& lan() const { return *lan_; }
  [[nodiscard]] NodeId self() const { return machine_.node(); }
  [[nodiscard]] bool is_self(const IpAddress& host) const;
  // None if no node has the address.
  [[nodiscard]] NodeId node_at(const IpAddress& host) const;
  // The other machine that gets packets for this endpoint. None: this one does, or nobody.
  [[nodiscard]] NodeId next_hop(int protocol, const Endpoint& to) const;
  // The source address for unicast packets to `destination` from a socket that is bound to `bound`,
  // which may be a wildcard. Nothing (ENETUNREACH) unless it is this machine or another node.
  [[nodiscard]] std::optional<IpAddress> source_for(const IpAddress& destination,
                                                    const IpAddress& bound) const;

  // ---- Packets ----
  // Sends a unicast packet of UDP or ICMP. `name` appears in traces. A packet without a route is
  // dropped.
  void send(IpPacket packet, std::string_view name);
  // The same if the machine that gets it is known.
  void send_to(NodeId to, const IpPacket& packet, std::string_view name);
  // Sends a copy to every other node.
  void send_to_all(const IpPacket& packet, std::string_view name);
  // Delivers the queued packets for this machine, and the replies to them, unless a delivery is
  // already under way. Otherwise an alarm delivers them at the current time.
  void flush_loopback();
  // A datagram of the simulated network has arrived. TCP packets go to `Tcp::on_packet`.
  void on_message(NodeId from, std::string_view body);

  // ---- For diagnoses ----
  // The first endpoints to which programs have tried to connect, and whether they ever could.
  void note_attempt(const Endpoint& to, bool has_succeeded);
  void note_unknown_name(const std::string& name);
  [[nodiscard]] const TreeMap<Endpoint, bool>& attempts() const { return attempts_; }
  [[nodiscard]] const TreeSet<std::string>& unknown_names() const { return unknown_names_; }

  struct Traffic {
    std::uint64_t received_packets = 0;
    std::uint64_t received_bytes = 0;
    std::uint64_t sent_packets = 0;
    std::uint64_t sent_bytes = 0;
  };
  [[nodiscard]] const Traffic& traffic(int interface) const {
    return interface == kLoopbackInterface ? loopback_traffic_ : ethernet_traffic_;
  }

 private:
  void transmit(NodeId to, const IpPacket& packet, std::string_view name);
  void deliver(const IpPacket& packet);

  Machine& machine_;
  const std::shared_ptr<Lan> lan_;
  const std::optional<IpAddress> extra_address_;
  const std::uint64_t entropy_;
  std::uint32_t client_machines_ = 0;
  Linux* os_ = nullptr;
  bool is_silent_ = false;
  bool is_delivering_ = false;
  std::uint64_t loopback_alarm_ = 0;
  std::deque<IpPacket> loopback_;
  TreeMap<Endpoint, bool> attempts_;
  TreeSet<std::string> unknown_names_;
  Traffic loopback_traffic_{};
  Traffic ethernet_traffic_{};
  std::unique_ptr<UnixNames> unix_names_;
  std::unique_ptr<Udp> udp_;
  std::unique_ptr<Tcp> tcp_;
};

}  // namespace rejoin::sim::real
