"""files.py REJOIN: results do not overwrite each other, and files of other tools are understood."""

import json
import signal
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

REJOIN = sys.argv.pop(1)
SEARCH = ("fuzz", "t0-t5", "-j", 1, "--save-dir", "found")
# Every seed fails, because node-3 misses a write.
MISSED = {"cluster": {"partitions": 1}, "check": ["replicas-converge"], "limits": {"settle": "5s"},
          "timeline": [{"label": "down", "at": "1s", "crash": "node-3"}, {"label": "missed", "write": "key-1"},
                       {"label": "back", "restart": "node-3"}]}


class Folder(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def write(self, name, text):
        (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
        (self.folder / name).write_text(text)
        return name

    def read(self, name):
        return (self.folder / name).read_text()

    def scenario(self, **fields):
        return self.write("case.json", json.dumps({"format": 1, "timeline": [{"write": "key-1"}], **fields}))

    def start(self, *words, under=()):
        process = self.enterContext(subprocess.Popen([*under, REJOIN, *map(str, words)], cwd=self.folder, text=True,
                                                     stdout=subprocess.PIPE, stderr=subprocess.STDOUT))
        self.addCleanup(process.kill)
        return process

    def finish(self, status, process):
        output = process.communicate()[0]
        self.assertEqual(process.returncode, status, output)
        return output

    def call(self, status, *words, under=()):
        return self.finish(status, self.start(*words, under=under))

    def await_text(self, process, name, text):
        while not (self.folder / name).exists() or text not in self.read(name):
            self.assertIsNone(process.poll())
            time.sleep(0.001)


class Results(Folder):
    def compare(self, status, name, flag):
        return self.call(status, "compare", self.scenario(name=name), "--sync", "none,rejoin-sync", "--seeds", 1,
                         "--no-hazards", "--no-reruns", flag, "main")

    def test_each_name_has_its_own_baseline(self):
        names = ("节点重启", "网络分区", "a b", "a/b", "a-b", "x" * 100 + "1", "x" * 100 + "2")
        for flag in ("--save-baseline", "--baseline"):
            for name in names:
                self.compare(0, name, flag)

    def test_a_baseline_in_an_older_directory_is_found_and_kept(self):
        self.compare(0, "a b", "--save-baseline")
        (own,) = self.folder.glob("results/baselines/*")
        own.rename(own.with_name("a-b"))
        self.compare(0, "a b", "--baseline")
        self.assertIn("there is no baseline", self.compare(2, "a/b", "--baseline"))
        self.compare(0, "a-b", "--save-baseline")
        self.compare(0, "a b", "--baseline")

    def test_a_slower_search_keeps_the_smaller_failure_and_the_lines_of_another(self):
        search = ("fuzz", self.scenario(**MISSED), "-j", 1, "--save-dir", "found", "--out", "jsonl")
        slow = self.start(*search, "--seeds", "1..3", "--no-shrink", "--set", "timeline.down.at=30m")
        self.await_text(slow, "found/journal.jsonl", "begin")
        slow.send_signal(signal.SIGSTOP)
        self.call(1, *search, "--seeds", "1001..1002")
        shrunk = {file: file.read_text() for file in self.folder.glob("found/*/shrunk.yaml")}
        slow.send_signal(signal.SIGCONT)
        self.finish(1, slow)
        self.assertNotEqual(shrunk, {})
        self.assertEqual({file: file.read_text() for file in shrunk}, shrunk)
        lines = self.read("found/seeds.jsonl").splitlines()
        self.assertEqual(sorted(json.loads(line)["seed"] for line in lines), [1, 2, 3, 1001, 1002])
        self.call(1, *search, "--runs", 1)
        self.assertEqual(self.read("found/seeds.jsonl").count("\n"), 1)

    def check_interrupted(self, formats):
        for each in formats:
            self.assertIn("interrupted", self.read(each), each)

    def test_each_report_of_a_search_says_that_it_was_interrupted(self):
        formats = ("text", "json", "jsonl", "junit", "github", "sarif")
        search = self.start(*SEARCH, "--runs", 10**6, *(f"--out={each}={each}" for each in formats))
        self.await_text(search, "found/journal.jsonl", "verdict")
        search.send_signal(signal.SIGINT)
        self.finish(130, search)
        self.check_interrupted(formats)

    def test_a_signal_that_arrives_twice_as_from_timeout_counts_once(self):
        search = self.start(*SEARCH, "--runs", 10**6, "--out=junit=junit")
        self.await_text(search, "found/journal.jsonl", "verdict")
        for _ in range(1000):
            search.send_signal(signal.SIGTERM)
        self.finish(130, search)
        self.assertRegex(self.read("junit"), r"interrupted after seeds 1\.\.\d+ of 1\.\.1000000")

    def test_regressions_can_be_interrupted(self):
        self.scenario(trials=10_000, check=["no-duplicate-nodes"])
        search = self.start(*SEARCH, "--runs", 1, "--no-shrink", "--regression", "case.json", "--out=json=-", "--out=junit=junit")
        self.assertIn("t0-t5", search.stdout.readline())
        search.send_signal(signal.SIGINT)
        self.assertIn("INTERRUPTED case", self.finish(130, search))
        self.check_interrupted(["junit"])

    def test_each_report_of_a_comparison_says_that_it_was_interrupted(self):
        formats = ("text", "json", "csv", "markdown", "svg")
        for seconds in (0.5, 2, 8, 32):
            comparison = self.start("compare", "t0-t5", "--sync", "none,rejoin-sync", "--seeds", 10_000, "-j", 1,
                                    *(f"--out={each}={each}" for each in formats))
            time.sleep(seconds)
            comparison.send_signal(signal.SIGINT)
            if "Stopped after" in comparison.communicate()[0]:
                break
        self.check_interrupted(formats)
        self.assertEqual(json.loads(self.read("json"))["verdict"], "interrupted")

    def test_a_full_disk_is_not_invalid_input(self):
        no_room = ("sh", "-c", 'trap "" XFSZ; ulimit -f 0; exec "$@"', "sh")
        self.assertIn("File too large", self.call(4, *SEARCH, under=no_room))


class Inputs(Folder):
    def test_json_with_surrogate_pairs(self):
        name = "fire \U0001F525 \\\U00010000 \\ud83d\\udd25 \xe9"
        self.call(0, "run", self.scenario(name=name, check=["replicas-converge"]), "--out", "report.json")
        self.assertEqual(json.loads(self.read("report.json"))["scenario"], name)
        self.assertIn("surrogate", self.call(2, "validate", self.write("a.yaml", 'about: "\\ud83d\\udd25"')))

    def test_the_key_on_after_pyyaml(self):
        self.assertIn("did you mean `on`", self.call(2, "validate", self.scenario(timeline=[{"run": "ls", True: "node-1"}])))

    def test_a_program_that_the_folder_hides(self):
        (self.folder / self.write("image/app/server", "#!/bin/sh")).chmod(0o755)
        system = {"root": "./image", "program": "/app/server"}
        file = self.scenario(cluster={"system": system}, timeline=[{"at": "1s"}])
        self.assertIn("hides the image's /app", self.call(2, "validate", file))
        self.call(0, "validate", self.scenario(cluster={"system": {**system, "folder": "./image/app", "root": ".."}},
                                              timeline=[{"at": "1s"}]))

    def test_add_belongs_to_a_counter_if_reads_return_numbers(self):
        for output, status, model in ((1, 0, "counter"), (2, 1, "counter"), ([1], 0, "set")):
            lines = ({"client": 0, "op": "add", "input": 1, "call": 0, "return": 5},
                     {"client": 1, "op": "read", "output": output, "call": 10, "return": 35})
            self.assertIn(model, self.call(status, "check", self.write("h.jsonl", "\n".join(map(json.dumps, lines)))))

    def test_only_a_program_can_be_awaited(self):
        self.assertIn("applies only", self.call(2, "validate", self.scenario(limits={"await-system": False})))

    def test_a_list_has_one_line_for_each_name(self):
        for line in self.call(0, "list", "invariants").splitlines()[:-2]:
            self.assertRegex(line, r"^[a-z-]+: \S")
        self.assertIn("checked: ", self.call(0, "list", "invariants", "-v"))


if __name__ == "__main__":
    unittest.main()
