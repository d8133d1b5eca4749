// Activity: whether a run exercised the system, which no invariant can tell. A server that rejects
// every write breaks none of them.
//
// Invariant: a failed operation is explained if its step expects a result, or if a fault was in
// force during the operation or shortly before it.
#pragma once

#include <cstdint>
#include <optional>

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

 private:
  struct Outcomes {
    std::uint64_t succeeded = 0;
    bool unexplained = false;  // some failure is
  };

  void absorb(MonotonicTime at, const Fact& fact);
  void count(const Operation& operation);
  [[nodiscard]] bool is_explained(const Operation& failed) const;

  const Schedule& schedule_;
  RunRecord& record_;
  Outcomes writes_;
  Outcomes reads_;
  std::uint64_t faults_in_force_ = 0;
  std::optional<MonotonicTime> last_fault_;  // when one last began or ended
  bool shows_leader_ = false;
};

}  // namespace rejoin::sim
