"""poll, select and epoll."""

import ctypes
import os
import resource
import select
import signal
import struct
import threading
import time
from select import EPOLLERR, EPOLLET, EPOLLEXCLUSIVE, EPOLLHUP, EPOLLIN, EPOLLONESHOT, EPOLLOUT

from kit import fails, guest_only, same, syscall

POLL, SELECT, PSELECT6, PPOLL = 7, 23, 270, 271
EPOLL_CREATE, EPOLL_WAIT, EPOLL_CTL, EPOLL_PWAIT, EPOLL_CREATE1, EPOLL_PWAIT2 = 213, 232, 233, 281, 291, 441


def longs(*values):
    return (ctypes.c_long * len(values))(*values)


def events_of(fd, asked=EPOLLIN | EPOLLOUT):
    poll = select.poll()
    poll.register(fd, asked)
    return dict(poll.poll(0)).get(fd, 0)


def watching(fd, events):
    epoll = select.epoll()
    epoll.register(fd, events)
    return epoll


def readable_pipe():
    reader, writer = os.pipe()
    os.write(writer, b"x")
    return reader, writer


def test_poll_reports_the_state_of_a_pipe():
    reader, writer = readable_pipe()
    same((events_of(reader), events_of(writer)), (EPOLLIN, EPOLLOUT))
    same(events_of(reader, select.POLLRDNORM), select.POLLRDNORM)
    os.close(writer)
    same((events_of(reader), events_of(reader, 0)), (EPOLLIN | EPOLLHUP, EPOLLHUP))
    same(events_of(writer), select.POLLNVAL)
    reader, writer = os.pipe()
    os.close(reader)
    same(events_of(writer), EPOLLOUT | EPOLLERR)


def test_files_are_always_ready_and_cannot_be_watched():
    for fd in os.open("f", os.O_CREAT | os.O_RDONLY), os.open(".", os.O_RDONLY), os.open("/dev/null", os.O_RDONLY):
        same(events_of(fd), EPOLLIN | EPOLLOUT)
        with fails("EPERM"):
            watching(fd, EPOLLIN)


def test_invalid_arguments_of_poll_and_select():
    for arguments in (
        (POLL, 0, 2**31 - 1, 0),
        (PPOLL, 0, 0, longs(0, 10**9), 0, 8),
        (PPOLL, 0, 0, longs(0, 0), longs(0), 4),
        (SELECT, -1, 0, 0, 0, longs(0, 0)),
        (SELECT, 0, 0, 0, 0, longs(-1, 0)),
        (PSELECT6, 0, 0, 0, 0, longs(0, -1), 0),
    ):
        with fails("EINVAL"):
            syscall(*arguments)
    for arguments in (POLL, 8, 1, 0), (SELECT, 1, 8, 0, 0, longs(0, 0)), (PSELECT6, 0, 0, 0, 0, longs(0, 0), 8):
        with fails("EFAULT"):
            syscall(*arguments)
    with fails("EBADF"):
        select.select([50], [], [], 0)


def test_select_takes_more_than_1024_descriptors():
    hard = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (2048, hard))
    os.dup2(readable_pipe()[0], 1920)
    os.dup2(os.pipe()[0], 1921)
    bits = longs(*[0] * 30, 3)
    same((syscall(SELECT, 1922, bits, 0, 0, 0), bits[30]), (1, 1))


def test_the_time_left_is_written_back():
    limit = longs(0, 10_000)
    started = time.monotonic()
    same((syscall(SELECT, 0, 0, 0, 0, limit), list(limit)), (0, [0, 0]))
    assert time.monotonic() - started >= 0.01
    signal.signal(signal.SIGALRM, lambda *_: None)
    signal.setitimer(signal.ITIMER_REAL, 0.01, 0.01)
    for before, after in ((SELECT, 0, 0, 0, 0), ()), ((PSELECT6, 0, 0, 0, 0), (0,)), ((PPOLL, 0, 0), (0, 8)):
        limit = longs(1000, 0)
        with fails("EINTR"):
            syscall(*before, limit, *after)
        assert 500 < limit[0] < 1000, list(limit)


def test_the_mask_of_a_waiting_call_lets_a_pending_signal_through():
    handled = []
    signal.signal(signal.SIGUSR1, lambda *_: handled.append(1))
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
    epoll, empty, out = select.epoll(), longs(0), longs(0, 0)
    calls = [
        (PPOLL, 0, 0, longs(20, 0), empty, 8),
        (PPOLL, 0, 0, longs(0, 0), empty, 8),
        (PSELECT6, 0, 0, 0, 0, longs(20, 0), longs(ctypes.addressof(empty), 8)),
        (EPOLL_PWAIT, epoll.fileno(), out, 1, 20_000, empty, 8),
        (EPOLL_PWAIT2, epoll.fileno(), out, 1, longs(20, 0), empty, 8),
    ]
    for count, call in enumerate(calls, 1):
        os.kill(os.getpid(), signal.SIGUSR1)
        with fails("EINTR"):
            syscall(*call)
        same(signal.pthread_sigmask(signal.SIG_BLOCK, []), {signal.SIGUSR1})
        same(len(handled), count)


