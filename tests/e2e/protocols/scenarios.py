"""scenarios.py REJOIN [CLASS]: requests over each protocol, from a scenario to a server and back."""

import datetime
import json
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "cluster"))
from support import Case, rejoin

STORE = "/usr/bin/python3 -S stream_store.py"
HTTP = {"read": "GET :8080/kv/{key}", "write": "PUT :8080/kv/{key} {value}"}
REDIS = {"read": "redis :8080 GET {key}", "write": "redis :8080 SET {key} {value}"}
S3 = {"program": f"{STORE} s3", "s3": {"access-key": "id", "secret-key": "secret"},
      "read": "s3 :8080 GET bucket/{key}", "write": "s3 :8080 PUT bucket/{key}"}
GRPC = {"program": "/usr/bin/python3 grpc_store.py", "read": 'grpc :50051 kv.Store/Get {"key": {key}}',
        "write": 'grpc :50051 kv.Store/Put {"key": {key}, "value": {value}}'}
COMMAND = {"program": "sleep 9999",
           "read": {"run": "sh command_store.sh get {key}", "output": "^Value: (.*)", "null-if": "stderr ~ no such key"},
           "write": {"run": "sh command_store.sh put {key} {value}", "output": "^OK$", "refused-if": 3}}
TLS = {"tls": {"ca": "server.pem", "cert": "client.pem"},
       "date": str(datetime.date.today() + datetime.timedelta(days=2))}
ROUND = [{"write": "key-1", "expect": "ok"}, {"read": "key-1", "expect": "value"}]


def setUpModule():
    global FILES
    folder = tempfile.TemporaryDirectory()
    unittest.addModuleCleanup(folder.cleanup)
    FILES = Path(folder.name)
    for name in ("stream_store.py", "command_store.sh", "grpc_store.py", "kv.proto"):
        shutil.copy(Path(__file__).with_name(name), FILES)
    for name in ("server", "client"):
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                        "-subj", f"/CN={name}", "-addext", "subjectAltName=DNS:localhost",
                        "-keyout", f"{name}.pem", "-out", f"{name}.pem"], cwd=FILES, check=True, capture_output=True)


class Served(Case):
    def scenario(self, system, timeline, nodes=1, **more):
        keys = {"cluster": {"nodes": nodes, "clients": 3, "system": {"folder": str(FILES)} | system},
                "timeline": timeline, "check": ["linearizable"]} | more
        return "".join(f"{key}: {json.dumps(value)}\n" for key, value in keys.items())

    def output(self, scenario, *flags):
        done = rejoin("run", self.file(scenario), *flags)
        self.assertIn(done.returncode, (0, 1), done.stderr)
        return done.stdout

    def logged(self, report, text):
        return [each["text"] for each in report["log"]].count(text)


class Outcomes(Served):
    # For each reply: the result of the write, and that of a read afterwards.
    TABLE = {"success": ("ok", "value"), "refusal": ("unavailable", "not-found"), "error": ("no-answer", "value"),
             "timeout": ("no-answer", "value"), "cut": ("no-answer", "value"), "garbage": ("no-answer", "value")}

    def check(self, system, **keys):
        expected = []
        for reply, (of_write, of_read) in self.TABLE.items():
            key = keys.get(reply, reply)
            expected += [("write", key, of_write), ("read", key, of_read)]
            if reply != "success":
                expected += [("write", f"get-{key}", "ok"),
                             ("read", f"get-{key}", "no-answer" if reply == "timeout" else "unavailable")]
        scenario = self.scenario(system, [{kind: key} for kind, key, _ in expected],
                                 client={"timeout": "1s", "try-timeout": "1s"}, limits={"settle": "1ms"})
        history = map(json.loads, self.output(scenario, "--verify", "--out", "jsonl=-").splitlines())
        self.assertEqual([(each["op"], each["key"], each["result"]) for each in history], expected)

    def test_http(self):
        self.check({"program": f"{STORE} http"} | HTTP)

    def test_https(self):
        self.check({"program": f"{STORE} http --tls"} | HTTP | TLS)

    def test_s3(self):
        self.check(S3)

    def test_redis_with_tls(self):
        self.check({"program": f"{STORE} redis --tls"} | REDIS | TLS)

    def test_grpc_with_reflection(self):
        self.check(GRPC, refusal="status-9", error="applied-14")

    def test_grpc_with_tls_and_a_proto_file(self):
        program = GRPC["program"] + " --no-reflection --tls server.pem"
        self.check(GRPC | TLS | {"program": program, "proto": "kv.proto"}, refusal="refused-stream", error="applied-10")

    def test_a_command(self):
        self.check(COMMAND)


