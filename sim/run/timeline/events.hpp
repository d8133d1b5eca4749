// The events of `when`: which fact is the one that a step or a measurement waits for.
//
// Not here: `started` and `ended` as states, which only the timeline knows.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "model/facts.hpp"
#include "model/schedule.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/world.hpp"
#include "sim/kernel/kernel.hpp"

namespace rejoin::sim {

class Events {
 public:
  // A process, by whose it is.
  struct Awaited {
    NodeId node;
    bool twin = false;
  };
  // What a trigger meant when the waiting began.
  struct Wait {
    std::vector<Awaited> awaits{};  // empty: any node
    LogIndex committed{};
    mutable std::uint64_t lines = 0;  // that have matched
  };

  Events(const Schedule& schedule, const Kernel& kernel, const World& world)
      : schedule_(schedule), kernel_(kernel), world_(world) {}

  // Takes every Committed and ProcessStarted, and every other fact before `matches` does.
  void absorb(const FactSource& source, const Fact& fact);
  // `label` keys the draws of selectors.
  [[nodiscard]] Wait begin(const trigger::When& when, std::string_view label) const;
  // Of the triggers that are states: whether it is so already.
  [[nodiscard]] bool holds(const Wait& wait, const trigger::When& when) const;
  [[nodiscard]] bool matches(const Wait& wait, const trigger::When& when, const FactSource& source,
                             const Fact& fact) const;

 private:
  const Schedule& schedule_;
  const Kernel& kernel_;
  const World& world_;
  LogIndex committed_{};                     // of the cluster group, as far as any server knows
  TreeMap<NodeId, std::uint32_t> software_;  // the version that each runs, or ran last
  bool upgraded_ = false;                    // the fact under way is a start with another
};

}  // namespace rejoin::sim
