"""The generator of mutants, and the general search on a few planted bugs. The argument is rejoin-hunt."""

import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from mutants import mutants_of
from planted import hunt

PROGRAM = Path(sys.argv.pop(1))
SOURCE = """
void f() {
  int n = 0;  // if (a < b)
  CHECK_THAT(n == 0);
  if (a && g<int>(b || c) >= 2 && !MUTANT("x")) return;
  send("; if (x)",
       n);
}
"""


class Search(unittest.TestCase):
    def test_only_behaviour_is_mutated(self) -> None:
        dropped, *conditions = mutants_of("f.cpp", SOURCE)
        self.assertEqual(str(dropped), 'f.cpp:6: `send("; if (x)", n);` is dropped')
        self.assertEqual(dropped.switched(1).count("\n"), 1)
        changed = [" ".join(each.after.split()).removesuffix(' && !MUTANT("x")') for each in conditions]
        self.assertEqual(changed, ["g<int>(b || c) >= 2", "a", "a && g<int>(b || c) > 2"])

    def test_a_bug_that_no_client_would_notice_is_found_and_shrunk(self) -> None:
        with tempfile.TemporaryDirectory() as folder:
            self.assertIn(hunt(PROGRAM, "versions-dot-not-synced", folder, seconds=600), range(4))

    def test_a_false_assertion_shows_its_values(self) -> None:
        with tempfile.TemporaryDirectory() as folder:
            search = [PROGRAM, "--bug", "raft-vote-not-synced", "fuzz", "everything", "-x", "--no-shrink"]
            done = subprocess.run([*search, "--save-dir", folder], capture_output=True, text=True, check=False)
        self.assertRegex(" ".join(done.stdout.split()), r'only after its sync" failed on node-\d, with .* term: \d+, ')


unittest.main()
