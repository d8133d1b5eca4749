"""Operators' procedures that once failed, stayed stuck, or were misreported."""

import unittest

from support import Case, rejoin

NEVER = "membership: { remove-after: never }\n"


def last_states(report):
    return {name: node["state"] for name, node in report["transitions"][-1]["nodes"].items()}


class Sequences(Case):
    MANUAL = NEVER + "versions: timestamp\nsync: { merkle: { period: 7d, on-return: false } }\ncheck: [replicas-converge]\n"

    def test_a_repair_finds_the_node_that_was_just_started(self):
        for outage, back, trigger in (
            ("", "{ at: 15s, restart: node-3 }", ""),
            ("", "{ at: 15s, restart: node-3 }", "at: 15s, "),
            ("", "{ at: 15s, end: outage }", ""),
            (", for: 10s", "{ wait: true }", "when: { ended: outage }, "),
            (", for: 10s", "{ wait: true }", "at: 15s, "),
        ):
            steps = (f"{{ label: outage, at: 5s, crash: node-3{outage} }}", "{ write: key-1..key-3 }", back,
                     f"{{ {trigger}repair: node-3 }}", "{ after: 20s }")
            self.passing(f"{self.MANUAL}timeline: [{', '.join(steps)}]\n", "trials=12")

    def test_a_repair_waits_for_the_map_that_follows_a_readmission(self):
        steps = """timeline: [{ at: 2s, crash: node-3 }, { when: { removed: node-3 }, write: key-1..key-3 },
  { after: 5s, restart: node-3 }, { repair: node-3 }, { after: 60s }]
"""
        for latency in range(2, 40, 3):
            self.passing(self.MANUAL + steps, "membership.remove-after=0s", "cluster.partitions=2", f"network.latency={latency}ms")

    def test_steps_of_one_instant_fire_in_their_order(self):
        steps = "timeline: [{ at: 1s, crash: node-3 }, { at: 1s, restart: node-3 }, { at: 1s, pause: node-3, for: 1s }]\n"
        self.passing(steps + "check: [raft-election-safety]\n", "trials=12")

    def test_a_first_step_finds_the_cluster_running(self):
        self.passing("timeline: [{ pause: node-3, for: 1s }]\ncheck: [raft-election-safety]\n", "trials=12")

    def test_a_second_restart_does_not_cancel_a_wipe(self):
        steps = """timeline: [{ at: 1s, write: { keys: key-1, level: all } }, { after: 1s, restart: { target: node-3, wipe: true } },
  { restart: node-3 }, { after: 20s }]
check: [acknowledged-writes-survive]
"""
        for seed in range(1, 7):
            self.assertEqual(self.passing(NEVER + steps, f"seed={seed}")["transitions"][-1]["nodes"]["node-3"]["keys"], 0)

    def test_a_restart_does_not_undo_a_forced_cluster(self):
        steps = "timeline: [{ at: 1s, crash: [node-2, node-3] }, { force-new-cluster: node-1 }, { restart: node-1 }, { after: 5s, set: { a: 1 }, expect: ok }]\n"
        self.passing(steps + "check: [raft-election-safety]\n")

    def test_a_node_can_leave_as_soon_as_it_has_been_started(self):
        steps = "timeline: [{ at: 1s, join: node-4 }, { leave: node-4 }, { when: { halted: node-4 } }]\n"
        self.passing("cluster: { nodes: 4, initial-members: 3, rebalance: staged }\ncheck: [one-map-an-epoch]\n" + steps)

    def test_set_appends_a_whole_step_but_not_a_misspelled_one(self):
        report = self.report("seed/t0-t5", "timeline.new={ at: 1s, write: a }")
        self.assertIn("new", [row["label"] for row in report["transitions"]])
        self.rejected("no step has the label `T9`", "seed/t0-t5", "timeline.T9.after=1s")
        self.rejected("no step has the label `T9`", "seed/t0-t5", "timeline.T9={ after: 1s }")


