#!/usr/bin/env python3
"""Runs one linter on the files that are new enough to be subject to it, or on the given files.

usage: lint.py format|ruff|mypy|shellcheck [FILE...]
       lint.py clang-tidy|clang-tidy-changed BUILD_DIR [FILE...]

clang-tidy-changed checks only those files that differ from TIDY_PASSED, a commit at which all passed,
unless the checks themselves have changed.
When clang-tidy passes on all files of a clean work tree, it prints the line that records that commit.

Exit status: 0 clean, 1 findings, 2 bad arguments, 77 skipped (a tool or the history is missing).
"""

import fcntl
import functools
import hashlib
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple, NoReturn

ROOT = Path(__file__).resolve().parents[3]
CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "rejoin"
# The files of these commits are exempt, wherever they have moved since.
CPP_BASE = "8e797624d2f10a74b14b44a071f22bfbf77694b7"
SCRIPT_BASE = "405f34eb8722d640a9c07bbcbe74f3e65b638471"
CLANG_TIDY = "clang-tidy-22"
TIDY_PASSED = "3531bac258f640f6d26eaf541bdbfb2b0459fdab"
RUFF_VERSION = "0.17.8"
# These need libraries that may be missing. Without a compile command, only their format is checked.
OPTIONAL_SOURCES = re.compile(r"bench/peers/(ns3|simgrid)\.cpp|scenarios/systems/libraft/.*")


def skip(reason: str) -> NoReturn:
    print(f"skipped: {reason}")
    sys.exit(77)


def tool(name: str) -> str:
    return shutil.which(name) or skip(f"{name} is not installed")


def passes(*command: str | Path) -> bool:
    return subprocess.run(command).returncode == 0


def capture(*command: str | Path) -> subprocess.CompletedProcess[str]:
    return subprocess.run(command, capture_output=True, text=True, errors="replace")


def new_files(base: str) -> list[str]:
    """Returns the files in the work tree that do not descend from a file of the commit `base`."""
    if capture(tool("git"), "cat-file", "-e", base).returncode != 0:
        skip(f"git cannot read commit {base[:7]}, which separates new files from old ones")
    with tempfile.TemporaryDirectory() as scratch:
        # A private index lets git pair deleted files with untracked ones.
        env = {**os.environ, "GIT_INDEX_FILE": f"{scratch}/index"}

        def git(*args: str) -> list[str]:
            command = ["git", "-c", "core.quotePath=false", *args]
            return subprocess.check_output(command, env=env, text=True).splitlines()

        git("read-tree", "HEAD")
        git("add", "--intent-to-add", ".")
        # -B also finds a move that leaves a forwarding header behind.
        moves = ["-B", "-M", "-l0", "--name-status", "--diff-filter=ACR"]
        changes = git("log", "--reverse", "--topo-order", "--format=", *moves, f"{base}..HEAD")
        old = set(git("ls-tree", "-r", "--name-only", base))
        for change in filter(None, changes + git("diff", *moves, "HEAD")):
            status, *paths = change.split("\t")
            if status != "A" and paths[0] in old:
                old.add(paths[-1])
            else:
                old.discard(paths[-1])
        return [file for file in git("ls-files") if file not in old and os.path.isfile(file)]


def changed_files() -> set[str]:
    if capture("git", "cat-file", "-e", TIDY_PASSED).returncode != 0:
        skip(f"git cannot read commit {TIDY_PASSED[:7]}, at which clang-tidy passed")
    commands = [["diff", "--name-only", TIDY_PASSED], ["ls-files", "--others", "--exclude-standard"]]
    return {file for each in commands for file in subprocess.check_output(["git", *each, "-z"], text=True).split("\0")}


def suggest_commit() -> None:
    if not capture("git", "status", "--porcelain").stdout:
        head = capture("git", "rev-parse", "HEAD").stdout.strip()
        print(f'All files pass. To record that, write in {Path(__file__).name}: TIDY_PASSED = "{head}"')


def language(file: str) -> str:
    with open(file, errors="replace") as text:
        shebang = re.match(r"#!.*\b(?:(python)[\d.]*|(?:ba|da)?sh)\b", text.readline(200))
    by_shebang = "" if not shebang else "python" if shebang[1] else "shell"
    by_suffix = {".cpp": "c++", ".hpp": "c++", ".py": "python", ".sh": "shell"}
    return by_suffix.get(Path(file).suffix, by_shebang)


