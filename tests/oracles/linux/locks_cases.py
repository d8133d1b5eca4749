"""Record locks of processes and of open file descriptions, and flock(2)."""

import errno
import fcntl
import os
import signal
import struct
import time
from fcntl import F_GETLK, F_OFD_GETLK, F_OFD_SETLK, F_OFD_SETLKW, F_RDLCK, F_SETLK, F_SETLKW, F_UNLCK, F_WRLCK

from kit import fails, same, syscall


def opened(flags=os.O_RDWR):
    return os.open("f", flags | os.O_CREAT)


def request(kind, start=0, length=0, whence=os.SEEK_SET, pid=0):
    return struct.pack("hhqqi4x", kind, whence, start, length, pid)


def lock(file, *arguments, command=F_SETLK, **options):
    return fcntl.fcntl(file, command, request(*arguments, **options))


def holder(file, start=0, length=0):
    """The type, start, length and process of the lock in the way of `file`, or None."""
    kind, _, *rest = struct.unpack("hhqqi4x", lock(file, F_WRLCK, start, length, command=F_OFD_GETLK))
    return None if kind == F_UNLCK else (kind, *rest)


def in_child(action):
    """Starts a process whose exit code is the errno that the action raises, or 0."""
    pid = os.fork()
    if pid == 0:
        try:
            action()
        except OSError as error:
            os._exit(error.errno)
        os._exit(0)
    return pid


def exit_code(pid):
    return os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])


def test_ranges_merge_and_split():
    file, me = opened(), os.getpid()
    lock(file, F_WRLCK, 10, 10)
    lock(file, F_WRLCK, 30, -10)
    same(holder(file), (F_WRLCK, 10, 20, me))
    lock(file, F_RDLCK, 15, 2)
    lock(file, F_UNLCK, 20, 5)
    expected = [(F_WRLCK, 10, 5, me), (F_RDLCK, 15, 2, me), (F_WRLCK, 17, 3, me), None, (F_WRLCK, 25, 5, me)]
    same([holder(file, at, 1) for at in (10, 15, 17, 20, 25)], expected)
    same(lock(file, F_WRLCK, command=F_GETLK), request(F_UNLCK))
    os.write(file, bytes(50))
    os.lseek(file, 40, os.SEEK_SET)
    lock(file, F_RDLCK, 1, 1, os.SEEK_CUR)
    lock(file, F_RDLCK, 1, 0, os.SEEK_END)
    same([holder(file, 41, 1), holder(file, 99)], [(F_RDLCK, 41, 1, me), (F_RDLCK, 51, 0, me)])


def test_bad_requests_fail():
    file = opened()
    for error, call in [
        ("EINVAL", lambda: lock(file, 9)),
        ("EINVAL", lambda: lock(file, F_WRLCK, -1)),
        ("EINVAL", lambda: lock(file, F_WRLCK, 1, -2)),
        ("EINVAL", lambda: lock(file, F_WRLCK, whence=7)),
        ("EINVAL", lambda: lock(file, F_UNLCK, command=F_GETLK)),
        ("EINVAL", lambda: lock(file, F_WRLCK, pid=1, command=F_OFD_SETLK)),
        ("EOVERFLOW", lambda: lock(file, F_WRLCK, 2**63 - 1, 2)),
        ("EBADF", lambda: lock(opened(os.O_RDONLY), F_WRLCK)),
        ("EBADF", lambda: lock(opened(os.O_WRONLY), F_RDLCK)),
        ("EFAULT", lambda: syscall(72, file, F_SETLK, 8)),
        ("EINVAL", lambda: fcntl.flock(file, fcntl.LOCK_SH | fcntl.LOCK_EX)),
        ("EBADF", lambda: fcntl.flock(os.open("f", os.O_PATH), fcntl.LOCK_SH)),
    ]:
        with fails(error):
            call()


