"""One Raft group for each partition, in whole runs."""

import re
import unittest

from support import Case, rejoin

READS = ("log", "read-index", "lease")
PROMISES = {"linearizable", "acknowledged-writes-survive", "replicas-converge"}
BASE = """
cluster: { nodes: 3, clients: 4, partitions: 4 }
membership: { interval: 500ms, timeout: 200ms, join-timeout: 1s, join-backoff: 100ms }
replicate: raft
client: { try-timeout: 200ms }
timeline:
  - { label: load, write: { keys: key-1..key-40, clients: 4 } }
"""
LOOK = "  - { label: look, after: 3s, read: { keys: key-1..key-40, clients: 4 } }\n"
CHECK = """
check: [last-reads-answered, no-under-replicated-partitions, applied-exactly-once, raft-election-safety, raft-log-matching,
        raft-state-machine-safety, raft-acknowledged-entries-survive, linearizable, replicas-converge]
"""
JOIN = (
    BASE.replace("nodes: 3,", "nodes: 6, founders: 3,").replace("partitions: 4", "partitions: 12")
    + """  - { label: work, at: 1s, workload: { keys: key-1..key-40, for: 3s, clients: 4, think: 5ms..20ms }, background: true }
  - { label: join, at: 1500ms, restart: [node-4, node-5, node-6] }
"""
    + LOOK
    + CHECK
)


def with_steps(*steps):
    return BASE + "".join(f"  - {{ label: s{n}, {step} }}\n" for n, step in enumerate(steps)) + LOOK + CHECK


