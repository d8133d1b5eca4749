"""Preloaded data, sized values, long runs and the metrics of cost."""

import json
import re
import unittest

from support import Case, rejoin

CLUSTER = """
cluster: { nodes: 3, clients: 4, partitions: 4, replication: 3 }
topology:
  sites: { a: node-1, b: node-2, c: node-3 }
  links: [{ between: [a, b], latency: 1ms }, { between: [b, c], latency: 1ms }, { between: [a, c], latency: 1ms }]
membership: { remove-after: never }
raft: { heartbeat: 500ms, election: 1s..2s }
versions: timestamp
client: { write: quorum, read: quorum }
"""
PRELOAD = "preload: { keys: key-1..key-2000, value-size: 4KiB }\n"
# Node-3 misses 200 writes. Values this large make headers a small part of the bytes.
OUTAGE = CLUSTER + PRELOAD + """
timeline:
  - { label: down, at: 20s, crash: node-3 }
  - { label: missed, workload: { operations: 200, mix: { write: 100% }, via: node-1 } }
  - { label: back, after: 2s, restart: node-3 }
  - { label: end, after: 10s, wait: true }
check: [acknowledged-writes-survive, replicas-converge]
"""
WIPE = CLUSTER + PRELOAD + """
timeline:
  - { label: traffic, at: 3s, workload: { for: 5s, rate: 10/s } }
  - { label: down, crash: node-3 }
  - { label: back, after: 2s, restart: { target: node-3, wipe: data } }
  - { label: look, after: 20s, read: { keys: key-1..key-3, via: node-3, direct: true } }
check: [acknowledged-writes-survive, replicas-converge, no-stale-read]
"""
VALUE = 4096
DATA = 2000 * VALUE


