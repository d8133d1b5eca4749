"""Signals: masks, restarts, siginfo, job control and signalfd."""

import ctypes
import errno
import os
import select
import signal
import socket
import struct
import threading
import time
from signal import SIGALRM, SIGCHLD, SIGCONT, SIGKILL, SIGRTMIN, SIGSTOP, SIGTERM, SIGUSR1, SIGUSR2

from kit import fails, libc, same, syscall
from process_kit import block, child, ends, forever, signal_set, start, timespec, until

READ, POLL, NANOSLEEP, WAIT4, SIGTIMEDWAIT, SIGSUSPEND, TKILL, FUTEX = 0, 7, 35, 61, 128, 130, 200, 202
TGKILL, PSELECT, PPOLL, EPOLL_PWAIT, SIGNALFD = 234, 270, 271, 281, 289
SI_USER, SI_QUEUE, SI_TKILL = 0, -1, -6
SA_NOCLDSTOP, SA_NOCLDWAIT, SA_SIGINFO, SA_RESTART, SA_RESETHAND = 1, 2, 4, 0x10000000, 0x80000000
Handler = ctypes.CFUNCTYPE(None, ctypes.c_int, ctypes.POINTER(ctypes.c_int), ctypes.c_void_p)
handlers = []


def catch(number, flags=0, then=lambda: None):
    """Installs a handler that runs at once, unlike Python's. Returns a list of (code, pid, mask)."""
    seen = []

    def handle(_number, info, _context):
        seen.append((info[2], info[4], signal.pthread_sigmask(signal.SIG_BLOCK, [])))
        then()

    handlers.append(Handler(handle))
    address = ctypes.cast(handlers[-1], ctypes.c_void_p).value
    same(libc.sigaction(number, struct.pack("Q128xI12x", address, flags | SA_SIGINFO), None), 0)
    return seen


def calls_with_a_mask(mask, seconds):
    poller = select.epoll()
    buffer = ctypes.create_string_buffer(mask, 8)
    yield lambda: syscall(PPOLL, 0, 0, timespec(seconds), buffer, 8)
    yield lambda: syscall(PSELECT, 0, 0, 0, 0, timespec(seconds), struct.pack("QQ", ctypes.addressof(buffer), 8))
    yield lambda: syscall(EPOLL_PWAIT, poller.fileno(), bytes(12), 1, int(seconds * 1000), buffer, 8)


def test_a_handler_runs_with_the_temporary_mask_and_the_old_one_comes_back():
    seen = catch(SIGUSR1, SA_RESTART)
    block(SIGUSR1, SIGTERM)
    mask = signal_set(SIGUSR2)
    for call in *calls_with_a_mask(mask, 20), lambda: syscall(SIGSUSPEND, mask, 8):
        for is_pending in True, False:
            seen.clear()
            if is_pending:
                os.kill(os.getpid(), SIGUSR1)
            else:
                child(lambda: time.sleep(0.01) or os.kill(os.getppid(), SIGUSR1))
            with fails("EINTR"):
                call()
            same([each[2] for each in seen], [{SIGUSR1, SIGUSR2}])
            same(signal.pthread_sigmask(signal.SIG_BLOCK, []), {SIGUSR1, SIGTERM})


def test_a_temporary_mask_delays_a_signal_until_the_call_returns():
    seen = catch(SIGALRM)
    for call in calls_with_a_mask(signal_set(SIGALRM), 0.03):
        seen.clear()
        signal.setitimer(signal.ITIMER_REAL, 0.005)
        same(call(), 0)
        until(lambda: seen)


def test_a_temporary_mask_lets_a_fatal_signal_in():
    def victim():
        block(SIGTERM)
        os.kill(os.getpid(), SIGTERM)
        syscall(SIGSUSPEND, signal_set(), 8)

    ends(child(victim), -SIGTERM)


def test_only_some_calls_restart():
    reader, writer = os.pipe()
    timed, _peer = socket.socketpair()
    timed.setsockopt(socket.SOL_SOCKET, socket.SO_RCVTIMEO, struct.pack("qq", 20, 0))
    byte, word = ctypes.create_string_buffer(1), ctypes.c_int(0)
    signal.signal(SIGALRM, lambda *_: None)
    signal.setitimer(signal.ITIMER_REAL, 0.005, 0.005)
    sleeper = child(forever)
    restarting = [(READ, reader, byte, 1), (WAIT4, sleeper, 0, 0, 0), (FUTEX, ctypes.byref(word), 0, 0, 0)]
    for call in restarting:
        with fails("EINTR"):
            syscall(*call)
    signal.siginterrupt(SIGALRM, False)
    for call in [
        (POLL, 0, 0, -1),
        (NANOSLEEP, timespec(20), 0),
        (FUTEX, ctypes.byref(word), 0, 0, timespec(20)),
        (SIGTIMEDWAIT, signal_set(SIGUSR1), 0, 0, 8),
        (READ, timed.fileno(), byte, 1),
    ]:
        with fails("EINTR"):
            syscall(*call)
    child(lambda: time.sleep(0.03) or os.write(writer, b"x") and time.sleep(0.03) or os.kill(sleeper, SIGKILL))
    same(syscall(*restarting[0]), 1)
    same(syscall(*restarting[1]), sleeper)


