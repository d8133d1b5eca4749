"""maelstrom_workloads.py REJOIN [SEEDS] [UNITTEST ARGUMENT...]

For each of Maelstrom's workloads, the correct example node passes SEEDS seeds (default: 2), and its
mistake fails. The other tests are of Maelstrom's flags and rules, and run once.
"""

import json
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
REJOIN = str(Path(sys.argv.pop(1)).resolve())
SEEDS = int(sys.argv.pop(1)) if sys.argv[1:] and sys.argv[1].isdigit() else 2
SKIPPED = 77

# The invariant that each mistake violates, a pattern for one of its codes, and flags that show it.
MISTAKES = {
    "broadcast": ("sets-keep-elements", "element-lost", ""),
    "echo": ("echoes-match", "wrong-echo", ""),
    "g-counter": ("counters-add-up", "wrong-sum", ""),
    "g-set": ("sets-keep-elements", "element-lost", ""),
    "kafka": ("logs-keep-records", "inconsistent-offsets", "--latency 5 --key-count 1"),
    "lin-kv": ("linearizable", "unexplained-.*", ""),
    "pn-counter": ("counters-add-up", "wrong-sum", ""),
    "txn-list-append": ("transactions-are-isolated", "incompatible-order", "--latency 5"),
    "txn-rw-register": ("transactions-are-isolated", "G-single.*", ""),
    "unique-ids": ("ids-are-unique", "duplicate-id", ""),
}


def rejoin(words):
    return subprocess.run(
        [REJOIN, *shlex.split(words)],
        cwd=FOLDER,
        capture_output=True,
        text=True,
        timeout=3600,
        check=False,
    )


def node(name):
    return f"--bin 'python3 -S maelstrom_nodes.py {name}'"


def report(flags):
    done = rejoin(f"run {flags} --format json")
    assert done.returncode in (0, 1), done.stderr
    return json.loads(done.stdout)


def violations(flags):
    return {(each["invariant"], each["code"]) for each in report(flags)["violations"]}


class Case(unittest.TestCase):
    def passes(self, flags):
        done = rejoin(f"run {flags}")
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout


class Workloads(Case):
    def test_a_correct_node_passes_despite_partitions(self):
        for workload in MISTAKES:
            with self.subTest(workload):
                self.passes(
                    f"--maelstrom 'python3 -S node.py {workload}' --workload {workload} "
                    f"--set timeline.load.workload.for=7s --set trials={SEEDS}"
                )

    def test_a_typical_mistake_fails(self):
        for workload, (invariant, code, flags) in MISTAKES.items():
            with self.subTest(workload):
                found = violations(
                    f"--bin 'python3 -S node.py {workload} mistake' -w {workload} "
                    f"--node-count 3 --time-limit 2 --rate 100 {flags}"
                )
                self.assertEqual({name for name, _ in found}, {invariant})
                self.assertTrue(any(re.fullmatch(code, each) for _, each in found), found)


