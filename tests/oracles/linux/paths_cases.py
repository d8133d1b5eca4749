"""Path resolution, and calls that create, remove, rename and list names."""

import ctypes
import fcntl
import os
import resource
import stat
import struct
from pathlib import Path

from kit import fails, guest_only, same, simulated, syscall

AT_FDCWD = -100
NOREPLACE, EXCHANGE = 1, 2
NO_XDEV, NO_MAGICLINKS, NO_SYMLINKS, BENEATH, IN_ROOT = 1, 2, 4, 8, 16


def write(path, text=""):
    Path(path).write_text(text)


def read(path):
    return Path(path).read_text()


def renameat2(old, new, flags):
    syscall(316, AT_FDCWD, old.encode(), AT_FDCWD, new.encode(), flags)


def openat2(directory, path, resolve=0, flags=os.O_RDONLY, mode=0, extension=b""):
    how = struct.pack("QQQ", flags, mode, resolve) + extension
    return syscall(437, directory, path.encode(), how, len(how))


def entries(directory, size, number=217):
    """One call of getdents64, or of getdents (78): a list of (name, inode, next offset, type)."""
    buffer = ctypes.create_string_buffer(size)
    length = syscall(number, directory, buffer, size)
    data, out = buffer.raw[:length], []
    while data:
        inode, offset, length = struct.unpack_from("QqH", data)
        name, kind = (data[19:length], data[18]) if number == 217 else (data[18:length], data[length - 1])
        out.append((name.split(b"\0")[0].decode(), inode, offset, kind))
        data = data[length:]
    return out


def test_a_directory_descriptor_and_the_working_directory_follow_a_rename():
    top = os.getcwd()
    os.makedirs("old/inner")
    os.mkdir("other")
    write("old/f", "x")
    directory, file = os.open("old", os.O_RDONLY), os.open("old/f", os.O_RDONLY)
    os.chdir("old/inner")
    os.rename(f"{top}/old", f"{top}/other/new")
    same(os.read(os.open("f", os.O_RDONLY, dir_fd=directory), 9), b"x")
    same(os.getcwd(), f"{top}/other/new/inner")
    same(os.listdir("../.."), ["new"])
    same(os.readlink(f"/proc/self/fd/{file}"), f"{top}/other/new/f")
    same(os.readlink("/proc/self/cwd"), os.getcwd())
    with fails("ERANGE"):
        syscall(79, ctypes.create_string_buffer(2), 2)


def test_a_removed_directory_takes_no_names():
    top = os.stat(".")
    os.mkdir("d")
    os.chdir("d")
    os.rmdir("../d")
    os.mkdir("../d")
    same(os.stat("..").st_ino, top.st_ino)
    for call in os.getcwd, lambda: write("f"), lambda: os.mkdir("e"), lambda: os.symlink("a", "b"):
        with fails("ENOENT"):
            call()


def test_a_trailing_slash_asks_for_a_directory():
    write("f")
    os.mkdir("d")
    os.symlink("d", "to_d")
    os.symlink("f/", "to_f")
    assert stat.S_ISDIR(os.lstat("to_d/").st_mode)
    for call, path in (os.stat, "f/"), (os.stat, "f/."), (os.stat, "f/.."), (os.stat, "to_f"), (os.unlink, "f/"):
        with fails("ENOTDIR"):
            call(path)
    for call in lambda: os.rmdir("to_d/"), lambda: os.rename("f", "g/"), lambda: os.rename("f/", "g"):
        with fails("ENOTDIR"):
            call()
    with fails("EISDIR"):
        os.open("new/", os.O_CREAT | os.O_WRONLY)
    for call in lambda: os.symlink("f", "new/"), lambda: os.link("f", "new/"), lambda: os.stat("new/.."):
        with fails("ENOENT"):
            call()
    os.mkdir("new/")
    os.rename("new/", "newer/")
    os.rmdir("newer//")


def test_dots_cannot_be_removed_or_renamed():
    os.mkdir("d")
    for error, call, path in [
        ("EINVAL", os.rmdir, "d/."),
        ("ENOTEMPTY", os.rmdir, "d/.."),
        ("EBUSY", os.rmdir, "/"),
        ("EISDIR", os.unlink, "d/."),
        ("EISDIR", os.unlink, "d"),
        ("EEXIST", os.mkdir, "d/.."),
        ("EBUSY", lambda path: os.rename(path, "e"), "d/."),
    ]:
        with fails(error):
            call(path)
    same(os.stat("/../..").st_ino, os.stat("/").st_ino)


