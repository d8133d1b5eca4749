"""sources_alone.py BUILD_DIR: every source file compiles by itself, without a warning from clang 16.

A file is normally compiled with its whole library, and could use a neighbour's includes or local
names unnoticed. It would then break as soon as somebody edits it, because ./dev compiles edited
files separately.
"""

import json
import os
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
BUILD = Path(sys.argv[1]).resolve()
OPTIONS = [
    "-DCMAKE_CXX_COMPILER=clang++-16",
    "-DCMAKE_CXX_COMPILER_LAUNCHER=env",  # clang rejects a header that was precompiled elsewhere
    "-DCMAKE_BUILD_TYPE=None",
    "-DREJOIN_UNITY=OFF",
    "-DREJOIN_TESTS=ON",
    "-DREJOIN_WERROR=ON",
]


def compiles(command):
    return subprocess.run(f"{command} -fsyntax-only -Qunused-arguments", shell=True, cwd=BUILD).returncode == 0


subprocess.run(["cmake", "-S", ROOT, "-B", BUILD, "-G", "Ninja", *OPTIONS], check=True)
subprocess.run(["cmake", "--build", BUILD, "--target", "rejoin_precompiled"], check=True)
commands = {
    entry["file"]: entry["command"]
    for entry in json.loads((BUILD / "compile_commands.json").read_text())
    # The playground's own files compile only for WebAssembly.
    if entry["file"].endswith(".cpp") and "/sim/play/wasm/" not in entry["file"]
}
with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
    results = list(pool.map(compiles, commands.values()))
print(f"{len(results)} files, {results.count(False)} failures")
sys.exit(0 if results and all(results) else 1)
