// Checks that logs, hints, tombstones and files stay within what the settings and the data imply.
#include <algorithm>
#include <array>
#include <string>
#include <tuple>

#include "model/algo.hpp"
#include "model/sized_value.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/machines.hpp"
#include "sim/invariants/raft_shadow.hpp"

namespace rejoin::sim::invariants::storage_is_bounded {

namespace {

class StorageIsBounded final : public Invariant {
 public:
  StorageIsBounded()
      : Invariant(fact_set<fact::RecordWritten, fact::MapApplied, fact::Committed,
                           fact::LogCompacted, fact::SnapshotInstalled, fact::LogRecovered,
                           fact::HintsRecovered, fact::HintStored, fact::HintEnded,
                           fact::RepairCompleted, fact::ProcessStarted, fact::OperationInvoked>()) {
  }

  void after(const FactEvent& event, const World& world) override {
    if (aftermath().machines == nullptr) return;
    if (const auto* invoked = std::get_if<fact::OperationInvoked>(&event.fact)) {
      record_bytes_ = std::max<std::uint64_t>(
          record_bytes_, invoked->operation.key.size() + value_size(invoked->operation.value));
    } else {
      absorb(event, nodes_[event.source.node]);
    }
    if (event.at >= next_review_ && !is_any<fact::ProcessStarted>(event.fact))
      review({event.at, event.event}, world);
  }

  void at_end(const World& world, MonotonicTime at, std::uint64_t event) override {
    review({at, event}, world);
  }

  [[nodiscard]] std::string why_vacuous() const override { return "no majority was ever healthy"; }

 private:
  // A compaction takes time, during which the node goes on writing.
  static constexpr Duration kCompaction = 3s;
  static constexpr std::uint64_t kOverheadBytes = 256;  // of a record, with its frame and version

  struct Log {
    LogIndex base;
    LogIndex committed;
  };
  struct Excess {
    MonotonicTime since{};
    std::uint64_t first = 0;
    std::uint64_t last = 0;
    int rises = 0;
  };
  struct Tombstone {
    MonotonicTime stored{};
    MonotonicTime compared{};  // with the last of `peers`
    TreeSet<NodeId> peers{};
  };
  struct Hint {
    MonotonicTime stored{};
    std::uint64_t seq = 0;
  };
  using Hints = TreeMap<std::tuple<NodeId, Key, RequestId>, Hint>;  // by owner
  struct Node {
    TreeMap<GroupId, Log> logs;
    Hints hints;
    Hints unrecovered;  // of the last process
    TreeMap<PartitionId, TreeMap<Key, Tombstone>> tombstones;
    MonotonicTime hint_ended{};
    MonotonicTime collected{};
    std::array<std::uint64_t, 3> recent_bytes{};  // written between reviews, the latest first
    TreeMap<std::string, Excess> excesses;
  };

  [[nodiscard]] const NodeOptions& options() const { return aftermath().schedule->node; }
  [[nodiscard]] const Machines& machines() const { return *aftermath().machines; }

  void absorb(const FactEvent& event, Node& node) {
    const Fact& what = event.fact;
    if (const auto* written = std::get_if<fact::RecordWritten>(&what)) {
      if (!written->stored) return;
      record_bytes_ = std::max(record_bytes_, written->size_bytes);
      node.recent_bytes[0] += written->size_bytes + kOverheadBytes / 4;
      if (written->cause == fact::WriteCause::collection) node.collected = event.at;
      auto& tombstones = node.tombstones[written->partition];
      tombstones.erase(written->key);
      if (written->deleted && !written->erased) tombstones[written->key] = {.stored = event.at};
    } else if (const auto* committed = std::get_if<fact::Committed>(&what)) {
      node.logs[committed->group].committed = committed->index;
    } else if (const auto* compacted = std::get_if<fact::LogCompacted>(&what)) {
      node.logs[compacted->group].base = compacted->index;
    } else if (const auto* installed = std::get_if<fact::SnapshotInstalled>(&what)) {
      node.logs[installed->group] = {installed->index, installed->index};
    } else if (const auto* recovered = std::get_if<fact::LogRecovered>(&what)) {
      node.logs[recovered->group] = {recovered->snapshot, recovered->snapshot};
    } else if (const auto* hint = std::get_if<fact::HintStored>(&what)) {
      node.hints[{hint->owner, hint->key, hint->origin}] = {event.at, hint->seq};
    } else if (const auto* read = std::get_if<fact::HintsRecovered>(&what)) {
      for (const auto& each : std::exchange(node.unrecovered, {})) {
        if (std::ranges::binary_search(read->seqs, each.second.seq)) node.hints.insert(each);
      }
    } else if (const auto* ended = std::get_if<fact::HintEnded>(&what)) {
      node.hints.erase({ended->owner, ended->key, ended->origin});
      node.hint_ended = event.at;
    } else if (const auto* repaired = std::get_if<fact::RepairCompleted>(&what)) {
      for (auto& [key, tombstone] : node.tombstones[repaired->partition]) {
        if (repaired->started < std::max(tombstone.stored, machines().core().since) + kCompaction ||
            machines().core().nodes.empty())
          continue;
        for (const NodeId peer : repaired->pushed_to) {
          if (tombstone.peers.insert(peer).second) tombstone.compared = event.at;
        }
      }
    } else if (is_any<fact::MapApplied>(what)) {
      remapped_ = event.at;
    } else {
      node.logs.clear();
      node.unrecovered = std::exchange(node.hints, {});
      for (auto& [partition, tombstones] : node.tombstones) {
        for (auto& [key, tombstone] : tombstones) tombstone.peers.clear();
      }
    }
  }

