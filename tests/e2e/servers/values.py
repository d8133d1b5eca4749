"""values.py REJOIN [CLASS]: follows writes through an unmodified program, and measures its repairs."""

import json
import re
import shutil
import subprocess
import unittest
from pathlib import Path

from sharding_support import PYTHON, ROOT, SECOND, Sharded, step
from support import cut_short

HTTP = {"read": "GET :8080/{key}", "direct-read": "GET :8080/{key}",
        "write": "PUT :8080/{key} {value}", "remove": "DELETE :8080/{key}"}
LOAD = "label: load, at: 1s, write: { keys: key-1..key-12, via: node-1 }"
DOWN, BACK = "label: down, at: 3s, crash: node-3", "label: back, at: 6s, restart: node-3"
MISSED = LOAD, DOWN, "label: missed, at: 4s, write: { keys: key-1..key-5, via: node-1 }", BACK
DELETED = LOAD, DOWN, "label: missed, at: 4s, delete: { keys: key-2, via: node-1 }", BACK
HIDDEN = "wire=zlib disk=zlib"
ABSENCES = {"never-sent", "never-sent-again", "not-seen-sent", "not-seen-to-leave", "in-no-file"}


def scenario(traits, *steps, more="", **keys):
    system = {"program": f"{PYTHON} server.py {{number}} {{peers}} {{data}} {traits}", **HTTP, **keys}
    return f"""
cluster: {json.dumps({"nodes": 3, "system": system})}
timeline: [{", ".join(f"{{ {each} }}" for each in steps)}]
check: [acknowledged-writes-survive, replicas-converge]
limits: {{ settle: 2s }}
{more}
"""


class Followed(Sharded):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        shutil.copy(Path(__file__).resolve().with_name("values") / "server.py", cls.folder)

    def json(self, status, *words):
        self.call(status, *words, "--out", "json=report.json")
        return json.loads((self.folder / "report.json").read_text())

    def cause(self, text):
        """Returns the sentences of the first cause, and its links by kind."""
        cause = next(iter(self.report(text)["cause_details"].values()))
        return cause["says"], {each["kind"]: each for each in cause["links"]}


class Paths(Followed):
    def test_a_repair_that_skips_a_key(self):
        says, links = self.cause(scenario("sync=newer skips=key-2", *MISSED))
        self.assertEqual(links["value-reached"]["hosts"], ["node-1", "node-2"])
        self.assertIn("Nobody had sent the write to node-3, although node-3 received 4 other values "
                      "after its restart at 6.000s", says)

    def test_a_power_loss_before_the_sync(self):
        text = scenario("lazy", LOAD, "label: power, at: 2s, crash: nodes, for: 1s")
        says, links = self.cause(text)
        self.assertRegex(says, r"wrote it to /data/log, but had not synced it when the power failed at 2.000s, \d+ms after")
        self.assertEqual(links["unsynced-at-power-loss"]["steps"], ["power"])

    def test_a_deleted_value_that_a_returning_node_keeps(self):
        says, _ = self.cause(scenario("skips=deletes", *DELETED))
        self.assertRegex(says, r"node-3 restarted at 6.000s with the value of 1\.\d+s \(step load\) in /data/log")

    def test_a_compressed_repair_is_not_said_to_have_left_the_value_out(self):
        _, links = self.cause(scenario("repair=zlib skips=key-2", *MISSED))
        self.assertNotIn("never-sent", links)
        self.assertLessEqual({"not-seen-sent", "some-transfers-hidden"}, set(links))

    def test_nothing_follows_from_the_absence_of_compressed_values(self):
        for steps in MISSED, (LOAD, "at: 2s, crash: nodes, for: 1s"):
            _, links = self.cause(scenario(f"{HIDDEN} lazy skips=key-2", *steps))
            self.assertIn("values-hidden", links)
            self.assertFalse(ABSENCES & set(links))

    def test_the_trace_of_a_key_has_the_path_and_the_same_digest(self):
        path = self.file(scenario("", *MISSED))
        traced = self.call(0, "run", path, "--trace", "key=key-2")
        for line in ("node-1 sends client-1/2 to node-3", "node-2 receives client-1/14 from node-1",
                     "client-1/14 becomes durable in /data/log on node-3", "node-3 starts with client-1/2 in"):
            self.assertIn(line, traced)
        self.assertNotRegex(traced, r"~ key-(?!2:)")
        # A search does not follow values.
        self.call(0, "fuzz", path, "--seeds", "1..1", "--out", "jsonl=seeds.jsonl")
        self.assertEqual(json.loads((self.folder / "seeds.jsonl").read_text())["digest"],
                         self.json(0, "run", path)["digest"])


