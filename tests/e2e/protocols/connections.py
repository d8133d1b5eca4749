"""connections.py REJOIN: requests share connections where that cannot change a result, and every reply ends."""

import json
import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "cluster"))
from support import Case, rejoin

REQUESTS = {"http": {"read": "GET :8080/{key}", "write": "PUT :8080/{key} {value}"},
            "redis": {"read": "redis :8080 GET {key}", "write": "redis :8080 SET {key} {value}"}}
KEYS = "key-1..key-30"
FILL = [{"write": {"keys": KEYS}, "expect": "ok"}]
LOAD = [{"workload": {"keys": KEYS, "operations": 80, "clients": 3, "think": "1ms..8ms"}}]
SURVIVE = ["acknowledged-writes-survive"]


class Connections(Case):
    def scenario(self, server, timeline, check, **system):
        system |= {"folder": str(Path(__file__).parent), "program": f"/usr/bin/python3 -S -B keeping_store.py {server}"}
        keys = {"cluster": {"nodes": 1, "clients": 3, "system": REQUESTS[server.split()[0]] | system},
                "client": {"timeout": "50ms", "try-timeout": "50ms"},
                "timeline": timeline, "check": check}
        return "".join(f"{key}: {json.dumps(value)}\n" for key, value in keys.items())

    def lines(self, report, text):
        return [each["text"] for each in report["log"]].count(text)

    def history(self, scenario):
        done = rejoin("run", self.file(scenario), "--verify", "--out", "jsonl=-")
        self.assertEqual(done.returncode, 0, done.stderr)
        return [json.loads(line) for line in done.stdout.splitlines()]

    def test_the_final_reads_share_connections(self):
        for server in ("http threads", "http serial", "redis threads"):
            with self.subTest(server):
                report = self.passing(self.scenario(server, FILL, SURVIVE))
                self.assertIn(self.lines(report, "connected") - 30, range(1, 6))

    def test_a_lost_key_is_found_on_a_shared_connection(self):
        self.assertEqual(self.broken(self.scenario("http loop forgets", FILL, SURVIVE)), set(SURVIVE))

    def test_a_slow_wrong_answer_on_a_shared_connection_counts(self):
        reads = [{"read": {"keys": key}} for key in ("key-1", "key-2")]
        for server in ("http loop cold-cache", "redis loop cold-cache"):
            with self.subTest(server):
                self.assertEqual(self.broken(self.scenario(server, FILL + reads, ["linearizable"])), {"linearizable"})

    def test_only_the_keys_of_a_later_probe_are_read_again_after_it(self):
        check = [*SURVIVE, "returns-to-normal"]
        report = self.passing(self.scenario("http loop", FILL, check))
        self.assertEqual(self.lines(report, "read key-17"), 1)
        self.assertEqual(self.lines(report, "read key-900001"), 3 + 1 + 3 + 1)
        self.assertEqual(self.broken(self.scenario("http loop forgets", FILL, check)), set(SURVIVE))

    def test_clients_share_connections_only_with_an_event_loop(self):
        for server, counts in (("http loop", range(3, 30)), ("redis loop", range(3, 30)), ("http threads", [80])):
            with self.subTest(server):
                report = self.passing(self.scenario(server, LOAD, ["linearizable"]))
                self.assertIn(self.lines(report, "connected"), counts)

    def test_a_request_with_the_header_close_shares_none(self):
        report = self.passing(self.scenario("http loop", FILL, SURVIVE, headers="Connection: close"))
        self.assertEqual(self.lines(report, "connected"), 60)

    def test_a_server_for_one_connection_at_a_time_serves_every_client(self):
        for server in ("http serial", "http serial-loop", "redis serial", "redis serial-loop"):
            with self.subTest(server):
                results = {each["result"] for each in self.history(self.scenario(server, LOAD, ["linearizable", *SURVIVE]))}
                self.assertEqual(results, {"ok", "value", "not-found"})

    def test_a_server_that_mishandles_a_second_request_gets_each_alone(self):
        for habit in ("drops", "swallows", "misreads", "no-length"):
            with self.subTest(habit):
                results = {each["result"] for each in self.history(
                    self.scenario(f"http loop {habit}", LOAD, ["linearizable", *SURVIVE]))}
                self.assertEqual(results, {"ok", "value", "not-found"})

    def test_a_write_that_may_have_arrived_is_not_sent_again(self):
        scenario = self.scenario("http loop drops-writes", LOAD, ["linearizable"])
        writes = [each["result"] for each in self.history(scenario) if each["op"] == "write"]
        self.assertIn("no-answer", writes)
        self.assertEqual(self.lines(self.passing(scenario), "wrote"), len(writes))

    def test_a_command_that_changes_its_connection_has_one_of_its_own(self):
        leader = {"request": "redis :8080 SELECT 1", "output": "OK", "every": "10ms"}
        self.passing(self.scenario("redis loop", LOAD, ["linearizable"], leader=leader))

    def test_an_idle_connection_does_not_delay_a_stop(self):
        report = self.passing(self.scenario("http loop", [*LOAD, {"stop": "node-1", "for": "1s"}], ["linearizable"]))
        self.assertEqual(self.lines(report, "waited for a client"), 0)

    def test_an_endless_reply_is_cut_off(self):
        timeline = [{"write": "key-1"}, {"read": "key-1"}, {"after": "10s", "read": "key-1"}, {"after": "10s", "wait": True}]
        for server, why in (("http threads floods", "it is longer than"), ("redis threads floods", "it is longer than"),
                            ("http threads trickles", "it has kept arriving for more than 50ms")):
            with self.subTest(server):
                report = self.report(self.scenario(server, timeline, ["linearizable"]))
                self.assertIn(f"the reply does not end: {why}", json.dumps(report))
                self.assertGreaterEqual(self.lines(report, "cut off"), 2)


if __name__ == "__main__":
    unittest.main()
