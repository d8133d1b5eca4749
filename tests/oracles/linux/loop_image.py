"""Repeats the power failures on real file systems, and checks that the models allow what these keep.

usage: loop_image.py [ext4|xfs|btrfs]...

The power failure is a copy of a mounted image, which has only what has reached the block device.
It needs root, and mounts only inside its own mount namespace.
"""

import os
import shutil
import subprocess
import sys
import tempfile

from kit import libc
from power_failures import FAILURES, live

CLONE_NEWNS = 0x20000
SIZES = {"ext4": 64 << 20, "xfs": 320 << 20, "btrfs": 128 << 20}
OPTIONS = {"ext4": ["-b", "4096"], "xfs": [], "btrfs": []}


def run(*command):
    subprocess.run(command, check=True, stdout=subprocess.DEVNULL)


def in_image(image, action):
    """Runs `action` in a process of its own, and returns the text that it returns."""
    run("mount", "-o", "loop", image, "mounted")
    reader, writer = os.pipe()
    if os.fork() == 0:
        try:
            os.makedirs("mounted/data", exist_ok=True)
            os.chdir("mounted/data")
            os.write(writer, f"={action()}".encode())
        finally:
            os._exit(0)
    os.close(writer)
    with open(reader) as answer:
        text = answer.read()
    os.wait()
    run("umount", "mounted")
    assert text, "the action failed"
    return text[1:]


def outcome(name, scratch):
    def act():
        live(name)
        run("cp", "--sparse=always", f"{scratch}/before", f"{scratch}/after")

    def look():
        os.chdir(f"000/{name}")
        return FAILURES[name].look()

    run("cp", "--sparse=always", "empty", "before")
    in_image("before", act)
    return in_image("after", look)


def check(filesystem, scratch):
    with open("empty", "wb") as image:
        image.truncate(SIZES[filesystem])
    run(f"mkfs.{filesystem}", "-q", *OPTIONS[filesystem], "empty")
    run("fallocate", "--dig-holes", "empty")
    if subprocess.run(["sh", "-c", "mount -o loop empty mounted && umount mounted"]).returncode != 0:
        print("skipped: loop images cannot be mounted")
        sys.exit(77)
    is_ok = True
    for name, failure in FAILURES.items():
        kept = outcome(name, scratch)
        is_allowed = kept in (failure.ext4 if filesystem == "ext4" else failure.posix)
        print(f"{filesystem} {name}: {kept!r}{'' if is_allowed else ', which the model does not allow'}", flush=True)
        is_ok = is_ok and is_allowed
    return is_ok


def main(filesystems):
    os.environ["PATH"] += ":/usr/sbin:/sbin"
    if libc.unshare(CLONE_NEWNS) != 0 or not all(shutil.which(f"mkfs.{each}") for each in filesystems):
        print("skipped: loop images cannot be mounted")
        return 77
    run("mount", "--make-rprivate", "/")
    with tempfile.TemporaryDirectory() as scratch:
        os.chdir(scratch)
        os.mkdir("mounted")
        return 0 if all([check(each, scratch) for each in filesystems]) else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:] or ["ext4"]))
