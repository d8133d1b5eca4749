"""Soon after any fault has ended, the cluster is as fast as it is without that fault.

Each fault that can end is injected with severe parameters under a load of large writes, with each
kind of replication. The run is compared with the same run without it. The kinds of replication take
turns at the ways to end a fault, which oracles/metamorphic/endings_test.cpp shows to be equivalent.
"""

import itertools
import os
import re
import unittest
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

from support import Case, rejoin

MS = 1_000_000
BEGIN_MS, END_MS = 3000, 5000
# A probe that is not held back takes some 10 ms, and its latencies differ between the two runs.
SLACK_NS = 25 * MS


class Severe(NamedTuple):
    params: str
    soon_ms: int = 300  # from the end of the fault to the probe
    heals: bool = False  # the step `heal` ends it
    loses: bool = False  # a replica can miss writes, which only a repair would bring
    halts: bool = False  # the node stops itself, and an operator restarts it afterwards


def outage(params, **more):
    """Retransmissions, elections and restarts take their time afterwards."""
    return Severe(params, soon_ms=6000, loses=True, **more)


NODE = "{ target: node-2 }"
SEVERE = {
    "bandwidth": Severe("{ rate: 1KiB, to: node-2, one-way: true }"),
    "bit-rot": Severe("{ target: node-2, bits: 0, reads: 100% }"),
    "bridge": outage("{ over: node-3 }", heals=True),
    "clock-drift": Severe("{ target: node-2, rate: -90% }"),
    "clock-freeze": Severe(NODE),
    "clock-offset": Severe("{ target: node-2, by: -1h }"),
    # The clock stays behind by the time that it has lost, and so do the timers that it had.
    "clock-rate": Severe("{ target: node-2, rate: -99% }", soon_ms=2300),
    "clog": Severe("{ to: node-2, one-way: true }", heals=True),
    "corrupt": Severe("{ share: 100%, to: node-2, one-way: true }"),
    "crash": outage(NODE),
    "crash-at": outage("{ target: node-2, boundary: during-sync, down: 1h }"),
    "crash-loop": outage("{ target: node-2, up: 100ms, down: 1h }"),
    "cut": outage("{ from: node-1, to: node-2 }", heals=True),
    "disk-full": outage("{ target: node-2, free: 1KiB }", halts=True),
    "duplicate": Severe("{ share: 100% }"),
    "flap": outage("{ period: 1h, share: 90%, to: node-2 }", heals=True),
    "hold": Severe("{ target: node-2, nth: 20, behind: 1000000, at-most: 1h }"),
    "io-error": outage("{ target: node-2, share: 100% }", halts=True),
    "isolate": outage(NODE, heals=True),
    "link-down": outage("{ link: a--b }", heals=True),
    "loss": outage("{ share: 90%, to: node-2 }"),
    "lost-sync": Severe("{ target: node-2, share: 100% }"),
    "misdirected-read": Severe("{ target: node-2, share: 100% }"),
    "misdirected-write": Severe("{ target: node-2, share: 100% }"),
    "mtu": Severe("{ bytes: 1B, to: node-2, one-way: true }"),
    "partial-partition": outage("{ one: node-1, other: node-2 }", heals=True),
    "partition": outage("[[node-1, node-3], [node-2]]", heals=True),
    "pause": Severe(NODE),
    "random-partition": outage("{ share: 90% }", heals=True),
    "reorder": Severe("{ share: 100%, by: 1m..2m, to: node-2, one-way: true }"),
    "ring": outage("{ among: all }", heals=True),
    "site-down": outage("{ site: b }"),
    "slow-cpu": Severe("{ target: node-2, service: 1m, bytes-per-s: 1KiB }"),
    "slow-disk": Severe("{ target: node-2, factor: 10000, extra: 1m }"),
    # As after a cut, a stream waits for its retransmission timer.
    "slow-link": Severe("{ extra: 1m, to: node-2, one-way: true }", soon_ms=2000),
    "torn-write": Severe(NODE),
    # The cluster keeps the twin's address until the node has been silent for `orphan-timeout`.
    "twin": Severe(NODE, soon_ms=15000, loses=True),
    "weather": outage("{ share: 100%, extra: 1m, loss: 50%, to: node-2 }"),
}
EXEMPT = {
    "signal": "it needs unmodified programs",
    "stop": "it needs unmodified programs",
}

REPLICATIONS = ("quorum", "primary", "raft")


