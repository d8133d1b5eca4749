"""inputs.py REJOIN: no command overwrites a file that it reads, or drops a name that starts with x-."""

import json
import os
import re
import shlex
import unittest

from files import MISSED, Folder

FUZZ = "fuzz --runs 1 -j 1 --no-shrink"
COMPARE = "compare --sync none,rejoin-sync --seeds 1 -j 1"
BRIEFLY = "--no-hazards --no-reruns"


class Commands(Folder):
    def scenario(self, **fields):
        return super().scenario(**{"check": ["acknowledged-writes-survive"]} | fields)

    def rejoin(self, status, line):
        return self.call(status, *shlex.split(line))

    def protects(self, name, line):
        with self.subTest(line):
            file = self.folder / name
            before = file.read_bytes()
            try:
                self.assertRegex(self.rejoin(2, line), r"error: .*` is (the|a) (?!directory)")
                self.assertEqual(file.read_bytes(), before)
            finally:
                file.write_bytes(before)

    def failing(self, **fields):
        return super().scenario(**MISSED, **fields)


class Overwriting(Commands):
    def test_every_command_protects_the_scenario_and_what_it_extends(self):
        self.failing()
        self.write("middle.yaml", "format: 1\nextends: case.json\n")
        self.write("top.yaml", "format: 1\nextends: middle.yaml\n")
        for command in ("run --out json=", "explain --out json=", f"{FUZZ} --out json=",
                        "fuzz --runs 1 --chunk ", f"{COMPARE} --out json=", f"{COMPARE} --chunk ",
                        "shrink --no-expect --save "):
            for name in ("top.yaml", "middle.yaml", "case.json"):
                self.protects(name, f"{command}{name} top.yaml")
        self.protects("case.json", f"{FUZZ} t0-t5 --regression top.yaml --out case.json")

    def test_every_spelling_of_a_path_is_recognized(self):
        file = self.folder / self.scenario()
        (self.folder / "a/b").mkdir(parents=True)
        os.link(file, self.folder / "hard")
        for link, target in {"soft": "case.json", "here": ".", "deep": "a/b", "dangling": "later/../soft"}.items():
            (self.folder / link).symlink_to(target)
        self.protects(file, f"{FUZZ} case.json --save-dir later --out json=dangling")
        for path in (file, "./case.json", "a/../case.json", "hard", "soft", "here/case.json", "deep/../../case.json",
                     "new/../deep/../../hard"):
            self.protects(file, f"{FUZZ} case.json --save-dir new --out json={path}")
        self.protects(file, f"{FUZZ} soft --out case.json")
        self.rejoin(0, f"{FUZZ} case.json --out deep/../case.json")  # This is a/case.json.

    def test_a_rejected_command_keeps_its_other_outputs(self):
        self.protects(self.write("old.txt", "old"), f"{FUZZ} {self.scenario()} --out old.txt --out case.json")

    def test_other_files_are_still_replaced(self):
        self.write("rejoin-sync", "old")
        self.rejoin(0, f"run {self.scenario()} --sync rejoin-sync --out json=rejoin-sync --out text=/dev/null")
        self.assertIn("verdict", self.read("rejoin-sync"))

    def test_the_users_code_is_protected(self):
        for name in ("sub/code.py", "sub/my code.py", "sub/other.py"):
            self.write(name, "pass\n")
        for name, fields in [
                ("code.py", "cluster: { system: { handler: python3 code.py } }"),
                ("my code.py", """cluster: { system: { handler: "python3 'my code.py'" } }"""),
                ("code.py", "cluster: { system: { handler: python3 sub/code.py, folder: .. } }"),
                ("code.py", "cluster: { system: { handler: python3 other.py --config=code.py } }"),
                ("code.py", "sync: { handler: python3 code.py }\nversions: timestamp"),
                ("code.py", "check: [{ checked-by: python3 code.py }]"),
                ("code.py", "candidates: { own: { cluster.system: { handler: python3 code.py } } }")]:
            self.write("sub/case.yaml", f"format: 1\ntimeline: [{{ write: key-1 }}]\n{fields}\n")
            self.protects(f"sub/{name}", f"run sub/case.yaml --out 'text=sub/{name}'")
        self.rejoin(0, f"run {self.scenario()} --out jsonl=history.jsonl")
        for name in ("history.jsonl", "sub/code.py"):
            self.protects(name, f"check history.jsonl --checked-by 'python3 sub/code.py' --out json={name}")
        self.protects("sub/code.py", "run case.json --verify-with sub/code.py --out text=sub/code.py")

    def test_a_save_directory_does_not_replace_the_scenario(self):
        text = self.read(self.scenario())
        for name, command in {"campaign.json": f"{FUZZ} --out json", "journal.jsonl": FUZZ, "progress": "enumerate"}.items():
            self.protects(self.write(name, text), f"{command} ./{name} --save-dir new-{name}/..")

    def test_saved_failures_and_their_history_are_protected(self):
        search = f"{FUZZ} {self.failing()} --save-dir found"
        self.rejoin(1, search)
        saved = next(self.folder.glob("found/*/schedule.yaml"))
        for name in (saved, "found/history.sqlite"):
            self.protects(name, f"{search} --out json={name}")
            self.protects(name, f"campaign report found --out json={name}")
        self.protects(saved, f"{search} --regression {saved}")
        self.protects(saved, f"enumerate {saved} --save-dir found --max-schedules 1")
        self.rejoin(1, search)

    def test_only_save_baseline_replaces_a_baseline(self):
        command, baseline = f"{COMPARE} {BRIEFLY} {self.scenario(name='case')}", "results/baselines/case/main.json"
        self.rejoin(0, f"{command} --save-baseline main")
        self.rejoin(0, f"{command} --baseline main --save-baseline main")
        self.protects(baseline, f"{command} --baseline main --out {baseline}")
        self.protects(self.write(baseline, self.read("case.json")), f"{COMPARE} {baseline} --save-baseline main")


