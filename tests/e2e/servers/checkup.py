"""checkup.py REJOIN [CLASS]: the checkup of the test that `init` writes passes the example stores, and finds bugs."""

import json
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "cluster"))
sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "bench"))
from services import prepare
from support import REJOIN, ROOT

# Each of these bugs loses a write only in an incident that takes the other copies away.
INCIDENT_OF_BUG = {"keep-torn-tail": "torn-append", "compaction-race": "lone-restart"}


class Logkv(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        cls.folder = Path(folder.name)
        # With other options than those of mistakes.sh, Go would compile its standard library again.
        subprocess.run(["go", "build", "-buildvcs=false", "-o", cls.folder / "logkv"],
                       cwd=ROOT / "scenarios/real/logkv", env=os.environ | {"CGO_ENABLED": "0"}, check=True)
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


class Sharded(unittest.TestCase):
    """The start of the searches of bench/services.py."""

    def check(self, store, seeds):
        os.environ["PATH"] = f"{Path(REJOIN).resolve().parent}:{os.environ['PATH']}"
        with tempfile.TemporaryDirectory() as scratch:
            folder = Path(scratch, store)
            prepare(store, folder)
            done = subprocess.run([REJOIN, "fuzz", "scenario.yaml", f"--runs={seeds}", "-j", "1", "--no-shrink"],
                                  capture_output=True, text=True, cwd=folder, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertIn("Checkup of", done.stdout + done.stderr)

    def test_shardkv_passes(self):
        self.check("shardkv", seeds=4)

    def test_slotdb_passes(self):
        self.check("slotdb", seeds=4)


unittest.main()
