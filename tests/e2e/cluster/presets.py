"""The presets' timers and costs, compared with the sources of the systems that they imitate.

tests/e2e/servers/presets.sh compares them with the programs themselves. Nodes die by losing power, so
that their peers notice only silence.
"""

import math
import unittest

from support import Case, rejoin

SECOND = 1e9
NO_RECOVERY = "limits: { heal: false, settle: 1ms, guarantees: false }\n"
# For long runs that do not depend on the timers of the cluster's own Raft group.
SLOW_RAFT = "raft: { heartbeat: 1s, election: 2s..4s }\n"

# The fewest and the most seconds from a node's death until the real system declares it down.
DETECTION = {
    # FailureDetector.java: phi_convict_threshold / PHI_FACTOR mean gaps of 1 s, checked every second.
    "cassandra": (8 * math.log(10) - 1, 8 * math.log(10) + 1),
    # pkg/base/config.go: a liveness record lasts for 6 s, and is renewed every 3 s.
    "cockroach": (3, 6),
    # src/net/peering.rs: more than FAILED_PING_THRESHOLD (4) pings, 15 s apart, time out after 10 s.
    "garage": (70, 85),
    # broker.session.timeout.ms (9 s) since the last heartbeat (2 s), until the controller next looks.
    "kafka": (7, 10),
    # electionTimeoutMillis (10 s) and up to 15% of jitter, since the last heartbeat (2 s).
    "mongodb": (8, 11.5),
    # Patroni: ttl (30 s) since the last renewal (loop_wait, 10 s), and 2 s for a request to the dead node.
    "postgres": (22, 32),
    # sentinel.conf: down-after-milliseconds, with a ping every second.
    "redis": (29, 31),
    # Erlang's kernel(6): net_ticktime (60 s), give or take a quarter.
    "riak": (45, 75),
}
# The same until there is a new leader. For CockroachDB, see defaultRangeLeaseDuration in config.go.
FAILOVER = {name: DETECTION[name] for name in ("kafka", "mongodb", "postgres", "redis")} | {"cockroach": (3, 7.2)}


class PresetCase(Case):
    def unchecked(self, scenario, *settings):
        """The report of a run that ends with its timeline."""
        report = self.report(NO_RECOVERY + scenario, *settings)
        self.assertEqual((report["violations"], report["unmet"]), ([], []), settings)
        return report

    def metrics(self, scenario, *settings):
        return self.unchecked(scenario, *settings)["metrics"]

    def delays(self, scenario, *settings):
        """For each trial, the seconds from the step `fault` until the step `done` completes."""
        steps = self.unchecked(scenario, *settings)["transitions"]
        starts = [step["at_ns"] for step in steps if step["label"] == "fault"]
        ends = [step["completed_ns"] for step in steps if step["label"] == "done"]
        self.assertTrue(starts)
        return [(end - start) / SECOND for start, end in zip(starts, ends, strict=True)]

    def assert_between(self, values, low, high):
        """The mean is in the range, and no value is more than 10% outside it."""
        self.assertTrue(low <= sum(values) / len(values) <= high, values)
        self.assertTrue(0.9 * low <= min(values) and max(values) <= 1.1 * high, values)


class Failures(PresetCase):
    def test_detection_takes_as_long_as_in_the_system_however_many_nodes_die(self):
        scenario = SLOW_RAFT + """
trials: 6
cluster: { nodes: 7, partitions: 1 }
timeline:
  - { label: fault, at: { pick: 20s..50s }, crash: follower }
OTHERS
  - { label: end, after: 100s, wait: true }
"""
        for preset, (low, high) in DETECTION.items():
            for deaths in (1, 3):
                with self.subTest(preset, deaths=deaths):
                    others = "\n".join(f"  - {{ label: also-{n}, crash: follower }}" for n in range(1, deaths))
                    report = self.unchecked(scenario.replace("OTHERS", others), f"sync={preset}")
                    states = [node["state"] for node in report["transitions"][-1]["nodes"].values()]
                    self.assertEqual(states.count("dead"), deaths)
                    detection = report["metrics"]["detection_first_ns"]
                    self.assertEqual(detection["absent"], 0)
                    self.assert_between([detection[each] / SECOND for each in ("min", "mean", "max")], low, high)

    def test_writes_resume_when_the_system_would_have_a_new_leader(self):
        scenario = """
trials: 10
cluster: { nodes: 3, partitions: 1 }
client: { timeout: 1m, try-timeout: 200ms }
timeline:
  - { label: before, at: 8s, write: key-1, expect: ok }
  - { label: fault, at: { pick: 15s..25s }, crash: primary(key-1) }
  - { label: done, write: key-1, expect: ok }
"""
        for preset, (low, high) in FAILOVER.items():
            with self.subTest(preset):
                self.assert_between(self.delays(scenario, f"sync={preset}"), low, high)

    def test_only_cockroach_replaces_a_dead_node_and_does_so_after_five_minutes(self):
        scenario = SLOW_RAFT + """
cluster: { nodes: 4, partitions: 4 }
timeline:
  - { label: fault, at: 20s, crash: follower }
  - { label: end, after: 20m, wait: true }
"""

        def evicted(*settings):
            metrics = self.metrics(scenario, *settings)
            return metrics["members_removed"], metrics["partitions_moved"] > 0

        for preset in DETECTION.keys() - {"cockroach"}:
            self.assertEqual(evicted(f"sync={preset}"), (0, False), preset)
        # server.time_until_store_dead
        self.assertEqual(evicted("sync=cockroach", "timeline.end.after=299s"), (0, False))
        self.assertEqual(evicted("sync=cockroach", "timeline.end.after=320s"), (1, True))

    def test_swim_expects_no_confirmations_from_members_that_died_long_ago(self):
        # memberlist's resetNodes (state.go) forgets them after 30 s. With three members left, a suspicion
        # lasts for SuspicionMult (4) probe intervals.
        scenario = SLOW_RAFT + """
trials: 5
cluster: { nodes: 6, partitions: 1 }
membership: { detector: swim, remove-after: never }
timeline:
  - { label: earlier, at: 10s, crash: [node-1, node-3, node-5] }
  - { label: another, at: 100s, crash: node-2 }
  - { label: fault, when: { suspected: node-2 } }
  - { label: done, when: { declared-down: node-2 } }
"""
        self.assert_between(self.delays(scenario), 3.9, 4.1)