class Groups(Case):
    def trace(self, scenario, *settings):
        done = rejoin(*self.run_words(scenario, settings), "--trace")
        self.assertEqual(done.returncode, 0, done.stdout[-2000:] + done.stderr)
        return done.stdout

    def test_the_promises_are_checked_unasked(self):
        self.assertLessEqual(PROMISES, set(self.passing(BASE + LOOK)["judged"]))

    def test_a_node_that_returns_is_repaired_from_the_log(self):
        report = self.passing("base", "replicate=raft")
        self.assertEqual(report["reads"][-1]["result"], "value")
        self.assertGreater(report["bytes_by_purpose"]["repair"], 50 * len("key-101client-1/101"))

    def test_a_healthy_cluster_repairs_nothing_and_has_one_election(self):
        report = self.passing(BASE + LOOK, "network.latency=1ms", "disk.sync=100us")
        self.assertEqual(report["bytes_by_purpose"].get("repair", 0), 0)
        self.assertEqual(report["metrics"]["repairs_started"], 0)
        self.assertEqual(report["metrics"]["elections"], 1)

    def test_every_kind_of_read_is_linearizable_with_both_models(self):
        for reads in READS:
            for model in ("register", "cas-register"):
                report = self.passing("nemesis/groups-registers", f"replicate={{raft: {{reads: {reads}}}}}",
                                      f"timeline.work.workload.model={model}")
                self.assertGreater(report["judged"]["linearizable"], 0)

    def test_a_lease_saves_the_round_trip_and_the_log_costs_a_sync(self):
        latency = {
            reads: self.passing(BASE + LOOK, f"replicate={{raft: {{reads: {reads}}}}}", "cluster.partitions=1",
                                "network.latency=2ms", "disk.sync=5ms")["metrics"]["read_latency_p50_ns"]
            for reads in READS
        }
        self.assertLess(latency["lease"], latency["read-index"])
        self.assertLess(latency["read-index"], latency["log"])

    def test_only_a_lease_depends_on_clocks(self):
        report = self.passing("raft/lease-slow-clock")
        self.assertIn("rates of clocks differ by less than 10%", " ".join(report["warnings"]))
        for reads in ("log", "read-index"):
            self.assertEqual(self.broken("raft/lease-slow-clock", f"replicate={{raft: {{reads: {reads}}}}}"), set())
        self.assertEqual(self.broken("raft/lease-slow-clock", "timeline.slow.clock-rate.rate=-5%"), set())

    def test_the_promises_need_disks_that_keep_what_they_synced(self):
        self.assertIn("loses its syncs", " ".join(self.passing("raft/lying-disks")["warnings"]))
        self.assertEqual(self.broken("raft/lying-disks", "timeline.lie.lost-sync.share=0.0001%"), set())

    def test_a_wipe_can_lose_writes_but_not_linearizability(self):
        report = self.passing("raft/lost-majority")
        self.assertIn("a majority of each group's voters keeps its logs", " ".join(report["warnings"]))
        self.assertNotIn("linearizable", " ".join(report["warnings"]))

    def test_a_member_leaves_or_is_removed(self):
        for step in ("leave: node-1", "remove: node-1"):
            self.passing(with_steps(f"after: 1s, {step}", "after: 5s, wait: true"), "cluster.nodes=4")

    def test_replicas_move_as_learners_and_leaders_hand_over(self):
        report = self.passing(JOIN)
        # Old owners keep no data.
        self.assertEqual(sum(node["keys"] for node in report["transitions"][-1]["nodes"].values()), 3 * 40)
        metrics = report["metrics"]
        self.assertGreater(metrics["partitions_moved"], 6)
        self.assertEqual(metrics["failed_operations"] + metrics["abandoned_operations"], 0)
        trace = self.trace(JOIN)
        self.assertRegex(trace, r"AppendEntries\{header: \{group: (?!1,).*voter: false")
        self.assertIn("timeout_now: true", trace)
        self.assertIn("is_transfer: true", trace)
        self.assertIn("PartitionDropped", trace)

    def test_a_replica_that_lags_beyond_the_log_gets_a_snapshot_in_chunks(self):
        scenario = with_steps("crash: node-3, for: 1s", "delete: { keys: key-1..key-9 }", "overwrite: { keys: key-10..key-40 }")
        trace = self.trace(scenario, "raft={snapshot-entries: 4, trailing-entries: 1, snapshot-chunk: 64B}")
        self.assertRegex(trace, r"InstallSnapshot\{header: \{group: (?!1,).*offset: 128,")
        self.assertRegex(trace, r"SnapshotInstalled\{group: (?!1,)")

    def test_a_replay_of_the_log_takes_no_record_back(self):
        scenario = with_steps("overwrite: { keys: key-1..key-40 }", "after: 1s, restart: nodes")
        trace = self.trace(scenario)
        self.assertNotIn("RecordWritten", trace[trace.rindex("ProcessStarted"):])

    def test_each_part_of_a_disk_can_be_lost_on_each_node_in_turn(self):
        for part in ("true", "data", "consensus"):
            self.passing(with_steps(*(f"after: 4s, restart: {{ target: node-{n}, wipe: {part} }}" for n in (1, 2, 3))))

    def test_stores_are_rebuilt_from_the_logs(self):
        self.passing(with_steps("after: 1s, restart: { target: nodes, wipe: data }"))

    def test_a_group_survives_the_eviction_of_its_majority(self):
        scenario = with_steps("after: 1s, crash: [node-1, node-2], for: 8s", "after: 12s, wait: true")
        report = self.passing(scenario, "cluster.nodes=5", "cluster.partitions=16")
        self.assertEqual(report["metrics"]["members_removed"], 2)

    def test_groups_follow_nodes_to_new_addresses(self):
        self.passing(with_steps("after: 1s, move: node-1", "after: 3s, move: node-2", "after: 3s, crash: node-3, for: 9s"))

    def test_the_leader_of_an_idle_group_is_replaced_without_a_request(self):
        for fault in ("crash: node-1", "isolate: node-1", "isolate: { target: node-1, direction: in }",
                      "isolate: { target: node-1, direction: out }"):
            trace = self.trace(with_steps(f"at: 3s, {fault}, for: 9s"), "cluster.partitions=12", "membership.remove-after=never")
            leaders = {}
            for at, node, partition in re.findall(r"([\d.]+)s +\d+ +(\S+) += BecamePrimary\{partition: ([^,]+)", trace):
                if float(at) < 5:
                    leaders.setdefault(partition, []).append(node)
            self.assertIn("node-1", [nodes[0] for nodes in leaders.values()])
            self.assertNotIn("node-1", [nodes[-1] for nodes in leaders.values()], fault)

    def test_one_broken_link_deposes_no_idle_leader(self):
        trace = self.trace(with_steps("at: 2s, cut: { from: node-1, to: node-2 }, for: 2s", "after: 2s, wait: true"),
                           "cluster.partitions=12", "membership.remove-after=never")
        self.assertEqual(trace.count("= BecamePrimary"), 12)

    def test_a_thousand_idle_groups_cost_less_than_twice_as_much_as_one(self):
        def idle_cost(partitions):
            short, long = (self.passing("raft/idle", f"cluster.partitions={partitions}", f"timeline.idle.at={at}")["metrics"]
                           for at in ("5s", "15s"))
            return [long[name] - short[name] for name in ("consensus_messages", "consensus_bytes")]

        for many, one in zip(idle_cost(1000), idle_cost(1), strict=True):
            self.assertLess(many, 2 * one)

    def test_contradictions_are_rejected(self):
        for message, setting in (("Raft syncs its log", "store.fsync=1s"),
                                 ("would have no groups", "membership.found-after=5s"),
                                 ("the first voters", "cluster.founded-with-map=false"),
                                 ("read-index", "replicate={raft: {reads: stale}}")):
            self.rejected(message, BASE, setting)
        self.rejected("would not honor", BASE, "raft.check-quorum=false", "replicate={raft: {reads: lease}}")
        self.rejected("does not serve the model", "nemesis/groups-registers", "timeline.work.workload.model=bank")

    def test_the_cluster_log_can_be_preset_and_learners_turned_off(self):
        self.passing(JOIN, "raft.learners=false", "raft.voters-max=3")
        self.passing(BASE + LOOK + CHECK, "raft.initial={node-1: {term: 2, log: [2]}}")


class Checkers(Case):
    def test_catching_up_with_a_leader_is_no_violation(self):
        checks = "[conflicts-accounted, merge-never-regresses, monotonic-writes, no-resurrection, owner-change-synced, writes-follow-reads]"
        for name, trials in (("groups", 4), ("primary", 40)):
            self.passing(f"nemesis/{name}", f"check={checks}", f"expect.vacuous={checks}", f"trials={trials}")


class Moves(Case):
    def test_an_old_owner_that_rejoins_during_its_move_releases_it(self):
        self.passing("fuzz/partition-rejoin", "cluster.nodes=5", "replicate=raft", "sync=none", "trials=12",
                     "check=[rebalance-finishes]", "expect.vacuous=[rebalance-finishes]")


if __name__ == "__main__":
    unittest.main()
