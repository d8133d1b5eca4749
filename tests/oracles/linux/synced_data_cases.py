"""Random work on files, interrupted by power failures and kills: what was synced must survive.

Threads change files one at a time, and sync them concurrently. They print each step before they take
it, and the end of each sync. A model outside of the guest follows these lines, so the bookkeeping
causes no syncs of its own. Offsets and sizes count sectors, and a sector is filled with one value.
"""

import _thread
import mmap
import os
import random
import time

from kit import same, simulated, syscall

SECTOR, SECTORS, PAGE = 512, 32, 8
DIRECTORIES = "a", "b"
NAMES = [f"{directory}/{number}" for directory in DIRECTORIES for number in range(3)]
MMAP, MUNMAP, MSYNC, SYNC_FILE_RANGE, FALLOCATE, SYNCFS = 9, 11, 26, 277, 285, 306
MS_SYNC, KEEP_SIZE, PUNCH_HOLE, ZERO_RANGE = 4, 1, 2, 16
CHANGES = "write write append append dsync store store truncate allocate punch zero rename link unlink"
SYNCS = "fsync fdatasync msync fsync fdatasync msync directory directory write_back"
STEPS = f"{CHANGES} {SYNCS} {CHANGES} {SYNCS} sync".split()
# ---- The guest ----


def say(*words):
    os.write(1, " ".join(map(str, words)).encode() + b"\n")


def change(kind, name, file, start, end, value):
    data, offset = bytes([value]) * (end - start) * SECTOR, start * SECTOR
    say(kind, name, start, end, value)
    if kind == "truncate":
        os.ftruncate(file, offset)
    elif kind == "store":
        with mmap.mmap(file, 0) as memory:
            memory[offset : end * SECTOR] = data
    elif kind in ("allocate", "punch", "zero"):
        mode = {"allocate": 0, "punch": PUNCH_HOLE | KEEP_SIZE, "zero": ZERO_RANGE}[kind]
        syscall(FALLOCATE, file, mode, offset, len(data))
    else:
        same(os.pwritev(file, [data], offset, os.RWF_DSYNC if kind == "dsync" else 0), len(data))


def sync(kind, file, start, end):
    offset, size = start * SECTOR, (end - start) * SECTOR
    if kind == "msync":
        address = syscall(MMAP, 0, size, mmap.PROT_READ, mmap.MAP_SHARED, file, offset)
        syscall(MSYNC, address, size, MS_SYNC)
        syscall(MUNMAP, address, size)
    elif kind == "write_back":
        syscall(SYNC_FILE_RANGE, file, offset, size, 7)
    elif kind == "sync":
        syscall(SYNCFS, file)
    else:
        (os.fdatasync if kind == "fdatasync" else os.fsync)(file)


def step(thread, lock, draw):
    kind, name, other = draw.choice(STEPS), draw.choice(NAMES), draw.choice(NAMES)
    start, end = sorted(draw.sample(range(0, SECTORS + 1, PAGE if kind == "msync" else draw.choice([1, PAGE])), 2))
    with lock:
        if not os.path.exists(name):
            say("create", name)
            return os.close(os.open(name, os.O_CREAT))
        if kind == "unlink":
            say(kind, name)
            return os.unlink(name)
        if kind in ("rename", "link"):
            if not os.path.exists(other) or (kind == "rename" and not os.path.samefile(name, other)):
                say(kind, name, other)
                getattr(os, kind)(name, other)
            return
        file = os.open(name[0], os.O_RDONLY) if kind == "directory" else os.open(name, os.O_RDWR)
        size = os.fstat(file).st_size // SECTOR
        if kind in SYNCS.split() or kind == "sync":
            say("begin", thread, kind, name, start, end)
        else:
            if kind == "append":
                start, end = size, min(size + draw.randint(1, PAGE), SECTORS)
            end = min(end, size) if kind == "store" else end
            if start < end:
                change(kind, name, file, start, end, draw.randint(1, 255))
            if start < end and kind == "dsync":
                say("written", name, start, end)
            return os.close(file)
    sync(kind, file, start, end)
    say("end", thread)
    os.close(file)


def work(thread, lock):
    draw = random.Random(os.urandom(8))
    try:
        while True:
            step(thread, lock, draw)
            time.sleep(draw.random() * 0.01)
    except BaseException as error:
        say("error", repr(error))


def show(name):
    with open(name, "rb") as file:
        data = file.read()
    sectors = data[::SECTOR]
    same(data, b"".join(bytes([value]) * SECTOR for value in sectors))
    return f"{name}:{os.stat(name).st_ino}:{sectors.hex()}"


def live(_node):
    if not all(map(os.path.exists, DIRECTORIES)):
        for directory in DIRECTORIES:
            os.mkdir(directory)
        os.sync()
    say("found", *(show(name) for name in NAMES if os.path.exists(name)))
    lock = _thread.allocate_lock()
    for thread in range(4):
        _thread.start_new_thread(work, (thread, lock))


