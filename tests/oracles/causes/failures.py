"""Turn a seed into a scenario that is likely to fail, with one more fault that should not matter."""

import random
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "procedures"))
import catalog
import generate

load_catalog = catalog.load
DATA_CHECKS = ["no-stale-read", "acknowledged-writes-survive", "replicas-converge"]
SERVICE = [{"operations-succeed": {"availability": "100%"}}]


def procedure(rng, seed, offered):
    """A timeline of operators' procedures, with checks that its store may not guarantee."""
    scenario = generate.generate(seed, offered)
    steps = scenario["timeline"]
    del steps[[step.get("label") for step in steps].index("probe") + 2:]  # the oracle's reads
    # A direct read at a node that is no owner fails whatever else happens.
    if scenario["cluster"]["nodes"] > scenario["cluster"]["replication"]:
        steps[:] = [step for step in steps if not step.get("read", {}).get("direct")]
    return scenario | {"check": rng.choice([DATA_CHECKS, DATA_CHECKS, SERVICE])}


def fault(rng, nodes):
    some = rng.sample(nodes, rng.randint(1, 2))
    kind, argument = rng.choice([
        ("crash", some), ("crash", some), ("isolate", some[0]), ("pause", some),
        ("partition", [[*some, "client-1"], ["others", "client-2"]]),
        ("cut", {"from": some, "to": "nodes"}), ("clog", {"from": some, "to": "nodes"}),
        ("loss", {"share": "80%", "from": some}), ("slow-link", {"extra": "5s", "from": some}),
        ("slow-disk", {"target": some, "extra": "10s"}),
        ("slow-cpu", {"target": some, "service": "500ms"}),
        ("clock-offset", {"target": some, "by": "-1m"}),
        ("restart", {"target": some, "wipe": rng.choice([True, False])}),
    ])
    lasts = {} if kind == "restart" else {"for": f"{rng.randint(2, 15)}s"}
    return {"at": f"{rng.randint(4000, 15000)}ms", kind: argument, "may-miss": True} | lasts


def weak_store(rng, seed, offered):
    """A workload under faults, on any store with any levels."""
    fields, _ = generate.draw_store(rng, offered)
    count = rng.choice([3, 3, 4, 5, 7])
    nodes = [f"node-{n}" for n in range(1, count + 1)]
    load = {"keys": "key-1..key-8", "for": "16s", "clients": 2, "think": "200ms..900ms",
            "mix": {"read": "45%", "write": "45%", "delete": "10%"}}
    faults = sorted((fault(rng, nodes) for _ in range(rng.randint(1, 3))),
                    key=lambda step: int(step["at"][:-2]))
    return fields | {
        "format": 1, "seed": seed,
        "cluster": {"nodes": count, "partitions": rng.choice([1, 2, 4]), "clients": 2},
        "membership": {"interval": "1s", "timeout": "500ms",
                       "remove-after": rng.choice(["never", "never", "0s"])},
        "raft": {"heartbeat": "150ms", "election": "500ms..1s"},
        "client": fields.get("client", {}) | {"timeout": "3s", "try-timeout": "400ms"},
        "timeline": [{"at": "3s", "background": True, "workload": load}, *faults,
                     {"at": "35s", "read": "key-1..key-8"}],
        "check": rng.choice([DATA_CHECKS, DATA_CHECKS, SERVICE]),
    }


def control_plane(rng, seed, _offered):
    """Leaders and failure detectors, with timeouts that may not fit their faults or their network."""
    count = rng.choice([3, 4, 5, 7])
    nodes = [f"node-{n}" for n in range(1, count + 1)]
    primary = {"primary": {"acks": rng.choice(["primary", "in-sync", "in-sync"]), "lag": rng.choice(["2s", "30s"]),
                           "unclean": rng.random() < 0.5, "fence": rng.random() < 0.7}}
    primary["primary"]["unclean"] &= primary["primary"]["acks"] == "in-sync"
    replicate = rng.choice([primary, primary, "raft"])
    orders = [] if replicate == "raft" else [{"promote": "follower(key-1)"}]
    swim = {"swim": {"lifeguard": False, "indirect-checks": rng.choice([0, 1]), "stream-fallback": False}}
    steps = []
    for at in sorted(rng.sample(range(4, 20), rng.randint(1, 3))):
        node = rng.choice(["leader", "primary(key-1)", "primary(key-1)", "follower(key-1)", rng.choice(nodes)])
        lasts = {"for": f"{rng.randint(4, 20)}s"}
        steps.append({"at": f"{at}s", "may-miss": True} | rng.choice([
            {"crash": node} | lasts, {"crash": node} | lasts, {"isolate": node} | lasts, {"pause": node} | lasts,
            {"cut": {"from": "nodes", "to": node}} | lasts,
            {"slow-link": {"from": "nodes", "to": node, "extra": "6s", "one-way": True}} | lasts,
            {"remove": rng.choice(nodes)}, *orders,
        ]))
    load = {"keys": "key-1..key-4", "for": "25s", "clients": 2, "think": "300ms..900ms"}
    return {
        "format": 1, "seed": seed, "replicate": replicate,
        "cluster": {"nodes": count, "partitions": 1, "clients": 2, "replication": rng.choice([2, 3])},
        "membership": {"detector": rng.choice(["heartbeat", "heartbeat", swim, "phi-accrual"]), "interval": "1s",
                       "timeout": rng.choice(["500ms", "500ms", "100ms"]), "remove-after": rng.choice(["never", "0s"])},
        "network": {"latency": rng.choice(["1ms", "1ms", "70ms"])},
        "raft": {"heartbeat": "150ms", "election": rng.choice(["500ms..1s", "500ms..1s", "2s..4s"]),
                 "pre-vote": rng.random() < 0.8},
        "client": {"timeout": "3s", "try-timeout": "600ms"},
        "timeline": [{"at": "3s", "background": True, "workload": load}, *steps, {"at": "45s", "read": "key-1..key-4"}],
    } | rng.choice([
        {"check": DATA_CHECKS}, {"check": DATA_CHECKS}, {"check": SERVICE}, {"check": ["no-false-eviction"]},
        {"check": [{"majority-serves": {"within": "1s"}}]}, {"check": ["raft-stable-leader"]},
        {"expect": {"metrics": {rng.choice(["failovers", "members_removed", "false_positives"]): {"at-most": 0}}}},
    ])


def draw(seed, offered):
    rng = random.Random(f"causes {seed}")
    scenario = [weak_store, procedure, control_plane][seed % 3](rng, seed, offered)
    harmless = rng.choice([
        {"slow-disk": {"target": "nodes", "factor": 1, "extra": "1us"}},
        {"slow-cpu": {"target": "nodes", "service": "1us"}},
        {"slow-link": {"extra": "1us"}}, {"loss": {"share": "0.2%"}},
    ])
    steps = [{"label": "harmless", "for": "30s", "may-miss": True} | harmless, *scenario["timeline"]]
    return scenario | {"name": f"causes-{seed}",
                       "timeline": [{"label": f"s{n}"} | step for n, step in enumerate(steps)]}
