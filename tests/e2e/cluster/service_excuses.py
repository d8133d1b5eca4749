"""Each excuse for an outage, in a correct run and beside a planted bug. Run it with rejoin-hunt."""

import json
import unittest

from support import Case, rejoin

NAME = "majority-serves"
BUG = "client-drops-reply"  # about key-5
WRITES = "workload: { keys: key-1, for: 70s, think: 1s, mix: { write: 100% } }"
READS = WRITES.replace("write", "read")
PINNED_WRITES = "write: { keys: [key-1, key-1, key-1, key-1, key-1, key-1], via: node-1 }"
BASE = """
cluster: { nodes: 3, partitions: 1 }
membership: { remove-after: never }
check: [majority-serves]
expect: { vacuous: [majority-serves] }
"""
QUORUM = ("versions=hlc", "client.write=quorum", "client.read=quorum")
ALL = ("versions=hlc", "client.write=all")
LED = ("cluster.prefer-primary=node-3",)
LATER = ["at: 200s, write: key-5"]


def scenario(steps):
    return BASE + "timeline:\n" + "".join(f"  - {{ {step} }}\n" for step in steps)


def lasting(fault):
    return f"at: 5s, {fault}, for: 100s"


class Excuses(Case):
    def check(self, code, steps, settings):
        """The steps cause an excused outage, and have a write of key-5 that the excuse misses."""
        report = self.report(scenario(steps), *settings)
        self.assertNotIn(NAME, [each["invariant"] for each in report["violations"]])
        self.assertIn(code, report["scope"]["excused"])
        done = rejoin("--bug", BUG, *self.run_words(scenario(steps), settings), "--format", "json")
        planted = json.loads(done.stdout)
        self.assertIn(code, planted["scope"]["excused"])
        self.assertIn("key-5", str([v for v in planted["violations"] if v["invariant"] == NAME]))

    def breaks_promise(self, steps, settings):
        return NAME in self.broken(scenario(steps), *settings, f"check=[{NAME}: {{ within: 20s }}]")


class OfFaults(Excuses):
    def check(self, code, steps, settings=QUORUM):
        super().check(code, steps, settings)
        self.assertFalse(self.breaks_promise(steps, settings))

    def test_no_majority(self):
        self.check("no-majority", [lasting("crash: [node-2, node-3]"), WRITES, *LATER])

    def test_gray_failure(self):
        self.check("gray-failure", [lasting("loss: { share: 95% }"), WRITES, *LATER])

    def test_partial_partition(self):
        steps = [lasting("partition: [[node-1], [node-3]]"), PINNED_WRITES, *LATER]
        self.check("partial-partition", steps, ALL)

    def test_client_cut_off(self):
        other = "at: 30s, write: key-5, client: client-2"
        steps = [lasting("isolate: client-1"), f"{WRITES}, background: true", other]
        self.check("client-cut-off", steps, (*QUORUM, "cluster.clients=2"))

    def test_a_rollback_or_a_twin_excuses_no_earlier_outage(self):
        for code, fault in ("rolled-back", "restore: node-3"), ("twin", "twin: node-3, for: 1s"):
            steps = ["at: 1s, backup: node-3", "at: 30s, write: key-5", fault,
                     "after: 2s, crash: node-2", WRITES]
            self.check(code, steps, ALL)


class OfStartUp(Excuses):
    def test_the_first_election_is_no_outage(self):
        settings = ("sync=cockroach", f"check=[{NAME}: {{ within: 500ms }}]")
        self.check("starting-up", ["write: key-1", "at: 20s, read: key-1", "write: key-5",
                                   "write: key-5"], settings)