def test_ignored_and_blocked_signals_interrupt_nothing():
    signal.signal(SIGUSR1, signal.SIG_IGN)
    catch(SIGUSR2)
    block(SIGUSR2)
    child(lambda: [os.kill(os.getppid(), each) for each in (SIGUSR1, SIGUSR2, signal.SIGWINCH, SIGCONT)] and 0)
    same(syscall(NANOSLEEP, timespec(0.05), 0), 0)


def test_a_waiting_thread_never_sees_a_restart_code():
    signal.signal(SIGCHLD, lambda *_: None)
    word, errors = ctypes.c_int(0), set()

    def wait():
        while True:
            try:
                syscall(FUTEX, ctypes.byref(word), 128, 0, 0)
            except OSError as error:
                errors.add(error.errno)

    def spawn():
        for _ in range(15):
            ends(os.posix_spawn("/bin/true", ["true"], {}))

    start(wait)
    for each in start(spawn), start(spawn):
        each.join()
    assert errors <= {errno.EINTR}, errors


def test_a_thread_that_does_not_block_the_signal_takes_it():
    takers, done = [], threading.Event()
    catch(SIGUSR1, then=lambda: takers.append(threading.get_native_id()))
    other = start(done.wait)
    block(SIGUSR1)
    os.kill(os.getpid(), SIGUSR1)
    until(lambda: takers)
    same(takers, [other.native_id])


def test_siginfo_names_the_sender_and_the_call():
    me, seen = os.getpid(), catch(SIGUSR1)
    senders = {
        SI_USER: lambda: os.kill(me, SIGUSR1),
        SI_TKILL: lambda: syscall(TGKILL, me, me, SIGUSR1),
        SI_QUEUE: lambda: libc.sigqueue(me, SIGUSR1, ctypes.c_long(7)),
    }
    for code, send in senders.items():
        pid = child(send)
        ends(pid)
        same(seen.pop()[:2], (code, pid))
    block(SIGUSR1)
    fd = syscall(SIGNALFD, -1, signal_set(SIGUSR1), 8, 0)
    for code, send in senders.items():
        send()
        info = (ctypes.c_int * 32)()
        same(syscall(SIGTIMEDWAIT, signal_set(SIGUSR1), info, 0, 8), SIGUSR1)
        same((info[2], info[4], info[5]), (code, me, os.getuid()))
        send()
        same(struct.unpack_from("IiiII", os.read(fd, 128)), (SIGUSR1, 0, code, me, os.getuid()))


def test_real_time_signals_queue_and_standard_ones_merge():
    standard, real_time = catch(SIGUSR1), catch(SIGRTMIN)
    block(SIGUSR1, SIGRTMIN)
    for number in (SIGUSR1, SIGRTMIN) * 3:
        os.kill(os.getpid(), number)
    same(signal.sigpending(), {SIGUSR1, SIGRTMIN})
    signal.pthread_sigmask(signal.SIG_SETMASK, [])
    same((len(standard), len(real_time)), (1, 3))


def test_ignoring_a_signal_discards_it():
    for number in SIGUSR1, SIGRTMIN:
        block(number)
        signal.raise_signal(number)
        signal.signal(number, signal.SIG_IGN)
        same(signal.sigpending(), set())
        seen = catch(number)
        signal.raise_signal(number)
        signal.pthread_sigmask(signal.SIG_SETMASK, [])
        same(len(seen), 1)


def test_a_one_shot_handler_and_exec_reset_the_disposition():
    def twice():
        catch(SIGUSR1, SA_RESETHAND)
        signal.raise_signal(SIGUSR1)
        signal.raise_signal(SIGUSR1)

    def execute():
        catch(SIGUSR1)
        signal.signal(SIGUSR2, signal.SIG_IGN)
        os.execv("/bin/sh", ["sh", "-c", "kill -USR2 $$; kill -USR1 $$"])

    ends(child(twice), -SIGUSR1)
    ends(child(execute), -SIGUSR1)


def test_a_fault_kills_all_threads_even_if_it_is_blocked():
    def victim():
        start(time.sleep, 30)
        signal.signal(signal.SIGSEGV, lambda *_: None)
        block(signal.SIGSEGV)
        ctypes.string_at(8)

    ends(child(victim), -signal.SIGSEGV)


