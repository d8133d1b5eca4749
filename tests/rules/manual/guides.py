"""guides.py REJOIN [unittest arguments]: checks the output that the README and the manual show.

Each page, or sequence of pages, runs in its own scratch directory, on a terminal of 80 columns and
without the repository's files. UPDATE_GOLDEN=1 rewrites the output in the pages, and
REJOIN_PAGES=REGEX selects pages by their paths. sim/manual/internals/contributing.md describes the
conventions for files, commands and excerpts.
"""

import os
import re
import subprocess
import sys
import tempfile
import unittest
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from excerpts import GAP, excerpt, masked, verdicts
from markdown import MANUAL, ROOT, Block, blocks
from terminal import COLUMNS, Terminal, too_wide

GUIDES = [MANUAL / "tutorial.md", MANUAL / "reference/causes.md", *sorted((MANUAL / "guides").glob("*.md"))]
PAGES = [ROOT / "README.md", *sorted(MANUAL.rglob("*.md"))]
# These pages follow one example, so each continues in the directory of the one before.
SERVICE_STEPS = [
    MANUAL / "guides" / name
    for name in ("servers.md", "run-checkup.md", "read-failure.md", "confirm-fix.md", "ci.md", "compare-designs.md")
]
# A run of an unmodified program depends on the versions of its interpreter and libraries. The
# output in these pages is generated too, but only its verdicts and exit statuses must match.
HOST_DEPENDENT = {*SERVICE_STEPS, MANUAL / "guides/maelstrom.md", MANUAL / "reference/clusters.md"}
OUTPUT_LINES_MIN = 3
TIMEOUT_SECONDS = 300
INVALID_INPUT = 2
PRINTS_A_FILE = re.compile(r"(.*&& )?(cat|head|tail|grep) |rejoin validate .*--resolved")  # it is copied whole
CANNOT_TRACE = re.compile("may not be traced|cannot be handed over")


def output_lines(page: str) -> list[str]:
    return [
        line
        for block in blocks(page) if block.language == "console"
        for line in block.text.splitlines()
        if line and line != GAP and not line.startswith("$ ") and not line.endswith("...")
    ]


def sequences(pattern: str) -> list[list[Path]]:
    """The pages whose paths match, each after the pages that it continues."""
    selected = [page for page in PAGES if re.search(pattern, str(page.relative_to(ROOT)))]
    result = [[page] for page in selected if page not in SERVICE_STEPS]
    if steps := [SERVICE_STEPS.index(page) for page in selected if page in SERVICE_STEPS]:
        result.append(SERVICE_STEPS[: max(steps) + 1])
    return result


