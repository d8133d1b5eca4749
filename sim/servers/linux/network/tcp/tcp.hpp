// The TCP of one machine: its ports, listeners and connections. It drives each Connection with the
// machine's clock and packets.
//
// Invariants:
// 1. Segments between two ends on this machine arrive before commit() returns.
// 2. A connection stays in the table until it is closed, even if its socket has gone.
// 3. A connection has at most one alarm, which only ever moves to an earlier time.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/servers/linux/descriptors/attention.hpp"
#include "sim/servers/linux/network/network.hpp"
#include "sim/servers/linux/network/ports.hpp"
#include "sim/servers/linux/network/socket.hpp"
#include "sim/servers/linux/network/tcp/connection.hpp"

namespace rejoin::sim::real {

class TcpSocket;

// The user of a connection: a socket, or a client of the simulator.
class TcpOwner {
 public:
  virtual ~TcpOwner() = default;
  // See Connection::take_events(). It may use any connection.
  virtual void on_events(std::uint32_t events) = 0;
  [[nodiscard]] virtual Attention attention_to_input() const { return Attention::none; }
  // Whether it is a client of the simulator that holds the connection open for later requests.
  [[nodiscard]] virtual bool keeps_for_reuse() const { return false; }
};

// A connection with its addresses (RFC 9293, 3.3.1). Call Tcp::commit() after changing one.
class ControlBlock final : public tcp::Connection,
                           public std::enable_shared_from_this<ControlBlock> {
 public:
  ControlBlock(Tcp& tcp, int address_family) : family(address_family), tcp_(tcp) {}

  const int family;
  PortBinding binding{};
  Endpoint remote{};
  NodeId peer{};  // the machine of `remote`; none if both ends are on this one
  std::uint64_t inode = 0;
  TcpOwner* owner = nullptr;
  std::unique_ptr<TcpOwner> client{};  // the owner, if that has no other place to live

 private:
  friend class Tcp;
  [[nodiscard]] Nanoseconds now() const override;
  void emit(const tcp::Segment& segment, bool is_fresh) override;

  Tcp& tcp_;
  TcpSocket* listener_ = nullptr;  // until the handshake ends
  bool is_connecting_ = false;     // a program's connect(2), until the handshake ends
  bool is_in_table_ = false;
  bool is_changed_ = false;
  std::uint64_t alarm_ = 0;
  Nanoseconds alarm_at_ = tcp::kNoDeadline;
  Nanoseconds time_wait_end_ = tcp::kNoDeadline;
};

class Tcp {
 public:
  Tcp(Linux& os, Network& network, std::uint64_t entropy);

  [[nodiscard]] std::shared_ptr<Socket> make_socket(int family);
  void on_packet(const IpPacket& packet);
  [[nodiscard]] std::vector<SocketListing> sockets() const;
  // Where the simulator's clients reach a listener on that port, if they can. They run on the same
  // host as a machine that shares localhost.
  [[nodiscard]] std::optional<Endpoint> entrance(std::uint16_t port, bool is_ipv6 = false) const;
  // Null unless both ends of the connection are on this machine.
  [[nodiscard]] const ControlBlock* other_end(const ControlBlock& block) const;
  // `8080, 9000`, or `none`.
  [[nodiscard]] std::string open_ports() const;
  // Ends the connections to a node as a reset would, and returns their number. Their sockets learn
  // of it when the machine runs next.
  std::uint64_t reset_connections(NodeId peer);

  // ---- For sockets and clients. Errors are negative errnos. ----
  long bind(PortBinding& binding);
  void unbind(const PortBinding& binding);
  // The socket is bound.
  long listen(TcpSocket& socket, PortBinding& binding);
  void stop_listening(const TcpSocket& socket);
  // Sends a SYN from block.binding to block.remote. It chooses the local port if that is 0.
  long connect(ControlBlock& block);
  // Delivers local segments, sets alarms, and tells owners of events.
  void commit(ControlBlock& block);

 private:
  friend class ControlBlock;
  using Key = std::pair<Endpoint, Endpoint>;  // local, remote

  [[nodiscard]] bool is_near(const IpAddress& host) const;
  [[nodiscard]] TcpSocket* listener_at(const Endpoint& at, const Endpoint& from) const;
  [[nodiscard]] bool claim(const Key& key);
  [[nodiscard]] bool choose_port(ControlBlock& block);
  [[nodiscard]] tcp::Sequence initial_sequence();
  void send(const Key& key, NodeId peer, const tcp::Segment& segment, bool is_fresh);
  void deliver(const IpPacket& packet);
  void on_syn(TcpSocket& listener, const Key& key, NodeId peer, const tcp::Segment& syn);
  void insert(ControlBlock& block);
  void update(ControlBlock& block);
  void flush();
  void set_alarm(ControlBlock& block);
  void expire_time_wait();

  Linux& os_;
  Network& network_;
  const std::uint64_t entropy_;
  std::uint64_t opened_ = 0;
  std::uint64_t port_cursor_;
  PortTable ports_;
  std::vector<const PortBinding*> bound_;  // by sockets; connect() avoids their ports
  std::vector<TcpSocket*> listeners_;
  TreeMap<Key, std::shared_ptr<ControlBlock>> connections_;
  std::deque<std::shared_ptr<ControlBlock>> time_wait_;  // oldest first
  std::deque<std::shared_ptr<ControlBlock>> changed_;
  std::deque<IpPacket> near_packets_;
};

}  // namespace rejoin::sim::real