class Preload(Case):
    def metrics(self, scenario, *settings):
        return self.passing(scenario, *settings)["metrics"]

    def assert_within(self, percent, measured, by_hand):
        self.assertAlmostEqual(measured, by_hand, delta=by_hand * percent / 100)

    def test_a_full_copy_costs_the_data_once(self):
        metrics = self.metrics(OUTAGE, "sync=rejoin-sync")
        self.assert_within(5, metrics["repair_bytes"], DATA)
        self.assertEqual(metrics["outage_bytes"], metrics["repair_bytes"])
        self.assertEqual(metrics["repair_cross_zone_bytes"], metrics["repair_bytes"])
        self.assertEqual((metrics["steady_day_bytes"], metrics["same_zone_bytes"]), (0, 0))
        # Three starts and a restart read it from files. A source scans it, and node-3 merges it.
        self.assertGreater(metrics["disk_read_bytes"], 6 * DATA)

    def test_hints_cost_each_missed_write_once(self):
        metrics = self.metrics(OUTAGE, "sync=hinted-handoff")
        self.assert_within(5, metrics["repair_bytes"], 200 * VALUE)
        self.assert_within(5, metrics["retained_peak_bytes"], 200 * VALUE)
        # Each write is in two logs and one hint file, and later in the third log.
        self.assert_within(5, metrics["disk_bytes"], 4 * 200 * VALUE)

    def test_a_delta_log_costs_each_changed_key_once(self):
        changed = 2000 * (1 - (1 - 1 / 2000) ** 200)
        metrics = self.metrics(OUTAGE, "sync=delta-log", "sync.delta-log.period=0s")
        self.assert_within(5, metrics["repair_bytes"], changed * VALUE)

    def test_positions_in_a_preloaded_log_outlast_one_restart_of_their_source(self):
        def after(*faults):
            steps = "".join(f"  - {{ after: 5s, {fault} }}\n" for fault in faults)
            # No replica has advanced its position before the faults, because the first pass comes later.
            text = f"{CLUSTER}{PRELOAD}timeline:\n{steps}  - {{ at: 5m, wait: true }}\ncheck: [replicas-converge]\n"
            return self.metrics(text, "sync=delta-log", "sync.delta-log.period=1m")

        restart = "crash: node-3, for: 2s"
        once, twice = after(restart), after(restart, restart)
        self.assertLess(once["repair_bytes"], 10_000)
        # As without `preload`, a source accepts only its last two ids. The peers then send digests of
        # all their records, and get none back.
        self.assertGreater(twice["repair_bytes"], 2 * once["repair_bytes"])
        self.assertEqual((once["full_copies"], twice["full_copies"]), (0, 0))
        self.assertGreater(after("crash: node-3", "restart: { target: node-3, wipe: data }")["repair_bytes"], twice["repair_bytes"])

    def test_a_backlog_that_is_too_short_costs_a_full_copy(self):
        metrics = self.metrics(OUTAGE, "sync=delta-log", "sync.delta-log.period=0s", "sync.delta-log.backlog=64KiB")
        self.assert_within(5, metrics["repair_bytes"], DATA)

    def test_time_to_redundancy_follows_bandwidth_and_throttle(self):
        long = "timeline.end.after=60s"
        copy = self.metrics(OUTAGE, "sync=rejoin-sync", "network.receive-bandwidth=200kB", long)
        self.assert_within(10, copy["redundant_after_ns"], 1e9 * DATA / 200_000)
        hints = self.metrics(OUTAGE, "sync=hinted-handoff", "sync.hinted-handoff.throttle=16KiB", long)
        self.assert_within(20, hints["redundant_after_ns"], 1e9 * 200 * VALUE / 16_384)
        self.assertIsNone(self.report(OUTAGE, "sync=none")["metrics"]["redundant_after_ns"])

    def test_upkeep_is_apart_from_the_outage(self):
        often, seldom = (self.metrics(OUTAGE, "sync=merkle", f"sync.merkle.period={period}", "timeline.down.at=605s")
                         for period in ("10s", "1m"))
        self.assert_within(5, often["steady_day_bytes"], 6 * seldom["steady_day_bytes"])
        self.assert_within(5, often["outage_bytes"], seldom["outage_bytes"])
        self.assertEqual(often["outage_day_bytes"], often["steady_day_bytes"] + often["outage_bytes"])

    def test_upkeep_does_not_depend_on_when_the_first_fault_comes(self):
        # Each of three nodes compares four equal trees in each period.
        prices = [self.metrics(OUTAGE, "sync=merkle", "sync.merkle.period=1m", f"timeline.down.at={at}")["steady_day_bytes"]
                  for at in ("70s", "119s", "120s", "299s")]
        one_pass = self.metrics(CLUSTER + PRELOAD + "timeline: [{ at: 90s, wait: true }]\ncheck: [replicas-converge]",
                                "sync=merkle", "sync.merkle.period=1m")
        for price in prices:
            self.assert_within(3, price, 1440 * one_pass["repair_bytes"])

    def test_the_polls_of_followers_are_upkeep(self):
        idle = CLUSTER + PRELOAD + "timeline: [{ at: 10m, wait: true }]\ncheck: [replicas-converge]"
        cluster_log = self.metrics(idle, "sync=none")["consensus_bytes"]
        for sync in ("kafka", "cockroach"):
            metrics = self.metrics(idle, f"sync={sync}")
            self.assert_within(10, metrics["steady_day_bytes"], 144 * (metrics["consensus_bytes"] - cluster_log))

    def test_a_log_keeps_each_write_on_each_replica(self):
        for sync in ("kafka", "cockroach"):
            peak = self.metrics(OUTAGE, f"sync={sync}", "timeline.missed.after=30s")["retained_peak_bytes"]
            self.assert_within(5, peak, 3 * 200 * VALUE)

    def test_a_former_primary_that_was_cut_off_repairs_what_it_missed(self):
        cut = OUTAGE.replace("crash: node-3", "isolate: node-3").replace("restart: node-3", "end: down")
        metrics = self.metrics(cut, "sync=kafka", "timeline.missed.after=30s", "timeline.missed.workload.operations=40",
                               "fetch.timeout=1m")
        self.assertGreater(metrics["repair_bytes"], 35 * VALUE)  # one for each partition was on its way

    def test_a_redirect_to_the_leader_does_not_fetch_the_map(self):
        reads = CLUSTER + PRELOAD + "sync: kafka\ntimeline: [{ at: 10s, workload: { operations: 500, mix: { read: 100% } } }]"
        cached, plain = (self.metrics(reads, f"client.cached-map={each}")["foreground_messages"] for each in ("true", "false"))
        self.assert_within(10, cached, plain)

    def test_a_later_fault_does_not_hide_a_slow_repair(self):
        slow = ("sync=hinted-handoff", "sync.hinted-handoff.throttle=16KiB")
        for after in ("20s", "2m"):
            again = OUTAGE.replace("{ label: end, after: 10s,", f"{{ after: {after}, crash: node-2, for: 2s }}\n  - {{ after: 1m,")
            self.assert_within(20, self.metrics(again, *slow)["redundant_after_ns"], 1e9 * 200 * VALUE / 16_384)

    def test_a_repair_after_a_removal_is_timed_from_the_fault(self):
        removed = PRELOAD + """
cluster: { nodes: 5, partitions: 8, replication: 3 }
versions: timestamp
sync: merkle
timeline: [{ at: 2m, crash: node-3 }, { after: 1m, wait: true }]
"""
        self.assertTrue(5e9 < self.metrics(removed)["redundant_after_ns"] < 30e9)

    def test_the_page_of_a_long_run_counts_preloaded_keys_and_accuses_no_healthy_node(self):
        busy = """
cluster: { partitions: 4 }
raft: { heartbeat: 500ms, election: 1s..2s }
versions: timestamp
sync: merkle
client: { write: quorum }
preload: { keys: key-1..key-50000 }
timeline: [{ at: 2s, workload: { for: 210s, rate: 100/s } }]
"""
        page = rejoin(*self.run_words(busy, ()), "--out", "html=-").stdout
        data = json.loads(re.search(r'id="rejoin-data"[^>]*>(.*?)</script>', page, re.S)[1])
        spans = [span for node in data["nodes"] for span in node["spans"]]
        self.assertEqual({span["keys"] for span in spans}, {50000})
        self.assertEqual({span["claims"] for span in spans if span["stale"]}, {False})

    def test_scaled_bytes_between_zones_count_probes_once(self):
        long = ("sync=hinted-handoff", "timeline.missed.workload.rate=20/s", "timeline.back.after=30m")
        full, scaled = (self.metrics(OUTAGE, *long, f"preload.scale={scale}")["cross_zone_bytes"] for scale in (1, 4))
        self.assert_within(10, scaled, full)

    def test_costs_that_were_not_measured_have_no_value(self):
        self.assertIsNone(self.metrics(OUTAGE, "sync=rejoin-sync")["repair_latency_p99_ns"])
        self.assertNotIn("cross_zone_bytes", self.metrics(PRELOAD + "timeline: [{ write: key-1 }]\ncheck: [replicas-converge]"))

    def test_upkeep_has_no_price_before_its_first_pass(self):
        for at in ("20s", "60002ms"):
            self.assertIsNone(self.metrics(OUTAGE, "sync=merkle", "sync.merkle.period=1m", f"timeline.down.at={at}")["outage_day_bytes"])

    def test_a_repair_that_fills_a_link_delays_clients(self):
        busy = OUTAGE.replace("label: end, after: 10s, wait: true", "label: end, workload: { for: 30s, rate: 20/s }")
        fast, slow = (self.metrics(busy, "sync=rejoin-sync", f"network.bandwidth={rate}")["repair_latency_p99_ns"]
                      for rate in ("1GB", "1MB"))
        self.assertGreater(fast, 0)
        self.assertGreater(slow, 5 * fast)

    def test_no_strategy_repairs_data_that_all_owners_start_with(self):
        calm = CLUSTER + PRELOAD + "timeline: [{ at: 10s, workload: { for: 10s, rate: 5/s, mix: { read: 100% } } }]\n"
        for sync in ("rejoin-sync", "merkle", "delta-log", "kafka", "redis", "cockroach", "riak"):
            with self.subTest(sync):
                metrics = self.metrics(calm + "check: [no-stale-read, acknowledged-writes-survive]\n", f"sync={sync}")
                self.assertLess(metrics["repair_bytes"], 3 * VALUE)
                self.assertEqual((metrics["missing_reads"], metrics["failed_operations"]), (0, 0))

    def test_a_wiped_node_gets_the_preloaded_data_back(self):
        for sync in ("rejoin-sync", "merkle", "delta-log", "kafka"):
            with self.subTest(sync):
                self.assertGreater(self.metrics(WIPE, f"sync={sync}")["repair_bytes"], DATA)
        # Raft has it in the snapshots of its own log.
        self.assertLess(self.metrics(WIPE, "sync=cockroach")["repair_bytes"], DATA / 10)

    def test_without_repair_every_preloaded_key_counts_as_missing(self):
        report = self.report(WIPE, "sync=hinted-handoff")
        self.assertEqual({each["invariant"] for each in report["violations"]}, {"replicas-converge", "no-stale-read"})
        self.assertEqual(report["metrics"]["missing_keys"], 2000)

    def test_a_missing_preloaded_key_is_explained(self):
        path = self.file(WIPE.replace("key-2000", "key-200"))
        self.assertIn("key-1 was preloaded; node-3 had it, but its data was wiped at 9.995s (step back)", rejoin("run", path).stdout)
        self.assertNotIn("recorded the run died", rejoin("explain", path, "--reseeds", 1).stdout)

    def test_data_that_no_client_touched_can_be_lost(self):
        gone = CLUSTER + PRELOAD + """
sync: merkle
timeline:
  - { at: 5s, crash: nodes }
  - { after: 1s, restart: { target: nodes, wipe: data } }
  - { after: 10s, wait: true }
check: [acknowledged-writes-survive]
"""
        self.assertEqual(self.report(gone)["metrics"]["lost_writes"], 2000)

    def test_a_new_owner_needs_the_preloaded_data(self):
        moved = """
cluster: { nodes: 4, partitions: 8, replication: 2 }
versions: timestamp
timeline: [{ at: 5s, crash: node-4 }, { after: 40s, wait: true }]
check: [replicas-converge]
""" + PRELOAD
        self.assertEqual(self.broken(moved, "sync=none"), {"replicas-converge"})
        self.passing(moved, "sync=rejoin-sync")

    def test_a_run_without_a_history_has_the_same_metrics(self):
        # The second step never starts an operation, but makes the run count as a long one.
        first = CLUSTER + """
preload: { keys: key-1..key-50 }
sync: none
check: [no-stale-read]
timeline:
  - { at: 3s, workload: { for: 20s, rate: 20/s, clients: 4, read-level: one }, background: true }
  - { at: 8s, crash: node-1, for: 3s }
"""
        idle = "  - { at: 12s, workload: { operations: COUNT, keep: [] } }\n"
        kept, omitted = (self.report(first + idle.replace("COUNT", count)) for count in ("1", "30000"))
        for name in ("operations", "failed_operations", "stale_reads", "read_latency_p99_ns", "unavailable_ns"):
            self.assertEqual(kept["metrics"][name], omitted["metrics"][name], name)
        self.assertGreater(kept["metrics"]["stale_reads"], 0)

    def test_linearizable_finds_the_same_keys_when_it_forgets_reads(self):
        text = CLUSTER + """
preload: { keys: key-1..key-8 }
check: [linearizable]
timeline:
  - { at: 3s, workload: { for: 1s, rate: 600/s, clients: 4, read-level: one, mix: { read: 90%, write: 8%, delete: 2% } } }
  - { workload: { operations: COUNT, keep: [] } }
"""
        counts = set()
        for seed in range(1, 13):
            kept, omitted = (self.report(text.replace("COUNT", count), f"seed={seed}") for count in ("1", "30000"))
            self.assertEqual(*([each["key"] for each in report["violations"]] for report in (kept, omitted)))
            counts.add(len(kept["violations"]))
        self.assertGreater(len(counts), 1)

    def test_bad_input(self):
        self.rejected("one ascending range", OUTAGE, "preload.keys=key-9..key-1")
        self.rejected("at most 16MiB", OUTAGE, "preload.value-size=1GiB")
        self.rejected("a disk cannot be full", OUTAGE, "disk.capacity=1GiB")
        self.rejected("at most the number of keys", OUTAGE, "preload.scale=100000")
        self.rejected("this step cannot be scaled down", OUTAGE, "preload.scale=2")
        self.rejected("of the operations would fit", OUTAGE, "preload.keys=key-1..key-1000000000",
                      "cluster.nodes=1000", "cluster.replication=1000")


if __name__ == "__main__":
    unittest.main()
