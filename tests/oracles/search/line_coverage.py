"""Measures with gcov which lines of protocols/ a run of `rejoin fuzz everything` executes."""

import argparse
import json
import re
import subprocess
import sys
from collections import Counter
from pathlib import Path

from variant import Variant

# Workers are ended by SIGKILL, which would lose their counts.
DUMP_WHEN_KILLED = """
#include <csignal>
#include <unistd.h>
extern "C" void __gcov_dump();
extern "C" int __real_kill(pid_t, int);
extern "C" int __wrap_kill(pid_t pid, int number) { return __real_kill(pid, number == SIGKILL ? SIGVTALRM : number); }
static const auto dumps_when_killed = std::signal(SIGVTALRM, [](int) { __gcov_dump(); _exit(0); });
"""
# Help and error text, and the closing braces at which g++ counts the unwinding of exceptions.
LEFT_OUT = re.compile(r'"[^"]*"|^\s*[})]+;?$')


def executions(variant: Variant) -> Counter[tuple[str, int]]:
    report = subprocess.check_output(["gcov", "--json-format", "--stdout", "all.o"], cwd=variant.folder)
    counts: Counter[tuple[str, int]] = Counter()
    for file in json.loads(report)["files"]:
        name = file["file"].removeprefix("./")
        if not name.startswith("protocols/"):
            continue
        text = (variant.folder / name).read_text().splitlines()
        for line in file["lines"]:
            if not LEFT_OUT.search(text[line["line_number"] - 1]):
                counts[name, line["line_number"]] += line["count"]
    return counts


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=Path)
    parser.add_argument("seeds", type=int, nargs="?", default=4000)
    arguments = parser.parse_args()
    variant = Variant(arguments.build.resolve(), "coverage")
    if errors := variant.compile(DUMP_WHEN_KILLED, "-Og", "-DXXH_NO_INLINE_HINTS=1", "--coverage"):
        sys.exit(errors)
    variant.link("--coverage", "-Wl,--wrap=kill")
    search = [str(variant.program), "fuzz", "everything", "--runs", str(arguments.seeds), "--no-shrink"]
    done = subprocess.run(search, cwd=variant.folder, check=False)
    counts = executions(variant)
    missed = sorted(place for place, count in counts.items() if count == 0)
    listing = variant.folder / "missed.txt"
    listing.write_text("".join(f"{name}:{line}\n" for name, line in missed))
    print(f"\nExecuted {1 - len(missed) / len(counts):.1%} of {len(counts):,} lines. {listing} lists the others.")
    for name, count in Counter(name for name, _ in missed).most_common(10):
        print(f"{count:5} in {name}")
    sys.exit(done.returncode)


if __name__ == "__main__":
    main()
