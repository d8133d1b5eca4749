"""The traffic of a day, checked by hand and against runs that really last a day."""

import unittest

from recommendations import Comparison

DAY = """
cluster: { nodes: 3, partitions: 2 }
topology:
  sites: { a: [node-1, client-1], b: [node-2, node-3] }
  links: [{ between: [a, b], latency: 1ms }]
membership: { remove-after: never }
raft: { heartbeat: 2s, election: 5s..10s }
versions: timestamp
client: { write: quorum, read: quorum, cached-map: true, map-refresh: 1h }
preload: { keys: key-1..key-200, value-size: 10kB }
timeline:
  - { label: load, at: 30s, background: true, workload: { for: 2h, rate: 12/m, arrivals: even, mix: { read: 90%, write: 10% } } }
  - { label: down, at: 100m, crash: node-3, for: 5m }
candidates: { hints: hinted-handoff, kafka: kafka }
"""


class WholeCost(Comparison):
    def metrics(self, *words):
        return [each["runs"][0]["metrics"] for each in self.document(DAY, "--seeds", 1, *words)["strategies"]]

    def test_two_hours_predict_a_day(self):
        for short, whole in zip(self.metrics(), self.metrics("--set", "timeline.load.workload.for=1430m"), strict=True):
            parts = ("client_day_bytes", "replication_day_bytes", "upkeep_day_bytes", "outage_bytes")
            self.assertEqual(sum(short[part] for part in parts), short["total_day_bytes"])
            # Each of the 17,280 operations carries one value to or from its client. Up to 10% are writes
            # that are sent twice, because a follower redirects them.
            self.assertTrue(1 <= short["client_day_bytes"] / (17_280 * 10_000) <= 1.1)
            for daily, counted in ("total", "bytes"), ("cross_zone", "cross_zone_bytes"), ("same_zone", "same_zone_bytes"):
                self.assertAlmostEqual(short[f"{daily}_day_bytes"] / whole[counted], 1, delta=0.1, msg=daily)

    def test_the_total_decides_if_candidates_replicate_differently(self):
        text = self.text(DAY, "--seeds", 1)
        self.assertIn("minimize total traffic per day", text)
        self.assertIn("Best: kafka, ", text)
        self.assertIn("minimize repair bytes", self.text(DAY, "--seeds", 1, "--sync", "merkle,hinted-handoff"))

    def test_a_goal_that_reverses_the_ranking_gets_a_warning(self):
        text = self.text(DAY + "goal: { minimize: outage-day-bytes }", "--seeds", 1)
        self.assertIn("Best: hints", text)
        self.assertIn("counts only a part of the traffic", text)

    def test_a_rare_pass_costs_as_much_as_a_frequent_one(self):
        def upkeep(minutes):
            (metrics,) = self.metrics("--sync", "digest-list", "--set", f"sync.digest-list.period={minutes}m")
            return metrics["steady_day_bytes"] * minutes

        frequent = upkeep(21)
        for minutes in 110, 7 * 24 * 60:
            self.assertAlmostEqual(upkeep(minutes) / frequent, 1, delta=0.05)


if __name__ == "__main__":
    unittest.main()
