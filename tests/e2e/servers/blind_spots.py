"""blind_spots.py REJOIN [CLASS]: subtly wrong servers fail, correct ones pass, and failures can be debugged."""

import json
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "cluster"))
from support import REJOIN, Case

SOURCE = Path(__file__).resolve().with_suffix("") / "server.c"
WRITE = "write: { key: key-1, via: node-1 }, at: 1s, expect: ok"
READ = "read: { key: key-1, via: node-1 }"
LOAD = "at: 100ms, workload: { keys: key-1, for: 2s, clients: 2, think: 1ms..3ms }"


def scenario(mistake, *steps, nodes=1, system="", rest=""):
    return f"""
cluster:
  nodes: {nodes}
  clients: 6
  system: {{ program: ./server {mistake}, read: "GET :8080/{{key}}", write: "PUT :8080/{{key}} {{value}}", {system} }}
client: {{ try-timeout: 50ms, timeout: 50ms }}
timeline: [{", ".join(f"{{ {step} }}" for step in steps)}]
{rest}
"""


def printed(*words):
    return subprocess.run(words, capture_output=True, text=True, check=True).stdout


class Server(Case):
    @classmethod
    def setUpClass(cls):
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        cls.program = Path(folder.name, "server")
        printed("cc", "-g", "-pthread", "-o", cls.program, SOURCE)

    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        shutil.copy(self.program, self.folder)

    def compile(self, *flags, to="server"):
        printed("cc", "-g", "-pthread", *flags, "-o", self.folder / to, SOURCE)

    def file(self, text):
        (self.folder / "case.yaml").write_text("format: 1\n" + text)
        return self.folder / "case.yaml"

    def call(self, status, command, text, *words):
        """Returns all output, without its line breaks."""
        file = self.file(text) if "\n" in str(text) else text
        done = subprocess.run([REJOIN, command, file, *map(str, words)], capture_output=True, text=True,
                              cwd=self.folder, check=False)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return " ".join((done.stdout + done.stderr).split())

    def search(self, status, text, runs=8):
        shutil.rmtree(self.folder / "results", ignore_errors=True)
        return self.call(status, "fuzz", text, "--runs", runs, "--no-shrink", "--reseeds", 0, "-x", "-j", 1)

    def saved(self):
        return next((self.folder / "results/fuzz").rglob("*.yaml"))

    def schedule(self, text, seed):
        return self.call(0, "run", text, "--seed", seed, "--out", "schedule=-")


class Timing(Server):
    def test_clients_reach_a_server_that_is_still_loading(self):
        steps = (WRITE, "crash: { target: node-1, of: process }, for: 5ms",
                 "after: 5ms, workload: { keys: key-1, mix: { read: 100% }, for: 200ms, think: 1ms }")
        for system in ("", 'ready: ":8080"', 'ready: "GET :8080/ready"'):
            keys = {"system": system, "rest": "check: [linearizable]"}
            self.assertEqual(self.broken(scenario("early", *steps, **keys)), {"linearizable"})
            self.passing(scenario("correct", *steps, **keys))

    def test_each_kind_of_kill_lands_between_truncation_and_write(self):
        loop = ["at: 200ms, crash-loop: { target: node-1, of: process, down: 5ms, up: 80ms }, for: 1800ms"]
        times = range(200, 2000, 150)
        crashes = [f"at: {at}ms, crash: {{ target: node-1, of: process }}, for: 20ms" for at in times]
        signals = [f"at: {at}ms, signal: node-1, for: 20ms" for at in times]
        for kills in (loop, crashes, signals):
            keys = {"system": "stall: 0s", "rest": "check: [linearizable]"}
            wrong = scenario("in-place", LOAD, *kills, **keys)
            self.search(1, wrong, runs=20)
            self.assertIn("Verified", self.call(1, "run", self.saved(), "--verify"))
            self.search(0, scenario("correct", LOAD, *kills, **keys), runs=3)

    def test_a_crash_lands_before_the_next_step(self):
        text = scenario("correct", WRITE, "at: 2s, crash: node-1", "at: 2050ms, restart: { target: node-1, if-down: true }",
                        READ + ", at: 3s, expect: value", system="crash-window: 100ms")
        for seed in range(1, 6):
            self.call(0, "run", text, "--seed", seed)

    def test_shrinking_does_not_turn_a_kill_into_a_power_loss(self):
        text = scenario("in-place", LOAD.replace("1ms..3ms", "15ms"), rest="""check: [linearizable]
nemesis: { from: 200ms, until: 2s, tolerates: [kills], faults: { kill: { every: 100ms, for: 200ms } } }""")
        self.call(1, "fuzz", text, "--runs", 40, "-x", "-j", 1)
        self.assertIn("of: process", next(self.folder.rglob("shrunk.yaml")).read_text())

    def test_stalls_expose_races_with_and_without_a_call(self):
        for mistake in ("race-at-call", "race"):
            text = scenario(mistake, "at: 1s, workload: { model: unique-ids, operations: 200, clients: 6 }",
                            system='functions: { generate: "GET :8080/id" }')
            self.search(1, text, runs=40)
            self.assertIn("Verified", self.call(1, "run", self.saved(), "--verify"))

    def test_a_spin_with_random_back_off_replays_exactly(self):
        text = scenario("spins", WRITE)
        first, second = self.passing(text), self.passing(text)
        self.assertIn("spun until", first["log"][0]["text"])
        self.assertEqual(first["log"], second["log"])
        self.assertNotIn("may differ", json.dumps(first))