def test_a_process_loses_its_locks_when_it_closes_any_descriptor_of_the_file():
    file = opened()
    for close in os.close, lambda other: os.dup2(0, other), lambda other: os.closerange(other, other + 1):
        lock(file, F_WRLCK)
        os.close(os.open("f", os.O_PATH))
        same(exit_code(in_child(lambda: lock(file, F_RDLCK))), errno.EAGAIN)
        close(opened())
        same(holder(file), None)


def test_exit_releases_locks_and_wakes_a_waiter():
    file, (reader, writer) = opened(), os.pipe()
    child = in_child(lambda: (lock(file, F_WRLCK), os.write(writer, b"x"), time.sleep(60)))
    os.read(reader, 1)
    same(holder(file), (F_WRLCK, 0, 0, child))
    waiter = in_child(lambda: lock(file, F_WRLCK, command=F_SETLKW))
    time.sleep(0.05)
    same(os.waitpid(waiter, os.WNOHANG), (0, 0))
    os.kill(child, signal.SIGKILL)
    same((exit_code(child), exit_code(waiter), holder(file)), (-signal.SIGKILL, 0, None))


def test_one_of_two_processes_that_wait_for_each_other_gets_an_error():
    file, (reader, writer), (go, start) = opened(), os.pipe(), os.pipe()

    def take_both(first):
        lock(file, F_WRLCK, first, 1)
        os.write(writer, b"x")
        os.read(go, 1)
        lock(file, F_WRLCK, 1 - first, 1, command=F_SETLKW)

    children = [in_child(lambda: take_both(0)), in_child(lambda: take_both(1))]
    same(os.read(reader, 1) + os.read(reader, 1), b"xx")
    os.write(start, b"xx")
    same(sorted(map(exit_code, children)), [0, errno.EDEADLK])


def test_the_lock_of_a_description_lasts_until_its_last_descriptor_is_closed():
    file, other = opened(), opened()
    lock(file, F_WRLCK, 5, 5, command=F_OFD_SETLK)
    for descriptor, command in (other, F_OFD_SETLK), (file, F_SETLK):
        with fails("EAGAIN"):
            lock(descriptor, F_RDLCK, command=command)
    same(exit_code(in_child(lambda: lock(file, F_WRLCK, 5, 5, command=F_OFD_SETLK))), 0)
    copy = os.dup(file)
    os.close(file)
    same(holder(other), (F_WRLCK, 5, 5, -1))
    os.close(copy)
    same(holder(other), None)


def test_flock_works_on_files_and_directories_and_ignores_record_locks():
    lock(opened(), F_WRLCK)
    for path in "f", ".":
        first, second, third = (os.open(path, os.O_RDONLY) for _ in range(3))
        fcntl.flock(first, fcntl.LOCK_SH)
        fcntl.flock(second, fcntl.LOCK_SH)
        with fails("EAGAIN"):
            fcntl.flock(first, fcntl.LOCK_EX | fcntl.LOCK_NB)
        # The failed conversion has released the shared lock.
        fcntl.flock(second, fcntl.LOCK_EX | fcntl.LOCK_NB)
        copy = os.dup(second)
        os.close(second)
        with fails("EAGAIN"):
            fcntl.flock(third, fcntl.LOCK_SH | fcntl.LOCK_NB)
        os.close(copy)
        fcntl.flock(third, fcntl.LOCK_EX | fcntl.LOCK_NB)


def test_a_signal_interrupts_or_restarts_the_wait():
    file, other = opened(), opened()
    lock(file, F_WRLCK, command=F_OFD_SETLK)
    fcntl.flock(file, fcntl.LOCK_EX)
    signal.signal(signal.SIGALRM, lambda *_: None)
    signal.setitimer(signal.ITIMER_REAL, 0.02, 0.02)
    for call in (72, other, F_OFD_SETLKW, request(F_WRLCK)), (73, other, fcntl.LOCK_EX):
        with fails("EINTR"):
            syscall(*call)
    signal.siginterrupt(signal.SIGALRM, False)
    child = in_child(lambda: (time.sleep(0.1), fcntl.flock(file, fcntl.LOCK_UN)))
    same(syscall(73, other, fcntl.LOCK_EX), 0)
    same(exit_code(child), 0)
