"""Checks that the stable headers exist, and that the paths of installed headers keep working."""

import re
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
# Every header that these commits installed must keep its path.
COMMITS = ["5aadbb8d83343b2dfaa0aee1d409df8d6f5040a8", "66737e8c318c5f7d78fcd32d23a71f1ce20639f1"]


def is_installed(path: str) -> bool:
    """Follows the rule for headers in sim/install/install.cmake."""
    header = re.fullmatch(r"(model|protocols|sim)/.*(\.hpp|/rejoin_system\.h)", path)
    omitted = re.match(r"sim/(app|cmake|distributions|explore|install|play|serve)/|.*/schema_values\.hpp", path)
    return bool(header) and not omitted


def is_available(path: str) -> bool:
    return is_installed(path) and (ROOT / path).is_file()


def forwarding_headers() -> dict[str, list[str]]:
    """Installs the forwarding headers, and returns the includes of each."""
    with tempfile.TemporaryDirectory() as prefix:
        options = [f"-DCMAKE_INSTALL_PREFIX={prefix}", f"-Dforwarding={prefix}/generated"]
        subprocess.check_output(["cmake", *options, "-P", ROOT / "sim/install/forwarding.cmake"])
        top = Path(prefix, "include/rejoin")
        return {
            str(header.relative_to(top)): re.findall(r'#include "(.*)"', header.read_text())
            for header in top.rglob("*.h*")
        }


class Paths(unittest.TestCase):
    def test_the_stable_headers_exist(self) -> None:
        page = (ROOT / "sim/manual/internals/plugins.md").read_text(encoding="utf-8")
        section = page.partition("## Public headers")[2].partition("\n#")[0]
        stable = re.findall(r"`([^`\s]+\.h(?:pp)?)`", section)
        self.assertIn("model/env.hpp", stable)
        self.assertEqual([path for path in stable if not is_available(path)], [])

    def test_forwarding_headers_lead_to_installed_headers(self) -> None:
        headers = forwarding_headers()
        self.assertEqual(headers["sim/run/verdict.hpp"], ["sim/run/verdict/verdict.hpp"])
        for old, targets in headers.items():
            with self.subTest(old):
                self.assertFalse((ROOT / old).exists(), "it would overwrite a real header")
                self.assertTrue(targets and all(map(is_available, targets)), targets)

    def test_no_installed_path_is_lost(self) -> None:
        forwarded = forwarding_headers()
        for commit in COMMITS:
            command = ["git", "ls-tree", "-r", "--name-only", commit]
            tree = subprocess.run(command, cwd=ROOT, capture_output=True, text=True)
            if tree.returncode != 0:
                self.skipTest(f"git cannot read commit {commit[:8]}")
            installed = filter(is_installed, tree.stdout.splitlines())
            lost = [path for path in installed if not is_available(path) and path not in forwarded]
            self.assertEqual(lost, [], "add them to sim/install/moved_headers.txt")


if __name__ == "__main__":
    unittest.main()
