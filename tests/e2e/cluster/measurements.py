"""The `measure` section, and what the published experiments need."""

import json
import unittest

from support import Case, rejoin

WAIT = """
trials: 400
cluster: { nodes: 1, partitions: 1, replication: 1 }
timeline:
  - { label: first, at: 1s, wait: true }
  - { label: second, after: { pick: 100ms..300ms }, write: key-1 }
measure:
  wait: { from: first, to: second, expect: { mean: 200ms, p90: 280ms, within: 4% } }
limits: { settle: 1ms }
"""


def rows(report):
    return {(row["name"], row["statistic"]): row for row in report["measurements"]}


class Statistics(Case):
    def test_a_uniform_wait_has_its_mean_percentile_share_and_intervals(self):
        found = rows(self.passing(WAIT, "measure.long={from: first, to: second, above: 250ms}"))
        low, high = found["wait", "mean"]["interval"]
        self.assertTrue(low < 200e6 < high)
        # 1.96 standard errors to each side.
        self.assertAlmostEqual(high - low, 2 * 1.96 * 200e6 / 12**0.5 / 20, delta=1e6)
        low, high = found["wait", "p90"]["interval"]
        self.assertTrue(low < 280e6 < high)
        low, high = found["long", "share"]["interval"]
        self.assertTrue(0.15 < low < 0.25 < high < 0.35)

    def test_a_missed_expectation_fails_in_every_format(self):
        narrow = WAIT.replace("trials: 400", "trials: 5").replace("100ms..300ms", "199ms..201ms").replace("280ms", "200ms")
        setting = "measure.wait.expect.mean=230ms"
        report = self.report(narrow, setting)
        self.assertEqual(report["verdict"], "fail")
        self.assertEqual([row["met"] for row in report["measurements"]], [False, True])
        self.assertRegex(report["unmet"][0], r"wait mean is [\d.]+ms, but 230ms within 4% was expected")
        words = self.run_words(narrow, [setting])
        for more in ([], ["-v"], ["--out", "markdown=-"], [words[1]], ["--set", "trials=1"]):
            done = rejoin(*words, *more)
            self.assertEqual(done.returncode, 1)
            self.assertIn("MISSED", done.stdout)
        self.assertEqual(len(json.loads(rejoin(*words, "--out", "sarif=-").stdout)["runs"][0]["results"]), 1)
        self.assertEqual(rejoin(*words, "--no-expect").returncode, 0)
        self.assertEqual(rejoin(*words, "--bisect").returncode, 1)
        self.assertEqual(rejoin(*self.run_words(narrow, []), "--bisect").returncode, 0)
        self.assertIn("only `rejoin run` reports the measurements", rejoin("shrink", words[1]).stderr)

    def test_a_run_that_only_measures_can_be_verified(self):
        self.assertEqual(rejoin(*self.run_words(WAIT, ["trials=2"]), "--no-expect", "--verify").returncode, 0)

    def test_a_run_without_a_sample_is_vacuous(self):
        report = self.report(WAIT.replace("measure:", "measure: { fresh: { fresh-reads: second } }\nx-old:"), "trials=1")
        self.assertEqual(report["verdict"], "vacuous")

    def test_bounds_and_absolute_tolerances(self):
        self.passing(WAIT, "trials=80", "measure.wait.expect=[{max: {at-most: 300ms}, min: {at-least: 100ms}}, {median: 200ms, within: 20ms}]")
        self.assertEqual(self.report(WAIT, "trials=80", "measure.wait.expect=[{max: {at-most: 290ms}}]")["verdict"], "fail")

    def test_an_event_that_never_occurs_is_a_miss(self):
        report = self.report(WAIT, "measure.wait.to={removed: any}", "trials=3")
        self.assertIn("wait has no value in 3 of 3 trials", report["unmet"][0])

    def test_counts_metrics_and_latencies(self):
        found = rows(self.passing(WAIT, "network.latency=5ms", "network.bandwidth=0B", "disk={append: 0s, sync: 0s, bandwidth: 0B}",
                                  "measure.leaders={count: {leader: any}}", "measure.late={count: {leader: any}, from: first}",
                                  "measure.writes={metric: acknowledged-writes, per: 4}", "measure.write={latency: second}",
                                  "trials=10", "measure.wait.expect=[{max: {at-most: 300ms}}]"))
        self.assertEqual(found["leaders", "mean"]["value"], 1)
        self.assertEqual(found["late", "mean"]["value"], 0)
        self.assertEqual(found["writes", "share"]["value"], 0.25)
        self.assertEqual(found["write", "p99"]["value"], 10e6)

    def test_measuring_does_not_change_the_run(self):
        plain = WAIT.replace("measure:", "x-measure:")
        self.assertEqual(self.report(plain, "trials=5")["digest"], self.report(WAIT, "trials=5")["digest"])

    def test_a_markov_chain_predicts_false_positives_of_health_checks(self):
        lossy = """
trials: 300
cluster: { nodes: 2, partitions: 1, replication: 2 }
membership: { interval: 1s, timeout: 200ms, failures: 3, remove-after: never }
raft: { heartbeat: 5s, election: 1m..2m, check-quorum: false }
network: { latency: 1ms, loss: 30% }
timeline:
  - { label: leads, when: { leader: any } }
  - { label: down, when: { declared-down: any } }
measure: { first: { from: leads, to: down, predict: heartbeat-false-positive } }
limits: { settle: 1ms, patience: 1h }
"""
        row = rows(self.passing(lossy))["first", "mean"]
        failure = 1 - 0.7**2
        self.assertAlmostEqual(row["predicted"] / 1e9, (failure**-3 - 1) / (1 - failure) + 0.2)
        self.assertAlmostEqual(row["value"], row["predicted"], delta=0.15 * row["predicted"])
        self.assertIn("has no prediction: it needs two nodes", self.report(lossy, "cluster.nodes=3", "trials=1")["warnings"][-1])

    def test_bad_measurements_are_rejected(self):
        for message, setting in (
            ("no step has the label `secnd`", "measure.wait.to=secnd"),
            ("must measure exactly one thing", "measure.wait.metric=bytes"),
            ("must measure exactly one thing", "measure.other={from: first}"),
            ("a duration such as 430ms", "measure.wait.expect.mean=200"),
            ("`mean` needs a tolerance", "measure.wait.expect=[{mean: 200ms}]"),
            ("`within` needs a value", "measure.wait.expect=[{within: 3%}]"),
            ("unknown key `p101`", "measure.wait.expect.p101=1s"),
            ("is not a share", "measure.wait.expect.share=1s"),
            ("`per` applies only to counts", "measure.wait.per=2"),
            ("has no client operations", "measure.other={latency: first}"),
            ("cannot wait for `quiet`", "measure.wait.to={quiet: 1s}"),
            ("cannot select nodes by a role", "measure.other={count: {crashed: leader}}"),
            ("at least one statistic", "measure.wait.expect=[]"),
            ("cannot be above 100%", "measure.other={to: second, above: 1s, expect: {share: {at-most: 5}}}"),
            ("`published` needs `source`", "published.fitted=nothing"),
        ):
            self.rejected(message, WAIT, setting)
        external = WAIT.replace("nodes: 1, partitions: 1, replication: 1", "system: primary-backup")
        self.rejected("only the built-in node has the event", external, "measure.wait.to={removed: any}")
        self.rejected("it has a `pick`", "published/raft-split-10", "network.latency={pick: [5ms, 50ms]}")


