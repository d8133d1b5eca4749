"""scenarios.py REJOIN [CLASS]: nodes that differ, a shared localhost, names, start order and restarts."""

import shutil
import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "cluster"))
from support import Case, rejoin

PYTHON = "/usr/bin/python3 -S"
KV = f"{PYTHON} kv.py"
WAIT = "timeline: [{ after: 1s, wait: true }]\n"
REQUESTS = 'read: "GET :8001/kv/{key}", write: "PUT :8001/kv/{key} {value}"'
ONE_HOST = f"""
cluster:
  nodes: 3
  system:
    program: "{KV} 127.0.0.1:800{{number}} {{others|localhost:800{{number}}| }}"
    read: "GET :800{{number}}/kv/{{key}}"
    write: "PUT :800{{number}}/kv/{{key}} {{value}}"
check: [no-stale-read]
"""
WRITE = "label: write, after: 1s, write: { key: key-1, via: node-1 }"
READ = "label: read, after: 1s, read: { key: key-1, via: node-3 }"


def steps(*lines):
    return "timeline:\n" + "".join(f"  - {{ {line} }}\n" for line in lines)


def system(keys, nodes=1):
    return f"cluster: {{ nodes: {nodes}, system: {{ {keys} }} }}\n"


def shell(script):
    """A command that runs the script, and then stays."""
    return f'''"sh -c '{script}; exec sleep 9999'"'''


def printed(report):
    return [(each["node"], each["text"]) for each in report["log"] if not each["text"].startswith("rejoin:")]


def times(report, text):
    return {each["node"]: each["at_ns"] / 1e9 for each in report["log"] if each["text"] == text}


class WithFiles(Case):
    files = {}

    def file(self, text):
        path = super().file(text)
        shutil.copytree(Path(__file__).with_name("files"), path.parent, dirs_exist_ok=True)
        for name, content in self.files.items():
            (path.parent / name).parent.mkdir(exist_ok=True)
            (path.parent / name).write_text(content)
        return path


class Differences(WithFiles):
    def test_each_node_has_its_own_command_variables_settings_and_name(self):
        self.files = {"show.sh": 'echo "$(uname -n) $HOSTNAME $A $B $*"; exec sleep 9999'}
        report = self.passing(system("""
          program: "sh show.sh {peers|{port}} {others:80}", environment: "A=role B=role", settings: { port: 1 },
          per-node: {
            node-2: { environment: B=own, hostname: "kv{number}", settings: { port: 2 }, ports: { 80: 82 } },
            node-3: { program: "A='in front' sh show.sh", arguments: "{lbrace}port}" } }""", 3) + WAIT)
        self.assertCountEqual(printed(report), [
            ("node-1", "node-1 node-1 role role 1,2,1 10.0.0.2:82,10.0.0.3:80"),
            ("node-2", "kv2 kv2 role own 1,2,1 10.0.0.1:80,10.0.0.3:80"),
            ("node-3", "node-3 node-3 in front role {port}")])

    def test_a_saved_schedule_runs_like_its_scenario(self):
        self.files = {".env": "A=1\n", "conf": "x"}
        path = self.file(f"""
cluster:
  system: {{ dotenv: .env, localhost: own }}
  roles:
    db:
      nodes: 2
      program: {shell("echo {env:A} {x}")}
      restart: on-failure
      volumes: {{ /var/db: empty, /etc/conf: conf }}
      per-node:
        node-1: {{ settings: {{ x: 1 }}, address: 172.20.0.2, aliases: [a, b], healthy: "true", workdir: /w }}
        node-2: {{ settings: {{ x: 2 }}, start-after: {{ node-1: healthy, node-3: 1s }}, env-files: .env, restart: never }}
    job: {{ one-shot: true, program: "true" }}
""" + WAIT)
        saved = path.with_name("saved.yaml")
        first = rejoin("run", path, "--format", "json", "--out", f"schedule={saved}")
        self.assertEqual(first.returncode, 0, first.stdout + first.stderr)
        digests = [done.stdout.split('"digest"')[1][:40] for done in (first, rejoin("run", saved, "--format", "json"))]
        self.assertEqual(*digests)
        self.assertIn("172.20.0.2", saved.read_text())

    def test_volumes_are_writable_and_never_change_the_host(self):
        self.files = {"conf/a": "old\n"}
        path = self.file(system(f"""program: {shell("cat a; echo new > a; ls /usr/share; cat /etc/a")}, workdir: /conf,
          volumes: {{ /conf: conf, /usr/share: empty }}, mounts: {{ /etc/a: conf/a }}""") +
                         steps("after: 1s, stop: node-1, for: 1s", "after: 2s, wait: true"))
        done = rejoin("run", path, "-v")
        self.assertEqual([word for word in done.stdout.split() if word in ("old", "new")], ["old", "old", "new", "old"])
        self.assertEqual((path.parent / "conf/a").read_text(), "old\n")


