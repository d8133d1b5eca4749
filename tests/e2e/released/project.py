"""Projects with the results that 805d6d83 and 53df5fa2 stored in them. released.py runs these tests.

RELEASE/stored is the directory `results`, with each history.sqlite dumped as SQL. In 805d6d83,
old-names.yaml and new-names.yaml are one scenario in the two spellings of the aliased fields. replays.json has
the violations of each saved failure, and its digest under simulation versions 19 and 20 unless that
depends on the machine or on Maelstrom's envelope.
"""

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
from unittest import mock
from urllib.parse import parse_qs, urlsplit

from served import REJOIN

RELEASE = Path(__file__).resolve().parent / "805d6d83"
MAELSTROM = "--maelstrom", "python3 -S maelstrom.py", "-w", "echo", "--node-count", 1, "--time-limit", 1
REAL_PROGRAMS = "driver", "echo", "program"


class Stored(unittest.TestCase):
    release = RELEASE

    def setUp(self):
        self.project = Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(self.release / "project", self.project, dirs_exist_ok=True)
        shutil.copy(os.environ["REJOIN_TEST_RELEASED"], self.project / "libstore.so")
        self.results = shutil.copytree(self.release / "stored", self.project / "results")
        for dump in self.results.rglob("history.sql"):
            with closing(sqlite3.connect(dump.with_suffix(".sqlite"))) as database:
                database.executescript(dump.read_text())
        self.runs_programs = "\nprogram" in self.rejoin(0, "list", "systems").stdout

    def tearDown(self):
        for file in self.release.glob("stored/**/*.*"):
            if file.is_file():
                copy = self.results / file.relative_to(self.release / "stored")
                self.assertEqual(copy.read_bytes(), file.read_bytes(), f"{file} was rewritten")

    def rejoin(self, status, *words):
        done = subprocess.run([REJOIN, *map(str, words)], cwd=self.project, capture_output=True, text=True)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done

    def report(self, status, *words):
        return json.loads(self.rejoin(status, *words, "--out", "json=-").stdout)

    def assert_replays(self, expected, *words):
        report = self.report(1, "run", *words)
        self.assertEqual(sorted({f"{each['invariant']}: {each['code']}" for each in report["violations"]}),
                         expected["violations"])
        if "digest" in expected and report["simulation_version"] in (19, 20, 21, 22):
            self.assertEqual(report["runs"][0]["digest"], expected["digest"])


