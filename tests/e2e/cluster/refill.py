"""Repair sends each record once, at a limited rate if asked to, and snapshots grow with the data."""

import unittest

from support import Case

DATA = 1000 * 8000
WIPE = """
cluster: { nodes: 3, partitions: 16 }
membership: { remove-after: never }
versions: timestamp
preload: { keys: key-1..key-1000, value-size: 8kB }
timeline:
  - { label: back, at: 5s, restart: { target: node-3, wipe: true } }
  - { at: 30s, read: key-1 }
check: [replicas-converge]
"""
STRATEGIES = (
    *(f"sync={name}" for name in ("merkle", "digest-list", "delta-log", "range", "rateless-iblt", "versioned-merge")),
    "sync={ rejoin-sync: { source: all } }",
    "sync={ rejoin-sync: { source: all, mode: wipe } }",
    "sync=merkle+delta-log",
    "sync=versioned-merge+rejoin-sync+delta-log",
    "sync=hook-copy",
    "sync=cassandra",
    "replicate=primary",
    "replicate=raft",
)
GROW = ("cluster.initial-members=2", "cluster.rebalance=staged", "timeline.back={ at: 5s, join: node-3 }")


class Refill(Case):
    def test_a_record_is_fetched_once_however_many_sources_there_are(self):
        for strategy in STRATEGIES:
            for more in (), GROW, ("cluster.nodes=5", "cluster.replication=5", "cluster.partitions=1"):
                if more == GROW and ("wipe" in strategy or "hook" in strategy):
                    continue  # These replace the copy that the move has made.
                with self.subTest((strategy, more)):
                    metrics = self.passing(WIPE, strategy, *more)["metrics"]
                    self.assertAlmostEqual(metrics["repair_bytes"] / DATA, 1.1, delta=0.1)

    def test_a_wiped_node_takes_its_old_place(self):
        for strategy in "sync=rejoin-sync", "replicate=primary", "replicate=raft":
            for placement in "ring", "rendezvous", "zone-aware":
                report = self.passing(WIPE, strategy, "cluster.nodes=5", f"cluster.placement={placement}")
                self.assertEqual(report["metrics"]["partitions_moved"], 0)

    def test_the_throttle_limits_every_kind_of_repair_and_wastes_nothing(self):
        for strategy in STRATEGIES:
            with self.subTest(strategy):
                metrics = self.passing(WIPE, strategy, "fetch.throttle=500kB")["metrics"]
                self.assertAlmostEqual(metrics["redundant_after_ns"] / 1e9, DATA / 500e3 + 1.5, delta=2)
                self.assertLess(metrics["repair_bytes"], 1.2 * DATA)

    def test_the_throttle_limits_a_source_that_refills_two_nodes(self):
        both = "timeline.back={ at: 5s, restart: { target: [node-2, node-3], wipe: data } }"
        metrics = self.report(WIPE, "sync=rejoin-sync", "fetch.throttle=1MB", "cluster.partitions=1", both)["metrics"]
        self.assertGreater(metrics["redundant_after_ns"], 15e9)

    def test_the_throttle_limits_hints_and_logs(self):
        text = WIPE.replace("restart: { target: node-3, wipe: true } }", """crash: node-3, for: 20s }
  - workload: { operations: 200, via: node-1, mix: { write: 100% } }""")
        for strategy in "sync=hinted-handoff", "sync=delta-log", "replicate=raft":
            with self.subTest(strategy):
                self.assertGreater(self.passing(text, strategy, "fetch.throttle=50kB")["metrics"]["redundant_after_ns"], 25e9)

    def test_a_full_copy_is_not_limited_to_one_chunk_for_each_round_trip(self):
        far = ("cluster.partitions=1", "network.latency=50ms", "raft.election=1s..2s", "timeline.back.restart.target=follower(key-1)")
        for replicate in "primary", "raft":  # 120 chunks would take 12 s
            self.assertLess(self.passing(WIPE, f"replicate={replicate}", *far)["metrics"]["redundant_after_ns"], 6e9)

    def test_a_snapshot_crosses_a_slow_or_lossy_link_once(self):
        for link in "network.bandwidth=200kB", "network.loss=5%":
            metrics = self.passing(WIPE, "replicate=raft", "cluster.partitions=2", "limits.settle=5m", link)["metrics"]
            self.assertLess(metrics["repair_bytes"], 1.3 * DATA, link)

    def test_the_throttle_limits_read_repair(self):
        text = WIPE.replace("read: key-1 }", "read: { keys: key-1..key-100, via: node-1 } }")
        report = self.report(text, "sync={ read-repair: { mode: blocking } }", "client.read=all", "fetch.throttle=20kB")
        self.assertGreater(report["metrics"]["read_latency_p50_ns"], 100e6)

    def test_snapshots_of_a_growing_partition_are_not_quadratic(self):
        text = """
cluster: { nodes: 1, replication: 1, partitions: 1 }
replicate: raft
raft: { snapshot-entries: 16 }
store: { snapshot-log: 64KiB }
preload: { keys: key-1..key-2000, value-size: 8kB }
timeline: [{ at: 1s, workload: { operations: 2000, mix: { write: 100% } } }]
"""
        self.assertLess(self.passing(text)["metrics"]["disk_bytes"], 15 * 2000 * 8000)


unittest.main()
