"""The machine of a real program: its clocks, its date and its mounts.

usage: machine.py REJOIN [CLASS...]
"""

import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
BRIEF = [{"at": "1s", "wait": True}]
IDLE = "sleep 1d"
REJOIN = ""


def skip(reason: str) -> None:
    print(f"skipped: {reason}", flush=True)
    os._exit(77)


def shell(script: str, **more: Any) -> dict[str, Any]:
    return {"run": f"sh -ec '{script}'", **more}


class Rig(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def tool(self, *words: Any) -> None:
        done = subprocess.run(words, cwd=self.folder, capture_output=True, text=True, timeout=1200, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def write(self, name: str, text: str) -> None:
        (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
        (self.folder / name).write_text(text)

    def rejoin(self, *words: str, status: int = 0) -> str:
        done = subprocess.run(
            [REJOIN, *words], cwd=self.folder, capture_output=True, text=True, timeout=600, check=False
        )
        output = done.stdout + done.stderr
        if "may not be traced" in output or "cannot be handed over" in output:
            skip("this machine does not allow ptrace or seccomp filters")
        self.assertEqual(done.returncode, status, output)
        return output

    def play(self, system: dict[str, Any], timeline: list[Any], *flags: str, status: int = 0, **fields: Any) -> str:
        scenario = {"format": 1, "cluster": {"nodes": 1, "system": system}, "timeline": timeline, **fields}
        self.write("s.yaml", json.dumps(scenario))
        return self.rejoin("run", "s.yaml", *flags, status=status)

    def printed(self, system: dict[str, Any], *flags: str, **fields: Any) -> list[str]:
        return re.findall(r"Logged\{(.*)\}$", self.play(system, BRIEF, "--trace", "kind=logged", *flags, **fields), re.M)

    def says(self, output: str, text: str) -> None:
        self.assertIn(text, " ".join(output.split()))

    def make_certificate(self) -> str:
        """Writes tls.pem and tls.key, and returns a day on which they are valid."""
        self.tool(
            *"openssl req -x509 -newkey ed25519 -nodes -subj /CN=node-1 -keyout tls.key -out tls.pem".split(),
            *"-addext subjectAltName=DNS:node-1 -addext basicConstraints=CA:FALSE".split(),
        )
        return time.strftime("%Y-%m-%d", time.gmtime(time.time() + 2 * 86400))


class Clocks(Rig):
    def setUp(self) -> None:
        super().setUp()
        self.tool("c++", "-x", "c", "-O1", "-o", "clocks", HERE / "clocks.c")

    def test_calibration_loops_end_soon_and_noise_sources_are_not_stuck(self) -> None:
        (line,) = self.printed({"program": "./clocks calibrate"})
        doublings_to_one_microsecond, doublings_to_ten, growth = map(int, line.split()[1:])
        self.assertLessEqual(doublings_to_one_microsecond, 10)
        self.assertLessEqual(doublings_to_ten, 20)
        self.assertLessEqual(growth, 50)
        shares = [int(line[6:-1]) for line in self.printed({"program": "./clocks jitter"})]
        self.assertEqual([share < 10 for share in shares], [True] * 5, shares)

    def test_noise_depends_on_the_seed_alone_and_can_be_turned_off(self) -> None:
        system = {"program": "./clocks steps", "vary": False}
        first = self.printed(system, "--verify")
        self.assertLess(sum(map(int, first[0].split()[1:])), 25_000)
        self.assertNotEqual(first, self.printed(system, "--seed", "2"))
        self.assertEqual(self.printed({**system, "clock-noise": False}), ["steps" + " 40" * 12])

    def test_an_old_failure_has_no_noise_also_after_it_is_saved_again(self) -> None:
        self.write("plain.sh", "timeout .1 ./clocks steps | grep '40 40' && ! ls /proc/self/auxv && sleep 1 && exit 3")
        wait = [{"at": "5s", "wait": True}]
        for cluster in (
            {"nodes": 1, "system": {"program": {"command": "sh plain.sh"}}},
            {"roles": {"one": {"nodes": 1, "program": {"command": "sh plain.sh"}}}},
        ):
            found = {"signature": "programs-behave", "broke": "programs-behave", "simulation-version": 19}
            self.write("old.yaml", json.dumps({"format": 1, "cluster": cluster, "timeline": wait, "found": found}))
            self.says(self.rejoin("run", "old.yaml", status=1), "exit status 3")
            self.rejoin("shrink", "old.yaml", "--save", "new.yaml", "--reseeds", "0")
            self.says((self.folder / "new.yaml").read_text(), "clock-noise: false")
            self.says(self.rejoin("run", "new.yaml", status=1), "exit status 3")


class Dates(Rig):
    def test_clocks_files_and_the_boot_time_agree_with_the_date(self) -> None:
        script = "date +%FT%H:%M; touch /data/new; date +%F -r /data/new; date +%F -r /app; grep btime /proc/stat"
        program = f"sh -c '{script}; {IDLE}'"
        self.assertEqual(
            self.printed({"program": program})[:3], ["2024-01-01T00:00", "2024-01-01", "2023-01-01"]
        )
        self.assertEqual(
            self.printed({"program": program, "date": "2001-09-09T01:46:40Z"}),
            ["2001-09-09T01:46", "2001-09-09", "2000-09-09", "btime 999999000"],
        )

    def test_a_driver_has_the_date(self) -> None:
        system = {"program": IDLE, "driver": IDLE, "date": "2031-05-06"}
        self.play(system, [{"run": "date +%F", "on": "client-1", "output": "2031-05-06"}])

    def test_bad_dates_are_rejected(self) -> None:
        for date, why in (
            ("tomorrow", "takes a day such as"),
            ("2027-01-01T12:00:00+01:00", "a time in UTC"),
            ("2027-02-29", "does not exist"),
            ("2027-01-01T24:00:00Z", "does not exist"),
            ("1970-01-01", "1981 to 2199"),
        ):
            self.says(self.play({"program": IDLE, "date": date}, BRIEF, status=2), why)

    def test_a_failure_over_a_certificate_names_the_date(self) -> None:
        day = self.make_certificate()
        verify = "openssl verify -CAfile tls.pem tls.pem"
        hint = "starts at 2024-01-01: set `cluster.system.date`"
        self.says(self.play({"program": verify}, BRIEF, status=1), hint)
        self.says(self.play({"program": IDLE}, [{"run": verify}], status=1), hint)
        self.says(self.play({"program": f"sh -c '{verify}; {IDLE}'"}, BRIEF), hint)
        self.assertNotIn("system.date", self.play({"program": IDLE, "date": day}, [{"run": verify}]))
        self.assertNotIn("system.date", self.play({"program": "sh -c 'echo lease expired; false'"}, BRIEF, status=1))


MOUNTS_AGREE = """
import ctypes, os, struct, sys
listed = {line.split()[4]: line.split() for line in open("/proc/self/mountinfo")}
assert sorted(listed) == sorted(line.split()[1] for line in open("/proc/mounts"))
assert len({each[0] for each in listed.values()}) == len({each[2] for each in listed.values()}) == len(listed)
assert set(sys.argv[1:]) <= set(listed), listed
for path, fields in listed.items():
    path = path.replace("\\\\040", " ")
    device = os.stat(path).st_dev
    assert fields[2] == f"{os.major(device)}:{os.minor(device)}", path
    assert os.path.ismount(path) or os.path.isfile(path), path
    status = ctypes.create_string_buffer(256)
    assert ctypes.CDLL(None).statx(-100, path.encode(), 0, 0x1000, status) == 0
    assert struct.unpack_from("Q", status, 8)[0] & 0x2000, path
    assert struct.unpack_from("Q", status, 144)[0] == int(fields[0]), path
    if fields[-3] == "ext4":
        assert bool(os.statvfs(path).f_flag & os.ST_RDONLY) == fields[5].startswith("ro"), path
        assert open(f"/sys/dev/block/{fields[2]}/dev").read().strip() == fields[2]
"""
CUT_POWER = [{"crash": {"of": "machine", "target": "node-1"}, "for": "1s"}, {"after": "3s", "wait": True}]


class Mounts(Rig):
    def setUp(self) -> None:
        super().setUp()
        self.write("agree.py", MOUNTS_AGREE)

    def test_data_is_a_mount_that_files_can_be_moved_into(self) -> None:
        moves = (
            "import fcntl, os; os.makedirs('/tmp/d'); held = open('/tmp/d/f', 'w'); fcntl.flock(held, fcntl.LOCK_EX);"
            "os.rename('/tmp/d', '/data/d'); assert os.system('flock -n /data/d/f true') != 0;"
            "assert os.stat('/data/d/f').st_dev == os.stat('/data').st_dev; os.link('/data/d/f', '/tmp/f')"
        )
        self.write("moves.py", moves)
        self.play({"program": IDLE}, [{"run": "/usr/bin/python3 -S agree.py /data"}, {"run": "/usr/bin/python3 -S moves.py"}])


class Volumes(Rig):
    def setUp(self) -> None:
        super().setUp()
        self.write("agree.py", MOUNTS_AGREE)
        self.write("seed/old", "old\n")
        self.write("settings", "first\n")
        self.write("tool", "#!/bin/sh\necho tool\n")
        (self.folder / "tool").chmod(0o755)
        self.system = {
            "program": IDLE,
            "workdir": "/srv/work",
            "mounts": {"/conf": "seed", "/v/fixed": "settings"},
            "volumes": {
                "/data": "seed",
                "/v": "empty",
                "/v/with space": "empty",
                "/conf/state": "empty",
                "/conf/usr": "image",
                "/usr/share": "image",
                "/etc/store.conf": "settings",
                "/opt/tool": "tool",
            },
            "files": {"/v/text": {"text": "text"}},
        }

    def test_volumes_are_mounts_and_may_be_nested(self) -> None:
        rename = "/usr/bin/python3 -S -c 'import os; os.{}(\"/v/text\", \"{}\")'"
        self.play(
            self.system,
            [
                {"run": "/usr/bin/python3 -S /app/agree.py /data /v /conf /conf/state /v/fixed /etc/store.conf"},
                shell("cat /data/old /conf/old /v/fixed /v/text | xargs; test -d /srv/work", output="old old first text"),
                shell("/opt/tool; test ! -d /usr/share/doc; touch /conf/state/new /conf/usr/new; test ! -w /v/fixed"),
                {"run": "touch /conf/new", "expect": "failure", "output": "Read-only"},
                {"run": "touch /v/fixed", "expect": "failure", "output": "Read-only"},
                {"run": "rm -f /v/fixed", "expect": "failure", "output": "busy"},
                {"run": "rmdir '/v/with space'", "expect": "failure", "output": "busy"},
                {"run": rename.format("rename", "/data/a"), "expect": "failure", "output": "cross-device"},
                {"run": rename.format("link", "/tmp/a"), "expect": "failure", "output": "cross-device"},
            ],
        )

    def test_changes_are_on_the_disk_of_the_node_and_not_in_the_source(self) -> None:
        change = "echo second > /etc/new; mv /etc/new /etc/store.conf; echo kept > /conf/state/a; rm /data/old; sync"
        show = "cat /etc/store.conf /conf/state/a /data/old 2> /dev/null | xargs"
        self.play(
            self.system,
            [
                shell(change),
                *CUT_POWER,
                shell(show, output="second kept"),
                {"run": "/usr/bin/python3 -S /app/agree.py /etc/store.conf"},
                {"crash": "node-1"},
                {"after": "1s", "restart": {"target": "node-1", "wipe": True}},
                {"after": "3s", "wait": True},
                shell(show, output="first old"),
            ],
        )
        self.assertEqual((self.folder / "settings").read_text(), "first\n")
        self.assertTrue((self.folder / "seed/old").exists())


class AspNet(Rig):
    def test_a_server_starts_serves_and_replays(self) -> None:
        found = shutil.which("dotnet")
        if found is None:
            skip("dotnet is not installed")
        dotnet = Path(str(found)).resolve()
        shutil.copytree(HERE / "aspnet", self.folder / "source")
        self.tool(dotnet, "publish", "source", "--disable-build-servers", "-o", "store")
        system = {
            "program": "/opt/dotnet/dotnet store/store.dll",
            "mounts": {"/opt/dotnet": str(dotnet.parent)},
            "read": "GET :8080/{key}",
            "write": "PUT :8080/{key} {value}",
        }
        timeline = [{"at": "5s", "write": "key-1", "expect": "ok"}, {"after": "1s", "read": "key-1"}]
        for processors in 1, 4:
            output = self.play({**system, "processors": processors}, timeline, "--verify", check=["no-stale-read"])
            self.assertNotIn("this run may differ", output)


class Rustls(Rig):
    def test_a_server_with_the_default_provider_starts_serves_and_replays(self) -> None:
        if shutil.which("cargo") is None:
            skip("cargo is not installed")
        cache = Path(os.environ.get("XDG_CACHE_HOME", Path.home() / ".cache")) / "rejoin/rustls"
        shutil.copytree(HERE / "rustls", cache, dirs_exist_ok=True)
        self.tool("cargo", "build", "--manifest-path", cache / "Cargo.toml", "--target-dir", cache / "target")
        shutil.copy(cache / "target/debug/greeter", self.folder)
        day = self.make_certificate()
        timeline = [{"at": "1s", "run": "./greeter ask node-1", "output": "hello over TLS"}]
        output = self.play({"program": "./greeter serve", "date": day}, timeline, "--verify")
        self.assertNotIn("this run may differ", output)
        self.says(self.play({"program": "./greeter serve"}, timeline, status=1), "set `cluster.system.date`")


if __name__ == "__main__":
    REJOIN = os.path.abspath(sys.argv.pop(1))
    unittest.main()