def ruff() -> Path:
    venv = CACHE / f"ruff-{RUFF_VERSION}"
    venv.mkdir(parents=True, exist_ok=True)
    with open(venv / "lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not (venv / "bin/ruff").exists():
            if capture(sys.executable, "-m", "venv", venv).returncode != 0:
                skip("python3 cannot create a virtual environment (Debian: python3-venv)")
            if capture(venv / "bin/pip", "install", f"ruff=={RUFF_VERSION}").returncode != 0:
                skip(f"pip cannot install ruff {RUFF_VERSION}")
    return venv / "bin/ruff"


def mypy(files: list[str]) -> bool:
    # Without site packages, the result does not depend on the stubs that happen to be installed.
    command = [tool("mypy"), "--strict", "--follow-imports=silent", "--no-site-packages", f"--cache-dir={CACHE}/mypy"]
    programs = [file for file in files if not {"test", "tests"} & set(Path(file).parts[:-1])]
    # One call for each file, because scripts in different folders may have the same module name.
    return all([passes(*command, file) for file in programs])


@functools.cache
def direct_includes(file: str) -> list[str]:
    text = Path(file).read_text(errors="replace")
    names = re.findall(r'^\s*#\s*include\s*["<](.+?)[">]', text, re.MULTILINE)
    paths = [os.path.join(folder, name) for name in names for folder in (os.path.dirname(file), "")]
    return [os.path.normpath(path) for path in paths if os.path.isfile(path)]


@functools.cache
def inputs(file: str) -> list[str]:
    """Returns `file` and all project files that it includes, regardless of any #if."""
    found = [file]
    for including in found:
        found += sorted(set(direct_includes(including)) - set(found))
    return found


class Compilation(NamedTuple):
    target: str
    flags: list[str]  # for the preprocessor


def compilations(build: Path) -> dict[str, Compilation]:
    """Returns how each source is compiled. A header takes after a source that includes it."""
    options = ["-DREJOIN_TESTS=ON", "-DREJOIN_BENCH=ON", "-DREJOIN_UNITY=OFF"]
    options += ["-DCMAKE_DISABLE_PRECOMPILE_HEADERS=ON"]
    configured = capture(tool("cmake"), "-S", ROOT, "-B", build, "-G", "Ninja", *options)
    if configured.returncode != 0:
        sys.exit(configured.stderr)
    found: dict[str, Compilation] = {}
    for entry in json.loads((build / "compile_commands.json").read_text()):
        words = shlex.split(entry["command"].replace(" -isystem ", " -isystem"))
        if entry["file"].endswith(".cpp") and not Path(entry["file"]).is_relative_to(build):
            target = words[words.index("-o") + 1].partition(".dir/")[0]
            if Path(entry["file"]).parent == ROOT / "bench":
                target = "bench"  # These small programs have no `main`, so they can share a unit.
            flags = found.setdefault(os.path.relpath(entry["file"]), Compilation(target, [])).flags
            flags += [word for word in words if word.startswith(("-D", "-I", "-isystem"))]
    uses = [(header, source) for source in sorted(found) for header in inputs(source)]
    uses.sort(key=lambda use: os.path.dirname(use[0]) != os.path.dirname(use[1]))
    for header, source in uses:
        found.setdefault(header, found[source])  # preferably from the same folder
    return found


class ClangTidy:
    """Checks each target as one translation unit, so that its headers are parsed only once."""

    def __init__(self, build: Path, reported: list[str]) -> None:
        self.build = build
        self.reported = reported
        self.setup = capture(tool(CLANG_TIDY), "--version").stdout.partition("\n")[0]
        self.setup += Path(".clang-tidy").read_text() + Path(__file__).read_text().replace(TIDY_PASSED, "")
        self.compiled = compilations(build)
        # Huge pages make it a tenth faster, because its syntax trees take gigabytes.
        os.environ.setdefault("GLIBC_TUNABLES", "glibc.malloc.hugetlb=1")

    def how(self, file: str) -> Compilation:
        return self.compiled.get(file, Compilation("", []))

    def stamp(self, file: str) -> Path:
        """Returns the cache entry that exists if `file` has passed with its present inputs."""
        flags = str(self.how(file).flags).replace(str(self.build), "").replace(str(ROOT), "")
        key = hashlib.sha256(f"{self.setup}{flags}".encode())
        for name in inputs(file):
            key.update(f"{name} {name in self.reported}".encode() + Path(name).read_bytes())
        return CACHE / "lint" / key.hexdigest()

    def run(self, files: list[str]) -> tuple[bool, str]:
        # The analyzer starts only from functions in .cpp files that a main file named UnifiedSource
        # includes directly. So headers get a .cpp alias, and come before all that includes them.
        files = sorted(files, key=lambda file: (file.endswith(".cpp"), len(inputs(file))))
        with tempfile.TemporaryDirectory() as scratch:
            unit = Path(scratch, "UnifiedSource.cpp")
            with unit.open("w") as text:
                for file in files:
                    path = ROOT / file
                    if file.endswith(".hpp"):
                        path = Path(scratch, f"{file}.cpp")
                        path.parent.mkdir(parents=True, exist_ok=True)
                        path.symlink_to(ROOT / file)
                    text.write(f'#include "{path}"  // NOLINT(bugprone-suspicious-include)\n')
            names = "|".join(re.escape(file) for file in self.reported)
            flags = dict.fromkeys(flag for file in files for flag in self.how(file).flags)
            done = capture(
                *(CLANG_TIDY, "--quiet", "--config-file=.clang-tidy", unit),
                f"--header-filter=^({re.escape(str(ROOT))}|{scratch})/({names})(\\.cpp)?$",
                *("--", "-std=c++20", "-w", "-ferror-limit=0", f"-I{ROOT}", *flags),
                *{f"-iquote{(ROOT / file).parent}" for file in files if file.endswith(".hpp")},
            )
        output = (done.stdout or done.stderr).replace(".hpp.cpp", ".hpp")
        return done.returncode == 0, output.replace(f"{scratch}/", "").replace(f"{ROOT}/", "")

    def check_together(self, files: list[str]) -> bool:
        stamps = [self.stamp(file) for file in files]
        clean, output = self.run(files)
        broken = re.findall(r"^(.+?):\d+:\d+: .*\[clang-diagnostic-error\]$", output, re.MULTILINE)
        if broken and len(files) > 1:
            # Names may clash between files, so the files with errors get a unit of their own.
            apart = [file for file in files if file in broken]
            if len(apart) in (0, len(files)):
                apart = files[::2]
            rest = [file for file in files if file not in apart]
            return all([self.check_together(rest), self.check_together(apart)])
        if not clean:
            print(output, flush=True)
            return False
        for stamp in stamps:
            stamp.parent.mkdir(parents=True, exist_ok=True)
            stamp.touch()
        return True

    def check(self, files: list[str]) -> bool:
        clean = True
        targets: dict[str, list[str]] = {}
        for file in files:
            if file not in self.compiled and OPTIONAL_SOURCES.fullmatch(file):
                continue
            if file not in self.compiled and file.endswith(".cpp"):
                print(f"{file}: no target compiles this file")
                clean = False
            elif not self.stamp(file).exists():
                targets.setdefault(self.how(file).target, []).append(file)
        with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
            largest_first = sorted(targets.values(), key=len, reverse=True)
            return all([clean, *pool.map(self.check_together, largest_first)])


def usage(problem: str) -> NoReturn:
    print(f"lint.py: {problem}\n\n{__doc__}", file=sys.stderr)
    sys.exit(2)


def main(check: str = "", *args: str) -> bool:
    languages = {"format": "c++", "clang-tidy": "c++", "clang-tidy-changed": "c++"}
    wanted = {**languages, "ruff": "python", "mypy": "python", "shellcheck": "shell"}.get(check) or usage(f"unknown check '{check}'")
    paths = [Path(arg).resolve() for arg in args]
    if check.startswith("clang-tidy"):
        if not paths or paths[0].is_file():
            usage("clang-tidy needs a build directory")
        build = paths.pop(0)
    for path in paths:
        if not path.is_file() or not path.is_relative_to(ROOT):
            usage(f"{path} is not a file of this project")
    os.chdir(ROOT)
    files = [os.path.relpath(path) for path in paths]
    files = files or new_files(CPP_BASE if wanted == "c++" else SCRIPT_BASE)
    files = [file for file in files if language(file) == wanted]
    if not files:
        print(f"no {wanted} file is subject to {check}")
        return True
    match check:
        case "format":
            return passes(tool("clang-format-16"), "--dry-run", "-Werror", *files)
        case "clang-tidy":
            clean = ClangTidy(build, files).check(files)
            if clean and not paths:
                suggest_commit()
            return clean
        case "clang-tidy-changed":
            changed = changed_files()
            return ClangTidy(build, files).check(files if ".clang-tidy" in changed else sorted(changed & set(files)))
        case "ruff":
            return passes(ruff(), "check", "--no-cache", *files)
        case "mypy":
            return mypy(files)
        case _:
            return passes(tool("shellcheck"), *files)


if __name__ == "__main__":
    sys.exit(0 if main(*sys.argv[1:]) else 1)