class Searches(Server):
    def test_seeds_vary_only_what_the_file_leaves_open(self):
        nemesis = "nemesis: { from: 1s, until: 2s, mode: outages, faults: { crash: { every: 200ms } } }\n"
        open_ended = scenario("correct", WRITE, rest=nemesis)
        fixed = scenario("correct", WRITE, system="processors: 3", rest=nemesis + "disk: { sync: 7ms }")
        varied, given = ({seed: self.schedule(text, seed) for seed in range(1, 12)} for text in (open_ended, fixed))

        def values(schedules, key):
            return {str(re.findall(rf" {key}: ([\d.nums]+)", each)) for each in schedules.values()}

        for key in ("processors", "sync"):
            self.assertGreater(len(values(varied, key)), 1)
            self.assertEqual(len(values(given, key)), 1)
        self.assertNotIn("crash-window: 100ms", varied[1])
        self.assertNotIn("crash-window: 100ms", self.schedule(open_ended + "seed: 5", 5))
        self.assertIn("crash-window: 100ms", varied[5])

    def test_only_tolerated_faults_are_drawn(self):
        def faults(classes, seed):
            text = scenario("correct", WRITE, nodes=3, rest=f"nemesis: {{ from: 2s, tolerates: {classes} }}")
            trace = self.call(0, "run", text, "--seed", seed, "--trace", "kind=FaultInjected")
            return set(re.findall(r'target: "([^"]*)"', trace))

        for seed in range(1, 4):
            self.assertTrue(all(each.startswith("the process on") for each in faults("[kills]", seed)))
            self.assertEqual(len({re.split(" crashes| will crash", each)[0] for each in faults("power-loss", seed)}), 1)

    def test_a_correct_server_survives_every_class(self):
        classes = ("kills, cluster-kills, power-loss, cluster-power-loss, stops, pauses, partitions, delays, "
                   "slow-disks, clock-skew")
        self.search(0, scenario("correct", "workload: { keys: key-1, for: 15s, think: 50ms }", rest=(
            f"nemesis: {{ from: 1s, until: 15s, tolerates: [{classes}] }}\n"
            "check: [linearizable, acknowledged-writes-survive]")))

    def test_contradictions_are_rejected(self):
        for message, nemesis in {
            "did you mean `kills`": "tolerates: [kils]",
            "not among the faults of `tolerates`": "tolerates: [kills], faults: { crash: true }",
            "both choose the faults": "tolerates: [kills], preset: all",
            "mode bounded does not allow": "tolerates: [kills], mode: bounded",
            "limited to one minority": "tolerates: [corruption], faults: { bit-rot: { target: nodes } }",
            "would make `kill` another fault": "tolerates: [kills], faults: { kill: { of: machine } }",
            "restart or wipe": "faults: { bit-rot: { then: stay } }",
        }.items():
            self.rejected(message, scenario("correct", WRITE, nodes=3, rest=f"nemesis: {{ {nemesis} }}"))
        self.rejected("three or more nodes", scenario("correct", WRITE, rest="nemesis: { tolerates: corruption }"))