def test_symbolic_links_are_followed_by_the_rules():
    os.makedirs("a/b")
    os.symlink("a/b", "deep")
    same(os.listdir("deep/.."), ["b"])
    os.symlink("target", "dangling")
    for call in lambda: os.open("dangling", os.O_CREAT | os.O_EXCL), lambda: os.mkdir("dangling"):
        with fails("EEXIST"):
            call()
    with fails("ELOOP"):
        os.open("dangling", os.O_CREAT | os.O_NOFOLLOW)
    write("dangling", "x")
    same(read("target"), "x")
    same(os.lstat("dangling").st_size, 6)
    os.symlink("target", "1")
    for n in range(2, 42):
        os.symlink(str(n - 1), str(n))
    same(read("40"), "x")
    with fails("ELOOP"):
        os.stat("41")
    with fails("EINVAL"):
        os.readlink("target")
    with fails("ENOENT"):
        os.symlink("", "empty")
    same(syscall(89, b"dangling", ctypes.create_string_buffer(3), 3), 3)


def test_bad_paths_and_descriptors_fail():
    write("n" * 255)
    for path in "n" * 256, "./" * 2048:
        with fails("ENAMETOOLONG"):
            os.stat(path)
    with fails("ENOENT"):
        os.stat("")
    with fails("EFAULT"):
        syscall(2, 8, 0)
    with fails("EBADF"):
        os.stat("x", dir_fd=999)
    os.stat("/", dir_fd=999)
    for descriptor in os.open("n" * 255, os.O_RDONLY), os.pipe()[0]:
        for call in lambda fd: os.stat("x", dir_fd=fd), os.fchdir, lambda fd: entries(fd, 99):
            with fails("ENOTDIR"):
                call(descriptor)
    with fails("EINVAL"):
        syscall(263, AT_FDCWD, b"x", 1)


def test_open_checks_the_type_and_keeps_the_status_flags():
    write("f", "text")
    for flags in os.O_WRONLY, os.O_RDONLY | os.O_CREAT:
        with fails("EISDIR"):
            os.open(".", flags)
    with fails("ENOTDIR"):
        os.open("f", os.O_DIRECTORY)
    with fails("EISDIR"):
        os.read(os.open(".", os.O_RDONLY), 1)
    file = os.open("f", os.O_WRONLY | os.O_APPEND | os.O_TRUNC | os.O_CREAT)
    same(fcntl.fcntl(file, fcntl.F_GETFL), os.O_WRONLY | os.O_APPEND | 0o100000)
    same(read("f"), "")
    resource.setrlimit(resource.RLIMIT_NOFILE, (file + 1, file + 1))
    with fails("EMFILE"):
        os.open("g", os.O_CREAT)
    assert not os.path.exists("g")


def test_a_path_descriptor_only_names_its_file():
    write("f", "x")
    os.chmod("f", 0)
    os.symlink("f", "link")
    file = os.open("f", os.O_PATH | os.O_TRUNC | os.O_RDWR)
    same(os.fstat(file).st_size, 1)
    for call in lambda: os.read(file, 1), lambda: os.fchmod(file, 0o600), lambda: os.fsync(file):
        with fails("EBADF"):
            call()
    link = os.open("link", os.O_PATH | os.O_NOFOLLOW)
    assert stat.S_ISLNK(os.fstat(link).st_mode)
    same(os.readlink("", dir_fd=link), "f")
    os.fchdir(os.open(".", os.O_PATH))


def test_a_descriptor_link_reopens_the_file_with_its_own_position():
    write("f", "abc")
    file = os.open("f", os.O_RDONLY)
    os.read(file, 2)
    os.unlink("f")
    same(os.fstat(file).st_nlink, 0)
    same(os.readlink(f"/proc/self/fd/{file}"), f"{os.getcwd()}/f (deleted)")
    same(read(f"/dev/fd/{file}"), "abc")
    same(os.read(file, 9), b"c")
    with fails("ENOENT"):
        syscall(265, AT_FDCWD, f"/proc/self/fd/{file}".encode(), AT_FDCWD, b"again", 0x400)
    write(f"/proc/self/fd/{os.open('.', os.O_RDONLY)}/g", "g")
    same(read("/proc/self/cwd/g"), "g")
    same(read(f"/proc/self/root{os.getcwd()}/g"), "g")


