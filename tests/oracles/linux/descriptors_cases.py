"""Reading and writing, the descriptor table, pipes, event counters and copies between descriptors."""

import ctypes
import fcntl
import os
import resource
import signal
import socket
import stat
import struct
import termios
import threading
import time

from kit import fails, guest_only, same, syscall

READ, WRITE, READV, PIPE, DUP3, PIPE2, EVENTFD2 = 0, 1, 19, 22, 292, 293, 290
TEE, VMSPLICE, COPY_FILE_RANGE, CLOSE_RANGE = 276, 278, 326, 436
F_SETOWN_EX, F_GETOWN_EX = 15, 16
PAGE = 4096


def file_with(data=b"", name="f", flags=os.O_RDWR):
    with open(name, "wb") as file:
        file.write(data)
    return os.open(name, flags)


def position(fd):
    return os.lseek(fd, 0, os.SEEK_CUR)


def unread(fd):
    return struct.unpack("i", fcntl.ioctl(fd, termios.FIONREAD, bytes(4)))[0]


def limit_open_files(count):
    resource.setrlimit(resource.RLIMIT_NOFILE, (count, resource.getrlimit(resource.RLIMIT_NOFILE)[1]))


def read_in_thread(fd):
    """Starts reading until the end of the file. The result waits for the end and returns the bytes."""
    parts = []
    thread = threading.Thread(target=lambda: parts.extend(iter(lambda: os.read(fd, 50_000), b"")))
    thread.start()
    return lambda: thread.join() or b"".join(parts)


