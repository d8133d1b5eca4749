// An invariant: a judge of facts and histories. One .cpp each in sim/invariants/, with one
// registration and one test that accepts a good history and rejects a bad one.
//
// Invariants of invariants:
// 1. A judge sees facts only; it never asks a node and includes no protocol's header.
// 2. It says how often it judged; a pass with no judgement is vacuous. Then it says what the run
//    lacked: whoever wrote the file asks for more, or tells it to expect that (`vacuous` of
//    `expect`).
// 3. A violation is reported once per (invariant, node, key), with evidence a stranger can follow,
//    and at most kViolationsMax by one invariant; the rest is counted.
// 4. Excused violations, and reads at nodes that do not own their keys, have limits of their own,
// so
//    they never take the place of another violation.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "model/facts.hpp"
#include "model/params.hpp"
#include "model/registry.hpp"
#include "model/run_record.hpp"
#include "model/schedule.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/codes.hpp"
#include "sim/invariants/excuses.hpp"
#include "sim/invariants/probes.hpp"
#include "sim/invariants/world.hpp"

namespace rejoin::sim {

using rejoin::fact_set;
using rejoin::FactSet;

inline constexpr std::size_t kViolationsMax = 100;

struct FactEvent {
  MonotonicTime at{};
  std::uint64_t event = 0;
  FactSource source;
  const Fact& fact;  // as the history has it: see Judges
  const Fact& told;  // as it was published; the same one, unless it says what is not so
};

// The part of a run that a violation concerns. Only faults in it can withdraw a guarantee.
struct Subject {
  std::optional<RequestId> write{};  // that was lost or missed; gives `key` and `since`
  Key key{};                         // default: that of the finding; empty means all partitions
  MonotonicTime since{};
  std::optional<FactTime> until{};  // default: when it is reported
};

// Whether a violation counts.
struct Ruling {
  const Excuse* excuse = nullptr;
  bool is_guaranteed = false;
  bool is_at_non_owner = false;
};

// What a plugin reports: what `says` and `evidence` are is told at Violation.
struct Finding {
  NodeId node{};  // none when it concerns no single node
  Key key{};      // empty when it concerns no single key
  std::string says{};
  EvidenceLines evidence{};
  // The way in which the invariant broke, in lower case with hyphens. Failures are grouped, shrunk
  // and saved by it, so it must never change. Default: kCodeUnspecified.
  std::string code{};
  TreeMap<std::string, std::string> fields{};  // see Details in evidence.hpp
  Diagram diagram{};
  std::string premise{};
  std::string role{};  // if the node has been through more since then
  Subject subject{};
  const Excuse* excuse = nullptr;  // one that the checker has verified
};

class Machines;          // sim/invariants/machines.hpp
class ResourceEvidence;  // sim/invariants/resources/usage.hpp

// What invariants must know of a run, mostly of its end, and no fact tells.
struct Aftermath {
  // Whether the faults are over and two nodes that are up can talk to each other, both ways. None:
  // everybody can talk to everybody.
  std::function<bool(NodeId, NodeId)> reach{};
  // So long a leader may wait before it makes a map for other members.
  Duration rebalance_delay{};
  bool is_recovering = false;
  MonotonicTime recovery_began{};
  bool is_healed = true;               // the recovery phase has ended the faults
  std::vector<NodeId> without_data{};  // nodes with a capacity of 0
  // These two are known from the start. Whether messages from one node to another are cut off now:
  std::function<bool(NodeId, NodeId)> is_cut{};
  Duration lease{};         // ReplicationSpec::lease
  bool syncs_late = false;  // store.fsync is periodic
  Duration sync_period{};
  bool logs_first = false;  // writes are durable in a Raft log, before any store has them
  Duration election{};      // the longest election timeout
  std::function<bool()> has_faults{};  // whether any that lasts is in force, apart from crashes
  const Schedule* schedule = nullptr;  // null without a run, as for an imported history
  const Machines* machines = nullptr;  // likewise
  bool stages_moves = false;
  // With the trait `needs_probes`: the probe before the timeline, and then the later ones.
  const std::vector<Probe>* probes = nullptr;
  // Runs the schedule again without its faults. Only at_end may call it, and it may be empty.
  std::function<void(const ProbeWitness&)> probe_without_faults{};
  ResourceEvidence* resources = nullptr;  // with the trait `needs_resources`

  // Whether the user asked for the invariant. Otherwise it runs as a guarantee or an audit.
  [[nodiscard]] bool is_requested(std::string_view invariant) const;

  // With a periodic sync: when the node's unsynced changes have to be on its disk.
  [[nodiscard]] MonotonicTime sync_deadline(const ShadowNode& node) const {
    return std::max(node.unsynced_since, recovery_began) +
           std::min<Duration>(sync_period, 24h * 365) + 1s;
  }
};

class Invariant {
 public:
  // Only the facts in `interests` are shown to before() and after().
  // `sees_twins`: also those of a second machine with the id of a node, which are nobody's state.
  explicit Invariant(FactSet interests, bool sees_twins = false)
      : interests_(interests), sees_twins_(sees_twins) {}
  Invariant(const Invariant&) = delete;
  Invariant& operator=(const Invariant&) = delete;
  virtual ~Invariant() = default;

