// A schedule: a scenario with nothing left to chance but keyed draws. One schedule and one binary
// are one run, bit for bit.
//
// Invariants:
// 1. Every value is concrete: picks were resolved by (seed, path), never by position in a list.
// 2. Steps are addressed by label; labels are unique.
// 3. Nothing here names a file format; sim/scenario reads and writes YAML.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "model/capabilities.hpp"
#include "model/history.hpp"
#include "model/ids.hpp"
#include "model/options.hpp"
#include "model/params.hpp"
#include "model/preload.hpp"
#include "model/records/requests.hpp"
#include "model/time.hpp"
#include "model/tree_map.hpp"

namespace rejoin {

// ---- When a step fires ---------------------------------------------------------------------

namespace trigger {
struct Next {};  // when the step before it has completed
struct At {
  MonotonicTime time{};
};  // at that virtual time, whatever went before
struct After {
  Duration delay{};
};  // that long after the step before it has completed
// When the fact has been observed, counted from when the step before it has completed.
// `removed`, `joined`: committed and applied on the leader. `leader`: that node leads.
// `rebalanced`: a new map applied on the leader. `repair_started`, `repair_completed`: of any
// partition on the node. `started`: the step with label `text` has fired. `sync_requested`,
// `sync_completed`: the node's `count`-th sync of the run. `ended`: the fault of the step with
// label `text` has been taken back. `crashed`: the process of the node has died or halted.
// `halted`: it stopped by itself. `storage_corrupt`: it found that its disk is. `gate_opened`: the
// node answers reads of some partition from now on. `hook_fired`: OnPartitionChange ran there.
// `upgraded`: it runs software of another version than when the waiting began.
// `committed_index`: some server knows that entry `count` of the cluster group is committed.
// `committed_count`: that so many more are than when the waiting began. `logged`: a program of
// others has written a line that contains `text`; with a `count`, so many lines with that pattern.
struct When {
  enum class What : std::uint8_t {
    removed,
    joined,
    leader,
    rebalanced,
    repair_started,
    repair_completed,
    started,
    sync_requested,
    sync_completed,
    ended,
    crashed,
    halted,
    storage_corrupt,
    gate_opened,
    hook_fired,
    upgraded,
    committed_index,
    committed_count,
    logged,
    suspected,      // some member's failure detector has begun to doubt the node
    declared_down,  // some member's failure detector considers the node down
    acknowledged,   // a client has received the node's acknowledgement of a change
  };
  What what{};
  NodeId node;  // none: any node, unless `who` says
  std::string text;
  std::uint64_t count = 0;
  // Instead of `node`: those whom these mean at the moment when the waiting begins, any of them.
  Selectors who{};
};
// No client operation open, no change of leader, membership or map, no foreground or repair data
// applied, for `length`, counted from when the step before it has completed.
struct Quiet {
  Duration length{};
};
}  // namespace trigger

using Trigger =
    std::variant<trigger::Next, trigger::At, trigger::After, trigger::When, trigger::Quiet>;

// ---- What a step does ----------------------------------------------------------------------

// As `via`: the node that leads when the operations are submitted, if any does.
inline constexpr NodeId kViaLeader{1'000'002};
// As `via`: the node that leads the partition of the operation's key, or another of its replicas.
inline constexpr NodeId kViaPrimary{1'000'003};
inline constexpr NodeId kViaFollower{1'000'004};
[[nodiscard]] constexpr bool is_via_role(NodeId via) {
  return via == kViaLeader || via == kViaPrimary || via == kViaFollower;
}

namespace action {
// Operations on each of `keys`, in order: all by `client`, or shared out among client-1 to client-N
// of `clients`. A client has one open at a time, whichever step it is of.
struct Operate {
  OperationKind kind{};
  std::vector<Key> keys;
  std::optional<Consistency> level;  // the client's own when absent
  NodeId via;  // coordinator, or the node read directly; none: client's choice
  bool direct = false;
  std::uint32_t clients = 1;
  Duration every{};                            // pause of a client between two of its operations
  bool background = false;                     // the next step does not wait for it
  std::optional<ResultKind> expect;            // of every operation of the step
  TreeMap<std::string, std::string> settings;  // of configure: name to value
  // By how much a counter is counted up or down; the element of a set. Empty: 1; named after the
  // request.
  Value value;
  ClientId client;  // none: `clients` take turns
  // A write pads its values to this size. With 0, they are as long as the preloaded ones.
  std::uint64_t value_bytes = 0;
  bool may_miss = false;  // The step is skipped if `via` is out of reach for good.
};
// Operations drawn one by one, each by (seed, label of the step, client, number): so that leaving
// one out moves no other. A client has one open at a time.
//
// Open loop (`rate_per_hour`): they begin at drawn times, whatever becomes of those before; what
// finds its client busy waits for it. Closed loop: a client begins its next one a draw from `think`
// after the end of the one before.
struct Workload {
  // Whose keys are asked for how often, by their order in `keys`.
  struct Popularity {
    enum class Kind : std::uint8_t {
      uniform,
      zipf,  // the i-th key by 1 / i^exponent
      hot,   // `share` of the operations on the first `of` of the keys, the rest on the others
    };
    Kind kind{};
    std::uint32_t exponent_ppm = 990'000;  // of zipf: millionths, up to 10'000'000; 0.99 as in YCSB
    Share share{.ppm = 900'000};
    Share of{.ppm = 100'000};
    friend bool operator==(const Popularity&, const Popularity&) = default;
  };
  // Bytes, both included.
  struct SizeRange {
    std::uint64_t min = 0;
    std::uint64_t max = 0;
    friend bool operator==(const SizeRange&, const SizeRange&) = default;
  };
  enum class Arrivals : std::uint8_t {
    poisson,  // independent of each other: exponential times between two of a client
    even,     // at equal times, the clients evenly one after the other
  };
  // Of a client: its first-th to last-th of this step, counted from 1.
  struct Range {
    ClientId client;
    std::uint64_t first = 1;
    std::uint64_t last = 1;
    friend bool operator==(const Range&, const Range&) = default;
  };

  std::vector<Key> keys;
  // Of all clients together, which take turns; absent: as many as begin within `lasts`. One of
  // them.
  std::optional<std::uint64_t> operations;
  std::optional<Duration> lasts;
  std::uint32_t clients = 1;
  TreeMap<OperationKind, Share> mix;  // together all of them; no configure
  Popularity popularity;
  SizeRange value_size;             // of what is written, at least its name
  std::uint64_t elements = 8;       // of add and discard: element-1 to element-N
  std::uint64_t rate_per_hour = 0;  // of all clients together; 0: a closed loop
  Arrivals arrivals{};
  DurationRange think;                     // of a closed loop
  std::optional<Consistency> read_level;   // the client's own when absent
  std::optional<Consistency> write_level;  // of all that changes a key
  NodeId via;                              // coordinator; none: the client's choice
  bool background = false;                 // the next step does not wait for it
  // What is left of it, ascending and apart: shrinking leaves operations out. Absent: all.
  std::optional<std::vector<Range>> keep;
  // A registered workload (sim/history/workload.hpp) that generates and checks the operations.
  // There are then no keys, and `mix` has only transactions.
  std::string model{};
  Params model_params{};  // complete, and the same in all steps of the model
  bool is_final = false;  // the model's final operations at every node, in place of a count or time
  bool sticky = false;    // client-N asks node N, modulo the number of nodes
  // Those of Schedule::preload. If there are any, they stand in for empty `keys`, and values are
  // sized (model/sized_value.hpp).
  NumberedKeys preloaded{};
  NumberedKeys sampled_from{};  // in a scaled run, the keys for which `preloaded` stands
};
struct Inject {
  std::string fault;                // a registered fault
  Params params;                    // complete
  std::optional<Duration> lasts{};  // then it is taken back; absent: until the end
  // Drawn by a nemesis: that it touches nothing (its target is down already) proves nothing wrong.
  bool may_miss = false;
  // It is withheld if the voters of the moment would have no majority without a target's log.
  // In an external system, it waits until other nodes have the acknowledged writes.
  bool if_tolerated = false;
};
// Takes back the fault of the step with that label, if it is in force.
struct End {
  std::string label;
  bool only_if_waiting = false;  // The step is only skipped. A fault that has begun goes on.
};
// A label for the table, or a pause.
struct Wait {
  // It lasts until the replicas agree. The clock of the `at` steps stands still meanwhile.
  bool for_replicas = false;
};
}  // namespace action

using Action =
    std::variant<action::Operate, action::Inject, action::End, action::Wait, action::Workload>;

struct Step {
  // `nemesis` is for a drawn fault and the steps that assist it, but not for the load of rounds.
  enum class Origin : std::uint8_t { file, nemesis };

