"""Searches the example services for their planted bugs, with the tests that `rejoin init` writes.

Each search uses one worker, and stops at its first failure or after two minutes. Without a bug, a
service gets the checkup and then five minutes. All times are processor seconds, and include the servers.
"""

import argparse
import contextlib
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
SECONDS_WITH_BUG = 120
SECONDS_WITHOUT = 300


@dataclass
class Service:
    source: Path
    bugs_file: str
    # The flag for a bug follows these words of the command.
    command: str
    bug_flag: str
    init: list[str]


def settings(*each: str) -> list[str]:
    return [word for setting in each for word in ("--set", setting)]


INIT = ["rejoin", "init", "--consistency", "eventual", "--program"]
SERVICES = {
    "logkv": Service(ROOT / "scenarios/real/logkv", "README.md", "./logkv", "-bugs",
                     [*INIT, "./logkv -dir {data} -name {node} -peers {others:7070}"]),
    "shardkv": Service(ROOT / "scenarios/real/shardkv", "README.md", "./shardkv", "-bugs", [
        *INIT, "./shardkv -name {node} -addr {address}:7000 -data {data} "
               "-seeds 10.0.0.1:7000,10.0.0.2:7000,10.0.0.3:7000",
        *settings("cluster.nodes=5", "cluster.replication=3",
                  'cluster.system.direct-read=POST :7000/v1/local {"key": "{key}"}',
                  'cluster.system.owners=POST :7000/v1/owners {"key": "{key}"}',
                  "cluster.system.repaired=ready", "cluster.system.leave=POST :7000/v1/drain")]),
    "slotdb": Service(ROOT / "tests/e2e/servers/slotdb", "BUGS.md", "node server.js", "--bugs", ["sh", "init.sh"]),
}


@dataclass
class Search:
    seconds: float
    checkup_seconds: float
    seeds: int
    incident: str | None  # the story of the checkup that failed first
    saved: list[str]  # failures, and seeds that are UNKNOWN

    @property
    def has_failed(self) -> bool:
        return any(not each.startswith("unknown") for each in self.saved)

    def __str__(self) -> str:
        where = f'"{self.incident}"' if self.incident else f"{self.seeds} seeds, checkup {self.checkup_seconds:.0f} s"
        return f"{', '.join(self.saved) or 'no failure'} after {self.seconds:.0f} s ({where})"


def processor_seconds(pid: int) -> float:
    """Returns the time of a running process and all its descendants."""
    ticks, children = 0, []
    with contextlib.suppress(OSError):
        ticks = sum(map(int, Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[11:15]))
        for task in Path(f"/proc/{pid}/task").iterdir():
            children += (task / "children").read_text().split()
    return ticks / os.sysconf("SC_CLK_TCK") + sum(processor_seconds(int(each)) for each in children)


def search(folder: Path, seconds_max: float, stops_at_failure: bool, rejoin: str = "rejoin") -> Search:
    log = folder / "fuzz.txt"
    with log.open("w") as output:
        child = subprocess.Popen([rejoin, "fuzz", "scenario.yaml", "-j", "1", "--no-shrink", "--reseeds=0",
                                  *(["-x"] if stops_at_failure else [])],
                                 cwd=folder, stdout=output, stderr=subprocess.STDOUT)
    seconds, checkup_seconds = 0.0, 0.0
    lines: list[tuple[str, str]] = []
    # The checkup would go on after a failure, and --max-time counts real time.
    while child.poll() is None and seconds < seconds_max + (0 if stops_at_failure else checkup_seconds):
        seconds = max(seconds, processor_seconds(child.pid))
        now = re.findall(r"^  (\w.*?)  +(ok|FAIL|UNKNOWN|VACUOUS)\b", log.read_text(), re.MULTILINE)
        checkup_seconds, lines = (checkup_seconds if now == lines else seconds), now
        if stops_at_failure and any(outcome == "FAIL" for _, outcome in lines):
            break
        time.sleep(0.2)
    child.send_signal(signal.SIGINT)
    child.wait()
    failed = [story for story, outcome in lines if outcome == "FAIL"]
    text = " ".join(log.read_text().split())
    seeds = re.search(r"(\d+) of (\d+) seeds? failed", text)
    if re.search(r"\b(PASS|FAIL|UNKNOWN|VACUOUS|INTERRUPTED) ", text) is None:
        sys.exit(f"the search in {folder} has no verdict:\n{log.read_text()}")
    saved = [each.parent.name for each in folder.glob("results/fuzz/*/*/schedule.yaml")]
    return Search(seconds, checkup_seconds, int(seeds[2]) if seeds else 0, failed[0] if failed else None, saved)


def prepare(name: str, folder: Path) -> None:
    service = SERVICES[name]
    shutil.rmtree(folder, ignore_errors=True)
    shutil.copytree(service.source, folder)
    if (folder / "go.mod").exists():
        subprocess.run(["go", "build", "-trimpath", "-buildvcs=false", "-o", name], cwd=folder, check=True)
    subprocess.run(service.init, cwd=folder, check=True, stdout=subprocess.DEVNULL)
    scenario = folder / "scenario.yaml"
    scenario.write_text(scenario.read_text().replace("tolerates: [", "tolerates: [any-filesystem, "))


def trial(name: str, bug: str, work: Path) -> Search:
    service, folder = SERVICES[name], work / f"{name}.{bug}"
    shutil.rmtree(folder, ignore_errors=True)
    shutil.copytree(work / name, folder)
    has_bug = bug != "none"
    if has_bug:
        scenario = folder / "scenario.yaml"
        scenario.write_text(scenario.read_text().replace(service.command, f"{service.command} {service.bug_flag} {bug}"))
    result = search(folder, SECONDS_WITH_BUG if has_bug else SECONDS_WITHOUT, has_bug)
    print(f"{folder.name}: {result}", flush=True)
    return result


def bugs_of(service: Service) -> list[str]:
    return re.findall(r"^\| `(\w[\w-]+)` \|.*https:", (service.source / service.bugs_file).read_text(), re.MULTILINE)


def measure(pattern: str, work: Path, jobs: int) -> bool:
    """Returns whether the services without bugs passed."""
    trials = [(name, bug) for name, service in SERVICES.items() for bug in [*bugs_of(service), "none"]
              if re.search(pattern, f"{name}.{bug}")]
    for name in sorted({name for name, _ in trials}):
        prepare(name, work / name)
    with ThreadPoolExecutor(jobs) as pool:
        results = list(zip(trials, pool.map(lambda each: trial(each[0], each[1], work), trials), strict=True))
    bugs = [result for (_, bug), result in results if bug != "none"]
    found = [each for each in bugs if each.has_failed]
    print(f"Found {len(found)} of {len(bugs)} bugs, {sum(each.incident is not None for each in found)} in the checkup.")
    return not any(result.saved for (_, bug), result in results if bug == "none")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("rejoin")
    parser.add_argument("pattern", nargs="?", default="", help="of names such as shardkv.join-once and logkv.none")
    parser.add_argument("--keep", metavar="DIR", help="keep the scenarios, reports and failures here")
    parser.add_argument("--jobs", type=int, default=1, help="run this many searches at a time")
    flags = parser.parse_args()
    os.environ["PATH"] = f"{Path(flags.rejoin).resolve().parent}:{os.environ['PATH']}"
    with tempfile.TemporaryDirectory() as temporary:
        work = Path(flags.keep or temporary).resolve()
        work.mkdir(parents=True, exist_ok=True)
        sys.exit(0 if measure(flags.pattern, work, flags.jobs) else 1)


if __name__ == "__main__":
    main()
