"""Generated failing runs stay FAIL, whatever happens after the violation and whatever else the file expects.

Each seed draws a configuration and a story that should break it. If the run fails, it is repeated with later
faults and limits, and with each of its violated invariants expected in turn. The program is rejoin-hunt.

MONOTONIC_SEEDS=FIRST..LAST replaces the seeds, and MONOTONIC_SEQUELS=N tries N faults or limits after each
failing run. A failure prints its scenario and its command.
"""

import copy
import json
import os
import random
import tempfile
import unittest
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

from support import rejoin

FIRST, LAST = map(int, os.environ.get("MONOTONIC_SEEDS", "1..78").split(".."))
SEQUELS_PER_RUN = int(os.environ.get("MONOTONIC_SEQUELS", "4"))
MS = 1_000_000
END_MS = 20_000  # Every story is over by then, so the recovery phase is no part of it.
SURVIVE = "acknowledged-writes-survive"
KEYS = "key-3..key-6"  # store-drops-write drops key-5.
READ_CHECKS = ["no-stale-read", "linearizable", "no-resurrection", "read-your-writes", "monotonic-reads"]
# These run without being listed, and must not fail a file that expects the same read under another name.
AUDITS_OF_READS = {"primary-reads-fresh", "read-your-writes", "monotonic-reads", "monotonic-writes", "writes-follow-reads"}
MERKLE = {"merkle": {"period": "500ms"}}
SYNCS = ["none", MERKLE, MERKLE, "rejoin-sync", "digest-list", "versioned-merge", ["hinted-handoff", MERKLE], ["read-repair", MERKLE]]


@dataclass
class Plan:
    """A scenario, and the bug to plant."""

    file: dict
    bug: str | None = None

    @property
    def nodes(self):
        return [f"node-{n}" for n in range(1, self.file["cluster"]["nodes"] + 1)]

    @property
    def strategy(self):
        replicate = self.file["replicate"]
        return replicate if isinstance(replicate, str) else next(iter(replicate))

    def checking(self, *invariants):
        plan = copy.deepcopy(self)
        plan.file["check"] = list(dict.fromkeys([*plan.file.get("check", []), *invariants]))
        return plan

    def followed_by(self, steps, limits=None):
        plan = copy.deepcopy(self)
        plan.file["timeline"] += steps
        plan.file["limits"].update(limits or {})
        return plan

    def waiting(self):
        return self.followed_by([{"at": f"{END_MS}ms"}])

    def change(self, keys, **options):
        """A step that changes the keys, in the way that their type allows."""
        kind = self.file.get("conflict")
        if kind == "counter":
            return {"increment": {"keys": keys, **options}}
        if kind == "set":
            return {"add": {"keys": keys, "element": f"element-{len(self.file['timeline'])}", **options}}
        return {"write": {"keys": keys, **options}}

    def add(self, *steps):
        self.file["timeline"] += steps

    def text(self):
        lines = [f"{name}: {json.dumps(value)}" for name, value in self.file.items() if name != "timeline"]
        return "\n".join([*lines, "timeline:", *(f"  - {json.dumps(step)}" for step in self.file["timeline"])]) + "\n"

    def flags(self):
        return ["--bug", self.bug] if self.bug else []

    def describe(self):
        return f"rejoin-hunt {' '.join([*self.flags(), 'run'])} case.yaml\n{self.text()}"

    def run(self):
        with tempfile.TemporaryDirectory() as folder:
            path = Path(folder) / "case.yaml"
            path.write_text(self.text())
            done = rejoin(*self.flags(), "run", path, "--format", "json")
        if done.returncode not in (0, 1):
            raise AssertionError(f"exit status {done.returncode}: {done.stderr}\n{self.describe()}")
        return json.loads(done.stdout)