class Experiments(Case):
    def test_only_servers_with_the_longest_initial_log_are_elected(self):
        wins = "measure.short={count: {leader: [node-4, node-5]}, expect: {max: {at-most: 0}}}"
        self.assertTrue(rows(self.report("published/raft-downtime-300", "trials=100", wins))["short", "max"]["met"])
        equal = "raft.initial={node-4..node-5: {log: [2, 2]}}"
        self.assertFalse(rows(self.report("published/raft-downtime-300", "trials=100", wins, equal))["short", "max"]["met"])

    def test_initial_logs_that_raft_cannot_produce_are_rejected(self):
        for message, log in (("must not decrease", "{log: [3, 2]}"), ("at least that of the last entry", "{term: 2, log: [3]}"),
                             ("log matching", "{log: [1, 2]}")):
            self.rejected(message, "published/raft-downtime-300", f"raft.initial.node-5={log}")

    def test_first_is_faster_than_one_and_only_for_reads(self):
        def p99(level):
            report = self.report("published/pbs-ssd", "trials=300", f"client.read={level}", "measure.read={latency: read}")
            return rows(report)["read", "p99"]["value"]

        self.assertLess(p99("first"), 0.7 * p99("one"))
        self.rejected("`first` is a level for reads", "published/pbs-ssd", "client.write=first")


if __name__ == "__main__":
    unittest.main()
