// A TCP socket: what the system calls do with a connection, and the queue of a listener (tcp(7)).
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "sim/servers/linux/network/inet_socket.hpp"
#include "sim/servers/linux/network/tcp/tcp.hpp"

namespace rejoin::sim::real {

class TcpSocket final : public InetSocket, private TcpOwner {
 public:
  TcpSocket(Linux& os, std::shared_ptr<ControlBlock> block);
  ~TcpSocket() override;

  // ---- Socket ----
  long bind(GuestThread& thread, const SocketAddress& address) override;
  Outcome connect(GuestThread& thread, const SocketAddress& address) override;
  long listen(GuestThread& thread, int backlog) override;
  Outcome accept(GuestThread& thread, std::shared_ptr<Socket>& accepted) override;
  long shutdown(int how) override;
  [[nodiscard]] SocketAddress local_name() const override;
  [[nodiscard]] SocketAddress peer_name(bool even_if_closed) const override;
  Outcome send(GuestThread& thread, const OutgoingMessage& message) override;
  Outcome receive(GuestThread& thread, IncomingMessage& message) override;
  [[nodiscard]] bool is_listening() const override { return binding_.is_listening; }
  long set_option(int level, int name, std::string_view value) override;
  long get_option(int level, int name, std::string& value) override;

  // ---- OpenFile ----
  [[nodiscard]] std::uint32_t readiness() override;
  [[nodiscard]] Forecast forecast() override;
  [[nodiscard]] std::size_t waiting_bytes() const override;
  Outcome control(GuestThread& thread, unsigned request, std::uint64_t argument) override;
  Outcome linger(GuestThread& thread) override;

  [[nodiscard]] const ControlBlock& block() const { return *block_; }
  [[nodiscard]] bool is_kept_by_client() const {
    const ControlBlock* const other = tcp_.other_end(*block_);
    return other != nullptr && other->owner != nullptr && other->owner->keeps_for_reuse();
  }

  // ---- For Tcp, of a listener ----
  [[nodiscard]] const PortBinding& binding() const { return binding_; }
  [[nodiscard]] const tcp::Settings& settings() const { return block_->settings; }
  [[nodiscard]] std::size_t queued() const { return accept_queue_.size(); }
  // The queue takes one more than the backlog (sk_acceptq_is_full).
  [[nodiscard]] bool is_full() const { return queued() > backlog_; }
  void on_connection(std::shared_ptr<ControlBlock> block);

 private:
  // What connect(2) has reported so far.
  enum class Phase : std::uint8_t { unconnected, connecting, connected };

  void on_events(std::uint32_t events) override;
  [[nodiscard]] Attention attention_to_input() const override { return attention(); }
  void on_options_changed() override;
  [[nodiscard]] std::size_t unsent_bytes() const override { return block_->unacknowledged(); }

  long start_connecting(const SocketAddress& address);
  void stop_listening();
  // Ends the connection or the listening, and makes the socket ready for another use.
  void disconnect();
  long send_error(GuestThread& thread, int flags);
  Outcome receive_urgent(GuestThread& thread, IncomingMessage& message);
  // Moves bytes that have arrived to the guest, and counts them in thread.moved. False is EFAULT.
  [[nodiscard]] bool copy_received(GuestThread& thread, const IncomingMessage& message);
  void commit() { tcp_.commit(*block_); }

  // tcp_options.cpp
  long set_tcp_option(int name, int value);
  [[nodiscard]] std::optional<int> tcp_option(int name) const;
  [[nodiscard]] std::string info() const;
  long take_saved_syn(std::string& value);
  Outcome connect_and_send(GuestThread& thread, OutgoingMessage message);
  void copy_buffer_sizes();

  Tcp& tcp_;
  std::shared_ptr<ControlBlock> block_;
  PortBinding binding_{};  // of bind and listen. The connection has its own.
  Phase phase_ = Phase::unconnected;
  bool is_first_connect_ = false;  // the latest connect(2) sent the SYN
  std::vector<std::shared_ptr<TcpSocket>> accept_queue_;
  std::size_t backlog_ = 0;
  int fast_open_queue_ = 0;
  bool reports_unread_ = false;  // TCP_INQ
};

}  // namespace rejoin::sim::real
