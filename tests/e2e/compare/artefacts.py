"""How a question is simulated must not decide its answer."""

import copy
import json
import unittest

from questions import answer, medians, question, sample
from recommendations import Comparison, ranks, rejoin

DAILY = ("outage_day_bytes", "total_day_bytes")
OUTAGE = """
cluster: { nodes: 3, clients: 2, partitions: 4 }
membership: { remove-after: never }
raft: { heartbeat: 1s, election: 3s..6s }
versions: timestamp
client: { write: quorum, read: quorum }
preload: { keys: key-1..key-500, value-size: 1KiB }
timeline:
  - { label: load, at: 10s, background: true, workload: { for: 3m, rate: 2/s, clients: 2 } }
  - { label: down, at: 65s, crash: node-3, for: 1m }
"""
CUT = OUTAGE.replace("crash:", "isolate:")


def small(number):
    scenario = question(number)
    scenario["preload"] |= {"keys": "key-1..key-2000", "scale": 1}
    scenario["timeline"][0]["workload"]["rate"] = "8/s"
    scenario["goal"] = {"minimize": DAILY[number % 2]}
    return scenario


def qualified(document):
    return {name for name, rank in ranks(document["recommendations"][0]).items() if rank != "disqualified"}


class Generated(unittest.TestCase):
    def test_a_looser_requirement_never_disqualifies(self):
        numbers, gains = sample(range(10)), 0
        for number in numbers:
            scenario = small(number)
            scenario["candidates"]["late"] = {"sync": "anti-entropy", "sync.merkle.period": "5m"}
            metric = ("converged-after", "redundant-after")[number % 2]
            limits = [[f"goal.require.{metric}={limit}"] for limit in ("2s", "1m", "20m")] + [[]]
            found = [qualified(answer(scenario, *each, seeds=1)) for each in limits]
            for strict, loose in zip(found, found[1:], strict=False):
                self.assertLessEqual(strict, loose, number)
            gains += "late" in found[-1] - found[0]
        self.assertGreater(gains, len(numbers) / 2)

    def test_daily_costs_do_not_depend_on_idle_time_or_order(self):
        for number in sample(range(15)):
            scenario = small(number)
            later, longer, reordered = (copy.deepcopy(scenario) for _ in range(3))
            # Whole periods, so that the passes meet the outage in the same way.
            for step in later["timeline"]:
                step["at"] = f"{int(step['at'][:-1]) + 1200}s"
            longer["timeline"].append({"at": "25m", "wait": True})
            reordered["candidates"] = dict(reversed(scenario["candidates"].items()))
            before = answer(scenario, seeds=1)
            for each in before["recommendations"][0]["candidates"]:
                self.assertEqual(sum(each["ledger"].values()), each["cost"])
            for change, changed, noise in ("later", later, 0.1), ("longer", longer, 0.1), ("order", reordered, 0):
                after = answer(changed, seeds=1)
                for metric in DAILY:
                    for name, cost in medians(before, metric).items():
                        with self.subTest(question=number, change=change, metric=metric, candidate=name):
                            self.assertAlmostEqual(medians(after, metric)[name], cost, delta=noise * cost)


class Cases(Comparison):
    def candidates(self, text, *words):
        return {each["name"]: each for each in self.only(text, "--seeds", 1, *words)["candidates"]}

    def test_a_pass_is_awaited_if_it_is_due_within_the_limit_or_a_day(self):
        for period, limit, rank in ("10m", "", "best"), ("1d", "", "best"), ("10m", "5m", "disqualified"), ("2d", "", "disqualified"):
            goal = f"goal: {{ require: {{ converged-after: {limit} }} }}" if limit else ""
            found = self.candidates(CUT + "candidates: { a: merkle }\n" + goal, "--set", f"sync.merkle.period={period}")
            self.assertEqual(found["a"]["rank"], rank, (period, limit))

    def test_the_start_of_a_preloaded_cluster_is_free(self):
        metrics = self.report(OUTAGE, "sync=rejoin-sync", "cluster.nodes=6", "preload={ keys: key-1..key-20000, value-size: 4MiB }",
                              "timeline.down.remove=true")["metrics"]
        self.assertEqual((metrics["repair_bytes"], metrics["failed_operations"]), (0, 0))

    def test_probes_do_not_grow_with_the_values(self):
        # With the large values, node-3 also takes a while to read its disk.
        for size in "1KiB", "16MiB":
            found = self.candidates(OUTAGE + "candidates: { a: hinted-handoff }", "--set", f"preload.value-size={size}")
            self.assertIn(found["a"]["ledger"]["probes_and_retries"], range(1, 1000))

    def test_operations_behind_a_failing_one_count_against_the_limit(self):
        text = OUTAGE + "candidates: { a: { sync: merkle, client.write: all } }\ngoal: { require: { failed-operations: 50 } }"
        self.assertRegex(self.candidates(text)["a"]["why"], r"failed operations \(up to 1[0-3]\d\)")

    def test_an_expected_violation_disqualifies_nobody(self):
        self.assertIn("Best: merkle", rejoin("compare", "compare/rejoin", "--sync", "none,merkle", "--seeds", 1, *self.flags).stdout)

    def test_counts_come_from_the_same_seeds_and_a_cost_is_the_same_everywhere(self):
        path = self.file(OUTAGE + "candidates: { a: none, b: hinted-handoff }\ngoal: { minimize: total-day-bytes }")
        page = rejoin("compare", path, *self.flags, "--out", "html=-").stdout
        shown = json.loads(page.split('id="rejoin-data">')[1].split("</script>")[0])["question"]
        self.assertIn("first seed, which all candidates ran", shown["candidates"]["caption"])
        self.assertEqual([(each["total"], each["disqualified"]) for each in shown["traffic"][0]["bars"]],
                         [(each["cost"], each["name"] == "a") for each in shown["ranking"][0]["candidates"]])

    def test_a_disqualification_has_its_cause(self):
        self.flags = ("--no-hazards",)
        found = self.candidates(OUTAGE + """
candidates: { cassandra: cassandra, grace: { sync: merkle, tombstones: { rule: grace, grace: 10s } } }""",
                                "--set", "timeline.load.workload.mix={ write: 50%, delete: 50% }")
        self.assertRegex(found["cassandra"]["evidence"], "power loss.*no hint covers")
        self.assertIn("period=7d makes it wait for a periodic pass", found["cassandra"]["cause"])
        self.assertRegex(found["grace"]["cause"], "^deleted keys come back: tombstones.grace=10s drops tombstones")

    def test_a_profile_without_a_first_map_can_preload(self):
        self.passing("profile: clusterkit\npreload: { keys: key-1..key-9 }\ntimeline: [{ at: 9s, read: key-1 }]\ncheck: [replicas-converge]")

    def test_a_tie_within_one_percent_is_ordered_by_repair_and_upkeep(self):
        found = self.only(OUTAGE + "candidates: { copy: rejoin-sync, hints: hinted-handoff }\ngoal: { minimize: total-day-bytes }")
        self.assertEqual(found["winners"], ["hints", "copy"])


if __name__ == "__main__":
    unittest.main()
