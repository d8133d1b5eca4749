"""Checks the links of all Markdown files."""

import os
import re
import unittest
from pathlib import Path

from markdown import MANUAL, ROOT, prose


def pages() -> list[Path]:
    """All Markdown files, except those of builds, results and installed packages."""
    found = []
    for directory, children, files in os.walk(ROOT):
        ignored = {"node_modules", "target", ".git", "env", "py"}
        if Path(directory) != MANUAL:
            ignored |= {"build", "results"}
        children[:] = [
            name for name in children
            if name not in ignored and (name == ".github" or not name.startswith("."))
        ]
        found += [Path(directory, name) for name in files if name.endswith(".md")]
    return sorted(found)


def anchors(page: str) -> set[str]:
    """The anchors that GitHub gives to the headings."""
    result: set[str] = set()
    for heading in re.findall(r"^#+ (.*)$", prose(page), re.MULTILINE):
        base = re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-")
        anchor, repeats = base, 0
        while anchor in result:
            repeats += 1
            anchor = f"{base}-{repeats}"
        result.add(anchor)
    return result


def relative_links(page: str) -> list[str]:
    without_code = re.sub(r"`[^`]*`", "", prose(page))
    targets = re.findall(r"\]\(([^)\s]+)\)", without_code)
    return [target for target in targets if not re.match(r"[a-z]+:", target)]


def resolves(source: Path, link: str) -> bool:
    path, _, anchor = link.partition("#")
    target = source.parent / path if path else source
    if not anchor:
        return target.exists()
    return target.is_file() and anchor in anchors(target.read_text(encoding="utf-8"))


class Pages(unittest.TestCase):
    maxDiff = None

    def test_relative_links_resolve(self) -> None:
        broken = [
            f"{page.relative_to(ROOT)}: {link}"
            for page in pages()
            for link in relative_links(page.read_text(encoding="utf-8"))
            if not resolves(page, link)
        ]
        self.assertEqual(broken, [])

    def test_broken_links_are_detected(self) -> None:
        readme = ROOT / "README.md"
        self.assertEqual(relative_links("[a](b.md#c) `[d](e)` [f](https://g)"), ["b.md#c"])
        self.assertTrue(resolves(readme, "#rejoin"))
        self.assertFalse(resolves(readme, "#no-such-heading"))
        self.assertFalse(resolves(readme, "no-such-page.md"))

    def test_the_index_lists_every_page(self) -> None:
        index = MANUAL / "README.md"
        listed = {MANUAL / link for link in relative_links(index.read_text(encoding="utf-8"))}
        self.assertEqual(set(MANUAL.rglob("*.md")) - listed, {index})


if __name__ == "__main__":
    unittest.main()
