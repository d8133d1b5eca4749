"""Clocks, sleeps and timers."""

import ctypes
import errno
import os
import select
import signal
import struct
import time
from time import CLOCK_MONOTONIC, CLOCK_REALTIME

from kit import fails, guest_only, same, simulated, syscall
from process_kit import block, child, ends, signal_set, start, timespec

NANOSLEEP, SETITIMER, TIMER_CREATE, TIMER_SETTIME, TIMER_GETTIME, TIMER_GETOVERRUN, TIMER_DELETE = 35, 38, *range(222, 227)
CLOCK_GETTIME, CLOCK_NANOSLEEP, TIMERFD_CREATE, TIMERFD_SETTIME, TIMERFD_GETTIME = 228, 230, 283, 286, 287
ABSOLUTE, CANCEL_ON_SET = 1, 2


def seconds_of(buffer):
    return [whole + part / 1e9 for whole, part in struct.iter_unpack("qq", buffer.raw)]


def create_timer(clock, number, value=0, notify=0):
    timer = ctypes.c_int()
    syscall(TIMER_CREATE, clock, struct.pack("qii48x", value, number, notify), ctypes.byref(timer))
    return timer.value


def work(seconds):
    until = time.thread_time() + seconds
    while time.thread_time() < until:
        pass


def test_bad_clocks_and_times():
    for clock in 10, 12, 99:
        for function in time.clock_gettime, time.clock_getres:
            with fails("EINVAL"):
                function(clock)
    too_many_nanoseconds = struct.pack("qq", 0, 10**9)
    for error, call in [
        ("EFAULT", (CLOCK_GETTIME, CLOCK_MONOTONIC, 8)),
        ("EINVAL", (NANOSLEEP, too_many_nanoseconds, 0)),
        ("EINVAL", (NANOSLEEP, timespec(-1), 0)),
        ("EFAULT", (NANOSLEEP, 0, 0)),
        ("EINVAL", (CLOCK_NANOSLEEP, 99, 0, timespec(0), 0)),
        ("EOPNOTSUPP", (CLOCK_NANOSLEEP, time.CLOCK_MONOTONIC_RAW, 0, timespec(0), 0)),
        ("EINVAL", (SETITIMER, 3, bytes(32), 0)),
        ("EINVAL", (SETITIMER, 0, struct.pack("4q", 0, 0, 0, 10**6), 0)),
        ("EINVAL", (TIMER_CREATE, 99, 0, bytes(4))),
        ("EINVAL", (TIMER_CREATE, 0, struct.pack("qii48x", 0, 65, 0), bytes(4))),
        ("EINVAL", (TIMER_DELETE, 5)),
        ("EINVAL", (TIMERFD_CREATE, time.CLOCK_PROCESS_CPUTIME_ID, 0)),
        ("EINVAL", (TIMERFD_CREATE, CLOCK_MONOTONIC, 1)),
        ("EINVAL", (TIMERFD_GETTIME, os.pipe()[0], timespec(0, 0))),
    ]:
        with fails(error):
            syscall(*call)


def test_an_interrupted_sleep_reports_the_rest():
    signal.signal(signal.SIGALRM, lambda *_: None)
    signal.setitimer(signal.ITIMER_REAL, 0.01, 0.01)
    left = timespec(0)
    with fails("EINTR"):
        syscall(NANOSLEEP, timespec(100), left)
    assert 50 < seconds_of(left)[0] < 100.001
    with fails("EINTR"):
        syscall(NANOSLEEP, struct.pack("qq", 2**62, 0), 0)


def test_an_absolute_sleep_ends_at_its_time():
    for clock in CLOCK_REALTIME, CLOCK_MONOTONIC:
        end = time.clock_gettime(clock) + 0.01
        syscall(CLOCK_NANOSLEEP, clock, ABSOLUTE, timespec(end), 0)
        assert time.clock_gettime(clock) >= end - 1e-6
        syscall(CLOCK_NANOSLEEP, clock, ABSOLUTE, timespec(1), 0)


def test_alarm_and_the_real_timer_are_one():
    same(signal.alarm(1000), 0)
    assert 900 < signal.getitimer(signal.ITIMER_REAL)[0] <= 1000
    ends(child(lambda: signal.alarm(0)))
    assert 900 < signal.alarm(0) <= 1000
    same(signal.getitimer(signal.ITIMER_REAL), (0, 0))


def test_processor_time_counts_work_for_each_thread():
    thread, process = time.thread_time(), time.process_time()
    start(work, 0.02).join()
    assert time.process_time() - process >= 0.02 > time.thread_time() - thread
    ends(child(lambda: work(0.03)))
    times = os.times()
    assert times.children_user + times.children_system > 0


