// Carries out one request on one node, with everything that its protocol needs: the read that
// precedes it, redirects within the node, the types of a gRPC server, or the bucket of S3.
//
// Invariant: a request is sent again only if it certainly has had no effect.
//
// Not here: redirects to other nodes, and answers to clients (caller.hpp).
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/servers/clients/commons.hpp"
#include "sim/servers/clients/connections.hpp"
#include "sim/servers/clients/wire/grpc_reflection.hpp"
#include "sim/servers/host/supervisor/supervisor.hpp"

namespace rejoin::sim::real {

// Where a redirect from another node has sent a request, or the read that precedes it.
struct Detour {
  Route route{};
  bool is_of_before = false;
};

class Sender {
 public:
  struct Call {
    std::vector<Invocation> invocations{};
    ClientId client{1};
    Duration patience{};  // after which a command is killed, and an endless reply is cut off
    bool is_inspection = false;
    std::optional<Detour> detour{};
    // The reply has a `redirect` only if that leads away from the node.
    std::function<void(Reply reply, bool is_of_before)> done{};
  };

  Sender(GuestNode& node, Network& network, Supervisor& supervisor);

  // Within an event of the node. The forms must outlive the programs.
  void perform(Call call);
  // None: the host is not a node of the cluster.
  [[nodiscard]] NodeId node_at(const Route& route) const;

 private:
  // One request on the wire.
  struct Attempt {
    std::vector<Invocation> invocations{};
    ClientId client{};
    Duration patience{};
    Route route{};
    bool is_inspection = false;
    std::function<void(Reply)> done{};
    unsigned redirects = 0;  // within this node
    unsigned waits = 0;      // for the bucket

    [[nodiscard]] const RequestForm& form() const { return *invocations.front().form; }
    [[nodiscard]] bool only_reads() const;
  };
  using Shared = std::shared_ptr<Attempt>;

  [[nodiscard]] Connections::Destination destination_of(const Attempt& attempt) const;
  void send(const Shared& attempt);
  void run(const Shared& attempt, CommandExchange command);
  void reflect(const Shared& attempt, const std::shared_ptr<wire::GrpcReflection>& reflection);
  void on_response(const Shared& attempt, Response response);
  // False if the response stands.
  [[nodiscard]] bool awaits_bucket(const Shared& attempt, Response& response);
  void record(const Attempt& attempt, const Response& response) const;
  [[nodiscard]] std::shared_ptr<const wire::ProtoTypes>& types_of(const RequestForm& form);

  GuestNode& node_;
  Network& network_;
  Supervisor& supervisor_;
  const std::shared_ptr<ClientCommons> commons_;
  Connections connections_;
  TreeSet<std::uint16_t> answering_ports_;  // They have sent a valid reply.
};

}  // namespace rejoin::sim::real
