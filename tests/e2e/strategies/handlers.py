"""Users' sync strategies: the starters, the Bloom example, the protocol, and mixed comparisons."""

import json
import os
import shlex
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "cluster"))
from support import ROOT, Case, rejoin

BLOOM = ROOT / "scenarios/strategies/bloom"
LOOP = """
import json, os, sys, time
for line in sys.stdin:
    e, out = json.loads(line), []
    t = e["type"]
%s
    print(json.dumps(out), flush=True)
"""
OUTAGE = """
cluster: { partitions: 1 }
membership: { remove-after: never }
versions: timestamp
sync: { handler: python3 sync.py }
client: { write: quorum }
timeline: [{ at: 1s, crash: node-3 }, write: key-1..key-5, restart: node-3]
check: [replicas-converge]
"""
SKEW = """
cluster: { partitions: 1 }
versions: timestamp
sync: { handler: { command: python3 sync.py, settings: { mistake: none } } }
client: { write: quorum }
timeline:
  - { at: 1s, write: [missed, recent] }
  - { at: 70s, write: recent }
  - { at: 71s, crash: node-3, for: 3s }
  - { at: 71s, clock-offset: { target: node-1, by: -1m }, for: 2s }
  - { at: 72s, write: { keys: [missed, recent], via: node-1 } }
check: [repairs-complete]
"""


class Strategies(Case):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def status(self, wanted, *words):
        done = rejoin(*words)
        self.assertEqual(done.returncode, wanted, done.stdout + done.stderr)
        return " ".join((done.stdout + done.stderr).split())

    def search(self, wanted, scenario, *flags, runs=20):
        return self.status(wanted, "fuzz", scenario, "--runs", runs, "-x", "--no-shrink", "--save-dir", self.folder / "found", *flags)

    def compared(self, *words):
        done = rejoin("compare", *words, "--seeds", 1, "--no-hazards", "--out", "json=-")
        self.assertEqual(done.returncode, 0, done.stderr)
        return {each["name"]: each["runs"][0] for each in json.loads(done.stdout)["strategies"]}

    def starter(self, language, file, bug, fix, build=("true",), runs_after_fix=20):
        self.status(0, "init", "--strategy", "--lang", language, self.folder)
        subprocess.run(build, cwd=self.folder, check=True, env=os.environ | {"GOFLAGS": "-buildvcs=false"})
        self.assertIn("without bringing the delete", self.search(1, self.folder / "scenario.yaml"))
        self.status(1, "run", next(self.folder.glob("found/*/schedule.yaml")))
        (self.folder / file).write_text((self.folder / file).read_text().replace(bug, fix))
        subprocess.run(build, cwd=self.folder, check=True, env=os.environ | {"GOFLAGS": "-buildvcs=false"})
        self.search(0, self.folder / "scenario.yaml", runs=runs_after_fix)
        self.assertGreater(self.compared(self.folder / "compare.yaml")["mine"]["metrics"]["repair_bytes"], 5000 * 200)


class Go(Strategies):
    def test_a_search_finds_the_bug_of_the_starter(self):
        # The saved failure runs again too. The same design in Python gets more seeds.
        self.starter("go", "main.go", "!r.Deleted", "true", ("go", "build"), runs_after_fix=2)


