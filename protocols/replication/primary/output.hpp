// The inputs and outputs of the pure cores of a partition (leader.hpp, follower.hpp).
//
// A core reads its log, but never changes it, reads a clock or sends. After each input the driver
// carries out the Output in the order of its fields. If the log has changed, it calls review().
#pragma once

#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "model/facts.hpp"
#include "model/partition_map.hpp"
#include "model/probes.hpp"
#include "protocols/client/messages.hpp"
#include "protocols/replication/primary/messages.hpp"

namespace rejoin::replication::primary {

// The state of the node at the time of an input.
struct Input {
  MonotonicTime now;
  WallTime wall;
  const Versioned& known;  // the leadership of the partition
  const PartitionMap& map;
  std::optional<MonotonicTime> controller_heard{};
  std::uint64_t serial = 0;  // of the next LogFetch
  // Owners that are about to leave, although no other node takes their place in the map.
  std::span<const NodeId> drained{};
};

template <class Item>
struct Addressed {
  NodeId to;
  Purpose purpose{};
  Item item;
};

struct Output {
  bool fell_behind = false;
  std::optional<Offset> truncate{};
  std::optional<FullCopy> install{};
  std::vector<Entry> append{};
  std::optional<Offset> commit{};
  std::optional<std::uint64_t> repaired{};  // the records of one round trip
  bool caught_up = false;
  bool gave_up = false;

  std::vector<std::pair<Address, ClientReply>> replies{};
  std::vector<Addressed<Batch>> batches{};
  std::optional<Addressed<Position>> position{};  // to no node: a ballot for the controller
  std::optional<Change> change{};
  std::vector<NodeId> permits_wanted{};
  ProbeSet probes{};
  std::optional<Offset> keep{};  // `commit` must not drop the entries from here on
  std::vector<fact::FullCopyBegun> copies{};

  // Whether it has at most a position, as after most ticks and polls.
  [[nodiscard]] bool is_routine() const {
    return !fell_behind && !truncate && !install && append.empty() && !commit && !repaired &&
           !caught_up && !gave_up && replies.empty() && batches.empty() && !change &&
           permits_wanted.empty() && probes.bits == 0 && copies.empty();
  }

  // Carries out `truncate`, `install`, `append` and `commit`. True if review() is due.
  bool apply_to(Log& log, fact::WriteCause cause) {
    if (truncate) log.truncate(*truncate);
    if (install) log.install(*install);
    for (Entry& entry : append) log.append(std::move(entry), cause);
    if (commit) log.commit(*commit, keep);
    return truncate || install || !append.empty();
  }
};

// The log, settings and output of a core. The references outlive it.
struct Seat {
  NodeId self;
  PartitionId partition;
  const Settings& settings;
  const Log& log;
  Output& output;
};

}  // namespace rejoin::replication::primary
