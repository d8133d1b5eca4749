"""Calls that a program answers in its own process must have the same effects as calls that it hands over."""

import os
import re
import shutil
import subprocess

from kit import simulated

PLAIN = "the same program, with a call site that the simulator does not recognize"
WAIT = [{"at": "5s", "wait": True}]


def build(simulator, *flags):
    source = os.path.join(os.path.dirname(__file__), "shortcuts.c")
    built = simulator.directory / "".join(("built", *flags))
    if not built.exists():
        subprocess.run(["cc", "-O1", "-pthread", "-mno-red-zone", *flags, "-o", built, source], check=True)
    shutil.copy(built, simulator.directory / "calls")


def events(simulator, timeline, system):
    """Returns the events of a run, and the number of shortcuts of each kind that a node took."""
    done = simulator.run("./calls {number}", timeline, nodes=2, system=system, trace="")
    assert done.returncode == 0, done.stdout[-2000:] + done.stderr
    counts = [line.split()[1:] for line in done.lines if line.startswith("shortcuts")]
    assert len(counts) == 2, done.lines
    lines = [line for line in done.stdout.splitlines() if re.match(r" *\d", line) and "shortcuts" not in line]
    return lines, list(map(int, counts[0]))


def compare(simulator, timeline, system):
    build(simulator)
    fast, taken = events(simulator, timeline, system)
    build(simulator, "-DHANDS_OVER")
    slow, none = events(simulator, timeline, system)
    assert min(taken) > 20 and max(none) == 0, (taken, none)
    assert sum("hash" in line for line in slow) >= 6
    for one, other in zip(fast, slow, strict=True):
        assert one == other, (one, other)
    return fast


@simulated(PLAIN)
def test_shortcuts_change_no_result_time_or_packet(simulator):
    compare(simulator, WAIT, {})


@simulated(PLAIN)
def test_shortcuts_are_listed_and_stall_like_other_calls(simulator):
    lines = compare(simulator, WAIT, {"calls": True, "stall": "500us", "stall-share": "5%"})
    assert any("EFAULT" in line for line in lines)


@simulated(PLAIN)
def test_crash_points_fall_on_the_same_calls(simulator):
    crashes = [{"after": "50ms", "crash": {"target": "node-1", "of": "process"}, "for": "20ms"}] * 5
    compare(simulator, [*crashes, *WAIT], {"crash-window": "10ms"})


@simulated("the simulator's memory must be safe from a program with a wild pointer")
def test_a_program_that_overwrites_the_log_fails(simulator):
    build(simulator)
    done = simulator.run("./calls 1 scribble", WAIT, trace="")
    assert done.returncode == 1 and "behind its vDSO" in " ".join(done.stdout.split()), done.stdout + done.stderr
