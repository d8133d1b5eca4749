"""Programs that are interrupted by a power failure, and what file systems may keep of their work.

Each has a state before, which is synced; an action; and a summary of what it finds after the reboot.
`recorded` is what ext4 (E), XFS (X) and btrfs (B) kept on Linux 7.3, when a mounted image was copied
right after the action: see loop_image.py. Spaces separate the results of several runs.
 `ext4` and `posix` are all outcomes that the
simulator must show, and the only ones that it may.
"""

import ctypes
import mmap
import os
import struct
from collections import namedtuple

from kit import syscall

Failure = namedtuple("Failure", "files act look recorded ext4 posix")
FAILURES = {}
PAGE = 4096
mappings = []


def failure(files, look, recorded, ext4, posix=None):
    def add(act):
        FAILURES[act.__name__] = Failure(files, act, look, recorded, set(ext4), set(posix or ext4))

    return add


def write(name, data, offset=0, flags=0):
    file = os.open(name, os.O_RDWR | os.O_CREAT | flags)
    os.pwrite(file, data, offset)
    return file


def sync(name):
    os.fsync(os.open(name, os.O_RDONLY))


def map_file(name):
    mappings.append(mmap.mmap(os.open(name, os.O_RDWR), 0))
    return mappings[-1]


def text(*places):
    """Shows (name, offset, size) of each place. `-` is a missing file, and `0` a zero byte."""

    def part(name, offset=0, size=8):
        if not os.path.exists(name):
            return "-"
        return os.pread(os.open(name, os.O_RDONLY), size, offset).decode().replace("\0", "0")

    return lambda: ",".join(part(place) if isinstance(place, str) else part(*place) for place in places)


def everywhere(outcome):
    return dict.fromkeys("EXB", outcome)


# ---- Whatever was synced survives ----


@failure({"a": b"old"}, text("a"), everywhere("oldnew"), ["oldnew"])
def append_with_o_dsync():
    write("a", b"new", flags=os.O_DSYNC | os.O_APPEND)


@failure({"a": b"old", "b": b"old"}, text("a", "b"), everywhere("new,oldnew"), ["new,oldnew"])
def flags_of_one_write():
    os.pwritev(os.open("a", os.O_RDWR), [b"new"], 0, os.RWF_DSYNC)
    os.pwritev(os.open("b", os.O_RDWR), [b"new"], 3, os.RWF_SYNC)


@failure({"a": b"a", "b": b"bbbb", "c": b""}, text("a", "b", "c"), everywhere("aA,b,000"), ["aA,b,000"])
def fdatasync_after_each_change_of_size():
    files = write("a", b"A", 1), write("b", b""), write("c", b"")
    os.ftruncate(files[1], 1)
    os.posix_fallocate(files[2], 0, 3)
    for file in files:
        os.fdatasync(file)


@failure({"a": b"oo"}, text("a"), everywhere("MW"), ["MW"])
def store_and_write_to_one_page():
    map_file("a")[0:1] = b"M"
    os.fsync(write("a", b"W", 1))


@failure({"a": b"oo"}, text("a"), everywhere("Mo"), ["Mo"])
def store_after_mprotect():
    file = os.open("a", os.O_RDWR)
    address = syscall(9, 0, PAGE, mmap.PROT_READ, mmap.MAP_SHARED, file, 0)
    os.close(file)
    syscall(10, address, PAGE, mmap.PROT_READ | mmap.PROT_WRITE)
    ctypes.memmove(address, b"M", 1)
    syscall(26, address, PAGE, 4)


@failure({"a": b"oo"}, text("a"), everywhere("Mo"), ["Mo"])
def store_of_a_process_that_has_ended():
    if os.fork() == 0:
        map_file("a")[0:1] = b"M"
        os._exit(0)
    os.wait()
    sync("a")


@failure({"a": b"old"}, text("a"), everywhere("new"), ["new"])
def asynchronous_write_with_sync():
    context, data = ctypes.c_ulong(), ctypes.create_string_buffer(b"new")
    syscall(206, 1, ctypes.byref(context))
    fields = 0, 0, os.RWF_DSYNC, 1, 0, os.open("a", os.O_RDWR), ctypes.addressof(data), 3, 0, 0, 0, 0
    request = ctypes.create_string_buffer(struct.pack("QIiHhIQQqQII", *fields))
    syscall(209, context, 1, ctypes.byref(ctypes.c_void_p(ctypes.addressof(request))))
    syscall(208, context, 1, 1, ctypes.create_string_buffer(32), 0)


@failure({"a": b"old"}, text("a", "tmp"), everywhere("new,-"), ["new,-"])
def careful_replacement():
    os.fsync(write("tmp", b"new"))
    os.rename("tmp", "a")
    sync(".")


@failure({"a": b"older"}, text("a"), everywhere("new"), ["new"])
def rewrite_in_place_with_sync():
    os.fdatasync(write("a", b"new", flags=os.O_TRUNC))


@failure({}, text(("a", 5 << 30), ("a", 0, 2)), everywhere("far,00"), ["far,00"])
def sparse_file():
    os.fsync(write("a", b"far", 5 << 30))
    sync(".")


# ---- Names need their directory ----


@failure({}, text("a"), everywhere("new"), ["new"], ["new", "-"])
def new_file_without_sync_of_directory():
    os.fsync(write("a", b"new"))


@failure({"a": b"old"}, text("a"), everywhere("old"), ["old", "new"])
def rename_without_sync():
    os.fsync(write("tmp", b"new"))
    os.rename("tmp", "a")


@failure({"a": b"old", "b": b"b"}, text("a"), everywhere("old"), ["old", "new"])
def rename_and_sync_of_a_clean_file():
    os.fsync(write("tmp", b"new"))
    os.rename("tmp", "a")
    sync("b")


