"""habits.py REJOIN [CLASS]: `init` and the checkup give true results for stores with common habits."""

import json
import re
import shutil
import unittest
from pathlib import Path

from init_support import ROOT, InitCase, system

STORE = "/usr/bin/python3 -S habit_store.py"
PLAIN = system("write=PUT :8080/{key} {value}", "read=GET :8080/{key}")
PAIR = ["--set", "cluster.nodes=2"]


class HabitCase(InitCase):
    def setUp(self):
        super().setUp()
        shutil.copy(Path(__file__).with_name("habit_store.py"), self.folder)

    def checkup(self, status, incident, cluster, *flags):
        """Returns the result of a checkup that has one standard incident, and a healthy one. No cluster means that of `init`."""
        names = [each.stem.partition("-")[2] for each in (ROOT / "scenarios/servers/incidents").glob("*.yaml")]
        others = "".join(f", {name}: false" for name in names if name != incident)
        healthy = "healthy: { checkup: true, timeline: [{ write: key-1 }] }"
        base = f"builtin:servers/linearizable.yaml\ncluster: {cluster}\nnemesis: {{ tolerates: [kills] }}"
        (self.folder / "one.yaml").write_text(
            f"format: 1\nextends: {base if cluster else 'scenario.yaml'}\nincidents: {{ standard: true{others}, {healthy} }}\n")
        words = ["fuzz", "one.yaml", "--runs=0", "--no-shrink", "--reseeds=0", "--out=json=out.json"]
        self.rejoin(status, *words, *flags)
        report = json.loads((self.folder / "out.json").read_text())
        return next(each for each in report["checkup"] if each["name"] == incident)


class Requests(HabitCase):
    def test_a_redis_port_need_not_answer_command_and_may_return_long_simple_strings(self):
        self.assertIn("6379 (Redis)", self.init(0, f"{STORE} terse"))
        self.check_scenario("redis :6379 DEL {key}")

    def test_an_upload_is_derived_from_a_form_and_a_header_alone_is_not_s3(self):
        output = self.init(0, f"{STORE} uploads", "--try", "curl -F file=@report.pdf localhost:8080/report.pdf")
        self.assertIn("8080 (HTTP)", output)
        self.check_scenario("multipart/form-data", 'read: "GET :8080/{key}"')

    def test_a_client_may_read_its_standard_input_and_frame_its_output(self):
        client = [f"{name}.run={STORE} shell" for name in ("write", "read")]
        inputs = system(*client, "write.input=PUT {key} {value}", "read.input=GET {key}",
                        f"remove={{ run: {STORE} shell, input: 'DELETE {{key}}' }}")
        self.init(0, f"{STORE} plain", *inputs)
        self.check_scenario("^- (.*)$")
        wrong = system("read.output=^- (.*)$", "read.null-if=reply ~ Value: none")
        self.assertIn("for a missing key, `read` returned the value `null`", self.init(1, f"{STORE} plain", *inputs, *wrong))

    def test_a_pipe_in_a_request_is_an_error(self):
        piped = system(f"write.run=echo PUT {{key}} {{value}} | {STORE} shell", "read=GET :8080/{key}")
        self.assertIn("has `|`, but its command runs without a shell", self.init(2, f"{STORE} plain", *piped))

    def test_the_latest_of_several_siblings_counts(self):
        self.init(0, f"{STORE} siblings", *PLAIN)
        self.assertRegex(self.scenario(), r"(?s)/values/\*.*version={version}")
        for output, status in ("/values/*", 0), ("/values/0", 1):
            (self.folder / "blind.yaml").write_text(f"""format: 1
cluster:
  nodes: 1
  system:
    program: {STORE} siblings
    write: "PUT :8080/{{key}}?version=old {{value}}"
    read: {{ request: "GET :8080/{{key}}", output: "{output}" }}
timeline: [{{ write: key-1, client: client-2 }}, {{ write: key-1, client: client-1 }}, {{ read: key-1 }}]
check: [linearizable]
""")
            self.rejoin(status, "run", "blind.yaml", "--set", "cluster.clients=2")

    def test_overwrites_without_an_effect_are_reported(self):
        self.assertIn("reads still returned the first value", self.init(1, f"{STORE} write-once", *PLAIN))


