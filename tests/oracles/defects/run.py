"""Crosses the defects of store.py with the ways to describe it. No defect may pass a file that checks for it."""

import argparse
import itertools
import json
import re
import shutil
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from cases import DEFECTS, DESCRIPTIONS, DESIGNS, PROGRAM, Design, scenario, verdicts

# A search for a defect stops at its first failure, so it skips the checkup, which always runs to its end.
# A quarter of the seeds have rounds, and the others vary the incidents.
SEARCH_FOR_A_DEFECT = "--seeds=1..240"


def call(rejoin, folder, *words):
    done = subprocess.run([rejoin, *map(str, words)], capture_output=True, text=True, cwd=folder, check=False)
    if done.returncode not in (0, 1):
        raise RuntimeError(f"{words}: exit status {done.returncode}\n{done.stderr}")
    return done


def check_file(rejoin, folder, design, defect, keys, leaves=False):
    """Returns what is wrong with the verdict of a written file, or None."""
    text = json.dumps(scenario(design, defect, keys, leaves))
    (folder / "case.yaml").write_text(text)
    done = call(rejoin, folder, "run", "case.yaml", "--format", "json")
    report, allowed = json.loads(done.stdout), verdicts(design, defect, keys)
    if report["verdict"] in allowed and (done.returncode == 0) == (report["verdict"] == "pass"):
        return None
    return f"expected {' or '.join(sorted(allowed))}, but got {report['runs'][0]}\n  {text}"


def check_init(rejoin, folder, design, defect, extent=SEARCH_FOR_A_DEFECT):
    """Returns what is wrong with the file of `init` or with its search, or None."""
    words = ["init", "--consistency", "eventual", "--program", f"{PROGRAM} {design.traits()} {defect}"]
    if defect == "drain-hangs":
        words += ["--set", "cluster.system.leave=POST :8080/drain"]
    done = call(rejoin, folder, *words)
    is_rejected = defect in ("refuses-overwrites", "no-cluster", "drain-hangs")
    if done.returncode != int(is_rejected):
        return f"init exited with {done.returncode}\n{done.stdout}"
    if is_rejected:
        return None
    file = folder / "scenario.yaml"
    if defect == "claims-early":
        file.write_text(file.read_text().replace("# repaired: ready", 'repaired: "GET :8080/synced"'))
    active = re.sub("#.*", "", file.read_text())
    if ("direct-read" in active) != (design == Design(False, "local")):
        return f"`direct-read` is wrong\n{active}"
    if ("replicas-converge" in active) == (design.reads == "quorum"):
        return f"`check` is wrong\n{active}"
    if defect and DEFECTS[defect] not in active:
        return None if DEFECTS[defect] in done.stdout else f"init does not mention the gap\n{done.stdout}"
    search = call(rejoin, folder, "fuzz", file.name, extent, "-x", "-j", 1, "--no-shrink", "--reseeds=0")
    return None if search.returncode == int(bool(defect)) else f"the search gave\n{search.stdout}"


def whole_cross():
    for design in DESIGNS:
        for defect in "", *DEFECTS:
            yield check_init, design, defect, SEARCH_FOR_A_DEFECT if defect else "--runs=3"
            for keys in DESCRIPTIONS:
                yield check_file, design, defect, keys
        for keys in DESCRIPTIONS:
            yield check_file, design, "", keys, True


def sample():
    """Each description with the correct store and with a defect, and each defect in several designs."""
    # The lengths of the cycles have no common divisor, so the combinations vary.
    designs, defects = itertools.cycle([*DESIGNS, DESIGNS[1]]), itertools.cycle(DEFECTS)
    for number, keys in enumerate(DESCRIPTIONS):
        yield check_file, next(designs), "", keys, number % 8 == 0
        yield check_file, next(designs), next(defects), keys
    for design in Design(False, "local"), Design(True, "forward"):
        yield check_file, design, "claims-early", ("direct-read", "owners", "replication", "repaired")
        yield check_init, design, "", "--seeds=1..1"
    for design in DESIGNS:
        yield check_file, design, "no-repair-but-by-reads", ("owners", "replication")
    yield check_file, Design(True, "forward"), "no-repair-but-by-reads", ("replication",)
    # e2e/servers/own_copies.py has the defects for which `init` rejects a store.
    yield check_init, Design(False, "forward"), "no-repair"
    yield check_init, Design(False, "local"), "repair-skips-deletes"
    yield check_init, Design(True, "quorum"), "forgets"


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("rejoin", type=lambda path: Path(path).resolve())
    parser.add_argument("--all", action="store_true", help="run the whole cross instead of a sample")
    parser.add_argument("--only", default="", help="run the cases whose names match this regular expression")
    parser.add_argument("--every", type=int, default=1, metavar="N", help="run only every Nth of those cases")
    parser.add_argument("-j", type=int, default=1, help="the number of cases to run at once")
    options = parser.parse_args()

    def name_of(case):
        check, design, defect, *rest = case
        return f"{check.__name__}, {design.traits()}, {defect or 'correct'}, {rest}"

    def problem_of(case):
        with tempfile.TemporaryDirectory() as folder:
            shutil.copy(Path(__file__).with_name("store.py"), folder)
            problem = case[0](options.rejoin, Path(folder), *case[1:])
        if problem:
            print(f"{name_of(case)}: {problem}", flush=True)
        return problem

    cases = [each for each in (whole_cross() if options.all else sample()) if re.search(options.only, name_of(each))]
    cases = cases[::options.every]
    with ThreadPoolExecutor(options.j) as pool:
        failures = sum(problem is not None for problem in pool.map(problem_of, cases))
    print(f"{failures} of {len(cases)} cases have a wrong result")
    return failures != 0 or not cases


sys.exit(main())
