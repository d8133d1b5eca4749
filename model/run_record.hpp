// A run record: all that a run leaves behind. Reports read run records and nothing else.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "model/diagnosis.hpp"
#include "model/diagram.hpp"
#include "model/fields.hpp"
#include "model/hash.hpp"
#include "model/history.hpp"
#include "model/ids.hpp"
#include "model/message.hpp"
#include "model/records/cause.hpp"
#include "model/records/cost_details.hpp"
#include "model/records/evidence_item.hpp"
#include "model/scope.hpp"
#include "model/time.hpp"
#include "model/tree_map.hpp"

namespace rejoin {

struct MeasuredTable;  // model/measurement.hpp
struct Stall;          // model/records/stall/stall.hpp
struct ValueTrace;     // model/records/value_trace.hpp

enum class Verdict : std::uint8_t {
  pass,
  fail,       // an invariant broke unexpectedly, or an expectation was missed
  vacuous,    // an invariant that was to be checked never judged anything
  unbounded,  // the bound on events or virtual time was reached
  unknown,    // nothing failed, but a check or the recovery phase reached its limit
};
[[nodiscard]] std::string_view to_name(Verdict verdict);

// One thing that an invariant saw; `says` is a sentence a stranger understands, `evidence` the
// facts and operations behind it, in order of time.
struct Violation {
  std::string invariant;
  MonotonicTime at{};
  std::uint64_t event = 0;
  NodeId node;  // none when it concerns no single node
  Key key;      // empty when it concerns no single key
  // What that node had been through: `unbroken`, `restarted` or `renewed` (it lost its disk, or
  // was removed and joined as another life). Empty when there is no node.
  std::string role;
  bool expected = false;
  std::string says;
  EvidenceLines evidence;
  // The way in which the invariant broke, such as `not-found`. Unlike `says`, it never changes.
  std::string code{};
  // The values that `says` mentions besides the node and the key, by stable names.
  TreeMap<std::string, std::string> fields{};
  Diagram diagram{};
  // Another guarantee. If that one is withdrawn, the system admits this violation too.
  std::string premise{};
  bool is_guaranteed = false;  // the system guaranteed that this would not happen
  std::string excuse{};        // its code, if the violation does not count
  bool is_final = false;       // it concerns the state in which the run ended
};

enum class NodeState : std::uint8_t { alive, dead, offline, syncing, evicted, unstarted };
[[nodiscard]] std::string_view to_name(NodeState state);

// A node at one moment. alive: up and a member. syncing: the same, a repair is under way.
// dead: down, still a member. offline: down and removed. evicted: up and removed.
// unstarted: it has never run.
struct NodeSnapshot {
  NodeId node;
  NodeState state{};
  bool leader = false;
  std::uint64_t keys = 0;  // live keys in the store (on disk, when down)
  // Of partitions that it owns, where it is up and a member: older than the newest acknowledged.
  std::uint64_t stale_keys = 0;
  std::uint64_t missing_keys = 0;  // acknowledged, owned and absent
  bool primary = false;            // of the only partition
};

// The cluster when a step had completed.
struct Transition {
  MonotonicTime at{};  // when the step fired
  MonotonicTime completed{};
  std::string label;
  std::string what;  // `node-3 crashes`, `100 writes, key-1..key-100`
  std::vector<NodeSnapshot> nodes;
  std::uint64_t lost_writes = 0;  // keys, as the metrics of these names count them
  std::uint64_t unavailable_writes = 0;
  std::vector<NodeId> subjects{};  // The nodes that an incident is about.
  bool is_drawn = false;           // The step comes from a nemesis.
};

struct ReadRecord {
  Operation operation;
  bool stale = false;
  std::string expected_value;    // what should have been seen; empty when the read was right
  std::string why;               // why it was not, in a sentence; empty when the read was right
  bool is_at_non_owner = false;  // a direct read at a node that does not own the key
};

// What became of a fault: of each step that injected one.
struct FaultRecord {
  std::string label;  // of the step
  std::string fault;
  bool may_miss = false;  // touching or doing nothing proves nothing wrong
  std::uint64_t touched = 0;
  std::string unit;       // what that counts, one of them: `host`, `link`
  std::uint64_t did = 0;  // by the end of the run
  std::string of;         // what that counts: `message lost`; `unit`, of what is done in a moment
  // Of an order that the cluster has not carried out: what it waits for, as a clause.
  std::string unfinished{};
  std::string what{};  // `node-3 crashes`
  MonotonicTime at{};
  MonotonicTime until{};  // kForever if it never ended, and `at` if it takes no time
  // A command that did not give its expected result has `failed`. It was `disturbed` instead if a
  // fault was in force or a node was not ready while it ran.
  enum class Command : std::uint8_t { none, succeeded, failed, disturbed };
  Command command = Command::none;
  std::string withheld{};       // why `if-tolerated` has kept it from happening, as a clause
  std::vector<NodeId> nodes{};  // that it may impair
};

// A time in which a node that had run was down.
struct Outage {
  static constexpr const char* kDiskWasFull = "its disk was full";  // a value of `halt`