def configuration(rng, strategies=("quorum", "quorum", "primary", "raft"), weak=False, types=False):
    """Weak settings acknowledge a write that only one node has, where the strategy allows that."""
    file = {
        "format": 1,
        "seed": rng.randrange(1, 1000),
        "cluster": {"nodes": rng.randint(3, 5), "partitions": rng.choice([1, 1, 4]), "clients": 2},
        "membership": {"remove-after": rng.choice(["never", "never", "0s"]), "interval": "1s", "timeout": "500ms"},
        "replicate": rng.choice(strategies),
        "client": {"try-timeout": "500ms", "timeout": "1s"},
        "limits": {"audit": rng.random() < 0.4},
        "timeline": [],
    }
    if file["replicate"] == "quorum":
        level = "one" if weak else rng.choice(["quorum", "quorum", "all"])
        file["client"].update(write=level, read="one" if weak else "quorum")
        file.update(versions=rng.choice(["timestamp", "hlc", "version-vector", "dvv"]), sync=rng.choice(SYNCS))
        if types:
            file.update(versions="hlc", conflict=rng.choice(["counter", "set"]))
    elif file["replicate"] == "primary":
        file["replicate"] = {"primary": {"acks": "primary" if weak else rng.choice(["in-sync", "majority"])}}
    return Plan(file)


def wipe(target, what=True):
    return {"restart": {"target": target, "wipe": what}}


def listed(rng, plan, always=(), chance=1.0):
    if rng.random() >= chance:
        return plan
    typed = {"counter": ["counters-add-up"], "set": ["sets-keep-elements"]}.get(plan.file.get("conflict"))
    return plan.checking(*always, *(typed or rng.sample(READ_CHECKS, 2)))


def second_change(rng, plan, **options):
    if "conflict" not in plan.file and rng.random() < 0.5:
        return {"delete": {"keys": KEYS, **options}}
    return plan.change(KEYS, **options)


def dropped_write(rng, strategies=("quorum", "quorum", "primary")):
    plan = configuration(rng, strategies)
    plan.bug = "store-drops-write"
    plan.add({"at": "1s", **plan.change(KEYS)}, *rng.choice([[], [{"after": "100ms", "read": KEYS}]]))
    return listed(rng, plan, [SURVIVE], 0.3)


def dropped_entry(rng):
    return dropped_write(rng, ["raft"])


def kept_value(rng):
    plan = configuration(rng, ["quorum"])
    plan.bug = "store-keeps-value"
    plan.add({"at": "1s", "write": KEYS}, {"read": KEYS}, {"write": KEYS}, {"after": "100ms", "read": KEYS})
    return listed(rng, plan, ["answers-name-their-writes"], 0.7)


def wiped_cluster(rng):
    plan = configuration(rng, types=rng.random() < 0.5)
    plan.add({"at": "1s", **plan.change(KEYS)}, {"at": "2s", **wipe("nodes", rng.choice([True, "data"]))}, {"at": "8s", "read": KEYS})
    return listed(rng, plan, [SURVIVE])


def power_loss(rng):
    plan = configuration(rng, ["quorum", "quorum", "primary"], types=rng.random() < 0.3)
    plan.file["store"] = {"fsync": "5s"}
    plan.add({"at": "1s", **plan.change(KEYS)}, {"at": "6500ms", "read": KEYS})
    plan.add(second_change(rng, plan), {"after": "10ms", "crash": "nodes", "for": "500ms"}, {"at": "12s", "read": KEYS})
    return listed(rng, plan, [SURVIVE])


def only_copy_wiped(rng):
    plan = configuration(rng, ["quorum"], weak=True, types=rng.random() < 0.3)
    node = rng.choice(plan.nodes)
    others = [each for each in plan.nodes if each != node]
    plan.add({"at": "1s", **plan.change(KEYS, level="all")}, {"read": KEYS}, {"at": "2s", "partition": [[node], others], "for": "2s"})
    plan.add(second_change(rng, plan, via=node), {"at": "3900ms", **wipe(node)}, {"at": "8s", "read": KEYS})
    return listed(rng, plan, [SURVIVE])


def only_copy_retired(rng):
    """The node with the only copy keeps its disk, but can never return."""
    plan = configuration(rng, ["quorum"], weak=True)
    plan.file["cluster"]["replication"] = len(plan.nodes)
    plan.add({"at": "1s", **plan.change(KEYS, level="all")}, {"at": "2s", "partition": [["node-1"], plan.nodes[1:]], "for": "2s"})
    plan.add(second_change(rng, plan, via="node-1"), {"at": "3s", "crash": "node-1"}, {"at": "5s", "remove": "node-1"}, {"at": "9s", "read": KEYS})
    return listed(rng, plan, [SURVIVE])