class Baselines(Commands):
    def compare(self, status, flags, second="key-2"):
        def incident(key):
            return {"cluster": {"partitions": 2}, "timeline": [{"label": "more", "after": "1s", "write": key}]}
        self.scenario(cluster={"partitions": 1}, timeline=[{"label": "load", "write": "key-1"}],
                      incidents={"first": incident("key-1"), "second": incident(second)})
        return self.rejoin(status, f"{COMPARE} {BRIEFLY} case.json {flags}")

    def test_every_incident_counts(self):
        for flags in ("", "--set timeline.more.after=2s"):
            self.compare(0, f"{flags} --save-baseline main")
            self.assertNotIn("warning", self.compare(0, f"{flags} --baseline main --vary incident=second,first"))
            self.assertIn("different settings", self.compare(2, f"{flags} --baseline main", second="key-3"))

    def test_a_flag_that_changes_only_the_incidents_counts(self):
        self.compare(0, "--save-baseline main")
        self.assertIn("different settings", self.compare(2, "--baseline main --set cluster.partitions=1"))

    def test_an_older_baseline_of_the_first_incident_is_compared_with_a_warning(self):
        flags, name = "--set timeline.more.after=2s", "results/baselines/case/main.json"
        self.compare(0, f"{flags} --save-baseline main")
        older = dict.fromkeys(["fingerprint", "settings_fingerprint"], "978f7acc9a0ad550aab71d8740773800")
        self.write(name, json.dumps(json.loads(self.read(name)) | older))
        self.assertIn("cannot verify that all incidents", self.compare(0, f"{flags} --baseline main"))
        self.compare(2, "--set timeline.more.after=3s --baseline main")


class Names(Commands):
    def file(self, fields):
        timeline = "" if fields.startswith("timeline") else "timeline: [{ label: load, write: key-1 }]\n"
        return self.write("case.yaml", f"format: 1\n{timeline}{fields}\n")

    def test_incidents_and_candidates_may_start_with_x(self):
        self.file("incidents: { calm: {}, x-zone: {} }\ncandidates: { plain: none, x-copy: rejoin-sync }")
        output = self.rejoin(0, "compare case.yaml --seeds 1 -j 1 --no-hazards --out csv=-")
        self.assertRegex(output, "x-copy.*x-zone|x-zone.*x-copy")

    def test_such_a_name_is_treated_like_any_other(self):
        for fields in ("topology: { sites: { x-name: { nodes: node-1..node-3 } } }",
                       "timeline: [{ write: key-1 }, { set: { x-name: { pick: [a, b] } } }]",
                       "nemesis: { until: 30s, swarm: false, faults: { x-name: { fault: pause, every: 1s, for: 300ms } } }"):
            with self.subTest(fields):
                schedule = self.rejoin(0, f"run {self.file(fields)} --set check=[replicas-converge] --out schedule=-")
                self.assertIn("x-name", schedule)
                self.assertIn("x-name", self.rejoin(0, "validate case.yaml --resolved"))

    def test_the_parts_of_a_program_may_start_with_x(self):
        self.file("""cluster:
  system: { program: "sleep {x-time}", settings: { x-time: 9, x-note: unused }, processes: { x-side: sleep 9 },
            write: "PUT :80/{key} {value}", read: "GET :80/{key}", headers: { x-token: a } }
  roles: { x-role: { nodes: 1 } }""")
        if not re.search(r"\bprogram\b", self.rejoin(0, "list systems")):
            self.skipTest("this build runs no unmodified programs")
        output = self.rejoin(0, "validate case.yaml --resolved")
        for text in ("x-time:", "x-side:", "x-token:", "x-role:", "`x-note` in `settings` is ignored"):
            self.assertIn(text, output)

    def test_anchors_and_comments_among_names_are_ignored_with_a_note(self):
        self.file("x-top: &top {}\nincidents: { x-base: &base {}, x-all: { steps: &steps [] }, x-why: text, real: *base }\n"
                  "candidates: { x-note: Try these first., plain: none }\nconditions: { x-sizes: [1, 2] }")
        output = self.rejoin(0, "compare case.yaml --seeds 1 -j 1 --no-hazards --out csv=runs.csv")
        for name in ("x-base", "x-all", "x-why", "x-note", "x-sizes"):
            self.assertRegex(output, f"note: .*`{name}` in .* is ignored")
            self.assertNotIn(name, self.read("runs.csv"))
        self.assertNotIn("x-top", output)

    def test_directories_of_results_have_plain_names(self):
        for name in ('why: "stale"?', "two\nlines", "a/b"):
            self.rejoin(1, f"{FUZZ} {self.failing(name=name)}")
        self.scenario(name="a|b")
        self.rejoin(0, "enumerate case.json -j 1 --nodes node-1 --messages ClientRequest")
        self.rejoin(1, f"{FUZZ} case.json t0-t5 --save-dir found")
        for path in self.folder.rglob("*"):
            self.assertRegex(path.name, r"\A[\w.+-]+\Z")

    def test_the_directory_of_an_older_version_stays_in_use(self):
        self.rejoin(1, f"{FUZZ} {self.failing(name='a: b')} --save-dir 'results/fuzz/a: b'")
        self.rejoin(1, f"{FUZZ} case.json")
        self.assertEqual(os.listdir(self.folder / "results/fuzz"), ["a: b"])


if __name__ == "__main__":
    unittest.main()
