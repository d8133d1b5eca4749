"""Scenarios and assertions for the systems in sharding/."""

import json
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "cluster"))
from support import REJOIN, ROOT, Case

SECOND = 10**9
PYTHON = "/usr/bin/python3 -S"
SERVER = PYTHON + " server.py {number} {peers}"
SURVIVE, CONVERGE, FRESH = "acknowledged-writes-survive", "replicas-converge", "no-stale-read-after-repair"
HTTP = {"read": "GET :8080/~fetch/{key}", "direct-read": "GET :8080/~fetch/{key}",
        "write": "PUT :8080/~store/{key} {value}", "remove": "POST :8080/~erase/{key}"}
OWNERS, SYNCED, DRAIN = "GET :8080/~placement/{key}", "GET :8080/~synced", "POST :8080/~drain"
LOAD = "at: 1s, write: key-1..key-6"


def program(traits="", requests=HTTP, **keys):
    return {"program": f"{SERVER} {traits}", **requests, **{key.replace("_", "-"): keys[key] for key in keys}}


def handler(**settings):
    return {"handler": f"{PYTHON} handler.py", "settings": settings}


def library(mistake="none", **keys):
    return {"library": "./library.so", "settings": {"mistake": mistake}, **keys}


def scenario(system, *steps, nodes=3, copies=2, settle="2s"):
    cluster = {"nodes": nodes, "system": system, **({"replication": copies} if copies else {})}
    return f"""
cluster: {json.dumps(cluster)}
timeline: [{", ".join(f"{{ {step} }}" for step in steps or [LOAD])}]
check: {[SURVIVE, CONVERGE, *([FRESH] if "repaired" in system else [])]}
limits: {{ settle: {settle} }}
"""


def rounds(system, tolerates, nodes=3, count=3):
    return f"""
extends: builtin:servers/eventual.yaml
cluster: {json.dumps({"nodes": nodes, "system": system})}
nemesis: {{ tolerates: [{tolerates}], rounds: {count}, keys: 12 }}
limits: {{ settle: 5s }}
"""


def warnings(report):
    return {each["code"]: each for each in report["warning_details"]}


def step(report, label):
    return next(each for each in report["transitions"] if each["label"] == label)


def down(report, label):
    return {name for name, node in step(report, label)["nodes"].items() if node["state"] != "alive"}


def effects(report, fault):
    return sum(each["did"] or 0 for each in report["faults"] if each["fault"] == fault)


class Sharded(Case):
    @classmethod
    def setUpClass(cls):
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        cls.folder = Path(folder.name)
        shutil.copytree(Path(__file__).resolve().with_name("sharding"), cls.folder, dirs_exist_ok=True)

    def file(self, text):
        if "library.so" in text and not (self.folder / "library.so").exists():
            subprocess.run(["cc", "-shared", "-fPIC", "-I", ROOT, "library.c", "-o", "library.so"],
                           cwd=self.folder, check=True)
        (self.folder / "case.yaml").write_text("format: 1\n" + text)
        return self.folder / "case.yaml"

    def call(self, status, *words):
        done = subprocess.run([REJOIN, *map(str, words)], capture_output=True, text=True,
                              cwd=self.folder, check=False)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def violation(self, invariant, text, *settings):
        report = self.report(text, *settings)
        found = [each for each in report["violations"] if each["invariant"] == invariant]
        self.assertTrue(found, (report["runs"], report["warnings"]))
        self.assertEqual(report["verdict"], "fail")
        return found[0]

    def not_passing(self, text, *settings):
        """Returns the text report on one line."""
        return " ".join(self.call(1, *self.run_words(text, settings)).split())