def pattern(size):
    return (bytes(range(251)) * (size // 251 + 1))[:size]


def test_the_access_mode_is_checked():
    reader, writer = os.pipe()
    for fd in file_with(flags=os.O_RDONLY), reader:
        with fails("EBADF"):
            os.write(fd, b"x")
        with fails("EBADF"):
            os.writev(fd, [b"x"])
    for fd in file_with(flags=os.O_WRONLY), writer, os.open("/dev/null", os.O_WRONLY):
        with fails("EBADF"):
            os.read(fd, 1)


def test_positional_calls_leave_the_position_alone():
    fd = file_with(b"abcdef")
    same(os.pwritev(fd, [b"X", b"Y"], 1), 2)
    parts = [bytearray(2), bytearray(9)]
    same(os.preadv(fd, parts, 1), 5)
    same((parts[0], parts[1][:3], os.pread(fd, 2, 4), position(fd)), (b"XY", b"def", b"ef", 0))
    with fails("EINVAL"):
        os.pread(fd, 1, -1)
    with fails("EINVAL"):
        os.lseek(fd, 0, 99)


def test_streams_have_no_position():
    for fd in *os.pipe(), socket.socket().detach():
        with fails("ESPIPE"):
            os.pread(fd, 1, 0)
        with fails("ESPIPE"):
            os.pwrite(fd, b"x", 0)
        with fails("ESPIPE"):
            position(fd)


def test_per_call_flags():
    fd = file_with(b"abc")
    same(os.pwritev(fd, [b"d"], 0, os.RWF_APPEND), 1)
    same(os.pwritev(fd, [b"A"], -1, os.RWF_DSYNC), 1)
    same((os.pread(fd, 9, 0), position(fd)), (b"Abcd", 1))
    with fails("EOPNOTSUPP"):
        os.pwritev(fd, [b"x"], 0, 1 << 30)
    a, _b = socket.socketpair()
    with fails("EAGAIN"):
        os.preadv(a.fileno(), [bytearray(1)], -1, os.RWF_NOWAIT)


def test_bad_buffers_lose_no_data():
    reader, writer = os.pipe()
    os.write(writer, b"kept")
    for call, fd in (READ, reader), (WRITE, writer), (READV, reader):
        with fails("EFAULT"):
            syscall(call, fd, 8, 4)
    with fails("EINVAL"):
        os.readv(reader, [bytearray(1)] * 1025)
    same(os.read(reader, 9), b"kept")


def test_every_number_below_the_limit_can_be_used():
    limit_open_files(1024)
    fd = file_with(b"abcd")
    same([os.read(os.dup2(fd, number), 1) for number in range(1020, 1024)], [b"a", b"b", b"c", b"d"])
    with fails("EBADF"):
        os.dup2(fd, 1024)
    with fails("EINVAL"):
        fcntl.fcntl(fd, fcntl.F_DUPFD, 1024)
    with fails("EMFILE"):
        fcntl.fcntl(fd, fcntl.F_DUPFD, 1020)
    same(os.system("exit 3"), 3 << 8)


def test_the_lowest_free_number_is_used():
    numbers = [os.dup(0) for _ in range(200)]
    for index in 150, 3, 61:
        os.close(numbers[index])
    same([os.dup(0) for _ in range(4)], [numbers[3], numbers[61], numbers[150], numbers[-1] + 1])


def test_a_pipe_that_cannot_be_made_leaks_nothing():
    free = os.dup(0)
    os.close(free)
    with fails("EFAULT"):
        syscall(PIPE, 8)
    with fails("EINVAL"):
        syscall(PIPE2, ctypes.create_string_buffer(8), os.O_APPEND)
    limit_open_files(free + 1)
    with fails("EMFILE"):
        os.pipe()
    same(os.dup(0), free)


def test_dup2_and_dup3():
    reader, writer = os.pipe()
    same(os.dup2(writer, writer), writer)
    assert not os.get_inheritable(writer)
    for arguments in (writer, writer, 0), (writer, 50, os.O_NONBLOCK):
        with fails("EINVAL"):
            syscall(DUP3, *arguments)
    with fails("EBADF"):
        os.dup2(99, writer)
    os.dup2(0, writer)
    same((os.read(reader, 1), os.get_inheritable(writer)), (b"", True))


def test_replacing_a_descriptor_releases_the_locks_of_its_file():
    fd = file_with()
    fcntl.lockf(fd, fcntl.LOCK_EX)
    os.dup2(0, os.dup(fd))
    if os.fork() == 0:
        fcntl.lockf(fd, fcntl.LOCK_EX | fcntl.LOCK_NB)
        os._exit(0)
    same(os.wait()[1], 0)


def test_close_range():
    for number in 70, 71, 72:
        os.dup2(0, number)
    for arguments in (71, 70, 0), (70, 71, 64):
        with fails("EINVAL"):
            syscall(CLOSE_RANGE, *arguments)
    syscall(CLOSE_RANGE, 70, 70, 4)
    same((os.get_inheritable(70), os.get_inheritable(71)), (False, True))
    syscall(CLOSE_RANGE, 71, 2**32 - 1, 2)
    os.close(70)
    with fails("EBADF"):
        os.close(72)


def test_status_flags_are_shared_and_keep_the_access_mode():
    reader, writer = os.pipe()
    fcntl.fcntl(os.dup(writer), fcntl.F_SETFL, os.O_RDWR | os.O_NONBLOCK | os.O_APPEND | os.O_SYNC)
    same(fcntl.fcntl(writer, fcntl.F_GETFL), os.O_WRONLY | os.O_NONBLOCK | os.O_APPEND)
    same(fcntl.fcntl(reader, fcntl.F_GETFL), os.O_RDONLY)
    fd = file_with(b"abc")
    fcntl.fcntl(fd, fcntl.F_SETFL, os.O_APPEND)
    os.write(fd, b"d")
    same(os.pread(fd, 9, 0), b"abcd")
    with fails("EINVAL"):
        fcntl.fcntl(fd, 9999)


@guest_only("fcntl(2), with fs.leases-enable = 0")
def test_leases_are_rejected():
    fd = file_with()
    with fails("EINVAL"):
        fcntl.fcntl(fd, fcntl.F_SETLEASE, fcntl.F_WRLCK)
    same(fcntl.fcntl(fd, fcntl.F_GETLEASE), fcntl.F_UNLCK)


def test_seals():
    fd = os.memfd_create("sealed", os.MFD_ALLOW_SEALING)
    fcntl.fcntl(fd, fcntl.F_ADD_SEALS, fcntl.F_SEAL_WRITE)
    same(fcntl.fcntl(fd, fcntl.F_GET_SEALS), fcntl.F_SEAL_WRITE)
    with fails("EPERM"):
        os.write(fd, b"x")
    with fails("EINVAL"):
        fcntl.fcntl(os.pipe()[0], fcntl.F_GET_SEALS)


def test_the_owner_gets_the_chosen_signal():
    reader, writer = os.pipe()
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGIO, signal.SIGUSR1])
    fcntl.fcntl(reader, fcntl.F_SETOWN, os.getpid())
    same(fcntl.fcntl(reader, F_GETOWN_EX, bytes(8)), struct.pack("ii", 1, os.getpid()))
    fcntl.fcntl(reader, fcntl.F_SETFL, os.O_ASYNC)
    os.write(writer, b"x")
    same(signal.sigwait([signal.SIGIO]), signal.SIGIO)
    fcntl.fcntl(reader, fcntl.F_SETSIG, signal.SIGUSR1)
    os.write(writer, b"x")
    same(signal.sigwaitinfo([signal.SIGUSR1]).si_band, 0x41)
    with fails("EINVAL"):
        fcntl.fcntl(reader, F_SETOWN_EX, struct.pack("ii", 7, 0))
    with fails("ESRCH"):
        fcntl.fcntl(reader, fcntl.F_SETOWN, 2**30)
    with fails("EINVAL"):
        fcntl.fcntl(reader, fcntl.F_SETSIG, 65)