class Rules(Case):
    def test_every_node_is_read_in_the_end(self):
        flags = "-w broadcast --node-count 9 --concurrency 1 --time-limit 2 --topology total"
        found = violations(f"{node('one_is_deaf n8')} {flags}")
        self.assertEqual({name for name, _ in found}, {"sets-keep-elements"})

    def test_another_node_or_a_service_may_reply(self):
        self.passes(f"{node('lets_n0_reply')} -w lin-kv --node-count 2 --time-limit 3 --rate 30")

    def test_each_message_has_an_id_of_its_own(self):
        # This node sends each request to its peer and back, with the envelope that it came in.
        (FOLDER / "ids.py").write_text("""import json, sys
seen = set()
for line in sys.stdin:
    message = json.loads(line)
    assert line.count('"id"') == 1 and message["id"] not in seen, line
    seen.add(message["id"])
    me, body = message["dest"], message["body"]
    hops = body.pop("hops", [message["src"]])
    if body["type"] == "echo" and len(hops) < 3:
        message.update(src=me, dest="n1" if me == "n0" else "n0", body={**body, "hops": [*hops, me]})
    else:
        reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
        message.update(src=me, dest=hops[0], body={**reply, "echo": body["echo"]} if "echo" in body else reply)
    print(json.dumps(message), flush=True)
""")
        self.passes("--bin 'python3 -S ids.py' -w echo --node-count 2 --time-limit 2")

    def test_large_messages_arrive(self):
        self.passes(f"{node('sends_large')} -w broadcast --node-count 2 --time-limit 2")
        self.passes(f"{node('stores_large')} -w echo --node-count 1 --time-limit 1")

    def test_clients_wait_for_a_node_that_starts_late_or_polls(self):
        self.passes(f"{node('starts_late')} -w echo --node-count 1 --time-limit 4")
        self.passes(f"{node('polls')} -w echo --node-count 1 --time-limit 1")

    def test_a_reply_must_fit_the_schema(self):
        found = violations(f"{node('adds_a_field')} -w echo --node-count 1 --time-limit 1")
        self.assertIn(("programs-behave", "invalid-reply"), found)

    def test_each_type_of_operation_must_succeed(self):
        found = violations(f"{node('never_reads')} -w broadcast --node-count 1 --time-limit 3")
        self.assertEqual(found, {("operations-succeed", "never-succeeded")})

    def test_availability(self):
        flags = f"{node('mostly_refuses')} -w unique-ids --node-count 1 --time-limit 1 --rate 100"
        self.passes(f"{flags} --availability 0.05")
        found = violations(f"{flags} --availability total")
        self.assertEqual(found, {("operations-succeed", "low-availability")})

    def test_partitions_spare_clients_and_services(self):
        text = self.passes(
            "--bin 'python3 -S node.py txn-rw-register' -w txn-rw-register --node-count 2 "
            "--time-limit 5 --nemesis partition --availability total"
        )
        self.assertIn("Faults: partition.", text)

    def test_a_storm_ends_the_run(self):
        for name in ("never_deduplicates", "counts_hops"):
            result = report(f"{node(name)} -w broadcast --node-count 3 --topology line --rate 10")
            (storm,) = result["violations"]
            self.assertEqual((storm["code"], storm["fields"]), ("message-storm", {"type": "gossip"}))

    def test_messages_and_latencies_are_measured(self):
        flags = f"{node('floods')} -w broadcast --node-count 3 --topology line --latency 100"
        metrics = report(f"{flags} --time-limit 2 --rate 200")["metrics"]
        # Requests and replies, and those of `init` and `topology`.
        self.assertEqual(metrics["client_messages"], 2 * metrics["operations"] + 3 * 4)
        # Each broadcast crosses both links in both directions, and half of the operations are reads.
        self.assertAlmostEqual(metrics["server_messages"] / metrics["operations"], 2, delta=0.3)
        self.assertAlmostEqual(metrics["operations"], 400, delta=40)
        self.assertAlmostEqual(metrics["stable_latency_max_ns"], 200e6, delta=10e6)
        self.assertLess(metrics["write_latency_p99_ns"], 1e6)

    def test_flags_survive_in_commands_and_saved_failures(self):
        flags = f"{node('floods')} -w broadcast --node-count 2 --time-limit 4 --nemesis partition"
        first = rejoin(f"run {flags}").stdout
        again = re.search(r"Next \(full report\): \S+ (.*) -v", first)[1]
        self.assertEqual(rejoin(again).stdout, first)
        found = rejoin(f"fuzz {flags} --runs 20 -x -j 1 --no-shrink --reseeds 0").stdout
        saved = rejoin(re.search(r"run \S*schedule.yaml", found)[0])
        self.assertEqual(saved.returncode, 1)
        self.assertIn("Ran n0..n1 (node-1..node-2) with 2 clients for 4s", saved.stdout)

    def test_a_correct_node_passes_a_shrunk_failure(self):
        flags = f"{node('floods')} -w broadcast --node-count 2 --time-limit 4 --rate 2 --nemesis partition"
        self.assertEqual(rejoin(f"fuzz {flags} --runs 20 -x -j 1 --reseeds 0 --save-dir shrunk").returncode, 1)
        (shrunk,) = Path(FOLDER, "shrunk").rglob("shrunk.yaml")
        self.assertEqual(rejoin(f"run {shrunk}").returncode, 1)
        fixed = report(f"{shrunk} --maelstrom 'python3 -S node.py broadcast'")
        self.assertEqual(fixed["violations"], [])

    def test_keys_select_the_older_form_of_a_workload(self):
        done = rejoin(
            "run --maelstrom 'python3 -S node.py lin-kv' --workload lin-kv --set nemesis=none"
            " --set timeline.load.workload.keys=key-1..key-2 --set timeline.load.workload.for=1s"
        )
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn("keyed-lin-kv.yaml", done.stdout + done.stderr)

    def test_steps_without_a_model_keep_their_names_and_values(self):
        Path(FOLDER, "plain.yaml").write_text(
            "format: 1\nextends: builtin:maelstrom/base.yaml\nnemesis: none\n"
            "timeline: [{ label: load, at: 1s, workload: { keys: key-1, operations: 20 } }]\n"
            "check: [linearizable]\n"
        )
        text = self.passes("plain.yaml --maelstrom 'python3 -S node.py lin-kv'")
        self.assertIn("Ran n1..n3", text)


class Flags(Case):
    def test_bad_flags_are_rejected(self):
        for flags, error in {
            "-w echo --topology line": "--topology does not apply to the workload echo",
            "-w kafka --max-txn-length 2": "--max-txn-length does not apply to the workload kafka",
            "-w lin-kv --key-count 2": "--key-count does not apply to the workload lin-kv",
            "-w txn-rw-register --consistency-models strong": "`strong`",
            "--time-limit 20s": "--time-limit: `20s` is not valid",
            "--rate 0.0001": "--rate: `0.0001` is not valid",
            "--rate 0 --availability total": "--availability needs a --rate above 0",
            "--rate 0 -w kafka --key-count 2": "--key-count needs a --rate above 0",
            "--rate 10000 --time-limit 1000": "too many operations",
            "--concurrency n2": "--concurrency: `n2` is not valid",
            "--availability 1.5": "--availability: `1.5` is not valid",
            "--nemesis kill": "--nemesis: `kill` is not valid",
            "--nemesis partition --node-count 1": "needs at least 2 nodes",
            "--nemesis-interval 1": "--nemesis-interval needs --nemesis partition",
            "--latency-dist uniform": "--latency-dist needs a --latency above 0",
            "t0-t5 --rate 1": "--rate applies only to a built-in Maelstrom workload",
        }.items():
            with self.subTest(flags):
                done = rejoin(f"run {node('echoes')} {flags}")
                self.assertEqual(done.returncode, 2)
                self.assertIn(error, done.stderr)


with tempfile.TemporaryDirectory() as name:
    FOLDER = Path(name)
    shutil.copy(HERE / "maelstrom_nodes.py", FOLDER)
    shutil.copy(HERE / "../../../scenarios/maelstrom/workloads-python/node.py", FOLDER)
    probe = rejoin(f"run {node('echoes')} -w echo --node-count 1 --time-limit 1")
    if re.search("may not be traced|cannot be handed over", probe.stdout + probe.stderr):
        print("skipped: this machine does not allow ptrace or seccomp filters")
        sys.exit(SKIPPED)
    unittest.main()
