// Unix sockets of the types SOCK_STREAM, SOCK_DGRAM and SOCK_SEQPACKET (unix(7), af_unix.c).
//
// Invariants:
// 1. A message waits in its receiver's queue, and counts against its sender's SO_SNDBUF.
// 2. Sockets refer to each other weakly, so the last descriptor closes a socket.
//
// Not here: MSG_OOB, and collecting sockets that are referenced only by each other's queues.
#pragma once

#include <deque>
#include <memory>
#include <vector>

#include "sim/servers/linux/network/socket.hpp"
#include "sim/servers/linux/network/unix_names.hpp"

namespace rejoin::sim::real {

class UnixSocket final : public Socket, public std::enable_shared_from_this<UnixSocket> {
 public:
  UnixSocket(Linux& os, int type);
  ~UnixSocket() override;

  // socketpair(2).
  void pair_with(UnixSocket& other, const GuestThread& thread);

  long bind(GuestThread& thread, const SocketAddress& address) override;
  Outcome connect(GuestThread& thread, const SocketAddress& address) override;
  long listen(GuestThread& thread, int backlog) override;
  Outcome accept(GuestThread& thread, std::shared_ptr<Socket>& accepted) override;
  long shutdown(int how) override;
  [[nodiscard]] SocketAddress local_name() const override;
  [[nodiscard]] SocketAddress peer_name(bool even_if_closed) const override;
  Outcome send(GuestThread& thread, const OutgoingMessage& message) override;
  Outcome receive(GuestThread& thread, IncomingMessage& message) override;
  [[nodiscard]] bool is_listening() const override { return is_listening_; }
  long get_option(int level, int name, std::string& value) override;
  [[nodiscard]] std::uint32_t readiness() override;
  [[nodiscard]] std::size_t waiting_bytes() const override;

  [[nodiscard]] bool is_connected() const { return is_connected_; }

 private:
  friend class UnixNames;

  struct Message {
    std::string data{};
    std::size_t consumed = 0;  // of a stream's bytes
    std::size_t charge = 0;
    std::weak_ptr<UnixSocket> sender{};
    SocketAddress sender_address{};
    int process = 0;  // for SCM_CREDENTIALS; 0 if no credentials were sent
    Nanoseconds time = 0;
    std::vector<std::shared_ptr<OpenFile>> files{};
  };

  [[nodiscard]] std::size_t unsent_bytes() const override { return charged_bytes_; }
  void set_peer(UnixSocket& peer);
  long connect_datagram(GuestThread& thread, const SocketAddress& address);
  // This socket is notified when `other`, whose queue or backlog is full, has room or is closed.
  void watch_for_room_in(UnixSocket& other);
  Outcome wait_for_room_in(UnixSocket& other, GuestThread& thread, int flags);
  [[nodiscard]] bool is_full_for(const UnixSocket& sender) const;
  [[nodiscard]] bool is_writable() const;

  // ---- unix_messages.cpp ----
  Outcome send_stream(GuestThread& thread, const OutgoingMessage& message, Message& next);
  Outcome send_datagram(GuestThread& thread, const OutgoingMessage& message, Message& next);
  Outcome receive_stream(GuestThread& thread, IncomingMessage& message);
  Outcome receive_datagram(GuestThread& thread, IncomingMessage& message);
  void deliver(UnixSocket& receiver, Message message, const GuestThread& thread);
  void add_credentials(int process, IncomingMessage& message) const;
  void drop_first_message();
  void wake_blocked_senders();

  UnixName name_{};
  bool is_connected_ = false;  // stays true when the peer is closed
  std::weak_ptr<UnixSocket> peer_{};
  SocketAddress peer_address_{};  // for when the peer is closed
  int peer_process_ = 0;          // SO_PEERCRED; a listener has its own process here
  bool is_read_shut_ = false;
  bool is_write_shut_ = false;
  std::deque<Message> queue_{};
  std::size_t charged_bytes_ = 0;
  std::vector<std::weak_ptr<UnixSocket>> blocked_senders_{};
  bool is_unaccepted_ = false;  // still in a backlog
  bool is_listening_ = false;
  std::size_t backlog_max_ = 0;
  std::deque<std::shared_ptr<UnixSocket>> backlog_{};
};

}  // namespace rejoin::sim::real