def forgotten_delete(rng):
    plan = configuration(rng, ["quorum"])
    plan.file["client"]["write"] = "quorum"
    plan.file.update(sync=MERKLE, versions=rng.choice(["timestamp", "hlc"]), tombstones={"rule": "grace", "grace": "1s"})
    plan.add({"at": "1s", "write": KEYS}, {"at": "2s", "crash": rng.choice(plan.nodes), "for": "5s"}, {"delete": KEYS}, {"at": "11s", "read": KEYS})
    return listed(rng, plan, [SURVIVE, "no-resurrection"])


def lossy_failover(rng):
    plan = configuration(rng, ["primary"], weak=True)
    plan.file["cluster"].update({"partitions": 1, "replication": len(plan.nodes), "prefer-primary": "node-1"})
    plan.add({"at": "1s", "write": KEYS}, {"at": "2s", "partition": [["node-1"], plan.nodes[1:]], "for": "1s"})
    plan.add(second_change(rng, plan, via="node-1"), {"at": "2500ms", "crash": "node-1", **rng.choice([{}, {"for": "11s"}])})
    plan.add({"at": "12s", "write": {"keys": "other", "via": "node-2"}}, {"read": {"keys": KEYS, "via": "node-2"}}, {"at": "14s"})
    return listed(rng, plan, [SURVIVE])


def stale_replica(rng):
    plan = configuration(rng, ["quorum"], weak=True, types=rng.random() < 0.3)
    plan.file["cluster"]["replication"] = len(plan.nodes)
    plan.add({"at": "1s", **plan.change(KEYS, level="all")}, {"read": KEYS})
    plan.add({"at": "2s", "partition": [["node-1"], plan.nodes[1:]], "for": "2s"})
    plan.add(second_change(rng, plan, via="node-2"), *({"read": {"keys": KEYS, "via": via}} for via in ("node-2", "node-1")))
    return listed(rng, plan)


def skewed_clocks(rng):
    plan = configuration(rng, ["quorum"])
    plan.file["versions"] = "timestamp"
    plan.add({"at": "1s", "clock-offset": {"target": ["node-1", "client-1"], "by": "+5s"}, "for": "2s"})
    plan.add({"at": "1100ms", "write": {"keys": KEYS, "via": "node-1"}})
    plan.add({"at": "2s", "client": "client-2", **second_change(rng, plan, via="node-2")}, {"at": "4s", "read": KEYS})
    return listed(rng, plan, [SURVIVE])


def churn(rng):
    """Load and outages, with a planted bug or with weak settings."""
    strategy, bug = rng.choice([
        ("raft", "raft-entry-not-synced"), ("raft", "raft-no-log-check"), ("raft", "raft-read-unconfirmed"),
        ("primary", "primary-truncate-to-watermark"), ("primary", "store-drops-write"), ("primary", None),
        ("quorum", "sync-blind-merge"), ("quorum", "versions-dot-not-synced"), ("quorum", "store-drops-write"), ("quorum", None),
    ])  # fmt: skip
    plan = configuration(rng, [strategy], weak=bug is None)
    plan.bug = bug
    load = {"keys": KEYS, "for": "7s", "clients": 2, "mix": {"read": "50%", "write": "40%", "delete": "10%"}, "think": "20ms..200ms"}
    plan.add({"at": "1s", "write": KEYS}, {"workload": load, "background": True})
    for start in 2000, 4000, 6000:
        node = rng.choice(plan.nodes)
        fault = rng.choice([{"crash": node}, {"crash": "nodes"}, {"partition": [[node], [each for each in plan.nodes if each != node]]}])
        plan.add({"at": f"{start + rng.randrange(200)}ms", **fault, "for": f"{rng.randrange(300, 1700)}ms"})
    plan.add({"at": "10s", "read": KEYS})
    return listed(rng, plan, [SURVIVE], 0.5 if bug else 1.0)


STORIES = [
    dropped_write, kept_value, wiped_cluster, power_loss, only_copy_wiped, dropped_entry, lossy_failover,
    stale_replica, skewed_clocks, churn, only_copy_retired, forgotten_delete, churn,
]  # fmt: skip


