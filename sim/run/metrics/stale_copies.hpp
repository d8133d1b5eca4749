// Which copies of keys are stale or missing now, as a row of the table counts them
// (World::copy_of): on nodes that are up, members and owners.
//
// Invariant: a fact costs what it changes: the copies of one key; those of a node when its process
// or disk comes or goes; all of them when the members or the map are new, and nothing when one more
// node applies the same.
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "model/facts.hpp"
#include "model/node_map.hpp"
#include "sim/invariants/world.hpp"

namespace rejoin::sim {

class StaleCopies {
 public:
  struct Counts {
    std::uint64_t stale = 0;
    std::uint64_t missing = 0;
  };

  explicit StaleCopies(const World& world) : world_(world), shows_stores_(world.shows_stores()) {}

  // After the world has absorbed the fact.
  void on_fact(const FactSource& source, const Fact& fact);

  [[nodiscard]] std::uint64_t copies() const { return copies_; }
  [[nodiscard]] Counts of(NodeId node) const;

 private:
  void look_at(NodeId node, const KeyHistory& history);
  void look_at_owners(const KeyHistory& history);
  void look_at_all();
  std::uint64_t& count(NodeId node, Copy copy);

  const World& world_;
  bool shows_stores_;       // World::shows_stores, after the last write
  std::uint64_t view_ = 0;  // World::view, when all were looked at
  std::vector<std::vector<std::pair<NodeId, Copy>>> by_key_;  // by KeyHistory::number
  NodeMap<Counts> counts_;
  std::uint64_t copies_ = 0;
};

// Of a node's process or disk: what it stores may be anything now.
[[nodiscard]] inline bool changes_process(const Fact& fact) {
  return is_any<fact::ProcessStarted, fact::ProcessCrashed, fact::ProcessHalted, fact::DiskWiped,
                fact::DiskRestored, fact::StoreRecovered, fact::PartitionDropped,
                fact::RecordRemoved>(fact);
}

}  // namespace rejoin::sim
