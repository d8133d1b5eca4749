#include <algorithm>
#include <deque>
#include <utility>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/raft_shadow.hpp"

namespace rejoin::sim::invariants::raft_acknowledged_entries_survive {

namespace {

// What a server has acknowledged shows where a leader commits by its copy. How far its log goes is
// kept as one index, so that a snapshot takes nothing away from what is known.
class RaftAcknowledgedEntriesSurvive final : public Invariant {
 public:
  RaftAcknowledgedEntriesSurvive()
      : Invariant(fact_set<fact::DiskWiped, fact::SyncRequested, fact::SyncCompleted,
                           fact::EntryAppended, fact::LogTruncated, fact::Committed,
                           fact::SnapshotInstalled, fact::LogRecovered, fact::PartitionDropped>(),
                  true) {}

  void before(const FactEvent& event, const World& world) override {
    const NodeId node = event.source.node;
    if (event.source.twin) return absorb_twin(node, event.fact);
    if (const auto* requested = std::get_if<fact::SyncRequested>(&event.fact)) {
      syncs_[node] = requested->count;
    } else if (const auto* completed = std::get_if<fact::SyncCompleted>(&event.fact)) {
      sync(node, completed->count);
    } else if (const auto* wiped = std::get_if<fact::DiskWiped>(&event.fact)) {
      syncs_.erase(node);
      if (wiped->part == "data") return;
      for (auto& [id, server] : servers_) {
        if (id.first == node) forget(server);
      }
    } else if (const auto* dropped = std::get_if<fact::PartitionDropped>(&event.fact)) {
      const auto found = servers_.find({node, group_of_partition(dropped->partition)});
      if (found != servers_.end()) forget(found->second);
    } else if (const auto* appended = std::get_if<fact::EntryAppended>(&event.fact)) {
      append(event, server_of(event, appended->group), appended->index);
    } else if (const auto* truncated = std::get_if<fact::LogTruncated>(&event.fact)) {
      Server& server = server_of(event, truncated->group);
      cut(server, LogIndex(truncated->from.value - 1), {event.at, "truncates its log"});
    } else if (const auto* installed = std::get_if<fact::SnapshotInstalled>(&event.fact)) {
      install(event, server_of(event, installed->group), installed->index);
    } else if (const auto* recovered = std::get_if<fact::LogRecovered>(&event.fact)) {
      Server& server = server_of(event, recovered->group);
      if (world.ledger().was_harmed(node, "raft", std::exchange(server.recovered, event.at)))
        admit(server, server.last, excuse::kDiskHarmed);
      recover(event, server, *recovered);
    } else if (const auto* committed = std::get_if<fact::Committed>(&event.fact)) {
      server_of(event, committed->group).committed = committed->index;
      for (const fact::RaftServer& holder : committed->holders) count(event, *committed, holder);
    }
  }

  [[nodiscard]] std::string why_vacuous() const override { return "no leader committed anything"; }

 private:
  struct Cause {
    MonotonicTime at{};
    std::string what{};
  };
  // Durable once a sync has completed that was requested after so many others.
  struct Unsynced {
    std::uint64_t after = 0;
    LogIndex last;
  };
  struct Server {
    Incarnation incarnation;
    LogIndex last;       // of its log, or of the snapshot that stands for it
    LogIndex durable;    // at most
    LogIndex committed;  // as far as it knows itself, in this life
    std::deque<Unsynced> unsynced{};
    LogIndex acknowledged;  // a leader has committed by its copy up to here
    NodeId leader;          // which one, and when
    MonotonicTime counted{};
    Cause shortened{};  // what made the log end where it does
    GroupId group;
    LogIndex longest;    // before it was last cut
    LogIndex forgotten;  // an earlier server of this node may have acknowledged up to here
    Incarnation wiped;   // of that server
    MonotonicTime recovered{};
    LogIndex excused;  // a leader may count entries up to here that this server does not have
    const Excuse* excuse = nullptr;
  };

  static void admit(Server& server, LogIndex up_to, const Excuse& excuse) {
    server.excused = std::max(server.excused, up_to);
    server.excuse = &excuse;
  }

