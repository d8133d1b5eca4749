// Activity: whether a run exercised the system, which no invariant can tell. A server that rejects
// every overwrite breaks none of them.
//
// Invariants:
// 1. A failed operation is explained if its step expects that result, or if a fault was in force
//    during the operation or shortly before it.
// 2. A kind of operation is never served if none succeeded, and some failure has no explanation.
// 3. Faults of a nemesis excuse one run, but not a search: some seed has to serve its clients.
// 4. Each function of a model has to succeed too. A correct system may refuse many of them, such as
//    a `cas` that finds another value, so a few failures count only over a whole search.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/system/load_kinds.hpp"
#include "sim/system/observer.hpp"

namespace rejoin::sim {

// A kind of operation that was sent only during faults, and never succeeded.
struct UntriedLoad {
  LoadKind kind{};
  Key key{};  // of such an operation
};

class Activity final : public RunObserver {
 public:
  Activity(const RunView& run, RunRecord& record)
      : schedule_(run.schedule),
        system_(*run.system),
        kernel_(run.kernel),
        world_(run.world),
        record_(record) {}

  [[nodiscard]] FactSet interests() const override {
    return fact_set<fact::OperationInvoked, fact::OperationReturned, fact::OperationAbandoned,
                    fact::FaultEnded, fact::LeadingShown, fact::Logged>();
  }
  void after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) override;
  void on_injected(const Step& step, const std::string& says, const Injection& injection) override;
  // Before the verdict: sets RunRecord::served, and raises the diagnoses.
  void finish();
  // Adds to RunRecord::unjudged what became of the operations that those invariants needed.
  void explain_unjudged();
  // Adds to RunRecord::served what only the nemesis had excused.
  void on_end(const RunRecord& record) override;
  // The run cannot tell whether the healthy system serves these.
  [[nodiscard]] std::vector<UntriedLoad> untried() const;

 private:
  enum class Excuse : std::uint8_t { none, nemesis, timeline, expected };
  struct Outcomes {
    std::uint64_t succeeded = 0;
    std::uint64_t failed = 0;           // before the first success
    Excuse weakest = Excuse::expected;  // of the failures
    bool changes = false;
    Key key{};  // This and the server's reply are those of a failure with the weakest excuse.
    std::string reply{};
    std::uint64_t refused = 0;   // The other failures are timeouts.
    std::vector<NodeId> down{};  // These nodes were down at every failure.
    MonotonicTime first{};       // when the first failure ended
    MonotonicTime last{};        // when the last failure was invoked
  };
  struct Disturbances {
    std::uint64_t in_force = 0;
    std::optional<MonotonicTime> last;  // when one last began or ended
    [[nodiscard]] bool disturbed(const Operation& operation) const;
  };

  void count(const Operation& operation);
  void count(const Operation& operation, Outcomes& outcomes, Excuse excuse) const;
  void count_functions(const Operation& operation, Excuse excuse);
  [[nodiscard]] Excuse excuse_of(const Operation& failed) const;
  [[nodiscard]] bool has_outage(const Operation& failed) const;
  [[nodiscard]] bool is_accepted(const std::string& kind, const Outcomes& outcomes) const;
  // Returns whether the kind counts as never served.
  bool note_served(const std::string& kind, const Outcomes& outcomes, Excuse up_to);
  void demand(const std::string& kind, const Outcomes& outcomes);
  void check_load();
  [[nodiscard]] std::string why_no_step(OperationKind kind) const;
  [[nodiscard]] std::string why_all_failed(OperationKind kind, const Outcomes& outcomes) const;

  const Schedule& schedule_;
  const System& system_;
  const Kernel& kernel_;
  const World& world_;
  RunRecord& record_;
  Outcomes writes_{.changes = true};  // of any kind, with deletes
  Outcomes reads_;
  LoadKinds kinds_;
  std::array<Outcomes, std::size(kLoadKinds)> by_kind_{
      {{.changes = true}, {.changes = true}, {.changes = true}, {}}};
  TreeMap<std::string, Outcomes> functions_;  // and `txn`, for several micro-operations at once
  TreeMap<OperationKind, std::string> last_refusals_;
  TreeMap<RequestId, std::string> rejections_;  // of replies to open requests
  // Why replies without an excuse were rejected. Those of reads are kept by their key and `via`.
  TreeMap<std::pair<Key, NodeId>, std::string> unusable_replies_;
  Disturbances drawn_;
  Disturbances scripted_;
  bool shows_leader_ = false;
};

}  // namespace rejoin::sim
