"""Every report gives the same cause, a suggested cure works, and shrinking keeps the cause."""

import json
import re
import shlex
import unittest
from xml.etree import ElementTree

from support import Case, rejoin

MISSED = """
cluster: { nodes: 3, partitions: 1 }
timeline:
  - { label: cut, at: 1s, isolate: node-3, for: 2s }
  - { label: load, write: { key: key-1, via: node-1 } }
  - { label: stall, at: 10s, pause: node-3, for: 1s }
  - { label: look, read: { key: key-1, via: node-3, direct: true } }
check: [no-stale-read]
"""
CLOCK = """
cluster: { nodes: 3, replication: 3 }
sync: cassandra
client: { write: quorum, read: quorum }
timeline:
  - { label: ntp, at: 1s, clock-offset: { target: node-2, by: -30s }, for: 1m }
  - { label: insert, write: key-1..key-30 }
  - { label: update, after: 2s, write: key-1..key-30 }
  - { label: look, after: 2s, read: key-1..key-30 }
check: [no-stale-read, acknowledged-writes-survive]
"""
WIPED = """
cluster: { nodes: 3, partitions: 1 }
timeline:
  - { label: load, write: key-1..key-130 }
  - { label: wipe, after: 1s, restart: { target: nodes, wipe: data } }
check: [acknowledged-writes-survive]
"""
FAILOVER = """
cluster: { nodes: 5, partitions: 1, replication: 2, capacity: { node-1..node-3: 0 }, prefer-primary: node-4 }
raft: { voters-max: 3 }
membership: { remove-after: never }
replicate: { primary: { acks: in-sync, lag: 10s, unclean: true } }
timeline:
  - { label: load, at: 2s, write: key-1..key-10 }
  - { label: link, at: 5s, partial-partition: { one: node-4, other: node-5 }, for: 40s }
  - { label: alone, at: 25s, write: key-11..key-20 }
  - { label: dies, at: 30s, crash: node-4, for: 2m }
  - { label: look, at: 80s, read: key-1..key-20 }
check: [acknowledged-writes-survive]
"""
EVICTIONS = """
cluster: { nodes: 3, partitions: 4 }
versions: hlc
sync: merkle
membership: { interval: 1s, timeout: 100ms, failures: 3 }
raft: { heartbeat: 300ms, election: 2s..4s }
topology:
  sites: { eu: node-1..node-2, ap: node-3 }
  links: [{ between: [eu, ap], latency: 120ms }]
timeline:
  - { write: key-1 }
  - { at: 90s, wait: true }
check: [idle-cluster-is-quiet]
"""
SCALED = """
cluster: { nodes: 3, partitions: 4, replication: 3 }
membership: { remove-after: never }
raft: { heartbeat: 1s, election: 3s..6s }
versions: timestamp
client: { write: quorum, read: quorum }
preload: { keys: key-1..key-800, value-size: 1KiB, scale: 4 }
timeline:
  - { label: load, at: 5s, background: true, workload: { for: 30s, rate: 4/s } }
  - { label: replace, at: 30s, restart: { target: node-3, wipe: data } }
check: [acknowledged-writes-survive, replicas-converge]
candidates: { hints: hinted-handoff, merkle: merkle }
goal: { minimize: repair-bytes }
"""
# A wrong clock and a cut each cause a stale read, and both reads have the same signature.
TWO_BUGS = """
cluster: { nodes: 3, partitions: 1 }
versions: timestamp
timeline:
  - { label: insert, at: 1s, write: { keys: key-1..key-2, via: node-1 } }
  - { label: cut, at: 2s, isolate: node-3, for: 1s }
  - { label: missed, write: { key: key-2, via: node-1 } }
  - { label: ntp, at: 4s, clock-offset: { target: node-2, by: -30s }, for: 1s }
  - { label: ignored, write: { key: key-1, via: node-2 } }
  - { label: look, at: 6s, read: { keys: key-1..key-2, via: node-3, direct: true } }
check: [no-stale-read]
"""
# Each cut causes a stale read, and the two reads have different signatures.
EARLY_AND_LATE = """
cluster: { nodes: 3, partitions: 1 }
timeline:
  - { label: insert, at: 1s, write: { key: old, via: node-1 } }
  - { label: early, at: 2s, isolate: node-3, for: 1s }
  - { label: create, write: { key: new, via: node-1 } }
  - { label: first, at: 4s, read: { key: new, via: node-3, direct: true } }
  - { label: late, at: 10s, isolate: node-2, for: 1s }
  - { label: update, write: { key: old, via: node-1 } }
  - { label: second, at: 12s, read: { key: old, via: node-2, direct: true } }
check: [no-stale-read]
"""
FULL_DISKS = """
cluster: { nodes: 3, replication: 2, partitions: 16 }
versions: timestamp
sync: rejoin-sync
disk: { capacity: 540KiB }
timeline:
  - { label: load, write: { keys: key-1..key-60, value-size: 10KiB, level: all } }
  - { label: dies, at: 5s, crash: node-3 }
  - { label: look, at: 30s, read: key-1..key-60 }
check: [acknowledged-writes-survive]
"""


