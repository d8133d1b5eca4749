"""A cause begins with the limit that was reached, and is the same for preloaded keys and long runs."""

import unittest

from support import Case

STORE = """
cluster: { nodes: 3, partitions: 8, clients: 8 }
membership: { remove-after: never }
versions: timestamp
"""
MISSED = STORE + """
timeline:
  - { label: down, at: 2s, crash: node-2, for: 10s }
  - { label: put, at: 3s, write: { keys: k-1..k-60, via: node-1, every: 100ms, value-size: 8KiB } }
  - { label: get, at: 25s, read: { keys: k-1..k-60, via: node-2, direct: true } }
check: [no-stale-read]
"""
WIPED = STORE + """
preload: { keys: k-1..k-300, value-size: 4KiB }
timeline:
  - { label: wipe, at: 2s, restart: { target: node-2, wipe: true } }
  - { label: get, at: 8s, read: { keys: k-1..k-20, via: node-2, direct: true } }
check: [no-stale-read]
"""
LOADED = STORE + """
timeline:
  - { at: 1s, workload: { keys: k-1..k-9, for: 1s, rate: 50/s, clients: 8, value-size: 30KiB, mix: { write: 100% } } }
expect: { metrics: { write-latency-p99-ns: { at-most: 50ms } } }
"""


