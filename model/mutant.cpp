#include "model/mutant.hpp"

#include "model/check.hpp"

namespace rejoin {

const std::vector<MutantSpec>& mutants() {
  static const std::vector<MutantSpec> all = {
      {"cluster-apply-twice", "a retried request is applied twice", "applied-exactly-once",
       "scenarios/nemesis/raft.yaml"},
      {"cluster-drained-node-returns",
       "a node that has left is admitted again if the map still names it", "departures-are-final",
       "scenarios/nemesis/departures.yaml"},
      {"cluster-failures-never-reset",
       "a successful health check does not reset the count of failures", "evictions-justified",
       "scenarios/nemesis/light-loss.yaml"},
      {"cluster-rebalance-lost",
       "a new leader does not finish the rebalancing that its predecessor left undone",
       "no-under-replicated-partitions", "scenarios/nemesis/rebalances.yaml"},
      {"delta-gap-ignored",
       "a source sends the rest of its backlog to a replica whose position it no longer reaches",
       "replicas-converge", "scenarios/nemesis/delta-gaps.yaml"},
      {"delta-id-survives-restart",
       "a node keeps its replication id after a power loss has cut off the end of its log",
       "replicas-converge", "scenarios/nemesis/delta-histories.yaml"},
      {"delta-position-before-data",
       "a replica stores its new position before it has fetched the records up to there",
       "replicas-converge", "scenarios/nemesis/delta-positions.yaml"},
      {"phi-echo-is-heartbeat", "a heartbeat that other members repeat counts as a new one",
       "dead-nodes-detected", "scenarios/nemesis/phi-accrual.yaml"},
      {"primary-answer-without-epoch",
       "the primary tells a follower where its epoch ended, but not that it has never had that "
       "epoch",
       "replicas-converge", "scenarios/nemesis/primary-epochs.yaml"},
      {"primary-join-by-watermark",
       "a follower joins the in-sync set by reaching a new primary's watermark, which may be too "
       "low",
       "acknowledged-writes-survive", "scenarios/nemesis/primary-joins.yaml"},
      {"primary-last-replica-standing",
       "the last replica in sync is elected again, although it has lost its unsynced writes",
       "acknowledged-writes-survive", "scenarios/nemesis/primary-eligible.yaml"},
      {"primary-no-epochs", "a follower continues from the end of its log without comparing epochs",
       "replicas-converge", "scenarios/nemesis/primary-epochs.yaml"},
      {"primary-stale-in-sync-request",
       "a delayed request adds a replica to the in-sync set, although it has lost its data since "
       "(KAFKA-14139)",
       "admissions-justified", "scenarios/nemesis/primary-admissions.yaml"},
      {"primary-truncate-to-watermark",
       "a replica that restarts truncates its log to the high watermark that it knew",
       "acknowledged-writes-survive", "scenarios/nemesis/primary.yaml"},
      {"raft-commit-old-term", "a leader commits an entry of an earlier term by counting replicas",
       "raft-leader-completeness", "scenarios/nemesis/raft-terms.yaml"},
      {"raft-config-before-commit",
       "a new leader changes the configuration before it has committed an entry of its own term",
       "raft-election-safety", "scenarios/nemesis/raft-changes.yaml"},
      {"raft-config-overlap",
       "a leader accepts a configuration change while the last one is uncommitted",
       "raft-election-safety", "scenarios/nemesis/raft-changes.yaml"},
      {"raft-election-backoff", "the election timeout doubles with each campaign, up to 32 times",
       "failover-is-timely", "scenarios/nemesis/groups-late-majority.yaml"},
      {"raft-entry-not-synced", "a server acknowledges entries before they are durable",
       "raft-acknowledged-entries-survive", "scenarios/nemesis/raft.yaml"},
      {"raft-follower-never-wakes",
       "the followers of an idle group do not notice that its leader is gone",
       "last-reads-answered", "scenarios/nemesis/groups-idle.yaml"},
      {"raft-joint-commit-incoming",
       "a joint configuration commits without the voters that leave it", "raft-quorums-decide",
       "scenarios/nemesis/groups-joint.yaml"},
      {"raft-lease-after-transfer",
       "a leader keeps its lease after it has asked another server to take over", "linearizable",
       "scenarios/nemesis/groups-transfers.yaml"},
      {"raft-log-never-cut", "a leader never cuts its log past a follower that is down",
       "storage-is-bounded", "scenarios/nemesis/groups-long-outage.yaml"},
      {"raft-no-check-quorum", "a leader that hears from no quorum keeps leading",
       "raft-leader-exists", "scenarios/nemesis/raft-deaf.yaml"},
      {"raft-no-log-check", "a server votes for a candidate whose log is behind its own",
       "raft-leader-completeness", "scenarios/nemesis/raft.yaml"},
      {"raft-no-pre-vote",
       "a server that was cut off returns with a higher term and deposes the leader",
       "raft-stable-leader", "scenarios/nemesis/raft-stable.yaml"},
      {"raft-no-resend", "a leader does not resend entries that were lost on the way to a follower",
       "raft-followers-catch-up", "scenarios/nemesis/raft.yaml"},
      {"raft-quiesce-lagging", "a group goes idle although a live follower lacks its last entries",
       "replicas-converge", "scenarios/nemesis/groups-last-entries.yaml"},
      {"raft-read-before-commit",
       "a new leader answers reads before it has committed an entry of its own term",
       "linearizable", "scenarios/nemesis/groups-registers.yaml"},
      {"raft-read-unconfirmed", "a leader answers reads without confirming that it still leads",
       "linearizable", "scenarios/nemesis/groups-registers.yaml"},
      {"raft-restless",
       "without pre-vote and leader stickiness, a server that does not hear the leader deposes it "
       "again and again",
       "raft-leader-exists", "scenarios/nemesis/raft-partial.yaml"},
      {"raft-retry-applied-twice", "a partition's group applies a retried request again",
       "applied-exactly-once", "scenarios/nemesis/groups-registers.yaml"},
      {"raft-snapshot-behind", "a snapshot that arrives late replaces newer state",
       "raft-acknowledged-entries-survive", "scenarios/nemesis/raft-snapshots.yaml"},
      {"raft-snapshot-never-resumes",
       "a leader ignores an answer with a lower offset, so a snapshot never starts over",
       "majority-serves", "scenarios/nemesis/groups-broken-snapshot.yaml"},
      {"raft-torn-tail-corrupt",
       "a server takes the torn tail of its log for corruption, and halts", "no-unexplained-halt",
       "scenarios/nemesis/raft-power.yaml"},
      {"raft-transfer-never-ends", "a transfer of leadership never times out", "majority-serves",
       "scenarios/nemesis/groups-dead-successor.yaml"},
      {"raft-vote-not-synced",
       "a server sends its vote before the vote is durable, and forgets it in a crash",
       "raft-election-safety", "scenarios/nemesis/raft-votes.yaml"},
      {"rebalance-no-fence", "replicas answer reads by a map from before their partition moved",
       "no-stale-read", "scenarios/nemesis/staged-reads.yaml"},
      {"rebalance-old-quorum",
       "while a partition moves, a quorum of its old owners acknowledges writes",
       "rebalance-keeps-copies", "scenarios/nemesis/staged-reads.yaml"},
      {"rebalance-one-source", "the replica of a removed node is copied from only one other owner",
       "rebalance-keeps-copies", "scenarios/nemesis/staged-moves.yaml"},
      {"store-clock-not-restored", "recovery does not restore the hybrid clock",
       "hybrid-clocks-advance", "scenarios/nemesis/store-restarts.yaml"},
      {"store-drops-write", "a replica acknowledges the writes of key-5 without storing them",
       "acknowledged-writes-survive", "scenarios/nemesis/store-values.yaml"},
      {"store-keeps-value",
       "a replica stores the version of a newer write, but keeps the old value",
       "answers-name-their-writes", "scenarios/nemesis/store-values.yaml"},
      {"store-one-snapshot",
       "a process takes only its first snapshot, so the store's log grows for ever",
       "storage-is-bounded", "scenarios/nemesis/store-restarts.yaml"},
      {"swim-no-reconnect", "members never contact those that they consider down",
       "health-views-agree", "scenarios/nemesis/swim.yaml"},
      {"swim-no-refutation", "a member does not refute a suspicion of itself", "no-false-eviction",
       "scenarios/nemesis/swim-evictions.yaml"},
      {"swim-stale-alive",
       "old gossip that a member is alive overrides the verdict that it is down",
       "departed-stay-departed", "scenarios/nemesis/swim.yaml"},
      {"sync-blind-hook", "when a partition moves to a node, the copy overwrites newer data there",
       "merge-never-regresses", "scenarios/nemesis/sync-hooks.yaml"},
      {"sync-blind-merge", "a repair overwrites newer data", "merge-never-regresses",
       "scenarios/nemesis/t0-t5-bounded.yaml"},
      {"sync-hint-not-durable", "a hint counts as a copy of the write before it is durable",
       "acknowledged-writes-survive", "scenarios/nemesis/sync-hints.yaml"},
      {"sync-no-tombstones", "comparisons between replicas ignore tombstones", "no-resurrection",
       "scenarios/nemesis/sync-deletes.yaml"},
      {"sync-repair-before-delete",
       "a comparison allows the collection of a tombstone although it began before the delete",
       "collections-justified", "scenarios/nemesis/sync-collections.yaml"},
      {"sync-repair-not-awaited",
       "a blocking read repair does not wait for the replicas that it repairs", "monotonic-reads",
       "scenarios/nemesis/sync-reads.yaml"},
      {"sync-stale-tree", "writes do not update the Merkle tree", "replicas-converge",
       "scenarios/nemesis/sync-trees.yaml"},
      {"sync-tombstone-early",
       "a replica forgets a tombstone when one other owner has it, and not all", "no-resurrection",
       "scenarios/nemesis/sync-tombstones.yaml"},
      {"versions-actor-explosion",
       "version vectors have an entry for each client instead of each replica",
       "version-vectors-bounded", "scenarios/nemesis/versions-actors.yaml"},
      {"versions-counter-restarts",
       "after a replica has forgotten a deleted key, it counts writes of that key from 1 again",
       "merge-never-regresses", "scenarios/nemesis/versions-counters.yaml"},
      {"versions-dot-not-synced",
       "a replica sends and acknowledges a write with its new version before that is durable",
       "acknowledged-writes-survive", "scenarios/nemesis/versions-dots.yaml"},
      {"versions-hlc-not-merged",
       "a hybrid logical clock does not advance when it sees a later timestamp",
       "acknowledged-writes-survive", "scenarios/nemesis/versions-clocks.yaml"},
      {"versions-life-reused",
       "a replica that lost its data counts writes from 1 again, under its old id",
       "replicas-converge", "scenarios/nemesis/versions-lives.yaml"},
      {"versions-sibling-explosion",
       "a write does not replace the siblings that its client had read", "siblings-bounded",
       "scenarios/nemesis/versions-siblings.yaml"},
      {"wire-eager", "upgraded nodes send the new wire format to nodes that cannot read it yet",
       "raft-leader-exists", "scenarios/nemesis/hosts.yaml"},
  };
  return all;
}

#ifdef REJOIN_HUNT
namespace {
std::string_view planted;
}

bool plant_mutant(std::string_view name) {
  planted = {};
  if (name.empty()) return true;
  for (const MutantSpec& mutant : mutants()) {
    if (mutant.name == name) {
      planted = mutant.name;
      return true;
    }
  }
  return false;
}

bool mutant_is_planted(std::string_view name) {
  return planted == name;
}
#endif

}  // namespace rejoin
