"""What the tests of campaigns share. REJOIN names the program; each test has a folder of its own."""

import json
import os
import re
import shutil
import socket
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
REJOIN = os.path.abspath(os.environ["REJOIN"])
SEARCH = ["fuzz", "partition-rejoin", "--sync", "none", "--save-dir", "found", "-j", "1"]
KINDS = ["text", "json", "jsonl", "junit", "github", "sarif", "html"]
REPORTS = [f"--out={kind}" for kind in KINDS]
TIMES = r'\s+[\d.]+\s+(?:seeds/s|s/seed)|"(wall_seconds|per_second)": ?[\d.e+-]+|time="[\d.]+"'

# Some of its seeds fail, and it is quick to run and to shrink.
TINY = """
format: 1
name: tiny
cluster: { nodes: 3, system: primary-backup }
timeline:
  - { label: load, workload: { keys: key-1, for: 3s, think: 300ms..600ms } }
nemesis: { from: 100ms, until: 2s, faults: { crash: { every: 500ms..1s, for: 200ms..1s } } }
check: [linearizable]
"""

ENGINES = HERE.parents[2] / "build/engines/usr"  # where ./dev unpacks them
os.environ["PATH"] = f"{ENGINES}/bin:{ENGINES}/sbin:{os.environ['PATH']}:/usr/sbin:/sbin"

# Nothing here may reach the cluster, the repository or the CI job of whoever runs the tests.
for variable in list(os.environ):
    if re.match("SLURM|SBATCH|SQUEUE|SCANCEL|PARALLEL|KUBE|ETCD|GIT|REJOIN_PROJECT", variable):
        del os.environ[variable]


def skip(reason):
    print("skipped:", reason)
    sys.exit(77)


def need(*programs):
    for program in programs:
        if not shutil.which(program):
            skip(f"`{program}` is not installed")


def main_on_loopback():
    """Runs the tests in a network namespace of their own, which has only loopback."""
    if sys.argv[1:] != ["inside"]:
        need("unshare", "ip")
        apart = ["unshare", "--net", "--uts"]
        if os.geteuid() != 0 or subprocess.run([*apart, "true"]).returncode != 0:
            skip("the daemons need root, and a network namespace of their own")
        os.execvp(apart[0], [*apart, sys.executable, "-B", sys.argv[0], "inside"])
    socket.sethostname("localhost")  # Slurm listens on the address of this name
    subprocess.run("ip link set lo up".split(), check=True)
    # With 127.0.0.1 alone, getaddrinfo takes the machine for one without IPv4.
    subprocess.run("ip address add 127.0.0.2/8 dev lo".split(), check=True)
    unittest.main(argv=sys.argv[:1], warnings="ignore")


def wait_for(what, condition):
    """The bound only keeps a broken test from hanging."""
    for _ in range(20_000):
        if result := condition():
            return result
        time.sleep(0.01)
    raise AssertionError(f"waited in vain for {what}")


class Case(unittest.TestCase):
    def setUp(self):
        self.top = Path(tempfile.mkdtemp(prefix="rejoin-campaign-"))
        self.addCleanup(shutil.rmtree, self.top)
        # Each of these characters means something to a shell or to one of the engines.
        self.folder = self.top / "it's {} $(x), \"50%a\""
        self.folder.mkdir()
        self.found = self.folder / "found"
        self.env = dict(os.environ, PARALLEL_HOME=str(self.top))

    def start(self, *words, **options):
        process = subprocess.Popen([REJOIN, *words], cwd=self.folder, env=self.env, text=True,
                                   stdout=subprocess.PIPE, stderr=subprocess.PIPE, **options)
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        return process

    def finish(self, process, status):
        """All that it printed."""
        said = "".join(process.communicate(timeout=300))
        self.assertEqual(process.returncode, status, said)
        return said

    def rejoin(self, status, *words, **options):
        return self.finish(self.start(*words, **options), status)

    def history(self, what="report"):
        return json.loads(self.rejoin(0, "campaign", what, "found", "--out=json=-"))["folders"][0]

    def latest(self, *keys):
        campaign = self.history("status")["campaigns"][-1]
        return [campaign[key] for key in keys]

    def take_results(self):
        """All reports and saved failures, with real times blanked. Removes them."""
        files = {str(file.relative_to(self.found)): re.sub(TIMES, "TIME", file.read_text())
                 for file in self.found.rglob("*")
                 if file.is_file() and file.stem not in ("history", "journal")
                 and "chunks" not in file.parts}
        shutil.rmtree(self.found)
        return files

    def assert_as_one_process(self, words, status=1):
        spread = self.take_results()
        self.rejoin(status, *words)
        alone = self.take_results()
        self.assertEqual(sorted(spread), sorted(alone))
        self.assertGreaterEqual(len(alone), len(KINDS))
        for name, text in alone.items():
            self.assertEqual(spread[name], text, name)