class Session:
    """A scratch directory with `rejoin` in PATH. Shell variables and `cd` last between commands."""

    def __init__(self, scratch: Path, rejoin: Path) -> None:
        self.directory = scratch / "work"
        self.directory.mkdir()
        self.wide_lines: list[str] = []
        (scratch / "rejoin").symlink_to(rejoin)
        self.assignments: list[str] = []
        # Without the variables of a CI job, to whose summary the commands would write.
        self.environment = {
            "PATH": f"{scratch}{os.pathsep}{os.environ['PATH']}",
            "HOME": os.environ.get("HOME", str(scratch)),
            # Go may have to download modules.
            **{name: value for name, value in os.environ.items() if re.match(r"GO|SSL_CERT_|(?i:\w+_proxy)", name)},
            "BROWSER": "true",
            "NO_COLOR": "1",
            "REJOIN_PROGRESS": "off",
            "GIT_CEILING_DIRECTORIES": str(scratch),
        }

    def run(self, line: str) -> str:
        """Runs a command, checks its exit status, and returns the output for the page."""
        if moved := re.fullmatch(r"cd (\S+)", line):
            self.directory = (self.directory / moved[1]).resolve(strict=True)
            return ""
        command = re.sub(r"^\./dev (?:rejoin |(?=run ))", "REJOIN_PROGRAM_WORDS='./dev rejoin' rejoin ", line)
        script = "\n".join([*self.assignments, command])
        if re.match(r"\w+=", line):
            self.assignments.append(line)
        terminals = Terminal(), Terminal()
        try:
            done = subprocess.run(
                ["bash", "-e", "-c", script], cwd=self.directory, env=self.environment, stdin=subprocess.DEVNULL,
                stdout=terminals[0].file, stderr=terminals[1].file, timeout=TIMEOUT_SECONDS, check=False,
            )
        finally:
            stdout, stderr = (terminal.close() for terminal in terminals)
        both = stderr + stdout
        if CANNOT_TRACE.search(" ".join(both.split())):
            raise unittest.SkipTest("this machine does not allow ptrace or seccomp")
        if "module requires Go" in both or "package maps is not in" in both:
            raise unittest.SkipTest("this version of Go is too old")
        status = re.search(r"# exits with (\d+)$", line)
        if done.returncode != (int(status[1]) if status else 0):
            raise AssertionError(f"unexpected exit status {done.returncode}\n$ {line}\n{both}")
        # Standard error also carries progress, which depends on the speed of the machine.
        output = both if done.returncode == INVALID_INPUT else stdout
        if not PRINTS_A_FILE.match(line):
            self.wide_lines += [f"{line}\n{each}" for each in too_wide(both.replace(str(self.directory), "."))]
        return output.replace(str(self.directory), ".")

    def transcript(self, block: Block) -> str:
        """The commands of a console block, each followed by the output that it gives now."""
        lines = []
        for line in block.text.splitlines():
            if line.startswith("$ "):
                output = self.run(line[2:])
                try:
                    lines += [line, *excerpt(output, block.show)]
                except ValueError as error:
                    raise AssertionError(f"{error}\n{line}\n{output}") from None
        return "\n".join(lines) + "\n"


@contextmanager
def new_session(rejoin: Path) -> Iterator[Session]:
    with tempfile.TemporaryDirectory() as scratch:
        yield Session(Path(scratch), rejoin)


def regenerated(page: str, session: Session) -> str:
    """The page with current output. A block that differs only in masked text stays as it is."""
    result, position = "", 0
    for block in blocks(page):
        if block.file_name:
            (session.directory / block.file_name).write_text(block.text, encoding="utf-8")
        if block.language != "console":
            continue
        current = session.transcript(block)
        if masked(current) != masked(block.text):
            result += page[position : block.span[0]] + current
            position = block.span[1]
    return result + page[position:]


class Guides(unittest.TestCase):
    maxDiff = None
    rejoin: Path

    def check(self, page: Path, session: Session) -> None:
        shown = page.read_text(encoding="utf-8")
        current = regenerated(shown, session)
        wide_lines, session.wide_lines = session.wide_lines, []
        with self.subTest("width", page=page.name):
            self.assertFalse(wide_lines, f"lines exceed {COLUMNS} columns:\n" + "\n".join(wide_lines))
        hint = "to regenerate the page: UPDATE_GOLDEN=1 ./dev test 'commands of the guides'"
        if current == shown:
            return
        if os.environ.get("UPDATE_GOLDEN") == "1":
            page.write_text(current, encoding="utf-8")
            return
        with self.subTest("output", page=page.name):
            # The width of a masked number can move a line break.
            if page not in HOST_DEPENDENT and masked(shown).split() != masked(current).split():
                self.assertEqual(shown, current, hint)
            self.assertEqual(verdicts(shown), verdicts(current), hint)

    def test_commands_print_what_the_pages_show(self) -> None:
        for pages in sequences(os.environ.get("REJOIN_PAGES", "")):
            name = str(pages[0].relative_to(ROOT))
            with self.subTest(page=name), new_session(self.rejoin) as session:
                try:
                    for page in pages:
                        self.check(page, session)
                except unittest.SkipTest as reason:
                    print(f"skipped: {name}: {reason}")

    def test_every_guide_shows_real_output(self) -> None:
        without = [
            page.name for page in [ROOT / "README.md", MANUAL / "getting-started.md", *GUIDES]
            if len(output_lines(page.read_text(encoding="utf-8"))) < OUTPUT_LINES_MIN
        ]
        self.assertEqual(without, [])

    def test_commands_that_are_not_run_say_what_they_need(self) -> None:
        for page in GUIDES:
            for block in blocks(page.read_text(encoding="utf-8")):
                if block.language in ("sh", ""):
                    self.assertRegex(block.text, r"\A# Needs ", page.name)