  NodeId node;
  MonotonicTime from{};
  MonotonicTime until = kForever;
  std::string step{};                     // that stopped it; empty if it halted by itself
  std::string halt{};                     // its reason, if it halted
  std::string ended_by{};                 // the step that started it again
  bool has_new_disk = false;              // it came back wiped or restored
  std::vector<std::string> lost_files{};  // that lost unsynced data
};

// How many copies of keys were stale or missing, over the whole run.
struct StaleCurve {
  Duration slot{std::chrono::milliseconds(1)};  // times a power of two
  // In each slot from the start of the run on: the time that copies were behind, summed over them.
  std::vector<std::uint64_t> copies_ns;
  friend bool operator==(const StaleCurve&, const StaleCurve&) = default;
  REJOIN_FIELDS(slot, copies_ns)
};

// What a system of others has written.
struct LogLine {
  MonotonicTime at{};
  NodeId node;
  std::string text;
};

struct RunRecord {
  // These are not inline, because each would compile the members of some fifty containers again.
  RunRecord();
  RunRecord(const RunRecord& other);
  RunRecord(RunRecord&& other) noexcept;
  RunRecord& operator=(const RunRecord& other);
  RunRecord& operator=(RunRecord&& other) noexcept;
  ~RunRecord();

  std::string scenario;
  std::string file;
  std::string about;
  std::uint64_t seed = 1;
  std::string profile;
  // What ran on the nodes, for people: `python3 node.py`. Empty: the built-in node, which the next
  // two and `partitions` and `replication` are of.
  std::string system;
  bool shows_keys = true;  // its nodes say what they store; else a NodeSnapshot has no keys
  std::string replicate;   // the strategy, if it has a leader
  std::string sync;        // as a user would write it: `none`, `rejoin-sync`
  std::string versions;
  std::uint32_t nodes = 0;
  std::uint32_t partitions = 0;
  std::uint32_t replication = 0;

  Verdict verdict = Verdict::pass;
  Hash128 digest;
  MonotonicTime virtual_end{};
  std::int64_t wall_ns = 0;  // the only real-time figure; not in the digest
  std::uint64_t events = 0;
  std::uint64_t messages = 0;
  std::uint64_t bytes = 0;
  std::array<std::uint64_t, kPurposeCount> messages_by_purpose{};
  std::array<std::uint64_t, kPurposeCount> bytes_by_purpose{};

