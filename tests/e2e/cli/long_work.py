"""long_work.py REJOIN [CLASS]: time limits end runs that never would, and long work says that it lives."""

import contextlib
import json
import os
import re
import signal
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

REJOIN = os.path.abspath(sys.argv.pop(1))
SERVER = Path(__file__).resolve().parents[1] / "servers/own_server/server.py"

ENDLESS = """
timeline: [{ write: key-1 }, { at: 100000h, wait: true }]
limits: { virtual-time: 200000h, events: 1000000000000 }
"""
STORE = "format: 1\ncluster: { nodes: 3 }" + ENDLESS
PROGRAM = """format: 1
cluster:
  nodes: 2
  system:
    program: python3 server.py FOLDER
    read: "GET :8080/v3/things/{key}"
    write: "PUT :8080/v3/things/{key} {value}"
""" + ENDLESS.replace("{ write", "{ at: 1s, write")


def live_processes(folder):
    """The command and its forks work in the folder, and guests have its name as an argument."""
    found = []
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            words = (process / "cmdline").read_bytes().split(b"\0")
            if folder.name.encode() in words or (process / "cwd").readlink() == folder:
                found.append(words)
    return found


def wait_for(what, condition):
    """The bound only keeps a broken test from hanging."""
    for _ in range(3000):
        if condition():
            return
        time.sleep(0.01)
    raise AssertionError(f"waited in vain for {what}")


class Case(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name).resolve()

    def start(self, scenario, command, *words, progress="24h"):
        (self.folder / "case.yaml").write_text(scenario.replace("FOLDER", self.folder.name))
        process = subprocess.Popen([REJOIN, command, "case.yaml", *words], cwd=self.folder, text=True,
                                   env=os.environ | {"REJOIN_PROGRESS": progress},
                                   stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        return process

    def finish(self, process, status):
        out, errors = process.communicate(timeout=100)
        self.assertEqual(process.returncode, status, out + errors)
        wait_for("the end of all its processes", lambda: not live_processes(self.folder))
        return out, errors

    def start_search(self, scenario, *words):
        return self.start(scenario, "fuzz", "--out=json=-", "--out=jsonl=seeds", *words)

    def assert_no_result(self, search):
        report = json.loads(self.finish(search, 1)[0])
        self.assertEqual((report["verdict"], report["verdict_code"]), ("unknown", "no-result"))
        self.assertEqual((self.folder / "seeds").read_text(), "")


class Store(Case):
    def test_a_search_ends_in_the_middle_of_a_seed(self):
        for jobs in "1", "2":
            self.assert_no_result(self.start_search(STORE, "--max-time=500ms", "-j", jobs))
        status = subprocess.check_output([REJOIN, "campaign", "status", "--out=json=-"], cwd=self.folder)
        self.assertEqual(json.loads(status)["folders"][0]["campaigns"][-1]["ran"], 0)

    def test_an_enumeration_ends_in_the_middle_of_its_first_run(self):
        _, errors = self.finish(self.start(STORE, "enumerate", "--max-time=200ms"), 2)
        self.assertIn("stopped while counting", errors)

    def test_long_work_prints_lines_into_a_pipe_and_leaves_no_process_when_it_is_killed(self):
        for command, says in {"run": "case, seed 1|virtual", "fuzz": "seeds: 0 of 1,000", "enumerate": "counting",
                              "shrink": "shrinking", "explain": ""}.items():
            with self.subTest(command):
                process = self.start(STORE, command, progress="20ms")
                lines = (line for line in process.stderr if re.match(rf"\[\d+:\d\d\] .*({says})", line))
                self.assertTrue(next(lines, None) and next(lines, None))
                process.kill()
                self.finish(process, -signal.SIGKILL)

    def test_a_bad_interval_is_rejected(self):
        _, errors = self.finish(self.start(STORE, "run", progress="often"), 2)
        self.assertIn("REJOIN_PROGRESS: `often` is not valid", errors)


class Programs(Case):
    def setUp(self):
        super().setUp()
        (self.folder / "server.py").write_text(SERVER.read_text())

    def test_a_search_ends_in_the_middle_of_a_seed_and_leaves_no_guest(self):
        search = self.start_search(PROGRAM, "--max-time=3s", "-j", "2")
        wait_for("a guest", lambda: any(b"server.py" in words for words in live_processes(self.folder)))
        self.assert_no_result(search)

    def test_more_processes_than_fit_into_memory_are_refused(self):
        if os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") > 700 << 30:
            self.skipTest("this machine may have room for the largest cluster")
        _, errors = self.finish(self.start(PROGRAM, "validate", "--set=cluster.nodes=1000000"), 2)
        self.assertIn("the processes of 1,000,000 nodes need at least", " ".join(errors.split()))


if __name__ == "__main__":
    unittest.main()