def test_timers_on_processor_time_fire_only_during_work():
    block(signal.SIGPROF, signal.SIGUSR1)
    signal.setitimer(signal.ITIMER_PROF, 0.03)
    syscall(TIMER_SETTIME, create_timer(time.CLOCK_THREAD_CPUTIME_ID, signal.SIGUSR1), 0, timespec(0, 0.03), 0)
    time.sleep(0.06)
    same(signal.sigpending(), set())
    while len(signal.sigpending()) < 2:
        work(0.005)


def test_expirations_of_a_pending_timer_are_overruns():
    block(signal.SIGRTMIN)
    timer = create_timer(CLOCK_MONOTONIC, signal.SIGRTMIN, 42)
    syscall(TIMER_SETTIME, timer, 0, timespec(0.002, 0.002), 0)
    time.sleep(0.03)
    info = (ctypes.c_int * 32)()
    syscall(128, signal_set(signal.SIGRTMIN), info, 0, 8)
    same((info[2], info[4], info[6]), (-2, timer, 42))
    assert info[5] >= 10, info[5]
    same(syscall(TIMER_GETOVERRUN, timer), info[5])


def test_a_timer_without_a_signal_counts_down():
    timer, setting = create_timer(CLOCK_REALTIME, 0, notify=1), timespec(0, 0)
    syscall(TIMER_SETTIME, timer, ABSOLUTE, timespec(7, time.time() + 100), 0)
    syscall(TIMER_GETTIME, timer, setting)
    interval, left = seconds_of(setting)
    assert interval == 7 and 50 < left < 100.001
    syscall(TIMER_DELETE, timer)
    with fails("EINVAL"):
        syscall(TIMER_GETTIME, timer, setting)


def test_timerfd_counts_expirations():
    fd = syscall(TIMERFD_CREATE, CLOCK_MONOTONIC, os.O_NONBLOCK)
    with fails("EAGAIN"):
        os.read(fd, 8)
    syscall(TIMERFD_SETTIME, fd, 0, timespec(1e-6, 1e-6), 0)
    time.sleep(0.02)
    with fails("EINVAL"):
        os.read(fd, 7)
    assert struct.unpack("Q", os.read(fd, 8))[0] >= 19000
    syscall(TIMERFD_SETTIME, fd, 0, timespec(0, 100), 0)
    same(select.select([fd], [], [], 0)[0], [])
    syscall(TIMERFD_SETTIME, fd, ABSOLUTE, timespec(0, 1), 0)
    same(select.select([fd], [], [], 20)[0], [fd])
    same(os.read(fd, 8), struct.pack("Q", 1))


@guest_only("adjtimex(2), clock_settime(2); no test may try to set a host's clock")
def test_the_clock_can_be_inspected_but_not_set():
    state = ctypes.create_string_buffer(208)
    same(syscall(159, state), 0)
    assert abs(struct.unpack_from("q", state, 72)[0] - time.time()) < 2
    with fails("EPERM"):
        syscall(159, struct.pack("I204x", 1))
    with fails("EPERM"):
        time.clock_settime(CLOCK_REALTIME, 1)


def wait_across_a_step(_node):
    began, end, word = time.monotonic(), time.time() + 100, ctypes.c_int()

    def timer_file(flags, when):
        fd = syscall(TIMERFD_CREATE, CLOCK_REALTIME, 0)
        syscall(TIMERFD_SETTIME, fd, flags, timespec(0, when), 0)
        os.read(fd, 8)

    def report(name, wait):
        try:
            wait()
        except OSError as error:
            name += " " + errno.errorcode[error.errno]
        os.write(1, f"{name} {round(time.monotonic() - began, -1):.0f}\n".encode())

    start(report, "sleep", lambda: syscall(CLOCK_NANOSLEEP, CLOCK_REALTIME, ABSOLUTE, timespec(end), 0))
    start(report, "futex", lambda: syscall(202, ctypes.byref(word), 9 | 256, 0, timespec(end), 0, -1))
    start(report, "absolute", lambda: timer_file(ABSOLUTE, end))
    start(report, "relative", lambda: timer_file(0, 100))
    start(report, "watch", lambda: timer_file(ABSOLUTE | CANCEL_ON_SET, end))


@simulated("clock_nanosleep(2), timerfd_create(2)")
def test_absolute_waits_follow_a_step_of_the_wall_clock(simulator):
    for step, end in ("50s", 50), ("-50s", 150):
        timeline = [{"at": "20s", "clock-step": {"target": "node-1", "by": step}}, {"at": "200s", "wait": True}]
        expected = [f"absolute {end}", f"futex ETIMEDOUT {end}", "relative 100", f"sleep {end}", "watch ECANCELED 20"]
        same(sorted(simulator.call(wait_across_a_step, timeline)), expected)
