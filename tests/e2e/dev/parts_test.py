"""parts_test.py BUILD [CLASS]: a smaller program does all that the complete one does, or asks ./dev for a part."""

import os
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
BUILD = Path(sys.argv[1])
PROGRAMS = {"runner": "rejoin-runner", "search": "rejoin-search", "servers": "rejoin"}
ASKED = 99
STORE = "format: 1\ntimeline: [write: key-1]\n"


def without_real_time(text):
    return re.sub(r'"wall_ns": \d+|[\d.,]+ ?(?:seeds/s|s/seed)|(?<= in )[\d.]+ \S?s$', "", text, flags=re.MULTILINE)


class Case(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.dev = self.folder / "dev"
        self.dev.write_text(f'#!/bin/sh\nprintf "%s\\n" "$@" >{self.folder}/asked\nexit {ASKED}\n')
        self.dev.chmod(0o700)

    def start(self, part, *words, dev=True, **options):
        env = {**os.environ, "REJOIN_PROGRAM_WORDS": "rejoin", "REJOIN_DEV": str(self.dev) if dev else ""}
        command = [BUILD / PROGRAMS[part], *map(str, words)]
        return subprocess.run(command, cwd=self.folder, env=env, capture_output=True, text=True, **options)

    def follow(self, *words, **options):
        """Does what ./dev does. Returns the part that answered, and its answer."""
        part = "runner"
        while (done := self.start(part, *words, **options)).returncode == ASKED:
            self.assertEqual(done.stdout, "", "a program that hands over has written a result")
            _, part, _, _, *again = (self.folder / "asked").read_text().splitlines()
            self.assertEqual(again, list(map(str, words)))
        return part, done

    def assert_answers(self, expected_part, *words):
        part, done = self.follow(*words)
        complete = self.start("servers", *words)
        self.assertEqual(part, expected_part or part, words)
        self.assertEqual((done.returncode, without_real_time(done.stdout)),
                         (complete.returncode, without_real_time(complete.stdout)), words)
        return done

    def write(self, text):
        (self.folder / "a.yaml").write_text(text)
        return "a.yaml"

    def names(self, kind):
        listed = self.start("servers", "complete-words", "list", kind, "").stdout.splitlines()[1:]
        self.assertTrue(listed)
        return [line.partition("\t")[0] for line in listed]


class Parts(Case):
    def test_the_runner_alone_reports_a_failure_with_its_cause_and_its_cure(self):
        done = self.assert_answers("runner", "run", "t0-t5", "--no-expect")
        self.assertRegex(done.stdout, r"(?s)Reruns\s+confirm.*--sync")
        for flags in ["-v"], ["--format", "json"], ["--trace", "key=key-125"], ["--runs", 2], ["--sync", "merkle"]:
            self.assert_answers("runner", "run", "t0-t5", *flags)

    def test_random_faults_and_settings_are_the_same_in_the_smaller_programs(self):
        self.assert_answers("runner", "run", "partition-rejoin", "--format", "json")
        for merged in "cases/counters-apart", "fuzz/sets":  # Their checks use the models of two workloads.
            self.assert_answers("runner", "run", ROOT / f"scenarios/{merged}.yaml", "--format", "json")
        self.assert_answers("search", "run", "everything", "--format", "json")  # It has workloads with models.
        self.assertIn("PASS", self.assert_answers("search", "fuzz", "partition-rejoin", "--runs", 2, "-j1").stdout)

    def test_each_command_and_each_flag_of_run_is_known_or_asked_for(self):
        for command in self.start("servers", "complete-words", "").stdout.splitlines()[1:]:
            self.assert_answers(None, command.partition("\t")[0], "--help")
        flags = [line.partition("\t")[0] for line in self.start("servers", "complete-words", "run", "-").stdout.splitlines()[1:]]
        self.assertIn("--verify", flags)
        for flag in flags:
            self.assertNotIn("has no flag", self.follow("run", "missing.yaml", flag, "1")[1].stderr, flag)

    def test_each_plugin_is_known_or_asked_for(self):
        forms = {"invariants": "check: [%s]", "mechanisms": "sync: %s", "systems": "cluster: { system: %s }",
                 "workloads": "timeline: [workload: { model: %s, for: 1s }]"}
        for kind, form in forms.items():
            for name in self.names(kind):
                file = self.write(f"format: 1\n{form % name}\n")
                self.assertEqual(self.follow("validate", file)[1].stderr, self.start("servers", "validate", file).stderr)
        self.assert_answers("search", "validate", "t0-t5", "--sync", "handler")

    def test_no_file_is_reported_before_a_later_one_asks_for_a_part(self):
        faults = sorted((ROOT / "scenarios/faults").glob("*.yaml"))  # more than a buffer of output
        self.assert_answers("search", "validate", *faults, ROOT / "scenarios/systems/primary-backup/primary-backup.yaml")

    def test_a_trace_can_name_the_messages_of_a_later_part(self):
        self.assert_answers("search", "run", "t0-t5", "--trace", "kind=HandlerQuery")

    def test_sections_that_the_runner_would_ignore_are_asked_for(self):
        self.assert_answers("search", "run", ROOT / "tests/e2e/released/71a3cc35/none.yaml")
        self.assert_answers("search", "run", self.write(STORE + "measure: { a: { metric: bytes } }\n"))
        self.assert_answers("search", "run", "which-sync", "--set", "incident=t0-t5", "--set", "hazard=fast-clock")
        self.assertEqual(self.follow("run", "/dev/stdin", input=STORE)[0], "servers")

    def test_lists_of_all_commands_or_plugins_need_the_complete_program(self):
        for words in [], ["--help"], ["list", "systems"], ["schema"], ["man"], ["help"], ["explain", "program"]:
            self.assert_answers("servers", *words)
        self.assertEqual(self.follow("explain", "t0-t5", "--reseeds", 0)[0], "search")

    def test_a_misspelling_builds_nothing(self):
        for words in ["t0-t5", "--sed", 1], ["t0-t5", "--sync", "merkel"], [self.write(STORE + "check: [no-stale-reed]")]:
            part, done = self.follow("run", *words)
            self.assertEqual((part, done.returncode), ("runner", 2))
            self.assertIn("did you mean", done.stderr)

    def test_without_dev_a_missing_part_is_an_input_error(self):
        done = self.start("runner", "run", "t0-t5", "--verify", dev=False)
        self.assertEqual((done.returncode, done.stdout), (2, ""))
        self.assertIn("the flag --verify needs the part `search`", done.stderr)


class Shipped(Case):
    def test_each_scenario_of_the_built_in_store_gives_the_same_report(self):
        files = [path for path in sorted((ROOT / "scenarios").rglob("*.yaml")) if self.follow("validate", path)[0] == "runner"]
        self.assertGreater(len(files), 100)
        for path in files:
            with self.subTest(path.name):
                self.assert_answers(None, "run", path, "--runs", 1, "--format", "json")


unittest.main(argv=[sys.argv[0], *sys.argv[2:]])
