"""`limits.audit`, the coverage probes, and the defects that searches found with them."""

import json
import tempfile
import unittest

from support import Case, rejoin


class Audits(Case):
    def test_the_shipped_examples_pass(self):
        for name in "quorum", "primary", "raft":
            self.passing(f"audits/audited-{name}")

    def test_an_audit_does_not_change_the_run(self):
        for replicate in "quorum", "primary", "{ raft: { reads: lease } }":
            plain, audited = (self.report("base", "cluster.partitions=4", f"replicate={replicate}", f"limits.audit={on}")
                              for on in ("false", "true"))
            self.assertEqual((plain["digest"], plain["metrics"]), (audited["digest"], audited["metrics"]))
            self.assertGreater(audited["judged"]["replica-states-match"], 0)

    def test_a_slow_clock_makes_leases_overlap(self):
        self.assertIn("leases-disjoint", self.broken("raft/lease-slow-clock", "check=[leases-disjoint]"))

    def test_a_search_lists_only_what_its_configuration_could_reach(self):
        with tempfile.TemporaryDirectory() as folder:
            report = json.loads(rejoin("fuzz", "partition-rejoin", "--runs", 10, "--save-dir", folder, "--out", "json=-").stdout)
        missed = "\n".join(each["what"] for each in report["unreached"])
        self.assertIn("store: torn tail cut off", missed)
        self.assertNotRegex(missed, "raft: entries sent again|primary:|hints:|Swim")

    def test_a_saved_failure_applies_only_if_the_search_could_draw_its_settings(self):
        file = self.file("""
versions: timestamp
client: { write: quorum }
timeline: [crash: node-3, write: a, restart: node-3, { after: 20s, read: { keys: a, via: node-3, direct: true } }]
check: [no-stale-read]
features: { membership.detector: [swim] }
""")
        search = ("fuzz", file, "--runs", 1, "--no-shrink", "--save-dir", file.parent / "found")
        self.assertEqual(rejoin(*search).returncode, 1)
        self.assertIn("still fails", rejoin(*search).stdout)
        file.write_text(file.read_text() + "sync: rejoin-sync\n")
        self.assertIn("another `sync`", rejoin(*search).stdout)

    def test_tiny_pages_need_more_messages_for_the_same_repair(self):
        for sync in "merkle", "digest-list":
            settings = (f"sync={sync}", "versions=timestamp", "cluster.partitions=1", "limits.audit=true")
            usual, tiny = (self.report("base", *settings, f"fetch.page={page}") for page in (4096, 1))
            self.assertEqual(tiny["violations"], [])
            self.assertGreater(tiny["metrics"]["repair_messages"], usual["metrics"]["repair_messages"], sync)

    def test_a_disk_that_loses_syncs_is_not_trusted_after_a_wipe(self):
        self.assertFalse(self.broken("""
cluster: { nodes: 5 }
timeline: [leave: node-5, lost-sync: node-5, { at: 1400ms, join: node-5 }, { at: 1420ms, restart: node-5 }]
check: [raft-acknowledged-entries-survive]
"""))

    def test_a_replica_keeps_its_log_while_it_may_still_join_the_in_sync_set(self):
        self.assertFalse(self.broken("regressions/found/cleanup-race"))
        self.assertFalse(self.broken("regressions/found/cleanup-behind"))

    def test_a_repair_ignores_the_answers_of_its_earlier_rounds(self):
        self.assertFalse(self.broken("regressions/found/late-round"))

    def test_a_duplicate_does_not_overwrite_later_writes_after_a_restart(self):
        self.assertFalse(self.broken("regressions/found/duplicate-after-restart"))

    def test_a_new_disk_is_not_blamed_for_the_losses_of_the_old_one(self):
        self.assertFalse(self.broken("regressions/found/wiped-after-lost-sync"))

    def test_a_former_owner_that_is_leaving_is_not_elected(self):
        self.assertFalse(self.broken("regressions/found/leaver-in-sync"))

    def test_a_write_that_is_overwritten_where_it_is_stored_is_not_lost(self):
        self.assertFalse(self.broken("regressions/found/overwritten-on-former-owners"))
        self.assertFalse(self.broken("regressions/found/siblings-on-former-owners"))

    def test_a_write_on_a_node_that_nobody_can_readmit_is_not_lost(self):
        self.assertFalse(self.broken("regressions/found/evicted-without-majority"))

    def test_a_write_on_a_node_that_has_left_for_good_is_lost(self):
        self.assertEqual(self.broken("""
cluster: { nodes: 3, clients: 1, partitions: 8, replication: 1 }
versions: timestamp
sync: none
timeline:
  - { at: 5s, workload: { keys: key-1..key-20, operations: 40, mix: { write: 100% } } }
  - { at: 20s, leave: node-3 }
  - { at: 60s, restart: { target: [node-1, node-2], wipe: consensus } }
  - { at: 70s, restart: node-3 }
check: [acknowledged-writes-survive]
"""), {"acknowledged-writes-survive"})

    def test_a_late_message_does_not_hide_a_new_address_for_good(self):
        self.assertEqual(self.report("regressions/found/late-old-address")["unmet"], [])

    def test_restarted_nodes_wait_for_a_dead_owner_once_and_not_for_each_partition(self):
        report = self.report("""
membership: { remove-after: never }
versions: timestamp
sync: merkle
client: { write: quorum }
timeline: [{ at: 2s, crash: node-1 }, write: key-1..key-50, crash: node-3, restart: [node-1, node-2], { after: 20m, wait: true }]
check: [replicas-converge]
""")
        self.assertLess(report["metrics"]["converged_after_ns"], 60e9)

    def harmless(self, name):
        report = self.report("regressions/found/" + name)
        self.assertEqual((report["violations"], report["unmet"]), ([], []))
        # Many of these files list further invariants, which have nothing to check.
        self.assertIn(report["verdict"], ("pass", "vacuous"))
        return report

    def holds(self, name, invariant):
        report = self.harmless(name)
        excused = [each["invariant"] for each in report["excused"]]
        self.assertIn(invariant, report["scope"]["checked"] + excused, report["unjudged"].get(invariant))

    def demands_nothing(self, name, invariant, reason):
        self.assertIn(reason, self.harmless(name)["unjudged"][invariant])

    def test_a_register_is_owed_service_by_its_own_partition(self):
        self.holds("register-without-majority", "majority-serves")

    def test_a_repair_cannot_finish_without_a_primary(self):
        self.holds("repair-without-primary", "repair-is-bounded")

    def test_a_repair_between_leaderless_replicas_gets_no_excuse_of_an_election(self):
        scenario = """
cluster: { nodes: 3, partitions: 1 }
membership: { remove-after: never }
versions: timestamp
sync: rejoin-sync
fetch: { throttle: 100B }
timeline:
  - { at: 2s, crash: node-3 }
  - { write: { keys: key-1..key-200, value-size: 1KiB, via: node-1 } }
  - { at: 10s, restart: node-3 }
  - { at: 11s, slow-disk: { target: [node-1, node-2] } }
  - { at: 40s, wait: true }
limits: { must-recover: none, heal: false, settle: 1s }
check: [repair-is-bounded]
"""
        report = json.loads(rejoin(*self.run_words(scenario, []), "--format", "json").stdout)
        self.assertEqual([each["excuse"] for each in report["excused"]], ["still-recovering"])
        self.assertEqual(report["verdict"], "unknown")

    def test_a_leader_may_answer_a_read_and_add_a_voter_in_one_step(self):
        self.holds("read-before-new-voter", "assertions-hold")

    def test_a_promotion_that_takes_effect_late_may_lose_writes(self):
        self.holds("late-promotion", "acknowledged-writes-survive")

    def test_a_promotion_does_not_withdraw_the_guarantee_of_a_much_later_write(self):
        for step in "wait: true", "restart: node-2":
            report = self.passing(f"""
cluster: {{ partitions: 1 }}
replicate: {{ primary: {{ min-in-sync: 2 }} }}
timeline: [write: a, {{ at: 5s, promote: node-2 }}, {{ at: 15s, {step} }}, {{ at: 40s, write: b }}]
""")
            self.assertIn("from 5.000s to ", report["scope"]["withdrawn"]["acknowledged-writes-survive"]["why"])

    def test_a_bounded_nemesis_does_not_let_the_disk_of_a_needed_voter_lie(self):
        def lies(eviction):
            return sum(self.report(f"""
membership: {{ interval: 500ms, timeout: 200ms, remove-after: {eviction} }}
timeline: [{{ at: 1s, loss: {{ share: 100%, from: node-3 }} }}, workload: {{ keys: a, for: 1m, think: 500ms }}]
nemesis: {{ faults: {{ lost-sync: {{ target: node-1, file: any, share: 100% }} }} }}
""", f"seed={seed}")["injected"].get("lost-sync", 0) for seed in range(1, 9))

        self.assertGreater(lies("never"), 0)
        self.assertEqual(lies("0s"), 0)

    def test_a_promotion_covers_the_partitions_that_its_node_gains_before_it_expires(self):
        for time, partitions in ("6s", 4), ("40s", 2):
            report = self.passing(f"""
cluster: {{ nodes: 4, partitions: 4 }}
replicate: {{ primary: {{ min-in-sync: 2 }} }}
membership: {{ remove-after: 2s, interval: 400ms, timeout: 150ms }}
timeline: [write: a1..a40, {{ at: 5s, promote: node-4 }}, {{ at: {time}, crash: node-1 }}, {{ after: 14s, read: a1 }}]
""")
            self.assertIn(f"in {partitions} partitions", report["scope"]["withdrawn"]["acknowledged-writes-survive"]["why"])

    def test_a_try_that_is_shorter_than_its_read_repair_is_owed_no_answer(self):
        self.holds("slow-read-repair", "majority-serves")

    def test_a_verdict_about_one_incarnation_does_not_evict_the_next(self):
        self.holds("old-verdict", "evictions-justified")

    def test_a_hint_that_waits_for_a_removed_owner_does_not_hold_up_the_others(self):
        self.holds("blocked-hints", "repairs-complete")

    def test_a_pass_accepts_a_source_that_stays_unrepaired(self):
        self.holds("unrepaired-sources", "replicas-converge")

    def test_a_node_cannot_learn_of_a_member_without_a_majority(self):
        self.demands_nothing("unknown-member", "dead-nodes-detected", "no view was left")

    def test_service_may_wait_for_the_round_trips_of_a_snapshot(self):
        self.holds("slow-snapshot", "majority-serves")

    def test_an_idle_cluster_may_replace_a_snapshot_that_arrived_outdated(self):
        self.holds("second-snapshot", "idle-cluster-is-quiet")

    def test_hints_are_not_sent_again_to_a_node_without_a_map(self):
        self.holds("hints-without-map", "repair-is-bounded")

    def test_a_fenced_read_may_wait_for_the_queue_of_repairs(self):
        self.demands_nothing("long-repair-queue", "majority-serves", "had been out of action for 4m")

    def test_a_former_owner_may_fetch_the_log_again(self):
        self.holds("log-fetched-again", "assertions-hold")

    def test_a_repair_that_only_pushes_does_not_break_the_guarantee_of_another(self):
        report = self.passing("""
cluster: { partitions: 1, clients: 2 }
versions: hlc
client: { write: quorum }
network: { latency-by-purpose: { repair: 50ms } }
sync: [digest-list: { direction: push }, merkle]
timeline: [{ at: 1s, write: a }, { at: 5s, restart: { target: node-2, wipe: data } }, { at: 15s }]
limits: { spot-reads: true }
check: [replicas-converge]
""")
        self.assertIn("no-stale-read-after-repair", report["scope"]["withdrawn"])

    def test_a_partition_may_wait_for_an_operator_to_rebuild_its_followers(self):
        self.demands_nothing("stopped-followers", "healthy-cluster-serves", "after the last fault")

    def test_a_lost_reply_does_not_block_a_move_for_good(self):
        self.passing("""
cluster: { nodes: 4, initial-members: 3, partitions: 64 }
replicate: raft
membership: { remove-after: never }
network: { loss: 5% }
timeline: [{ at: 2s, join: node-4 }, { at: 30s }]
check: [rebalance-finishes]
""")

    def test_the_first_move_may_wait_for_a_dead_member(self):
        self.holds("first-move-waits", "no-under-replicated-partitions")

    def test_an_evicted_node_may_lead_its_group(self):
        self.holds("evicted-leader", "failover-is-timely")

    def test_a_repeated_write_is_not_committed_yet(self):
        self.holds("repeated-write", "admissions-justified")

    def test_a_repeated_write_may_replace_a_newer_one_where_writes_can_be_lost(self):
        self.holds("repeated-over-newer", "primary-reads-fresh")

    def test_a_move_that_needs_a_stopped_replica_makes_room_for_others(self):
        self.holds("stopped-voter", "no-under-replicated-partitions")

    def test_nodes_that_have_both_moved_get_time_to_find_each_other(self):
        self.holds("both-nodes-move", "raft-leader-exists")

    def test_a_node_that_has_moved_tells_every_member_while_there_is_no_leader(self):
        file = self.file("cluster: { nodes: 5 }\nraft: { voters-max: 3 }\nmembership: { remove-after: never }\n"
                         "timeline: [{ at: 5s, crash: [node-2, node-3] }, { at: 8s, move: node-5 }, { at: 9s }]\n")
        self.assertRegex(rejoin("run", file, "--trace").stdout, r" 8\.0\d+s +\d+ +node-4 +from address-\d+: JoinRequest")

    def test_an_evicted_leader_finds_the_members_that_have_moved(self):
        self.holds("forgotten-leader", "membership-agrees")

    def test_a_later_write_is_no_copy_of_an_unavailable_one(self):
        report = self.report("""
membership: { remove-after: never }
versions: timestamp
client: { write: one }
timeline:
  - { at: 1s, partition: [[node-1], [node-2, node-3]] }
  - { write: { key: a, via: node-1 } }
  - { after: 1s, crash: [node-1, node-3] }
  - { write: { key: a, via: node-2 } }
check: [acknowledged-writes-survive]
""")
        self.assertIn("it is only on node-1, and no running owner", str(report["warnings"]))

    def test_former_owners_alone_do_not_complete_a_repair(self):
        self.holds("former-owners", "no-stale-read-after-repair")

    def test_a_drained_member_needs_no_partitions(self):
        self.holds("drained-member", "no-under-replicated-partitions")

    def test_a_follower_reports_its_positions_in_order(self):
        self.holds("positions-out-of-order", "assertions-hold")

    def test_reads_of_one_replica_are_not_promised_to_be_fresh_while_owners_change(self):
        withdrawn = self.harmless("read-at-evicted-owner")["scope"]["withdrawn"]
        self.assertEqual(withdrawn["counters-add-up"]["code"], "current-owners")

    def test_recovery_waits_for_a_node_to_work_through_its_queue(self):
        self.holds("queue-after-pause", "replicas-converge")

    def test_recovery_does_not_wait_for_bursts_of_heartbeat_replies(self):
        report = self.passing("""
cluster: { nodes: 30 }
host: { service: 10ms }
raft: { heartbeat: 1s, election: 10s..20s }
timeline: [{ at: 30s, write: key-1 }]
check: [replicas-converge]
limits: { settle: 5m }
""")
        self.assertLess(report["virtual_ns"], 60e9)

    def test_a_group_that_lost_one_of_two_voters_is_stranded(self):
        self.holds("retired-voter", "no-under-replicated-partitions")

    def test_raft_is_not_blamed_if_a_voter_dies_while_another_is_removed(self):
        self.demands_nothing("death-during-removal", "raft-leader-exists", "or of the leader's voters")

    def test_no_replica_stays_eligible_once_a_new_primary_can_commit(self):
        self.holds("eligible-after-election", "in-sync-replicas-complete")

    def test_raft_is_not_blamed_for_a_log_that_was_wiped_after_it_answered(self):
        self.holds("acknowledged-before-wipe", "raft-acknowledged-entries-survive")

    def test_the_last_primary_votes_although_the_partition_has_moved(self):
        self.holds("last-primary-moved-away", "replicas-converge")

    def test_a_new_leader_does_not_count_on_voters_that_have_not_answered(self):
        self.holds("eviction-after-election", "evictions-justified")

    def test_owners_that_restart_together_wait_for_each_other_once(self):
        report = self.passing("""
versions: timestamp
sync: rejoin-sync
timeline: [{ at: 2s, crash: node-1 }, write: key-1..key-50, restart: [node-1, node-2, node-3]]
check: [replicas-converge]
""")
        # 2.5 s for the first four partitions, and then one backoff of 0.5 s, not five, for each further four.
        self.assertLess(report["metrics"]["converged_after_ns"], 11e9)

    def test_fenced_owners_serve_again_whichever_sources_they_ask(self):
        for source in "first", "freshest", "quorum", "all":
            for latency in "1ms", "300ms":
                with self.subTest(source=source, latency=latency):
                    self.assertFalse(self.broken("""
versions: timestamp
gate: fence
fetch: { in-flight: 1 }
timeline:
  - { at: 2s, write: key-1..key-50 }
  - { restart: nodes }
  - { workload: { keys: key-1..key-50, for: 10m, think: 2s, mix: { read: 100% } } }
check: [majority-serves]
""", f"sync={{rejoin-sync: {{source: {source}}}}}", f"network.latency-by-purpose.repair={latency}"))

    def test_periodic_passes_get_past_a_dead_owner(self):
        dead_owner = """
cluster: { partitions: 64 }
membership: { detector: none, remove-after: never }
versions: timestamp
sync: { merkle: { period: 1s } }
client: { write: quorum }
timeline:
  - { at: 2s, isolate: node-1, for: 60s }
  - { at: 3s, write: key-1..key-10 }
  - { at: 61s, crash: node-3 }
  - { at: 63s, wait: true }
limits: { settle: 2m }
check: [replicas-converge]
"""
        for seed in range(1, 6):
            self.passing(dead_owner, f"seed={seed}")

    def test_the_recovery_phase_waits_for_a_slow_election(self):
        wiped_leader = """
raft: { heartbeat: 1s, election: 3s..6s }
versions: timestamp
sync: rejoin-sync
timeline: [{ at: 20s, write: a }, { at: 30s, restart: { target: leader, wipe: data } }]
check: [replicas-converge]
"""
        for seed in range(1, 21):
            self.passing(wiped_leader, f"seed={seed}")

    def test_members_that_are_evicted_while_they_drain_bring_their_data_back(self):
        self.assertFalse(self.broken("""
cluster: { nodes: 5, partitions: 16, rebalance: staged }
network: { latency-by-purpose: { repair: 1s } }
timeline:
  - { at: 2s, leave: node-4 }
  - { at: 2100ms, leave: node-5 }
  - { at: 3s, crash: [node-4, node-5], for: 40s }
  - { at: 60s, wait: true }
check: [no-under-replicated-partitions]
"""))


unittest.main()
