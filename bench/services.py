"""Searches the example services for their planted bugs, with the scenarios that `rejoin init` writes.

Each search uses one process, and stops at its first failure or after two minutes. All times are
processor seconds, and include the servers.
"""

import argparse
import os
import re
import shutil
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

SOURCES = Path(__file__).resolve().parent.parent / "scenarios" / "real"
SECONDS_MAX = 120
PROGRAMS = {
    "logkv": "./logkv -dir {data} -name {node} -peers {others:7070}",
    "shardkv": "./shardkv -name {node} -addr {address}:7000 -data {data} "
               "-seeds 10.0.0.1:7000,10.0.0.2:7000,10.0.0.3:7000",
}
INIT_SETTINGS: dict[str, list[str]] = {
    "logkv": [],
    "shardkv": ["cluster.nodes=5", "cluster.replication=3",
                'cluster.system.direct-read=POST :7000/v1/local {"key": "{key}"}',
                'cluster.system.owners=POST :7000/v1/owners {"key": "{key}"}',
                "cluster.system.repaired=ready", "cluster.system.leave=POST :7000/v1/drain"],
}
# Before simulation version 16, `init` finds no request of shardkv. Its test for logkv gets these lines.
OLD_SHARDKV_LINES = {
    "nodes": "5",
    "program": f"'{PROGRAMS['shardkv']}'",
    "ready": "'GET :7000/readyz'\n    value: /result/value",
    "read": """'POST :7000/v1/get {"key": "{key}"}'""",
    "write": """'POST :7000/v1/put {"key": "{key}", "value": "{value}"}'""",
    "remove": """'POST :7000/v1/delete {"key": "{key}"}'""",
    "direct-read": """'POST :7000/v1/local {"key": "{key}"}'""",
}


@dataclass
class Search:
    folder: Path
    seconds: float
    seeds: int
    has_failed: bool

    @property
    def is_found(self) -> bool:
        return self.has_failed and self.seconds <= SECONDS_MAX

    def __str__(self) -> str:
        return f"{'found' if self.is_found else 'not found'} ({self.seeds} seeds, {self.seconds:.0f} s)"


def run(command: list[str], folder: Path) -> tuple[str, float]:
    """Returns the output and the processor time, and keeps the output in the folder."""
    log = folder / f"{command[1]}.txt"
    with log.open("w") as output:
        child = subprocess.Popen(command, cwd=folder, stdout=output, stderr=subprocess.STDOUT)
    _, status, usage = os.wait4(child.pid, 0)
    child.returncode = os.waitstatus_to_exitcode(status)
    if child.returncode not in (0, 1):
        sys.exit(f"{' '.join(command)}:\n{log.read_text()}")
    return log.read_text(), usage.ru_utime + usage.ru_stime


def bugs_of(service: str) -> list[str]:
    return re.findall(r"^\| `(\w[\w-]+)` \|.*https:", (SOURCES / service / "README.md").read_text(), re.MULTILINE)


def init(rejoin: str, service: str, work: Path) -> str:
    flags = [word for each in INIT_SETTINGS[service] for word in ("--set", each)]
    (work / "scenario.yaml").unlink(missing_ok=True)
    run([rejoin, "init", "--consistency", "eventual", "--program", PROGRAMS[service], *flags], work)
    return (work / "scenario.yaml").read_text()


def old_scenarios(rejoin: str, work: Path) -> dict[str, str]:
    logkv = init(rejoin, "logkv", work)
    shardkv = logkv.replace("[node-1, node-3]", "[others]")
    for key, value in OLD_SHARDKV_LINES.items():
        shardkv = re.sub(rf"^( +{key}): .*", rf"\1: {value}", shardkv, count=1, flags=re.MULTILINE)
    return {"logkv": logkv, "shardkv": shardkv}


