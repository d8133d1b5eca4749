"""Checks that the headers which the manual and its examples use exist, and are installed."""

import re
import unittest
from collections.abc import Iterable
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
PATH = r"(?:model|protocols|sim)/[\w/]+\.h(?:pp)?\b"
EXAMPLES = ["scenarios", "sim/init/templates", "tests/e2e/install/project"]


def is_installed(path: str) -> bool:
    """Follows the rule for headers in sim/install/install.cmake."""
    omitted = re.match(r"sim/(app|cmake|distributions|explore|init|install|play|rerun|serve)/|.*/schema_values\.hpp", path)
    return (ROOT / path).is_file() and path.endswith((".hpp", "/rejoin_system.h")) and not omitted


def matches(pattern: str, files: Iterable[Path]) -> set[str]:
    return {match for file in files for match in re.findall(pattern, file.read_text(encoding="utf-8"))}


def included_by(files: Iterable[Path]) -> set[str]:
    return matches(f'#include "({PATH})"', files)


class Paths(unittest.TestCase):
    def test_every_header_that_the_manual_names_exists(self) -> None:
        named = matches(f"`({PATH})`", [ROOT / "README.md", *(ROOT / "sim/manual").rglob("*.md")])
        self.assertIn("model/env.hpp", named)
        self.assertEqual([path for path in named if not (ROOT / path).is_file()], [])

    def test_public_headers_are_installed_with_all_that_they_include(self) -> None:
        page = (ROOT / "sim/manual/internals/plugins.md").read_text(encoding="utf-8")
        listed = set(re.findall(PATH, page.partition("## Public headers")[2].partition("\n#")[0]))
        used = included_by(file for folder in EXAMPLES for file in (ROOT / folder).rglob("*.[ch]pp"))
        self.assertIn("model/env.hpp", listed)
        self.assertIn("sim/faults/fault.hpp", used)
        new, seen = listed | used, set()
        while new:
            self.assertEqual([path for path in new if not is_installed(path)], [])
            seen |= new
            new = included_by(ROOT / path for path in new) - seen


if __name__ == "__main__":
    unittest.main()
