"""The mechanisms range, rateless-iblt and delta-log, and random peers, in whole runs."""

import unittest

from support import Case

# Node-3 misses 20 of 1,000 keys.
OUTAGE = """
cluster: { nodes: 3, clients: 4, partitions: 1, replication: 3 }
membership: { detector: none }
versions: timestamp
client: { write: quorum, read: quorum }
timeline:
  - { label: load, write: { keys: key-1..key-1000, clients: 4 } }
  - { label: crash, at: 5s, crash: node-3 }
  - { label: missed, overwrite: { keys: key-1..key-20, via: node-1 } }
  - { label: return, at: 5900ms, restart: node-3 }
  - { label: repaired, when: { repair-completed: node-3 } }
  - { label: read, at: 8s, read: { keys: key-1..key-40, via: node-3, direct: true } }
check: [acknowledged-writes-survive, no-stale-read, no-stale-read-after-repair, replicas-converge, repair-is-bounded]
"""
DELTA = "{delta-log: {period: 1s}}"


class Mechanisms(Case):
    def repair_bytes(self, sync, *settings):
        return self.passing(OUTAGE, f"sync={sync}", *settings)["metrics"]["repair_bytes"]

    def test_ranges_and_symbols_cost_far_less_than_lists(self):
        lists = self.repair_bytes("digest-list")
        for name in ("range", "rateless-iblt"):
            self.assertLess(self.repair_bytes(name), lists / 3, name)

    def test_an_outage_beyond_the_backlog_costs_a_full_copy(self):
        quiet = self.repair_bytes(DELTA, "timeline.missed.overwrite.keys=key-1")
        self.assertLess(self.repair_bytes(DELTA) - quiet, 5_000)
        self.assertGreater(self.repair_bytes(DELTA, "sync.delta-log.backlog=100B") - quiet, 30_000)

    def test_logs_of_five_replicas_stop_echoing(self):
        for versions in ("hlc", "dvv"):
            self.repair_bytes(DELTA, "cluster.nodes=5", "cluster.replication=5", f"versions={versions}", "limits.settle-quiet=12s")

    def test_random_peers_repair_but_promise_no_convergence(self):
        def checked(*settings):
            return self.passing("promises/replicas-converge-kept", "limits.settle-quiet=15s", *settings)["judged"]

        self.assertIn("replicas-converge", checked("sync.merkle.peer=random"))
        self.assertNotIn("replicas-converge", checked("sync.merkle.peer=random", "check=[]"))
        self.assertIn("replicas-converge", checked("sync.merkle.peer=in-turn", "check=[]"))

    def test_bad_parameters_are_rejected(self):
        for message, sync in (
            ("buckets must be from 2 to 256", "range: {buckets: 1}"),
            ("list-below must be from 64 (buckets) to 1024", "range: {buckets: 64}"),
            ("batch must be from 1 to 16384", "rateless-iblt: {batch: 0}"),
            ("growth", "rateless-iblt: {growth: 150%}"),
            ("backlog must be at least 1B", "delta-log: {backlog: 0B}"),
            ("direction", "delta-log: {direction: push}"),
            ("peer: random needs a period", "merkle: {peer: random, period: 0s}"),
            ("in-turn", "merkle: {peer: nearest}"),
        ):
            self.rejected(message, OUTAGE, f"sync={{{sync}}}")
        self.rejected("it needs `versions`", OUTAGE, "sync=delta-log", "versions=none")


# A pass over 12 partitions takes 4.8 s, and the cluster counts as quiet after 2 s.
SLOW_PASSES = """
cluster: { nodes: 3, partitions: 12, replication: 3 }
membership: { detector: none }
network: { latency-by-purpose: { repair: 200ms } }
versions: timestamp
client: { write: quorum }
timeline:
  - { label: crash, at: 3s, crash: node-3, for: 300ms }
  - { label: missed, write: { keys: key-1, via: node-1 } }
check: [replicas-converge]
"""


class Guarantees(Case):
    def test_the_run_waits_for_a_slow_pass_on_a_stale_node(self):
        for name in ("merkle", "delta-log"):
            self.passing(SLOW_PASSES, f"sync={{{name}: {{period: 500ms, on-return: false}}}}")
        self.assertEqual(self.broken(SLOW_PASSES, "sync=none"), {"replicas-converge"})

    def test_replicas_that_agree_on_an_admitted_loss_have_converged(self):
        skewed = ("promises/acknowledged-writes-survive-without-agreeing-clocks", "sync={merkle: {period: 1s}}")
        self.assertEqual(self.broken(*skewed), {"acknowledged-writes-survive"})
        self.assertIn("replicas-converge", self.broken(*skewed, "check=[replicas-converge]"))
        scope = self.passing(*skewed, "check=[membership-agrees]", "expect.violates=[]")["scope"]
        self.assertEqual(scope["uncovered"]["lost_writes"]["count"], 20)


if __name__ == "__main__":
    unittest.main()
