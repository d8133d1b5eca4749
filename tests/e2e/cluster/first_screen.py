"""The first screen of a failure names its true cause, shows those steps, and suggests commands that run."""

import json
import os
import re
import subprocess
import unittest
from pathlib import Path

from support import REJOIN, Case, rejoin

ONE_PARTITION = "cluster: { partitions: 1, prefer-primary: node-1 }\nmembership: { remove-after: never }\n"
MISSED_WRITE = """membership: { remove-after: never }
timeline:
  - { label: down, at: 2s, crash: node-2, for: 15s }
  - { write: { keys: ["`touch x`; 'y'"] } }
  - { at: 20s, read: { keys: ["`touch x`; 'y'"], via: node-2, direct: true } }
check: [no-stale-read, replicas-converge]
"""


class FirstScreen(Case):
    def screen(self, scenario, *settings):
        """Returns the causes, and the rest of the screen from the table on."""
        done = rejoin(*self.run_words(scenario, settings))
        self.assertEqual(done.returncode, 1, done.stdout + done.stderr)
        head, _, table = done.stdout.partition("\n\n")
        why = " ".join("".join(re.findall(r"(?m)^Why: .*\n?(?: .*\n?)*", head)).split())
        for step in re.findall(r"step ([\w-]+)", why):
            self.assertRegex(table, rf"(?m)^  {step} ")
        self.assertLessEqual(len("".join(re.findall(r"(?m)^Not (?:fully )?checked.*(?:\n .*)*", head)).splitlines()), 1)
        return why, table

    def test_only_the_necessary_fault_is_named(self):
        real = {"slow-disk: { target: [node-1, node-2], extra: 1m }": "the disk of node-",
                "slow-link: { extra: 30s }": "were delayed", "pause: [node-1, node-2]": "paused"}
        harmless = ["slow-cpu: { target: nodes, service: 1us }", "loss: { share: 5% }", "isolate: node-3",
                    "slow-disk: { target: node-3, factor: 1, extra: 1us }"]
        for fault, evidence in real.items():
            for other in harmless:
                why, _ = self.screen(f"""client: {{ write: quorum }}
timeline:
  - {{ label: harmless, at: 1s, {other}, for: 1m }}
  - {{ label: real, at: 2s, {fault}, for: 1m }}
  - {{ at: 3s, write: {{ key: a, via: node-1 }} }}
check: [operations-succeed]
""")
                self.assertRegex(why, rf"{evidence}.*\(step real\).* Reruns confirm the cause: step real\.")
                self.assertNotRegex(why, "harmless|were lost|cut off")

    def test_the_table_has_the_steps_behind_an_unchecked_stale_read(self):
        why, _ = self.screen("""seed: 3098
replicate: { primary: { acks: primary, lag: 30s, unclean: false, fence: false } }
cluster: { nodes: 7, partitions: 1, clients: 2, replication: 2 }
membership: { detector: heartbeat, interval: 1s, timeout: 100ms, remove-after: never }
network: { latency: 1ms }
raft: { heartbeat: 150ms, election: 2s..4s, pre-vote: false }
client: { timeout: 3s, try-timeout: 600ms }
timeline:
  - { label: harmless, slow-cpu: { target: nodes, service: 1us }, for: 30s, may-miss: true }
  - { label: s1, at: 3s, workload: { keys: key-1..key-4, for: 25s, clients: 2, think: 300ms..900ms }, background: true }
  - { label: s2, at: 6s, cut: { from: nodes, to: primary(key-1) }, for: 20s }
  - { label: s3, at: 14s, crash: primary(key-1), for: 15s }
  - { label: s4, at: 45s, read: key-1..key-4 }
expect: { metrics: { failovers: { at-most: 0 } } }
""")
        self.assertIn("in step s1", why)

    def test_a_write_waits_for_a_follower_that_is_still_in_sync(self):
        why, _ = self.screen(ONE_PARTITION + """replicate: { primary: { acks: in-sync, lag: 1h } }
timeline: [{ label: cut, at: 5s, isolate: node-3, for: 1m }, write: a]
check: [operations-succeed]
""", "membership.detector=none")
        self.assertRegex(why, r"node-1 waited for its whole in-sync set: messages .*node-3 .*were cut off \(step cut\)")

    def test_a_delay_ends_with_its_fault(self):
        why, _ = self.screen("""client: { timeout: 2s }
timeline: [{ label: narrow, at: 1s, bandwidth: { rate: 1B }, for: 4s }, write: a]
check: [operations-succeed]
""")
        self.assertIn("delayed by up to 4s (step narrow)", why)

    def test_a_halt_has_a_row_and_a_reason(self):
        why, table = self.screen(ONE_PARTITION + """replicate: { primary: { failover: none } }
timeline: [{ label: full, at: 5s, disk-full: node-1, for: 5s }, write: a, { at: 40s, read: a }]
check: [last-reads-answered]
""")
        self.assertRegex(why, r"node-1 had halted at 5\.\d+s because its disk was full")
        self.assertRegex(table, r"\(halt\) +5\.\d+s +node-1 halts: its disk was")

    def test_a_wipe_or_a_restore_is_not_called_a_crash(self):
        for step, said in ("restart: { target: node-2, wipe: data }", "was wiped"), ("restore: node-2", "was restored"):
            why, _ = self.screen(f"""store: {{ fsync: 1m }}
timeline: [{{ at: 1s, backup: node-2 }}, write: a, {{ label: undo, at: 3s, {step} }}]
check: [replicas-converge]
""")
            self.assertRegex(why, f"{said} .* the cause: step undo")
            self.assertNotIn("durable", why)

    def test_no_repair_is_blamed_for_a_write_that_nobody_has(self):
        why, _ = self.screen("""sync: kafka
timeline: [{ at: 2s, write: a }, { after: 1s, crash: nodes, for: 2s }, { after: 1m }]
check: [acknowledged-writes-survive]
""")
        self.assertIn("before it was durable", why)
        self.assertNotIn("repair", why)

    def test_a_write_in_a_raft_log_has_been_received(self):
        why, _ = self.screen(ONE_PARTITION + """replicate: raft
network: { latency: 5ms, links: [{ from: node-1, to: node-3, latency: 30ms }] }
timeline: [{ at: 5s, write: { key: a, via: node-1 } }, crash: [node-1, node-2], { after: 5s }]
check: [durable-copies]
""")
        self.assertRegex(why, r"node-2 and node-3 appended it to their Raft logs by 5\.0\d+s, but had not applied it")

    def test_a_new_replica_is_not_called_a_stranger(self):
        why, _ = self.screen("""cluster: { nodes: 2, initial-members: 1, replication: 2, partitions: 1 }
replicate: raft
fetch: { throttle: 10kB }
timeline:
  - { at: 1s, workload: { keys: key-1..key-2, operations: 40, mix: { write: 100% }, value-size: 32KiB, via: node-1 } }
  - { at: 4s, join: node-2 }
  - { at: 7s, read: { key: key-1, via: node-2, direct: true } }
check: [no-stale-read]
""")
        self.assertIn("node-2 was a new replica of partition-0, whose first copy had not ended", why)

    def test_a_workload_reads_a_value_that_a_delete_had_not_seen(self):
        why, _ = self.screen("""cluster: { clients: 2 }
versions: dvv
client: { write: all }
timeline:
  - { at: 1s, write: a }
  - { delete: a, client: client-2 }
  - { workload: { keys: a, operations: 1, mix: { read: 100% } } }
check: [no-stale-read]
""")
        self.assertIn("client-2 had not read the value", why)

    def test_reruns_keep_a_repair(self):
        text = """versions: timestamp
membership: { remove-after: never }
sync: { merkle: { on-return: false, period: 7d } }
timeline:
  - { label: away, at: 1s, crash: node-2, for: 20s }
  - { write: a }
  - { label: cure, at: 25s, repair: nodes }
  - { label: wipe, at: 35s, restart: { target: node-3, wipe: data } }
check: [replicas-converge]
"""
        self.assertEqual(self.report(text)["confirmed"], {"replicas-converge": [["wipe"]]})
        self.assertEqual(self.explained(text)["causes"], [["wipe"]])

    def explained(self, text, *flags):
        return json.loads(rejoin("explain", self.file(text), "--reseeds", 0, "--format", "json", *flags).stdout)

    def test_a_step_that_never_fires_or_never_ends(self):
        stuck = "limits: { step-timeout: 30s }\ntimeline:\n  - { label: two, at: 5s, crash: [node-2, node-3] }\n"
        for step in "{ when: { removed: node-3 } }", "{ after: 1s, remove: node-3 }":
            why, _ = self.screen(f"{stuck}  - {step}\ncheck: [raft-election-safety]\n")
            self.assertIn("node-1 got no majority of the 3 voters of the cluster: node-2 and node-3 had been down", why)

    def test_each_missed_measure_has_its_own_cause(self):
        text = """client: { write: all }
timeline: [{ label: slow, at: 1s, slow-disk: { target: node-2, extra: 200ms }, for: 5s }, write: a]
measure:
  slowest: { metric: write_latency_p99_ns, expect: { mean: { at-most: 50ms } } }
  traffic: { metric: messages, expect: { mean: { at-most: 1 } } }
"""
        report = self.report(text)
        self.assertEqual([report["confirmed"][miss] for miss in report["unmet"]], [[["slow"]], [[]]])
        self.assertEqual(self.explained(text)["causes"], [["slow"]])

    def test_the_label_of_a_step_is_not_taken_for_a_metric(self):
        why, _ = self.screen("timeline: [{ at: 1s, crash: nodes }, { label: latency, write: [a, b], expect: ok }]\n")
        self.assertIn("got no answer", why)

    def test_rows_and_counts_follow_the_order_of_time(self):
        _, table = self.screen("""client: { write: quorum }
timeline:
  - { label: load, background: true, workload: { keys: key-1..key-99, for: 8s, via: node-1, think: 1s, mix: { write: 100% } } }
  - { label: cut, at: 3500ms, isolate: node-2, for: 2s }
check: [replicas-converge]
""")
        rows = re.findall(r"(?m)^  \S.*? +(\d+\.\d{3})s  .*?  (\d+)\b", table)
        self.assertGreater(len(rows), 2, table)
        for column in zip(*rows, strict=True):
            self.assertEqual(list(column), sorted(column, key=float), table)

    def test_suggested_commands_run_and_nothing_else_does(self):
        file = self.file(MISSED_WRITE)
        file = file.rename(file.with_name("a b;c.yaml"))
        path = {"PATH": f"{Path(REJOIN).absolute().parent}:{os.environ['PATH']}"}

        def shell(command):
            return subprocess.run(["sh", "-c", command], cwd=file.parent, env=os.environ | path,
                                  capture_output=True, text=True, check=False)

        screens = shell("rejoin run 'a b;c.yaml'; rejoin run 'a b;c.yaml' -v").stdout
        commands = set(re.findall(r"(?m)(?:^ +|: +)(rejoin (?:run|explain) .*)", screens))
        for flag in "--trace", "--sync":
            self.assertTrue(any(flag in command for command in commands), screens)
        for command in commands:
            done = shell(command.replace("--open", "--out html"))
            self.assertIn(done.returncode, (0, 1), (command, done.stderr))
        self.assertFalse((file.parent / "x").exists())

    def test_a_search_names_the_preset(self):
        for preset in "cassandra", "redis":
            done = subprocess.run([REJOIN, "fuzz", "partition-rejoin", "--sync", preset, "--runs", "1", "--no-shrink"],
                                  cwd=self.file("").parent, capture_output=True, text=True, check=False)
            self.assertIn(preset, done.stdout.splitlines()[0])

    def test_a_shrunk_failure_also_fails_with_other_seeds(self):
        file = self.file("""versions: timestamp
client: { write: quorum, read: quorum }
timeline:
  - { label: load, background: true, workload: { keys: key-1..key-20, for: 15s, mix: { write: 50%, read: 50% }, think: 200ms..1s } }
  - { at: 9s, isolate: node-2, for: 3s }
check: [replicas-converge]
""")
        small = file.with_name("small.yaml")
        for seed in 3, 4:
            small.write_text(rejoin("shrink", file, "--seed", seed).stdout)
            runs = json.loads(rejoin("run", small, "--seed", 100, "--set", "trials=40", "--format", "json").stdout)["runs"]
            self.assertGreaterEqual(sum(run["verdict"] == "fail" for run in runs), 36, small.read_text())


unittest.main()
