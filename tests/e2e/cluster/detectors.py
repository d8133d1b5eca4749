"""Failure detectors, removal, and their checkers and metrics, in whole runs."""

import math
import unittest

from support import Case, rejoin

CRASH = """
cluster: { nodes: 5, partitions: 4 }
membership: { detector: swim }
raft: { heartbeat: 500ms, election: 1500ms..3s }
timeline:
  - { label: crash, at: 20s, crash: follower }
check: [dead-nodes-detected, health-views-agree, no-false-eviction]
"""
DETECTORS = ("heartbeat", "phi-accrual", "swim", "swim-wan", "swim-local")
SECOND = 1e9
# Members, and the seconds until the first and the last of them declare a crashed one down.
MEMBERLIST = ((5, 5.53, 5.65), (16, 6.44, 6.68))


class Detection(Case):
    def test_every_detector_removes_a_dead_member_and_none_does_not(self):
        for detector in DETECTORS:
            metrics = self.passing(CRASH, f"membership.detector={detector}")["metrics"]
            self.assertEqual((metrics["members_removed"], metrics["false_positives"]), (1, 0))
        self.assertEqual(self.broken(CRASH, "membership.detector=none"), {"dead-nodes-detected"})

    def test_swim_is_within_15_percent_of_memberlist(self):
        # Medians of hashicorp/memberlist 0.5.3 under rejoin: see results/published.md.
        for nodes, first, last in MEMBERLIST:
            metrics = self.passing(
                CRASH, f"cluster.nodes={nodes}", "membership.remove-after=never", "trials=30"
            )["metrics"]
            self.assertAlmostEqual(metrics["detection_first_ns"]["p50"] / SECOND, first, delta=0.15 * first)
            self.assertAlmostEqual(metrics["detection_last_ns"]["p50"] / SECOND, last, delta=0.15 * last)

    def test_phi_passes_its_threshold_at_the_quantile_of_the_gaps(self):
        def detection(params):
            setting = f"membership.detector={{phi-accrual: {{heartbeats: direct, {params}}}}}"
            report = self.passing(CRASH, setting, "timeline.crash.at=300s", "trials=10")
            return report["metrics"]["detection_first_ns"]["mean"] / SECOND

        # The last heartbeat precedes the crash by up to an interval, and the verdict waits for a tick.
        self.assertAlmostEqual(detection("threshold: 8"), 8 * math.log(10), delta=1)
        self.assertAlmostEqual(detection("threshold: 4"), 4 * math.log(10), delta=1)
        self.assertAlmostEqual(detection("distribution: normal, min-deviation: 2s"), 1 + 5.612 * 2, delta=1)

    def test_a_detector_that_is_too_slow_fails_its_bound(self):
        self.assertEqual(self.broken(CRASH, "check.dead-nodes-detected.within=3s", "limits.settle=1s"),
                         {"dead-nodes-detected"})

    def test_the_bound_holds_even_if_the_run_goes_on_until_detection(self):
        late = ("membership.detector=phi-accrual", "limits.settle-quiet=2m", "limits.settle=3m")
        self.assertEqual(self.broken(CRASH, *late, "check.dead-nodes-detected.within=5s"), {"dead-nodes-detected"})
        self.passing(CRASH, *late, "check.dead-nodes-detected.within=30s")

    def test_views_that_have_just_started_do_not_count_as_agreement(self):
        restarted = CRASH.replace("crash: follower", "restart: nodes")
        unheard = ("network.latency-by-purpose.membership=1h", "membership.remove-after=never")
        self.assertIn("health-views-agree", self.broken(restarted, "membership.detector=phi-accrual", *unheard))
        self.assertEqual(self.report(CRASH, "membership.detector=none", "check=[health-views-agree]")["verdict"], "vacuous")

    def test_a_lost_health_check_is_no_disagreement(self):
        self.passing("compare/detectors", "membership.detector=heartbeat", "check=[health-views-agree]", "trials=4")

    def test_phi_does_not_learn_from_the_backlog_after_a_pause(self):
        paused = CRASH.replace("crash: follower }", "pause: node-3, for: 10m }\n  - { label: end, at: 20m, wait: true }")
        metrics = self.passing(paused, "membership.detector={phi-accrual: {heartbeats: direct}}",
                               "membership.remove-after=never", "check=[health-views-agree]")["metrics"]
        self.assertEqual(metrics["false_positives"], 1)

    def test_a_new_leader_does_not_detect_an_old_crash_again(self):
        changed = CRASH.replace("check:", "  - { label: pause, at: 2m, pause: leader, for: 10s }\ncheck:")
        metrics = self.passing(changed, "membership.detector=heartbeat", "membership.remove-after=never",
                               "limits.settle-quiet=30s")["metrics"]
        self.assertEqual(metrics["detection_last_ns"], metrics["detection_first_ns"])

    def test_indirect_pings_cover_a_broken_link(self):
        cut = """
cluster: { nodes: 5, partitions: 1 }
membership: { detector: swim, remove-after: never }
timeline: [{ label: cut, at: 1s, cut: { from: node-1, to: node-2 }, for: 1m }]
check: [health-views-agree]
"""
        self.assertEqual(self.passing(cut)["metrics"]["false_suspicions"], 0)
        metrics = self.passing(cut, "membership.detector.swim.indirect-checks=0")["metrics"]
        self.assertGreater(metrics["false_suspicions"], 0)
        self.assertEqual(metrics["false_positives"], 0)

    def test_lifeguard_keeps_a_slow_member_from_accusing_healthy_ones(self):
        slow = """
cluster: { nodes: 16, partitions: 1 }
membership: { detector: swim, remove-after: never }
raft: { heartbeat: 1m, election: 3m..6m }
timeline: [{ label: slow, at: 1s, slow-link: { to: node-1, one-way: true, extra: 8s }, for: 2m }]
check: [health-views-agree]
trials: 3
"""
        guarded = self.passing(slow)["metrics"]["false_positives"]["mean"]
        plain = self.passing(slow, "membership.detector.swim.lifeguard=false")["metrics"]["false_positives"]["mean"]
        self.assertGreater(plain, 3 * guarded)

    def test_views_merge_after_a_long_partition_only_if_members_reconnect(self):
        split = """
cluster: { nodes: 6, partitions: 1 }
membership: { detector: swim, remove-after: never }
raft: { heartbeat: 1m, election: 3m..6m }
timeline: [{ label: split, at: 1s, partition: [[node-1, node-2], [others]], for: 3m }]
check: [health-views-agree, departed-stay-departed]
"""
        self.passing(split)
        self.passing(split, "membership.detector=phi-accrual")
        self.assertEqual(self.broken(split, "membership.detector.swim.reconnect=0s"), {"health-views-agree"})


