"""The hazards that a winner does not survive, and the assumptions behind the answer."""

import json
import shlex
import unittest

from incidents import WHICH_SYNC, matrix
from recommendations import OUTAGE, Comparison, rejoin

ROBUST = "sync: merkle+hinted-handoff, versions: hlc, sync.merkle.source: all, sync.merkle.period: 1d"
STALE = "fail", {"replicas-converge"}


def outcomes(candidate, outcome):
    return {each["hazard"]: each["detail"] for each in candidate["results"] if each["outcome"] == outcome}


class WhichSync(Comparison):
    @classmethod
    def setUpClass(cls):
        cls.report = json.loads(rejoin("compare", "which-sync", "--seeds", 1, "--no-reruns", "--out", "json=-").stdout)

    def test_each_cell_follows_from_the_design(self):
        found, = self.report["recommendations"]
        self.assertEqual(matrix(found), WHICH_SYNC)
        self.assertEqual(found["winners"], ["merge+hints"])
        for each in found["candidates"]:
            for cell in [each, *each["incidents"]]:
                self.assertEqual(sum(cell["ledger"].values()), cell["cost"])
                self.assertEqual(bool(cell["cause"]), cell["reason"] is not None, cell)

    def test_the_robust_design_survives_what_the_winner_does_not(self):
        attack, = self.report["caveats"]["hazards"]
        harms = outcomes(attack["winner"], "harmed")
        self.assertEqual(list(harms), ["holder-dies", "holder-wiped", "fast-clock"])
        self.assertEqual((harms["holder-dies"], harms["fast-clock"]), ("50 keys never repaired", "2 writes lost"))
        self.assertEqual(attack["alternative"]["name"], "trees+hints")
        self.assertEqual(outcomes(attack["alternative"], "harmed"), {})
        self.assertIn("holder-dies", outcomes(attack["alternative"], "late"))

    def test_the_command_of_each_hazard_has_the_same_outcome(self):
        attack, = self.report["caveats"]["hazards"]
        for each in attack["winner"]["results"] + attack["alternative"]["results"]:
            done = rejoin(*shlex.split(each["command"])[1:])
            self.assertEqual(done.returncode, int(each["outcome"] == "harmed"), each)

    def test_sketches_need_tombstones(self):
        names = self.report["caveats"]["need_tombstones"]["deletes"]
        self.assertLessEqual({"full-sync", "sync-manager", "version-vectors"}, set(names))
        self.assertNotIn("hook-copy", names)