@guest_only("open(2); not every file system has O_TMPFILE")
def test_an_unnamed_file_can_get_a_name():
    file, private = (os.open(".", os.O_TMPFILE | os.O_RDWR | more, 0o666) for more in (0, os.O_EXCL))
    os.write(file, b"x")
    same((os.listdir(), os.fstat(file).st_nlink), ([], 0))
    syscall(265, AT_FDCWD, f"/proc/self/fd/{file}".encode(), AT_FDCWD, b"f", 0x400)
    same((read("f"), os.stat("f").st_nlink, os.stat("f").st_mode), ("x", 1, 0o100644))
    with fails("ENOENT"):
        syscall(265, AT_FDCWD, f"/proc/self/fd/{private}".encode(), AT_FDCWD, b"g", 0x400)
    with fails("EINVAL"):
        os.open(".", os.O_TMPFILE | os.O_RDONLY)


def test_openat2_restricts_the_resolution():
    os.makedirs("top/d")
    write("top/f", "inside")
    os.symlink("/f", "top/absolute")
    os.symlink("../f", "top/d/up")
    top = os.open("top", os.O_PATH)
    for path, resolve in ("d/up", BENEATH), ("absolute", IN_ROOT), ("../../f", IN_ROOT), ("/f", IN_ROOT):
        same(os.read(openat2(top, path, resolve), 9), b"inside")
    for error, path, resolve in [
        ("EXDEV", "../top/f", BENEATH),
        ("EXDEV", "absolute", BENEATH),
        ("EXDEV", "/proc/version", NO_XDEV),
        ("ELOOP", "d/up", NO_SYMLINKS),
        ("ELOOP", "/proc/self/cwd", NO_MAGICLINKS),
        ("EINVAL", "f", BENEATH | IN_ROOT),
        ("EINVAL", "f", 1 << 20),
    ]:
        with fails(error):
            openat2(top, path, resolve)
    for wrong in {"mode": 0o600}, {"flags": 1 << 40}, {"flags": os.O_PATH | os.O_RDWR}:
        with fails("EINVAL"):
            openat2(top, "f", **wrong)
    with fails("E2BIG"):
        openat2(top, "f", extension=b"\1")


def test_hard_links_are_counted():
    write("a", "x")
    os.link("a", "b")
    same((os.stat("a").st_nlink, os.stat("a").st_ino), (2, os.stat("b").st_ino))
    os.rename("a", "b")
    same(sorted(os.listdir()), ["a", "b"])
    write("c")
    os.rename("c", "a")
    same(os.stat("b").st_nlink, 1)
    os.symlink("b", "link")
    syscall(86, b"link", b"second")
    same(os.readlink("second"), "b")
    with fails("EEXIST"):
        os.link("a", "b")
    with fails("EPERM"):
        os.link(".", "d")


def test_rename_checks_types_and_ancestors():
    os.makedirs("d/inner")
    os.mkdir("empty")
    write("f")
    for error, old, new in [
        ("EISDIR", "f", "empty"),
        ("ENOTDIR", "empty", "f"),
        ("ENOTEMPTY", "empty", "d"),
        ("ENOTEMPTY", "d/inner", "d"),
        ("EINVAL", "d", "d/inner/x"),
        ("ENOENT", "absent", "x"),
        ("EXDEV", "f", "/proc/f"),
    ]:
        with fails(error):
            os.rename(old, new)
    os.rename("d", "empty")
    same(os.listdir("empty"), ["inner"])


def test_rename_can_keep_or_exchange_the_target():
    write("f", "file")
    os.makedirs("d/e")
    for error, new, flags in ("EEXIST", "d", NOREPLACE), ("ENOENT", "g", EXCHANGE), ("EINVAL", "d", 3):
        with fails(error):
            renameat2("f", new, flags)
    renameat2("f", "d/e", EXCHANGE)
    same((read("d/e"), os.listdir("f"), os.stat("f/..").st_ino), ("file", [], os.stat(".").st_ino))
    with fails("EINVAL"):
        renameat2("d/e", "d", EXCHANGE)