class Damage(Server):
    def rotting(self, mistake, mode, more=""):
        return scenario(mistake, WRITE, "workload: { keys: key-1, via: node-1, mix: { read: 100% }, for: 15s, "
                        "think: 200ms }", nodes=3, rest=f"""check: [answers-name-their-writes]
nemesis: {{ from: 2s, until: 12s, mode: {mode}, faults: {{ bit-rot: {{ every: 2s, target: node-1, {more} }} }} }}""")

    def test_a_server_without_checksums_fails(self):
        self.search(1, self.rotting("correct", "unbounded"))
        self.search(1, self.rotting("correct", "outages", "then: restart"))
        self.search(0, self.rotting("correct", "unbounded", "file: any, then: wipe"), runs=3)

    def test_a_server_may_refuse_to_start_on_damaged_files(self):
        report = self.passing(self.rotting("verifies", "outages", "then: restart"))
        self.assertIn("its files were damaged", json.dumps(report["warnings"]))

    def test_damage_that_was_never_opened_excuses_no_abort(self):
        text = scenario("correct", WRITE, "bit-rot: node-1", "write: key-1", "at: 9s, wait: true")
        (self.folder / "start").write_text("./server & sleep 5; kill -ABRT $$")
        self.assertEqual(self.broken(text.replace("./server", "sh start")), {"programs-behave"})

    def test_the_report_names_the_byte_that_changed(self):
        text = scenario("correct", WRITE, "bit-rot: { target: node-1, bits: 1 }", "restart: node-1")
        offset = re.search(r"/data/key-1 at offset (\d+)", self.call(0, "run", text, "--trace", "--keep-files", "kept"))
        kept = (self.folder / "kept/node-1/data/key-1").read_bytes()
        self.assertEqual([n for n, byte in enumerate(b"client-1/1") if kept[n] != byte], [int(offset[1])])
        self.assertIn(offset[0], json.dumps(self.report(text)))

    def test_read_faults_reach_a_running_program(self):
        report = self.passing(scenario("correct", WRITE, "io-error: { target: node-1, of: reads }, for: 1s",
                                       READ + ", expect: unavailable", READ + ", after: 2s, expect: value"))
        self.assertIn("read: Input/output error", json.dumps(report["log"]))
        self.assertIn("/data/key-1 failed at offset 0", json.dumps(report["log"]))
        self.assertEqual(self.broken(scenario("correct", WRITE, "bit-rot: { target: node-1, bits: 0, reads: 100% }",
                                              READ, rest="check: [answers-name-their-writes]")),
                         {"answers-name-their-writes"})


class Replicas(Server):
    BOTH = "check: [replicas-converge, acknowledged-writes-survive]"

    def test_a_missing_copy_is_no_loss(self):
        self.assertEqual(self.broken(scenario("correct", WRITE, nodes=2, rest=self.BOTH)), {"replicas-converge"})

    def test_a_write_that_no_replica_has_is_lost(self):
        text = scenario("correct", WRITE, "restart: { target: node-1, wipe: true }", nodes=2, rest=self.BOTH)
        self.assertIn("acknowledged-writes-survive", self.broken(text))
        self.call(1, "run", text, "--out", "page.html")

    def test_a_replica_may_catch_up_late_and_its_reads_are_not_history(self):
        (self.folder / "copy.sh").write_text("sleep 9; printf client-1/1 > /data/key-1; sleep 1000")
        self.passing(scenario("correct", WRITE, READ, nodes=2, system="processes: { copy: sh copy.sh }",
                              rest="check: [replicas-converge, no-stale-read, linearizable]"),
                     "expect.vacuous=[not-a-cluster]")

    def test_a_silent_replica_gives_no_verdict(self):
        text = scenario("correct", WRITE, "signal: { target: node-1, signal: STOP }", nodes=2, rest=self.BOTH)
        self.assertEqual(self.report(text)["verdict"], "unknown")


