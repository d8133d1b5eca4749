#include "sim/scenario/read/fields.hpp"

#include <algorithm>
#include <type_traits>
#include <variant>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/limits.hpp"

namespace rejoin::sim {

namespace {

template <class T>
ParamValue to_value(const T& value, const Field& field) {
  if constexpr (std::is_enum_v<T>) {
    return std::string(field.choices[static_cast<std::size_t>(value)]);
  } else if constexpr (std::is_same_v<T, std::uint32_t> || std::is_same_v<T, std::uint64_t>) {
    if (field.type == ParamType::size) return Size{value};
    return static_cast<std::int64_t>(value);
  } else {
    return value;
  }
}

template <class T>
void from_value(const ParamValue& value, T& out, const Field& field) {
  if constexpr (std::is_enum_v<T>) {
    const auto& name = std::get<std::string>(value);
    const auto at = algo::find(field.choices, name);
    CHECK_THAT(at != field.choices.end());
    out = static_cast<T>(at - field.choices.begin());
  } else if constexpr (std::is_same_v<T, std::uint32_t> || std::is_same_v<T, std::uint64_t>) {
    const Size* const size = std::get_if<Size>(&value);
    out = size != nullptr ? static_cast<T>(size->bytes)
                          : static_cast<T>(std::get<std::int64_t>(value));
  } else {
    out = std::get<T>(value);
  }
}

// `member` is the C++ name. A raw integer carries its unit in its name, and `node` holds the
// options of the built-in node.
template <class Access>
Field field(Access /*access*/, std::string_view member, std::string_view path,
            std::string_view help, Field::Rules rules = {},
            std::vector<std::string_view> choices = {}) {
  ParamType type = param_type_of<std::remove_cvref_t<std::invoke_result_t<Access, Schedule&>>>();
  if (member.find("bytes") != std::string_view::npos) type = ParamType::size;
  if (!choices.empty()) type = ParamType::choice;
  if (member.starts_with("node.")) rules.traits |= Field::kBuiltinNode;
  const std::size_t key = path.rfind('.') + 1;  // 0 without a dot
  const std::string_view section = path.substr(0, key == 0 ? 0 : key - 1);
  Field out{section, path.substr(key), type, help, rules, std::move(choices)};
  out.get = [](const Schedule& s, const Field& f) { return to_value(Access{}(s), f); };
  out.set = [](Schedule& s, const ParamValue& v, const Field& f) { from_value(v, Access{}(s), f); };
  return out;
}

// FIELD(path in a file, member of Schedule, help[, rules[, choices]])
#define FIELD(path, member, ...) \
  field([](auto& s) -> auto& { return s.member; }, #member, path, __VA_ARGS__)

constexpr std::int64_t kNodesMax = 1'000'000;
constexpr std::int64_t kUint32Max = std::numeric_limits<std::uint32_t>::max();
constexpr Field::Rules kPositive{.least = 1};
// With shorter periods, a simulated second would cost a real one.
constexpr Field::Rules kMillisecond{.least = 1'000'000};
constexpr Field::Rules kProbe{.least = kMillisecond.least, .traits = Field::kOfDetector};
constexpr Field::Rules kCount{.least = 1, .most = kUint32Max};
constexpr Field::Rules kSubject{.traits = Field::kNeverReset};
constexpr Field::Rules kLoad{.traits = Field::kOfWorkload};
constexpr Field::Rules kBuiltin{.traits = Field::kBuiltinNode};
constexpr Field::Rules kLevel{.traits = Field::kBuiltinNode | Field::kNeverReset};
constexpr unsigned kIdentity = Field::kAlwaysWritten | Field::kNeverReset;

constexpr Section kSections[] = {
    {"", "cluster", "Size of the cluster, and placement of its data",
     "cluster: { nodes: 5, partitions: 32, replication: 3 }"},
    {"", "membership", "Failure detection, joining and rejoining",
     "membership: { detector: swim, remove-after: 10m }"},
    {"", "raft", "Consensus on members, the partition map and settings",
     "raft: { heartbeat: 100ms, election: 1s..2s }"},
    {"", "network", "Latency, loss and bandwidth",
     "network: { latency: 1ms..3ms, loss: 1%, bandwidth: 125MB }"},
    {"network", "bursts", "Bursts of loss and delay: each link is good or bad in each time slot"},
    {"network", "stream", "Retransmission and resets of connections, as in TCP"},
    {"", "disk", "Speed and size of each disk", "disk: { sync: 5ms, bandwidth: 200MB }"},
    {"", "host", "Processing time, modelled as a single-server queue in front of each process",
     "host: { service: 1ms, queue: 1000 }"},
    {"", "tombstones", "Garbage collection of deleted keys",
     "tombstones: { rule: grace, grace: 1h }\n"
     "versions: hlc"},
    {"", "store", "Storage engine of each node", "store: { fsync: 1s }"},
    {"", "coordinator", "The node that forwards a client's request to the replicas",
     "coordinator: { timeout: 500ms }"},
    {"", "fetch", "Data transfer during repair", "fetch: { in-flight: 2, throttle: 10MiB }"},
    {"", "client", "Consistency levels, timeouts and retries of clients",
     "client: { write: quorum, read: quorum, timeout: 5s }"},
    {"", "limits", "Limits of a run, and its recovery phase",
     "limits: { virtual-time: 2h, settle: 10m }"},
};

}  // namespace

const std::vector<Field>& fields() {
  static const std::vector<std::string_view> levels(kConsistencyNames.begin(),
                                                    kConsistencyNames.end());
  static const std::vector<Field> all = {
      FIELD("seed", seed, "Seed of all random choices in the run",
            {.traits = kIdentity | Field::kOfWorkload})
          .with_example("seed: 42"),
      FIELD("profile", profile,
            "Set of defaults: `documented` follows ClusterKit's manual, `clusterkit` its code",
            {.traits = kIdentity}, {"documented", "clusterkit"})
          .with_example("profile: clusterkit"),
      FIELD("cluster.nodes", cluster.nodes, "Number of nodes, named node-1 to node-N",
            {.least = 1, .most = kNodesMax, .traits = Field::kNeverReset}),
      FIELD("cluster.initial-members", cluster.founders,
            "node-1 to node-N form the cluster; the rest start down with empty disks (0: all)",
            {.most = kNodesMax}),
      FIELD("cluster.hide-spares", cluster.hides_spares,
            "External systems: {peers} has only the initial members, and clients avoid nodes that "
            "have not joined or have left. "
            "`replication`, `scale-out` and `scale-in` imply it",
            kSubject),
      FIELD("cluster.uptime", cluster.uptime,
            "The cluster runs for this long before the timeline starts, and `at` counts from then",
            {.most = Duration(24h * 365).count(), .traits = Field::kOfWorkload}),
      FIELD("cluster.clients", cluster.clients, "Number of clients, named client-1 to client-N",
            {.least = 1, .most = 100'000, .traits = Field::kOfWorkload}),
      FIELD("cluster.partitions", node.partitioning.partitions,
            "Number of partitions; more spread load and repair evenly but cost more to track",
            {.least = 1, .most = kPartitionsMax}),
      FIELD("cluster.replication", node.partitioning.replication,
            "Replicas of each partition. In an external system it is the copies of each key, and "
            "by default every node has one",
            {.least = 1, .most = 1'000}),
      FIELD(
          "cluster.placement", node.partitioning.placement,
          "Algorithm that assigns partitions to nodes",
          {.plugins = &Vocabulary::placements,
           .traits = Field::kNeverReset,
           .params = [](Schedule& s) -> Params& { return s.node.partitioning.placement_params; }}),
      FIELD("cluster.rebalance", node.partitioning.rebalance,
            "immediate: owners change at once, and copy afterwards; staged: each replica is copied "
            "first, so quorums stay correct; auto: staged, except with `rendezvous`",
            kSubject, {"auto", "immediate", "staged"}),
      FIELD("cluster.transfers", node.partitioning.transfers,
            "Replicas that staged rebalancing copies at once", kCount),
      FIELD("cluster.prefer-primary", node.partitioning.prefer_primary,
            "A site or a node whose replicas lead their partitions whenever they are up to date"),
      FIELD("cluster.shortage", node.partitioning.shortage,
            "With fewer nodes than replicas: keep one replica per node, or leave the map unchanged",
            {}, {"as-many-as-nodes", "refuse"}),
      FIELD("cluster.initial-map", node.partitioning.founded_with_map,
            "Initial members start with a partition map. If false, the first leader proposes it, "
            "and a restarted node has none until it hears from a leader"),
      FIELD("cluster.rebalance-delay", node.partitioning.rebalance_delay,
            "Delay between a membership change and the new partition map"),
      FIELD("cluster.rebalance-on-leadership", node.partitioning.rebalance_on_leadership,
            "A new leader proposes a map that its predecessor left pending. If false, it is lost"),
      FIELD("cluster.skip-promoted-source", node.partitioning.skip_promoted_source,
            "Do not offer a replica that is promoted to primary as a source for hooks"),
      FIELD("cluster.hooks-on-role-change", node.partitioning.hooks_on_role_change,
            "Also run OnPartitionChange when an owner switches between primary and replica"),

      FIELD("membership.detector", node.membership.detector, "Failure detector",
            {.plugins = &Vocabulary::detectors,
             .traits = Field::kNeverReset,
             .params = [](Schedule& s) -> Params& { return s.node.membership.detector_params; }}),
      FIELD("membership.remove-after", node.membership.remove_after,
            "How long a leader considers a member down before it removes it; with `never`, the "
            "member keeps its partitions",
            {.traits = Field::kMayBeNever | Field::kNeverReset}),
      FIELD("membership.found-after", node.membership.found_after,
            "node-1 founds a new cluster if it starts with an empty disk and reaches none for this "
            "long",
            {.least = kMillisecond.least, .traits = Field::kMayBeNever | Field::kNeverReset}),
      FIELD("membership.every-member-checks", node.membership.every_member_checks,
            "All members run health checks from their start; only the leader removes members"),
      FIELD("membership.concurrent-checks", node.membership.concurrent_checks,
            "Check all members at once, so that a dead one does not delay the others"),
      FIELD("membership.interval", node.membership.interval,
            "Time between health checks, probes or heartbeats; a detector may have another default",
            kProbe),
      FIELD("membership.timeout", node.membership.timeout,
            "Timeout of a health check or probe; a detector may have another default", kProbe),
      FIELD("membership.failures", node.membership.failures,
            "Consecutive failed health checks before a node is down", kCount),
      FIELD("membership.join-timeout", node.membership.join_timeout, "Timeout of one join attempt",
            kMillisecond),
      FIELD("membership.join-backoff", node.membership.join_backoff,
            "Delay before the second join attempt; doubles with each attempt", kMillisecond),
      FIELD("membership.join-backoff-max", node.membership.join_backoff_max,
            "Upper limit of `join-backoff`", kMillisecond),
      FIELD("membership.join-attempts", node.membership.join_attempts,
            "Consecutive unanswered join attempts before a node gives up (0: never)",
            {.most = kUint32Max}),
      FIELD("membership.join-through-first-node", node.membership.join_through_founder,
            "All nodes join through node-1, which never asks to join"),
      FIELD("membership.orphan-timeout", node.membership.orphan_timeout,
            "Time without a leader before a member asks its seeds if it was removed", kMillisecond),
      FIELD("membership.rejoin-when-removed", node.membership.rejoin_when_removed,
            "A live node that was removed joins again"),
      FIELD("membership.ready-needs-map-members", node.membership.ready_needs_map_members,
            "A node fails health checks while it has no map, or its map names a non-member"),

      FIELD("raft.heartbeat", node.raft.heartbeat,
            "Heartbeat interval; keep it well below the election timeout", kMillisecond),
      FIELD("raft.election", node.raft.election, "Range of the random election timeout",
            kMillisecond),
      FIELD("raft.pre-vote", node.raft.pre_vote,
            "Candidates check that they can win before they raise the term"),
      FIELD("raft.check-quorum", node.raft.check_quorum,
            "A leader without a quorum steps down, and a server that hears a leader ignores "
            "candidates"),
      FIELD("raft.sync-blocks", node.raft.sync_blocks,
            "Which messages wait for the sender's own sync: on a leader with a hung disk, "
            "`appends` stalls writes, and `everything` causes an election",
            {}, {"nothing", "appends", "everything"}),
      FIELD("raft.entries-per-append", node.raft.entries_per_append,
            "Maximum log entries per message", kCount),
      FIELD("raft.appends-in-flight", node.raft.appends_in_flight,
            "Maximum unanswered messages per follower", kCount),
      FIELD("raft.bytes-in-flight", node.raft.in_flight_bytes,
            "Maximum size of unanswered entries per follower (0B: unlimited)"),
      FIELD("raft.uncommitted-bytes", node.raft.uncommitted_bytes,
            "Size of uncommitted entries above which new commands wait (0B: unlimited)"),
      FIELD("raft.snapshot-entries", node.raft.snapshot_entries,
            "Applied entries between snapshots; one above 1MiB also waits for entries of half its "
            "size",
            kPositive),
      FIELD("raft.trailing-entries", node.raft.trailing_entries,
            "Entries kept in the log after a snapshot, for slow followers"),
      FIELD("raft.snapshot-chunk", node.raft.snapshot_chunk_bytes, "Size of one snapshot message",
            kPositive),
      FIELD("raft.learners", node.raft.learners, "New servers catch up before they vote"),
      FIELD("raft.voters-max", node.raft.voters_max, "Maximum number of voting members", kCount),
      FIELD("raft.append-backoff", node.raft.append_backoff,
            "Delay before resending entries to a follower that did not answer, even if it is back; "
            "doubles each time (0s: none)"),
      FIELD("raft.append-backoff-max", node.raft.append_backoff_max,
            "Upper limit of `append-backoff`", kMillisecond),

      FIELD(
          "network.loss", network.loss,
          "Share of datagrams and stream segments that are lost; a stream stalls and retransmits"),
      FIELD("network.duplicate", network.duplicate, "Share of datagrams that arrive twice"),
      FIELD("network.reorder", network.reorder, "Share of datagrams delayed by `reorder-by`"),
      FIELD("network.reorder-by", network.reorder_by, "Extra delay of a reordered datagram"),
      FIELD("network.corrupt", network.corrupt, "Share of datagrams with one bit flipped"),
      FIELD("network.mtu", network.mtu_bytes, "Larger datagrams are dropped (0B: no limit)"),
      FIELD("network.bandwidth", network.bandwidth_bytes_per_s,
            "Bytes per second that a host can send (0B: unlimited)"),
      FIELD("network.receive-bandwidth", network.receive_bandwidth_bytes_per_s,
            "Bytes per second that a host can receive (0B: unlimited)"),
      FIELD("network.link-bandwidth", network.link_bandwidth_bytes_per_s,
            "Bytes per second from one host to another (0B: unlimited)"),
      FIELD("network.queue", network.queue_bytes,
            "Queue size of each port and link; a full queue drops datagrams (0B: unlimited)"),
      FIELD("network.bursts.slot", network.weather.slot, "Length of a time slot (0s: no bursts)"),
      FIELD("network.bursts.rough", network.weather.rough, "Share of slots that are bad"),
      FIELD("network.bursts.extra", network.weather.extra, "Extra message delay in a bad slot"),
      FIELD("network.bursts.loss", network.weather.loss, "Extra datagram loss in a bad slot"),
      FIELD("network.stream.rto-min", network.stream.rto_min,
            "First retransmission timeout; doubles each time, and later segments wait",
            kMillisecond),
      FIELD("network.stream.rto-max", network.stream.rto_max, "Maximum retransmission timeout",
            kMillisecond),
      FIELD("network.stream.reset-after", network.stream.reset_after,
            "Reset a connection, losing its data, when a segment is unanswered this long",
            kPositive),
      FIELD("network.stream.handshake", network.stream.handshake,
            "The first message of a connection waits for a round trip"),

      FIELD("disk.append", disk.append, "Time that an append adds to the next sync"),
      FIELD("disk.sync", disk.sync, "Time until written data is durable"),
      FIELD("disk.read", disk.read, "Time to read one file"),
      FIELD("host.service", host.service, "Time that a process needs for each message"),
      FIELD("host.queue", host.queue,
            "Client requests that may wait for a busy node, which rejects any more (0: unlimited)",
            {.most = kUint32Max, .traits = Field::kBuiltinNode}),
      FIELD("host.bytes-per-s", host.bytes_per_s,
            "Bytes per second at which a process reads messages (0B: unlimited)"),
      FIELD("disk.bandwidth", disk.bandwidth_bytes_per_s, "Bytes per second (0B: unlimited)"),
      FIELD("disk.capacity", disk.capacity_bytes, "Total size of all files (0B: unlimited)"),
      FIELD("disk.filesystem", disk.filesystem,
            "What unmodified programs can lose in a power failure: what ext4 can, or all that "
            "POSIX does not guarantee",
            {}, {"ext4", "posix"}),

      FIELD("replicate", node.replication.name, "Replication strategy",
            {.plugins = &Vocabulary::replications,
             .traits = Field::kNeverReset,
             .params = [](Schedule& s) -> Params& { return s.node.replication.params; }})
          .with_example("replicate: { primary: { acks: in-sync, min-in-sync: 2 } }"),
      FIELD("versions", node.store.versions,
            "How replicas order writes. none: the last to arrive wins; timestamp, hlc: the later "
            "clock wins; version-vector, dvv: concurrent writes are detected",
            kSubject, {"none", "timestamp", "hlc", "version-vector", "dvv"})
          .with_example("versions: hlc"),
      FIELD("conflict", node.store.conflict,
            "Resolver for concurrent values; `natural` picks the one that fits `versions`",
            {.plugins = &Vocabulary::conflicts, .traits = Field::kNeverReset})
          .with_example("conflict: siblings\nversions: dvv"),
      FIELD(
          "tombstones.rule", node.store.tombstones,
          "When a replica drops a tombstone: never (keep), at once (none), or after a delay below",
          kSubject, {"keep", "none", "grace", "after-repair", "all-ack"}),
      FIELD("tombstones.grace", node.store.tombstone_grace,
            "For rule `grace`: time since the delete", kSubject),
      FIELD("tombstones.repair-delay", node.store.tombstone_repair_delay,
            "For rule `after-repair`: time since the start of a repair with every owner", kSubject),
      FIELD("tombstones.ack-delay", node.store.tombstone_ack_delay,
            "For rule `all-ack`: time since the last owner acknowledged", kSubject),
      FIELD("store.snapshot-log", node.store.snapshot_log_bytes,
            "Log size that triggers a snapshot; at least half the last one, if that was above 1MiB",
            kPositive),
      FIELD("store.fsync", node.store.fsync,
            "`always` syncs a write before it is acknowledged. With a duration, it is acknowledged "
            "first and synced within that time, so a power loss can take it",
            {.traits = Field::kMayBeAlways | Field::kNeverReset}),
      FIELD("coordinator.timeout", node.coordinator.timeout, "How long to wait for replicas",
            kMillisecond),
      FIELD("coordinator.sloppy", node.coordinator.sloppy,
            "Sloppy quorum: the next member stores a hint for an owner that is down, and counts "
            "towards the level. Requires hinted-handoff",
            kSubject),
      FIELD("coordinator.digests", node.coordinator.digests,
            "A read gets the value from one replica and hashes from the others, as in Cassandra"),
      FIELD("read-fence", node.sync.gate,
            "Reads during repair. open: answer them; fence: reject them; redirect: also send "
            "direct readers to another replica",
            kSubject, {"open", "fence", "redirect"})
          .with_example("read-fence: redirect\nsync: rejoin-sync"),
      FIELD("fetch.in-flight", node.sync.fetches_in_flight, "Partitions repaired at once", kCount),
      FIELD("fetch.chunk", node.sync.fetch_chunk_bytes, "Size of one response", kPositive),
      FIELD("fetch.page", node.sync.page_items,
            "Most keys, tree nodes, hints or tombstones in one batch. Some batches have a lower "
            "limit of their own",
            kCount),
      FIELD("fetch.throttle", node.sync.throttle_bytes_per_s,
            "Bytes per second that a node may send, and receive, for repairs and moves (0B: "
            "unlimited)"),
      FIELD("fetch.timeout", node.sync.fetch_timeout, "Timeout of one request", kMillisecond),
      FIELD("fetch.attempts", node.sync.fetch_attempts, "Attempts per source", kCount),
      FIELD("fetch.backoff", node.sync.retry_backoff, "Delay between attempts", kMillisecond),
      FIELD("fetch.pass-at", node.sync.pass_at,
            "Shift the periodic passes so that one begins at this time; with 0s, periods count "
            "from the start of each node",
            kSubject),
      FIELD("fetch.pass-turn", node.sync.pass_turn,
            "Rotate the order in which periodic passes take peers, and partitions with `visits`, "
            "by this many places",
            kSubject),

      FIELD("client.write", client.write,
            "Replicas that must acknowledge a write: W, out of `cluster.replication`", kLevel,
            levels),
      FIELD("client.read", client.read,
            "Replicas that must answer a read: R, out of `cluster.replication`. `one` asks one at "
            "a time, and `first` asks all",
            kLevel, levels),
      FIELD("client.try-timeout", client.try_timeout,
            "Time before the request is retried with another coordinator", kMillisecond),
      FIELD("client.timeout", client.timeout,
            "Time before the client gives up, leaving the outcome unknown", kMillisecond),
      FIELD("client.backoff", client.backoff,
            "Range of the random wait before a retry, which doubles with each failure (0s: none)"),
      FIELD("client.timestamps", client.timestamps,
            "first-try: a retry keeps the time of the first try; client: the client's clock dates "
            "every try; each-try: each coordinator dates it anew",
            kLevel, {"first-try", "client", "each-try"}),
      FIELD("client.avoid-silent", client.avoid_silent,
            "How long a coordinator that timed out is tried last"),
      FIELD("client.tries", client.tries, "Maximum tries per operation (0: until `timeout`)",
            {.most = kUint32Max}),
      FIELD("client.cached-map", client.cached_map,
            "Cache the partition map, and ask an owner of the key first", kBuiltin),
      FIELD("client.map-refresh", client.map_refresh, "Refresh interval of the cached map",
            {.least = kMillisecond.least, .traits = Field::kBuiltinNode}),
      FIELD(
          "client.read-first", client.read_first,
          "Read a key before each change, so that it replaces all siblings (causal versions only)",
          kBuiltin),

      FIELD("fifo", fifo, "Order simultaneous events by arrival instead of by a hash", kLoad)
          .with_example("fifo: true"),
      FIELD("limits.heal", limits.heal,
            "End all faults after the last step, except crashes without `for`. If false, faults "
            "stay active and only safety is checked",
            kLoad),
      FIELD("limits.must-recover", limits.core,
            "Nodes that are restarted in the recovery phase and checked for liveness (with a "
            "nemesis: all nodes)",
            kLoad),
      FIELD("limits.guarantees", limits.promises,
            "Check liveness and the guarantees of the mechanisms. If false, only safety is checked",
            {.traits = Field::kOfWorkload | Field::kNeverReset}),
      FIELD("limits.audit", limits.audit,
            "Also check the internal promises of the built-in protocols, each at the moment when "
            "it is made",
            {.traits = Field::kBuiltinNode | Field::kOfWorkload | Field::kNeverReset}),
      FIELD("limits.spot-reads", limits.spot_reads,
            "The last client reads at a replica just after each repair that it reports, and reads "
            "deleted keys after their tombstones are collected",
            {.traits = Field::kBuiltinNode | Field::kOfWorkload | Field::kNeverReset}),
      FIELD("limits.await-system", limits.await_system,
            "Delay the timeline of an unmodified program until its nodes are ready, and retry "
            "the final operations of a model until `limits.settle` ends",
            {.traits = Field::kOfWorkload | Field::kNeverReset}),
      FIELD("limits.measure-repair", limits.measure_repair,
            "Measure `converged-after` and `recovery-bytes`. An external system is read directly "
            "for that, which changes the run, so only `compare` and `expect` turn it on"),
      FIELD("limits.virtual-time", limits.virtual_time, "Maximum simulated time", kPositive),
      FIELD("limits.events", limits.events, "Maximum number of events", kPositive),
      FIELD("limits.settle", limits.settle,
            "Maximum wait after the last step for the cluster to become quiet", kPositive),
      FIELD("limits.settle-quiet", limits.settle_quiet,
            "Time without changes or pending work after which the recovery phase ends", kPositive),
      FIELD("limits.step-timeout", limits.patience, "Maximum wait of a step for its `when` event",
            kPositive),
  };
  return all;
}

#undef FIELD

Field Field::with_example(std::string_view yaml) const {
  Field out = *this;
  out.example = yaml;
  return out;
}

const Params& Field::params_in(const Schedule& schedule) const {
  static const Params none;
  return rules.params == nullptr ? none : rules.params(const_cast<Schedule&>(schedule));
}

std::string path_of(const Field& field) {
  return (field.section.empty() ? "" : std::string(field.section) + ".") + std::string(field.key);
}

const Field* find_field(std::string_view section, std::string_view key) {
  for (const Field& each : fields()) {
    if (each.key.size() == key.size() && each.section == section && same_name(each.key, key))
      return &each;
  }
  return nullptr;
}

std::vector<Section> sections_within(std::string_view parent) {
  std::vector<Section> out(std::begin(kSections), std::end(kSections));
  algo::erase_if(out, [parent](const Section& each) { return each.parent != parent; });
  return out;
}

bool is_of_builtin_node(std::string_view section, std::string_view key) {
  if (section == "cluster" && same_name(key, "capacity")) return true;
  if (const Field* const one = find_field(section, key)) return one->is(Field::kBuiltinNode);
  bool is_section = false;
  for (const Field& each : fields()) {
    if (!section.empty() || each.section.empty() || !same_name(each.section, key)) continue;
    if (!each.is(Field::kBuiltinNode)) return false;
    is_section = true;
  }
  return is_section;
}

Schedule profile_defaults(const std::string& profile) {
  Schedule schedule;
  schedule.profile = profile;
  if (profile != "clusterkit") return schedule;
  NodeOptions& node = schedule.node;
  node.raft.heartbeat = 1s;
  node.raft.election = {1s, 2s};
  node.raft.pre_vote = false;
  node.raft.learners = false;
  node.raft.trailing_entries = 10'240;
  node.raft.append_backoff = 10ms;
  node.membership.detector = "none";  // HealthCheck.Enabled is false unless it is set
  node.membership.every_member_checks = true;
  node.membership.join_attempts = 3;
  node.membership.join_through_founder = true;
  node.membership.ready_needs_map_members = true;
  node.membership.rejoin_when_removed = false;
  node.partitioning.partitions = 16;
  node.partitioning.founded_with_map = false;
  node.partitioning.rebalance_delay = 2s;
  node.partitioning.rebalance_on_leadership = false;
  node.partitioning.shortage = MapShortage::refuse;
  node.partitioning.skip_promoted_source = true;
  node.partitioning.hooks_on_role_change = true;
  node.sync.fetches_in_flight = 50;  // its pool of hooks
  return schedule;
}

}  // namespace rejoin::sim
