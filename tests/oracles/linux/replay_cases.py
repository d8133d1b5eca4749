"""A run does not depend on the host, and a saved failure says which programs it ran."""

import contextlib
import ctypes
import json
import mmap
import os
import re
import resource
import shutil
import signal
import struct
import subprocess
import sys
import threading
import time

from kit import fails, guest_only, libc, same, simulated, syscall

MMAP = 9
ARCH_PRCTL, ARCH_GET_FS, ARCH_GET_CPUID, ARCH_SET_CPUID = 158, 0x1003, 0x1011, 0x1012
BRIEF = [{"at": "1s", "wait": True}]
# Prints what a program can learn of its start: its addresses, auxiliary vector, limits and signals.
PROBE = """#!/bin/sh
echo "$0 $PATH"; umask; ulimit -a; trap
LD_SHOW_AUXV=1 /bin/true; LD_TRACE_LOADED_OBJECTS=1 /bin/ls
exec sleep 1d
"""


def cpuid(leaf, subleaf=0):
    # push rbx; mov r8, rdx; mov eax, edi; mov ecx, esi; cpuid; store four registers at r8; pop rbx
    code = bytes.fromhex("53 4989d0 89f8 89f1 0fa2 418900 41895804 41894808 4189500c 5b c3")
    page = mmap.mmap(-1, 4096, mmap.MAP_PRIVATE, mmap.PROT_READ | mmap.PROT_WRITE | mmap.PROT_EXEC)
    page.write(code)
    out = (ctypes.c_uint32 * 4)()
    ctypes.CFUNCTYPE(None)(ctypes.addressof(ctypes.c_char.from_buffer(page)))(leaf, subleaf, out)
    return list(out)


def rejoin(simulator, *words, directory=None, environment=None, prefix=(), **options):
    return subprocess.run(
        [*prefix, simulator.rejoin, *words],
        cwd=directory or simulator.directory,
        env={**os.environ, **(environment or {})},
        capture_output=True,
        text=True,
        timeout=300,
        **options,
    )


def checkout(simulator, name, program, scripts, **fields):
    """Makes a directory with these scripts and a scenario, s.yaml."""
    directory = simulator.directory / name
    for path, text in scripts.items():
        (directory / path).parent.mkdir(parents=True, exist_ok=True)
        (directory / path).write_text(text)
        (directory / path).chmod(0o755)
    directory.mkdir(parents=True, exist_ok=True)
    scenario = {"format": 1, "cluster": {"nodes": 1, "system": {"program": program}}, "timeline": BRIEF, **fields}
    (directory / "s.yaml").write_text(json.dumps(scenario))
    return directory


def course(simulator, directory, **options):
    """The digest of a run, and its trace."""
    done = rejoin(simulator, "run", "s.yaml", "--format", "json", "--trace", directory=directory, **options)
    assert done.returncode == 0 and "AT_PHDR" in done.stderr, done.stdout + done.stderr
    return re.search(r'"digest": *"(\w+)"', done.stdout)[1], done.stderr


def same_course(one, other):
    for mine, theirs in zip(one[1].splitlines(), other[1].splitlines(), strict=False):
        same(mine, theirs)
    same(one[0], other[0])


def test_arch_prctl_reads_the_thread_pointer():
    base = ctypes.c_uint64()
    syscall(ARCH_PRCTL, ARCH_GET_FS, ctypes.byref(base))
    libc.pthread_self.restype = ctypes.c_uint64
    same(base.value, libc.pthread_self())
    same(syscall(ARCH_PRCTL, ARCH_GET_CPUID, 0), 1)
    with fails("EINVAL"):
        syscall(ARCH_PRCTL, 0x1FFF, 0)


@guest_only("arch_prctl(2), for a processor without CPUID faulting")
def test_a_program_cannot_switch_cpuid():
    for value in 0, 1:
        with fails("ENODEV"):
            syscall(ARCH_PRCTL, ARCH_SET_CPUID, value)


@guest_only("the values that rejoin has chosen")
def test_the_auxiliary_vector_is_fixed():
    libc.getauxval.restype = ctypes.c_uint64
    at_pagesz, at_uid, at_clktck, at_hwcap2, at_rseq_align, at_minsigstksz = 6, 11, 17, 26, 28, 51
    expected = {at_pagesz: 4096, at_uid: 1000, at_clktck: 100, at_hwcap2: 0, at_rseq_align: 0, at_minsigstksz: 11952}
    same({key: libc.getauxval(key) for key in expected}, expected)


def map_anywhere(size, descriptor=-1, protection=mmap.PROT_READ):
    return syscall(MMAP, 0, size, protection, mmap.MAP_PRIVATE | (mmap.MAP_ANONYMOUS if descriptor < 0 else 0), descriptor, 0)