  void review(FactTime now, const World& world) {
    if (aftermath().machines == nullptr) return;
    now_ = now;
    next_review_ = now.at + 1s;
    for (const NodeId id : machines().core().nodes) {
      count_judgement();
      review_logs(id, world);
      if (machines().hint_params() != nullptr) review_hints(id, world);
      // Nodes measure the age of a tombstone with their own clocks.
      if (world.clocks().are_true() && !world.has_primaries()) review_tombstones(id, world);
    }
  }

  void review_logs(NodeId id, const World& world) {
    constexpr std::uint64_t kSmallSnapshotBytes = 1U << 20U;
    constexpr std::uint64_t kEntriesMax = 1U << 24U;  // keeps the products below from overflowing
    const Preload& preload = aftermath().schedule->preload;
    const std::uint64_t partitions = world.partition_count();
    const std::uint64_t record =
        std::max<std::uint64_t>(record_bytes_, preload.value_bytes) + kOverheadBytes;
    const std::uint64_t data =
        (world.histories().size() + world.untouched_keys()) * record +
        partitions * (aftermath().schedule->cluster.clients + 4) * kOverheadBytes;
    const std::uint64_t snapshot = machines().disk_space(id, "store.snapshot");
    const std::uint64_t store_log = machines().disk_space(id, "store.log");
    const std::uint64_t threshold = std::max(options().store.snapshot_log_bytes,
                                             snapshot > kSmallSnapshotBytes ? snapshot : 0) +
                                    record;
    // The writes that arrive while a snapshot is being written stay in the log.
    std::array<std::uint64_t, 3>& recent = nodes_[id].recent_bytes;
    limit(id, "store-log", "bytes in its store's log", store_log,
          threshold + 2 * (recent[0] + recent[1] + recent[2]));
    if (recent[0] != 0) recent = {0, recent[0], recent[1]};
    // An entry of a primary's log counts as at least 8 bytes, and keeps the record that it
    // replaced.
    const std::uint64_t backlog = std::min(machines().backlog_bytes() / 8, kEntriesMax) +
                                  aftermath().schedule->cluster.clients;
    limit(id, "disk-space", "bytes of its store's snapshot", snapshot,
          data + partitions * backlog * 2 * record);
    const RaftOptions& raft = options().raft;
    if (raft.snapshot_entries == 0) return;
    const std::uint64_t entries =
        std::min(raft.snapshot_entries, kEntriesMax) + std::min(raft.trailing_entries, kEntriesMax);
    for (const auto& [group, log] : nodes_[id].logs) {
      // A large snapshot waits until the log has grown in proportion, so only its bytes are
      // bounded.
      if (log.committed <= log.base || (group != kClusterGroup && data > kSmallSnapshotBytes))
        continue;
      limit(id, "raft-log", "committed Raft entries" + group_suffix(group),
            log.committed.value - log.base.value, entries);
    }
    // The file is rewritten when it has doubled.
    const std::uint64_t maps = (entries + 1) * (partitions + world.nodes().size()) * kOverheadBytes;
    limit(id, "disk-space", "bytes of its Raft log", machines().disk_space(id, "raft.log"),
          4 * (data + maps + (partitions + 1) * entries * record));
  }

  void review_hints(NodeId id, const World& world) {
    const Params& params = *machines().hint_params();
    const Node& node = nodes_[id];
    const auto cap = static_cast<std::uint64_t>(params.get<std::int64_t>("cap"));
    if (node.hints.size() > cap)
      fail(id, "hints",
           count_text(node.hints.size(), "hint") + ", although `cap` is " + std::to_string(cap));
    limit(
        id, "disk-space", "bytes of hints", machines().disk_space(id, "sync.hints"),
        params.get<Size>("compact_after").bytes + 2 * (cap + 1) * (record_bytes_ + kOverheadBytes));
    const HealthyCore& core = machines().core();
    const std::uint64_t rate = params.get<Size>("throttle").bytes;
    const auto sending = static_cast<std::int64_t>(
        rate == 0 ? 0 : world.nodes().size() * (record_bytes_ + kOverheadBytes) / rate);
    const Duration patience = 3 * params.get<Duration>("retry") +
                              aftermath().schedule->network.stream.reset_after + sending * 1s;
    for (const auto& [hint, kept] : node.hints) {
      const MonotonicTime stored = kept.stored;
      const auto& [owner, key, write] = hint;
      if (now_.at - std::max({stored, node.hint_ended, core.since, remapped_}) <= patience)
        continue;
      if (std::ranges::binary_search(core.nodes, owner) &&
          world.map().owns(owner, world.partition_of_key(key)))
        return fail(id, "hints",
                    "a hint of " + key + " from " + to_seconds_text(stored) + " for " +
                        to_name(owner) + ", which is healthy");
    }
  }

