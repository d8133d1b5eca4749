"""The dispatcher of system calls, and the machine around it."""

import os
import time

from kit import fails, same, simulated, syscall


def test_a_number_without_a_call_is_not_implemented():
    for number in 400, 9999:
        with fails("ENOSYS"):
            syscall(number)


def call_unknown_number(_node):
    try:
        syscall(9999)
    except OSError as error:
        print(os.strerror(error.errno))


@simulated("syscall(2)")
def test_a_number_without_a_call_does_not_end_the_run(simulator):
    same(simulator.call(call_unknown_number, [{"at": "1s", "wait": True}]), ["Function not implemented"])


@simulated("the manual")
def test_a_feature_that_is_not_implemented_ends_the_run_by_name(simulator):
    program = "/usr/bin/python3 -B -S -c 'import kit; kit.syscall(56, 0x200 | 17, 0, 0, 0, 0)'"
    done = simulator.run(program, [{"at": "1s", "wait": True}], "--format", "json")
    assert done.returncode == 1 and "call clone with" in done.stdout and "CLONE_FS" in done.stdout, done.stdout


def print_start(_node):
    print(time.monotonic_ns() // 1000)


@simulated("machines do not boot in step")
def test_nodes_start_at_different_times(simulator):
    starts = simulator.call(print_start, [{"at": "2s", "wait": True}], nodes=3, system={"start-within": "1s"})
    same(len(set(starts)), 3)
    assert len(set(simulator.call(print_start, [{"at": "1s", "wait": True}], nodes=3))) > 1


@simulated("the manual")
def test_a_limit_of_the_host_is_not_blamed_on_the_program(simulator):
    script = simulator.directory / "limited"
    script.write_text(f'#!/bin/sh\nulimit -n 256; ulimit -f 65536; ulimit -l 0; exec "{simulator.rejoin}" "$@"\n')
    script.chmod(0o755)
    limited = type(simulator)(script, simulator.directory)
    for command, limit in ("seq 300 | xargs touch", "ulimit -n"), ("truncate -s 1G a", "ulimit -f"):
        if limit == "ulimit -n" and "UBSAN_OPTIONS" in os.environ:
            continue  # UBSan opens a pipe to check an object's type, and reports an error if it cannot.
        done = limited.run(f"sh -c 'cd /data; {command}'", [{"at": "1s", "wait": True}], "--format", "json")
        assert "host's limit" in done.stdout and limit in done.stdout, done.stdout + done.stderr
    same(limited.call(map_locked_memory, [{"at": "1s", "wait": True}]), ["mapped"])


def map_locked_memory(_node):
    for size in 4096, 16 << 20:
        syscall(9, 0, size, 3, 0x2022, -1, 0)
    print("mapped")