class Unfinished(Case):
    DRAIN = NEVER + """cluster: { nodes: 5, replication: 3, partitions: 8, rebalance: staged }
replicate: raft
timeline:
  - { label: load, at: 2s, write: key-1..key-40 }
  - { label: dead, at: 10s, crash: node-5 }
  - { label: drain, at: 30s, leave: { target: node-2, timeout: 20s } }
"""

    def text(self, *words):
        return " ".join(rejoin(*self.run_words(words[0], words[1:])).stdout.split())

    def test_a_drain_names_the_node_that_it_waits_for(self):
        for replicate in ("raft", "primary", "quorum"):
            text = self.text(self.DRAIN, f"replicate={replicate}")
            self.assertRegex(text, "^UNKNOWN .* the drain of node-2 has begun but not finished: a move waits for node-5, which is down")
            self.assertNotIn("no effect", text)

    def test_it_finishes_when_that_node_is_back(self):
        self.passing(self.DRAIN, "timeline.dead.for=30s")

    def test_a_file_can_accept_it(self):
        report = self.passing(self.DRAIN, "expect.vacuous=[leave]")
        self.assertIn("a move waits for node-5", " ".join(report["warnings"]))
        text = self.text(self.DRAIN, "timeline.drain.may-miss=true")
        self.assertRegex(text, "^PASS .* a move waits for node-5")
        self.assertNotIn("no effect", text)

    def test_the_recovery_phase_waits_for_a_drain_that_it_has_unblocked(self):
        self.passing(self.DRAIN.replace("crash: node-5", "pause: node-5"))

    def test_an_order_that_was_lost_says_how(self):
        steps = "timeline: [{ at: 1s, write: a }, { isolate: node-1, for: 1s }, { promote: node-1 }, { after: 1ms, restart: node-1 }, { after: 9s }]\n"
        self.assertIn("node-1 has restarted and forgotten it", self.text("cluster: { partitions: 1 }\nreplicate: primary\n" + steps))

    def test_a_repair_names_the_replicas_that_it_cannot_reach(self):
        steps = "timeline: [{ at: 1s, crash: node-3 }, { repair: node-1 }]\n"
        self.assertIn("cannot compare with node-3", self.text(Sequences.MANUAL + steps))

    def test_a_step_that_waits_for_it_in_vain_says_why(self):
        text = self.text(self.DRAIN, "timeline.gone={ when: { halted: node-2 }, wait: true }", "limits.step-timeout=30s")
        self.assertRegex(text, "^FAIL .* step gone never fired.* a move waits for node-5")

    def test_one_departure_does_not_stand_for_two(self):
        steps = "timeline: [{ at: 1s, leave: { target: [node-4, node-5], timeout: 5s } }, { crash: node-5 }]\n"
        text = self.text(NEVER + "cluster: { nodes: 5, partitions: 4 }\nversions: hlc\nsync: merkle\n" + steps)
        self.assertRegex(text, "^UNKNOWN .* the drain of node-5 has begun but not finished: node-5 is down")

    def test_orders_wait_for_a_majority(self):
        for order, name in (("remove: { target: node-3, timeout: 5s }", "removal of node-3"), ("promote: node-1", "promotion of node-1")):
            steps = f"timeline: [{{ at: 1s, write: a }}, {{ crash: [node-2, node-3] }}, {{ {order} }}]\n"
            text = self.text("cluster: { partitions: 1 }\nreplicate: primary\n" + steps)
            self.assertIn(f"the {name} has begun but not finished: the cluster has no majority while node-2 and node-3 are down", text)


