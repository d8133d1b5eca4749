"""An operator's steps and second clusters, in whole runs."""

import json
import unittest

from support import Case, rejoin

BASE = """
cluster: { nodes: 4, clients: 2, partitions: 8 }
membership: { remove-after: never, join-timeout: 1s }
versions: timestamp
client: { write: quorum, read: quorum }
check: [acknowledged-writes-survive, membership-agrees, no-false-eviction, no-under-replicated-partitions, raft-leader-exists]
timeline:
  - { label: load, at: 1s, write: { keys: key-1..key-40, clients: 2 } }
"""
COPIES = "sync=rejoin-sync"
SLOW = "network.latency-by-purpose={repair: 200ms}"


def scenario(*steps):
    return BASE + "".join(f"  - {{ {step} }}\n" for step in steps)


def states(report):
    return {name: node["state"] for name, node in report["transitions"][-1]["nodes"].items()}


END = "label: end, at: 40s"


class Leave(Case):
    def test_the_only_replica_is_copied_before_the_node_exits(self):
        steps = scenario("at: 5s, leave: node-3", END)
        for rebalance in ("immediate", "staged"):
            report = self.passing(steps, COPIES, SLOW, "cluster.replication=1", f"cluster.rebalance={rebalance}")
            self.assertEqual(states(report)["node-3"], "offline")
        removed = scenario("at: 5s, remove: node-3", END)
        self.assertIn("acknowledged-writes-survive", self.broken(removed, COPIES, SLOW, "cluster.replication=1"))

    def test_no_operation_fails_while_the_leader_leaves(self):
        work = "at: 4s, workload: { keys: key-1..key-40, for: 6s, clients: 2, mix: { read: 50%, write: 50% }, think: 20ms }"
        report = self.passing(scenario(work, "at: 5s, leave: leader", END), "cluster.rebalance=staged", "check=[no-stale-read]")
        self.assertEqual(report["metrics"]["failed_operations"], 0)
        self.assertEqual(sorted(states(report).values()), ["alive"] * 3 + ["offline"])

    def test_replicas_with_a_leader_move_too(self):
        for strategy in ("primary", "raft"):
            for step in ("leave: leader", "leave: primary(key-1)", "remove: primary(key-1)"):
                steps = scenario(f"at: 5s, {step}", "at: 30s, read: key-1..key-40, expect: value", END)
                report = self.passing(steps, f"replicate={strategy}")
                self.assertEqual(sorted(states(report).values()), ["alive"] * 3 + ["offline"])

    def test_it_survives_crashes_of_the_leader_and_of_the_node(self):
        for victim in ("leader", "node-3"):
            for delay in ("1ms", "20ms", "400ms"):
                for rebalance in ("immediate", "staged"):
                    steps = scenario("at: 5s, leave: node-3", f"after: {delay}, crash: {victim}, for: 3s", END)
                    report = self.passing(steps, COPIES, SLOW, f"cluster.rebalance={rebalance}")
                    self.assertEqual(states(report)["node-3"], "offline")

    def test_the_recovery_phase_does_not_restart_it(self):
        report = self.passing(scenario("at: 5s, leave: node-3"), COPIES, "limits.core=nodes")
        self.assertEqual(report["transitions"][-1]["what"], "all faults end")
        self.assertEqual(states(report)["node-3"], "offline")

    def test_the_last_majority_of_replicas_may_not_leave(self):
        self.rejected("at least 2 members must stay", scenario("leave: [node-1, node-2, node-3]"))
        report = self.report(scenario("at: 5s, leave: node-1", "at: 5s, leave: node-2", "at: 5s, leave: node-3", END), COPIES)
        self.assertEqual(report["verdict"], "vacuous")
        self.assertIn("only 1 of a partition's 3 replicas would be left", " ".join(report["warnings"]))
        self.assertEqual(list(states(report).values()).count("alive"), 2)

    def test_a_node_joins_after_every_founder_has_left(self):
        steps = scenario("at: 2s, join: node-2", "at: 5s, leave: node-1", "at: 15s, join: node-3", END)
        report = self.passing(steps, "cluster={initial-members: 1, replication: 1, rebalance: staged}")
        self.assertEqual([states(report)[f"node-{n}"] for n in (1, 2, 3)], ["offline", "alive", "alive"])

    def test_a_dead_node_cannot_leave(self):
        self.assertEqual(self.report(scenario("at: 5s, crash: node-3", "leave: node-3"), COPIES)["verdict"], "vacuous")

    def test_a_leave_that_nothing_copies_gets_a_warning(self):
        self.assertIn("nothing copies", " ".join(self.report(scenario("leave: node-3"))["warnings"]))