class Conventions(unittest.TestCase):
    REPORT = "FAIL a,\n  b\nWhy: c\n  d\nChecked: e\n\nTimeline\n  T0\n\nNext\n"

    def setUp(self) -> None:
        self.session = self.enterContext(new_session(Guides.rejoin))

    def test_a_step_runs_after_the_steps_before_it(self) -> None:
        self.assertEqual(sequences("guides/read-failure"), [SERVICE_STEPS[:3]])
        self.assertEqual(sequences("tutorial"), [[MANUAL / "tutorial.md"]])

    def test_wrong_output_is_replaced_and_the_selector_stays(self) -> None:
        page = "Text.\n\n<!-- show: /2/ -->\n```console\n$ seq 2\n{}\n```\n\nMore.\n"
        right = page.format(f"{GAP}\n2")
        self.assertEqual(regenerated(page.format("3"), self.session), right)
        self.assertEqual(regenerated(right, self.session), right)

    def test_only_commands_and_paths_may_exceed_the_terminal(self) -> None:
        words, path = "word " * 17, "results/" + "x" * 80
        self.assertEqual(too_wide(f"{words}\nNext: rejoin run {words}\n  saved  {path}"), [words])
        regenerated("```console\n$ test -t 1 && seq -s ' ' 50\n```\n", self.session)
        self.assertEqual(len(self.session.wide_lines), 1)

    def test_a_wrong_exit_status_is_never_accepted(self) -> None:
        with self.assertRaisesRegex(AssertionError, "exit status 0"):
            regenerated("```console\n$ true   # exits with 1\n```\n", self.session)

    def test_excerpts_keep_whole_statements_and_mark_gaps(self) -> None:
        self.assertEqual(excerpt(self.REPORT, "verdict"), ["FAIL a,", "  b", GAP])
        self.assertEqual(excerpt(self.REPORT, "/^Why/"), [GAP, "Why: c", "  d", GAP])
        self.assertEqual(
            excerpt(self.REPORT, "summary; paragraph /T0/"), [*self.REPORT.split("\n")[:8], GAP]
        )

    def test_a_table_includes_its_further_parts(self) -> None:
        parts = ["  name  a", "  x     1", "", "  name  b", "  x     2"]
        self.assertEqual(excerpt("\n".join(["PASS", "", *parts, "", "Next"]), "table /^  name/"), [GAP, *parts, GAP])

    def test_a_selector_that_matches_nothing_is_an_error(self) -> None:
        for show in ("/^Cause/", "sumary"):
            with self.assertRaises(ValueError):
                excerpt(self.REPORT, show)

    def test_real_time_is_masked_and_virtual_time_is_not(self) -> None:
        self.assertEqual(masked("1,200 seeds/s (0.1 s)"), masked("1.1 s/seed (12.0 s)"))
        self.assertNotEqual(masked("at 58.866s"), masked("at 58.867s"))

    def test_a_placeholder_is_not_real_output(self) -> None:
        self.assertEqual(output_lines(f"```console\n$ rejoin run a\nPASS ...\n{GAP}\n```\n"), [])


if __name__ == "__main__":
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    Guides.rejoin = Path(sys.argv.pop(1)).resolve()
    unittest.main()
