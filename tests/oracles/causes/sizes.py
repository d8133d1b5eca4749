"""Check that preloading a hundred times as many unrelated keys does not change the kinds of a cause's links.

    sizes.py build/quick/rejoin --failures 300 -j 2

More data can change what happens, as when a repair takes longer. A pair of runs is therefore compared only if its
clients got the same answers at the same times, and it has the same failure.
"""

import argparse
import functools
import json
import multiprocessing
import subprocess
import sys
from collections import Counter
from pathlib import Path
from tempfile import TemporaryDirectory

import failures

FEW, MANY = 150, 15_000


def report_of(binary, scenario, keys):
    with TemporaryDirectory() as folder:
        path = Path(folder, "case.yaml")
        path.write_text(json.dumps(scenario | {"preload": {"keys": f"other-1..other-{keys}"}}))
        history = Path(folder, "history.jsonl")
        done = subprocess.run([binary, "run", path, "--format", "json", "--out", history], capture_output=True, text=True,
                              timeout=600, check=False)
        if done.returncode != 1:
            return None
        return json.loads(done.stdout) | {"history": [json.loads(line) for line in history.read_text().splitlines()]}


def course(report, name):
    """Return what clients saw until the failure, and the failure itself. Times are in tenths of a second."""
    symptom = report["cause_details"][name]["symptom"]
    violation = next((each for each in report["violations"] if each["invariant"] == name), {})
    answers = [(each["id"], each["result"], each["output"], (each["return"] or 0) // 10**8)
               for each in report["history"] if each["call"] <= symptom["at_ns"]]
    rows = [(each["label"], each["what"]) for each in report["transitions"]]
    return (answers, rows, symptom["at_ns"] // 10**8, (symptom["request"] or {}).get("id"),
            [violation.get(each) for each in ("key", "node", "code")])


def examine(binary, offered, seed):
    scenario = failures.draw(seed, offered)
    small = report_of(binary, scenario, FEW)
    large = small and small["cause_details"] and report_of(binary, scenario, MANY)
    counts, wrong = Counter(), []
    for name in small["cause_details"].keys() & large["cause_details"].keys() if large else []:
        if course(small, name) != course(large, name):
            counts["failures that took another course"] += 1
            continue
        counts["failures"] += 1
        causes = [each["cause_details"][name] for each in (small, large)]
        if len({(each["reruns"], *(link["kind"] for link in each["links"])) for each in causes}) > 1:
            wrong.append(f"seed {seed}, {name}:\n  {FEW}: {causes[0]['says']}\n  {MANY}: {causes[1]['says']}")
    return counts, wrong


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("binary", type=Path, help="the rejoin program")
    parser.add_argument("--failures", type=int, default=20, metavar="N")
    parser.add_argument("--seed", type=int, default=1, help="the first seed")
    parser.add_argument("-j", type=int, default=1, metavar="N", help="processes (default: 1)")
    options = parser.parse_args()
    binary = options.binary.absolute()
    totals = Counter(wrong=0)
    with multiprocessing.Pool(options.j) as pool:
        work = functools.partial(examine, binary, failures.load_catalog(str(binary)))
        for counts, wrong in pool.imap(work, range(options.seed, options.seed + 20 * options.failures)):
            totals.update(counts, wrong=len(wrong))
            for each in wrong:
                print(each, flush=True)
            if totals["failures"] >= options.failures:
                break
    print("\n".join(f"{count:6} {topic}" for topic, count in sorted(totals.items())))
    return int(totals["wrong"] > 0 or totals["failures"] < options.failures)


if __name__ == "__main__":
    sys.exit(main())
