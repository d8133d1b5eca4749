"""The excuses that depend on guarantees or on the end of a run: each for a correct run, and beside a planted bug.

The program is rejoin-hunt. The excuses that checkers give are in tests/sim/invariants/excuses_test.cpp.
"""

import json
import unittest

from support import Case, rejoin

SURVIVE = "acknowledged-writes-survive"
DROPS = "store-drops-write"  # of key-5
RAFT = "cluster: { nodes: 3, partitions: 1 }\nmembership: { remove-after: never }\nreplicate: raft\n"
QUORUM = """
cluster: { nodes: 3, partitions: 1, clients: 2 }
membership: { remove-after: never }
versions: timestamp
sync: { merkle: { period: 500ms } }
client: { write: quorum, read: quorum }
"""
POWER_LOSS = f"""{QUORUM}
store: {{ fsync: 10s }}
timeline:
  - {{ label: before, at: 11s, write: a }}
  - {{ at: 12s, crash: nodes, for: 1s }}
  - {{ label: after, at: 30s, write: b }}
  - {{ at: 45s, read: {{ key: a, via: node-1, direct: true }} }}
"""
SKEW = f"""{QUORUM}
timeline:
  - {{ at: 5s, clock-offset: {{ target: [node-1, client-1], by: +1s }}, for: 20s }}
  - {{ at: 5s, clock-offset: {{ target: [node-2, client-2], by: -1s }}, for: 20s }}
  - {{ at: 6s, write: {{ key: a, via: node-1 }}, client: client-1 }}
  - {{ at: 7800ms, write: {{ key: a, via: node-2 }}, client: client-2 }}
  - {{ at: 8s, write: key-5 }}
"""


def wipe(time, nodes, part="true"):
    return f"{{ at: {time}, restart: {{ target: {nodes}, wipe: {part} }} }}"


class Planted(Case):
    def run_with(self, bug, scenario, *settings):
        done = rejoin(*(["--bug", bug] if bug else []), *self.run_words(scenario, settings), "--format", "json")
        self.assertIn(done.returncode, (0, 1), done.stderr)
        return json.loads(done.stdout)

    def assert_excused(self, code, report, verdict="pass"):
        self.assertEqual(report["verdict"], verdict, report["runs"])
        self.assertIn(code, [each["excuse"] for each in report["excused"]])
        self.assertGreater(report["scope"]["excused"][code]["count"], 0)

    def assert_found(self, invariant, key, report):
        self.assertEqual(report["verdict"], "fail")
        self.assertIn((invariant, key), [(each["invariant"], each["key"]) for each in report["violations"] if not each["expected"]])


