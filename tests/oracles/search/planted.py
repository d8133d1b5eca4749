"""Gives each planted bug one processor minute of `rejoin fuzz everything`, and shrinks the first failure."""

import argparse
import json
import re
import resource
import statistics
import subprocess
import tempfile
import time
from pathlib import Path

from variant import ROOT


def processor_seconds() -> float:
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    return used.ru_utime + used.ru_stime


def hunt(program: Path, bug: str, folder: str, seconds: int = 30) -> int | None:
    """Prints a row, and returns the number of faults after shrinking."""

    def run(*words: str) -> str:
        # An interrupted shrink reports the smallest scenario so far.
        limit = ["timeout", "--foreground", "--signal=INT", str(seconds - 1)] if words[0] == "shrink" else []
        return subprocess.run([*limit, program, "--bug", bug, *words], cwd=folder, capture_output=True, text=True, check=False).stdout

    before = processor_seconds()
    report = json.loads(run(*f"fuzz everything -j 2 --runs 1000000 --max-time {seconds}s --max-failures 1 --no-shrink --out json=-".split()))
    searched = processor_seconds() - before
    found = report["failures"] + report["undecided"]
    if not found:
        print(f"| `{bug}` | not found | {searched:.0f} | | |", flush=True)
        return None
    failure = found[0]
    began = time.monotonic()
    faults = int(re.findall(r"(\d+) faults?", run("shrink", failure["saved"], "-j", "2"))[0])
    print(f"| `{bug}` | {failure['broke']} | {searched:.1f} | {faults} | {time.monotonic() - began:.1f} |", flush=True)
    return faults


def main() -> None:
    known = re.findall(r'(?m)^      \{"([a-z-]+)",', (ROOT / "model/mutant.cpp").read_text())
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=Path)
    parser.add_argument("--bug", action="append", choices=known, metavar="NAME")
    arguments = parser.parse_args()
    print("| Bug | Found by | Processor seconds | Faults after shrinking | Seconds to shrink |\n|---|---|--:|--:|--:|")
    results = []
    for bug in arguments.bug or known:
        with tempfile.TemporaryDirectory() as folder:
            results.append(hunt(arguments.build.resolve() / "rejoin-hunt", bug, folder))
    found = [faults for faults in results if faults is not None]
    print(f"\nFound {len(found)} of {len(results)}." + (f" The median failure has {statistics.median(found):g} faults." if found else ""))


if __name__ == "__main__":
    main()