class Encodings(Followed):
    def test_every_encoding_gives_the_same_events_however_it_is_cut(self):
        def events(traits):
            traced = self.call(0, "run", self.file(scenario(f"sync=newer {traits}", *MISSED)), "--trace", "kind=value")
            return {line.split(" (")[0] for line in re.findall(r"~ (.*)", traced) if "does not reach" not in line}

        plain = events("")
        self.assertEqual(sum("receives" in each for each in plain), 3 * 17)
        self.assertEqual(events("mapped"), plain)
        for codec in "plain", "json", "base64", "hex":
            for pieces in 1, 7:
                with self.subTest(codec=codec, pieces=pieces):
                    self.assertEqual(events(f"wire={codec} disk={codec} pieces={pieces}"), plain)


class Moments(Followed):
    def moments(self, text, *flags):
        return self.json(0, "explain", self.file(text), "--reseeds", "0", *flags)["moments"]

    def test_a_hidden_value_gets_its_moment_and_the_rare_log_line(self):
        text = scenario(f"{HIDDEN} evicts=key-2", LOAD, "at: 8s, wait: true")
        traced = self.call(1, "run", self.file(text), "--trace", "kind=Logged")
        evicted = float(re.search(r"([\d.]+)s .*evicting", traced)[1]) * SECOND
        [moment] = [each for each in self.moments(text)["all"] if each["main"]]
        self.assertEqual((moment["node"], moment["before"]["write"], moment["after"]["result"]),
                         ("node-2", "client-1/2", "not-found"))
        self.assertLess(abs(moment["until_ns"] - evicted), SECOND / 100)
        self.assertLessEqual(moment["from_ns"], evicted)
        self.assertIn("cache is full, evicting an entry", [line["text"] for line in moment["log"]])

    def test_a_delete_gets_its_moment(self):
        found = self.moments(scenario("skips=deletes", *DELETED))
        [moment] = [each for each in found["all"] if each["main"]]
        self.assertEqual((moment["node"], moment["after"]["write"]), ("node-3", "client-1/2"))
        self.assertIn("node-1", found["first_holders"])

    def test_a_search_without_time_says_how_far_it_got(self):
        path = self.file(scenario("evicts=key-2", LOAD, "at: 8s, wait: true"))
        said = r"read in \d+ reruns?, until the time ran out .* known to within [\d.]+m?s"
        self.assertTrue(cut_short(self.folder, said, "explain", path))

    def test_faults_after_the_failure_are_left_out_of_the_reruns(self):
        read = "read: { keys: key-2, via: node-3, direct: true }"
        text = scenario("skips=key-2", *MISSED, f"at: 8s, {read}", "label: later, at: 9s, crash: node-3, for: 2s",
                        "at: 10s, write: { keys: key-2, via: node-1 }", f"at: 13s, {read}")
        text = text.replace("acknowledged-writes-survive, replicas-converge", "no-stale-read")
        said = " ".join(self.call(0, "explain", self.file(text), "--reseeds", "0").split())
        self.assertIn("The fault in step down causes the failure by itself", said)
        self.assertIn("leave out 3 steps after the failure", said)

    def test_a_first_run_that_is_cut_short_has_no_verdict(self):
        path = self.file(scenario("", LOAD, "workload: { keys: key-1, operations: 1000000, mix: { write: 1 } }"))
        for command in "shrink", "explain":
            self.assertIn("--max-time ended before the first run", self.call(2, command, path, "--max-time", "1ms"))


