"""Lasting faults, spot reads, and correct systems that the checks of availability and growth must accept."""

import unittest

from support import Case, rejoin

LOAD = "{ workload: { keys: key-1..key-9, for: 40s, think: 500ms } }"
SERVES = "check: [majority-serves, failover-is-timely]\n"
SLOW_COPY = """cluster: { partitions: 1 }
preload: { keys: key-1..key-800, value-size: 1KiB }
fetch: { throttle: 10KiB, chunk: 4KiB }
"""
WIPE = "{ at: 1s, restart: { target: node-3, wipe: true } }"


class LastingFaults(Case):
    def test_every_seed_keeps_exactly_a_minority_out(self):
        for faults in ("faults: { crash: { target: leader } }", "faults: { isolate: {} }", "tolerates: [kills, cluster-kills]"):
            nemesis = f"nemesis: {{ from: 1s, until: 8s, lasting: 100%, {faults} }}\n"
            self.passing(f"cluster: {{ partitions: 2 }}\n{nemesis}timeline: [{LOAD}]\n{SERVES}", "trials=6")

    def test_a_cluster_without_a_spare_node_gets_a_warning(self):
        nemesis = "nemesis: { mode: outages, lasting: 100%, faults: { crash: {} } }\n"
        done = rejoin("validate", self.file(f"cluster: {{ replication: 2 }}\n{nemesis}timeline: [{LOAD}]\n{SERVES}"))
        self.assertIn("`nemesis.lasting` has no effect", done.stdout + done.stderr)

    def test_service_before_a_fault_proves_nothing(self):
        report = self.report(f"timeline: [{LOAD}, {{ crash: nodes }}]\n{SERVES}")
        self.assertEqual(report["verdict"], "vacuous")

    def test_the_bound_of_the_file_applies(self):
        text = f"cluster: {{ partitions: 1 }}\nreplicate: primary\nclient: {{ timeout: 5s }}\ntimeline: [{{ at: 1s, crash: primary(key-1) }}, {LOAD}]\n"
        self.assertEqual(self.broken(text + "check: [majority-serves: { within: 1s }]\n"), {"majority-serves"})
        self.passing(text + "check: [majority-serves: { within: 30s }]\n")

    def test_a_dead_site_is_an_outage_like_any_other(self):
        sites = "topology: { sites: { a: [node-1, node-2, client-1], b: node-3 }, links: [{ between: [a, b], latency: 2ms }] }\n"
        self.passing(f"{sites}timeline: [{{ at: 1s, site-down: b }}, {LOAD}]\n{SERVES}")


class ClientsView(Case):
    @staticmethod
    def scenario(store, fault, within="0s", load="for: 60s, think: 500ms"):
        return f"""cluster: {{ partitions: 1 }}
membership: {{ remove-after: never }}
{store}
timeline: [write: key-1, {{ at: 2s, background: true, workload: {{ keys: key-1, {load} }} }}, {{ at: 5s, {fault} }}]
check: [majority-serves: {{ within: {within} }}]
"""

    def text(self, scenario, *flags):
        return " ".join(rejoin("run", self.file(scenario), *flags).stdout.split())

    def test_an_operation_that_waits_through_the_outage_counts(self):
        store = "replicate: primary\nclient: { timeout: 1m, try-timeout: 30s }"
        for fault in "crash: primary(key-1)", "pause: primary(key-1), for: 4s":
            self.assertEqual(self.broken(self.scenario(store, fault, "3s")), {"majority-serves"})
        self.assertEqual(self.broken(self.scenario(store, fault, "5s")), set())

    def test_neither_maintenance_nor_a_backlog_extends_a_stated_bound(self):
        store = "versions: hlc\nclient: { write: all }\nhost: { service: 10us }"
        for steps in ("crash: node-3, for: 8s }, { at: 9s, backup: node-1",
                      "isolate: node-3, for: 12s }, { at: 5s, pause: node-3, for: 4s"):
            self.assertEqual(self.broken(self.scenario(store, steps, "6s")), {"majority-serves"})

    def test_think_time_does_not_count(self):
        self.passing(self.scenario("replicate: raft", "crash: primary(key-1)", "5s", "for: 60s, think: 12s"))

    def test_no_setting_exempts_a_stated_bound(self):
        deaf = "isolate: { target: primary(key-1), direction: in }"
        for store, fault, code in (("versions: hlc\nclient: { write: all }", "crash: node-3", "too-few-owners"),
                                   ("replicate: raft\nraft: { check-quorum: false }", deaf, "one-way-cut")):
            self.assertEqual(self.broken(self.scenario(store, fault, "15s")), {"majority-serves"})
            summary, full = (self.text(self.scenario(store, fault), *flags) for flags in ((), ("-v",)))
            self.assertRegex(summary, r"Not counted: \d+ violations?, because ")
            self.assertNotIn(code, summary)
            self.assertIn(f"({code})", full)

    def test_reads_are_checked_while_the_fences_are_open(self):
        for within in "0s", "5s":
            self.passing(self.scenario("sync: cassandra", "crash: node-3", within, "for: 3m, think: 2s, mix: { read: 100% }"))

    def test_a_step_that_names_the_dead_node_asks_nothing_of_the_majority(self):
        steps = "[{ at: 1s, crash: node-3 }, { write: { keys: [a, b], via: node-3 } }, { write: a }]"
        self.passing(f"timeline: {steps}\ncheck: [majority-serves: {{ within: 3s }}]\n")

    def test_the_report_states_the_derived_bound(self):
        lasting = self.scenario("replicate: raft", "crash: node-3")
        bound = f"{self.passing(lasting)['scope']['bounds_ns']['majority-serves'] // 10**6}ms"
        self.assertIn(f"majority-serves (within {bound})", self.text(lasting))
        self.assertIn(f"held (within {bound})", self.text(lasting, "-v"))
        self.assertRegex(self.text(self.scenario("replicate: raft", "crash: node-3, for: 2s")), f"^VACUOUS.* for {bound}")