class Removal(Case):
    def test_a_member_is_removed_only_after_remove_after(self):
        waits = CRASH.replace("check:", """  - { label: down, when: { declared-down: any } }
  - { label: removed, when: { removed: any } }
measure: { wait: { from: down, to: removed, expect: { mean: 45s, within: 3s } } }
check:""")
        for detector in ("heartbeat", "swim"):
            self.passing(waits, f"membership.detector={detector}", "membership.remove-after=45s")

    def test_with_never_a_dead_member_keeps_its_partitions(self):
        for detector in DETECTORS:
            metrics = self.passing(CRASH, f"membership.detector={detector}", "membership.remove-after=never")["metrics"]
            self.assertEqual((metrics["members_removed"], metrics["partitions_moved"]), (0, 0))
            self.assertIsNotNone(metrics["detection_first_ns"])

    def test_a_member_that_returns_in_time_stays(self):
        for detector in ("heartbeat", "phi-accrual", "swim"):
            report = self.passing(CRASH, f"membership.detector={detector}", "membership.remove-after=1m",
                                  "timeline.crash.for=40s", "limits.settle-quiet=2m", "limits.settle=5m",
                                  "expect.vacuous=[dead-nodes-detected]")
            self.assertIsNotNone(report["metrics"]["detection_first_ns"])
            self.assertEqual(report["metrics"]["members_removed"], 0)

    def test_health_checks_evict_a_healthy_member_on_a_lossy_network_and_swim_does_not(self):
        lossy = ("network.loss=20%", "membership.interval=1s", "membership.timeout=300ms", "timeline.crash.at=5m")
        self.assertIn("no-false-eviction", self.broken(CRASH, "membership.detector=heartbeat", *lossy))
        self.passing(CRASH, *lossy)

    def test_a_fault_without_effect_excuses_no_eviction(self):
        lossy = """
cluster: { nodes: 5, partitions: 2 }
membership: { detector: heartbeat, interval: 1s, timeout: 300ms }
raft: { heartbeat: 500ms, election: 1500ms..3s }
network: { loss: 20% }
timeline:
  - { label: crash, at: 1s, crash: nodes, for: 2s }
  - { label: idle, at: 2s, FAULT, may-miss: true }
  - { label: end, at: 3m, wait: true }
check: [no-false-eviction]
"""
        for fault in ("partition: [[leader], [others]]", "pause: nodes", "duplicate: { share: 1% }"):
            self.assertEqual(self.broken(lossy.replace("FAULT", fault)), {"no-false-eviction"})

    def test_a_new_leader_does_not_act_on_verdicts_from_a_partition(self):
        split = CRASH.replace("crash: follower }", """partition: [[node-1, node-2], [node-3, node-4], [node-5]], for: 3m }
  - { label: end, at: 6m, wait: true }""")
        metrics = self.passing(split, "check=[health-views-agree]", "trials=10")["metrics"]
        self.assertEqual(metrics["members_removed"]["max"], 0)


