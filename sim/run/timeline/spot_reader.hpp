// Chooses the reads of `limits.spot-reads`. A random workload seldom reads the right key at the
// right node before a later write or repair has hidden a mistake.
//
// Invariants:
// 1. Each reported repair leads to at most one read, and so does each collected tombstone.
// 2. Each place waits at most once, so the queue is bounded by replicas and keys.
#pragma once

#include <deque>
#include <optional>
#include <utility>

#include "model/schedule.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/world.hpp"

namespace rejoin::sim {

class SpotReader {
 public:
  static constexpr const char* kLabel = "spot read";  // no step has it: labels have no spaces

  SpotReader(const Schedule& schedule, const World& world)
      : client_(schedule.cluster.clients), world_(world) {}

  void absorb(const FactSource& source, const Fact& fact);
  [[nodiscard]] bool has_waiting() const { return !waiting_.empty(); }
  // The oldest read that is still worth making.
  [[nodiscard]] std::optional<action::Operate> next();

 private:
  struct Place {
    NodeId node{};  // that was repaired; none for a deleted key
    PartitionId partition{};
    Key deleted{};
    friend bool operator==(const Place&, const Place&) = default;
  };

  void add(Place place);
  [[nodiscard]] const Key* key_at(const Place& place) const;

  ClientId client_;
  const World& world_;
  std::deque<Place> waiting_;
  TreeSet<std::pair<NodeId, RequestId>> collected_;
};

}  // namespace rejoin::sim