def test_the_mask_of_a_waiting_call_holds_a_signal_back():
    signal.signal(signal.SIGALRM, lambda *_: None)
    signal.setitimer(signal.ITIMER_REAL, 0.01)
    same(syscall(PPOLL, 0, 0, longs(0, 40_000_000), longs(1 << signal.SIGALRM - 1), 8), 0)


def test_errors_of_epoll():
    reader, writer = os.pipe()
    epoll = watching(reader, EPOLLIN)
    fd, event = epoll.fileno(), struct.pack("=IQ", EPOLLIN, 0)
    for error, arguments in (
        ("EINVAL", (EPOLL_CREATE, 0)),
        ("EINVAL", (EPOLL_CREATE1, 1)),
        ("EEXIST", (EPOLL_CTL, fd, 1, reader, event)),
        ("ENOENT", (EPOLL_CTL, fd, 2, writer, 0)),
        ("ENOENT", (EPOLL_CTL, fd, 3, writer, event)),
        ("EINVAL", (EPOLL_CTL, fd, 4, reader, event)),
        ("EINVAL", (EPOLL_CTL, fd, 1, fd, event)),
        ("EINVAL", (EPOLL_CTL, writer, 1, reader, event)),
        ("EBADF", (EPOLL_CTL, fd, 1, 99, event)),
        ("EFAULT", (EPOLL_CTL, fd, 1, writer, 0)),
        ("EINVAL", (EPOLL_WAIT, fd, longs(0, 0), 0, 0)),
        ("EINVAL", (EPOLL_WAIT, reader, longs(0, 0), 1, 0)),
    ):
        with fails(error):
            syscall(*arguments)


def test_an_edge_is_reported_once_for_each_write():
    reader, writer = readable_pipe()
    epoll = watching(reader, EPOLLIN | EPOLLET)
    with fails("EFAULT"):
        syscall(EPOLL_WAIT, epoll.fileno(), 8, 1, 0)
    same((epoll.poll(0), epoll.poll(0)), ([(reader, EPOLLIN)], []))
    os.write(writer, b"x")
    same((epoll.poll(0), epoll.poll(0)), ([(reader, EPOLLIN)], []))


def test_a_one_shot_entry_is_silent_until_it_is_modified():
    reader, writer = readable_pipe()
    epoll = watching(reader, EPOLLIN | EPOLLONESHOT)
    same(epoll.poll(0), [(reader, EPOLLIN)])
    os.close(writer)
    same(epoll.poll(0), [])
    epoll.modify(reader, EPOLLIN)
    same(epoll.poll(0), [(reader, EPOLLIN | EPOLLHUP)])


def test_ready_entries_take_turns():
    epoll, readers = select.epoll(), [readable_pipe()[0] for _ in range(3)]
    for reader in readers:
        epoll.register(reader, EPOLLIN)
    same([epoll.poll(0, 1)[0][0] for _ in range(6)], readers * 2)


def test_an_entry_lives_as_long_as_its_file():
    reader, _writer = readable_pipe()
    epoll, copy = watching(reader, EPOLLIN), os.dup(reader)
    os.dup2(readable_pipe()[0], reader)
    epoll.register(reader, EPOLLIN)
    same(epoll.poll(0), [(reader, EPOLLIN)] * 2)
    os.close(copy)
    same(epoll.poll(0), [(reader, EPOLLIN)])


def test_instances_nest_to_a_limit_and_never_in_a_cycle():
    reader, writer = os.pipe()
    chain = [watching(reader, EPOLLIN)]
    for _ in range(4):
        chain.append(watching(chain[-1], EPOLLIN))
    with fails("ELOOP"):
        watching(chain[-1], EPOLLIN)
    with fails("ELOOP"):
        chain[0].register(chain[1], EPOLLIN)
    threading.Timer(0.01, os.write, (writer, b"x")).start()
    same(chain[-1].poll(), [(chain[-2].fileno(), EPOLLIN)])


def test_restrictions_of_exclusive_entries():
    reader, _writer = os.pipe()
    with fails("EINVAL"):
        watching(reader, EPOLLIN | EPOLLEXCLUSIVE | EPOLLONESHOT)
    with fails("EINVAL"):
        watching(select.epoll(), EPOLLIN | EPOLLEXCLUSIVE)
    with fails("EINVAL"):
        watching(reader, EPOLLIN | EPOLLEXCLUSIVE).modify(reader, EPOLLIN)


@guest_only("epoll_ctl(2); a host cannot tell when all threads are waiting")
def test_an_event_wakes_one_exclusive_waiter():
    counter, results = os.eventfd(0), []
    instances = [watching(counter, EPOLLIN | EPOLLEXCLUSIVE | EPOLLET) for _ in range(3)]
    for epoll in instances:
        threading.Thread(target=lambda epoll=epoll: results.append(len(epoll.poll(5)))).start()
    time.sleep(1)
    os.eventfd_write(counter, 1)
    time.sleep(10)
    same(results, [1, 0, 0])