  std::vector<Violation> violations;
  std::vector<std::string> unfired;              // labels of the steps that never fired
  TreeMap<std::string, std::uint64_t> judged;    // by invariant
  TreeMap<std::string, std::string> unjudged;    // why an invariant judged nothing, in a clause
  TreeMap<std::string, std::uint64_t> injected;  // by fault: steps of it that touched something
  std::vector<FaultRecord> faults;               // in the order in which they struck
  std::vector<Transition> transitions;
  std::vector<ReadRecord> reads;   // of read steps, in order
  std::vector<Operation> history;  // every operation, in order of invocation
  TreeMap<std::string, std::optional<std::int64_t>> metrics;
  StaleCurve staleness;
  std::vector<LogLine> log;     // the last of them, in order
  std::uint64_t log_lines = 0;  // how many there were
  // The `writes`, `reads`, finer kinds (sim/system/load_kinds.hpp) and functions of a model
  // that succeeded. 0 only if some failed, and no expectation or fault of the timeline explains
  // that.
  TreeMap<std::string, std::uint64_t> served{};
  TreeMap<std::string, std::uint64_t> missed{};  // by fault: steps of a nemesis that hit nobody
  // The values of each measurement that the run was asked for, in their order.
  std::vector<std::vector<std::int64_t>> samples{};
  // On the first trial of a scenario with measurements: their statistics over all its trials.
  std::shared_ptr<const MeasuredTable> measured{};
  // How long the setup of the cluster took. `at` of steps counts from then on.
  Duration setup_time{};
  VerdictScope scope{};
  std::vector<std::string> guarantees{};  // the invariants that the system guaranteed in this run
  Diagnosis reason{};                     // for the verdict; its sentence is one line
  std::vector<Diagnosis> diagnoses{};     // warnings and missed expectations

  void decide(Verdict result, Diagnosis why);
  // The verdict reads the effect. If there is a verdict already, a stronger effect replaces it.
  void warn(DeclaredDiagnosis diagnosis);
  // The declared effect of its code must be a failure.
  void add_unmet(Diagnosis miss);
  // Returns the missed expectations, which are the diagnoses whose effect is a failure.
  [[nodiscard]] std::vector<Diagnosis> unmet() const;
  // Returns all other diagnoses.
  [[nodiscard]] std::vector<Diagnosis> warnings() const;
  // Rows of the timeline that are not steps: `failover`, `removal`, `halt` and `end`.
  std::vector<Transition> incidents{};
  CostDetails cost_details{};
  std::vector<Violation> excused{};  // at most 100 of each invariant; `scope` counts all
  // How the recovery phase ended, as a clause. Empty if there was none.
  std::string recovery{};
  std::vector<Outage> outages{};
  // If a periodic pass might have repaired what a final check found, these settings (`PATH=VALUE`)
  // make the recovery phase wait for it.
  std::vector<std::string> settings_to_await_pass{};
  // The times from and until which the timeline stood still, to wait for the replicas.
  std::vector<std::pair<MonotonicTime, MonotonicTime>> standstills{};
  // The `at` that makes a step fire at this time of the run.
  [[nodiscard]] MonotonicTime timeline_time(MonotonicTime time) const;

  // The causes of violations by invariant, and of other failures by their sentence.
  TreeMap<std::string, FailureCause> cause_details{};
  // Returns the sentences for a key of `cause_details`, or nothing if there is no such key.
  [[nodiscard]] std::string cause_of(const std::string& failure) const;
  // The invariant for which a search saved the scenario file, if one did. Reports put it first.
  std::string saved_for{};
  // This is null unless the run was traced (sim/run/causes/values/value_tracer.hpp).
  std::shared_ptr<const ValueTrace> values{};
  // The evidence of an external system that stopped answering. It is null for other runs.
  std::shared_ptr<const Stall> stall{};
};

// Whether a name in RunRecord::judged is that of an assertion, such as `sometimes "a retry"`, which
// some run of a search has to satisfy.
[[nodiscard]] inline bool is_search_goal(const std::string& name) {
  return name.ends_with('"');
}

// `no write was acknowledged`, for each kind of RunRecord::served that is 0. Empty if none is.
[[nodiscard]] std::string never_served(const TreeMap<std::string, std::uint64_t>& served);

}  // namespace rejoin