def test_a_listing_can_be_resumed_at_its_offsets():
    names = {f"{n:02}.wal" for n in range(40)}
    for name in names:
        write(name)
    directory = os.open(".", os.O_RDONLY)
    with fails("EINVAL"):
        entries(directory, 8)
    listing = entries(directory, 4096)
    same({each[0] for each in listing}, names | {".", ".."})
    same(entries(directory, 4096), [])
    os.lseek(directory, 0, os.SEEK_SET)
    same(entries(directory, 4096, number=78), listing)
    again = os.open(".", os.O_RDONLY)
    os.lseek(again, listing[20][2], os.SEEK_SET)
    same(entries(again, 4096), listing[21:])
    name, inode, _, _ = next(each for each in listing if each[0] in names)
    same(os.stat(name).st_ino, inode)


def test_a_listing_has_each_lasting_name_once_while_the_directory_changes():
    names = [f"old{n}" for n in range(60)]
    for name in names:
        write(name)
    directory, seen = os.open(".", os.O_RDONLY), []
    while batch := entries(directory, 128):
        for name in (each[0] for each in batch if each[0].startswith("old")):
            seen.append(name)
            os.rename(name, f"new{name}")
    same(sorted(seen), sorted(names))


@guest_only("ext4(5), dir_index; the order and the link counts of other file systems differ")
def test_directories_are_hashed_and_count_their_subdirectories():
    for n in range(20):
        os.mkdir(f"{n:02}")
    assert os.listdir() not in (sorted(os.listdir()), sorted(os.listdir(), reverse=True))
    os.rename("00", "01/inner")
    os.rmdir("02")
    same([os.stat(path).st_nlink for path in (".", "01", "03")], [20, 3, 2])


def test_mknod_makes_files_fifos_and_sockets():
    for name, kind in ("f", stat.S_IFREG), ("p", stat.S_IFIFO), ("s", stat.S_IFSOCK):
        os.mknod(name, kind | 0o666)
        same(os.stat(name).st_mode, kind | 0o644)
    with fails("EPERM"):
        os.mknod("null", stat.S_IFCHR | 0o666, os.makedev(1, 3))
    with fails("EINVAL"):
        os.mknod("link", stat.S_IFLNK | 0o666)
    for name in "s", "p":
        with fails("ENXIO"):
            os.open(name, os.O_WRONLY | os.O_NONBLOCK)
    if os.fork() == 0:
        write("p", "through")
        os._exit(0)
    reader = os.open("p", os.O_RDONLY)
    same((os.read(reader, 9), os.fstat(reader).st_ino), (b"through", os.stat("p").st_ino))
    os.wait()


def test_a_memory_file_has_a_name_and_no_link():
    file = os.memfd_create("buffer")
    os.write(file, b"abc")
    same(os.readlink(f"/proc/self/fd/{file}"), "/memfd:buffer (deleted)")
    same((os.fstat(file).st_nlink, read(f"/proc/self/fd/{file}")), (0, "abc"))
    assert os.fstat(file).st_ino != os.fstat(os.memfd_create("buffer")).st_ino
    for name, flags in ("n" * 250, 0), ("n", 1 << 10):
        with fails("EINVAL"):
            os.memfd_create(name, flags)


@guest_only("rename(2), link(2); the host's /dev/shm is shared with other programs")
def test_shared_memory_is_another_file_system():
    write("/dev/shm/f", "x")
    assert os.stat("/dev/shm/f").st_dev != os.stat(".").st_dev
    assert "shm" in os.listdir("/dev")
    for call in os.rename, os.link:
        with fails("EXDEV"):
            call("/dev/shm/f", "f")
    os.unlink("/dev/shm/f")


@guest_only("setrlimit(2); the host's hard limit may be lower")
def test_thousands_of_files_can_be_open():
    resource.setrlimit(resource.RLIMIT_NOFILE, (5000, 5000))
    files = [os.open(str(n), os.O_RDWR | os.O_CREAT) for n in range(3000)]
    for file in files:
        os.write(file, b"%d" % file)
    assert all(os.pread(file, 9, 0) == b"%d" % file for file in files)


@guest_only("the manual: a node's changes lie over the host's files")
def test_a_file_of_the_host_keeps_its_identity_when_it_is_changed():
    path = "/etc/os-release"
    before, reader = os.stat(path), os.open(path, os.O_RDONLY)
    same((before.st_uid, before.st_nlink, before.st_mode), (os.getuid(), 1, 0o100644))
    os.write(os.open(path, os.O_WRONLY), b"changed")
    same((os.stat(path).st_ino, os.stat(path).st_size), (before.st_ino, before.st_size))
    same(os.read(reader, 7), b"changed")
    names = sorted(os.listdir("/usr/sbin"))
    os.rename("/usr/sbin", "moved")
    same((sorted(os.listdir("moved")), os.path.exists("/usr/sbin")), (names, False))
    os.rename("moved", "/usr/sbin")


