"""The runner and register.cmake, on a small project with every kind of outcome."""

import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from unittest import mock

import discover

ALL = ["--tier=default", "--tier=extended"]
HERE = Path(__file__).resolve().parent
TESTS = """
add_custom_target(tool)
add_custom_target(heavy)
rejoin_test("a: passes" TIER default TARGETS tool absent COMMAND true)
rejoin_test("a: c++ is skipped" TIER default COMMAND sh -c "echo skipped: no cluster && exit 77")
rejoin_test("b: slow" TIER extended TARGETS heavy PACKAGES chromium STEPS playground COMMAND true)
rejoin_test("b: slow in another build" TIER nightly PACKAGES clang COMMAND true)
"""


class Runner(unittest.TestCase):
    def configure(self, more="", skips="a: c++ | no cluster"):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.root = Path(scratch.name)
        (self.root / "tests/support/runner").mkdir(parents=True)
        (self.root / "CMakeLists.txt").write_text(
            "cmake_minimum_required(VERSION 3.25)\nproject(p NONE)\nenable_testing()\nadd_subdirectory(tests)\n"
        )
        (self.root / "tests/CMakeLists.txt").write_text(
            f'include("{HERE}/register.cmake")\n{TESTS}\n{more}\nrejoin_write_needs()\n'
        )
        (self.root / "tests/support/runner/skips.txt").write_text(skips)
        command = ["cmake", "-S", self.root, "-B", self.root / "build", "-G", "Ninja"]
        return subprocess.run(command, capture_output=True, text=True)

    def says(self, status, text, action, *flags):
        command = [sys.executable, HERE / "run.py", action, self.root / "build", f"--sources={self.root}/tests"]
        done = subprocess.run([*command, *flags], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        self.assertEqual(done.returncode, status, done.stdout)
        self.assertIn(text, done.stdout)
        return done.stdout

    def test_tiers_and_names_select_tests_and_their_needs(self):
        self.configure()
        self.assertEqual(self.says(0, "", "needs"), "target=tool\n")
        self.assertEqual(self.says(0, "", "needs", "--name=slow"), "target=heavy\npackage=chromium\nstep=playground\n")
        self.assertIn("a: c++ is skipped\n    no cluster\n", self.says(0, "1 passed, 0 failed, 1 skipped", "run"))
        self.says(0, "2 passed, 0 failed, 1 skipped", "run", *ALL)
        self.says(0, "0 passed, 0 failed, 1 skipped", "run", "--name=c++")
        self.says(0, "2 passed, 0 failed, 0 skipped", "run", "--name=passes|slow")
        self.says(2, "no test has `nothing(` in its name", "needs", "--name=nothing(")

    def test_nightly_tests_run_only_on_request(self):
        self.configure()
        for flags in [["--tier=nightly"], ["--tier=nightly", "--name=slow"], ["--name=another build"]]:
            self.assertEqual(self.says(0, "", "needs", *flags), "package=clang\n")
        self.says(0, "3 passed, 0 failed, 1 skipped", "run", *ALL, "--tier=nightly")
        self.says(2, "tiers searched: nightly", "needs", "--tier=nightly", "--name=passes")

    def test_the_parts_of_the_nightly_tier_run_separately_and_campaigns_only_on_request(self):
        self.configure('rejoin_test("page: all" TIER nightly COMMAND true)\nrejoin_test("b: long" TIER campaign COMMAND true)')
        for flags, test in ((["--tier=nightly", "--part=builds"], "page: all"), (["--tier=campaign"], "b: long"),
                            (["--tier=nightly", "--part=store"], "b: slow in another build")):
            self.assertIn(test, self.says(0, "1 passed, 0 failed", "run", *flags))
        self.says(2, "no selected test belongs to the part servers", "run", "--tier=nightly", "--part=servers")

    def test_the_samples_of_four_days_have_each_script_once_and_every_case(self):
        scripts = "".join(f'rejoin_test("c: {n}" TIER default PACKAGES p{n} COMMAND true)\n' for n in range(9))
        self.configure(scripts + "set(its_PACKAGES case)\nrejoin_record_needs(folder unit default)")
        self.says(0, "2 passed, 0 failed", "run", "--sample=3")
        (self.root / "tests/unit").mkdir()
        (self.root / "tests/unit/x_test.cpp").write_text('TEST_CASE("quick") {}\n')
        needs = "".join(self.says(0, "", "needs", f"--sample={day}") for day in range(7, 11)).split()
        self.assertCountEqual(needs, ["target=tool", *["package=case"] * 4, *(f"package=p{n}" for n in range(9))])

    def test_aliases_and_paths_select_tests(self):
        self.configure(
            'rejoin_test("oracles/linux: tcp" TIER default PACKAGES linux COMMAND true)\n'
            'rejoin_test("oracles/sarif: tcp" TIER default PACKAGES sarif COMMAND true)'
        )
        for name in ["real: tcp", "^real:", "oracles/linux", "tests/oracles/linux/"]:
            self.assertEqual(self.says(0, "", "needs", f"--name={name}"), "package=linux\n")
        self.assertEqual(self.says(0, "", "needs", "--name=^sarif:"), "package=sarif\n")

    def test_the_twenty_slowest_tests_are_listed_in_order(self):
        self.configure("\n".join(f'rejoin_test("c: {n}" TIER extended COMMAND sleep 0.{n % 2})' for n in range(25)))
        listed = self.says(0, "Slowest tests:", "run", *ALL).split("Slowest tests:\n")[1].split("\n\n")[0]
        times = [float(line.split()[0]) for line in listed.splitlines()]
        self.assertEqual((len(times), times), (20, sorted(times, reverse=True)))
        self.assertNotIn("Slowest", self.says(0, "", "run"))

    def test_an_undeclared_skip_fails_only_with_all(self):
        self.configure(skips="a: c++ | another reason\nb: | no cluster")
        self.says(0, "1 passed, 0 failed, 1 skipped", "run")
        with mock.patch.dict(os.environ, REJOIN_STRICT_SKIPS="ON"):
            self.says(1, "does not declare", "run")
        self.assertIn("does not declare", self.says(1, "2 passed, 1 failed, 0 skipped", "run", *ALL))

    def test_a_part_that_is_skipped_is_listed_however_much_is_printed(self):
        self.configure('rejoin_test("c: part" TIER default COMMAND sh -c "seq 9999 && echo skipped: no Java")')
        self.says(0, "c: part\n    in part: no Java", "run")
        self.says(1, "2 passed, 1 failed, 1 skipped", "run", *ALL)

    def test_a_failure_or_a_missing_program_is_no_skip(self):
        self.configure(
            'rejoin_test("a: c++ fails" TIER default COMMAND sh -c "echo skipped: no cluster && exit 1")\n'
            'rejoin_test("a: c++ is missing" TIER default COMMAND /no/such/program)'
        )
        self.says(1, "1 passed, 2 failed, 1 skipped", "run")

    def test_every_test_has_exactly_one_tier(self):
        for tier in ["", "TIER slow", "TIER default extended"]:
            self.assertIn("exactly one of", self.configure(f'rejoin_test("c: x" {tier} COMMAND true)').stderr)
        self.configure("add_test(NAME bare COMMAND true)")
        self.says(1, "`bare` must have exactly one tier", "run")
        self.configure("add_test(NAME hidden COMMAND true)\nset_tests_properties(hidden PROPERTIES LABELS default)")
        self.says(1, "ctest has `hidden`, but the runner does not find it", "run")

    def test_cases_are_known_before_they_are_built_and_none_is_left_out(self):
        self.configure(
            "set(its_TARGETS tool)\nrejoin_record_needs(folder unit default)\n"
            "set(its_TARGETS heavy)\nrejoin_record_needs(folder unit extended)\n"
            "set(its_TARGETS tool heavy)\nrejoin_record_needs(folder unit nightly)"
        )
        (self.root / "tests/unit").mkdir()
        (self.root / "tests/unit/x_test.cpp").write_text(
            'TEST_CASE("quick") {}\nTEST_CASE("a long "\n    "name" *\n    doctest::test_suite("extended")) {}\n'
            'TEST_CASE("at night" * doctest::test_suite("nightly")) {}\n'
        )
        self.assertEqual(self.says(0, "", "needs", "--name=unit: quick"), "target=tool\n")
        self.assertEqual(self.says(0, "", "needs", "--name=a long name"), "target=heavy\n")
        self.assertEqual(self.says(0, "", "needs", "--tier=nightly", "--name=unit"), "target=tool\ntarget=heavy\n")
        self.says(1, "`unit: quick` is in the sources, but ctest has no such default test", "run")
        (self.root / "tests/unit").rename(self.root / "tests/forgotten")
        self.says(1, "has the folder tests/forgotten", "needs")

    def test_a_case_keeps_its_whole_name(self):
        with tempfile.NamedTemporaryFile("w", delete=False) as program:
            program.write("""#!/bin/sh\necho '<d><TestCase name="a; b, c" filename="tests/unit/x.cpp"/></d>'\n""")
        path = Path(program.name)
        self.addCleanup(path.unlink)
        path.chmod(0o700)
        script = discover.ctest_script(path, "", "")
        self.assertEqual(script.count("add_test("), 1)
        self.assertIn(r"[==[--test-case=a; b\, c]==]", script)


os.environ.pop("REJOIN_STRICT_SKIPS", None)
unittest.main()
