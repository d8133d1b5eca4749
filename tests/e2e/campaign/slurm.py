"""A campaign on a real Slurm of two nodes, one of which is killed in the middle of a chunk.

The daemons have their own folder, munge key and network namespace. That has only loopback, and all
its ports are free.
"""

import contextlib
import ctypes
import os
import shutil
import signal
import subprocess
from pathlib import Path

from rig import REPORTS, TINY, Case, main_on_loopback, need, wait_for

PR_SET_CHILD_SUBREAPER = 36
CONFIG = """
ClusterName=test
SlurmctldHost=localhost(127.0.0.1)
SlurmctldPort=17000
CommunicationParameters=NoInAddrAny,NoCtldInAddrAny
AuthInfo=socket={top}/munge.socket
StateSaveLocation={top}/state
SlurmdSpoolDir={top}/spool-%n
SlurmctldPidFile={top}/slurmctld.pid
SlurmdPidFile={top}/%n.pid
SlurmctldLogFile={top}/slurmctld.log
SlurmdLogFile={top}/%n.log
ProctrackType=proctrack/linuxproc
MailProg=/bin/true
MaxArraySize=3
SlurmdTimeout=5
MessageTimeout=4
SchedulerParameters=sched_interval=1,batch_sched_delay=0
NodeName=n1 NodeHostname=localhost NodeAddr=127.0.0.1 Port=17001 CPUs=1
NodeName=n2 NodeHostname=localhost NodeAddr=127.0.0.1 Port=17002 CPUs=1
PartitionName=main Nodes=ALL Default=YES
"""


def read_process(pid, name):
    try:
        return Path(f"/proc/{pid}/{name}").read_text(errors="replace")
    except OSError:
        return ""


def descendants():
    """The parent of each process below this one."""
    parents = {}
    for pid in filter(str.isdigit, os.listdir("/proc")):
        if stat := read_process(pid, "stat"):
            parents[int(pid)] = int(stat.rpartition(")")[2].split()[1])
    ours = [os.getpid()]
    for parent in ours:
        ours += [pid for pid in parents if parents[pid] == parent]
    return {pid: parents[pid] for pid in ours[1:]}


def send(pid, number):
    with contextlib.suppress(ProcessLookupError):
        os.kill(pid, number)


def end_descendants():
    while left := descendants():
        for pid in left:
            send(pid, signal.SIGKILL)
        os.wait()


class Slurm(Case):
    def daemon(self, *words):
        return subprocess.Popen(words, env=self.env, cwd=self.top, stdout=subprocess.DEVNULL,
                                stderr=subprocess.DEVNULL)

    def ask(self, *words):
        return subprocess.run(words, env=self.env, capture_output=True, text=True).stdout

    def setUp(self):
        super().setUp()
        self.addCleanup(end_descendants)
        top = self.top
        top.chmod(0o711)  # munged wants its socket to be reachable
        (top / "munge.key").touch(0o600)
        (top / "munge.key").write_bytes(os.urandom(128))
        (top / "slurm.conf").write_text(CONFIG.format(top=top))
        self.env["SLURM_CONF"] = str(top / "slurm.conf")
        self.daemon("munged", "--foreground", f"--socket={top}/munge.socket",
                    *(f"--{kind}-file={top}/munge.{kind}" for kind in ("key", "pid", "seed")))
        wait_for("munged", (top / "munge.socket").exists)
        self.daemon("slurmctld", "-D")
        self.nodes = {name: self.daemon("slurmd", "-D", "-N", name, "-d", shutil.which("slurmstepd"))
                      for name in ("n1", "n2")}
        wait_for("two nodes", lambda: self.ask("sinfo", "-hN", "-o%T").split() == ["idle"] * 2)

    def freeze_chunk_on_n2(self):
        """A task of n2 that has a worker, and its slurmstepd; none if there is no such task now."""
        parents = descendants()
        for task in parents.values():
            if not read_process(parents.get(task), "comm").startswith("slurmstepd"):
                continue
            if "--chunk\0" in read_process(task, "cmdline") and (
                    "SLURMD_NODENAME=n2\0" in read_process(task, "environ")):
                send(task, signal.SIGSTOP)
                if task in descendants().values():
                    return [parents[task], task]
                send(task, signal.SIGCONT)
        return None

    def test_a_killed_node_and_a_killed_master_change_nothing_in_the_reports(self):
        listening = sorted(line.split()[4] for line in self.ask("ss", "-Hltun").splitlines())
        self.assertEqual(listening, [f"127.0.0.1:{port}" for port in (17000, 17001, 17002)])

        (self.folder / "tiny.yaml").write_text(TINY)
        words = ["fuzz", "tiny.yaml", "--runs=2000", "--save-dir=found", "-j1", *REPORTS]
        spread = [*words, "--on=slurm", "--chunk-size=300"]
        self.assertIn("invalid partition", self.rejoin(2, *spread, "--engine-arg=-pnone"))
        self.assertIn("SLURM_CLUSTERS", self.rejoin(2, *spread, "--engine-arg=--clusters=big"))

        # The first master dies with its jobs in the queue, and the second takes them over.
        self.ask("scontrol", "update", "PartitionName=main", "State=DOWN")
        master = self.start(*spread)
        wait_for("seven tasks", lambda: len(self.ask("squeue", "-hr").splitlines()) == 7)
        master.kill()
        master.wait()
        self.env["SQUEUE_STATES"] = "FAILED"  # a user's filter, which would hide them
        master = self.start(*spread)
        self.ask("scontrol", "update", "PartitionName=main", "State=UP")

        for pid in [self.nodes["n2"].pid, *wait_for("a chunk on n2", self.freeze_chunk_on_n2)]:
            send(pid, signal.SIGKILL)
        said = self.finish(master, 1)
        self.assertEqual(said.count("submitted"), 1, said)
        self.assertIn("was terminated by Slurm (NODE_FAIL)", said)
        self.assertIn("down", self.ask("sinfo", "-hn", "n2", "-o%T"))
        self.assertEqual(self.latest("state", "merged", "lost", "ran"), ["done", 7, 1, 2000])
        self.assertTrue(list(self.found.glob("*/shrunk.yaml")))
        self.assert_as_one_process(words)

    def test_a_time_limit_is_reported_by_name(self):
        (self.folder / "tiny.yaml").write_text(TINY)
        master = self.start("fuzz", "tiny.yaml", "--runs=900", "--no-shrink", "--on=slurm",
                            "--chunk-size=300", "--attempts=1", "--engine-arg=--time=1")
        wait_for("a chunk on n2", self.freeze_chunk_on_n2)
        self.assertIn("it exceeded the job's time limit of 1:00 (TIMEOUT)", self.finish(master, 4))


if __name__ == "__main__":
    need("munged", "slurmctld", "slurmd", "slurmstepd", "sbatch", "ss")
    # slurmstepd leaves its parent. It must stay below this process, to be ended by its id.
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        main_on_loopback()
    finally:
        end_descendants()
