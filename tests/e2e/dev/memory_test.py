"""The memory that is available to compilers. dev_test.py tests what ./dev makes of it."""

import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
SCRIPT = "sim/cmake/available_memory.sh"
MIB = 1 << 20


class Available(unittest.TestCase):
    def setUp(self) -> None:
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.root = Path(scratch.name)

    def write(self, name: str, text: object) -> Path:
        path = self.root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(f"{text}\n")
        return path

    def available(self) -> str:
        return subprocess.check_output([ROOT / SCRIPT, self.root], text=True).strip()

    def machine(self, cgroups: str) -> None:
        self.write("proc/meminfo", "MemTotal: 33554432 kB\nMemFree: 1024 kB\nMemAvailable: 9216000 kB")
        self.write("proc/self/cgroup", cgroups)

    def test_a_system_that_does_not_say_gives_no_number(self) -> None:
        self.assertEqual(self.available(), "")

    def test_memory_that_others_use_is_not_available(self) -> None:
        self.machine("0::/")
        self.write("sys/fs/cgroup/memory.max", "max")
        self.assertEqual(self.available(), "9000")

    def test_the_tightest_cgroup_counts_without_its_cached_files(self) -> None:
        self.machine("0::/outer/inner")
        for cgroup, limit, used, expected in ("outer/inner", 20000, 900, 9000), ("", 8000, 3000, 5300), ("outer", 4000, 1000, 3300):
            self.write(f"sys/fs/cgroup/{cgroup}/memory.max", limit * MIB)
            self.write(f"sys/fs/cgroup/{cgroup}/memory.current", used * MIB)
            self.write(f"sys/fs/cgroup/{cgroup}/memory.stat", f"shmem {MIB}\nactive_file {100 * MIB}\ninactive_file {200 * MIB}")
            self.assertEqual(self.available(), str(expected))
        self.write("sys/fs/cgroup/outer/memory.current", 5000 * MIB)
        self.assertEqual(self.available(), "0")

    def test_cgroups_of_version_1_count_too(self) -> None:
        self.machine("5:cpu,cpuacct:/other\n4:memory:/job\n0::/")
        for cgroup, limit in ("", 9223372036854771712), ("job", 4000 * MIB):
            self.write(f"sys/fs/cgroup/memory/{cgroup}/memory.limit_in_bytes", limit)
            self.write(f"sys/fs/cgroup/memory/{cgroup}/memory.usage_in_bytes", 1000 * MIB)
            self.write(f"sys/fs/cgroup/memory/{cgroup}/memory.stat", f"inactive_file 0\ntotal_inactive_file {200 * MIB}")
        self.assertEqual(self.available(), "3200")


unittest.main()