def test_generic_ioctls():
    fd = file_with(b"abcdef")
    os.read(fd, 2)
    reader, writer = os.pipe()
    os.write(writer, b"abc")
    same((unread(fd), unread(reader)), (4, 3))
    fcntl.ioctl(reader, termios.FIONBIO, struct.pack("i", 1))
    fcntl.ioctl(reader, termios.FIONCLEX)
    same((os.get_blocking(reader), os.get_inheritable(reader)), (False, True))
    with fails("EFAULT"):
        fcntl.ioctl(reader, termios.FIONBIO, 8)
    with fails("ENOTTY"):
        fcntl.ioctl(reader, termios.TIOCGWINSZ, bytes(8))


def test_the_capacity_of_a_pipe_is_counted_in_pages():
    reader, writer = os.pipe2(os.O_NONBLOCK)
    same(fcntl.fcntl(writer, fcntl.F_SETPIPE_SZ, 3 * PAGE), 4 * PAGE)
    same(fcntl.fcntl(reader, fcntl.F_GETPIPE_SZ), 4 * PAGE)
    same(os.write(writer, bytes(9 * PAGE)), 4 * PAGE)
    with fails("EBUSY"):
        fcntl.fcntl(writer, fcntl.F_SETPIPE_SZ, PAGE)
    os.read(reader, PAGE - 1)
    with fails("EAGAIN"):
        os.write(writer, b"x")
    os.read(reader, 1)
    same(os.write(writer, bytes(PAGE - 10)), PAGE - 10)
    with fails("EAGAIN"):
        os.write(writer, bytes(11))
    same(os.write(writer, bytes(10)), 10)
    with fails("EBADF"):
        fcntl.fcntl(file_with(), fcntl.F_GETPIPE_SZ)


def test_a_blocking_write_to_a_pipe_writes_everything():
    reader, writer = os.pipe()
    received = read_in_thread(reader)
    same(os.write(writer, pattern(300_001)), 300_001)
    os.close(writer)
    assert received() == pattern(300_001)


def test_a_signal_makes_a_write_to_a_pipe_short():
    _reader, writer = os.pipe()
    size = fcntl.fcntl(writer, fcntl.F_GETPIPE_SZ)
    signal.signal(signal.SIGALRM, lambda *_: None)
    signal.setitimer(signal.ITIMER_REAL, 0.02, 0.02)
    same(os.write(writer, bytes(2 * size)), size)


def test_a_pipe_without_a_reader_raises_sigpipe():
    reader, writer = os.pipe()
    os.close(reader)
    signal.signal(signal.SIGPIPE, lambda *_: None)
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGPIPE])
    same((os.write(writer, b""), signal.sigpending()), (0, set()))
    with fails("EPIPE"):
        os.write(writer, b"x")
    same(signal.sigpending(), {signal.SIGPIPE})


def test_a_packet_pipe_keeps_boundaries():
    reader, writer = os.pipe2(os.O_DIRECT)
    for packet in b"one", b"two", b"three":
        os.write(writer, packet)
    same([os.read(reader, size) for size in (9, 1, 9)], [b"one", b"t", b"three"])


def test_both_ends_of_a_pipe_are_one_inode():
    a, b, c = map(os.fstat, (*os.pipe(), os.pipe()[0]))
    assert stat.S_ISFIFO(a.st_mode) and a.st_ino == b.st_ino != c.st_ino


def test_opening_a_fifo():
    os.mkfifo("fifo")
    with fails("ENXIO"):
        os.open("fifo", os.O_WRONLY | os.O_NONBLOCK)
    if os.fork() == 0:
        time.sleep(0.01)
        os.write(os.open("fifo", os.O_WRONLY), b"hello")
        os._exit(0)
    reader = os.open("fifo", os.O_RDONLY)
    same((os.read(reader, 2), os.wait()[1]), (b"he", 0))
    same(os.fstat(reader).st_ino, os.stat("fifo").st_ino)
    os.close(reader)
    same(os.read(os.open("fifo", os.O_RDONLY | os.O_NONBLOCK), 9), b"")


def test_an_event_counter_does_not_overflow():
    fd = os.eventfd(1, os.EFD_NONBLOCK)
    os.eventfd_write(fd, 2**64 - 3)
    with fails("EAGAIN"):
        os.eventfd_write(fd, 1)
    with fails("EINVAL"):
        os.eventfd_write(fd, 2**64 - 1)
    with fails("EINVAL"):
        os.read(fd, 7)
    same(os.eventfd_read(fd), 2**64 - 2)
    with fails("EINVAL"):
        syscall(EVENTFD2, 0, 2)


