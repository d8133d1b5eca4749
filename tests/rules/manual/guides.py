"""guides.py REJOIN [unittest arguments]: runs the commands that the README and the guides show.

Each page runs in its own scratch directory. sim/manual/internals/contributing.md describes the
conventions for files, commands and expected output.
"""

import os
import re
import subprocess
import sys
import tempfile
import unittest
from dataclasses import dataclass, field
from pathlib import Path

from markdown import MANUAL, ROOT, blocks

GUIDES = sorted((MANUAL / "guides").glob("*.md"))
PAGES = [ROOT / "README.md", MANUAL / "getting-started.md", *GUIDES]
TIMEOUT_SECONDS = 300
CANNOT_TRACE = re.compile("may not be traced|cannot be handed over")


@dataclass
class Command:
    line: str
    status: int
    shown: list[str] = field(default_factory=list)


def commands(console: str) -> list[Command]:
    result = []
    for line in console.splitlines():
        if line.startswith("$ "):
            status = re.search(r"# exits with (\d+)$", line)
            result.append(Command(line[2:], int(status[1]) if status else 0))
        else:
            result[-1].shown.append(line)
    return result


def prints(output: str, shown: str) -> bool:
    """Whether the output has the line. Spacing is ignored, and `...` matches any text."""
    pattern = ".*".join(re.escape(part) for part in " ".join(shown.split()).split("..."))
    return any(re.fullmatch(pattern, " ".join(line.split())) for line in output.splitlines())


class Session:
    """A scratch directory with `rejoin` in PATH. Shell variables last between commands."""

    def __init__(self, scratch: Path, rejoin: Path) -> None:
        self.directory = scratch / "work"
        self.directory.mkdir()
        (self.directory / "scenarios").symlink_to(ROOT / "scenarios")
        (scratch / "rejoin").symlink_to(rejoin)
        self.assignments: list[str] = []
        # Without the variables of a CI job, to whose summary the commands would write.
        self.environment = {
            "PATH": f"{scratch}{os.pathsep}{os.environ['PATH']}",
            "HOME": os.environ.get("HOME", str(scratch)),
            "BROWSER": "true",
        }

    def run(self, line: str) -> subprocess.CompletedProcess[str]:
        script = "\n".join([*self.assignments, line])
        if re.match(r"\w+=", line):
            self.assignments.append(line)
        return subprocess.run(
            ["bash", "-e", "-c", script], cwd=self.directory, env=self.environment,
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
            encoding="utf-8", errors="replace", timeout=TIMEOUT_SECONDS, check=False,
        )


class Guides(unittest.TestCase):
    rejoin: Path

    def follow(self, page: Path, session: Session) -> None:
        for block in blocks(page.read_text(encoding="utf-8")):
            if block.file_name:
                (session.directory / block.file_name).write_text(block.text, encoding="utf-8")
            if block.language != "console":
                continue
            for command in commands(block.text):
                done = session.run(command.line)
                if CANNOT_TRACE.search(done.stdout):
                    print(f"skipped: {page.name}: this machine does not allow ptrace or seccomp")
                    return
                transcript = f"\n$ {command.line}\n{done.stdout}"
                self.assertEqual(done.returncode, command.status, transcript)
                for line in command.shown:
                    self.assertTrue(prints(done.stdout, line), f"no line {line!r} in{transcript}")

    def test_commands_do_what_the_pages_show(self) -> None:
        for page in PAGES:
            with self.subTest(page=page.name), tempfile.TemporaryDirectory() as scratch:
                self.follow(page, Session(Path(scratch), self.rejoin))

    def test_commands_that_are_not_run_say_what_they_need(self) -> None:
        for page in GUIDES:
            for block in blocks(page.read_text(encoding="utf-8")):
                if block.language in ("sh", ""):
                    self.assertRegex(block.text, r"\A# Needs ", page.name)

    def test_wrong_output_is_detected(self) -> None:
        self.assertTrue(prints("PASS  t0-t5\n", "PASS ..."))
        self.assertFalse(prints("FAIL t0-t5\n", "PASS ..."))
        self.assertFalse(prints("150 keys\n", "150"))


if __name__ == "__main__":
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    Guides.rejoin = Path(sys.argv.pop(1)).resolve()
    unittest.main()
