"""Replication by a primary, periodic syncs and the presets, in whole runs."""

import unittest

from support import ROOT, Case, rejoin

RETURN = """
cluster: { nodes: 3, partitions: 1 }
membership: { interval: 1s, timeout: 500ms, remove-after: never }
replicate: primary
timeline:
  - { label: load, at: 1s, write: key-1..key-200 }
  - { label: away, at: 10s, crash: node-1, for: 20s }
  - { label: missed, at: 15s, overwrite: key-1..key-10 }
  - { label: read, at: 40s, read: { keys: key-1..key-200, via: node-1, direct: true }, expect: value }
check: [no-stale-read, no-stale-read-after-repair]
"""
POWER = """
cluster: { nodes: 3, partitions: 4 }
store: { fsync: 10s }
versions: timestamp
timeline:
  - { label: load, at: 11s, write: { keys: key-1..key-20 } }
  - { label: outage, at: 15s, crash: nodes, for: 2s }
  - { label: read, at: 40s, read: key-1..key-20 }
check: [acknowledged-writes-survive]
"""
LOST = "acknowledged-writes-survive"


def primary(**params):
    return [f"replicate.primary.{name.replace('_', '-')}={value}" for name, value in params.items()]


class CatchingUp(Case):
    def test_a_follower_fetches_what_it_missed_unless_the_log_is_too_short(self):
        def repair_bytes(*settings):
            return self.passing(RETURN, *settings)["metrics"]["repair_bytes"]

        delta = repair_bytes()
        self.assertLess(delta, 1000)
        self.assertEqual(repair_bytes("sync={delta-log: {backlog: 1KiB}}"), delta)
        self.assertGreater(repair_bytes("sync={delta-log: {backlog: 200B}}"), 5 * delta)
        self.assertGreater(repair_bytes(*primary(durable_log="false")), 5 * delta)

    def test_a_read_fence_covers_the_catch_up(self):
        early = ("timeline.read={at: 30005ms, read: {keys: key-1}}", "network.latency-by-purpose.repair=1s")
        self.assertEqual(self.broken(RETURN, *early), {"no-stale-read"})
        self.assertEqual(self.report(RETURN, *early, "read-fence=fence")["reads"][0]["result"], "unavailable")

    def test_the_log_survives_snapshots_of_the_store(self):
        self.passing("cases/primary-longer-log", "store.snapshot-log=300B")

    def test_a_truncated_epoch_does_not_return_with_a_restart(self):
        self.passing("regressions/primary-truncated-epoch")

    def test_a_primary_hands_over_without_loss_when_its_partition_moves(self):
        grows = """
cluster: { nodes: 6, founders: 3, clients: 3, partitions: 8, replication: 2 }
replicate: primary
timeline:
  - { label: work, at: 1s, workload: { keys: key-1..key-40, for: 4s, clients: 3, think: 2ms..10ms }, background: true }
  - { label: join, at: 2s, restart: [node-4, node-5, node-6] }
check: [acknowledged-writes-survive, replicas-converge, no-under-replicated-partitions]
"""
        for acks in ("primary", "in-sync", "majority"):
            metrics = self.passing(grows, *primary(acks=acks))["metrics"]
            self.assertGreater(metrics["partitions_moved"], 4)
            self.assertEqual(metrics["abandoned_operations"], 0)


class Losses(Case):
    def lost(self, case, *settings):
        return self.measured(f"cases/{case}", *settings)["lost_writes"]

    def test_each_option_causes_its_loss_and_no_other_setting_does(self):
        for case, cures in (
            ("primary-unsent-writes", [primary(acks="in-sync"), primary(acks="majority"), primary(failover="none")]),
            ("primary-behind-partition", [primary(fence="true"), primary(acks="in-sync"),
                                          primary(min_in_sync=2, lag="1s") + ["timeline.old.write.every=2s"]]),
            ("primary-unclean-election", [primary(unclean="false"), primary(min_in_sync=2)]),
            ("primary-returns-empty", [primary(resume="false")]),
        ):
            self.assertGreater(self.lost(case), 0, case)
            for cure in cures:
                with self.subTest(case=case, cure=cure):
                    # One write gets in before the primary notices that its followers lag.
                    self.assertLessEqual(self.lost(case, *cure), int("timeline.old.write.every=2s" in cure))

    def test_eligible_replicas_keep_what_the_last_one_in_sync_loses(self):
        self.passing("nemesis/primary-eligible", "trials=10")
        self.assertIn(LOST, self.broken("nemesis/primary-eligible", "seed=1", f"expect.violates=[{LOST}, replicas-converge]",
                                        *primary(eligible="false")))

    def test_a_periodic_sync_survives_a_process_crash_and_not_a_power_loss(self):
        for strategy in (["sync={merkle: {}}", "client.write=quorum"], primary(acks="majority")):
            report = self.report(POWER, *strategy)
            self.assertEqual({each["invariant"] for each in report["violations"]}, {LOST})
            self.assertIn("store.fsync", " ".join(report["warnings"]))
            self.passing(POWER, *strategy, "timeline.outage.crash.of=process")
            self.passing(POWER, *strategy, "timeline.outage.at=21s")
            self.passing(POWER, *strategy, "store.fsync=always")

    def test_a_write_is_not_acknowledged_while_it_waits_in_memory_for_a_new_log(self):
        busy = """
cluster: { nodes: 3, clients: 2, partitions: 4 }
replicate: { primary: { acks: majority } }
store: { fsync: 1s, snapshot-log: 2KiB }
disk: { sync: 100ms }
timeline:
  - { label: work, at: 1s, workload: { keys: key-1..key-5000, for: 6s, clients: 2, think: 20ms..50ms }, background: true }
  - { label: kill, at: 5001ms, crash: { target: nodes, of: process }, for: 1s }
limits: { settle: 60s }
"""
        self.passing(busy, "trials=30")

    def test_a_lost_write_is_explained_by_the_truncation(self):
        command = ("explain", "cases/primary-unsent-writes", "--reseeds", 0, "-v")
        self.assertIn("went on as primary without it", rejoin(*command).stdout)
        self.assertIn("to follow", rejoin(*command, "--set", "timeline.later.after=15s").stdout)


