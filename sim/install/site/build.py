"""Builds the manual as a site with search that works offline, and prints the path of its first page.

usage: build.py [DIRECTORY]   (default: build/manual; its contents are replaced)

MkDocs and the site's scripts are installed in build/manual-tools when their pinned versions change.
Exit status: 0 built, 2 bad arguments, 70 an installation failed or a link is broken.
"""

import fcntl
import json
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import NoReturn

from staging import Staging, navigation

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[2]
TOOLS = ROOT / "build/manual-tools"
PYTHON = TOOLS / "venv/bin/python"
PINS = ["requirements.txt", "package.json", "package-lock.json"]
ASSETS = {
    "manual.css": HERE / "manual.css",
    "manual.js": HERE / "manual.js",
    "mermaid.js": TOOLS / "node_modules/@mermaid-js/tiny/dist/mermaid.tiny.js",
    "mermaid.LICENSE.txt": TOOLS / "node_modules/@mermaid-js/tiny/LICENSE",
    "iframe-worker.js": TOOLS / "node_modules/iframe-worker/shim/index.js",
    "iframe-worker.LICENSE.txt": TOOLS / "node_modules/iframe-worker/LICENSE",
}


def fail(message: str, status: int = 70) -> NoReturn:
    print(f"manual: {message}", file=sys.stderr)
    sys.exit(status)


def run(command: list[str | Path], failure: str) -> None:
    # The theme warns of MkDocs 2, which the pinned versions rule out.
    env = {**os.environ, "NO_MKDOCS_2_WARNING": "1"}
    try:
        subprocess.run(command, cwd=TOOLS, env=env, stdout=sys.stderr, check=True)
    except FileNotFoundError:
        fail(f"{command[0]} is not installed")
    except subprocess.CalledProcessError:
        fail(failure)


def install_tools() -> None:
    stamp = TOOLS / "installed.txt"
    # A virtual environment works only with the Python that created it.
    wanted = sys.version + "".join((HERE / name).read_text() for name in PINS)
    if PYTHON.exists() and stamp.exists() and stamp.read_text() == wanted:
        return
    print(f"manual: installing MkDocs and Mermaid in {TOOLS}", file=sys.stderr)
    stamp.unlink(missing_ok=True)
    for name in PINS:
        shutil.copyfile(HERE / name, TOOLS / name)
    run(["npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund", "--loglevel=error"],
        "npm could not install the site's scripts (see above)")
    # A pip of its own would take as long to install as all the rest.
    run([sys.executable, "-m", "venv", "--clear", "--without-pip", "venv"],
        "python3 cannot create a virtual environment (see above)")
    run([sys.executable, "-m", "pip", "--python", PYTHON, "install", "--quiet", "--no-compile",
         "--disable-pip-version-check", "--no-deps", "--requirement=requirements.txt"],
        "pip could not install MkDocs (see above). It takes pip 22.3 or later (Debian: python3-pip)")
    stamp.write_text(wanted)


def build(site: Path) -> None:
    with tempfile.TemporaryDirectory() as scratch:
        docs = Path(scratch, "docs")
        Staging(ROOT, docs).write()
        (docs / "assets").mkdir()
        for name, file in ASSETS.items():
            shutil.copyfile(file, docs / "assets" / name)
        settings = {
            "INHERIT": str(HERE / "mkdocs.yml"),
            "hooks": [shutil.copy(HERE / "hooks.py", scratch)],  # keeps bytecode out of the source
            "docs_dir": str(docs),
            "site_dir": str(site),
            "nav": navigation((ROOT / "sim/manual/README.md").read_text(encoding="utf-8")),
        }
        config = Path(scratch, "mkdocs.yml")
        config.write_text(json.dumps(settings, ensure_ascii=False), encoding="utf-8")
        run([PYTHON, "-m", "mkdocs", "build", "--config-file", config],
            "the build failed (see above). Every link must resolve, and sim/manual/README.md must "
            "list every page")


def main(args: list[str]) -> None:
    if len(args) > 1 or any(not arg or arg.startswith("-") for arg in args):
        fail(f"bad arguments\n\n{__doc__}", 2)
    site = Path(args[0]).resolve() if args else ROOT / "build/manual"
    # MkDocs empties the directory first.
    if args and site.exists() and not (site / "assets/mermaid.js").exists():
        if not site.is_dir() or any(site.iterdir()):
            fail(f"{site} exists, and is neither empty nor an earlier build of the manual", 2)
    TOOLS.mkdir(parents=True, exist_ok=True)
    with open(TOOLS / "lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        install_tools()
        build(site)
    print(site / "index.html")


if __name__ == "__main__":
    main(sys.argv[1:])
