// The interface of all sockets, and the state and SOL_SOCKET options that they share (socket(7)).
// The system calls copy addresses, option values and control messages from and to the guest.
// Errors are negative errnos.
#pragma once

#include <sys/socket.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/servers/linux/descriptors/open_file.hpp"
#include "sim/servers/linux/network/address.hpp"

namespace rejoin::sim::real {

inline constexpr int kSocketBufferDefault = 212'992;  // net.core.{r,w}mem_{default,max}
inline constexpr int kBacklogMax = 4096;              // net.core.somaxconn

// An accepted TCP socket starts with a copy of its listener's.
struct SocketOptions {
  int send_buffer = kSocketBufferDefault;  // as getsockopt reports it, so already doubled
  int receive_buffer = kSocketBufferDefault;
  bool is_send_buffer_locked = false;  // the program has set it, which ends automatic tuning
  bool is_receive_buffer_locked = false;
  Nanoseconds send_timeout = kNever;
  Nanoseconds receive_timeout = kNever;
  int receive_low_water = 1;
  bool lingers = false;
  int linger_seconds = 0;
  bool reuse_address = false;
  bool reuse_port = false;
  bool keep_alive = false;
  bool oob_inline = false;
  bool broadcast = false;
  bool dont_route = false;
  bool no_checksum = false;
  bool pass_credentials = false;
  int timestamp = 0;  // 0, SO_TIMESTAMP or SO_TIMESTAMPNS
  bool reports_drops = false;
  int priority = 0;
  int incoming_cpu = -1;
  int device = 0;        // the interface index of SO_BINDTODEVICE
  int busy_poll_us = 0;  // as on a virtual interface, there is no queue to poll
  std::uint64_t pacing_rate_max = UINT64_MAX;  // bytes a second; only TCP paces
  bool locks_filter = false;
};

struct ControlMessage {
  int level = 0;
  int type = 0;
  std::string data{};
};

struct OutgoingMessage {
  const Buffers& data;
  int flags = 0;
  std::optional<SocketAddress> address{};
  std::vector<ControlMessage> control{};
};

// `receive` fills the buffers and the fields after `flags`.
struct IncomingMessage {
  const Buffers& data;
  int flags = 0;
  SocketAddress address{};
  int result_flags = 0;  // msg_flags: MSG_TRUNC, MSG_OOB, MSG_ERRQUEUE
  std::vector<ControlMessage> control{};
  std::vector<std::shared_ptr<OpenFile>> files{};  // SCM_RIGHTS
};

// One line of /proc/net/tcp or /proc/net/udp.
struct SocketListing {
  int family = AF_INET;
  int state = 0;  // TCP_ESTABLISHED and the others of <netinet/tcp.h>
  Endpoint local{};
  Endpoint remote{};
  std::size_t send_queue = 0;
  std::size_t receive_queue = 0;
  std::uint64_t inode = 0;  // 0: no socket is attached, as in TIME_WAIT
  std::uint32_t drops = 0;
};

class Socket : public OpenFile {
 public:
  Socket(Linux& os, int family, int type, int protocol);

  [[nodiscard]] int family() const { return family_; }
  [[nodiscard]] int type() const { return type_; }
  [[nodiscard]] int protocol() const { return protocol_; }
  [[nodiscard]] std::uint64_t inode() const { return inode_; }
  [[nodiscard]] const SocketOptions& options() const { return options_; }

  // ---- System calls ----
  virtual long bind(GuestThread& thread, const SocketAddress& address) = 0;
  virtual Outcome connect(GuestThread& thread, const SocketAddress& address) = 0;
  // `backlog` is between 0 and kBacklogMax.
  virtual long listen(GuestThread& /*thread*/, int /*backlog*/) { return -EOPNOTSUPP; }
  // Returns 0 and sets `accepted`, or fails, or waits. The caller has a free descriptor for it.
  virtual Outcome accept(GuestThread& /*thread*/, std::shared_ptr<Socket>& /*accepted*/) {
    return -EOPNOTSUPP;
  }
  // `how` is SHUT_RD, SHUT_WR or SHUT_RDWR.
  virtual long shutdown(int /*how*/) { return -EOPNOTSUPP; }
  [[nodiscard]] virtual SocketAddress local_name() const = 0;
  // Empty means ENOTCONN. With `even_if_closed`, for accept(2), a reset connection has a name too.
  [[nodiscard]] virtual SocketAddress peer_name(bool even_if_closed) const = 0;
  // A call that waits begins again with the same message. `thread.moved` is 0 at first and keeps
  // its value meanwhile, so a stream can count its progress there.
  virtual Outcome send(GuestThread& thread, const OutgoingMessage& message) = 0;
  virtual Outcome receive(GuestThread& thread, IncomingMessage& message) = 0;
  [[nodiscard]] virtual bool is_listening() const { return false; }

  // An override handles its own level and passes the others to its base class. `value` has the
  // guest's length. For `get_option`, it holds `length` zero bytes at first, and the caller
  // truncates the result to that length.
  virtual long set_option(int level, int name, std::string_view value);
  virtual long get_option(int level, int name, std::string& value);

  // ---- OpenFile ----
  Outcome read(GuestThread& thread, const Buffers& to, int flags) final;
  Outcome write(GuestThread& thread, const Buffers& from, int flags) final;
  // FIONREAD (`waiting_bytes`), SIOCOUTQ (`unsent_bytes`) and the requests of netdevice(7).
  Outcome control(GuestThread& thread, unsigned request, std::uint64_t argument) override;
  [[nodiscard]] std::string link_target() const final;
  [[nodiscard]] FileStatus status() const final;

  // Returns and clears the pending error (SO_ERROR), a positive errno.
  [[nodiscard]] virtual int take_error() { return std::exchange(error_, 0); }
  void set_error(int error) { error_ = error; }

 protected:
  // Called after every successful setsockopt at the levels SOL_SOCKET, SOL_IP and SOL_IPV6.
  virtual void on_options_changed() {}
  [[nodiscard]] virtual std::size_t unsent_bytes() const { return 0; }

  // Both wait for the next `notify`. They fail with EAGAIN if the call must not block or its
  // SO_RCVTIMEO or SO_SNDTIMEO has passed, and with EINTR or a restart after a signal (signal(7)).
  Outcome wait_to_receive(GuestThread& thread, int flags);
  Outcome wait_to_send(GuestThread& thread, int flags);
  // Adds the control message of SO_TIMESTAMP or SO_TIMESTAMPNS, if one of them is set.
  void add_timestamp(Nanoseconds wall_time, IncomingMessage& message) const;

  SocketOptions options_{};
  int error_ = 0;

 private:
  Outcome wait_within(GuestThread& thread, int flags, Nanoseconds timeout);

  const int family_;
  const int type_;
  const int protocol_;
  const std::uint64_t inode_;
};

// The int at the start of an option's value, or nothing if the value is shorter (EINVAL).
[[nodiscard]] std::optional<int> int_option(std::string_view value);

// The memory that Linux charges to a socket's buffer for a packet of this size (its truesize).
[[nodiscard]] std::size_t socket_buffer_charge(std::size_t size_bytes);

// Copies as much of a datagram as fits, sets MSG_TRUNC, and returns the result of recv(2).
[[nodiscard]] long copy_datagram(const GuestThread& thread, std::string_view datagram,
                                 IncomingMessage& message);

}  // namespace rejoin::sim::real
