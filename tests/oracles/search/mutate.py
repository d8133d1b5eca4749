"""Gives each of a seeded sample of mechanical mutants of protocols/ 20 seconds of `rejoin fuzz everything`.

All mutants are compiled into one program, and the variable REJOIN_MUTANT selects one.
"""

import argparse
import json
import os
import random
import re
import subprocess
import sys
import tempfile
from pathlib import Path

from mutants import Mutant, mutants_of
from variant import ROOT, Variant, sources

SECONDS = 20
# A run may not touch files, and its process is killed. So it leaves its mark in a shared mapping.
SWITCH = """
#include <cstdlib>
#include <fcntl.h>
#include <sys/mman.h>
static const int selected_mutant = std::getenv("REJOIN_MUTANT") ? std::atoi(std::getenv("REJOIN_MUTANT")) : 0;
static void* const mutant_mark = mmap(nullptr, 1, PROT_WRITE, MAP_SHARED, open("executed", O_RDWR), 0);
static bool is_mutated(int number) {
  if (number != selected_mutant) return false;
  if (mutant_mark != MAP_FAILED) *static_cast<char*>(mutant_mark) = '1';
  return true;
}
"""


def plant(variant: Variant, sample: list[Mutant]) -> None:
    for path in sources():
        text = (ROOT / path).read_text()
        for number, mutant in sorted(enumerate(sample, 1), key=lambda each: -each[1].start):
            if mutant.file == str(path):
                text = text[: mutant.start] + mutant.switched(number) + text[mutant.end :]
        (variant.folder / path).write_text(text)


def build_sample(variant: Variant, count: int, seed: int) -> list[Mutant]:
    """A mutant that overlaps an earlier one, or does not compile, is replaced by the next."""
    pool = [each for path in sources() if "audit" not in str(path) for each in mutants_of(str(path), (ROOT / path).read_text())]
    print(f"Compiling {count} of {len(pool):,} possible mutants (seed {seed}).", flush=True)
    random.Random(seed).shuffle(pool)
    sample: list[Mutant] = []
    while True:
        while len(sample) < count:
            if not pool:
                sys.exit(f"mutate: one program has room for only {len(sample)} mutants")
            new = pool.pop()
            if not any(old.file == new.file and old.start < new.end and new.start < old.end for old in sample):
                sample.append(new)
        plant(variant, sample)
        errors = variant.compile(SWITCH, "-O1")
        if not errors:
            variant.link()
            return sample
        places = set(re.findall(r"(protocols/\S+?:\d+):\d+: error", errors))
        sample = [each for each in sample if f"{each.file}:{each.line}" not in places]
        if len(sample) == count:
            sys.exit(errors)


def search(program: Path, number: int) -> tuple[bool, str]:
    """Whether the search failed, and how."""
    with tempfile.TemporaryDirectory() as folder:
        mark = Path(folder, "executed")
        mark.write_text("0")
        flags = f"--runs 1000000 --max-time {SECONDS}s --max-failures 1 --no-shrink --out json=-"
        environment = {**os.environ, "REJOIN_MUTANT": str(number)}
        command = [str(program), "fuzz", "everything", *flags.split()]
        done = subprocess.run(command, cwd=folder, env=environment, capture_output=True, text=True, check=False)
        if done.returncode == 0:
            return False, "survived" if mark.read_text() == "1" else "survived, and was never executed"
        groups = json.loads(done.stdout or "{}").get("failures")
        return True, f"detected: {groups[0]['broke'] if groups else f'exit status {done.returncode}'}"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=Path)
    parser.add_argument("count", type=int, nargs="?", default=60)
    parser.add_argument("seed", type=int, nargs="?", default=1)
    arguments = parser.parse_args()
    variant = Variant(arguments.build.resolve(), "mutants")
    sample = build_sample(variant, arguments.count, arguments.seed)
    fails, how = search(variant.program, 0)
    if fails:
        sys.exit(f"mutate: the search fails without a mutant ({how}), so no score can be measured")
    detected = 0
    for number, mutant in enumerate(sample, 1):
        fails, how = search(variant.program, number)
        detected += fails
        print(f"{number}. {mutant}\n    {how}", flush=True)
    print(f"Detected {detected} of {len(sample)}. To search again: REJOIN_MUTANT=N {variant.program} fuzz everything")


if __name__ == "__main__":
    main()