def flat(text):
    return " ".join(text.split())


def page_data(path):
    return json.loads(re.search(r'id="rejoin-data">(.*?)</script>', path.read_text(), re.DOTALL)[1])


def sarif_results(path):
    return json.loads(path.read_text())["runs"][0]["results"]


def outputs(file, *formats):
    return [word for name in formats for word in ("--out", f"{name}={file.with_name(name)}")]


def as_json(*words):
    return json.loads(rejoin(*words, "--out", "json=-").stdout)


class SameCause(Case):
    def test_all_reports_of_a_run_and_explain_agree(self):
        file = self.file(CLOCK)
        screen = flat(rejoin("run", file, *outputs(file, "json", "text", "markdown", "sarif", "html")).stdout)
        report = json.loads(file.with_name("json").read_text())
        name = as_json("explain", file, "--reseeds", 0, "-j", 1)["failure"]["name"]
        cause = report["causes"][name]
        self.assertTrue(report["cause_details"][name]["links"])
        self.assertTrue(screen.split("Why: ")[1].startswith(cause), screen)
        self.assertIn(cause, flat(file.with_name("text").read_text()))
        self.assertIn(cause, file.with_name("markdown").read_text().replace("\\", ""))
        self.assertIn(cause, [each["properties"]["cause"] for each in sarif_results(file.with_name("sarif"))])
        page = page_data(file.with_name("html"))
        self.assertEqual(page["causes"][0]["text"], cause)
        self.assertIn(report["causes"]["no-stale-read"], [each["why"] for each in page["operations"]])

    def test_json_has_the_causes_of_the_trial_that_failed(self):
        scenario = MISSED.replace("isolate: node-3", "loss: { share: 30% }")
        verdicts = [each["verdict"] for each in self.report(scenario, "trials=12")["runs"]]
        seed = next(n for n in range(1, 12) if verdicts[n - 1 : n + 1] == ["pass", "fail"])
        report = self.report(scenario, f"seed={seed}", "trials=2")
        self.assertEqual(report["causes"], self.report(scenario, f"seed={seed + 1}")["causes"])
        self.assertEqual(report["cause_seed"], seed + 1)

    def test_a_search_gives_the_cause_of_the_saved_file(self):
        file = self.file(MISSED)
        search = ["fuzz", file, "--runs", 1, "-j", 1, "--save-dir", file.with_name("saved")]
        for flags in (["--no-shrink"], []):
            screen = rejoin(*search, *flags, *outputs(file, "json", "text", "junit", "github", "sarif", "html")).stdout
            report = json.loads(file.with_name("json").read_text())
            (failure,) = report["failures"]
            run = as_json("run", failure["saved"])
            cause = run["causes"]["no-stale-read"]
            self.assertIn(f"{run['violations'][0]['says']} Why: {cause}.", flat(screen))
            self.assertEqual(failure["cause_details"], run["cause_details"]["no-stale-read"])
            for name in ("text", "github"):
                self.assertIn(cause, flat(file.with_name(name).read_text()))
            self.assertIn(cause, ElementTree.parse(file.with_name("junit")).find(".//failure").text)
            self.assertIn(cause, sarif_results(file.with_name("sarif"))[0]["message"]["text"])
            self.assertEqual(page_data(file.with_name("html"))["failures"][0]["cause"], [f"Why: {cause}."])
        self.assertTrue(report["replayed"][0]["cause"])

    def test_each_failure_of_one_seed_has_its_own_cause_times_and_commands(self):
        file = self.file(EARLY_AND_LATE)
        rejoin("fuzz", file, "--runs", 1, "-j", 1, "--no-shrink", "--save-dir", file.with_name("saved"),
               *outputs(file, "json", "html"))
        failures = json.loads(file.with_name("json").read_text())["failures"]
        pages = page_data(file.with_name("html"))["runs"]
        rejoin("run", file, *outputs(file, "sarif"))
        results = sarif_results(file.with_name("sarif"))
        for failure, result, (step, key, second) in zip(failures, results, (("early", "new", 4), ("late", "old", 12)),
                                                        strict=True):
            details = failure["cause_details"]
            self.assertEqual(details["minimal_sets"], [[step]])
            self.assertEqual(details["symptom"]["at_ns"] // 10**9, second)
            self.assertEqual(failure["symptom"], failure["says"])
            self.assertEqual(result["properties"]["cause"], failure["cause"])
            page = json.loads(pages["0/" + failure["signature"]])
            self.assertEqual((page["violations"][0]["key"], page["causes"][0]["text"]), (key, failure["cause"]))
            report = flat(rejoin("run", failure["saved"], "-v").stdout)
            self.assertIn(failure["cause"], report)
            self.assertIn(f"--trace key={key} ", report)
        explained = as_json("explain", failures[1]["saved"], "--reseeds", 0, "-j", 1)
        self.assertEqual(explained["causes"], [["late"]])
        self.assertNotIn("early", json.dumps(explained["chain"]))

    def test_a_regression_has_its_cause(self):
        file = self.file(MISSED)
        healthy = self.file("timeline: [{ write: a }]\n")
        done = rejoin("fuzz", healthy, "--runs", 1, "--save-dir", file.with_name("saved"), "--regression", file)
        self.assertIn(self.report(MISSED)["causes"]["no-stale-read"], flat(done.stdout))

    def test_a_scaled_comparison_names_the_wiped_disk(self):
        self.assertRegex(flat(rejoin("compare", self.file(SCALED), "--seeds", 1, "-j", 1, "--no-hazards").stdout), "Why.*wiped")


class FirstScreen(Case):
    def screen(self, scenario, *flags):
        return rejoin("run", self.file(scenario), *flags).stdout

    def test_the_timeline_keeps_the_failover_the_read_and_the_nodes_of_the_cause(self):
        screen = self.screen(FAILOVER)
        for label in ("link", "alone", "dies", "(failover)", "look"):
            self.assertIn(f"\n  {label}  ", screen)
        self.assertRegex(screen, r"\n  step .* node-4 +node-5\n")
        self.assertLessEqual(len(screen.splitlines()), 35)

    def test_a_large_cluster_has_columns_for_the_nodes_of_the_cause(self):
        self.assertRegex(self.screen(MISSED.replace("nodes: 3", "nodes: 8, replication: 8")), r"\n  step .* node-3\n")

    def test_a_row_shows_no_keys_that_arrived_after_its_time(self):
        rows = self.report("""
cluster: { nodes: 4, initial-members: 2, replication: 4, partitions: 4, rebalance: staged }
versions: timestamp
timeline:
  - { label: app, background: true, workload: { keys: key-1..key-9, for: 2s, rate: 20/s } }
  - { label: grow, at: 5s, join: [node-3, node-4] }
  - { label: later, at: 9s, wait: true }
""")["transitions"]
        keys = {row["label"]: [node["keys"] for node in row["nodes"].values()] for row in rows}
        self.assertEqual((set(keys["app"]), keys["grow"][2:]), ({0}, [0, 0]))
        self.assertEqual(keys["later"], [keys["grow"][0]] * 4)

    def test_a_vacuous_run_says_what_became_of_its_operations(self):
        down = "timeline: [{ at: 1s, crash: nodes, for: 1m }, { write: key-1..key-2 }]\n"
        half = "timeline: [{ write: a }, { at: 1s, crash: node-2, for: 1m }, { read: { key: a, level: all } }]\n"
        for scenario, reason in (
            ("timeline: [{ write: a }]\ncheck: [no-stale-read]\n", "no step reads"),
            ("timeline: [{ write: a }]\ncheck: [no-resurrection]\n", "no step deletes"),
            ("timeline: [{ write: a }]\n", "`check` lists none"),
            (down + "check: [acknowledged-writes-survive]\n", "all 2 writes timed out while every node was down"),
            (half + "check: [linearizable]\n", "the only read was refused while node-2 was down"),
        ):
            self.assertRegex(flat(self.screen(scenario)), "^VACUOUS .*" + reason)
        file = self.file(down + "check: [acknowledged-writes-survive]\n")
        search = rejoin("fuzz", file, "--runs", 1, "-j", 1, "--save-dir", file.with_name("saved"))
        self.assertIn("while every node was down", flat(search.stdout))

    def test_a_repeated_incident_does_not_fill_the_screen(self):
        self.assertEqual(self.screen(EVICTIONS).count("(removal)"), 3)

    def test_violations_beyond_the_limit_of_a_checker_are_counted(self):
        self.assertIn("(first of 130)", self.screen(WIPED))
        self.assertIn(": 130 times", self.screen(WIPED, "-v"))

    def test_a_late_answer_has_its_own_time(self):
        self.assertRegex(flat(self.screen(MISSED)), r"At 11\.000s \(look\).*The read began at 10\.000s")

    def test_a_warning_names_the_preset(self):
        self.assertIn("Warning: cassandra does not guarantee", self.screen(CLOCK))


class Cures(Case):
    def suggestion(self, scenario):
        return re.findall(r"Next \((.*?)\): +(.*)", rejoin("run", self.file(scenario)).stdout)[-1]

    def test_the_setting_in_the_cause_is_offered_and_passes(self):
        _, command = self.suggestion(CLOCK)
        self.assertTrue(command.endswith(".yaml --set client.timestamps=client"), command)
        self.assertEqual(rejoin(*shlex.split(command)[1:]).returncode, 0)

    def test_the_first_example_offers_the_repair_that_a_rerun_finds(self):
        for file in ("t0-t5", self.file("extends: builtin:seed/t0-t5.yaml\n")):
            command = rejoin("run", file).stdout.splitlines()[-1].split(":", 1)[1]
            self.assertTrue(command.endswith(".yaml --sync rejoin-sync --no-expect"), command)
            self.assertEqual(as_json(*shlex.split(command)[1:])["violations"], [])

    def test_the_first_example_has_a_cause_for_each_violation(self):
        report = as_json("run", "t0-t5")
        self.assertIn("replicas-converge", report["causes"])
        self.assertEqual(set(report["causes"]), {each["invariant"] for each in report["violations"]})

    def test_a_repair_that_does_not_help_is_not_offered(self):
        for expectation in ("", "expect: { violates: [acknowledged-writes-survive] }\n"):
            self.assertEqual(self.suggestion(WIPED + expectation)[0], "trace")

    def test_ignoring_a_missed_expectation_is_no_cure(self):
        scenario = "sync: rejoin-sync\ntimeline: [{ write: a }]\nexpect: { metrics: { messages: { at-most: 1 } } }\n"
        self.assertEqual(self.suggestion(scenario)[0], "trace")

    def test_a_change_that_passes_while_reads_miss_their_writes_is_no_cure(self):
        self.assertEqual(self.report(FULL_DISKS)["verdict"], "fail")
        self.assertNotIn("--sync none", self.suggestion(FULL_DISKS)[1])

    def test_preloaded_keys_do_not_prevent_a_cure(self):
        scenario = MISSED.replace("no-stale-read", "replicas-converge") + "preload: { keys: key-1..key-10001 }\n"
        label, command = self.suggestion(scenario)
        self.assertEqual(label, "with repair")
        self.assertEqual(as_json(*shlex.split(command)[1:])["metrics"]["stale_keys"], 0)


class Shrinking(Case):
    def test_the_first_of_two_bugs_stays_whatever_the_number_of_workers(self):
        file = self.file(TWO_BUGS)
        small = file.with_name("small.yaml")
        screen = flat(rejoin("shrink", file, "-j", 1, "--save", small).stdout)
        self.assertIn("clock-offset", small.read_text())
        self.assertIn("1 key, 1 fault", screen)
        self.assertIn(as_json("run", small)["causes"]["no-stale-read"], screen)
        self.assertEqual(rejoin("shrink", file, "-j", 3).stdout, small.read_text())


unittest.main()
