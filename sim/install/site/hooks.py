"""MkDocs hooks that render a page as GitHub does. See https://www.mkdocs.org/dev-guide/plugins/."""

import re
from collections.abc import Callable
from typing import Any


def github_anchors() -> Callable[[str, str], str]:
    """Returns a function that gives the anchor of each heading of one page, in order."""
    used: set[str] = set()

    def anchor_of(heading: str, _separator: str) -> str:
        base = re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-")
        anchor, repeats = base, 0
        while anchor in used:
            repeats += 1
            anchor = f"{base}-{repeats}"
        used.add(anchor)
        return anchor

    return anchor_of


def on_page_markdown(markdown: str, config: Any, **_: Any) -> str:
    config.mdx_configs["toc"]["slugify"] = github_anchors()
    return markdown


def on_page_content(html: str, page: Any, **_: Any) -> str:
    # In a table, GitHub reads `\|` as `|` even in code.
    html = re.sub(r"<td\b.*?</td>", lambda cell: cell[0].replace("\\|", "|"), html)
    # The theme loads Mermaid from a CDN unless it is already there. It is large, so only the pages
    # with a diagram get it.
    if 'class="mermaid"' in html:
        html += f'<script src="{"../" * page.url.count("/")}assets/mermaid.js"></script>'
    return html


def on_post_page(html: str, page: Any, **_: Any) -> str:
    script = f'<script src="{"../" * page.url.count("/")}assets/manual.js"></script>'
    return html.replace("</head>", script + "</head>", 1)
