"""Answers one question with two builds of rejoin, and compares their processor time and daily costs."""

import argparse
import json
import resource
import subprocess
import tempfile
from pathlib import Path

METRICS = ("total_day_bytes", "outage_day_bytes")
Costs = dict[tuple[str, str, str], dict[int, int]]  # by candidate, condition and metric, then by seed


def processor_seconds() -> float:
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    return used.ru_utime + used.ru_stime


def answer(program: Path, question: str) -> tuple[float, Costs]:
    before = processor_seconds()
    with tempfile.TemporaryDirectory() as folder:
        command = [str(program.resolve()), "compare", question, "-j", "1", "--out", "json=-"]
        document = json.loads(subprocess.run(command, cwd=folder, stdout=subprocess.PIPE, check=True).stdout)
    seconds = processor_seconds() - before
    print(f"{program}: {seconds:.0f} s, winners {[each['winners'] for each in document['recommendations']]}", flush=True)
    costs: Costs = {}
    for strategy in document["strategies"]:
        for run in strategy["runs"]:
            for metric in METRICS:
                key = (strategy["name"], document["cells"][run["cell"]], metric)
                costs.setdefault(key, {})[run["seed"]] = run["metrics"][metric]
    return seconds, costs


def median(by_seed: dict[int, int]) -> int:
    return sorted(by_seed.values())[(len(by_seed) - 1) // 2]


def change(old: int, new: int) -> str:
    return f"{(new - old) / max(old, 1):+.2%}"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("old", type=Path)
    parser.add_argument("new", type=Path)
    parser.add_argument("question", nargs="?", default="compare/production", help="the name of a built-in scenario")
    arguments = parser.parse_args()
    old_seconds, old = answer(arguments.old, arguments.question)
    new_seconds, new = answer(arguments.new, arguments.question)
    for key, before in old.items():
        print(f"{' '.join(key)}: median {median(new[key]):,} ({change(median(before), median(new[key]))}), "
              f"first seed {change(before[1], new[key][1])}")
    print(f"The new build is {old_seconds / new_seconds:.1f} times as fast.")


if __name__ == "__main__":
    main()
