"""own_copies.py REJOIN [CLASS]: checks of replicas trust only the answers that a node gives alone."""

import json
import re
import shutil
import unittest

from sharding_support import CONVERGE, FRESH, PYTHON, ROOT, SECOND, SURVIVE, Sharded, step, warnings

READ, LOCAL, SYNCED = "GET :8080/kv/{key}", "GET :8080/local/{key}", "GET :8080/synced"
REQUESTS = {"read": READ, "write": "PUT :8080/kv/{key} {value}", "remove": "DELETE :8080/kv/{key}"}
STORE = PYTHON + " store.py {number} {peers}"
LOAD = "write: key-1..key-3"
# This driver reads at node-1, whichever node it is told to read.
DRIVER = """
import json, sys, urllib.request
for request in map(json.loads, sys.stdin):
    value = request.get("value")
    try:
        body = urllib.request.urlopen(urllib.request.Request(
            f"http://10.0.0.1:8080/kv/{request['key']}", value and value.encode(), method="PUT" if value else "GET"
        ), timeout=0.5).read().decode()
        reply = {"result": "ok" if value else "value", "value": body}
    except OSError:
        reply = {"result": "refused"}
    print(json.dumps({"id": request["id"], **reply}), flush=True)
"""


def outage(change="write: { keys: key-1..key-3, via: node-1 }"):
    return LOAD, "crash: node-3", change, "after: 100ms, restart: node-3"


def scenario(traits, steps=None, copies=0, requests=REQUESTS, **keys):
    system = {"program": f"{STORE} {traits}", **requests, **{key.replace("_", "-"): keys[key] for key in keys}}
    cluster = {"nodes": 3, "system": system, **({"replication": copies} if copies else {})}
    return f"""
cluster: {json.dumps(cluster)}
timeline: [{", ".join(f"{{ {each} }}" for each in steps or outage())}]
check: [{SURVIVE}, {CONVERGE}]
limits: {{ settle: 6s }}
"""


class Store(Sharded):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        shutil.copy(ROOT / "tests/oracles/defects/store.py", cls.folder)

    def undecided(self, pattern, text, *settings):
        self.assertRegex(self.not_passing(text, *settings), "^UNKNOWN .*" + pattern)


class Forwarding(Store):
    def test_a_stale_copy_behind_forwarded_reads_fails(self):
        for keys in {}, {"direct_read": READ}:
            with self.subTest(keys):
                found = self.violation(CONVERGE, scenario("reads=forward no-repair", **keys))
                self.assertEqual((found["code"], found["node"]), ("stale", "node-3"))
                self.assertIn("cut off", found["says"])

    def test_a_node_that_forwards_only_what_it_lacks_is_found_out(self):
        text = scenario("reads=on-miss no-repair", outage("write: { key: key-4, via: node-1 }"), direct_read=READ)
        self.assertEqual(self.violation(CONVERGE, text)["code"], "missing")

    def test_a_write_is_not_lost_because_the_reads_were_passed_to_replicas_that_lack_it(self):
        steps = ("crash: [node-2, node-3]", "write: { keys: key-1..key-12, via: node-1 }", "restart: [node-2, node-3]")
        self.assertEqual(self.broken(scenario("reads=any no-repair", steps)), {CONVERGE})
        self.passing(scenario("reads=any no-repair", steps), f"check=[{SURVIVE}]")
        self.assertIn(SURVIVE, self.broken(scenario("reads=any no-repair forgets", (*steps, "crash: node-1, for: 1s"))))

    def test_a_slow_repair_has_all_of_the_settle_limit(self):
        self.assertEqual(self.passing(scenario("reads=forward sync=5"))["warnings"], [])
        self.violation(CONVERGE, scenario("reads=forward sync=12"))

    def test_nodes_that_answer_alone_are_neither_cut_off_nor_kept_waiting(self):
        report = self.passing(scenario("fences"), "limits.settle=1m")
        self.assertLess(report["virtual_ns"], 10 * SECOND)

    def test_a_node_that_refuses_when_it_is_cut_off_leaves_only_convergence_undecided(self):
        text = scenario("reads=quorum")
        self.undecided(f"{CONVERGE}.*refused.*cut off", text)
        self.passing(text, f"check=[{SURVIVE}]")
        self.assertIn(SURVIVE, self.broken(scenario("reads=quorum forgets", (LOAD, "crash: nodes, for: 1s"))))

    def test_an_exit_that_the_cut_causes_is_not_a_failure(self):
        self.undecided("cut off", scenario("reads=forward fences", ["write: key-1..key-30"]))

    def test_a_segmentation_fault_during_the_cut_is_a_failure(self):
        self.assertIn("programs-behave", self.broken(scenario("reads=forward fences=segfault", ["write: key-1..key-30"])))

    def test_copies_that_only_the_reads_of_the_check_have_repaired_do_not_pass(self):
        overwrite, creation = outage(), outage("write: { keys: key-4..key-6, via: node-1 }")
        for reads, steps, copies in ("forward", overwrite, 0), ("forward", overwrite, 3), ("on-miss", creation, 0):
            with self.subTest(reads=reads, copies=copies):
                self.undecided("may have repaired", scenario(f"reads={reads} no-repair-but-by-reads", steps, copies))
                self.passing(scenario(f"reads={reads}", steps, copies))

    def test_a_sharded_store_is_not_blamed_for_the_keys_that_it_only_forwards(self):
        self.undecided("cluster.replication", scenario("sharded"))
        self.passing(scenario("sharded", copies=2, not_owner=409))

    def test_a_driver_that_asks_another_node_is_not_trusted(self):
        (self.folder / "driver.py").write_text(DRIVER)
        requests = {"driver": f"{PYTHON} driver.py", "ready": ":8080"}
        self.undecided("cut off", scenario("no-repair", outage(LOAD), requests=requests))

    def test_a_forwarded_read_does_not_prove_that_a_disk_can_be_wiped(self):
        wipe = "label: wipe, restart: { target: node-1, wipe: true }, if-tolerated: true"
        steps = ("at: 1s, crash: [node-2, node-3]", "write: { key: key-1, via: node-1 }", "restart: [node-2, node-3]", wipe)
        report = self.report(scenario("reads=forward no-repair", steps, direct_read=READ), f"check=[{SURVIVE}]")
        self.assertEqual(report["violations"], [])
        self.assertIn("alone", str(report["faults"]) + str(step(report, "wipe")))

    def test_the_time_to_converge_is_not_measured_by_forwarded_reads(self):
        for read, is_measured in (LOCAL, True), (READ, False):
            report = self.passing(scenario("reads=forward sync=3", direct_read=read), "limits.measure-repair=true")
            self.assertEqual(report["metrics"].get("converged_after_ns") is not None, is_measured)


