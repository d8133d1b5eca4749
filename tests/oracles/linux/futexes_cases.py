"""Futexes: wake counts, shared memory, priority inheritance and robust lists."""

import ctypes
import errno
import mmap
import os
import signal
import threading
import time

from kit import fails, guest_only, libc, same, syscall
from process_kit import child, ends, forever, start, timespec, until

WAIT, WAKE, REQUEUE, CMP_REQUEUE, WAKE_OP, LOCK_PI, UNLOCK_PI, TRYLOCK_PI, WAIT_BITSET, WAKE_BITSET = 0, 1, *range(3, 11)
PRIVATE, REALTIME, ALL = 128, 256, 2**31 - 1


def futex(word, operation, value=0, timeout=0, second=None, third=0):
    return syscall(202, ctypes.byref(word), operation, value, timeout, second is not None and ctypes.byref(second), third)


def waiting(word, flags=0):
    """Counts the waiters by requeuing them to the same word."""
    return futex(word, REQUEUE | flags, 0, ALL, word)


def park(word, count, flags=0):
    threads = [start(futex, word, WAIT | flags, word.value) for _ in range(count)]
    until(lambda: waiting(word, flags) == count)
    return threads


def test_wake_counts_are_exact():
    for flags in 0, PRIVATE:
        word = ctypes.c_int()
        park(word, 5, flags)
        same([futex(word, WAKE | flags, count) for count in (2, 0, ALL, 1)], [2, 1, 2, 0])


def test_requeue_moves_at_most_its_limit():
    word, other = ctypes.c_int(), ctypes.c_int()
    park(word, 5)
    with fails("EAGAIN"):
        futex(word, CMP_REQUEUE, 1, 2, other, 9)
    same(futex(word, CMP_REQUEUE, 1, 2, other, 0), 3)
    same((futex(other, WAKE, ALL), futex(word, WAKE, ALL)), (2, 2))


def test_wake_op_has_signed_operands():
    first, second = ctypes.c_int(), ctypes.c_int(-1)
    park(first, 2)
    park(second, 2)
    add_minus_two_if_equal_to_minus_one = 1 << 28 | 0xFFE << 12 | 0xFFF
    same(futex(first, WAKE_OP, 1, 1, second, add_minus_two_if_equal_to_minus_one), 2)
    same(second.value, -3)
    same(futex(first, WAKE_OP, 1, 1, second, add_minus_two_if_equal_to_minus_one), 1)
    with fails("ENOSYS"):
        futex(first, WAKE_OP, 1, 1, second, 7 << 28)


def test_a_bitset_selects_waiters():
    word = ctypes.c_int()
    start(futex, word, WAIT_BITSET, 0, 0, None, 2)
    until(lambda: waiting(word))
    same([futex(word, WAKE_BITSET, 1, third=bits) for bits in (1, 6)], [0, 1])


def test_an_interrupted_waiter_uses_up_no_wake():
    word = ctypes.c_int()
    signal.signal(signal.SIGALRM, lambda *_: None)
    signal.setitimer(signal.ITIMER_REAL, 0.005, 0.005)
    with fails("EINTR"):
        futex(word, WAIT)
    signal.setitimer(signal.ITIMER_REAL, 0)
    start(lambda: time.sleep(0.01) or setattr(word, "value", futex(word, WAKE, 1) + 10))
    time.sleep(0.03)
    until(lambda: word.value)
    same(word.value, 10)


def test_a_shared_futex_is_found_by_file_and_offset():
    with open("file", "w+b") as file:
        file.truncate(8192)
        whole = mmap.mmap(file.fileno(), 8192)
        pid = child(lambda: futex(ctypes.c_int.from_buffer(mmap.mmap(file.fileno(), 4096, offset=4096), 8), WAIT))
    word = ctypes.c_int.from_buffer(whole, 4096 + 8)
    until(lambda: waiting(word))
    same(futex(ctypes.c_int.from_buffer(whole, 8), WAKE, 1), 0)
    same(futex(word, WAKE | PRIVATE, 1), 0)
    same(futex(word, WAKE, 1), 1)
    ends(pid)


def test_private_memory_at_the_same_address_is_another_futex():
    word = ctypes.c_int()

    def wait():
        with fails("ETIMEDOUT"):
            futex(word, WAIT, 0, timespec(0.05))

    pid = child(wait)
    for _ in range(10):
        same(futex(word, WAKE, 1), 0)
        time.sleep(0.005)
    ends(pid)


