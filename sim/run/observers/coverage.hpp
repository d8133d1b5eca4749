// What a run came through: phases of protocols, pairs of them, branches of recovery, and kinds of
// messages. A campaign of which no seed came through something has not tried it, however many
// seeds passed.
//
// Invariants:
// 1. It watches, and changes nothing of the run.
// 2. What this schedule has no place for is not among what it could have come through.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "model/facts.hpp"
#include "model/records/campaign_record.hpp"
#include "model/schedule.hpp"
#include "sim/invariants/world.hpp"
#include "sim/kernel/kernel.hpp"

namespace rejoin::sim {

// By name, how often; 0: it could have been, and was not.
struct Reached {
  std::map<std::string, std::uint64_t> phases{};    // `read during a repair`
  std::map<std::string, std::uint64_t> messages{};  // by kind: 1, or 0
};

// Of the sums of many runs, what is 0. Of messages only those that no scenario is without: of
// consensus and membership, and not their answers.
[[nodiscard]] std::vector<Unreached> unreached(const Reached& reached);

class Coverage {
 public:
  enum Phase : std::uint8_t {
    leader_replaced,
    entry_taken_back,
    log_compacted,
    snapshot_installed,
    started_from_snapshot,
    crash_while_compacting,
    member_removed,
    member_returned,
    leader_lost_at_new_map,
    repair_completed,
    repair_failed,
    read_during_repair,
    write_during_repair,
    crash_during_repair,
    leader_lost_during_repair,
    disk_lost_during_repair,
    nobody_up,
    write_lost_by_crash,
    hint_stored,
    hint_delivered,
    tombstone_collected,
    concurrent_writes,
    kPhases,
  };

  explicit Coverage(const Schedule& schedule) : schedule_(schedule) {}
  // After the world has absorbed the fact.
  void watch(MonotonicTime at, const FactSource& source, const Fact& fact, const World& world);
  [[nodiscard]] Reached finish(const Traffic& traffic) const;

 private:
  struct Node {
    bool up = false;
    bool leads = false;
    bool has_log = false;     // more than what the founders or a snapshot gave it
    bool compacted = false;   // its log, ever
    bool compacting = false;  // until the next sync
    MonotonicTime map{};      // when it applied the last one, as the leader
    std::set<PartitionId> repairing{};
  };

  void count(Phase phase) { ++counts_[phase]; }
  void on_consensus(MonotonicTime at, Node& node, const Fact& fact);
  void on_repair(Node& node, const Fact& fact);
  void on_data(const Node& node, const Fact& fact);
  void on_stop(MonotonicTime at, NodeId id, Node& node, const World& world);
  void on_leader_lost(MonotonicTime at, Node& node);
  void on_read(const Operation& read, const World& world);
  [[nodiscard]] bool any_repairs() const;

  const Schedule& schedule_;
  std::array<std::uint64_t, kPhases> counts_{};
  std::map<NodeId, Node> nodes_;
  bool led_ = false;  // somebody has
};

}  // namespace rejoin::sim
