"""sources_alone.py BUILD_DIR: every source file compiles by itself, without a warning from clang 16.

A file is normally compiled with its whole library, and could use a neighbour's includes or local
names unnoticed. It would then break as soon as somebody edits it, because ./dev compiles edited
files separately. A file that has passed is checked again only when it or one of its headers changes.
"""

import hashlib
import json
import os
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "rules/lint"))
from lint import inputs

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


def compiles(file, command):
    contents = b"".join(Path(name).read_bytes() for name in inputs(file))
    stamp = BUILD / "passed" / hashlib.sha256(command.encode() + contents).hexdigest()
    if not stamp.exists() and subprocess.call(f"{command} -fsyntax-only -Qunused-arguments", shell=True, cwd=BUILD):
        return False
    stamp.touch()
    return True


subprocess.run(["cmake", "-S", ROOT, "-B", BUILD, "-G", "Ninja", *OPTIONS], check=True)
subprocess.run(["cmake", "--build", BUILD, "--target", "rejoin_precompiled"], check=True)
os.chdir(ROOT)
(BUILD / "passed").mkdir(exist_ok=True)
commands = {
    entry["file"]: entry["command"]
    for entry in json.loads((BUILD / "compile_commands.json").read_text())
    # The playground's own files compile only for WebAssembly.
    if entry["file"].endswith(".cpp") and "/sim/play/wasm/" not in entry["file"]
}
with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
    results = list(pool.map(compiles, commands, commands.values()))
print(f"{len(results)} files, {results.count(False)} failures")
sys.exit(0 if results and all(results) else 1)