class Remove(Case):
    def test_the_old_disk_stays_out_and_an_empty_one_joins(self):
        for first in ("at: 4s", "at: 4s, crash: node-3"):
            steps = (first, "at: 5s, remove: node-3", "at: 10s, restart: node-3")
            self.assertEqual(states(self.passing(scenario(*steps, END), COPIES))["node-3"], "offline")
            again = scenario(*steps, "at: 20s, join: node-3", END)
            self.assertEqual(states(self.passing(again, COPIES))["node-3"], "alive")

    def test_a_node_that_the_detector_has_evicted_stays_out_too(self):
        steps = scenario("at: 5s, crash: node-3", "when: { removed: node-3 }, remove: node-3", "at: 35s, restart: node-3", END)
        self.assertEqual(states(self.passing(steps, COPIES, "membership.remove-after=0s"))["node-3"], "offline")

    def test_without_a_majority_it_cannot_finish(self):
        steps = scenario("at: 5s, crash: [node-2, node-3]", "after: 2s, remove: { target: node-3, timeout: 5s }")
        self.assertEqual(self.report(steps, "check=[raft-election-safety]")["verdict"], "unknown")

    def test_remove_true_still_drops_an_inherited_step(self):
        base = self.file(scenario("label: out, at: 5s, remove: node-3", "label: also, at: 6s, remove: node-2", END))
        steps = f"extends: {base}\ntimeline:\n  - {{ label: also, remove: true }}\n  - {{ label: out, remove: node-4 }}\n"
        self.assertEqual(states(self.passing(steps, COPIES)), {"node-1": "alive", "node-2": "alive", "node-3": "alive", "node-4": "offline"})


class Restore(Case):
    def test_it_needs_an_earlier_backup_of_that_node(self):
        self.rejected("no earlier step makes a backup of node-3", scenario("backup: node-2", "restore: node-3"))
        self.rejected("no earlier step makes a backup of node-3", scenario("restore: node-3", "backup: node-3"))
        self.rejected("labelled other", scenario("backup: node-3", "restore: { target: node-3, backup: other }"))

    def test_the_checkers_see_what_the_restored_node_serves(self):
        report = self.report("cases/restored-from-backup", "sync=none", "timeline.ask.read={keys: key-1..key-40, via: node-3, direct: true}")
        self.assertEqual(report["metrics"]["stale_reads"], 20)
        self.assertEqual(report["transitions"][-1]["nodes"]["node-3"]["stale_keys"], 20)

    def test_another_system_loses_what_it_stored_since(self):
        steps = """
cluster: { nodes: 3, system: primary-backup }
timeline:
  - { at: 1s, write: key-1 }
  - { at: 3s, backup: nodes }
  - { write: key-2 }
  - { at: 5s, restore: nodes }
  - { at: 15s, read: key-1, expect: value }
  - { read: key-2, expect: not-found }
check: [linearizable]
expect: { violates: [linearizable] }
"""
        self.passing(steps)
        self.rejected("is for the built-in node", steps + "nemesis: { faults: { remove: true } }\n", "cluster.nodes=5")


