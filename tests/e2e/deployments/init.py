"""init.py REJOIN [CLASS]: `rejoin init` with the commands, Procfiles and Compose files of a team."""

import json
import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "cluster"))
from support import REJOIN, ROOT

KV = "/usr/bin/python3 -S kv.py"


def nodes(*commands):
    return [word for command in commands for word in ("--node", command)]


def debian_program(package):
    """Returns the variables with which the programs of a package run, whether or not it is installed."""
    script = f'rejoin=$0; . tests/e2e/servers/rig.sh; bring {package} || skip "$unavailable"; guests_find'
    found = subprocess.run(["bash", "-c", script, REJOIN], capture_output=True, text=True, cwd=ROOT, check=False)
    if found.returncode != 0:
        print(found.stdout + found.stderr, end="")
        sys.exit(found.returncode)
    return dict(each.split("=", 1) for each in found.stdout.split())


class InFolder(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        shutil.copytree(Path(__file__).with_name("files"), self.folder, dirs_exist_ok=True)
        self.variables = os.environ | {"REJOIN_PROJECT_COMMIT": "0123456789ab"}

    def write(self, name, text):
        (self.folder / name).parent.mkdir(exist_ok=True)
        (self.folder / name).write_text(text)

    def rejoin(self, status, *words):
        """Returns the output, with single spaces between its words."""
        done = subprocess.run([REJOIN, *words], capture_output=True, text=True, cwd=self.folder, env=self.variables,
                              check=False)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return " ".join((done.stderr + done.stdout).split())

    def scenario(self):
        return (self.folder / "scenario.yaml").read_text()

    def answers(self, *steps):
        """Runs the steps on the cluster of scenario.yaml twice, and returns the results of the reads."""
        timeline = "".join(f"  - {{ {step} }}\n" for step in steps)
        cluster = self.scenario().split("\ncluster:")[1].split("\nnemesis:")[0]
        self.write("steps.yaml", f"format: 1\ncluster:{cluster}\ncheck: [programs-behave]\ntimeline:\n{timeline}")
        self.rejoin(0, "run", "steps.yaml", "--verify", "--out", "json=steps.json")
        return [each["result"] for each in json.loads((self.folder / "steps.json").read_text())["reads"]]


class Commands(InFolder):
    def test_three_terminals_become_a_cluster_that_faults_apply_to(self):
        self.rejoin(0, "init", "--consistency", "eventual", *nodes(
            f"{KV} localhost:8001 localhost:8002 localhost:8013",
            f"$ JOIN=localhost:8001 {KV} localhost:8002 localhost:8001 localhost:8013 &",
            f"JOIN=127.0.0.1:8002 {KV} localhost:8013 localhost:8001 localhost:8002 > node3.log 2>&1"))
        for text in ("localhost: shared", "ports: { 8001: 8013 }", 'read: "GET :8001/kv/{key}"'):
            self.assertIn(text, self.scenario())
        self.assertEqual(self.answers("write: { key: key-1, via: node-2 }", "read: { key: key-1, via: node-3 }",
                                      "isolate: node-3, for: 1s", "write: { key: key-2, via: node-1 }",
                                      "after: 1s, read: { key: key-2, via: node-3 }"), ["value", "not-found"])

    def test_localhost_is_shared_only_where_that_is_needed(self):
        self.rejoin(0, "init", "--program", KV + " 0.0.0.0:8080 {others|{node}:8080| }", "--set", "cluster.nodes=2",
                    "--set", f"cluster.system.processes.sidecar={KV} 127.0.0.1:9100")
        self.assertNotIn("localhost", self.scenario())

    def test_a_setup_line_waits_for_the_servers_and_its_shell_finds_programs_of_the_path(self):
        self.write("bin/fill", "#!/bin/sh\nexec /usr/bin/python3 -S -c 'import socket; socket.create_connection((\"localhost\", 8002))'\n")
        (self.folder / "bin/fill").chmod(0o755)
        self.variables["PATH"] = f"{self.folder}/bin:{os.environ['PATH']}"
        self.write("Procfile", f"kv1: {KV} localhost:8001 localhost:8002\nkv2: {KV} localhost:8002 localhost:8001\n"
                               "setup: echo now && fill\n")
        self.rejoin(0, "init", "--procfile", "Procfile")
        self.assertIn("start-after: { node-1: 5s, node-2: 5s }", self.scenario())

    def test_data_of_an_earlier_run_is_pointed_out(self):
        self.write("state/log", "old")
        output = self.rejoin(0, "init", "--program", f"sh -c 'echo >> state/log; exec {KV} 0.0.0.0:8080'")
        self.assertIn("node-1 changed state/log, which exists on this host", output)


class Trouble(InFolder):
    def test_the_node_that_ended_is_named_with_its_own_lines_and_the_address_that_it_tried(self):
        for address, why in [("localhost:8009", "127.0.0.1:8009 (nothing was listening there)"),
                             ("kv-1:8001", "kv-1 (no node has this name)"),
                             ("192.0.2.7:8001", "192.0.2.7:8001 (no node has this address)")]:
            output = self.rejoin(2, "init", *nodes(f"{KV} localhost:8001", f"JOIN={address} {KV} localhost:8002"))
            self.assertIn("node-2: it ended (exit status 1) output: starting on node-2 cannot join tried in vain: " + why,
                          output)
            self.assertFalse((self.folder / "scenario.yaml").exists())

    def test_a_node_that_stays_silent_is_named(self):
        self.write("Procfile", f"kv1: {KV} localhost:8001\nkv2: {KV} localhost:8002\n")
        self.write("kv.py", 'import sys, time\nif "localhost:8002" in sys.argv: print("waiting"); time.sleep(9999)\n' +
                   (self.folder / "kv.py").read_text())
        self.assertIn("node-2 (kv2): the program does not listen on a TCP port after 2m, so clients cannot reach it "
                      "output: waiting", self.rejoin(2, "init", "--procfile", "Procfile"))

    def test_nodes_that_listen_but_miss_each_other_get_the_reason(self):
        output = self.rejoin(1, "init", "--program", KV + " 127.0.0.1:8080 {others|{node}:8080| }", "--set", "cluster.nodes=2")
        self.assertIn("The nodes are not a cluster", output)
        self.assertIn("node-2:8080 (it listens only on 127.0.0.1)", output)

    def test_flags_that_do_not_fit_are_rejected(self):
        for words, message in [(["--node", "a", "--procfile", "b"], "cannot be combined with --node"),
                               (["--node", "a", "--replace", "a=b"], "needs --compose"),
                               (["--compose", "a", "--image", "b"], "--image needs a name, `=` and a value"),
                               (["--procfile", "none"], "none")]:
            self.assertIn(message, self.rejoin(2, "init", *words))


class Etcd(InFolder):
    def test_a_procfile_on_localhost_runs_unchanged(self):
        self.variables |= debian_program("etcd-server")
        cluster = ",".join(f"e{n}=http://127.0.0.1:{n}2380" for n in (1, 2, 3))
        self.write("Procfile", "".join(
            f"etcd{n}: ETCD_ENABLE_V2=true etcd --name e{n} --initial-cluster {cluster} "
            f"--listen-client-urls http://127.0.0.1:{n}2379 --advertise-client-urls http://127.0.0.1:{n}2379 "
            f"--listen-peer-urls http://127.0.0.1:{n}2380 --initial-advertise-peer-urls http://127.0.0.1:{n}2380\n"
            for n in (1, 2, 3)))
        self.rejoin(0, "init", "--procfile", "Procfile", "--set", "cluster.system.write=PUT :12379/v2/keys/{key}?value={value}",
                    "--set", "cluster.system.read=GET :12379/v2/keys/{key}")
        # node-3 still answers while it is cut off from its peers, without the write that it has missed.
        results = self.answers(
            "after: 3s, write: { key: key-1, via: node-1 }, expect: ok", "partition: [[node-3], [others]], for: 8s",
            "after: 5s, write: { key: key-2, via: node-1 }, expect: ok", "after: 1s, read: { key: key-2, via: node-3 }",
            "after: 5s, crash: { target: nodes, of: machine }, for: 20s", "after: 1s, read: { key: key-1, via: node-2 }",
            "after: 30s, read: { keys: key-1..key-2, via: node-3 }")
        self.assertEqual(results, ["not-found", "no-answer", "value", "value"])


class Compose(InFolder):
    def setUp(self):
        super().setUp()
        if shutil.which("docker-compose") is None:
            print("skipped: docker-compose is missing, and so is micromamba")
            os._exit(77)
        # No engine of this machine is asked for an image.
        self.write("bin/docker", "#!/bin/sh\nexit 1\n")
        (self.folder / "bin/docker").chmod(0o755)
        shutil.copy(self.folder / "bin/docker", self.folder / "bin/podman")
        self.variables |= {"PATH": f"{self.folder}/bin:{os.environ['PATH']}", "XDG_CACHE_HOME": f"{self.folder}/cache"}

    def test_redis_with_sentinels_runs_from_its_image(self):
        shutil.copytree(Path(__file__).with_name("sentinel"), self.folder, dirs_exist_ok=True)
        self.write(".env", "DUMP_NAME=private-name.rdb\n")
        self.assertIn("the image `redis:7` is missing", self.rejoin(1, "init", "--compose", "compose.yaml", "untried"))
        self.write("entry.sh", '#!/bin/sh\nexec "$@"\n')
        (self.folder / "entry.sh").chmod(0o755)
        subprocess.run([ROOT / "tests/support/make_image.sh", "redis.tar", "--entrypoint", "entry.sh", "--workdir", "/data",
                        "--volume", "/data", "redis-server", "redis-cli", "cp"],
                       cwd=self.folder, env=os.environ | debian_program("redis-server"), check=True)
        self.rejoin(0, "init", "--compose", "compose.yaml", "--image", "redis:7=redis.tar")
        self.assertIn("one-shot: true", self.scenario())
        # The Sentinels replace a master that is cut off, so the write that it takes meanwhile is lost.
        self.assertEqual(self.answers(
            "after: 15s, write: { key: key-1, via: node-1 }, expect: ok", "after: 1s, partition: [[node-1], [others]], for: 20s",
            "write: { key: key-2, via: node-1 }, expect: ok", "read: { key: key-2, via: node-1 }",
            "after: 50s, read: { keys: key-1..key-2, via: node-1 }"), ["value", "value", "not-found"])
        # The log is synced only once a second.
        self.assertEqual(self.answers(
            "after: 5s, write: { key: key-1, via: node-1 }, expect: ok", 
            "after: 2500ms, write: { keys: key-2..key-40, via: node-1 }, expect: ok", "crash: { target: nodes, of: machine }, for: 1s",
            "after: 5s, read: { keys: [key-1, key-40], via: node-1 }"), ["value", "not-found"])
        self.rejoin(1, "fuzz", "scenario.yaml", "-x", "--no-shrink", "--set", "incidents=(unset)",
                    "--set", "nemesis.rounds=1")
        saved = "".join(each.read_text() for each in self.folder.glob("results/**/*.yaml"))
        self.assertRegex(saved, r"sha256:[0-9a-f]{64} the image \S*redis.tar")
        self.assertNotIn("private-name", saved + self.scenario())

    def test_a_password_of_the_env_file_reaches_the_server_and_its_clients(self):
        self.variables |= {"PATH": self.variables["PATH"] + ":" + debian_program("redis-server")["PATH"]}
        libraries = debian_program("redis-server").get("LD_LIBRARY_PATH", "/usr/lib")
        self.write(".env", "PASSWORD=hunter22\n")
        self.write("compose.yaml", f"services: {{ db: {{ image: redis, environment: [LD_LIBRARY_PATH={libraries}], "
                                   "command: 'redis-server --requirepass ${PASSWORD}' } }\n")
        flags = ["init", "--compose", "compose.yaml", "--replace", "db=redis-server"]
        self.assertIn("redis-password", self.rejoin(1, *flags, "without"))
        self.rejoin(0, *flags, "--set", 'cluster.system.redis-password="{env:PASSWORD}"')
        self.assertNotIn("hunter", self.scenario())

    def test_a_program_of_the_host_replaces_a_build(self):
        self.write("Dockerfile", "FROM scratch\n")
        self.write("compose.yaml", "services:\n" + "".join(
            f"  kv{n}: {{ build: ., command: '0.0.0.0:8080 kv{3 - n}:8080', restart: on-failure, "
            f"environment: [{'JOIN=kv1:8080' * (n - 1)}] }}\n" for n in (1, 2)))
        self.assertIn("--replace", self.rejoin(1, "init", "--compose", "compose.yaml", "untried"))
        self.rejoin(0, "init", "--compose", "compose.yaml", "--replace", "kv=" + KV)
        self.assertEqual(self.answers("write: { key: key-1, via: node-2 }", "read: { key: key-1, via: node-1 }"), ["value"])


if __name__ == "__main__":
    unittest.main()
