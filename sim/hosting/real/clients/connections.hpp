// The clients' TCP connections to the programs of one node, with TLS and HTTP/2 on top.
//
// Invariants:
// 1. A connection carries one exchange at a time.
// 2. Only connections with a handshake of their own, TLS or HTTP/2, are used again.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "sim/hosting/real/guest_node.hpp"
#include "sim/hosting/real/requests/request_form.hpp"
#include "sim/linux/network/tcp/tcp.hpp"
#include "sim/wire/tls.hpp"

namespace rejoin::sim::real {

class Connections {
 public:
  using Done = std::function<void(Response)>;
  struct Destination {
    Route route{};
    bool uses_tls = false;
    ClientId client{};  // whose address a new connection has
  };

  Connections(GuestNode& node, Network& network) : node_(node), network_(network) {}

  // A StreamExchange or a GrpcExchange. `done` is called at most once, perhaps at once.
  void send(const Destination& to, Exchange exchange, Done done);

 private:
  class End;
  [[nodiscard]] std::unique_ptr<wire::TlsSession> start_tls(bool is_grpc);
  // Whether a connection to that endpoint has not got a single byte yet.
  [[nodiscard]] bool has_unserved(const Endpoint& at) const;

  GuestNode& node_;
  Network& network_;
  std::shared_ptr<const wire::TlsContext> tls_;
  std::vector<std::weak_ptr<ControlBlock>> reusable_;  // busy or idle, the oldest first
};

}  // namespace rejoin::sim::real
