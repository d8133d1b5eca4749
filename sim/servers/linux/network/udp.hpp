// UDP (udp(7)), with multicast and broadcast.
#pragma once

#include <deque>
#include <memory>
#include <vector>

#include "sim/servers/linux/network/inet_socket.hpp"

namespace rejoin::sim::real {

class UdpSocket final : public InetSocket {
 public:
  UdpSocket(Linux& os, int family);
  ~UdpSocket() override;

  long bind(GuestThread& thread, const SocketAddress& address) override;
  Outcome connect(GuestThread& thread, const SocketAddress& address) override;
  long shutdown(int how) override;
  [[nodiscard]] SocketAddress local_name() const override;
  [[nodiscard]] SocketAddress peer_name(bool even_if_closed) const override;
  Outcome send(GuestThread& thread, const OutgoingMessage& message) override;
  Outcome receive(GuestThread& thread, IncomingMessage& message) override;
  long set_option(int level, int name, std::string_view value) override;
  long get_option(int level, int name, std::string& value) override;
  [[nodiscard]] std::uint32_t readiness() override;
  [[nodiscard]] Forecast forecast() override {
    const bool is_empty = error_ == 0 && queue_.empty();
    return is_empty && is_nonblocking() ? Forecast{kOffersEmptyRead} : Forecast{};
  }
  [[nodiscard]] std::size_t waiting_bytes() const override;

 private:
  friend class Udp;

  struct Datagram {
    IpPacket packet{};
    Nanoseconds arrival = 0;  // wall time
    std::uint32_t earlier_drops = 0;
  };
  struct Membership {
    IpAddress group{};
    int interface = 0;
    friend bool operator==(const Membership&, const Membership&) = default;
  };

  void on_options_changed() override { binding_.sharing = port_sharing(); }
  long bind_to(const Endpoint& local);
  void unbind();
  void disconnect();

  // ---- Sending ----
  // Fills in everything but the payload.
  long address_packet(const OutgoingMessage& message, IpPacket& packet) const;
  long route(IpPacket& packet) const;
  [[nodiscard]] std::size_t payload_max(const IpPacket& packet) const;
  void push_pending();

  // ---- Receiving ----
  // How closely the socket matches packets from `remote` to `local`. Negative if it does not.
  [[nodiscard]] int score(const Endpoint& local, const Endpoint& remote, int interface) const;
  [[nodiscard]] bool has_joined(const Membership& membership) const;
  void enqueue(const IpPacket& packet);
  void on_port_unreachable(const IpPacket& report);
  Outcome receive_error(GuestThread& thread, IncomingMessage& message);

  // ---- udp_options.cpp ----
  long change_membership(int level, int name, std::string_view value);
  long set_multicast_interface(int level, std::string_view value);
  long apply_control(const ControlMessage& control, IpPacket& packet) const;
  void add_control(const Datagram& datagram, IncomingMessage& message) const;

  PortBinding binding_{};
  bool has_chosen_host_ = false;  // by bind(2), so that it stays after a disconnect
  bool has_chosen_port_ = false;
  std::optional<Endpoint> peer_{};
  bool is_read_shut_ = false;
  bool is_write_shut_ = false;
  std::deque<Datagram> queue_{};
  std::deque<Datagram> errors_{};  // for MSG_ERRQUEUE
  std::size_t charged_bytes_ = 0;  // of both queues, against SO_RCVBUF
  std::uint32_t drops_ = 0;
  bool is_corked_ = false;
  std::optional<IpPacket> pending_{};  // collected under UDP_CORK or MSG_MORE
  std::vector<Membership> memberships_{};
  int multicast_interface_ = 0;
  IpAddress multicast_source_ = IpAddress::any(AF_INET);
  int multicast_interface6_ = 0;
};

// The bound UDP sockets of a machine.
class Udp {
 public:
  Udp(Network& network, std::uint64_t entropy)
      : network_(network), ports_(network.lan().ephemeral_ports(network.self()), entropy) {}

  void on_packet(const IpPacket& packet);
  // `report` goes back from the closed port to the sender. It quotes the start of the payload.
  void on_port_unreachable(const IpPacket& report);
  [[nodiscard]] std::vector<SocketListing> sockets() const;
  // The multicast groups that sockets have joined on the interface, once for each socket.
  [[nodiscard]] std::vector<IpAddress> groups(int interface) const;

  struct Counters {
    std::uint64_t received = 0;
    std::uint64_t without_port = 0;
    std::uint64_t overflows = 0;
    std::uint64_t sent = 0;
  };
  [[nodiscard]] const Counters& counters() const { return counters_; }

 private:
  friend class UdpSocket;

  [[nodiscard]] UdpSocket* find(const IpPacket& packet) const;
  void deliver_to_all(const IpPacket& packet);

  Network& network_;
  PortTable ports_;
  std::vector<UdpSocket*> sockets_;  // bound or not, oldest first
  Counters counters_{};
};

}  // namespace rejoin::sim::real
