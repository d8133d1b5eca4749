#!/usr/bin/env python3
"""Tests lint.py in a temporary repository: it rejects bad new files and accepts all others."""

import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
CMAKE = """cmake_minimum_required(VERSION 3.25)
project(sample CXX)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
file(GLOB sources src/*.cpp)
add_library(sample ${sources})
"""
NULL_READ = "int read_null() {\n  int* p = nullptr;\n  return  *p;\n}\n"
# For each kind of file: the checks that reject the bad text, the bad text, and a clean text.
SAMPLES = {
    "a.cpp": (["format", "clang-tidy"], NULL_READ, "int one();\n"),
    "a.hpp": (["format", "clang-tidy"], f"#pragma once\ninline {NULL_READ}", "#pragma once\n"),
    "a.py": (["ruff", "mypy"], "import os\ndef f(x): return x\n", "print(1)\n"),
    "a.sh": (["shellcheck"], "#!/bin/sh\nls $1\n", '#!/bin/sh\nls "$1"\n'),
    "a-python": (["ruff", "mypy"], "#!/usr/bin/env python3\nprint(x)\n", "#!/usr/bin/python3\n"),
    "a-shell": (["shellcheck"], "#!/usr/bin/env bash\ncat $2\n", "#!/bin/bash\n"),
}
CHECKS = ["format", "clang-tidy", "ruff", "mypy", "shellcheck"]


def git(*args):
    config = ["-c", "user.name=test", "-c", "user.email=test@example.com", "-c", "commit.gpgSign=0"]
    return subprocess.check_output(["git", *config, *args], text=True).strip()


def commit():
    git("add", ".")
    git("commit", "-m", "Change files")


def write(name, text):
    Path(name).parent.mkdir(parents=True, exist_ok=True)
    Path(name).write_text(text)


class LintTest(unittest.TestCase):
    def setUp(self):
        scratch = self.enterContext(tempfile.TemporaryDirectory())
        os.chdir(scratch)
        self.addCleanup(os.chdir, ROOT)
        git("init", "-q")
        for name in ".clang-format", ".clang-tidy", ".ruff.toml", ".shellcheckrc", ".gitignore":
            shutil.copy(ROOT / name, name)
        write("CMakeLists.txt", CMAKE)
        write("src/user.cpp", '#include "src/new/a.hpp"\n')
        for name, (_, bad, _) in SAMPLES.items():
            write(f"src/old-{name}", bad)
        commit()
        script = (ROOT / "tests/rules/lint/lint.py").read_text()
        write("build/rules/lint/lint.py", re.sub("[0-9a-f]{40}", git("rev-parse", "HEAD"), script))

    def expect(self, check, rejected=()):
        build = ["build/cmake"] if check.startswith("clang-tidy") else []
        command = [sys.executable, "build/rules/lint/lint.py", check, *build]
        done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        if done.returncode == 77:
            self.skipTest(done.stdout.strip().removeprefix("skipped: "))
        self.assertEqual(done.returncode, 1 if rejected else 0, done.stdout)
        self.assertNotIn("src/old-", done.stdout)
        for name in rejected:
            self.assertRegex(done.stdout, rf"{re.escape(name)}(:| line )\d")

    def test_new_files_pass_until_they_are_bad(self):
        for name, (_, _, clean) in SAMPLES.items():
            write(f"src/{name}", clean)
        write("tests/untyped.py", "def f(x):\n    return x\n")
        commit()
        for check in CHECKS:
            self.expect(check)
        # The two C++ files also define the same name, so they cannot share a translation unit.
        for name, (_, bad, _) in SAMPLES.items():
            write(f"src/{name}", bad)
        for check in CHECKS:
            self.expect(check, [f"src/{name}" for name in SAMPLES if check in SAMPLES[name][0]])

    def test_headers_are_checked_only_if_they_are_new(self):
        mistake = "#pragma once\ninline bool same(int x) { return x == x; }\n"
        write("src/old-a.hpp", mistake)
        write("src/a.cpp", '#include "src/old-a.hpp"\n')
        self.expect("clang-tidy")
        write("src/new/a.hpp", mistake)
        self.expect("clang-tidy", ["src/new/a.hpp"])

    def test_a_cached_file_is_checked_again_when_its_header_changes(self):
        write("src/a.cpp", '#include "src/old-a.hpp"\nint half(int x) { return x / kTwo; }\n')
        write("src/old-a.hpp", "constexpr int kTwo = 2;\n")
        self.expect("clang-tidy")
        write("src/old-a.hpp", "")
        self.expect("clang-tidy", ["src/a.cpp"])

    def test_only_files_that_changed_since_the_recorded_commit_are_checked_again(self):
        write("src/a.cpp", NULL_READ)
        self.expect("clang-tidy-changed", ["src/a.cpp"])
        commit()
        self.expect("clang-tidy-changed", ["src/a.cpp"])
        script = Path("build/rules/lint/lint.py")
        script.write_text(re.sub(r"(?m)^TIDY_PASSED = .*", f'TIDY_PASSED = "{git("rev-parse", "HEAD")}"', script.read_text()))
        self.expect("clang-tidy-changed")
        self.expect("clang-tidy", ["src/a.cpp"])
        write("src/a.cpp", NULL_READ + "\n")
        self.expect("clang-tidy-changed", ["src/a.cpp"])
        git("checkout", "src/a.cpp")
        write(".clang-tidy", Path(".clang-tidy").read_text() + "\n")
        self.expect("clang-tidy-changed", ["src/a.cpp"])

    def test_old_files_stay_exempt_when_they_are_moved_and_rewritten(self):
        for name in SAMPLES:
            git("mv", f"src/old-{name}", f"src/moved-{name}")
        commit()
        for name, (_, bad, _) in SAMPLES.items():
            write(f"src/moved-{name}", bad + f"{name} was rewritten (\n" * 50)
        commit()
        for name in SAMPLES:
            os.rename(f"src/moved-{name}", f"src/untracked-{name}")
        for check in CHECKS:
            self.expect(check)


if __name__ == "__main__":
    if not shutil.which("git"):
        print("skipped: git is not installed")
        sys.exit(77)
    result = unittest.main(exit=False).result
    if result.wasSuccessful() and result.skipped:
        print(f"skipped: {result.skipped[0][1]}")
        sys.exit(77)
    sys.exit(not result.wasSuccessful())