class Replication(PresetCase):
    IDLE = SLOW_RAFT + """
cluster: { nodes: 3, partitions: 1 }
preload: { keys: key-1..key-10 }
timeline:
  - { label: end, at: 2m, wait: true }
"""

    def idle_bytes(self, *settings):
        """All traffic of the second minute, which excludes the start."""
        first, both = (self.metrics(self.IDLE, *settings, f"timeline.end.at={end}")["bytes"] for end in ("1m", "2m"))
        return both - first

    def test_idle_followers_report_as_often_as_in_the_system(self):
        seconds = {
            "kafka": 0.5,  # replica.fetch.wait.max.ms
            "mongodb": 5,  # calculateAwaitDataTimeout in oplog_fetcher.cpp
            "postgres": 10,  # wal_receiver_status_interval
            "redis": 1,  # replicationCron in replication.c
        }
        for preset, interval in seconds.items():
            trace = rejoin(*self.run_words(self.IDLE, [f"sync={preset}"]),
                           "--trace", "kind=LogFetch", "--from", "50s", "--until", "110s").stdout
            self.assertAlmostEqual(trace.count("LogFetch") / 2, 60 / interval, delta=3 / interval, msg=preset)

    def test_idle_bytes_are_those_of_postgres_and_redis(self):
        # A standby status update has 39 bytes, and so has a REPLCONF ACK with an offset of six digits.
        for preset, interval in (("postgres", 10), ("redis", 1)):
            real = 2 * 39 * 86400 / interval
            daily = self.metrics(self.IDLE, f"sync={preset}", "timeline.end.at=10m")["steady_day_bytes"]
            self.assertAlmostEqual(daily, real, delta=0.2 * real, msg=preset)

    def test_idle_partitions_cost_nothing_in_kafka_and_cockroach(self):
        # Fetch sessions omit unchanged partitions (KIP-227), and idle ranges quiesce.
        for preset in ("kafka", "cockroach"):
            few, many = (self.idle_bytes(f"sync={preset}", f"cluster.partitions={n}") for n in (20, 200))
            self.assertAlmostEqual(many, few, delta=0.05 * few, msg=preset)

    def test_idle_replicas_compare_trees_as_often_as_in_the_system(self):
        # Comparisons of each node in 30 minutes: Cassandra's are weekly, Garage has ANTI_ENTROPY_INTERVAL
        # (10 minutes), and Riak has anti_entropy_tick (15 s).
        for preset, count in (("cassandra", 0), ("garage", 3), ("riak", 120)):
            early, late = (self.metrics(self.IDLE, f"sync={preset}", f"timeline.end.at={end}")["repairs_completed"]
                           for end in ("1m", "31m"))
            self.assertAlmostEqual((late - early) / 3, count, delta=0.15 * count, msg=preset)

    def test_a_distant_postgres_standby_keeps_up(self):
        # walsender.c does not wait for replies. Here, 240 kB are written in each round trip.
        scenario = SLOW_RAFT + """
cluster: { nodes: 3, partitions: 1, clients: 1 }
sync: postgres
network: { latency: 40ms, links: [{ from: client-1, latency: 50us }, { to: client-1, latency: 50us }] }
timeline:
  - { label: work, at: 15s, workload: { keys: key-1..key-9999, operations: 300, rate: 100/s, mix: { write: 100% }, value-size: 30kB } }
  - { label: fault, after: 500ms, crash: primary(key-1), for: 50s }
check: [acknowledged-writes-survive]
"""
        metrics = self.passing(scenario)["metrics"]
        self.assertEqual((metrics["acknowledged_writes"], metrics["lost_writes"]), (300, 0))
        self.assertGreater(metrics["operations_per_s"], 80)


