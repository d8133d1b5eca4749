"""Runs the same saved schedules of a server with two builds, and compares their processor time.

The earlier build draws the schedules. The two builds take turns, so that a busy host slows both alike.
A program's own time is the time that its processes spent outside the host's kernel. No simulator can
be faster than that.
"""

import argparse
import os
import re
import shutil
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

import services

EXAMPLES = ("etcd", "redis", "zookeeper")  # They must be installed.


@dataclass
class Cost:
    seconds: float = 0
    own_seconds: float = 0


def run(rejoin: str, folder: Path, words: list[str], cost: Cost) -> None:
    with tempfile.TemporaryFile("w+") as output:
        child = subprocess.Popen([rejoin, "run", *words], cwd=folder, stdout=output, stderr=output)
        os.waitid(os.P_PID, child.pid, os.WEXITED | os.WNOWAIT)
        fields = Path(f"/proc/{child.pid}/stat").read_text().rpartition(")")[2].split()
        user, system, children_user, children_system = (int(each) / os.sysconf("SC_CLK_TCK") for each in fields[11:15])
        child.wait()
        output.seek(0)
        report = output.read()
    # One seed need not exercise every class of faults.
    if not re.search(r"^(PASS|VACUOUS) ", report, re.MULTILINE):
        sys.exit(f"`{rejoin} run {' '.join(words)}` did not pass:\n{report}")
    cost.seconds += user + system + children_user + children_system
    cost.own_seconds += children_user


def prepare(name: str, folder: Path) -> str:
    """Returns the name of the scenario."""
    if name in EXAMPLES:
        shutil.copytree(services.ROOT / "scenarios/real" / name, folder)
        return "general.yaml"
    services.prepare(name, folder)
    return "scenario.yaml"


def measure(name: str, folder: Path, earlier: str, present: str, seeds: int) -> None:
    scenario = prepare(name, folder)
    before, after = Cost(), Cost()
    for seed in range(1, seeds + 1):
        schedule = f"seed-{seed}.yaml"
        run(earlier, folder, [scenario, "--seed", str(seed), "--out", f"schedule={schedule}"], Cost())
        run(earlier, folder, [schedule], before)
        run(present, folder, [schedule], after)
    print(f"{name:10} {before.seconds / seeds:7.2f} s {after.seconds / seeds:7.2f} s "
          f"{after.seconds / before.seconds:6.2f} {after.own_seconds / seeds:9.2f} s "
          f"{after.seconds / after.own_seconds:11.1f}", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("earlier")
    parser.add_argument("present")
    parser.add_argument("--server", action="append", choices=[*services.SERVICES, *EXAMPLES], help="default: shardkv")
    parser.add_argument("--seeds", type=int, default=8, help="default: 8")
    flags = parser.parse_args()
    if flags.seeds < 1:
        parser.error("--seeds must be at least 1")
    earlier, present = (Path(each).resolve() for each in (flags.earlier, flags.present))
    os.environ["PATH"] = f"{earlier.parent}:{os.environ['PATH']}"
    print("A seed of     before       now  ratio    own time  now to own")
    with tempfile.TemporaryDirectory() as work:
        for name in dict.fromkeys(flags.server or ["shardkv"]):
            measure(name, Path(work) / name, str(earlier), str(present), flags.seeds)


if __name__ == "__main__":
    main()
