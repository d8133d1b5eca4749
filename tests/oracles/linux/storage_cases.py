"""Regular files: syncs, allocation, mappings and asynchronous I/O, as a running program sees them."""

import ctypes
import mmap
import os
import resource
import signal
import struct

from kit import fails, guest_only, libc, same, syscall

MINCORE, MSYNC, MADVISE, MPROTECT, MMAP, MUNMAP, SYNC_FILE_RANGE, FALLOCATE = 27, 26, 28, 10, 9, 11, 277, 285
IO_SETUP, IO_DESTROY, IO_GETEVENTS, IO_SUBMIT = 206, 207, 208, 209
KEEP_SIZE, PUNCH_HOLE = 1, 2


def new_file(data=b"", flags=0):
    file = os.open("file", os.O_RDWR | os.O_CREAT | flags)
    os.write(file, data)
    return file


def map_shared(file, size, protection):
    return syscall(MMAP, 0, size, protection, mmap.MAP_SHARED, file, 0)


def test_only_files_and_directories_can_be_synced():
    os.fsync(new_file(b"x"))
    os.fdatasync(os.open("file", os.O_RDONLY))
    os.fsync(os.open(".", os.O_RDONLY))
    with fails("EINVAL"):
        os.fsync(os.pipe()[1])
    with fails("EBADF"):
        os.fsync(os.open("file", os.O_PATH))
    with fails("EINVAL"):
        syscall(SYNC_FILE_RANGE, new_file(), 0, 0, 8)
    with fails("ESPIPE"):
        syscall(SYNC_FILE_RANGE, os.pipe()[0], 0, 0, 2)


def test_truncation_discards_data_and_needs_write_access():
    file = new_file(b"abcdef")
    os.ftruncate(file, 2)
    os.ftruncate(file, 4)
    same(os.pread(file, 9, 0), b"ab\0\0")
    for descriptor, size in (os.open("file", os.O_RDONLY), 0), (file, -1), (os.pipe()[1], 0):
        with fails("EINVAL"):
            os.ftruncate(descriptor, size)


def test_writes_stop_at_the_file_size_limit():
    signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
    file = new_file()
    resource.setrlimit(resource.RLIMIT_FSIZE, (10, 10))
    same(os.write(file, bytes(15)), 10)
    with fails("EFBIG"):
        os.write(file, b"x")
    with fails("EFBIG"):
        os.ftruncate(file, 11)


def test_flags_of_a_single_write_apply():
    file = new_file(b"abc")
    same(os.pwritev(file, [b"d"], 0, os.RWF_APPEND | os.RWF_DSYNC), 1)
    same(os.pread(file, 9, 0), b"abcd")
    with fails("EOPNOTSUPP"):
        os.pwritev(file, [b"e"], 0, 1 << 30)


def test_fallocate_checks_its_arguments():
    file = new_file()
    with fails("EINVAL"):
        syscall(FALLOCATE, file, 0, 0, 0)
    with fails("EOPNOTSUPP"):
        syscall(FALLOCATE, file, PUNCH_HOLE, 0, 1)
    with fails("EBADF"):
        syscall(FALLOCATE, os.open("file", os.O_RDONLY), 0, 0, 1)


@guest_only("ext4; other file systems count blocks differently")
def test_blocks_are_counted_for_data_and_reservations():
    file = new_file()
    os.pwrite(file, b"x", 1 << 20)
    same((os.fstat(file).st_blocks, os.lseek(file, 0, os.SEEK_DATA)), (8, 1 << 20))
    syscall(FALLOCATE, file, KEEP_SIZE, 2 << 20, 8192)
    same((os.fstat(file).st_blocks, os.fstat(file).st_size), (24, (1 << 20) + 1))
    os.pwrite(file, b"y" * 12288, 0)
    syscall(FALLOCATE, file, KEEP_SIZE | PUNCH_HOLE, 4095, 4098)
    same((os.pread(file, 2, 4094), os.pread(file, 2, 8192)), (b"y\0", b"\0y"))
    same((os.fstat(file).st_blocks, os.lseek(file, 0, os.SEEK_HOLE)), (40, 4096))


@guest_only("ext4; tmpfs and btrfs accept any alignment")
def test_direct_transfers_must_be_aligned():
    file = new_file(flags=os.O_DIRECT)
    page = memoryview(mmap.mmap(-1, 4096))
    same(os.pwrite(file, page, 0), 4096)
    for data, offset in (page, 1), (page[:3], 0), (page[1:513], 0):
        with fails("EINVAL"):
            os.pwrite(file, data, offset)
    with fails("EINVAL"):
        os.preadv(file, [page[:3]], 0)


