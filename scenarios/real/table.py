#!/usr/bin/env python3
"""What each system loses by which fault and setting, as a table in Markdown.

    python3 table.py [SYSTEM...]      etcd, nats, rabbitmq, redis, zookeeper; all unless said

Each scenario that table.csv lists is run once, with its own seed: the same table each time.
`rejoin` has to be in PATH, or REJOIN names it. What is not installed is left out, and named on standard
error. Exit status: 1 when a run is not as its file expects, 2 for bad input.
"""
import csv
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

HERE = Path(__file__).resolve().parent
REJOIN = os.environ.get("REJOIN", "rejoin")
SYSTEMS = sorted(file.parent.name for file in HERE.glob("*/general.yaml"))
COLUMNS = ["system", "version", "setting", "fault", "acknowledged", "lost"]


def described(system: str) -> Iterator[tuple[str, str, str]]:
    """File, fault and setting of each of the system's rows in table.csv."""
    with (HERE / "table.csv").open(newline="") as table:
        for row in csv.DictReader(table):
            if row["system"] == system:
                yield row["file"], row["fault"], row["setting"]


def run(file: Path) -> tuple[dict, str] | None:
    """The report of a run, and the version that the program writes when it starts."""
    with tempfile.TemporaryDirectory() as folder:
        report = Path(folder, "run.json")
        words = [REJOIN, "run", file, "--trace", "kind=logged", "--out", f"json={report}"]
        done = subprocess.run(words, capture_output=True, text=True, errors="replace")
        if not report.exists():
            if done.returncode != 2 or "there is no" not in done.stderr:
                sys.exit(f"{file} has left no report:\n{done.stderr}")
            print(done.stderr.partition("\n")[0], file=sys.stderr)
            return None
        found = re.search(r"(?:version|RabbitMQ)[\s=:]+v?(\d+\.\d+\.\d+)", done.stdout, re.IGNORECASE)
        return json.loads(report.read_text()), found[1] if found else "unknown"


def lost(record: dict) -> str:
    """The keys whose last read missed an acknowledged write. The scenarios need not read every replica."""
    last = {read["key"]: read["stale"] for read in record["reads"] if read["result"] in ("value", "not-found")}
    return str(sum(last.values())) if last else "not readable"


def main(systems: list[str]) -> int:
    for name in systems:
        if name not in SYSTEMS:
            print(f"`{name}` is no system.\n\n{__doc__}", file=sys.stderr)
            return 2
    if shutil.which(REJOIN) is None:
        print(f"there is no `{REJOIN}`: put it into PATH, or name it by REJOIN", file=sys.stderr)
        return 2
    print("| " + " | ".join(COLUMNS) + " |")
    print("|" + "---|" * len(COLUMNS))
    status = 0
    for system in systems or SYSTEMS:
        for name, fault, setting in described(system):
            ran = run(HERE / system / name)
            if ran is None:
                continue
            record, version = ran
            acknowledged = str(record["metrics"]["acknowledged_writes"])
            row = [system, version, setting, fault, acknowledged, lost(record)]
            print("| " + " | ".join(row) + " |", flush=True)
            if record["verdict"] != "pass":
                print(f"{system}/{name} is not as expected", file=sys.stderr)
                status = 1
    return status


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
