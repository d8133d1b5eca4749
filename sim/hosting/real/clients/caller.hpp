// Sends the requests of clients to the program on one node, each on a new connection, and follows
// redirects.
//
// Invariants:
// 1. A redirect to another node goes back to the client, which then asks that node. It therefore
//    crosses the simulated network, and faults affect it.
// 2. A redirect had no effect, so a request whose redirect is not followed is refused.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "model/system.hpp"
#include "sim/hosting/real/clients/request_forms.hpp"
#include "sim/hosting/real/container/variables.hpp"
#include "sim/linux/network/network.hpp"

namespace rejoin::sim::real {

class Caller {
 public:
  // `is_running`: false while the programs of the node are being destroyed.
  Caller(Machine& machine, Network& network, const ValueMask& mask,
         std::function<bool()> is_running)
      : machine_(machine), network_(network), mask_(mask), is_running_(std::move(is_running)) {}

  // Answers the client, unless the outcome is unknown. The form must outlive the programs.
  void ask(const RequestForm& form, const SystemRequest& request);
  // The same for a transaction, of FunctionForms::invocations_of.
  void ask(const std::vector<Invocation>& invocations, const SystemRequest& request);
  // Answers a request that was not sent to the program.
  void refuse(const SystemRequest& request, const std::string& why);
  // Answers a request that `asks_for_owners`. Throws InputError if the reply names no nodes.
  void ask_for_owners(const RequestForm& form, const std::string& pointer,
                      const SystemRequest& request);
  // With Intent::read, a success has a value. A failure has its reason instead.
  using Probed = std::function<void(bool has_succeeded, std::string_view value)>;
  void probe(const RequestForm& form, Intent intent, const Probed& done);

 private:
  using Done = std::function<void(const Reply&)>;
  using Begin = std::function<Exchange(const Route&)>;
  struct Call {
    Begin begin{};
    SystemRequest request{};
    Route route{};
    Done done{};
    unsigned redirects = 0;  // within this node
  };
  void start(std::uint16_t port, Begin begin, const SystemRequest& request);
  // Follows redirects within this node. `done` gets those to other hosts.
  void send(const Call& call);
  void conclude(const SystemRequest& request, const Reply& reply);
  void redirect(const SystemRequest& request, const Reply& reply);
  // None: the host is not a node of the cluster.
  [[nodiscard]] NodeId node_at(const Route& route) const;
  // Logs each distinct line once, up to a limit. Reports show it with the program's output.
  void note(const std::string& opening, const SystemRequest& request, const Reply& reply);

  Machine& machine_;
  Network& network_;
  const ValueMask& mask_;
  const std::function<bool()> is_running_;
  std::map<OperationKind, std::set<std::string>> notes_;
  bool has_found_value_ = false;
  std::set<std::string> mismatches_;
};

}  // namespace rejoin::sim::real
