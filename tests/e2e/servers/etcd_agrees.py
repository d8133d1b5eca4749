"""`replicate: raft` gives the same kind of answer as a real etcd. Prints the measurements of both."""

import json
import subprocess
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "cluster"))
from support import REJOIN, ROOT, rejoin

# The files in scenarios/real/etcd and scenarios/raft.
PAIRS = {
    "T0-T5": ("returning-node", "returning-node"),
    "failover": ("one-power", "failover"),
    "total power loss": ("all-power", "all-power"),
}
FIND_ETCD = """
rejoin=$0; . tests/e2e/servers/rig.sh; need_tracing
PATH=$PATH:/usr/sbin command -v etcd > /dev/null || bring etcd-server || skip "$unavailable"
guests_find
"""


def run(file, *words):
    done = rejoin("run", ROOT / "scenarios" / f"{file}.yaml", "--format", "json", *words)
    if done.returncode not in (0, 1):
        sys.exit(done.stderr)
    return json.loads(done.stdout)


def kind_of_answer(report):
    metrics = report["metrics"]
    return {
        "verdict": report["verdict"],
        "loses writes": metrics["lost_writes"] + metrics["missing_reads"] > 0,
        "serves stale data": metrics["stale_reads"] > 0,
        "answers the last read": report["reads"][-1]["result"] in ("value", "not_found", "not-found"),
        "leaves writes unanswered": metrics["abandoned_operations"] > 0,
    }


def main():
    found = subprocess.run(["bash", "-c", FIND_ETCD, REJOIN], capture_output=True, text=True, cwd=ROOT, check=False)
    if found.returncode != 0:
        print(found.stdout + found.stderr, end="")
        return found.returncode
    environment = f"cluster.system.environment={found.stdout.strip()}"
    differences = 0
    print("| case | system | verdict | acknowledged | timed out | lost | stale reads |")
    for case, (real, built_in) in PAIRS.items():
        reports = {"etcd": run(f"real/etcd/{real}", "--set", environment), "raft": run(f"raft/{built_in}")}
        for system, report in reports.items():
            names = ("acknowledged_writes", "abandoned_operations", "lost_writes", "stale_reads")
            print("|", " | ".join([case, system, report["verdict"], *(str(report["metrics"][n]) for n in names)]), "|")
        etcd, raft = map(kind_of_answer, reports.values())
        if etcd != raft or raft["verdict"] != "pass":
            print(f"{case}: etcd {etcd}, but raft {raft}")
            differences += 1
    return 1 if differences else 0


if __name__ == "__main__":
    sys.exit(main())