class Repairs(Followed):
    BULK = "workload: {{ keys: key-1..key-{}, operations: {}, mix: {{ write: 1 }}, value-size: 2000B, via: node-1 }}"
    STEPS = (f"at: 1s, {BULK.format(40, 200)}", "at: 8s, crash: node-3", f"at: 9s, {BULK.format(10, 60)}",
             "at: 12s, restart: node-3")

    def compared(self, status, text, *flags):
        return self.json(status, "compare", self.file(text), "--seeds", "1", "-j", "1", "--no-hazards", *flags)

    def test_the_bytes_and_the_time_of_two_designs(self):
        text = scenario("delay=2 heartbeat=400 sync={sync}", *self.STEPS, settings={"sync": "all"}, more="""
candidates: { full: { cluster.system.settings.sync: all }, newer: { cluster.system.settings.sync: newer } }
""").replace("settle: 2s", "settle: 5s")
        report = self.compared(0, text)
        [answer] = report["recommendations"]
        self.assertEqual((answer["best"], report["ledger_metric"]), ("newer", "recovery_bytes"))
        ledgers = {each["name"]: each["ledger"] for each in answer["candidates"]}
        for row, values in zip(report["strategies"], (40, 10), strict=True):
            metrics, ledger = row["runs"][0]["metrics"], ledgers[row["name"]]
            self.assertAlmostEqual(metrics["idle_bytes_per_s"], 2400, delta=400)
            self.assertAlmostEqual(metrics["recovery_bytes"], 2030 * values, delta=4000)
            self.assertAlmostEqual(metrics["converged_after_ns"], 2.1 * SECOND, delta=SECOND / 5)
            self.assertAlmostEqual(ledger["needed_data"], 20_000, delta=3000)
            self.assertAlmostEqual(ledger["needless_data"], 2000 * (values - 10), delta=4000)

    def test_a_rerun_finds_the_setting_that_delays_a_recovery(self):
        text = scenario("delay={delay} heartbeat=400 sync={sync}", *self.STEPS, settings={"sync": "all", "delay": "1"}, more="""
candidates:
  late: { cluster.system.settings.sync: all, cluster.system.settings.delay: 3 }
  prompt: { cluster.system.settings.sync: newer, cluster.system.settings.delay: 1 }
goal: { minimize: converged-after }
""").replace("settle: 2s", "settle: 5s")
        prompt, late = self.compared(0, text, "--no-hazards")["recommendations"][0]["candidates"]
        for each, seconds in (prompt, 1), (late, 3):
            time = each["time"]
            self.assertIsNone(time["detection_ns"])
            self.assertEqual(time["waiting_ns"] + time["transfer_ns"], each["cost"])
            self.assertGreater(time["transfer_ns"], 0)
            self.assertAlmostEqual(time["waiting_ns"], seconds * SECOND, delta=SECOND / 4)
        self.assertRegex(late["cause"], "^detection and waiting take .*: cluster.system.settings.delay=3 holds it back$")

    def test_the_built_in_store_measures_what_its_repairs_send(self):
        for sync in "sync-manager", "full-sync":
            metrics = self.passing(f"""
cluster: {{ nodes: 3 }}
sync: {sync}
timeline: [{", ".join(f"{{ {each} }}" for each in self.STEPS[:3])}, {{ at: 40s, restart: node-3 }}, {{ at: 70s, wait: true }}]
check: [replicas-converge]
""")["metrics"]
            self.assertGreater(metrics["recovery_bytes"], 20_000)
            self.assertAlmostEqual(metrics["recovery_bytes"] / metrics["repair_bytes"], 1, delta=0.15)

    def test_traffic_after_convergence_is_reported(self):
        text = scenario("again", *self.STEPS, "at: 20s, wait: true")
        report = self.compared(0, text, "--vary", "network.latency=1ms")
        self.assertRegex(str(report["unmeasured"]), r"After it, nodes sent up to (7|8)\d\.\d KiB more")

    def test_a_metric_that_cannot_be_measured_gives_the_reason(self):
        busy = "at: 12s, workload: { keys: other, for: 3s, think: 200ms }"
        without_direct_reads = scenario("", *MISSED).replace('"direct-read": "GET :8080/{key}", ', "")
        for text, reason in ((scenario("", LOAD), "the run has no fault"),
                             (scenario("delay=1", *self.STEPS, busy), "the load does not pause"),
                             (without_direct_reads, "without `cluster.system.direct-read`")):
            with self.subTest(reason):
                report = self.compared(0, text, "--vary", "network.latency=1ms", "--metrics", "recovery-bytes,repair-bytes")
                self.assertIn(f"recovery bytes, because {reason}", str(report["unmeasured"]))
                self.assertIn("repair bytes, because only the built-in store", str(report["unmeasured"]))


