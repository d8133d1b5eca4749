// The local ports of one protocol, with Linux's rules for sharing them (inet_connection_sock.c,
// udp.c).
#pragma once

#include <cstdint>
#include <map>

#include "sim/servers/linux/network/address.hpp"

namespace rejoin::sim::real {

inline constexpr std::uint16_t kFirstEphemeralPort = 32'768;  // net.ipv4.ip_local_port_range
inline constexpr std::uint16_t kLastEphemeralPort = 60'999;

struct PortRange {
  std::uint16_t first = kFirstEphemeralPort;
  std::uint16_t count = kLastEphemeralPort - kFirstEphemeralPort + 1;

  // Cycles through the range.
  [[nodiscard]] std::uint16_t at(std::uint64_t turn) const {
    return static_cast<std::uint16_t>(first + turn % count);
  }
};

struct PortSharing {
  bool is_v6_only = false;
  bool reuse_address = false;
  bool reuse_port = false;
};

// A claim on a port. Its owner may be a socket, or a connection that has outlived its socket.
// While it is in a table, it must not move, and every field but the port may change.
struct PortBinding {
  Endpoint local{};
  PortSharing sharing{};
  bool is_listening = false;  // SO_REUSEADDR does not share a port with a listener
  bool is_time_wait = false;  // SO_REUSEPORT on a new socket suffices if this one has it too
};

class PortTable {
 public:
  PortTable(PortRange ephemeral, std::uint64_t entropy)
      : ephemeral_(ephemeral), entropy_(entropy) {}

  // Adds the binding, and draws an unused ephemeral port if its port is 0. Returns 0 or
  // -EADDRINUSE.
  long bind(PortBinding& binding);
  // Adds the binding without a check, for an accepted connection or a port chosen by connect.
  void insert(const PortBinding& binding);
  // Does nothing if the binding is not in the table.
  void erase(const PortBinding& binding);
  // True if another binding excludes this one. listen(2) checks again.
  [[nodiscard]] bool conflicts(const PortBinding& binding) const;
  [[nodiscard]] bool is_used(std::uint16_t port) const { return bindings_.contains(port); }
  [[nodiscard]] const PortRange& ephemeral() const { return ephemeral_; }

 private:
  std::multimap<std::uint16_t, const PortBinding*> bindings_;
  const PortRange ephemeral_;
  const std::uint64_t entropy_;
  std::uint64_t turn_ = 0;
};

}  // namespace rejoin::sim::real
