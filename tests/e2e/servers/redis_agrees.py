"""Runs the same timelines against Redis and against the preset `redis`, and compares the answers.

tests/e2e/servers/servers.sh runs it. The table in sim/manual/results/servers.md is what this prints.
"""

import json
import os
import shutil
import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "cluster"))
from support import ROOT, Case, rejoin

# Values are padded with points, which compress far better than real data.
SERVER = "redis-server --port 6379 --dir {data} --protected-mode no --appendonly yes --rdbcompression no"
REAL = """
cluster:
  nodes: 3
  clients: 2
  system:
    program: "PROGRAM"
    others: "--replicaof 10.0.0.1 6379"
    ready: ":6379"
    read: "redis :6379 GET {key}"
    write: "redis :6379 SET {key} {value}"
"""
SENTINEL = """\
    processes: { sentinel: "redis-server {data}/sentinel.conf --sentinel" }
    files:
      /data/redis.conf: { template: redis.conf }
      /data/sentinel.conf: { template: sentinel.conf }
"""
# The ring gives the partition to node-1 first if that has nearly all tokens.
PRESET = """
cluster: { nodes: 3, clients: 2, partitions: 1, placement: ring, capacity: { node-1: 1000 } }
sync: redis
"""


class Agreement(Case):
    def run_on(self, is_real, timeline, seed=1, has_sentinel=False, has_recovery=True):
        """The report, and the lines that the servers have logged."""
        if is_real and has_sentinel:
            head = REAL.replace("PROGRAM", "redis-server {data}/redis.conf") + SENTINEL
        elif is_real:
            head = REAL.replace("PROGRAM", SERVER)
        else:
            # As sentinel.conf has it.
            head = PRESET + ("membership: { failures: 2 }\n" if has_sentinel else "")
        client = "client: { try-timeout: 50ms, timeout: 200ms }\n"
        limits = "" if has_recovery else "limits: { heal: false }\n"
        path = self.file(head + client + limits + "timeline:" + timeline)
        for name in ("redis.conf", "sentinel.conf"):
            shutil.copy(ROOT / "scenarios/real/redis" / name, path.parent)
        report = path.with_name("report.json")
        environment = os.environ.get("GUEST_ENVIRONMENT")
        found = ["--set", f"cluster.system.environment={environment}"] if is_real and environment else []
        done = rejoin("run", path, *found, "--seed", seed, "--trace", "kind=logged", "--out", f"json={report}")
        self.assertIn(done.returncode, (0, 1), done.stderr)
        return json.loads(report.read_text()), done.stdout

    def both(self, name, answer_of):
        real, preset = answer_of(True), answer_of(False)
        print(f"| {name} | {real} | {preset} |", flush=True)
        return real, preset

    def test_a_replica_that_restarts_lacks_keys_for_some_seconds(self):
        timeline = """
  - { label: T0, at: 8s, write: { keys: key-1..key-100, via: node-1 } }
  - { label: T1, at: 30s, crash: node-3 }
  - { label: T3, write: { keys: key-101..key-150, via: node-1 } }
  - { label: T4, after: 10s, restart: node-3 }
  - { label: T5, after: 1s, read: { key: key-125, via: node-3, direct: true } }
  - { label: T6, after: 10s, read: { key: key-125, via: node-3, direct: true } }
"""
        answers = self.both("T0-T5", lambda real: [read["result"] for read in self.run_on(real, timeline)[0]["reads"]])
        self.assertEqual(answers, (["not-found", "value"],) * 2)

    def test_a_failover_loses_what_the_old_primary_accepts_behind_a_partition(self):
        timeline = """
  - { label: before, at: 11s, write: { keys: key-1..key-20, via: node-1 } }
  - { label: cut, at: 13s, partition: [[node-1, client-1], [node-2, node-3, client-2]], for: 20s }
  - { label: old, at: 14s, write: { keys: key-21..key-50, via: node-1, every: 500ms } }
  - { label: new, at: 30s, write: key-51..key-60, client: client-2 }
  - { label: look, at: 70s, read: { keys: key-1..key-60, via: node-1, direct: true } }
"""

        def missing(real):
            reads = self.run_on(real, timeline, has_sentinel=True)[0]["reads"]
            found = [read["result"] == "value" for read in reads]
            self.assertTrue(all(found[:20]) and any(found[50:]), found)
            return found[20:50].count(False)

        self.assertEqual(self.both("failover", missing), (30, 30))

    def test_a_total_power_loss_takes_less_than_the_last_second(self):
        timeline = """
  - { label: load, at: 8s, write: { keys: key-1..key-300, via: node-1, every: 10ms }, background: true }
  - { label: fault, at: { pick: 9500ms..10500ms }, crash: nodes, for: 10s }
  - { label: look, at: 40s, read: { keys: key-1..key-300, via: node-1 } }
"""

        def lost(real):
            return [self.run_on(real, timeline, seed)[0]["metrics"]["missing_reads"] for seed in range(1, 6)]

        for losses in self.both("power loss", lost):
            self.assertTrue(0 < max(losses) <= 100, losses)

    def test_a_partial_resync_turns_into_a_full_one_after_the_same_outage(self):
        # Ten keys are overwritten, so a full copy is much smaller than the writes that it replaces.
        timeline = """
  - { label: cut, at: 10s, isolate: node-3, for: OUTAGE }
  - { label: work, workload: { keys: key-1..key-10, for: OUTAGE, mix: { write: 100% }, value-size: 1KiB, rate: 10/s, via: node-1 } }
  - { label: end, after: 2m, wait: true }
"""

        def is_full(real, seconds):
            report, log = self.run_on(real, timeline.replace("OUTAGE", f"{seconds}s"))
            if real:
                return "Successful partial resynchronization" not in log
            return report["metrics"]["repair_bytes"] < 100_000

        def threshold(real):
            # Redis closes the link after 60 s.
            low, high = 70, 198
            self.assertFalse(is_full(real, low))
            while high - low > 4:
                middle = (low + high) // 2
                low, high = (low, middle) if is_full(real, middle) else (middle, high)
            self.assertLess(high, 198)
            return high

        real, preset = self.both("first full resync, in seconds", threshold)
        self.assertAlmostEqual(preset, real, delta=0.2 * real)

    def test_the_bytes_of_a_resync_agree(self):
        # Node-3 misses 300 writes of 1 KiB. The same run without its return gives all other traffic.
        timeline = """
  - { label: load, at: 8s, workload: { keys: key-1..key-500, operations: 1000, mix: { write: 100% }, value-size: 1KiB, via: node-1 } }
  - { label: away, at: 30s, FAULT }
  - { label: work, workload: { keys: key-1..key-500, operations: 300, mix: { write: 100% }, value-size: 1KiB, via: node-1 } }
  - { label: back, at: 110s, RETURN }
  - { label: end, at: 125s, wait: true }
"""
        for name, fault, back in (("partial", "isolate: node-3", "end: away"),
                                  ("full", "crash: node-3", "restart: { target: node-3, wipe: true }")):
            steps = timeline.replace("FAULT", fault).replace("RETURN", back)

            def sent(real, steps=steps):
                if not real:
                    return self.run_on(real, steps)[0]["metrics"]["repair_bytes"]
                never_back = "".join(line for line in steps.splitlines(True) if "label: back" not in line)
                with_return, without = (self.run_on(real, text, has_recovery=False)[0]["metrics"]["bytes"]
                                        for text in (steps, never_back))
                return with_return - without

            real, preset = self.both(f"bytes of a {name} resync", sent)
            self.assertAlmostEqual(preset, real, delta=0.2 * real)


if __name__ == "__main__":
    unittest.main()
