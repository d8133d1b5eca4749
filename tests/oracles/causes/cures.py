"""Follow the cures of generated failures, and measure the harm in the history of the clients.

    cures.py build/quick/rejoin --scenarios 200

The measurement uses no check or metric of rejoin. One client writes and reads in turn, so a read is
right only if it returns the last acknowledged value of its key, or one whose outcome is unknown.
"""

import argparse
import json
import random
import re
import shlex
import subprocess
import sys
import tempfile
from collections import Counter
from pathlib import Path

OUTAGES = ("crash: node-3, for: 8s", "crash: node-3, for: 30s", "isolate: node-3, for: 8s",
           "restart: { target: node-3, wipe: data }")


def scenario(seed):
    draw = random.Random(seed)
    keys = f"key-1..key-{draw.randint(8, 20)}"
    head = f"format: 1\nseed: {seed}\nversions: timestamp\n"
    if draw.random() < 0.25:  # A recovery does not fit on the remaining disks.
        return head + f"""cluster: {{ nodes: 3, replication: 2, partitions: 16 }}
sync: rejoin-sync
disk: {{ capacity: {draw.choice((520, 560))}KiB }}
timeline:
  - {{ label: load, write: {{ keys: key-1..key-60, value-size: 10KiB, level: all }} }}
  - {{ label: fault, at: 5s, crash: node-3 }}
  - {{ label: look, at: 30s, read: key-1..key-60 }}
check: [acknowledged-writes-survive]
"""
    fault = draw.choice((*OUTAGES, "clock-offset: { target: node-1, by: -30s }, for: 8s"))
    sync = draw.choice(("none", "read-repair", "rejoin-sync", "{ hinted-handoff: { cap: 4 } }",
                        "{ hinted-handoff: { window: 1s } }"))
    checks = draw.choice(("no-stale-read", "replicas-converge", "no-stale-read, acknowledged-writes-survive"))
    return head + f"""cluster: {{ nodes: 3, partitions: 4 }}
sync: {sync}
timeline:
  - {{ label: load, write: {{ keys: {keys}, via: node-2 }} }}
  - {{ label: fault, at: 3s, {fault} }}
  - {{ label: change, at: 4s, write: {{ keys: {keys}, via: node-1, every: 200ms }} }}
  - {{ label: look, at: 45s, read: {{ keys: {keys}, via: node-3, direct: true }} }}
check: [{checks}]
"""


def measure(history):
    """Counts the operations that were served, those that failed, and the wrong reads."""
    counts: Counter[str] = Counter()
    allowed: dict[str, set[str]] = {}
    for each in map(json.loads, history.splitlines()):
        is_served = each["result"] in ("ok", "value", "not-found")
        counts["served" if is_served else "failed"] += 1
        if each["op"] == "write":
            allowed[each["key"]] = {each["id"]} | (set() if is_served else allowed.get(each["key"], set()))
        elif is_served and not allowed[each["key"]] & set(each["observed"]):
            counts["wrong"] += 1
    return counts


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("rejoin", type=Path)
    parser.add_argument("--scenarios", type=int, default=60)
    options = parser.parse_args()
    totals: Counter[str] = Counter()
    with tempfile.TemporaryDirectory() as folder:
        history = Path(folder) / "history.jsonl"

        def run(*words):
            done = subprocess.run([options.rejoin.resolve(), *words, "--out", f"jsonl={history}"], cwd=folder,
                                  capture_output=True, text=True, check=False)
            assert done.returncode in (0, 1), done.stderr
            return done, measure(history.read_text())

        for seed in range(1, options.scenarios + 1):
            (Path(folder) / "case.yaml").write_text(scenario(seed))
            first, before = run("run", "case.yaml")
            if not first.stdout.startswith("FAIL"):
                continue
            totals["failures"] += 1
            for command in re.findall(r"(?m)^Next \((?![^)]*untried).*?\): +(.* --(?:set|sync) .*)", first.stdout):
                totals["cures"] += 1
                again, after = run(*shlex.split(command)[1:])
                if again.returncode or after["wrong"] or after["failed"] > before["failed"] or \
                        after["served"] < before["served"]:
                    totals["false"] += 1
                    print(f"{command} is no cure: {dict(before)} became {dict(after)}\n{scenario(seed)}")
    print(dict(totals))
    return int(totals["false"] > 0 or 3 * totals["cures"] < totals["failures"] or not totals["failures"])


if __name__ == "__main__":
    sys.exit(main())
