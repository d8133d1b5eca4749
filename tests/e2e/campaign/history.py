"""A project in git whose bug is found, is fixed and returns."""

import contextlib
import shutil
import sqlite3
import subprocess
import unittest

from rig import REPORTS, Case, need

SCENARIO = """
format: 1
name: store
cluster: { nodes: 1, system: { handler: "python3 -S node.py" } }
timeline:
  - { label: write, write: { keys: key-1 } }
  - { label: read, after: 1s, read: { key: key-1 } }
check: [no-stale-read]
"""
NODE = """
import json, sys
for event in map(json.loads, sys.stdin):
    actions = []
    if event["type"] == "request":
        if event["op"] == "write":
            value, answer = event["value"], ["ok"]
        else:
            answer = %s
        actions = [["answer", event["ticket"], *answer]]
    print(json.dumps(actions), flush=True)
"""
BROKEN, SOUND = NODE % '["not-found"]', NODE % '["value", value]'
FUZZ = ["fuzz", "store.yaml", "--runs=1", "-j1", "--no-shrink", "--save-dir=found"]


class History(Case):
    def setUp(self):
        super().setUp()
        (self.folder / "store.yaml").write_text(SCENARIO)
        self.code = self.folder / "node.py"
        self.env.update(GIT_CONFIG_GLOBAL="/dev/null", GIT_CEILING_DIRECTORIES=str(self.top))

    def git(self, *words):
        git = ["git", "-c", "user.name=test", "-c", "user.email=test@localhost"]
        return subprocess.check_output([*git, *words], cwd=self.folder, env=self.env, text=True)

    def commit(self, code):
        self.code.write_text(code)
        self.git("add", "node.py")
        self.git("commit", "-qm", "It's </script>")
        return self.git("rev-parse", "HEAD")[:12]

    def test_every_report_names_the_commits_of_a_regression(self):
        self.git("init", "-qb", "main")
        found = self.commit(BROKEN)
        self.rejoin(1, *FUZZ)
        fixed = self.commit(SOUND)
        self.assertIn("no longer fails", self.rejoin(0, *FUZZ))

        self.git("checkout", "-q", found)
        self.assertNotIn("egression", self.rejoin(1, *FUZZ))
        self.assertEqual(self.history()["failures"][0]["state"], "fixed")
        self.git("checkout", "-q", "main")

        returned = self.commit(BROKEN)
        self.env["GITHUB_STEP_SUMMARY"] = "found/summary.md"
        self.assertIn("fails again", self.rejoin(1, *FUZZ, *REPORTS))
        story = f"found at {found}, fixed at {fixed}, returned at {returned}"
        self.assertIn(story, self.rejoin(0, "campaign", "report", ".", "--out=found/past.html"))
        for name in ("campaign.txt", "junit.xml", "github.txt", "summary.md", "campaign.sarif",
                     "campaign.html", "past.html"):
            self.assertIn(story, (self.found / name).read_text(), name)
        self.assertRegex((self.found / "campaign.json").read_text(),
                         f'(?s)"returned": true.*{found}.*{fixed}.*{returned}')
        self.rejoin(1, "run", self.history()["failures"][0]["smallest"])

        self.code.write_text(SOUND)
        self.rejoin(0, *FUZZ)
        self.assertIn(f"{story}, fixed at {returned}+", self.history()["failures"][0]["story"])

    def test_undoing_an_edit_fixes_what_it_broke(self):
        self.git("init", "-qb", "main")
        self.commit(SOUND)
        for code, status, state in ((BROKEN, 1, "open"), (SOUND, 0, "fixed")):
            self.code.write_text(code)
            self.rejoin(status, *FUZZ)
            self.assertEqual(self.history()["failures"][0]["state"], state)

    def test_a_failure_whose_file_was_deleted_leaves_the_status(self):
        self.code.write_text(BROKEN)
        self.rejoin(1, *FUZZ)
        shutil.rmtree(self.found / self.history("status")["failures"][0]["signature"])
        self.code.write_text(SOUND)
        self.rejoin(0, *FUZZ)
        self.assertEqual(self.history("status")["failures"], [])
        self.assertEqual(len(self.history()["failures"]), 1)

    def test_the_database_of_another_program_is_left_alone(self):
        self.found.mkdir()
        file = self.found / "history.sqlite"
        with contextlib.closing(sqlite3.connect(file)) as database:
            database.execute("CREATE TABLE history (line TEXT)")
        before = file.read_bytes()
        self.assertIn("there is no campaign", self.rejoin(2, "campaign", "status", "found"))
        self.assertEqual(list(self.found.iterdir()), [file])
        self.code.write_text(SOUND)
        self.assertIn("database of another program", self.rejoin(0, *FUZZ))
        self.assertEqual(file.read_bytes(), before)

    def test_a_name_does_not_lead_out_of_the_results(self):
        self.code.write_text(SOUND)
        self.rejoin(0, "fuzz", "store.yaml", "--runs=1")
        (self.folder / "up.yaml").write_text(SCENARIO.replace("name: store", "name: ../../up"))
        self.rejoin(0, "fuzz", "up.yaml", "--runs=1")
        self.assertEqual(len(list(self.folder.glob("results/fuzz/*/history.sqlite"))), 2)

    def test_without_git_campaigns_stand_for_commits(self):
        for code, status in ((BROKEN, 1), (SOUND, 0), (BROKEN, 1)):
            self.code.write_text(code)
            said = self.rejoin(status, *FUZZ)
        self.assertIn("found in campaign 1, fixed in campaign 2, returned in campaign 3", said)

    def test_a_damaged_history_stops_no_search(self):
        self.assertIn("there is no campaign", self.rejoin(2, "campaign", "status"))
        self.found.mkdir()
        (self.found / "history.sqlite").write_text("something else")
        self.code.write_text(SOUND)
        self.assertIn("not in the history", self.rejoin(0, *FUZZ))
        self.assertIn("not a database", self.rejoin(2, "campaign", "status", "found"))


if __name__ == "__main__":
    need("git")
    unittest.main()