def search(rejoin: str, service: str, scenario: str, bug: str, folder: Path, *flags: str) -> Search:
    """Without a bug, it runs 30 seeds."""
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir()
    os.link(folder.parent / service, folder / service)
    flag = f" -bugs {bug}" if bug else ""
    (folder / "scenario.yaml").write_text(scenario.replace(f"./{service}", f"./{service}{flag}"))
    # The flag counts real time, which is a little more.
    limit = ["-x", "--max-time", f"{SECONDS_MAX + 10}s"] if bug else ["--runs", "30"]
    output, seconds = run([rejoin, "fuzz", "scenario.yaml", "-j", "1", "--no-shrink", *limit, *flags], folder)
    verdict = re.search(r"^(PASS|FAIL) .*? of (\d+) seed", output, re.MULTILINE | re.DOTALL)
    if verdict is None:
        sys.exit(f"the search in {folder} neither passed nor failed:\n{output}")
    return Search(folder, seconds, int(verdict[2]), verdict[1] == "FAIL")


def shrink(rejoin: str, folder: Path) -> str:
    """Shrinks the first failure that the search reported, with the default budget."""
    saved = re.findall(r"results/\S+\.yaml", (folder / "fuzz.txt").read_text())[0]
    _, seconds = run([rejoin, "shrink", saved, "-j", "1", "--reseeds=0", "--save", "shrunk.yaml"], folder)
    before, after = ((folder / name).read_text().count("label: ") for name in (saved, "shrunk.yaml"))
    return f"{before} to {after} steps ({seconds:.0f} s)"


def measure(new: str, old: str | None, pattern: str, shrinks: bool, work: Path, jobs: int) -> None:
    for service in PROGRAMS:
        subprocess.run(["go", "build", "-trimpath", "-buildvcs=false", "-o", work / service],
                       cwd=SOURCES / service, check=True)
    scenarios = {service: init(new, service, work) for service in PROGRAMS}
    scenarios_of_old = old_scenarios(old, work) if old else {}
    common: list[tuple[float, float]] = []

    def trial(name: str) -> None:
        service, bug = name.removesuffix("none").split(".")
        result = search(new, service, scenarios[service], bug, work / name, "--reseeds=0")
        line = f"{name}: {result}" if bug else \
            f"{name}: {'FAIL' if result.has_failed else 'PASS'} ({result.seeds} seeds, {result.seconds:.0f} s)"
        if shrinks and result.is_found:
            line += f"; shrunk from {shrink(new, result.folder)}"
        if old and bug:
            before = search(old, service, scenarios_of_old[service], bug, work / f"{name}.old")
            line += f"; old: {before}"
            if result.is_found and before.is_found:
                common.append((result.seconds, before.seconds))
        print(line, flush=True)

    names = [f"{service}.{bug}" for service in PROGRAMS for bug in ["none", *bugs_of(service)]]
    with ThreadPoolExecutor(jobs) as pool:
        list(pool.map(trial, [name for name in names if re.search(pattern, name)]))
    if common:
        now, then = sum(each[0] for each in common), sum(each[1] for each in common)
        print(f"The {len(common)} bugs that both find take {now:.0f} s instead of {then:.0f} s: {now / then:.0%}.")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("rejoin")
    parser.add_argument("pattern", nargs="?", default="", help="of names such as shardkv.join-once and logkv.none")
    parser.add_argument("--old", help="also search with this build of simulation version 15")
    parser.add_argument("--shrink", action="store_true", help="also shrink the failures")
    parser.add_argument("--keep", metavar="DIR", help="keep the scenarios, reports and failures here")
    parser.add_argument("--jobs", type=int, default=1, help="run this many searches at a time")
    flags = parser.parse_args()
    with tempfile.TemporaryDirectory() as temporary:
        work = Path(flags.keep or temporary).resolve()
        work.mkdir(parents=True, exist_ok=True)
        old = flags.old and os.path.abspath(flags.old)
        measure(os.path.abspath(flags.rejoin), old, flags.pattern, flags.shrink, work, flags.jobs)


if __name__ == "__main__":
    main()
