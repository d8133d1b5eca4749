"""Programs that poll or spin. The cases count iterations and virtual time, never real time."""

import contextlib
import json
import os
import select
import socket
import threading
import time

from kit import guest_only, same, simulated

NAPS = "the scheduler's bounds: naps of up to 1 ms, and a sixteenth of the time spent polling"
SPINS = "on Linux each loop of spinning.c ends after 200 ms"
MAY_DIFFER = "this run may differ"  # not the warning about a host that cannot trap CPUID


def polls_for(seconds, poll):
    """Returns the number of iterations, and by how much the loop missed its deadline."""
    deadline = time.monotonic() + seconds
    count = 0
    while time.monotonic() < deadline:
        poll()
        count += 1
    return count, time.monotonic() - deadline


def try_read(descriptor):
    with contextlib.suppress(BlockingIOError):
        return os.read(descriptor, 1)
    return None


def empty_pipe():
    return os.pipe2(os.O_NONBLOCK)


def test_a_polling_thread_sees_the_work_of_another():
    reader, writer = empty_pipe()
    threading.Timer(0.02, os.write, (writer, b"x")).start()
    while not select.select([reader], [], [], 0)[0]:
        pass
    same(try_read(reader), b"x")


@guest_only(NAPS)
def test_every_kind_of_polling_speeds_up_time():
    reader, _ = empty_pipe()
    poller, epoll = select.poll(), select.epoll()
    poller.register(reader)
    epoll.register(reader)
    child = os.fork()
    if child == 0:
        time.sleep(60)
        os._exit(0)
    for name, poll in {
        "select": lambda: select.select([reader], [], [], 0),
        "poll": lambda: poller.poll(0),
        "epoll": lambda: epoll.poll(0),
        "read": lambda: try_read(reader),
        "wait4": lambda: os.waitpid(child, os.WNOHANG),
        "waitid": lambda: os.waitid(os.P_PID, child, os.WEXITED | os.WNOHANG),
        "kill": lambda: os.kill(child, 0),
        "yield": os.sched_yield,
        "sleep": lambda: time.sleep(1e-6),
    }.items():
        time.sleep(0.01)
        count, late = polls_for(0.3, poll)
        assert count < 700 and late < 0.0015, (name, count, late)
    os.kill(child, 9)


@guest_only(NAPS)
def test_reading_a_clock_speeds_up_time():
    count, late = polls_for(1, lambda: None)
    assert count < 200_000 and late < 0.0025, (count, late)
    began = time.monotonic()
    deadline = time.process_time() + 0.2
    while time.process_time() < deadline:
        pass
    assert time.monotonic() - began < 0.21


@guest_only(NAPS)
def test_a_short_busy_wait_ends_on_time():
    for seconds in (0.00005, 0.0005, 0.005):
        time.sleep(0.01)
        _, late = polls_for(seconds, os.sched_yield)
        assert late < seconds / 8, (seconds, late)


@guest_only(NAPS)
def test_a_loop_over_many_descriptors_naps_once_in_each_iteration():
    readers = [empty_pipe()[0] for _ in range(20)]
    count, late = polls_for(0.1, lambda: [try_read(each) for each in readers])
    assert count < 400 and late < 0.0015, (count, late)


@guest_only(NAPS)
def test_work_resets_the_naps():
    reader, writer = empty_pipe()
    polls_for(0.1, os.sched_yield)
    began = time.monotonic()
    for _ in range(100):
        os.write(writer, b"x")
        while try_read(reader):
            pass
    assert time.monotonic() - began < 0.001


@guest_only(NAPS)
def test_the_work_of_another_process_ends_a_nap():
    reader, writer = empty_pipe()
    for delay in (0.0502, 0.0505, 0.0508):
        due = time.monotonic() + delay
        if os.fork() == 0:
            time.sleep(due - time.monotonic())
            os.write(writer, b"x")
            os._exit(0)
        while not try_read(reader):
            pass
        assert time.monotonic() - due < 0.0002, time.monotonic() - due


def ping_a_poller(node):
    udp = socket.socket(type=socket.SOCK_DGRAM)
    udp.bind(("", 7000))
    while node == 2:
        if select.select([udp], [], [], 0)[0]:
            udp.sendto(*udp.recvfrom(10))
    trips = []
    for number in range(10):
        time.sleep(0.05 + number * 0.0001)
        began = time.monotonic()
        udp.sendto(b"x", ("node-2", 7000))
        udp.recv(10)
        trips.append(time.monotonic() - began)
    print("trips", min(trips), max(trips), flush=True)


@simulated(NAPS)
def test_input_ends_a_nap(simulator):
    lines = simulator.call(ping_a_poller, [{"when": {"logged": "trips"}}], nodes=2, network={"latency": "1ms"})
    fastest, slowest = map(float, lines[-1].split()[1:])
    assert slowest - fastest < 0.0002, lines


def build_spinning(simulator):
    import subprocess

    if not (simulator.directory / "spinning").exists():
        source = os.path.join(os.path.dirname(__file__), "spinning.c")
        subprocess.run(["cc", "-O1", "-pthread", "-o", simulator.directory / "spinning", source], check=True)


def spin(simulator, loop, *flags, **options):
    """Returns the report, and the microseconds, ticks and counter that the loop has printed."""
    build_spinning(simulator)
    done = simulator.run(f"./spinning {loop}", [{"when": {"logged": "ended"}}], "--out=text=report.txt", *flags, **options)
    assert done.returncode == 0, (loop, done.stdout + done.stderr)
    report = (simulator.directory / "report.txt").read_text() + done.stderr
    return " ".join(report.split()), *map(int, done.lines[0].split()[1:])


