"""`rejoin compare` with a goal, candidates and conditions."""

import json
import shlex
import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "cluster"))
from support import Case, rejoin

# Node-3 misses 5 of 100 keys. Hints are kept for 20 s.
OUTAGE = """
cluster: { nodes: 3, clients: 4, partitions: 2, replication: 3 }
membership: { remove-after: never }
raft: { heartbeat: 500ms, election: 2s..4s }
versions: timestamp
client: { write: quorum, read: quorum }
timeline:
  - { label: load, write: { keys: key-1..key-100, clients: 4 } }
  - { label: down, at: 10s, crash: node-3 }
  - { label: missed, overwrite: { keys: key-1..key-5, via: node-1 } }
  - { label: back, after: 3s, restart: node-3 }
  - { label: end, after: 15s, wait: true }
"""
CANDIDATES = """
candidates:
  nothing: none
  copy: rejoin-sync
  hints: { sync.hinted-handoff.window: 20s, sync: hinted-handoff }
"""
LENGTHS = "conditions: { timeline.back.after: [40s, 2s, 4s] }\n"
QUESTION = OUTAGE + CANDIDATES
WITH_INTERVALS = ("--seeds", 6)  # the fewest that give a 95% interval


def ranks(recommendation):
    return {each["name"]: each["rank"] for each in recommendation["candidates"]}


class Comparison(Case):
    flags: tuple[str, ...] = ("--no-hazards", "--no-reruns")  # caveats.py and reasons.py test those

    def compare(self, text, *words, status=0):
        seeds = () if "--seeds" in words else ("--seeds", 1)
        done = rejoin("compare", self.file(text), *seeds, *self.flags, *words)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done

    def text(self, text, *words):
        return " ".join(self.compare(text, *words).stdout.split())

    def document(self, text, *words):
        return json.loads(self.compare(text, *words, "--out", "json=-").stdout)

    def only(self, text, *words):
        (recommendation,) = self.document(text, *words)["recommendations"]
        return recommendation


class Recommendations(Comparison):
    def test_the_cheapest_candidate_that_converges_wins(self):
        document = self.document(QUESTION, *WITH_INTERVALS)
        (found,) = document["recommendations"]
        self.assertEqual(ranks(found), {"hints": "best", "copy": "beaten", "nothing": "disqualified"})
        self.assertEqual((found["best"], found["runner_up"]), ("hints", "copy"))
        best, _, last = found["candidates"]
        self.assertEqual((last["cost"], last["why"]), (0, "does not converge"))
        costs = sorted(run["metrics"]["repair_bytes"] for run in document["strategies"][2]["runs"])
        self.assertEqual(best["cost"], costs[2])
        self.assertTrue(costs[0] <= best["low"] <= best["cost"] <= best["high"] <= costs[-1])

    def test_the_first_screen_says_where_the_winner_changes(self):
        self.flags = ("--no-hazards",)
        lines = self.compare(QUESTION + LENGTHS, *WITH_INTERVALS).stdout.splitlines()
        self.assertEqual(lines[2], "Best by time until back: hints from 2s to 4s; copy at 40s.")
        self.assertLess(len(lines), 30)
        self.assertIn("hints does not converge (sync.hinted-handoff.window=20s drops hints", " ".join(" ".join(lines).split()))

    def test_conditions_are_not_pooled(self):
        found = self.document(QUESTION + LENGTHS)["recommendations"]
        best = [(each["condition"]["timeline.back.after"], each["best"]) for each in found]
        self.assertEqual(best, [("2s", "hints"), ("4s", "hints"), ("40s", "copy")])

    def test_periods_compete_with_each_other(self):
        found = self.only(OUTAGE, "--sync", "merkle,none", "--vary", "sync.merkle.period=1s,1h")
        expected = {"merkle (period=1h)": "best", "merkle (period=1s)": "beaten", "none": "disqualified"}
        self.assertEqual(ranks(found), expected)
        self.assertEqual(len(found["candidates"]), 3)

    def test_equal_candidates_are_tied(self):
        twins = OUTAGE + "candidates: { a: rejoin-sync, b: rejoin-sync }"
        self.assertEqual(self.only(twins, *WITH_INTERVALS)["winners"], ["a", "b"])
        self.assertIn("Best: a and b (tied)", self.text(twins))

    def test_it_says_when_none_qualifies(self):
        impossible = QUESTION + "goal: { require: { repair-bytes: { at-most: 10B } } }"
        self.assertIsNone(self.only(impossible)["best"])
        text = self.text(impossible)
        self.assertIn("No candidate qualifies.", text)
        self.assertIn("copy misses the limit on repair bytes", text)

    def test_one_bad_seed_disqualifies(self):
        runs = self.document(QUESTION, "--seeds", 3)["strategies"][2]["runs"]
        *_, second, slowest = sorted(run["metrics"]["converged_after_ns"] for run in runs)
        self.assertLess(second, slowest)
        for limit, rank in ((slowest, "best"), (slowest - 1, "disqualified")):
            found = self.only(QUESTION + f"goal: {{ require: {{ converged-after: {{ at-most: {limit}ns }} }} }}", "--seeds", 3)
            self.assertEqual(ranks(found)["hints"], rank)

    def test_the_goal_chooses_the_metric_and_can_drop_a_default(self):
        self.assertEqual(self.only(QUESTION + "goal: { require: { converged-after: any } }")["best"], "nothing")
        self.assertEqual(self.only(QUESTION + "goal: { minimize: hints-stored }")["best"], "copy")

    def test_flags_take_the_place_of_candidates_and_conditions(self):
        found = self.only(QUESTION + LENGTHS, "--sync", "none,merkle", "--set", "timeline.back.after=5s")
        self.assertEqual(ranks(found), {"merkle": "best", "none": "disqualified"})
        longer = self.only(QUESTION, "--set", "timeline.back.after=40s", "--set", "sync.hinted-handoff.window=1h")
        self.assertEqual(longer["best"], "hints")

    def test_a_parameter_of_the_files_mechanism_goes_with_it(self):
        periods = OUTAGE + "sync: merkle\nconditions: { sync.merkle.period: [1s, 2s] }"
        self.assertEqual(self.only(periods, "--sync", "none,rejoin-sync")["best"], "rejoin-sync")

    def test_a_single_value_is_an_upper_bound(self):
        self.assertEqual(self.only(QUESTION + "goal: { require: { converged-after: 1m } }")["best"], "hints")
        self.assertEqual(self.only(QUESTION + "goal: { require: { converged-after: 3s } }")["best"], "copy")

    def test_metrics_add_their_table(self):
        self.assertIn("hints stored", self.text(QUESTION, "--metrics", "hints-stored"))

    def test_every_winner_of_many_conditions_is_named(self):
        text = self.text(QUESTION + LENGTHS, "--vary", "cluster.partitions=1,2", "--seeds", 1)
        self.assertIn("copy with 1/40s, 2/40s; hints in 4 conditions.", text)

    def test_the_command_of_a_run_repeats_it(self):
        run = self.document(QUESTION + LENGTHS, "--seeds", 1)["strategies"][2]["runs"][0]
        again = rejoin(*shlex.split(run["command"])[1:], "--format", "json")
        self.assertEqual(json.loads(again.stdout)["runs"][0]["digest"], run["digest"])

    def test_markdown_begins_with_the_recommendation(self):
        text = self.compare(QUESTION, "--out", "markdown=-").stdout
        self.assertLess(text.index("#### Recommendation"), text.index("#### Results"))

    def test_a_single_strategy_gets_none_unless_a_goal_asks(self):
        self.assertEqual(self.document(OUTAGE, "--sync", "merkle")["recommendations"], [])
        self.assertEqual(self.only(OUTAGE + "goal: {}", "--sync", "merkle")["best"], "merkle")


