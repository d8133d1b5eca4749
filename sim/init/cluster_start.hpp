// Watches a cluster start, before any client asks it anything. It finds the ports of each node, and
// explains a start that fails.
#pragma once

#include <string>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/init/trial_runs.hpp"
#include "sim/servers/witness.hpp"

namespace rejoin::app {

struct NodeStart {
  sim::ProgramLife life{};
  std::vector<std::string> lines{};        // that it printed
  std::vector<std::string> later_lines{};  // the same in the run of watch_writes
};

struct ClusterStart {
  TreeMap<NodeId, NodeStart> nodes{};  // node-1 is always there
  TreeSet<std::string> others{};       // the nodes that node-1 sent something to
  std::string inexact{};               // why a replay may differ; empty: nothing is known
  Duration watched{};
  bool shares_localhost = false;
  std::vector<std::string> notes{};  // sentences about what was set, or may be wrong
  std::string error{};               // text for standard error, if the cluster has not come up
  NodeId finished{};                 // Its program has ended well, and has left nothing running.

  // The TCP ports of a node that clients reach, in ascending order.
  [[nodiscard]] std::vector<std::uint16_t> client_ports(NodeId node) const;
  // The addresses that the node tried and never reached, each with the likely reason.
  [[nodiscard]] std::vector<std::string> tried_in_vain(NodeId node) const;
  // Those addresses and the node's last lines, indented.
  [[nodiscard]] std::string evidence_of(NodeId node) const;
};

// Sets `date`, `localhost` and the nodes' `ports` where the trials need them. Clients will use the
// ports of `asked`, and those of the given requests.
[[nodiscard]] ClusterStart watch_start(TrialRuns& trials, TreeSet<std::uint16_t> asked);
// Updates what the nodes printed and tried with a run in which each gets a write.
void watch_writes(const TrialRuns& trials, const SystemKeys& keys, ClusterStart& start);

}  // namespace rejoin::app