def sequels(rng, plan):
    """Steps to append, by name. A fault may find its target down, hence `may-miss`."""
    one, two, *_ = rng.sample(plan.nodes, 2)
    some = rng.choice([one, [one, two], "nodes"])
    rest = [each for each in plan.nodes if each != one]
    cycle = {"after": "100ms", "restart": some}
    # A client's increment carries its total, so it would bring its lost increments back.
    again = {"read": KEYS} if plan.file.get("conflict") == "counter" else plan.change(KEYS)
    faults = {
        "wipe-one": [wipe(one)],
        "wipe-two": [wipe([one, two])],
        "wipe-all": [wipe("nodes")],
        "wipe-part": [wipe(some, rng.choice(["data", "consensus", "half"]))],
        "power-loss": [{"crash": "nodes", "for": "1s"}],
        "crash-some": [{"crash": rng.choice([one, [one, two], rest])}],
        "crash-all": [{"crash": "nodes"}],
        "remove": [{"remove": {"target": rng.choice([one, [one, two]]), "timeout": "10s"}}],
        "leave": [{"leave": {"target": one, "timeout": "10s"}}],
        "restore": [{"backup": some}, {"after": "500ms", "restore": some}],
        "force-new-cluster": [{"crash": rest}, {"after": "100ms", "force-new-cluster": one}],
        "twin": [{"twin": {"target": one, "disk": rng.choice(["copy", "empty"])}, "for": "3s"}, again],
        "clock-offset": [{"clock-offset": {"target": [one, "client-1"], "by": rng.choice(["-1h", "+1h"])}, "for": "3s"}, again],
        "clock-step": [{"clock-step": {"target": some, "by": rng.choice(["-30s", "+30s"])}}, again],
        "clock-rate": [{"clock-rate": {"target": one, "rate": "-50%"}, "for": "3s"}],
        "bit-rot": [{"bit-rot": {"target": some, "bits": 64}}, cycle],
        "corrupt-tail": [{"corrupt-tail": some}, cycle],
        "lost-sync": [{"lost-sync": some}, again, cycle],
        "disk-errors": [{rng.choice(["io-error", "disk-full"]): some, "for": "3s"}, again],
        "reconfigure": [{"reconfigure": {"target": one, "partitions": 7}}],
        "write-again": [again, {"read": KEYS}],
        "write-and-wipe": [again, wipe("nodes")],
    }
    if "conflict" not in plan.file:
        client = rng.choice(["client-1", "client-2"])
        faults["delete"] = [{"delete": KEYS, "client": client}, {"read": KEYS}]
        faults["failed-delete"] = [{"isolate": client, "for": "3s"}, {"delete": "key-5", "client": client}]
    if plan.strategy == "primary" and plan.file["replicate"]["primary"]["acks"] != "majority":
        faults["promote"] = [{"promote": one}, {"after": "1s", **again}]
    operations = {"write", "read", "delete", "increment", "add"}
    return {name: [step if operations & set(step) else {**step, "may-miss": True} for step in steps] for name, steps in faults.items()}


def unexpected(report):
    return [each for each in report["violations"] if not each["expected"] and each.get("code") != "more"]


def names(violations):
    return {(each["invariant"], each["key"]) for each in violations}


def date_ns(violation):
    """`linearizable` reports at the end, but names the answer that no order explains."""
    if violation["invariant"] == "linearizable":
        return int(violation["fields"].get("returned_ns", violation["at_ns"]))
    return violation["at_ns"]


def course(report, until_ns):
    """The steps and reads that were complete before that time, to the nanosecond."""
    steps = [(each["completed_ns"], each["label"]) for each in report["transitions"]]
    reads = [(each["returned_ns"], each["key"], each["value"]) for each in report["reads"]]
    return {each for each in steps + reads if each[0] is not None and each[0] < until_ns}


@dataclass
class Failure:
    """A failing run. Its story and its `early` violations are over before `over_ms`."""

    seed: int
    story: str
    plan: Plan
    report: dict
    early: list
    over_ms: int