def test_timeouts_and_bad_arguments():
    word = ctypes.c_int(1)
    began = time.monotonic()
    for operation, timeout in (
        (WAIT, lambda: 0.01),
        (WAIT_BITSET, lambda: time.monotonic() + 0.01),
        (WAIT_BITSET | REALTIME, lambda: time.time() + 0.01),
    ):
        with fails("ETIMEDOUT"):
            futex(word, operation, 1, timespec(timeout()), third=-1)
    assert time.monotonic() - began > 0.029
    address = ctypes.addressof(word)
    for error, call in [
        ("EAGAIN", (address, WAIT, 0, 0)),
        ("EINVAL", (address + 1, WAKE, 1)),
        ("EINVAL", (address, WAIT, 1, timespec(-1))),
        ("EINVAL", (address, WAIT_BITSET, 1, 0, 0, 0)),
        ("EINVAL", (address, REQUEUE, -1, 0, address)),
        ("EFAULT", (8, WAIT | PRIVATE, 0, 0)),
        ("EFAULT", (8, WAKE, 1)),
        ("ENOSYS", (address, WAKE | REALTIME, 1)),
        ("ENOSYS", (address, 99)),
    ]:
        with fails(error):
            syscall(202, *call)


def test_a_pi_futex_passes_to_its_waiter():
    word, owners = ctypes.c_uint(), []
    futex(word, LOCK_PI)
    same(word.value, threading.get_native_id())
    with fails("EDEADLK"):
        futex(word, LOCK_PI)

    def contend():
        with fails("EPERM"):
            futex(word, UNLOCK_PI)
        with fails("EAGAIN"):
            futex(word, TRYLOCK_PI)
        with fails("ETIMEDOUT"):
            futex(word, LOCK_PI, 0, timespec(time.time() + 0.005))
        owners.append(None)
        futex(word, LOCK_PI)
        owners.append(word.value & 0x3FFFFFFF)
        futex(word, UNLOCK_PI)

    other = start(contend)
    until(lambda: owners)
    time.sleep(0.01)
    futex(word, UNLOCK_PI)
    other.join()
    same((owners, word.value), ([None, other.native_id], 0))


def robust_mutex(protocol):
    mutex = (ctypes.c_char * 64).from_buffer(mmap.mmap(-1, 4096))
    attributes = ctypes.create_string_buffer(8)
    libc.pthread_mutexattr_setpshared(attributes, 1)
    libc.pthread_mutexattr_setrobust(attributes, 1)
    libc.pthread_mutexattr_setprotocol(attributes, protocol)
    same(libc.pthread_mutex_init(mutex, attributes), 0)
    return mutex


def check_robust_mutex(protocol, run, end):
    mutex = robust_mutex(protocol)
    reader, writer = os.pipe()

    def hold():
        same(libc.pthread_mutex_lock(mutex), 0)
        os.write(writer, b"x")
        time.sleep(0.01)
        end()

    run(hold)
    os.read(reader, 1)
    same(libc.pthread_mutex_timedlock(mutex, timespec(time.time() + 20)), errno.EOWNERDEAD)
    same((libc.pthread_mutex_consistent(mutex), libc.pthread_mutex_unlock(mutex)), (0, 0))


def test_a_robust_mutex_reports_the_end_of_its_owner():
    for protocol in 0, 1:
        check_robust_mutex(protocol, start, lambda: None)
        check_robust_mutex(protocol, child, lambda: None)
        check_robust_mutex(protocol, child, lambda: os.kill(os.getpid(), signal.SIGKILL))
        check_robust_mutex(protocol, child, lambda: os.kill(os.getpid(), signal.SIGTERM))
        check_robust_mutex(protocol, child, lambda: os.execv("/bin/true", ["true"]))


def test_the_first_thread_can_be_joined():
    def main():
        first = ctypes.c_ulong(threading.get_ident())
        start(lambda: os._exit(7 + libc.pthread_join(first, None)))
        syscall(60, 0)
        forever()

    ends(child(main), 7)


@guest_only("membarrier(2); a host may lack it")
def test_a_private_barrier_needs_registration():
    with fails("EPERM"):
        syscall(324, 8, 0, 0)
    same((syscall(324, 16, 0, 0), syscall(324, 8, 0, 0)), (0, 0))