@failure({"a": b"old", "b": b"b"}, text("a"), {"E": "new", "X": "new", "B": "old"}, ["new"], ["old", "new"])
def rename_and_sync_of_an_append():
    os.fsync(write("tmp", b"new"))
    os.rename("tmp", "a")
    os.fsync(write("b", b"b", 1))


@failure({"a": b"a", "b": b"b"}, text("a", "b"), everywhere("a,b"), ["a,b", "-,b", "-,-"], ["a,b", "-,b", "a,-", "-,-"])
def two_unlinks():
    os.unlink("a")
    os.unlink("b")


@failure({"a": b"", "b": b"b"}, text("a"), {"E": "000", "X": "000", "B": ""}, ["000"], ["", "000"])
def new_size_and_sync_of_another_file():
    os.truncate("a", 3)
    os.fsync(write("b", b"b", 1))


# ---- A rename does not sync data ----


@failure({"a": b"old"}, text("a"), {"E": "new 000", "X": "new ", "B": "new "}, ["new", "000"], ["new", "000", ""])
def rename_of_unsynced_data():
    os.close(write("tmp", b"new"))
    os.rename("tmp", "a")
    sync(".")


@failure({}, text("a"), everywhere(""), ["", "new"], ["", "new", "000"])
def sync_of_directory_alone():
    write("a", b"new")
    sync(".")


# ---- A sync covers its own file and range ----


@failure({"a": b"o", "b": b"o"}, text("a", "b"), everywhere("N,o"), ["N,o", "N,N"])
def msync_of_one_of_two_files():
    first, second = map_file("a"), map_file("b")
    first[:] = second[:] = b"N"
    first.flush()


@failure(
    {"a": b"o" * (4 << 20)}, text(("a", 0, 1), ("a", 3 << 20, 1)), {**everywhere("N,o"), "B": "N,N"}, ["N,o", "N,N"]
)
def msync_of_one_of_two_pages():
    memory = map_file("a")
    memory[0] = memory[3 << 20] = ord("N")
    memory.flush(0, PAGE)


@failure({"a": b""}, text("a"), everywhere(""), ["", "000", "new"])
def sync_file_range_of_an_append():
    syscall(277, write("a", b"new"), 0, 0, 7)


# ---- Unsynced writes survive in any order ----


@failure({"a": b"o" * 2 * PAGE}, text(("a", 0, 1), ("a", PAGE, 1)), everywhere("o,o"), ["o,o", "o,N", "N,o", "N,N"])
def data_and_then_its_header():
    write("a", b"N", PAGE)
    write("a", b"N", 0)


@failure({"a": b"o" * 512}, text(("a", 0, 1), ("a", 511, 1)), everywhere("o,o"), ["o,o", "N,N"])
def overwrite_of_a_sector():
    write("a", b"N" * 512)


@failure(
    {"a": b"o" * PAGE}, text(("a", 0, 1), ("a", 4095, 1)), everywhere("o,o"), ["o,o", "N,N"], ["o,o", "o,N", "N,o", "N,N"]
)
def overwrite_of_a_page():
    write("a", b"N" * PAGE)


@failure({"a": b"a"}, text("a"), everywhere("a"), ["a", "ab", "abc"], ["a", "ab", "abc", "a0", "a00", "ab0"])
def two_appends():
    write("a", b"b", 1)
    write("a", b"c", 2)


@failure({"a": b"old"}, text("a"), everywhere("old"), ["old", "", "new"], ["old", "", "new", "000"])
def rewrite_in_place():
    write("a", b"new", flags=os.O_TRUNC)


def prepare(name):
    for file, data in FAILURES[name].files.items():
        os.close(write(file, data))


def live(*names):
    """One boot: prints what the last one has left, and then starts each failure in a new directory."""
    lives = sorted(os.listdir())
    for name in names if lives else ():
        os.chdir(f"{lives[-1]}/{name}")
        print(f"{name}={FAILURES[name].look()}", flush=True)
        for file in os.listdir():
            os.unlink(file)
        os.chdir("../..")
    for step in prepare, lambda name: FAILURES[name].act():
        for name in names:
            os.makedirs(f"{len(lives):03}/{name}", exist_ok=True)
            os.chdir(f"{len(lives):03}/{name}")
            step(name)
            os.chdir("../..")
        if step is prepare:
            syscall(306, os.open(".", os.O_RDONLY))  # syncfs


def check_outcomes(simulator, filesystem, names, lives):
    """Cuts the power until the simulator has shown every outcome, and fails at any other one."""
    code = f"import os, signal, power_failures; os.chdir('/data'); power_failures.live(*{list(names)}); signal.pause()"
    timeline = [{"at": f"{n + 1}s", "crash": "node-1", "for": "100ms"} for n in range(lives)]
    timeline.append({"at": f"{lives + 1}s", "wait": True})
    missing = {f"{name}={outcome}" for name in names for outcome in getattr(FAILURES[name], filesystem)}
    allowed = set(missing)
    for attempt in range(1000 // lives):
        seed = str(int(os.environ.get("REJOIN_SEEDS", 1)) + 1000 * attempt)
        program = f'/usr/bin/python3 -B -S -c "{code}"'
        done = simulator.run(program, timeline, "--seed", seed, disk={"filesystem": filesystem})
        assert done.returncode == 0 and len(done.lines) == lives * len(names), done.stdout[-2000:] + done.stderr
        assert set(done.lines) <= allowed, f"{filesystem} must not show {set(done.lines) - allowed}"
        missing -= set(done.lines)
        if not missing:
            return
    raise AssertionError(f"{filesystem} never showed {missing}")
