"""Runs a scenario at one and at ten times each size that a user can set, and compares the costs.

The cost of starting is that of the smallest scenario, and is subtracted. It exits with 1 if instructions
or peak memory grow more than 15 times, or 150 times for a size whose exponent is 2.
"""

import argparse
import itertools
import json
import os
import re
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

USUAL = {"nodes": 10, "partitions": 800, "keys": 2000, "value-size": 10_000, "clients": 20, "operations": 1000,
         "steps": 200, "faults": 20, "time": 100, "outage": 100, "seeds": 20, "joins": 6}
# While one size grows, the others are small, so that they hide nothing.
SMALL = {"nodes": 3, "partitions": 4, "keys": 20, "value-size": 20, "clients": 1, "operations": 20,
         "steps": 0, "faults": 0, "time": 2, "outage": 2, "seeds": 1, "joins": 0}
EXPONENTS = {"joins": 2}  # every member applies each join; all other sizes have the exponent 1
REPLICATIONS = ("primary", "raft")
REPAIRS = ("none", "rejoin-sync", "hinted-handoff", "read-repair", "merkle", "range", "rateless-iblt", "delta-log",
           "digest-list", "versioned-merge", "hook-copy")
# Smaller costs are within the noise of starting, and count as this much.
MEMORY_FLOOR_KIB = 2048
SECONDS_FLOOR = 0.02
RUN_SECONDS_MAX = 600


@dataclass
class Cost:
    work: float  # instructions, or processor seconds
    memory_kib: int


def scenario(kind: str, sizes: dict[str, int]) -> dict[str, object]:
    """node-3 misses a write of every key, and returns."""
    keys = f"key-1..key-{sizes['keys']}"
    load = {"keys": keys, "operations": sizes["operations"] * sizes["clients"], "clients": sizes["clients"],
            "think": "1ms", "value-size": f"{sizes['value-size']}B"}
    timeline: list[object] = [{"write": keys}, {"workload": load}]
    timeline += [{"write": f"key-{n % 20 + 1}"} for n in range(sizes["steps"])]
    timeline += [{"after": "1s", "crash": "node-2", "for": "200ms"}] * sizes["faults"]
    timeline += [{"after": "1s", "crash": "node-3"}, {"when": {"removed": "node-3"}, "write": keys},
                 {"after": f"{sizes['outage']}s", "restart": "node-3"}, {"after": f"{sizes['time']}s", "read": keys}]
    setting = {"replicate": kind} if kind in REPLICATIONS else {"sync": kind, "versions": "timestamp"}
    cluster: dict[str, object] = {name: sizes[name] for name in ("nodes", "partitions", "clients")}
    if sizes["joins"]:
        nodes = sizes["nodes"] + sizes["joins"]
        cluster |= {"initial-members": sizes["nodes"], "nodes": nodes, "rebalance": "staged"}
        timeline += [{"after": "200ms", "join": f"node-{n + 1}"} for n in range(sizes["nodes"], nodes)]
    return {"cluster": cluster,
            "membership": {"interval": "500ms", "timeout": "200ms"}, "timeline": timeline, **setting}


def execute(command: list[str], folder: str) -> Cost:
    with tempfile.TemporaryFile("w+") as output:
        limited = ["time", "-q", "-f", "%M", "-o", "memory", "timeout", str(RUN_SECONDS_MAX), *command]
        process = subprocess.Popen(limited, cwd=folder, stdout=output, stderr=output)
        _, status, usage = os.wait4(process.pid, 0)
        process.returncode = os.waitstatus_to_exitcode(status)
        output.seek(0)
        if process.returncode != 0:
            sys.exit(f"`{' '.join(command)}` exited with {process.returncode}:\n{output.read()}")
    # A child of this process would inherit its peak, so GNU time measures the memory.
    return Cost(usage.ru_utime + usage.ru_stime, int(Path(folder, "memory").read_text()))


@dataclass(frozen=True)
class Meter:
    program: str
    counts_instructions: bool
    with_page: bool

    def measure(self, fields: dict[str, object], seeds: int = 1) -> Cost:
        words = ["run"] if seeds == 1 else ["fuzz", "-j", "1", "--runs", str(seeds)]
        command = [self.program, *words, "case.json", *(["--out", "page.html"] if self.with_page else [])]
        with tempfile.TemporaryDirectory() as folder:
            Path(folder, "case.json").write_text(json.dumps({"format": 1, "check": ["acknowledged-writes-survive"], **fields}))
            cost = execute(command, folder)
            if self.counts_instructions:
                execute(["valgrind", "--tool=cachegrind", "--cache-sim=no", "--cachegrind-out-file=count", *command], folder)
                cost.work = int(re.findall(r"summary: (\d+)", Path(folder, "count").read_text())[0])
        return cost

    def growth(self, start: Cost, kind: str, size: str) -> tuple[float, float]:
        both = [SMALL | {size: USUAL[size] * factor} for factor in (1, 10)]
        usual, large = (self.measure(scenario(kind, sizes), sizes["seeds"]) for sizes in both)
        return ((large.work - start.work) / max(usual.work - start.work, SECONDS_FLOOR),
                max(large.memory_kib - start.memory_kib, 0) / max(usual.memory_kib - start.memory_kib, MEMORY_FLOOR_KIB))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path)
    parser.add_argument("pattern", nargs="?", default="", help="measure only rows that match, such as 'keys raft page'")
    parser.add_argument("--time", action="store_true", help="use processor time, which is much quicker but noisy")
    arguments = parser.parse_intermixed_args()
    rows = [row for row in itertools.product(USUAL, REPLICATIONS + REPAIRS, ("plain", "page"))
            if re.search(arguments.pattern, " ".join(row))]
    if not rows:
        parser.error(f"no row matches; the sizes are {', '.join(USUAL)}")
    smallest: dict[str, object] = {"cluster": {"partitions": 1}, "timeline": [{"write": "key-1"}]}
    starts: dict[Meter, Cost] = {}
    print(f"{'size':12}{'kind':17}{'report':7}{'time' if arguments.time else 'instructions':>12}{'memory':>8}")
    status = 0
    for size, kind, report in rows:
        # A search kills its workers, so valgrind cannot report on them.
        meter = Meter(str(arguments.program.resolve()), not arguments.time and size != "seeds", report == "page")
        if meter not in starts:
            starts[meter] = meter.measure(smallest)
        work, memory = meter.growth(starts[meter], kind, size)
        limit = 15 * 10 ** (EXPONENTS.get(size, 1) - 1)
        note = f"  above {limit}" if max(work, memory) > limit else ""
        status |= bool(note)
        note += "" if arguments.time or meter.counts_instructions else "  (processor time)"
        print(f"{size:12}{kind:17}{report:7}{work:12.1f}{memory:8.1f}{note}", flush=True)
    return status


if __name__ == "__main__":
    sys.exit(main())