def faults_that_end():
    sections = re.split(r"\n(?=[a-z-]+: )", rejoin("list", "faults", "-v").stdout)
    ends = re.compile(r"lasts\s+until\s+`for`")
    return {each.split(":")[0] for each in sections if ends.search(each)}


def fault_step(name):
    return f"label: fault, at: {BEGIN_MS}ms, {name}: {SEVERE[name].params}"


def may_miss(name, replication):
    """Without a log to catch up from, a replica keeps missing what was lost."""
    return SEVERE[name].loses and replication == "quorum"


def scenario(replication, soon_ms, fault, ending):
    """`soon_ms` is None for a run without probes, whose fault lasts until the recovery phase."""
    steps = [
        *fault,
        # Each key is written once, so that the order of arrival does not matter.
        *(
            f"at: {BEGIN_MS + 50 * n}ms, background: true, workload: {{ keys: key-{n}, "
            "operations: 1, mix: { write: 100% }, value-size: 16KiB, via: node-1 }"
            for n in range(1, 9)
        ),
        *ending,
    ]
    if soon_ms is not None:
        steps += [
            f"label: backlog, at: {END_MS + soon_ms}ms, "
            "read: { keys: key-1..key-8, via: node-2, direct: true }",
            "label: write, write: { keys: key-9, via: node-2 }",
            "label: copy, after: 100ms, read: { keys: key-9, via: node-2, direct: true }",
        ]
    return (
        "cluster: { nodes: 3, partitions: 1 }\n"
        f"replicate: {replication}\n"
        "membership: { remove-after: never }\n"
        "topology:\n"
        "  sites: { a: [node-1, node-3], b: node-2 }\n"
        "  links: [{ between: [a, b], latency: 1ms, bandwidth: 100MB }]\n"
        "timeline:\n" + "".join(f"  - {{ {step} }}\n" for step in steps)
    )


class FaultEnds(Case):
    def test_every_fault_that_can_end_has_a_severe_setting(self):
        self.assertEqual(faults_that_end(), SEVERE.keys() | EXEMPT.keys())

    def run_all(self, texts):
        texts = sorted(set(texts))
        with ThreadPoolExecutor(os.cpu_count()) as pool:
            return dict(zip(texts, pool.map(self.report, texts), strict=True))

    def test_a_probe_soon_after_a_fault_is_as_fast_as_without_it(self):
        cases = {}
        for name, severe in SEVERE.items():
            fault = fault_step(name)
            ways = {
                "for": ([f"{fault}, for: {END_MS - BEGIN_MS}ms"], []),
                "end": ([fault], [f"at: {END_MS}ms, end: fault"]),
            }
            if severe.heals:
                ways["heal"] = ([fault], [f"at: {END_MS}ms, heal: {{}}"])
            restart = [f"at: {END_MS + 1}ms, restart: node-2"] if severe.halts else []
            for replication, (way, (begin, end)) in zip(REPLICATIONS, itertools.cycle(ways.items())):
                cases[name, replication, way] = (
                    scenario(replication, severe.soon_ms, begin, end + restart),
                    scenario(replication, severe.soon_ms, [], []),
                )
        reports = self.run_all(text for pair in cases.values() for text in pair)
        for (name, replication, way), pair in cases.items():
            with self.subTest(fault=name, replication=replication, ended_by=way):
                after, without = (reports[text] for text in pair)
                for label in ("backlog", "write", "copy"):
                    self.assertLessEqual(took(after, label), took(without, label) + SLACK_NS, label)
                for read in after["reads"]:
                    if read["key"] == "key-9" or not may_miss(name, replication):
                        self.assertFalse(read["stale"], read["key"])
                self.assertEqual(after["reads"][-1]["result"], "value")

    def test_replicas_converge_soon_after_the_recovery_phase_has_ended_a_fault(self):
        # The recovery phase waits for the writes, so they must not take long to fail.
        cases = {
            (name, replication): "client: { timeout: 200ms }\n"
            + scenario(replication, None, [fault_step(name)], [f"at: {END_MS}ms"])
            for name in SEVERE
            for replication in REPLICATIONS
            if not may_miss(name, replication)
        }
        reports = self.run_all(cases.values())
        for (name, replication), text in cases.items():
            with self.subTest(fault=name, replication=replication):
                took_ns = reports[text]["metrics"]["converged_after_ns"]
                self.assertIsNotNone(took_ns)
                self.assertLessEqual(took_ns, SEVERE[name].soon_ms * MS)


def took(report, label):
    (step,) = (each for each in report["transitions"] if each["label"] == label)
    return step["completed_ns"] - step["at_ns"]


if __name__ == "__main__":
    unittest.main()