class Localhost(WithFiles):
    def test_a_loopback_port_leads_to_the_node_that_listens_on_it(self):
        self.passing(ONE_HOST + steps(WRITE, READ + ", expect: value"))

    def test_a_partition_cuts_the_loopback_ports(self):
        self.assertEqual(self.broken(ONE_HOST + steps("after: 1s, isolate: node-3, for: 1900ms", WRITE, READ)),
                         {"no-stale-read"})

    def test_nodes_with_their_own_localhost_stay_apart(self):
        scenario = ONE_HOST.replace("127.0.0.1", "0.0.0.0") + steps(WRITE, READ)
        self.assertEqual(self.broken(scenario, "cluster.system.localhost=own"), {"no-stale-read"})

    def test_a_redirect_to_a_loopback_port_reaches_that_node(self):
        self.passing(system(f"""{REQUESTS}, per-node: {{
          node-1: {{ program: "LEADER=localhost:8002 {KV} 127.0.0.1:8001" }},
          node-2: {{ program: "{KV} 127.0.0.1:8002", ports: {{ 8001: 8002 }} }} }}""", 2) +
                     steps(WRITE + ", expect: ok", "read: { key: key-1, via: node-2 }, expect: value"))

    def test_the_machine_of_a_client_shares_it_too(self):
        self.files = {"ask.py": 'import socket\nc = socket.create_connection(("localhost", 8002))\n'
                                'c.send(b"GET / HTTP/1.1")\nprint(c.recv(99))'}
        self.passing(ONE_HOST.replace("[no-stale-read]", "[programs-behave]") +
                     steps(f"after: 1s, on: client-1, run: {PYTHON} ask.py, output: '404'"))

    def test_only_the_first_line_of_a_request_has_a_port(self):
        self.passing(system(f'''program: {KV} 0.0.0.0:8001, read: "GET :8001/kv/{{key}}", headers: "A: :{{key}}",
          write: "PUT :8001/kv/{{key}} a\\nb :{{value}}"''') + steps(WRITE + ", expect: ok"))

    def test_datagrams_and_their_replies_find_their_nodes_on_any_loopback_address(self):
        self.files = {"udp.py": """
import socket, sys, time
me = int(sys.argv[1])
server, client = socket.socket(type=socket.SOCK_DGRAM), socket.socket(type=socket.SOCK_DGRAM)
server.bind((f"127.0.0.{me}", 7946))
time.sleep(0.2)
client.sendto(b"%d" % me, (f"127.0.0.{me % 3 + 1}", 7946))
text, sender = server.recvfrom(99)
server.sendto(text + b" via %d" % me, sender)
print(client.recv(99).decode(), flush=True)
time.sleep(9999)
"""}
        report = self.passing(system(f'program: "{PYTHON} udp.py {{number}}", localhost: shared', 3) + WAIT)
        self.assertCountEqual(printed(report), [("node-1", "1 via 2"), ("node-2", "2 via 3"), ("node-3", "3 via 1")])

    def test_a_port_that_the_node_has_itself_or_that_several_have_is_not_forwarded(self):
        self.files = {"ask.py": """
import socket, sys, time
server = socket.create_server(("127.0.0.1", 9100)) if sys.argv[1] != "3" else None
time.sleep(0.2)
print(socket.socket().connect_ex(("127.0.0.1", 9100)) == 0, flush=True)
time.sleep(9999)
"""}
        report = self.passing(system(f'program: "{PYTHON} ask.py {{number}}", localhost: shared', 3) +
                              steps("at: 0s, partition: [[node-1], [node-2, node-3]], for: 1s, may-miss: true",
                                    "after: 1s, wait: true"))
        self.assertCountEqual(printed(report), [("node-1", "True"), ("node-2", "True"), ("node-3", "False")])