  // Nobody knows on which of the two disks an entry is that the node has acknowledged.
  void absorb_twin(NodeId node, const Fact& fact) {
    if (const auto* appended = std::get_if<fact::EntryAppended>(&fact))
      admit(servers_[{node, appended->group}], appended->index, excuse::kTwin);
    if (const auto* recovered = std::get_if<fact::LogRecovered>(&fact))
      admit(servers_[{node, recovered->group}], recovered->last, excuse::kTwin);
    if (const auto* installed = std::get_if<fact::SnapshotInstalled>(&fact))
      admit(servers_[{node, installed->group}], installed->index, excuse::kTwin);
  }

  static void forget(Server& server) {
    Server fresh;
    fresh.forgotten = std::max({server.forgotten, server.longest, server.last});
    fresh.wiped = std::max(server.wiped, server.incarnation);
    server = std::move(fresh);
  }

  Server& server_of(const FactEvent& event, GroupId group) {
    Server& server = servers_[{event.source.node, group}];
    server.group = group;
    const Incarnation now = event.source.incarnation;
    // The server of a partition's group lasts as long as its log, whatever the node's incarnation.
    if (group != kClusterGroup || now.is_none() || now == server.incarnation) return server;
    // Another life of its node is another server, which has promised nothing.
    if (!server.incarnation.is_none()) server.acknowledged = LogIndex();
    server.incarnation = now;
    return server;
  }

  void sync(NodeId node, std::uint64_t completed) {
    algo::erase_if(syncing_[node], [completed](Server* server) {
      while (!server->unsynced.empty() && server->unsynced.front().after < completed) {
        server->durable = std::max(server->durable, server->unsynced.front().last);
        server->unsynced.pop_front();
      }
      return server->unsynced.empty();
    });
  }

  void append(const FactEvent& event, Server& server, LogIndex index) {
    if (index <= server.last) {
      cut(server, LogIndex(index.value - 1), {event.at, "replaces a part of its log"});
    }
    judge_length(event, server);
    server.last = index;
    const std::uint64_t after = syncs_[event.source.node];
    if (server.unsynced.empty()) syncing_[event.source.node].push_back(&server);
    if (server.unsynced.empty() || server.unsynced.back().after != after) {
      server.unsynced.push_back({.after = after, .last = index});
    }
    server.unsynced.back().last = index;
  }

  static void cut(Server& server, LogIndex last, Cause cause) {
    if (last >= server.last) return;
    server.longest = std::max(server.longest, server.last);
    server.last = last;
    server.durable = std::min(server.durable, last);
    for (Unsynced& each : server.unsynced) each.last = std::min(each.last, last);
    server.shortened = std::move(cause);
  }

  // A log that does not reach up to the snapshot is truncated at the same moment: what the snapshot
  // covers is not lost.
  void install(const FactEvent& event, Server& server, LogIndex index) {
    count_judgement();
    if (index < server.committed) {
      const std::string up_to = "up to entry " + std::to_string(index.value);
      const std::string instead = "that replaces the log up to entry " +
                                  std::to_string(server.committed.value) +
                                  ", which it had committed";
      tell(event, {event.at, "installs a snapshot " + up_to + " " + instead}, server,
           "older-snapshot", " installed a snapshot " + up_to + " " + instead);
      cut(server, index, {event.at, "installs an older snapshot"});
      server.acknowledged = std::min(server.acknowledged, index);
    }
    server.committed = index;
    server.last = std::max(server.last, index);
    server.durable = std::max(server.durable, index);
    judge_length(event, server);
  }

  // Nobody hears of it before what it has read is durable anew.
  void recover(const FactEvent& event, Server& server, const fact::LogRecovered& recovered) {
    if (!server.acknowledged.is_none()) count_judgement();
    const LogIndex last = std::max(recovered.snapshot, recovered.last);
    cut(server, last, {event.at, "restarts and reads its log up to entry " + number(last)});
    server.last = last;
    server.durable = last;
    server.committed = recovered.snapshot;
    server.unsynced.clear();
    judge_length(event, server);
  }

