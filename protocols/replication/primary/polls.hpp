// The polls between this node and the others, and the partitions that sleep through them.
//
// A partition sleeps when neither a tick nor an unchanged poll can give it work, so that an idle
// partition costs no time.
//
// Invariants:
// 1. The driver wakes a partition before it gives any input to its leader or follower.
// 2. Sleep changes no message. A leader that wakes is first told of the last poll that it missed.
#pragma once

#include <memory>
#include <vector>

#include "model/tree_map.hpp"
#include "protocols/replication/primary/context.hpp"
#include "protocols/replication/primary/fetch_session.hpp"
#include "protocols/replication/primary/follower.hpp"
#include "protocols/replication/primary/leader.hpp"

namespace rejoin::replication::primary {

// This node's part in one partition.
struct Replica {
  std::unique_ptr<Log> log;  // null until it is needed
  Epoch epoch;
  std::unique_ptr<Leader> leader;
  std::unique_ptr<Follower> follower;
  bool is_cleanup_due = false;
  bool is_awake = false;
  Change proposed{};                   // the last one sent; only kept in an audit
  std::uint64_t reported_version = 0;  // of its leadership
  std::uint64_t followed_version = 0;  // the last one in which this process was a follower
};

class Polls {
 public:
  Polls(Context& context, std::vector<Replica>& replicas)
      : context_(context), replicas_(replicas) {}

  Replica& wake(PartitionId partition);
  // A tick calls these in order. The first returns the partitions to visit, ascending.
  [[nodiscard]] std::vector<PartitionId> begin_tick();
  void on_visited(PartitionId partition);
  void add_messages();
  void try_to_sleep(PartitionId partition, const Input& in);
  // Tells a sleeping leader of the polls that it has missed, without waking it.
  void update(PartitionId partition);

  // Replaces the positions of the fetch by those that the leaders have to see.
  void on_fetch(LogFetch& fetch);
  void on_batches(const LogBatches& message);
  // A new primary has some time to give its first answer.
  void expect(NodeId primary);
  // A primary that has been silent for longer may have entries that are missing here.
  [[nodiscard]] bool is_heard(NodeId primary) const;

  // False if the poll need not be sent.
  [[nodiscard]] bool prepare(NodeId primary, LogFetch& poll);
  // For an empty answer.
  [[nodiscard]] Prompt take_prompt(NodeId follower);

 private:
  struct Poll {
    Holder from{};
    std::uint64_t serial = 0;
    MonotonicTime at{};
  };
  struct Peer {
    PollSender sender;
    std::optional<MonotonicTime> heard;
    PollReceiver receiver;
    Poll last;  // of the complete ones, that with the greatest serial
    Prompt prompt = Prompt::none;
    TreeSet<PartitionId>
        lagging;  // those that this node leads, and of which the peer lacks entries
  };

  void prompt(NodeId node, Prompt wanted);
  void wake_all(const PolledPositions& positions);
  [[nodiscard]] bool is_idle(const LogFetch& fetch, const Position& position) const;

  Context& context_;
  std::vector<Replica>& replicas_;
  TreeMap<NodeId, Peer> peers_;
  std::vector<PartitionId> awake_;
};

}  // namespace rejoin::replication::primary
