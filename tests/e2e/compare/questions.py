"""Random small questions for `rejoin compare`. A number always gives the same one."""

import json
import os
import random
import subprocess
import sys
import tempfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "cluster"))
from support import REJOIN

KINDS = ("outage", "replacement", "regions", "rolling restart", "growth")
COMPARING = ("merkle", "digest-list", "range", "rateless-iblt", "delta-log")


def sample(numbers):
    """REJOIN_SAMPLE=N limits a test to its first N questions."""
    return numbers[:int(os.environ.get("REJOIN_SAMPLE", len(numbers)))]


def faults(kind, nodes, seconds, draw):
    node = f"node-{draw.randint(1, nodes)}"
    return {
        "outage": [{"label": "fault", "at": "40s", "crash": node, "for": f"{seconds}s"}],
        "replacement": [{"at": "40s", "restart": {"target": node, "wipe": "data"}}],
        "regions": [{"label": "fault", "at": "40s", "link-down": "backbone", "for": f"{seconds}s"}],
        "rolling restart": [{"at": f"{40 + 30 * n}s", "crash": f"node-{n + 1}", "for": "15s"} for n in range(3)],
        "growth": [{"at": "40s", "join": f"node-{nodes}"}],
    }[kind]


def candidate(name, kind, draw):
    out = {"sync": name}
    if name in COMPARING:
        out[f"sync.{name}.period"] = "30s" if kind == "regions" else draw.choice(["30s", "10m"])
    if name not in ("kafka", "cockroach", "hinted-handoff"):
        out["fetch.in-flight"] = draw.choice([1, 4, 16])
    if draw.random() < 0.2:
        out["fetch.throttle"] = "4MB"
    return out


def question(number):
    draw = random.Random(number)
    kind = KINDS[number % len(KINDS)]
    nodes = 4 if kind == "regions" else draw.choice([4, 6] if kind == "growth" else [3, 5, 8])
    load = {"for": "150s", "rate": f"{draw.choice([48, 96])}/s", "clients": 16,
            "mix": draw.choice([{"read": "50%", "write": "50%"}, {"read": "20%", "write": "70%", "delete": "10%"}])}
    if draw.random() < 0.5:
        load["popularity"] = {"zipf": draw.choice([0.7, 0.99])}
    names = [*COMPARING, "rejoin-sync", "hinted-handoff"] + ([] if kind == "regions" else ["kafka", "cockroach"])
    goals = ["repair-bytes", "outage-day-bytes", "total-day-bytes"] + ([] if kind == "growth" else ["redundant-after"])
    out = {
        "format": 1,
        "cluster": {"nodes": nodes, "clients": 16, "partitions": draw.choice([8, 16, 32])},
        "network": {"bandwidth": draw.choice(["10MB", "125MB"]), "latency": draw.choice(["500us", "3ms"])},
        "membership": {"remove-after": "never"},
        "raft": {"heartbeat": "500ms", "election": "1s..2s"},
        "versions": "timestamp",
        "client": {"write": "quorum", "read": "quorum", "cached-map": draw.random() < 0.5},
        "preload": {"keys": f"key-1..key-{draw.choice([16000, 32000])}", "value-size": draw.choice(["200B", "1KiB", "4KiB"])},
        "timeline": [{"label": "load", "at": "5s", "background": True, "workload": load},
                     *faults(kind, nodes, draw.randint(30, 70), draw)],
        "check": ["acknowledged-writes-survive", "replicas-converge"],
        "candidates": {name: candidate(name, kind, draw) for name in draw.sample(names, 3)},
        "goal": {"minimize": draw.choice(goals)},
    }
    out["preload"]["scale"] = draw.choice([4, 8])
    if kind == "growth":
        out["cluster"] |= {"initial-members": nodes - 1, "rebalance": "staged"}
    if kind == "regions":
        out["cluster"]["replication"] = 4
        out["client"] |= {"write": "local-quorum", "read": "local-quorum"}
        out["topology"] = {
            "sites": {"east": {"kind": "region", "nodes": "node-1..node-2", "clients": "client-1..client-8"},
                      "west": {"kind": "region", "nodes": "node-3..node-4", "clients": "client-9..client-16"}},
            "links": [{"between": ["east", "west"], "latency": "20ms", "name": "backbone"}]}
    return out


def output(command, scenario, *words):
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "question.yaml").write_text(json.dumps(scenario))
        done = subprocess.run([Path(REJOIN).resolve(), command, "question.yaml", *words], cwd=folder, text=True,
                              capture_output=True, check=False)
    if done.returncode > 1:
        raise AssertionError(done.stderr + json.dumps(scenario))
    return done.stdout


def answer(scenario, *settings, seeds=6):
    words = [word for setting in settings for word in ("--set", setting)]
    return json.loads(output("compare", scenario, *words, "--seeds", str(seeds), "--no-confirm", "--no-reruns",
                             "--no-hazards", "--out", "json=-"))


def medians(document, metric):
    """By candidate. One that lacks the metric in some run is left out."""
    values = {each["name"]: [run["metrics"].get(metric) for run in each["runs"]] for each in document["strategies"]}
    return {name: sorted(found)[(len(found) - 1) // 2] for name, found in values.items() if None not in found}