class Clusters(HabitCase):
    def test_a_cluster_may_listen_long_before_it_serves(self):
        self.init(0, f"{STORE} late {{others}}", *PAIR, *PLAIN)
        self.assertRegex(self.scenario(), r"(?s)remove: .*from: 2\ds")

    def test_a_command_that_ends_sets_the_cluster_up(self):
        nodes = [f"--node={STORE} formed node-2", f"--node={STORE} formed node-1", f"--node={STORE} form node-1 node-2"]
        self.assertIn("runs once, to set the cluster up", self.rejoin(0, "init", *nodes, *PLAIN))
        self.assertIn("one-shot: true", self.scenario())

    def test_a_redirect_to_the_unspecified_address_leads_to_localhost(self):
        (self.folder / "moved.yaml").write_text(f"""format: 1
cluster:
  nodes: 2
  system:
    localhost: shared
    per-node:
      node-1: {{ program: {STORE} follows 6379 }}
      node-2: {{ program: {STORE} follows 6380, ports: {{ 6379: 6380 }} }}
    write: "redis :6379 SET {{key}} {{value}}"
    read: "redis :6379 GET {{key}}"
timeline: [{{ write: {{ key: key-1, via: node-2 }}, expect: ok }}, {{ read: key-1, expect: value }}]
""")
        self.rejoin(0, "run", "moved.yaml")

    def test_a_server_that_ends_is_still_an_error(self):
        self.assertIn("node-2: it ended", self.rejoin(2, "init", "--node=sleep 999", "--node=sleep 1", "--node=sleep 999"))

    def test_a_node_that_exits_without_its_seed_is_started_again(self):
        nodes = [f"--node={STORE} joins node-2", f"--node=SEED=node-1 {STORE} joins node-1"]
        self.assertIn("node-2 exits if it starts while its peers are down", self.rejoin(0, "init", *nodes, *PLAIN))
        self.assertIn("restart: on-failure", self.scenario())
        self.init(0, f"{STORE} plain {{others}}", *PAIR, *PLAIN)
        self.assertNotIn("restart:", self.scenario())

    def test_the_replicas_of_redirecting_shards_are_read(self):
        self.init(0, f"{STORE} shards {{number}}", "--set", "cluster.nodes=4", "--consistency", "eventual")
        for part in "replication: 2", "READONLY ; GET {key}", "not-owner: MOVED":
            self.assertIn(part, self.scenario())
        output = self.rejoin(1, "run", "scenario.yaml", "--set", "incident=missed-writes", "--set", "limits.settle=5s")
        self.assertIn("violated replicas-converge", output)


