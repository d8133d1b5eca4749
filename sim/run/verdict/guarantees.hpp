// Decides where and when the system's guarantees apply, and so which violations count.
//
// A run checks every guarantee that its settings allow. Each violation is ruled on when it is
// found, by the setbacks of its own partition (world/episodes.hpp) between the beginning of the
// write that it concerns and the violation itself. No later fault has a say in it.
#pragma once

#include <string>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/system/observer.hpp"
#include "sim/system/system.hpp"

namespace rejoin::sim {

class GuaranteeScope {
 public:
  GuaranteeScope(const RunView& run, const System& system);

  // As Judges::Arbiter.
  [[nodiscard]] Ruling rule(const std::string& invariant, Subject subject,
                            const std::string& premise, const Operation* read);
  // Before the final checks.
  void on_end();
  // Lists the guarantees, and says where they were withdrawn. The record has its violations.
  void add_to(RunRecord& record);

 private:
  // The most conditions that a guarantee has missed at once, and the extent of all such misses.
  struct Withdrawal {
    Promise promise;
    TreeSet<PartitionId> partitions{};
    MonotonicTime from = kForever;
    MonotonicTime until{};
  };

  [[nodiscard]] const std::vector<Promise>& promises(const Damage& damage);
  [[nodiscard]] bool applies(const std::string& invariant, const Subject& subject);
  [[nodiscard]] bool survives(const std::string& invariant, const Damage& damage,
                              PartitionId partition, ClockLedger::Span span);
  [[nodiscard]] Damage clock_damage(const Subject& subject, MonotonicTime until) const;
  [[nodiscard]] bool may_be_misordered(const KeyHistory& history, const Operation& write,
                                       MonotonicTime until) const;
  [[nodiscard]] bool applies_anywhere(const std::string& invariant);

  const RunView& run_;
  const System& system_;
  TreeSet<std::string> named_;  // by the file
  TreeMap<Damage, std::vector<Promise>> promises_;
  TreeMap<std::string, Withdrawal> withdrawals_;
  TreeSet<PartitionId> leaderless_;  // at the end
};

// A schedule has only the mechanisms of a preset, whose names the user may never have written.
// An empty `preset` changes nothing.
void name_preset_in_warnings(const std::string& preset, RunRecord& record);

}  // namespace rejoin::sim