class OfSettings(Excuses):
    def check(self, code, steps, settings):
        super().check(code, steps, settings)
        self.assertTrue(self.breaks_promise(steps, settings))

    def test_too_few_owners(self):
        steps = [lasting("crash: node-3"), WRITES]
        self.check("too-few-owners", ["write: key-5", *steps, "read: key-5"], ALL)
        self.check("too-few-owners", steps + LATER, ("replicate={ primary: { min-in-sync: 3 } }",))

    def test_no_candidate(self):
        settings = (*LED, "replicate={ primary: { failover: none } }")
        self.check("no-candidate", [lasting("crash: node-3"), WRITES, *LATER], settings)

    def test_no_detector(self):
        settings = (*LED, "replicate=primary", "membership.detector=none")
        self.check("no-detector", [lasting("crash: node-3"), WRITES, *LATER], settings)

    def test_a_detector_without_a_limit_adds_nothing_to_the_bound(self):
        detector = "membership.detector={ phi-accrual: { distribution: normal, acceptable-pause: 90s } }"
        settings = (*LED, "replicate=primary", detector)
        steps = [lasting("crash: node-3"), WRITES, *LATER]
        scope = self.passing(scenario(steps), *settings)["scope"]
        self.assertLess(scope["bounds_ns"][NAME], 60e9)
        self.assertIn("no-detector", scope["excused"])
        self.assertTrue(self.breaks_promise(steps, settings))

    def test_one_way_cut(self):
        steps = [lasting("isolate: { target: node-3, direction: in }"), WRITES, *LATER]
        self.check("one-way-cut", steps, (*LED, "replicate=raft", "raft.check-quorum=false"))

    def test_clock_skew(self):
        steps = ["at: 5s, clock-step: { target: nodes, by: +5s }", WRITES,
                 "clock-step: { target: nodes, by: -5s }", *LATER]
        self.check("clock-skew", steps, QUORUM)

    def test_read_fenced(self):
        steps = ["write: key-1", "at: 5s, crash: node-3", "restart: { target: node-2, wipe: data }",
                 READS, "write: key-5"]
        fence = ("sync={ rejoin-sync: { source: all } }", "read-fence=fence")
        self.check("read-fenced", steps, QUORUM + fence)

    def test_partition_moving(self):
        # node-1 is the only node that does not own the partition.
        steps = [lasting("crash: node-1"), f"{WRITES}, background: true", "leave: node-2", *LATER]
        self.check("partition-moving", steps, (
            *ALL, "cluster.nodes=4", "cluster.rebalance=staged", "membership.detector=none"))

    def test_follower_stopped(self):
        steps = ["at: 60s, write: key-5", "at: 80s, cut: { from: node-3, to: nodes }, for: 30s",
                 "write: { keys: key-1, via: node-3 }", f"at: 120s, {WRITES}"]
        primary = "replicate={ primary: { min-in-sync: 3, diverged: stop } }"
        self.check("follower-stopped", steps, (*LED, primary))

    def test_slow_read_repair(self):
        steps = ["at: 1s, crash: node-3, for: 5s", "write: key-1",
                 f"at: 10s, {PINNED_WRITES.replace('write', 'read')}", "write: key-5"]
        self.check("slow-read-repair", steps, (
            *QUORUM, "client.read=all", "sync=read-repair", "client.try-timeout=200ms",
            "network.latency-by-purpose.repair=40s"))

    def test_slow_retries(self):
        patient = ("client.try-timeout=40s", "client.timeout=3m")
        self.check("slow-retries", [lasting("pause: node-3"), WRITES, *LATER], QUORUM + patient)

    def test_loss_excuses_only_above_its_threshold(self):
        steps = ["at: 5s, crash: node-3", WRITES.replace("key-1", "key-5")]
        for loss, within, is_excused in ("3%", "0s", True), ("2%", "0s", False), ("3%", "20s", False):
            settings = (*QUORUM, f"network.loss={loss}", f"check=[{NAME}: {{ within: {within} }}]")
            self.passing(scenario(steps), *settings)
            words = self.run_words(scenario(steps), settings)
            report = json.loads(rejoin("--bug", BUG, *words, "--format", "json").stdout)
            self.assertEqual("lossy-network" in report["scope"]["excused"], is_excused)
            self.assertEqual(report["violations"] == [], is_excused)

    def test_a_late_failover_is_excused_once(self):
        settings = (*LED, "replicate={ primary: { failover: none } }", "check=[failover-is-timely]")
        report = self.passing(scenario([lasting("crash: node-3"), WRITES]), *settings, "expect={}")
        self.assertEqual(report["scope"]["excused"]["no-candidate"]["count"], 1)


unittest.main()
