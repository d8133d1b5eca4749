"""Checks the simulator against `rejoin serve`. It prints the figures of sim/manual/results/serve.md."""

import contextlib
import itertools
import json
import random
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from cluster import REJOIN, Served, rejoin, until

RAFT = """
cluster: { partitions: 2 }
membership: { remove-after: never }
replicate: raft
raft: { snapshot-entries: 40, trailing-entries: 5 }
store: { snapshot-log: 2KiB }
client: { try-timeout: 200ms }
timeline: [write: a]
"""
OUTAGE = """
cluster: { partitions: 8, clients: 1 }
membership: { remove-after: never }
versions: timestamp
client: { write: quorum }
preload: { keys: key-1..key-1000, value-size: 1KiB }
timeline:
  - { at: 5s, crash: node-3 }
  - workload: { keys: key-1001..key-2000, operations: 200, value-size: 1KiB, mix: { write: 100% } }
  - { after: 30s, restart: node-3 }
check: [replicas-converge]
"""


class Agreement(Served):
    def repaired(self, node, count):
        info = self.info(node)
        return int(info["repairs_completed"]) >= count and info["repairs_under_way"] == "0"

    def test_t0_t5_needs_repair(self):
        for sync, found in (("none", None), ("rejoin-sync", "value-125")):
            self.prepare("t0-t5", "--sync", sync, "--set", "membership.interval=1s", "--set", "membership.timeout=900ms")
            self.start(1, 2, 3)
            until(lambda: all(self.info(node)["leader"] != "none" for node in (1, 2, 3)))
            self.write(range(1, 101))
            until(lambda: self.info(3)["keys"] == "100")
            self.kill(3)
            until(lambda: self.info(1)["members"] == "node-1,node-2")
            self.write(range(101, 151))
            self.start(3)
            until(lambda: "node-3" in self.info(1)["members"] and self.info(3)["leader"] != "none")
            if found:
                until(lambda: self.info(3)["keys"] == "150")
            self.assertEqual(self.ask(3, "LOCALGET", "key-25"), "value-25")
            self.assertEqual(self.ask(3, "LOCALGET", "key-125"), found)
            self.kill(1, 2, 3)

    def operate(self, history, names):
        while not self.is_over:
            with contextlib.suppress(OSError), self.connect(random.randint(1, 3)) as client:
                name = next(names)
                while not self.is_over:
                    line = {"client": name, "key": f"k{random.randrange(16)}", "call": time.monotonic_ns(), "return": None}
                    history.append(line)
                    if random.random() < 0.5:
                        line |= {"op": "write", "input": f"v{next(names)}"}
                        answer = client("SET", line["key"], line["input"])
                    else:
                        line["op"] = "read"
                        answer = client("GET", line["key"])
                    if answer and answer.startswith("-"):
                        break
                    line |= {"return": time.monotonic_ns()} | ({"output": answer} if line["op"] == "read" else {})
            time.sleep(0.02)

    def test_raft_is_linearizable_under_random_kills(self):
        self.prepare(RAFT)
        self.start(1, 2, 3)
        history, names, self.is_over = [], itertools.count(1), False

        def go_on():
            wanted = len(history) + 300
            until(lambda: len(history) >= wanted)

        with ThreadPoolExecutor(4) as pool:
            clients = [pool.submit(self.operate, history, names) for _ in range(4)]
            try:
                for count in [1, 1, 2, 3] * 3:
                    go_on()
                    victims = random.sample([1, 2, 3], count)
                    self.kill(*victims)
                    if count == 1:
                        go_on()
                    self.start(*victims)
                go_on()
            finally:
                self.is_over = True
        for client in clients:
            client.result()
        self.assertGreater(sum(line["return"] is not None for line in history), 5000)
        (self.data / "history.jsonl").write_text("".join(json.dumps(line) + "\n" for line in history))
        done = rejoin("check", self.data / "history.jsonl")
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_repair_sends_the_simulated_bytes(self):
        def sent(*nodes):
            return sum(int(self.info(node)["repair_bytes_sent"]) for node in nodes)

        for sync in ("rejoin-sync", "merkle", "range", "rateless-iblt"):
            simulated = self.passing(OUTAGE, f"sync={sync}")["metrics"]["repair_bytes"]
            history = rejoin("run", self.file(OUTAGE), "--sync", sync, "--out", "jsonl=-").stdout
            missed = [line["key"][4:] for line in map(json.loads, history.splitlines()) if "key" in line]
            self.prepare(OUTAGE, "--sync", sync)
            self.start(1, 2, 3)
            until(lambda: all(self.repaired(node, 8) for node in (1, 2, 3)))
            self.write(range(1, 1001), 1024)
            until(lambda: self.info(3)["keys"] == "1000")
            self.kill(3)
            self.write(missed, 1024)
            before = sent(1, 2)
            self.start(3)
            until(lambda: self.repaired(3, 8))
            real = sent(1, 2, 3) - before
            self.assertEqual(self.info(3)["keys"], self.info(1)["keys"])
            print(f"| `{sync}` | {simulated:,} | {real:,} | {real / simulated - 1:+.1%} |", flush=True)
            self.assertAlmostEqual(real / simulated, 1, delta=0.1)
            self.kill(1, 2, 3)


class PowerLoss(Served):
    def violations(self, flag, seed):
        scenario = self.file(f"""
cluster:
  nodes: 3
  clients: 4
  system:
    program: /app/rejoin serve /app/raft.yaml --node {{node}} --data {{data}} --insecure-addresses 10.0.0.1:7379,10.0.0.2:7379,10.0.0.3:7379 {flag}
    read: "redis :7379 GET {{key}}"
    write: "redis :7379 SET {{key}} {{value}}"
disk: {{ sync: 1ms..10ms }}
timeline:
  - {{ at: 1s, background: true, workload: {{ keys: key-1..key-100, for: 8s, clients: 4, think: 1ms..20ms, mix: {{ write: 100% }} }} }}
  - {{ at: 3s, crash: nodes, for: 100ms }}
  - {{ at: 6s, crash: nodes, for: 100ms }}
  - {{ at: 8900ms, crash: nodes, for: 100ms }}
  - {{ at: 12s, read: key-1..key-100 }}
check: [linearizable, last-reads-answered]
""")
        (scenario.parent / "raft.yaml").write_text("format: 1" + RAFT)
        (scenario.parent / "rejoin").write_bytes(Path(REJOIN).read_bytes())
        (scenario.parent / "rejoin").chmod(0o755)
        done = rejoin("run", scenario, "--seed", seed, "--format", "json")
        self.assertIn(done.returncode, (0, 1), done.stderr)
        report = json.loads(done.stdout)
        self.assertGreater(report["metrics"]["acknowledged_writes"], 100, report["violations"])
        self.assertEqual(report["verdict"], "fail" if report["violations"] else "pass")
        return report["violations"]

    def test_acknowledged_writes_survive_only_with_fsync(self):
        for seed in (1, 2, 3):
            self.assertEqual(self.violations("", seed), [])
        self.assertNotEqual(self.violations("--unsafe-no-fsync", 1), [])


unittest.main()
