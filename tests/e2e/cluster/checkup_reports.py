"""checkup_reports.py REJOIN [CLASS]: the checkup of `rejoin fuzz` in each report, and `--around`."""

import json
import shlex
import unittest
from pathlib import Path
from xml.etree import ElementTree

from support import Case, rejoin

STORE = """
cluster: { nodes: 3, partitions: 1 }
sync: none
nemesis: { tolerates: [kills] }
check: [replicas-converge]
timeline: [{ write: key-1 }]
incidents:
  missed:
    about: a node returns after missing writes
    checkup: true
    timeline: [{ crash: node-3 }, { write: key-1..key-3 }, { after: 1s, restart: node-3 }]
  paused: { about: a node is paused, checkup: { needs: [pauses] }, timeline: [{ write: key-1 }] }
  idle:
    about: an idle node restarts
    checkup: true
    timeline: [{ write: key-1 }, { after: 1s, crash: node-3, for: 1s }]
"""
SLOW_COPY = """
cluster: { nodes: 3, partitions: 1 }
versions: timestamp
sync: rejoin-sync
preload: { keys: key-1..key-300, value-size: 4KiB }
fetch: { chunk: 16KiB }
network: { link-bandwidth: 16KiB }
raft: { election: 5s..8s, heartbeat: 1s }
membership: { remove-after: never }
limits: { settle: 40s }
check: [replicas-converge]
timeline: [{ write: key-1 }]
incidents:
  slow: { about: a copy is slow, checkup: true, timeline: [{ at: 15s, restart: { target: node-2, wipe: true } }] }
"""
LINES = """
  a node returns after missing writes       FAIL  replicas do not converge
  an idle node restarts                     ok
Left out: 1 incident that"""


class Searches(Case):
    def search(self, file, *flags):
        done = rejoin("fuzz", file, "--save-dir", file.with_name("saved"), "-j", 1, *flags)
        self.assertIn(done.returncode, (0, 1), done.stderr)
        return done

    def json_of(self, file, *flags):
        return json.loads(self.search(file, "--out", "json=-", *flags).stdout)


class Store(Searches):
    def test_a_failure_hides_no_incident_and_stops_the_seeds_with_x(self):
        file = self.file(STORE)
        done = self.search(file, "-x")
        self.assertEqual(done.returncode, 1)
        self.assertIn(LINES, done.stdout)
        self.assertIn("1 of 2 incidents failed; no seed has a result", " ".join(done.stdout.split()))
        self.assertRegex(done.stdout, r"\n  incident +missed\n")
        self.assertNotRegex(done.stdout, r"\n  seed ")
        (saved,) = file.with_name("saved").glob("*/shrunk.yaml")
        self.assertIn("by the incident missed.", saved.read_text())

        again = self.json_of(file, "--seeds", "1..1", "--no-shrink")
        self.assertEqual(again["checkup"], [])
        self.assertEqual([each["outcome"] for each in again["replayed"]], ["still fails"])

    def test_each_report_has_each_incident(self):
        file = self.file(STORE)
        junit, jsonl = file.with_name("junit.xml"), file.with_name("runs.jsonl")
        done = self.search(file, "--runs", 2, "--no-shrink", "--out", "json=-", "--out", f"junit={junit}",
                           "--out", f"jsonl={jsonl}")
        self.assertIn(LINES, done.stderr)
        report = json.loads(done.stdout)
        self.assertEqual([each["outcome"] for each in report["checkup"]], ["fail", "left-out", "pass"])
        self.assertEqual((report["ran"], report["seeds_with"]["counts"]), (2, 2))
        self.assertEqual(report["failures"][0]["incidents"], ["missed"])
        cases = {each.get("name"): [child.tag for child in each] for each in ElementTree.parse(junit).iter("testcase")}
        self.assertEqual([cases[f"checkup: {name}"] for name in ("missed", "paused", "idle")],
                         [["failure"], ["skipped"], []])
        lines = [json.loads(line) for line in jsonl.read_text().splitlines()]
        self.assertEqual([each.get("seed") for each in lines], [None, None, 1, 2])
        alone = rejoin(*shlex.split(report["checkup"][0]["reproduce"])[1:], "--format", "json")
        self.assertEqual(json.loads(alone.stdout)["runs"][0]["digest"], lines[0]["digest"])

    def test_a_system_with_repair_passes(self):
        report = self.json_of(self.file(STORE), "--runs", 1, "--sync", "rejoin-sync+merkle")
        self.assertEqual(report["verdict"], "pass")

    def test_an_undecided_incident_makes_the_search_unknown(self):
        file = self.file(SLOW_COPY)
        done = self.search(file, "-x", "--no-shrink")
        self.assertEqual(done.returncode, 1)
        self.assertRegex(done.stdout, r"a copy is slow +UNKNOWN  no result for replicas-converge\n\nUNKNOWN ")

    def test_a_timeline_that_cannot_be_run_is_bad_input(self):
        for step in "{ write: key-1 }", "{ write: key-1..key-3 }":  # in the file, and in an incident
            file = self.file(STORE.replace(step, "{ workload: { keys: a, for: 5s } }", 1))
            done = rejoin("fuzz", file, "--save-dir", file.with_name("saved"), "--runs", 4)
            self.assertEqual((done.returncode, done.stdout), (2, ""))

    def test_around_replays_the_failures_of_the_plain_search(self):
        file = self.file(STORE.split("incidents:")[0].replace(
            "[{ write: key-1 }]", "[{ crash: node-3 }, { write: key-1 }, { after: 1s, restart: node-3 }]"))
        self.search(file, "--runs", 1, "--no-shrink")
        report = self.json_of(file, "--around", "--runs", 2, "--no-shrink")
        self.assertEqual({each["outcome"] for each in report["replayed"]}, {"still fails"})
        self.assertEqual(report["not_replayed"], [])
        self.assertEqual(rejoin("fuzz", file, "--around", "--set", "around=false").returncode, 2)