class Limits(Case):
    def details(self, scenario, *settings):
        return next(iter(self.report(scenario, *settings)["cause_details"].values()))

    def why(self, scenario, *settings):
        return self.details(scenario, *settings)["says"]

    def kinds(self, scenario, *settings):
        return [link["kind"] for link in self.details(scenario, *settings)["links"]]

    def test_the_first_sentence_names_the_limit_of_a_hint_or_a_repair(self):
        for sync, limit in [("hinted-handoff", "sync.hinted-handoff.cap=30"),
                            ("hinted-handoff", "sync.hinted-handoff.window=4s"),
                            ("hinted-handoff", "sync.hinted-handoff.throttle=9KiB"),
                            ("rejoin-sync", "fetch.throttle=9KiB")]:
            with self.subTest(limit):
                first = self.why(MISSED, f"sync={sync}", limit).partition(". ")[0]
                path, value = limit.split("=")
                self.assertIn(f"`{path}`", first)
                self.assertIn(value, first)
                self.passing(MISSED, f"sync={sync}")

    def test_a_throttle_that_is_not_used_up_is_not_named(self):
        why = self.why(MISSED, "sync=rejoin-sync", "fetch.throttle=10MB", "network.latency-by-purpose.repair=2s")
        self.assertRegex(why, "had not (ended|begun)")
        self.assertNotIn("limited", why)

    def test_a_pass_that_is_not_due(self):
        self.assertIn("only every 10m (`sync.merkle.period`)", self.why(MISSED, "sync=merkle", "sync.merkle.on-return=false"))

    def test_the_rate_behind_a_slow_operation(self):
        for path in ["network.bandwidth", "network.receive-bandwidth", "host.bytes-per-s", "disk.bandwidth"]:
            with self.subTest(path):
                self.assertIn(f"`{path}`", self.why(LOADED, f"{path}=900kB"))

    def test_a_disk_is_filled_by_recovery_or_by_clients(self):
        scenario = """
cluster: { nodes: 3, replication: 2, partitions: 16 }
versions: timestamp
sync: rejoin-sync
disk: { capacity: 800KiB }
timeline:
  - { write: { keys: k-1..k-120, value-size: 8KiB, level: all } }
  - { label: gone, at: 5s, crash: node-1 }
  - { at: 40s, read: k-1..k-20 }
check: [operations-succeed: { availability: 100% }, acknowledged-writes-survive]
"""
        self.assertRegex(self.why(scenario), r"^recovery filled the disk of node-\d .*\(`disk.capacity` is 800KiB\)")
        self.assertRegex(self.why(scenario, "disk.capacity=300KiB"), "^the disks? of .* filled up")

    def test_a_full_queue_rejects_the_request(self):
        self.assertRegex(self.why("""
cluster: { nodes: 3, partitions: 1, clients: 20 }
replicate: primary
host: { service: 10ms, queue: 2 }
raft: { heartbeat: 500ms, election: 3s..6s }
client: { tries: 2 }
timeline:
  - { at: 12s, write: a }
  - { at: 15s, workload: { keys: a, for: 1s, rate: 200/s, clients: 20, mix: { read: 100% } } }
check: [operations-succeed: { availability: 99% }]
"""), r"was rejected\. node-\d rejected it, because its queue was full \(`host.queue` is 2\)")

    def test_an_operation_that_outlasts_the_symptom_is_not_said_to_have_timed_out(self):
        self.assertIn("by which time the check had failed", self.why("""
cluster: { nodes: 3, partitions: 1 }
membership: { remove-after: never, interval: 5s }
replicate: { primary: { acks: in-sync, lag: 30s } }
timeline:
  - { at: 2s, background: true, workload: { keys: a, for: 20s, think: 100ms, mix: { write: 100% } } }
  - { at: 5s, pause: follower(a), for: 15s }
check: [majority-serves: { within: 1s }]
"""))

    def test_a_write_that_only_hints_held(self):
        self.assertRegex(self.why("""
cluster: { nodes: 4, replication: 2, partitions: 1 }
membership: { remove-after: never }
versions: timestamp
coordinator: { sloppy: true }
sync: { hinted-handoff: { lifetime: 5s, retry: 1s } }
timeline:
  - { at: 2s, crash: owners(a), for: 40s }
  - { at: 10s, write: a }
  - { at: 60s, wait: true }
check: [acknowledged-writes-survive]
"""), "^the write of a was stored only as .*hint.* as too old .*`sync.hinted-handoff.lifetime` is 5s")

    def test_a_preloaded_key_is_followed_like_a_written_one(self):
        few = self.kinds(WIPED)
        self.assertEqual(few, ["preloaded", "had", "wiped", "not-repaired"])
        self.assertEqual(self.kinds(WIPED, "preload.keys=k-1..k-11000"), few)
        self.assertRegex(self.why(WIPED, "sync=rejoin-sync", "fetch.throttle=20kB"), "^the repair of node-2 was limited")

    def test_a_metric_that_counts_preloaded_keys(self):
        for metric in ["missing-keys", "missing-reads"]:
            with self.subTest(metric):
                scenario = WIPED.replace("check: [no-stale-read]", f"expect: {{ metrics: {{ {metric}: {{ at-most: 0 }} }} }}")
                self.assertIn("wiped", self.kinds(scenario))

    def test_a_new_replica_is_not_said_to_need_no_copy(self):
        self.assertIn("first-copy", self.kinds("""
cluster: { nodes: 2, initial-members: 1, replication: 2, partitions: 1, rebalance: staged }
replicate: primary
network: { bandwidth: 200kB }
preload: { keys: k-1..k-300, value-size: 4KiB }
timeline:
  - { at: 2s, join: node-2 }
  - { at: 3s, read: { key: k-300, via: node-2, direct: true } }
check: [no-stale-read]
"""))

    def test_a_run_that_keeps_no_history_of_its_workload(self):
        # The last step never starts an operation, but makes the run count as a long one.
        scenario = STORE + """
client: { write: all, timeout: 1s }
preload: { keys: k-1..k-10 }
timeline:
  - { at: 1s, background: true, workload: { keys: k-1..k-10, for: 10s, rate: 100/s, clients: 8, mix: { write: 10%, read: 90% } } }
  - { label: deaf, at: 5s, cut: { from: nodes, to: node-2 }, for: 1500ms }
  - { workload: { operations: 30000, keep: [] } }
check: [operations-succeed: { availability: 100% }]
"""
        self.assertRegex(self.why(scenario), r"got no answer.* were cut off \(step deaf\)")


if __name__ == "__main__":
    unittest.main()