class Departures(Case):
    def test_a_node_that_nobody_replaces_stays_out(self):
        steps = """timeline:
  - { at: 1s, write: key-1..key-4 }
  - { at: 5s, leave: node-3 }
  - { when: { halted: node-3 }, restart: node-3 }
  - { after: 20s }
check: [departures-are-final]
"""
        for settings in (["sync=kafka"], ["replicate=raft"], ["cluster.rebalance=staged"]):
            self.assertEqual(last_states(self.passing(steps, *settings))["node-3"], "offline")

    def test_a_voter_that_nobody_replaces_no_longer_counts(self):
        for departure in ("{ crash: node-3 }, { remove: node-3 }", "{ leave: node-3 }"):
            for setting in ("replicate=raft", "sync=mongodb"):
                self.passing(NEVER + f"""cluster: {{ nodes: 4, replication: 4, partitions: 2 }}
check: [acknowledged-writes-survive]
timeline: [{{ at: 3s, write: key-1..key-4 }}, {departure}, {{ after: 20s, crash: node-2 }},
  {{ after: 20s, write: key-1..key-4, expect: ok }}]
""", setting, "trials=4")

    def test_a_repair_does_not_keep_asking_removed_nodes(self):
        report = self.passing(NEVER + """cluster: { nodes: 7, partitions: 8 }
sync: cassandra
check: [one-map-an-epoch]
timeline: [{ at: 3s, write: key-1..key-20 }, { after: 1s, crash: [node-3, node-4] }, { remove: [node-3, node-4] },
  { label: later, after: 20s }]
""")
        later = next(row for row in report["transitions"] if row["label"] == "later")
        self.assertNotIn("syncing", [node["state"] for node in later["nodes"].values()])

    def test_a_primary_hands_over_before_it_leaves(self):
        steps = """timeline:
  - { at: 1s, background: true, workload: { keys: key-1..key-500, for: 6s, mix: { write: 100% }, think: 1ms } }
  - { at: 3s, leave: primary(key-1) }
  - { after: 30s, write: key-1, expect: ok }
check: [acknowledged-writes-survive]
"""
        for options in ("acks: primary", "failover: none", "acks: majority"):
            self.passing(f"cluster: {{ partitions: 1 }}\nreplicate: {{ primary: {{ {options} }} }}\n{steps}", "trials=4")
        self.passing("cluster: { nodes: 2, partitions: 1, replication: 1 }\nsync: mongodb\n" + steps, "trials=4")

    def test_a_drain_goes_on_after_an_eviction(self):
        scenario = """
cluster: { nodes: 3, replication: 1, partitions: 8, rebalance: staged }
membership: { interval: 1s, timeout: 500ms }
network: { latency-by-purpose: { repair: 200ms } }
versions: hlc
timeline:
  - { at: 1s, write: key-1..key-20 }
  - { at: 5s, leave: { target: node-3, timeout: TIMEOUT }, may-miss: true }
  - { after: 50ms, crash: node-3, for: 20s }
  - { at: 60s, read: key-1..key-20, expect: value }
check: [acknowledged-writes-survive, departures-are-final]
"""
        for timeout in ("1s", "5m"):
            self.assertEqual(last_states(self.passing(scenario.replace("TIMEOUT", timeout)))["node-3"], "offline")

    def test_a_disk_does_not_escape_its_removal_by_rejoining_at_that_moment(self):
        scenario = """
membership: { interval: 1s, timeout: 500ms }
timeline:
  - { at: 1s, crash: node-3 }
  - { at: 10s, restart: node-3 }
  - { after: { pick: 0ms..12ms }, remove: node-3 }
  - { after: 20s }
check: [departures-are-final]
"""
        for seed in range(1, 41):
            report = self.report(scenario, f"seed={seed}")
            self.assertEqual((report["violations"], last_states(report)["node-3"]), ([], "offline"), seed)

    def test_a_leader_that_has_appended_its_own_removal_still_campaigns(self):
        self.passing(NEVER + """cluster: { nodes: 2, replication: 2, partitions: 1 }
network: { latency: 1ms }
raft: { check-quorum: false }
timeline:
  - { at: 2s, remove: node-1, may-miss: true }
  - { after: 5ms, partition: [[node-1], [node-2]], for: 4s }
  - { after: 3s, restart: node-1 }
  - { after: 60s }
check: [raft-leader-exists]
""")

    def test_a_leader_without_check_quorum_does_not_evict_its_way_out_of_a_majority(self):
        self.passing("""cluster: { partitions: 1 }
raft: { check-quorum: false }
membership: { interval: 1s, timeout: 500ms }
timeline: [{ label: two, at: 1s, crash: followers }, { after: 20s, restart: { target: [node-1, node-2], if-down: true } }, { after: 20s }]
check: [raft-leader-exists, raft-followers-catch-up]
""", "trials=6")

    def test_a_partition_goes_on_after_a_majority_of_its_owners_is_removed(self):
        scenario = NEVER + """cluster: { nodes: 6, partitions: 8, rebalance: staged }
versions: timestamp
timeline:
  - { at: 1s, write: { keys: key-1..key-20, level: all } }
  - { after: 1s, crash: [node-3, node-6] }
  - { after: 1s, remove: [node-3, node-6] }
  - { after: 1m, read: { keys: key-1..key-20, level: all }, expect: value }
check: [no-under-replicated-partitions]
"""
        self.passing(scenario)
        alone = self.report(scenario, "cluster.replication=1", "timeline.again={ write: key-1..key-20, expect: ok }")
        self.assertEqual(alone["violations"], [])
        self.assertNotIn("again", " ".join(alone["unmet"]))

    def test_partitions_without_a_primary_do_not_hold_back_the_others(self):
        self.passing("""cluster: { nodes: 4, partitions: 32 }
replicate: { primary: { failover: none } }
timeline: [{ at: 1s, crash: node-3 }, { after: 2m }]
check: [no-under-replicated-partitions: { skip-stranded: true }]
""")

    def test_a_partition_moves_back_to_a_former_owner_that_has_diverged(self):
        self.passing("regressions/found/moves-back-diverged")

    def test_a_node_may_restart_during_its_first_syncs(self):
        self.passing("""cluster: { nodes: 4, initial-members: 3, partitions: 1 }
timeline:
  - { at: 1s, slow-disk: { target: node-4, factor: 1000 }, for: 3s }
  - { join: node-4 }
  - { after: { pick: 100ms..900ms }, restart: node-4 }
  - { after: 30s }
check: [membership-agrees]
""", "trials=24")

    def test_founders_join_a_cluster_that_a_later_member_has_forced(self):
        self.passing(NEVER + """cluster: { nodes: 4, initial-members: 3, partitions: 1 }
timeline:
  - { at: 1s, join: node-4 }
  - { after: 20s, crash: node-1..node-3 }
  - { after: 1s, force-new-cluster: node-4 }
  - { after: 5s, restart: { target: node-1..node-3, wipe: true } }
  - { when: { joined: node-1 } }
check: [one-cluster]
""")


