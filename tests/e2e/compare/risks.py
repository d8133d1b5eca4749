"""The line that names a winner carries its risk, for the built-in store and for external systems."""

import json
import shlex
import unittest
from pathlib import Path
from typing import Any

from recommendations import OUTAGE, Comparison, rejoin

Json = dict[str, Any]
CLOCKS = """
candidates:
  trees: { sync: merkle+hinted-handoff, sync.merkle.source: all, sync.merkle.period: 1d }
  eager: { sync: merkle+hinted-handoff, sync.merkle.source: all, sync.merkle.period: 1m }
goal: { minimize: outage-day-bytes }
"""
HINTS = "candidates: { hints: { sync: hinted-handoff, sync.hinted-handoff.window: 1h, versions: hlc } }\n"
PLAIN_OUTAGE = """
timeline:
  - { label: load, at: 1s, write: key-1..key-10 }
  - { label: down, at: 5s, crash: { target: node-3, of: process } }
  - { label: missed, write: { keys: key-1..key-15, via: node-1 } }
  - { label: back, at: 10s, restart: node-3 }
  - { label: end, at: 30s, wait: true }
check: [acknowledged-writes-survive, replicas-converge]
goal: { require: { converged-after: 20s } }
"""
HANDLER = Path(__file__).resolve().with_name("flawed_sync.py")


def results(candidate: Json) -> dict[str, Json]:
    return {each["hazard"]: each for each in candidate["results"]}


def harms(candidate: Json) -> dict[str, str]:
    return {each["hazard"]: each["harm"] for each in candidate["results"] if each["outcome"] == "harmed"}


def status_of(command: str) -> int:
    return int(rejoin(*shlex.split(command)[1:]).returncode)


class Reports(Comparison):
    flags = ()

    def reports(self, question: str, *words: Any) -> tuple[dict[str, str], Json]:
        """Returns the text of each report on one line, and the JSON."""
        folder = self.file("").parent
        kinds = "text", "markdown", "html", "json"
        outs = [f"--out={kind}={folder / kind}" for kind in kinds]
        texts = {"terminal": self.compare(question, "--seeds", 1, *words, *outs).stdout}
        texts |= {kind: (folder / kind).read_text() for kind in kinds}
        document = json.loads(texts.pop("json"))
        return {kind: " ".join(text.split()) for kind, text in texts.items()}, document


class BuiltIn(Reports):
    def test_a_loss_of_all_is_on_the_winners_line_and_is_explained_once(self) -> None:
        texts, document = self.reports(OUTAGE + CLOCKS)
        self.assertEqual(document["recommendations"][0]["risk"], "trees loses writes in the hazard fast-clock")
        self.assertEqual(document["caveats"]["shared_hazards"], ["fast-clock"])
        del texts["html"]  # Its data is compressed.
        for kind, text in texts.items():
            self.assertRegex(text, r"Best: trees, at [\d.]+ \w+, but it loses writes in the hazard fast-clock\.", kind)
            self.assertEqual(text.count("a clock that is 500ms fast (2 writes lost)"), 1, kind)
            self.assertIn("versions=hlc", text, kind)
        clock = results(document["caveats"]["hazards"][0]["winner"])["fast-clock"]
        self.assertEqual(clock["remedy"]["settings"], ["versions=hlc"])
        self.assertEqual((status_of(clock["command"]), status_of(clock["remedy"]["command"])), (1, 0))


class BuiltInVariants(Reports):
    def test_the_winners_of_several_conditions_share_their_risk(self) -> None:
        texts, document = self.reports(OUTAGE + CLOCKS, "--vary", "cluster.partitions=1,2")
        self.assertIn("; but each of them loses writes in the hazard fast-clock.", texts["terminal"])
        self.assertEqual(texts["text"].count("a clock that is 500ms fast (2 writes lost)"), 1)
        self.assertTrue(all("loses writes" in each["risk"] for each in document["recommendations"]))

    def test_a_winner_without_harm_has_no_risk(self) -> None:
        texts, document = self.reports(OUTAGE + CLOCKS, "--set", "versions=hlc")
        self.assertRegex(texts["terminal"], r"Best: trees, at [\d.]+ \w+\. ")
        self.assertEqual((document["recommendations"][0]["risk"], document["caveats"]["shared_hazards"]), (None, []))

    def test_a_remedy_keeps_the_settings_of_the_winner_and_its_command_passes(self) -> None:
        _, document = self.reports(OUTAGE + HINTS)
        dies = results(document["caveats"]["hazards"][0]["winner"])["holder-dies"]
        self.assertEqual(dies["remedy"]["settings"], ["sync=hinted-handoff+merkle", "sync.hinted-handoff.window=1h"])
        for each in document["caveats"]["hazards"][0]["winner"]["results"]:
            if each["remedy"]:
                self.assertEqual((status_of(each["command"]), status_of(each["remedy"]["command"])), (1, 0), each)


