"""Ask the binary what a scenario may contain, so that new plugins take part without an edit."""

import json
import re
import subprocess
import tempfile
from dataclasses import dataclass
from pathlib import Path

VERSIONS = ["none", "timestamp", "hlc", "version-vector", "dvv"]
KEYS = [f"key-{number}" for number in range(1, 7)]
PARTITIONS = [1, 2, 3]


@dataclass
class Strategy:
    """A value of `sync`, and the settings and steps that the binary accepts with it."""

    name: str
    preset: bool
    replicate: str
    versions: list[str]
    repairs: bool
    periodic: bool
    promotes: bool


@dataclass
class Catalog:
    strategies: list[Strategy]
    placements: list[str]
    # By the number of partitions: for each of KEYS, another key of the same partition.
    witnesses: dict[int, dict[str, str]]


def names(binary, kind):
    listing = subprocess.run([binary, "list"], capture_output=True, text=True, check=True).stdout
    section = listing.split(f"{kind}\n  ", 1)[1].split("\n\n", 1)[0]
    return re.findall(r"^  ([a-z][\w-]*)  ", section, re.MULTILINE)


def attempt(binary, *flags, step=None, **fields):
    """Run a tiny scenario. Return its output, which is empty if the file is rejected."""
    scenario = {"format": 1, "timeline": [{"write": "key-1"}] + ([step] if step else [])} | fields
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "probe.yaml").write_text(json.dumps(scenario))
        command = [binary, "run", "probe.yaml", *(flags or ["--format", "json"])]
        done = subprocess.run(command, cwd=folder, capture_output=True, text=True, timeout=60)
    return done.stdout if done.returncode in (0, 1) else ""


def strategy(binary, name, preset):
    base = {"sync": name, "cluster": {"partitions": 1}}
    if preset:
        cluster = json.loads(attempt(binary, **base))["cluster"]
        replicate, versions = cluster.get("replicate", "quorum"), [cluster["versions"]]
    else:
        replicate = "quorum"
        versions = [each for each in VERSIONS if attempt(binary, **base, versions=each)]
        if not versions:
            return None  # It needs parameters that only its user knows, as `handler` does.
        base["versions"] = versions[-1]
    repairs = bool(attempt(binary, **base, step={"repair": "node-1"}))
    if preset:  # One that compares only the keys that a node has does not claim to restore the others.
        repairs = repairs and "local-keys" not in subprocess.check_output([binary, "list", "presets", name], text=True)
    promotes = preset and bool(attempt(binary, **base, step={"promote": "node-1"}))
    scheduled = base | {"sync": {name: {"period": "1s", "on-return": False}}}
    periodic = repairs and not preset and bool(attempt(binary, **scheduled))
    return Strategy(name, preset, replicate, versions, repairs, periodic, promotes)


def witnesses(binary, partitions):
    """Keys are in one partition if the same nodes store them, given distinct sets of owners."""
    keys = "key-1..key-30"
    reads = [{"read": {"keys": keys, "via": f"node-{n}", "direct": True}} for n in range(1, 10)]
    history = attempt(binary, "--out", "jsonl=-", cluster={"nodes": 9, "partitions": partitions},
                      client={"write": "all"}, timeline=[{"write": keys}, *reads])
    holders = {}
    for op in map(json.loads, history.splitlines()):
        if op["op"] == "direct-read" and op["output"]:
            holders.setdefault(op["key"], []).append(op["node"])
    spare = {tuple(nodes): key for key, nodes in holders.items() if key not in KEYS}
    assert len(spare) == partitions, f"cannot tell {partitions} partitions apart by their owners"
    return {key: spare[tuple(holders[key])] for key in KEYS}


def load(binary):
    found = [strategy(binary, name, kind == "presets")
             for kind in ("mechanisms", "presets") for name in names(binary, kind)]
    return Catalog([each for each in found if each], names(binary, "placements"),
                   {count: witnesses(binary, count) for count in PARTITIONS})
