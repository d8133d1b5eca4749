"""Every reason that `rejoin compare` prints is confirmed by an independent rerun.

REJOIN_QUESTIONS=A..B chooses the generated questions of `Many`.
"""

import collections
import copy
import csv
import json
import os
import random
import re
import unittest

from questions import output

SECOND = 10**9
PARTS = ("detection_ns", "waiting_ns", "transfer_ns")
NAMED_SETTING = re.compile(r"(?<!--set )(?<![\w.-])([a-z][\w-]*(?:\.[\w-]+)+)=([^\s,;]+)")


def cluster(timeline, candidates, goal, **more):
    return {"format": 1, "cluster": {"nodes": 3, "partitions": 4}, "membership": {"remove-after": "never"},
            "raft": {"heartbeat": "1s", "election": "3s..6s"}, "versions": "timestamp",
            "client": {"write": "quorum", "read": "quorum"}, "timeline": timeline, "check": ["replicas-converge"],
            "candidates": candidates, "goal": goal, **more}


def distant(latency, bandwidth):
    return {"sites": {"near": {"nodes": "node-1..node-2", "clients": "client-1"}, "far": ["node-3"]},
            "links": [{"between": ["near", "far"], "latency": latency, "bandwidth": bandwidth}]}


def writes(keys, size="100B", every="50ms"):
    return {"label": "missed", "write": {"keys": f"key-1..key-{keys}", "value-size": size, "via": "node-1", "every": every}}


def design(draw, has_deletes):
    name = draw.choice(["merkle", "digest-list", "range", "rateless-iblt", "delta-log", "delta-log", "rejoin-sync",
                        "hinted-handoff", "hinted-handoff", "hinted-handoff+merkle", "kafka", "cockroach"])
    options = {}
    for each in name.split("+"):
        if each == "hinted-handoff":
            options |= {f"sync.{each}.{key}": values for key, values in {
                "cap": [5, 25, 1000], "window": ["5s", "15s", "1h"], "lifetime": ["6s", "1h"],
                "throttle": ["10KiB", "100KiB"], "retry": ["1s", "30s"]}.items()}
        elif each not in ("rejoin-sync", "kafka", "cockroach"):
            options |= {f"sync.{each}.period": ["2s", "15s", "1m", "7d"], f"sync.{each}.concurrency": [2, 4],
                        f"sync.{each}.on-return": [False]}
        if each == "delta-log":
            options["sync.delta-log.backlog"] = ["4KiB", "16MiB"]
    if name not in ("hinted-handoff", "kafka", "cockroach"):
        options |= {"fetch.chunk": ["4KiB", "256KiB"], "fetch.throttle": ["50KiB", "500KiB"]}
        if has_deletes:
            options["tombstones"] = [{"rule": "grace", "grace": "5s"}]
    out = {"sync": name} | {path: draw.choice(values) for path, values in options.items() if draw.random() < 0.4}
    if name == "rejoin-sync" and draw.random() < 0.5:
        out["fetch.in-flight"] = 1
    return out


def generated(number):
    draw = random.Random(number)
    kind = draw.choice(["crash", "crash", "cut", "cut", "replacement"])
    keys, size, seconds = draw.choice([20, 60]), draw.choice(["100B", "2KiB", "8KiB"]), draw.randint(12, 40)
    fault = {"crash": {"crash": "node-3", "for": f"{seconds}s"}, "cut": {"link-down": "near--far", "for": f"{seconds}s"},
             "replacement": {"crash": "node-3"}}[kind]
    timeline = [{"label": "fault", "at": "10s", **fault}, writes(keys, size, f"{seconds * 500 // keys}ms")]
    has_deletes = draw.random() < 0.25
    if has_deletes:
        timeline.append({"delete": {"keys": "key-71..key-75", "via": "node-1"}})
    goal = draw.choice([{"minimize": "redundant-after"}, {"minimize": "converged-after"}, {"minimize": "repair-bytes"},
                        {"minimize": "repair-bytes", "require": {"redundant-after": draw.choice(["3s", "20s"])}}])
    out = cluster(timeline, {name: design(draw, has_deletes) for name in "abc"}, goal,
                  topology=distant(draw.choice(["1ms", "20ms", "80ms"]), draw.choice(["500kB", "5MB", "100MB"])),
                  preload={"keys": f"key-1..key-{draw.choice([80, 200])}", "value-size": size})
    out["cluster"]["partitions"] = draw.choice([2, 8])
    if kind == "replacement":
        out["cluster"]["nodes"] = 4
        out["topology"]["sites"]["far"].append("node-4")
        out["membership"]["remove-after"] = "2s"
        out["timeline"].append({"at": "90s", "wait": True})
        for each in out["candidates"].values():
            each["membership.remove-after"] = draw.choice(["2s", "30s"])
    return out


