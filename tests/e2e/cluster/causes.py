"""`rejoin explain` names failovers, former leaders and overload, and only where they are the cause."""

import json
import re
import unittest

from support import ROOT, Case, rejoin

FAILOVER = """
cluster: { nodes: 3, partitions: 1, clients: 2 }
membership: { remove-after: never }
replicate: { primary: { acks: primary, fence: false } }
timeline:
  - { at: 1s, write: a }
  - { label: split, at: 5s, partition: [[primary(a), client-1], [others, client-2]], for: 1m }
  - { label: update, write: a }
  - { label: look, at: 90s, read: a }
check: [no-stale-read, acknowledged-writes-survive]
"""


class Causes(Case):
    def cause(self, scenario, *settings):
        done = rejoin("explain", *self.run_words(scenario, settings)[1:], "--reseeds", 0, "-v")
        self.assertTrue(done.stdout, done.stderr)
        return " ".join("".join(re.findall(r"(?m)^ *Cause: .*\n(?: +[^ \n].*\n)*", done.stdout)).split())

    def test_the_promotion_that_lost_a_write_is_in_the_trace(self):
        cause = self.cause(FAILOVER)
        node, time = re.search(r"(node-\d) became primary at ([\d.]+)s without the write", cause).groups()
        trace = rejoin(*self.run_words(FAILOVER, []), "--trace", "BecamePrimary").stdout
        self.assertRegex(trace, rf"{time}\d*s +\d+ +{node} += BecamePrimary")
        self.assertNotIn("repair", cause)

    def test_a_hint_in_memory_is_lost_in_a_crash(self):
        self.assertIn("in memory, and lost that when it went down at 20.000s", self.cause("""
cluster: { nodes: 2, replication: 2, partitions: 1 }
membership: { remove-after: never }
versions: timestamp
sync: { hinted-handoff: { durable: false } }
client: { write: one, read: one }
timeline:
  - { label: load, at: 1s, write: key-1..key-10 }
  - { label: down2, at: 5s, crash: node-2 }
  - { label: del, delete: { keys: key-1..key-5, via: node-1 } }
  - { label: up2, at: 20s, restart: node-2 }
  - { label: down1, crash: { target: node-1, of: process }, for: 10s }
  - { label: look, at: 60s, read: { keys: key-1..key-5, via: node-2, direct: true } }
check: [no-stale-read, replicas-converge]
"""))

    def test_a_former_primary_that_stops_following(self):
        self.assertRegex(self.cause("""
cluster: { nodes: 3, replication: 2, partitions: 1, clients: 3 }
membership: { remove-after: never }
replicate: { primary: { acks: in-sync, diverged: stop } }
timeline:
  - { label: load, at: 1s, background: true, workload: { keys: key-1..key-50, for: 2s, clients: 3, think: 1ms, mix: { write: 100% } } }
  - { label: cut, at: 1990ms, cut: { from: primary(key-1), to: nodes }, for: 1s }
  - { label: kill, at: 2s, crash: { target: primary(key-1), of: process }, for: 25s }
  - { label: more, at: 40s, write: key-51..key-55 }
check: [acknowledged-writes-survive, replicas-converge]
"""), "node-3 keeps the write.* stopped following")

    def test_a_primary_fences_itself_without_a_majority(self):
        self.assertIn("4 voters of the cluster: node-3 had been down since 30.000s (step dead3), and node-4", self.cause("""
cluster: { nodes: 4, replication: 4, partitions: 1, prefer-primary: node-1 }
membership: { remove-after: never }
replicate: { primary: { acks: primary, fence: true } }
client: { timeout: 2s }
timeline:
  - { label: load, at: 1s, write: key-1..key-5 }
  - { label: dead4, at: 5s, crash: node-4 }
  - { label: dead3, at: 30s, crash: node-3 }
  - { label: w, at: 40s, write: { keys: key-1..key-5, via: node-1 } }
check: [operations-succeed: { availability: 99% }]
"""))

    def test_a_node_that_cannot_receive_fails_its_clients_or_disrupts_the_others(self):
        deaf = """
cluster: { nodes: 3, partitions: 1 }
membership: { remove-after: never }
replicate: raft
raft: { pre-vote: false }
client: { timeout: 100ms }
timeline:
  - { label: load, at: 2s, background: true, workload: { keys: key-1..key-5, for: 20s, think: 100ms } }
  - { label: deaf, at: 5s, cut: { from: nodes, to: follower(key-1) }, for: 20s }
check: [operations-succeed: { availability: 99% }]
"""
        self.assertIn("node-3 knew no leader of partition-0: messages from node-1 to node-3 were cut off (step deaf)", self.cause(deaf))
        deaf = deaf.replace("think:", "via: node-1, think:")
        self.passing(deaf)
        self.assertEqual(self.broken(deaf, "raft.check-quorum=false"), {"operations-succeed"})
        self.assertIn("node-3 had a later term (`raft.pre-vote` is off)", self.cause(deaf, "raft.check-quorum=false"))

    def test_a_leader_whose_disk_hangs(self):
        hung = """
cluster: { nodes: 3, partitions: 1 }
membership: { remove-after: never }
replicate: raft
timeline:
  - { at: 2s, write: key-1..key-10 }
  - { label: hang, at: 10s, slow-disk: { target: primary(key-1), factor: 1, extra: 1m }, for: 1m }
  - { at: 11s, write: key-11..key-15 }
check: [operations-succeed: { availability: 99% }]
"""
        self.assertEqual(self.passing(hung)["metrics"]["failovers"], 0)
        self.assertEqual(self.passing(hung, "raft.sync-blocks=everything")["metrics"]["failovers"], 1)
        for setting in "raft.sync-blocks=appends", "replicate=primary":
            self.assertEqual(self.measured(hung, setting)["failovers"], 0)
            self.assertRegex(self.cause(hung, setting), "got no answer .* the disk of .* needed 59s .step hang")

    def test_a_returning_follower_deposes_the_leader(self):
        returns = """
cluster: { nodes: 3, partitions: 1 }
raft: { pre-vote: false }
membership: { remove-after: never }
timeline:
  - { label: away, at: 10s, isolate: follower, for: 8s }
  - { at: 30s }
check: [raft-stable-leader]
"""
        self.assertRegex(self.cause(returns), r"had a later term .`raft.pre-vote` is off.*step away")
        self.passing(returns, "raft.pre-vote=true")

    def test_a_group_that_has_grown_loses_its_majority(self):
        self.assertIn("no majority of the 2 voters of partition-0: node-2 had been down", self.cause("""
replicate: raft
cluster: { nodes: 2, initial-members: 1, partitions: 1, replication: 2 }
membership: { remove-after: never }
timeline:
  - { at: 5s, join: node-2 }
  - { at: 10s, crash: node-2 }
  - { at: 20s, write: key-1 }
check: [operations-succeed]
"""))

    def test_a_wiped_voter_does_not_count(self):
        self.assertIn("node-3 had been down since 20.000s (step step-1), and node-2 had come back wiped", self.cause("""
replicate: raft
cluster: { nodes: 3, partitions: 1, prefer-primary: node-3 }
membership: { remove-after: never }
timeline:
  - { at: 20s, crash: [node-2, node-3] }
  - { at: 21s, restart: { target: node-2, wipe: true } }
  - { at: 30s, write: key-1 }
check: [operations-succeed]
"""))

    def test_dead_voters_keep_the_controller_from_a_failover(self):
        self.assertRegex(self.cause("cases/dead-voters-count"),
                         r"7 voters of the cluster: node-1 and node-2 had been down .* node-3 and node-4 had been down")

    def test_a_lost_write_is_explained_although_a_newer_one_has_replaced_it(self):
        self.assertRegex(self.cause("""
cluster: { nodes: 3, partitions: 1 }
membership: { remove-after: never }
replicate: { primary: { acks: primary, resume: true } }
store: { fsync: 1m }
timeline:
  - { label: lost, at: 5s, write: a }
  - { at: 6s, restart: primary(a) }
  - { label: newer, at: 15s, write: a }
check: [acknowledged-writes-survive]
"""), r"wrote a in step lost.* resumed as primary at 6\.\d+s without the write")

    def test_a_primary_fences_itself_while_the_disks_of_the_voters_hang(self):
        self.assertRegex(self.cause("cases/controller-slow-disks"), r"`fence`.* no majority .* the disk .*step slow")

    def test_without_a_failover_the_dead_primary_is_blamed(self):
        self.assertIn("(`failover` is none): node-2 had been down since 5.000s", self.cause("""
cluster: { nodes: 5, partitions: 1, replication: 2, capacity: { node-3..node-5: 0 } }
membership: { remove-after: never }
replicate: { primary: { failover: none } }
timeline:
  - { at: 5s, crash: primary(key-1) }
  - { at: 60s, write: key-1, background: true }
  - { at: 65s, crash: [node-1, node-2] }
check: [operations-succeed]
"""))

    def test_a_follower_that_has_stopped_misses_later_writes(self):
        stale = ("check=[no-stale-read]", "replicate.primary.diverged=stop")
        late = FAILOVER.replace("  - { label: look, at: 90s, read: a }", """  - { at: 80s, write: b }
  - { label: look, at: 90s, read: { key: b, via: node-3, direct: true } }""")
        self.assertRegex(self.cause(late, *stale), r"it stopped following at 6\d\.\d+s, because its log has diverged")

    def test_a_reason_that_replicas_share_is_given_once(self):
        cause = self.cause("""
versions: timestamp
client: { write: all, read: all }
timeline:
  - { at: 1s, clock-step: { target: node-2, by: -1m } }
  - { write: { key: a, via: node-1 } }
  - { write: { key: a, via: node-2 } }
  - { read: a }
check: [no-stale-read]
""")
        self.assertEqual(cause.count("the clock of node-2"), 1)
        self.assertIn("reached node-1, node-2 and node-3", cause)

    def test_every_slow_disk_is_named(self):
        cause = self.cause("""
cluster: { nodes: 3, partitions: 1 }
client: { write: quorum }
timeline:
  - { label: first, at: 1s, slow-disk: { target: node-2, extra: 1m }, for: 1m }
  - { label: second, at: 1s, slow-disk: { target: node-3, extra: 2m }, for: 1m }
  - { at: 2s, write: { key: a, via: node-1 } }
check: [operations-succeed]
""")
        self.assertIn("(step first)", cause)
        self.assertIn("(step second)", cause)

    def test_a_late_hint_brings_a_deleted_value_back(self):
        late = """
cluster: { nodes: 4, partitions: 1, replication: 3, capacity: { node-1: 0 } }
membership: { remove-after: never }
versions: timestamp
sync: hinted-handoff
tombstones: { rule: none }
client: { write: quorum, read: all }
timeline:
  - { at: 1s, crash: node-2, for: 7s }
  - { write: { key: a, via: node-1 } }
  - { at: 6s, crash: node-1, for: 30s }
  - { at: 15s, delete: { key: a, via: node-2 } }
  - { at: 70s, read: { key: a, via: node-2, direct: true } }
check: [no-resurrection]
"""
        for settings in ([], ["disk.sync=40ms"]):
            report = rejoin(*self.run_words(late, settings)).stdout
            self.assertIn("when a hint from node-1 brought that", " ".join(report.split()))

    def test_a_follower_that_waits_for_a_snapshot(self):
        lagging = """
cluster: { partitions: 1 }
membership: { remove-after: never }
replicate: raft
read-fence: open
raft: { snapshot-entries: 5, trailing-entries: 0 }
network: { latency-by-purpose: { repair: 3s } }
timeline:
  - { at: 5s, crash: node-3, for: 25s }
  - { at: 15s, write: key-1..key-30 }
  - { at: 32500ms, read: { keys: key-1, via: node-3, direct: true } }
check: [no-stale-read]
"""
        self.assertIn("needed a snapshot from the leader", self.cause(lagging))
        self.assertRegex(self.cause(lagging, "raft.snapshot-entries=1000"), r"had not ended\.")

    def test_a_metric_that_is_too_low(self):
        self.assertIn("the run ended at 92.000s, before `elections`", self.cause(FAILOVER, "check=[]", "expect.metrics.elections=50"))

    def test_a_former_primary_that_acknowledges_or_answers(self):
        self.assertIn("had replaced it as primary", self.cause(FAILOVER, "timeline.update.at=40s"))
        stale = self.cause(FAILOVER, "timeline.update.at=40s", "timeline.update.client=client-2", "timeline.look.at=50s")
        self.assertIn("the former primary", stale)
        self.assertNotIn("lease", stale)

    def test_a_lease(self):
        self.assertIn("trusting a lease", self.cause("raft/lease-slow-clock"))

    def test_a_primary_that_resumes_without_its_unsynced_writes(self):
        cause = self.cause("""
cluster: { partitions: 1 }
sync: redis
timeline: [{ at: 2s, write: a }, { at: 9500ms, write: a }, { after: 100ms, restart: primary(a) }, { at: 40s, wait: true }]
check: [acknowledged-writes-survive]
""")
        self.assertRegex(cause, "resumed as primary.*before it was durable.*their leader's copy")

    def test_a_partition_without_a_leader(self):
        text = "replicate: raft\ntimeline: [write: a, { at: 5s, crash: [primary(a), follower(a)] }, read: a]\n"
        self.assertIn("no majority of the 3 voters of partition-57: node-1 and node-2 had been down", self.cause(text, "check=[last-reads-answered]"))

    def test_an_in_sync_set_that_allows_no_election(self):
        cause = self.cause("""
cluster: { nodes: 5, partitions: 1, replication: 2 }
membership: { remove-after: never }
replicate: primary
timeline: [write: a, { at: 5s, crash: follower(a), for: 60s }, { at: 40s, crash: primary(a) }, { at: 80s, read: a }]
check: [last-reads-answered]
""")
        self.assertRegex(cause, r"needed (node-\d), as no other replica was known to be in sync: \1 had been down since 40.000s")

    def test_missed_expectations(self):
        words = self.run_words("seed/t0-t5", ("sync=merkle", "versions=timestamp", "cluster.partitions=1"))[1:]
        found = rejoin("explain", *words, "--failure", "expect-T5", "--reseeds", 0)
        self.assertIn("of key-125 through repair", " ".join(found.stdout.split()))
        text = "client: { write: all }\ntimeline: [{ at: 1s, crash: node-3 }, { write: a, expect: ok }]\n"
        self.assertIn("needed 3 replicas, but node-3", " ".join(rejoin(*self.run_words(text, ())).stdout.split()))
        lost = self.report(FAILOVER, "expect.metrics.lost_writes=0")
        self.assertIn("became primary", lost["causes"][lost["unmet"][0]])

    def test_the_timeline_shows_the_failover_the_removal_and_the_end(self):
        rows = {each["label"]: each for each in self.report(FAILOVER, "membership.remove-after=5s")["incidents"]}
        self.assertEqual(list(rows), ["failover", "removal", "end"])
        self.assertTrue(rows["end"]["nodes"][rows["failover"]["what"].split()[0]]["primary"])

    def test_overload(self):
        self.assertRegex(self.cause("overload/retry-storm"), "step stall.* After the faults, .* tries.* in the queue of")
        self.assertIn("KiB of repair data", self.cause("overload/repair-storm"))

    def test_a_slow_network_is_not_called_a_queue(self):
        self.assertNotIn("queue", self.cause("overload/retry-storm", "host.service=1us", "network.latency-by-purpose.foreground=5s"))


