"""Run generated timelines of operators' procedures, and compare each report with an oracle.

    run.py build/rejoin --seeds 1..300 -j 2 --keep disagreements
    run.py build/rejoin --show 17 > timeline.yaml

generate.py and procedures.py write the timelines, oracle.py judges their histories with the help
of history.py and plan.py, and compare.py compares its findings with the reports. The summary
counts the timelines in which each clause of bounds.py left an answer open.

It fails on any disagreement, if the oracle abstains in more than a tenth of the timelines, or if
some procedure, finding or verdict never occurs.
"""

import argparse
import functools
import json
import multiprocessing
import shutil
import subprocess
import sys
import tempfile
from collections import Counter, defaultdict
from pathlib import Path

import catalog
import compare
import oracle
from bounds import CLAUSES
from generate import generate
from procedures import PROCEDURES

BATCH = 20
TIMEOUT_S = 120
MAX_ABSTENTIONS = 0.1
MIN_TIMELINES = 100  # Shares and coverage say nothing about fewer.
FINDINGS = {"lost": "lost_writes", "stale": "stale_reads", "missing": "missing_reads",
            "resurrected": "resurrections", "differing": "differing_keys"}
REQUIRED = {"procedures": [procedure.__name__ for procedure in PROCEDURES],
            "findings": list(FINDINGS), "verdicts": ["pass", "fail"],
            "replication": ["quorum", "primary", "raft"], "service": ["owed"]}


def as_yaml(scenario):
    lines = [f"{name}: {json.dumps(value)}" for name, value in scenario.items()
             if name != "timeline"]
    steps = [f"  - {json.dumps(step)}" for step in scenario["timeline"]]
    return "\n".join([*lines, "timeline:", *steps, ""])


def simulate(binary, scenarios):
    """Return each scenario's report and history, or None and the reason why there is none."""
    with tempfile.TemporaryDirectory() as folder:
        files = [f"{scenario['name']}.yaml" for scenario in scenarios]
        for file, scenario in zip(files, scenarios, strict=True):
            Path(folder, file).write_text(as_yaml(scenario))
        command = [binary, "run", *files, "--format", "json", "--out", "jsonl"]
        try:
            done = subprocess.run(command, cwd=folder, capture_output=True, timeout=TIMEOUT_S)
            errors = [line for line in done.stderr.decode().splitlines() if "note:" not in line]
            problem = ("rejected" if done.returncode == 2 else "crash", " ".join(errors)[:400])
            if done.returncode in (0, 1):
                reports = json.loads(done.stdout)
                return [(report, history(folder, report["scenario"]))
                        for report in (reports if len(files) > 1 else [reports])]
        except subprocess.TimeoutExpired:
            problem = ("hang", f"no result after {TIMEOUT_S} s")
    if len(scenarios) == 1:
        return [(None, problem)]
    return [simulate(binary, [scenario])[0] for scenario in scenarios]


def history(folder, name):
    file = next(Path(folder, "results", name).glob("*/history.jsonl"))
    return json.loads("[" + ",".join(file.read_text().splitlines()) + "]")


def examine(binary, offered, seeds):
    """Return, for each seed, what occurred in it and its disagreements."""
    scenarios = [generate(seed, offered) for seed in seeds]
    results = []
    for scenario, (report, operations) in zip(scenarios, simulate(binary, scenarios), strict=True):
        if report is None:
            results.append((scenario["seed"], {}, [operations]))
            continue
        found = oracle.judge(scenario, operations)
        if found.steady and compare.changed_afterwards(report):
            found.undecided.append("still changing")
        occurred = {
            "procedures": set(scenario["x-procedures"]),
            "replication": [scenario["x-store"]["replicate"]],
            "service": ["owed" if found.owes_service else "not owed"],
            "findings": [name for name, count in FINDINGS.items() if found.counts[count].low],
            "verdicts": [report["verdict"]],
            "undecided": found.undecided,
            "clauses that left a count open": found.clauses(),
            "clauses that led to an abstention": {
                clause for name in found.undecided for clause in found.counts[name].clauses},
        }
        results.append((scenario["seed"], occurred, compare.disagreements(scenario, found, report)))
    return results


def seed_range(text):
    if "," in text:
        return [int(each) for each in text.split(",")]
    first, _, last = text.partition("..")
    seeds = range(int(first), int(last or first) + 1)
    if not seeds:
        raise ValueError(text)
    return seeds


def arguments():
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("binary", help="the rejoin program")
    parser.add_argument("--seeds", type=seed_range, default="1..300", metavar="A..B|A,B,C")
    parser.add_argument("-j", type=int, default=1, metavar="N", help="processes (default: 1)")
    parser.add_argument("--keep", type=Path, metavar="DIR", help="save disagreeing scenarios here")
    parser.add_argument("--show", type=int, metavar="SEED", help="print this seed's scenario")
    options = parser.parse_args()
    if not shutil.which(options.binary):
        parser.error(f"cannot run {options.binary}")
    options.binary = str(Path(shutil.which(options.binary)).absolute())
    return options


def summarize(total, tallies, abstentions, classes):
    """Print the totals, and return the reasons for which the test fails."""
    for topic, tally in tallies.items():
        print(f"{topic}: " + ", ".join(f"{name} {n}" for name, n in sorted(tally.items())))
    unused = sorted(CLAUSES.keys() - tallies["clauses that left a count open"].keys())
    print("clauses that left nothing open: " + (", ".join(unused) or "none"))
    print(f"abstentions: {abstentions} of {total} timelines ({abstentions / total:.1%})")
    for name, cases in sorted(classes.items(), key=lambda item: -len(item[1])):
        seeds = " ".join(map(str, list(cases)[:6]))
        print(f"{len(cases):5} {name} (seeds {seeds}): {next(iter(cases.values()))}")
    disagreeing = set().union(*classes.values())
    failures = [f"{len(disagreeing)} timelines disagree with the oracle"] if disagreeing else []
    if total >= MIN_TIMELINES:
        if abstentions > MAX_ABSTENTIONS * total:
            failures.append(f"the oracle abstained in more than {MAX_ABSTENTIONS:.0%}")
        failures += [f"{topic}: `{name}` never occurred" for topic, names in REQUIRED.items()
                     for name in names if not tallies[topic][name]]
    return failures


def main():
    options = arguments()
    offered = catalog.load(options.binary)
    if options.show is not None:
        print(as_yaml(generate(options.show, offered)), end="")
        return 0
    seeds = options.seeds
    batches = [seeds[start:start + BATCH] for start in range(0, len(seeds), BATCH)]
    tallies, classes, abstentions = defaultdict(Counter), defaultdict(dict), 0
    with multiprocessing.Pool(options.j) as pool:
        for results in pool.imap(functools.partial(examine, options.binary, offered), batches):
            for seed, occurred, disagreements in results:
                for topic, names in occurred.items():
                    tallies[topic].update(names)
                abstentions += bool(occurred.get("undecided"))
                for name, sentence in disagreements:
                    classes[name].setdefault(seed, sentence)
                if disagreements and options.keep:
                    options.keep.mkdir(parents=True, exist_ok=True)
                    reason = " ".join(": ".join(disagreements[0]).split())
                    text = f"# {reason}\n{as_yaml(generate(seed, offered))}"
                    (options.keep / f"procedures-{seed}.yaml").write_text(text)
                if (seed - seeds[0] + 1) % 2000 == 0:
                    print(f"seed {seed}: {len(classes)} classes of disagreement", flush=True)
    failures = summarize(len(seeds), tallies, abstentions, classes)
    print("FAIL: " + "; ".join(failures) if failures else "PASS")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
