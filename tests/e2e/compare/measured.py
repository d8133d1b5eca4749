"""The counts in the tables of a comparison, against values that follow from the scenario."""

import unittest

from recommendations import QUESTION, Comparison

# The workload is due from 20s to 30s, and no operation can succeed after the crash.
BLACKOUT = """
cluster: { nodes: 3, clients: 2, partitions: 1 }
timeline:
  - label: load
    at: 20s
    background: true
    workload: { keys: key-1..key-100, LENGTH, rate: 20/s, arrivals: even, clients: 2, mix: { write: 100% } }
  - { label: down, at: 28s, crash: [node-1, node-2, node-3], for: 25s }
candidates: { copy: full-sync }
goal: { minimize: bytes, require: { failed-operations: 50 } }
"""

ROTTEN_DISK = """
cluster: { nodes: 3, partitions: 8, replication: 3 }
versions: timestamp
timeline:
  - { label: load, at: 1s, write: key-1..key-100 }
  - { label: rot, at: 5s, bit-rot: { target: node-3, file: store.log }, for: 1s }
  - { label: back, at: 10s, restart: node-3 }
incidents:
  abandoned: { timeline: [{ label: end, at: 40s, wait: true }] }
  replaced: { timeline: [{ label: new, at: 12s, restart: { target: node-3, wipe: true } }] }
candidates: { trees: merkle }
"""

READ_REPAIR = """
cluster: { nodes: 3, partitions: 4, replication: 3 }
membership: { remove-after: never }
versions: timestamp
timeline:
  - { label: load, at: 1s, write: key-1..key-50 }
  - { label: down, at: 3s, crash: node-3, for: 5s }
  - { label: missed, overwrite: { keys: key-1..key-50, via: node-1 } }
  - { label: reads, at: 12s, read: { keys: key-1..key-50, via: node-3 } }
candidates: { reads: read-repair, trees: merkle }
"""


class Measured(Comparison):
    def candidates(self, text, *words):
        return {each["name"]: each for each in self.only(text, "--seeds", 1, *words)["candidates"]}

    def test_nothing_becomes_due_after_the_workload_has_ended(self):
        for length in "for: 10s", "operations: 200":
            for crash in 29, 28, 25:
                found = self.candidates(BLACKOUT.replace("LENGTH", length), "--set", f"timeline.down.at={crash}s")["copy"]
                due = 20 * (30 - crash)
                self.assertEqual(found["rank"], "best" if due <= 50 else "disqualified")
                self.assertAlmostEqual(found["worst"]["failed_operations"], due, delta=2)

    def test_a_replica_that_stays_halted_is_not_ok(self):
        cells = self.candidates(ROTTEN_DISK)["trees"]["incidents"]
        self.assertEqual([cell["result"] for cell in cells], ["1 replica halted", "ok"])
        self.assertIn("node-3 halted and never returned, and a run ended with 2 of 3 copies",
                      self.text(ROTTEN_DISK, "--seeds", 1, "--set", "incident=abandoned"))
        self.assertNotIn("halted", self.text(ROTTEN_DISK, "--seeds", 1, "--set", "incident=replaced"))

    def test_read_repair_delivers_the_same_needed_data_as_a_tree(self):
        for via in "node-3", "node-1":
            found = self.candidates(READ_REPAIR, "--set", f"timeline.reads.read.via={via}")
            ledger, needed = found["reads"]["ledger"], found["trees"]["ledger"]["needed_data"]
            self.assertAlmostEqual(ledger["needed_data"], needed, delta=needed / 20)
            # The stale node needs one of the two replies. A current node needs neither.
            needless = needed if via == "node-3" else 2 * needed
            self.assertAlmostEqual(ledger["needless_data"], needless, delta=needless / 10)

    def test_write_steps_use_their_own_value_size_or_the_preloaded_one(self):
        preload = "preload: { keys: old-1..old-10, value-size: 1KiB }"
        for more, own, size in (preload, None, 1024), (preload, "4KiB", 4096), ("", "2KiB", 2048), (preload, "0B", 0):
            flags = ("--set", f"timeline.missed.overwrite.value-size={own}") if own else ()
            needed = self.candidates(READ_REPAIR + more, *flags)["trees"]["ledger"]["needed_data"]
            self.assertAlmostEqual(needed / 50, size + 25, delta=15)
        for path, says in ("reads.read.value-size=1KiB", "only to `write`"), ("missed.overwrite.value-size=1GiB", "at most 16MiB"):
            self.assertIn(says, self.compare(READ_REPAIR, "--set", f"timeline.{path}", status=2).stderr)

    def test_each_limit_shows_its_worst_value(self):
        question = QUESTION + "goal: { require: { converged-after: 1m, min-copies: 1 } }\n"
        document = self.document(question, "--seeds", 3)
        worst = {each["name"]: each["worst"] for each in document["recommendations"][0]["candidates"]}
        for each in document["strategies"]:
            times = [run["metrics"]["converged_after_ns"] for run in each["runs"]]
            self.assertEqual(worst[each["name"]]["converged_after_ns"], None if None in times else max(times))
            self.assertEqual(worst[each["name"]]["min_copies"], min(run["metrics"]["min_copies"] for run in each["runs"]))
        self.assertRegex(self.text(question, "--seeds", 1), r"candidate cost converged .* nothing 0 B never \d ")
        self.assertRegex(self.text(question + "incidents: { plain: {} }", "--seeds", 1),
                         r"candidate plain converged .* nothing 5 keys never repaired never \d ")


if __name__ == "__main__":
    unittest.main()
