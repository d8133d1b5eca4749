"""Permissions, owners, times, status and extended attributes of files."""

import ctypes
import os
import stat
import struct
import time
from pathlib import Path

from kit import fails, guest_only, same, syscall

AT_FDCWD, NOFOLLOW, EMPTY_PATH = -100, 0x100, 0x1000
UTIME_NOW, UTIME_OMIT = (1 << 30) - 1, (1 << 30) - 2


def write(path, text=""):
    Path(path).write_text(text)


def mode_of(path):
    return stat.S_IMODE(os.stat(path).st_mode)


def changed_times(path, action):
    """Which of the access, modification and change time the action moves, such as "mc"."""
    before = os.stat(path)
    time.sleep(0.02)
    action()
    after = os.stat(path)
    return "".join(t for t in "amc" if getattr(after, f"st_{t}time_ns") != getattr(before, f"st_{t}time_ns"))


def test_the_mode_of_a_file_applies_from_its_second_open():
    os.write(os.open("f", os.O_RDWR | os.O_CREAT, 0o444), b"data")
    for call in lambda: os.open("f", os.O_WRONLY), lambda: os.open("f", os.O_TRUNC), lambda: os.truncate("f", 0):
        with fails("EACCES"):
            call()
    with fails("EINVAL"):
        os.ftruncate(os.open("f", os.O_RDONLY), 0)
    same([os.access("f", how) for how in (os.R_OK, os.W_OK, os.X_OK)], [True, False, False])
    os.chmod("f", 0o077)
    with fails("EACCES"):
        os.open("f", os.O_RDONLY)
    with fails("EINVAL"):
        syscall(21, b"f", 8)
    os.unlink("f")


def test_a_directory_has_separate_search_read_and_write_permissions():
    os.mkdir("d")
    write("d/f")
    denied = {
        0o600: [lambda: os.stat("d/f"), lambda: os.chdir("d"), lambda: os.stat("d/..")],
        0o300: [lambda: os.listdir("d")],
        0o500: [lambda: write("d/g"), lambda: os.unlink("d/f"), lambda: os.rename("d/f", "f")],
    }
    for mode, calls in denied.items():
        os.chmod("d", mode)
        for call in calls:
            with fails("EACCES"):
                call()
    write("d/f", "the file's own mode decides")
    with fails("EEXIST"):
        os.mkdir("d/f")
    os.mkdir("other")
    with fails("EACCES"):
        os.rename("d", "other/d")
    os.rename("d", "e")
    os.chmod("e", 0o700)


def test_new_files_get_the_umask_and_directories_inherit_the_group_bit():
    os.chmod(".", 0o755)
    same(os.umask(0o7027), 0o022)
    os.mkdir("d", 0o7777)
    os.open("f", os.O_CREAT, 0o4777)
    same((mode_of("d"), mode_of("f"), os.umask(0)), (0o1750, 0o4750, 0o027))
    os.chmod("d", 0o2755)
    os.mkdir("d/e", 0o700)
    same(mode_of("d/e"), 0o2700)


def test_a_user_cannot_give_a_file_away_and_changes_clear_the_set_id_bits():
    write("f")
    for ids in (0, -1), (-1, 12345):
        with fails("EPERM"):
            os.chown("f", *ids)
    with fails("ENOENT"):
        os.chown("absent", -1, -1)
    for change in lambda: os.chown("f", os.getuid(), os.getgid()), lambda: write("f", "x"):
        os.chmod("f", 0o6755)
        change()
        same(mode_of("f"), 0o755)
    with fails("EPERM"):
        os.chmod("/proc/version", 0o777)


@guest_only("chmod(2); fchmodat2 is new in Linux 6.6")
def test_fchmodat2_takes_flags():
    write("f")
    os.symlink("f", "link")
    syscall(452, AT_FDCWD, b"link", 0o600, 0)
    same(mode_of("f"), 0o600)
    syscall(452, os.open("f", os.O_PATH), b"", 0o640, EMPTY_PATH)
    same(mode_of("f"), 0o640)
    for error, flags in ("EOPNOTSUPP", NOFOLLOW), ("EINVAL", 1):
        with fails(error):
            syscall(452, AT_FDCWD, b"link", 0o600, flags)


def test_each_change_moves_its_own_times():
    write("f", "x")
    same(changed_times("f", lambda: os.write(os.open("f", os.O_WRONLY), b"y")), "mc")
    same(changed_times("f", lambda: os.truncate("f", 0)), "mc")
    same(changed_times("f", lambda: os.open("f", os.O_WRONLY | os.O_TRUNC)), "mc")
    same(changed_times("f", lambda: os.chmod("f", 0o600)), "c")
    same(changed_times("f", lambda: os.link("f", "g")), "c")
    same(changed_times("f", lambda: os.unlink("g")), "c")
    same(changed_times(".", lambda: os.rename("f", "g")), "mc")
    same(changed_times(".", lambda: write("g", "z")), "")


