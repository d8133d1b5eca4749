"""own_server.py REJOIN [CLASS]: runs wait for a user's server, and reports lead to its bugs."""

import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "cluster"))
from support import REJOIN, Case, cut_short

READ = '"GET :8080/v3/things/{key}"'
LOAD = "at: 1s, workload: { keys: key-1..key-40, for: 2s, think: 50ms, mix: { write: 100% } }"


def scenario(traits, *steps, nodes=1, system="", rest=""):
    return f"""
cluster:
  nodes: {nodes}
  system:
    program: python3 -S server.py {traits}
    read: {READ}
    write: "PUT :8080/v3/things/{{key}} {{value}}"
    remove: "DELETE :8080/v3/things/{{key}}"
    {system}
timeline: [{", ".join(f"{{ {step} }}" for step in steps)}]
{rest}
"""


class Server(Case):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        shutil.copy(Path(__file__).resolve().with_suffix("") / "server.py", self.folder)

    def file(self, text):
        (self.folder / "case.yaml").write_text("format: 1\n" + text)
        return self.folder / "case.yaml"

    def call(self, status, *words):
        done = subprocess.run([REJOIN, *map(str, words)], capture_output=True, text=True,
                              cwd=self.folder, check=False)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return " ".join((done.stdout + done.stderr).split())

    def build(self, name, source, *command):
        (self.folder / name).write_text(source)
        subprocess.run([*command, name], cwd=self.folder, check=True)


class Waiting(Server):
    RESTART = ("write: key-1", "crash: node-1, for: 100ms", "after: 200ms, read: key-1")
    CHECK = "check: [linearizable, last-reads-answered]"

    def test_the_timeline_starts_when_the_nodes_are_ready(self):
        for system in ("", 'ready: "GET :8080/alive/ping"'):
            for start in ("", "at: 1s,", "after: 1s,"):
                self.passing(scenario("slow", f"{start} write: key-1, expect: ok", system=system))

    def test_a_timeline_that_starts_late_enough_keeps_its_digest(self):
        text = scenario("", "after: 1s, write: key-1")
        self.assertEqual(self.passing(text)["digest"], self.passing(text, "limits.await-system=false")["digest"])

    def test_an_older_saved_failure_keeps_its_start(self):
        self.passing(scenario("slow", "write: key-1, expect: unavailable", rest="found: { simulation-version: 11 }"))
        self.passing(scenario("slow", "write: key-1, expect: ok", rest="found: { simulation-version: 12 }"))

    def test_final_reads_are_retried_until_the_limit(self):
        text = scenario("slow", *self.RESTART, rest=self.CHECK)
        self.passing(text)
        self.assertIn("retries for 2s (limits.settle)", self.report(text, "limits.settle=2s")["violations"][0]["says"])

    def test_the_answer_to_a_retry_is_judged(self):
        for check in (self.CHECK, "check: [linearizable]"):
            self.assertEqual(self.broken(scenario("slow forgetful", *self.RESTART, rest=check)), {"linearizable"})

    def test_init_finds_the_requests_of_a_slow_server_which_then_passes(self):
        for consistency in ("linearizable", "eventual"):
            self.call(0, "init", "--program", "python3 -S server.py slow", "--consistency", consistency, consistency)
            text = (self.folder / consistency / "scenario.yaml").read_text()
            for line in ('remove: "DELETE :8080/v3/things/{key}"', 'ready: "GET :8080/alive/ping"', "100KiB",
                         f"extends: builtin:servers/{consistency}.yaml", "tolerates:", "\ncheck:"):
                self.assertIn(line, text)
            self.assertNotIn("timeline:", text)
            self.call(0, "fuzz", f"{consistency}/scenario.yaml", "--seeds", "1..2", "--no-shrink")
        self.assertIn("needs --program", self.call(2, "init", "new", "--consistency", "eventual"))


class Replicas(Server):
    WRITE = "write: { key: key-1, via: node-1 }"

    def test_the_replicas_are_checked_by_direct_read_instead_of_read(self):
        text = scenario("", self.WRITE, nodes=2, rest="check: [replicas-converge]")
        forwarded = 'cluster.system.read="GET :8080/{key}?forwarded"'
        self.assertEqual(self.broken(text, forwarded), set())
        report = self.report(text, forwarded, f"cluster.system.direct-read={READ}")
        self.assertEqual([each["code"] for each in report["warning_details"]], ["not-a-cluster"])
        self.assertRegex(report["violations"][0]["says"], 'limits.settle.*NOT FOUND for key-1, after the write of "client-1/1"')

    def test_a_direct_read_needs_the_key(self):
        self.rejected("`direct-read`", scenario("", self.WRITE, system='direct-read: "GET :8080/"'))