class OldDisks(Case):
    def test_a_restore_of_all_nodes_undoes_an_eviction(self):
        report = self.report("""membership: { interval: 1s, timeout: 500ms }
check: [replicas-converge]
timeline: [{ at: 3s, isolate: node-1, for: 10s }, { write: { keys: a, via: node-2 } },
  { backup: [node-1, node-2, node-3] }, { at: 13s, restore: [node-1, node-2, node-3] },
  { after: 20s }]
""")
        self.assertEqual((report["verdict"], last_states(report)["node-1"]), ("fail", "alive"))

    def test_a_restore_of_all_nodes_undoes_promotions(self):
        report = self.passing(NEVER + """cluster: { partitions: 1 }
replicate: primary
check: [acknowledged-writes-survive]
timeline: [{ at: 3s, backup: [node-1, node-2, node-3] }, { after: 5s, promote: node-1 },
  { after: 5s, promote: node-2 }, { after: 5s, promote: node-1 },
  { after: 5s, restore: [node-1, node-2, node-3] }, { after: 20s, write: a },
  { crash: primary(a) }]
""")
        self.assertEqual(last_states(report)["node-3"], "dead")

    def test_a_former_owner_that_restarts_on_its_old_map_withdraws_the_guarantee(self):
        scenario = NEVER + """sync: rejoin-sync
versions: timestamp
cluster: { nodes: 4, initial-members: 3, replication: 1, partitions: 16, rebalance: immediate }
client: { write: quorum, read: quorum, timeout: 500ms }
timeline: [{ at: 3s, write: a }, CHANGE,
  { after: 20s, partition: [[node-1], [node-2, node-3, node-4]], for: 20s }, { restart: node-1 },
  { after: 100ms, write: { keys: key-1..key-30, via: node-1 } }, { after: 60s }]
"""
        for change in ("{ join: node-4 }", "{ crash: node-1 }, { remove: node-1 }"):
            text = scenario.replace("CHANGE", change)
            self.assertIn("lost_writes", self.passing(text)["scope"]["uncovered"])
            self.assertTrue(self.broken(text, "check=[acknowledged-writes-survive]"))

    def test_a_value_on_a_removed_node_does_not_undo_a_delete(self):
        self.passing(NEVER + """versions: timestamp
cluster: { partitions: 1, nodes: 5, replication: 5, rebalance: staged }
client: { write: one }
check: [acknowledged-writes-survive]
timeline: [{ at: 3s, partition: [[node-1, node-2, node-3], [node-4], [node-5]] },
  { write: { keys: a, via: node-5 } }, { delete: { keys: a, via: node-4 } }, { crash: node-4 },
  { crash: node-5 }, { remove: node-5 }, { after: 9s, remove: node-4 }, { after: 9s }]
""")

    def test_many_empty_disks_soon_find_the_only_member(self):
        lost = "[node-1, node-2, node-3, node-4, node-5, node-6]"
        report = self.passing(f"""cluster: {{ nodes: 7, partitions: 1 }}
check: [raft-election-safety]
timeline: [{{ at: 3s, crash: {lost} }}, {{ force-new-cluster: node-7 }},
  {{ after: 2s, restart: {{ target: {lost}, wipe: true }} }}, {{ label: later, after: 8s }}]
""")
        later = next(row for row in report["transitions"] if row["label"] == "later")
        self.assertEqual({node["state"] for node in later["nodes"].values()}, {"alive"})