class Failover(HabitCase):
    TRIO = ("--set", "cluster.nodes=3")

    def incident(self, status, name, *flags):
        return self.rejoin(status, "run", "scenario.yaml", f"--set=incident={name}", *flags)

    def test_a_node_that_never_catches_up_fails_once_the_majority_needs_it(self):
        # Neither store repairs its data, and only the second one stops using a node that lacks some.
        only = "--set=check=[writes-resume, redundancy-returns]", "--set=expect.vacuous=[]"
        for habit, status in ("majority", 0), ("behind", 1):
            self.init(0, f"{STORE} {habit} {{others}}", *self.TRIO, *PLAIN)
            self.assertRegex(self.scenario(), r"check: .*redundancy-returns")
            for name in "sole-survivor", "cut-in-turn":
                output = self.incident(status, name, *only, "--set=client.try-timeout=2s", "--set=client.timeout=2s")
                self.assertEqual("violated redundancy-returns" in output, habit == "behind", output)

    def test_a_node_that_only_sets_the_cluster_up_does_not_bridge_a_cut(self):
        nodes = [f"--node={STORE} behind {peers}" for peers in ("node-2 node-3", "node-1 node-3", "node-1 node-2")]
        self.rejoin(0, "init", *nodes, f"--node={STORE} form node-1", *PLAIN)
        output = self.incident(1, "cut-in-turn", "--set=check=[redundancy-returns]", "--set=expect.vacuous=[]",
                               "--set=client.try-timeout=2s", "--set=client.timeout=2s")
        self.assertIn("violated redundancy-returns", output)

    def test_a_fixed_primary_gets_the_faults_that_need_its_writes_and_need_not_fail_over(self):
        output = self.init(0, f"{STORE} primary node-2", *self.TRIO, *PLAIN)
        self.assertIn("Without node-2, some key could not be written", output)
        self.assertIn("primary: node-2", self.scenario())
        self.assertNotRegex(self.scenario(), r"check: .*redundancy-returns")
        # It keeps its data in memory, so only the incidents that stop it can fail.
        self.incident(0, "missed-overwrites")
        self.assertIn("violated linearizable", self.incident(1, "lone-power-loss"))
        self.assertIn("VACUOUS", self.incident(1, "lone-power-loss", "--set=nemesis.primary=node-1"))
        self.assertIn("such as node-1", self.incident(2, "relapse", "--set=nemesis.primary=node-9"))
        for seed in range(1, 5):
            self.incident(0, "missed-overwrites", f"--seed={seed}", "--out=schedule=drawn.yaml")
            drawn = " ".join((self.folder / "drawn.yaml").read_text().split())
            self.assertEqual(set(re.findall(r"via: (node-\d)", drawn)), {"node-2"})
            self.assertNotIn("via:", drawn.partition("checkup-reads")[2])

    def test_the_standby_of_a_store_without_failover_has_to_show_its_copy(self):
        output = self.init(0, f"{STORE} stale-standby {{others}}", *self.TRIO, *PLAIN)
        self.assertIn("nothing shows that a replica has caught up", output)
        result = self.checkup(0, "sole-survivor", None)
        self.assertEqual((result["outcome"], result["brief"]), ("vacuous", "nothing shows that the nodes caught up"))
        for habit, status, outcome in ("standby", 0, "pass"), ("stale-standby", 1, "fail"), ("empty-standby", 1, "fail"):
            self.init(0, f"{STORE} {habit} {{others}}", *self.TRIO, *PLAIN, *system("direct-read=GET :8080/local/{key}"))
            self.assertRegex(self.scenario(), r"check: .*replicas-converge")
            self.assertEqual(self.checkup(status, "sole-survivor", None)["outcome"], outcome)

    def test_the_copies_of_shards_are_not_taken_for_standbys(self):
        output = self.init(0, f"{STORE} sharded", *self.TRIO, *PLAIN, *system("direct-read=GET :8080/local/{key}"))
        self.assertIn("each key is on only 1 node", " ".join(output.split()))
        self.assertNotRegex(self.scenario(), r"check: .*replicas-converge")

    def test_an_incident_is_vacuous_if_its_loss_of_a_minority_was_not_checked(self):
        self.init(0, f"{STORE} majority {{others}}", *self.TRIO, *PLAIN)
        only = "--set=check=[writes-resume, redundancy-returns]", "--set=expect.vacuous=[]"
        patient = "--set=client.try-timeout=2s", "--set=client.timeout=2s"
        self.assertEqual(self.checkup(0, "sole-survivor", None, *only, *patient)["outcome"], "pass")
        early = "--set=incidents.sole-survivor.timeline.failed-over.after=5s"
        self.assertEqual(self.checkup(0, "sole-survivor", None, *only, *patient, early)["outcome"], "vacuous")

    def test_shards_without_replicas_need_not_survive_a_minority(self):
        self.assertIn("`redundancy-returns` is not checked", self.init(0, f"{STORE} sharded", *self.TRIO, *PLAIN))
        self.assertNotRegex(self.scenario(), r"check: .*redundancy-returns|primary:")