class Accuracy(Followed):
    SERVICE = """
cluster:
  nodes: 5
  replication: 3
  system:
    program: "./shardkv -sync {sync} -name {node} -addr {address}:7000 -data {data} -seeds 10.0.0.1:7000"
    settings: { sync: digest }
    ready: "GET :7000/readyz"
    read: 'POST :7000/v1/get {"key": "{key}"}'
    write: 'POST :7000/v1/put {"key": "{key}", "value": "{value}"}'
    value: /result/value
    direct-read: 'POST :7000/v1/local {"key": "{key}"}'
    owners: 'POST :7000/v1/owners {"key": "{key}"}'
timeline:
  - { at: 1s, workload: &bulk { keys: key-1..key-200, operations: 100, mix: { write: 1 }, value-size: 24KiB } }
  - { at: 15s, crash: node-3 }
  - { at: 24s, workload: *bulk }
  - { label: back, at: 30s, restart: node-3 }
  - { at: 35s, wait: true }
check: [replicas-converge]
limits: { measure-repair: true }
"""

    def test_the_metrics_agree_with_the_counters_and_the_log_of_shardkv(self):
        subprocess.run(["go", "build", "-buildvcs=false", "-o", self.folder / "shardkv"],
                       cwd=ROOT / "scenarios/real/shardkv", check=True)
        for mode in "digest", "full":
            traced = self.call(0, "run", self.file(self.SERVICE), "--set", f"cluster.system.settings.sync={mode}",
                               "--trace", "kind=Logged", "--out", "json=report.json")
            report = json.loads((self.folder / "report.json").read_text())
            metrics, back = report["metrics"], step(report, "back")["at_ns"] / SECOND
            syncs = re.findall(r"([\d.]+)s .* sync \w+.* bytes_sent=(\d+) bytes_received=(\d+)", traced)
            ready = float(re.findall(r"([\d.]+)s .* node-3 .* ready: caught up", traced)[-1]) - back
            converged = metrics["converged_after_ns"] / SECOND
            counted = sum(int(sent) + int(received) for at, sent, received in syncs if 0 <= float(at) - back <= ready)
            print(f"{mode}: {metrics['recovery_bytes']} bytes, counted {counted}; {converged:.3f}s, logged {ready:.3f}s")
            self.assertGreater(counted, 10**6)
            self.assertAlmostEqual(metrics["recovery_bytes"] / counted, 1, delta=0.15)
            self.assertAlmostEqual(converged, ready, delta=1)


class Matrix(Followed):
    def test_a_service_is_a_row_next_to_a_sketch(self):
        path = self.file(scenario("", LOAD, **{"notices-after": "3s"}))
        report = self.json(1, "compare", "which-sync", "--system", path, "--sync", "merge+hints", "--seeds", "1")
        self.assertEqual(report["goal"]["minimize"], "recovery_bytes")
        rows = {each["name"]: each["incidents"] for each in report["recommendations"][0]["candidates"]}
        self.assertIsNotNone(rows["merge+hints"][0]["cost"])
        # The service repairs only when it starts.
        passed = [each["name"] for each in rows[str(path)] if each["result"] == "ok"]
        self.assertEqual(passed, ["t0-t5", "updates", "deletes", "wiped"])

    def test_the_missed_writes_wait_for_the_notice(self):
        path = self.file(scenario("", LOAD, **{"notices-after": "40s"}))
        report = self.json(0, "run", "which-sync", "--system", path, "--set", "incident=t0-t5")
        times = {each["label"]: each["at_ns"] for each in report["transitions"]}
        self.assertEqual(times["missed"] - times["down"], 40 * SECOND)
        self.assertGreater(times["back"], times["missed"] + 10 * SECOND)

    def test_bad_system_files(self):
        for text, says in ((scenario("", LOAD), "this system has no `notices-after`"),
                           ("timeline: []", "does not describe a system")):
            self.assertIn(says, " ".join(self.call(2, "compare", "which-sync", "--system", self.file(text)).split()))
        self.assertIn("cannot read `absent.yaml`", self.call(2, "compare", "which-sync", "--system", "absent.yaml"))


