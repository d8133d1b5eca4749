"""execve and execveat."""

import ctypes
import fcntl
import mmap
import os
import shutil
import signal
import socket
import struct
import subprocess
import sys
import threading
import time

from kit import fails, libc, same, simulated, syscall

EXECVE, EXECVEAT = 59, 322
AT_FDCWD, AT_SYMLINK_NOFOLLOW, AT_EMPTY_PATH = -100, 0x100, 0x1000
AT_EXECFN = 31
SHOW_NAME = b'#!/bin/sh\necho "$0" "$@"\n'


def write(name, content, mode=0o755):
    with open(name, "wb") as file:
        file.write(content)
    os.chmod(name, mode)
    return name


def read(name):
    with open(name, "rb") as file:
        return file.read()


def strings(*words):
    return (ctypes.c_char_p * (len(words) + 1))(*words, None)


def execve(path, *words):
    syscall(EXECVE, path, strings(*words), strings())


def execveat(directory, path, flags, *words):
    syscall(EXECVEAT, directory, path, strings(*words), strings(), flags)


def output_of(start):
    """Calls `start` in a child, and returns what the program that it executes prints."""
    reader, writer = os.pipe()
    child = os.fork()
    if child == 0:
        os.dup2(writer, 1)
        try:
            start()
        except OSError as error:
            print(error, flush=True)
        os._exit(1)
    os.close(writer)
    with open(reader) as file:
        text = file.read()
    assert os.waitpid(child, 0)[1] == 0, text
    return text.rstrip("\n")


def with_linker(path):
    """The bytes of `true`, with another dynamic linker."""
    usual = b"/lib64/ld-linux-x86-64.so.2"
    return read("/bin/true").replace(usual, path.ljust(len(usual), b"\0"), 1)


def test_a_written_script_runs_under_the_name_that_it_was_given():
    os.mkdir("bin")
    write("bin/hook", SHOW_NAME)
    os.symlink("bin/hook", "link")
    for name in b"./bin/hook", b"bin/../bin//hook", b"link":
        same(output_of(lambda name=name: execve(name, b"dropped", b"a")), name.decode() + " a")


def test_a_written_elf_file_runs():
    shutil.copy("/bin/sh", "shell")
    same(output_of(lambda: execve(b"shell", b"sh", b"-c", b"readlink /proc/$$/exe; :")), os.path.abspath("shell"))


def test_a_running_program_outlives_its_file():
    shutil.copy("/bin/sh", "shell")
    same(output_of(lambda: execve(b"shell", b"sh", b"-c", b"/bin/rm shell; echo alive")), "alive")


def test_a_program_that_was_removed_can_execute_itself():
    shutil.copy("/bin/sh", "shell")
    command = b"/bin/rm shell; exec /proc/self/exe -c 'echo again'"
    same(output_of(lambda: execve(b"shell", b"sh", b"-c", command)), "again")


def test_the_first_line_has_at_most_one_argument():
    for line, expected in [
        (b"#!/bin/echo\n", "s x"),
        (b"#!/bin/echo", "s x"),
        (b"#! \t/bin/echo \t a  b\t \nc\n", "a  b s x"),
        (b"#!/bin/echo a\0b\n", "a s x"),
        (b"#!/bin/echo " + b"a" * 300 + b"\n", "a" * 243 + " s x"),
    ]:
        write("s", line)
        same(output_of(lambda: execve(b"s", b"s", b"x")), expected)


def test_an_interpreter_may_be_a_script_up_to_a_limit():
    write("0", b"#!/bin/echo\n")
    for level in range(1, 6):
        write(str(level), b"#!%d\n" % (level - 1))
    same(output_of(lambda: execve(b"4", b"4")), "0 1 2 3 4")
    with fails("ELOOP"):
        execve(b"5", b"5")


def test_a_bad_path_fails():
    os.mkdir("directory")
    os.mkfifo("fifo", 0o755)
    os.symlink("loop", "loop")
    write("plain", SHOW_NAME, 0o644)
    write("for-others", SHOW_NAME, 0o655)
    os.mkdir("closed")
    write("closed/script", SHOW_NAME)
    os.chmod("closed", 0o600)
    for error, paths in {
        "ENOENT": [b"", b"missing"],
        "EACCES": [b"directory", b"fifo", b"plain", b"for-others", b"closed/script", b"/dev/null", b"/etc/passwd"],
        "ENOTDIR": [b"plain/x", b"/bin/true/"],
        "ELOOP": [b"loop"],
        "ENAMETOOLONG": [b"x" * 256, b"x/" * 2048],
    }.items():
        for path in paths:
            with fails(error):
                execve(path, b"x")
    os.chmod("closed", 0o700)