class Features(Served):
    def test_a_connection_with_tls_is_used_again_until_the_server_crashes(self):
        timeline = [*ROUND, *ROUND, {"crash": "node-1", "for": "1s"}, {"after": "3s", "wait": True}, *ROUND]
        report = self.passing(self.scenario({"program": f"{STORE} http --tls"} | HTTP | TLS, timeline))
        self.assertEqual(self.logged(report, "connected"), 2)

    def test_a_failed_handshake_is_a_refusal_with_its_reason(self):
        system = {"program": f"{STORE} http --tls"} | HTTP | TLS
        for change, reason in (({"tls": {"ca": "server.pem"}}, "client certificate"), ({"date": "2024-01-01"}, "not yet valid"),
                               ({"tls": TLS["tls"] | {"name": "db"}}, "localhost")):
            text = self.output(self.scenario(system | change, [{"write": "key-1", "expect": "unavailable"}]), "-v")
            self.assertNotIn("Missed expectation", text)
            self.assertIn(reason, " ".join(text.split()))

    def test_a_request_in_the_clear_to_a_port_with_tls_gets_a_hint(self):
        text = self.output(self.scenario({"program": f"{STORE} http --tls"} | HTTP, [{"write": "key-1"}]))
        self.assertRegex(" ".join(text.split()), "expects? `tls`")

    def test_grpc_types_that_are_missing_or_do_not_fit_are_an_input_error(self):
        self.rejected("cluster.system.proto", self.scenario(GRPC | {"program": GRPC["program"] + " --no-reflection"}, ROUND))
        for types in ({}, {"proto": "kv.proto"}):
            self.rejected("kv.Store/Get", self.scenario(GRPC | types | {"read": 'grpc :50051 kv.Store/Got {"key": {key}}'}, ROUND))

    def test_concurrent_first_writes_create_one_bucket(self):
        timeline = [{"read": "a/b c", "expect": "not-found"}, {"write": {"keys": ["a/b c", "b", "c"], "clients": 3}, "expect": "ok"},
                    {"read": "a/b c", "expect": "value"}]
        self.assertEqual(self.logged(self.passing(self.scenario(S3, timeline)), "creating bucket"), 1)

    def revisions(self, flags):
        before = {"request": "GET :8080/db/{key}", "output": "/_rev", "as": "rev"}
        system = {"program": f"{STORE} revisions --leader node-2 {flags}", "read": {"request": "GET :8080/db/{key}", "output": "/value"},
                  "write": {"before": before, "request": "PUT :8080/db/{key}?rev={rev} {value}"},
                  "remove": {"before": before, "request": "DELETE :8080/db/{key}?rev={rev}"}}
        steps = [{"write": "key-1"}, {"write": "key-1"}, {"read": "key-1"}, {"delete": "key-1"}, {"write": "key-1"}]
        timeline = [{kind: {"key": key, "via": "node-1"}} | ({} if kind == "read" else {"expect": "ok"})
                    for step in steps for kind, key in step.items()]
        return self.scenario(system | (TLS if "--tls" in flags else {}), timeline, 2, expect={"vacuous": ["not-a-cluster"]})

    def test_a_write_quotes_the_revision_that_it_has_read_across_redirects(self):
        self.passing(self.revisions("--tls"))
        self.assertEqual(self.broken(self.revisions("--forgets")), {"linearizable"})

    def test_a_key_stays_one_argument_of_a_command(self):
        key = "-a b'\"; $(exit 1) {node} {value}"
        self.passing(self.scenario(COMMAND, [{"write": {"keys": [key]}, "expect": "ok"}, {"read": {"keys": [key]}, "expect": "value"}]))

    def test_a_variable_is_escaped_and_stays_out_of_reports(self):
        (FILES / "secrets").write_text("""PREFIX='s3cr&t pa"ss/word'\n""")
        system = {"program": f"{STORE} http", "dotenv": "secrets", "read": "GET :8080/kv/{env:PREFIX}{key}",
                  "write": "PUT :8080/kv/{env:PREFIX}{key} {value}"}
        self.passing(self.scenario(system, ROUND))
        echo = {"write": "PUT :8080/kv/{key} " + "." * 30 + "{env:PREFIX}{value}",
                "read": {"request": "GET :8080/kv/{key}", "output": "/v"}}
        text = self.output(self.scenario(system | echo, ROUND), "-v")
        self.assertIn("is not JSON", " ".join(text.split()))
        self.assertNotIn("s3cr", text)

    def test_probes_have_the_same_fields(self):
        system = COMMAND | {"program": "sh -c 'sleep 3; echo up > /data/state; exec sleep 9999'",
                            "ready": {"run": "cat /data/state", "output": "^up"},
                            "leader": {"run": "echo {node}", "refused-if": "reply != node-1"}}
        report = self.passing(self.scenario(system, [*ROUND, {"after": "2s", "pause": "leader", "for": "1s"}]))
        self.assertGreater(report["reads"][0]["at_ns"], 3e9)

    def test_common_headers_reach_leave(self):
        system = {"program": f"{STORE} http", "headers": {"Content-Type": "application/json"}, "leave": "POST :8080/leave"} | HTTP
        self.passing(self.scenario(system, [{"after": "1s", "leave": "node-2"}], 2, check=["programs-behave"]))

    def test_a_noisy_driver_writes_while_requests_read(self):
        (FILES / "driver.py").write_text("""import json, socket, sys
print("library 1.0", '{"level": "info", "id": 1, "msg": "hello"}', '{"jsonrpc": "2.0", "id": 1, "result": "ok"}',
      '{"_id": "key-1", "result": "created"}', '{"ok": true, "id": "key-1"}', 'got {"id": 1, "result": "created"}', sep="\\n")
for line in sys.stdin:
    ask = json.loads(line)
    print(line, "connecting...", sep="", end="")
    assert ask["op"] == "write"
    for node in sys.argv[1:]:
        with socket.create_connection((node, 8080)) as server:
            server.sendall(f"PUT /kv/{ask['key']} HTTP/1.1\\r\\nContent-Length: {len(ask['value'])}\\r\\n\\r\\n{ask['value']}".encode())
            server.recv(999)
    print(json.dumps({"id": ask["id"], "result": "ok"}), "closing")
""")
        def scenario(nodes, key, timeline=ROUND[:1]):
            system = {"program": f"{STORE} http", "driver": f"/usr/bin/python3 -S driver.py {nodes}", key: HTTP["read"]}
            return self.scenario(system, timeline, 2, check=["replicas-converge"])
        self.passing(scenario("node-1 node-2", "direct-read"))
        self.assertEqual(self.broken(scenario("node-1", "direct-read")), {"replicas-converge"})
        self.passing(scenario("node-1 node-2", "read", ROUND))
        self.rejected("does not get its level", scenario("node-1", "read", [ROUND[0], {"read": {"key": "key-1", "level": "quorum"}}]))


unittest.main()
