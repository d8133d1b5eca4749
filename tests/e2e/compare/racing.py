"""`rejoin compare` spends runs where they matter, confirms scaled winners, and resumes."""

import json
import signal
import subprocess
import sys
import time
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "cluster"))
from support import REJOIN, Case

QUESTION = """
cluster: { nodes: 3, clients: 2, partitions: 8, replication: 3 }
membership: { remove-after: never }
raft: { heartbeat: 500ms, election: 1s..2s }
versions: timestamp
client: { write: quorum, read: quorum }
preload: { keys: key-1..key-2000, value-size: 1KiB }
timeline:
  - { label: down, at: 5s, crash: node-3 }
  - { label: outage, workload: { for: 10s, rate: 20/s, clients: 2 } }
  - { label: back, restart: node-3 }
  - { label: end, after: 15s, wait: true }
"""


class Racing(Case):
    def start(self, path, *words):
        return subprocess.Popen([REJOIN, "compare", path, *words], cwd=path.parent, text=True,
                                stdout=subprocess.PIPE, stderr=subprocess.PIPE)

    def output(self, path, *words):
        with self.start(path, *words) as process:
            out, errors = process.communicate()
        self.assertEqual(process.returncode, 0, out + errors)
        return out, errors

    def candidates(self, text, *words):
        document = json.loads(self.output(self.file(QUESTION + text), *words, "--out", "json=-")[0])
        return {each["name"]: each for each in document["recommendations"][0]["candidates"]}

    def test_losers_run_fewer_seeds(self):
        found = self.candidates("candidates: { nothing: none, copy: rejoin-sync, hints: hinted-handoff }")
        self.assertEqual({name: (each["rank"], each["seeds"]) for name, each in found.items()},
                         {"nothing": ("disqualified", 1), "copy": ("beaten", 3), "hints": ("best", 6)})

    def test_explicit_seeds_are_all_run(self):
        found = self.candidates("candidates: { nothing: none, hints: hinted-handoff }", "--seeds", "4")
        self.assertEqual([each["seeds"] for each in found.values()], [4, 4])

    def test_a_close_race_gets_more_seeds_unless_the_costs_are_equal(self):
        equal = self.candidates("candidates: { a: hinted-handoff, b: hinted-handoff }")
        self.assertEqual([(each["rank"], each["seeds"]) for each in equal.values()], [("best", 6), ("tied", 6)])
        # Another number of clients changes the draws, and the medians differ by more than 1%.
        close = self.candidates("""
candidates:
  a: hinted-handoff
  b: { sync: hinted-handoff, timeline.outage.workload.clients: 1, timeline.outage.workload.for: 10300ms }""")
        self.assertGreater(min(each["seeds"] for each in close.values()), 6)

    def test_the_winner_of_scaled_runs_is_confirmed(self):
        text = "candidates: { copy: rejoin-sync, hints: hinted-handoff }"
        found = self.candidates(text, "--set", "preload.scale=2")
        self.assertTrue(found["hints"]["is_estimate"])
        self.assertIsNone(found["copy"]["full_size_cost"])
        self.assertAlmostEqual(found["hints"]["cost"], found["hints"]["full_size_cost"], delta=30_000)
        out, _ = self.output(self.file(QUESTION + text), "--set", "preload.scale=2")
        self.assertIn("estimated at 1/2 scale", out)
        self.assertIn("full size (error)", out)

    def test_a_noisy_estimate_gets_more_seeds(self):
        for outage, is_noisy in ("10s", True), ("20m", False):
            found = self.candidates("candidates: { hints: hinted-handoff }", "--set", "preload.scale=8",
                                    "--set", f"timeline.outage.workload.for={outage}",
                                    "--set", "timeline.outage.workload.value-size=20B..8KiB")
            self.assertEqual(found["hints"]["seeds"] > 6, is_noisy, outage)

    def test_close_rivals_run_the_seeds_of_a_noisy_winner(self):
        found = self.candidates("""
candidates: { a: hinted-handoff, same: hinted-handoff, larger: { sync: hinted-handoff, preload.value-size: 1100B } }""",
                                "--set", "preload.scale=8")
        self.assertEqual(found["same"]["cost"], found["a"]["cost"])
        self.assertAlmostEqual(found["larger"]["cost"] / found["a"]["cost"], 1100 / 1024, delta=0.02)

    def test_an_estimate_that_the_full_size_refutes_is_flagged(self):
        out, _ = self.output(self.file(QUESTION + "candidates: { hints: hinted-handoff }\ngoal: { minimize: hints-stored }"),
                             "--set", "preload.scale=8", "--set", "sync.hinted-handoff.cap=1", "--set", "goal.require.converged-after=any")
        self.assertIn("the ranking may be wrong", " ".join(out.split()))

    def test_a_winner_that_fails_at_full_size_gives_way(self):
        # One hint for each node is kept at any scale, so the estimate of stored hints is too high.
        found = self.candidates("""
candidates: { capped: { sync: hinted-handoff+merkle, sync.hinted-handoff.cap: 1 }, hints: hinted-handoff+rejoin-sync }
goal: { require: { hints-stored: { at-least: 3 } } }""", "--set", "preload.scale=4")
        self.assertEqual((found["capped"]["rank"], found["hints"]["rank"]), ("disqualified", "best"))
        self.assertIn("at full size", found["capped"]["why"])
        self.assertIsNotNone(found["hints"]["full_size_cost"])

    def test_tied_winners_are_all_confirmed(self):
        found = self.candidates("candidates: { a: hinted-handoff, b: hinted-handoff }", "--set", "preload.scale=2")
        self.assertEqual([each["rank"] for each in found.values()], ["best", "tied"])
        self.assertNotIn(None, [each["full_size_cost"] for each in found.values()])

    def test_the_full_size_decides_when_an_estimate_just_misses_a_limit(self):
        text = "candidates: { hints: hinted-handoff }\ngoal: { minimize: hints-stored, require: { hints-stored: %d } }"

        # A cap is the same at any scale, so the estimate is four times too high.
        def hints(limit):
            return self.candidates(text % limit, "--set", "preload.scale=4", "--set", "sync.hinted-handoff.cap=1",
                                   "--set", "goal.require.converged-after=any")["hints"]
        estimate = hints(1_000)["cost"]
        near, far = hints(estimate - 1), hints(estimate // 2)
        self.assertEqual(near["rank"], "best")
        self.assertLess(near["full_size_cost"], estimate)
        self.assertEqual((far["rank"], far["full_size_cost"]), ("disqualified", None))

    def test_a_refuted_estimate_gives_way_to_the_cost_at_full_size(self):
        found = self.candidates("""
candidates: { capped: { sync: hinted-handoff+rejoin-sync, sync.hinted-handoff.cap: 1 }, hints: hinted-handoff }
goal: { minimize: hints-stored }""", "--set", "preload.scale=8")
        ratio = found["hints"]["cost"] / found["capped"]["full_size_cost"]
        self.assertEqual(found["hints"]["why"], f"costs {ratio:.0f} times as much")

    def test_a_slow_repair_gets_the_time_that_the_goal_allows(self):
        text = "candidates: { hints: { sync: hinted-handoff, sync.hinted-handoff.throttle: 1KiB } }\n"
        for limit, rank in (("10m", "best"), ("20s", "disqualified")):
            found = self.candidates(text + f"goal: {{ require: {{ redundant-after: {limit} }} }}", "--seeds", "1")
            self.assertEqual(found["hints"]["rank"], rank)

    def test_a_model_that_would_distort_a_limit_or_the_load_is_not_used(self):
        text = "candidates: { a: { sync: hinted-handoff, sync.hinted-handoff.cap: %d } }"
        large = ("--set", "preload.keys=key-1..key-100000", "--seeds", "1")
        self.assertTrue(self.candidates(text % 64, *large)["a"]["is_estimate"])
        self.assertFalse(self.candidates(text % 1, *large)["a"]["is_estimate"])
        skewed = ("--set", "timeline.outage.workload.popularity={ zipf: 1.2 }")
        self.assertFalse(self.candidates(text % 64, *large, *skewed)["a"]["is_estimate"])

    def test_a_loser_with_few_seeds_has_a_growth_fit(self):
        path = self.file(QUESTION + "candidates: { copy: rejoin-sync, hints: hinted-handoff }\ngoal: { require: { repair-bytes: 1MiB } }")
        out, _ = self.output(path, "--vary", "timeline.outage.workload.for=4s,8s,16s", "--metrics", "repair-bytes",
                             "--out", "json=-")
        self.assertIn("exponent", out)
        self.assertNotIn("half of the seeds", out)

    def test_the_default_goal_gets_a_whole_recommendation(self):
        out, _ = self.output(self.file(QUESTION), "--sync", "rejoin-sync,hinted-handoff", "--seeds", "6", "--metrics", "redundant-after")
        for words in ("95% interval", "runner-up", "Others: rejoin-sync costs", "--metrics redundant_after_ns"):
            self.assertIn(words, out)

    def rejection(self, text, *words):
        with self.start(self.file(QUESTION + text), *words) as process:
            errors = process.communicate()[1]
        self.assertEqual(process.returncode, 2, errors)
        return errors

    def test_no_goal_rests_on_a_figure_that_cannot_be_estimated(self):
        text = "candidates: { a: hinted-handoff }\ngoal: { require: { read-latency-p99: 5s } }"
        self.assertFalse(self.candidates(text, "--set", "preload.keys=key-1..key-100000", "--seeds", "1")["a"]["is_estimate"])
        self.assertIn("cannot estimate read_latency_p99", self.rejection(text, "--set", "preload.scale=2"))

    def test_a_scale_that_hides_the_fault_is_rejected_and_a_coarse_one_is_flagged(self):
        text = "candidates: { a: hinted-handoff }"
        self.assertIn("of the 100 writes that a node misses", self.rejection(text, "--set", "preload.scale=50"))
        self.assertIn("may be far off", self.output(self.file(QUESTION + text), "--set", "preload.scale=8", "--seeds", "1")[0])

    def test_a_question_that_does_not_fit_is_scaled(self):
        found = self.candidates("candidates: { a: hinted-handoff }", "--set", "preload.keys=key-1..key-50000000", "--seeds", "1",
                                "--set", "timeline.outage.workload.for=1h", "--set", "timeline.down.at=3m")
        self.assertEqual(found["a"]["rank"], "best")  # although its node needs 100 s to read its disk
        self.assertAlmostEqual(found["a"]["cost"] / (10 * 3600 * 1100), 1, delta=0.1)

    def test_blocked_clients_are_judged_at_full_size(self):
        text = "candidates: { a: { sync: hinted-handoff, client.write: all } }"
        words = ("--set", "preload.scale=4", "--set", "goal.require.repair-bytes=1B", "--seeds", "1")
        self.assertIn("at full size", self.candidates(text, *words)["a"]["why"])
        self.assertIn("rank of a is uncertain", self.output(self.file(QUESTION + text), *words, "--no-confirm")[0])

    def test_hints_are_not_disqualified_for_the_delay_of_a_sparse_sample(self):
        path = self.file(QUESTION.split("timeline:")[0] + """
timeline:
  - { at: 5s, background: true, workload: { for: 100s, rate: 40/s, clients: 2 } }
  - { at: 30s, crash: node-3, for: 40s }
candidates: { hints: hinted-handoff }
goal: { require: { redundant-after: 2s } }""")
        self.assertIn("Best: hints", self.output(path, "--set", "preload.scale=60", "--seeds", "3")[0])

    def test_the_confirmation_can_be_turned_off(self):
        found = self.candidates("candidates: { a: hinted-handoff }", "--set", "preload.scale=2", "--no-confirm")
        self.assertIsNone(found["a"]["full_size_cost"])

    def test_a_rate_that_only_the_sample_reaches_is_reported(self):
        out, _ = self.output(self.file(QUESTION + "candidates: { a: hinted-handoff }"), "--set", "preload.scale=50", "--no-confirm",
                             "--set", "timeline.outage.workload.rate=2000/s", "--seeds", "1")
        self.assertIn("The clients fell behind", out)

    def test_a_setting_that_a_candidate_does_not_use_does_not_repeat_it(self):
        found = self.candidates("candidates: { a: rejoin-sync, b: kafka }", "--vary", "fetch.in-flight=1,8", "--seeds", "1")
        self.assertEqual(sorted(found), ["a (in-flight=1)", "a (in-flight=8)", "b"])

    def test_only_a_checked_invariant_can_be_tolerated(self):
        self.assertIn("is not in `check`", self.rejection("candidates: { a: merkle }\ngoal: { tolerate: [linearizable] }"))

    def test_a_comparison_that_is_too_large_gets_one_error(self):
        path = self.file(QUESTION + "candidates: { copy: rejoin-sync, trees: merkle }")
        with self.start(path, "--set", "preload.keys=key-1..key-1000000000") as process:
            errors = process.communicate()[1]
        self.assertEqual((process.returncode, errors.count("would fit")), (2, 1), errors)

    def interrupt(self, path, *words):
        pause = 0.5
        while not list(path.parent.glob("results/unfinished/*/runs")):
            with self.start(path, *words, "--seeds", "100000") as process:
                time.sleep(pause)
                process.send_signal(signal.SIGINT)
                process.communicate()
            pause *= 2
            self.assertLess(pause, 200)

    def test_a_comparison_starts_over_after_an_edit_of_a_strategy(self):
        path = self.file("timeline: [write: key-1]\n"
                         "candidates: { copy: rejoin-sync, mine: { sync: { handler: sh sync.sh } } }")
        handler = path.parent / "sync.sh"
        handler.write_text("while read -r event; do echo '[]'; done\n")
        self.interrupt(path, "-j", "1")
        handler.write_text(handler.read_text() + "exit\n")
        self.assertIn("starting over", self.output(path, "--seeds", "2")[1])

    def test_an_interrupted_comparison_resumes(self):
        path = self.file(QUESTION + "candidates: { copy: rejoin-sync, hints: hinted-handoff }")
        words = ["-j", "1", "--out", "json=-"]
        self.interrupt(path, *words)
        resumed, errors = self.output(path, *words, "--seeds", "3")
        self.assertIn("resuming with", errors)
        self.assertFalse((path.parent / "results").exists())
        self.assertEqual(resumed, self.output(path, *words, "--seeds", "3")[0])


if __name__ == "__main__":
    unittest.main()