class Crashes(Server):
    def crash(self, program):
        text = f'cluster: {{ nodes: 1, system: {{ program: "{program}" }} }}\ntimeline: [{{ at: 3s }}]\n'
        return self.report(text)["violations"][0]

    def printing(self, output):
        (self.folder / "output").write_text(output)
        return self.crash("sh -c 'cat output; exit 1'")

    def check(self, violation, error, frame):
        self.assertIn(error, violation["says"])
        self.assertRegex(violation["evidence"][0], "#0 " + frame)

    def test_a_go_panic_is_found_above_many_goroutines(self):
        self.build("main.go", """package main
import ("runtime/debug"; "time")
func apply(all []int) int { return all[7] }
func main() {
    debug.SetTraceback("all")
    for i := 0; i < 200; i++ { go time.Sleep(time.Hour) }
    println(apply(nil))
}""", "go", "build", "-o", "main")
        self.check(self.crash("./main"), "panic: runtime error: index out of range [7]", r"main.apply .*main.go:3")

    def test_python_and_cxx(self):
        (self.folder / "main.py").write_text("def load():\n    return {}['key']\nload()\n")
        self.check(self.crash("python3 main.py"), "KeyError: 'key'", r"load .*main.py:2")
        self.build("main.cpp", '#include <stdexcept>\nvoid load() { throw std::logic_error("torn"); }\nint main() { load(); }',
                   "c++", "-g", "-o", "main")
        self.check(self.crash("./main"), "std::logic_error: torn", "load")

    def test_the_reports_of_other_runtimes(self):
        node = "/app/a.js:1\nthrow new Error('torn')\n^\n\nError: torn\n    at load (/app/a.js:1:7)\n\nNode.js v20.1.0\n"
        self.check(self.printing(node), "): Error: torn", "load ")
        java = ('Exception in thread "main" java.lang.IllegalStateException\n\tat A.main(A.java:9)\n'
                "Caused by: java.io.EOFException: torn\n\tat A.load(A.java:3)\n\t... 1 more\nshutting down\n")
        self.check(self.printing(java), "java.io.EOFException: torn", "A.load")
        for rust in ("thread 'main' (7) panicked at a.rs:2:5:\ntorn\n", "thread 'main' panicked at 'torn', a.rs:2:5\n"):
            self.check(self.printing(rust + "note: run with `RUST_BACKTRACE=1`\n"), "panic: torn", "a.rs:2:5")

    def test_an_exception_that_was_handled_is_not_blamed(self):
        output = 'Traceback (most recent call last):\n  File "a.py", line 1, in f\nBrokenPipeError\nbad identity\n'
        self.assertNotIn("BrokenPipeError", self.printing(output)["says"])

    def test_symptoms_differ_by_their_words_but_not_by_their_values(self):
        lines = ("bad record 7 in /data/a\n", "bad record 12 in /data/b\n", "no identity\n")
        first, same, other = (self.printing(line)["fields"]["symptom"] for line in lines)
        self.assertEqual(first, same)
        self.assertNotEqual(first, other)

    def test_a_power_loss_lists_exactly_the_files_that_lost_data(self):
        (self.folder / "start.sh").write_text("[ -e /data/id ] || echo 42 > /data/id\n[ -s /data/id ] && sleep 99\n")
        text = "cluster: { nodes: 1, system: { program: sh start.sh } }\ntimeline: [{ at: 7s, crash: node-1, for: 1s }]\n"
        outcomes = set()
        for seed in range(1, 13):
            is_lost = bool(self.broken(text, f"seed={seed}"))
            output = self.call(int(is_lost), "run", "case.yaml", "-v", "--set", f"seed={seed}")
            self.assertEqual("/data/id (3 bytes)" in output, is_lost)
            outcomes.add(is_lost)
        self.assertEqual(outcomes, {True, False})


class Searches(Server):
    NEMESIS = """disk: { sync: 100us }
nemesis: { from: 1s, until: 3s, tolerates: [cluster-power-loss, slow-disks], swarm: false, aim: 100% }
expect: { vacuous: [slow-disks] }
check: [acknowledged-writes-survive]"""

    def test_aimed_crashes_find_an_answer_that_precedes_its_sync(self):
        search = ("--no-shrink", "--reseeds", 0, "-x", "--runs")
        self.call(0, "fuzz", self.file(scenario("", LOAD, rest=self.NEMESIS)), *search, 5)
        self.assertIn("is lost", self.call(1, "fuzz", self.file(scenario("late-sync", LOAD, rest=self.NEMESIS)), *search, 10))

    def test_shrinking_and_explaining_keep_what_they_have_when_the_time_is_over(self):
        file = self.file(scenario("forgetful", LOAD, "restart: node-1", rest="check: [acknowledged-writes-survive]"))
        self.assertTrue(cut_short(self.folder, "shrinking stopped early", "shrink", file, "--reseeds", 0))
        self.assertIn("1 key, 1 fault", self.call(0, "shrink", file, "--reseeds", 0))
        self.assertTrue(cut_short(self.folder, "The time ran out", "explain", file))

    def test_a_search_keeps_the_files_of_each_seed(self):
        words = ("fuzz", self.file(scenario("", "write: key-1")), "--seeds", "4..5", "--keep-files", "kept")
        self.call(0, *words)
        for seed in (4, 5):
            self.assertEqual((self.folder / f"kept/seed-{seed}/node-1/data/key-1").read_text(), "client-1/1")
        self.assertIn("is not empty", self.call(2, *words))


class Computing(Server):
    def test_a_goroutine_that_makes_garbage_lets_a_timer_fire(self):
        self.build("main.go", """package main
import "time"
var last *[8]int
func main() {
    go func() { for { last = new([8]int) } }()
    time.Sleep(300 * time.Millisecond)
    println("awake")
}""", "go", "build", "-o", "main")
        for processors in (1, 2):
            self.passing(f"cluster: {{ nodes: 1, system: {{ program: sleep 999, processors: {processors}, memory: 512MiB }} }}\n"
                         "timeline: [{ at: 1s, run: ./main, on: node-1, output: awake }]\n")


unittest.main()
