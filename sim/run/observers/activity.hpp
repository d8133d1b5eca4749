// Activity: whether a run exercised the system, which no invariant can tell. A server that rejects
// every write breaks none of them.
//
// Invariants:
// 1. A failed operation is explained if its step expects that result, or if a fault was in force
//    during the operation or shortly before it.
// 2. Faults of a nemesis excuse one run, but not a search: some seed has to serve its clients.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "model/facts.hpp"
#include "model/run_record.hpp"
#include "model/schedule.hpp"
#include "sim/faults/fault.hpp"

namespace rejoin::sim {

class Activity {
 public:
  Activity(const Schedule& schedule, RunRecord& record) : schedule_(schedule), record_(record) {}

  void on_fact(MonotonicTime at, const Fact& fact) {
    if (is_any<fact::OperationReturned, fact::OperationAbandoned, fact::FaultEnded,
               fact::LeadingShown>(fact)) {
      absorb(at, fact);
    }
  }
  void on_injected(MonotonicTime at, const action::Inject& inject, const Injection& injection);
  // Sets RunRecord::served, and warns of faults that waited for a leader that was never shown.
  void finish();
  // After the verdict: adds to RunRecord::served what only the nemesis had excused.
  void withdraw_excuses_of_nemesis();

 private:
  enum class Excuse : std::uint8_t { none, nemesis, scenario };
  struct Outcomes {
    std::uint64_t succeeded = 0;
    Excuse weakest = Excuse::scenario;  // of the failures
  };
  struct Disturbances {
    std::uint64_t in_force = 0;
    std::optional<MonotonicTime> last;  // when one last began or ended
    [[nodiscard]] bool disturbed(const Operation& operation) const;
  };

  void absorb(MonotonicTime at, const Fact& fact);
  void count(const Operation& operation);
  [[nodiscard]] Excuse excuse_of(const Operation& failed) const;
  void note_served(const std::string& kind, const Outcomes& outcomes, Excuse up_to);

  const Schedule& schedule_;
  RunRecord& record_;
  Outcomes writes_;
  Outcomes reads_;
  Disturbances drawn_;
  Disturbances scripted_;
  bool shows_leader_ = false;
};

}  // namespace rejoin::sim
