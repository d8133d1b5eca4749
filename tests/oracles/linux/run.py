"""Runs the conformance cases of one area on the host's kernel and on the simulated one.

usage: run.py REJOIN AREA [--guest | --host] [CASE_SUBSTRING]
"""

import importlib
import json
import os
import py_compile
import re
import shutil
import subprocess
import sys
import tempfile
import traceback
from pathlib import Path

HERE = Path(__file__).resolve().parent
PYTHON = "/usr/bin/python3"
NOBODY = 65534


class Simulator:
    """Runs scenarios in a scratch directory that also holds the Python files of this one."""

    def __init__(self, rejoin, directory):
        self.rejoin = rejoin
        self.directory = directory

    def run(self, program, timeline, *flags, nodes=1, system=None, trace="kind=logged", **fields):
        """Returns the finished `rejoin run`. Its `lines` are what the programs have printed."""
        scenario = {
            "format": 1,
            "seed": int(os.environ.get("REJOIN_SEEDS", 1)),
            "cluster": {"nodes": nodes, "system": {"program": program, **(system or {})}},
            "timeline": timeline,
            "limits": {"virtual-time": "12h", "patience": "11h", "settle": "1s", "settle-quiet": "1ms"},
            **fields,
        }
        file = self.directory / "scenario.yaml"
        file.write_text(json.dumps(scenario))
        command = [self.rejoin, "run", file, "--trace", trace, *flags]
        done = subprocess.run(command, capture_output=True, text=True, errors="replace", timeout=120, cwd=self.directory)
        done.lines = re.findall(r"Logged\{(.*)\}$", done.stdout, re.MULTILINE)
        if "may not be traced" in done.stdout or "cannot be handed over" in done.stdout:
            print("skipped: this machine does not allow ptrace or seccomp filters")
            sys.exit(77)
        return done

    def call(self, function, timeline, *flags, **options):
        """Runs `function(node_number)`, of a file of cases, at each start of each node, in /data."""
        name = function.__module__
        code = f"import os, signal, {name}; os.chdir('/data'); {name}.{function.__name__}({{number}}); signal.pause()"
        done = self.run(f'{PYTHON} -B -S -c "{code}"', timeline, *flags, **options)
        assert done.returncode == 0, done.stdout[-3000:] + done.stderr
        return done.lines


def on_host(directory, area, names):
    work = directory / "host"
    work.mkdir()
    command = [PYTHON, "-B", "-S", "kit.py", work, area, *names]
    user = {}
    if os.getuid() == 0:
        os.chown(work, NOBODY, NOBODY)
        user = {"user": NOBODY, "group": NOBODY, "extra_groups": []}
    environment = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "LANG": "C.UTF-8", "TZ": "UTC"}
    output = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
    done = subprocess.run(command, cwd=directory, env=environment, text=True, timeout=120, **output, **user)
    return done.stdout.splitlines()


def as_guest(simulator, area, names):
    program = f"sh -c '{PYTHON} -B -S kit.py /data {area} {' '.join(names)}; exec sleep 1d'"
    done = simulator.run(program, [{"when": {"logged": "all cases ran"}}], system={"allow-crashes": True})
    return done.lines + ([] if done.returncode == 0 else ["failed:", done.stdout[-1500:], done.stderr])


def report(kernel, names, lines):
    passed = {name for name in names if f"passed {name}" in lines}
    print(f"{kernel}: {len(passed)} of {len(names)} cases passed")
    current = None
    for line in lines:
        current = line.split()[1] if line.startswith("case test_") else current
        if current not in passed:
            print("   ", line)
    return len(passed) == len(names) and "failed:" not in lines


def run_simulated(simulator, name, case):
    try:
        case(simulator)
    except Exception:
        return [f"case {name}", traceback.format_exc()]
    return [f"case {name}", f"passed {name}"]


def copy_modules(directory):
    """Guests start often, so they get the modules that this area has imported in compiled form too."""
    for file in HERE.glob("*.py"):
        copy = directory / file.name
        shutil.copyfile(file, copy)
        copy.chmod(0o644)
        if file.stem in sys.modules:
            # A guest sees other modification times than the host.
            py_compile.compile(copy, invalidation_mode=py_compile.PycInvalidationMode.UNCHECKED_HASH)


def main(rejoin, area, *words):
    if not os.path.exists(PYTHON):
        print("skipped: python3 is not installed")
        return 77
    part = next((word for word in words if not word.startswith("--")), "")
    cases = vars(importlib.import_module(f"{area}_cases"))
    cases = {name: case for name, case in cases.items() if name.startswith("test_") and part in name}
    assert cases, "no case matches"
    own_runs = [name for name, case in cases.items() if hasattr(case, "simulated")]
    in_guest = [name for name in cases if name not in own_runs]
    in_host = [name for name in in_guest if not hasattr(cases[name], "guest_only")]
    results = []
    with tempfile.TemporaryDirectory() as scratch:
        directory = Path(scratch)
        directory.chmod(0o755)
        copy_modules(directory)
        simulator = Simulator(os.path.abspath(rejoin), directory)
        if in_host and "--guest" not in words:
            results.append(report("host", in_host, on_host(directory, area, in_host)))
        if in_guest and "--host" not in words:
            results.append(report("guest", in_guest, as_guest(simulator, area, in_guest)))
        if own_runs and "--host" not in words:
            lines = [line for name in own_runs for line in run_simulated(simulator, name, cases[name])]
            results.append(report("simulated faults", own_runs, lines))
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
