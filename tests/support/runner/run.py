"""Selects tests by tier and name, says what they need, and runs them with ctest.

`./dev test` calls `needs`, installs and builds what it prints, and then calls `run`. Doctest cases
are read from the sources, because the selection has to be known before anything is built.
"""

import argparse
import json
import os
import re
import subprocess
import sys
from collections import Counter
from dataclasses import dataclass
from pathlib import Path
from xml.etree import ElementTree

from sample import share_of

TIERS = ("default", "extended", "nightly", "campaign")
# The parts of the nightly tier, by the start of a test's name. The first match applies.
PARTS = {
    "sanitizers": r"e2e/builds: .* under ASan",
    "sources": r"e2e/builds|rules/",
    "builds": r"bench|e2e/cli: every example|e2e/install|oracles/digests|page",
    "servers": r"e2e/(deployments|machine|protocols|servers)|oracles/(defects|linux)|sim/servers",
    "store": r"",
}
SKIPS = "support/runner/skips.txt"
SLOWEST_SHOWN = 20
STRING = r'"(?:[^"\\]|\\.)*"'
CASE = re.compile(
    rf'^TEST_CASE(?:_FIXTURE)?\((?:\s*\w+,)?((?:\s*{STRING})+)(?:\s*\*\s*doctest::test_suite\("(\w+)"\))?',
    re.MULTILINE,
)


@dataclass(frozen=True)
class Test:
    name: str
    tier: str
    needs: tuple[str, ...]
    file: str = ""  # of a doctest case, relative to tests/

    def part(self) -> str:
        return next(part for part, start in PARTS.items() if re.match(start, self.name))

    def alias(self, aliases: list[tuple[str, str]]) -> str:
        folder, colon, claim = self.name.partition(":")
        listed = (alias for start, alias in aliases if (self.file or self.name).startswith(start))
        return next(listed, folder.rpartition("/")[2]) + colon + claim


def cases_in(folder: Path, with_planted_bugs: bool) -> list[tuple[str, str, Path]]:
    """The name, tier and file of each doctest case."""
    cases = []
    for source in sorted(folder.glob("*.cpp")):
        text = source.read_text(encoding="utf-8")
        if not with_planted_bugs:
            text = re.sub(r"^#ifdef REJOIN_HUNT$.*?^#endif", "", text, flags=re.MULTILINE | re.DOTALL)
        for title, tier in CASE.findall(text):
            name = "".join(json.loads(part) for part in re.findall(STRING, title))
            cases.append((name, tier or "default", source))
    return cases


def known_tests(sources: Path, build: Path) -> list[Test]:
    """Every test, from needs.tsv (see register.cmake) and the sources."""
    tests = []
    unsupported = set()  # folders that cannot be compiled for this processor
    folders: dict[str, dict[str, tuple[str, ...]]] = {}
    for line in (build / "tests/needs.tsv").read_text(encoding="utf-8").splitlines():
        kind, name, tier, needs = line.split("\t")
        if kind == "test":
            tests.append(Test(name, tier, tuple(needs.split())))
        elif kind == "folder":
            folders.setdefault(name, {})[tier] = tuple(needs.split())
        else:
            unsupported.add(name)
    for prefix, needs_by_tier in folders.items():
        for title, own_tier, source in cases_in(sources / prefix.split()[0], prefix.endswith(" hunt")):
            tier = own_tier if own_tier in needs_by_tier else "extended"
            tests.append(Test(f"{prefix}: {title}", tier, needs_by_tier[tier], str(source.relative_to(sources))))
    with_cases = {str(source.parent.relative_to(sources)) for source in sources.rglob("*_test.cpp")}
    for folder in with_cases - set(folders) - unsupported:
        sys.exit(f"error: no rejoin_suite in tests/CMakeLists.txt has the folder tests/{folder}")
    return tests


def named(tests: list[Test], name: str) -> list[Test]:
    aliases = read_pairs(Path(__file__).with_name("aliases.txt"))
    if name.startswith(("tests/", "./tests/")):  # a path, as the shell completes it
        path = Path(name).relative_to("tests")
        return [test for test in tests if Path(test.file or test.name.partition(":")[0]).is_relative_to(path)]
    for pattern in (re.escape(name), name):
        try:
            search = re.compile(pattern).search
        except re.error:
            break
        if chosen := [test for test in tests if search(test.name) or search(test.alias(aliases))]:
            return chosen
    return []


def select(tests: list[Test], tiers: set[str], name: str | None) -> list[Test]:
    if name is None:
        return [test for test in tests if test.tier in (tiers or {"default"})]
    matching = named(tests, name)
    # A nightly test builds for minutes, so a common word must not select one by accident.
    chosen = [test for test in matching if test.tier in (tiers or {"default", "extended"})]
    return chosen if chosen or len(tiers) == 1 else matching


def ctest_numbers(build: Path, chosen: list[Test], whole_tiers: bool) -> list[int]:
    """Fails if ctest and the sources disagree, since a test could then be left out unnoticed."""
    ctest = ["ctest", "--test-dir", str(build)]
    # The JSON has no numbers, and is sorted by cost.
    numbered = re.findall(r"^ +Test +#(\d+): (.*)$", subprocess.check_output([*ctest, "-N"], text=True), re.MULTILINE)
    numbers = {name: int(number) for number, name in numbered}
    listed = {}
    for test in json.loads(subprocess.check_output([*ctest, "--show-only=json-v1"]))["tests"]:
        labels = next((p["value"] for p in test.get("properties", []) if p["name"] == "LABELS"), [])
        tiers = [label for label in labels if label in TIERS]
        if len(tiers) != 1:
            sys.exit(f"error: `{test['name']}` must have exactly one tier: register it with rejoin_test")
        listed[test["name"], tiers[0]] = numbers[test["name"]]
    for name, tier in listed.keys() - {(test.name, test.tier) for test in chosen}:
        if whole_tiers and tier in {test.tier for test in chosen}:
            sys.exit(f"error: ctest has `{name}`, but the runner does not find it in the sources with that tier")
    for test in chosen:
        if (test.name, test.tier) not in listed:
            sys.exit(f"error: `{test.name}` is in the sources, but ctest has no such {test.tier} test")
    return [listed[test.name, test.tier] for test in chosen]


