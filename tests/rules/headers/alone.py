"""alone.py COMPILER INCLUDE_DIRECTORIES [--sample]: every header compiles alone, and all compile together.

With --sample, only today's share of the headers is compiled alone.

Parsing the standard library takes nearly all the time. A header that includes one of BASES, directly
or not, is therefore compiled with the largest such base precompiled, which declares nothing it would lack.
"""

import functools
import os
import re
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "support/runner"))
from sample import share_of, today

ROOT = Path(__file__).resolve().parents[3]
BASES = [
    "model/facts.hpp",
    "model/run_record.hpp",
    "model/schedule.hpp",
    "model/time.hpp",
    "model/wire.hpp",
    "protocols/store/store.hpp",
    "sim/explore/trial.hpp",
    "sim/invariants/world.hpp",
    "sim/kernel/kernel.hpp",
    "sim/scenario/scenario.hpp",
    "sim/servers/linux/filesystem/inode.hpp",
    "sim/system/observer.hpp",
]


@functools.cache
def included_by(header: str) -> frozenset[str]:
    direct = re.findall(r'^#include "(.+)"', (ROOT / header).read_text(encoding="utf-8"), re.MULTILINE)
    return frozenset(direct).union(*map(included_by, direct))


def main(compiler: str, directories: str, *flags: str) -> int:
    command = [compiler, "-std=c++20", "-Wall", "-Wextra", "-Wshadow", "-Wconversion", "-Werror", f"-I{ROOT}"]
    command += [f"-idirafter{directory}" for directory in directories.split(";") if directory]
    folders = ("model", "protocols", "sim", "reports")
    headers = sorted(str(path.relative_to(ROOT)) for folder in folders for path in (ROOT / folder).rglob("*.hpp"))
    alone = share_of(today(), headers) if "--sample" in flags else headers

    with tempfile.TemporaryDirectory() as scratch, ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:

        def precompile(base: str) -> str:
            wrapper = Path(scratch, base.replace("/", "_"))
            wrapper.write_text(f'#include "{base}"\n')
            subprocess.run([*command, "-x", "c++-header", wrapper, "-o", f"{wrapper}.gch"], check=True)
            return f"-include{wrapper}"

        def compiles(together: list[str]) -> bool:
            base = [flag for base, flag in precompiled.items() if base in included_by(together[0])][:1]
            source = "".join(f'#include "{header}"\n' for header in together)
            check = [*command, *base, "-fsyntax-only", "-x", "c++", "-"]
            return subprocess.run(check, input=source, text=True).returncode == 0

        bases = sorted(BASES, key=lambda base: len(included_by(base)), reverse=True)
        precompiled = dict(zip(bases, pool.map(precompile, bases), strict=True))
        # Together as well: two classes of one name would link, and run each other's functions.
        results = list(pool.map(compiles, [headers, *([header] for header in alone)]))
    print(f"{len(alone)} of {len(headers)} headers compiled alone, {results.count(False)} failures")
    return 0 if headers and all(results) else 1


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