  // `world` has not yet absorbed this fact in before(), and has in after().
  virtual void before(const FactEvent& /*fact*/, const World& /*world*/) {}
  virtual void after(const FactEvent& /*fact*/, const World& /*world*/) {}
  // For an invariant with a time bound of its own: at_end would fail now, but the system has until
  // this time. The recovery phase does not end before it.
  [[nodiscard]] virtual MonotonicTime waits_until(const World& /*world*/) const { return {}; }
  // With the trait `needs_probes`, it is asked after the recovery phase and after each later probe.
  // It returns the pause before another probe, or no value if it needs none.
  [[nodiscard]] virtual std::optional<Duration> next_probe(const World& /*world*/) const {
    return std::nullopt;
  }
  // Once, when the run has settled.
  virtual void at_end(const World& /*world*/, MonotonicTime /*at*/, std::uint64_t /*event*/) {}

  [[nodiscard]] FactSet interests() const { return interests_; }
  [[nodiscard]] bool sees_twins() const { return sees_twins_; }
  [[nodiscard]] std::uint64_t judged() const { return judged_; }
  // Why it could not finish, as a clause. Empty if it could.
  [[nodiscard]] const std::string& undecided() const { return undecided_; }
  // Of one that never judged: what the run lacked, as a clause (`no leader lost a majority`).
  [[nodiscard]] virtual std::string why_vacuous() const { return {}; }
  // What some run of a search has to reach, and how often this one did: see is_search_goal.
  [[nodiscard]] virtual TreeMap<std::string, std::uint64_t> search_goals() const { return {}; }
  // Whether only a leader can bring about what at_end checks. Its violations are then excused if
  // the voters have lost their majority for good.
  [[nodiscard]] virtual bool needs_leader() const { return false; }
  // The time limit that it applied because the file states none. Reports show it.
  [[nodiscard]] virtual std::optional<Duration> derived_bound() const { return std::nullopt; }
  // At the start, when the recovery phase begins, and before at_end.
  void know(const Aftermath& aftermath) { aftermath_ = aftermath; }
  // Without an arbiter, only the checker's own excuses apply.
  using Arbiter = std::function<Ruling(const Subject& subject, const std::string& premise)>;
  void set_arbiter(Arbiter arbiter) { arbiter_ = std::move(arbiter); }
  // A probe is checked too, but must not hide that the scenario itself gives nothing to check.
  void set_counting(bool is_counting) { is_counting_ = is_counting; }
  // Calls at_end. With an excuse, nothing that it checks or finds counts.
  void finish(const World& world, FactTime end, const Excuse* excuse);
  [[nodiscard]] const std::vector<Violation>& excused() const { return excused_; }
  [[nodiscard]] const TreeMap<std::string_view, std::uint64_t>& excuses_used() const {
    return excuses_used_;
  }
  // Those that count. `invariant` is left empty: the name is the registry's.
  [[nodiscard]] const std::vector<Violation>& violations() const { return violations_; }
  // Of what was reported since the last call: what its nodes have been through.
  void note_roles(const World& world) {
    for (; noted_ < violations_.size(); ++noted_) {
      Violation& violation = violations_[noted_];
      const auto node = world.nodes().find(violation.node);
      if (node != world.nodes().end() && violation.role.empty())
        violation.role = role_of(node->second);
    }
  }
  // Violations beyond kViolationsMax, which were not kept.
  [[nodiscard]] std::uint64_t suppressed() const { return suppressed_; }
  // One that stands for all of them.
  [[nodiscard]] const Violation& rest() const { return rest_; }

 protected:
  void count_judgement(std::uint64_t count = 1) {
    judged_ += is_counting_ && final_excuse_ == nullptr ? count : 0;
  }
  [[nodiscard]] bool is_only_probed(const Key& key) const {
    return aftermath_.probes != nullptr && is_probe_key(key);
  }
  // For a checker that sums up several subjects in one finding.
  [[nodiscard]] Ruling rule(const Subject& subject, const std::string& premise = {}) const {
    return arbiter_ ? arbiter_(subject, premise) : Ruling{};
  }
  // For a check that has run out of its budget. The verdict is UNKNOWN, unless something fails.
  void leave_undecided(std::string why) {
    if (undecided_.empty()) undecided_ = std::move(why);
  }
  // From the recovery phase on.
  [[nodiscard]] const Aftermath& aftermath() const { return aftermath_; }
  [[nodiscard]] bool can_talk(NodeId a, NodeId b) const {
    return a == b || !aftermath_.reach || aftermath_.reach(a, b);
  }
  // True when nothing was reported for (node, key) yet: ask before gathering evidence.
  [[nodiscard]] bool is_new(NodeId node, const Key& key) const {
    return !reported_.front().contains({node, key});
  }
  // Even if something was reported for its node and key.
  void report_another(const FactEvent& event, Finding finding) {
    for (auto& each : reported_) each.erase({finding.node, finding.key});
    report(event.at, event.event, std::move(finding));
  }
  void report(MonotonicTime at, std::uint64_t event, Finding finding);
  // For a checker that limits and groups its violations itself.
  void report(Violation violation) { violations_.push_back(std::move(violation)); }
  void report(const FactEvent& fact, Finding finding) {
    report(fact.at, fact.event, std::move(finding));
  }