def test_a_bad_file_fails():
    elf = read("/bin/true")
    write("plain", SHOW_NAME, 0o644)
    write("text", b"#" * 100)
    relocatable = elf[:16] + struct.pack("H", 1) + elf[18:]
    for error, contents in {
        "ENOEXEC": [b"", b"echo\n", b"#!\n", b"#!  \n", b"#!/" + b"x" * 300, elf[:40], elf[:70], relocatable],
        "ENOENT": [b"#!/missing\n", b"#!/bin/sh\r\n", with_linker(b"/missing")],
        "EACCES": [b"#!plain\n", b"#!/\n", with_linker(b"plain")],
        "ELIBBAD": [with_linker(b"text")],
    }.items():
        for content in contents:
            write("bad", content)
            with fails(error):
                execve(b"bad", b"x")


def test_a_file_is_not_written_and_executed_at_once():
    shutil.copy("/bin/cat", "cat")
    with open("cat", "ab"), fails("ETXTBSY"):
        execve(b"cat", b"cat", b"missing")
    with subprocess.Popen(["./cat"], stdin=subprocess.PIPE):
        for attempt in lambda: os.open("cat", os.O_WRONLY), lambda: os.truncate("cat", 0):
            with fails("ETXTBSY"):
                attempt()
    os.truncate("cat", 0)


def test_bad_addresses_fail():
    wild = (ctypes.c_void_p * 2)(8, None)
    good = strings(b"true")
    for path, arguments, environment in (8, good, 0), (b"/bin/false", 8, 0), (b"/bin/false", wild, 0), (b"/bin/false", good, wild):
        with fails("EFAULT"):
            syscall(EXECVE, path, arguments, environment)


def test_arguments_are_limited():
    longest = b"x" * (128 * 1024 - 1)
    same(output_of(lambda: execve(b"/bin/sh", b"sh", b"-c", b"echo ${#0} $#", *[longest] * 4)), "131071 3")
    with fails("E2BIG"):
        execve(b"/bin/false", longest + b"x")
    with fails("E2BIG"):
        execve(b"/bin/false", *[longest] * 49)


def test_no_arguments_become_one_empty_argument():
    write("s", SHOW_NAME)
    same(output_of(lambda: syscall(EXECVE, b"s", 0, 0)), "s")

    def start_shell():
        os.dup2(os.open(write("input", b'echo "[$0]"\n'), os.O_RDONLY), 0)
        execve(b"/bin/sh")

    same(output_of(start_shell), "[]")


def test_the_environment_is_passed_as_it_is():
    same(output_of(lambda: syscall(EXECVE, b"/usr/bin/env", strings(b"env"), strings(b"A=1", b"", b"B"))), "A=1\n\nB")


def test_the_auxiliary_vector_has_the_name_that_was_given():
    code = f"import ctypes; f = ctypes.CDLL(None).getauxval; f.restype = ctypes.c_char_p; print(f({AT_EXECFN}).decode())"
    write("s", f"#!{sys.executable} -S\n{code}\n".encode())
    same(output_of(lambda: execve(b"./s", b"x")), "./s")


def test_a_process_is_named_after_the_path_that_was_given():
    write("a-rather-long-script-name", b"#!/bin/sh\nread name < /proc/self/comm; echo $name\n")
    same(output_of(lambda: execve(b"./a-rather-long-script-name", b"x")), "a-rather-long-s")


def test_a_descriptor_can_be_executed():
    shutil.copy("/bin/echo", "echo")
    memory = os.memfd_create("echo")
    os.write(memory, read("/bin/echo"))
    descriptors = [os.open("/bin/echo", os.O_RDONLY), os.open("echo", os.O_PATH), memory]
    os.unlink("echo")
    for descriptor in descriptors:
        same(output_of(lambda d=descriptor: execveat(d, b"", AT_EMPTY_PATH, b"echo", b"ran")), "ran")
        same(output_of(lambda d=descriptor: execve(b"/proc/self/fd/%d" % d, b"echo", b"ran")), "ran")


def test_a_script_that_is_reached_by_a_descriptor_needs_it_afterwards():
    file = os.open(write("s", SHOW_NAME), os.O_RDONLY)
    directory = os.open(".", os.O_RDONLY)
    for descriptor, path, name in (file, b"", f"/dev/fd/{file}"), (directory, b"s", f"/dev/fd/{directory}/s"):
        with fails("ENOENT"):
            execveat(descriptor, path, AT_EMPTY_PATH, b"x")
        os.set_inheritable(descriptor, True)
        same(output_of(lambda d=descriptor, p=path: execveat(d, p, AT_EMPTY_PATH, b"x")), name)


