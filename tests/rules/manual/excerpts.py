"""Selects the parts of a command's output that a page shows, and masks the parts that vary.

Parts are selected by the structure of the output, not by line numbers, so that an excerpt survives
changes to the wording. sim/manual/internals/contributing.md lists the selectors.
"""

import re
from collections.abc import Sequence
from itertools import takewhile

GAP = "[...]"

# These depend on the real clock or on the build, not on the scenario and the seed.
VARYING = re.compile(
    r"[\d.,]+\s+((seeds|runs|schedules)/s|s/(seed|run|schedule))"
    r"|\([\d.,]+ (ms|s|min)\)"
    r"|(?<=virtual time in )[\d.,]+ (ms|s|min)"
    r"|\d{4}-\d\d-\d\d \d\d:\d\d"
    r"|\n +commit:? +\S+( \(of rejoin\))?$",
    re.MULTILINE,
)


def masked(text: str) -> str:
    return VARYING.sub("", text)


def verdicts(text: str) -> list[str]:
    return re.findall(r"^(?:PASS|FAIL|UNKNOWN|VACUOUS|UNBOUNDED)\b", text, re.MULTILINE)


def indentation(line: str) -> int:
    return len(line) - len(line.lstrip())


def statement(lines: list[str], start: int) -> range:
    """A line, and the lines after it that are indented further."""
    end = start + 1
    while end < len(lines) and indentation(lines[end]) > indentation(lines[start]):
        end += 1
    return range(start, end)


def paragraphs(lines: list[str]) -> list[range]:
    blanks = [-1, *(n for n, line in enumerate(lines) if not line), len(lines)]
    between = (range(blanks[n] + 1, blanks[n + 1]) for n in range(len(blanks) - 1))
    return [paragraph for paragraph in between if paragraph]


def table(lines: list[str], start: int, header: str) -> list[int]:
    """A table, which continues in further paragraphs if it is too wide."""
    parts = takewhile(lambda part: re.search(header, lines[start + part[0]]), paragraphs(lines[start:]))
    return [start + n for part in parts for n in part]


def select(lines: list[str], selector: str) -> Sequence[int]:
    """The lines of one part. Raises ValueError if the output does not have that part."""
    if selector == "verdict":
        return statement(lines, 0)
    if selector == "summary":
        return paragraphs(lines)[0]
    parsed = re.fullmatch(r"(paragraph |table )?/(.+)/", selector)
    if not parsed:
        raise ValueError(f"unknown selector {selector!r}")
    for number, line in enumerate(lines):
        if line and re.search(parsed[2], line):
            if parsed[1] == "table ":
                return table(lines, number, parsed[2])
            if parsed[1]:
                return next(each for each in paragraphs(lines) if number in each)
            return statement(lines, number)
    raise ValueError(f"no line matches {selector}")


def excerpt(output: str, show: str | None) -> list[str]:
    """The selected lines in their original order, with GAP wherever text is left out."""
    lines = [line.rstrip() for line in output.strip("\n").splitlines()]
    if show == "nothing":
        return []
    if show is None or not lines:
        return lines
    kept = sorted({n for selector in show.split("; ") for n in select(lines, selector)})
    result: list[str] = []
    position = 0
    for number in [*kept, len(lines)]:
        skipped = lines[position:number]
        result += [GAP] if any(skipped) else skipped
        result += lines[number : number + 1]
        position = number + 1
    return result
