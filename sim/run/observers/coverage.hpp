// Coverage: the protocol situations that a run reached, and the kinds of message that it sent. A
// search that never reached a situation has not tested it, however many seeds passed.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "model/campaign_record.hpp"
#include "model/probes.hpp"
#include "model/schedule.hpp"
#include "model/tree_map.hpp"
#include "sim/kernel/kernel.hpp"

namespace rejoin::sim {

// Counts by name. Whatever the schedule cannot reach has no entry.
struct Reached {
  TreeMap<std::string, std::uint64_t> phases{};    // `read during a repair`
  TreeMap<std::string, std::uint64_t> messages{};  // by kind: 1, or 0
};

// The entries that are 0 in the sum of many runs. It lists only those messages that every scenario
// can send: the requests of consensus and membership.
[[nodiscard]] std::vector<Unreached> unreached(const Reached& reached);

// What a schedule must have for a milestone to be reachable.
enum MilestoneNeed : std::uint8_t {
  kNeedsInternals = 1,
  kNeedsCrashes = 2,  // a fault kills or restarts a node
  kNeedsRepairs = 4,
  kNeedsHints = 8,
  kNeedsCollection = 16,
  kNeedsSiblings = 32,
};

// A situation that the phase tracker counts.
struct MilestoneSpec {
  std::string_view name;  // a key in JSON
  unsigned needs;
  std::string_view how;           // a scenario reaches it
  std::string_view message = {};  // that is only sent there
};
inline constexpr MilestoneSpec kMilestones[] = {
    {"leader replaced by another", kNeedsInternals, "a fault with `target: leader`"},
    {"entry taken back", kNeedsInternals, "`isolate: leader` while settings are `set`"},
    {"log compacted", kNeedsInternals, "`raft.snapshot-entries: 4`, and steps that `set`"},
    {"snapshot sent to a server that lagged", kNeedsInternals,
     "`raft: { snapshot-entries: 4, trailing-entries: 0 }`, and steps that `set` while a node is "
     "away",
     "InstallSnapshot"},
    {"start from a compacted log", kNeedsCrashes | kNeedsInternals,
     "`raft.snapshot-entries: 4`, steps that `set`, and a crash after them"},
    {"crash while a log is compacted", kNeedsCrashes | kNeedsInternals,
     "`raft.snapshot-entries: 1`, slow disks, and crashes while settings are `set`"},
    {"member removed", kNeedsInternals, "a node that fails `membership.failures` health checks"},
    {"member back after its removal", kNeedsInternals,
     "a node that fails `membership.failures` health checks, and time for it to rejoin"},
    {"leader lost at a new map", kNeedsInternals,
     "a nemesis with `{ fault: crash, target: leader, when: { rebalanced: any } }`"},
    {"repair completed", kNeedsRepairs, "a node that returns, and time to repair it"},
    {"repair failed", kNeedsRepairs,
     "faults that last longer than `fetch.timeout` while a node returns"},
    {"read during a repair", kNeedsRepairs,
     "reads while a node returns; `network.latency-by-purpose.repair` makes repairs slow"},
    {"write during a repair", kNeedsRepairs,
     "writes while a node returns; `network.latency-by-purpose.repair` makes repairs slow"},
    {"crash during a repair", kNeedsCrashes | kNeedsRepairs,
     "a nemesis with `{ fault: crash, when: { repair-started: any } }`"},
    {"leader lost during a repair", kNeedsRepairs,
     "a nemesis with `{ fault: crash, target: leader, when: { repair-started: any } }`"},
    {"disk lost during another node's repair", kNeedsCrashes | kNeedsRepairs,
     "`restart: { target: node-2, wipe: true }` when another node has just returned"},
    {"no node up", kNeedsCrashes, "`crash: { target: nodes }`, in a nemesis of `mode: outages`"},
    {"unsynced write lost by a crash", kNeedsCrashes | kNeedsInternals,
     "slow disks, and crashes while clients write"},
    {"hint stored", kNeedsHints, "an owner cut off while clients write"},
    {"hint delivered", kNeedsHints, "an owner cut off while clients write, and time after it"},
    {"tombstone collected", kNeedsCollection,
     "deletes, and a run longer than the delay of `tombstones`"},
    {"siblings", kNeedsSiblings, "several clients that write the same keys"},
};

// An index into kMilestones. An unknown name does not compile.
struct Milestone {
  consteval Milestone(const char* name) {
    while (kMilestones[index].name != name) ++index;
  }
  std::size_t index = 0;
};
using MilestoneCounts = std::array<std::uint64_t, std::size(kMilestones)>;

[[nodiscard]] Reached coverage_of(const Schedule& schedule, const MilestoneCounts& counts,
                                  const Traffic& traffic, const Instruments* probes = nullptr);

}  // namespace rejoin::sim
