// Judges: the world and the invariants chosen for one run. All that the runner needs of this
// folder.
//
// Invariants:
// 1. Of each fact every invariant sees the world before it and after it.
// 2. What a read shows is what its values say, not its server (answers.hpp), and an operation began
//    when it was invoked, whatever its client's clock makes of it later: facts that say otherwise
//    are corrected before anyone judges by them. A value does not show the tombstones beside it.
// 3. Invariants check the cluster that the world follows. Of the nodes of another they see only
//    Clusters::kOfMachine. When another cluster takes its place, those of Raft's log begin anew.
// 4. Violations are ordered by (event, invariant), and by time of report within these. Reads at
//    nodes that do not own their keys come last.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "model/facts.hpp"
#include "model/run_record.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/invariant.hpp"
#include "sim/invariants/workload_checker.hpp"
#include "sim/invariants/world.hpp"

namespace rejoin::sim {

class Judges {
 public:
  // `invariants`: registered names, as users write them; one named twice judges once. `params`: by
  // registered name, complete; who is not there has the defaults.
  Judges(const ClusterShape& shape, const std::vector<std::string>& invariants,
         const TreeMap<std::string, Params>& params = {},
         const std::vector<WorkloadUse>& workloads = {});

  // Returns the fact as it was judged: `told`, or one that lasts until the next operation returns.
  const Fact& on_fact(MonotonicTime at, std::uint64_t event, const FactSource& source,
                      const Fact& told) {
    if (ended_ || !interested_[told.index()].empty() ||
        is_any<fact::OperationReturned, fact::ClusterFounded>(told))
      return judge(at, event, source, told);
    world_.absorb(at, event, source, told);
    return told;
  }
  // The latest Invariant::waits_until.
  [[nodiscard]] MonotonicTime waits_until() const;
  // The first Invariant::next_probe that has a value.
  [[nodiscard]] std::optional<Duration> next_probe() const;
  // The facts that some checker reads.
  [[nodiscard]] FactSet interests() const;
  void inform(const Aftermath& aftermath);
  // `read` is the one that is being checked, as its server described it, or null.
  using Arbiter = std::function<Ruling(const std::string& invariant, const Subject& subject,
                                       const std::string& premise, const Operation* read)>;
  void set_arbiter(Arbiter arbiter);
  // Ends the checks that a later probe would disturb or give more time: all but those that need it,
  // and those of failed programs and assertions. Returns whether that found a violation.
  [[nodiscard]] bool end_before_probes(MonotonicTime at, std::uint64_t event,
                                       const Aftermath& aftermath);
  // Once, when the run has settled; no fact may follow.
  void at_end(MonotonicTime at, std::uint64_t event, const Aftermath& aftermath = {});

  [[nodiscard]] const World& world() const { return world_; }
  // Of an invariant that found more than kViolationsMax, the last one says how many more.
  [[nodiscard]] std::vector<Violation> violations() const;
  [[nodiscard]] std::vector<Violation> excused() const;
  [[nodiscard]] TreeMap<std::string_view, std::uint64_t> excuses_used() const;
  // How often each chosen invariant judged, by registered name.
  [[nodiscard]] TreeMap<std::string, std::uint64_t> judged() const;
  // What the run lacked for each that never judged, by registered name.
  [[nodiscard]] TreeMap<std::string, std::string> unjudged() const;
  // The invariants that ran out of their budget, and found no violation.
  [[nodiscard]] VerdictScope::Gaps undecided() const;
  // Each Invariant::derived_bound, by registered name.
  [[nodiscard]] TreeMap<std::string, std::uint64_t> bounds_ns() const;

  [[nodiscard]] const std::vector<const WorkloadChecker*>& workloads() const { return workloads_; }

 private:
  struct Judge {
    std::string name;
    std::unique_ptr<Invariant> invariant;
    const InvariantSpec* spec = nullptr;  // null for a workload's
    Params params{};
    bool is_retired = false;  // it checked an earlier cluster, or has ended before the probes
  };

  const Fact& judge(MonotonicTime at, std::uint64_t event, const FactSource& source,
                    const Fact& told);
  void index_interests();
  void begin_anew();
  void finish(const Judge& judge, FactTime end);
  void connect(Judge& judge);
  [[nodiscard]] std::optional<Fact> corrected(const Fact& told) const;

  World world_;
  std::vector<Judge> judges_;  // ordered by name, then those of workloads
  std::vector<const WorkloadChecker*> workloads_;
  std::array<std::vector<Invariant*>, std::variant_size_v<Fact>> interested_;
  std::optional<Fact> instead_;
  bool ended_ = false;
  Aftermath aftermath_;
  Arbiter arbiter_;
  const Operation* read_ = nullptr;
};

}  // namespace rejoin::sim