def test_mappings_and_writes_share_one_page():
    file = new_file(b"oo")
    memory = mmap.mmap(file, 2)
    memory[0:1] = b"M"
    os.pwrite(file, b"W", 1)
    same((memory[:], os.pread(file, 2, 0)), (b"MW", b"MW"))


def test_mappings_need_the_access_mode_of_their_file():
    new_file(bytes(4096))
    with fails("EACCES"):
        map_shared(os.open("file", os.O_RDONLY), 4096, mmap.PROT_WRITE)
    with fails("EACCES"):
        map_shared(os.open("file", os.O_WRONLY), 4096, mmap.PROT_READ)
    address = map_shared(os.open("file", os.O_RDONLY), 4096, mmap.PROT_READ)
    with fails("EACCES"):
        syscall(MPROTECT, address, 4096, mmap.PROT_READ | mmap.PROT_WRITE)
    with fails("ENODEV"):
        map_shared(os.pipe()[0], 4096, mmap.PROT_READ)
    closed = new_file()
    os.close(closed)
    with fails("EBADF"):
        syscall(MMAP, 0, 4096, mmap.PROT_READ, mmap.MAP_PRIVATE, closed, 0)


def test_calls_on_memory_check_their_range():
    address = map_shared(new_file(bytes(12288)), 12288, mmap.PROT_READ | mmap.PROT_WRITE)
    resident = ctypes.create_string_buffer(3)
    for call in (MSYNC, address + 1, 1, 4), (MSYNC, address, 1, 5), (MSYNC, address, 1, 8), (MADVISE, address, 1, 999):
        with fails("EINVAL"):
            syscall(*call)
    syscall(MUNMAP, address + 4096, 4096)
    for call in (MSYNC, address, 12288, 4), (MINCORE, address, 12288, resident):
        with fails("ENOMEM"):
            syscall(*call)
    same(libc.msync(ctypes.c_void_p(address), 4096, 4), 0)


class Aio:
    READ, WRITE, FSYNC = 0, 1, 2

    def __init__(self):
        self.context = ctypes.c_ulong()
        syscall(IO_SETUP, 8, ctypes.byref(self.context))

    def submit(self, opcode, file, buffer=None, tag=0, flags=0, eventfd=None):
        address, size = (ctypes.addressof(buffer), len(buffer)) if buffer else (0, 0)
        fields = tag, 0, flags, opcode, 0, file, address, size, 0, 0, eventfd is not None, eventfd or 0
        self.request = ctypes.create_string_buffer(struct.pack("QIiHhIQQqQII", *fields))
        return syscall(IO_SUBMIT, self.context, 1, ctypes.byref(ctypes.c_void_p(ctypes.addressof(self.request))))

    def events(self, least=1, timeout=None):
        out = ctypes.create_string_buffer(32 * 8)
        count = syscall(IO_GETEVENTS, self.context, least, 8, out, timeout)
        return [(tag, result) for tag, _, result, _ in struct.iter_unpack("QQqq", out.raw[: 32 * count])]


def test_asynchronous_requests_complete_and_signal_an_eventfd():
    aio, file, counter = Aio(), new_file(), os.eventfd(0)
    same(aio.submit(Aio.WRITE, file, ctypes.create_string_buffer(b"data", 4), 7, os.RWF_DSYNC, counter), 1)
    same((os.eventfd_read(counter), aio.events()), (1, [(7, 4)]))
    aio.submit(Aio.FSYNC, file, tag=8)
    same(aio.events(), [(8, 0)])
    back = ctypes.create_string_buffer(9)
    aio.submit(Aio.READ, file, back, 9)
    same((aio.events(), back.value), ([(9, 4)], b"data"))
    same(aio.events(timeout=struct.pack("qq", 0, 1000)), [])


def test_invalid_asynchronous_requests_are_rejected():
    aio, buffer = Aio(), ctypes.create_string_buffer(1)
    with fails("EINVAL"):
        syscall(IO_SETUP, 8, ctypes.byref(aio.context))
    with fails("EINVAL"):
        aio.submit(99, new_file())
    with fails("EBADF"):
        aio.submit(Aio.WRITE, os.open("file", os.O_RDONLY), buffer)
    syscall(IO_DESTROY, aio.context)
    with fails("EINVAL"):
        aio.events(0)