  void count(const FactEvent& event, const fact::Committed& committed,
             const fact::RaftServer& holder) {
    const auto found = servers_.find({holder.node, committed.group});
    if (found == servers_.end()) return;
    Server& server = found->second;
    if (committed.group == kClusterGroup && server.incarnation != holder.incarnation) return;
    // The acknowledgement may have been under way when the disk was wiped.
    const bool is_same_server =
        committed.group != kClusterGroup || holder.incarnation == server.wiped;
    if (is_same_server && committed.index <= server.forgotten) return;
    count_judgement();
    if (committed.index <= server.acknowledged) return;
    server.acknowledged = committed.index;
    server.leader = event.source.node;
    server.counted = event.at;
    judge_length(event, server, holder.node);
    if (server.durable >= server.acknowledged) return;
    tell(event, {event.at, "has synced its log up to entry " + number(server.durable) + " only"},
         server, "acknowledged-before-sync",
         " acknowledged " + entry(server) + " before it was durable", holder.node);
  }

  void judge_length(const FactEvent& event, Server& server, NodeId node = {}) {
    if (server.last >= server.acknowledged) return;
    tell(event, server.shortened, server, "entry-lost",
         " has lost " + entry(server) + ", which it had acknowledged: its log ends at entry " +
             number(server.last),
         node);
    server.acknowledged = server.last;
  }

  // Of the node that published the fact, or of another.
  void tell(const FactEvent& event, const Cause& cause, const Server& server, const char* code,
            const std::string& says, NodeId node = {}) {
    if (node.is_none()) node = event.source.node;
    if (!is_new(node, {})) return;
    Evidence evidence;
    if (!server.acknowledged.is_none()) {
      evidence.add_event(
          server.counted, server.leader,
          "commits the log up to " + entry(server) + ", counting the copy on " + to_name(node));
    }
    if (!cause.what.empty()) evidence.add_event(cause.at, node, cause.what);
    report(event, {.node = node,
                   .says = to_name(node) + says + group_suffix(server.group),
                   .evidence = evidence.add_summary(event.at, node).in_group(server.group).lines(),
                   .code = code,
                   .fields = Details()
                                 .add("acknowledged_index", server.acknowledged.value)
                                 .add("committed_index", server.committed.value)
                                 .add("durable_index", server.durable.value)
                                 .add("last_index", server.last.value)
                                 .take(),
                   .excuse = server.acknowledged <= server.excused ? server.excuse : nullptr});
  }

  static std::string number(LogIndex index) { return std::to_string(index.value); }
  static std::string entry(const Server& server) { return "entry " + number(server.acknowledged); }

  TreeMap<std::pair<NodeId, GroupId>, Server> servers_;
  TreeMap<NodeId, std::uint64_t> syncs_;           // requested so far, of the machine
  TreeMap<NodeId, std::vector<Server*>> syncing_;  // at least all with unsynced entries
};

[[maybe_unused]] const bool registered = register_invariant<RaftAcknowledgedEntriesSurvive>(
    "raft-acknowledged-entries-survive",
    "a server keeps the log entries that it has acknowledged, across restarts and snapshots",
    "Checked whenever a leader commits entries because enough servers, including itself, have "
    "them. Each of those servers must have the entries, and must have completed a sync since "
    "appending them. From then on, its log and snapshot must cover those entries across every "
    "restart, and it must not install a snapshot that ends before its commit index. A server with "
    "a wiped disk counts as a new server. Entries are excused if a fault has harmed the log that "
    "held them, or if a twin had them. See the Raft paper, figure 2: state is updated on "
    "stable storage before responding.",
    {.example = "timeline:\n"
                "  - { at: 2s, crash: leader, for: 10s }\n"
                "check: [raft-acknowledged-entries-survive]",
     .blind_spot = "the loss of uncommitted entries, or of entries on a disk that a fault has "
                   "wiped or silently corrupted"});

}  // namespace

}  // namespace rejoin::sim::invariants::raft_acknowledged_entries_survive