def test_an_event_counter_as_a_semaphore():
    fd = os.eventfd(2, os.EFD_NONBLOCK | os.EFD_SEMAPHORE)
    same([os.eventfd_read(fd), os.eventfd_read(fd)], [1, 1])
    with fails("EAGAIN"):
        os.eventfd_read(fd)


def test_sendfile_to_a_file_and_a_pipe():
    source, target = file_with(b"abcdef"), file_with(name="g")
    same((os.sendfile(target, source, 4, 99), position(source)), (2, 0))
    same((os.sendfile(target, source, None, 3), position(source)), (3, 3))
    same((os.pread(target, 9, 0), os.sendfile(target, source, 50, 1)), (b"efabc", 0))
    reader, writer = os.pipe()
    same((os.sendfile(writer, source, None, 99), os.read(reader, 9)), (3, b"def"))
    for to, offset in (os.open("g", os.O_WRONLY | os.O_APPEND), 0), (target, -1):
        with fails("EINVAL"):
            os.sendfile(to, source, offset, 1)
    with fails("EBADF"):
        os.sendfile(reader, source, 0, 1)
    with fails("ESPIPE"):
        os.sendfile(target, reader, 0, 1)


def test_sendfile_to_a_slow_socket_loses_nothing():
    data = pattern(1_500_000)
    source = file_with(data)
    a, b = socket.socketpair()
    a.setblocking(False)
    first = os.sendfile(a.fileno(), source, None, len(data))
    assert 0 < first == position(source) < len(data)
    a.setblocking(True)
    received = read_in_thread(b.fileno())
    same(os.sendfile(a.fileno(), source, None, len(data)), len(data) - first)
    a.close()
    assert received() == data


def test_splice_moves_bytes_through_a_pipe():
    source, target = file_with(b"abcdef"), file_with(b"....", name="g")
    reader, writer = os.pipe()
    same(os.splice(source, writer, 99, offset_src=1), 5)
    same(os.splice(reader, target, 2, offset_dst=1), 2)
    same((os.pread(target, 9, 0), position(source), position(target)), (b".bc.", 0, 0))
    a, b = socket.socketpair()
    same(os.splice(reader, a.fileno(), 99), 3)
    same((os.splice(b.fileno(), writer, 99), os.read(reader, 9)), (3, b"def"))
    with fails("EAGAIN"):
        os.splice(reader, target, 1, flags=os.SPLICE_F_NONBLOCK)
    with fails("ESPIPE"):
        os.splice(reader, target, 1, offset_src=0)
    for ends in (source, target), (reader, writer):
        with fails("EINVAL"):
            os.splice(*ends, 1)


def test_splice_keeps_what_the_destination_rejects():
    reader, writer = os.pipe()
    os.write(writer, b"kept")
    a, b = socket.socketpair()
    b.close()
    with fails("EPIPE"):
        os.splice(reader, a.fileno(), 4)
    same(os.read(reader, 9), b"kept")


def test_tee_and_vmsplice():
    (first_out, first_in), (second_out, second_in) = os.pipe(), os.pipe()
    data = ctypes.create_string_buffer(b"abcd", 4)
    vector = (ctypes.c_size_t * 2)(ctypes.addressof(data), 4)
    same(syscall(VMSPLICE, first_in, vector, 1, 0), 4)
    same(syscall(TEE, first_out, second_in, 3, 0), 3)
    same((os.read(first_out, 9), os.read(second_out, 9)), (b"abcd", b"abc"))
    with fails("EINVAL"):
        syscall(TEE, file_with(), second_in, 3, 0)


def test_copy_file_range():
    source, target = file_with(b"abcdef"), file_with(name="g")
    same((os.copy_file_range(source, target, 4), position(source), position(target)), (4, 4, 4))
    same((os.copy_file_range(source, target, 99, 4, 1), os.pread(target, 9, 0)), (2, b"aefd"))
    same(os.copy_file_range(source, target, 1, 6, 0), 0)
    with fails("EINVAL"):
        os.copy_file_range(source, source, 3, 0, 2)
    with fails("EINVAL"):
        os.copy_file_range(source, os.pipe()[1], 1)
    with fails("EINVAL"):
        syscall(COPY_FILE_RANGE, source, 0, target, 0, 1, 1)
    with fails("EBADF"):
        os.copy_file_range(source, os.open("g", os.O_WRONLY | os.O_APPEND), 1)
    with fails("EISDIR"):
        os.copy_file_range(os.open(".", os.O_RDONLY), target, 1)