class Names(WithFiles):
    def test_names_resolve_through_the_hosts_file_and_through_dns(self):
        self.files = {"names.py": r"""
import socket, struct, time
server = next(line.split()[1] for line in open("/etc/resolv.conf") if line.startswith("nameserver"))
def query(name, kind):
    question = b"".join(bytes([len(each)]) + each.encode() for each in name.split(".")) + struct.pack(">BHH", 0, kind, 1)
    with socket.socket(type=socket.SOCK_DGRAM) as resolver:
        for junk in (b"", b"\0" * 13, struct.pack(">6H", 7, 0x100, 1, 0, 0, 0) + b"\xc0\x0c"):
            resolver.sendto(junk, (server, 53))
        resolver.sendto(struct.pack(">6H", 7, 0x100, 1, 0, 0, 0) + question, (server, 53))
        reply = resolver.recv(512)
    number, flags, _, count = struct.unpack(">4H", reply[:8])
    assert number == 7 and flags >> 15 and reply[12:].startswith(question)
    rest, records = reply[12 + len(question):], []
    for _ in range(count):
        records.append(rest[12:12 + rest[11]])
        rest = rest[12 + rest[11]:]
    print(name, flags & 15, *(socket.inet_ntoa(each) if kind == 1 else each[1:-1].decode() for each in records))
for each in [("KV", 1), ("kv2", 1), ("node-2", 1), ("kv2", 28), ("nobody", 1), ("9.0.20.172.in-addr.arpa", 12)]:
    query(*each)
print(*socket.gethostbyname_ex("kv")[2], flush=True)
"""}
        report = self.passing(system("""program: sleep 9999, hostname: "kv{number}", aliases: kv,
          per-node: { node-2: { address: 172.20.0.9 } }""", 2) + steps(f"on: node-1, run: {PYTHON} names.py"))
        self.assertEqual([text for _, text in printed(report)], [
            "KV 0 10.0.0.1 172.20.0.9", "kv2 0 172.20.0.9", "node-2 0 10.0.0.2", "kv2 0", "nobody 3",
            "9.0.20.172.in-addr.arpa 0 kv2", "10.0.0.1 172.20.0.9"])

    def test_a_chosen_name_wins_over_that_of_another_node(self):
        report = self.passing(system("program: sleep 9999, per-node: { node-2: { hostname: node-1 } }", 2) +
                              steps("on: node-2, run: getent ahostsv4 node-1"))
        self.assertEqual({text.split()[0] for _, text in printed(report)}, {"10.0.0.2"})

    def test_a_node_can_listen_on_its_fixed_address_alone(self):
        self.passing(system(f"""{REQUESTS}, per-node: {{
          node-1: {{ program: "{KV} 172.20.0.2:8001 172.20.0.3:8001", address: 172.20.0.2 }},
          node-2: {{ program: "{KV} 172.20.0.3:8001", address: 172.20.0.3 }} }}""", 2) +
                     steps(WRITE, "read: { key: key-1, via: node-2 }, expect: value"))


class Order(WithFiles):
    ROLES = f"""
cluster:
  roles:
    db:
      nodes: 3
      program: {shell("echo up; sleep 3; touch /tmp/fine")}
      per-node:
        node-1: {{ healthy: "test -e /tmp/fine" }}
        node-2: {{ start-after: {{ node-1: 10s }} }}
        node-3: {{ start-after: {{ node-4: completed }} }}
    job: {{ one-shot: true, program: "sh -c 'echo up; sleep 2'", start-after: {{ node-1: healthy }} }}
"""

    def test_a_first_start_waits_for_health_for_completion_and_for_a_delay(self):
        started = times(self.passing(self.ROLES + WAIT), "up")
        self.assertTrue(started["node-1"] < 1 and 3 < started["node-4"] < 5 and 10 < started["node-2"] < 11, started)
        self.assertTrue(2 < started["node-3"] - started["node-4"] < 3, started)

    def test_a_later_start_waits_for_nobody_and_a_one_shot_program_runs_once(self):
        report = self.passing(self.ROLES + steps("crash: [node-1, node-2, node-4]", "after: 1s, restart: [node-2, node-4]",
                                                 "after: 1s, restart: node-1"))
        self.assertEqual([node for node, _ in printed(report)][4:], ["node-2", "node-1"])

    def test_the_nemesis_leaves_one_shot_nodes_alone(self):
        path = self.file(self.ROLES + WAIT + "nemesis: { until: 60s, faults: { crash: { every: 1s..2s, for: 300ms } } }\n")
        saved = path.with_name("saved.yaml")
        rejoin("run", path, "--out", f"schedule={saved}")
        timeline = saved.read_text().split("timeline:")[1]
        self.assertEqual([f"node-{n}" in timeline for n in (1, 2, 3, 4)], [True, True, True, False])

    def test_listens_within_extends_the_wait_for_health(self):
        self.passing(system(f"program: {shell('sleep 150; touch /tmp/up')}, healthy: test -e /tmp/up, listens-within: 5m") +
                     WAIT)

    def test_a_health_check_or_a_job_that_fails_is_a_setup_error(self):
        self.rejected("node-1 is not healthy after 2m: `cat /none` fails with exit status 1", self.ROLES + WAIT,
                      "cluster.roles.db.per-node.node-1.healthy=cat /none")
        self.rejected("node-4: it ended (exit status 1)", self.ROLES + WAIT, "cluster.roles.job.program=false")
        self.rejected("the one-shot program of node-4 has not ended", self.ROLES + WAIT,
                      "cluster.roles.job.program=sleep 9999")