class Conditions(Planted):
    def test_a_later_wipe_excuses_no_earlier_loss(self):
        for system in RAFT, QUORUM:
            for nodes in "node-3", "nodes":
                scenario = f"{system}timeline: [{{ at: 1s, write: [a, key-5] }}, {wipe('60s', nodes)}]"
                self.assert_found(SURVIVE, "key-5", self.run_with(DROPS, scenario))
                self.passing(scenario)
            self.assert_excused("condition-unmet", self.report(scenario))

    def test_disks_that_are_wiped_in_turn_withdraw_nothing(self):
        for system in RAFT, QUORUM:
            steps = ", ".join(wipe(f"{20 * n}s", f"node-{n}") for n in (1, 2, 3))
            scenario = f"{system}timeline: [{{ at: 1s, write: a }}, {steps}, {{ at: 80s, write: key-5 }}]"
            self.assertEqual(self.passing(scenario)["scope"]["withdrawn"], {})
            self.assert_found(SURVIVE, "key-5", self.run_with(DROPS, scenario))

    def test_a_guarantee_applies_again_after_a_repair(self):
        report = self.report(POWER_LOSS)
        self.assert_excused("condition-unmet", report)
        self.assertEqual({each["invariant"] for each in report["excused"]}, {SURVIVE, "no-stale-read-after-repair", "replicas-converge"})
        self.assert_found(SURVIVE, "key-5", self.run_with(DROPS, POWER_LOSS, "timeline.after.write=key-5"))

    def test_replicas_that_agree_are_repaired_without_saying_so(self):
        twin = "{ at: 2s, twin: { target: node-3, disk: copy }, for: 3s }, { at: 3s, write: b1..b20 }"
        for faults in wipe("5s", "[node-1, node-2]", "data"), wipe("5s", "nodes", "data"), f"{twin}, {wipe('30s', 'node-1')}":
            scenario = f"{QUORUM}timeline: [{{ at: 1s, write: a }}, {faults}, {{ at: 60s, write: key-5 }}]"
            self.passing(scenario)
            self.assert_found(SURVIVE, "key-5", self.run_with(DROPS, scenario))

    def test_an_excused_loss_hides_no_later_loss_of_its_key(self):
        scenario = POWER_LOSS.replace("write: b", "write: key-5")
        scenario = scenario.replace("{ label: after", "{ at: 12500ms, write: key-5 }\n  - { label: after")
        self.assert_excused("condition-unmet", self.report(scenario))
        report = self.run_with(DROPS, scenario)
        self.assertIn((SURVIVE, "key-5"), [(each["invariant"], each["key"]) for each in report["excused"]])
        violations = report["violations"]
        self.assertTrue(any(each["invariant"] == SURVIVE and "at 30.0" in each["says"] for each in violations), violations)

    def test_damage_that_misleads_nobody_withdraws_nothing(self):
        rot = "{ at: 1s, write: a1..a20 }, { at: 2s, bit-rot: { target: node-2, bits: 1, file: store.log } }"
        for faults in rot, f"{rot}, {{ at: 5s, crash: node-2, for: 1s }}":
            scenario = f"{RAFT}timeline: [{faults}, {{ at: 60s, write: key-5 }}]"
            self.assertNotIn(SURVIVE, self.passing(scenario)["scope"]["withdrawn"])
            self.assert_found(SURVIVE, "key-5", self.run_with(DROPS, scenario))

    def test_a_replica_that_overlooks_a_lost_sync_stays_in_sync(self):
        scenario = """
cluster: { nodes: 3, partitions: 1, prefer-primary: node-1 }
membership: { remove-after: never }
replicate: { primary: { acks: in-sync, min-in-sync: 2 } }
limits: { audit: true }
timeline:
  - { at: 5s, lost-sync: node-3, for: 2s }
  - { at: 5500ms, write: a1..a20 }
  - { at: 6s, crash: node-3, for: 1s }
  - { at: 30s, write: key-5 }
"""
        self.assertIn("in-sync-replicas-complete", self.passing(scenario)["scope"]["withdrawn"])
        self.assert_found(SURVIVE, "key-5", self.run_with(DROPS, scenario))

    def test_a_promotion_excuses_no_much_later_loss(self):
        scenario = """
cluster: { partitions: 1 }
replicate: { primary: { min-in-sync: 2 } }
timeline: [write: a, { at: 5s, promote: node-2 }, { at: 60s, write: key-5 }]
"""
        self.passing(scenario)
        self.assert_found(SURVIVE, "key-5", self.run_with(DROPS, scenario))

    def test_a_clock_that_was_wrong_before_the_first_write_of_a_key_excuses_nothing(self):
        for hosts, error in ("client-2", "+1h }, for: 1s"), ("[nodes, clients]", "-1h }, for: 70s"):
            steps = f"{{ at: 1s, clock-offset: {{ target: {hosts}, by: {error} }}, {{ at: 1500ms, write: b, client: client-2 }}"
            steps += ", { at: 10s, write: a }, { at: 60s, write: a }"
            self.assertNotIn(SURVIVE, self.passing(f"{QUORUM}timeline: [{steps}]")["scope"]["withdrawn"])

    def test_a_power_loss_that_drops_nothing_withdraws_nothing(self):
        self.assertEqual(self.passing(POWER_LOSS.replace("at: 11s", "at: 5s"))["scope"]["withdrawn"], {})

    def test_only_the_partitions_of_the_wiped_nodes_are_withdrawn(self):
        scenario = f"{QUORUM}timeline: [{{ at: 1s, write: key-1..key-4 }}, {wipe('5s', 'NODES')}, {{ write: key-5 }}]"
        sizes = ("cluster.nodes=7", "cluster.partitions=16")
        found = 0
        for first in range(1, 7):
            report = self.run_with(DROPS, scenario.replace("NODES", f"[node-{first}, node-{first + 1}]"), *sizes)
            self.assertNotIn("16 partitions", report["scope"]["withdrawn"].get(SURVIVE, {}).get("why", ""))
            found += report["verdict"] == "fail"
        self.assertGreaterEqual(found, 4)  # At most two pairs of neighbours are among three owners.

    def test_clocks_excuse_only_writes_that_are_closer_than_their_difference(self):
        self.assert_excused("condition-unmet", self.report(SKEW))
        self.assert_found(SURVIVE, "key-5", self.run_with(DROPS, SKEW))
        self.assertEqual(self.passing(SKEW.replace("7800ms", "8100ms").replace("at: 8s", "at: 9s"))["scope"]["withdrawn"], {})

    def test_replicas_may_agree_on_a_loss_only_if_that_is_excused(self):
        self.assert_excused("premise-withdrawn", self.report(SKEW))
        self.assert_found("replicas-converge", "key-5", self.run_with(DROPS, SKEW))

    def test_a_partition_without_a_primary_need_not_converge(self):
        report = self.report("""
cluster: { nodes: 3, partitions: 1, prefer-primary: node-1 }
replicate: { primary: { acks: primary, failover: none } }
timeline: [{ at: 1s, isolate: node-3, for: 3s }, { write: { keys: key-1, via: node-1 } }, { crash: node-1 }, { after: 1m }]
""")
        self.assert_excused("condition-unmet", report)
        self.assertEqual(report["scope"]["withdrawn"]["replicas-converge"]["code"], "primary-available")


