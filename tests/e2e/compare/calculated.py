"""Questions whose winner and cost follow from arithmetic."""

import unittest

from recommendations import Comparison

VALUE = 10_000
RECORD = 30  # its key and version
HEADER = 15  # of a hint, and of its acknowledgement
DAY = 86_400
# node-3 misses 100 writes.
OUTAGE = """
cluster: { nodes: 3, partitions: 4 }
membership: { remove-after: never }
raft: { heartbeat: 1s, election: 3s..6s }
versions: timestamp
client: { write: quorum, read: quorum }
preload: { keys: key-1..key-2000, value-size: 10kB }
timeline:
  - { label: load, at: 10s, background: true, workload: { for: 200s, rate: 1/s, arrivals: even, mix: { write: 100% } } }
  - { label: down, at: 60s, crash: node-3, for: 100s }
"""
HINTS_OR_COPY = OUTAGE + "candidates: { hints: hinted-handoff, copy: full-sync }\n"
LISTS_OR_COPY = OUTAGE + """
candidates: { lists: { sync: digest-list, sync.digest-list.period: 1h }, copy: full-sync }
goal: { minimize: outage-day-bytes }
"""


class Calculated(Comparison):
    def expect(self, winner, cost, text, *settings):
        found = self.only(text, "--seeds", 3, *(word for each in settings for word in ("--set", each)))
        best = found["candidates"][0]
        self.assertEqual(found["winners"], [winner])
        self.assertAlmostEqual(best["cost"] / cost, 1, delta=0.15, msg=best["ledger"])
        return {each["name"]: each["ledger"] for each in found["candidates"]}

    def test_a_copy_beats_hints_if_keys_are_overwritten_often(self):
        ledgers = self.expect("copy", 20 * VALUE, HINTS_OR_COPY, "preload.keys=key-1..key-20")
        self.assertAlmostEqual(ledgers["hints"]["needed_data"] / VALUE, 20, delta=3)
        self.assertAlmostEqual(ledgers["hints"]["needless_data"] / VALUE, 80, delta=80 * 0.15)

    def test_only_a_copy_refills_a_disk(self):
        ledgers = self.expect("copy", 2000 * VALUE, HINTS_OR_COPY, "timeline.down.restart={ target: node-3, wipe: data }")
        self.assertLess(ledgers["copy"]["needless_data"], 5 * VALUE)

    def test_a_node_of_six_misses_half_of_the_writes(self):
        self.expect("hints", 50 * VALUE, HINTS_OR_COPY, "cluster.nodes=6", "cluster.partitions=128")

    def test_two_outages_add_up(self):
        self.expect("hints", 130 * VALUE, HINTS_OR_COPY, "timeline.again={ at: 175s, crash: node-1, for: 30s }")

    def test_hourly_lists_cost_more_than_one_copy_of_small_values(self):
        self.expect("copy", 2000 * (1000 + RECORD), LISTS_OR_COPY, "preload.value-size=1kB")

    def test_hourly_lists_cost_less_than_one_copy_of_large_values(self):
        lists = 3 * 24 + 2  # Each node sends one an hour, and node-3 two on its return.
        self.expect("lists", lists * 2000 * 25 + 98 * VALUE, LISTS_OR_COPY)

    def test_a_primary_sends_a_value_once_for_each_read(self):
        polls = 6 * 2 * 45  # pairs of nodes, polls a second, bytes with the answer
        self.expect("primary", DAY * (VALUE + 100 + polls + 200),
                    OUTAGE.replace("write: 100%", "read: 100%") + "candidates: { primary: kafka, quorum: merkle }\n"
                    "goal: { minimize: total-day-bytes, require: { failed-operations: any } }")

    def test_a_hint_of_a_delete_has_no_value(self):
        self.expect("hints", 100 * (RECORD + 2 * HEADER), HINTS_OR_COPY.replace("write: 100%", "delete: 100%"))


if __name__ == "__main__":
    unittest.main()
