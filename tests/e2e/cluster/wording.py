"""Summaries keep every cause, and say each note once."""

import unittest

from support import Case, rejoin


def said(*words):
    done = rejoin(*words)
    return " ".join((done.stdout + done.stderr).split())


class Causes(Case):
    def test_each_of_many_failing_files_has_its_cause(self):
        names = ["why-clock-behind", "why-cut-off", "why-removed", "why-wiped-data", "why-wiped-disk", "t0-t5"]
        names += ["primary-unsent-writes", "primary-returns-empty", "hints-long-outage"]
        blocks = said("run", *names, "--no-expect").split("FAIL ")[1:]
        self.assertGreater(len(blocks), 5)
        for block in blocks:
            self.assertIn("Why: ", block)

    def test_each_search_names_its_violation(self):
        missed = """
cluster: { partitions: 1 }
timeline: [{ at: 1s, crash: node-3 }, write: a, restart: node-3, { after: 1s, read: { key: a, via: node-3, direct: true } }]
check: [no-stale-read]
"""
        files = [self.file(f"name: copy-{n}{missed}") for n in range(5)]
        text = said("fuzz", *files, "--runs", 1, "--no-shrink", "--save-dir", files[0].parent / "found")
        self.assertEqual(text.count("returned NOT FOUND"), 5, text)

    def test_every_missed_expectation_is_listed(self):
        names = ("elections", "members_removed", "bytes", "acknowledged_writes")
        text = said("run", "t0-t5", *(f"--set=expect.metrics.{name}={{at-most: 0}}" for name in names))
        for name in names:
            self.assertIn(f"metric {name} is", text)

    def test_explain_prefers_the_failure_that_was_not_expected(self):
        text = said("explain", "t0-t5", "--reseeds", 0, "--set", "expect.metrics.members_removed={at-most: 0}")
        self.assertIn("Failure: metric members_removed is 1", text)

    def test_a_majority_write_waits_for_the_only_follower(self):
        file = self.file("""
cluster: { nodes: 3, partitions: 1, replication: 2, capacity: { node-3: 0 }, prefer-primary: node-1 }
sync: mongodb
timeline: [{ at: 10s, crash: node-2 }, { at: 40s, write: key-1 }]
check: [operations-succeed]
""")
        text = said("run", file)
        self.assertIn("needed 2 replicas, but node-2 had been down since 10.000s", text)
        self.assertEqual(rejoin(*text.partition("Next (trace): rejoin ")[2].split()).returncode, 1)

    def test_the_only_copy_is_down(self):
        file = self.file("""
cluster: { nodes: 3, partitions: 1, replication: 1 }
membership: { remove-after: never }
replicate: primary
timeline: [{ at: 5s, crash: primary(key-1) }, { at: 40s, write: key-1 }]
check: [operations-succeed]
""")
        self.assertIn("in sync: node-3 had been down since 5.000s", said("run", file))

    def test_a_failover_names_what_happened_to_the_leader(self):
        for fault, cause in (("crash", "had been down since 5.000s"), ("pause", "was paused (step hit)")):
            file = self.file(f"""
cluster: {{ nodes: 3, partitions: 1 }}
replicate: raft
timeline: [{{ label: hit, at: 5s, {fault}: primary(key-1), for: 8s }}, {{ write: key-1 }}]
expect: {{ metrics: {{ failovers: {{ at-most: 0 }} }} }}
""")
            self.assertIn(cause, said("run", file))

    def test_a_harmless_fault_does_not_hide_the_cause_of_a_failover(self):
        for fault, cause in (
            ("isolate: node-3, for: 20s", "(step hit)"),
            ("restart: node-3", "node-3 had restarted at 5.000s"),
        ):
            for label in ("a-delay", "z-delay"):
                file = self.file(f"""
cluster: {{ nodes: 3, partitions: 1 }}
membership: {{ remove-after: never }}
replicate: primary
timeline:
  - {{ label: {label}, at: 2s, slow-link: {{ extra: 1ms }}, for: 30s }}
  - {{ label: hit, at: 5s, {fault} }}
  - {{ at: 30s, write: key-1 }}
expect: {{ metrics: {{ failovers: {{ at-most: 0 }} }} }}
""")
                self.assertIn(cause, said("run", file))

    def test_a_warning_names_the_setting_that_gives_up_a_guarantee(self):
        self.assertIn("because `acks: primary` does not wait", said("run", "primary-unsent-writes", "--no-expect"))


class Words(Case):
    def test_a_suggestion_is_not_buried_in_a_list(self):
        for setting, words in (
            ("goal={minimize: repair-byte}", "? see `rejoin list metrics`"),
            ("check=[linearisable]", "`linearizable`? see `rejoin list invariants`"),
            ("timeline.T1={crahs: node-1}", "`crash`? see `rejoin list faults`"),
            ("cluster.roles={}", "`roles` is empty"),
            ("replicate=[a]", "expected one of: primary, quorum, raft"),
            ("timeline=[write: key-1, read: key-1]", "these steps need labels"),
        ):
            self.rejected(words, "seed/t0-t5", setting)

    def test_explain_knows_names_as_files_spell_them(self):
        for name, words in (
            ("network", "Listed under fields"),
            ("raft", "Listed under fields"),
            ("redundant-after", "Listed under metrics"),
            ("primary", " min-in-sync integer"),
        ):
            self.assertIn(words, said("explain", name))

    def test_a_fault_without_effect_is_noted_once(self):
        file = self.file("timeline: [write: key-1, { at: 9s, slow-disk: node-1, for: 1ms }]\ncheck: replicas-converge")
        text = said("run", file, "--set", "expect.vacuous=[slow-disk]")
        self.assertEqual(text.count("had no effect"), 1, text)

    def test_a_fault_without_a_target_is_not_listed_again(self):
        file = self.file("""
cluster: { nodes: 3, partitions: 1 }
membership: { remove-after: never }
replicate: primary
timeline: [{ at: 1s, write: key-1..key-5 }, { at: 5s, crash: node-1 }, { promote: node-1 }]
""")
        text = said("run", file)
        self.assertIn("found nothing to act on", text)
        self.assertNotIn("had no effect", text)


if __name__ == "__main__":
    unittest.main()
