"""lasting_harm.py REJOIN: returns-to-normal measures an unmodified program from outside."""

import shutil
import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "cluster"))
from support import Case

SCENARIO = """
cluster:
  nodes: 3
  system:
    program: python3 -S server.py MISTAKE {data}
    read: "GET :8080/{key}"
    write: "PUT :8080/{key} {value}"
client: { tries: 1 }
timeline:
  - { at: 1s, isolate: node-3, for: 5s }
  - { at: 2s, write: { keys: key-1, via: node-1 } }
  - { at: 10s, wait: true }
check: [returns-to-normal]
"""


class Program(Case):
    def file(self, text):
        path = super().file(text)
        shutil.copy(Path(__file__).with_suffix("") / "server.py", path.parent)
        return path

    def test_each_kind_of_harm_is_found(self):
        for mistake, code in [
            ("slows", "slow-writes"),
            ("rejects", "operations-fail"),
            ("resends", "more-traffic"),
            ("rereads", "more-disk-reads"),
            ("rewrites", "more-disk-writes"),
        ]:
            report = self.report(SCENARIO.replace("MISTAKE", mistake))
            self.assertEqual([each["code"] for each in report["violations"]], [code], mistake)

    def test_harm_that_ends_is_accepted(self):
        self.passing(SCENARIO.replace("MISTAKE", "none"))
        brief = SCENARIO.replace("MISTAKE", "slows-briefly")
        self.passing(brief)
        self.assertEqual(self.broken(brief, "check.returns-to-normal.within=1s"), {"returns-to-normal"})

    def test_compactions_that_happen_to_fall_into_the_probes_are_accepted(self):
        for behaviour in ["compacts", "compacts-in-turn"]:
            with self.subTest(behaviour):
                report = self.passing(SCENARIO.replace("MISTAKE", behaviour))
                self.assertNotIn("costly-without-faults", report["scope"]["excused"])

    def test_a_cost_that_also_grows_without_faults_is_excused(self):
        report = self.passing(SCENARIO.replace("MISTAKE", "scans-when-old"))
        self.assertIn("costly-without-faults", report["scope"]["excused"])


unittest.main()
