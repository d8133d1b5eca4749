"""Different commands and outputs say the same about one run."""

import json
import re
import sys
import unittest
from pathlib import Path
from xml.etree import ElementTree

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "e2e/cluster"))
from support import Case, rejoin

PRESETS = re.findall(r"^(\S+): ", rejoin("list", "presets").stdout, re.MULTILINE)
POWER_LOSS = """
cluster: { nodes: 3, partitions: 1, clients: 2 }
timeline:
  - { label: load, workload: { keys: key-1..key-6, for: 8s, clients: 2, think: 100ms } }
  - { label: power, at: 3s, crash: nodes, for: 1s }
"""


class Commands(Case):
    def test_check_finds_in_the_exported_history_what_the_run_found(self):
        verdicts = set()
        file = self.file(POWER_LOSS + "check: [linearizable]")
        histories = {kind: file.with_name(f"history.{kind}") for kind in ("edn-all", "jsonl")}
        outputs = [word for kind, path in histories.items() for word in ("--out", f"{kind}={path}")]
        for preset in PRESETS:
            run = rejoin("run", file, "--sync", preset, "--format", "json", *outputs)
            found = {each["invariant"] for each in json.loads(run.stdout)["violations"]}
            for kind, history in histories.items():
                checked = rejoin("check", history, "--check", "linearizable")
                self.assertEqual(checked.returncode, int("linearizable" in found), (preset, kind, checked))
                verdicts.add(checked.returncode)
        self.assertEqual(verdicts, {0, 1})

    def test_every_output_states_the_same_scope(self):
        file = self.file(POWER_LOSS)
        for preset in PRESETS:
            scopes = []
            for command, kinds in (["run"], ["markdown"]), (["fuzz", "--runs", 1, "--save-dir", file.parent], ["junit"]):
                paths = {kind: file.with_name(kind) for kind in ["json", "html", "text", *kinds]}
                outputs = [word for kind, path in paths.items() for word in ("--out", f"{kind}={path}")]
                done = rejoin(*command, file, "--sync", preset, *outputs)
                self.assertEqual(done.returncode, 0, done)
                scope = json.loads(paths.pop("json").read_text())["scope"]
                scopes.append(scope)
                for name, gap in scope["unchecked"].items():
                    self.assertIn(f"checked: {name} ({gap['invariant']})", done.stdout)
                for text in (path.read_text() for path in paths.values()):
                    for name in *scope["checked"], *scope["withdrawn"]:
                        self.assertTrue(name in text, (preset, name, text[:2000]))
                    self.assertEqual("Not checked: " in text or "Not fully checked: " in text, bool(scope["withdrawn"]))
                for text in done.stdout, *(path.read_text() for path in paths.values()):
                    self.assertEqual("Not covered by any check: " in text, bool(scope["uncovered"]))
            self.assertEqual(*scopes)

    def test_an_exhausted_checker_is_unknown_in_every_command(self):
        for load, check in ("keys: a", "check: [linearizable: { memory: 8B }]"), ("model: { register: { memory: 8B } }", ""):
            file = self.file(f"""
cluster: {{ nodes: 3, partitions: 1, clients: 4 }}
replicate: raft
timeline: [{{ at: 1s, workload: {{ {load}, operations: 60, clients: 4 }} }}]
{check}""")
            junit, saved = file.with_name("junit.xml"), ["--save-dir", file.with_name("saved")]
            for command in (
                ["run"],
                ["run", "--set", "expect.violates=[linearizable]"],
                ["fuzz", "--runs", 2, "--no-shrink", "--out", f"junit={junit}", *saved],
                ["compare", "--sync", "none,cockroach", "--seeds", 2, "--no-hazards"],
                ["enumerate", "--until", "1ms", *saved],
                ["explain", "--reseeds", 0],
            ):
                done = rejoin(*command, file)
                self.assertEqual(done.returncode, 1, done)
                self.assertIn("UNKNOWN", done.stdout)
                self.assertNotRegex(done.stdout, "PASS|FAIL")
            self.assertEqual([each.get("type") for each in ElementTree.parse(junit).iter("failure")], ["unknown"])
            self.assertEqual(rejoin("run", file, "--bisect").returncode, 125)


unittest.main()