class Restarts(WithFiles):
    def scenario(self, script, policy):
        """The script runs when the timeline has created /data/now."""
        self.files = {"server.sh": f"echo up\nuntil [ -e /data/now ]; do sleep 1; done\n{script}\n"}
        return system(f"program: sh server.sh, restart: {policy}") + steps(
            "at: 20s, run: touch /data/now", "after: 15s, wait: true")

    def test_a_policy_restarts_the_exits_that_it_names(self):
        for policy, status, is_restarted in [("always", 0, True), ("on-failure", 3, True), ("on-failure", 0, False),
                                             ("never", 3, False)]:
            with self.subTest(policy=policy, status=status):
                report = self.report(self.scenario(f"rm /data/now; exit {status}", policy))
                self.assertEqual((report["verdict"], len(printed(report))), ("pass", 2) if is_restarted else ("fail", 1))

    def test_a_policy_does_not_hide_a_crash(self):
        self.assertEqual(self.broken(self.scenario("rm /data/now; kill -SEGV $$", "always")), {"programs-behave"})
        uncaught = f"""exec {PYTHON} -c 'import os, time; os.remove("/data/now"); assert False'"""
        self.assertEqual(self.broken(self.scenario(uncaught, "always")), {"programs-behave"})

    def test_a_process_that_never_stays_up_again_fails_even_at_the_end_of_a_run(self):
        for script in ("exit 1", "sleep 8; exit 1", "sleep 11; exit 0"):
            self.assertEqual(self.broken(self.scenario(script, "always")), {"programs-behave"})

    def test_a_process_may_keep_exiting_while_a_fault_keeps_it_from_joining(self):
        report = self.passing(system(f"""{REQUESTS}, restart: on-failure, program: "{KV} 0.0.0.0:8001",
          per-node: {{ node-2: {{ environment: "JOIN=node-1:8001" }} }}""", 2) +
                              steps("crash: node-1", "crash: node-2, for: 1s", "after: 80s, restart: node-1",
                                    "after: 15s, write: { key: key-1, via: node-2 }, expect: ok"))
        self.assertIn("was restarted", str(report))


