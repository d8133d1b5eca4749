"""Placements and staged rebalancing, in whole runs."""

import unittest

from support import Case, rejoin

JOIN = """
cluster: { nodes: 7, founders: 4, clients: 4, partitions: 32, placement: ring }
membership: { interval: 1s, timeout: 500ms }
network: { latency-by-purpose: { repair: 50ms } }
versions: timestamp
client: { write: quorum, read: quorum }
timeline:
  - { label: load, at: 1s, write: { keys: key-1..key-200, clients: 4 } }
  - { label: join, restart: [node-5, node-6] }
  - { label: work, when: { rebalanced: any }, workload: { keys: key-1..key-200, for: 8s, clients: 4, mix: { read: 90%, write: 10% }, think: 5ms..20ms }, background: true }
  - { label: second, after: 300ms, restart: node-7 }
check: [no-stale-read, rebalance-keeps-copies, no-under-replicated-partitions, one-map-an-epoch]
"""
ZONES = "topology/zone-down"


class Rebalancing(Case):
    def test_quorums_stay_correct_in_stages_and_not_without(self):
        for placement in ("rendezvous", "ring", "jump", "zone-aware"):
            metrics = self.passing(JOIN, f"cluster.placement={placement}", "cluster.rebalance=staged")["metrics"]
            self.assertGreater(metrics["partitions_moved"], 20)
            self.assertEqual(metrics["failed_operations"], 0)
        report = self.report(JOIN, "cluster.rebalance=immediate")
        self.assertEqual({each["invariant"] for each in report["violations"]}, {"no-stale-read", "rebalance-keeps-copies"})
        self.assertIn("`cluster.rebalance: staged` prevents that", " ".join(report["warnings"]))

    def test_a_copy_without_versions_does_not_overwrite_a_newer_write(self):
        self.passing(JOIN, "versions=none", "client.write=all", "check=[rebalance-keeps-copies]",
                     "timeline.work.workload.clients=1", "timeline.work.workload.mix={read: 0%, write: 100%}")

    def test_moves_finish_although_no_owner_is_sure_of_its_data(self):
        self.passing("nemesis/staged-moves", "cluster.initial-map=false", "sync=merkle", "gate=fence",
                     "check=[repair-is-bounded]", "trials=10")

    def test_a_partition_with_fewer_owners_than_replicas_moves(self):
        grows = """
cluster: { nodes: 7, founders: 3, replication: 5, partitions: 8, placement: ring }
membership: { interval: 1s, timeout: 500ms }
versions: timestamp
client: { write: quorum, read: quorum }
timeline:
  - { label: load, at: 1s, write: { keys: key-1..key-24 } }
  - { label: crash, at: 5s, crash: node-3 }
  - { label: join, at: 20s, restart: [node-4, node-5, node-6, node-7] }
  - { label: read, at: 100s, read: { keys: key-1..key-24 }, expect: value }
check: [no-under-replicated-partitions]
"""
        self.passing(grows)

    def test_transfers_are_limited(self):
        for limit in (1, 5):
            report = self.passing(JOIN, f"cluster.transfers={limit}", "timeline.work.workload.for=1s")
            self.assertEqual(report["metrics"]["transfers_max"], limit)

    def test_a_new_leader_finishes_the_moves(self):
        crash = JOIN.replace("check:", "  - { label: crash, after: { pick: 0ms..1s }, crash: leader, for: 1s }\ncheck:")
        metrics = self.passing(crash, "cluster.placement=zone-aware", "cluster.transfers=2", "trials=5")["metrics"]
        self.assertGreater(metrics["elections"]["min"], 1)
        # 96 replicas on 7 nodes are 13 or 14 each.
        self.assertLess(metrics["load_excess_ppm"]["max"], 21_000)

    def test_a_partition_waits_for_a_majority_of_its_owners(self):
        lost = """
cluster: { nodes: 5, partitions: 1, placement: ring }
membership: { interval: 1s, timeout: 500ms }
versions: timestamp
client: { write: quorum, read: quorum }
network: { latency-by-purpose: { repair: 3s } }
timeline:
  - { label: write, at: 1s, write: key-1 }
  - { label: first, crash: owner(key-1), for: 1m }
  - { label: all, after: 0s, isolate: owners(key-1), for: 1m, may-miss: true }
  - { label: read, at: 3m, read: key-1, expect: value }
check: [no-stale-read]
"""
        self.passing(lost, "cluster.nodes=7", "cluster.founders=7", "fetch.timeout=20s", "trials=5")


class Zones(Case):
    def test_a_zone_can_fail_with_zone_aware_placement_only(self):
        self.assertEqual(self.passing(ZONES)["metrics"]["missing_reads"], 0)
        self.assertTrue(self.report(ZONES, "cluster.placement=rendezvous")["unmet"])

    def test_load_follows_capacity(self):
        setting = "cluster.capacity={node-1: 3, node-5: 3, node-9: 3}"
        self.assertLess(self.passing(ZONES, setting)["metrics"]["load_excess_ppm"], 100_000)
        report = self.report(ZONES, setting, "cluster.placement=jump")
        self.assertGreater(report["metrics"]["load_excess_ppm"], 300_000)
        self.assertIn("ignores capacities", " ".join(report["warnings"]))

    def test_a_load_limit_leaves_stand_ins_for_sloppy_quorums(self):
        sloppy = """
cluster: { nodes: 6, partitions: 6, placement: { zone-aware: { max-load: 3 } } }
membership: { remove-after: never }
versions: timestamp
sync: hinted-handoff
coordinator: { sloppy: true }
timeline:
  - { label: crash, at: 2s, crash: node-5 }
  - { label: load, at: 5s, write: { keys: key-1..key-12, via: node-1, level: all }, expect: ok }
"""
        self.assertEqual(self.report(sloppy)["metrics"]["acknowledged_writes"], 12)

    def test_a_layout_without_a_solution_is_rejected_with_the_reason(self):
        self.rejected("3 replicas cannot span 4 zones", ZONES, "cluster.placement.zone-aware.min-zones=4")
        self.rejected("min-zones asks for 3 zones, but the nodes with capacity are in 2", ZONES,
                      "cluster.placement.zone-aware.min-zones=3", "cluster.capacity={node-9..node-12: 0}")
        self.rejected("for the initial members", ZONES, "cluster.placement.zone-aware.min-zones=3", "cluster.founders=8")
        self.rejected("node-1 has room for 15 replicas, but the most even layout gives it 16", ZONES,
                      "cluster.placement.zone-aware.max-load=15")
        self.passing(ZONES, "cluster.placement.zone-aware.max-load=16", "expect.vacuous=[rebalance-keeps-copies]")
        self.rejected("3 replicas need as many nodes with a capacity above 0", ZONES, "cluster.capacity={node-3..node-12: 0}")
        self.rejected("capacities are relative", ZONES, "cluster.capacity={node-1: 2TiB}")
        self.rejected("node-13", ZONES, "cluster.capacity={node-13: 2}")
        self.rejected("vnodes must be from 1", ZONES, "cluster.placement={ring: {vnodes: 0}}")

    def test_compare_shows_balance_and_moves(self):
        text = rejoin("compare", "compare/placements", "--vary", "cluster.placement=ring,zone-aware", "--seeds", 1, "--no-hazards").stdout
        for word in ("load deviation", "load excess", "moved", "ring", "zone-aware"):
            self.assertIn(word, text)


if __name__ == "__main__":
    unittest.main()