def command(simulator, *words):
    import subprocess

    done = subprocess.run([simulator.rejoin, *words], capture_output=True, text=True, timeout=300, cwd=simulator.directory)
    return " ".join((done.stdout + done.stderr).split())


@simulated(SPINS)
def test_a_loop_whose_state_repeats_is_preempted_exactly(simulator):
    for loop in ("flag", "mutex", "spinlock", "wrapping", "saturating", "ping-pong", "rdtsc", "signal"):
        report, microseconds, ticks, _ = spin(simulator, loop, "--verify")
        assert 199_000 < microseconds < 300_000 and ticks == 20, (loop, microseconds, ticks)
        assert MAY_DIFFER not in report, loop


@simulated(SPINS)
def test_counters_that_a_loop_never_reads_replay_and_stay_in_step(simulator):
    _, _, ticks, iterations = spin(simulator, "statistics", "--verify")
    assert ticks == 20 and iterations > 0, (ticks, iterations)


@simulated(SPINS)
def test_stepping_leaves_the_action_and_mask_of_sigtrap_alone(simulator):
    same(spin(simulator, "blocked-trap")[3], 1)


@simulated("no virtual time passes while a thread computes")
def test_a_long_computation_is_not_preempted(simulator):
    _, microseconds, ticks, result = spin(simulator, "compute")
    assert microseconds < 10 and (ticks, result) == (0, 800_000_000), (microseconds, ticks, result)


@simulated(SPINS)
def test_run_and_fuzz_name_a_thread_that_was_preempted_inexactly(simulator):
    for report in spin(simulator, "unbounded")[0], command(simulator, "fuzz", "--runs", "1", "scenario.yaml"):
        for part in (MAY_DIFFER, "(spinning) of /app/spinning on node-1, at 0."):
            assert part in report, report


@simulated("`patience` bounds the time without a system call")
def test_a_loop_that_nobody_ends_fails_the_run(simulator):
    program = "/usr/bin/python3 -S -c 'import signal\nsignal.alarm(1000)\nwhile True: pass'"
    simulator.run(program, [{"at": "10s"}], system={"patience": "3s"})
    report = command(simulator, "run", "scenario.yaml")
    assert "has computed for 3s without a system call: thread" in report, report


@simulated("the progress line appears on a terminal after a second")
def test_a_slow_run_names_the_busy_node_on_a_terminal(simulator):
    import subprocess

    system = {"program": "sh -c 'if [ {number} = 2 ]; then while :; do i=$((i+1)); done; fi; sleep 9'", "patience": "3s"}
    scenario = {"format": 1, "cluster": {"nodes": 2, "system": system}, "timeline": [{"at": "5s"}]}
    (simulator.directory / "slow.yaml").write_text(json.dumps(scenario))
    master, terminal = os.openpty()
    words = [simulator.rejoin, "run", "slow.yaml"]
    with subprocess.Popen(words, cwd=simulator.directory, stdout=subprocess.DEVNULL, stderr=terminal) as run:
        os.close(terminal)
        shown = b""
        with contextlib.suppress(OSError):
            while b"node-2" not in shown:
                shown += os.read(master, 1000)
        run.kill()
    assert b"of virtual time" in shown and b"busiest: node-2 (" in shown, shown


FORGETFUL = r"""
#include <arpa/inet.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

int main(void) {
  unsigned noise = 0;
  while (!__builtin_ia32_rdrand32_step(&noise)) {}
  printf("%u\n", noise);
  fflush(stdout);
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(80)};
  const int listener = socket(AF_INET, SOCK_STREAM, 0);
  if (bind(listener, (void*)&address, sizeof address) != 0 || listen(listener, 9) != 0) return 1;
  for (;;) {
    char request[4096];
    const int client = accept(listener, 0, 0);
    const int is_read = read(client, request, sizeof request) > 0 && request[0] == 'G';
    const int status = !is_read ? 200 : noise % 16 != 0 ? 404 : 503;
    dprintf(client, "HTTP/1.1 %d X\r\nConnection: close\r\nContent-Length: 0\r\n\r\n", status);
    close(client);
  }
}
"""


@simulated("the server forgets every write; in most runs a read shows it")
def test_runs_that_differ_are_shrunk_by_signature(simulator):
    import subprocess

    with open("/proc/cpuinfo") as processors:
        if "rdrand" not in processors.read():
            return
    compiler = ["cc", "-mrdrnd", "-xc", "-o", simulator.directory / "forgetful", "-"]
    subprocess.run(compiler, input=FORGETFUL, text=True, check=True)
    system = {"program": "./forgetful", "read": "GET :80/{key}", "write": "PUT :80/{key} {value}"}
    timeline = [{"at": "1s", "write": {"keys": "key-1..key-4"}}, {"after": "1s", "read": {"keys": "key-1..key-4"}}]
    scenario = {"format": 1, "cluster": {"nodes": 1, "system": system}, "timeline": timeline, "check": ["linearizable"]}
    (simulator.directory / "forgetful.yaml").write_text(json.dumps(scenario))
    report = command(simulator, "shrink", "forgetful.yaml", "--save", "small.yaml")
    assert "Shrunk to 1 node, 1 key" in report and "by signature" in report, report
