"""Reads the repository's Markdown files for the tests of the manual."""

import re
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
MANUAL = ROOT / "sim" / "manual"
FENCED_BLOCK = re.compile(r"^```(\w*)\n(.*?)^```$", re.MULTILINE | re.DOTALL)


@dataclass(frozen=True)
class Block:
    """A fenced code block."""

    language: str
    text: str
    file_name: str | None  # set if the text before the block ends with "as `NAME`:"


def blocks(page: str) -> list[Block]:
    result = []
    for match in FENCED_BLOCK.finditer(page):
        named = re.search(r"\bas\s+`([^`]+)`:\s*\Z", page[: match.start()])
        result.append(Block(match[1], match[2], named[1] if named else None))
    return result


def prose(page: str) -> str:
    """The page without its code blocks."""
    return FENCED_BLOCK.sub("", page)