class External(Reports):
    def system(self, *flaws: str, more: str = "") -> Path:
        candidates = ", ".join(f"{each}: {{ cluster.system.settings.flaw: {each} }}" for each in flaws)
        system = f'{{ handler: "python3 {HANDLER}", settings: {{ flaw: {flaws[0]} }}, notices-after: 1s }}'
        return Path(self.file(f"cluster: {{ nodes: 3, system: {system} }}\ncandidates: {{ {candidates} }}\n{more}"))

    def test_the_correct_system_survives_everything(self) -> None:
        texts, document = self.reports(PLAIN_OUTAGE, "--system", self.system("none", "correct"))
        self.assertIn("survives all 6 hazards and a short search. Not tested: the expiry of", texts["terminal"])
        self.assertIsNone(document["recommendations"][0]["risk"])

    def test_each_flaw_is_on_the_line_of_the_winner(self) -> None:
        for flaw, hazard, harm, says in [
            ("no-fsync", "checkup/blackout", "loss", "loses writes in a short search"),
            ("forgets-deletes", "old-deletes", "resurrection", "brings deleted keys back in the hazard old-deletes"),
            ("only-at-start", "long-cut", "stale", "leaves copies stale in the hazards"),
            ("wall-clock", "fast-clock", "loss", "loses writes in the hazard fast-clock"),
        ]:
            texts, document = self.reports(PLAIN_OUTAGE, "--system", self.system("none", flaw))
            self.assertRegex(texts["terminal"], rf"Best: {flaw}, at [\d.]+ \w+, but it [^.]*{says}")
            (attack,) = document["caveats"]["hazards"]
            self.assertEqual(harms(attack["winner"]).get(hazard), harm, flaw)
            self.assertEqual((attack["alternative"]["name"], harms(attack["alternative"])), ("none", {}))
            self.assertEqual(status_of(results(attack["winner"])[hazard]["command"]), 1, flaw)
            printed = texts["terminal"].split("Next (")[1].split("): ", 1)[1]
            self.assertEqual(status_of(printed), 1, printed)

    def test_the_search_is_that_of_the_systems_own_file(self) -> None:
        own = "extends: builtin:servers/eventual.yaml\nnemesis: { tolerates: [partitions] }\nincidents: standard\n"
        system = self.system("only-at-start", more=own)
        texts, document = self.reports(PLAIN_OUTAGE, "--system", system, "--set", "cluster.system.settings.x=1")
        found = results(document["caveats"]["hazards"][0]["winner"])
        self.assertNotIn("checkup/blackout", found)
        self.assertEqual(found["search"]["outcome"], "harmed")
        self.assertIn("No remedy is confirmed; the usual one is to compare all replicas", texts["terminal"])
        digests = [json.loads(rejoin(*words, "--format", "json").stdout)["digest"]
                   for words in (shlex.split(found["search"]["command"])[1:],
                                 ["run", system, "--set", "cluster.system.settings.x=1", "--seed", 1])]
        self.assertEqual(digests[0], digests[1])

    def test_the_result_does_not_depend_on_the_workers_and_can_be_turned_off(self) -> None:
        words = "--system", self.system("wall-clock", more="nemesis: { rounds: 1, tolerates: [pauses] }"), "--seeds", 1
        question = self.file(PLAIN_OUTAGE)
        one, two, none = (json.loads(rejoin("compare", question, *words, *flags, "--out", "json=-").stdout)
                          for flags in (["-j", 1], ["-j", 2], ["--no-hazards"]))
        self.assertEqual(one, two)
        self.assertEqual((one["caveats"]["shared_hazards"][0], none["caveats"]["hazards"]), ("fast-clock", []))


if __name__ == "__main__":
    unittest.main()