def failing_run(seed):
    story = STORIES[seed % len(STORIES)]
    plan = story(random.Random(seed))
    report = plan.waiting().run()
    if report["verdict"] != "fail":
        return None
    early = [each for each in unexpected(report) if date_ns(each) < END_MS * MS]
    steps = [each["completed_ns"] or each["at_ns"] for each in report["transitions"] if each["at_ns"] < END_MS * MS]
    return Failure(seed, story.__name__, plan, report, early, max([*steps, *map(date_ns, early)]) // MS + 1)


def later_runs(failure, count):
    """Yields the name of each sequel or limit, its start, and the scenario with it."""
    rng = random.Random(f"sequels of {failure.seed}")
    plan = failure.plan
    faults = sequels(rng, plan)
    choices = [*faults, "limits.events", "limits.virtual-time", "limits.settle", "limits.heal"]
    drawn = rng.sample(choices, min(count, len(choices)))
    # Wiping everything destroys the most evidence, and few configurations allow a promotion.
    for name in dict.fromkeys([*drawn, "wipe-all", *({"promote"} & set(faults))]):
        interrupting = [date_ns(each) // MS + 1 for each in failure.early] or [failure.over_ms]
        start_ms = rng.choice([rng.choice(interrupting), failure.over_ms, failure.over_ms + rng.choice([20, 1000, 5000])])
        steps = [{"at": f"{start_ms}ms"}]
        if name in faults:
            yield name, start_ms, plan.followed_by([*steps, *faults[name], {"after": rng.choice(["1ms", "5s"])}])
        elif name == "limits.settle":
            yield name, start_ms, plan.followed_by([*steps, *rng.choice([[], faults["wipe-one"]])], {"settle": "1ms", "settle-quiet": "1ms"})
        elif name == "limits.heal":
            yield name, start_ms, plan.followed_by([*steps, {"isolate": rng.choice(plan.nodes), "may-miss": True}], {"heal": False})
        else:
            limited = plan.followed_by([*steps, {"after": "1m"}], {"virtual-time": f"{start_ms + 1}ms"})
            if name == "limits.events":
                limited = plan.followed_by([*steps, {"after": "1m"}], {"events": limited.run()["events"] + 1})
            yield name, start_ms, limited


def took_effect(name, start_ms, report):
    """A limit that was not reached tests nothing, and neither does a fault that found no target."""
    if name in ("limits.events", "limits.virtual-time"):
        return report["virtual_ns"] < (start_ms + 1000) * MS
    later = {each["label"] for each in report["transitions"] if each["at_ns"] >= start_ms * MS}
    faults = [each for each in report["faults"] if each["label"] in later]
    return any(each["touched"] for each in faults) if faults else bool(later)


class Monotonic(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.failures = [each for each in map(failing_run, range(FIRST, LAST + 1)) if each]

    def assert_still_fails(self, violations, plan, report):
        hidden = sorted(violations - names(unexpected(report)), key=str)
        excuses = sorted({each["excuse"] for each in report.get("excused", []) if (each["invariant"], each["key"]) in hidden})
        if hidden or report["verdict"] != "fail":
            self.fail(f"verdict {report['verdict']}; no longer reported: {hidden}; excuses: {excuses}\n{plan.describe()}")

    def assert_exercised(self, counts, wanted, at_least):
        self.assertEqual({name: counts[name] for name in wanted if counts[name] < at_least}, {}, "too few cases")

    def test_a_later_fault_or_limit_keeps_every_violation(self):
        counts = Counter()
        for failure in self.failures:
            if not failure.early:
                continue
            file = failure.plan.file
            counts.update({failure.story, failure.plan.strategy, *(each["invariant"] for each in failure.early)})
            counts.update(["listed" if "check" in file else "guaranteed", "audit" if file["limits"]["audit"] else "no audit"])
            counts["lost delete"] += any(each["invariant"] == SURVIVE and each["says"].startswith("the delete") for each in failure.early)
            for name, start_ms, plan in later_runs(failure, SEQUELS_PER_RUN):
                with self.subTest(seed=failure.seed, story=failure.story, sequel=name):
                    report = plan.run()
                    until_ns = start_ms * MS
                    self.assertLessEqual(course(failure.report, until_ns), course(report, until_ns), f"the story changed\n{plan.describe()}")
                    counts[name] += took_effect(name, start_ms, report)
                    self.assert_still_fails(names(each for each in failure.early if date_ns(each) < until_ns), plan, report)
        every_sequel = sequels(random.Random(0), configuration(random.Random(0), ["primary"], weak=True))
        self.assert_exercised(counts, [*every_sequel, "limits.events", "limits.virtual-time", "limits.settle", "limits.heal"], 3)
        self.assert_exercised(counts, [story.__name__ for story in STORIES], 3)
        self.assert_exercised(counts, ["quorum", "primary", "raft", "listed", "guaranteed", "audit", "no audit", SURVIVE], 4)
        self.assert_exercised(counts, [*READ_CHECKS, "lost delete", "counters-add-up", "sets-keep-elements"], 1)

    def test_rare_sequels_keep_a_lost_write(self):
        """Minimal forms of cases that few seeds draw."""
        cluster = {"nodes": 3, "partitions": 1, "clients": 2}
        file = {"format": 1, "cluster": cluster, "membership": {"remove-after": "never"}, "versions": "timestamp", "limits": {}}
        written = Plan({**file, "check": [SURVIVE], "timeline": [{"at": "1s", "write": {"key": "a", "via": "node-1", "level": "all"}}]})
        alone = written.followed_by([{"at": "2s", "partition": [["node-1"], ["node-2", "node-3"]], "for": "2s"}])
        write = {"write": {"key": "a", "via": "node-1"}}
        deleted = alone.followed_by([{"delete": {"key": "a", "via": "node-1"}}, {"at": "3s", **wipe("node-1")}])
        outdated = written.followed_by([
            {"at": "2s", "clock-offset": {"target": ["node-1", "client-1"], "by": "+5s"}, "for": "3s"},
            {"at": "2100ms", **write},
            {"at": "2900ms", "clog": {"from": "node-2", "to": "node-3", "one-way": True}, "for": "500ms"},
            {"at": "3s", "client": "client-2", "write": {"key": "a", "via": "node-2", "level": "quorum"}},
        ])  # fmt: skip
        crash = {"at": "10s", "crash": ["node-2", "node-3"]}
        for name, plan, steps in [
            ("a lost delete, then a wipe", deleted, [{"at": "10s", **wipe("nodes")}]),
            ("a lost delete, then crashes", deleted, [crash]),
            ("an overwrite overtakes the last message of a lost write", outdated, [{"at": "3200ms", **write}]),
        ]:
            with self.subTest(name):
                for each in plan.waiting(), plan.followed_by(steps).waiting():
                    self.assert_still_fails({(SURVIVE, "a")}, each, each.run())

    def test_expecting_one_violation_hides_no_other(self):
        count = 0
        for failure in self.failures:
            found = names(unexpected(failure.report))
            invariants = sorted({invariant for invariant, _ in found})
            for invariant in invariants if len(invariants) > 1 else []:
                with self.subTest(seed=failure.seed, story=failure.story, expected=invariant):
                    plan = failure.plan.checking(invariant).waiting()
                    plan.file["expect"] = {"violates": [invariant]}
                    report = plan.run()
                    count += 1
                    elsewhere = names(each for each in report.get("excused", []) if each["excuse"] == "expected-elsewhere")
                    self.assertLessEqual({name for name, _ in elsewhere}, AUDITS_OF_READS - set(plan.file["check"]))
                    others = {each for each in found - elsewhere if each[0] != invariant}
                    if others:
                        self.assert_still_fails(others, plan, report)
        self.assertGreaterEqual(count, 80)

    def test_the_metric_counts_the_keys_that_the_invariant_reports(self):
        losses = Counter()
        for failure in self.failures:
            base = Failure(**{**vars(failure), "plan": failure.plan.checking(SURVIVE)})
            later = [(name, plan) for name, _, plan in later_runs(base, 1) if not name.startswith("limits.")]
            for name, plan in [("none", base.plan.waiting()), *later[:1]]:
                with self.subTest(seed=failure.seed, story=failure.story, sequel=name):
                    report = failure.report if plan == failure.plan.waiting() else plan.run()
                    if {"still-recovering", "run-cut-short"} & {each["excuse"] for each in report.get("excused", [])}:
                        continue
                    keys = {key for invariant, key in names(report["violations"]) if invariant == SURVIVE}
                    losses[bool(keys)] += 1
                    self.assertEqual(report["metrics"]["lost_writes"], len(keys), f"{sorted(keys)}\n{plan.describe()}")
        self.assertGreaterEqual(losses[True], 80)
        self.assertGreaterEqual(losses[False], 10)


if __name__ == "__main__":
    unittest.main()
