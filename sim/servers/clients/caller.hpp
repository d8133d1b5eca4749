// Answers the clients of one node by asking its programs, and follows redirects between nodes.
//
// Invariants:
// 1. A redirect to another node goes back to the client, which then asks that node. It therefore
//    crosses the simulated network, and faults affect it.
// 2. A redirect had no effect, so a request whose redirect is not followed is refused.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "model/system.hpp"
#include "model/tree_map.hpp"
#include "sim/servers/clients/sender.hpp"

namespace rejoin::sim::real {

class Caller {
 public:
  Caller(GuestNode& node, Network& network, Supervisor& supervisor)
      : node_(node),
        machine_(node.machine()),
        network_(network),
        sender_(node, network, supervisor) {}

  // Answers the client, unless the outcome is unknown. The forms must outlive the programs.
  void ask(std::vector<Invocation> invocations, const SystemRequest& request);
  // Answers a request that was not sent to the program.
  void refuse(const SystemRequest& request, const std::string& why);
  // Answers a request that `asks_for_owners`. Throws InputError if the reply names no nodes.
  void ask_for_owners(const RequestForm& form, const std::string& pointer,
                      const SystemRequest& request);
  struct Probed {
    bool has_succeeded = false;
    std::string why{};   // of a failure
    std::string text{};  // of the reply if it has succeeded, or else of a command's output
    std::string says{};  // `why`, with the beginning of the body
    bool is_answered = false;
  };
  // A command is killed after `patience`, unless that is 0, and `done` is then not called.
  void probe(const RequestForm& form, Duration patience,
             const std::function<void(const Probed&)>& done);

 private:
  [[nodiscard]] Duration patience_for(const SystemRequest& request) const;
  void conclude(const SystemRequest& request, Reply reply);
  void redirect(const SystemRequest& request, const Reply& reply, bool is_of_before);
  // Logs each distinct line once, up to a limit. Reports show it with the program's output.
  void note(const std::string& opening, const SystemRequest& request, const Reply& reply);

  GuestNode& node_;
  Machine& machine_;
  Network& network_;
  Sender sender_;
  TreeMap<OperationKind, TreeSet<std::string>> notes_;
  bool has_found_value_ = false;
  TreeSet<std::string> mismatches_;
};

}  // namespace rejoin::sim::real