def read_pairs(path: Path) -> list[tuple[str, str]]:
    """Reads lines of the form `LEFT | RIGHT`."""
    lines = [line for line in path.read_text(encoding="utf-8").splitlines() if line and line[0] != "#"]
    return [(left.strip(), right.strip()) for left, _, right in (line.partition("|") for line in lines)]


def summarize(cases: list[ElementTree.Element], declared: list[tuple[str, str]], strict: bool) -> bool:
    """Prints skips, failures and totals. Returns whether the run passed."""
    counts: Counter[str] = Counter()
    skips, failures = [], []
    for case in cases:
        name = case.attrib["name"]
        reasons = re.findall(r"^skipped: (.+)$", case.findtext("system-out", ""), re.MULTILINE)
        outcome = "passed" if case.attrib["status"] == "run" else "failed"
        # ctest also says "skipped" of a test whose program is missing or whose fixture failed.
        if case.find("skipped[@message='SKIP_RETURN_CODE=77']") is not None:
            outcome, reasons = "skipped", reasons or ["no reason given"]
        if outcome == "failed":
            failures.append(name)
        for reason in dict.fromkeys(reasons):
            known = any(name.startswith(test) and re.fullmatch(why, reason) for test, why in declared)
            skips.append(f"{name}\n    {'in part: ' if outcome == 'passed' else ''}{reason}")
            if strict and not known and outcome != "failed":
                outcome = "failed"
                failures.append(f"{name}\n    skipped for a reason that tests/{SKIPS} does not declare")
        counts[outcome] += 1
    for title, entries in (("Skipped", skips), ("Failed", failures)):
        if entries:
            print(f"\n{title}:", *entries, sep="\n  ")
    print(f"\n{counts['passed']} passed, {counts['failed']} failed, {counts['skipped']} skipped")
    return not failures


def print_slowest(cases: list[ElementTree.Element]) -> None:
    times = sorted(((float(case.attrib["time"]), case.attrib["name"]) for case in cases), reverse=True)
    print("\nSlowest tests:")
    for seconds, name in times[:SLOWEST_SHOWN]:
        print(f"{seconds:8.1f} s  {name}")


def run(sources: Path, build: Path, selection: list[int], has_tiers: bool) -> bool:
    numbers = ",".join(map(str, [0, 0, 0, *selection]))
    results = build / "tests/results.xml"
    results.unlink(missing_ok=True)
    # Tests of real clusters and engines mostly wait, and one more job keeps the cores busy meanwhile.
    jobs = len(os.sched_getaffinity(0)) + 1
    status = subprocess.call(
        ["ctest", "--test-dir", build, "-I", numbers, f"-j{jobs}", "--progress", "--output-on-failure"]
        + ["--no-label-summary", "--no-tests=error", "--output-junit", results]
        + ["--test-output-size-passed", str(1 << 24)]  # or it cuts off the reasons for skips
    )
    cases = list(ElementTree.parse(results).iter("testcase")) if results.exists() else []
    if len(cases) < len(selection):
        sys.exit(f"error: ctest ran only {len(cases)} of {len(selection)} tests")
    if has_tiers:
        print_slowest(cases)
    strict = has_tiers or os.environ.get("REJOIN_STRICT_SKIPS") == "ON"
    return summarize(cases, read_pairs(sources / SKIPS), strict) and status == 0


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("action", choices=["needs", "run"])
    parser.add_argument("build", type=lambda path: Path(path).resolve())
    parser.add_argument(
        "--tier",
        dest="tiers",
        action="append",
        default=[],
        choices=TIERS,
        help="run this tier, fail on undeclared skips and list the slowest tests; may be repeated",
    )
    parser.add_argument("--part", choices=PARTS, help="only the tests of this part")
    parser.add_argument("--name", help="only the tests whose name or alias contains or matches this")
    parser.add_argument("--sample", type=int, metavar="DAY", help="only the scripts whose turn it is on this day")
    parser.add_argument("--sources", type=Path, default=Path(__file__).resolve().parents[2])
    args = parser.parse_args()
    chosen = select(known_tests(args.sources, args.build), set(args.tiers), args.name)
    chosen = [test for test in chosen if args.part in (None, test.part())]
    if args.sample is not None:
        scripts = [test for test in chosen if not test.file]
        chosen = [test for test in chosen if test.file] + share_of(args.sample, scripts)
    if not chosen and args.part:
        parser.error(f"no selected test belongs to the part {args.part}")
    if not chosen:
        within = f" (tiers searched: {', '.join(args.tiers)})" if args.tiers else ""
        print(f"error: no test has `{args.name}` in its name, which is `FOLDER: claim`{within}", file=sys.stderr)
        return 2
    if args.action == "needs":
        print(*dict.fromkeys(need for test in chosen for need in test.needs), sep="\n")
        return 0
    numbers = ctest_numbers(args.build, chosen, args.name is None and args.part is None and args.sample is None)
    return 0 if run(args.sources, args.build, numbers, has_tiers=bool(args.tiers)) else 1


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit(130)