 private:
  FactSet interests_;
  bool sees_twins_;
  std::uint64_t judged_ = 0;
  bool is_counting_ = true;
  std::uint64_t suppressed_ = 0;
  std::vector<Violation> violations_;
  std::size_t noted_ = 0;
  std::array<TreeSet<std::pair<NodeId, Key>>, 3> reported_;  // real, at non-owners, excused
  std::vector<Violation> excused_;
  TreeMap<std::string_view, std::uint64_t> excuses_used_;
  Violation rest_;
  Arbiter arbiter_;
  std::optional<std::uint64_t> final_event_;  // during at_end
  const Excuse* final_excuse_ = nullptr;
  Aftermath aftermath_;
  std::string undecided_;
};

struct InvariantTraits {
  bool keeps_history = false;  // it needs memory for every operation
  bool finds_lost_writes = false;
  // As a guarantee, it does not fail a file that expects another invariant to report the same
  // thing.
  bool yields_to_expected = false;
  bool needs_audit = false;        // it reads facts that the built-in nodes publish only on request
  bool names_cause = false;        // a violation is a mistake in the code, and not a symptom of one
  bool reads_replicas = false;     // unless nodes report their stores, it needs ReplicasRead
  bool needs_no_recovery = false;  // its violations at the end count even in an unsettled run
  bool survives_twin = false;      // as a guarantee, although a twin takes writes
  bool is_implicit = false;  // reports name it only if it is violated, or if the file names it
  bool is_main = false;      // the report of a search has a row for it
  bool needs_final_reads = false;  // the last read of a key is retried if it gets no answer
  bool reads_claims = false;       // unless nodes report their repairs, it needs `repaired`
  bool needs_probes = false;       // it needs Aftermath::probes
  bool needs_resources = false;    // it needs Aftermath::resources
};

struct InvariantSpec {
  std::string_view name;
  std::string_view help;          // one line: what must hold
  std::string_view details;       // when it is judged, what counts as evidence, source
  bool liveness = false;          // judged in the last phase only
  std::vector<ParamSpec> params;  // each with a default: a mechanism may promise it by name alone
  // Params are complete.
  std::unique_ptr<Invariant> (*make)(const Params& params) = nullptr;
  InvariantTraits traits{};
  std::string_view example{};     // YAML: the top-level keys of a scenario that uses it
  std::string_view blind_spot{};  // completes "It does not see ..."
};

using Invariants = Registry<InvariantSpec>;

// Registers `spec` with a `make` that constructs T.
template <class T>
bool add_invariant(InvariantSpec spec, Rank rank = REJOIN_DEFAULT_RANK) {
  spec.make = [](const Params& given) -> std::unique_ptr<Invariant> {
    if constexpr (std::is_constructible_v<T, const Params&>) {
      return std::make_unique<T>(given);
    } else {
      return std::make_unique<T>();
    }
  };
  return Invariants::add(std::move(spec), rank);
}

// In an invariant's .cpp, once, inside namespace rejoin::sim:
//   const bool registered = register_invariant<NoStaleRead>("no-stale-read", "...", "...");
// T is made from its parameters, if it has any.
template <class T>
bool register_invariant(std::string_view name, std::string_view help, std::string_view details,
                        bool liveness = false, std::vector<ParamSpec> params = {},
                        InvariantTraits traits = {}) {
  return add_invariant<T>({name, help, details, liveness, std::move(params), nullptr, traits});
}

// As in InvariantSpec.
struct InvariantDocs {
  std::string_view example{};
  std::string_view blind_spot{};
  Rank rank = REJOIN_DEFAULT_RANK;
};

// Registers an invariant with the texts that `rejoin explain NAME` adds to its description.
template <class T>
bool register_invariant(std::string_view name, std::string_view help, std::string_view details,
                        InvariantDocs docs, bool liveness = false,
                        std::vector<ParamSpec> params = {}, InvariantTraits traits = {}) {
  return add_invariant<T>({name, help, details, liveness, std::move(params), nullptr, traits,
                           docs.example, docs.blind_spot},
                          docs.rank);
}

}  // namespace rejoin::sim
