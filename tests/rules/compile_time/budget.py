"""budget.py OBJECTS FLAVOUR: each part stays within its budget of compile time.

The measure is the machine code that the compiler emits for the part, including every copy of a
template. It is the same on every host, and compile time grows with it. OBJECTS has a line
`PART PATH` for each object file. Before you raise a budget, try to remove what made it grow: see
sim/manual/internals/contributing.md#compile-time.
"""

import subprocess
import sys
from collections import Counter
from pathlib import Path

# In KiB, for the quick build of g++ 12 on x86-64, without and with REJOIN_OPTIMIZE_CORE.
BUDGETS = {
    "plain": {"runner": 7300, "search": 5250, "servers": 2450},
    "optimized": {"runner": 8250, "search": 5400, "servers": 2450},
}


def code_bytes(path: str) -> int:
    sections = (line.split() for line in subprocess.check_output(["size", "-A", path], text=True).splitlines())
    return sum(int(words[1]) for words in sections if words and words[0].startswith(".text"))


def main(objects: str, flavour: str) -> int:
    if flavour not in BUDGETS:
        print("skipped: the budgets are for the quick build of g++ 12 on x86-64")
        return 77
    sizes: Counter[str] = Counter()
    for line in Path(objects).read_text().splitlines():
        part, _, path = line.partition(" ")
        # An edited file is compiled alone, with its own copies of the templates.
        if "/Unity/" in path:
            sizes[part] += code_bytes(path)
    for part, budget in BUDGETS[flavour].items():
        print(f"{part}: {sizes[part] // 1024} of {budget} KiB")
    return int(not all(0 < sizes[part] // 1024 <= budget for part, budget in BUDGETS[flavour].items()))


sys.exit(main(*sys.argv[1:]))