class Input(Case):
    def test_bad_settings_are_rejected_with_the_reason(self):
        self.rejected("(membership.timeout: 2s) is above the probe interval (membership.interval: 1s)",
                      CRASH, "membership.timeout=2s")
        self.rejected("is above the probe interval", CRASH, "membership.interval=100ms")
        self.rejected("or never", CRASH, "membership.remove-after=forever")
        self.rejected("lifeguard", CRASH, "membership.detector.swim.lifegard=false")
        self.rejected("suspicion-mult must be from 1 to 100", CRASH, "membership.detector.swim.suspicion-mult=0")
        self.rejected("threshold must be from 1 to 16", CRASH, "membership.detector={phi-accrual: {threshold: 0}}")
        self.rejected("needs `distribution: normal`", CRASH, "membership.detector={phi-accrual: {min-deviation: 1s}}")
        self.rejected("need `lifeguard: true`", CRASH, "membership.detector={swim: {lifeguard: false, awareness-max: 2}}")
        self.rejected("a map of one name", CRASH, "membership.detector={swim: {}, lifeguard: false}")

    def test_the_last_detector_that_is_named_runs(self):
        settings = ["membership.detector.swim.lifeguard=false", "membership.detector.phi-accrual.threshold=4",
                    "membership.detector.swim.gossip-nodes=2"]
        self.assertEqual(self.report(CRASH, *settings)["digest"], self.report(CRASH, settings[-1])["digest"])

    def test_a_key_without_effect_is_noted(self):
        done = rejoin(*self.run_words(CRASH, ["membership.failures=5"]))
        self.assertIn("`membership.failures` has no effect with the detector `swim`", done.stderr)

    def test_a_saved_schedule_keeps_the_interval_that_is_another_detectors_default(self):
        settings = ("membership.interval=5s", "membership.remove-after=never", "membership.detector.swim.lifeguard=false")
        saved = rejoin(*self.run_words(CRASH, settings), "--out", "schedule=-").stdout
        self.assertEqual(self.report(saved.replace("format: 1\n", ""))["digest"], self.report(CRASH, *settings)["digest"])

    def test_compare_shows_detection_false_positives_and_traffic(self):
        text = rejoin("compare", "compare/detectors", "--vary", "membership.detector=heartbeat,swim", "--seeds", 2, "--no-hazards").stdout
        for word in ("detection", "positives", "membership", "heartbeat", "swim"):
            self.assertIn(word, text)


if __name__ == "__main__":
    unittest.main()
