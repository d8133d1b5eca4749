"""plain_cmake.py COMPILER XXHASH_DIRECTORY [PREFIX...]: configures without options, as on another system."""

import json
import platform
import shlex
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
COMPILER, XXHASH, *PREFIXES = sys.argv[1:]


def configure(build, hidden, *flags):
    command = ["cmake", "-S", ROOT, "-B", build, "-G", "Ninja", f"-DCMAKE_CXX_COMPILER={COMPILER}", *flags]
    command += [f"-DCMAKE_DISABLE_FIND_PACKAGE_{package}=ON" for package in hidden]
    return subprocess.run(command, capture_output=True, text=True)


class PlainCMake(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        scratch = tempfile.TemporaryDirectory()
        cls.addClassCleanup(scratch.cleanup)
        cls.scratch = Path(scratch.name)
        cls.build = cls.scratch / "build"
        # A prefix with its own xxHash, and with kernel headers that are newer than any C library.
        include = cls.scratch / "prefix/include"
        (include / "asm").mkdir(parents=True)
        (include / "xxhash.h").write_text(f'#include "{XXHASH}/xxhash.h"\nint from_the_prefix;\n')
        (include / "asm/unistd_64.h").write_text("#include_next <asm/unistd_64.h>\n#define __NR_future_call 499\n")
        configured = configure(
            cls.build,
            ["doctest", "rapidcheck", "benchmark"],
            f"-DCMAKE_PREFIX_PATH={';'.join([str(include.parent), *PREFIXES])}",
            "-DREJOIN_UNITY=OFF",
            "-DCMAKE_DISABLE_PRECOMPILE_HEADERS=ON",
        )
        assert configured.returncode == 0, configured.stderr

    def compile(self, source, *flags):
        commands = json.loads((self.build / "compile_commands.json").read_text())
        words = shlex.split(next(entry["command"] for entry in commands if entry["file"] == str(ROOT / source)))
        return subprocess.check_output([*words[: words.index("-o")], *flags, ROOT / source], text=True)

    def test_only_the_program_is_built(self):
        commands = subprocess.check_output(["ninja", "-C", self.build, "-t", "commands"], text=True)
        self.assertIn("sim/app/main.cpp", commands)
        for part in ["/tests/", "/bench/", "rejoin-hunt", "libraft"]:
            self.assertNotIn(part, commands.replace(str(ROOT), ""))

    def test_nothing_is_written_outside_the_build_directory(self):
        targets = subprocess.check_output(["ninja", "-C", self.build, "-t", "targets", "all"], text=True)
        outputs = [line.rpartition(": ")[0] for line in targets.splitlines() if not line.endswith(": phony")]
        self.assertIn("rejoin", outputs)
        self.assertEqual([path for path in outputs if self.build not in (self.build / path).parents], [])

    def test_headers_come_from_the_prefix_where_they_were_found(self):
        self.assertTrue("from_the_prefix" in self.compile("model/hash.cpp", "-E"))

    @unittest.skipUnless(platform.machine() == "x86_64", "real programs need x86-64")
    def test_the_kernel_may_have_calls_that_the_c_library_does_not_know(self):
        self.compile("sim/servers/linux/syscalls/names.cpp", "-fsyntax-only")

    def test_all_missing_libraries_are_named_at_once(self):
        failed = configure(self.scratch / "other", ["fmt", "CLI11"])
        self.assertNotEqual(failed.returncode, 0)
        self.assertIn("fmt (Debian: libfmt-dev)", failed.stderr)
        self.assertIn("CLI11 (Debian: libcli11-dev)", failed.stderr)


unittest.main(argv=sys.argv[:1])
