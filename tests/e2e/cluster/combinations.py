"""Regression tests for features that were each correct alone, and failed together."""

import tempfile
import unittest

from support import Case, rejoin

SMALL = "cluster: { nodes: 3, partitions: 1, clients: 2 }\nmembership: { remove-after: never }\n"
ZONES = """
cluster: { nodes: 6, partitions: 8, placement: zone-aware }
replicate: raft
topology:
  sites: { a: node-1..node-2, b: node-3..node-4, c: node-5..node-6 }
  links: [{ between: [a, b], latency: 1ms }, { between: [b, c], latency: 1ms }, { between: [a, c], latency: 1ms }]
timeline: [workload: { keys: key-1..key-9, for: 1m, think: 1s }]
"""


class Retries(Case):
    def test_a_retry_does_not_replace_a_later_write(self):
        for versions in "timestamp", "hlc", "dvv":
            settings = ("cases/retry-dated-anew", f"versions={versions}", "conflict=lww")
            self.assertIn("linearizable", self.broken(*settings))
            for clock in "first-try", "client":
                self.assertEqual(self.broken(*settings, f"client.timestamps={clock}"), set())

    def test_the_guarantees_need_the_clock_of_a_client_that_dates_retries(self):
        text = f"""{SMALL}
versions: timestamp
sync: merkle
client: {{ write: quorum, read: quorum }}
timeline:
  - {{ at: 1s, clock-offset: {{ target: client-1, by: 1h }} }}
  - {{ at: 2s, isolate: client-1, for: 500ms }}
  - write: a
  - {{ at: 10s, write: a, client: client-2 }}
check: [one-map-an-epoch]
"""
        self.assertIn("acknowledged-writes-survive", self.passing(text)["scope"]["withdrawn"])
        self.assertEqual(self.broken(text, "client.timestamps=each-try", "check=[acknowledged-writes-survive]"), set())

    def test_client_timestamps_do_not_depend_on_the_clocks_of_nodes(self):
        text = f"""{SMALL}
versions: timestamp
timeline:
  - {{ at: 1s, clock-offset: {{ target: node-2, by: -5s }} }}
  - write: {{ key: a, via: node-1 }}
  - write: {{ key: a, via: node-2 }}
check: [acknowledged-writes-survive]
"""
        self.assertIn("acknowledged-writes-survive", self.broken(text))
        self.passing(text, "client.timestamps=client")


class ReadFirst(Case):
    def test_a_write_that_is_replaced_during_the_read_of_another_is_not_lost(self):
        self.passing("""
trials: 40
cluster: { nodes: 4, partitions: 1, clients: 3 }
network: { latency: 1ms..20ms }
versions: dvv
client: { write: all, read-first: true }
timeline: [workload: { keys: a, operations: 60, clients: 3, think: 0ms..300ms, mix: { write: 100% } }]
check: [acknowledged-writes-survive]
""")


class Hints(Case):
    TEXT = f"""{SMALL}
disk: {{ bandwidth: 200kB }}
versions: timestamp
sync: {{ hinted-handoff: {{ retry: 300ms }} }}
preload: {{ keys: key-1..key-400, value-size: 10KiB }}
timeline:
  - {{ label: away, at: 30s, crash: node-2, for: 50s }}
  - {{ workload: {{ operations: 40, via: node-1, mix: {{ write: 100% }} }} }}
  - {{ label: holder, at: 70s, restart: node-1 }}
  - {{ at: 3m, wait: true }}
check: [replicas-converge]
"""

    def test_hints_are_delivered_once_although_both_stores_load_slowly(self):
        for holder in "at=70s", "remove=true":
            metrics = self.passing(self.TEXT, f"timeline.holder.{holder}")["metrics"]
            self.assertEqual(metrics["hints_delivered"], 40)
            self.assertLess(metrics["repair_bytes"], 65 * 10240)


class Recovery(Case):
    def test_a_counter_that_was_lost_in_a_crash_is_not_used_again(self):
        for versions in "version-vector", "dvv":
            self.passing(f"""{SMALL}
versions: {versions}
store: {{ fsync: 30s }}
client: {{ write: all, read: all }}
timeline:
  - {{ at: 2s, write: {{ keys: [b, a], via: node-3 }} }}
  - {{ after: 1s, restart: node-3 }}
  - {{ after: 3s, client: client-2, write: {{ key: a, via: node-3 }} }}
  - read: a
check: [no-stale-read, version-vectors-bounded]
""")

    def test_a_misread_log_is_not_cut(self):
        for replicate, file in ("raft", "raft.log"), ("primary", "store.log"):
            self.passing(f"""{SMALL}
trials: 12
replicate: {replicate}
timeline:
  - {{ at: 2s, write: key-1..key-60 }}
  - {{ at: 5s, misdirected-read: {{ target: nodes, file: {file} }}, for: 50ms }}
  - {{ restart: nodes }}
  - {{ at: 6s, restart: nodes }}
  - {{ at: 20s, read: key-1..key-60, expect: value }}
check: [raft-acknowledged-entries-survive, acknowledged-writes-survive]
""")

    def test_nodes_that_move_together_elect_a_leader(self):
        for moved in "[node-2, node-3]", "nodes":
            self.passing(f"""{SMALL}
trials: 8
timeline:
  - {{ at: 2s, crash: [node-2, node-3] }}
  - {{ set: {{ a: 1 }}, background: true }}
  - {{ at: 4s, move: {moved} }}
limits: {{ must-recover: nodes }}
check: [raft-leader-exists, membership-agrees]
""")

    def test_a_join_does_not_wait_at_each_silent_address(self):
        for away in "move: [node-1, node-2]", "isolate: [node-1, node-2]":
            report = self.passing(f"""
cluster: {{ nodes: 6, initial-members: 5, partitions: 1 }}
timeline: [{{ at: 1s, {away} }}, {{ at: 5s, join: node-6 }}, {{ label: in, when: {{ joined: node-6 }} }}]
check: [no-duplicate-nodes]
""")
            self.assertLess(next(each["at_ns"] for each in report["transitions"] if each["label"] == "in"), 9e9)

    def test_followers_notice_a_downgrade(self):
        self.passing(f"""{SMALL}
trials: 6
replicate: {{ primary: {{ acks: primary, resume: true }} }}
timeline:
  - {{ at: 2s, upgrade: {{ version: 2, every: 2s }} }}
  - {{ at: 12s, upgrade: {{ target: primary(a), version: 1 }} }}
  - {{ at: 15s, write: a }}
check: [replicas-converge]
""")

    def test_a_leader_that_leaves_hands_over_without_an_election_timeout(self):
        report = self.passing("""
cluster: { nodes: 4, partitions: 2 }
raft: { heartbeat: 1s, election: 10s..20s }
timeline: [{ at: 30s, leave: leader }, { label: next, at: 34s, set: { a: 1 } }, { label: done, wait: true }]
check: [raft-leader-exists]
""")
        self.assertLess(report["transitions"][-1]["at_ns"], 38e9)


class Zones(Case):
    def test_a_bounded_nemesis_may_take_a_zone_if_the_placement_allows_it(self):
        for fault in "site-down: {}", "isolate: { target: zone(a) }":
            text = f"{ZONES}nemesis: {{ faults: {{ {fault} }} }}\n"
            with tempfile.TemporaryDirectory() as folder:
                self.assertRegex(rejoin("fuzz", self.file(text), "--runs", 6, "--save-dir", folder).stdout, "^PASS")
            self.rejected("majority", text, "cluster.placement=ring")
        self.rejected("majority", text, "raft.voters-max=3")


unittest.main()