  std::string label;
  Trigger trigger;
  Action action;
  std::string where;  // file:line:column, for errors
  Origin origin = Origin::file;
};

// ---- What must be seen ---------------------------------------------------------------------

struct MetricBound {
  std::optional<std::int64_t> at_least;
  std::optional<std::int64_t> at_most;
  std::optional<std::int64_t> equals;
  std::string where;
};

struct Expectation {
  std::vector<std::string> violates;  // exactly these invariants break; sorted
  std::vector<std::string> vacuous;   // accepted gaps: invariants, faults, operations, diagnoses
  // Any of them: the schedule was saved for what it showed (`found` of a file), and once that is
  // mended it may show nothing.
  bool nothing = false;
  TreeMap<std::string, MetricBound> metrics;
  // The timeline was varied, which may have taken away an event that a step waits for.
  bool is_varied = false;

  // A search ignores the expected outcome of its file, but not the gaps that the file accepts.
  [[nodiscard]] Expectation only_gaps() const {
    return {.violates = {}, .vacuous = vacuous, .metrics = {}, .is_varied = is_varied};
  }
};

struct Limits {
  Duration virtual_time = 24h;
  std::uint64_t events = 50'000'000;
  Duration settle = 30s;  // at most, after the last step, until quiet
  // The settling begins with the end of every fault that can be taken back. False: they last, and
  // only safety can be asked for.
  bool heal = true;
  // Nodes that are down then are started first: the core, on which liveness is judged. Empty: none.
  Selectors core{};
  // What the mechanisms promise is judged, too. False: the world is worse than any of them allows
  // for, so that neither their promises nor liveness are asked for (an unbounded nemesis).
  bool promises = true;
  Duration settle_quiet = 2s;
  // A step that waits for a fact for longer than this never fires: an unmet expectation.
  Duration patience = 10min;
  bool audit = false;           // see sim/builtin/settings/audits.hpp
  bool spot_reads = false;      // see sim/run/timeline/spot_reader.hpp
  bool await_system = true;     // see sim/hosting/attach/start_wait.hpp
  bool measure_repair = false;  // see sim/system/reads/convergence_watch.hpp
};

// A group of nodes that run the same system (roles.hpp).
struct Role {
  std::string name{};
  std::uint32_t nodes = 1;
  std::uint32_t founders = 0;  // as of the cluster
  bool holds_data = true;      // its nodes count as replicas
  bool serves = true;          // clients choose among its nodes
  SystemOptions system{};
};

struct ClusterOptions {
  std::uint32_t nodes = 3;
  // Nodes 1..founders found the cluster; the others have empty disks and are down until a step
  // starts them. 0: all of them.
  std::uint32_t founders = 0;
  std::uint32_t clients = 1;
  SystemOptions system{};  // with roles: that of the first one that serves
  // Each node's share of the data, relative to the others. Absent: 1. With 0 it stores none.
  TreeMap<NodeId, std::uint32_t> capacities{};
  TreeMap<NodeId, InitialLog> initial_logs{};
  std::vector<Role> roles{};
  std::vector<action::Inject> setup{};  // commands (the fault `run`), before the timeline
  // `cluster.replication` of an external system. With 0, every node has every key.
  std::uint32_t copies = 0;
  bool hides_spares = false;  // see roles.hpp
  Duration uptime{};          // The cluster runs for this long before the timeline starts.
};

struct Schedule {
  std::string name;
  std::string file;   // where it was read from; empty when made in memory
  std::string about;  // first comment lines of the file, for reports
  std::uint64_t seed = 1;
  std::string profile = "documented";  // or clusterkit
  bool fifo = false;                   // order events at one instant by arrival, not by hash
  ClusterOptions cluster;
  NodeOptions node;
  ClientOptions client;
  NetworkOptions network;
  TopologyOptions topology;
  HostOptions host;
  DiskOptions disk;
  std::vector<Step> timeline;
  std::vector<std::string> check;  // registered invariants, sorted
  // By invariant of `check`: of those that take parameters, complete. Absent: all defaults.
  TreeMap<std::string, Params> check_params;
  Expectation expect;
  Limits limits;
  Preload preload{};
  // The requests of the scenario that the other members do not show, such as a fault that the
  // nemesis left out. Like `file`, they only serve reports, and are not written to a scenario file.
  std::vector<TestRequest> requests{};
};

}  // namespace rejoin