def compare(scenario, *words, seeds="1..2"):
    return json.loads(output("compare", scenario, "--seeds", seeds, "--no-hazards", "-j", "1", "--out", "json=-", *words))


def by_name(document):
    return {each["name"]: each for each in document["recommendations"][0]["candidates"]}


def changed(scenario, name, changes):
    out = copy.deepcopy(scenario)
    out["candidates"][name] |= changes
    return out


def alone(scenario, name, seed, changes):
    """Returns the ranked result of the candidate in one seed, and its run."""
    scenario = changed(scenario, name, changes)
    scenario["candidates"] = {name: scenario["candidates"][name]}
    document = compare(scenario, "--no-reruns", seeds=f"{seed}..{seed}")
    return by_name(document)[name], document["strategies"][0]["runs"][0]


class Confirming(unittest.TestCase):
    def measurement(self, scenario, name, bottleneck, changes):
        result, run = alone(scenario, name, bottleneck["seed"], changes)
        if bottleneck["invariant"]:
            return sum(each["invariant"] == bottleneck["invariant"] for each in run["broken"])
        return result["worst"].get(bottleneck["metric"], result["cost"])

    def confirm_settings(self, scenario, candidate):
        name, earlier, pending = candidate["name"], {}, []
        if candidate["cause"] != candidate["evidence"]:
            named = NAMED_SETTING.findall(candidate["cause"])
            self.assertEqual(bool(named), bool(candidate["bottlenecks"]))
            self.assertEqual(named, [(each["setting"], each["value"] or each["changes"][each["setting"]])
                                     for each in candidate["bottlenecks"][:len(named)]])
        for each in candidate["bottlenecks"]:
            base = earlier if each["step"] else {}
            if each["value"] and not base:
                digests = {alone(scenario, name, each["seed"], stated)[1]["digest"]
                           for stated in ({}, {each["setting"]: each["value"]})}
                self.assertEqual(len(digests), 1, "The reason misstates the present value.")
            if each["metric"] == "harmed_keys":
                pending.append(each["setting"])
            else:
                before, after = (self.measurement(scenario, name, each, base | more) for more in ({}, each["changes"]))
                self.assertEqual((before, after), (each["before"], each["after"]))
                self.assertTrue(after is not None and (before is None or after < 0.96 * before), each)
                for path in pending:
                    others = {key: value for key, value in (base | each["changes"]).items() if key != path}
                    self.assertIn(self.measurement(scenario, name, each, others) or None, (None, before), path)
                pending = []
            if each["step"] or not earlier:
                earlier = base | each["changes"]
        self.assertEqual(pending, [])

    def confirm(self, scenario):
        document = compare(scenario)
        counts = collections.Counter(questions=1)
        for run in (run for each in document["strategies"] for run in each["runs"]):
            for metric in "converged_after_ns", "redundant_after_ns":
                if run["metrics"].get(metric) is not None:
                    parts = [run["times"][metric][part] for part in PARTS]
                    self.assertEqual(sum(parts), run["metrics"][metric])
                    self.assertGreaterEqual(min(parts), 0)
        for name, candidate in by_name(document).items():
            if candidate["time"] and document["time_metric"] == document["goal"]["minimize"]:
                self.assertEqual(sum(candidate["time"].values()), candidate["cost"])
            self.confirm_settings(scenario, candidate)
            counts.update(losers=bool(candidate["reason"]), settings=len(candidate["bottlenecks"]))
            self.assertEqual(bool(candidate["rematch"]), bool(candidate["bottlenecks"]))
            if rematch := candidate["rematch"]:
                again = compare(changed(scenario, name, rematch["changes"]), "--no-reruns")
                if rematch["seeds"] == again["seeds"]:
                    self.assertEqual([by_name(again)[name][key] for key in ("rank", "cost")], [rematch["rank"], rematch["cost"]])
                self.assertEqual(set(again["recommendations"][0]["winners"]), set(rematch["winners"]))
                counts.update(rematches=1, new_winners=rematch["changes_winner"])
        return counts

    def confirm_all(self, numbers):
        counts = collections.Counter()
        for number in numbers:
            with self.subTest(question=number):
                counts += self.confirm(generated(number))
        print(dict(counts))
        self.assertGreaterEqual(counts["settings"], len(numbers) / 2)


class Many(Confirming):
    def test_generated_reasons_hold(self):
        first, last = map(int, os.environ.get("REJOIN_QUESTIONS", "10..19").split(".."))
        self.confirm_all(range(first, last + 1))


