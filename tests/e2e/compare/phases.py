"""The time of a fault within the period of the passes decides nothing."""

import random
import re
import unittest

from recommendations import Comparison, ranks, rejoin

QUESTION = """
cluster: {{ nodes: {nodes}, partitions: {partitions}, replication: 3 }}
membership: {{ remove-after: never }}
raft: {{ heartbeat: 2s, election: 5s..9s }}
versions: timestamp
preload: {{ keys: key-1..key-30 }}
timeline:
  - {{ label: fault, at: 1m, {fault}: node-3, for: {length}s }}
  - {{ label: missed, overwrite: {{ keys: key-1..key-20, via: node-1 }} }}
candidates:
  fast: {{ sync: {sync}, sync.{sync}.on-return: false, sync.{sync}.period: {fast}s }}
  slow: {{ sync: {sync}, sync.{sync}.on-return: false, sync.{sync}.period: {slow}s }}
goal: {{ minimize: outage-day-bytes, require: {{ {metric}: {limit}s }} }}
"""
USUAL = dict(nodes=3, partitions=4, fault="isolate", length=12, sync="merkle", fast=20, slow=80,
             metric="converged-after", limit=40)
ONE_SEED = ("--seeds", 1)
GENERATED = 6


def drawn(seed):
    draw = random.Random(seed)
    slow = draw.choice([96, 120, 160])
    return dict(nodes=draw.choice([3, 4]), partitions=draw.choice([4, 8]),
                fault=["isolate", "crash"][seed % 2], length=[4, 12, 100][seed % 3],
                sync=draw.choice(["merkle", "digest-list", "range"]), fast=slow // 8, slow=slow,
                metric=draw.choice(["converged-after", "redundant-after"]), limit=slow * 4 // 10)


class Phases(Comparison):
    def test_eight_offsets_give_one_answer(self):
        for seed in range(GENERATED):
            settings = drawn(seed)
            starts = ",".join(f"{30 + settings['slow'] * eighth // 8}s" for eighth in range(8))
            found = self.document(QUESTION.format(**settings), *ONE_SEED, "--vary", f"timeline.fault.at={starts}")
            self.assertEqual([ranks(each) for each in found["recommendations"]],
                             [{"fast": "best", "slow": "disqualified"}] * 8, settings)

    def test_the_time_is_the_worst_that_moving_the_fault_finds(self):
        starts = ",".join(f"{start}s" for start in range(81, 241, 4))
        for change in {}, {"length": 4}, {"fault": "crash"}:
            question = QUESTION.format(**{**USUAL, **change, "limit": 150})
            moved = self.document(re.sub("  fast: .*\n", "", question), *ONE_SEED, "--vary", f"timeline.fault.at={starts}",
                                  "--set", "goal={ require: { converged-after: any } }")
            longest = max(run["metrics"]["converged_after_ns"] for run in moved["strategies"][0]["runs"])
            best = self.only(question, *ONE_SEED)["candidates"][0]
            self.assertEqual(best["name"], "slow")
            self.assertAlmostEqual(best["worst"]["converged_after_ns"], longest, delta=4.5e9, msg=change)

    def test_a_partition_that_happens_to_be_next_in_turn_does_not_qualify(self):
        question = QUESTION.format(**{**USUAL, "partitions": 8, "length": 4, "slow": 10, "limit": 55})
        question = question.replace("key-1..key-20", "key-1").replace("period: 10s", "period: 10s, sync.merkle.visits: 1")
        for start in range(30, 110, 10):
            found = self.only(question, *ONE_SEED, "--set", f"timeline.fault.at={start}s")
            self.assertEqual(ranks(found), {"fast": "best", "slow": "disqualified"}, start)

    def test_a_pass_that_waits_for_longer_than_its_period(self):
        question = QUESTION.format(**{**USUAL, "sync": "range", "partitions": 8, "length": 70, "slow": 40, "limit": 7})
        for start in 45, 50, 55:
            found = self.only(question, *ONE_SEED, "--set", f"timeline.fault.at={start}s")
            self.assertEqual(ranks(found)["slow"], "disqualified", start)

    def test_a_write_that_needs_two_passes_to_reach_every_replica(self):
        change = {"nodes": 5, "length": 3, "slow": 64, "limit": 78}
        question = QUESTION.format(**{**USUAL, **change}).replace("isolate: node-3", "partition: [[others], [node-1]]")
        found = self.only(question, *ONE_SEED, "--set", "timeline.fault.at=64s", "--set", "sync.merkle.direction=pull")
        self.assertEqual(ranks(found)["slow"], "disqualified")

    def test_a_lucky_pass_does_not_win_on_speed(self):
        question = QUESTION.format(**{**USUAL, "fast": 30, "slow": 73, "limit": 200})
        self.assertEqual(self.only(question, *ONE_SEED, "--set", "goal.minimize=converged-after")["best"], "fast")

    def test_the_report_gives_the_flag_that_repeats_the_worst_run(self):
        question = QUESTION.format(**USUAL)
        flag = re.search(r"fetch\.pass-at=\w+", self.text(question, *ONE_SEED))[0]
        run = ("run", self.file(question + "check: [replicas-converge]\nlimits: { settle: 3m, settle-quiet: 40s }"),
               "--set", "candidate=slow")
        self.assertEqual(rejoin(*run).returncode, 0)
        self.assertEqual(rejoin(*run, "--set", flag).returncode, 1)

    def test_a_slow_pass_is_no_harm_if_hints_repair_first(self):
        hinted = "candidates.hinted={ sync: merkle+hinted-handoff, sync.merkle.period: 73s }"
        self.assertEqual(self.only(QUESTION.format(**USUAL), *ONE_SEED, "--set", hinted)["best"], "hinted")


if __name__ == "__main__":
    unittest.main()