class Gaps(Store):
    def test_a_replica_that_refuses_for_ever_does_not_pass(self):
        self.undecided("node-3 refused.*503", scenario("bricked", direct_read=LOCAL))
        self.passing(scenario("bricked", direct_read=LOCAL), "expect.vacuous=[replica-not-read]")
        text = scenario("bricked", direct_read=LOCAL, ready="GET :8080/ready")
        self.assertEqual(self.violation(CONVERGE, text)["code"], "never-ready")
        self.undecided("node-3 .* owns none", scenario("disowns", direct_read=LOCAL))

    def test_a_refusal_in_the_middle_of_a_run_is_not_forgotten(self):
        steps = (*outage(), "wait: converged", "restart: { target: node-3, wipe: true }")
        self.undecided("could not be checked at .*node-3 refused", scenario("bricked", steps, direct_read=LOCAL))

    def test_a_count_of_copies_does_not_hide_a_lost_delete(self):
        steps = outage("delete: { keys: key-1..key-3, via: node-1 }")
        self.passing(scenario("sharded", steps, copies=2, direct_read=LOCAL))
        self.undecided("node-3 returns the outdated", scenario("sharded no-repair", steps, copies=2, direct_read=LOCAL))
        self.undecided("node-3 refused", scenario("sharded bricked", steps, copies=2, direct_read=LOCAL))

    def test_repaired_turns_on_its_check(self):
        self.assertEqual(self.broken(scenario("claims-early", direct_read=LOCAL, repaired=SYNCED)), {FRESH})
        self.assertGreater(self.passing(scenario("sync=2", direct_read=LOCAL, repaired=SYNCED))["judged"][FRESH], 0)
        self.passing(scenario("", [LOAD], repaired=SYNCED))

    def test_a_claim_that_cannot_be_checked_is_undecided(self):
        created = outage("write: { key: key-4, via: node-1 }")
        for reads in "forward", "on-miss":
            self.undecided("forward", scenario(f"reads={reads} claims-early", created, repaired=SYNCED))
        self.undecided("`owners`", scenario("sharded claims-early", copies=2, direct_read=LOCAL, repaired=SYNCED))

    def test_a_claim_that_never_comes_is_undecided_unless_a_fault_explains_it(self):
        self.undecided("never passed `repaired`", scenario("sync=99", repaired=SYNCED), f"check=[{SURVIVE}]")
        report = self.passing(scenario("", (LOAD, "crash: node-2", *outage()[1:]), repaired=SYNCED), f"check=[{SURVIVE}]")
        self.assertIn("repair-not-due", warnings(report))


class Init(Store):
    def init(self, status, traits, *settings):
        """Returns the output on one line, and the file without its comments."""
        shutil.rmtree(self.folder / "new", ignore_errors=True)
        output = self.call(status, "init", "new", "--program", f"{STORE} {traits}", "--consistency", "eventual",
                           "--set", "cluster.nodes=2",
                           *(word for each in settings for word in ("--set", f"cluster.system.{each}")))
        return " ".join(output.split()), re.sub("#.*", "", (self.folder / "new/scenario.yaml").read_text())

    def test_a_read_that_is_forwarded_for_absent_keys_is_not_direct(self):
        output, text = self.init(0, "reads=on-miss")
        self.assertIn("for a key that it lacks", output)
        self.assertNotIn("direct-read", text)
        self.assertIn(CONVERGE, text)

    def test_a_given_direct_read_must_be_answered_alone(self):
        self.assertRegex(self.init(1, "reads=forward", f"direct-read={READ}")[0], "`direct-read` failed: .*waits for")

    def test_copies_that_cannot_be_compared_are_left_out(self):
        output, text = self.init(0, "reads=quorum")
        self.assertIn(f"{CONVERGE} is left out", output)
        self.assertNotIn(CONVERGE, text)
        self.assertIn(SURVIVE, text)

    def test_refused_overwrites_and_separate_nodes_are_named(self):
        self.assertRegex(self.init(1, "refuses-overwrites")[0], "overwrites succeeded: .*409")
        self.assertIn("not a cluster: they never exchanged a packet", self.init(1, "no-cluster")[0])


unittest.main()