class Addresses(Case):
    def test_a_late_request_from_the_old_address_does_not_strand_a_follower(self):
        self.passing("""
name: moved-follower
seed: 1070005
profile: documented
cluster: { nodes: 2, placement: ring }
membership: { remove-after: never, interval: 2s, timeout: 1500ms }
replicate: { primary: { fence: false } }
timeline: [{ at: 200ms, restart: node-2 }, { at: 201ms, move: node-2 }]
limits: { must-recover: nodes }
""", "trials=20")

    def test_clients_find_a_cluster_whose_nodes_have_all_moved(self):
        for replicate in ("quorum", "primary", "raft"):
            self.passing(f"""
cluster: {{ partitions: 1 }}
replicate: {replicate}
timeline:
  - {{ at: 1s, write: key-1 }}
  - {{ at: 5s, move: nodes }}
  - {{ after: 1m, read: key-1, expect: value }}
check: [last-reads-answered]
""")

    def test_nodes_find_a_member_that_only_their_logs_know(self):
        self.passing(NEVER + """cluster: { nodes: 2, initial-members: 1, replication: 1, partitions: 1 }
timeline: [{ at: 1s, join: node-2 }, { at: 5s, move: node-1 }, { move: node-2 }, { after: 30s }]
check: [raft-leader-exists]
""")

    def test_a_node_that_moved_while_it_was_cut_off_finds_the_others_after_their_moves(self):
        self.passing(NEVER + """timeline:
  - { at: 1s, isolate: node-3, for: 10s }
  - { move: node-3 }
  - { after: 1s, move: [node-1, node-2] }
  - { at: 2m, write: { keys: key-1, level: all }, expect: ok }
check: [raft-followers-catch-up]
""")

    def test_a_late_reply_from_an_evicted_source_is_not_rejected(self):
        self.passing("""
name: partition-rejoin
seed: 1086
membership: { interval: 1s, timeout: 400ms }
raft: { election: 300ms..600ms }
versions: timestamp
sync: rejoin-sync
fetch: { timeout: 1s }
client: { write: all, read: quorum }
timeline:
  - { label: nemesis-loss-2, loss: 4.9062% }
  - { label: power-cut, at: 1ms, restart: nodes }
  - { label: isolate, at: 1200ms, isolate: node-1, for: 2300ms }
limits: { audit: true }
""")


