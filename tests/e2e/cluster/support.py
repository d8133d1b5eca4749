"""Runs scenarios through the program, whose path is the first argument."""

import json
import os
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
REJOIN = sys.argv.pop(1)


def rejoin(*words):
    # Without a commit, each search would ask git for the uncommitted changes of this whole repository.
    environment = os.environ | {"REJOIN_PROJECT_COMMIT": "0123456789ab"}
    return subprocess.run([REJOIN, *map(str, words)], capture_output=True, text=True, cwd=ROOT, env=environment,
                          check=False)


def cut_short(folder, pattern, *words):
    """Whether some short --max-time gives such an output. A slow host needs more for its first runs."""
    for limit in ("1ms", "1s", "2s", "4s", "8s", "16s"):
        done = subprocess.run([REJOIN, *map(str, words), "--max-time", limit], capture_output=True, text=True, cwd=folder)
        if done.returncode == 0 and re.search(pattern, " ".join((done.stdout + done.stderr).split())):
            return True
    return False


class Case(unittest.TestCase):
    def file(self, text):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        path = Path(folder.name) / "case.yaml"
        path.write_text("format: 1\n" + text)
        return path

    def run_words(self, scenario, settings):
        path = self.file(scenario) if "\n" in scenario else ROOT / "scenarios" / f"{scenario}.yaml"
        return ["run", path, *(word for setting in settings for word in ("--set", setting))]

    def report(self, scenario, *settings):
        """`scenario` is the text of a file, or the name of a shipped one."""
        done = rejoin(*self.run_words(scenario, settings), "--format", "json")
        self.assertIn(done.returncode, (0, 1), done.stderr)
        report = json.loads(done.stdout)
        self.assertEqual(done.returncode, 0 if report["verdict"] == "pass" else 1)
        return report

    def measured(self, scenario, *settings):
        """The metrics of a run without its checks and expectations, whose failures would be explained by reruns."""
        done = rejoin(*self.run_words(scenario, [*settings, "check=[]"]), "--no-expect", "--format", "json")
        self.assertIn(done.returncode, (0, 1), done.stderr)
        return json.loads(done.stdout)["metrics"]

    def passing(self, scenario, *settings):
        report = self.report(scenario, *settings)
        self.assertEqual(report["verdict"], "pass", (settings, report["runs"][0], report["unmet"]))
        return report

    def broken(self, scenario, *settings):
        return {each["invariant"] for each in self.report(scenario, *settings)["violations"]}

    def rejected(self, message, scenario, *settings):
        done = rejoin(*self.run_words(scenario, settings))
        self.assertEqual(done.returncode, 2, (settings, done.stdout))
        self.assertIn(message, " ".join(done.stderr.split()))
