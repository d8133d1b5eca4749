"""sources_alone.py BUILD_DIR [--sample]: every source file compiles by itself, without a warning from clang 16.

With --sample, only today's share of the files is compiled.

A file is normally compiled with its whole library, and could use a neighbour's includes or local
names unnoticed. It would then break as soon as somebody edits it, because ./dev compiles edited
files separately. A file that has passed is checked again only when it or one of its headers changes.

Headers take much of the time. Files that include the same large header, directly or not, therefore
share a precompiled copy of it, which declares nothing that they do not include. It comes first, so this
does not check the order of includes; rules/headers checks that each header compiles by itself.
"""

import hashlib
import json
import os
import re
import subprocess
import sys
import tempfile
from collections import Counter, defaultdict
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "rules/lint"))
sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "support/runner"))
from lint import inputs
from sample import share_of, today

ROOT = Path(__file__).resolve().parents[3]
BUILD = Path(sys.argv[1]).resolve()
OPTIONS = [
    "-DCMAKE_C_COMPILER=clang-16",
    "-DCMAKE_CXX_COMPILER=clang++-16",
    "-DCMAKE_CXX_COMPILER_LAUNCHER=env",  # clang rejects a header that was precompiled elsewhere
    "-DCMAKE_BUILD_TYPE=None",
    "-DREJOIN_UNITY=OFF",
    "-DREJOIN_TESTS=ON",
    "-DREJOIN_WERROR=ON",
]
SHARERS_MIN = 4  # fewer files do not pay for a precompiled header
COMMON_HEADER = re.compile(r" -Xclang -include-pch -Xclang \S+ -Xclang -include -Xclang \S+")


def clang(flags, rest):
    return subprocess.call(f"{flags} -Qunused-arguments {rest}", shell=True, cwd=BUILD) == 0


def stamp(file, flags):
    contents = b"".join(Path(name).read_bytes() for name in inputs(file))
    return BUILD / "passed" / hashlib.sha256(f"{flags} {file}".encode() + contents).hexdigest()


def batches(flags_by_file):
    """Groups the files by their flags and by their largest shared header, if they have one."""
    headers = {file: inputs(file)[1:] for file in flags_by_file}
    users = Counter((flags, header) for file, flags in flags_by_file.items() for header in headers[file])
    groups = defaultdict(list)
    for file, flags in flags_by_file.items():
        shared = [header for header in headers[file] if users[flags, header] >= SHARERS_MIN]
        groups[flags, max(shared, key=lambda header: len(inputs(header)), default=None)].append(file)
    return sorted(groups.items(), key=lambda group: -len(group[1]))


def failures(batch):
    (flags, header), files = batch
    with tempfile.TemporaryDirectory() as scratch:
        faster = flags
        if header and len(files) >= SHARERS_MIN and COMMON_HEADER.search(flags):
            wrapper = Path(scratch, "shared.hpp")
            wrapper.write_text(f'#include "{header}"\n')
            if clang(flags, f"-fpch-instantiate-templates -x c++-header {wrapper} -o {wrapper}.pch"):
                faster = COMMON_HEADER.sub(f" -Xclang -include-pch -Xclang {wrapper}.pch", flags)
        failed = []
        for file in files:
            passed = stamp(file, flags)  # before the file can be edited
            if clang(faster, f"-fsyntax-only '{file}'"):
                passed.touch()
            else:
                failed.append(file)
        return failed


subprocess.run(["cmake", "-S", ROOT, "-B", BUILD, "-G", "Ninja", *OPTIONS], check=True)
subprocess.run(["cmake", "--build", BUILD, "--target", "rejoin_precompiled"], check=True)
os.chdir(ROOT)
(BUILD / "passed").mkdir(exist_ok=True)
everything = {
    entry["file"]: entry["command"].rpartition(" -o ")[0]
    for entry in json.loads((BUILD / "compile_commands.json").read_text())
    # The playground's own files compile only for WebAssembly.
    if entry["file"].endswith(".cpp") and "/sim/play/wasm/" not in entry["file"]
}
chosen = batches(everything)
if "--sample" in sys.argv:
    chosen = share_of(today(), chosen)
pending = [(shared, [file for file in files if not stamp(file, shared[0]).exists()]) for shared, files in chosen]
with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
    broken = [file for failed in pool.map(failures, pending) for file in failed]
count = sum(len(files) for _, files in chosen)
print(*broken, f"{count} of {len(everything)} files checked, {len(broken)} failures", sep="\n")
sys.exit(0 if everything and not broken else 1)
