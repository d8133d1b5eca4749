"""Prepares the pages that MkDocs reads, and derives the navigation from the manual's index.

The manual becomes the top of the site. Scenarios, example sources, pictures and the project's README
are copied next to it. A link to any other file becomes the path of that file in the source. A broken
link stays broken, so that MkDocs reports it.
"""

import os
import re
import shutil
from pathlib import Path

# A page, or a title with the entries below it.
Entry = str | dict[str, "str | list[Entry]"]

# Code is matched too, so that text in it is never taken for a link.
CODE_OR_LINK = re.compile(
    r"^ *(?P<fence>```+).*?^ *(?P=fence)$|`[^`]*`"
    r"|(?P<image>!?)\[(?P<text>(?:`[^`]*`|!\[[^]]*\]\([^)]*\)|[^][`])*)\]\((?P<target>[^)\s]+)\)",
    re.MULTILINE | re.DOTALL,
)
NOT_SEARCHED = "---\nsearch:\n  exclude: true\n---\n"
# Running or building an example leaves these behind.
OUTPUT_DIRECTORIES = {"__pycache__", "build", "env", "node_modules", "py", "results", "target"}
LANGUAGES = {".cpp": "cpp", ".hpp": "cpp", ".h": "c", ".py": "python", ".rs": "rust"}


def navigation(index: str) -> list[Entry]:
    """Returns the pages in the order of the index, each under the title that it gives itself.

    A heading starts a section, and a line of text that ends with a colon starts a group in it.
    The pages in a directory `NAME/` are listed below `NAME.md`, if that comes first.
    """
    top: list[Entry] = ["README.md"]
    section = group = top
    below: dict[str, list[Entry]] = {}
    pages = [link["target"] for link in CODE_OR_LINK.finditer(index) if link["target"]]
    seen = {"README.md"}
    for block in re.split(r"\n\s*\n", index):
        if heading := re.match(r"## (.*)", block):
            section = group = []
            top.append({heading[1]: section})
        elif section is not top and (label := re.fullmatch(r"(\w[^][\n]*):", block)):
            group = []
            section.append({label[1]: group})
        for link in CODE_OR_LINK.finditer(block):
            page = (link["target"] or "").partition("#")[0]
            if page in seen or not re.fullmatch(r"\w[\w/-]*\.md", page):
                continue
            seen.add(page)
            stem = page.removesuffix(".md")
            if section is not top and any(other.startswith(f"{stem}/") for other in pages):
                below[stem] = [page]
                group.append({link["text"]: below[stem]})
            else:
                below.get(os.path.dirname(page), group).append(page)
    return top


def text_files(top: Path) -> list[Path]:
    found = []
    for directory, children, names in os.walk(top):
        children[:] = [name for name in children if name not in OUTPUT_DIRECTORIES and name[0] != "."]
        found += [Path(directory, name) for name in names if name[0] != "."]
    return sorted(file for file in found if file.is_file() and b"\0" not in file.read_bytes())


class Staging:
    """Writes the pages of the repository `root`, and the files that they link to, into `docs`."""

    def __init__(self, root: Path, docs: Path) -> None:
        self.root = root
        self.docs = docs
        self.manual = root / "sim/manual"
        self.examples = text_files(root / "scenarios")
        pictures = sorted(root.glob("reports/page/pictures/*.png"))
        # The place in `docs` of each file of the site.
        self.places = {file: docs / file.relative_to(root) for file in self.examples + pictures}
        self.places[root / "README.md"] = docs / "overview.md"
        for file in self.manual.rglob("*"):
            if file.is_file():
                self.places[file] = docs / file.relative_to(self.manual)
        self.linked_directories: set[Path] = set()

    def write(self) -> None:
        for file, place in self.places.items():
            place.parent.mkdir(parents=True, exist_ok=True)
            if file.suffix == ".md":
                header = "" if file.is_relative_to(self.manual) else NOT_SEARCHED
                place.write_text(header + self.with_site_links(file), encoding="utf-8")
            else:
                shutil.copyfile(file, place)
        for directory in self.linked_directories:
            self.write_listing(directory)

    def with_site_links(self, page: Path) -> str:
        def rewrite(link: re.Match[str]) -> str:
            if not link["target"] or re.match(r"[a-z]+:|#", link["target"]):
                return link[0]
            path, mark, anchor = link["target"].partition("#")
            target = Path(os.path.normpath(page.parent / path))
            if not target.exists() or not target.is_relative_to(self.root):
                return link[0]
            if place := self.page_for(target):
                relative = os.path.relpath(place, self.places[page].parent)
                text = CODE_OR_LINK.sub(rewrite, link["text"])  # it may be a picture
                return f"{link['image']}[{text}]({relative}{mark}{anchor})"
            name = f"`{target.relative_to(self.root)}`"
            if re.fullmatch(r"`[^`]*[/.][^`]*`", link["text"]) or link["text"] == name:
                return name
            return f"{link['text']} ({name} in the source)"

        return CODE_OR_LINK.sub(rewrite, page.read_text(encoding="utf-8"))

    def page_for(self, target: Path) -> Path | None:
        """Returns the file in `docs` that shows `target`, or None if the site leaves it out."""
        if target.is_dir():
            if not any(target in file.parents for file in self.examples):
                return self.places.get(target / "README.md")
            self.linked_directories.add(target)
            return self.docs / target.relative_to(self.root) / "README.md"
        if target in self.examples and target.suffix != ".md":
            return self.write_source_page(target)
        return self.places.get(target)

    def write_source_page(self, file: Path) -> Path:
        """A browser would download the file itself instead of showing it."""
        page = self.places[file].with_name(f"{file.name}.md")
        language = LANGUAGES.get(file.suffix, file.suffix[1:])
        page.parent.mkdir(parents=True, exist_ok=True)
        page.write_text(
            f"{NOT_SEARCHED}# `{file.name}`\n\n"
            f"This is [`{file.relative_to(self.root)}`]({file.name}) in the source.\n\n"
            f"``````{language}\n{file.read_text(encoding='utf-8').rstrip()}\n``````\n",
            encoding="utf-8",
        )
        return page

    def write_listing(self, directory: Path) -> None:
        """Lists the files of `directory` at the end of its README, or on a new page."""
        name = directory.relative_to(self.root)
        page = self.docs / name / "README.md"
        text = f"{NOT_SEARCHED}# `{name}`\n"
        if page.exists():
            text = page.read_text(encoding="utf-8") + "\n## Files\n"
        files = [file.relative_to(directory) for file in self.examples if directory in file.parents]
        text += "\n" + "".join(f"- [`{file}`]({file})\n" for file in files)
        page.write_text(text, encoding="utf-8")