class Python(Strategies):
    def handler(self, wanted, lines, *settings):
        (self.folder / "sync.py").write_text(LOOP % "\n".join("    " + line for line in lines))
        (self.folder / "outage.yaml").write_text("format: 1" + OUTAGE)
        flags = [word for each in settings for word in ("--set", "sync.handler." + each)]
        return self.status(wanted, "run", self.folder / "outage.yaml", "-v", *flags)

    def test_a_search_finds_the_bug_of_the_starter(self):
        self.starter("python", "sync.py", ' if not record["deleted"]', "")

    def test_the_scenario_of_the_starter_finds_typical_mistakes(self):
        self.status(0, "init", "--strategy", self.folder)
        shutil.copy(Path(__file__).with_name("copy_with_mistake.py"), self.folder / "sync.py")
        scenario, setting = self.folder / "scenario.yaml", "sync.handler.settings.mistake="
        self.search(0, scenario, "--set", setting + "none")
        self.search(0, scenario, "--sync", "merkle")
        for mistake in "absent-keys-only", "first-page-only", "page-boundary", "skips-empty", "once-per-process", "high-water-mark":
            with self.subTest(mistake):
                self.assertIn("repairs-complete:", self.search(1, scenario, "--set", setting + mistake, runs=200))

    def test_under_skew_a_missed_write_fails_and_one_that_lost_to_a_higher_timestamp_does_not(self):
        shutil.copy(Path(__file__).with_name("copy_with_mistake.py"), self.folder / "sync.py")
        (self.folder / "skew.yaml").write_text("format: 1" + SKEW)
        run = "run", self.folder / "skew.yaml"
        self.status(0, *run)
        self.status(1, *run, "--set", "check=[acknowledged-writes-survive]")
        wrong = *run, "-v", "--set", "sync.handler.settings.mistake=high-water-mark"
        self.assertIn("of missed from", self.status(1, *wrong))
        self.assertIn("of missed from", self.status(1, *wrong, "--set", "check=[raft-election-safety]", "--set", "limits.audit=true"))

    def test_bloom_filters_pass_despite_false_positives_unless_the_checksum_is_skipped(self):
        tiny = ("--set", "sync.handler.settings.bits=1")
        self.search(0, BLOOM / "scenario.yaml", *tiny)
        code = (BLOOM / "bloom.py").read_text()
        (self.folder / "bloom.py").write_text(code.replace('checksum(shared) != body["checksum"]', "False"))
        self.search(1, BLOOM / "scenario.yaml", *tiny, "--set", f"sync.handler.folder={self.folder}")
        self.status(1, "run", next(self.folder.glob("found/*/schedule.yaml")))
        runs = self.compared(BLOOM / "compare.yaml")
        self.assertEqual(list(runs), ["bloom", "merkle", "rateless-iblt"])
        self.assertLess(runs["bloom"]["metrics"]["repair_bytes"], 5000 * 200 / 5)

    def test_its_traffic_is_throttled_and_traced(self):
        self.status(0, "init", "--strategy", self.folder)
        metrics = self.compared(self.folder / "compare.yaml", "--set", "fetch.throttle=100kB")["mine"]["metrics"]
        self.assertAlmostEqual(metrics["repair_bytes"] / metrics["converged_after_ns"] * 1e9, 100_000, delta=25_000)
        self.assertIn(": page{", rejoin("run", self.folder / "scenario.yaml", "--trace").stdout)

    def test_messages_timers_files_and_settings_make_a_strategy_without_exchanges(self):
        self.handler(0, [
            'if t == "start": wait, out = e["settings"]["waitMs"], [["read", "seen", "load"]]',
            'if t == "io" and e["name"] == "load": seen, out = e["data"], [["append", "seen", "x"], ["sync", "seen", 1]]',
            'if t == "rejoin": peer, out = e["owned"][0]["replicas"][0], [["arm", "soon", wait]]',
            'if t == "timer" and seen == "x": out = [["send", peer, "help"]]',
            'if t == "message" and e["kind"] == "help": peer, out = e["from"], [["get", [f"key-{n}" for n in range(9)]]]',
            'if t == "records": out = [["send", peer, "data", None, [r["key"] for r in e["records"]]]]',
            'if t == "message" and e["kind"] == "data": out = [["merge"]]',
            'if t == "repair": out = [["done", e["ticket"]]]',
        ], "settings.waitMs=100", "guarantees=[merge-never-regresses]")

    def test_a_handler_can_start_a_comparison_itself(self):
        self.handler(0, ['if t == "rejoin": out = [["compare", 0, 1]]',
                         'if t == "repair": out = [["done", e["ticket"], [f"key-{n}" for n in range(9) if e["periodic"]]]]'])

    def test_a_misbehaving_handler_is_blamed_with_its_output(self):
        for code, words in (
                ("1 / 0", "ZeroDivisionError"), ('print("hello", flush=True); continue', "hello"),
                ('out = [["marge"]]', "did you mean `merge`"), ('out = [["merge"]]', "has records to merge"),
                ('out = [["done", 99]]', "no `repair` had that ticket"), ('out = [["scan", 1]]', "0 to 0"),
                ('out = [["ask", e["ticket"], "x"]]', "without a `reply`"), ('out = [["reply", "x"]]', "only a `query`"),
                ('out = [["log", os.getpid()]]', "two processes"), ('out = [["fail", "my own reason"]]', "my own reason")):
            report = self.handler(1, [f'if t == "repair": {code}'])
            self.assertIn("the sync handler failed", report)
            self.assertIn(words, report)
            self.assertNotIn("replicas-converge: 1", report)
        self.assertIn("the sync handler failed", self.handler(1, ["time.sleep(600)"], "patience=1s"))
        self.assertIn("none of `ask`", self.handler(1, []))

    def test_bad_settings_are_rejected(self):
        self.assertIn("cannot be in guarantees", self.handler(2, [], "guarantees=linearizable"))
        self.assertIn("missing.py", self.handler(2, [], "command=python3 missing.py"))
        self.assertIn("cannot be scaled", self.status(2, "compare", BLOOM / "compare.yaml", "--set", "preload.scale=2"))
        self.assertIn("no starter", self.status(2, "init", "--strategy", "--lang", "rust", self.folder / "new"))

    def test_systems_and_strategies_share_a_comparison(self):
        system = f'{{ handler: "python3 {self.folder}/node.py" }}'
        self.status(0, "init", self.folder)
        timeline = "timeline: [{ at: 1s, crash: node-3 }, write: { keys: key-1..key-5, via: node-1 }, { after: 2s, restart: node-3 }]\n"
        for head in ("sync: range\nversions: timestamp\ncluster: { partitions: 2 }\n", f"cluster: {{ system: {system} }}\n"):
            (self.folder / "mixed.yaml").write_text("format: 1\n" + head + timeline)
            runs = self.compared(self.folder / "mixed.yaml", "--sync", "merkle", "--system", system)
            self.assertGreater(runs["merkle"]["metrics"]["repair_bytes"], 0)
            self.assertIsNone(runs[system]["metrics"].get("repair_bytes"))
            for run in runs.values():
                self.assertEqual(run["metrics"]["acknowledged_writes"], 5)
                self.assertIn(run["digest"], rejoin(*shlex.split(run["command"])[1:]).stdout)
        (self.folder / "mixed.yaml").write_text(
            "format: 1\n" + timeline + "candidates: { a: kafka, b: { cluster.system: { handler: python3 node.py } } }")
        self.assertEqual(list(self.compared(self.folder / "mixed.yaml", "--set", "cluster.partitions=2")), ["a", "b"])


unittest.main()