# It syncs each new file. On ext4 that also makes its name durable.
SERVER = """
import http.server, os, sys

class Handler(http.server.BaseHTTPRequestHandler):
    def answer(self, status, body=b""):
        self.send_response(status)
        self.end_headers()
        self.wfile.write(body)

    def do_PUT(self):
        with open(sys.argv[1] + self.path, "wb", buffering=0) as file:
            file.write(self.rfile.read(int(self.headers["Content-Length"])))
            os.fsync(file.fileno())
        if sys.argv[2] == "careful":
            os.fsync(os.open(sys.argv[1], os.O_RDONLY))
        self.answer(200)

    def do_GET(self):
        path = sys.argv[1] + self.path
        self.answer(200, open(path, "rb").read()) if os.path.exists(path) else self.answer(404)

http.server.HTTPServer(("", 8080), Handler).serve_forever()
"""
PROGRAM = """
cluster:
  nodes: 1
  system:
    program: "python3 server.py {data} MODE"
    read: "GET :8080/{key}"
    write: "PUT :8080/{key} {value}"
nemesis: { tolerates: [cluster-power-loss, any-filesystem] }
check: [linearizable]
timeline: [{ write: key-1 }]
incidents:
  power:
    about: the power fails after some writes
    checkup: true
    timeline:
      - { write: key-1..key-8 }
      - { crash: node-1, for: 1s }
      - { after: 3s, write: key-9..key-16 }
      - { crash: node-1, for: 1s }
      - { after: 3s, read: key-1..key-16 }
"""


class Filesystems(Searches):
    def program(self, mode):
        file = self.file(PROGRAM.replace("MODE", mode))
        file.with_name("server.py").write_text(SERVER)
        return file

    def test_a_failure_on_posix_says_that_ext4_does_not_have_it(self):
        file = self.program("careless")
        kept = file.with_name("kept")
        failure = self.json_of(file, "-x", "--no-shrink", "--reseeds", 2, "--keep-files", kept)["failures"][0]
        sentence = "It needs a file system that is weaker than ext4: it failed in 0 of 2 runs on ext4."
        self.assertEqual(failure["on_ext4"], {"failed": 0, "runs": 2, "says": sentence})
        self.assertIn(f"\n# {sentence}\n", Path(failure["saved"]).read_text())
        self.assertEqual([each.name for each in kept.iterdir()], ["incident-power"])
        self.assertIn(sentence, " ".join(self.search(file, "-x", "--no-shrink").stdout.split()))

    def test_a_program_that_syncs_its_directory_passes(self):
        self.assertEqual(rejoin("run", self.program("careful"), "--set", "incident=power").returncode, 0)


if __name__ == "__main__":
    unittest.main()
