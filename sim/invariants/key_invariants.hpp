// The base class of the invariants that check one key at a time.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "sim/invariants/evidence.hpp"

namespace rejoin::sim {

// At the end of a run, checks each key that has an acknowledged write and a live owner.
class AcknowledgedKeys : public Invariant {
 public:
  explicit AcknowledgedKeys(FactSet interests = FactSet{0}) : Invariant(interests) {}

  void at_end(const World& world, MonotonicTime at, std::uint64_t event) final {
    count_judgement(world.untouched_keys());
    for (const auto& [key, history] : world.keys()) {
      if (history.acknowledged.empty()) continue;
      const std::vector<NodeId> owners = world.live_owners(history.partition);
      if (owners.empty()) continue;
      count_judgement();
      check(world, key, history, owners, at, event);
    }
  }
  [[nodiscard]] std::string why_vacuous() const final {
    return "no partition with an acknowledged write had a live owner at the end";
  }

 private:
  virtual void check(const World& world, const Key& key, const KeyHistory& history,
                     const std::vector<NodeId>& owners, MonotonicTime at, std::uint64_t event) = 0;
};

}  // namespace rejoin::sim
