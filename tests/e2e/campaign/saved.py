"""Which saved failures a search replays, and save directories from before violations had codes."""

import contextlib
import json
import shutil
import sqlite3
import unittest

from history import BROKEN, NODE, SCENARIO, SOUND
from rig import HERE, Case

# Without a sync mechanism, node-3 returns with an empty store. `fetch` has no part in that.
RETURNS = """
format: 1
name: returns
cluster: { nodes: 3, replication: 3 }
sync: none
fetch: { attempts: 7 }
timeline:
  - { label: down, crash: node-3 }
  - { label: write, after: 10s, write: { keys: key-1 } }
  - { label: back, restart: node-3 }
  - { label: read, after: 10s, read: { keys: key-1, via: node-3, direct: true } }
check: [no-stale-read]
"""
# The same settings, with a timeline that does not show the failure.
QUIET = RETURNS.replace("  - { label: down, crash: node-3 }\n", "").replace(
    "restart: node-3", "read: { keys: key-1 }")


class Saved(Case):
    def fuzz(self, status, scenario, *flags, shrink=False, name="search.yaml"):
        """The JSON report. The text is in self.said."""
        (self.folder / name).write_text(scenario)
        self.said = self.rejoin(status, "fuzz", name, "--runs=1", "-j1", "--save-dir=found",
                                "--out=json", *flags, *([] if shrink else ["--no-shrink"]))
        return json.loads((self.found / "campaign.json").read_text())

    def assert_replayed(self, scenario, *flags, **options):
        report = self.fuzz(1, scenario, *flags, **options)
        self.assertEqual([each["outcome"] for each in report["replayed"]], ["still fails"])
        self.assertEqual(report["not_replayed"], [])

    def assert_listed(self, why, scenario, *flags):
        report = self.fuzz(0, scenario, *flags)
        self.assertEqual(report["replayed"], [])
        self.assertEqual([each["why"] for each in report["not_replayed"]], [f"another {why}"])

    def copy_old_directory(self):
        shutil.copytree(HERE / "old", self.found)
        with contextlib.closing(sqlite3.connect(self.found / "history.sqlite")) as database:
            database.executescript((self.found / "history.sql").read_text())

    def stories(self):
        return {each["signature"]: each["story"] for each in self.history()["failures"]}

    def test_other_settings_are_listed_in_one_line_with_the_command_to_delete_them(self):
        slug = self.fuzz(1, RETURNS)["failures"][0]["signature"]
        self.fuzz(0, RETURNS.replace("sync: none", "sync: rejoin-sync"))
        self.assertIn("Not replayed: 1 saved failure has another `sync` (none, now rejoin-sync).\n"
                      f"  To delete it: rm -r found/{slug}\n", self.said)
        self.assertEqual(self.stories(), {slug: "found in campaign 1"})
        self.assert_listed("`sync` (none, now merkle)", RETURNS, "--sync=merkle")
        self.assert_listed("`fetch.attempts` (7, now 8)", QUIET, "--set=fetch.attempts=8")
        self.assert_listed("`check` (no-stale-read, now not checked)",
                           RETURNS.replace("no-stale-read", "no-duplicate-nodes"))

    def test_a_failure_applies_however_its_settings_are_written(self):
        self.fuzz(1, RETURNS.replace("sync: none", "sync: merkle"), "--sync=none")
        self.assert_replayed(QUIET)
        self.assert_replayed("format: 1\nextends: search.yaml\nseed: 9\n", name="other.yaml")
        self.assert_replayed(QUIET.replace(", replication: 3", ", clients: 2"))
        self.assert_replayed(QUIET, "--set=check=[no-stale-read, no-duplicate-nodes]")
        self.assert_replayed(QUIET, "--set=network.duplicate=1%", "--set=limits.settle=1m")

    def test_a_failure_applies_while_its_value_can_be_picked(self):
        self.fuzz(1, RETURNS)
        for pick in ("[2, 7]", "1..1000"):
            self.assert_replayed(QUIET.replace("attempts: 7", "attempts: { pick: %s }" % pick))
        self.assert_listed("`fetch.attempts` (7, now 8 or 9)",
                           QUIET.replace("attempts: 7", "attempts: { pick: 8..9 }"))

    def test_a_shrunk_failure_belongs_to_the_settings_before_shrinking(self):
        file = self.folder / self.fuzz(1, RETURNS, shrink=True)["failures"][0]["saved"]
        self.assertNotIn("attempts", file.read_text())
        self.assert_replayed(QUIET)
        self.assert_listed("`cluster.nodes` (3, now 4)", QUIET, "--set=cluster.nodes=4")
        (file.parent / "schedule.yaml").unlink()
        self.assert_replayed(QUIET)
        self.assert_listed("`sync` (none, now merkle)", QUIET, "--sync=merkle")

    def test_a_liveness_failure_belongs_to_its_time_limit(self):
        converge = RETURNS.replace("no-stale-read", "replicas-converge")
        quiet = QUIET.replace("no-stale-read", "replicas-converge")
        self.fuzz(1, converge, "--set=limits.settle=20s")
        self.assert_replayed(quiet, "--set=limits.settle=20s", "--set=limits.events=9000000")
        self.assert_listed("`limits.settle` (20s, now 40s)", quiet, "--set=limits.settle=40s")

    def test_one_signature_is_kept_for_each_of_two_settings(self):
        first = self.fuzz(1, RETURNS)["failures"][0]
        before = (self.folder / first["saved"]).read_text()
        for _ in range(2):
            second = self.fuzz(1, RETURNS, "--set=fetch.attempts=8")["failures"][0]
        self.assertTrue(second["signature"].startswith(first["signature"] + "."))
        self.assertEqual((self.folder / first["saved"]).read_text(), before)
        self.assertEqual(len(list(self.found.glob("*/*.yaml"))), 2)
        self.assertEqual(len(self.stories()), 2)
        report = self.fuzz(1, QUIET)
        self.assertEqual([each["file"] for each in report["replayed"]], [first["saved"]])

    def test_an_old_directory_keeps_its_failures_and_its_history(self):
        self.copy_old_directory()
        database = (self.found / "history.sqlite").read_bytes()
        stories = self.stories()
        self.assertEqual((self.found / "history.sqlite").read_bytes(), database)
        # The program had exited at two different events, which used to be two signatures.
        self.assertEqual(sorted(stories.values()), [
            "found in campaign 1, fixed in campaign 2, returned in campaign 6",
            "found in campaign 3, fixed in campaign 5", "found in campaign 7"])
        self.assertTrue(all(each["smallest"] for each in self.history()["failures"]))

        (self.folder / "node.py").write_text(BROKEN)
        report = self.fuzz(1, SCENARIO)
        self.assertEqual(sorted(each["outcome"] for each in report["replayed"]),
                         ["fails in another way", "fails in another way", "still fails"])
        self.assertEqual(len(report["not_replayed"]), 1)
        old = "found/no-stale-read-unbroken-7d8201ed/schedule.yaml"
        self.assertEqual([each["saved"] for each in report["failures"]], [old])
        self.assertEqual(self.stories(), stories)
        self.rejoin(1, "run", old, "--bisect")

        (self.folder / "node.py").write_text(NODE % "exit(3)")
        slug = self.fuzz(1, SCENARIO)["failures"][0]["signature"]
        self.assertEqual(self.stories()[slug], stories[slug] + ", returned in campaign 9")
        (self.folder / "node.py").write_text(SOUND)
        self.fuzz(0, SCENARIO)
        self.assertEqual(len(list(self.found.glob("*/*.yaml"))), 5)

    def test_an_old_shrunk_failure_is_replayed_under_its_own_settings_only(self):
        self.copy_old_directory()
        (self.folder / "node.py").write_text(SOUND)
        report = self.fuzz(1, QUIET)
        self.assertEqual([each["outcome"] for each in report["replayed"]], ["still fails"])
        self.assertEqual(len(self.fuzz(0, RETURNS, "--sync=rejoin-sync")["not_replayed"]), 4)

    def test_a_checker_with_a_code_may_change_its_words(self):
        (self.folder / "node.py").write_text(SOUND)
        scenario = SCENARIO.replace("[no-stale-read]", '[{ judged-by: "python3 -S judge.py" }]')
        for says in ("two leaders", "more than one leader"):
            finding = [{"says": says, "code": "split-brain", "fields": {"term": 3}}]
            (self.folder / "judge.py").write_text(
                f"import sys\nsys.stdin.read()\nprint({json.dumps(finding)!r})\n")
            report = self.fuzz(1, scenario)
        self.assertEqual(report["replayed"][0]["outcome"], "still fails")
        self.assertEqual(report["failures"][0]["code"], "split-brain")
        run = json.loads(self.rejoin(1, "run", "search.yaml", "--format=json"))
        self.assertEqual(run["violations"][0]["fields"], {"term": "3"})


if __name__ == "__main__":
    unittest.main()
