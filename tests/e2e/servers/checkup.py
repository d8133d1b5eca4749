"""checkup.py REJOIN: the checkup of the test that `init` writes passes logkv, and finds its bugs."""

import json
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "cluster"))
from support import REJOIN, ROOT

# Each of these bugs loses a write only in an incident that takes the other copies away.
INCIDENT_OF_BUG = {"keep-torn-tail": "torn-append", "compaction-race": "lone-restart"}


class Logkv(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        cls.folder = Path(folder.name)
        subprocess.run(["go", "build", "-trimpath", "-buildvcs=false", "-o", cls.folder / "logkv"],
                       cwd=ROOT / "scenarios/real/logkv", check=True)
        subprocess.run([REJOIN, "init", "--consistency", "eventual", "--program",
                        "./logkv -dir {data} -name {node} -peers {others:7070}"], cwd=cls.folder, check=True,
                       stdout=subprocess.DEVNULL)

    def report(self, status, *words):
        done = subprocess.run([REJOIN, *words, "--out", "json=-"], capture_output=True, text=True, cwd=self.folder,
                              check=False)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return json.loads(done.stdout)

    def test_the_correct_store_passes_every_incident(self):
        checkup = self.report(0, "fuzz", "scenario.yaml", "--runs", "1", "-j", "1", "--no-shrink")["checkup"]
        outcomes = {each["name"]: each["outcome"] for each in checkup if each["outcome"] != "left-out"}
        self.assertEqual(set(outcomes.values()), {"pass"}, outcomes)
        self.assertGreaterEqual(len(outcomes), 19)
        self.assertLessEqual(set(INCIDENT_OF_BUG.values()), set(outcomes))

    def test_each_bug_loses_a_write_in_its_incident(self):
        for bug, incident in INCIDENT_OF_BUG.items():
            with self.subTest(bug):
                flags = [f"--set=cluster.system.{nodes}=-bugs {bug}" for nodes in ("first", "others")]
                report = self.report(1, "run", "scenario.yaml", "--set", f"incident={incident}", *flags)
                self.assertIn("acknowledged-writes-survive", [each["invariant"] for each in report["violations"]])


unittest.main()
