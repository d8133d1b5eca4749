// The controller runs on the leader of the cluster's Raft group. It registers processes, and writes
// the leadership of each partition.
//
// It remembers nothing that matters: it decides from the applied state, each write names the
// version that it replaces, and nodes repeat their requests.
#pragma once

#include <optional>

#include "model/tree_map.hpp"
#include "protocols/replication/primary/context.hpp"

namespace rejoin::replication::primary {

class Controller {
 public:
  explicit Controller(Context& context) : context_(context) {}

  void on_request(const ControllerRequest& request);
  void on_local(const LocalEvent& event);
  void on_tick();
  // At the end of each event.
  void flush();

 private:
  void review(PartitionId partition, const TreeSet<NodeId>& live, command::SetRegisters& out);

  Context& context_;
  TreeSet<NodeId> down_;
  std::optional<MonotonicTime> elected_;  // none: this node is not the controller
  std::optional<LogIndex> proposed_;
  bool has_new_partitions_ = true;
  bool is_all_due_ = false;
  TreeSet<PartitionId> due_;
  TreeMap<std::uint64_t, Register> registrations_;
  TreeMap<PartitionId, Change> changes_;
  TreeMap<PartitionId, TreeMap<NodeId, Ballot>> ballots_;
};

}  // namespace rejoin::replication::primary