class Hints(PresetCase):
    # Slow heartbeats, health checks, retries and comparisons make an outage of days cheap.
    DAYS = ("limits.virtual-time=250h", "sync.hinted-handoff.retry=10m", "sync.merkle.period=7d")
    OUTAGE = """
cluster: { nodes: 3, partitions: 1 }
raft: { heartbeat: 8m, election: 20m..30m }
membership: { interval: 2m, orphan-timeout: 30m }
store: { fsync: always }
timeline:
  - { label: fault, at: 1h, crash: node-2 }
  - { label: first, after: 1s, write: { keys: key-1..key-4, via: node-1 }, expect: ok }
  - { label: inside, at: 3h50m, write: { keys: key-5..key-6, via: node-1 }, expect: ok }
  - { label: outside, at: 4h30m, write: { key: key-7, via: node-1 }, expect: ok }
  - { label: back, at: 5h, restart: node-2 }
  - { label: end, after: 20m, wait: true }
"""

    def hints(self, preset, back, *settings):
        metrics = self.metrics(self.OUTAGE, f"sync={preset}", f"timeline.back.at={back}", *settings)
        return metrics["hints_stored"], metrics["hints_delivered"]

    def test_cassandra_stores_hints_for_three_hours_and_keeps_each_for_ten_days(self):
        # max_hint_window, and gc_grace_seconds in Hint.isLive. At 242 h, the first four are too old.
        self.assertEqual(self.hints("cassandra", "5h"), (6, 6))
        self.assertEqual(self.hints("cassandra", "242h", *self.DAYS), (6, 2))

    def test_riak_has_no_hint_window_and_garage_has_no_hints(self):
        self.assertEqual(self.hints("riak", "26h", *self.DAYS), (7, 7))
        self.assertEqual(self.hints("garage", "5h"), (0, 0))


class Cassandra(PresetCase):
    DATA_BYTES = 50 * 20_000
    LOADED = SLOW_RAFT + """
cluster: { nodes: 3, partitions: 1 }
sync: cassandra
client: { read: quorum }
preload: { keys: key-1..key-50, value-size: 20kB }
timeline:
"""

    def test_a_quorum_read_moves_one_value_and_digests(self):
        # AbstractReadExecutor.java. The coordinator is a replica, so only the client receives a value.
        scenario = self.LOADED + "  - { label: look, at: 10s, read: key-1..key-50, expect: value }"
        for settings, copies in (([], 1), (["coordinator.digests=false"], 3)):
            sent = self.metrics(scenario, *settings)["foreground_bytes"]
            self.assertAlmostEqual(sent / self.DATA_BYTES, copies, delta=0.1)

    def test_a_digest_mismatch_returns_the_new_value_and_repairs_the_replica(self):
        # Node-1 has the hints, and is down when node-2 returns.
        metrics = self.metrics(self.LOADED + """
  - { label: away, at: 10s, crash: node-2 }
  - { label: missed, write: { keys: key-1..key-5, via: node-1, level: quorum }, expect: ok }
  - { label: holder, after: 15s, crash: node-1 }
  - { label: back, restart: node-2 }
  - { label: look, after: 15s, read: { keys: key-1..key-5, via: node-2 }, expect: value }
  - { label: repaired, read: { keys: key-1..key-5, via: node-2, direct: true }, expect: value }
""")
        self.assertEqual((metrics["hints_delivered"], metrics["stale_reads"]), (0, 0))

    def test_both_replicas_read_all_their_data_for_each_comparison(self):
        # A validation compaction (ValidationManager.java) builds the trees of each repair.
        scenario = self.LOADED + "  - { label: end, at: 2m, wait: true }"
        for settings, scans in (([], 2), (["sync.merkle.scan=false"], 0)):
            early, late = (self.metrics(scenario, "sync.merkle.period=1m", *settings, f"timeline.end.at={end}")
                           for end in ("2m", "6m"))
            read, passes = (late[name] - early[name] for name in ("disk_read_bytes", "repairs_completed"))
            self.assertAlmostEqual(read / passes / self.DATA_BYTES, scans, delta=0.1)

    def test_the_scan_rate_bounds_the_disk_reads(self):
        # Like compaction_throughput. Without a limit, each node would read 200 kB a second.
        scenario = self.LOADED + "  - { label: end, at: 300s, wait: true }"
        metrics = self.metrics(scenario, "sync.merkle.period=10s", "sync.merkle.scan-rate=50kB")
        self.assertGreater(metrics["repairs_completed"], 5)
        self.assert_between([metrics["disk_read_bytes"] / 3 / 300], 25_000, 55_000)


if __name__ == "__main__":
    unittest.main()