class LagLimit(Case):
    CASE = "cases/primary-lag-limit"

    def outcome(self, *settings):
        metrics = self.measured(self.CASE, *settings)
        return metrics["failovers"], metrics["lost_writes"]

    def test_a_standby_is_promoted_only_within_the_limit(self):
        # It lacks 20 records: 215 bytes of values, and 6 of key and 24 of overhead for each.
        for failover in ("longest-log", "in-sync"):
            for limit, expected in (("0B", (1, 20)), ("815B", (1, 20)), ("814B", (0, 0))):
                with self.subTest(failover=failover, limit=limit):
                    self.assertEqual(self.outcome(*primary(lag_bytes=limit, failover=failover)), expected)

    def test_a_standby_within_the_limit_may_have_been_down_for_long(self):
        late = (ROOT / f"scenarios/{self.CASE}.yaml").read_text().replace("format: 1\n", "").replace(
            "partition: [[node-1], [node-2]]", "crash: follower(key-1)")
        for limit, failovers in (("1MiB", 1), ("500B", 0)):
            self.assertEqual(self.measured(late, *primary(lag_bytes=limit, lag="2s"))["failovers"], failovers)

    def test_an_unclean_election_ignores_the_limit(self):
        self.assertEqual(self.outcome(*primary(unclean="true")), (1, 20))

    def test_a_standby_that_has_caught_up_may_be_promoted_again(self):
        self.assertEqual(self.outcome("timeline.lag.for=4s"), (1, 0))

    def test_a_standby_beyond_the_retained_log_is_too_far_behind(self):
        self.assertEqual(self.outcome("sync={delta-log: {backlog: 200B}}"), (0, 0))

    def test_the_cause_of_the_outage_is_the_in_sync_set(self):
        report = rejoin("run", f"scenarios/{self.CASE}.yaml", "--no-expect").stdout
        self.assertRegex(" ".join(report.split()), r"needed node-\d, as no other replica was known to be in sync")


class Buffer(Case):
    CASE = "overload/primary-resync-loop"
    # As much data as in the file, in fewer writes.
    FILL = tuple(f"timeline.fill.workload.{each}" for each in ("keys=key-1..key-50", "operations=100", "value-size=24kB"))

    def copies(self, *settings):
        return self.measured(self.CASE, *self.FILL, *settings)["full_copies"]

    def test_a_copy_starts_over_only_if_the_writes_during_it_overflow_the_buffer(self):
        self.assertGreaterEqual(self.copies(), 5)
        self.assertGreaterEqual(self.copies("sync.delta-log.backlog=30KiB"), 5)
        self.assertEqual(self.copies(*primary(buffer="100KiB")), 1)

    def test_without_a_buffer_they_must_fit_in_the_backlog(self):
        self.assertGreaterEqual(self.copies(*primary(buffer="0B")), 5)

    def test_nothing_is_kept_for_a_follower_that_is_down(self):
        self.assertEqual(self.copies(*primary(buffer="1GiB"), "timeline.away.for=15s"), 1)

    def test_a_silent_follower_does_not_overflow_a_large_buffer(self):
        cut = (ROOT / f"scenarios/{self.CASE}.yaml").read_text().replace("format: 1\n", "").replace(
            "check:", "  - { after: 12s, isolate: node-2, for: 10s }\ncheck:")
        limit = "expect.metrics.full-copies={at-least: 0, at-most: 0}"
        (cause,) = self.report(cut, *self.FILL, limit, *primary(buffer="1GiB"))["causes"].values()
        self.assertIn("its backlog no longer held", cause)

    def test_a_copy_that_late_entries_interrupt_is_counted_once(self):
        slow = (ROOT / f"scenarios/{self.CASE}.yaml").read_text().replace("format: 1\n", "").replace(
            "crash: follower(key-1)", "bandwidth: { from: primary(key-1), to: follower(key-1), rate: 4kB }")
        begun = rejoin(*self.run_words(slow, []), "--trace", "FullCopyBegun").stdout.count("FullCopyBegun")
        self.assertEqual(begun, self.measured(slow)["full_copies"])
        self.assertGreater(begun, 1)

    def test_the_loop_is_shown_and_explained(self):
        limit = "expect.metrics.full-copies={at-least: 0, at-most: 1}"
        for buffer, reason in (("20KiB", "had overflowed the buffer"), ("0B", "its backlog no longer held")):
            report = self.report(self.CASE, *self.FILL, limit, *primary(buffer=buffer))
            self.assertIn("needs another full copy", str(report["incidents"]))
            (cause,) = report["causes"].values()
            self.assertRegex(cause, rf"needed \d+ full copies of partition-0.*{reason}")