def test_execveat_checks_its_descriptor_and_flags():
    os.symlink("/bin/false", "link")
    file = os.open("/bin/false", os.O_RDONLY)
    for error, directory, path, flags in [
        ("EINVAL", AT_FDCWD, b"link", 1),
        ("ELOOP", AT_FDCWD, b"link", AT_SYMLINK_NOFOLLOW),
        ("EBADF", 999, b"link", 0),
        ("ENOTDIR", file, b"link", 0),
        ("ENOENT", file, b"", 0),
        ("EACCES", AT_FDCWD, b"", AT_EMPTY_PATH),
        ("EACCES", os.pipe()[0], b"", AT_EMPTY_PATH),
    ]:
        with fails(error):
            execveat(directory, path, flags, b"x")
    same(output_of(lambda: execveat(999, b"/bin/echo", 0, b"echo", b"ran")), "ran")


def test_any_descriptor_number_survives_and_works():
    write("data", b"mapped")
    numbers = [3, 4, 5, 1020, 1021, 1022, 1023]

    def start():
        source = fcntl.fcntl(os.open("data", os.O_RDONLY), fcntl.F_DUPFD, 100)
        for number in numbers:
            os.dup2(source, number)
            same(mmap.mmap(number, 0, prot=mmap.PROT_READ)[:], b"mapped")
        execve(b"/bin/cat", b"cat", *(b"/dev/fd/%d" % number for number in numbers))

    same(output_of(start), "mapped" * len(numbers))
    one, other = socket.socketpair()
    high = socket.socket(fileno=os.dup2(one.fileno(), 1023))
    high.sendmsg([b"sent"])
    same(other.recv(10), b"sent")


def test_a_program_starts_without_descriptors_of_its_own():
    code = b"import os; print(sorted(map(int, os.listdir('/proc/self/fd'))))"
    same(output_of(lambda: execve(sys.executable.encode(), sys.executable.encode(), b"-S", b"-c", code)), "[0, 1, 2, 3]")


def test_any_thread_can_execute_after_a_failed_attempt():
    write("s", b"#!/bin/sh\necho $$\n")

    def attempt():
        with fails("ENOEXEC"):
            execve(write("bad", b"\x7fELF").encode(), b"x")
        execve(b"s", b"s")

    def start():
        print(os.getpid(), flush=True)
        threading.Thread(target=time.sleep, args=[100]).start()
        threading.Thread(target=attempt).start()
        time.sleep(100)

    before, after = output_of(start).split()
    same(after, before)


def test_blocked_and_pending_signals_survive():
    def start():
        signal.pthread_sigmask(signal.SIG_SETMASK, [signal.SIGUSR1])
        os.kill(os.getpid(), signal.SIGUSR1)
        code = "from signal import *; print(*map(int, pthread_sigmask(SIG_BLOCK, [])), *map(int, sigpending()))"
        os.execv(sys.executable, [sys.executable, "-S", "-c", code])

    same(output_of(start), "10 10")


def test_posix_spawn_starts_a_written_script_and_reports_errors():
    same(os.waitpid(os.posix_spawn(write("s", b"#!/bin/sh\nexit 3\n"), ["s"], {}), 0)[1], 3 << 8)
    with fails("ENOEXEC"):
        os.posix_spawn(write("s", b"exit 3\n"), ["s"], {})


def test_programs_that_start_together_get_their_own_arguments():
    script = "for n in 1 2 3 4 5 6 7 8 9; do /bin/echo $n | /bin/cat - | /usr/bin/tr 0-9 a-j & done; wait"
    for _ in range(4):
        same(sorted(subprocess.check_output(["/bin/sh", "-c", script], text=True).split()), list("bcdefghij"))


def run_installed_script(_node):
    if not os.path.exists("s"):
        write("s", b"#!/bin/sh\necho $1\n")
        libc.sync()
        subprocess.run(["./s", "first"], check=True)
    else:
        subprocess.run(["./s", "again"], check=True)


@simulated("execve(2), sync(2)")
def test_a_synced_script_runs_after_a_power_failure(simulator):
    timeline = [{"at": "2s", "crash": {"target": "node-1"}}, {"at": "3s", "restart": {"target": "node-1"}}, {"at": "6s", "wait": True}]
    same(simulator.call(run_installed_script, timeline), ["first", "again"])
