// Activity: whether a run exercised the system, which no invariant can tell. A server that rejects
// every write breaks none of them.
//
// Invariants:
// 1. A failed operation is explained if its step expects that result, or if a fault was in force
//    during the operation or shortly before it.
// 2. Faults of a nemesis excuse one run, but not a search: some seed has to serve its clients.
// 3. Each function of a model has to succeed too. A correct system may refuse many of them, such as
//    a `cas` that finds another value, so a few failures count only over a whole search.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "sim/run/base/observer.hpp"

namespace rejoin::sim {

class Activity final : public RunObserver {
 public:
  Activity(const RunView& run, RunRecord& record)
      : schedule_(run.schedule), kernel_(run.kernel), record_(record) {}

  [[nodiscard]] FactSet interests() const override {
    return fact_set<fact::OperationReturned, fact::OperationAbandoned, fact::FaultEnded,
                    fact::LeadingShown>();
  }
  void after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) override;
  void on_injected(const Step& step, const std::string& says, const Injection& injection) override;
  // Before the verdict: sets RunRecord::served, and warns of faults that never found a leader.
  void finish();
  // Adds to RunRecord::served what only the nemesis had excused.
  void on_end(const RunRecord& record) override;

 private:
  enum class Excuse : std::uint8_t { none, nemesis, scenario };
  struct Outcomes {
    std::uint64_t succeeded = 0;
    std::uint64_t failed = 0;
    Excuse weakest = Excuse::scenario;  // of the failures
    bool changes = false;
  };
  struct Disturbances {
    std::uint64_t in_force = 0;
    std::optional<MonotonicTime> last;  // when one last began or ended
    [[nodiscard]] bool disturbed(const Operation& operation) const;
  };

  void count(const Operation& operation);
  void count(const Operation& operation, Outcomes& outcomes) const;
  [[nodiscard]] Excuse excuse_of(const Operation& failed) const;
  void note_served(const std::string& kind, const Outcomes& outcomes, Excuse up_to);

  const Schedule& schedule_;
  const Kernel& kernel_;
  RunRecord& record_;
  Outcomes writes_{.changes = true};
  Outcomes reads_;
  std::map<std::string, Outcomes> functions_;  // and `txn`, for several micro-operations at once
  Disturbances drawn_;
  Disturbances scripted_;
  bool shows_leader_ = false;
};

}  // namespace rejoin::sim
