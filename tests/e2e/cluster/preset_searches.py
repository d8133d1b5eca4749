"""Searches `partition-rejoin` with every preset, and allows only the violations that its design explains.

Each weakness names the settings that remove it. A second search with all of those settings allows no
violation, so a weakness cannot hide a defect that breaks the same invariant.
"""

import argparse
import json
import subprocess
import sys
import tempfile
from collections import namedtuple

LOST = "acknowledged-writes-survive"
STALE = "no-stale-read-after-repair"

Weakness = namedtuple("Weakness", "reason breaks settings")

UNSYNCED = Weakness("a power loss takes the writes that were acknowledged before their sync",
                    {LOST, STALE}, ["store.fsync=always"])
NO_COMPARISON = Weakness("a node that returns serves before it has compared its data",
                         {STALE}, ["sync.merkle.on-return=true"])
ONE_SOURCE = Weakness("a copy comes from one replica, which may have missed a write at level quorum",
                      {LOST, STALE}, ["sync.rejoin-sync.source=quorum"])
ASYNCHRONOUS = Weakness("the primary acknowledges alone, so a failover drops what it had not sent",
                        {LOST, STALE}, ["replicate.primary.acks=majority"])

WEAKNESSES = {
    "anti-entropy": [NO_COMPARISON],
    "cassandra": [UNSYNCED, ONE_SOURCE,
                  Weakness("a node that restarts serves at once", {STALE}, ["sync.rejoin-sync.on-return=true"])],
    "cockroach": [],
    "full-sync": [ONE_SOURCE],
    "garage": [UNSYNCED],
    "kafka": [UNSYNCED],
    "mongodb": [],
    "postgres": [ASYNCHRONOUS],
    "redis": [UNSYNCED, ASYNCHRONOUS,
              Weakness("a primary that restarts goes on with whatever its disk has", {LOST, STALE},
                       ["replicate.primary.resume=false", "replicate.primary.durable-log=true"])],
    "riak": [NO_COMPARISON],
    "sync-manager": [ONE_SOURCE],
    "version-vectors": [Weakness("a repair compares only the keys that the node has, with one replica", {LOST, STALE},
                                 ["sync.versioned-merge.direction=both", "sync.versioned-merge.source=quorum"])],
}

# Seeds that have found a defect.
FOUND = {
    "cockroach": [50110, 50170, 50480],  # A Raft leader sent the same entries again and again.
    "riak": [50171, 50428],  # The collection of a tombstone counted as a repair.
}


def search(rejoin, preset, settings, seeds):
    """Return the report of a search of the seeds from `seeds[0]` to `seeds[1]`, and its command."""
    words = ["fuzz", "partition-rejoin", "--sync", preset, "--seeds", "{}..{}".format(*seeds),
             *(word for setting in settings for word in ("--set", setting))]
    with tempfile.TemporaryDirectory() as folder:
        done = subprocess.run([rejoin, *words, "-j", "1", "--no-shrink", "--save-dir", folder, "--format", "json"],
                              capture_output=True, text=True, check=False)
    command = " ".join(["rejoin", *words])
    if done.returncode not in (0, 1):
        sys.exit(f"{command}\n{done.stderr}")
    return json.loads(done.stdout), command


def problems_of(report, command, allowed):
    problems = [f"seed {each['first_seed']}: {each['broke']}: {each['says']}"
                for each in report["failures"] if each["broke"] not in allowed]
    if report["unknown"]:
        problems.append(f"{report['unknown']} seeds are undecided")
    if report["ran"] != report["last_seed"] - report["first_seed"] + 1:
        problems.append(f"only {report['ran']} seeds ran")
    if not report["failures"] and report["verdict"] != "pass":
        problems.append(f"the verdict is {report['verdict_code']}")
    return [f"{command}\n  {each}" for each in problems]


def check(rejoin, preset, seeds):
    weaknesses = WEAKNESSES[preset]
    allowed = set().union(*(each.breaks for each in weaknesses))
    report, command = search(rejoin, preset, [], seeds)
    print(f"{preset}: {report['failed']} of {report['ran']} seeds fail", flush=True)
    for each in weaknesses:
        print(f"  allowed, because {each.reason}: {', '.join(sorted(each.breaks))}")
    problems = problems_of(report, command, allowed)
    settings = [setting for each in weaknesses for setting in each.settings]
    strict = [seeds] if weaknesses else []
    for some in strict + [(seed, seed) for seed in FOUND.get(preset, [])]:
        problems += problems_of(*search(rejoin, preset, settings, some), allowed=set())
    return problems


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("rejoin")
    parser.add_argument("presets", nargs="*", help="default: all")
    parser.add_argument("--seeds", default="50001..50025", metavar="FIRST..LAST")
    options = parser.parse_args()
    listed = subprocess.run([options.rejoin, "list", "presets", "--format", "json"],
                            capture_output=True, text=True, check=True)
    presets = {each["name"] for each in json.loads(listed.stdout)}
    if presets != set(WEAKNESSES):
        sys.exit(f"WEAKNESSES must have one entry for each preset: {sorted(presets ^ set(WEAKNESSES))}")
    seeds = tuple(map(int, options.seeds.split("..")))
    problems = [each for preset in options.presets or sorted(presets) for each in check(options.rejoin, preset, seeds)]
    if problems:
        sys.exit("\n".join(problems))


if __name__ == "__main__":
    main()