class Project(Stored):
    def test_the_failures_of_each_kind_of_system_still_fail(self):
        replays = json.loads((RELEASE / "replays.json").read_text())
        self.assertEqual(len(replays), len(list(self.results.rglob("*.yaml"))))
        for file, expected in replays.items():
            if self.runs_programs or not file.startswith(REAL_PROGRAMS):
                with self.subTest(file):
                    self.assert_replays(expected, f"results/fuzz/{file}")

    def test_a_search_replays_the_failures_in_its_directory(self):
        searches = [[f"{name}.yaml"] for name in ("handler", "library", "sync")]
        if self.runs_programs:
            searches += [["driver.yaml"], ["program.yaml"], MAELSTROM]
        for words in searches:
            with self.subTest(words[0]):
                report = self.report(1, "fuzz", *words, "--runs", 1, "-j1", "--no-shrink")
                self.assertEqual([each["outcome"] for each in report["replayed"]], ["still fails"])

    def test_a_campaign_continues_its_history(self):
        for name, failures, campaigns in ("old-names", 3, 2), ("new-names", 2, 1):
            with self.subTest(name):
                (folder,) = self.results.glob(f"fuzz/{name}*")
                slugs = sorted(each.parent.name for each in folder.glob("*/schedule.yaml"))
                report = self.report(1, "fuzz", f"{name}.yaml", "--runs", 1, "-j1", "--no-shrink")
                self.assertEqual([each["outcome"] for each in report["replayed"]], ["still fails"] * failures)
                self.assertEqual(report["not_replayed"], [])
                (history,) = self.report(0, "campaign", "report", folder)["folders"]
                self.assertEqual(len(history["campaigns"]), campaigns + 1)
                self.assertEqual({each["signature"]: (each["story"], len(each["seen"])) for each in history["failures"]},
                                 dict.fromkeys(slugs, ("found in campaign 1", campaigns + 1)))

    def test_text_and_new_files_have_the_current_names_and_json_has_the_documented_ones(self):
        text = self.rejoin(1, "run", "old-names.yaml", "-v", "--out", "markdown=run.md", "--out", "json=run.json").stdout
        text += (self.project / "run.md").read_text()
        self.assertIn("violated checked-by, no-stale-read", text)
        self.assertNotRegex(text, "judged-by|broke |last phase")
        report = json.loads((self.project / "run.json").read_text())
        self.assertNotIn("checked-by", json.dumps(report))
        self.assertEqual(report["runs"][0]["says"], "broke judged-by, no-stale-read")
        self.assertIn("judged-by", report["judged"])
        self.rejoin(1, "fuzz", "old-names.yaml", "--runs", 1, "-j1", "--no-shrink", "--save-dir", "new")
        saved = (self.project / "new/judged-by-b5018b87/schedule.yaml").read_text()
        self.assertIn("broke: checked-by", saved)
        self.assertEqual(saved.count("judged-by"), 1)  # in the signature

    def test_a_baseline_belongs_to_its_settings_in_either_spelling(self):
        old = "--set limits.promises=false --set network.weather.rough=1% --set network.weather.slot=1s"
        new = "--set limits.guarantees=false --set network.bursts.rough=1% --set network.bursts.slot=1s"
        for words, writes in (("old-names.yaml --sync none --baseline released", 1),
                              ("new-names.yaml --sync none --baseline released", 1),
                              ("incidents.yaml --sync rejoin-sync --baseline released", 5),
                              (f"incidents.yaml --sync rejoin-sync --baseline flags {old}", 5),
                              (f"incidents.yaml --sync rejoin-sync --baseline flags {new}", 5)):
            with self.subTest(words):
                compare = "compare", *words.split(), "--seeds", 1, "-j1", "--no-hazards"
                done = self.rejoin(0, *compare, "--out", "json=-")
                self.assertNotIn("cannot verify", done.stderr)
                figures = json.loads(done.stdout)["baseline"]["figures"]
                self.assertEqual({each["before"] for each in figures if each["metric"] == "acknowledged_writes"},
                                 {writes})
                self.assertIn("different settings", self.rejoin(2, *compare, "--set", "read-fence=redirect").stderr)

    def test_the_scenario_and_the_changes_of_a_playground_link_still_fail(self):
        link = parse_qs(urlsplit((RELEASE / "link.txt").read_text().strip()).fragment)
        (self.project / "link.yaml").write_text(link["text"][0])
        expected = {"violations": ["no-stale-read: direct-not-found"], "digest": "fe1aefb1fa9db90abf844f9a33a32fdb"}
        self.assert_replays(expected, "link.yaml", *(f"--set={each}" for each in link["set"]))


class Deployments(Stored):
    """scenario.yaml and pair.yaml are what `init` wrote for the Procfiles. The first failed its checkup."""

    release = RELEASE.with_name("53df5fa2")

    def setUp(self):
        super().setUp()
        self.enterContext(mock.patch.dict(os.environ, XDG_CACHE_HOME=str(self.project / "cache")))

    def test_the_failures_of_a_checkup_a_procfile_and_an_image_still_fail_in_the_same_way(self):
        files = sorted(self.results.glob("fuzz/*/*/*.yaml"))
        self.assertEqual(len(files), 8)
        for file in files if self.runs_programs else []:
            with self.subTest(file.relative_to(self.results)):
                found = re.search(r'broke: (\S+)\n  code: "(\S+)"', file.read_text()).groups()
                violations = self.report(1, "run", file)["violations"]
                self.assertIn(found, [(each["invariant"], each["code"]) for each in violations])

    def test_a_campaign_continues_its_history(self):
        for name, failures in ("image", 1), ("pair", 2), ("scenario", 1):
            (history,) = self.report(0, "campaign", "report", f"results/fuzz/{name}")["folders"]
            self.assertEqual((len(history["campaigns"]), len(history["failures"])), (1, failures))
        if self.runs_programs:
            report = self.report(1, "fuzz", "image.yaml", "--runs", 1, "-j1", "--no-shrink")
            self.assertEqual([each["outcome"] for each in report["replayed"]], ["still fails"])
            (history,) = self.report(0, "campaign", "report", "results/fuzz/image")["folders"]
            self.assertEqual([(each["story"], len(each["seen"])) for each in history["failures"]], [("found in campaign 1", 2)])

    def test_the_baseline_is_compared(self):
        report = self.report(0, *"compare outage.yaml --sync merkle --seeds 2 -j1 --baseline released".split())
        before = {each["metric"]: each["before"] for each in report["baseline"]["figures"]}
        self.assertEqual(before["acknowledged_writes"], 10)