class Reports(Server):
    def test_a_crash_has_a_stack(self):
        self.assertRegex(self.call(1, "run", scenario("null", WRITE), "-v"),
                         r"#0 overwrite \(server.c:\d+\) .* #1 serve \(server.c:\d+\)")

    def test_traces_show_ports_payloads_paths_and_errors(self):
        text = scenario("correct", WRITE, "on: node-2, run: \"bash -c 'echo GET /x > /dev/tcp/node-1/8080'\"",
                        nodes=2, system="calls: true")
        trace = self.call(0, "run", text, "--trace")
        self.assertIn(r'> 10.0.0.1:8080 [P.] 7 B: "GET /x\n"', trace)
        self.assertRegex(trace, r'openat\(AT_FDCWD, "/data/x", [^)]*\) = -1 ENOENT')
        self.assertIn('</data/next>, "client-1/1", 10) = 10', trace)

    def test_a_replay_names_a_changed_script(self):
        (self.folder / "start").write_text("exec ./server null\n")
        self.search(1, scenario("", WRITE).replace("./server", "sh start"))
        (self.folder / "start").write_text("exec ./server  null\n")
        self.assertIn("/app/start has changed", self.call(1, "run", self.saved()))

    def test_touched_reservations_count_as_memory(self):
        self.passing(scenario("greedy", WRITE))
        self.assertIn("more than its `memory`", self.call(1, "run", scenario("greedy", WRITE, system="memory: 100MiB")))

    def test_a_core_needs_a_running_node(self):
        text = scenario("correct", WRITE, "label: outage, at: 2s, crash: node-1, for: 1s")
        for moment, message in {"node-1@2.5s": "went down at 2.000s, after step outage", "node-1@1h": "the run ends",
                                "node-2@1s": "no node `node-2`", "node-1": "not NODE@TIME",
                                "node-1@crash": "no process on node-1 dies"}.items():
            self.assertIn(message, self.call(2, "run", text, "--core", moment))

    def test_assertions_in_a_buffer_give_no_pass(self):
        (self.folder / "asserts.py").write_text("""
import json, os, sys, time
out = open(os.environ["ANTITHESIS_SDK_LOCAL_OUTPUT"], "w")
for holds in (True, sys.argv[1] == "true"):
    out.flush()
    out.write(json.dumps({"antithesis_assert": {
        "assert_type": "always", "message": "m", "must_hit": True, "hit": True, "condition": holds}}) + "\\n")
time.sleep(1000)
""")
        for holds, verdict in (("true", "pass"), ("false", "unknown")):
            for step in ("wait: true", "crash: node-1"):
                text = (f"cluster: {{ nodes: 1, system: {{ program: /usr/bin/python3 asserts.py {holds} }} }}\n"
                        f"timeline: [{{ at: 1s, {step} }}]\ncheck: [assertions-hold]")
                self.assertEqual(self.report(text)["verdict"], verdict)

    def test_a_driver_may_print_the_notice_of_its_sdk(self):
        (self.folder / "driver.sh").write_text("""echo "Assertion output will be sent to: $ANTITHESIS_SDK_LOCAL_OUTPUT"
echo; read request; echo '{"id":1,"result":"ok"}'; sleep 1000""")
        self.passing("cluster: { nodes: 1, system: { program: ./server, driver: sh driver.sh } }\n"
                     f"timeline: [{{ {WRITE} }}]")


