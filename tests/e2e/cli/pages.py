"""pages.py REJOIN: the data of a page agrees with the trace and the report of the same run."""

import itertools
import json
import random
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

REJOIN = sys.argv.pop(1)
SECOND = 10**9
SLOW_RAFT = {"heartbeat": "1s", "election": "3s..6s"}
FAILING = ["t0-t5", "cases/primary-behind-partition", "cases/why-clock-behind", "cases/why-cut-off",
           "cases/why-lost-message", "cases/why-not-synced", "cases/primary-unclean-election", "cases/dead-voters-count"]


class Pages(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def rejoin(self, *words):
        done = subprocess.run([REJOIN, *map(str, words)], cwd=self.folder, capture_output=True, text=True, check=False)
        self.assertIn(done.returncode, (0, 1), done.stderr)
        return done.stdout

    def page(self, *words):
        self.rejoin(*words, "--out", "html=page.html")
        return json.loads(re.search(r'id="rejoin-data">(.*?)</script>', (self.folder / "page.html").read_text(), re.S)[1])

    def write(self, name, **fields):
        (self.folder / name).write_text(json.dumps({"format": 1, **fields}))
        return name


class Values(Pages):
    def test_a_page_does_not_grow_with_the_values(self):
        sizes = []
        for size in "200B", "64KiB":
            load = {"keys": "key-1..key-5", "operations": 200, "value-size": size}
            data = self.page("run", self.write("case.json", timeline=[{"workload": load}]))
            sizes.append(len(json.dumps(data)))
            written = {each["id"]: each["value"] for each in data["operations"] if each["kind"] == "write"}
            reads = [each for each in data["operations"] if each["result"] == "value"]
            self.assertEqual(len(set(written.values())), len(written))
            self.assertGreater(len(reads), 20)
            self.assertEqual([each["value"] for each in reads], [written[each["observed"][0]] for each in reads])
        self.assertAlmostEqual(sizes[1] / sizes[0], 1, delta=0.1)

    def test_long_values_that_differ_only_at_their_end_look_different(self):
        old, new = ("</script> " + "x" * 20_000 + end for end in "ab")
        history = [{"process": 0, "type": kind, "f": function, "value": value if (kind, function) != ("invoke", "read") else None}
                   for function, value in (("write", old), ("write", new), ("read", old)) for kind in ("invoke", "ok")]
        (self.folder / "history.jsonl").write_text("".join(json.dumps(each) + "\n" for each in history))
        data = self.page("check", "history.jsonl", "--model", "register")
        self.assertLess(len(json.dumps(data)), 5_000)
        (violation,) = data["files"][0]["violations"]
        first, second, read = (re.search("</script> x.*?bytes, hash .{8}", each["lines"][0])[0] for each in violation["diagram"]["items"])
        self.assertEqual(first, read)
        self.assertNotEqual(first, second)

    def test_the_texts_of_messages_and_events_are_those_of_the_trace(self):
        for name in "t0-t5", "cases/primary-behind-partition":
            trace = self.rejoin("run", name, "--trace")
            data = self.page("run", name)
            messages = data["messages"]
            arrived = [text for text, at in zip(messages["text"], messages["arrived"], strict=True) if at is not None]
            texts = {data["strings"][each] for each in arrived + data["facts"]["text"] if each}
            self.assertGreater(len(texts), 100)
            traced = {match[0] for line in trace.splitlines() if (match := re.search(r"\b[A-Z]\w+\{.*\}", line))}
            self.assertEqual(sorted(texts - traced)[:3], [])


class Runs(Pages):
    def test_the_parts_of_a_cause_are_the_sentences_of_the_terminal(self):
        for name in FAILING:
            with self.subTest(name):
                shown = self.page("run", name, "--no-expect", "--out", "json=report.json")["causes"]
                causes = json.loads((self.folder / "report.json").read_text())["causes"]
                self.assertEqual({each["failure"]: "".join(part["text"] for part in each["parts"]) for each in shown}, causes)

    def test_the_cut_links_are_those_of_generated_partitions(self):
        draw = random.Random(1)
        for _ in range(12):
            splits = []
            for start in draw.sample(range(2, 20), 3):
                nodes = draw.sample(range(5), draw.randint(2, 5))
                border = draw.randint(1, len(nodes) - 1)
                splits.append((start, draw.randint(1, 8), nodes[:border], nodes[border:]))
            steps = [{"at": f"{start}s", "partition": [[f"node-{n + 1}" for n in side] for side in sides], "for": f"{length}s"}
                     for start, length, *sides in sorted(splits)]
            cuts = self.page("run", self.write("case.json", cluster={"nodes": 5, "partitions": 1}, raft=SLOW_RAFT,
                                               timeline=[{"write": "a"}, *steps]))["cuts"]
            for second in range(30):
                at = second * SECOND + SECOND // 2
                expected = {link for start, length, one, other in splits if start <= second < start + length
                            for a, b in itertools.product(one, other) for link in ((a, b), (b, a))}
                self.assertEqual({tuple(link) for cut in cuts if cut["from"] <= at < cut["to"] for link in cut["links"]}, expected)

    def test_a_heal_ends_a_cut_and_a_flapping_link_has_many(self):
        def cuts(*steps):
            return self.page("run", self.write("case.json", timeline=[{"write": "a"}, *steps, {"at": "20s", "wait": True}]))["cuts"]

        (healed,) = cuts({"at": "2s", "cut": {"from": "node-1", "to": "node-2"}}, {"at": "3s", "heal": True})
        self.assertEqual(healed, {"from": 2 * SECOND, "to": 3 * SECOND, "links": [[0, 1]]})
        self.assertGreater(len(cuts({"at": "2s", "flap": {"from": "node-1", "to": ["node-2", "node-3"]}, "for": "15s"})), 1)

    def test_a_deposed_primary_keeps_its_tenure_until_it_learns_of_its_successor(self):
        page = self.page("run", "cases/primary-behind-partition")
        old, new = (each for each in page["tenures"] if each["partition"] == "partition-0")
        (cut,) = page["cuts"]
        self.assertEqual((old["node"], new["node"]), ("node-3", "node-2"))
        self.assertLess(old["epoch"], new["epoch"])
        self.assertTrue(cut["from"] < new["from"] < cut["to"] < old["to"] < cut["to"] + SECOND)

    def test_a_primary_that_is_drained_or_removed_does_not_lead_for_ever(self):
        for replicate, step in itertools.product(("primary", "raft"), ({"leave": "primary(a)"}, {"isolate": "primary(a)", "for": "40s"})):
            page = self.page("run", self.write("case.json", replicate=replicate, cluster={"nodes": 5, "partitions": 1},
                                               timeline=[{"write": "a"}, {"at": "5s", **step}, {"at": "90s", "write": "a"}]))
            self.assertEqual(sum(each["to"] > 80 * SECOND for each in page["tenures"] if each["partition"]), 1, (replicate, step))

    def test_every_tenure_begins_with_a_fact_and_ends_before_a_crash(self):
        for replicate, seed in itertools.product(("primary", "raft"), range(1, 4)):
            file = self.write("case.json", replicate=replicate, seed=seed, cluster={"nodes": 5, "partitions": 1},
                              timeline=[{"write": "a"}, {"at": "5s", "crash": "primary(a)", "for": "9s"},
                                        {"at": "25s", "isolate": "primary(a)", "for": "9s"}])
            page = self.page("run", file)
            tenures = [each for each in page["tenures"] if each["partition"]]
            facts = re.findall(r"(node-\d) += BecamePrimary.*epoch: (\d+)", self.rejoin("run", file, "--trace", "BecamePrimary"))
            self.assertEqual([(each["node"], str(each["epoch"])) for each in tenures], facts)
            self.assertEqual(tenures[0]["to"], 5 * SECOND)
            self.assertEqual(sum(each["to"] == page["virtual_ns"] for each in tenures), 1)

    def test_the_path_of_a_write_shows_the_message_that_was_cut_off(self):
        hops = self.page("run", "cases/why-cut-off")["causes"][0]["hops"]
        self.assertEqual({(each["from"], each["to"], each["arrived"] is not None) for each in hops},
                         {("client-1", "node-1", True), ("node-1", "node-2", True), ("node-1", "node-3", False)})

    def test_every_operation_is_a_point_although_the_page_lists_only_some(self):
        load = {"background": True, "workload": {"keys": "key-1..key-50", "operations": 5000, "clients": 4}}
        page = self.page("run", self.write("case.json", cluster={"clients": 4}, client={"timeout": "200ms"},
                                           timeline=[{"at": "1s", **load}, {"at": "2s", "pause": "nodes", "for": "1s"}]))
        points = page["latencies"]
        self.assertGreater(page["hidden"]["operations"], 0)
        self.assertEqual([len(points[name]) for name in ("gap_us", "took_us", "outcomes")], [5000] * 3)
        self.assertEqual(sum(letter in "fn" for letter in points["outcomes"]), page["metrics"]["failed_operations"])
        self.assertIn("n", points["outcomes"])


class Searches(Pages):
    SEARCH = ("fuzz", "stale.json", "--runs", 2, "--no-shrink", "--save-dir", "found")
    CHECKS = ("no-stale-read", "replicas-converge")

    def setUp(self):
        super().setUp()
        self.write("stale.json", cluster={"partitions": 1}, check=self.CHECKS, limits={"settle": "5s"}, timeline=[
            {"label": "down", "at": "1s", "crash": "node-3"}, {"label": "missed", "write": "a"},
            {"label": "back", "restart": "node-3"},
            {"label": "read", "after": "1s", "read": {"key": "a", "via": "node-3", "direct": True}}])

    def test_each_failure_comes_with_the_run_that_its_command_repeats(self):
        page = self.page(*self.SEARCH)
        self.assertGreater(len(page["failures"]), 1)
        for failure in page["failures"]:
            run = json.loads(page["runs"]["0/" + failure["signature"]])
            self.assertEqual(run["causes"][0]["failure"], failure["invariant"])
            self.assertEqual(run["digest"], self.page("run", failure["file"])["digest"])

    def test_saved_failures_and_regression_files_that_fail_are_shown(self):
        self.rejoin(*self.SEARCH)
        good = self.write("good.json", extends="stale.json", expect={"violates": self.CHECKS})
        bad = self.write("bad.json", extends="stale.json")
        page = self.page(*self.SEARCH, "--regression", good, "--regression", bad)
        self.assertTrue(page["replayed"])
        self.assertEqual([(each["file"], each["verdict"]) for each in page["others"]], [(good, "pass"), (bad, "fail")])
        for file, failures in (0, page["replayed"]), (2, page["others"][1]["failures"]):
            for failure in failures:
                self.assertEqual(json.loads(page["runs"][f"{file}/{failure['signature']}"])["verdict"], "fail")


class Anomalies(Pages):
    def violations(self, *histories):
        """Returns the first violation of serializability in each history, or None."""
        names = [f"{n}.jsonl" for n in range(len(histories))]
        for name, transactions in zip(names, histories, strict=True):
            lines = [{"process": n, "type": "ok", "f": "txn", "value": each} for n, each in enumerate(transactions)]
            (self.folder / name).write_text("\n".join(map(json.dumps, lines)))
        page = self.page("check", *names, "--model", "rw-register", "--consistency-models", "serializable")
        return [next(iter(each["violations"]), None) for each in page["files"]]

    def test_write_skew_between_registers_has_its_graph_and_its_name(self):
        (found,) = self.violations([[["w", "ann", 1], ["w", "bob", 1]], [["r", "bob", 1], ["w", "ann", 2]],
                                    [["r", "ann", 1], ["w", "bob", 2]]])
        self.assertEqual((found["code"], found["anomaly"]), ("no-valid-order", "G2-item (write skew)"))
        self.assertEqual([edge["kind"] for edge in found["diagram"]["edges"]], ["rw", "rw"])
        self.assertEqual({item["name"] for item in found["diagram"]["items"]}, {"line 2", "line 3"})

    def test_every_edge_of_a_generated_history_without_an_order_is_possible(self):
        draw, histories, drawn = random.Random(1), [], 0
        for _ in range(120):
            values, history = {key: [1] for key in "xyz"}, [[["w", key, 1] for key in "xyz"]]
            for n in range(2, 7):
                read, written = draw.sample("xyz", 2)
                history.append([["r", read, draw.choice(values[read])], ["w", written, n]])
                values[written].append(n)
            histories.append(history)
        for history, found in zip(histories, self.violations(*histories), strict=True):
            if not found or found["code"] != "no-valid-order":
                continue
            drawn += 1
            cycle = [history[int(item["name"].removeprefix("line ")) - 1] for item in found["diagram"]["items"]]
            for edge in found["diagram"]["edges"]:
                functions = edge["kind"]
                self.assertTrue(any(a[0] + b[0] == functions and a[1] == b[1] and (a[2] == b[2]) == (functions == "wr")
                                    for a in cycle[edge["from"]] for b in cycle[edge["to"]]), (history, edge))
        self.assertGreater(drawn, 10)


if __name__ == "__main__":
    unittest.main()