class Origins(Case):
    """A cause goes back to a fault, a step or a setting. The scenarios are in causes/."""

    def check(self, name, *patterns, without="They also need", flags=()):
        done = rejoin("run", ROOT / f"tests/e2e/cluster/causes/{name}.yaml", *flags, "--format", "json")
        cause = next(iter(json.loads(done.stdout)["cause_details"].values()))
        self.assertRegex(cause["says"], ".*".join(patterns))
        self.assertNotIn(without, cause["says"])
        return cause

    def test_the_faults_of_a_lost_write_are_confirmed(self):
        self.check("three-wipes", "Reruns confirm the cause: step first with step second with step third$")
        links = self.check("cut-and-wipe", "to node-2 and node-3 at 6.000s")["links"]
        self.assertEqual([(each["kind"], each["parent"], each["steps"], each["state"]) for each in links[:5]], [
            ("write", None, [], "observed"), ("stored", 0, [], "observed"), ("wiped", 1, ["disk"], "confirmed"),
            ("sent", 0, [], "observed"), ("message-cut", 3, ["split"], "confirmed")])

    def test_an_eviction_names_the_accuser(self):
        self.check("false-suspicion", "node-6 had suspected node-2 at 21.781s", "step starved", "down at 25.781s")
        self.check("deaf-accusers", "node-8 had suspected node-1", "to node-8 were delayed", without="disk")

    def test_a_timeout_that_is_shorter_than_the_round_trip(self):
        self.check("eviction-loop", "`membership.timeout` is 100ms", "takes 240ms", "on average every 5s")
        self.check("slow-election", "`raft.election` is 150ms..300ms", "takes 400ms")

    def test_why_nobody_took_over(self):
        self.check("slow-failover", "had not declared node-3 down: that takes 30 failed checks")

    def test_an_isolated_primary_is_not_blamed_for_its_own_campaign(self):
        text = (ROOT / "tests/e2e/cluster/causes/slow-failover.yaml").read_text().replace("format: 1\n", "")
        self.assertIn("30 failed checks", self.report(text.replace("crash:", "isolate:"))["causes"]["majority-serves"])

    def test_a_metric_is_explained_by_what_drove_it_past_its_bound(self):
        def cause(bound):
            return "".join(self.report("""
cluster: { nodes: 3, partitions: 1 }
replicate: primary
membership: { interval: 1s, timeout: 500ms, failures: 5, remove-after: never }
timeline: [{ at: 2s, write: a }, { label: down, at: 5s, crash: primary(a), for: 20s }, write: a]
""" + f"expect: {{ metrics: {{ {bound} }} }}")["causes"].values())

        self.assertRegex(cause("write_latency_p99_ns: { at-most: 1s }"), "redirect .* 5 failed checks")
        self.assertRegex(cause("detection_first_ns: { at-most: 2s }"), "5 failed checks.* confirm the cause: step down")
        self.assertRegex(cause("min_copies: { at-least: 3 }"), r"^node-3 was down from 5.000s")

    def test_an_expected_stale_read_has_links(self):
        report = self.report("seed/t0-t5")
        self.assertEqual(report["cause_details"]["no-stale-read"]["says"], report["reads"][0]["why"])

    def test_an_operation_that_is_still_open_at_the_symptom(self):
        self.check("open-operation", "got no answer within", "waited for its whole in-sync set")

    def test_a_client_that_waits_for_dead_coordinators(self):
        self.check("dead-coordinators", "waited in vain for node-4 and node-6", "`client.try-timeout`", without="raft.election")

    def test_a_setting_that_played_no_part_is_not_blamed(self):
        self.check("forced-cluster", "node-5 became primary", "An operator", without="acks")

    def test_an_outage_is_explained_by_an_operation_that_had_waited(self):
        self.check("long-outage", "no answer within 2s", "whole in-sync set")

    def test_a_short_delay_does_not_explain_a_timeout(self):
        self.check("expired-request", "its clock showed", without="delayed")

    def test_replicas_that_differ_in_a_sibling(self):
        self.check("missing-sibling", "the message was lost", without="the last change")

    def test_an_unclean_election(self):
        self.check("unclean-election", "node-4 had been out of the in-sync set", "`unclean: true`",
                   "node-4 was down from 40.000s", without="durable")

    def test_a_retried_write(self):
        self.check("retried-write", "client-1/135 to node-1", "through node-2", "first try came back", "step split")
        # An expected violation gets no reruns, of which its many faults would need dozens.
        self.check("retry-after-delete", "client-2/74", "through node-3 at 30.650s, after client-1 had read and deleted it",
                   without="unknown", flags=("--set", "expect.violates=[no-stale-read]"))
        self.assertIn("took effect a second time", self.report("cases/retry-dated-anew")["causes"]["linearizable"])

    def test_a_removed_node_on_its_old_map(self):
        self.check("old-map", "node-4 acknowledged it by its old map", "step rm", "old disk at 41.000s, in step boot",
                   without="did not own")

    def test_a_first_copy_that_is_still_running(self):
        self.check("first-copy", "`fetch.throttle`", "to node-2 that began at 5.000s was still running", "step wipe")
        self.check("new-owner", "had not ended", "given partition-0 to node-3", "joined", "step grow", without="wiped")

    def test_a_latency_limit_is_explained_by_an_operation_above_it(self):
        cause = self.check("slow-writes", "of repair data", "removed node-8", without="After the faults")
        self.assertGreater(cause["links"][0]["duration_ns"], 100_000_000)

    def test_a_fault_after_the_symptom_is_not_cited(self):
        cause = self.report("""
cluster: { nodes: 3, partitions: 1 }
timeline:
  - { label: early, at: 1s, isolate: node-3, for: 1s }
  - { write: { key: a, via: node-1 } }
  - { at: 3s, read: { key: a, via: node-3 } }
  - { label: late, at: 5s, isolate: node-2, for: 1s }
  - { write: { key: a, via: node-1 } }
  - { at: 8s, read: { key: a, via: node-2 } }
check: [linearizable]
""")["causes"]["linearizable"]
        self.assertRegex(cause, "Reruns confirm the cause: step early$")


unittest.main()