class Tools(Server):
    def test_gdb_opens_the_cores_and_the_run_stays_the_same(self):
        for status, mistake, moment, expected in ((0, "race", "1.5s", r"(?s)(accept.*serve.*){4}"),
                                                  (1, "null", "crash", r"overwrite \(where=0x0\)")):
            text = scenario(mistake, WRITE)
            output = self.call(status, "run", text, "--core", f"node-1@{moment}", "--out", "p.pcap", "--format", "json")
            self.assertIn(self.report(text)["digest"], output)
            program, core = shlex.split(output.split("Core file: gdb ")[1])[:2]
            self.assertRegex(printed("gdb", "-batch", "-ex", "thread apply all bt", program, self.folder / core), expected)

    def test_tshark_decodes_the_capture(self):
        sends = "echo x > /dev/udp/node-1/9; echo x > /dev/udp/fd00::1/9; echo GET /x > /dev/tcp/node-1/8080"
        self.call(0, "run", scenario("correct", WRITE, f"on: node-2, run: \"bash -c '{sends}'\"", nodes=2),
                  "--out", "p.pcap")
        shark = ["tshark", "-n", "-r", self.folder / "p.pcap", *(f"-o{p}.check_checksum:TRUE" for p in ("ip", "tcp", "udp"))]
        summary = printed(*shark)
        for expected in ("PUT /key-1 HTTP/1.1", "HTTP/1.1 200", "ICMP ", "ICMPv6", "10.0.0.2"):
            self.assertIn(expected, summary)
        self.assertEqual(printed(*shark, "-Y", "_ws.malformed || _ws.expert.severity == error"), "")

    def test_sanitizer_reports_are_violations(self):
        for sanitizer, mistake, finding in (("address", "overflow", "heap-buffer-overflow"), ("thread", "early", "data race")):
            self.compile(f"-fsanitize={sanitizer}")
            steps = (WRITE, READ, "stop: node-1, for: 1s")
            self.passing(scenario("correct", *steps))
            violation = self.report(scenario(mistake, *steps))["violations"][0]
            self.assertEqual(violation["code"], "sanitizer-report")
            self.assertTrue(violation["fields"]["cause"].endswith(finding), violation)
            for output, code in (("/data/log", "sanitizer-report"), ("/dev/null", "exit")):
                (self.folder / "start").write_text(f"TSAN_OPTIONS=print_summary=0 exec ./server $1 2>{output}")
                text = scenario(mistake, *steps).replace("./server", "sh start")
                self.assertIn(code, self.report(text)["violations"][0]["code"])


class Root(Server):
    def make_tree(self):
        tree = self.folder / "tree"
        for name in ("bin", "own"):
            (tree / name).mkdir(parents=True)
        shutil.copy("/lib64/ld-linux-x86-64.so.2", tree / "own/ld.so")
        shutil.copy(printed("cc", "-print-file-name=libc.so.6").strip(), tree / "own")
        self.compile("-Wl,--dynamic-linker=/own/ld.so,-rpath,/own", to="tree/own/server")
        (tree / "bin/server").symlink_to("/own/server")
        (tree / "bin/sh").symlink_to("../" * 20 + "usr/bin/sh")

    def test_a_tree_brings_its_linker_and_its_links_stay_inside(self):
        self.make_tree()
        text = scenario("correct", WRITE, "restart: node-1", READ + ", after: 1s, expect: value", system="root: tree")
        self.passing(text.replace("./server", "server"))
        self.assertIn("overwrite (server.c", self.call(1, "run", text.replace("./server correct", "server null")))
        self.rejected("no program `/bin/sh` in the `root`", text.replace("./server", "/bin/sh"))
        self.assertFalse((self.folder / "tree/data").exists())

    def test_an_unusable_root_is_rejected(self):
        (self.folder / "empty").mkdir()
        for root, message in (("missing", "No such file"), ("server", "Not a directory"), ("empty", "is empty"),
                              (".", "needs the dynamic linker")):
            self.rejected(message, scenario("correct", WRITE, system=f"root: {root}"))


class Debootstrap(Server):
    def test_programs_of_a_debian_tree_run_and_leave_it_unchanged(self):
        tree = self.folder / "tree"
        mirror = printed("apt-get", "download", "--print-uris", "hostname").split("'")[1].split("/pool/")[0]
        # The first stage only unpacks, so it needs no privileges.
        printed("fakeroot", "/usr/sbin/debootstrap", "--foreign", "--variant=minbase", "trixie", tree, mirror)
        (self.folder / "look.sh").write_text("""set -e
getconf GNU_LIBC_VERSION; test ! -e /usr/bin/cc
echo changed > /etc/debian_version; rm /usr/bin/tar; mv /usr/share /usr/moved; sync
perl -e 'print `cat /../../etc/debian_version`'
""")
        before = printed("find", tree, "-printf", "%p %s %C@\n")
        report = self.passing(scenario("correct", WRITE, "run: bash look.sh", system="root: tree"))
        self.assertEqual([each["text"] for each in report["log"]], ["glibc 2.41", "changed"])
        self.assertEqual(printed("find", tree, "-printf", "%p %s %C@\n"), before)


unittest.main()
