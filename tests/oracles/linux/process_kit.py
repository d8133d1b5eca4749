"""Helpers for the cases about processes, signals, futexes and time."""

import ctypes
import os
import signal
import struct
import threading
import time

from kit import libc, same


def child(function):
    """Runs the function in a new process, which exits with its result. Returns the process id."""
    pid = os.fork()
    if pid != 0:
        return pid
    code = 99
    try:
        code = function() or 0
    except BaseException:
        import traceback

        traceback.print_exc()
    finally:
        os._exit(code)


def ends(pid, expected=0):
    """Waits for the child. A negative code is the signal that killed it."""
    same(os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]), expected)


def forever():
    while True:
        signal.pause()


def start(function, *arguments):
    thread = threading.Thread(target=function, args=arguments, daemon=True)
    thread.start()
    return thread


def until(condition):
    deadline = time.monotonic() + 30
    while not condition():
        assert time.monotonic() < deadline, "the condition never held"
        time.sleep(0.002)


def block(*signals):
    signal.pthread_sigmask(signal.SIG_BLOCK, signals)


def signal_set(*signals):
    return struct.pack("Q", sum(1 << (each - 1) for each in signals))


def timespec(*seconds):
    """One struct timespec for each argument, in a writable buffer."""
    data = b"".join(struct.pack("qq", *divmod(round(each * 1e9), 10**9)) for each in seconds)
    return ctypes.create_string_buffer(data, len(data))


def prctl(option, value=0):
    arguments = (ctypes.c_long(value) if isinstance(value, int) else value, *[ctypes.c_long(0)] * 3)
    result = libc.prctl(option, *arguments)
    if result == -1:
        raise OSError(ctypes.get_errno(), "prctl")
    return result