class LateSteps(Followed):
    def test_explain_keeps_the_end_of_an_early_fault_and_says_what_it_leaves_out(self):
        text = scenario("skips=key-2", *MISSED, "label: other, at: 7s, crash: node-2",
                        "label: look, at: 8s, read: { keys: key-2, via: node-3, direct: true }", "label: up, at: 9s, restart: node-2",
                        "label: again, at: 10s, crash: node-1", "label: last, at: 11s, restart: node-1")
        text = text.replace("acknowledged-writes-survive, replicas-converge", "no-stale-read")
        said = " ".join(self.call(0, "explain", self.file(text), "--reseeds", "0").split())
        self.assertIn("also leave out 2 steps after the failure", said)
        self.assertIn("end a fault that they keep: back and up.", said)
        self.assertIn("without step down and the steps after the failure", said)


class Fixes(Followed):
    def saved(self, text):
        shutil.rmtree(self.folder / "results", ignore_errors=True)
        self.call(1, "fuzz", self.file(text), "--seeds", "1..1", "--no-shrink", "--reseeds", "4")
        [found] = self.folder.glob("results/fuzz/*/replicas-converge*/schedule.yaml")
        return Path(shutil.copy(found, self.folder / "saved.yaml")).read_text()

    def test_a_fix_passes_the_reseeded_runs(self):
        saved = self.saved(scenario("skips=key-2", *MISSED))
        self.assertIn("reseeded: { failed: 4, runs: 4 }", saved)
        (self.folder / "saved.yaml").write_text(saved.replace("skips=key-2", ""))
        self.assertIn("occurs in 0 of 4 reseeded runs now, and 4 when it was saved",
                      " ".join(self.call(0, "run", "saved.yaml").split()))

    def test_an_expected_or_unchecked_violation_is_no_fix(self):
        saved = self.saved(scenario("skips=key-2", *MISSED))
        self.assertNotIn("reseeded", self.call(0, "run", "saved.yaml", "--set", "expect.violates=[replicas-converge]"))
        (self.folder / "saved.yaml").write_text(re.sub("(?m)^check:.*", "check: [acknowledged-writes-survive]", saved))
        self.assertIn("4 did not check it. That does not show a fix", " ".join(self.call(1, "run", "saved.yaml").split()))
        self.call(125, "run", "saved.yaml", "--bisect")

    def test_a_changed_schedule_is_no_fix(self):
        def text(seed):
            # Whether the write gets to node-2 in time depends on the seed.
            return scenario("", "at: 1s, loss: { share: 25%, from: node-1, to: node-2 }, for: 2s",
                            "at: 1s, write: { keys: key-1, via: node-1 }", more=f"seed: {seed}")

        failing = {seed for seed in range(1, 9) if self.broken(text(seed))}
        lucky = min(set(range(1, 5)) - failing)
        later = len(failing & set(range(lucky + 1, lucky + 5)))
        self.assertGreater(later, 0)
        found = "found: { broke: replicas-converge, reseeded: { failed: 3, runs: 4 } }"
        self.assertIn(f"only its timing has changed: the failure occurs in {later} of 4 reseeded runs now, and 3 when",
                      self.not_passing(text(lucky) + found))


if __name__ == "__main__":
    unittest.main()
