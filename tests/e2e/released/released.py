"""The files in each directory were written by the release of that name, or are its inputs. Never regenerate them."""

import json
import os
import re
import shutil
import sqlite3
import subprocess
import tempfile
import unittest
from contextlib import closing
from pathlib import Path
from xml.etree import ElementTree

from project import Deployments, Project  # noqa: F401 (unittest.main() runs the imported tests)
from served import REJOIN, DataDirectories  # noqa: F401
from upgrades import DatabaseUpgrade  # noqa: F401

OLD = Path(__file__).resolve().parent / "71a3cc35"
VERSION_8 = OLD.with_name("99783700")
ACTION = OLD.parents[3] / ".github/actions/rejoin/fuzz.sh"
STORE_FAILURE = "results/fuzz/store/linearizable-f7de094b/shrunk.yaml"
# In the store of `init`, an isolated node takes over as primary and answers from its own copy.
MISSED_WRITE = """format: 1
cluster: { nodes: 3, system: { handler: python3 node.py } }
timeline:
  - { at: 1s, isolate: node-3 }
  - { write: { keys: key-1, via: node-1 } }
  - { after: 2s, read: { keys: key-1, via: node-3 } }
check: [no-stale-read]
"""


class Released(unittest.TestCase):
    def setUp(self):
        self.project = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def rejoin(self, *words, status=0, cwd="."):
        done = subprocess.run([REJOIN, *map(str, words)], cwd=self.project / cwd, capture_output=True, text=True)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout

    def place(self, name, path):
        (self.project / path).parent.mkdir(parents=True, exist_ok=True)
        return shutil.copy(OLD / name, self.project / path)

    def still_fails(self, file, cwd="."):
        found = re.search(r'broke: (\S+)\n  code: "(\S+)"', Path(file).read_text()).groups()
        report = json.loads(self.rejoin("run", file, "--format", "json", status=1, cwd=cwd))
        self.assertIn(found, [(each["invariant"], each["code"]) for each in report["violations"]])
        return [each["code"] for each in report["warning_details"]]

    def simulation_version(self):
        return json.loads(self.rejoin("run", "t0-t5", "--format", "json"))["simulation_version"]

    def test_a_failure_without_sync_still_fails(self):
        self.assertIn("other-simulation-version", self.still_fails(OLD / "none.yaml"))

    def test_a_failure_of_the_store_still_fails_anywhere_in_its_project(self):
        self.rejoin("init", ".")
        for path in STORE_FAILURE, "top.yaml", "sim/regressions/a.yaml", "a/b/c/d/e/f.yaml":
            self.still_fails(self.place("store.yaml", path), cwd="/")

    def test_a_failure_of_a_real_program_still_fails(self):
        if "\nprogram" not in self.rejoin("list", "systems"):
            self.skipTest("this build runs no real programs")
        self.place("counter.sh", "counter.sh")
        for path in "results/fuzz/counter/a/shrunk.yaml", "regressions/a.yaml":
            self.still_fails(self.place("program.yaml", path))

    def test_a_new_failure_finds_its_program_from_another_branch_of_the_repository(self):
        subprocess.run(["git", "init", "-q", self.project], check=True)
        self.rejoin("init", "server")
        (self.project / "server/store.yaml").write_text(MISSED_WRITE)
        self.rejoin("fuzz", "store.yaml", "--runs", 1, "--no-shrink", "--reseeds", 0, status=1, cwd="server")
        saved = next(self.project.glob("server/results/fuzz/store/*/schedule.yaml"))
        self.assertNotIn("other-simulation-version", self.still_fails(self.place(saved, "regressions/a.yaml")))

    def test_the_database_opens_and_an_old_failure_that_passes_is_not_called_fixed(self):
        self.rejoin("init", ".")
        saved = Path(self.place("store.yaml", STORE_FAILURE))
        with closing(sqlite3.connect(saved.parents[1] / "history.sqlite")) as database:
            database.executescript((OLD / "history.sql").read_text())
        search = "fuzz", "scenario.yaml", "--runs", 1, "--out", "json=-"
        self.assertEqual(json.loads(self.rejoin(*search, status=1))["replayed"][0]["outcome"], "still fails")
        saved.write_text(re.sub(r"(?m)^  - \{ label: nemesis.*\n", "", saved.read_text()))
        replayed = json.loads(self.rejoin(*search))["replayed"][0]
        self.assertIn("occurs in 0 of 30 reseeded runs", replayed["says"])
        with closing(sqlite3.connect(saved.parents[1] / "history.sqlite")) as database:
            self.assertEqual([row[-1] for row in database.execute("SELECT * FROM turns")], ["found"])

    def test_a_directory_that_was_named_after_the_scenario_stays_in_use(self):
        self.place("store.yaml", "results/fuzz/a b/mine/schedule.yaml")
        (self.project / "a b.yaml").write_text("format: 1\ntimeline: [write: key-1]\n")
        report = json.loads(self.rejoin("fuzz", "a b.yaml", "--runs", 1, "--out", "json=-", status=1))
        self.assertEqual(len(report["replayed"] + report["not_replayed"]), 1)

    def test_a_baseline_is_compared_with_a_warning(self):
        self.place("baseline.json", "results/baselines/preset/released.json")
        flags = "--sync kafka --set replicate.primary.copy-delay=1s --seeds 2 --baseline released".split()
        self.assertIn("simulation version 1", self.rejoin("compare", OLD / "preset.yaml", *flags))

    def test_the_action_reports_a_failing_regression(self):
        self.place("none.yaml", "regressions/old bug.yaml")
        settings = {"PROGRAM": REJOIN, "RUN": "regressions/* t0-t5", "SCENARIOS": "partition-rejoin", "SEEDS": "1..5"}
        env = {key: value for key, value in os.environ.items() if not key.startswith("GITHUB_")}
        env |= {f"REJOIN_{key}": value for key, value in settings.items()}
        self.assertEqual(subprocess.run([ACTION], cwd=self.project, env=env, capture_output=True).returncode, 1)
        junit = ElementTree.parse(self.project / "results/fuzz/junit.xml")
        self.assertEqual({each.get("file") for each in junit.findall(".//testcase[failure]")}, {"regressions/old bug.yaml"})
        sarif = json.loads((self.project / "results/fuzz/rejoin.sarif").read_text())
        self.assertIn("no-stale-read-after-repair", [each["ruleId"] for each in sarif["runs"][0]["results"]])

    def test_failures_of_version_8_still_fail_and_warn_only_under_another_version(self):
        files = sorted(VERSION_8.glob("failures/*.yaml"))
        self.assertEqual(len(files), 7)
        differs = self.simulation_version() != 8
        for file in files:
            with self.subTest(file.name):
                self.assertEqual("other-simulation-version" in self.still_fails(file), differs)

    def test_a_baseline_of_version_8_is_compared_and_warns_only_under_another_version(self):
        self.place(VERSION_8 / "baseline.json", "results/baselines/outage/released.json")
        flags = "--sync merkle --seeds 2 --baseline released --out json=-".split()
        report = json.loads(self.rejoin("compare", VERSION_8 / "outage.yaml", *flags))
        before = {each["metric"]: each["before"] for each in report["baseline"]["figures"]}
        self.assertEqual((before["acknowledged_writes"], before["bytes"]), (10, 12768))
        notes = " ".join(report["baseline"]["notes"])
        self.assertEqual("simulation version 8" in notes, report["simulation_version"] != 8, notes)


unittest.main()