class Variables(WithFiles):
    files = {".env": "PASSWORD='hunter two'\nPORT=8001\n", "node.env": "export TOKEN=${PASSWORD}-more\nMODE=file\n",
             "secret": "top-secret\n"}

    def test_values_reach_the_program_and_no_output(self):
        self.files = self.files | {"show.sh": """
[ "$1 $TOKEN $MODE $(cat /etc/conf)" = 'hunter two hunter two-more own hunter two' ] && echo right
echo "$1" "$TOKEN" $(cat /run/secrets/key); sleep 2; exit 1"""}
        path = self.file(system("""program: "sh show.sh {env:PASSWORD}", dotenv: .env, env-files: node.env, calls: true,
          environment: MODE=own, files: { /etc/conf: { text: "{env:PASSWORD}" } }, mounts: { /run/secrets/key: secret }""") +
                         steps("after: 3s, wait: true"))
        out = path.parent / "out"
        done = rejoin("fuzz", path, "--runs", "1", "--reseeds", "1", "--save-dir", out)
        ran = rejoin("run", path, "-v", *(f"--out={kind}={out}/run.{kind}" for kind in ("html", "json", "sarif")))
        self.assertEqual((done.returncode, ran.returncode), (1, 1), done.stderr + ran.stderr)
        everything = done.stdout + ran.stdout + "".join(each.read_text("latin-1") for each in out.rglob("*") if each.is_file())
        for text in ("right", "{env:PASSWORD} {env:TOKEN} {secret:key}"):
            self.assertTrue(text in everything, text)
        for text in ("hunter", "top-secret"):
            self.assertFalse(text in everything, text)

    def test_checks_and_patterns_see_what_reports_hide(self):
        self.files = {".env": "ROLE=master\nLEVEL=WARNING\n"}
        keys = f"""program: {shell("sleep 3; echo role:master")}, env-files: .env,
          leader: {{ run: "echo role:master", output: "role:master" }}"""
        report = self.passing(system(keys) + steps("when: { logged: { pattern: 'role:mas*' } }, run: echo master, output: master"))
        self.assertNotIn("master", str(printed(report)))
        self.files["race"] = "==================\nWARNING: DATA RACE\nRead at 0x1 by goroutine 7:\n==================\n"
        self.assertEqual(self.broken(system(f"program: {shell('sleep 2; cat race')}, env-files: .env") +
                                     steps("after: 3s, wait: true")), {"programs-behave"})

    def test_a_reply_that_repeats_a_value_is_shown_without_it(self):
        self.files = {".env": "KEY=hunter22\nODD=a{key}c/secret\n", "deny.py": """
import socket
server = socket.create_server(("", 8001))
while True:
    with server.accept()[0] as client:
        client.sendall(b"HTTP/1.1 401 No\\r\\n\\r\\n" + client.recv(999).split()[1])
"""}
        scenario = system(f"""program: {PYTHON} deny.py, dotenv: .env, read: "GET :8001/{{key}}?k={{env:KEY}}",
          write: "PUT :8001/{{key}}?k={{env:KEY}} {{value}}" """) + steps("write: key-1", "read: key-1")
        report = str(self.report(scenario))
        self.assertTrue("k={env:KEY}" in report and "hunter" not in report, report)
        report = str(self.report(scenario, "cluster.system.read=GET :8001/{key}/{env:ODD}"))
        self.assertIn("/key-1/{env:ODD}", report)

    def test_the_variables_of_other_tools_stay_in_files(self):
        for keys in ("", "dotenv: .env,"):
            report = self.passing(system(f"""{keys} program: {shell("cat /etc/a")},
              files: {{ /etc/a: {{ text: "${{env:PORT}} ${{{{env:LEVEL}}}} {{{{env:LEVEL}}}}\\n" }} }}""") + WAIT)
            self.assertEqual(printed(report), [("node-1", "${env:PORT} ${env:LEVEL} {env:LEVEL}")])


class BadInput(WithFiles):
    def test_each_mistake_is_named(self):
        self.files = {".env": "A=1\n"}
        for keys, message in [
            ("per-node: { node-3: {} }", "there is no node-3"),
            ("per-node: { node-2: { programme: x } }", "did you mean `program`"),
            ("per-node: { node-2: { program: ./none } }", "on node-2, there is no"),
            ("per-node: { node-1: { settings: { a: 1 } } }", "node-2 has no value for `a`"),
            ("per-node: { node-1: { ports: { 80: 70000 } } }", "ports from 1 to 65535"),
            ("per-node: { node-1: { address: 172.20.0 } }", "the IPv4 address of a host"),
            ("per-node: { node-1: { address: 10.0.0.2 } }", "the usual address of node-2"),
            ("per-node: { node-1: { address: 9.9.9.9 }, node-2: { address: 9.9.9.9 } }", "two nodes have the `address`"),
            ("start-after: [node-1, node-2]", "cycle, so these nodes would never start: node-1, node-2"),
            ("start-after: { node-1: completed }", "its role is not `one-shot`"),
            ("start-after: { node-1: soon }", "started, healthy or completed"),
            ("hostname: a b", "a host name of letters"),
            ("restart: sometimes", "never, on-failure or always"),
            ("workdir: here", "an absolute path"),
            ("volumes: { /v: none-such }", "`volumes`: there is no directory or file"),
            ("env-files: none.env", "none.env"),
            ("arguments: '{env:A}'", "{env:A} has no value: name the file"),
            ("arguments: '{env:B}', dotenv: .env", ".env does not define it"),
            ("image: ./none.tar", "the image `./none.tar` is missing"),
            ("read: 'GET :80{nmber}/{key}'", "in the port of a request, nothing is known as {nmber}"),
        ]:
            with self.subTest(keys):
                self.rejected(message, system("program: sleep 9, " + keys, 2) + WAIT)
        self.rejected("on node-2, the command is empty", system("per-node: { node-1: { program: sleep 9 } }", 2) + WAIT)


if __name__ == "__main__":
    unittest.main()
