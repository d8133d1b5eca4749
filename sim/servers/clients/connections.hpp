// The clients' TCP connections to the programs of one node, with TLS and HTTP/2 on top.
//
// Invariants:
// 1. A connection carries one exchange at a time.
// 2. A connection with a handshake of its own, TLS or HTTP/2, is kept for as long as the server
//    allows. For the others, see reuse.hpp.
// 3. Every reply ends: one that grows too long, or that keeps arriving too late, is rejected.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/servers/clients/commons.hpp"
#include "sim/servers/clients/requests/request_form.hpp"
#include "sim/servers/clients/reuse.hpp"
#include "sim/servers/clients/wire/tls.hpp"
#include "sim/servers/host/guest_node.hpp"
#include "sim/servers/linux/network/tcp/tcp.hpp"

namespace rejoin::sim::real {

class Connections {
 public:
  using Done = std::function<void(Response)>;
  struct Destination {
    Route route{};
    bool uses_tls = false;
    ClientId client{};       // whose address a new connection has
    bool is_shared = false;  // The result of `shares`.
    Duration patience{};     // after which nobody waits for the reply; 0 is no limit
  };

  Connections(GuestNode& node, Network& network, ClientCommons& commons)
      : node_(node), network_(network), commons_(commons) {}

  // Whether such a request may use a connection that others use before or after it.
  [[nodiscard]] bool shares(const RequestForm& form, const Route& route, RequestUse use) const;
  // A StreamExchange or a GrpcExchange. `done` is called at most once, perhaps at once.
  void send(const Destination& to, Exchange exchange, Done done);
  // The programs may stop or change. This closes the idle connections without a handshake, which
  // could delay a graceful stop, and forgets what the servers have allowed.
  void release();

 private:
  class End;
  using Block = std::shared_ptr<ControlBlock>;

  [[nodiscard]] std::unique_ptr<wire::TlsSession> start_tls(bool is_grpc);
  // The open connections for which `is_it` holds, the oldest first.
  [[nodiscard]] std::vector<Block> find(const std::function<bool(const End&)>& is_it) const;
  void close_idle(const std::function<bool(const End&)>& is_chosen);
  [[nodiscard]] std::size_t reply_bytes_max() const;

  GuestNode& node_;
  Network& network_;
  ClientCommons& commons_;
  std::shared_ptr<const wire::TlsContext> tls_;
  std::vector<std::weak_ptr<ControlBlock>> open_;  // busy or idle, the oldest first
  TreeMap<std::uint16_t, Reuse> ports_;
};

}  // namespace rejoin::sim::real