class Input(Case):
    def test_contradictions_are_rejected_with_the_reason(self):
        for message, settings in (
            ("no concurrent values for `conflict: siblings`", ["versions=dvv", "conflict=siblings"]),
            ("no siblings for `versions: dvv` to track", ["versions=dvv"]),
            ("min-in-sync is 4, but a partition has only 3 copies", primary(min_in_sync=4)),
            ("min-in-sync must be at least 1", primary(min_in_sync=0)),
            ("`read-repair` would change them", ["versions=timestamp", "sync=read-repair"]),
            ("only backlog applies", ["sync={delta-log: {period: 7s}}"]),
            ("needs `cluster.rebalance: staged`", ["cluster.rebalance=immediate"]),
            ("only the longest log", primary(acks="majority", failover="in-sync")),
            ("do not apply to `acks: majority`", primary(acks="majority", unclean="true")),
            ("lag-bytes does not apply", primary(acks="majority", lag_bytes="1MiB")),
            ("unclean needs a failover", primary(failover="none", unclean="true")),
            ("eligible needs `acks: in-sync`", primary(acks="primary", eligible="false")),
            ("the preset `cockroach` needs `replicate: raft`", ["sync=cockroach"]),
            ("both choose `replicate`", ["sync=kafka+redis"]),
            ("`read-repair` would change them", ["replicate=raft", "sync=read-repair"]),
            ("or always", ["store.fsync=sometimes"]),
            ("primary, quorum, raft", ["replicate=leader"]),
        ):
            self.rejected(message, RETURN, *settings)

    def test_levels_are_said_to_have_no_effect(self):
        self.assertIn("consistency levels have no effect", " ".join(self.report(RETURN, "client.read=all")["warnings"]))

    def test_reports_name_the_strategy_and_what_overrides_a_preset(self):
        self.assertEqual(self.report(RETURN)["cluster"]["replicate"], "primary")
        file = "replicate: { primary: { acks: primary } }\ntimeline: [write: key-1]"
        done = rejoin(*self.run_words(file, ["sync=kafka"]), "-v")
        self.assertIn("replicate primary", done.stdout)
        self.assertIn("`replicate.primary.acks` of the scenario overrides the preset `kafka`", done.stderr)
        self.assertEqual(rejoin("explain", "delta-log").returncode, 0)

    def test_a_saved_schedule_keeps_the_strategy(self):
        settings = ["store.fsync=3s", *primary(acks="majority")]
        saved = rejoin(*self.run_words(RETURN, settings), "--out", "schedule=-").stdout
        self.assertEqual(self.report(saved.replace("format: 1\n", ""))["digest"], self.report(RETURN, *settings)["digest"])

    def test_both_families_are_in_one_comparison(self):
        names = ("merkle", "kafka", "cockroach")
        done = rejoin("compare", "compare/rejoin", "--sync", ",".join(names), "--seeds", 1, "--no-hazards", "--out", "html=-")
        self.assertEqual(done.returncode, 0, done.stderr)
        for name in names:
            self.assertIn(name, done.stdout)


class EmptyAnswers(Case):
    def test_one_that_overtakes_an_entry_starts_no_repair(self):
        busy = """
cluster: { nodes: 3, clients: 4, partitions: 4 }
network: { latency: { exponential: 5ms } }
replicate: primary
timeline: [{ at: 5s, workload: { keys: key-1..key-100, for: 2m, rate: 50/s, clients: 4, mix: { write: 100% } } }]
"""
        self.assertEqual(self.passing(busy)["metrics"]["converged_after_ns"], 0)


if __name__ == "__main__":
    unittest.main()