class Others(Planted):
    def test_a_false_report_of_corruption_excuses_nothing(self):
        verdicts = [self.run_with("raft-torn-tail-corrupt", "nemesis/raft-power", f"seed={seed}") for seed in range(1, 5)]
        failed = [each for each in verdicts if each["verdict"] == "fail"]
        self.assertTrue(failed)
        for report in failed:
            self.assertEqual(report["violations"][0]["code"], "false-corruption")
            self.assertNotIn("majority-lost", report["scope"]["excused"])

    def test_an_earlier_quorum_does_not_confirm_a_later_read(self):
        scenario = """
cluster: { partitions: 1, prefer-primary: node-1 }
replicate: { raft: { follower-reads: true } }
timeline: [{ at: 5s, write: a }, { after: 1s, read: { key: a, via: node-2 } }]
limits: { audit: true }
"""
        self.passing(scenario)
        self.assertIn("confirmed after the request", str(self.run_with("raft-read-unconfirmed", scenario)["violations"]))

    def test_a_value_is_excused_only_if_the_deleter_had_not_read_it(self):
        scenario = f"""{QUORUM}
timeline:
  - {{ at: 1s, write: [a, b] }}
  - {{ label: look, after: 1s, read: b, client: client-2 }}
  - {{ after: 1s, delete: a, client: client-2 }}
  - {{ after: 1s, crash: node-3, for: 1s }}
  - {{ after: 5s, read: {{ key: a, via: node-3, direct: true }} }}
limits: {{ audit: true }}
"""
        self.assert_excused("unread-value", self.report(scenario, "versions=dvv"))
        has_read = ("versions=dvv", "timeline.look.read=a")
        self.assertEqual(self.passing(scenario, *has_read)["excused"], [])
        self.assert_found("no-stale-read-after-repair", "a", self.run_with("versions-sibling-explosion", scenario, *has_read))

    def test_an_expectation_covers_only_the_same_stale_read(self):
        scenario = """
cluster: { nodes: 3, partitions: 1, prefer-primary: node-1 }
replicate: { primary: { acks: primary } }
membership: { remove-after: never }
timeline:
  - { at: 1s, crash: node-3, for: 1s }
  - { at: 3s, write: key-5 }
  - { read: key-5 }
"""
        expects = ("check=[linearizable]", "expect.violates=[linearizable]")
        self.assert_excused("expected-elsewhere", self.run_with(DROPS, scenario, *expects))
        other = ("check=[replicas-converge]", "expect.violates=[replicas-converge]")
        self.assert_found("primary-reads-fresh", "key-5", self.run_with(DROPS, scenario, *other))

    def test_an_early_end_excuses_only_the_final_state(self):
        scenario = f"""{QUORUM}
network: {{ link-bandwidth: 64KiB }}
preload: {{ keys: item-1..item-500, value-size: 4KiB }}
timeline: [{{ at: 1s, write: key-5 }}, {{ at: 2s, restart: {{ target: node-3, wipe: data }} }}]
"""
        for code, verdict, limit in ("still-recovering", "unknown", "settle=4s"), ("run-cut-short", "unbounded", "virtual-time=5s"):
            self.assert_excused(code, self.report(scenario, f"limits.{limit}"), verdict)
            self.assert_found(SURVIVE, "key-5", self.run_with(DROPS, scenario, f"limits.{limit}"))


if __name__ == "__main__":
    unittest.main()