class BadInput(Comparison):
    def test_mistakes_are_reported_with_their_line_and_column(self):
        line = OUTAGE.count("\n") + 2
        for text, column, message in (
            ("goal: { minimize: repair-byts }", 19, "unknown metric `repair-byts`"),
            ("goal: { minimise: bytes }", 9, "did you mean `minimize`"),
            ("goal: { require: { converged-after: 10MiB } }", 37, "a duration"),
            ("goal: { require: { converged-after: 10 } }", 37, "a duration"),
            ("goal: { require: { repair-bytes: { at-most: 3h } } }", 45, "a size"),
            ("goal: { require: { lost-writes: 1parsec } }", 33, "a whole number"),
            ("goal: { minimize: { pick: [bytes] } }", 19, "cannot have a `pick`"),
            ("goal: { minimize: bytes, maximize: min-copies }", 26, "cannot have both"),
            ("goal: { tolerate: no-stale-reed }", 19, "no-stale-read"),
            ("candidates: [merkle, none]", 13, "names to strategies"),
            ("candidates: { a: merkel }", 15, "did you mean `merkle`"),
            ("candidates: { a: { sync: merkle, sync.merkle.perod: 1s } }", 15, "perod"),
            ("candidates: { a: { seed: 3 } }", 20, "cannot set `seed`"),
            ("conditions: { timeline.bak.after: [1s] }", 15, "bak"),
            ("conditions: { timeline.back.after: 1s }", 36, "a list of values"),
            ("conditions: { timeline.back.after: [1s, 1s] }", 41, "twice"),
            ("conditions: { sync: [merkle] }", 15, "under `candidates`"),
        ):
            error = " ".join(self.compare(OUTAGE + text, status=2).stderr.split())
            self.assertIn(f"case.yaml:{line}:{column}: error", error)
            self.assertIn(message, error)

    def test_no_flag_may_erase_the_difference_between_candidates(self):
        for message, *words in (
            ("would replace what is being compared", "--set", "sync=merkle"),
            ("would replace what is being compared", "--set", "sync=merkle", "--sync", "none,range"),
            ("the candidate `hints` sets it", "--vary", "sync.hinted-handoff.window=1s,2s"),
            ("is no setting of a run", "--vary", "goal.minimize=bytes,messages"),
        ):
            self.assertIn(message, " ".join(self.compare(QUESTION, *words, status=2).stderr.split()))

    def test_the_reference_must_be_a_candidate(self):
        self.assertEqual(self.document(QUESTION, "--reference", "copy")["reference"], "copy")
        self.assertIn("did you mean `copy`", self.compare(QUESTION, "--reference", "cpy", status=2).stderr)


if __name__ == "__main__":
    unittest.main()