  void review_tombstones(NodeId id, const World& world) {
    const StoreOptions& store = options().store;
    if (store.tombstones == TombstoneRule::keep) return;
    const bool by_acks = store.tombstones == TombstoneRule::all_ack;
    const bool by_repair = store.tombstones == TombstoneRule::after_repair;
    const Duration delay = by_acks     ? store.tombstone_ack_delay
                           : by_repair ? store.tombstone_repair_delay
                                       : store.tombstone_grace;
    const HealthyCore& core = machines().core();
    const Node& node = nodes_[id];
    for (const auto& [partition, tombstones] : node.tombstones) {
      if (!world.map().owns(id, partition)) continue;
      const std::vector<NodeId>& owners = world.map().owners_of(partition);
      // Under all-ack, the first owner decides, and tells the others only once.
      if (by_acks && owners.front() != id) continue;
      if ((by_acks || by_repair) && owners.size() < world.copies_wanted()) continue;
      for (const auto& entry : tombstones) {
        const Tombstone& tombstone = entry.second;
        const auto holds_up = [&](NodeId owner) {
          return owner != id && (!std::ranges::binary_search(core.nodes, owner) ||
                                 (by_repair && !tombstone.peers.contains(owner)));
        };
        const MonotonicTime since =
            std::max({tombstone.stored, tombstone.compared, node.collected, core.since, remapped_});
        if ((now_.at - since - aftermath().schedule->network.stream.reset_after) / 2 <= delay)
          continue;
        const ShadowRecord* const held = world.stored(id, entry.first);
        if (held == nullptr || !held->deleted) continue;
        if ((by_acks || by_repair) && algo::any_of(owners, holds_up)) continue;
        return fail(id, "tombstones",
                    "the tombstone of " + entry.first + " from " +
                        to_seconds_text(tombstone.stored) +
                        ", which its rule has long allowed it to collect");
      }
    }
  }

  // A node that writes nothing more need not compact, so only an excess that grows counts.
  void limit(NodeId id, const char* code, const std::string& what, std::uint64_t amount,
             std::uint64_t most) {
    auto& excesses = nodes_[id].excesses;
    if (amount <= most) return (void)excesses.erase(what);
    Excess& excess = excesses[what];
    if (excess.since <= machines().core().since || amount < excess.last)
      excess = {now_.at, amount, amount};
    const bool has_grown = amount > std::exchange(excess.last, amount);
    if (excess.first == amount) excess.since = now_.at;
    if (has_grown && ++excess.rises >= 3 && amount / 2 > most &&
        now_.at - excess.since > kCompaction + 10 * aftermath().schedule->disk.sync.max)
      fail(id, code,
           std::to_string(amount) + " " + what +
               ", and goes on adding to them, although the settings and the data imply at most " +
               std::to_string(most));
  }

  void fail(NodeId id, const char* code, const std::string& what) {
    report(now_.at, now_.event,
           {.node = id,
            .says = to_name(id) + " keeps " + what,
            .evidence = Evidence()
                            .add_event(machines().core().since, id, "is healthy from now on")
                            .add_event(now_.at, id, "keeps " + what)
                            .lines(),
            .code = code,
            .fields = Details().add("healthy_since", machines().core().since).take()});
  }

  TreeMap<NodeId, Node> nodes_;
  std::uint64_t record_bytes_ = 0;  // of the largest so far
  FactTime now_;
  MonotonicTime next_review_{};
  MonotonicTime remapped_{};
};

[[maybe_unused]] const bool registered = register_invariant<StorageIsBounded>(
    "storage-is-bounded",
    "logs, hints, tombstones and files stay within what the settings and the live data imply",
    "Checked each second on the nodes of a healthy majority, also while other nodes are down. A "
    "Raft log may keep `raft.snapshot-entries` plus `raft.trailing-entries`, and the store's log "
    "`store.snapshot-log`. Snapshots and other files are bounded by the number of keys, the "
    "largest record, and a primary's backlog. Each violates it at twice its bound, if it has been "
    "growing without a compaction for three seconds. Hints must stay within `cap`, and reach a "
    "healthy owner. A tombstone must be collected within twice the delay of its rule, once that "
    "rule allows it.",
    {.example = "store: { snapshot-log: 16KiB }\n"
                "timeline:\n"
                "  - { workload: { keys: key-1..key-5, for: 30s, think: 50ms } }\n"
                "check: [storage-is-bounded]",
     .blind_spot = "growth that a short run keeps below the thresholds, so lower them. Nor does it "
                   "see memory"},
    true, {}, {.needs_audit = true, .is_main = true});

}  // namespace

}  // namespace rejoin::sim::invariants::storage_is_bounded