class Checkup(HabitCase):
    REQUESTS = 'read: "GET :8080/{key}", write: "PUT :8080/{key} {value}"'

    def test_the_store_behind_a_gateway_is_killed_too(self):
        result = self.checkup(1, "other-roles", f"""{{ roles: {{
            gate: {{ nodes: 1, program: {STORE} gateway node-2, {self.REQUESTS} }},
            store: {{ nodes: 1, data: false, program: {STORE} plain }} }} }}""")
        self.assertEqual(result["outcome"], "fail")

    def test_an_outage_without_a_successful_write_is_vacuous(self):
        cluster = f'{{ nodes: 2, system: {{ program: "{STORE} strict {{others}}", {self.REQUESTS} }} }}'
        self.assertEqual(self.checkup(0, "missed-overwrites", cluster)["outcome"], "vacuous")

    def test_a_cluster_that_takes_no_write_after_its_cuts_fails(self):
        for habit, status, brief in ("strict", 0, "no write succeeded during its faults"), ("gives-up", 1, "the healed cluster accepts no write"):
            cluster = f'{{ nodes: 2, system: {{ program: "{STORE} {habit} {{others}}", {self.REQUESTS} }} }}'
            result = self.checkup(status, "cut-in-turn", cluster, "--set=nemesis.tolerates=[partitions]",
                                  "--set=check=[last-reads-answered, writes-resume]")
            self.assertEqual(result["brief"], brief)

    def test_writes_have_to_resume_behind_a_gateway_and_with_a_fixed_primary(self):
        store = f'program: "{STORE} gives-up {{others}}"'
        flags = "--set=nemesis.tolerates=[kills, partitions]", "--set=check=[last-reads-answered, writes-resume]"
        behind = f"""{{ roles: {{ gate: {{ nodes: 1, data: false, program: {STORE} gateway node-2, {self.REQUESTS} }},
                                  store: {{ nodes: 2, {store} }} }} }}"""
        read_only = f"per-node: {{ node-2: {{ program: {STORE} formed }} }}"
        fixed = f"{{ nodes: 2, system: {{ {store}, {read_only}, {self.REQUESTS} }} }}"
        for cluster, more in (behind, []), (fixed, ["--set=incidents.cut-in-turn.checkup.via=node-1"]):
            self.assertEqual(self.checkup(1, "cut-in-turn", cluster, *flags, *more)["brief"], "the healed cluster accepts no write")

    def test_no_seeds_are_only_for_a_file_with_a_checkup(self):
        self.assertIn("has none", self.rejoin(2, "fuzz", "partition-rejoin", "--runs", "0"))

    def test_a_search_says_why_its_setup_failed(self):
        (self.folder / "setup.yaml").write_text(
            "format: 1\ntimeline: [{ write: key-1 }]\ncluster:\n  nodes: 1\n  setup: ['true']\n"
            f"""  system: {{ program: "sh -c 'echo fatal: no licence; exit 3'", {self.REQUESTS} }}\n""")
        self.assertRegex(self.rejoin(2, "fuzz", "setup.yaml", "--seeds", "1..2"), r"setup error.* Why: .*no licence")


class Kernel(HabitCase):
    def test_a_restarted_server_gets_another_ephemeral_port(self):
        (self.folder / "bind.py").write_text(
            "import socket, time\nprint('port', socket.create_server(('', 0)).getsockname()[1], flush=True)\ntime.sleep(99)\n")
        (self.folder / "ports.yaml").write_text(
            "format: 1\ncluster: { nodes: 1, system: { program: /usr/bin/python3 -S bind.py } }\ncheck: [programs-behave]\n"
            "timeline: [{ at: 2s, crash: node-1, for: 1s }, { at: 5s, crash: node-1, for: 1s }, { at: 8s, wait: true }]\n")
        words = self.rejoin(0, "run", "ports.yaml", "--trace", "kind=logged").replace("}", " ").split()
        ports = {after for word, after in zip(words, words[1:], strict=False) if word.endswith("port")}
        self.assertEqual(len(ports), 3, ports)


if __name__ == "__main__":
    unittest.main()
