"""/proc, /sys and /dev, and the tools that read them."""

import ctypes
import fcntl
import mmap
import os
import resource
import shutil
import signal
import socket
import stat
import struct
import subprocess
import sys
import termios
import threading
import time
import tty

from kit import fails, guest_only, libc, same, simulated


def text(path):
    with open(path) as file:
        return file.read()


def stat_fields(task):
    """Indexed by the field numbers of proc(5)."""
    head, tail = text(f"/proc/{task}/stat").rsplit(")", 1)
    return [None, *head.split(" (", 1), *tail.split()]


def status_fields(task):
    return {name: value.strip() for name, value in (line.split(":", 1) for line in text(f"/proc/{task}/status").splitlines())}


def output(*command):
    """None if the program is not installed."""
    if not shutil.which(command[0]):
        return None
    done = subprocess.run(command, capture_output=True, text=True)
    assert done.returncode == 0, (command, done.stdout, done.stderr)
    return done.stdout


def boot_time():
    return next(int(line.split()[1]) for line in text("/proc/stat").splitlines() if line.startswith("btime"))


@guest_only("proc(5); the host's wall clock may have been stepped")
def test_the_start_of_a_process_agrees_with_the_clocks():
    time.sleep(100)
    before = time.time()
    if os.fork() == 0:
        time.sleep(50)
        started = int(stat_fields("self")[22]) / os.sysconf("SC_CLK_TCK")
        assert before - 1.1 < boot_time() + started < before + 0.1
        assert abs(float(text("/proc/uptime").split()[0]) - started - 50) < 0.1
        os._exit(0)
    same(os.wait()[1], 0)


def test_stat_and_status_describe_the_process():
    os.umask(0o027)
    fields, status = stat_fields("self"), status_fields("self")
    same(len(fields), 53)
    same([int(fields[n]) for n in (1, 4, 5, 6, 20)], [os.getpid(), os.getppid(), os.getpgrp(), os.getsid(0), 1])
    same((fields[2], fields[3]), (text("/proc/self/comm").strip(), "R"))
    same((status["Pid"], status["Umask"], status["Uid"].split()[0]), (fields[1], "0027", str(os.getuid())))


def test_status_shows_the_signal_sets():
    signal.signal(signal.SIGUSR1, lambda *_: None)
    signal.signal(signal.SIGUSR2, signal.SIG_IGN)
    signal.pthread_sigmask(signal.SIG_SETMASK, [signal.SIGUSR1])
    os.kill(os.getpid(), signal.SIGUSR1)
    status = status_fields("self")
    sets = [int(status[name], 16) & 0xA00 for name in ("SigBlk", "ShdPnd", "SigCgt", "SigIgn")]
    same(sets, [0x200, 0x200, 0x200, 0x800])


def test_stat_follows_the_signal_mask():
    for signals, mask in (([signal.SIGUSR1], 0x200), ([], 0), ([signal.SIGHUP, signal.SIGRTMIN], 1)):
        signal.pthread_sigmask(signal.SIG_SETMASK, signals)
        with open("/proc/self/stat") as file:
            same(int(file.read().rpartition(")")[2].split()[29]), mask)


