"""Manual failovers with the step `promote`, and how reports show who leads a partition."""

import random
import unittest

from support import Case, rejoin

LOST = "acknowledged-writes-survive"
BEHIND = """
cluster: { nodes: 3, partitions: 1 }
membership: { interval: 1s, timeout: 500ms, remove-after: never }
replicate: { primary: { failover: none, lag: 2s } }
limits: { audit: true }
timeline:
  - { label: load, at: 1s, write: key-1..key-10 }
  - { label: behind, at: 5s, cut: { from: primary(key-1), to: node-2 }, for: 20s }
  - { label: missed, at: 10s, write: key-11..key-15 }
  - { label: manual, at: 20s, promote: node-2 }
  - { label: read, at: 50s, read: key-1..key-15 }
check: [acknowledged-writes-survive]
"""


class Promotion(Case):
    def test_a_follower_that_is_behind_loses_exactly_the_writes_that_it_lacks(self):
        for setting in ("acks=primary", "acks=in-sync", "min-in-sync=2"):
            report = self.report(BEHIND, f"replicate.primary.{setting}")
            lost = {each["key"] for each in report["violations"] if each["invariant"] == LOST}
            self.assertEqual(lost, {f"key-{n}" for n in range(11, 16)}, setting)
            self.assertIn("`promote` can appoint", " ".join(report["warnings"]))

    def test_a_follower_that_is_in_sync_loses_nothing(self):
        self.assertEqual(self.passing(BEHIND, "timeline.manual.promote=node-1")["metrics"]["failovers"], 1)

    def test_the_loss_is_not_blamed_on_the_protocol(self):
        self.passing(BEHIND, "check=[raft-election-safety]")

    def test_a_promotion_without_effect_does_not_pass(self):
        cut_off = BEHIND.replace("cut: { from: primary(key-1), to: node-2 }, for: 20s", "isolate: node-2, for: 1m")
        for report in (self.report(cut_off), self.report(BEHIND, "timeline.manual.promote=primary(key-1)")):
            self.assertEqual((report["violations"], report["metrics"]["failovers"]), ([], 0))
            self.assertNotEqual(report["verdict"], "pass")

    def test_a_step_gets_no_credit_for_a_later_promotion(self):
        scenario = """
cluster: { nodes: 3, partitions: 1 }
replicate: primary
timeline: [write: key-1, { at: 5s, promote: node-3 }, { at: 10s, promote: node-2 }, { at: 15s, promote: node-3 }]
"""
        self.assertEqual(self.report(scenario)["verdict"], "vacuous")
        self.passing(scenario, "timeline.step-2.promote=node-1")

    def test_the_failover_is_not_blamed_on_another_fault(self):
        settings = ("timeline.manual.promote=node-1", "expect.metrics.failovers={at-most: 0}")
        text = " ".join(rejoin(*self.run_words(BEHIND, settings)).stdout.split())
        self.assertIn("An operator had promoted node-1 (step manual). Reruns confirm the cause: step manual.", text)

    def test_strategies_that_appoint_nobody_are_rejected(self):
        for replicate in ("quorum", "raft", "{ primary: { acks: majority } }"):
            self.rejected("a `promote` step needs", f"replicate: {replicate}\ntimeline: [promote: node-2]")

    def test_switchovers_under_load_keep_every_write_and_pass_the_audits(self):
        for seed in range(1, 9):
            draw = random.Random(seed)
            steps = "".join(
                f"  - {{ at: {3000 * n + draw.randrange(500)}ms, promote: follower(key-1) }}\n" for n in (1, 2, 3)
            )
            self.passing(f"""
seed: {seed}
cluster: {{ nodes: {draw.choice((3, 5))}, partitions: {draw.choice((1, 4))}, clients: 3 }}
replicate: {{ primary: {{ min-in-sync: {draw.choice((1, 2, 3))} }} }}
limits: {{ audit: true }}
check: [acknowledged-writes-survive, in-sync-replicas-complete]
timeline:
  - {{ at: 1s, workload: {{ keys: key-1..key-20, for: 10s, rate: 50/s, clients: 3 }}, background: true }}
{steps}""")


class Reports(Case):
    def test_a_node_that_no_longer_leads_is_not_marked(self):
        for replicate, fault in (("raft", "isolate: nodes, for: 20s"), ("primary", "restart: nodes")):
            scenario = f"""
cluster: {{ nodes: 3, partitions: 1 }}
replicate: {replicate}
timeline:
  - {{ label: led, at: 1s, write: key-1 }}
  - {{ at: 5s, partition: [[node-1], [node-2], [node-3]], for: 30s }}
  - {{ at: 6s, {fault} }}
  - {{ label: alone, at: 20s, read: {{ key: key-1, via: node-1, direct: true }} }}
"""
            rows = {row["label"]: row["nodes"] for row in self.report(scenario)["transitions"]}
            marked = [sum(node.get("primary", False) for node in rows[label].values()) for label in ("led", "alone")]
            self.assertEqual(marked, [1, 0], replicate)

    def test_preloaded_keys_are_lost_to_a_primary_that_returns_empty(self):
        scenario = """
cluster: { nodes: 3, partitions: 1 }
replicate: { primary: { resume: true } }
preload: { keys: key-1..key-10 }
timeline:
  - { at: 5s, restart: { target: primary(key-1), wipe: data } }
  - { at: 20s, read: key-1 }
check: [acknowledged-writes-survive]
"""
        text = " ".join(rejoin("run", self.file(scenario)).stdout.split())
        self.assertIn("the data of node-3 was wiped at 5.000s (step step-1), and it became primary at 5.0", text)

    def test_a_wipe_that_a_promotion_made_good_is_not_the_cause(self):
        scenario = """
cluster: { nodes: 3, partitions: 1 }
membership: { remove-after: never }
replicate: { primary: { resume: true } }
preload: { keys: key-1..key-10 }
timeline:
  - { at: 4900ms, cut: { from: node-3, to: node-2 }, for: 9s }
  - { at: 5s, restart: { target: node-3, wipe: data } }
  - { at: 6s, crash: node-3 }
  - { at: 7s, promote: NODE }
  - { at: 30s, restart: { target: NODE, wipe: data } }
  - { at: 50s, read: key-1 }
check: [acknowledged-writes-survive]
"""
        # Only node-2 has kept the keys, because node-1 has followed the empty primary.
        for node, cause in (("node-2", "node-2 was wiped at 30.000s"), ("node-1", "node-3 was wiped at 5.000s")):
            text = rejoin("run", self.file(scenario.replace("NODE", node))).stdout
            self.assertIn(cause, " ".join(text.split()))


if __name__ == "__main__":
    unittest.main()
