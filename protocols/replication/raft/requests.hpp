// Serves clients: a partition's leader answers, and any other node redirects (dissertation 6.2).
//
// Invariants:
// 1. A node keeps at most one request of each client.
// 2. A change is answered when its entry is applied. A read is answered then too, or when the
//    leader has confirmed that it still led after the read arrived.
// 3. A request that waits is redirected as soon as another leader is known. Proposing it again is
//    safe, because the state machine recognizes duplicates.
#pragma once

#include <cstdint>
#include <vector>

#include "model/tree_map.hpp"
#include "protocols/replication/raft/partition_state.hpp"
#include "protocols/replication/replication.hpp"

namespace rejoin::replication::groups {

enum class Reads : std::uint8_t { log, read_index, lease };

struct Settings {
  Reads reads = Reads::read_index;
  bool follower_reads = false;
  bool is_joint = false;
  Duration node_timeout{};  // zero: the default of raft::NodeLinks
};

class Requests final : public RequestHandler, public ApplyListener {
 public:
  // `on_full`: the log of the partition has no room for now, so resume() must be called later.
  Requests(const ReplicationParts& parts, Env& env, const Settings& settings,
           std::function<void(PartitionId)> on_full);

  // Requests wait until this is called: the node's groups are open.
  void begin();
  // The leader of the partition has changed, or may accept proposals again.
  void resume(PartitionId partition);
  void answer_confirmed(PartitionId partition);
  void answer_read(RequestId read);

  [[nodiscard]] bool on_request(Address client, const ClientRequest& request) override;
  void on_applied(PartitionId partition, const Command& command, bool succeeded) override;
  // `reviewed`: the partitions for which a timer will call resume().
  void audit(NodeBus& bus, const TreeSet<PartitionId>& reviewed) const;

 private:
  struct Pending {
    Address client;
    std::uint32_t attempt = 0;
    bool is_transaction = false;
    PartitionId partition;
    Command command;
    Term submitted{};     // the term in which this node, as the leader, took it on
    raft::Stamp stamp{};  // of a read that bypasses the log
    bool is_open = true;
    std::pair<Term, std::uint32_t> forwarded{};  // term and attempt of the last ReadIndex
  };

  void serve(Pending& pending);
  void give_reason(const Pending& pending, const raft::Core* core);
  void submit(Pending& pending, const raft::Core& core);
  [[nodiscard]] NodeId next_hop(const Pending& pending, const raft::Core* core) const;
  void answer(Pending& pending, bool succeeded);
  void send(Pending& pending, ClientReply reply);

  NodeId self_;
  Env& env_;
  NodeBus& bus_;
  const ClusterStateMachine& cluster_;
  raft::Raft& raft_;
  const Store& store_;
  std::uint32_t partitions_;
  Settings settings_;
  std::function<void(PartitionId)> on_full_;
  bool has_begun_ = false;
  // Only on_request adds or removes items, so Raft's callbacks may run inside a loop over them.
  std::vector<Pending> pending_;
};

}  // namespace rejoin::replication::groups