@guest_only("mount(8), relatime; the host may mount with noatime")
def test_only_the_first_read_after_a_change_moves_the_access_time():
    write("f", "x")
    same(changed_times("f", lambda: os.read(os.open("f", os.O_NOATIME), 1)), "")
    same([changed_times("f", Path("f").read_text) for _ in range(2)], ["a", ""])


def test_times_can_be_set():
    def times():
        return os.stat("f").st_atime_ns, os.stat("f").st_mtime_ns

    write("f", "x")
    os.symlink("f", "link")
    os.utime("f", ns=(-1_500_000_000, 0))
    os.utime("link", (7, 7), follow_symlinks=False)
    same((times(), os.lstat("link").st_mtime), ((-1_500_000_000, 0), 7))
    syscall(280, os.open("f", os.O_RDONLY), 0, struct.pack("4q", 0, UTIME_OMIT, 5, 6), 0)
    same(times(), (-1_500_000_000, 5_000_000_006))
    syscall(235, b"f", struct.pack("4q", 1, 2, 3, 4))
    same(times(), (1_000_002_000, 3_000_004_000))
    syscall(132, b"f", struct.pack("2q", 8, 4_000_000_000 // 2))
    same(times(), (8 * 10**9, 2 * 10**18))
    assert os.stat("f").st_ctime < time.time() + 1
    syscall(280, AT_FDCWD, b"f", struct.pack("4q", 0, UTIME_NOW, 0, UTIME_OMIT), 0)
    assert os.stat("f").st_atime > 10**9
    for call in (280, AT_FDCWD, b"f", struct.pack("4q", 0, 10**9, 0, 0), 0), (235, b"f", struct.pack("4q", 0, -1, 0, 0)):
        with fails("EINVAL"):
            syscall(*call)


def test_the_status_calls_agree():
    write("f", "abc")
    status, buffer = os.stat("f"), ctypes.create_string_buffer(256)
    syscall(332, os.open("f", os.O_PATH), b"", EMPTY_PATH, 0x7FF, buffer)
    expected = status.st_nlink, os.getuid(), status.st_gid, status.st_mode, status.st_ino, 3
    same(struct.unpack_from("IIIHxxQQ", buffer, 16), expected)
    syscall(262, AT_FDCWD, b"", buffer, EMPTY_PATH)
    same(struct.unpack_from("Q", buffer, 8)[0], os.stat(".").st_ino)
    for flags, mask in (0x6000, 0), (1, 0), (0, 1 << 31):
        with fails("EINVAL"):
            syscall(332, AT_FDCWD, b"f", flags, mask, buffer)
    with fails("EFAULT"):
        syscall(4, b"f", 8)
    syscall(137, b"/proc/self", buffer)
    same(struct.unpack_from("q", buffer)[0], 0x9FA0)
    syscall(138, os.pipe()[0], buffer)
    same(struct.unpack_from("q", buffer)[0], 0x50495045)
    same(os.statvfs(".").f_namemax, 255)


@guest_only("xattr(7); not every file system has user attributes")
def test_user_attributes_belong_to_the_inode():
    write("f")
    os.link("f", "g")
    os.symlink("f", "link")
    os.setxattr("link", "user.a", b"one", os.XATTR_CREATE)
    same((os.getxattr("g", "user.a"), os.listxattr(os.open("f", os.O_RDONLY))), (b"one", ["user.a"]))
    same(syscall(191, b"f", b"user.a", 0, 0), 3)
    for error, call in [
        ("EEXIST", lambda: os.setxattr("f", "user.a", b"", os.XATTR_CREATE)),
        ("ENODATA", lambda: os.setxattr("f", "user.b", b"", os.XATTR_REPLACE)),
        ("ERANGE", lambda: syscall(191, b"f", b"user.a", ctypes.create_string_buffer(2), 2)),
        ("EPERM", lambda: os.setxattr("link", "user.a", b"", follow_symlinks=False)),
        ("EPERM", lambda: os.setxattr("f", "trusted.a", b"")),
        ("EOPNOTSUPP", lambda: os.setxattr("f", "other.a", b"")),
        ("ENOSPC", lambda: os.setxattr("f", "user.b", bytes(5000))),
    ]:
        with fails(error):
            call()
    os.removexattr("f", "user.a")
    with fails("ENODATA"):
        os.getxattr("f", "user.a")