def change_or_describe_tree(_node):
    print(os.listdir("/usr"))
    if os.path.exists("d"):
        print(sorted(os.listdir("d")), os.readlink("d/link"), os.getxattr("d/f", "user.a"), os.listdir("/dev/shm"))
        print(oct(os.stat("d/f").st_mode), os.stat("d/f").st_nlink, os.stat("d/f").st_mtime, os.stat(".").st_nlink)
        print(os.path.exists("/app/sub"), sorted(os.listdir("d/sub")), read("d/sub/given"), read("/usr/lib/new"))
        print(read("/etc/hostname"), os.path.exists("/etc/hosts"), os.path.exists("/etc/passwd"))
        return
    os.mkdir("first")
    write("first/f", "x")
    os.link("first/f", "first/g")
    os.symlink("f", "first/link")
    os.chmod("first/f", 0o600)
    os.setxattr("first/f", "user.a", b"v")
    os.utime("first/f", (5, 5))
    os.write(os.open("/app/sub/given", os.O_WRONLY), b"G")
    os.unlink("/app/sub/removed")
    os.rename("/app/sub", "first/sub")
    os.rename("first", "d")
    os.unlink("/etc/hosts")
    for path in "/usr/lib/new", "/etc/hostname", "/dev/shm/lost":
        write(path, "own")
    os.sync()


@simulated("sync(2); the manual: a node's changes lie over the host's files")
def test_the_tree_is_rebuilt_after_a_power_failure(simulator):
    sub = simulator.directory / "sub"
    sub.mkdir()
    for name in "given", "removed", "untouched":
        write(sub / name, name)
    timeline = [
        {"at": "2s", "crash": {"target": "node-1", "of": "machine"}},
        {"at": "3s", "restart": "node-1"},
        {"at": "5s", "wait": True},
    ]
    expected = [
        "['f', 'g', 'link', 'sub'] f b'v' []",
        "0o100600 2 5.0 3",
        "False ['given', 'untouched'] Given own",
        "own False True",
    ]
    first_listing, second_listing, *lines = simulator.call(change_or_describe_tree, timeline)
    same((second_listing, lines), (first_listing, expected))
    same([read(sub / name) for name in sorted(os.listdir(sub))], ["given", "removed", "untouched"])


def describe_checkout(_node):
    os.chdir("/app/checkout")
    print(os.listdir(), os.readlink("link"), read("link"))
    for name in ".", "link", "0":
        print(tuple(os.lstat(name)), os.lstat(name).st_blocks)


@simulated("the manual: a run does not depend on the checkout")
def test_two_checkouts_of_the_same_files_look_the_same(simulator):
    seen = []
    for number, mode in enumerate((0o644, 0o664)):
        checkout = simulator.directory / "checkout"
        checkout.mkdir()
        for name in sorted("01234567", reverse=number == 1):
            write(checkout / name, name)
            (checkout / name).chmod(mode)
        (checkout / "link").symlink_to(checkout / "0")
        if number == 1:
            (checkout / "__pycache__").mkdir()
            os.link(checkout / "0", simulator.directory / "second-name")
        seen.append(simulator.call(describe_checkout, [{"at": "1s", "wait": True}]))
        checkout.rename(simulator.directory / f"checkout-{number}")
    same(seen[0], seen[1])
    assert seen[0][0].endswith("] /app/checkout/0 0"), seen[0]


@simulated("PEP 552")
def test_python_finds_its_caches_valid_wherever_they_were_installed(simulator):
    import subprocess
    import tempfile

    with tempfile.TemporaryDirectory() as place:
        write(f"{place}/cached.py", "print('from the cache')")
        subprocess.run(["/usr/bin/python3", "-S", "-c", "import cached"], cwd=place, env={}, capture_output=True, check=True)
        installed = os.stat(f"{place}/cached.py").st_mtime
        write(f"{place}/cached.py", "print('compiled again')")
        os.utime(f"{place}/cached.py", (installed, installed))
        write(f"{place}/main", "#!/usr/bin/python3 -S\nimport cached, signal\nsignal.pause()")
        os.chmod(f"{place}/main", 0o755)
        same(simulator.run(f"{place}/main", [{"at": "1s", "wait": True}]).lines, ["from the cache"])