# ---- The model ----


class History:
    """The states of a file (by sector) or of the tree (by name). A missing key is absent."""

    def __init__(self, state):
        self.states = [state]
        self.synced = {}  # by key: the oldest state that a power failure may leave

    def promise(self, keys):
        """Returns what to call when a sync that starts now has ended."""
        now = len(self.states) - 1
        return lambda: self.synced.update({key: max(now, self.synced.get(key, 0)) for key in keys})

    def allowed(self, key):
        return {state.get(key) for state in self.states[self.synced.get(key, 0) :]}

    def explains(self, sectors):
        """A new size may survive without its data, which leaves zeros."""
        return all(
            sectors.get(at) in (allowed := self.allowed(at)) or (sectors.get(at) == 0 and None in allowed)
            for at in range(SECTORS)
        )


def changed(sectors, kind, start, end, value):
    size = {"truncate": start, "punch": len(sectors)}.get(kind, max(len(sectors), end))
    value = 0 if kind in ("punch", "zero") else value
    filled = () if kind in ("truncate", "allocate") else range(start, end)
    return {at: value if at in filled else sectors.get(at, 0) for at in range(size)}


class Model:
    def __init__(self, found):
        files = {inode: History(sectors) for inode, sectors in found.values()}
        self.tree = History({name: files[inode] for name, (inode, _) in found.items()})
        self.syncs = {}
        self.last_changed = None

    def follow(self, kind, *words):
        names = dict(self.tree.states[-1])
        if kind == "begin":
            thread, how, name, start, end = words
            self.syncs[thread] = self.promises(how, name, range(int(start), int(end)))
        elif kind == "end":
            for keep in self.syncs.pop(words[0]):
                keep()
        elif kind == "written":
            names[words[0]].promise(range(int(words[1]), int(words[2])))()
        elif kind in ("create", "link", "rename", "unlink"):
            if kind != "unlink":
                names[words[-1]] = History({}) if kind == "create" else names[words[0]]
            if kind in ("rename", "unlink"):
                del names[words[0]]
            self.tree.states.append(names)
            self.last_changed = self.tree
        else:
            assert kind in CHANGES.split(), (kind, *words)
            file = self.last_changed = names[words[0]]
            file.states.append(changed(file.states[-1], kind, *map(int, words[1:])))

    def promises(self, how, name, sectors):
        names = self.tree.states[-1]
        if how == "sync":
            return [self.tree.promise(NAMES), *(file.promise(range(SECTORS)) for file in names.values())]
        if how == "directory":
            return [self.tree.promise([each for each in NAMES if each[0] == name[0]])]
        if how == "msync":
            return [names[name].promise([at for at in sectors if names[name].states[-1].get(at)])]
        return [] if how == "write_back" else [names[name].promise(range(SECTORS))]

    def check_power_failure(self, found):
        for name in NAMES:
            files = self.tree.allowed(name)
            if name not in found:
                assert None in files, f"{name} is lost"
                continue
            sectors = found[name][1]
            assert any(file and file.explains(sectors) for file in files), (
                f"{name} has {list(sectors.values())}, "
                f"expected {[[file.allowed(at) for at in range(SECTORS)] for file in files if file]}"
            )

    def check_kill(self, found):
        def expected():
            return {name: file.states[-1] for name, file in self.tree.states[-1].items()}

        actual = {name: sectors for name, (_, sectors) in found.items()}
        if actual != expected() and self.last_changed:
            self.last_changed.states.pop()  # it was announced, and not made
        same(actual, expected())
        self.last_changed = None


def parse_files(words):
    parts = (word.split(":") for word in words)
    return {name: (inode, dict(enumerate(bytes.fromhex(sectors)))) for name, inode, sectors in parts}


def check(simulator, filesystem):
    scopes = ["machine", "process", "machine", "machine", "process", "machine"]
    timeline = [
        {"at": f"{300 * life}ms", "crash": {"target": "node-1", "of": scope}, "for": "10ms"}
        for life, scope in enumerate(scopes, 1)
    ]
    timeline.append({"at": f"{300 * len(scopes) + 100}ms", "wait": True})
    lines = simulator.call(live, timeline, disk={"filesystem": filesystem, "sync": "1ms..10ms"})
    model = None
    for kind, *words in map(str.split, lines):
        if kind != "found":
            model.follow(kind, *words)
            continue
        found = parse_files(words)
        if model and scopes.pop(0) == "process":
            model.check_kill(found)
            continue
        if model:
            model.check_power_failure(found)
        model = Model(found)
    same(scopes, [])
    assert len(lines) > 300, "the guest has hardly worked"


@simulated("fsync(2), msync(2), syncfs(2) and pwritev2(2)")
def test_ext4_keeps_what_was_synced(simulator):
    check(simulator, "ext4")


@simulated("fsync(2), msync(2), syncfs(2) and pwritev2(2)")
def test_posix_keeps_what_was_synced(simulator):
    check(simulator, "posix")