@guest_only("newer kernels align these for huge pages, on some file systems")
def test_large_mappings_are_not_aligned():
    file = os.open(sys.executable, os.O_RDONLY)
    above = map_anywhere((64 << 20) + 4096)
    for size, descriptor in (64 << 20, -1), ((64 << 20) + 1, -1), (64 << 20, file), (1 << 32, -1):
        address = map_anywhere(size, descriptor)
        same(above - address, -(-size // 4096) * 4096)
        same(ctypes.string_at(address, 4), b"\0" * 4 if descriptor < 0 else b"\x7fELF")
        above = address


def test_large_mappings_fail_like_small_ones():
    for size in 1 << 47, -1:
        with fails("ENOMEM"):
            map_anywhere(size)
    with fails("EBADF"):
        map_anywhere(4 << 20, 999)


def test_threads_map_large_files_at_the_same_time():
    file = os.open(sys.executable, os.O_RDONLY)
    addresses = []
    threads = [threading.Thread(target=lambda: addresses.extend(map_anywhere(4 << 20, file) for _ in range(30))) for _ in range(4)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    same(len(set(addresses)), 120)


@guest_only("hosts have any time zone")
def test_the_time_zone_is_utc_without_an_environment():
    same(subprocess.check_output(["/bin/date", "+%Z %z"], env={}), b"UTC +0000\n")


@guest_only("hosts have any libraries")
def test_the_linker_cache_has_a_fixed_size():
    same(os.path.getsize("/etc/ld.so.cache"), 1 << 20)
    assert b"libc.so.6" in subprocess.check_output(["/sbin/ldconfig", "-p"])


def print_processor():
    _, ebx, ecx, edx = cpuid(0)
    brand = b"".join(struct.pack("4I", *cpuid(0x80000002 + part)) for part in range(3))
    basic, seventh = cpuid(1), cpuid(7)
    bits = {"sse2": basic[3] >> 26, "avx": basic[2] >> 28, "avx2": seventh[1] >> 5, "rdrand": basic[2] >> 30}
    bits |= {"rdseed": seventh[1] >> 18, "rdpid": seventh[2] >> 22, "rtm": seventh[1] >> 11, "avx512f": seventh[1] >> 16}
    with open("/proc/cpuinfo") as file:
        listed = dict(re.findall(r"^(.*?)\s*: (.*)$", file.read(), re.MULTILINE))
    same({name for name in bits if bits[name] & 1}, set(listed["flags"].split()) & set(bits))
    same([struct.pack("3I", ebx, edx, ecx).decode(), brand.rstrip(b"\0").decode()], [listed["vendor_id"], listed["model name"]])
    print(*(name for name in bits if bits[name] & 1), flush=True)


def print_processor_everywhere(_node):
    print_processor()
    if os.fork() == 0:
        print_processor()
        os.execv(sys.executable, [sys.executable, "-BS", "/app/replay_cases.py"])


def has_fixed_processor(simulator):
    return "warning: this host" not in simulator.run("sleep 1d", BRIEF).stderr


@simulated("the processor that rejoin has chosen")
def test_the_processor_is_fixed_also_after_fork_and_execve(simulator):
    if has_fixed_processor(simulator):
        same(simulator.call(print_processor_everywhere, BRIEF), ["sse2 avx avx2"] * 3)


def print_random_device(_node):
    library = ctypes.CDLL("libstdc++.so.6")
    device = ctypes.create_string_buffer(8192)
    token = ctypes.create_string_buffer(b"default")
    string = (ctypes.c_uint64 * 4)(ctypes.addressof(token), len(token.value))
    library._ZNSt13random_device7_M_initERKNSt7__cxx1112basic_stringIcSt11char_traitsIcESaIcEEE(device, string)
    print([library._ZNSt13random_device9_M_getvalEv(device) for _ in range(2)])


@simulated("libstdc++ uses RDSEED or RDRAND if CPUID shows them")
def test_std_random_device_replays(simulator):
    if has_fixed_processor(simulator):
        same(len(simulator.call(print_random_device, BRIEF, "--verify")), 1)


@simulated("the manual")
def test_a_host_that_does_not_trap_cpuid_warns_once(simulator):
    directory = checkout(simulator, "untrapped", "sleep 1d", {})
    for words in ["run", "s.yaml", "s.yaml"], ["fuzz", "s.yaml", "--runs", "2"]:
        done = rejoin(simulator, *words, directory=directory, environment={"REJOIN_CPUID": "host"})
        same((done.returncode, done.stderr.count("warning: this host does not trap CPUID")), (0, 1))
    same(rejoin(simulator, "validate", "t0-t5", environment={"REJOIN_CPUID": "host"}).stderr, "")


@simulated("the manual")
def test_the_digest_does_not_depend_on_the_checkout(simulator):
    def run_in(name, program, script):
        directory = checkout(simulator, f"{name}/scenarios", program, {script: PROBE})
        place = (directory / script).parent.resolve()
        return course(simulator, directory, environment={"HOME": str(directory), "PATH": f"{place}:/bin"})

    for number, (program, script) in enumerate([("./probe", "probe"), ("probe", "tools/probe"), ("probe", "../bin/probe")]):
        same_course(run_in(f"a{number}", program, script), run_in(f"a-much-longer-name-{number}", program, script))


@simulated("the manual")
def test_the_digest_does_not_depend_on_what_rejoin_inherits(simulator):
    def change_everything():
        os.umask(0o77)
        os.sched_setaffinity(0, [max(os.sched_getaffinity(0))])
        signal.signal(signal.SIGUSR1, signal.SIG_IGN)
        signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR2])
        libc.personality(0x200000)  # ADDR_COMPAT_LAYOUT
        for limit, value in (resource.RLIMIT_NOFILE, 200), (resource.RLIMIT_STACK, 1 << 30):
            with contextlib.suppress(ValueError):
                resource.setrlimit(limit, (value, resource.getrlimit(limit)[1]))

    directory = checkout(simulator, "inherited", "./probe", {"probe": PROBE})
    other = {"TZ": "Asia/Tokyo", "LANG": "POSIX", "UNUSED": "x" * 5000}
    same_course(course(simulator, directory), course(simulator, directory, environment=other, preexec_fn=change_everything))


@simulated("the manual")
def test_the_digest_does_not_depend_on_the_size_of_the_linker_cache(simulator):
    directory = checkout(simulator, "cache", "./probe", {"probe": PROBE})
    longer = simulator.directory / "longer.cache"
    shutil.copyfile("/etc/ld.so.cache", longer)
    os.truncate(longer, longer.stat().st_size + 9000)
    prefix = ["unshare", "-rm", "sh", "-c", f'mount --bind {longer} /etc/ld.so.cache && exec "$@"', "sh"]
    if shutil.which("unshare") and subprocess.run([*prefix, "true"], capture_output=True).returncode == 0:
        same_course(course(simulator, directory), course(simulator, directory, prefix=prefix))


def words_of(done):
    return " ".join(done.stdout.split())


@simulated("the manual")
def test_a_replay_names_the_file_that_has_changed(simulator):
    script = "#!/bin/sh\nLD_PRELOAD=/app/libextra.so /bin/true\nexit 1\n"
    directory = checkout(simulator, "saved", "./server", {"server": script})
    with open("/proc/self/maps") as maps:
        shutil.copyfile(re.search(r"/\S*/libc\.so\.6", maps.read())[0].replace("libc.so", "libm.so"), directory / "libextra.so")
    same(rejoin(simulator, "fuzz", "s.yaml", "--runs", "1", directory=directory).returncode, 1)
    saved = sorted(directory.glob("results/**/s*.yaml"))
    same([file.name for file in saved], ["schedule.yaml", "shrunk.yaml"])
    for file in saved:
        paths = re.findall(r'- "[0-9a-f]{16} (.*)"', file.read_text())
        for path in "/app/server", "/app/libextra.so", os.path.realpath("/bin/sh"), os.path.realpath("/lib64/ld-linux-x86-64.so.2"):
            assert path in paths, (path, paths)

    def replay():
        done = rejoin(simulator, "run", saved[1], directory=directory)
        same(done.returncode, 1)
        return words_of(done)

    assert "another course" not in replay()
    with open(directory / "libextra.so", "ab") as library:
        library.write(b"\0")
    expected = "/app/libextra.so has changed since this failure was saved"
    assert expected in replay()
    assert expected in words_of(rejoin(simulator, "fuzz", "s.yaml", "--runs", "1", directory=directory))
    saved[1].write_text(saved[1].read_text().split("  hashes:")[0])
    assert "saved without the hashes of its programs" in replay()


def print_affinity(_node):
    print(sorted(os.sched_getaffinity(0)), libc.sched_getcpu())


@simulated("the manual")
def test_a_program_does_not_see_the_host_s_cores(simulator):
    same(simulator.call(print_affinity, BRIEF, system={"processors": 3}), ["[0, 1, 2] 0"])


def allowed_cores(process):
    """Of a process and of its children."""
    with open(f"/proc/{process}/task/{process}/children") as file:
        return [os.sched_getaffinity(each) for each in [process, *map(int, file.read().split())]]


@simulated("the manual")
def test_the_supervisor_and_its_guests_share_one_core(simulator):
    if not os.path.exists(f"/proc/self/task/{os.getpid()}/children"):
        return
    directory = checkout(simulator, "pinned", "sh -c 'while :; do echo > /dev/null; done'", {}, timeline=[{"at": "60s", "wait": True}])
    run = subprocess.Popen([simulator.rejoin, "run", "s.yaml"], cwd=directory, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL,
                           env=os.environ | {"REJOIN_PROGRESS": "off"})  # Another child would print the progress.
    try:
        for _ in range(3000):
            with contextlib.suppress(ProcessLookupError):
                cores = allowed_cores(run.pid)
                if len(cores) == 2 and len(cores[0]) == 1 and cores[0] == cores[1]:
                    return
            time.sleep(0.01)
        raise AssertionError(f"no common core: {cores}")
    finally:
        run.kill()
        run.wait()


if __name__ == "__main__":
    print_processor()
