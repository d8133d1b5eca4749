"""outages.py REJOIN [CLASS]: majority-serves takes the view of an external system's clients."""

import shutil
import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "cluster"))
from support import ROOT, Case

NAME = "majority-serves"
# One try at node-3 takes longer than the bound.
SCENARIO = """
cluster: { nodes: 3, clients: 2, system: { SYSTEM } }
client: { try-timeout: 4s, timeout: 20s, avoid-silent: 0s }
timeline:
  - { label: fault, at: 3s, isolate: node-3 }
  - label: load
    workload: { keys: key-1..key-2, for: 50s, clients: 2, think: 500ms, mix: { write: 100% } }
check: [majority-serves: { within: 2s }]
"""


class External(Case):
    def file(self, text):
        path = super().file(text)
        shutil.copy(ROOT / "tests/e2e" / self.source, path.parent)
        return path

    def scenario(self, mistake):
        return SCENARIO.replace("SYSTEM", self.system.replace("MISTAKE", mistake))

    def outage(self, mistake, *settings):
        (violation,) = self.report(self.scenario(mistake), *settings)["violations"]
        self.assertEqual(violation["invariant"], NAME)
        return violation["says"]


class Handler(External):
    source = "init/quorum_store.py"
    system = "handler: python3 -S quorum_store.py, settings: { mistake: MISTAKE }"

    def test_waiting_at_a_node_outside_the_majority_does_not_count(self):
        for fault in "isolate: node-3", "pause: node-3", "partition: [[node-3], [node-1, node-2]]":
            self.passing(self.scenario("none").replace("isolate: node-3", fault))

    def test_waiting_counts_although_no_operation_begins_after_the_bound(self):
        self.assertIn("waited", self.outage("waits-for-all", "timeline.load.workload.for=1s"))

    def test_an_outage_is_found_although_no_key_is_used_twice(self):
        keys = "timeline.load.workload.keys=key-1..key-100000"
        self.outage("waits-for-all", keys, "client.try-timeout=100ms", "client.tries=1")

    def test_only_a_fault_that_could_delay_the_recovery_restarts_the_bound(self):
        text = self.scenario("waits-for-all").replace("within: 2s", "within: 9s").replace("4s, timeout", "1s, timeout")
        text = text.replace("isolate: node-3", "isolate: node-3, for: 14s").replace("for: 50s", "for: 16s")
        for fault, outages in (("clock-offset: {target: node-1, by: 2ms}", 1), ("pause: node-3", 1),
                               ("clock-offset: {target: node-1, by: 2s}", 0), ("pause: node-1", 0)):
            report = self.report(text, "timeline.load.background=true",
                                 f"timeline.upset={{at: 10s, {fault}, for: 500ms, may-miss: true}}")
            self.assertEqual(len(report["violations"]), outages, fault)

    def test_the_default_bound_is_stated(self):
        report = self.passing(self.scenario("none"), f"check=[{NAME}]")
        self.assertEqual(report["scope"]["bounds_ns"], {NAME: 30 * 10**9})
        self.assertIn("30s, the default bound", self.outage("waits-for-all", f"check=[{NAME}]"))


class Program(External):
    source = "servers/outages/server.py"
    system = ('program: python3 -S server.py MISTAKE, read: "GET :8080/{key}", '
              'write: "PUT :8080/{key} {value}"')

    def test_waiting_at_a_node_outside_the_majority_does_not_count(self):
        self.assertGreater(self.passing(self.scenario("none"))["metrics"]["failed_operations"], 0)

    def test_a_slow_success_is_an_outage_of_its_key(self):
        self.assertIn("no write of key-1 succeeded", self.outage("stalls"))
        self.passing(self.scenario("stalls").replace("within: 2s", "within: 3500ms"))

    def test_immediate_rejections_are_an_outage_of_their_key(self):
        self.assertRegex(self.outage("rejects"), "write of key-1 at .* failed")


unittest.main()