class Cases(Confirming):
    CRASH = {"label": "fault", "at": "10s", "crash": "node-3", "for": "30s"}
    CUT = {"label": "fault", "at": "10s", "link-down": "near--far", "for": "1m"}

    def candidates(self, scenario, *words):
        return by_name(compare(scenario, *words, seeds="1..1"))

    def test_a_few_generated_reasons_hold(self):
        self.confirm_all(range(2))

    def test_the_limit_that_is_reached_first_comes_first(self):
        hints = {"sync": "hinted-handoff", "sync.hinted-handoff.window": "15s", "sync.hinted-handoff.lifetime": "1h"}
        scenario = cluster([self.CRASH, writes(50, every="500ms")],
                           {"capped": hints | {"sync.hinted-handoff.cap": 8}, "short": hints, "copy": {"sync": "rejoin-sync"}},
                           {"minimize": "repair-bytes"}, preload={"keys": "old-1..old-300"})
        found = self.candidates(scenario)
        self.assertRegex(found["capped"]["cause"], r"^sync.hinted-handoff.cap=8 drops .*; after that, .*window=15s")
        self.assertEqual([each["setting"] for each in found["short"]["bottlenecks"]], ["sync.hinted-handoff.window"])
        self.assertRegex(" ".join(output("compare", scenario, "--runs", "1", "--no-hazards").split()),
                         r"Rerun \(short\): with sync.hinted-handoff.window=\w+, it costs .*, and would win instead of copy\.")
        self.assertEqual(compare(scenario, "--no-reruns", seeds="1..1")["reruns"]["runs"], 0)

    def test_a_slow_transfer_is_not_blamed_on_the_period(self):
        log = {"sync": "delta-log", "sync.delta-log.period": "1s", "fetch.pass-at": "1s"}
        scenario = cluster([self.CUT, writes(48, "32KiB")], {"serial": log, "parallel": log | {"sync.delta-log.concurrency": 4}},
                           {"minimize": "redundant-after"}, topology=distant("150ms", "20MB"))
        serial = self.candidates(scenario)["serial"]
        self.assertRegex(serial["cause"], "^transfer takes .* against ")
        self.assertEqual({each["setting"] for each in serial["bottlenecks"]}, {"sync.delta-log.concurrency", "fetch.chunk"})
        self.assertGreater(serial["time"]["transfer_ns"], 24 * 0.3 * SECOND)  # Two values fit into a round trip.

    def test_each_delay_shows_in_its_own_part(self):
        def time(settings, fault):
            scenario = cluster([fault, writes(100, "10KiB"), {"at": "80s", "wait": True}], {"only": {"sync": "rejoin-sync"} | settings},
                               {"minimize": "redundant-after"}, preload={"keys": "key-1..key-100", "value-size": "10KiB"})
            scenario["cluster"]["nodes"] = 3 if "for" in fault else 4
            return [self.candidates(scenario)["only"]["time"][part] / SECOND for part in PARTS]

        death, removal = {"at": "10s", "crash": "node-3"}, {"membership.remove-after": "1s"}
        usual = time(removal, death)
        for settings, expected in ({"membership.remove-after": "21s"}, (20, 0, 0)), ({"cluster.rebalance-delay": "7s"}, (0, 7, 0)):
            for before, after, more in zip(usual, time(removal | settings, death), expected, strict=True):
                self.assertAlmostEqual(after - before, more, delta=1.5, msg=settings)
        self.assertAlmostEqual(time({"fetch.throttle": "100KiB"}, self.CRASH)[2], 10, delta=1.5)
        late = {"sync": "merkle", "sync.merkle.on-return": False, "sync.merkle.period": "1m", "fetch.pass-at": "65s"}
        detection, waiting, _ = time(late, self.CRASH)
        self.assertEqual(detection, 0)
        self.assertAlmostEqual(waiting, 25, delta=1)

    def test_every_format_has_the_parts(self):
        scenario = cluster([self.CRASH, writes(5)], {"copy": "rejoin-sync", "nothing": "none"}, {"minimize": "converged-after"})
        words = ("compare", scenario, "--runs", "1", "--no-hazards", "--no-reruns", "--out")
        copied, never = csv.DictReader(output(*words, "csv=-").splitlines())
        self.assertEqual(sum(int(copied["converged_" + part]) for part in PARTS), int(copied["converged_after_ns"]))
        self.assertEqual(never["converged_transfer_ns"], "")
        self.assertIn("| candidate | detection | waiting | transfer | total |", output(*words, "markdown=-"))
        self.assertRegex(output(*words, "text=-"), r"Time to convergence\s+candidate +detection +waiting +transfer +total")


if __name__ == "__main__":
    unittest.main()