class Hazards(Comparison):
    flags = ("--no-reruns",)

    def winner(self, settings, *words):
        document = self.document(OUTAGE + f"candidates: {{ only: {{ {settings} }} }}", "--seeds", 1, *words)
        return document["caveats"]["hazards"][0]["winner"]

    def in_hazard(self, hazard, settings, question=OUTAGE):
        """Returns the verdict of one hazard, and the violated invariants."""
        report = self.report(question + f"candidates: {{ only: {{ {settings} }} }}", "candidate=only", f"hazard={hazard}")
        return report["verdict"], {each["invariant"] for each in report["violations"]}

    def test_each_flaw_is_found_by_its_hazard(self):
        # risks.py has ROBUST with timestamps, which only a fast clock harms.
        for settings, harmful in [
            (ROBUST, set()),
            (ROBUST + ", tombstones: { rule: grace, grace: 10d }", {"old-deletes"}),
            ("sync: cockroach", set()),
        ]:
            winner = self.winner(settings)
            self.assertEqual(set(outcomes(winner, "harmed")), harmful, settings)
            self.assertEqual(outcomes(winner, "untested"), {}, settings)
        without_passes = ROBUST.replace("1d", "0s")
        for hazard, settings in [("holder-dies", without_passes), ("long-cut", without_passes),
                                 ("message-loss", without_passes.replace("+hinted-handoff", ""))]:
            self.assertEqual(self.in_hazard(hazard, settings), STALE, hazard)

    def test_no_setting_hides_a_flaw_or_invents_one(self):
        for candidate, hazard, setting, status in [
            ("merge+hints", "fast-clock", "network.latency=80ms", 1),
            ("merge+hints", "fast-clock", "client.try-timeout=200ms", 1),
            ("merge+hints", "fast-clock", "client.timestamps=client", 1),
            ("merge+hints", "fast-clock", "client.timestamps=each-try", 1),
            ("merge+hints", "long-cut", "membership.remove-after=5m", 0),
            ("merge+hints", "long-cut", "membership.remove-after=1d", 1),
            ("read-repair", "holder-wiped", "client.write=all", 1),
        ]:
            done = rejoin("run", "which-sync", "--set", f"candidate={candidate}", "--set", f"hazard={hazard}", "--set", setting)
            self.assertEqual(done.returncode, status, (hazard, setting))

    def test_a_quick_eviction_does_not_make_a_hazard_vacuous(self):
        quick = "sync: hinted-handoff, membership.interval: 1s, membership.timeout: 500ms, membership.remove-after: 0s"
        self.assertNotIn("holder-dies", outcomes(self.winner(quick), "survived"))

    def test_counters_and_sets_get_their_own_operations(self):
        for conflict, verb in ("counter", "increment"), ("set", "add"):
            question = OUTAGE.replace("overwrite: {", "write: {").replace("write: {", verb + ": {").replace("timestamp", "hlc")
            question += f"conflict: {conflict}\n"
            self.assertEqual(self.in_hazard("holder-dies", "sync: hinted-handoff", question), STALE)
            self.assertEqual(self.in_hazard("fast-clock", "sync: hinted-handoff", question), ("pass", set()))

    def test_the_victim_and_the_holder_own_the_data_in_a_large_cluster(self):
        winner = self.winner("sync: hinted-handoff", "--set", "cluster.nodes=7", "--set", "cluster.partitions=1")
        self.assertEqual(outcomes(winner, "harmed")["holder-dies"], "50 keys never repaired")

    def test_a_hazard_that_does_not_fit_is_not_survived(self):
        question = "cluster: { replication: 1 }\ntimeline: [{ write: key-1 }]\ncandidates: { alone: none }"
        self.assertIn("No hazard fits alone: it needs two copies", self.text(question, "--seeds", 1))

    def test_wrong_uses_are_rejected(self):
        for command, name, says in ("run", "fast-clok", "did you mean"), ("compare", "fast-clock", "runs all hazards"):
            done = rejoin(command, "which-sync", "--set", f"hazard={name}")
            self.assertEqual(done.returncode, 2)
            self.assertIn(says, done.stderr)

    def test_the_winner_changes_at_the_predicted_size_and_caveats_change_nothing_else(self):
        question = OUTAGE + """
incidents: { deletes: { timeline: [{ label: missed, delete: { keys: key-1..key-5, via: node-1 } }] } }
candidates: { lists: versioned-merge, trees: { sync: merkle, sync.merkle.period: 10m } }
goal: { minimize: outage-day-bytes }"""
        words = "compare", self.file(question), "--seeds", 1, "--out", "json=-"
        report, without = (json.loads(rejoin(*words, *flags).stdout) for flags in ([], ["--no-hazards"]))
        self.assertTrue(report["caveats"]["hazards"] and report["caveats"]["need_tombstones"])
        nothing = {"hazards": [], "shared_hazards": [], "break_even": None, "need_tombstones": {}}
        ranking = [{**each, "risk": None} for each in report["recommendations"]]
        self.assertEqual(without, {**report, "caveats": nothing, "recommendations": ranking})

        size = report["caveats"]["break_even"]
        self.assertEqual(size["candidate"], "trees")
        for percent, best in (80, "lists"), (120, "trees"):
            keys = f"preload.keys=more-1..more-{size['added_keys'] * percent // 100}"
            self.assertEqual(self.only(question, "--no-hazards", "--set", keys)["best"], best)


if __name__ == "__main__":
    unittest.main()
