// Coverage probes at the rare branches of the protocols, like FoundationDB's CODE_PROBE. They guide
// a search, and its report lists those that no seed reached. They never affect a run.
//
// To add one, list it here and call `bus.probe("its name")`. A pure core adds it to its output.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace rejoin {

struct ProbeSpec {
  std::string_view name;  // a key in JSON
  // The replication strategy or mechanism that it is in, or one of `check-quorum`, `collection`,
  // `crashes`, `evictions` and `repairs`. Empty if every configuration can reach it.
  std::string_view needs;
  std::string_view how;  // a scenario reaches it
};

inline constexpr ProbeSpec kProbes[] = {
    {"raft: stale leader rejected", "", "`pause: leader` for longer than an election"},
    {"raft: entries sent again", "", "`loss` while entries are appended"},
    {"raft: append rejected by a follower", "", "a change of leader while a follower is behind"},
    {"raft: entry of an earlier term held by a majority", "",
     "`raft.entries-per-append: 1`, and frequent changes of leader"},
    {"raft: leader steps down without a quorum", "check-quorum", "`isolate: leader`"},
    {"raft: vote denied to a shorter log", "", "a change of leader while a follower is behind"},
    {"raft: election lost", "", "a narrow range for `raft.election`, and crashes of the leader"},
    {"raft: configuration truncated", "evictions", "`isolate: leader` while members change"},
    {"raft: snapshot resumed at an earlier chunk", "raft",
     "small `raft.snapshot-entries` and `raft.snapshot-chunk`, and restarts"},
    {"raft: snapshot replaces uncommitted entries", "raft",
     "small `raft.snapshot-entries`, and a partition's leader that is cut off"},
    {"raft: leadership transfer abandoned", "raft", "`cluster.prefer-primary`, and network faults"},
    {"raft: retry recognized by a partition", "raft", "loss of replies to clients"},
    {"primary: retry found in the log", "primary", "loss of replies to clients"},
    {"primary: follower has diverged", "primary",
     "a primary that is cut off from other nodes while clients write"},
    {"primary: full copy", "primary", "a small `backlog`, and a follower that is away"},
    {"primary: entries sent again", "primary", "`reset-connections` while clients write"},
    {"primary: successor named", "primary", "`cluster.prefer-primary`, or a partition that moves"},
    {"store: torn tail cut off", "crashes", "`torn-write` while clients write"},
    {"store: start from a snapshot", "crashes", "`store.snapshot-log: 1KiB`"},
    {"store: crash between a snapshot and its log", "crashes",
     "`store.snapshot-log: 1KiB`, and slow disks"},
    {"cluster: retried setting recognized", "",
     "loss of replies to clients during a step that `set`s"},
    {"repair: abandoned", "repairs", "a node that loses a partition while it repairs it"},
    {"repair: source is itself unrepaired", "repairs", "several nodes that return together"},
    {"repair: source has lost data", "repairs", "a wipe while other nodes return"},
    {"repair: too few sources", "repairs", "a wipe while another owner is removed"},
    {"merkle: request repeated during a build", "merkle",
     "a low `build-rate`, and a short `fetch.timeout`"},
    {"delta-log: backlog exceeded", "delta-log", "a small `backlog`, and a node that is away"},
    {"delta-log: position in a lost history", "delta-log",
     "a wipe, or a power loss with a periodic `store.fsync`"},
    {"hints: recovered from disk", "hinted-handoff",
     "a crash of a coordinator while an owner is away"},
    {"hints: delivery failed", "hinted-handoff",
     "an owner that is cut off for longer than `retry`"},
    {"hints: delivered to other owners", "hinted-handoff",
     "an owner that is removed while it has hints"},
    {"tombstone: back after its collection", "collection",
     "anti-entropy, and an owner that is away during the collection"},
};

// An index into kProbes. An unknown name does not compile.
struct CoverageProbe {
  consteval CoverageProbe(const char* name) {
    while (kProbes[index].name != name) ++index;
  }
  std::size_t index = 0;
};

struct ProbeSet {
  static_assert(std::size(kProbes) <= 64);
  std::uint64_t bits = 0;

  void add(CoverageProbe probe) { bits |= std::uint64_t{1} << probe.index; }
  [[nodiscard]] bool contains(std::size_t index) const { return (bits >> index & 1U) != 0; }
};

// Shared by the nodes of a run.
struct Instruments {
  bool is_audited = false;       // nodes publish kAuditFacts, and report their failed assertions
  std::uint64_t assertions = 0;  // that an audit has evaluated
  ProbeSet reached{};
  std::array<std::uint64_t, std::size(kProbes)> hits{};
  bool gives_reasons = false;  // nodes publish fact::Waiting

  void count(ProbeSet probes) {
    if (probes.bits == 0) return;
    reached.bits |= probes.bits;
    for (std::size_t i = 0; i < hits.size(); ++i) hits[i] += probes.contains(i) ? 1U : 0U;
  }
};

}  // namespace rejoin