class SecondCluster(Case):
    def codes(self, *words):
        return {each["code"] for each in self.report(*words)["violations"] if each["invariant"] == "one-cluster"}

    def test_a_first_seed_that_reaches_the_cluster_joins_it(self):
        report = self.report("cases/second-cluster-founded", "timeline.cut.for=3s")
        self.assertEqual(report["violations"], [])
        self.assertEqual(set(states(report).values()), {"alive"})

    def test_it_is_detected_without_being_asked_for(self):
        founded = "cases/second-cluster-founded"
        self.assertEqual(self.codes(founded, "check=[membership-agrees]"), {"both-served"})
        self.assertEqual(self.codes(founded, "timeline.ask.read.via=node-3"), {"both-running"})

    def test_old_members_exit_and_join_with_empty_disks(self):
        lost = ("at: 5s, crash: [node-2, node-3, node-4]", "at: 8s, force-new-cluster: node-1", "at: 12s, restart: [node-2, node-3, node-4]")
        for rebalance in ("immediate", "staged"):
            steps = scenario(*lost, "at: 20s, join: nodes", "at: 35s, write: key-1..key-40, expect: ok", END)
            # The survivor had only three quarters of the keys.
            lossy = "expect.violates=[acknowledged-writes-survive]"
            report = self.passing(steps, COPIES, f"cluster.rebalance={rebalance}", lossy)
            self.assertEqual(set(states(report).values()), {"alive"})

    def test_a_survivor_serves_what_it_holds_with_a_leader_too(self):
        lost = ("at: 5s, crash: [node-2, node-3]", "at: 8s, force-new-cluster: node-1", "at: 15s, read: key-1..key-40, expect: value",
                "write: key-30..key-60, expect: ok", "at: 20s, restart: { target: [node-2, node-3], wipe: true }",
                "at: 35s, crash: node-1", "at: 70s, read: key-1..key-60, expect: value")
        for strategy in ("raft", "primary", "{primary: {acks: majority}}", "{primary: {acks: primary}}"):
            self.passing(scenario(*lost), f"replicate={strategy}", "cluster.nodes=3", "check=[no-stale-read]", "membership.remove-after=0s")

    def test_the_partitions_that_it_lacks_begin_empty(self):
        lost = ("at: 5s, crash: [node-2, node-3, node-4]", "at: 8s, force-new-cluster: node-1", "at: 15s, write: key-41..key-80, expect: ok",
                "at: 20s, restart: { target: [node-2, node-3, node-4], wipe: true }", "at: 35s, read: key-41..key-80, expect: value")
        for strategy in ("raft", "primary"):
            report = self.report(scenario(*lost, END), f"replicate={strategy}")
            self.assertEqual({each["invariant"] for each in report["violations"]}, {"acknowledged-writes-survive"})
            self.assertEqual(report["unmet"], [])

    def test_writes_of_the_old_cluster_do_not_reach_the_new_one(self):
        steps = scenario("at: 5s, force-new-cluster: node-1", "at: 5s, cut: { from: node-1, to: [node-2, node-3, node-4] }",
                         "at: 7s, write: { keys: key-41..key-60, via: node-2 }", "read: { keys: key-41..key-60, via: node-1, direct: true }, expect: not-found")
        self.assertEqual(self.report(steps, "sync=hinted-handoff")["unmet"], [])

    def test_an_empty_disk_cannot_be_forced(self):
        steps = scenario("at: 5s, force-new-cluster: node-4")
        self.assertEqual(self.report(steps, "cluster.initial-members=3")["verdict"], "vacuous")


class Nemesis(Case):
    def test_members_come_and_go_without_a_violation(self):
        injected = self.passing("nemesis/members", "trials=12")["injected"]
        self.assertLessEqual({"join", "leave", "remove"}, set(injected))

    def test_they_do_so_with_a_leader_too(self):
        for strategy in ("primary", "raft"):
            self.passing("nemesis/members", f"replicate={strategy}", "sync=none", "trials=7")

    def test_a_written_schedule_is_the_same_run(self):
        for name in ("nemesis/members", "cases/forced-cluster-split", "cases/removed-node-returns", "faults/restore"):
            written = rejoin(*self.run_words(name, []), "--out", "schedule=-").stdout
            path = self.file("")
            path.write_text(written)
            again = json.loads(rejoin("run", path, "--format", "json").stdout)
            self.assertEqual(again["digest"], self.report(name)["digest"])


if __name__ == "__main__":
    unittest.main()
