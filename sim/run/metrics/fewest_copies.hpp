// Measures `min_copies`: the fewest running nodes that held a newest acknowledged write, at any
// moment of a run. A node counts if it holds that write or a version that is not older, so losing a
// conflict or being deleted does not look like losing a replica. An entry of a Raft log counts too.
//
// Invariant: the result depends on the facts alone, not on when steps fire.
#pragma once

#include <cstdint>
#include <optional>

#include "model/facts.hpp"
#include "sim/invariants/world.hpp"

namespace rejoin::sim {

class FewestCopies {
 public:
  explicit FewestCopies(const World& world) : world_(world) { count_preloaded(); }

  // Call after the world has absorbed the fact.
  void on_fact(const Fact& fact) {
    if (is_any<fact::RecordWritten, fact::OperationReturned, fact::ProcessCrashed,
               fact::ProcessHalted, fact::DiskWiped, fact::DiskRestored, fact::StoreRecovered,
               fact::PartitionDropped, fact::RecordRemoved>(fact)) {
      on_change(fact);
    }
  }

  // None if no write was acknowledged or preloaded.
  [[nodiscard]] std::optional<std::int64_t> fewest() const { return fewest_; }

 private:
  void on_change(const Fact& fact);
  void count_preloaded();
  void count(const KeyHistory* history);

  const World& world_;
  std::optional<std::int64_t> fewest_;
};

}  // namespace rejoin::sim
