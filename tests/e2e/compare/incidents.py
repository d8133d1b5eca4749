"""A question with several incidents, and the built-in one about the usual sync designs.

caveats.py compares WHICH_SYNC with the answer to that question.
"""

import shlex
import unittest

from recommendations import Comparison, rejoin

QUESTION = """
cluster: { nodes: 3, partitions: 2 }
membership: { remove-after: never }
raft: { heartbeat: 1s, election: 2s..3s }
versions: timestamp
timeline:
  - { label: load, at: 5s, write: key-1..key-100 }
incidents:
  cut:
    timeline:
      - { label: fault, at: 10s, isolate: node-3, for: 5s }
      - &missed { label: missed, overwrite: { keys: key-1..key-5, via: node-1 } }
  outage: { timeline: [{ label: fault, at: 10s, crash: node-3, for: 5s }, *missed] }
  wipe: { timeline: [{ label: fault, at: 10s, restart: { target: node-3, wipe: data } }] }
candidates: { nothing: none, hints: hinted-handoff, both: hinted-handoff+full-sync }
"""


def never(keys):
    return f"{keys} keys never repaired"


# Each cell follows from the design, as sim/manual/guides/which-sync.md explains.
RETURN = "deleted keys return"
WHICH_SYNC = {
    "hook-copy": ["ok", "ok", RETURN, never(50), "ok", "25 writes lost"],
    "read-repair": [never(50), never(50), RETURN, never(50), never(100), never(50)],
    "full-sync": ["ok", "ok", "ok", never(50), "ok", never(25)],
    "sync-manager": ["ok", "ok", "ok", never(50), "ok", never(25)],
    "version-vectors": [never(50), "ok", "ok", never(50), never(100), never(25)],
    # A new process makes its first pass after a minute. The others make theirs at 120s.
    "anti-entropy": [f"stale for {seconds}s" for seconds in (60, 60, 60, 120 - 67, 60, 120 - 62)],
    "merge+hints": ["ok"] * 6,
    "merkle-10s": ["ok"] * 6,
    "trees+hints": ["ok"] * 6,
}


def matrix(found):
    return {each["name"]: [cell["result"] for cell in each["incidents"]] for each in found["candidates"]}


class Incidents(Comparison):
    def test_the_split_of_which_sync_fits_any_number_of_nodes(self):
        done = rejoin("compare", "which-sync", "--sync", "full-sync", "--set", "cluster.nodes=5", "--seeds", 1,
                      *self.flags)
        self.assertEqual(done.returncode, 0, done.stdout)

    def test_each_sketch_runs_the_first_incident_with_the_versions_that_it_needs(self):
        for name, results in list(WHICH_SYNC.items())[:6]:
            done = rejoin("run", "t0-t5", "--sync", name, "--no-expect")
            self.assertEqual(done.returncode, int(results[0] != "ok"), (name, done.stderr))
        self.assertEqual(rejoin("run", "t0-t5", "--sync", "read-repair", "--set", "versions=none").returncode, 2)

    def test_a_comparison_that_lacks_versions_names_the_command_that_works(self):
        done = rejoin("compare", "t0-t5", "--sync", "none,versioned-merge,read-repair", "--seeds", 1)
        self.assertEqual(done.returncode, 2)
        suggested = shlex.split(done.stderr.split("versions: ")[-1])[1:]
        self.assertIn("Best: versioned-merge", rejoin(*suggested, *self.flags).stdout)

    def test_the_winner_qualifies_in_all_and_costs_their_mean(self):
        found = self.only(QUESTION)
        self.assertEqual(matrix(found), {"both": ["ok"] * 3, "hints": ["ok", "ok", never(100)],
                                         "nothing": [never(5), never(5), never(100)]})
        best = found["candidates"][0]
        self.assertEqual((found["best"], best["cost"]), ("both", sum(each["cost"] for each in best["incidents"]) // 3))

    def test_without_a_winner_the_closest_is_named(self):
        text = self.text(QUESTION, "--sync", "none,hinted-handoff")
        self.assertIn("Closest: hinted-handoff, which fails in wipe (100 keys never repaired).", text)
        self.assertRegex(text, r"Why \(hinted-handoff, wipe\): .*wiped")

    def test_the_command_of_a_cell_gives_its_cause(self):
        cell = self.only(QUESTION + "check: [replicas-converge]")["candidates"][1]["incidents"][2]
        self.assertIn("Why: " + cell["evidence"] + ".", " ".join(rejoin(*shlex.split(cell["command"])[1:]).stdout.split()))

    def test_an_incident_is_the_same_as_a_file_that_extends_the_question(self):
        changes = "cluster: { initial-map: false }, timeline: [{ label: load, at: 6s }, { label: new, crash: node-2 }]"
        base = self.file(QUESTION.replace("  wipe:", "  other: { %s }\n  wipe:" % changes))
        derived = self.report(f"extends: {self.file(QUESTION.partition('incidents:')[0])}\n" + changes.replace(", timeline", "\ntimeline"))
        self.assertEqual(self.report(f"extends: {base}\n", "incident=other")["digest"], derived["digest"])

    def test_flags_choose_incidents_and_change_their_steps(self):
        self.assertEqual(self.only(QUESTION, "--set", "incident=outage")["best"], "hints")
        found = self.document(QUESTION, "--vary", "incident=cut,outage", "--vary", "timeline.fault.for=5s,50s", "--seeds", 1,
                              "--set", "sync.hinted-handoff.window=30s", "--set", "timeline.fault.at=11s")["recommendations"]
        self.assertEqual([(each["best"], each["closest"]) for each in found], [("hints", None), (None, "both")])

    def test_one_incident_can_be_changed_or_removed(self):
        short = ("--sync", "hinted-handoff", "--set", "sync.hinted-handoff.window=30s", "--seeds", 1)
        by_file = f"extends: {self.file(QUESTION)}\nincidents: {{ wipe: false, cut: {{ timeline: [{{ label: fault, for: 1m }}] }} }}"
        by_flags = ("--set", "incidents.wipe=false", "--vary", "incidents.cut.timeline.fault.for=1m")
        for found in self.only(by_file, *short), self.only(QUESTION, *short, *by_flags):
            self.assertEqual(matrix(found), {"hinted-handoff": [never(5), "ok"]})
        self.assertIn("did you mean `cut`", self.compare(QUESTION, "--set", "incidents.cuts.fifo=true", status=2).stderr)

    def test_a_pass_after_the_limit_is_late_and_not_absent(self):
        self.flags = ("--no-hazards",)
        found = self.only(QUESTION + "goal: { require: { converged-after: 10s } }", "--sync", "none,anti-entropy")
        self.assertEqual((found["closest"], matrix(found)["anti-entropy"]), ("anti-entropy", ["next pass too late"] * 3))

    def test_a_loop_over_local_keys_is_named_as_the_cause(self):
        text = rejoin("run", "t0-t5", "--sync", "version-vectors", "--no-expect").stdout
        self.assertIn("only the keys that", " ".join(text.split()))

    def test_mistakes_are_rejected_where_they_are(self):
        for old, new, message in (("crash:", "crush:", "case.yaml:14:"),
                                  ("wipe: { t", "wipe: { goal: {}, t", "cannot set `goal`"),
                                  ("  wipe:", "  steps: []\n  wipe:", "put its steps under `timeline:`"),
                                  ("label: fault, at: 10s, crash", "crash", "needs a label"),
                                  ("candidates:", "incident: wiped\ncandidates:", "did you mean `wipe`")):
            self.assertIn(message, self.compare(QUESTION.replace(old, new), status=2).stderr)


if __name__ == "__main__":
    unittest.main()