class Fates(Case):
    CHECK = "check: [acknowledged-writes-survive]\n"

    def test_a_deleted_key_needs_no_copy(self):
        removed = NEVER + """cluster: { partitions: 1, replication: 1 }
replicate: raft
timeline: [{ at: 1s, write: key-1 }, { delete: key-1 }, { after: 1s, remove: owner(key-1) }, { after: 30s }]
"""
        twice = """seed: 9
cluster: { nodes: 1, replication: 1, partitions: 1 }
sync: kafka
timeline: [{ at: 3s, write: key-1 }, { delete: key-1 }, { delete: key-1 }, { restart: node-1 }, { after: 20s, read: key-1 }]
"""
        for scenario in (removed, twice):
            metrics = self.passing(scenario + self.CHECK)["metrics"]
            self.assertEqual((metrics["lost_writes"], metrics["unavailable_writes"]), (0, 0))

    def test_no_guarantee_is_claimed_for_more_than_the_store_tolerates(self):
        quorums = "versions: hlc\nsync: rejoin-sync\nclient: { write: quorum, read: quorum }\n"
        torn = quorums + """cluster: { nodes: 1, replication: 1, partitions: 1 }
store: { fsync: 1m }
timeline:
  - { at: 1s, workload: { keys: key-1..key-9, operations: 9, mix: { write: 100% }, value-size: 2KiB } }
  - { torn-write: node-1, for: 3s }
  - { restart: node-1 }
"""
        only_copy = quorums + """cluster: { nodes: 2, replication: 1, partitions: 4 }
network: { latency-by-purpose: { repair: 2s } }
timeline: [{ at: 1s, write: key-1..key-9 }, { leave: node-1 }, { after: 1s, restart: node-2 }]
"""
        undetected = """cluster: { partitions: 1 }
membership: { detector: none }
replicate: { primary: { acks: primary } }
timeline: [{ at: 1s, isolate: follower(key-1), for: 2s }, { write: key-1 }, { after: 1s, crash: primary(key-1) }]
"""
        removed_alive = quorums + """cluster: { replication: 1, partitions: 4, rebalance: staged }
timeline: [{ at: 1s, background: true, workload: { keys: key-1..key-99, for: 2s, think: 5ms, via: node-3 } }, { at: 2s, remove: node-3 }]
"""
        for scenario in (torn, only_copy, undetected, removed_alive):
            self.assertEqual(self.broken(scenario, "trials=30"), set(), scenario)

    def test_a_node_that_cannot_be_admitted_again_serves_nothing(self):
        metrics = self.passing(NEVER + self.CHECK + """cluster: { nodes: 2, initial-members: 1, partitions: 3, replication: 1 }
versions: version-vector
sync: digest-list
timeline: [{ at: 3s, write: key-1..key-6 }, { join: node-2 }, { after: 20s, crash: node-2 },
  { after: 1s, restart: { target: node-2, wipe: true } }, { after: 20s }]
""")["metrics"]
        self.assertEqual((metrics["lost_writes"], metrics["unavailable_writes"]), (0, 4))

    def test_convergence_is_not_promised_after_a_dead_successor_was_appointed(self):
        self.passing(NEVER + """cluster: { nodes: 5, partitions: 1 }
replicate: { primary: { lag: 2s } }
check: [one-map-an-epoch]
timeline:
  - { at: 1s, write: key-1 }
  - { at: 2s, cut: { from: primary(key-1), to: node-2 }, for: 28s }
  - { at: 8s, write: key-1 }
  - { at: 20s, isolate: primary(key-1), for: 15s }
  - { at: 24s, crash: node-4 }
  - { at: 50s }
""", "trials=12")

    def test_a_write_on_nodes_that_a_forced_cluster_has_shut_out_is_lost(self):
        report = self.report(NEVER + self.CHECK + """cluster: { partitions: 1 }
client: { write: quorum, read: quorum }
timeline:
  - { at: 1s, crash: node-2 }
  - { write: key-1 }
  - { after: 1s, crash: [node-1, node-3] }
  - { after: 1s, force-new-cluster: node-2 }
  - { after: 10s, restart: [node-1, node-3] }
  - { after: 30s }
""")
        self.assertEqual((report["verdict"], report["metrics"]["lost_writes"]), ("fail", 1))


class ExportedHistories(Case):
    def test_preloaded_keys_are_part_of_the_history(self):
        text = "cluster: { nodes: 1, replication: 1 }\npreload: { keys: key-1..key-9, value-size: 1KiB }\ncheck: [linearizable]\n"
        wipe = "{ at: 1s, restart: { target: node-1, wipe: data } }, { after: 5s }, "
        for steps, verdict in (("", "PASS"), (wipe, "FAIL")):
            scenario = self.file(f"{text}timeline: [{steps}{{ read: key-2..key-3 }}]\n")
            for form in ("jsonl", "edn", "edn-all"):
                history = scenario.with_name(f"{form}.{form.partition('-')[0]}")
                self.assertEqual(rejoin("run", scenario, "--out", f"{form}={history}").stdout[:4], verdict)
                self.assertEqual(rejoin("check", history).stdout[:4], verdict, form)


unittest.main()