def test_the_command_line_and_links_of_a_child():
    child = subprocess.Popen(["/bin/cat", "-"], env={"A": "b"}, cwd="/usr", stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    os.write(child.stdin.fileno(), b"x")
    child.stdout.read(1)
    base = f"/proc/{child.pid}"
    same([text(f"{base}/{name}") for name in ("cmdline", "environ", "comm")], ["/bin/cat\0-\0", "A=b\0", "cat\n"])
    same([os.readlink(f"{base}/{name}") for name in ("exe", "cwd", "root")], [os.path.realpath("/bin/cat"), "/usr", "/"])
    child.communicate()


def test_a_zombie_is_listed_until_it_is_reaped():
    pid = os.fork()
    if pid == 0:
        os._exit(3)
    os.waitid(os.P_PID, pid, os.WEXITED | os.WNOWAIT)
    assert str(pid) in os.listdir("/proc")
    same((stat_fields(pid)[3], text(f"/proc/{pid}/cmdline")), ("Z", ""))
    kept = os.open(f"/proc/{pid}/stat", os.O_RDONLY)
    os.wait()
    assert not os.path.exists(f"/proc/{pid}")
    with fails("ESRCH"):
        os.read(kept, 1)


def test_threads_are_listed_and_can_be_named():
    done = threading.Event()
    thread = threading.Thread(target=done.wait)
    thread.start()
    same(sorted(map(int, os.listdir("/proc/self/task"))), sorted([os.getpid(), thread.native_id]))
    with open(f"/proc/self/task/{thread.native_id}/comm", "w") as file:
        file.write("a very long thread name")
    same(stat_fields(f"self/task/{thread.native_id}")[1:3], [str(thread.native_id), "a very long thr"])
    same(os.readlink("/proc/thread-self"), f"{os.getpid()}/task/{os.getpid()}")
    assert str(thread.native_id) not in os.listdir("/proc")
    done.set()


def test_an_open_file_is_made_anew_from_its_start():
    fd = os.open("/proc/self/comm", os.O_RDONLY)
    os.read(fd, 99)
    libc.prctl(15, b"renamed", 0, 0, 0)
    os.lseek(fd, 0, os.SEEK_SET)
    same(os.read(fd, 3) + os.read(fd, 99), b"renamed\n")


def test_descriptor_links():
    file, (reader, writer), tcp = os.open("f", os.O_CREAT | os.O_WRONLY), os.pipe(), socket.socket()
    targets = {
        file: os.path.realpath("f"),
        reader: f"pipe:[{os.fstat(reader).st_ino}]",
        tcp.fileno(): f"socket:[{os.fstat(tcp.fileno()).st_ino}]",
        os.eventfd(0): "anon_inode:[eventfd]",
    }
    for fd, target in targets.items():
        same(os.readlink(f"/proc/self/fd/{fd}"), target)
        assert os.path.samestat(os.stat(f"/dev/fd/{fd}"), os.fstat(fd))
    same(stat.filemode(os.lstat(f"/proc/self/fd/{file}").st_mode), "l-wx------")
    os.write(file, b"abc")
    details = text(f"/proc/self/fdinfo/{file}").split()
    same((details[1], int(details[3], 8) & (os.O_ACCMODE | os.O_CLOEXEC)), ("3", os.O_WRONLY | os.O_CLOEXEC))
    os.write(os.open(f"/dev/fd/{reader}", os.O_WRONLY), b"x")
    same(os.read(reader, 9), b"x")
    with fails("ENXIO"):
        os.open(f"/dev/fd/{tcp.fileno()}", os.O_RDWR)
    os.close(writer)
    for name in writer, "00", "x":
        with fails("ENOENT"):
            os.lstat(f"/proc/self/fd/{name}")


def test_maps_name_files_as_the_process_sees_them():
    with open("mapped", "w+b") as file:
        file.truncate(4096)
        mapping = mmap.mmap(file.fileno(), 4096)
    rows = {row[-1]: row for row in map(str.split, text("/proc/self/maps").splitlines())}
    same(rows[os.path.realpath("mapped")][1], "rw-s")
    assert {"[stack]", os.readlink("/proc/self/exe")} <= set(rows), list(rows)
    assert "Rss:" in text("/proc/self/smaps")
    mapping.close()


def test_limits_and_locks():
    resource.setrlimit(resource.RLIMIT_NOFILE, (100, 200))
    assert "Max open files 100 200 files" in " ".join(text("/proc/self/limits").split())
    fcntl.lockf(os.open("f", os.O_CREAT | os.O_RDWR), fcntl.LOCK_EX, 5, 10)
    rows = [row[1:5] + row[6:] for row in map(str.split, text("/proc/locks").splitlines())]
    assert ["POSIX", "ADVISORY", "WRITE", str(os.getpid()), "10", "14"] in rows, rows


def test_the_files_that_monitoring_reads_exist():
    for name in "diskstats vmstat meminfo loadavg mounts sys/fs/file-nr net/dev net/snmp net/netstat net/route self/io".split():
        text(f"/proc/{name}")


def test_auxv_agrees_with_the_vector_on_the_stack():
    libc.getauxval.restype = ctypes.c_ulong
    with open("/proc/self/auxv", "rb") as file:
        entries = list(struct.iter_unpack("QQ", file.read()))
    same(entries[-1], (0, 0))
    for key in 3, 6, 7, 9, 11, 25, 31, 33:  # among them the page size, the entry point and the vDSO
        same(dict(entries)[key], libc.getauxval(key))


def test_sys_describes_each_network_interface():
    probe = socket.socket()
    for index, name in socket.if_nameindex():
        folder = f"/sys/class/net/{name}"
        request = name.encode().ljust(40, b"\0")
        same(int(text(f"{folder}/ifindex")), index)
        same(int(text(f"{folder}/mtu")), struct.unpack_from("i", fcntl.ioctl(probe, 0x8921, request), 16)[0])
        if text(f"{folder}/type") == "1\n":
            same(text(f"{folder}/address"), fcntl.ioctl(probe, 0x8927, request)[18:24].hex(":") + "\n")
        assert os.path.islink(folder) and int(text(f"{folder}/statistics/rx_bytes")) >= 0
    names = "address operstate flags type carrier".split()
    same([text(f"/sys/class/net/lo/{name}").strip() for name in names], ["00:00:00:00:00:00", "unknown", "0x9", "772", "1"])


def test_the_files_that_runtimes_read_exist():
    for name in "partitions self/uid_map self/oom_adj sys/net/ipv4/tcp_rmem sys/vm/overcommit_ratio sys/kernel/shmmax".split():
        assert text(f"/proc/{name}"), name
    for name in "kernel_max cpu0/cache/index0/coherency_line_size cpu0/topology/core_siblings_list".split():
        assert text(f"/sys/devices/system/cpu/{name}"), name


@guest_only("Documentation/admin-guide/cgroup-v2.rst; the host's limits are its own")
def test_the_cgroup_has_the_limits_of_the_machine():
    assert " /sys/fs/cgroup cgroup2 " in text("/proc/mounts")
    same(int(text("/sys/fs/cgroup/memory.max")), int(text("/proc/meminfo").split()[1]) * 1024)
    same(text("/sys/fs/cgroup/cpuset.cpus.effective"), text("/sys/devices/system/cpu/online"))
    same(text("/sys/fs/cgroup/cpu.max"), "max 100000\n")
    assert str(os.getpid()) in text("/sys/fs/cgroup/cgroup.procs").split()


@guest_only("proc(5); containers mount /proc/sys read-only")
def test_settings_cannot_be_written():
    for path in "/proc/sys/vm/overcommit_memory", "/proc/meminfo", "/sys/kernel/mm/transparent_hugepage/enabled":
        with fails("EACCES"):
            os.open(path, os.O_WRONLY)


@guest_only("the host's tree is large, and changes while it is read")
def test_every_listed_name_exists_with_its_own_inode():
    seen = set()
    for top in "/proc", "/sys", "/dev":
        for directory, _, _ in os.walk(top):
            for entry in os.scandir(directory):
                if "/fd" in directory or entry.path == "/dev/shm":
                    continue
                status = os.lstat(entry.path)
                same((entry.inode(), entry.is_symlink()), (status.st_ino, stat.S_ISLNK(status.st_mode)))
                assert status.st_ino not in seen, entry.path
                seen.add(status.st_ino)
                if stat.S_ISREG(status.st_mode) and entry.name != "auxv":
                    assert "memfd" not in text(entry.path), entry.path


def test_devices():
    for name, minor in ("null", 3), ("zero", 5), ("full", 7), ("random", 8), ("urandom", 9):
        fd = os.open(f"/dev/{name}", os.O_RDWR)
        same((stat.S_ISCHR(os.fstat(fd).st_mode), os.fstat(fd).st_rdev), (True, os.makedev(1, minor)))
        data = os.pread(fd, 32, 5)
        same((len(data), any(data)), (0 if name == "null" else 32, "random" in name))
        same(os.lseek(fd, 9, os.SEEK_SET), 0)
    with fails("ENOSPC"):
        os.write(os.open("/dev/full", os.O_WRONLY), b"x")
    same(mmap.mmap(os.open("/dev/zero", os.O_RDWR), 4096)[:2], bytes(2))
    os.setsid()
    with fails("ENXIO"):
        os.open("/dev/tty", os.O_RDWR)
    same(output("sh", "-c", "echo a | cat /dev/stdin > /dev/stdout"), "a\n")


@guest_only("the tools' manuals; on a host they read every other process")
def test_process_tools_find_this_process():
    libc.prctl(15, b"wanted", 0, 0, 0)
    for command in ("ps", "aux"), ("ps", "-eLf"), ("top", "-bn1"), ("pgrep", "-x", "wanted"), ("lsof", "-p", str(os.getpid())):
        listing = output(*command)
        assert listing is None or str(os.getpid()) in listing.split(), (command, listing)
    listing = output("free", "-k")
    assert listing is None or text("/proc/meminfo").split()[1] in listing


@guest_only("the tools' manuals; on a host they read every other process")
def test_socket_tools_find_a_listener_and_its_process():
    listener = socket.create_server(("127.0.0.1", 0))
    port = listener.getsockname()[1]
    assert f":{port:04X}" in text("/proc/net/tcp")
    for command in ("ss", "-tunxlp"), ("lsof", "-Pn", "-i", f":{port}"):
        listing = output(*command)
        assert listing is None or (f"127.0.0.1:{port}" in listing and str(os.getpid()) in listing), listing


@guest_only("psutil's manual; it is not installed everywhere")
def test_psutil_reads_the_machine_and_its_processes():
    sys.path.append("/usr/lib/python3/dist-packages")
    try:
        import psutil
    except ImportError:
        return
    assert all(process.as_dict() for process in psutil.process_iter())
    own = psutil.Process()
    assert abs(own.create_time() - time.time()) < 2
    same((own.cwd(), own.ppid(), psutil.cpu_count(logical=False)), (os.getcwd(), os.getppid(), os.cpu_count()))
    for name in "cpu_times cpu_stats virtual_memory swap_memory disk_partitions disk_io_counters net_io_counters".split():
        assert getattr(psutil, name)(), name


def print_boot_id(_node):
    assert text("/proc/sys/kernel/random/uuid") != text("/proc/sys/kernel/random/uuid")
    print(text("/proc/sys/kernel/random/boot_id").strip(), flush=True)


@simulated("random(4)")
def test_each_machine_has_its_own_boot_id(simulator):
    same(len(set(simulator.call(print_boot_id, [{"at": "2s", "wait": True}], nodes=2))), 2)


def read_exactly(fd, size):
    data = b""
    while len(data) < size:
        data += os.read(fd, size - len(data))
    return data


def test_a_terminal_edits_and_echoes_lines():
    master, slave = os.openpty()
    assert os.path.samestat(os.stat(os.ttyname(slave)), os.fstat(slave))
    os.write(master, b"ab\x7fc\rnext\n\x04")
    same([os.read(slave, 99) for _ in range(3)], [b"ac\n", b"next\n", b""])
    same(read_exactly(master, 14), b"ab\b \bc\r\nnext\r\n")
    os.write(slave, b"out\n")
    os.close(slave)
    same(read_exactly(master, 5), b"out\r\n")
    with fails("EIO"):
        os.read(master, 1)


def test_a_raw_terminal_passes_bytes_through():
    master, slave = os.openpty()
    tty.setraw(slave)
    for source, sink in (master, slave), (slave, master):
        os.write(source, bytes(range(256)))
        same(read_exactly(sink, 256), bytes(range(256)))
    termios.tcsetwinsize(master, (24, 80))
    same(tuple(os.get_terminal_size(slave)), (80, 24))
    os.close(master)
    same(os.read(slave, 1), b"")
    with fails("EIO"):
        os.write(slave, b"x")


def test_a_controlling_terminal_sends_signals():
    for action, expected in (lambda fd: os.write(fd, b"\x03"), signal.SIGINT), (os.close, signal.SIGHUP):
        pid, master = os.forkpty()
        if pid == 0:
            signal.signal(expected, signal.SIG_DFL)
            os.write(os.open("/dev/tty", os.O_RDWR), b"x")
            signal.pause()
        same((os.read(master, 1), os.tcgetpgrp(master)), (b"x", pid))
        action(master)
        same(os.wait(), (pid, expected))