def test_sigchld_describes_the_child():
    block(SIGCHLD)
    pid = child(lambda: 3)
    info = signal.sigwaitinfo([SIGCHLD])
    same((info.si_code, info.si_pid, info.si_status), (os.CLD_EXITED, pid, 3))


def test_a_parent_can_decline_zombies():
    signal.signal(SIGCHLD, signal.SIG_IGN)
    child(lambda: time.sleep(0.01))
    with fails("ECHILD"):
        os.wait()
    seen = catch(SIGCHLD, SA_NOCLDWAIT | SA_RESTART)
    # The handler is Python code, and crashes if it interrupts the interpreter.
    block(SIGCHLD)
    child(lambda: 0)
    with fails("ECHILD"):
        os.wait()
    signal.pthread_sigmask(signal.SIG_UNBLOCK, [SIGCHLD])
    until(lambda: seen)


def test_a_stopped_child_does_not_run_and_is_reported():
    reader, writer = os.pipe()
    pid = child(lambda: os.read(reader, 1) and 5)
    os.kill(pid, SIGSTOP)
    same(os.WSTOPSIG(os.waitpid(pid, os.WUNTRACED)[1]), SIGSTOP)
    os.write(writer, b"x")
    time.sleep(0.02)
    same(os.waitpid(pid, os.WNOHANG | os.WUNTRACED), (0, 0))
    os.kill(pid, SIGCONT)
    ends(pid, 5)

    seen = catch(SIGCHLD, SA_NOCLDSTOP | SA_RESTART)
    pid = child(lambda: os.kill(os.getpid(), SIGSTOP) or forever())
    same(os.waitid(os.P_PID, pid, os.WSTOPPED).si_code, os.CLD_STOPPED)
    os.kill(pid, SIGCONT)
    assert os.WIFCONTINUED(os.waitpid(pid, os.WCONTINUED)[1])
    os.kill(pid, SIGSTOP)
    os.waitpid(pid, os.WUNTRACED)
    same(seen, [])
    os.kill(pid, SIGKILL)
    ends(pid, -SIGKILL)


def test_terminal_stops_spare_an_orphaned_group():
    ends(child(lambda: os.setsid() or os.kill(0, signal.SIGTSTP)))
    pid = child(lambda: os.setpgid(0, 0) or os.kill(0, signal.SIGTSTP))
    same(os.WSTOPSIG(os.waitpid(pid, os.WUNTRACED)[1]), signal.SIGTSTP)
    os.killpg(pid, SIGCONT)
    ends(pid)


def test_signalfd_shows_the_signals_of_its_reader():
    block(SIGUSR1, SIGUSR2)
    fd = syscall(SIGNALFD, -1, signal_set(SIGUSR1), 8, os.O_NONBLOCK)
    with fails("EINVAL"):
        os.read(fd, 127)
    os.kill(os.getpid(), SIGUSR2)
    with fails("EAGAIN"):
        os.read(fd, 128)
    syscall(SIGNALFD, fd, signal_set(SIGUSR1, SIGUSR2), 8, 0)
    os.kill(os.getpid(), SIGUSR1)
    ends(child(lambda: len(select.select([fd], [], [], 0)[0])))
    same(len(os.read(fd, 1000)), 256)
    poller = select.epoll()
    poller.register(fd, select.EPOLLIN)
    child(lambda: time.sleep(0.01) or os.kill(os.getppid(), SIGUSR1))
    same(poller.poll(20), [(fd, select.EPOLLIN)])
    with fails("EINVAL"):
        syscall(SIGNALFD, poller.fileno(), signal_set(), 8, 0)


def test_bad_arguments():
    me = os.getpid()
    for error, call in [
        ("EINVAL", (62, me, 65)),
        ("EINVAL", (TKILL, 0, 0)),
        ("ESRCH", (TGKILL, os.getppid(), me, 0)),
        ("EINVAL", (13, SIGKILL, bytes(32), 0, 8)),
        ("EFAULT", (13, SIGUSR1, 8, 0, 8)),
        ("EINVAL", (SIGSUSPEND, signal_set(), 4)),
        ("EFAULT", (SIGSUSPEND, 0, 8)),
        ("EAGAIN", (SIGTIMEDWAIT, signal_set(SIGUSR1), 0, timespec(0.001), 8)),
        ("EINVAL", (SIGTIMEDWAIT, signal_set(SIGUSR1), 0, timespec(-1), 8)),
        ("EPERM", (129, os.getppid(), 0, bytes(128))),
        ("EINVAL", (SIGNALFD, -1, signal_set(), 8, 1)),
    ]:
        with fails(error):
            syscall(*call)