class CorrectSystems(Case):
    def test_heavy_loss_has_no_bound(self):
        self.assertEqual(self.broken(f"network: {{ loss: 30% }}\ntimeline: [{{ at: 1s, crash: node-3 }}, {LOAD}]\n{SERVES}"), set())

    def test_a_slow_host_may_work_off_the_backlog_of_a_pause(self):
        steps = "timeline: [{ at: 1s, crash: node-3 }, { pause: node-1, for: 20m }, { at: 21m, write: a }]\n"
        self.assertEqual(self.broken(f"host: {{ service: 2ms }}\n{steps}{SERVES}"), set())

    def test_a_fence_may_wait_for_a_slow_copy(self):
        store = "versions: hlc\nsync: rejoin-sync\nread-fence: fence\nclient: { write: quorum, read: all }\n"
        self.assertEqual(self.broken(f"{SLOW_COPY}{store}timeline: [{WIPE}, {LOAD}]\n{SERVES}"), set())

    def test_late_first_steps_of_a_recovery_are_no_unrest(self):
        quiet = "check: [idle-cluster-is-quiet]\n"
        self.passing(f"{SLOW_COPY}replicate: raft\ntimeline: [{WIPE}]\n{quiet}")
        self.passing("cluster: { nodes: 4, partitions: 4, rebalance-delay: 90s }\ntimeline: [{ write: a }, { crash: node-3 }]\n" + quiet)

    def test_the_only_owner_collects_its_tombstones_after_the_delay(self):
        text = """cluster: { nodes: 1, replication: 1 }
versions: hlc
sync: merkle
timeline: [{ write: a }, { delete: a }, { after: 30s }]
check: [storage-is-bounded, collections-justified]
expect: { metrics: { tombstones-kept: 0, disk-space-bytes: { at-least: 1 } } }
"""
        for rule in ("all-ack, ack-delay: 2s", "after-repair, repair-delay: 2s"):
            self.passing(f"{text}tombstones: {{ rule: {rule} }}\n")

    def test_a_member_may_lag_while_no_leader_can_be_elected(self):
        text = """cluster: { nodes: 5 }
timeline: [{ at: 1s, remove: node-5 }, { after: 5s, crash: [node-3, node-4] }, { restart: [node-1, node-2] }]
check: [membership-agrees]
"""
        self.assertEqual(self.broken(text), set())


class GrayMinority(Case):
    def test_a_stated_bound_holds_while_one_node_is_impaired(self):
        for faults in ("{ at: 3s, slow-disk: { target: node-3, extra: 1m } }",
                       "{ at: 3s, isolate: node-3 }, { crash-loop: { target: node-3, up: 2s, down: 2s } }",
                       "{ at: 3s, isolate: node-3 }, { clock-drift: { target: node-3, rate: +10ppm }, may-miss: true }"):
            text = f"""cluster: {{ partitions: 1 }}
versions: hlc
membership: {{ remove-after: never }}
client: {{ write: all, try-timeout: 500ms, timeout: 3s }}
timeline: [{{ write: a }}, {faults}, {{ workload: {{ keys: a, for: 20s, think: 200ms }} }}]
check: [{{ majority-serves: {{ within: 5s }} }}]
"""
            self.assertEqual(self.broken(text), {"majority-serves"}, faults)
            self.passing(text, "client.write=quorum")


class SpotReads(Case):
    def test_they_find_the_one_missed_key_without_a_read_step(self):
        text = """cluster: { clients: 2, partitions: 1 }
versions: hlc
client: { write: quorum }
timeline: [{ write: key-1..key-30 }, { crash: node-3 }, { write: key-7 }, { after: 1m, restart: node-3 }, { after: 10s }]
limits: { spot-reads: true }
check: [no-stale-read-after-repair]
"""
        self.assertEqual([each["key"] for each in self.report(text)["violations"]], ["key-7"])
        self.passing(text, "sync=rejoin-sync")


unittest.main()
