"""The report of a search says how much it checked, and keeps undecided seeds apart from failures."""

import json
import unittest
from pathlib import Path
from xml.etree import ElementTree

from support import Case, rejoin

STORE = "cluster: { nodes: 3, partitions: 1 }\nversions: timestamp\n"
READS = f"""{STORE}
sync: merkle
client: {{ write: quorum, read: quorum }}
check: [no-stale-read, replicas-converge]
timeline:
  - {{ at: 1s, write: a }}
  - {{ at: 3s, read: a }}
"""
SLOW_COPY = f"""{STORE}
sync: rejoin-sync
preload: {{ keys: key-1..key-300, value-size: 4KiB }}
fetch: {{ chunk: 16KiB }}
network: {{ link-bandwidth: 16KiB }}
raft: {{ election: 5s..8s, heartbeat: 1s }}
membership: {{ remove-after: never }}
timeline:
  - {{ at: 11s, pause: node-3, for: 10ms }}
  - {{ at: 15s, restart: {{ target: node-2, wipe: true }} }}
limits: {{ settle: 40s }}
check: [replicas-converge]
"""


class Search(Case):
    def search(self, file, *flags, runs=2):
        """Returns the JSON report, and keeps the text of each format in `self.said`."""
        paths = {kind: file.with_name(kind) for kind in ("json", "jsonl", "text", "junit", "html", "sarif")}
        outputs = [word for kind, path in paths.items() for word in ("--out", f"{kind}={path}")]
        done = rejoin("fuzz", file, "--runs", runs, "-j", 1, "--save-dir", file.with_name("saved"), *outputs, *flags)
        self.assertIn(done.returncode, (0, 1), done.stderr)
        self.said = {"screen": done.stdout} | {kind: path.read_text() for kind, path in paths.items()}
        report = json.loads(self.said["json"])
        self.assertEqual(done.returncode, int(report["verdict"] != "pass"))
        return report

    def says(self, part, expected=True):
        for kind in "screen", "text", "junit", "html":
            self.assertEqual(part in " ".join(self.said[kind].split()), expected, (kind, self.said["screen"]))


class Shares(Search):
    def test_only_checks_after_a_fault_count(self):
        for time, seeds in ("2s", 2), ("4s", 0):
            report = self.search(self.file(READS + f"  - {{ at: {time}, restart: node-3 }}"))
            self.assertEqual(report["verdict"], "pass")
            self.assertEqual([report["checked_in"][name] for name in ("no-stale-read", "replicas-converge")], [seeds, 2])
            self.says("Checked after a fault took effect")
            self.says("under 5% of the seeds checked no-stale-read (0 seeds)", seeds == 0)

    def test_a_fault_counts_from_its_first_effect(self):
        steps = "  - { at: 2s, slow-disk: { target: node-3, factor: 2 }, for: 5s }\n  - { at: 5s, write: b }"
        report = self.search(self.file(READS + steps))
        self.assertEqual((report["seeds_with"]["fault"], report["checked_in"]["no-stale-read"]), (2, 0))

    def test_maintenance_is_no_fault(self):
        report = self.search(self.file(READS + "  - { at: 4s, repair: node-3 }\n  - { backup: node-1 }"))
        self.assertEqual((report["seeds_with"]["fault"], report["checked_in"]["no-stale-read"]), (0, 2))
        self.says("Checked with no fault in effect")

    def test_a_restart_is_no_periodic_pass(self):
        file = self.file(READS + "  - { at: 2s, restart: node-3 }")
        for period, seeds in ("1h", [2, 0]), ("1s", [2, 2]), ("0s", [0, 0]):
            counts = self.search(file, "--set", f"sync.merkle.period={period}")["seeds_with"]
            self.assertEqual([counts["periodic_repair"], counts["periodic_pass"]], seeds)
            self.says("no periodic pass ran", period == "1h")

    def test_a_failing_search_says_that_no_pass_ran(self):
        file = self.file(READS + "  - { at: 4s, restart: { target: node-3, wipe: true } }")
        report = self.search(file, "--set", "sync.merkle.on-return=false", "--no-shrink")
        self.assertEqual(report["verdict"], "fail")
        self.says("no periodic pass ran")


class Undecided(Search):
    def undecided(self, file, *flags):
        report = self.search(file, *flags)
        self.assertEqual((report["verdict"], report["failed"], report["failures"]), ("unknown", 0, []))
        self.assertNotRegex(self.said["screen"] + self.said["text"], r"FAIL|(?<!membership\.)[Ff]ailure|(?<!node that )fails")
        return report

    def test_a_seed_is_saved_shrunk_and_replayed(self):
        file = self.file(SLOW_COPY)
        report = self.undecided(file, "-x")
        self.assertEqual((report["ran"], report["stopped"]), (1, "reached the limit of 1 undecided seed"))
        [group] = report["undecided"]
        self.assertEqual(json.loads(self.said["jsonl"])["signature"], group["signature"])
        self.assertEqual([each.get("type") for each in ElementTree.fromstring(self.said["junit"]).iter("failure")], ["unknown"])
        shrunk = Path(group["saved"]).read_text()
        self.assertIn("settle: 40s", shrunk)
        self.assertNotIn("pause", shrunk)
        self.assertRegex(rejoin("run", group["saved"]).stdout, "^UNKNOWN")

        again = self.undecided(file)
        self.assertEqual([each["outcome"] for each in again["replayed"]], ["is undecided"])
        self.assertEqual([each["ruleId"] for each in json.loads(self.said["sarif"])["runs"][0]["results"]], ["unknown"])
        self.assertRegex(rejoin("campaign", "report", file.with_name("saved")).stdout, "undecided +unknown-")

        longer = self.search(file, "--set", "limits.settle=10m")
        self.assertEqual((longer["verdict"], len(longer["not_replayed"])), ("pass", 1))

    def test_shrink_takes_an_undecided_run(self):
        file = self.file(SLOW_COPY)
        small = file.with_name("small.yaml")
        self.assertEqual(rejoin("shrink", file, "-j", 1, "--save", small).returncode, 0)
        self.assertRegex(rejoin("run", small).stdout, "^UNKNOWN")
        self.assertEqual(rejoin("run", small, "--bisect").returncode, 1)
        self.assertRegex(rejoin("run", small, "--set", "limits.settle=10m").stdout, "^PASS")

    def test_a_saved_unfinished_order_stays_undecided(self):
        file = self.file(STORE + "timeline: [{ at: 1s, crash: [node-2, node-3] }, { remove: { target: node-3, timeout: 5s } }]")
        [group] = self.undecided(file)["undecided"]
        self.assertRegex(rejoin("run", group["saved"]).stdout, "^UNKNOWN")
        self.assertEqual([each["outcome"] for each in self.undecided(file)["replayed"]], ["is undecided"])


unittest.main()
