"""`rejoin fuzz everything`, and the sections `features` and `knobs` behind it."""

import itertools
import json
import re
import tempfile
import unittest
from pathlib import Path

from support import Case, rejoin

SPACE = {
    "replicate": ("quorum", "primary", "raft"),
    "versions": ("none", "hlc", "dvv"),
    "conflict": ("natural", "siblings"),
    "sync": ("none", "read-repair"),
    "store.fsync": ("always", "1s"),
}
PLAIN = "cluster: { partitions: 1 }\ntimeline: [{ at: 1s, write: a }]\ncheck: [one-map-an-epoch]\n"
SMALL = f"{PLAIN}features: {json.dumps(SPACE)}\n"
STEERED = f"""{PLAIN}features:
  aim:
    safe: {{ weight: 1000, with: {{ sync: [merkle, range] }}, without: {{ versions: none }} }}
    other: {{}}
  versions: [none, hlc]
  sync: [none, merkle, range]
"""


class Search(Case):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def search(self, *words):
        done = rejoin("fuzz", *words, "--save-dir", self.folder, "--out", "json=-")
        self.assertIn(done.returncode, (0, 1), done.stderr)
        return json.loads(done.stdout)


class Sample(Search):
    def test_a_short_search_passes(self):
        report = self.search("everything", "--seeds", "1001..1160")
        self.assertEqual((report["verdict"], report["ran"]), ("pass", 160), report["failures"])


class Plugins(Search):
    def test_a_longer_search_passes_and_draws_every_plugin(self):
        report = self.search("everything", "--runs", 200)
        self.assertEqual(report["verdict"], "pass", report["failures"])
        # The other aims and the limits on waste rule out most presets.
        weights = ("--set", "features.aim.anything.weight=1000", "--set", "features.waste.unlimited.weight=1000")
        free = self.search("everything", "--runs", 600, *weights)
        self.assertEqual(free["verdict"], "pass", free["failures"])
        drawn = {name.split("=")[1] for name in [*report["features"], *free["features"]]}
        for kind in "mechanisms", "presets", "placements", "detectors", "conflicts":
            names = set(re.findall(r"^([\w-]+): ", rejoin("list", kind).stdout, re.MULTILINE))
            self.assertGreater(len(names), 3)
            self.assertLessEqual(names - {"handler"}, drawn)  # which needs a program
        self.assertLess(report["features"]["aim=anything"], 50)


class Features(Search):
    def test_an_alternative_has_a_weight_and_steers_other_draws(self):
        report = self.search(self.file(STEERED), "--runs", 32)
        never = {pair for pair, seeds in report["feature_pairs"].items() if not seeds}
        self.assertEqual(never, {"aim=safe with versions=none", "aim=safe with sync=none"})
        self.assertEqual(report["untried_pairs"], [])
        # Five pairs name it, and four more rule out the other alternative.
        self.assertEqual(report["features"]["aim=other"], 9)

    def test_pins_rule_out_the_alternatives_that_contradict_them(self):
        for pin, fits in (
            ("sync=merkle", True),
            ("sync=none", False),
            ("versions=dvv", True),
            ("versions=none", False),
            ("features.sync=[none]", False),
        ):
            features = self.search(self.file(STEERED), "--runs", 4, "--set", pin)["features"]
            self.assertEqual("aim=safe" in features, fits, pin)

    def test_mistakes_in_an_alternative_are_rejected(self):
        for reason, right, wrong in (
            ("`weight` takes a whole number", "1000", "0"),
            ("`sync` never draws `merkel`", "[merkle", "[merkel"),
            ("no other feature or knob `version`", "{ versions:", "{ version:"),
            ("`without` takes a map", "{ versions: none }", "none"),
            ("`aim=safe` is never valid", "weight: 1000", "replicate: raft"),
        ):
            self.rejected(reason, STEERED.replace(right, wrong))

    def test_a_retry_may_replace_a_newer_version_for_lack_of_a_tombstone(self):
        path = "regressions/found/late-retry"
        self.assertEqual(self.broken(path, "check=[merge-never-regresses]"), {"merge-never-regresses"})
        self.assertEqual(self.broken(path), set())

    def test_a_copy_that_a_removal_cancels_is_not_awaited_forever(self):
        done = rejoin(*self.run_words("regressions/found/cancelled-copy", ()))
        self.assertEqual(done.returncode, 0, done.stdout)

    def test_the_covered_pairs_are_those_of_all_valid_configurations(self):
        valid = set()
        for values in itertools.product(*SPACE.values()):
            settings = [f"{path}={value}" for path, value in zip(SPACE, values, strict=True)]
            if rejoin("validate", *self.run_words(PLAIN, settings)[1:]).returncode == 0:
                valid |= {f"{a} with {b}" for a, b in itertools.combinations(settings, 2)}
        report = self.search(self.file(SMALL), "--seeds", "1001..1114")
        self.assertEqual({pair for pair, seeds in report["feature_pairs"].items() if seeds}, valid)
        self.assertEqual(report["untried_pairs"], [])

    def test_pins_hold_and_bring_the_features_that_they_need(self):
        features = self.search("everything", "--runs", 12, "--sync", "read-repair", "--set", "gate=fence")["features"]
        for absent in " sync=", " preset=", "read-fence=", "versions=none", "replicate=raft":
            self.assertNotIn(absent, " ".join(features))
        report = self.search("everything", "--runs", 6, "--sync", "kafka")
        self.assertIn("primary-reads-fresh", report["judged"])
        self.assertNotRegex(" ".join(report["features"]), "replicate=|fsync=")

    def test_contradicting_pins_and_misspelled_values_are_rejected_with_the_reason(self):
        for reason, *pins in (
            ("would save nothing", "replicate=raft", "store.fsync=1s"),
            ("behind its back", "replicate=primary", "sync=merkle"),
            ("which of two values is newer", "versions=none", "sync=read-repair"),
            ("did you mean", "cluster.node=3"),
        ):
            done = rejoin("fuzz", *self.run_words("fuzz/everything", pins)[1:], "--save-dir", self.folder)
            self.assertEqual(done.returncode, 2, pins)
            self.assertIn(reason, " ".join(done.stderr.split()))
        self.rejected("`versions=hlx` is never valid", SMALL.replace("hlc", "hlx"))
        self.rejected("has no values to draw", PLAIN + "features: { cluster.nodes: any }\n")

    def test_a_failure_is_saved_as_a_plain_scenario_with_default_settings(self):
        path = self.file("""
extends: builtin:seed/t0-t5.yaml
check: [no-stale-read]
features: { versions: [hlc], cluster.placement: [ring], store.fsync: [1s], sync: [read-repair] }
""")
        words = (path, "--runs", 1, "--set", "tombstones.rule=none")
        saved = Path(self.search(*words)["failures"][0]["saved"])
        self.assertIn("read-repair", saved.with_name("schedule.yaml").read_text())
        self.assertNotRegex(saved.read_text(), "features|hlc|placement|fsync|read-repair")
        self.assertIn("rule: none", saved.read_text())
        self.assertEqual(rejoin("run", saved).returncode, 1)
        self.assertTrue(self.search(*words)["replayed"])


unittest.main()
